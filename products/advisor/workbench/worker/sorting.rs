//! Sorts dropped files into recordings, autoscalers and workloads.

use web_sys::File;

use super::Worker;
use super::manifests::{Contents, Text, encoding_error};
use super::reader::Unread;
use super::store::identify;
use crate::intake::Dropped;
use crate::protocol::{Offer, Problem};
use crate::settings::{Entry, Settings};
use crate::source::{FileId, Group, Part, Source, Usage};

/// Stores the files that can be used. The page applies the result to its settings.
pub async fn sort(worker: &Worker, settings: &Settings, files: Vec<File>) -> Dropped {
    let mut dropped = Dropped {
        awaited: worker.store.load(settings.files()).await,
        ..Dropped::default()
    };
    let (mut manifests, mut workloads) = (Vec::new(), Vec::new());
    let is_alone = files.len() == 1;
    for file in files {
        let id = match identify(&file) {
            Ok(id) => id,
            Err(error) => {
                dropped.has_refused_recording = true;
                dropped
                    .refusals
                    .push(Problem::refusal(&file.name(), &error));
                continue;
            }
        };
        let text = Text::read(&id, &file);
        match text.and_then(|text| Some((text.contents()?, text))) {
            Some((Contents::Autoscalers, text)) => manifests.push(text),
            Some((Contents::Workload, text)) => {
                dropped.workloads.push(id.clone());
                workloads.push(text);
            }
            Some((Contents::Invalid(error), _)) => {
                dropped.refusals.push(Problem::refusal(&id.name, &error));
                continue;
            }
            None if let Some(error) = encoding_error(&file) => {
                dropped.refusals.push(Problem::refusal(&id.name, &error));
                continue;
            }
            None => match worker
                .reader
                .borrow_mut()
                .read(&Part::new(id.clone()), &file)
            {
                Err(unread) if unread.remedies.is_empty() => {
                    dropped.has_refused_recording = true;
                    dropped.refusals.push(unread.problem);
                    continue;
                }
                // The link that waits for a file can have the remedy already, and so can the settings.
                Err(unread)
                    if unread.problem.is_error && is_alone && !names(settings, &dropped, &id) =>
                {
                    dropped.refusals.push(with_remedies(unread));
                }
                _ => dropped.recordings.push(id.clone()),
            },
        }
        worker.store.keep(&id, &file).await;
    }
    let stored = |id: &FileId| Text::read(id, &worker.store.get(id)?);
    if !workloads.is_empty() {
        let mut earlier: Vec<_> = settings
            .policies
            .iter()
            .filter_map(|entry| entry.file.as_ref())
            .collect();
        earlier.dedup();
        let entries = earlier
            .into_iter()
            .filter_map(stored)
            .flat_map(|text| text.entries(&workloads));
        // A workload that comes with an autoscaler is meant for that one, even if an earlier one has the same target.
        dropped.completed = entries
            .filter(|entry| manifests.is_empty() && entry.workload.is_some())
            .collect();
    }
    workloads.extend(settings.spare_workloads.iter().rev().filter_map(stored));
    for text in &manifests {
        let mut entries = text.entries(&workloads);
        // The next version of an autoscaler keeps its workload, unless a new recording makes it another service.
        if dropped.recordings.is_empty() && entries.iter().all(|entry| entry.workload.is_none()) {
            let is_version =
                |known: &&Entry| entries.iter().any(|entry| entry.title == known.title);
            let versions = settings.policies.iter().rev().filter(is_version);
            let inherited: Vec<_> = versions
                .filter_map(|known| stored(known.workload.as_ref()?))
                .collect();
            if !inherited.is_empty() {
                entries = text.entries(&inherited);
            }
        }
        dropped.autoscalers.extend(entries);
    }
    dropped
}

/// Whether the settings have this recording, or wait for one.
fn names(settings: &Settings, dropped: &Dropped, id: &FileId) -> bool {
    let mut files = settings.recording.files();
    files.any(|file| file.has_contents_of(id) || dropped.awaited.contains(file))
}

/// The refusal of a recording, which replaces the loaded one only if the user takes a remedy.
fn with_remedies(unread: Unread) -> Problem {
    let offers = unread.remedies.into_iter().map(|remedy| {
        let group = Group {
            parts: vec![remedy.part],
            usage: Usage::Only(0),
        };
        Offer::new(&remedy.label, Source::Files(group))
    });
    Problem {
        offers: offers.collect(),
        ..unread.problem
    }
}
