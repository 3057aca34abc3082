//! The metric reports that nodes send to the members of the Raft group.
//!
//! Every node reports to every node that could become the leader, so a new leader knows the fleet at once. An old
//! report counts as stale, and a node that stays silent for long is treated as gone.

use std::collections::BTreeMap;

use quorate_autoscale::controller::OrderId;
use quorate_autoscale::{Metric, MetricName, NodeSample, NodeState, Observation};
use quorate_base::{Micros, NodeId};
use quorate_crdt::{Epoch, VersionVector};

use crate::machine::{Fleet, WorkerState};
use crate::scenario::ServiceSpec;
use crate::service::Usage;

/// One node's metrics and status.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Report {
    pub(crate) node: NodeId,
    /// `None` until the first metrics of a new node have arrived.
    pub(crate) usage: Option<Usage>,
    /// The epoch of the node's replica, or `None` while the replica is retired and waits to be admitted.
    pub(crate) epoch: Option<Epoch>,
    pub(crate) duty: Duty,
    /// Set once a draining node has finished its work. Holds the order for which the node was last asked to hand over
    /// its events, and all events that it has created. The order matters because the node may have served between two
    /// orders.
    pub(crate) drained: Option<(OrderId, VersionVector)>,
}

/// Whether a worker should serve requests or drain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Duty {
    /// The worker accepts requests.
    Serve,
    /// The worker accepts no new requests, and finishes those that it has.
    Drain,
}

/// The reports that one node has received.
#[derive(Clone, Debug)]
pub(crate) struct Reports {
    /// Each node's latest report, with its arrival time.
    latest: BTreeMap<NodeId, (Micros, Report)>,
    /// When each replica was last admitted to the sets.
    admitted: BTreeMap<NodeId, Micros>,
    /// Since when this node, as the leader, has waited for each leaving worker to be closed.
    closing: BTreeMap<NodeId, Micros>,
    max_age: Micros,
    metrics_delay: Micros,
    metrics_window: Micros,
    /// The time at which this node began to collect reports.
    since: Micros,
}

impl Reports {
    /// Creates an empty collection, in which a report becomes stale after three report intervals.
    pub(crate) fn new(spec: &ServiceSpec, now: Micros) -> Self {
        Self {
            latest: BTreeMap::new(),
            admitted: BTreeMap::new(),
            closing: BTreeMap::new(),
            max_age: Micros(spec.report_interval.0.saturating_mul(3)),
            metrics_delay: spec.metrics_delay,
            metrics_window: spec.metrics_window,
            since: now,
        }
    }

    /// Stores a report in place of the sender's previous one.
    pub(crate) fn record(&mut self, now: Micros, report: Report) {
        self.latest.insert(report.node, (now, report));
    }

    /// Returns the latest report of `node`, unless it is stale.
    pub(crate) fn fresh(&self, now: Micros, node: NodeId) -> Option<&Report> {
        let (at, report) = self.latest.get(&node)?;
        (now.since(*at) <= self.max_age).then_some(report)
    }

    /// Records that `node` was admitted to the sets. Its first report may still be in flight, so its silence is
    /// measured from now.
    pub(crate) fn expect_from(&mut self, now: Micros, node: NodeId) {
        self.admitted.insert(node, now);
    }

    /// Returns the time since the last report or the admission of `node`, whichever is later.
    pub(crate) fn silence(&self, now: Micros, node: NodeId) -> Micros {
        let last_report = self.latest.get(&node).map_or(self.since, |(at, _)| *at);
        let admitted = self.admitted.get(&node).copied().unwrap_or_default();
        now.since(last_report.max(admitted))
    }

    /// Returns the time since the first call for a leaving `worker`.
    pub(crate) fn waited_for_close(&mut self, now: Micros, worker: NodeId) -> Micros {
        now.since(*self.closing.entry(worker).or_insert(now))
    }

    /// Builds the autoscaler's observation of the fleet: the permanent `voters`, and the workers in `fleet` that are
    /// not leaving. A worker that has never reported counts as starting.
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
        self.closing.remove(&node);
    }

    fn sample(&self, now: Micros, node: NodeId, state: NodeState) -> NodeSample {
        let Some((
            at,
            Report {
                usage: Some(usage), ..
            },
        )) = self.latest.get(&node)
        else {
            return NodeSample::unmeasured(node, state);
        };
        let metric = |value| Metric::reported(value, now.since(*at), self.max_age);
        NodeSample {
            sampled_at: Some(at.since(self.metrics_delay)),
            window: self.metrics_window,
            cpu: metric(i64::from(usage.cpu_permille)),
            memory: metric(i64::from(usage.memory_permille)),
            queue: metric(i64::try_from(usage.queue.saturating_mul(1_000)).unwrap_or(i64::MAX)),
            ..NodeSample::unmeasured(node, state)
        }
    }
}
