//! The `behavior` of an HPA: the rules that limit how fast a fleet may change.
//!
//! No single limit suits every fleet size. A strict limit makes a fleet of two nodes grow too slowly, and a loose one
//! lets a fleet of two hundred halve in one step. Each direction therefore has several policies, each a number or
//! percentage of pods per period. A [`SelectPolicy`] chooses which policy applies.
//!
//! Sources: KEP-853, and `calculateScaleUpLimitWithScalingRules` and `calculateScaleDownLimitWithBehaviors` in
//! Kubernetes' `horizontal.go`.

use alloc::vec;
use alloc::vec::Vec;

use libm::ceil;

use super::event::{EventLog, Events};
use crate::Micros;
use crate::policy::double::to_i32;

/// The longest period of a scaling policy that Kubernetes accepts.
pub(super) const MAX_PERIOD_SECONDS: u64 = 1_800;

/// A limit on how much a Kubernetes HPA may change the replica count within a period.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub struct ScalingPolicy {
    /// The unit of `value`: pods or percent.
    pub kind: ScalingPolicyKind,
    /// The largest change, in pods or in percent of the pods at the start of the period.
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    pub value: i32,
    /// The period over which changes are counted.
    #[cfg_attr(feature = "serde", serde(rename = "period_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(min = 1, max = MAX_PERIOD_SECONDS * 1_000_000)))]
    pub period: Micros,
}

/// The unit of a rate limit: a number of pods or a percentage of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum ScalingPolicyKind {
    /// A number of pods.
    Pods,
    /// A percentage of the pod count at the start of the period.
    Percent,
}

/// The choice among several rate limits for one direction of a Kubernetes HPA (`selectPolicy`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum SelectPolicy {
    /// Use the policy that allows the largest change.
    #[default]
    Max,
    /// Use the policy that allows the smallest change.
    Min,
    /// Allow no scaling in this direction.
    Disabled,
}

/// The stabilization window and rate limits for one scaling direction.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub struct ScalingRules {
    /// How long past recommendations are considered when scaling in this direction.
    #[cfg_attr(feature = "serde", serde(rename = "stabilization_window_micros"))]
    pub stabilization_window: Micros,
    /// The choice of which policy in `policies` applies.
    #[cfg_attr(feature = "serde", serde(rename = "select_policy"))]
    pub select: SelectPolicy,
    /// The limits on the rate of change in this direction.
    pub policies: Vec<ScalingPolicy>,
}

impl ScalingRules {
    /// Returns Kubernetes' default scale-up rules: no stabilization, and 4 pods or 100% per 15 s, whichever is more.
    pub fn default_up() -> Self {
        let period = Micros::from_secs(15);
        Self {
            stabilization_window: Micros::ZERO,
            select: SelectPolicy::Max,
            policies: vec![
                ScalingPolicy {
                    kind: ScalingPolicyKind::Pods,
                    value: 4,
                    period,
                },
                ScalingPolicy {
                    kind: ScalingPolicyKind::Percent,
                    value: 100,
                    period,
                },
            ],
        }
    }

    /// Returns Kubernetes' default scale-down rules: a five-minute stabilization window and 100% per 15 s.
    ///
    /// The window is the default of `--horizontal-pod-autoscaler-downscale-stabilization`.
    pub fn default_down() -> Self {
        Self {
            stabilization_window: Micros::from_secs(300),
            select: SelectPolicy::Max,
            policies: vec![ScalingPolicy {
                kind: ScalingPolicyKind::Percent,
                value: 100,
                period: Micros::from_secs(15),
            }],
        }
    }

    /// Returns the longest period of any policy, or zero if there are no policies.
    pub(crate) fn longest_period(&self) -> Micros {
        self.policies
            .iter()
            .map(|policy| policy.period)
            .max()
            .unwrap_or(Micros::ZERO)
    }

    /// Returns the largest replica count that the policies allow when scaling up from `current` at `now`.
    ///
    /// After recent scale-ups, the result may be below `current`. Treat such a result as `current`, not as a reason to
    /// scale down.
    pub(crate) fn scale_up_limit(&self, current: i32, events: &Events, now: Micros) -> i32 {
        let limits = self.policies.iter().map(|policy| {
            let replicas_at_start = events.at_start_of(policy.period, current, now);
            match policy.kind {
                ScalingPolicyKind::Pods => replicas_at_start.saturating_add(policy.value),
                // Round up, because otherwise a small fleet could never grow: 10% of 2 pods is less than one pod.
                ScalingPolicyKind::Percent => to_i32(ceil(
                    f64::from(replicas_at_start) * (1.0 + f64::from(policy.value) / 100.0),
                )),
            }
        });
        match self.select {
            SelectPolicy::Max => limits.max().unwrap_or(i32::MIN),
            SelectPolicy::Min => limits.min().unwrap_or(i32::MAX),
            SelectPolicy::Disabled => current,
        }
    }

    /// Returns the smallest replica count that the policies allow when scaling down from `current` at `now`.
    ///
    /// After recent scale-downs, the result may be above `current`. Treat such a result as `current`, not as a reason
    /// to scale up.
    pub(crate) fn scale_down_limit(&self, current: i32, events: &Events, now: Micros) -> i32 {
        let limits = self.policies.iter().map(|policy| {
            let replicas_at_start = events.at_start_of(policy.period, current, now);
            match policy.kind {
                ScalingPolicyKind::Pods => replicas_at_start.saturating_sub(policy.value),
                ScalingPolicyKind::Percent => {
                    to_i32(f64::from(replicas_at_start) * (1.0 - f64::from(policy.value) / 100.0))
                }
            }
        });
        match self.select {
            // `Max` selects the largest change, which for a scale-down is the lowest count.
            SelectPolicy::Max => limits.min().unwrap_or(i32::MAX),
            SelectPolicy::Min => limits.max().unwrap_or(i32::MIN),
            SelectPolicy::Disabled => current,
        }
    }
}

impl EventLog {
    /// Records that `change` replicas were added or removed at `now`.
    ///
    /// `rules` is `None` for an HPA without a `behavior`. Such an HPA never reads the log, so nothing is recorded.
    /// O(n).
    pub(crate) fn store(&mut self, rules: Option<&ScalingRules>, change: i32, now: Micros) {
        if let Some(rules) = rules {
            self.record(rules.longest_period(), change, now);
        }
    }
}

/// The scale-up and scale-down rules of an HPA (its `behavior` field).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Behavior {
    /// The rules for scaling up.
    pub scale_up: ScalingRules,
    /// The rules for scaling down.
    pub scale_down: ScalingRules,
}

impl Default for Behavior {
    /// Returns Kubernetes' defaults for an empty `behavior`.
    fn default() -> Self {
        Self {
            scale_up: ScalingRules::default_up(),
            scale_down: ScalingRules::default_down(),
        }
    }
}
