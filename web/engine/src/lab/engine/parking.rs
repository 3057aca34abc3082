//! Keeps the run of each subject while the visitor looks at another one.

use std::sync::Arc;

use quorate_sim::Mutant;
use quorate_traces::Trace;

use super::Engine;
use super::driver::{Driver, Mode};
use super::futures::Other;
use super::tuning::Tuner;
use crate::protocol::Link;
use crate::subject::Subject;

/// A run that is not shown.
#[derive(Debug)]
pub(super) struct Parked {
    driver: Driver,
    other: Option<Other>,
    trace: Option<Arc<Trace>>,
}

impl Engine {
    /// Switches to the subject's parked run. If there is none, this opens the link `last`, or else the subject's story.
    pub(super) fn enter_subject(&mut self, subject: Subject, last: Option<&Link>) {
        if subject == self.subject && self.is_worth_keeping() {
            // The address bar now has only the subject's name, and needs the run again.
            self.unsent.of_run = true;
            return;
        }
        let Some(mut parked) = self.parked[subject as usize].take() else {
            return match last {
                Some(link) => self.enter_link(link),
                None => self.introduce(subject),
            };
        };
        parked.driver.set_mode(Mode::Paused);
        self.postponed.clear();
        self.replace_driver(parked.driver, Mutant::NONE);
        self.other = parked.other;
        self.trace = parked.trace.or_else(|| self.trace.take());
        self.describe();
        self.unsent.subject = Some(subject);
    }

    /// Shows another run, and keeps the current one for its subject.
    pub(super) fn replace_driver(&mut self, mut driver: Driver, mutant: Mutant) {
        // Drop the pending scenario, or it would replace the new run when its trace arrives.
        self.pending = None;
        #[cfg(feature = "mutants")]
        {
            self.trial = None;
        }
        self.history_cursor = quorate_sim::HistoryCursor::default();
        self.decision = None;
        self.tuner = Tuner::default();
        self.cards.open.clear();
        driver.breakpoints.marks = std::mem::take(&mut self.driver.breakpoints.marks);
        driver.set_focus(self.driver.focus().clone());
        let is_kept = self.is_worth_keeping();
        let parked = Parked {
            driver: std::mem::replace(&mut self.driver, driver),
            other: self.other.take(),
            trace: self.shown_trace.take(),
        };
        if is_kept {
            self.parked[self.subject as usize] = Some(parked);
        }
        self.mutant = mutant;
    }

    /// Whether to park the current run when another one opens. A run with an injected bug is reopened from the list of
    /// bugs instead, and the untouched default run belongs to no subject.
    pub(super) fn is_worth_keeping(&self) -> bool {
        let lab = self.driver.lab();
        let is_untouched = lab.scenario().actions.is_empty();
        let is_default = Some(self.run.slug) == self.run.presets.first().map(|(slug, _)| *slug);
        self.run.broken.is_none() && !(is_default && is_untouched)
    }
}
