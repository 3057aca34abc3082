//! Waiting times before scaling: cooldowns (forbidden windows) after a change, and delays after a watermark is crossed.
//!
//! A watermark is a low or high threshold for a metric. A metric beyond a watermark causes scaling.
//!
//! With one cooldown length for both directions, the long wait that suits a scale-down would also block an urgent
//! scale-up. Each direction therefore has its own forbidden window, and a change in either direction starts both
//! windows. Each direction also has its own delay, during which a metric must stay beyond the watermark without
//! interruption.

use core::cmp::Ordering;

use super::watermark::Outside;
use crate::Micros;

/// The waiting times before scaling: cooldowns after a change, and delays after a metric crosses a watermark.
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

/// The time of the last change, and the times since which metrics have been beyond their watermarks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct Status {
    /// The time when the replica count last changed, or `None` if it has never changed.
    #[cfg_attr(feature = "serde", serde(rename = "last_scale_micros"))]
    pub(crate) last_scale: Option<Micros>,
    /// The time since which some metric has been above its high watermark, or `None` if none is.
    #[cfg_attr(feature = "serde", serde(rename = "above_since_micros"))]
    pub(crate) above_since: Option<Micros>,
    /// The time since which some metric has been below its low watermark, or `None` if none is.
    #[cfg_attr(feature = "serde", serde(rename = "below_since_micros"))]
    pub(crate) below_since: Option<Micros>,
}

impl Status {
    /// Records whether any metric is beyond its high or low watermark at `now`, to time the delays.
    ///
    /// `above_since` resets when no metric is above its high watermark. `below_since` resets when no metric is below
    /// its low watermark.
    pub(crate) fn observe(&mut self, outside: Outside, now: Micros) {
        self.above_since = outside.above.then(|| self.above_since.unwrap_or(now));
        self.below_since = outside.below.then(|| self.below_since.unwrap_or(now));
    }
}

/// Whether all metrics are between their watermarks (stable) or not (unstable).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Regime {
    /// All metrics are within their watermarks. The delays do not apply to a change in this regime, such as a step that
    /// [converges](super::Converge) on a watermark.
    Stable,
    /// At least one metric is outside its watermarks.
    Unstable,
}

/// The time until the forbidden windows allow scaling up and scaling down again.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Countdown {
    /// The time until scaling up is allowed again.
    pub up: Micros,
    /// The time until scaling down is allowed again.
    pub down: Micros,
}

/// Whether the forbidden windows and delays allow the replica count to change now.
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
    /// Returns how long after `now` the forbidden windows still block scaling up and scaling down.
    pub(crate) fn countdown(&self, status: &Status, now: Micros) -> Countdown {
        let Some(last) = status.last_scale else {
            return Countdown::default();
        };
        let elapsed = now.since(last);
        Countdown {
            up: self.upscale_forbidden_window.since(elapsed),
            down: self.downscale_forbidden_window.since(elapsed),
        }
    }

    /// Returns whether the forbidden windows and delays let the replica count change from `current` to `desired` at
    /// `now`.
    ///
    /// As in Datadog's controller, the first change is always allowed, regardless of the delays.
    pub(crate) fn permission(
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
        let (forbidden_for, delay, outside_since) = match desired.cmp(&current) {
            Ordering::Greater => (countdown.up, self.upscale_delay, status.above_since),
            Ordering::Less => (countdown.down, self.downscale_delay, status.below_since),
            Ordering::Equal => return Permission::NoChange,
        };
        if delay > Micros::ZERO && regime == Regime::Unstable {
            // The elapsed time is rounded down to whole seconds, so 59.9 s counts as 59 s.
            let outside_for = outside_since.map(|at| Micros::from_secs(now.since(at).as_secs()));
            let remaining = outside_for.map(|elapsed| delay.since(elapsed));
            if remaining != Some(Micros::ZERO) {
                return Permission::Delayed { remaining };
            }
        }
        if forbidden_for > Micros::ZERO {
            return Permission::ForbiddenWindow {
                remaining: forbidden_for,
            };
        }
        Permission::Granted
    }
}
