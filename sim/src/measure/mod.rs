//! Answers a design question with a distribution: many seeds for each value of a setting, beside that value's price.
//!
//! A [`Subject`] has a question, a built-in scenario and its [`Measure`]s. [`Subject::prepare`] applies [`Change`]s to
//! a scenario, and [`run`] measures it with one seed. A [`Row`] collects runs in any order, so you can spread the seeds
//! over threads. Measuring does not change a run, so the laboratory shows the very run that was measured.
//!
//! Values are in the [`Unit`] of their measure. A run that never recovers has the value infinity.
//!
//! ```
//! use quorate_sim::Scenario;
//! use quorate_sim::measure::{Change, Measure, Row, Subject, run};
//!
//! let subject = Subject::Elections;
//! let changes = vec![Change::new("/raft/election_timeout", "1s")];
//! let scenario = subject.prepare(&subject.scenario(), &changes)?;
//! let mut row = Row::new(subject, changes);
//! for seed in 1..=5 {
//!     row.add(run(subject, Scenario { seed, ..scenario.clone() }, None)?);
//! }
//! assert!(row.median(Measure::Failover).is_some_and(|seconds| seconds > 1.0));
//! assert_eq!(row.percentile(Measure::Failover, 99), None, "five seeds are too few");
//! # Ok::<(), quorate_sim::ScenarioError>(())
//! ```

mod change;
mod export;
mod knobs;
mod measures;
mod meters;
mod questions;
mod report;
mod row;
mod subject;
#[cfg(test)]
mod tests;
mod units;

use std::sync::Arc;

use quorate_base::Micros;
use quorate_traces::Trace;

pub use change::Change;
pub use export::{command, csv};
pub use knobs::Knob;
pub use measures::{Measure, Unit};
pub use report::Report;
pub use row::{Row, best_row, highest_percentile, seeds_for};
pub use subject::Subject;

use crate::notice::Recording;
use crate::scenario::{Scenario, ScenarioError};
use crate::seeds::{Measurement, run_to_the_end};
use crate::wire_struct;
use crate::world::World;

/// How long before the measured fault [`Run::watch_from`] is.
const LEAD_IN: Micros = Micros::from_millis(200);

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
}

wire_struct!(Run {
    overview,
    values,
    watch_from,
    watch_until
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

    /// Returns whether an invariant broke within the fault model.
    pub fn is_violated(&self) -> bool {
        let finding = self.overview.finding.as_ref();
        finding.is_some_and(|finding| finding.cause.is_none())
    }
}

/// Simulates a scenario from [`Subject::prepare`] with its seed, and takes the subject's measurements.
///
/// # Errors
///
/// Fails if the scenario is invalid, or if `trace` does not match the scenario's load.
pub fn run(
    subject: Subject,
    scenario: Scenario,
    trace: Option<&Arc<Trace>>,
) -> Result<Run, ScenarioError> {
    let mut world = World::new(scenario, trace, Recording::Off)?;
    world.keep_operations(0);
    Ok(run_world(subject, &mut world, &mut |_| {}))
}

/// Like [`run`], for a world that has not started. It shows the world to `observe` after every event.
pub fn run_world(subject: Subject, world: &mut World, observe: &mut dyn FnMut(&World)) -> Run {
    let mut meter = meters::attach(subject, world);
    let overview = run_to_the_end(world, &mut |world| {
        meter.observe(world);
        observe(world);
    });
    let meters::Reading { mut values, period } = meter.read(world);
    let mut period = period.unwrap_or_default();
    if let Some(finding) = &overview.finding {
        // The rest of the run is unknown, so its values so far could make it look better than it is.
        values.fill(f64::INFINITY);
        period = meters::Period::between(finding.at, finding.at);
    }
    Run {
        overview,
        values,
        watch_from: period.from.since(LEAD_IN),
        watch_until: period.to.unwrap_or(world.scenario().until),
    }
}
