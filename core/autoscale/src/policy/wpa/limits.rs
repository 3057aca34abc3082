//! The replica bounds, and the velocity limits: Datadog's term for limits on the size of one scaling step.

use libm::floor;

use crate::policy::double::{from_i64, to_pods};
use crate::text::impl_display;

/// The replica bounds and the limits on the size of one scaling step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Limits {
    /// The minimum replica count.
    ///
    /// Zero is a special case: the scale-down velocity limit does not apply, and the effective minimum is one pod.
    pub(crate) min: u32,
    /// The maximum replica count.
    pub(crate) max: u32,
    /// The largest scale-up step, in thousandths of a percent of the current count.
    ///
    /// For example, 50,000 allows 50%. Any factor above zero allows at least one pod. A factor of zero forbids scaling
    /// up.
    pub(crate) scale_up_factor: i64,
    /// The largest scale-down step, in thousandths of a percent of the current count.
    ///
    /// For example, 20,000 allows 20%. Any factor above zero allows at least one pod. A factor of zero forbids scaling
    /// down.
    pub(crate) scale_down_factor: i64,
}

/// The bound or velocity limit, if any, that changed the proposed replica count.
///
/// The variants are named after the reasons in Datadog's `ScalingLimited` condition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum LimitReason {
    /// No limit applied.
    DesiredWithinRange,
    /// The scale-up velocity limit applied.
    ScaleUpLimit,
    /// The scale-down velocity limit applied.
    ScaleDownLimit,
    /// The proposal was below the minimum replica count.
    TooFewReplicas,
    /// The proposal was above the maximum replica count.
    TooManyReplicas,
}

impl_display!(LimitReason {
    DesiredWithinRange => "DesiredWithinRange",
    ScaleUpLimit => "ScaleUpLimit",
    ScaleDownLimit => "ScaleDownLimit",
    TooFewReplicas => "TooFewReplicas",
    TooManyReplicas => "TooManyReplicas",
});

/// The replica count after clamping to the velocity limits and bounds, with the limit that applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Normalized {
    /// The replica count after limiting.
    pub replicas: u32,
    /// The limit that applied.
    pub reason: LimitReason,
}

impl Limits {
    /// Returns the highest replica count that one scale-up from `current` may reach.
    pub(crate) fn scale_up_limit(&self, current: u32) -> u32 {
        if self.scale_up_factor == 0 {
            return current;
        }
        let current = from_i64(i64::from(current));
        to_pods(current + step_size(self.scale_up_factor, current))
    }

    /// Returns the lowest replica count that one scale-down from `current` may reach.
    pub(crate) fn scale_down_limit(&self, current: u32) -> u32 {
        if self.scale_down_factor == 0 {
            return current;
        }
        let current = from_i64(i64::from(current));
        to_pods(current - step_size(self.scale_down_factor, current))
    }

    /// Clamps `desired` to the velocity limits and then to the replica bounds.
    ///
    /// If `desired` is below [`scale_down_limit`](Self::scale_down_limit), the scale-down normally stops at that
    /// replica count, or at `min` if that is higher. If fewer pods than that are `ready`, the scale-down is cancelled
    /// instead, because the unready pods have already removed more capacity than one step may. It is not cancelled if
    /// no pod is ready.
    pub(crate) fn normalize(&self, current: u32, desired: u32, ready: u32) -> Normalized {
        let (lowest, reason) = self.lower_limit(current, desired, ready);
        if desired < lowest {
            return Normalized {
                replicas: lowest,
                reason,
            };
        }
        let limit = self.scale_up_limit(current);
        let (highest, reason) = if desired > limit {
            (limit.min(self.max), LimitReason::ScaleUpLimit)
        } else {
            (self.max, LimitReason::TooManyReplicas)
        };
        if desired > highest {
            return Normalized {
                replicas: highest,
                reason,
            };
        }
        Normalized {
            replicas: desired,
            reason: LimitReason::DesiredWithinRange,
        }
    }

    /// Returns the lowest allowed replica count, and the reason to report if `desired` is below it.
    fn lower_limit(&self, current: u32, desired: u32, ready: u32) -> (u32, LimitReason) {
        let limit = self.scale_down_limit(current);
        if self.min == 0 {
            // A minimum of zero still keeps one pod. Datadog's controller names no reason for this, so report
            // `TooFewReplicas`.
            (1, LimitReason::TooFewReplicas)
        } else if desired >= limit {
            (self.min, LimitReason::TooFewReplicas)
        } else {
            let lowest = limit.max(self.min);
            let is_cancelled = ready < lowest && ready > 0;
            let lowest = if is_cancelled { current } else { lowest };
            (lowest, LimitReason::ScaleDownLimit)
        }
    }
}

/// Returns the largest allowed step: `factor` thousandths of a percent of `current`, but at least one pod.
fn step_size(factor: i64, current: f64) -> f64 {
    floor(from_i64(factor) / 1_000.0 * current / 100.0).max(1.0)
}
