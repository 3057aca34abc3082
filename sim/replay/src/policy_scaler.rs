//! A whole policy, guards and all, in front of a replayed fleet.
//!
//! The policy must not know that it is replayed: it gets the observation that a fleet would have
//! reported. A replay knows no single nodes, so all ready nodes are one sample that stands for
//! them, and all starting ones another; a tick costs the same for two nodes and for two thousand.
//! The observation is made of the one before.

use std::collections::BTreeMap;

use quorate_autoscale::{
    Executed, Metric, MetricName, NodeSample, NodeState, Observation, Policy, PolicyError, State,
    target,
};
use quorate_base::{Micros, NodeId};

use super::arithmetic::scaled;
use super::unmeasured::{FLEET_METRICS, RPS, reads_metric};
use super::{Scaler, Tick};

/// A [`Scaler`] that evaluates an autoscaling [`Policy`] in every time step of a load replay and applies its decisions
/// immediately.
///
/// Every ready node reports its CPU usage and its share of the queue. The fleet reports `served` and `backlog` in
/// milli-nodes, and `requests`, `rps` and `concurrency` in thousandths of a request. The [crate documentation](crate)
/// has an example.
#[derive(Clone, Debug)]
pub struct PolicyScaler {
    policy: Policy,
    state: State,
    /// The last one, which becomes the next one.
    observation: Observation,
}

impl PolicyScaler {
    /// Creates an autoscaler for load replays that evaluates `policy` every `interval`, the length of one time step.
    /// This overrides the policy's own interval.
    ///
    /// # Errors
    ///
    /// Fails if `interval` is zero, or if the strategy needs at least one node and the bounds allow an empty fleet.
    pub fn new(policy: &Policy, interval: Micros) -> Result<Self, PolicyError> {
        let (strategy, guards) = (policy.strategy().clone(), policy.guards().clone());
        let policy = Policy::with_interval(strategy, guards, interval)?;
        let mut metrics = BTreeMap::new();
        let rps = reads_metric(&policy, RPS).then_some(RPS);
        for name in FLEET_METRICS.into_iter().chain(rps) {
            let name = MetricName::new(name);
            let name = name.expect("the names of a replay are short and of plain letters");
            metrics.insert(name, Metric::Absent);
        }
        let observation = Observation::with_metrics(Vec::new(), metrics)
            .expect("an empty fleet has no node twice");
        Ok(Self {
            policy,
            state: State::new(),
            observation,
        })
    }

    /// Returns the autoscaling policy that this scaler evaluates in every tick of a replay.
    pub const fn policy(&self) -> &Policy {
        &self.policy
    }

    /// Returns the state that the autoscaling policy keeps between decisions, such as cooldowns and load history.
    pub const fn state(&self) -> &State {
        &self.state
    }

    /// Returns the metrics that the autoscaling policy observed in the latest time step of the load replay.
    pub const fn observation(&self) -> &Observation {
        &self.observation
    }

    fn observe(&mut self, tick: &Tick) {
        let updated = self.observation.update(|nodes, metrics| {
            let cohorts = 1 + usize::from(tick.starting() > 0);
            if nodes.len() != cohorts {
                nodes.resize_with(cohorts, || {
                    NodeSample::unmeasured(NodeId(0), NodeState::Starting)
                });
            }
            report_ready(&mut nodes[0], tick);
            if let Some(sample) = nodes.get_mut(1) {
                // They say nothing.
                sample.node = NodeId(u64::from(tick.ready));
                sample.count = tick.starting();
            }
            let totals = fleet_metrics(tick);
            let with_rps;
            let values: &[i64] = if metrics.len() == totals.len() {
                &totals
            } else {
                let [backlog, concurrency, requests, served] = totals;
                let interval = self.policy.evaluation_interval();
                let rps = signed(scaled(requests.unsigned_abs(), 1_000_000, interval.0));
                with_rps = [backlog, concurrency, requests, rps, served];
                &with_rps
            };
            for (metric, &value) in metrics.values_mut().zip(values) {
                *metric = Metric::Fresh(value);
            }
        });
        updated
            .and_then(|()| self.observation.set_ordered(Some(tick.nodes)))
            .expect("a replayed fleet has a ready node, and its ids follow each other");
    }
}

impl Scaler for PolicyScaler {
    fn decide(&mut self, tick: &Tick) -> u32 {
        self.observe(tick);
        let target = target(&self.policy, &mut self.state, &self.observation, tick.at);
        if target != tick.nodes {
            let change = Executed {
                from: tick.nodes,
                to: target,
                at: tick.at,
            };
            self.state.executed(&self.policy, change);
        }
        target
    }
}

/// All ready nodes, which are alike. There is at least one: the bounds of a model have a node, and
/// orders are given up before nodes.
#[inline]
fn report_ready(sample: &mut NodeSample, tick: &Tick) {
    let waiting = tick.queue / tick.work_per_request;
    sample.state = NodeState::Ready;
    sample.count = tick.ready;
    sample.cpu = Metric::Fresh(signed(scaled(tick.served, 1_000, tick.capacity())));
    // The work of the model takes no memory. That is known, not missing.
    sample.memory = Metric::Fresh(0);
    sample.queue = Metric::Fresh(signed(waiting / u64::from(tick.ready)));
}

/// The values of [`FLEET_METRICS`].
fn fleet_metrics(tick: &Tick) -> [i64; 4] {
    let requests = |work: u64| signed(work / tick.work_per_request);
    [
        signed(tick.queue_milli()),
        requests(tick.load.saturating_add(tick.queue)),
        requests(tick.load),
        signed(tick.served_milli()),
    ]
}

fn signed(value: u64) -> i64 {
    i64::try_from(value).unwrap_or(i64::MAX)
}
