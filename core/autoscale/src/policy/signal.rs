//! The metric on which a strategy scales, and how it is read from an observation.
//!
//! Autoscalers such as Nomad's scale on the result of an arbitrary query. Such a query can divide by the wrong number
//! of nodes, or return zero when its source is down. A [`Signal`] instead names one metric. Reading a signal also tells
//! whether every ready node reported the metric, and a missing value is never read as zero.

use core::fmt;

use super::Input;
use crate::fixed::saturated;
use crate::{Fleet, Level, Metric, MetricName, NodeState, Observation, Resource};

/// The name of the fleet-wide metric for the work that the fleet is currently serving.
const SERVED: &str = "served";
/// The name of the fleet-wide metric for queued work.
const BACKLOG: &str = "backlog";

/// The metric on which a strategy scales. Values are in thousandths.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum Signal {
    /// CPU usage; 1,000 is one fully used node.
    #[default]
    Cpu,
    /// Memory usage; 1,000 is one fully used node.
    Memory,
    /// The number of queued requests.
    Queue,
    /// The work being served plus the queued work; 1,000 is the capacity of one node. This is the sum of the fleet-wide
    /// metrics `served` and `backlog`. If `served` has no fresh value, the total CPU usage is used instead.
    Work,
    /// A custom metric that each node reports.
    Node(MetricName),
    /// A custom fleet-wide metric.
    Fleet(MetricName),
}

impl Signal {
    /// Returns `true` if this is a per-node metric, which has no value while the fleet is empty.
    pub const fn needs_a_node(&self) -> bool {
        !matches!(self, Self::Fleet(_) | Self::Work)
    }

    /// Returns whether `observation` has a fleet-wide value for this signal. Only such a value exists without nodes, so
    /// only such a value can scale the fleet up from zero.
    pub(crate) fn can_scale_from_zero(&self, observation: &Observation) -> bool {
        let is_measured = |name| observation.metric(name) != Metric::Absent;
        match self {
            Self::Fleet(name) => is_measured(name.as_str()),
            Self::Work => is_measured(SERVED) || is_measured(BACKLOG),
            _ => false,
        }
    }

    /// Returns the single number that represents this signal in a monitoring query. For a custom fleet-wide metric,
    /// this is the total. For any other signal, it is the average per ready node.
    pub(crate) const fn query_value(&self, seen: &Seen) -> i64 {
        match self {
            Self::Fleet(_) => seen.total,
            _ => seen.average,
        }
    }

    /// Reads the signal, or returns `None` if its value is missing or stale. Takes O(n) time in the number of samples
    /// for a custom per-node metric, and O(1) time otherwise.
    pub(crate) fn read(&self, input: &Input<'_>) -> Option<Seen> {
        let fleet = input.fleet;
        match self {
            Self::Cpu => from_average(fleet.cpu, fleet),
            Self::Memory => from_average(fleet.memory, fleet),
            Self::Queue => {
                let nodes = i64::from(fleet.queue_nodes.max(1));
                from_average(
                    fleet.queue_total.map(|total| total.div_euclid(nodes)),
                    fleet,
                )
            }
            Self::Work => read_work(input),
            Self::Node(name) => from_node_metric(input, name),
            Self::Fleet(name) => from_fleet_metric(input.observation.metric(name.as_str()), fleet),
        }
    }
}

impl fmt::Display for Signal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Cpu => Resource::Cpu.fmt(f),
            Self::Memory => Resource::Memory.fmt(f),
            Self::Queue => Resource::Queue.fmt(f),
            Self::Work => f.write_str("work"),
            Self::Node(name) | Self::Fleet(name) => name.fmt(f),
        }
    }
}

/// A reading of a [`Signal`], both as an average per node and as a total for the fleet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Seen {
    /// The average value per ready node, in thousandths.
    pub average: i64,
    /// The total over all ready nodes, in thousandths. Nodes that did not report are assumed to have the average value.
    pub total: i64,
    /// Whether the value covers every ready node.
    pub is_complete: bool,
}

/// Builds a reading from `level`, an average over the ready nodes that reported a value.
fn from_average(level: Level, fleet: &Fleet) -> Option<Seen> {
    let average = level.value()?;
    Some(Seen {
        average,
        total: average.saturating_mul(i64::from(fleet.ready)),
        is_complete: matches!(level, Level::Complete(_)),
    })
}

fn from_fleet_metric(metric: Metric, fleet: &Fleet) -> Option<Seen> {
    let total = metric.fresh()?;
    Some(Seen {
        average: total.div_euclid(i64::from(fleet.ready.max(1))),
        total,
        is_complete: true,
    })
}

fn read_work(input: &Input<'_>) -> Option<Seen> {
    let fleet = input.fleet;
    let backlog = input.observation.metric(BACKLOG).fresh();
    let served = from_fleet_metric(input.observation.metric(SERVED), fleet)
        .or_else(|| from_average(fleet.cpu, fleet))
        // Without ready nodes nothing is served, so the backlog is the whole demand.
        .or_else(|| {
            from_fleet_metric(Metric::Fresh(0), fleet)
                .filter(|_| fleet.ready == 0 && backlog.is_some())
        })?;
    let total = served.total.saturating_add(backlog.unwrap_or(0));
    Some(Seen {
        average: total.div_euclid(i64::from(fleet.ready.max(1))),
        total,
        is_complete: served.is_complete,
    })
}

fn from_node_metric(input: &Input<'_>, name: &MetricName) -> Option<Seen> {
    let (mut total, mut nodes) = (0_i128, 0_u32);
    for sample in input.observation.nodes() {
        if sample.state == NodeState::Ready
            && let Some(value) = sample.custom(name.as_str()).fresh()
        {
            total += i128::from(value) * i128::from(sample.count);
            nodes = nodes.saturating_add(sample.count);
        }
    }
    if nodes == 0 {
        return None;
    }
    // The mean of `i64` values fits in an `i64`, so the conversion loses nothing.
    let mean = match i64::try_from(total) {
        Ok(total) => total.div_euclid(i64::from(nodes)),
        Err(_) => saturated(total.div_euclid(i128::from(nodes))),
    };
    let level = if nodes == input.fleet.ready {
        Level::Complete(mean)
    } else {
        Level::Partial(mean)
    };
    from_average(level, input.fleet)
}
