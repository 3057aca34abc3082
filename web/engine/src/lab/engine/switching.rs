//! Puts a run in the place of the current one, and describes it. Each subject keeps its last run for a return.

use quorate_sim::{Lab, Mutant, presets};

use super::Engine;
#[cfg(feature = "mutants")]
use crate::lab::bugs::{self, Trial};
use crate::lab::comparisons::branches::Other;
use crate::lab::comparisons::tuning::Tuner;
use crate::lab::driver::{Driver, Mode};
use crate::lab::exercise::{self, Judge};
use crate::lab::protocol::{Link, Origin, Run, TracePlay};
use crate::lab::scenarios::{chapters, load, stock};
use crate::shared::linked_load;
use crate::shared::subject::Subject;

/// A run that is not shown.
#[derive(Debug)]
pub(super) struct Parked {
    driver: Driver,
    other: Option<Other>,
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
        let trace = parked.driver.trace.clone();
        self.postponed.clear();
        self.replace_driver(parked.driver, Mutant::NONE);
        self.other = parked.other;
        self.files.trace = trace.or_else(|| self.files.trace.take());
        self.describe();
        self.unsent.subject = Some(subject);
    }

    /// Makes `lab` the current run.
    pub(super) fn show(&mut self, lab: Lab, mutant: Mutant) {
        let driver = Driver::new(lab, self.driver.speed(), self.driver.focus().clone());
        self.postponed.clear();
        self.replace_driver(driver, mutant);
        self.describe();
    }

    /// Shows another run, and keeps the current one for its subject.
    pub(super) fn replace_driver(&mut self, mut driver: Driver, mutant: Mutant) {
        // Drop the pending scenario, or it would replace the new run when its trace arrives.
        self.files.pending = None;
        #[cfg(feature = "mutants")]
        {
            self.trial = None;
        }
        self.history_cursor = quorate_sim::HistoryCursor::default();
        self.decision = None;
        self.tuner = Tuner::default();
        self.candidate = None;
        self.cards.open.clear();
        driver.mutant = mutant;
        driver.breakpoints.marks = std::mem::take(&mut self.driver.breakpoints.marks);
        driver.set_focus(self.driver.focus().clone());
        let is_kept = self.is_worth_keeping();
        let parked = Parked {
            driver: std::mem::replace(&mut self.driver, driver),
            other: self.other.take(),
        };
        if is_kept {
            self.parked[self.subject as usize] = Some(parked);
        }
    }

    /// Whether to park the current run when another one opens. A run with an injected bug is reopened from the list of
    /// bugs instead, and the untouched default run belongs to no subject.
    pub(super) fn is_worth_keeping(&self) -> bool {
        let lab = self.driver.lab();
        let is_untouched = lab.scenario().actions.is_empty();
        let is_default = Some(self.run.slug) == self.run.presets.first().map(|(slug, _)| *slug);
        self.run.broken.is_none() && !(is_default && is_untouched)
    }

    /// Rebuilds the [`Run`] description for a newly opened run, and schedules it for the next reply.
    pub(super) fn describe(&mut self) {
        let scenario = self.driver.lab().scenario();
        let preset = presets::all()
            .into_iter()
            .find(|preset| preset.scenario.name == scenario.name);
        let spec = load::wanted_trace(scenario);
        let trace = spec.and(self.files.trace.clone());
        self.run = Run {
            number: self.run.number + 1,
            name: chapters::chapter_of(scenario)
                .map_or(&*scenario.name, |chapter| chapter.title)
                .into(),
            slug: preset.as_ref().map_or("", |preset| preset.slug),
            about: preset.as_ref().map_or("", |preset| preset.about),
            // These two lists do not depend on the run, so they are carried over.
            presets: std::mem::take(&mut self.run.presets),
            bugs: std::mem::take(&mut self.run.bugs),
            broken: (self.driver.mutant != Mutant::NONE).then(|| self.driver.mutant.name()),
            origin: if stock::has_own_settings(scenario) {
                Origin::Own
            } else {
                Origin::Stock
            },
            seed: scenario.seed,
            end: scenario.until,
            patience: scenario.raft.election_timeout,
            startup: scenario.service.startup,
            load: load::kind(scenario),
            fleet: load::fleet(scenario),
            trace: spec.map(|spec| TracePlay {
                from: spec.from.clone(),
                speed: spec.speed,
            }),
            ..Run::default()
        };
        self.driver.trace = trace;
        self.unsent.of_run = true;
    }

    /// Updates the parts of the run's description that the visitor's actions change, such as its link.
    pub(super) fn refresh_run(&mut self) {
        let lab = self.driver.lab();
        self.run.address = lab.scenario().to_fragment();
        let trace = self
            .files
            .trace
            .as_deref()
            .filter(|_| self.run.trace.is_some());
        self.run.linked_load = trace.and_then(linked_load::write);
        self.run.other = self.other.as_ref().map(Other::outline);
        self.run.undo = lab.undoable().map(ToString::to_string);
        self.run.redo = lab.redoable().map(ToString::to_string);
        if self.tuner.can_undo() {
            self.run.undo = Some("change the settings".into());
        }
        self.run.chapters = chapters::listings();
        self.run.is_kept = self.is_worth_keeping();
        let exercise = self.driver.script.exercise();
        self.run.is_edited = !self.driver.script.own_actions(lab.scenario()).is_empty()
            || exercise.is_some_and(|exercise| exercise.scenario() != lab.scenario());
        self.run.exercise = exercise.map(|exercise| exercise::describe(exercise, lab.scenario()));
        self.run.victims = self.driver.script.victims(lab.scenario());
        self.judge = Judge::of(&self.driver);
        self.run_view = self.encode_run_view();
        self.rivals.are_outdated = true;
        #[cfg(feature = "mutants")]
        {
            self.run.bugs = bugs::bugs();
            Trial::refresh(&mut self.trial, &mut self.driver);
        }
    }
}
