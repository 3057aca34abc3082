//! The timeline's data on scaling and sets: the size of the fleet, the decisions that were not carried
//! out, and whether the replicas agree.

use quorate_base::Micros;

use super::History;
use crate::notice::NoticeKind;
use crate::wire_struct;
use crate::world::World;

/// Each list keeps at least this many items.
const KEPT: usize = 10_000;

/// One point of a time series in a simulation's history, such as the fleet size: a value that holds until the next
/// sample.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Sample {
    /// When the value changed.
    pub at: Micros,
    /// The new value.
    pub value: usize,
    event: u64,
}

/// A decision to resize the fleet that was not carried out.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct FailedDecision {
    /// The time at which the decision was made.
    pub decided_at: Micros,
    /// The time at which the decision was dropped or abandoned.
    pub failed_at: Micros,
    /// The reason why the decision was not carried out.
    pub reason: String,
    event: u64,
}

/// The time series of a history, each sorted by event.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Trends {
    fleet_sizes: Vec<Sample>,
    distinct_sets: Vec<Sample>,
    failed_decisions: Vec<FailedDecision>,
}

wire_struct!(Sample { at, value, event });
wire_struct!(FailedDecision {
    decided_at,
    failed_at,
    reason,
    event
});
wire_struct!(Trends {
    fleet_sizes,
    distinct_sets,
    failed_decisions
});

impl Trends {
    /// Discards everything after the event with the number `event`.
    pub(super) fn truncate(&mut self, event: u64) {
        self.fleet_sizes.retain(|sample| sample.event <= event);
        self.distinct_sets.retain(|sample| sample.event <= event);
        self.failed_decisions
            .retain(|failure| failure.event <= event);
    }

    /// Returns a copy of the items from the event with the number `event` on.
    pub(super) fn since(&self, event: u64) -> Self {
        fn tail<T: Clone>(items: &[T], is_before: impl Fn(&T) -> bool) -> Vec<T> {
            items[items.partition_point(is_before)..].to_vec()
        }
        let is_before = |sample: &Sample| sample.event < event;
        Self {
            fleet_sizes: tail(&self.fleet_sizes, is_before),
            distinct_sets: tail(&self.distinct_sets, is_before),
            failed_decisions: tail(&self.failed_decisions, |failure| failure.event < event),
        }
    }

    /// Appends later items.
    pub(super) fn extend(&mut self, later: Self) {
        append(&mut self.fleet_sizes, later.fleet_sizes);
        append(&mut self.distinct_sets, later.distinct_sets);
        append(&mut self.failed_decisions, later.failed_decisions);
    }
}

/// Appends items, and drops the oldest ones when the list has twice what it keeps.
fn append<T>(items: &mut Vec<T>, later: impl IntoIterator<Item = T>) {
    items.extend(later);
    if items.len() >= 2 * KEPT {
        items.drain(..items.len() - KEPT);
    }
}

impl History {
    /// Returns the fleet size over time, including nodes that are starting, draining or down. At least the last 10,000
    /// changes are kept.
    pub fn fleet_sizes(&self) -> &[Sample] {
        &self.trends.fleet_sizes
    }

    /// Returns how many different states of the replicated set the running nodes held over time, which shows when they
    /// diverged. The replicas agree while it is 1. At least the last 10,000 changes are kept.
    pub fn distinct_sets(&self) -> &[Sample] {
        &self.trends.distinct_sets
    }

    /// Returns the decisions to resize the fleet that were not carried out, in the order in which they failed.
    pub fn failed_decisions(&self) -> &[FailedDecision] {
        &self.trends.failed_decisions
    }

    /// Samples the world after a new event. It reads only what the notices of that event may have changed.
    pub(crate) fn record_trends(&mut self, world: &World) {
        use NoticeKind::{Acted, Decided, Impossible, Merged, Ordered, Ready, SetChanged, Stopped};
        let (at, event) = (world.now(), world.events());
        if event <= self.last_event {
            return;
        }
        // The first event takes every sample, to record the initial values.
        let is_first = self.last_event == 0;
        let was_noticed = |is_wanted: fn(&NoticeKind) -> bool| {
            is_first || world.notices().iter().any(|notice| is_wanted(&notice.kind))
        };
        let fleet_may_differ = was_noticed(|kind| matches!(kind, Ordered | Stopped));
        let sets_may_differ = was_noticed(|kind| {
            matches!(
                kind,
                SetChanged { .. } | Merged { .. } | Acted { .. } | Ready | Stopped
            )
        });
        let decision_may_have_failed =
            was_noticed(|kind| matches!(kind, Decided { .. } | Impossible { .. }));

        let record_if_changed = |samples: &mut Vec<Sample>, value| {
            if samples.last().is_none_or(|last| last.value != value) {
                append(samples, [Sample { at, value, event }]);
            }
        };
        if fleet_may_differ {
            record_if_changed(&mut self.trends.fleet_sizes, world.nodes.fleet_size());
        }
        if sets_may_differ {
            record_if_changed(
                &mut self.trends.distinct_sets,
                world.agreement().distinct_sets,
            );
        }
        if decision_may_have_failed {
            self.record_failed_decisions(world);
        }
    }

    /// Records the scaling decisions that failed at the current time.
    fn record_failed_decisions(&mut self, world: &World) {
        let now = world.now();
        let failures = &mut self.trends.failed_decisions;
        for decision in world
            .orders()
            .decisions()
            .filter(|decision| decision.since == now)
        {
            let Some(reason) = decision.outcome.failure() else {
                continue;
            };
            let decided_at = decision.view.at;
            // An earlier event of the same instant may have recorded this failure.
            let is_recorded = failures
                .iter()
                .rev()
                .take_while(|failure| failure.failed_at == now)
                .any(|failure| failure.decided_at == decided_at);
            if !is_recorded {
                let failure = FailedDecision {
                    decided_at,
                    failed_at: now,
                    reason: reason.to_owned(),
                    event: world.events(),
                };
                append(failures, [failure]);
            }
        }
    }
}
