//! Keeps the grade of a run that is an answer to an exercise, and describes the exercise to the page.
//!
//! The rules are those of [`quorate_sim::exercise`], which also grades the run's link. `draft` sets an exercise.

mod draft;
#[cfg(test)]
mod tests;

use quorate_sim::exercise::{Exercise, Grade, Grading, Outcome};
use quorate_sim::{Mutant, Scenario};

use crate::lab::driver::Driver;
use crate::lab::protocol::exercise::{
    ExerciseView, PERMITS, POLICY_SLIDER, STARTUP, STRATEGY, Standing,
};

pub(super) use draft::exercise_of;

/// The number of events between two reads of the clock.
const EVENTS_PER_CHUNK: u64 = 256;

/// What is known about the run's grade, apart from its present moment.
#[derive(Debug, Default)]
pub(super) enum Judge {
    /// The present moment decides, or the run has no goal.
    #[default]
    Moment,
    /// The run breaks the rules of the exercise.
    Rejected(Grade),
    /// The goal needs the whole run, which is simulated beside the one on the stage.
    WholeRun(Grading),
}

impl Judge {
    /// Starts to judge a run that is new, or whose actions have changed.
    pub(super) fn of(driver: &Driver) -> Self {
        let Some(exercise) = driver.script.exercise() else {
            return Self::Moment;
        };
        let (goal, scenario) = (exercise.goal(), driver.lab().scenario());
        if driver.mutant != Mutant::NONE {
            return Self::Rejected(Grade::with_bug(goal));
        }
        if let Some(reason) = exercise.departure(scenario) {
            return Self::Rejected(Grade::rejected(goal, reason));
        }
        if !goal.needs_whole_run() {
            return Self::Moment;
        }
        match exercise.grading(scenario.clone(), None, driver.trace.as_ref()) {
            Ok(grading) => Self::WholeRun(grading),
            Err(error) => Self::Rejected(Grade::rejected(goal, error.to_string())),
        }
    }

    /// Simulates the whole run while `in_time` returns true. Returns whether there was work to do.
    pub(super) fn advance(&mut self, in_time: &dyn Fn() -> bool) -> bool {
        let Self::WholeRun(grading) = self else {
            return false;
        };
        let is_busy = grading.grade().is_none();
        while grading.advance(EVENTS_PER_CHUNK).is_none() && in_time() {}
        is_busy
    }

    /// The grade that the link to this moment gets, if the run is an exercise.
    pub(super) fn standing(&self, driver: &Driver) -> Option<Standing> {
        let exercise = driver.script.exercise()?;
        let pending = || Grade {
            outcome: Outcome::NotMet,
            obstacle: None,
            ..Grade::rejected(exercise.goal(), String::new())
        };
        let (grade, progress) = match self {
            Self::Moment => (exercise.judge(driver.lab().world()), None),
            Self::Rejected(grade) => (grade.clone(), None),
            Self::WholeRun(grading) => match grading.grade() {
                Some(grade) => (grade.clone(), None),
                None => (pending(), Some(grading.progress())),
            },
        };
        Some(Standing { grade, progress })
    }
}

/// Describes an exercise, while its answer is `scenario`.
pub(super) fn describe(exercise: &Exercise, scenario: &Scenario) -> ExerciseView {
    let goal = exercise.goal();
    let slider = slider_path(scenario);
    let allows = |name: &str| goal.allows(if name == POLICY_SLIDER { slider } else { name });
    let controls = [POLICY_SLIDER, STARTUP, STRATEGY].into_iter();
    let controls = controls.filter(|name| allows(name)).map(String::from);
    let is_permitted = |(_, names): &&(&str, &[&str])| names.iter().all(|name| allows(name));
    let permitted: Vec<_> = PERMITS.iter().filter(is_permitted).collect();
    let has_label =
        |name: &str| name == slider || permitted.iter().any(|(_, names)| names.contains(&name));
    let unlabelled = goal.allow.iter().filter(|name| !has_label(name)).cloned();
    let labels = permitted.iter().map(|(label, _)| (*label).to_owned());
    ExerciseView {
        text: goal.text.clone(),
        offers: goal.allow.iter().cloned().chain(controls).collect(),
        permits: labels.chain(unlabelled).collect(),
        start: exercise.start(),
        needs_whole_run: goal.needs_whole_run(),
    }
}

/// The path of the setting that the slider of the scenario's policy changes.
fn slider_path(scenario: &Scenario) -> &'static str {
    match scenario.autoscale.strategy().kind() {
        "threshold" => "/autoscale/strategy/cooldown_micros",
        "hpa" => "/autoscale/strategy/metrics/0/target_percent",
        "kpa" => "/autoscale/strategy/target_percentage",
        _ => "/autoscale/strategy/slo_utilization",
    }
}
