//! The fleet as it was seen at one moment.
//!
//! An observation is checked once, when it is made: no node appears twice, and the nodes are in
//! order. A reader may count without checking again, and the order
//! in which reports came in cannot influence a decision.
//!
//! A sample may stand for several nodes that are exactly alike. A replay of recorded load knows no
//! single nodes, and a million equal samples would only be the same sample read a million times.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::fixed::per_mille;
use super::{Metric, MetricName, Resource};
use crate::{Micros, NodeId};

/// What a node is doing for the fleet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum NodeState {
    /// Ordered and on its way: it counts towards the size of the fleet, but serves nothing yet.
    Starting,
    /// Serves requests.
    Ready,
    /// Runs and is meant to serve, but does not: it fails its probes, or lost its data.
    Unready,
    /// On its way out: it no longer counts, whatever it still serves.
    Draining,
    /// Was there and is not: it counts as nothing, but its name is still known.
    Gone,
}

/// One node, or several that are exactly alike, and what is known about it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub struct NodeSample {
    /// Which node; the first of them if there are several.
    pub node: NodeId,
    /// How many nodes with consecutive ids from `node` on are exactly like this. At least one.
    #[cfg_attr(
        feature = "serde",
        serde(default = "one", skip_serializing_if = "is_one")
    )]
    pub count: u32,
    /// What it is doing.
    pub state: NodeState,
    /// When it was ordered, if that is known.
    #[cfg_attr(
        feature = "serde",
        serde(
            default,
            rename = "started_at_micros",
            skip_serializing_if = "Option::is_none"
        )
    )]
    pub started_at: Option<Micros>,
    /// When it came into its state, if that is known.
    #[cfg_attr(
        feature = "serde",
        serde(
            default,
            rename = "state_since_micros",
            skip_serializing_if = "Option::is_none"
        )
    )]
    pub state_since: Option<Micros>,
    /// When its metrics were read, if that is known; the time of the decision otherwise.
    #[cfg_attr(
        feature = "serde",
        serde(
            default,
            rename = "sampled_at_micros",
            skip_serializing_if = "Option::is_none"
        )
    )]
    pub sampled_at: Option<Micros>,
    /// The span before `sampled_at` over which the processor time is averaged.
    #[cfg_attr(feature = "serde", serde(default, rename = "window_micros"))]
    pub window: Micros,
    /// Processor time in use, per mille of one node.
    #[cfg_attr(feature = "serde", serde(default))]
    pub cpu: Metric,
    /// Memory in use, per mille of one node.
    #[cfg_attr(feature = "serde", serde(default))]
    pub memory: Metric,
    /// Requests that wait on this node, in thousandths.
    #[cfg_attr(feature = "serde", serde(default))]
    pub queue: Metric,
    /// Whatever else it reports, in thousandths.
    #[cfg_attr(
        feature = "serde",
        serde(default, skip_serializing_if = "BTreeMap::is_empty")
    )]
    pub custom: BTreeMap<MetricName, Metric>,
}

impl NodeSample {
    /// A node about which nothing is known but its state.
    pub const fn unmeasured(node: NodeId, state: NodeState) -> Self {
        Self {
            node,
            count: 1,
            state,
            started_at: None,
            state_since: None,
            sampled_at: None,
            window: Micros::ZERO,
            cpu: Metric::Absent,
            memory: Metric::Absent,
            queue: Metric::Absent,
            custom: BTreeMap::new(),
        }
    }

    /// What is known about `resource` on this node.
    pub const fn metric(&self, resource: Resource) -> Metric {
        match resource {
            Resource::Cpu => self.cpu,
            Resource::Memory => self.memory,
            Resource::Queue => self.queue,
        }
    }

    /// What is known about the quantity `name` on this node.
    pub fn custom(&self, name: &str) -> Metric {
        self.custom.get(name).copied().unwrap_or_default()
    }

    fn for_each_metric(&mut self, change: impl Fn(&mut Metric)) {
        change(&mut self.cpu);
        change(&mut self.memory);
        change(&mut self.queue);
        self.custom.values_mut().for_each(change);
    }

    /// The first id after those that this sample stands for; `None` if there is none.
    fn end(&self) -> Option<u64> {
        self.node.0.checked_add(u64::from(self.count))
    }
}

/// A snapshot of the fleet: its nodes, their metrics, and fleet-wide metrics.
///
/// The requested size can differ from the number of nodes, for example during a rolling update. If
/// you know it, pass it to [`Observation::with_ordered`]. Otherwise decisions start from the last
/// size that you reported to [`State::executed`](super::State::executed).
///
/// ```
/// use quorate::NodeId;
/// use quorate::autoscale::{Metric, NodeSample, NodeState, Observation};
///
/// let ready = NodeSample {
///     cpu: Metric::Fresh(910), // 91%
///     ..NodeSample::unmeasured(NodeId(1), NodeState::Ready)
/// };
/// let starting = NodeSample::unmeasured(NodeId(2), NodeState::Starting);
/// let observation = Observation::new(vec![ready, starting])?.with_ordered(2)?;
/// assert_eq!(observation.nodes().len(), 2);
/// # Ok::<(), Box<dyn core::error::Error>>(())
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "UncheckedObservation", into = "UncheckedObservation")
)]
pub struct Observation {
    /// Ascending by node, and no two samples stand for the same node. Together at most
    /// [`Observation::MAX_NODES`].
    nodes: Vec<NodeSample>,
    /// Quantities of the fleet as a whole, in thousandths.
    metrics: BTreeMap<MetricName, Metric>,
    /// How many nodes were ordered, if that was said. At most [`Observation::MAX_NODES`].
    ordered: Option<u32>,
    /// No request can arrive.
    is_unreachable: bool,
}

impl Observation {
    /// The largest fleet, so that counts and products of counts fit into their types.
    pub const MAX_NODES: u32 = 100_000_000;

    /// An observation of `nodes`, given in any order. O(n log n).
    pub fn new(nodes: Vec<NodeSample>) -> Result<Self, ObservationError> {
        Self::with_metrics(nodes, BTreeMap::new())
    }

    /// An observation of `nodes`, given in any order, and of the fleet as a whole. O(n log n).
    pub fn with_metrics(
        mut nodes: Vec<NodeSample>,
        metrics: BTreeMap<MetricName, Metric>,
    ) -> Result<Self, ObservationError> {
        nodes.sort_by_key(|sample| sample.node);
        check(&nodes)?;
        Ok(Self {
            nodes,
            metrics,
            ..Self::default()
        })
    }

    /// The same fleet, of which `nodes` were ordered: `spec.replicas` of Kubernetes, the desired
    /// capacity of a group of machines.
    pub fn with_ordered(mut self, nodes: u32) -> Result<Self, ObservationError> {
        self.set_ordered(Some(nodes))?;
        Ok(self)
    }

    /// The same fleet, and whether requests can come to it. A revision of Knative that no route leads
    /// to cannot be reached: its autoscaler then removes nodes without delay. Other strategies do not
    /// ask.
    #[must_use]
    pub const fn with_reachable(mut self, reachable: bool) -> Self {
        self.is_unreachable = !reachable;
        self
    }

    /// Says in place how many nodes were ordered, or that it is not known.
    pub fn set_ordered(&mut self, nodes: Option<u32>) -> Result<(), ObservationError> {
        match nodes {
            Some(nodes) if nodes > Self::MAX_NODES => {
                Err(ObservationError::TooMany(u64::from(nodes)))
            }
            _ => {
                self.ordered = nodes;
                Ok(())
            }
        }
    }

    /// How many nodes were ordered, if that was said.
    pub const fn ordered(&self) -> Option<u32> {
        self.ordered
    }

    /// Whether requests can arrive: they can unless it was said that they cannot.
    pub const fn is_reachable(&self) -> bool {
        !self.is_unreachable
    }

    /// The nodes in ascending order.
    pub fn nodes(&self) -> &[NodeSample] {
        &self.nodes
    }

    /// What is known of the fleet as a whole, by name.
    pub const fn metrics(&self) -> &BTreeMap<MetricName, Metric> {
        &self.metrics
    }

    /// What is known of the quantity `name` of the fleet as a whole.
    pub fn metric(&self, name: &str) -> Metric {
        self.metrics.get(name).copied().unwrap_or_default()
    }

    /// Changes the samples and the values of the metrics in place, and checks them again: for a
    /// host that sees the same fleet often. O(n) if the nodes stay in order.
    ///
    /// After an error the observation has no nodes, since it cannot be told which of them are wrong.
    pub fn update(
        &mut self,
        change: impl FnOnce(&mut Vec<NodeSample>, &mut BTreeMap<MetricName, Metric>),
    ) -> Result<(), ObservationError> {
        change(&mut self.nodes, &mut self.metrics);
        if !self.nodes.is_sorted_by_key(|sample| sample.node) {
            self.nodes.sort_by_key(|sample| sample.node);
        }
        let checked = check(&self.nodes);
        if checked.is_err() {
            self.nodes.clear();
        }
        checked
    }

    /// Takes the samples and the metrics apart. What else was said of the fleet is lost.
    pub fn into_parts(self) -> (Vec<NodeSample>, BTreeMap<MetricName, Metric>) {
        (self.nodes, self.metrics)
    }

    /// Whether it has a reading from after `now`.
    #[inline]
    pub(super) fn is_ahead_of(&self, now: Micros) -> bool {
        self.nodes
            .iter()
            .any(|sample| sample.sampled_at > Some(now))
    }

    /// What of this may be acted on at `now`: a reading from after `now` is stale, since a clock is
    /// wrong somewhere and it cannot be told how old it is.
    pub(super) fn as_of(&self, now: Micros) -> Self {
        let mut other = self.clone();
        for sample in other
            .nodes
            .iter_mut()
            .filter(|sample| sample.sampled_at > Some(now))
        {
            sample.for_each_metric(|metric| *metric = metric.distrusted());
        }
        other
    }

    /// Makes this `original` under `permille` thousandths of its load, for questions of the kind
    /// "what if there were more". This must have been a copy of it; nothing is allocated.
    pub(super) fn put_under_load(&mut self, original: &Self, permille: u32) {
        let scaled = |metric: Metric| metric.map(|value| per_mille(value, i64::from(permille)));
        for (sample, source) in self.nodes.iter_mut().zip(&original.nodes) {
            sample.cpu = scaled(source.cpu);
            sample.memory = scaled(source.memory);
            sample.queue = scaled(source.queue);
            let metrics = sample.custom.values_mut().zip(source.custom.values());
            metrics.for_each(|(metric, source)| *metric = scaled(*source));
        }
        let metrics = self.metrics.values_mut().zip(original.metrics.values());
        metrics.for_each(|(metric, source)| *metric = scaled(*source));
    }

    /// Lets `span` pass: the readings are the same, and taken that much later.
    pub(super) fn pass(&mut self, span: Micros) {
        for sample in &mut self.nodes {
            sample.sampled_at = sample.sampled_at.map(|at| at + span);
        }
    }
}

/// Whether `nodes`, in order of node, are those of a fleet.
#[inline]
fn check(nodes: &[NodeSample]) -> Result<(), ObservationError> {
    let mut total = 0_u64;
    for sample in nodes {
        if sample.count == 0 {
            return Err(ObservationError::NoNodes(sample.node));
        }
        if sample.end().is_none() {
            return Err(ObservationError::BeyondIds(sample.node));
        }
        total += u64::from(sample.count);
    }
    if total > u64::from(Observation::MAX_NODES) {
        return Err(ObservationError::TooMany(total));
    }
    let overlap = |pair: &&[NodeSample]| pair[0].end() > Some(pair[1].node.0);
    match nodes.windows(2).find(overlap) {
        Some(pair) => Err(ObservationError::NodeTwice(pair[1].node)),
        None => Ok(()),
    }
}

/// Why an observation is not one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ObservationError {
    /// Two samples speak of the same node, so one of them is wrong.
    #[error("node {0} appears twice in one observation")]
    NodeTwice(NodeId),
    /// A sample stands for no node at all.
    #[error("the sample of node {0} has a count of 0; leave it out, or count at least 1")]
    NoNodes(NodeId),
    /// A sample stands for nodes whose ids are larger than there are.
    #[error("the count of the sample of node {0} runs past the largest node ID")]
    BeyondIds(NodeId),
    /// More nodes than [`Observation::MAX_NODES`].
    #[error(
        "the observation has {0} nodes; the limit is {most}",
        most = Observation::MAX_NODES
    )]
    TooMany(u64),
}

#[cfg(feature = "serde")]
const fn one() -> u32 {
    1
}

#[cfg(feature = "serde")]
#[expect(
    clippy::trivially_copy_pass_by_ref,
    reason = "the signature that a serializer calls"
)]
const fn is_one(count: &u32) -> bool {
    *count == 1
}

/// An observation as it comes in, before the check.
#[cfg(feature = "serde")]
#[derive(serde::Serialize, serde::Deserialize)]
#[serde(deny_unknown_fields)]
struct UncheckedObservation {
    nodes: Vec<NodeSample>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    metrics: BTreeMap<MetricName, Metric>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    ordered: Option<u32>,
    #[serde(default = "yes", skip_serializing_if = "is_yes")]
    reachable: bool,
}

#[cfg(feature = "serde")]
const fn yes() -> bool {
    true
}

#[cfg(feature = "serde")]
#[expect(
    clippy::trivially_copy_pass_by_ref,
    reason = "the signature that a serializer calls"
)]
const fn is_yes(answer: &bool) -> bool {
    *answer
}

#[cfg(feature = "serde")]
impl TryFrom<UncheckedObservation> for Observation {
    type Error = ObservationError;
    fn try_from(unchecked: UncheckedObservation) -> Result<Self, ObservationError> {
        let mut observation = Self::with_metrics(unchecked.nodes, unchecked.metrics)?;
        observation.set_ordered(unchecked.ordered)?;
        Ok(observation.with_reachable(unchecked.reachable))
    }
}

#[cfg(feature = "serde")]
impl From<Observation> for UncheckedObservation {
    fn from(observation: Observation) -> Self {
        Self {
            ordered: observation.ordered,
            reachable: observation.is_reachable(),
            nodes: observation.nodes,
            metrics: observation.metrics,
        }
    }
}
