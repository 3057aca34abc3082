//! The suggested next action. Each subject has a short sequence that works in any scenario.
//!
//! No progress is stored. The next step is derived from the snapshot and from the actions that have happened so far,
//! so it is right after a rewind, an undo or a reload, and a step that you took with another button is skipped.

mod steps;
#[cfg(test)]
mod tests;

use quorate::Micros;
use quorate_sim::load::LoadSpec;
use quorate_sim::{Action, Mutant, Scenario, Snapshot};

use super::agreement::Agreement;
use super::driver::Mode;
use super::{Engine, load};
use crate::protocol::RunSource;
use crate::protocol::suggestion::Suggestion;
use crate::speed::Speed;
use crate::subject::Subject;

use steps::Situation;

/// A suggestion and what following it does.
#[derive(Debug)]
struct Step {
    text: Suggestion,
    effect: Effect,
}

#[derive(Debug)]
enum Effect {
    /// Applies these actions now.
    Act(Vec<Action>),
    /// Applies this action, and then writes a value at the node that led before it.
    ActAndWrite(Action),
    /// Starts a traffic spike.
    Spike,
    /// Skips ahead to this time.
    Seek(Micros),
    /// Opens the preset of another subject.
    Open(Subject),
}

impl Engine {
    /// What to suggest at this moment.
    pub(super) fn suggestion(&self, snapshot: &Snapshot) -> Option<Suggestion> {
        self.next_step(snapshot).map(|step| step.text)
    }

    /// Follows the suggestion with this label, and runs fast enough to keep its promise. Does nothing if the run has
    /// moved on to another suggestion since the page showed it.
    pub(super) fn follow_suggestion(&mut self, label: &str) {
        let snapshot = self.driver.lab().snapshot(self.driver.focus());
        let step = self.next_step(&snapshot);
        let Some(step) = step.filter(|step| step.text.label == label) else {
            return;
        };
        let mut least = least_speed(self.subject);
        match step.effect {
            Effect::Act(actions) => actions.iter().for_each(|action| _ = self.act(action)),
            Effect::ActAndWrite(action) => {
                _ = self.act(&action) && self.write_value(&snapshot, None);
            }
            Effect::Spike if self.run.fleet.most > self.run.fleet.least => {
                _ = self.spike(&snapshot);
            }
            Effect::Spike => self.restart_with_spike(),
            Effect::Seek(to) => {
                self.driver.seek(to);
                // The queues have to drain before the autoscaler removes a node.
                least = least.faster();
            }
            Effect::Open(subject) => return self.enter(RunSource::Subject(subject)),
        }
        self.driver.set_speed(self.driver.speed().max(least));
        self.show_effect();
    }

    /// There is none during a seek, at the end of the run, or while the nodes have an injected bug.
    fn next_step(&self, snapshot: &Snapshot) -> Option<Step> {
        let lab = self.driver.lab();
        if self.mutant != Mutant::NONE || lab.seeking().is_some() || lab.now() >= lab.end() {
            return None;
        }
        let is_paused = self.driver.mode() == Mode::Paused;
        let can_merge = self.subject == Subject::Merges && snapshot.sides.len() <= 1;
        if is_paused && can_merge && Agreement::of(snapshot).is_pending() {
            return Some(steps::converge());
        }
        let (scenario, interventions) = (lab.scenario(), lab.interventions());
        let step = Situation {
            scenario,
            interventions,
            snapshot,
        }
        .next_step(self.subject);
        step.or_else(|| is_paused.then(steps::resume))
    }

    /// A fleet of a fixed size needs room to grow, so the run restarts. Its faults are dropped: they could stop the
    /// autoscaler.
    fn restart_with_spike(&mut self) {
        self.change_load("Flash crowd", |scenario| Scenario {
            actions: Vec::new(),
            ..load::flash_crowd(scenario)
        });
        if let LoadSpec::FlashCrowd { at_s, .. } = self.driver.lab().scenario().load {
            self.driver.seek(Micros::from_secs(at_s));
        }
    }
}

/// The lowest speed at which a subject's promises come true within seconds.
fn least_speed(subject: Subject) -> Speed {
    match subject {
        Subject::Elections => Speed::INITIAL,
        Subject::Merges | Subject::Tombstones => Speed::REAL_TIME,
        Subject::Scaling => Speed::to_show(Micros::from_secs(10), Micros::from_secs(1)),
    }
}
