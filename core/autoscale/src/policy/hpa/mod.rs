//! The algorithm of Kubernetes' Horizontal Pod Autoscaler (`autoscaling/v2`).
//!
//! Each metric proposes a size in proportion to its distance from the target. The largest proposal wins, recent
//! recommendations delay a scale-down, and rate limits restrict the change. The edge cases, such as missing samples and
//! rounding, follow Kubernetes too.
//!
//! Each step is a separate function that takes its state and the time as arguments, so you can check the step against
//! Kubernetes' test tables.
//!
//! | step | API |
//! |---|---|
//! | which pods count | [`classify`], [`PodSums`] |
//! | proposal by pods | [`propose_utilization`], [`propose_average`], with [`Tolerance`] |
//! | proposal by totals | [`propose_total`], [`propose_average_of_total`] |
//! | stabilization | [`RecommendationLog`] |
//! | rate of change | [`ScalingRules`], [`EventLog`], [`Events`] |
//! | bounds and limits | [`limit_by_default`], [`limit_by_behavior`] |
//! | the whole evaluation | [`reconcile`], with [`HpaState`] and [`Conditions`] |
//!
//! ```
//! use quorate::autoscale::hpa::{PodClass, PodSums, Tolerance, propose_utilization};
//!
//! let target_percent = 30;
//! let mut pods = PodSums::for_utilization(target_percent);
//! for usage in [600, 1_000, 1_400] {
//!     pods.add(PodClass::Ready, Some(usage), Some(2_000));
//! }
//! let proposal = propose_utilization(&pods, target_percent, 3, Tolerance::default())?;
//! assert_eq!(proposal.replicas, 5);
//! # Ok::<(), quorate::autoscale::hpa::MetricError>(())
//! ```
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
//! decision, and the individual steps to compare results with Kubernetes.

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

pub use behavior::{Behavior, ScalingPolicy, ScalingPolicyKind, ScalingRules, SelectPolicy};
pub use condition::{AbleToScale, Conditions, MetricSource, ScalingActive, ScalingLimited};
pub use event::{EventLog, Events, ScaleEvent};
pub use limit::{
    LimitReason, Limited, ReplicaBounds, ScaleUpLimit, limit_by_behavior, limit_by_default,
};
pub use pod::{
    ConditionStatus, Grouping, Phase, Pod, PodClass, Readiness, ResourceName, Sample, StartUp,
    classify,
};
pub use proposal::{
    Basis, MetricError, Proposal, Usage, propose_average, propose_average_of_total, propose_total,
    propose_utilization, sum_of_average_values, sum_of_values,
};
pub use recommendation::{Recommendation, RecommendationLog, Windows};
pub use reconcile::{
    Course, HpaState, MetricReading, MetricValue, Reconciliation, Selector, Spec, Target, reconcile,
};
pub use record::{HpaRecord, HpaRule, MetricRecord, Outcome, PodCounts};
pub use settings::{
    BehaviorSettings, Direction, DirectionSettings, Hpa, HpaError, HpaMetric, HpaSettings,
};
pub use sums::PodSums;
pub use tolerance::Tolerance;
