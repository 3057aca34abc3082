//! Opens the recording that the settings name, or says which files and answers are missing for that.

use std::rc::Rc;

use quorate_recordings::{Choice, Meaning};
use quorate_traces::LoadUnit;

use super::answers;
use super::combine::{self, Method};
use super::reader::{Reader, Unread};
use super::recording::{Attempt, Recording};
use super::store::{Store, file_of};
use crate::protocol::{Offer, OfferRow, Opening, Problem, Reading};
use crate::samples::Sample;
use crate::source::{Group, Part, Source, Usage};

/// A recording that can be replayed.
pub struct Open {
    pub source: Source,
    pub recording: Rc<Recording>,
    pub reading: Reading,
    /// The text of a sample or a combination, which the user can save for the command line.
    pub csv: Option<String>,
}

/// The error is never [`Opening::Read`].
pub fn open(source: &Source, store: &Store, reader: &mut Reader) -> Result<Open, Opening> {
    match source {
        Source::Missing => Err(Opening::LacksFiles(Vec::new())),
        Source::Sample(sample) => {
            reader.retain(&[]);
            open_sample(*sample)
        }
        Source::Files(group) => {
            reader.retain(&group.parts);
            open_group(group, store, reader)
        }
    }
}

fn open_sample(sample: Sample) -> Result<Open, Opening> {
    let csv = sample.csv();
    let mut attempt = Attempt::new(sample.file(), file_of(sample.file(), &csv));
    attempt.is_sample = true;
    generated(Source::Sample(sample), &attempt, csv)
}

fn open_group(group: &Group, store: &Store, reader: &mut Reader) -> Result<Open, Opening> {
    let (mut recordings, mut missing, mut questions, mut chosen) =
        (Vec::new(), Vec::new(), Vec::new(), None);
    for (index, part) in group.parts.iter().enumerate() {
        let is_needed = !matches!(group.usage, Usage::Only(only) if only != index);
        match store.get(&part.file).map(|file| reader.read(part, &file)) {
            Some(Ok(recording)) => {
                if group.usage == Usage::Only(index) {
                    chosen = Some((index, Rc::clone(&recording)));
                }
                recordings.push(recording);
            }
            Some(Err(unread)) if is_needed => questions.push(question(group, index, unread)),
            None if is_needed => missing.push(part.file.name.clone()),
            _ => {}
        }
    }
    if !missing.is_empty() {
        return Err(Opening::LacksFiles(missing));
    }
    let alternatives = alternatives(group, &recordings);
    if let Some((index, recording)) = chosen {
        let mut offers = other_readings(group, index, &recording);
        offers.push(OfferRow::new("Other files", alternatives));
        return Ok(Open {
            source: Source::Files(group.clone()),
            reading: Reading {
                offers,
                ..recording.reading()
            },
            recording,
            csv: None,
        });
    }
    let combined =
        (group.usage == Usage::Combined && questions.is_empty()).then(|| combine::all(&recordings));
    if let Some(combined) = combined.flatten() {
        let mut attempt = Attempt::new(&combined.name, file_of(&combined.name, &combined.csv));
        // A rising sum must not be taken for a counter.
        attempt.choices.push(Choice::Numbers(Meaning::Counts));
        let mut open = generated(Source::Files(group.clone()), &attempt, combined.csv)?;
        open.reading.notes.extend(combined.notes);
        open.reading.offers.push(OfferRow::new("", alternatives));
        return Ok(open);
    }
    if !alternatives.is_empty() {
        let detail = if questions.is_empty() {
            combine::describe(&recordings)
        } else {
            String::new()
        };
        questions.push(Problem {
            offers: alternatives,
            ..Problem::notice("Which recording should be replayed?", detail)
        });
    }
    Err(Opening::Asks(questions))
}

fn generated(source: Source, attempt: &Attempt, csv: String) -> Result<Open, Opening> {
    let refusal = |error| Opening::Asks(vec![Problem::refusal(&attempt.name, &error)]);
    let recording = attempt.read().map_err(refusal)?;
    Ok(Open {
        source,
        reading: Reading {
            is_generated: true,
            ..recording.reading()
        },
        recording: Rc::new(recording),
        csv: Some(csv),
    })
}

fn question(group: &Group, index: usize, unread: Unread) -> Problem {
    let remedies = unread.remedies.into_iter();
    let mut offers: Vec<_> = remedies
        .map(|remedy| Offer::new(&remedy.label, group.with_part(index, remedy.part)))
        .collect();
    // Without this, an answer that makes the file unreadable could not be taken back.
    let fresh = Part::new(group.parts[index].file.clone());
    if fresh != group.parts[index] {
        offers.push(Offer::new(
            "Clear my answers",
            group.with_part(index, fresh),
        ));
    }
    Problem {
        offers,
        ..unread.problem
    }
}

/// The ways to use a group of several recordings, other than the current one.
fn alternatives(group: &Group, recordings: &[Rc<Recording>]) -> Vec<Offer> {
    let mut offers = Vec::new();
    if group.parts.len() < 2 {
        return offers;
    }
    if group.usage != Usage::Combined && recordings.len() == group.parts.len() {
        offers.extend(combine::method(recordings).map(|method| {
            let label = match method {
                Method::Add => "Add them up",
                Method::Join => "Join them in order",
            };
            Offer::new(label, group.using(Usage::Combined))
        }));
    }
    for (index, part) in group.parts.iter().enumerate() {
        if group.usage != Usage::Only(index) {
            let label = format!("Use only {}", part.file.name);
            offers.push(Offer::new(&label, group.using(Usage::Only(index))));
        }
    }
    offers
}

/// The other units and meanings that the numbers of a file can have.
fn other_readings(group: &Group, index: usize, recording: &Recording) -> Vec<OfferRow> {
    let offer = |label: &str, choice| {
        Offer::new(
            label,
            group.with_part(index, answers::with(&group.parts[index], &choice)),
        )
    };
    let meanings = [
        (Meaning::Counts, "Counts"),
        (Meaning::Rates, "Rates"),
        (Meaning::Increases, "A counter"),
    ];
    let meanings = meanings
        .into_iter()
        .filter(|(meaning, _)| {
            ![*meaning, Meaning::Events].contains(&recording.opened.form.numbers)
        })
        .map(|(meaning, label)| offer(label, Choice::Numbers(meaning)));
    let mut choices = recording.attempt.choices.iter();
    let is_unit_open = recording.trace().unit().is_none()
        || choices.any(|choice| matches!(choice, Choice::Unit(_)));
    let units = [LoadUnit::Requests, LoadUnit::Cores, LoadUnit::Millicores]
        .into_iter()
        .filter(|_| is_unit_open)
        .map(|unit| offer(unit.name(), Choice::Unit(unit)));
    vec![
        OfferRow::new("The unit is", units.collect()),
        OfferRow::new("Read instead as", meanings.collect()),
    ]
}
