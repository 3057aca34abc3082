//! Evaluates a fleet with the Watermark Pod Autoscaler.
//!
//! Each metric is compared with its low and high thresholds (watermarks), and proposes a size. `reconcile` then
//! applies the size limits and waiting times to the largest proposal.

use alloc::vec::Vec;

use super::record::{MetricRecord, Outcome, WpaRecord};
use super::{
    Availability, Outside, Position, Regime, Scale, Status, Usage, Wpa, WpaMetric, reconcile,
};
use crate::bugs::InjectedBugs;
use crate::policy::Input;
use crate::{Bug, Executed, Micros, clock};

/// The state that a [`Wpa`] strategy keeps between evaluations.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct WpaState {
    status: Status,
}

impl WpaState {
    /// Records an executed change. A change in either direction starts the cooldowns (forbidden windows) of both
    /// directions.
    pub(crate) const fn executed(&mut self, change: Executed) {
        self.status.last_scale = Some(change.at);
    }

    /// Moves every stored time back by `step`.
    pub(crate) fn set_back(&mut self, step: Micros) {
        let status = &mut self.status;
        let times = [
            &mut status.last_scale,
            &mut status.above_since,
            &mut status.below_since,
        ];
        clock::set_back(times.into_iter().flatten(), step);
    }
}

impl Wpa {
    /// Evaluates every metric, and applies the limits and waiting times to the largest proposal. O(m + n) for m metrics
    /// and n samples.
    pub(crate) fn evaluate(&self, state: &mut WpaState, input: &Input<'_>) -> WpaRecord {
        let fleet = input.fleet;
        let availability = Availability {
            ready: fleet.ready,
            pods: input.current,
            current: input.current,
        };
        let available = availability.check(self.settings().min_available_replica_percentage);
        // If too few nodes are ready, count none as ready, so that no metric makes a proposal.
        let ready = available.unwrap_or(if input.bugs.injects(Bug::WpaIgnoresReadiness) {
            fleet.ready
        } else {
            0
        });
        let metrics: Vec<MetricRecord> = self
            .settings()
            .metrics
            .iter()
            .map(|metric| metric.evaluate(ready, input))
            .collect();
        let mut record = WpaRecord {
            current: input.current,
            ready,
            metrics,
            outcome: Outcome::MissingData,
            nodes: input.current,
        };
        if let Err(reason) = available
            && !input.bugs.injects(Bug::WpaIgnoresReadiness)
        {
            record.outcome = Outcome::NotAvailable(reason);
            return record;
        }
        let Some((proposed, outside)) = record.combine_proposals(input.bugs) else {
            return record;
        };
        state.status.observe(outside, input.now);
        // The default `Outside` means that no metric is beyond a watermark.
        let regime = if outside == Outside::default() {
            Regime::Stable
        } else {
            Regime::Unstable
        };
        let scale = Scale {
            // This strategy uses the requested size both as the requested (`ordered`) and as the existing pod count.
            ordered: input.current,
            current: input.current,
            ready,
            proposed,
        };
        let limits = self.limits(input.bounds);
        let patience = &self.settings().patience;
        let reconciled = reconcile(&limits, patience, &state.status, &scale, regime, input.now);
        record.nodes = reconciled.desired;
        record.outcome = Outcome::Reconciled {
            proposed,
            regime,
            step: reconciled,
            countdown: patience.countdown(&state.status, input.now),
        };
        record
    }
}

impl WpaMetric {
    /// Reads the metric and computes its proposal. There is no proposal if the metric is missing or `ready` is zero.
    fn evaluate(&self, ready: u32, input: &Input<'_>) -> MetricRecord {
        let seen = self.signal.read(input);
        let sum = seen.as_ref().map(|seen| match self.watermarks.algorithm {
            // The value is compared as it is: a per-node average, or the total of a fleet-wide metric.
            super::Algorithm::Absolute => self.signal.query_value(seen),
            // `propose` divides this total by the number of ready nodes.
            super::Algorithm::Average => seen.total,
        });
        let proposal = sum.filter(|_| ready > 0).map(|sum| {
            self.watermarks.propose(&Usage {
                sum,
                ready,
                current: input.current,
                min: input.bounds.min_nodes(),
                max: input.bounds.max_nodes(),
            })
        });
        MetricRecord { sum, proposal }
    }
}

impl WpaRecord {
    /// Returns the largest proposal and which watermarks were crossed, or `None` if any metric is missing.
    fn combine_proposals(&self, bugs: InjectedBugs) -> Option<(u32, Outside)> {
        let (mut replicas, mut outside) = (0, Outside::default());
        for metric in &self.metrics {
            if metric.proposal.is_none() && bugs.injects(Bug::WpaIgnoresMissingMetric) {
                continue;
            }
            let proposal = metric.proposal?;
            replicas = replicas.max(proposal.replicas);
            outside.above |= proposal.position == Position::Above;
            outside.below |= proposal.position == Position::Below;
        }
        Some((replicas, outside))
    }
}
