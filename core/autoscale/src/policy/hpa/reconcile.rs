//! One complete HPA evaluation, which Kubernetes calls a reconcile: from the metrics to the new replica count.
//!
//! The order of the steps matters:
//!
//! 1. A fleet outside its bounds is scaled to the nearest bound, without reading any metric.
//! 2. The largest proposal wins. If a metric failed, the others may grow the fleet but not shrink it, because the
//!    failed metric might have needed more replicas.
//! 3. Stabilization is applied to the winning proposal, before any limit.
//! 4. The bounds and rate limits are applied to the stabilized count.
//!
//! A reconcile only decides. The caller applies the change and reports it with [`HpaState::written`]. Only then does
//! the change count towards the rate limits.
//!
//! Source: `reconcileAutoscaler` and `computeReplicasForMetrics` in Kubernetes' `horizontal.go`.

use alloc::vec;

use super::behavior::Behavior;
use super::condition::{AbleToScale, Conditions, MetricSource, ScalingActive, ScalingLimited};
use super::event::Events;
use super::limit::{Limited, ReplicaBounds, ScaleUpLimit, limit_by_behavior, limit_by_default};
use super::pod::ConditionStatus;
use super::proposal::MetricError;
use super::recommendation::{Recommendation, RecommendationLog, Windows};
use super::tolerance::Tolerance;
use crate::Micros;

/// The configuration of an HPA, apart from its metrics and replica bounds.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Spec {
    /// How far a metric may deviate from its target without causing scaling.
    pub(crate) tolerance: Tolerance,
    /// The scale-up and scale-down rules. If `None`, `downscale_stabilization` and `scale_up_limit` apply.
    pub(crate) behavior: Option<Behavior>,
    /// The scale-down stabilization window that applies without a `behavior`
    /// (`--horizontal-pod-autoscaler-downscale-stabilization`, 5 minutes by default).
    pub(crate) downscale_stabilization: Micros,
    /// The scale-up limit that applies without a `behavior`.
    pub(crate) scale_up_limit: ScaleUpLimit,
}

/// The workload that an HPA scales (Kubernetes' scale target), as seen at the start of a reconcile.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Target {
    /// The workload's current replica setting (`spec.replicas`).
    pub(crate) current: i32,
    /// The minimum and maximum replica counts.
    pub(crate) bounds: ReplicaBounds,
}

/// The state that an HPA keeps between evaluations.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct HpaState {
    /// The recent recommendations, or `None` before the first reconcile.
    ///
    /// The first reconcile records the current size as a recommendation, so that a newly started controller does not
    /// scale down immediately.
    pub(crate) recommendations: Option<RecommendationLog>,
    /// The recent scale events, which count towards the rate limits.
    pub(crate) events: Events,
    /// The most recently reported status conditions.
    pub(crate) conditions: Conditions,
}

impl HpaState {
    /// Records that the caller changed the replica count from `from` to `to` at `now`, so that the change counts
    /// towards the rate limits of `behavior`.
    pub(crate) fn written(&mut self, behavior: Option<&Behavior>, from: i32, to: i32, now: Micros) {
        self.conditions.able_to_scale = Some(AbleToScale::SucceededRescale { to });
        if self.is_disabled() {
            // If the HPA itself scaled to zero, a reconcile before this call may have mistaken that for a manual change
            // and disabled scaling. Enable scaling again, because otherwise the workload would stay at zero.
            self.conditions.scaling_active = None;
        }
        if to > from {
            let rules = behavior.map(|behavior| &behavior.scale_up);
            self.events.up.store(rules, to.saturating_sub(from), now);
        } else {
            let rules = behavior.map(|behavior| &behavior.scale_down);
            self.events.down.store(rules, from.saturating_sub(to), now);
        }
    }

    fn is_disabled(&self) -> bool {
        self.conditions.scaling_active == Some(ScalingActive::ScalingDisabled)
    }

    /// Moves every stored time back by `step`.
    pub(crate) fn set_back(&mut self, step: Micros) {
        if let Some(recommendations) = &mut self.recommendations {
            recommendations.set_back(step);
        }
        self.events.up.set_back(step);
        self.events.down.set_back(step);
    }
}

/// The case that decided the replica count in one evaluation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Course {
    /// Autoscaling is off because the workload was scaled to zero externally.
    Disabled,
    /// The workload was above the maximum replica count and is scaled down to it.
    AboveMaximum {
        /// The maximum replica count.
        max: i32,
    },
    /// The workload was below the minimum replica count and is scaled up to it.
    BelowMinimum {
        /// The minimum replica count.
        min: i32,
    },
    /// No replica count could be computed, so the current count is kept.
    Failed,
    /// The replica count was computed from the metrics.
    ByMetrics {
        /// The index of the metric whose proposal won.
        metric: u32,
        /// The winning proposal, raised to zero if it was negative.
        desired: i32,
        /// The replica count after stabilization.
        stabilized: i32,
        /// The replica count after bounds and rate limits, with the limit that applied.
        limited: Limited,
    },
}

impl Course {
    /// Returns the replica count that this case leads to, given the `current` count.
    pub const fn replicas(self, current: i32) -> i32 {
        match self {
            Self::Disabled | Self::Failed => current,
            Self::AboveMaximum { max } => max,
            Self::BelowMinimum { min } => min,
            Self::ByMetrics { limited, .. } => limited.replicas,
        }
    }
}

/// Runs the steps of a reconcile that need no metric. Returns `None` if the metrics must decide.
pub(super) fn decide_without_metrics(
    state: &mut HpaState,
    target: Target,
    now: Micros,
) -> Option<Course> {
    let Target {
        current, bounds, ..
    } = target;
    state.conditions.able_to_scale = Some(AbleToScale::SucceededGetScale);
    state.recommendations.get_or_insert_with(|| {
        RecommendationLog::new(vec![Recommendation {
            replicas: current,
            at: now,
        }])
    });
    // Kubernetes does not scale up a workload that someone else scaled to zero (KEP-2021). If the minimum is above
    // zero, the HPA cannot have chosen zero itself. If the minimum is zero, the `ScalingDisabled` condition records
    // that someone else chose it.
    if current == 0 && (bounds.min != 0 || state.is_disabled()) {
        state.conditions.scaling_active = Some(ScalingActive::ScalingDisabled);
        return Some(Course::Disabled);
    }
    if current > bounds.max {
        return Some(Course::AboveMaximum { max: bounds.max });
    }
    if current < bounds.min {
        return Some(Course::BelowMinimum { min: bounds.min });
    }
    None
}

/// Runs the remaining steps of a reconcile: selects the largest proposal, stabilizes it and limits it.
pub(super) fn decide_from_proposals(
    spec: &Spec,
    state: &mut HpaState,
    target: Target,
    proposals: impl Iterator<Item = (MetricSource, Result<i32, MetricError>)>,
    now: Micros,
) -> Course {
    let (metric, replicas) = match largest_proposal(target.current, proposals) {
        Ok(winner) => winner,
        Err(condition) => {
            state.conditions.scaling_active = Some(condition);
            return Course::Failed;
        }
    };
    state.conditions.scaling_active = Some(ScalingActive::ValidMetricFound { metric });
    let desired = replicas.max(0);
    let (stabilized, limited) = stabilize_and_limit(spec, state, target, desired, now);
    Course::ByMetrics {
        metric,
        desired,
        stabilized,
        limited,
    }
}

/// Returns the metric index and replica count of the largest proposal. If no proposal can be used, returns the
/// `ScalingActive` condition that says why.
fn largest_proposal(
    current: i32,
    proposals: impl Iterator<Item = (MetricSource, Result<i32, MetricError>)>,
) -> Result<(u32, i32), ScalingActive> {
    let mut winner: Option<(u32, i32)> = None;
    let mut first_failure = None;
    for (metric, (source, proposal)) in (0_u32..).zip(proposals) {
        match proposal {
            // Any later proposal, even a negative one, replaces a proposal of zero, because Kubernetes uses zero to
            // mean "no proposal yet".
            Ok(replicas) => {
                if winner.is_none_or(|(_, best)| best == 0 || replicas > best) {
                    winner = Some((metric, replicas));
                }
            }
            Err(error) => {
                first_failure.get_or_insert(ScalingActive::FailedMetric {
                    metric,
                    source,
                    error,
                });
            }
        }
    }
    match (winner, first_failure) {
        (Some(winner), None) => Ok(winner),
        // The failed metric might have needed more replicas, so a scale-up is safe but a scale-down is not.
        (Some((metric, replicas)), Some(_)) if replicas >= current => Ok((metric, replicas)),
        (_, Some(failure)) => Err(failure),
        (None, None) => Err(ScalingActive::NoMetrics),
    }
}

/// Stabilizes and limits `desired`, and updates the conditions. Returns the stabilized count and the limited count.
fn stabilize_and_limit(
    spec: &Spec,
    state: &mut HpaState,
    target: Target,
    desired: i32,
    now: Micros,
) -> (i32, Limited) {
    let Target {
        current, bounds, ..
    } = target;
    let log = state.recommendations.get_or_insert_default();
    let (stabilized, stabilized_reason, limited) = match &spec.behavior {
        None => {
            let stabilized = log.stabilize(desired, spec.downscale_stabilization, now);
            let limited = limit_by_default(current, stabilized, bounds, spec.scale_up_limit);
            (stabilized, AbleToScale::ScaleDownStabilized, limited)
        }
        Some(behavior) => {
            let windows = Windows {
                up: behavior.scale_up.stabilization_window,
                down: behavior.scale_down.stabilization_window,
            };
            let stabilized = log.stabilize_both_ways(current, desired, windows, now);
            let stabilized_reason = if desired >= current {
                AbleToScale::ScaleUpStabilized
            } else {
                AbleToScale::ScaleDownStabilized
            };
            let events = &state.events;
            let limited = limit_by_behavior(current, stabilized, bounds, behavior, events, now);
            (stabilized, stabilized_reason, limited)
        }
    };
    state.conditions.able_to_scale = Some(if stabilized == desired {
        AbleToScale::ReadyForNewScale
    } else {
        stabilized_reason
    });
    state.conditions.scaling_limited = Some(ScalingLimited {
        status: if limited.replicas == stabilized {
            ConditionStatus::False
        } else {
            ConditionStatus::True
        },
        reason: limited.reason,
    });
    (stabilized, limited)
}
