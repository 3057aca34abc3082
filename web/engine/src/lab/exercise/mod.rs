//! Keeps the grade of a run that is an answer to an exercise, and describes the exercise to the page.
//!
//! The rules are those of [`quorate_sim::exercise`], which also grades the run's link. `draft` sets an exercise.

mod draft;
#[cfg(test)]
mod tests;

use quorate_sim::exercise::settings::slider_path;
use quorate_sim::exercise::{Exercise, Grade, Grading, Outcome};
use quorate_sim::{Mutant, Scenario};

use crate::lab::builder::POLICIES;
use crate::lab::driver::Driver;
use crate::lab::protocol::exercise::{ExerciseView, POLICY, POLICY_SLIDER, STARTUP, Standing};
use crate::lab::protocol::stage::policy_name;

pub(super) use draft::Candidate;

/// The number of events between two reads of the clock.
const EVENTS_PER_CHUNK: u64 = 256;

const SECOND: u64 = 1_000_000;
const PERMILLE_PER_PERCENT: u64 = 10;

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
    let (goal, slider) = (exercise.goal(), slider_path(scenario));
    let mut offers = goal.allow.clone();
    // A path can cover these settings without naming them.
    let covered = [POLICY, STARTUP].into_iter();
    offers.extend(covered.filter(|it| exercise.allows(it)).map(String::from));
    offers.extend((slider.filter(|it| exercise.allows(it))).map(|_| POLICY_SLIDER.into()));

    let own = exercise.scenario().autoscale.strategy().kind();
    let mut policies = POLICIES.map(|(name, kind)| (kind, name)).to_vec();
    if policies.iter().all(|(kind, _)| *kind != own) {
        policies.push((own, policy_name(own)));
    }
    // The ends are rounded inwards, so that the slider gives no value outside the range.
    let ends = |path: &str, unit: u64| {
        let range = exercise.range(path);
        range.map_or_default(|range| (range.least.div_ceil(unit), range.most / unit))
    };
    let policy = scenario.autoscale.strategy().kind();
    let unit = match policy {
        "threshold" => SECOND,
        "quorate" => PERMILLE_PER_PERCENT,
        _ => 1,
    };
    ExerciseView {
        text: goal.text.clone(),
        offers,
        policies: (policies.into_iter())
            .map(|(kind, name)| (kind.into(), name.into()))
            .collect(),
        policy: policy.into(),
        setting_range: slider.map_or_default(|path| ends(path, unit)),
        startup_range: ends(STARTUP, SECOND),
        start: exercise.start(),
        needs_whole_run: goal.needs_whole_run(),
    }
}
