//! Converts an observation of the fleet to a [`Tick`].
//!
//! The strategy computes with amounts of work, but a fleet reports utilizations and queue lengths:
//!
//! - Served work is the fleet-wide metric `served` if it is measured, and otherwise the sum of the CPU utilizations.
//! - Queued work is the metric `backlog` if it is measured, and otherwise the total queue length divided by the
//!   throughput of one node.
//!
//! If neither source of queued work is available, it is reported as unknown. Estimating it from the served work would
//! invent demand.

use super::{Quorate, QuorateRecord, QuorateState, Tick};
use crate::Micros;
use crate::fixed::{scaled, signed};
use crate::policy::Input;
use crate::{Executed, Fleet, Level, Observation, Rule};

/// The name of the fleet-wide metric for the average number of busy nodes during the interval, in thousandths.
///
/// Include the time spent on jobs that are still running. A long job that counted only when it ends would look like a
/// peak of load.
pub const SERVED: &str = "served";
/// The name of the fleet-wide metric for queued work, in thousandths of what one node can do in the interval.
pub const BACKLOG: &str = "backlog";

impl Quorate {
    /// Runs steps 1 to 11 of the strategy on the observed fleet. Takes O(1) time, given the fleet's totals.
    pub(crate) fn evaluate_input(
        &self,
        state: &mut QuorateState,
        input: &Input<'_>,
    ) -> QuorateRecord {
        let fleet = input.fleet;
        let Some(served) = served(input.observation, fleet) else {
            return QuorateRecord::without_data(input.current, fleet.ready, input.now);
        };
        let tick = Tick {
            served_milli: served.milli,
            queue_milli: self
                .queued_work(input.observation, fleet, input.interval)
                .filter(|_| input.rules.enforces(Rule::QuorateQueueIsDemand)),
            ready: fleet.ready,
            current: input.current,
            interval: input.interval,
        };
        let mut record = self.evaluate_with_rules(input.rules, state, &tick, input.now);
        // An injected bug for mutation tests: the proposal is recorded as if it had been executed.
        if !input.rules.enforces(Rule::QuorateRegretsWhatWasDone) {
            let change = Executed {
                from: input.current,
                to: record.nodes,
                at: input.now,
            };
            self.executed(state, change);
        }
        if !served.is_complete && input.rules.enforces(Rule::QuorateSilenceRemovesNothing) {
            record.mark_partial();
        }
        record
    }

    /// Returns the queued work in milli-nodes, or `None` unless it is known for the whole fleet.
    fn queued_work(
        &self,
        observation: &Observation,
        fleet: &Fleet,
        interval: Micros,
    ) -> Option<i64> {
        if let Some(backlog) = observation.metric(BACKLOG).fresh() {
            return Some(backlog);
        }
        let (Level::Complete(requests_milli), Some(per_second)) =
            (fleet.queue_total, self.settings().node_throughput)
        else {
            return None;
        };
        let per_interval = signed(interval)
            .saturating_mul(i64::from(per_second))
            .max(1);
        Some(scaled(requests_milli, 1_000_000, per_interval))
    }
}

/// Work that was served, in milli-nodes.
#[derive(Clone, Copy)]
struct Served {
    milli: i64,
    /// Whether every ready node reported its load.
    is_complete: bool,
}

/// Returns the work that the fleet served, or `None` if it was not reported. Ready nodes that did not report are
/// assumed to have the average load of the others.
fn served(observation: &Observation, fleet: &Fleet) -> Option<Served> {
    if let Some(milli) = observation.metric(SERVED).fresh() {
        return Some(Served {
            milli,
            is_complete: true,
        });
    }
    match fleet.cpu_total {
        Level::Complete(milli) => Some(Served {
            milli,
            is_complete: true,
        }),
        Level::Partial(_) => Some(Served {
            milli: fleet.cpu.value()?.saturating_mul(i64::from(fleet.ready)),
            is_complete: false,
        }),
        Level::Unknown => None,
    }
}
