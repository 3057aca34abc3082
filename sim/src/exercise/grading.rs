//! Runs an answer from its beginning to grade it, in slices, so that a page stays responsive.

use std::sync::Arc;

use quorate_base::Micros;
use quorate_traces::Trace;

use super::conditions::broken;
use super::grade::{LOOK_INTERVAL, asked_violations, judge, violation};
use super::{Exercise, Grade, Outcome};
use crate::measure::{Gauge, Measure, Subject};
use crate::notice::Recording;
use crate::scenario::{Condition, Scenario, ScenarioError};
use crate::world::World;

/// The grading of one answer to an [`Exercise`], which may still be in progress.
#[derive(Debug)]
pub struct Grading(State);

#[derive(Debug)]
enum State {
    Running(Box<Runs>),
    Done(Grade),
}

/// When an answer is judged.
#[derive(Clone, Copy, Debug)]
pub(super) enum Moment {
    At(Micros),
    /// At the end of the run.
    End,
    /// As soon as it meets the goal from this time on, or else at the end.
    From(Micros),
}

/// The runs of an answer: one for each measured subject, because meters share the world's tally, and one to judge.
#[derive(Debug)]
struct Runs {
    exercise: Exercise,
    gauges: Vec<Gauge>,
    finished_gauges: u64,
    values: Vec<(Measure, Option<f64>)>,
    world: World,
    moment: Moment,
}

impl Grading {
    pub(super) fn new(
        exercise: &Exercise,
        answer: Scenario,
        moment: Moment,
        trace: Option<&Arc<Trace>>,
    ) -> Result<Self, ScenarioError> {
        let goal = exercise.goal();
        if let Some(reason) = exercise.departure(&answer) {
            return Ok(Self(State::Done(Grade::rejected(goal, reason))));
        }
        let mut world = World::new(answer, trace, Recording::Off)?;
        world.keep_operations(0);
        let is_measured = |subject: &Subject| {
            let is_limit = |it: &&Condition| matches!(it, Condition::Limit { .. });
            let mut limits = goal.all.iter().filter(is_limit);
            limits.any(|limit| limit.subject() == *subject)
        };
        let subjects = Subject::ALL.into_iter().filter(is_measured);
        // An answer that may change the run could otherwise cut off a slow replica, instead of making it agree.
        let waits_for_all = !goal.allow.is_empty();
        let gauge = |subject| Gauge::new(subject, world.clone(), waits_for_all);
        let moment = if goal.needs_whole_run() {
            Moment::End
        } else {
            moment
        };
        Ok(Self(State::Running(Box::new(Runs {
            exercise: exercise.clone(),
            gauges: subjects.map(gauge).collect(),
            finished_gauges: 0,
            values: Vec::new(),
            world,
            moment,
        }))))
    }

    /// Processes at most `max_events` further events, and returns the grade if it is known.
    pub fn advance(&mut self, max_events: u64) -> Option<&Grade> {
        if let State::Running(runs) = &mut self.0
            && (0..max_events).any(|_| !runs.step())
        {
            self.0 = State::Done(judge(&runs.exercise, &runs.world, &runs.values));
        }
        self.grade()
    }

    /// Returns the grade if it is known.
    pub fn grade(&self) -> Option<&Grade> {
        match &self.0 {
            State::Running(_) => None,
            State::Done(grade) => Some(grade),
        }
    }

    /// Returns how much of the work is done, in thousandths.
    pub fn progress(&self) -> u64 {
        let State::Running(runs) = &self.0 else {
            return 1_000;
        };
        let now = runs.gauges.last().map_or(runs.world.now(), Gauge::now);
        let share = (now.0.saturating_mul(1_000) / runs.end().0.max(1)).min(1_000);
        let count = runs.finished_gauges + runs.gauges.len() as u64 + 1;
        (runs.finished_gauges * 1_000 + share) / count
    }

    /// Does all the remaining work, and returns the grade.
    pub fn finish(mut self) -> Grade {
        loop {
            if let Some(grade) = self.advance(u64::MAX) {
                return grade.clone();
            }
        }
    }
}

impl Runs {
    fn end(&self) -> Micros {
        let until = self.world.scenario().until;
        match self.moment {
            Moment::At(at) => at.min(until),
            Moment::End | Moment::From(_) => until,
        }
    }

    /// Processes one event. Returns false once the world is at the moment to judge.
    fn step(&mut self) -> bool {
        if let Some(gauge) = self.gauges.last_mut() {
            if !gauge.step() {
                self.values
                    .extend(self.gauges.pop().into_iter().flat_map(Gauge::read));
                self.finished_gauges += 1;
            }
            return true;
        }
        if self.is_ended_by_violation() {
            return false;
        }
        let end = self.end();
        let stop = match self.moment {
            Moment::From(look) => look.min(end),
            Moment::At(_) | Moment::End => end,
        };
        if self.world.step_until(stop) {
            return true;
        }
        self.world.pass_time(stop);
        if stop == end || judge(&self.exercise, &self.world, &[]).outcome == Outcome::Met {
            return false;
        }
        self.moment = Moment::From(stop + LOOK_INTERVAL);
        true
    }

    /// A violation that the goal does not ask for decides the grade. Those that it asks for end the run of a file.
    fn is_ended_by_violation(&self) -> bool {
        let (goal, world) = (self.exercise.goal(), &self.world);
        let has_all = || asked_violations(goal).all(|asked| broken(world).any(|it| it == asked));
        let is_open_ended = !matches!(self.moment, Moment::At(_));
        world.is_violated() && (violation(goal, world).is_some() || is_open_ended && has_all())
    }
}
