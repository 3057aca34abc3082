//! Tests whether a candidate scenario still violates the same invariant, and keeps the smallest one that does.

use std::ops::ControlFlow;

use quorate_base::Micros;

use crate::fuzz::{Violation, run};
use crate::mutant::Mutant;
use crate::scenario::{Scenario, ScenarioError};

/// A callback that receives the number of runs and the best scenario after each run, and decides whether shrinking
/// continues. Stopping keeps the result so far.
pub type Control<'a> = &'a mut dyn FnMut(u64, &Scenario) -> ControlFlow<()>;

/// The reason why a scenario cannot be reduced to a smaller one that fails in the same way.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotFailing {
    /// The scenario cannot be run.
    #[error(transparent)]
    Scenario(ScenarioError),
    /// The scenario runs without a violation.
    #[error("the scenario violates no invariant, so there is nothing to shrink")]
    Clean,
}

/// The number of seeds with which a candidate is tried.
const SEEDS: u64 = 4;

/// The state of shrinking: the smallest failing scenario so far, and the budget of runs.
pub(super) struct Trial<'a> {
    pub(super) best: Scenario,
    pub(super) violation: Violation,
    mutant: Mutant,
    pub(super) runs: u64,
    budget: u64,
    control: Control<'a>,
    stopped: bool,
}

impl<'a> Trial<'a> {
    /// Runs the original scenario to find the violation to preserve.
    pub(super) fn begin(
        scenario: &Scenario,
        mutant: Mutant,
        budget: u64,
        control: Control<'a>,
    ) -> Result<Self, NotFailing> {
        let outcome = run(scenario, mutant).map_err(NotFailing::Scenario)?;
        let violation = outcome.violation.ok_or(NotFailing::Clean)?;
        let mut trial = Self {
            best: scenario.clone(),
            violation,
            mutant,
            runs: 1,
            budget,
            control,
            stopped: false,
        };
        trial.notify_control();
        Ok(trial)
    }

    /// Returns whether the budget is spent or the caller has stopped the search.
    pub(super) fn is_over(&self) -> bool {
        self.stopped || self.runs >= self.budget
    }

    /// Makes the candidate the best scenario if it violates the same invariant, with its own seed or one of a few
    /// others. Returns whether it did.
    pub(super) fn accept(&mut self, candidate: &Scenario) -> bool {
        // The pass changed nothing, and another seed alone would be no improvement.
        if *candidate == self.best {
            return false;
        }
        (0..SEEDS).any(|attempt| self.try_candidate(&reseeded(candidate, attempt)))
    }

    fn try_candidate(&mut self, candidate: &Scenario) -> bool {
        if self.is_over() {
            return false;
        }
        self.runs += 1;
        // An invalid candidate is rejected like one that does not fail.
        let violation = run(candidate, self.mutant)
            .ok()
            .and_then(|outcome| outcome.violation);
        let same = violation.filter(|found| found.invariant == self.violation.invariant);
        let accepted = same.is_some();
        if let Some(violation) = same {
            self.violation = violation;
            self.best = candidate.clone();
            self.truncate_after_violation();
        }
        self.notify_control();
        accepted
    }

    /// Ends the best scenario at its violation, if the same violation still occurs then. One that only the final checks
    /// find may need the whole run.
    pub(super) fn truncate_after_violation(&mut self) {
        let at = self.violation.at;
        let mut shorter = self.best.clone();
        shorter.until = at.max(Micros(1));
        shorter.actions.retain(|timed| timed.at <= at);
        if shorter == self.best {
            return;
        }
        self.runs += 1;
        let again = run(&shorter, self.mutant).map(|outcome| outcome.violation);
        if again == Ok(Some(self.violation.clone())) {
            self.best = shorter;
        }
    }

    /// Passes the progress to the callback, and records whether it asks to stop.
    fn notify_control(&mut self) {
        self.stopped |= (self.control)(self.runs, &self.best).is_break();
    }
}

/// Returns the scenario with its own seed for attempt 0, and otherwise with `attempt` as the seed. Small seeds keep
/// links short.
fn reseeded(scenario: &Scenario, attempt: u64) -> Scenario {
    let mut scenario = scenario.clone();
    if attempt > 0 {
        scenario.seed = attempt;
    }
    scenario
}
