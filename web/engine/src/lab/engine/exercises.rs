//! Sets, restarts and leaves an exercise, and keeps its run within the rules.

use quorate_sim::exercise::Outcome;
use quorate_sim::{Action, Mutant, Scenario};

use super::Engine;
use crate::lab::driver::Mode;
use crate::lab::exercise;
use crate::lab::notice::Notice;
use crate::lab::protocol::exercise::Draft;
use crate::lab::scenarios::first_look::subject_of;

impl Engine {
    /// Opens the exercise of the form, which starts at the present moment.
    pub(super) fn set_exercise(&mut self, draft: &Draft) {
        let exercise = match exercise::exercise_of(draft, &self.driver) {
            Ok(exercise) => exercise,
            Err(detail) => return self.notify(Notice::error("The exercise was not set.", detail)),
        };
        let notice = if exercise.judge(self.driver.lab().world()).outcome == Outcome::Met {
            let detail = "A student would have nothing to do. Set it again with other conditions.";
            Notice::told("The exercise is set, but it is already solved.", detail)
        } else {
            let detail = "Press “Copy link” to hand it out. Then try to solve it yourself.";
            Notice::told("The exercise is set.", detail)
        };
        if self.open(exercise.scenario().clone(), Mutant::NONE) {
            self.driver.seek(exercise.start());
            self.notify(notice);
        }
    }

    /// Returns to the start of the exercise or of the shared link. Any other run keeps its settings, and plays from its
    /// beginning without the visitor's actions.
    pub(super) fn restart(&mut self) {
        let script = &self.driver.script;
        let (scenario, at) = script.start(self.driver.lab().scenario());
        let mutant = script
            .exercise()
            .map_or(self.driver.mutant, |_| Mutant::NONE);
        if self.open_variation(scenario, mutant) {
            self.unsent.starts_entry = true;
            match at {
                Some(at) => self.driver.seek(at),
                None => self.driver.set_mode(Mode::Running),
            }
        }
    }

    /// Opens the same moment without the goal, so that every action is allowed.
    pub(super) fn leave_exercise(&mut self) {
        let (mut scenario, now) = (
            self.driver.lab().scenario().clone(),
            self.driver.destination(),
        );
        scenario.goal = None;
        let script = self.driver.script.without_exercise();
        if self.open(scenario, self.driver.mutant) {
            self.driver.script = script;
            self.driver.seek(now);
        }
    }

    /// Begins a run that was opened without a moment. An exercise waits at its start, and any other run plays.
    pub(super) fn begin(&mut self) {
        let Some(exercise) = self.driver.script.exercise() else {
            return self.driver.set_mode(Mode::Running);
        };
        self.unsent.subject = Some(subject_of(exercise.scenario()));
        self.driver.seek(exercise.start());
    }

    /// Returns whether the exercise, if there is one, allows this variation of the run. If not, a notice says why.
    pub(super) fn admits(&mut self, scenario: &Scenario) -> bool {
        let exercise = self.driver.script.exercise();
        self.admit_unless(exercise.and_then(|exercise| exercise.departure(scenario)))
    }

    /// Like [`Self::admits`], for an action at the present moment.
    pub(super) fn admits_action(&mut self, action: &Action) -> bool {
        let (exercise, now) = (self.driver.script.exercise(), self.driver.lab().now());
        self.admit_unless(
            exercise.and_then(|exercise| exercise.refusal(now, &action.clone().into())),
        )
    }

    fn admit_unless(&mut self, refusal: Option<String>) -> bool {
        let Some(reason) = refusal else {
            return true;
        };
        let detail = format!(
            "Your change was refused, because {}.",
            reason.replace('`', "")
        );
        self.notify(Notice::error("This is not a part of the exercise.", detail));
        false
    }
}
