//! The last step of an evaluation: applies the replica bounds and the rate limits.
//!
//! With bounds alone, one bad sample could scale the fleet to its maximum, so the size of each change is limited too.
//! If the HPA has a `behavior` (Kubernetes' setting for scaling rates), the behavior's policies set the limit.
//! Otherwise one scale-up may reach at most `max(2 * current, 4)` replicas.
//!
//! A rate limit never reverses a change. If the fleet has already changed by more than a limit allows, the fleet keeps
//! its size.

use core::fmt;

use super::behavior::Behavior;
use super::event::Events;
use crate::Micros;
use crate::policy::double::to_i32;

/// The minimum and maximum replica counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct ReplicaBounds {
    /// The minimum replica count (`minReplicas`).
    pub(crate) min: i32,
    /// The maximum replica count (`maxReplicas`).
    pub(crate) max: i32,
}

/// Converts a node count to the `i32` replica count of the Kubernetes API, saturating at `i32::MAX`.
pub(super) fn to_replicas(nodes: u32) -> i32 {
    i32::try_from(nodes).unwrap_or(i32::MAX)
}

/// The desired replica count after clamping to the bounds and rate limits, with the limit that applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Limited {
    /// The replica count after limiting.
    pub replicas: i32,
    /// The limit that applied, if any.
    pub reason: LimitReason,
    /// The replica count at which the rate limit stops the change, or `None` if no rate limit was checked.
    pub rate_limit: Option<i32>,
}

/// The reason in the `ScalingLimited` condition: which bound or rate limit, if any, changed the desired replica count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum LimitReason {
    /// No limit applied.
    DesiredWithinRange,
    /// The desired count was below the minimum replica count.
    TooFewReplicas,
    /// The desired count was above the maximum replica count.
    TooManyReplicas,
    /// The scale-up rate limit applied.
    ScaleUpLimit,
    /// The scale-down rate limit applied.
    ScaleDownLimit,
}

impl LimitReason {
    /// Returns the reason string that Kubernetes uses, such as `TooFewReplicas`.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::DesiredWithinRange => "DesiredWithinRange",
            Self::TooFewReplicas => "TooFewReplicas",
            Self::TooManyReplicas => "TooManyReplicas",
            Self::ScaleUpLimit => "ScaleUpLimit",
            Self::ScaleDownLimit => "ScaleDownLimit",
        }
    }

    /// Returns the human-readable message that Kubernetes reports for this reason.
    pub const fn message(self) -> &'static str {
        match self {
            Self::DesiredWithinRange => "the desired count is within the acceptable range",
            Self::TooFewReplicas => {
                "the desired replica count is less than the minimum replica count"
            }
            Self::TooManyReplicas => {
                "the desired replica count is more than the maximum replica count"
            }
            Self::ScaleUpLimit => {
                "the desired replica count is increasing faster than the maximum scale rate"
            }
            Self::ScaleDownLimit => {
                "the desired replica count is decreasing faster than the maximum scale rate"
            }
        }
    }
}

impl fmt::Display for LimitReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// The scale-up limit of an HPA without a `behavior`: at most `max(factor * current, minimum)` replicas.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct ScaleUpLimit {
    /// The largest growth factor of one step. Always finite.
    factor: f64,
    /// The replica count that one step may always reach. Always finite.
    minimum: f64,
}

impl ScaleUpLimit {
    /// Creates a limit that allows growth to `factor` times the current replicas or to `minimum`, whichever is larger.
    ///
    /// Returns `None` unless both numbers are finite.
    #[cfg(test)]
    pub(crate) fn new(factor: f64, minimum: f64) -> Option<Self> {
        (factor.is_finite() && minimum.is_finite()).then_some(Self { factor, minimum })
    }

    /// Returns the largest replica count that one scale-up from `current` may reach.
    pub(crate) fn of(self, current: i32) -> i32 {
        to_i32((self.factor * f64::from(current)).max(self.minimum))
    }
}

impl Default for ScaleUpLimit {
    /// Returns the controller's limit: twice the current replicas or four, whichever is larger.
    fn default() -> Self {
        Self {
            factor: 2.0,
            minimum: 4.0,
        }
    }
}

/// Clamps `desired` to `bounds` and to the scale-up limit of an HPA without a `behavior`.
pub(crate) fn limit_by_default(
    current: i32,
    desired: i32,
    bounds: ReplicaBounds,
    scale_up: ScaleUpLimit,
) -> Limited {
    let limit = scale_up.of(current);
    let (max, max_reason) = if bounds.max > limit {
        (limit, LimitReason::ScaleUpLimit)
    } else {
        (bounds.max, LimitReason::TooManyReplicas)
    };
    let (replicas, reason) = if desired < bounds.min {
        (bounds.min, LimitReason::TooFewReplicas)
    } else if desired > max {
        (max, max_reason)
    } else {
        (desired, LimitReason::DesiredWithinRange)
    };
    Limited {
        replicas,
        reason,
        rate_limit: Some(limit),
    }
}

/// Clamps `desired` to `bounds` and to the rate limits of `behavior`, given the recent scale `events`.
pub(crate) fn limit_by_behavior(
    current: i32,
    desired: i32,
    bounds: ReplicaBounds,
    behavior: &Behavior,
    events: &Events,
    now: Micros,
) -> Limited {
    let within_range = |rate_limit| Limited {
        replicas: desired,
        reason: LimitReason::DesiredWithinRange,
        rate_limit,
    };
    if desired > current {
        let limit = behavior.scale_up.scale_up_limit(current, events, now);
        // After earlier scale-ups, the fleet may already be above the limit. Raise the limit to `current`, because
        // otherwise this scale-up would shrink the fleet.
        let limit = limit.max(current);
        let (replicas, reason) = if bounds.max > limit {
            (limit, LimitReason::ScaleUpLimit)
        } else {
            (bounds.max, LimitReason::TooManyReplicas)
        };
        let rate_limit = Some(limit);
        if desired > replicas {
            return Limited {
                replicas,
                reason,
                rate_limit,
            };
        }
        return within_range(rate_limit);
    }
    if desired < current {
        let limit = behavior.scale_down.scale_down_limit(current, events, now);
        // Likewise, lower the limit to `current`, because otherwise this scale-down could grow the fleet.
        let limit = limit.min(current);
        let (replicas, reason) = if bounds.min < limit {
            (limit, LimitReason::ScaleDownLimit)
        } else {
            (bounds.min, LimitReason::TooFewReplicas)
        };
        let rate_limit = Some(limit);
        if desired < replicas {
            return Limited {
                replicas,
                reason,
                rate_limit,
            };
        }
        return within_range(rate_limit);
    }
    within_range(None)
}
