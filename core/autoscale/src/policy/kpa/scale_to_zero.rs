//! Scaling to zero: removes the last pod without losing requests that arrive in the meantime.
//!
//! If the last pod were removed as soon as the load is zero, the next request would find no pod. Knative first routes
//! requests through a buffer (its activator), then waits for the new route to take effect everywhere (the grace
//! period), and only then removes the pod. An optional retention period keeps the pod for longer.
//!
//! Source: `handleScaleToZero` in Knative's `pkg/reconciler/autoscaling/kpa/scaler.go`.

use crate::{Micros, clock};

/// The settings for removing the last pod when there is no load. The defaults are Knative's.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub struct ScaleToZero {
    /// Whether the fleet may scale to zero. If `false`, one pod stays.
    pub enabled: bool,
    /// How long requests must have been routed through the request buffer (Knative's activator) before the last pod is
    /// removed.
    #[cfg_attr(feature = "serde", serde(rename = "grace_period_micros"))]
    pub grace_period: Micros,
    /// The minimum time that the last pod is kept after the load is gone.
    #[cfg_attr(feature = "serde", serde(rename = "pod_retention_micros"))]
    pub pod_retention: Micros,
    /// How long scaling up from zero may take before it counts as failed.
    #[cfg_attr(feature = "serde", serde(rename = "activation_timeout_micros"))]
    pub activation_timeout: Micros,
}

impl Default for ScaleToZero {
    /// Returns Knative's defaults: enabled, with a 30 s grace period, no retention and a 610 s activation timeout.
    fn default() -> Self {
        Self {
            enabled: true,
            grace_period: Micros::from_secs(30),
            pod_retention: Micros::ZERO,
            activation_timeout: Micros::from_secs(610),
        }
    }
}

/// The activity state of a workload that can scale to zero: activating, active or inactive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub(crate) enum Activity {
    /// Pods were requested, but none is ready yet.
    Activating {
        /// The time when activation began.
        since: Micros,
    },
    /// The workload is serving load.
    Active {
        /// The time when the workload became active.
        since: Micros,
    },
    /// The workload has no load.
    Inactive {
        /// The time when the workload became inactive.
        since: Micros,
        /// The time since which requests have been routed through the buffer, or `None` until the new route is
        /// confirmed.
        buffered_since: Option<Micros>,
    },
}

impl Activity {
    /// Moves every stored time back by `step`.
    pub(super) fn set_back(&mut self, step: Micros) {
        match self {
            Self::Activating { since } | Self::Active { since } => *since = *since - step,
            Self::Inactive {
                since,
                buffered_since,
            } => clock::set_back(buffered_since.iter_mut().chain([since]), step),
        }
    }
}

/// The next step in scaling an idle workload to zero, such as keeping the last pod for longer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum ZeroDecision {
    /// Scale to this number of pods.
    Scale(u32),
    /// Keep one pod until the workload has been active for a whole stable window.
    KeepOne {
        /// The time for which the last pod must still be kept.
        remaining: Micros,
    },
    /// Start routing requests through the buffer, but do not remove any pod yet.
    Deactivate,
    /// Keep the current pod count and wait.
    Wait {
        /// The remaining wait, or `None` if it is unknown.
        remaining: Option<Micros>,
    },
}

impl ScaleToZero {
    /// Decides whether the last pod of an idle workload may be removed at `now`. A `desired` count above zero is passed
    /// through unchanged.
    pub(crate) fn decide(
        &self,
        desired: u32,
        activity: Activity,
        stable_window: Micros,
        now: Micros,
    ) -> ZeroDecision {
        if desired > 0 {
            return ZeroDecision::Scale(desired);
        }
        if !self.enabled {
            return ZeroDecision::Scale(1);
        }
        match activity {
            Activity::Activating { since } => self.decide_while_activating(now.since(since)),
            Activity::Active { since } => {
                // `a.since(b)` is `a - b`, saturating at zero.
                let remaining = stable_window.since(now.since(since));
                if remaining == Micros::ZERO {
                    ZeroDecision::Deactivate
                } else {
                    ZeroDecision::KeepOne { remaining }
                }
            }
            Activity::Inactive {
                buffered_since: None,
                ..
            } => ZeroDecision::Wait { remaining: None },
            Activity::Inactive {
                since,
                buffered_since: Some(buffered),
            } => self.decide_while_inactive(now.since(since), now.since(buffered)),
        }
    }

    /// Waits for an activation that began `age` ago. After the timeout, the activation counts as failed, and the
    /// workload scales to zero.
    fn decide_while_activating(&self, age: Micros) -> ZeroDecision {
        if age >= self.activation_timeout {
            ZeroDecision::Scale(0)
        } else {
            ZeroDecision::Wait {
                remaining: Some(self.activation_timeout - age),
            }
        }
    }

    /// Waits for the retention period and the grace period, and then scales to zero.
    ///
    /// `inactive_for` is the time since the workload became inactive. `buffered_for` is the time since requests were
    /// first routed through the buffer.
    fn decide_while_inactive(&self, inactive_for: Micros, buffered_for: Micros) -> ZeroDecision {
        // Once the workload has been inactive for the longer of the two periods, it scales to zero, even if buffering
        // began late.
        if inactive_for >= self.grace_period.max(self.pod_retention) {
            return ZeroDecision::Scale(0);
        }
        let retention_left = self.pod_retention.since(inactive_for);
        let grace_left = self.grace_period.since(buffered_for);
        // Wait for the retention period first, and then for the rest of the grace period.
        match (retention_left, grace_left) {
            (Micros::ZERO, Micros::ZERO) => ZeroDecision::Scale(0),
            (Micros::ZERO, remaining) | (remaining, _) => ZeroDecision::Wait {
                remaining: Some(remaining),
            },
        }
    }
}
