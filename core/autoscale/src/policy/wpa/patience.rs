//! How long to wait: after the last change, and after a watermark was crossed.
//!
//! One cooldown for both directions makes a removal block the next emergency. Here each direction
//! has its own window, which any change starts, and its own delay, for which the metric must have
//! been outside without a break.

use core::cmp::Ordering;

use super::watermark::Outside;
use crate::Micros;

/// How long the Watermark Pod Autoscaler waits before it scales: cooldowns after a change, and delays after a metric
/// crosses a threshold (watermark).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub struct Patience {
    /// The time after any change during which scaling up is forbidden.
    #[cfg_attr(feature = "serde", serde(rename = "upscale_forbidden_window_micros"))]
    pub upscale_forbidden_window: Micros,
    /// The time after any change during which scaling down is forbidden.
    #[cfg_attr(feature = "serde", serde(rename = "downscale_forbidden_window_micros"))]
    pub downscale_forbidden_window: Micros,
    /// How long a metric must stay above its high watermark before scaling up. Compared in whole seconds; zero means no
    /// delay.
    #[cfg_attr(feature = "serde", serde(rename = "upscale_delay_micros"))]
    pub upscale_delay: Micros,
    /// How long a metric must stay below its low watermark before scaling down. Compared in whole seconds; zero means
    /// no delay.
    #[cfg_attr(feature = "serde", serde(rename = "downscale_delay_micros"))]
    pub downscale_delay: Micros,
}

impl Default for Patience {
    /// Returns forbidden windows of one minute for scaling up and five for scaling down, with no delays.
    fn default() -> Self {
        Self {
            upscale_forbidden_window: Micros::from_secs(60),
            downscale_forbidden_window: Micros::from_secs(300),
            upscale_delay: Micros::ZERO,
            downscale_delay: Micros::ZERO,
        }
    }
}

/// The times at which the Watermark Pod Autoscaler last scaled, and since which metrics have been beyond their high or
/// low thresholds (watermarks).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub struct Status {
    /// When the count was last changed.
    #[cfg_attr(feature = "serde", serde(rename = "last_scale_micros"))]
    pub last_scale: Option<Micros>,
    /// The time since which some metric has been above its high watermark, or `None` if none is.
    #[cfg_attr(feature = "serde", serde(rename = "above_since_micros"))]
    pub above_since: Option<Micros>,
    /// The time since which some metric has been below its low watermark, or `None` if none is.
    #[cfg_attr(feature = "serde", serde(rename = "below_since_micros"))]
    pub below_since: Option<Micros>,
}

impl Status {
    /// Records whether any metric is beyond its high or low threshold (watermark) at `now`, to time the Watermark Pod
    /// Autoscaler's scaling delays.
    ///
    /// A direction's timer resets when no metric is beyond that watermark.
    pub fn observe(&mut self, outside: Outside, now: Micros) {
        self.above_since = outside.above.then(|| self.above_since.unwrap_or(now));
        self.below_since = outside.below.then(|| self.below_since.unwrap_or(now));
    }
}

/// Whether all metrics of a Watermark Pod Autoscaler are between their low and high thresholds (stable) or not
/// (unstable).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Regime {
    /// All metrics are within their watermarks. A change only converges towards a watermark and is not delayed.
    Stable,
    /// At least one metric is outside its watermarks.
    Unstable,
}

/// The time until the Watermark Pod Autoscaler's cooldowns (forbidden windows) allow scaling up and scaling down again.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Countdown {
    /// The time until scaling up is allowed again.
    pub up: Micros,
    /// The time until scaling down is allowed again.
    pub down: Micros,
}

/// Whether the Watermark Pod Autoscaler's cooldowns (forbidden windows) and delays allow it to change the replica count
/// now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Permission {
    /// The change is allowed.
    Granted,
    /// The desired count equals the current count.
    NoChange,
    /// The change is blocked because the last change is too recent.
    ForbiddenWindow {
        /// The time remaining in the forbidden window.
        remaining: Micros,
    },
    /// The metric has not been outside its watermarks for long enough.
    Delayed {
        /// The remaining delay, or `None` if no metric has crossed the watermark in this direction.
        remaining: Option<Micros>,
    },
}

impl Patience {
    /// Returns how long after `now` the Watermark Pod Autoscaler's cooldowns (forbidden windows) still block scaling up
    /// and scaling down.
    pub fn countdown(&self, status: &Status, now: Micros) -> Countdown {
        let Some(last) = status.last_scale else {
            return Countdown::default();
        };
        let since = now.since(last);
        Countdown {
            up: self.upscale_forbidden_window.since(since),
            down: self.downscale_forbidden_window.since(since),
        }
    }

    /// Returns whether the Watermark Pod Autoscaler's cooldowns and delays let the replica count change from `current`
    /// to `desired` at `now`.
    ///
    /// The very first change is always allowed, as in the original, delays or not.
    pub fn permission(
        &self,
        status: &Status,
        (current, desired): (u32, u32),
        regime: Regime,
        now: Micros,
    ) -> Permission {
        if status.last_scale.is_none() {
            return Permission::Granted;
        }
        let countdown = self.countdown(status, now);
        let (forbidden, delay, outside_since) = match desired.cmp(&current) {
            Ordering::Greater => (countdown.up, self.upscale_delay, status.above_since),
            Ordering::Less => (countdown.down, self.downscale_delay, status.below_since),
            Ordering::Equal => return Permission::NoChange,
        };
        if delay > Micros::ZERO && regime == Regime::Unstable {
            // Whole seconds are compared, so 59.9 s are 59.
            let outside = outside_since.map(|at| Micros::from_secs(now.since(at).as_secs()));
            let remaining = outside.map(|outside| delay.since(outside));
            if remaining != Some(Micros::ZERO) {
                return Permission::Delayed { remaining };
            }
        }
        if forbidden > Micros::ZERO {
            return Permission::ForbiddenWindow {
                remaining: forbidden,
            };
        }
        Permission::Granted
    }
}
