//! Reads the policies and the recording, and sets up their study.

use std::path::Path;

use quorate::autoscale::Policy;
use quorate_advisor::comparison::Recording;
use quorate_advisor::study::{Study, StudyError, Subject, Unscored};
use quorate_manifests::hpa::NodeSize;
use quorate_recordings::{OpenError, Opened};
use quorate_traces::Refinement;

use super::options::StudyArguments;
use crate::failure::Failure;
use crate::policy;

/// A study with its recording.
pub(super) struct Prepared {
    pub(super) opened: Opened,
    pub(super) refinement: Refinement,
    pub(super) subjects: Vec<Subject>,
    pub(super) study: Study,
    /// Whether CPU usage is replayed as requests.
    pub(super) is_relative: bool,
}

impl Prepared {
    /// `own` is the policy whose period is the default tick.
    pub(super) fn new(
        arguments: &StudyArguments,
        path: &Path,
        subjects: &[Subject],
        own: Option<&Policy>,
    ) -> Result<Self, Failure> {
        let mut source = arguments.reading.source(path, arguments.unit)?;
        let inputs = arguments.inputs();
        let mut prepare = |is_relative: bool| {
            let opened = source.open(path, !is_relative)?;
            let refinement = arguments.refinement(&opened.trace, own);
            let study = Study::new(
                &opened.trace,
                refinement,
                &mut source.columns(&opened),
                subjects,
                &inputs,
            )?;
            Ok(Self {
                opened,
                refinement,
                subjects: subjects.to_vec(),
                study,
                is_relative,
            })
        };
        // A comparison of strategies needs only the shape of the load. The user's own autoscaler needs its size.
        let needs_size = own.is_some()
            || arguments.unit.is_some()
            || inputs
                .cpu_request_milli
                .or(inputs.cpu_limit_milli)
                .is_some();
        match prepare(false) {
            Err(
                Failure::Load(_, OpenError::Unclear(_)) | Failure::Study(StudyError::NoCpuRequest),
            ) if !needs_size => prepare(true),
            result => result,
        }
    }

    pub(super) fn recording(&self) -> Result<Recording<'_>, Failure> {
        Ok(self.study.recording(&self.opened.trace)?)
    }

    /// Fails if the first policy has no score.
    pub(super) fn require_first(&self) -> Result<(), Failure> {
        match (
            self.study.findings().unscored.first(),
            self.subjects.first(),
        ) {
            (Some(unscored), Some(first)) if unscored.policy == first.name => {
                Err(Failure::Options(way_out(unscored)))
            }
            _ => Ok(()),
        }
    }
}

/// Finds each policy, and prints the notes of its import that the results will not show.
pub(super) fn subjects(names: &[impl AsRef<str>]) -> Result<Vec<Subject>, Failure> {
    let mut subjects = Vec::new();
    for name in names {
        let subject = policy::find(name.as_ref(), NodeSize::default())?.subject;
        for note in subject.notes.iter().filter(|note| !note.is_unmodelled()) {
            eprintln!("note: {}: {note}", subject.name);
        }
        subjects.push(subject);
    }
    Ok(subjects)
}

/// The reason why a policy has no score, with the options that would give it one.
pub(super) fn way_out(unscored: &Unscored) -> String {
    let options = unscored.metrics.iter().map(|metric| match metric.as_str() {
        "memory" => "\n        --metric memory=column:NAME for a column in percent, or --metric memory=40 for a constant".to_owned(),
        metric => format!(
            "\n        --metric {metric}=SOURCE, where SOURCE is column:NAME, rps, rpm, concurrency, queue, cpu or a number"
        ),
    });
    std::iter::once(unscored.text.clone())
        .chain(options)
        .collect()
}
