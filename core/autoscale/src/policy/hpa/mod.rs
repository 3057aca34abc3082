//! The algorithm of Kubernetes' Horizontal Pod Autoscaler (`autoscaling/v2`).
//!
//! Each metric proposes a size in proportion to its distance from the target. The largest proposal wins, recent
//! recommendations delay a scale-down, and rate limits restrict the change. The edge cases, such as missing samples and
//! rounding, follow Kubernetes too.
//!
//! Each step is a separate function that takes its state and the time as arguments, so that it can be checked against
//! Kubernetes' test tables.
//!
//! | step | file |
//! |---|---|
//! | which pods count | `pod`, `sums` |
//! | proposal by pods or by totals | `proposal`, `tolerance` |
//! | stabilization | `recommendation` |
//! | rate of change | `behavior`, `event` |
//! | bounds and limits | `limit` |
//! | the whole evaluation | `reconcile`, `condition` |
//!
//! [`Hpa`] combines these steps for a fleet of nodes, and [`HpaRecord`] holds the intermediate values.
//!
//! Replica counts are `i32`, as in the Kubernetes API, and saturate instead of overflowing. Metric values are in
//! milli-units. Ratios are IEEE doubles, as in Kubernetes. The calculations use only `+ - * /`, comparisons and exact
//! rounding, so the results are the same on every platform. Targets must be above zero, so no ratio is infinite or NaN.
//!
//! # Choosing types
//!
//! To run the strategy, you need only [`Hpa`] and its settings. Use the records, rules and reasons to explain a
//! decision.

mod behavior;
mod condition;
mod evaluate;
mod event;
mod explanation;
mod fleet_metric;
mod limit;
mod pod;
mod proposal;
mod recommendation;
mod reconcile;
mod record;
mod settings;
mod sums;
mod tolerance;

#[cfg(test)]
#[cfg(feature = "serde")]
mod tests;

pub use behavior::{Behavior, ScalingPolicy, ScalingPolicyKind, ScalingRules, SelectPolicy};
pub use condition::{AbleToScale, Conditions, MetricSource, ScalingActive, ScalingLimited};
pub use limit::{LimitReason, Limited};
pub use pod::{ConditionStatus, ResourceName};
pub use proposal::{Basis, MetricError, Usage};
pub use reconcile::Course;
pub use record::{HpaRecord, HpaRule, MetricRecord, Outcome, PodCounts};
pub use settings::{
    BehaviorSettings, Direction, DirectionSettings, Hpa, HpaError, HpaMetric, HpaSettings,
};

pub(crate) use reconcile::HpaState;
pub(crate) use tolerance::Tolerance;
