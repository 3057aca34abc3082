//! The three status conditions of an HPA, with their reasons and messages.
//!
//! As in the status of the Kubernetes object, conditions persist from one reconcile (evaluation) to the next. If a
//! reconcile fails early, the conditions that its later steps would set keep their old values. A condition stores no
//! strings: its message is formatted on demand.

use alloc::format;
use alloc::string::{String, ToString};

use super::limit::LimitReason;
use super::pod::ConditionStatus;
use super::proposal::MetricError;
use crate::text::impl_display;

/// The three status conditions that an HPA reports.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub struct Conditions {
    /// The `AbleToScale` condition: whether the HPA can read and update the replica count, and whether stabilization
    /// applies.
    ///
    /// `None` before the first evaluation.
    pub able_to_scale: Option<AbleToScale>,
    /// The `ScalingActive` condition: whether the HPA can compute a replica count.
    pub scaling_active: Option<ScalingActive>,
    /// The `ScalingLimited` condition: whether a bound or rate limit changed the desired replica count.
    pub scaling_limited: Option<ScalingLimited>,
}

/// The reason in the `AbleToScale` condition.
///
/// The condition says whether the replica count could be read and updated, and whether stabilization restricted the
/// change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum AbleToScale {
    /// The current replica count was read successfully.
    SucceededGetScale,
    /// The current replica count could not be read.
    FailedGetScale,
    /// Stabilization did not change the recommendation.
    ReadyForNewScale,
    /// Lower recent recommendations restrict the scale-up.
    ScaleUpStabilized,
    /// Higher recent recommendations restrict the scale-down.
    ScaleDownStabilized,
    /// The replica count was updated.
    SucceededRescale {
        /// The new replica count.
        to: i32,
    },
    /// The replica count could not be updated.
    FailedUpdateScale,
}

impl AbleToScale {
    /// Returns the condition's status: `False` if reading or updating the replica count failed, otherwise `True`.
    pub const fn status(self) -> ConditionStatus {
        match self {
            Self::FailedGetScale | Self::FailedUpdateScale => ConditionStatus::False,
            _ => ConditionStatus::True,
        }
    }

    /// Returns the reason string that Kubernetes uses, such as `ReadyForNewScale`.
    pub const fn reason(self) -> &'static str {
        match self {
            Self::SucceededGetScale => "SucceededGetScale",
            Self::FailedGetScale => "FailedGetScale",
            Self::ReadyForNewScale => "ReadyForNewScale",
            Self::ScaleUpStabilized => "ScaleUpStabilized",
            Self::ScaleDownStabilized => "ScaleDownStabilized",
            Self::SucceededRescale { .. } => "SucceededRescale",
            Self::FailedUpdateScale => "FailedUpdateScale",
        }
    }

    /// Returns the human-readable message for this condition.
    pub fn message(self) -> String {
        match self {
            Self::SucceededGetScale => {
                "the HPA controller was able to get the target's current scale".to_string()
            }
            Self::FailedGetScale => {
                "the HPA controller was unable to get the target's current scale".to_string()
            }
            Self::ReadyForNewScale => "recommended size matches current size".to_string(),
            Self::ScaleUpStabilized => "recent recommendations were lower than current one, \
                applying the lowest recent recommendation"
                .to_string(),
            Self::ScaleDownStabilized => "recent recommendations were higher than current one, \
                applying the highest recent recommendation"
                .to_string(),
            Self::SucceededRescale { to } => {
                format!("the HPA controller was able to update the target scale to {to}")
            }
            Self::FailedUpdateScale => {
                "the HPA controller was unable to update the target scale".to_string()
            }
        }
    }
}

/// The reason in the `ScalingActive` condition, which says whether a replica count could be computed from the metrics.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum ScalingActive {
    /// A replica count was computed from a metric.
    ValidMetricFound {
        /// The metric's index in the list of metrics.
        metric: u32,
    },
    /// Autoscaling is off because the workload was scaled to zero manually.
    ScalingDisabled,
    /// The workload's pod selector is missing or invalid.
    InvalidSelector,
    /// Another autoscaler claims the same pods.
    AmbiguousSelector,
    /// A metric failed, so no replica count could be computed.
    FailedMetric {
        /// The index of the first failed metric in the list of metrics.
        metric: u32,
        /// The source type of the failed metric.
        source: MetricSource,
        /// The reason why the metric failed.
        error: MetricError,
    },
    /// No metric is configured.
    NoMetrics,
}

impl ScalingActive {
    /// Returns the condition's status: `True` if a replica count was computed, otherwise `False`.
    pub const fn status(self) -> ConditionStatus {
        match self {
            Self::ValidMetricFound { .. } => ConditionStatus::True,
            _ => ConditionStatus::False,
        }
    }

    /// Returns the reason string that Kubernetes uses, such as `ValidMetricFound`.
    pub const fn reason(self) -> &'static str {
        match self {
            Self::ValidMetricFound { .. } => "ValidMetricFound",
            Self::ScalingDisabled => "ScalingDisabled",
            Self::InvalidSelector => "InvalidSelector",
            Self::AmbiguousSelector => "AmbiguousSelector",
            Self::FailedMetric {
                error: MetricError::UnknownSource,
                ..
            }
            | Self::NoMetrics => "InvalidMetricSourceType",
            Self::FailedMetric { source, .. } => source.failure(),
        }
    }

    /// Returns the human-readable message for this condition. `name` maps a metric's index to its name.
    pub fn message(self, name: impl FnOnce(u32) -> String) -> String {
        match self {
            Self::ValidMetricFound { metric } => format!(
                "the HPA was able to successfully calculate a replica count from {}",
                name(metric)
            ),
            Self::ScalingDisabled => {
                "scaling is disabled since the replica count of the target is zero".to_string()
            }
            Self::InvalidSelector => "the HPA target's scale is missing a selector".to_string(),
            Self::AmbiguousSelector => {
                "pods by selector are controlled by multiple HPAs".to_string()
            }
            Self::FailedMetric { metric, error, .. } => format!(
                "the HPA was unable to compute the replica count: {}: {error}",
                name(metric)
            ),
            Self::NoMetrics => {
                "the HPA was unable to compute the replica count: no metric is configured"
                    .to_string()
            }
        }
    }
}

/// The Kubernetes source type of a metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum MetricSource {
    /// The CPU or memory usage of the pods.
    Resource,
    /// The CPU or memory usage of one container in each pod.
    ContainerResource,
    /// A custom metric of the pods.
    Pods,
    /// A metric that describes another Kubernetes object.
    Object,
    /// A metric from outside the cluster.
    External,
}

impl MetricSource {
    /// Returns the `ScalingActive` reason that is reported when a metric of this source type fails.
    pub(crate) const fn failure(self) -> &'static str {
        match self {
            Self::Resource => "FailedGetResourceMetric",
            Self::ContainerResource => "FailedGetContainerResourceMetric",
            Self::Pods => "FailedGetPodsMetric",
            Self::Object => "FailedGetObjectMetric",
            Self::External => "FailedGetExternalMetric",
        }
    }
}

impl_display!(MetricSource {
    Resource => "resource metric",
    ContainerResource => "container resource metric",
    Pods => "pods metric",
    Object => "object metric",
    External => "external metric",
});

/// The `ScalingLimited` condition: whether a bound or rate limit changed the desired replica count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct ScalingLimited {
    /// Whether a limit changed the desired replica count.
    pub status: ConditionStatus,
    /// The limit that applied, if any.
    pub reason: LimitReason,
}
