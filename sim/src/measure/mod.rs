//! Answers a design question with a distribution: many seeds for each value of a setting, beside that value's price.
//!
//! A [`Question`] asks for a [`Subject`]'s [`Measure`]s in a built-in example, a described [`Cluster`] or a scenario.
//! [`Question::prepare`] applies [`Change`]s, and [`run`] measures the result with one seed. A [`Row`] collects runs in
//! any order, so you can spread the seeds over threads, and a [`Verdict`] compares rows. Measuring does not change a
//! run, so the laboratory shows the very run that was measured.
//!
//! Values are in the [`Unit`] of their measure. A run that never recovers has the value infinity.
//!
//! ```
//! use quorate_sim::Scenario;
//! use quorate_sim::measure::{Change, Measure, Question, Row, Subject, run};
//!
//! let subject = Subject::Elections;
//! let changes = vec![Change::new("/raft/election_timeout", "1s")];
//! let scenario = Question::built_in(subject).prepare(&changes)?.scenario;
//! let mut row = Row::new(subject, changes);
//! for seed in 1..=5 {
//!     row.add(run(subject, Scenario { seed, ..scenario.clone() }, None)?);
//! }
//! assert!(row.median(Measure::Failover).is_some_and(|seconds| seconds > 1.0));
//! assert_eq!(row.percentile(Measure::Failover, 99), None, "five seeds are too few");
//! # Ok::<(), quorate_sim::ScenarioError>(())
//! ```

mod assumptions;
mod built_in;
mod change;
mod cluster;
mod export;
mod gauge;
mod interval;
mod knobs;
mod measures;
mod meters;
mod planned;
mod posing;
mod question;
mod reasons;
mod report;
mod row;
mod saved;
mod subject;
#[cfg(test)]
mod tests;
mod timing;
mod typed;
mod units;
mod verdict;

use std::sync::Arc;

use quorate_autoscale::Rule;
use quorate_base::Micros;
use quorate_traces::Trace;

pub use assumptions::assumptions;
pub use built_in::use_shipped_sets;
pub use change::Change;
pub use cluster::{Cluster, ClusterError, Field};
pub use export::csv;
pub(crate) use gauge::Gauge;
pub use interval::Interval;
pub use knobs::Knob;
pub use measures::{Measure, Unit};
pub use question::{Prepared, Question, Source};
pub use report::Report;
pub use row::{Row, highest_percentile, seeds_for, shared_percentile};
pub use saved::{Saved, Setup};
pub use subject::Subject;
#[doc(hidden)]
pub use typed::read_number;
pub use verdict::{Outcome, Verdict};

use crate::notice::Recording;
use crate::scenario::{Scenario, ScenarioError};
use crate::seeds::{Measurement, run_to_the_end};
use crate::wire_struct;
use crate::world::World;

/// How long before the measured fault [`Run::watch_from`] is.
const LEAD_IN: Micros = Micros::from_millis(200);
/// The step by which a run goes on while its question is open.
const EXTENSION: Micros = Micros::from_secs(1);

/// The measurements of one simulated run.
#[derive(Clone, Debug, PartialEq)]
pub struct Run {
    /// The seed, and the invariant that stopped the run, if any.
    pub overview: Measurement,
    /// The values of the subject's [measures](Subject::measures), in their order. They are all infinite if an invariant
    /// stopped the run.
    pub values: Vec<f64>,
    /// A moment just before the measured fault or edit.
    pub watch_from: Micros,
    /// When the cluster had recovered from it, or else the end of the run.
    pub watch_until: Micros,
    /// The end of the run. It is later than the scenario's if the cluster had not recovered by then.
    pub ended_at: Micros,
    /// Whether an overload ended only because the load fell. Its length is then that of the load.
    pub never_caught_up: bool,
}

wire_struct!(Run {
    overview,
    values,
    watch_from,
    watch_until,
    ended_at,
    never_caught_up
});

impl Run {
    /// Returns the run's seed.
    pub fn seed(&self) -> u64 {
        self.overview.seed
    }

    /// Returns the value of the subject's first measure, which answers its question.
    pub fn value(&self) -> f64 {
        self.values[0]
    }

    /// Returns whether any value is infinite.
    pub fn is_unrecovered(&self) -> bool {
        self.values.contains(&f64::INFINITY)
    }

    /// Returns the scenario that repeats this run of `prepared`, with its seed, its times and its length.
    pub fn scenario(&self, prepared: &Scenario) -> Scenario {
        let mut scenario = prepared.clone();
        scenario.seed = self.seed();
        Scenario {
            until: self.ended_at,
            ..scenario.with_jitter_drawn()
        }
    }

    /// Returns whether an invariant broke within the fault model.
    pub fn is_violated(&self) -> bool {
        let finding = self.overview.finding.as_ref();
        finding.is_some_and(|finding| finding.cause.is_none())
    }
}

/// Simulates a scenario from [`Question::prepare`] with its seed, and takes the subject's measurements. If the cluster
/// has not recovered at the scenario's end, the run goes on for the subject's [patience](Subject::patience).
///
/// # Errors
///
/// Fails if the scenario is invalid, or if `trace` does not match the scenario's load.
pub fn run(
    subject: Subject,
    scenario: Scenario,
    trace: Option<&Arc<Trace>>,
) -> Result<Run, ScenarioError> {
    run_with(subject, scenario, trace, None)
}

/// Like [`run`]. For a scenario from [`Question::prepare_for_rule`], `rule` scales the fleet. If the rule keeps state,
/// pass a new one for each seed.
///
/// # Errors
///
/// Fails as [`run`] does.
pub fn run_with(
    subject: Subject,
    scenario: Scenario,
    trace: Option<&Arc<Trace>>,
    rule: Option<&mut Rule<'_>>,
) -> Result<Run, ScenarioError> {
    let mut world = World::new(scenario, trace, Recording::Off)?;
    world.keep_operations(0);
    let patience = subject.patience(world.scenario());
    Ok(measure(subject, &mut world, patience, &mut |_| {}, rule))
}

/// Like [`run`], for a world that has not started. It goes on for at most `patience` after the scenario's end, and
/// shows the world to `observe` after every event.
pub fn run_world(
    subject: Subject,
    world: &mut World,
    patience: Micros,
    observe: &mut dyn FnMut(&World),
) -> Run {
    measure(subject, world, patience, observe, None)
}

fn measure(
    subject: Subject,
    world: &mut World,
    patience: Micros,
    observe: &mut dyn FnMut(&World),
    mut rule: Option<&mut Rule<'_>>,
) -> Run {
    let mut meter = meters::attach(subject, world);
    let limit = world.scenario().until + patience;
    meter.observe(world);
    let overview = run_to_the_end(world, &mut |world| {
        while !world.step_with(Micros::MAX, rule.as_deref_mut()) {
            let until = world.scenario().until;
            if until >= limit || meter.is_answered(world) {
                return false;
            }
            world.end_at(limit.min(until + EXTENSION));
        }
        meter.observe(world);
        observe(world);
        true
    });
    let meters::Reading { mut values, period } = meter.read(world);
    let mut period = period.unwrap_or_default();
    if let Some(finding) = &overview.finding {
        // The rest of the run is unknown, so its values so far could make it look better than it is.
        values.fill(f64::INFINITY);
        period = meters::Period::between(finding.at, finding.at);
    }
    let never_caught_up = meter.never_caught_up() && values[0].is_finite();
    Run {
        overview,
        values,
        watch_from: period.from.since(LEAD_IN),
        watch_until: period.to.unwrap_or(world.scenario().until),
        ended_at: world.scenario().until,
        never_caught_up,
    }
}
