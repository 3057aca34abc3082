//! A summary of the fleet: the number of nodes in each state, and the load on the ready nodes.
//!
//! An average over all nodes would hide an overload, because starting and draining nodes lower the average. This module
//! averages only the ready nodes that have fresh (recent enough) values. The result also says whether every ready node
//! contributed, because a scale-in based on partial data can cause an outage.

use super::fixed::saturated;
use super::{Metric, NodeSample, NodeState, Observation, Resource};

/// The usage of one resource across the ready nodes, and whether all of them reported it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Level {
    /// No ready node has a fresh value.
    #[default]
    Unknown,
    /// A value computed from only some of the ready nodes. Nodes without a fresh value are left out.
    Partial(i64),
    /// A value computed from all ready nodes. At least one node is ready.
    Complete(i64),
}

impl Level {
    /// Returns the value, whether partial or complete, or `None` if it is unknown.
    pub const fn value(self) -> Option<i64> {
        match self {
            Self::Unknown => None,
            Self::Partial(value) | Self::Complete(value) => Some(value),
        }
    }

    /// Applies `change` to the value. The variant stays the same.
    #[must_use]
    pub fn map(self, change: impl FnOnce(i64) -> i64) -> Self {
        match self {
            Self::Unknown => Self::Unknown,
            Self::Partial(value) => Self::Partial(change(value)),
            Self::Complete(value) => Self::Complete(change(value)),
        }
    }
}

/// The number of nodes with fresh, stale and absent metrics, counting nodes in every state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct SampleCount {
    /// The number of nodes with a fresh value for every resource.
    pub fresh: u32,
    /// The number of nodes with at least one stale value.
    pub stale: u32,
    /// The number of nodes with no stale value, but at least one resource that was never reported.
    pub absent: u32,
}

/// A summary of an observation: the number of nodes in each state and the resource usage of the ready nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Fleet {
    /// The number of nodes with fresh, stale and absent metrics.
    pub samples: SampleCount,
    /// The number of nodes that serve requests.
    pub ready: u32,
    /// The number of nodes that are running but do not serve requests.
    pub unready: u32,
    /// The number of nodes that were requested and do not serve requests yet.
    pub starting: u32,
    /// The number of nodes that are draining before their removal.
    pub draining: u32,
    /// The number of nodes that the observation lists as no longer existing.
    pub gone: u32,
    /// The average CPU usage of the ready nodes with fresh values, in thousandths of a node, rounded down.
    pub cpu: Level,
    /// The average memory usage of the ready nodes with fresh values, in thousandths of a node, rounded down.
    pub memory: Level,
    /// The total CPU usage of the ready nodes with fresh values, in thousandths of a node. The sum saturates.
    pub cpu_total: Level,
    /// The total queue length of the ready nodes with fresh values, in thousandths of a request. The sum saturates.
    pub queue_total: Level,
    /// The number of ready nodes whose queues are included in `queue_total`.
    pub queue_nodes: u32,
}

impl Fleet {
    /// Summarizes `observation` by counting its nodes and aggregating their metrics. Takes O(n) time for n samples.
    pub fn of(observation: &Observation) -> Self {
        let mut fleet = Self::default();
        let mut last_ready = None;
        for sample in observation.nodes() {
            fleet.samples.count(sample);
            // The counters cannot overflow, because an observation has at most `MAX_NODES` nodes.
            *match sample.state {
                NodeState::Starting => &mut fleet.starting,
                NodeState::Ready => {
                    last_ready = Some(sample);
                    &mut fleet.ready
                }
                NodeState::Unready => &mut fleet.unready,
                NodeState::Draining => &mut fleet.draining,
                NodeState::Gone => &mut fleet.gone,
            } += sample.count;
        }
        // One sample can stand for `count` identical nodes. If a single sample covers all ready nodes, there is nothing
        // to average.
        match last_ready {
            Some(sample) if sample.count == fleet.ready => fleet.copy_levels(sample),
            _ => fleet.average_levels(observation),
        }
        fleet
    }

    /// Sets the usage fields from the one sample that represents all ready nodes. This fast path needs no sum and no
    /// division. Replays of recorded load use it, because they describe all ready nodes with one sample.
    fn copy_levels(&mut self, sample: &NodeSample) {
        let level = |metric: Metric| metric.fresh().map_or(Level::Unknown, Level::Complete);
        let total = |value| saturated(wide_product(value, sample.count));
        self.cpu = level(sample.cpu);
        self.memory = level(sample.memory);
        self.cpu_total = self.cpu.map(total);
        self.queue_total = level(sample.queue).map(total);
        self.queue_nodes = sample.queue.fresh().map_or(0, |_| sample.count);
    }

    #[inline(never)]
    fn average_levels(&mut self, observation: &Observation) {
        let mut sums = [Sum::default(); Resource::ALL.len()];
        for sample in observation.nodes() {
            if sample.state == NodeState::Ready {
                for (sum, resource) in sums.iter_mut().zip(Resource::ALL) {
                    sum.add(sample.metric(resource), sample.count);
                }
            }
        }
        let [cpu, memory, queue] = sums;
        self.cpu = cpu.level(self.ready, cpu.average());
        self.memory = memory.level(self.ready, memory.average());
        self.cpu_total = cpu.level(self.ready, cpu.total());
        self.queue_total = queue.level(self.ready, queue.total());
        self.queue_nodes = queue.nodes;
    }

    /// Returns the number of ready, starting and unready nodes. During a rolling update, this can
    /// differ from the requested size.
    pub const fn size(&self) -> u32 {
        self.ready
            .saturating_add(self.starting)
            .saturating_add(self.unready)
    }
}

impl SampleCount {
    fn count(&mut self, sample: &NodeSample) {
        let is_stale = |metric: &Metric| matches!(metric, Metric::Stale { .. });
        let metrics = Resource::ALL.map(|resource| sample.metric(resource));
        let counter = if metrics.iter().any(is_stale) {
            &mut self.stale
        } else if metrics
            .iter()
            .any(|metric| matches!(metric, Metric::Absent))
        {
            &mut self.absent
        } else {
            &mut self.fresh
        };
        *counter += sample.count;
    }
}

/// The sum of the fresh values of one resource. It cannot overflow: 2^32 values of 2^63 each fit in an `i128`.
#[derive(Clone, Copy, Default)]
struct Sum {
    total: i128,
    nodes: u32,
}

impl Sum {
    fn add(&mut self, metric: Metric, count: u32) {
        if let Some(value) = metric.fresh() {
            self.total += wide_product(value, count);
            self.nodes = self.nodes.saturating_add(count);
        }
    }

    fn average(self) -> i64 {
        let nodes = self.nodes.max(1);
        // Avoid a 128-bit division if possible: it is slower than the entire rest of an evaluation for a small fleet.
        match i64::try_from(self.total) {
            Ok(total) => total.div_euclid(i64::from(nodes)),
            Err(_) => saturated(self.total.div_euclid(i128::from(nodes))),
        }
    }

    fn total(self) -> i64 {
        saturated(self.total)
    }

    const fn level(self, ready: u32, value: i64) -> Level {
        match self.nodes {
            0 => Level::Unknown,
            nodes if nodes == ready => Level::Complete(value),
            _ => Level::Partial(value),
        }
    }
}

/// Returns the exact product of `value` and `count`. Small values avoid the 128-bit multiplication, which is a library
/// call in WebAssembly.
fn wide_product(value: i64, count: u32) -> i128 {
    if value.unsigned_abs() < 1 << 31 {
        return i128::from(value * i64::from(count));
    }
    i128::from(value) * i128::from(count)
}
