//! Sorts dropped files into manifests and recordings, and asks the user whatever is unclear about them.

use std::rc::Rc;

use js_sys::Array;
use quorate_engine::format::sentence;
use quorate_traces::{BadRows, Choice, LoadUnit, Meaning, OpenError, TraceError};
use wasm_bindgen::JsCast;
use web_sys::File;

use super::combine::{self, Method};
use super::kept::Kept;
use super::manifests::Manifests;
use super::recording::{Attempt, Recording};
use super::send;
use crate::protocol::{Offer, Problem, Reading, Reply};
use crate::samples::{MANIFEST, Sample};

#[derive(Default)]
pub struct Files {
    pub manifests: Manifests,
    recording: Option<Rc<Recording>>,
    /// The readable recordings of the last drop.
    group: Vec<Rc<Recording>>,
    /// Indexed by the ID of an offer.
    offered: Vec<Action>,
    kept: Kept,
}

#[derive(Clone)]
enum Action {
    Read(Attempt),
    /// Makes this file of the group the current recording.
    Use(File),
    /// Makes one recording of the group.
    Combine,
    /// Saves a recording that the workbench made, under this name.
    Save(String, Rc<str>),
}

impl Files {
    pub fn recording(&self) -> Option<Rc<Recording>> {
        self.recording.clone()
    }

    pub fn is_current(&self, recording: &Rc<Recording>) -> bool {
        self.recording
            .as_ref()
            .is_some_and(|it| Rc::ptr_eq(it, recording))
    }

    /// Opens files of either kind. A file that cannot be read changes nothing.
    pub fn open(&mut self, files: &Array) {
        let (mut entries, mut recordings) = (Vec::new(), Vec::new());
        for file in files.iter().map(JsCast::unchecked_into::<File>) {
            match self.manifests.open(&file) {
                Some(Ok(found)) => {
                    entries.extend(found);
                    self.kept.manifests.push(file);
                    self.kept.store();
                }
                Some(Err(error)) => send(&Reply::Problem(refusal(&file.name(), &error))),
                None => recordings.push(Attempt::new(file)),
            }
        }
        if !entries.is_empty() {
            send(&Reply::Policies(entries));
        }
        let recordings: Vec<_> = recordings.iter().filter_map(|it| self.read(it)).collect();
        // A file with an open question joins the group later, so the group must not keep earlier files.
        if !recordings.is_empty()
            || files
                .iter()
                .any(|file| self.is_offered(&file.unchecked_into()))
        {
            self.group = recordings;
            self.choose();
        }
    }

    /// Opens the files that the page had before a reload. Its link has restored their policies already.
    pub fn restore(&mut self, kept: Kept) {
        for file in &kept.manifests {
            self.manifests.open(file);
        }
        self.kept.manifests = kept.manifests;
        self.kept.store();
        self.group = kept
            .recording
            .and_then(|attempt| self.read(&attempt))
            .into_iter()
            .collect();
        self.choose();
    }

    pub fn accept(&mut self, offer: usize) {
        match self.offered[offer].clone() {
            Action::Read(attempt) => {
                let Some(recording) = self.read(&attempt) else {
                    return;
                };
                if let Some(index) = self.position(&attempt.file) {
                    self.group[index] = Rc::clone(&recording);
                    self.adopt(recording);
                } else {
                    self.group.push(recording);
                    self.choose();
                }
            }
            Action::Use(file) => {
                if let Some(index) = self.position(&file) {
                    self.adopt(Rc::clone(&self.group[index]));
                }
            }
            Action::Combine => {
                if let Some(combined) = combine::all(&self.group) {
                    // A rising sum must not be taken for a counter.
                    let attempt = generated(&combined.name, &combined.csv)
                        .with(Choice::Numbers(Meaning::Counts));
                    if let Some(mut reading) = self.adopt_generated(&attempt, &combined.csv) {
                        self.kept.set_recording(Some(attempt));
                        reading.notes.extend(combined.notes);
                        send(&Reply::Recording(reading));
                    }
                }
            }
            Action::Save(name, csv) => send(&Reply::Save(name, csv.to_string())),
        }
    }

    pub fn open_sample(&mut self, sample: Sample) {
        self.group.clear();
        self.kept.set_recording(None);
        let csv = sample.csv();
        let mut attempt = generated(sample.file(), &csv);
        attempt.is_sample = true;
        if let Some(reading) = self.adopt_generated(&attempt, &csv) {
            send(&Reply::Recording(Reading {
                sample: Some(sample),
                ..reading
            }));
        }
    }

    /// Opens it as a file, so that it survives a reload as the user's own would.
    pub fn open_sample_manifest(&mut self) {
        self.open(&Array::of1(&generated("shop.yaml", MANIFEST).file));
    }

    fn position(&self, file: &File) -> Option<usize> {
        self.group.iter().position(|it| it.attempt.file == *file)
    }

    fn is_offered(&self, file: &File) -> bool {
        self.offered
            .iter()
            .any(|it| matches!(it, Action::Read(attempt) if attempt.file == *file))
    }

    /// Reads a recording, or tells the page why that failed.
    fn read(&mut self, attempt: &Attempt) -> Option<Rc<Recording>> {
        let result = attempt.read().map(Rc::new);
        result
            .map_err(|error| send(&Reply::Problem(self.problem(attempt, error))))
            .ok()
    }

    /// Uses the only recording of the group, or asks what to do with several.
    fn choose(&mut self) {
        match &self.group[..] {
            [] => {}
            [only] => self.adopt(Rc::clone(only)),
            several => send(&Reply::Problem(Problem {
                title: "Which recording should be replayed?".into(),
                detail: combine::describe(several),
                offers: self.alternatives(None),
            })),
        }
    }

    /// The ways to use a group of several recordings, other than the current one.
    fn alternatives(&mut self, current: Option<&File>) -> Vec<Offer> {
        let mut offers = Vec::new();
        if self.group.len() < 2 {
            return offers;
        }
        let is_combined = current.is_some_and(|file| self.position(file).is_none());
        match combine::method(&self.group).filter(|_| !is_combined) {
            Some(Method::Add) => offers.push(self.offer("Add them up", Action::Combine)),
            Some(Method::Join) => offers.push(self.offer("Join them in order", Action::Combine)),
            None => {}
        }
        for file in self.group.clone().iter().map(|it| &it.attempt.file) {
            if Some(file) != current {
                offers.push(self.offer(
                    &format!("Use only {}", file.name()),
                    Action::Use(file.clone()),
                ));
            }
        }
        offers
    }

    /// Makes one of the user's files the current recording.
    fn adopt(&mut self, recording: Rc<Recording>) {
        let meanings = [
            (Meaning::Counts, "Counts"),
            (Meaning::Rates, "Rates"),
            (Meaning::Increases, "A counter"),
        ];
        let Recording {
            attempt, opened, ..
        } = &*recording;
        let readings = meanings
            .into_iter()
            .filter(|(meaning, _)| ![*meaning, Meaning::Events].contains(&opened.form.numbers))
            .map(|(meaning, label)| {
                self.offer(label, Action::Read(attempt.with(Choice::Numbers(meaning))))
            })
            .collect();
        let units = [LoadUnit::Requests, LoadUnit::Cores, LoadUnit::Millicores]
            .into_iter()
            .filter(|_| {
                opened.trace.unit().is_none()
                    || attempt
                        .choices
                        .iter()
                        .any(|it| matches!(it, Choice::Unit(_)))
            })
            .map(|unit| self.offer(unit.name(), Action::Read(attempt.with(Choice::Unit(unit)))))
            .collect();
        let offers = vec![
            ("The unit is".into(), units),
            ("Read instead as".into(), readings),
            ("Other files".into(), self.alternatives(Some(&attempt.file))),
        ];
        send(&Reply::Recording(Reading {
            offers,
            ..recording.reading()
        }));
        self.kept.set_recording(Some(attempt.clone()));
        self.recording = Some(recording);
    }

    /// Makes a sample or a combination the current recording. The user can save it for the command line.
    fn adopt_generated(&mut self, attempt: &Attempt, csv: &str) -> Option<Reading> {
        let recording = self.read(attempt)?;
        let mut offers = self.alternatives(Some(&attempt.file));
        offers.push(self.offer("Save as CSV", Action::Save(attempt.file.name(), csv.into())));
        let reading = self.recording.insert(recording).reading();
        Some(Reading {
            offers: vec![(String::new(), offers)],
            ..reading
        })
    }

    fn problem(&mut self, attempt: &Attempt, error: OpenError) -> Problem {
        let name = attempt.file.name();
        let mut problem = refusal(&name, &error);
        match error {
            OpenError::Unclear(question) => {
                problem = Problem::new(
                    format!("How should {name} be read?"),
                    sentence(&question.what),
                );
                for answer in question.answers {
                    let label = match &answer.choice {
                        Choice::Column(column) => column.clone(),
                        Choice::Sum => "Sum of all".into(),
                        _ => answer.means,
                    };
                    problem
                        .offers
                        .push(self.offer(&label, Action::Read(attempt.with(answer.choice))));
                }
            }
            OpenError::Refused(
                TraceError::Field { .. } | TraceError::Ragged { .. } | TraceError::Sample { .. },
            ) if attempt.bad_rows == BadRows::Refuse => {
                let lenient = Attempt {
                    bad_rows: BadRows::Skip,
                    ..attempt.clone()
                };
                problem
                    .offers
                    .push(self.offer("Skip invalid rows", Action::Read(lenient)));
            }
            OpenError::Refused(TraceError::Json { .. } | TraceError::OneColumn { .. }) => {
                problem.title = format!("{name} is neither a recording nor a manifest.");
                problem.detail.push_str(
                    ". Drop a CSV file with a time and a number in each row, the result of a Prometheus range query, \
                     or an autoscaler's manifest.",
                );
            }
            _ => {}
        }
        problem
    }

    fn offer(&mut self, label: &str, action: Action) -> Offer {
        self.offered.push(action);
        Offer {
            id: self.offered.len() - 1,
            label: label.into(),
        }
    }
}

fn generated(name: &str, text: &str) -> Attempt {
    let file = File::new_with_str_sequence(&Array::of1(&text.into()), name);
    Attempt::new(file.expect("a file can be made of text"))
}

fn refusal(file: &str, error: &dyn std::error::Error) -> Problem {
    Problem::new(
        format!("{file} was not loaded."),
        sentence(&error.to_string()),
    )
}
