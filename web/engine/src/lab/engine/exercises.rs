//! Sets, restarts and leaves an exercise, and keeps its run within the rules.

use quorate_sim::{Action, Mutant, Scenario};

use super::Engine;
use crate::lab::driver::Mode;
use crate::lab::exercise::Candidate;
use crate::lab::notice::Notice;
use crate::lab::protocol::exercise::Draft;
use crate::lab::scenarios::first_look::subject_of;

impl Engine {
    /// Starts to check the exercise of the form, which starts at the present moment.
    pub(super) fn set_exercise(&mut self, draft: &Draft) {
        match Candidate::new(draft, &self.driver) {
            Ok(candidate) => self.candidate = Some(candidate),
            Err(reason) => self.refuse_exercise(reason),
        }
    }

    /// Continues that check while `in_time` returns true, and opens the exercise once it has passed.
    pub(super) fn check_exercise(&mut self, in_time: &dyn Fn() -> bool) {
        let Some(result) = self.candidate.as_mut().and_then(|it| it.advance(in_time)) else {
            return;
        };
        self.candidate = None;
        let exercise = match result {
            Ok(exercise) => exercise,
            Err(reason) => return self.refuse_exercise(reason),
        };
        if self.open(exercise.scenario().clone(), Mutant::NONE) {
            self.driver.seek(exercise.start());
            let detail = "Press “Copy link” to hand it out. Then try to solve it yourself.";
            self.notify(Notice::told("The exercise is set.", detail));
        }
    }

    fn refuse_exercise(&mut self, reason: String) {
        self.notify(Notice::error("The exercise was not set.", reason));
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
