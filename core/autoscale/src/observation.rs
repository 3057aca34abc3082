//! A snapshot of the fleet: its nodes and their metrics.
//!
//! An observation is validated when it is created: no node appears twice, and the samples are sorted by node ID. Other
//! code can therefore count nodes without further checks, and the order in which reports arrived cannot influence a
//! decision.
//!
//! One sample can represent several identical nodes. This speeds up replays of recorded load, which have no per-node
//! data: a million nodes need one sample instead of a million copies.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::fixed::per_mille;
use super::{Metric, MetricName, Resource};
use crate::{Micros, NodeId};

/// The lifecycle state of a node in the fleet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum NodeState {
    /// The node was requested but does not serve requests yet. It counts toward the fleet size.
    Starting,
    /// The node serves requests.
    Ready,
    /// The node is running but does not serve requests, for example because it fails its probes or lost its data.
    Unready,
    /// The node is finishing its work before removal. It does not count toward the fleet size.
    Draining,
    /// The node no longer exists. Its ID is still known, but it does not count toward the fleet size.
    Gone,
}

/// The state and metrics of one node, or of several identical nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub struct NodeSample {
    /// The ID of the node, or of the first node if the sample represents several.
    pub node: NodeId,
    /// The number of identical nodes that this sample represents, with consecutive IDs from `node`. At least 1.
    #[cfg_attr(
        feature = "serde",
        serde(default = "one", skip_serializing_if = "is_one")
    )]
    pub count: u32,
    /// The lifecycle state of the node.
    pub state: NodeState,
    /// The time at which the node was requested, if known.
    #[cfg_attr(
        feature = "serde",
        serde(
            default,
            rename = "started_at_micros",
            skip_serializing_if = "Option::is_none"
        )
    )]
    pub started_at: Option<Micros>,
    /// The time at which the node entered its current state, if known.
    #[cfg_attr(
        feature = "serde",
        serde(
            default,
            rename = "state_since_micros",
            skip_serializing_if = "Option::is_none"
        )
    )]
    pub state_since: Option<Micros>,
    /// The time at which the metrics were read. `None` means the time of the decision. Metrics count as stale if this
    /// time is more than a minute ahead, or is older than both 15 minutes and the policy's evaluation interval.
    #[cfg_attr(
        feature = "serde",
        serde(
            default,
            rename = "sampled_at_micros",
            skip_serializing_if = "Option::is_none"
        )
    )]
    pub sampled_at: Option<Micros>,
    /// The period before `sampled_at` over which CPU usage is averaged.
    #[cfg_attr(feature = "serde", serde(default, rename = "window_micros"))]
    pub window: Micros,
    /// The node's CPU usage, in thousandths: 1,000 is full usage.
    #[cfg_attr(feature = "serde", serde(default))]
    pub cpu: Metric,
    /// The node's memory usage, in thousandths: 1,000 is full usage.
    #[cfg_attr(feature = "serde", serde(default))]
    pub memory: Metric,
    /// The number of requests queued on the node, in thousandths: 1,000 is one request.
    #[cfg_attr(feature = "serde", serde(default))]
    pub queue: Metric,
    /// The node's custom metrics by name, in thousandths.
    #[cfg_attr(
        feature = "serde",
        serde(default, skip_serializing_if = "BTreeMap::is_empty")
    )]
    pub custom: BTreeMap<MetricName, Metric>,
}

impl NodeSample {
    /// Creates a sample of one node in `state`, with all metrics absent.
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

    /// Returns the node's metric for `resource`.
    pub const fn metric(&self, resource: Resource) -> Metric {
        match resource {
            Resource::Cpu => self.cpu,
            Resource::Memory => self.memory,
            Resource::Queue => self.queue,
        }
    }

    /// Returns the node's custom metric `name`, or [`Metric::Absent`] if there is none.
    pub fn custom(&self, name: &str) -> Metric {
        self.custom.get(name).copied().unwrap_or_default()
    }

    /// Returns the exclusive end of this sample's range of node IDs, or `None` on overflow.
    fn end_id(&self) -> Option<u64> {
        self.node.0.checked_add(u64::from(self.count))
    }
}

/// A snapshot of the fleet: its nodes, their metrics, and fleet-wide metrics.
///
/// The API calls the requested fleet size `ordered`. It corresponds to `spec.replicas` in Kubernetes, and can differ
/// from the number of nodes, for example during a rolling update. If you know the requested size, pass it to
/// [`Observation::with_ordered`]. Otherwise decisions start from the last size that you reported to
/// [`State::executed`](super::State::executed).
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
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
    /// The samples, sorted by node ID. They do not overlap, and represent at most [`Observation::MAX_NODES`] nodes.
    nodes: Vec<NodeSample>,
    /// The fleet-wide metrics, in thousandths.
    metrics: BTreeMap<MetricName, Metric>,
    /// The requested number of nodes, if the caller provided it. At most [`Observation::MAX_NODES`].
    ordered: Option<u32>,
    /// Whether requests cannot reach the fleet.
    is_unreachable: bool,
}

impl Observation {
    /// The maximum number of nodes in an observation, chosen so that counts and their products cannot overflow.
    pub const MAX_NODES: u32 = 100_000_000;

    /// Creates an observation from node samples in any order. Takes O(n log n) time.
    ///
    /// # Errors
    ///
    /// Fails if a node appears twice, a sample's `count` is 0 or runs past the largest node ID, or there are more than
    /// [`Observation::MAX_NODES`] nodes.
    pub fn new(nodes: Vec<NodeSample>) -> Result<Self, ObservationError> {
        Self::with_metrics(nodes, BTreeMap::new())
    }

    /// Creates an observation from node samples in any order and fleet-wide metrics. Takes O(n log n) time.
    ///
    /// # Errors
    ///
    /// Fails if a node appears twice, a sample's `count` is 0 or runs past the largest node ID, or there are more than
    /// [`Observation::MAX_NODES`] nodes.
    pub fn with_metrics(
        mut nodes: Vec<NodeSample>,
        metrics: BTreeMap<MetricName, Metric>,
    ) -> Result<Self, ObservationError> {
        nodes.sort_by_key(|sample| sample.node);
        validate_samples(&nodes)?;
        Ok(Self {
            nodes,
            metrics,
            ..Self::default()
        })
    }

    /// Sets the requested number of nodes, such as Kubernetes' `spec.replicas` or an instance group's desired capacity.
    ///
    /// # Errors
    ///
    /// Fails if `nodes` exceeds [`Observation::MAX_NODES`].
    pub fn with_ordered(mut self, nodes: u32) -> Result<Self, ObservationError> {
        self.set_ordered(Some(nodes))?;
        Ok(self)
    }

    /// Sets whether requests can reach the fleet.
    ///
    /// Only the Knative strategy reads this flag. That strategy neither delays nor limits the scale-in of an
    /// unreachable fleet (in Knative's terms, a revision without a route).
    #[must_use]
    pub const fn with_reachable(mut self, reachable: bool) -> Self {
        self.is_unreachable = !reachable;
        self
    }

    /// Sets the requested number of nodes in place. Pass `None` if the number is unknown.
    ///
    /// # Errors
    ///
    /// Fails if `nodes` exceeds [`Observation::MAX_NODES`].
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

    /// Returns the requested number of nodes, or `None` if it was not set.
    pub const fn ordered(&self) -> Option<u32> {
        self.ordered
    }

    /// Returns whether requests can reach the fleet. The default is `true`.
    pub const fn is_reachable(&self) -> bool {
        !self.is_unreachable
    }

    /// Returns the node samples in ascending order of node ID.
    pub fn nodes(&self) -> &[NodeSample] {
        &self.nodes
    }

    /// Returns the fleet-wide metrics by name.
    pub const fn metrics(&self) -> &BTreeMap<MetricName, Metric> {
        &self.metrics
    }

    /// Returns the fleet-wide metric `name`, or [`Metric::Absent`] if there is none.
    pub fn metric(&self, name: &str) -> Metric {
        self.metrics.get(name).copied().unwrap_or_default()
    }

    /// Edits the samples and fleet-wide metrics in place, then validates the samples again.
    ///
    /// Use this if you observe the same fleet often. Takes O(n) time if the nodes stay in order.
    ///
    /// # Errors
    ///
    /// Fails if the edited samples are invalid, as for [`Observation::new`]. The observation then has no nodes.
    pub fn update(
        &mut self,
        change: impl FnOnce(&mut Vec<NodeSample>, &mut BTreeMap<MetricName, Metric>),
    ) -> Result<(), ObservationError> {
        change(&mut self.nodes, &mut self.metrics);
        if !self.nodes.is_sorted_by_key(|sample| sample.node) {
            self.nodes.sort_by_key(|sample| sample.node);
        }
        let checked = validate_samples(&self.nodes);
        if checked.is_err() {
            self.nodes.clear();
        }
        checked
    }

    /// Returns the node samples and fleet-wide metrics, discarding the requested size and the reachability.
    pub fn into_parts(self) -> (Vec<NodeSample>, BTreeMap<MetricName, Metric>) {
        (self.nodes, self.metrics)
    }

    /// Returns the state of `node`, or `None` if it is not listed. Takes O(log n) time.
    pub(super) fn state_of(&self, node: NodeId) -> Option<NodeState> {
        let after = self.nodes.partition_point(|sample| sample.node <= node);
        let sample = &self.nodes[after.checked_sub(1)?];
        (node.0 - sample.node.0 < u64::from(sample.count)).then_some(sample.state)
    }

    /// Returns the samples and the fleet-wide metrics, so that their values can be changed. The caller must keep the
    /// IDs and counts.
    pub(super) fn values_mut(&mut self) -> (&mut [NodeSample], &mut BTreeMap<MetricName, Metric>) {
        (&mut self.nodes, &mut self.metrics)
    }

    /// Sets every metric to `permille` thousandths of its value in `original`, for what-if analysis. `self` must be a
    /// clone of `original`. Does not allocate.
    pub(super) fn scale_load_from(&mut self, original: &Self, permille: u32) {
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

    /// Moves every sample's timestamp forward by `span`, and leaves its values unchanged.
    pub(super) fn advance_sample_times(&mut self, span: Micros) {
        for sample in &mut self.nodes {
            sample.sampled_at = sample.sampled_at.map(|at| at + span);
        }
    }
}

/// Checks that the samples are non-empty, do not overlap and stay within the limits. `nodes` must be sorted by ID.
#[inline]
fn validate_samples(nodes: &[NodeSample]) -> Result<(), ObservationError> {
    let mut total = 0_u64;
    for sample in nodes {
        if sample.count == 0 {
            return Err(ObservationError::NoNodes(sample.node));
        }
        if sample.end_id().is_none() {
            return Err(ObservationError::BeyondIds(sample.node));
        }
        total += u64::from(sample.count);
    }
    if total > u64::from(Observation::MAX_NODES) {
        return Err(ObservationError::TooMany(total));
    }
    let overlap = |[first, next]: &&[NodeSample; 2]| first.end_id() > Some(next.node.0);
    match nodes.array_windows().find(overlap) {
        Some([_, next]) => Err(ObservationError::NodeTwice(next.node)),
        None => Ok(()),
    }
}

/// Invalid node samples or an invalid node count in an observation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ObservationError {
    /// This node appears in two samples.
    #[error("node {0} appears twice in one observation")]
    NodeTwice(NodeId),
    /// The sample of this node has a `count` of 0.
    #[error("the sample of node {0} has a count of 0; leave it out, or count at least 1")]
    NoNodes(NodeId),
    /// The `count` of this node's sample runs past the largest node ID.
    #[error("the count of the sample of node {0} runs past the largest node ID")]
    BeyondIds(NodeId),
    /// The number of nodes exceeds [`Observation::MAX_NODES`].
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

/// The serialized form of an observation, before validation.
#[cfg(feature = "serde")]
#[derive(serde::Serialize, serde::Deserialize)]
#[serde(deny_unknown_fields)]
struct UncheckedObservation {
    nodes: Vec<NodeSample>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    metrics: BTreeMap<MetricName, Metric>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    ordered: Option<u32>,
    #[serde(default = "default_reachable", skip_serializing_if = "is_true")]
    reachable: bool,
}

#[cfg(feature = "serde")]
const fn default_reachable() -> bool {
    true
}

#[cfg(feature = "serde")]
#[expect(
    clippy::trivially_copy_pass_by_ref,
    reason = "the signature that a serializer calls"
)]
const fn is_true(value: &bool) -> bool {
    *value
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
