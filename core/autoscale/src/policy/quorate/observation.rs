//! Converts an observation of the fleet to a [`Tick`], the input of one evaluation.
//!
//! The strategy computes with amounts of work, in milli-nodes: thousandths of what one node can do in an evaluation
//! interval. A fleet usually reports utilizations and queue lengths instead, so each amount has two sources:
//!
//! - Served work is the fleet-wide metric `served`. Without that metric, it is the sum of the CPU utilizations.
//! - Queued work is the fleet-wide metric `backlog`. Without that metric, it is the total queue length divided by the
//!   throughput of one node.
//!
//! If neither source is available for the queued work, the amount is reported as unknown. An estimate based on the
//! served work could add demand that does not exist.

use super::{Context, Quorate, QuorateRecord, QuorateRule, QuorateState, Tick};
use crate::Micros;
use crate::fixed::{scaled, signed};
use crate::policy::Input;
use crate::{Bug, Executed, Fleet, Level, Observation};

/// The name of the fleet-wide metric for the average number of busy nodes during the interval, in thousandths.
///
/// Include the time spent on jobs that are still running. Otherwise all the work of a long job would be reported in the
/// interval in which the job ends, and would look like a peak of load.
pub const SERVED: &str = "served";
/// The name of the fleet-wide metric for queued work, in thousandths of what one node can do in the interval.
pub const BACKLOG: &str = "backlog";

/// The number of evaluations for which an empty fleet stays empty although its `backlog` is missing.
const BLIND_EVALUATIONS: u8 = 4;

impl Quorate {
    /// Evaluates the strategy on the observed fleet. Takes O(1) time, because `input.fleet` already holds the totals.
    pub(crate) fn evaluate_input(
        &self,
        state: &mut QuorateState,
        input: &Input<'_>,
    ) -> QuorateRecord {
        let fleet = input.fleet;
        let has_backlog = input.observation.metric(BACKLOG).fresh().is_some();
        let allows_none = input.bounds.min_nodes() == 0;
        let without_data =
            |nodes| QuorateRecord::without_data(input.current, fleet.ready, nodes, input.now);
        let queue_milli = if input.bugs.injects(Bug::QuorateIgnoresQueue) {
            None
        } else {
            self.queued_work(input.observation, fleet, input.interval)
        };
        let served = served(input.observation, fleet);
        if served.is_none() && fleet.ready == 0 && input.current > 0 {
            state.evidence.note_outage(state.meter.age());
        }
        if queue_milli.is_none()
            && let Some((skipped, earlier)) = state.meter.skip()
        {
            // One failed query is no reason to start a node, which would then run for 15 minutes. Nor is it one to take
            // the nodes that clear a queue for overloaded, and to double them.
            let waits = match input.current {
                0 => allows_none && earlier == 0 && skipped <= BLIND_EVALUATIONS,
                _ => served.is_some() && earlier > 0 && skipped == 1,
            };
            if waits {
                return QuorateRecord {
                    rule: QuorateRule::LostMetric,
                    ..without_data(input.current)
                };
            }
        }
        let Some(served) = served else {
            // An empty fleet without metrics would never notice new work.
            return without_data(input.current.max(1));
        };
        let tick = Tick {
            served_milli: served.milli.min(most_served(fleet.ready, input.current)),
            queue_milli,
            ready: fleet.ready,
            current: input.current,
            interval: input.interval,
        };
        let context = Context {
            // Such an evaluation removes no node, because the nodes that did not report may be overloaded.
            is_partial: !served.is_complete
                && !input.bugs.injects(Bug::QuorateScalesInOnPartialData),
            // An empty fleet has no CPU usage and no queues of its own, so nothing else could wake it.
            may_be_empty: allows_none && has_backlog,
            unready: fleet.unready,
            jobs_milli: fleet.queue_total.value(),
            cpu_milli: fleet.cpu_total.value().unwrap_or(0),
            has_served: input.observation.metric(SERVED).fresh().is_some(),
            has_backlog,
            bugs: input.bugs,
        };
        let record = self.run_stages(state, &tick, context, input.now);
        if input.bugs.injects(Bug::QuorateAssumesExecution) {
            let change = Executed {
                from: input.current,
                to: record.nodes,
                at: input.now,
            };
            self.executed(state, change);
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
        // The requests that one node serves in the interval, times 1,000,000 because `interval` is in microseconds.
        let per_interval = signed(interval)
            .saturating_mul(i64::from(per_second))
            .max(1);
        Some(scaled(requests_milli, 1_000_000, per_interval))
    }
}

/// Returns twice the work that a fleet can do, which allows for nodes that have just been removed. More is a faulty
/// measurement, and would be learned as a daily peak.
pub(super) fn most_served(ready: u32, current: u32) -> i64 {
    2_000 * i64::from(ready.max(current))
}

/// Work that was served, in milli-nodes.
#[derive(Clone, Copy)]
struct Served {
    milli: i64,
    /// Whether every ready node reported its load.
    is_complete: bool,
}

/// Returns the work that the fleet served, or `None` if no load was reported. Ready nodes that did not report are
/// assumed to have the average load of the others.
fn served(observation: &Observation, fleet: &Fleet) -> Option<Served> {
    let has_backlog = observation.metric(BACKLOG).fresh().is_some();
    // A fleet that is down serves nothing, whatever the demand is. Only a backlog can still show work that arrives, and
    // it misses the requests that fail.
    if fleet.ready == 0 && (fleet.unready > 0 || fleet.starting > 0) {
        return has_backlog.then(|| Served {
            milli: observation.metric(SERVED).fresh().unwrap_or(0),
            is_complete: false,
        });
    }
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
        // An empty fleet serves nothing, and the backlog shows all the work that arrives.
        Level::Unknown if fleet.ready == 0 && has_backlog => Some(Served {
            milli: 0,
            is_complete: true,
        }),
        Level::Unknown => None,
    }
}
