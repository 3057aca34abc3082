//! Judges whether a run meets the [`Goal`] of an exercise. The laboratory and `quorate run` share this code.
//!
//! An [`Exercise`] is a scenario with a goal. An *answer* is a copy of it with further actions or other settings.
//!
//! ```
//! # mod quorate { pub use quorate_base::*; }
//! use quorate::{Micros, NodeId};
//! use quorate_sim::exercise::{Exercise, Outcome};
//! use quorate_sim::{Action, Condition, Goal, Scenario, TimedAction};
//!
//! let mut goal = Goal::new("Make n3 the leader.", vec![Condition::Leader { leader: NodeId(3) }]);
//! goal.allow.push("transfer".into());
//! let mut scenario = Scenario { goal: Some(goal), ..Scenario::quiet("Exercise", 3) };
//! let exercise = Exercise::new(scenario.clone())?;
//!
//! scenario.actions.push(TimedAction::new(Micros::from_secs(2), Action::Transfer { node: NodeId(3) }));
//! let grade = exercise.grading(scenario, Some(Micros::from_secs(3)), None)?.finish();
//! assert_eq!(grade.outcome, Outcome::Met);
//! # Ok::<(), quorate_sim::ScenarioError>(())
//! ```

mod answer;
mod conditions;
mod departure;
mod grade;
mod grading;
mod links;
pub mod settings;

use std::sync::Arc;

use quorate_base::Micros;
use quorate_json::FieldError;
use quorate_traces::Trace;
use serde_json::Value;

pub use answer::{Answer, AnswerError};
pub use grade::{Finding, Grade, Outcome};
pub use grading::Grading;
use grading::Moment;

use crate::scenario::{Goal, Scenario, ScenarioError};
use crate::world::World;

/// A scenario with a valid goal, as its author has set it.
#[derive(Clone, Debug, PartialEq)]
pub struct Exercise {
    scenario: Scenario,
    /// The scenario's settings as JSON, in which a goal's paths point.
    settings: Value,
}

impl Exercise {
    /// Validates a scenario and its goal.
    ///
    /// # Errors
    ///
    /// Fails if the scenario has no goal, or has an invalid field.
    pub fn new(scenario: Scenario) -> Result<Self, ScenarioError> {
        if scenario.goal.is_none() {
            return Err(FieldError::here("the scenario has no goal").into());
        }
        scenario.check()?;
        scenario.check_goal()?;
        // The laboratory's answers have the times that the seed gives.
        let scenario = scenario.with_jitter_drawn();
        let settings = scenario.settings();
        Ok(Self { scenario, settings })
    }

    /// Returns the scenario with which every answer begins.
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Returns the goal.
    pub fn goal(&self) -> &Goal {
        let Some(goal) = &self.scenario.goal else {
            unreachable!("`new` requires a goal");
        };
        goal
    }

    /// Returns the time from which an answer may add actions.
    pub fn start(&self) -> Micros {
        self.goal().from.unwrap_or_else(|| self.last_action())
    }

    /// Starts to grade an answer at a moment, or else at the end of its run. A goal that limits a measure is always
    /// judged at the end. Pass `trace` if the answer's load is a recorded trace.
    ///
    /// # Errors
    ///
    /// Fails if the answer is invalid, or if `trace` does not match its load.
    pub fn grading(
        &self,
        answer: Scenario,
        moment: Option<Micros>,
        trace: Option<&Arc<Trace>>,
    ) -> Result<Grading, ScenarioError> {
        Grading::new(self, answer, moment.map_or(Moment::End, Moment::At), trace)
    }

    /// Starts to grade the answer that changes nothing, at the first moment at which it meets the goal, if there is
    /// one. An exercise that waiting solves must not be handed out.
    ///
    /// # Errors
    ///
    /// Fails if `trace` does not match the exercise's load.
    pub fn grading_of_waiting(&self, trace: Option<&Arc<Trace>>) -> Result<Grading, ScenarioError> {
        let first = self.start().max(self.last_action());
        Grading::new(self, self.scenario.clone(), Moment::From(first), trace)
    }

    /// Judges the present moment of a run. It trusts that the run's scenario has no [departure](Self::departure), and
    /// leaves every limit on a measure open.
    pub fn judge(&self, world: &World) -> Grade {
        grade::judge(self, world, &[])
    }

    /// Returns the time of the last action that the scenario's run reaches.
    fn last_action(&self) -> Micros {
        let mut times = self.scenario.actions.iter().map(|timed| timed.at);
        let last = times.rfind(|at| *at <= self.scenario.until);
        last.unwrap_or(Micros::ZERO)
    }
}
