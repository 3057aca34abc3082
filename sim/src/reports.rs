//! What nodes tell the members of the group about themselves.
//!
//! Every node reports to all that may lead, so the next leader knows the fleet at once. A
//! report is a claim with an age: an old one counts as stale, and a node that has said nothing for
//! long is as good as gone.

use std::collections::BTreeMap;

use quorate_autoscale::controller::OrderId;
use quorate_autoscale::{Metric, MetricName, NodeSample, NodeState, Observation};
use quorate_base::{Micros, NodeId};
use quorate_crdt::{Epoch, VersionVector};

use crate::machine::{Fleet, WorkerState};

/// What a node says of itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Report {
    pub(crate) node: NodeId,
    pub(crate) cpu_permille: u32,
    pub(crate) memory_permille: u32,
    pub(crate) queue: u64,
    /// The epoch of its replica; `None` while that is retired and waits to be admitted.
    pub(crate) epoch: Option<Epoch>,
    pub(crate) duty: Duty,
    /// Set once it drains and has nothing left to do: the events that it has ever made, and the order
    /// for which it was last asked to hand them over. It may have served between two orders.
    pub(crate) drained: Option<(OrderId, VersionVector)>,
}

/// What a worker is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Duty {
    /// It takes work.
    Serve,
    /// It takes no new work and finishes what it has.
    Drain,
}

/// The reports a node has, and when they came.
#[derive(Clone, Debug)]
pub(crate) struct Reports {
    latest: BTreeMap<NodeId, (Micros, Report)>,
    /// When each replica was last admitted to the sets.
    admitted: BTreeMap<NodeId, Micros>,
    max_age: Micros,
    /// Since when it listens.
    since: Micros,
}

impl Reports {
    /// No reports; one is stale when it is older than three intervals.
    pub(crate) fn new(interval: Micros, now: Micros) -> Self {
        Self {
            latest: BTreeMap::new(),
            admitted: BTreeMap::new(),
            max_age: Micros(interval.0.saturating_mul(3)),
            since: now,
        }
    }

    /// Takes a report.
    pub(crate) fn record(&mut self, now: Micros, report: Report) {
        self.latest.insert(report.node, (now, report));
    }

    /// What a node said lately.
    pub(crate) fn fresh(&self, now: Micros, node: NodeId) -> Option<&Report> {
        let (at, report) = self.latest.get(&node)?;
        (now.since(*at) <= self.max_age).then_some(report)
    }

    /// A node was admitted to the sets. Its first report may still be on its way, so it is not silent yet.
    pub(crate) fn expect_from(&mut self, now: Micros, node: NodeId) {
        self.admitted.insert(node, now);
    }

    /// How long a node has been silent since it was admitted.
    pub(crate) fn silence(&self, now: Micros, node: NodeId) -> Micros {
        let last = self.latest.get(&node).map_or(self.since, |(at, _)| *at);
        now.since(last.max(self.admitted.get(&node).copied().unwrap_or_default()))
    }

    /// The fleet as this node sees it: the voters that are there for good, and the workers there
    /// should be.
    pub(crate) fn observe(
        &self,
        now: Micros,
        voters: impl Iterator<Item = NodeId>,
        fleet: &Fleet,
        metrics: BTreeMap<MetricName, Metric>,
    ) -> Observation {
        let voters = voters.map(|node| self.sample(now, node, NodeState::Ready));
        let workers = fleet.workers().filter_map(|(node, state)| {
            let state = match state {
                WorkerState::Draining { .. } => NodeState::Draining,
                WorkerState::Active if self.latest.contains_key(&node) => NodeState::Ready,
                WorkerState::Active => NodeState::Starting,
                WorkerState::Leaving { .. } => return None,
            };
            Some(self.sample(now, node, state))
        });
        Observation::with_metrics(voters.chain(workers).collect(), metrics)
            .expect("voters are never workers, and each worker once")
    }

    /// Forgets a node that was switched off.
    pub(crate) fn forget(&mut self, node: NodeId) {
        self.latest.remove(&node);
    }

    fn sample(&self, now: Micros, node: NodeId, state: NodeState) -> NodeSample {
        let Some((at, report)) = self.latest.get(&node) else {
            return NodeSample::unmeasured(node, state);
        };
        let metric = |value| Metric::reported(value, now.since(*at), self.max_age);
        NodeSample {
            sampled_at: Some(*at),
            cpu: metric(i64::from(report.cpu_permille)),
            memory: metric(i64::from(report.memory_permille)),
            queue: metric(i64::try_from(report.queue.saturating_mul(1_000)).unwrap_or(i64::MAX)),
            ..NodeSample::unmeasured(node, state)
        }
    }
}
