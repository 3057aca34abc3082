//! The record of one HPA evaluation: its result and intermediate values.
//!
//! Each node of the fleet counts as one Kubernetes pod, or replica.

use alloc::vec::Vec;

use super::condition::{Conditions, MetricSource};
use super::limit::LimitReason;
use super::pod::PodClass;
use super::proposal::{Basis, MetricError, Proposal, Usage};
use super::reconcile::Course;
use super::settings::HpaMetric;
use super::sums::PodSums;
use crate::policy::double::to_i64;
use crate::text::impl_display;

/// The result and intermediate values of one [`Hpa`](super::Hpa) evaluation.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct HpaRecord {
    /// The fleet size before the evaluation.
    pub current: u32,
    /// The fleet size that the strategy proposes.
    pub nodes: u32,
    /// The case that decided `nodes`: the metrics, a size bound, a failure, or autoscaling being off.
    pub course: Course,
    /// Each metric's proposal. Empty if the metrics were not evaluated.
    pub metrics: Vec<MetricRecord>,
    /// The HPA's status conditions before the new size is applied.
    pub conditions: Conditions,
}

impl HpaRecord {
    /// Returns the fleet size that this evaluation proposed, before the policy's guards (safety limits) are applied.
    pub const fn nodes(&self) -> u32 {
        self.nodes
    }

    /// Returns the rule that determined the proposed size.
    pub fn rule(&self) -> HpaRule {
        let Course::ByMetrics {
            metric,
            desired,
            stabilized,
            limited,
        } = self.course
        else {
            return match self.course {
                Course::Disabled => HpaRule::Disabled,
                Course::AboveMaximum { .. } => HpaRule::Maximum,
                Course::BelowMinimum { .. } => HpaRule::Minimum,
                Course::Failed | Course::ByMetrics { .. } => HpaRule::FailedMetric,
            };
        };
        // An evaluation proposes, stabilizes and then limits. Report the last of these stages that changed the count.
        if limited.replicas != stabilized {
            return match limited.reason {
                LimitReason::TooFewReplicas => HpaRule::Minimum,
                LimitReason::TooManyReplicas => HpaRule::Maximum,
                LimitReason::ScaleUpLimit => HpaRule::ScaleUpLimit,
                LimitReason::ScaleDownLimit | LimitReason::DesiredWithinRange => {
                    HpaRule::ScaleDownLimit
                }
            };
        }
        if stabilized > desired {
            return HpaRule::ScaleDownWindow;
        }
        if stabilized < desired {
            return HpaRule::ScaleUpWindow;
        }
        match self.basis(metric) {
            Some(Basis::Tolerated) => HpaRule::Tolerance,
            Some(Basis::FilledIn | Basis::FilledInHolds) => HpaRule::IncompleteMetric,
            Some(Basis::Proportional | Basis::Total) | None => HpaRule::Target,
        }
    }

    /// Returns how the metric at index `metric` computed its proposal, or `None` if that metric made no proposal.
    pub(super) fn basis(&self, metric: u32) -> Option<Basis> {
        match self.metric(metric)?.outcome {
            Outcome::Proposed { basis, .. } => Some(basis),
            Outcome::Failed(_) => None,
        }
    }

    /// Returns the record of the metric at index `metric`.
    pub(super) fn metric(&self, metric: u32) -> Option<&MetricRecord> {
        self.metrics.get(usize::try_from(metric).ok()?)
    }
}

/// The evaluation of one HPA metric: its target, node counts and proposal.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct MetricRecord {
    /// The metric and its target.
    pub metric: HpaMetric,
    /// The numbers of ready, unready, missing and ignored nodes. All are zero for a metric that is measured for the
    /// whole fleet instead of per node.
    pub pods: PodCounts,
    /// The metric's proposal, or the reason why the metric failed.
    pub outcome: Outcome,
}

impl MetricRecord {
    pub(super) fn new(
        metric: &HpaMetric,
        pods: PodCounts,
        proposal: Result<Proposal, MetricError>,
    ) -> Self {
        Self {
            metric: metric.clone(),
            pods,
            outcome: proposal.map_or_else(Outcome::Failed, Outcome::from),
        }
    }

    /// Returns the metric's source type, and its proposed replica count or error.
    pub(super) const fn source_and_replicas(&self) -> (MetricSource, Result<i32, MetricError>) {
        let replicas = match self.outcome {
            Outcome::Proposed { replicas, .. } => Ok(replicas),
            Outcome::Failed(error) => Err(error),
        };
        (self.metric.source(), replicas)
    }
}

/// The result of evaluating one metric: a proposed size or an error.
///
/// `ratio_millionths` is an integer, because an `f64` can change its value when it is written to JSON and parsed again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Outcome {
    /// The metric proposed a size.
    Proposed {
        /// The size that would bring the metric to its target.
        replicas: i32,
        /// The measured usage.
        usage: Usage,
        /// The ratio of usage to target in millionths, rounded towards zero.
        ///
        /// The ratio does not include the values that are assumed for missing and unready nodes.
        ratio_millionths: i64,
        /// The rule by which `replicas` was computed.
        basis: Basis,
    },
    /// The metric could not propose a size.
    Failed(MetricError),
}

impl From<Proposal> for Outcome {
    fn from(proposal: Proposal) -> Self {
        Self::Proposed {
            replicas: proposal.replicas,
            usage: proposal.usage,
            ratio_millionths: to_i64(proposal.ratio * 1e6),
            basis: proposal.basis,
        }
    }
}

/// The numbers of ready, unready, missing and ignored nodes for one metric.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct PodCounts {
    /// The number of nodes with a usable sample.
    pub ready: u32,
    /// The number of nodes that are still starting, whose samples are not used.
    pub unready: u32,
    /// The number of nodes without a sample.
    pub missing: u32,
    /// The number of nodes that are draining or gone.
    pub ignored: u32,
}

impl PodCounts {
    pub(super) const fn of(sums: &PodSums) -> Self {
        Self {
            ready: sums.pods(PodClass::Ready),
            unready: sums.pods(PodClass::Unready),
            missing: sums.pods(PodClass::Missing),
            ignored: sums.pods(PodClass::Ignored),
        }
    }
}

/// The rule that determined the size proposed by an HPA.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum HpaRule {
    /// The size brings the winning metric, which is the one with the largest proposal, to its target.
    Target,
    /// The winning metric is within the tolerance of its target.
    Tolerance,
    /// Cautious values were assumed for nodes without a usable sample.
    IncompleteMetric,
    /// Lower recommendations in the scale-up stabilization window restricted the size.
    ScaleUpWindow,
    /// Higher recommendations in the scale-down stabilization window kept the size up.
    ScaleDownWindow,
    /// The scale-up rate limit applied.
    ScaleUpLimit,
    /// The scale-down rate limit applied.
    ScaleDownLimit,
    /// The minimum fleet size applied.
    Minimum,
    /// The maximum fleet size applied.
    Maximum,
    /// A metric failed, so the size is unchanged.
    FailedMetric,
    /// The fleet was scaled to zero externally, so autoscaling is off.
    Disabled,
}

impl_display!(HpaRule {
    Target => "the metric's target",
    Tolerance => "the tolerance",
    IncompleteMetric => "nodes without a usable sample",
    ScaleUpWindow => "the scale-up stabilization window",
    ScaleDownWindow => "the scale-down stabilization window",
    ScaleUpLimit => "the scale-up rate limit",
    ScaleDownLimit => "the scale-down rate limit",
    Minimum => "the minimum",
    Maximum => "the maximum",
    FailedMetric => "an unavailable metric",
    Disabled => "a fleet scaled to zero manually",
});
