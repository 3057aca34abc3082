//! The settings of a controller, which turns scaling decisions into orders: requests to resize the fleet.

use crate::Micros;
use crate::history::{History, HistoryError};

/// The timeouts, retry backoff and history size of a controller.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub struct ControllerSettings {
    /// The number of recent decisions to keep.
    pub history: usize,
    /// The time that nodes may take to drain before the scale-in is cancelled. `None` removes nodes without draining.
    #[cfg_attr(feature = "serde", serde(rename = "drain_timeout_micros"))]
    pub drain_timeout: Option<Micros>,
    /// The time to wait for an order's result before sending the order again. The wait doubles with each repetition, up
    /// to `backoff_cap`. A scale-in that has taken this long gives way to a scale-out.
    #[cfg_attr(feature = "serde", serde(rename = "report_timeout_micros"))]
    pub report_timeout: Micros,
    /// The maximum time to wait, after a successful order, for the new fleet size to be observed. No new order is
    /// issued meanwhile, except for a scale-out after a scale-in.
    #[cfg_attr(feature = "serde", serde(rename = "settle_timeout_micros"))]
    pub settle_timeout: Micros,
    /// The retry delay after the first failed order. It doubles with each further failure.
    #[cfg_attr(feature = "serde", serde(rename = "backoff_micros"))]
    pub backoff: Micros,
    /// The maximum retry delay.
    #[cfg_attr(feature = "serde", serde(rename = "backoff_cap_micros"))]
    pub backoff_cap: Micros,
    /// The largest fraction by which a retry delay is randomly shortened, in thousandths.
    pub jitter_permille: u32,
    /// The random seed for the retry jitter.
    pub seed: u64,
}

impl Default for ControllerSettings {
    /// Returns the defaults: a history of 1,024 decisions, and timeouts of 10 min (drain), 30 s (report) and 1 min
    /// (settle). The backoff grows from 10 s to 10 min, with 50% jitter.
    fn default() -> Self {
        Self {
            history: 1_024,
            drain_timeout: Some(Micros::from_secs(600)),
            report_timeout: Micros::from_secs(30),
            settle_timeout: Micros::from_secs(60),
            backoff: Micros::from_secs(10),
            backoff_cap: Micros::from_secs(600),
            jitter_permille: 500,
            seed: 0,
        }
    }
}

impl ControllerSettings {
    /// Validates the settings, and returns an empty history of the configured capacity.
    pub(super) fn check(&self) -> Result<History, ControllerSettingsError> {
        let no_time = |name| Err(ControllerSettingsError::NoTime { name });
        if self.jitter_permille > 1_000 {
            return Err(ControllerSettingsError::Jitter {
                permille: self.jitter_permille,
            });
        }
        if self.backoff > self.backoff_cap {
            return Err(ControllerSettingsError::Cap {
                backoff: self.backoff,
                cap: self.backoff_cap,
            });
        }
        if self.backoff == Micros::ZERO {
            return no_time("backoff_micros");
        }
        if self.report_timeout == Micros::ZERO {
            return no_time("report_timeout_micros");
        }
        if self.drain_timeout == Some(Micros::ZERO) {
            return no_time("drain_timeout_micros");
        }
        Ok(History::new(self.history)?)
    }

    /// Returns `wait · 2^times`, limited to `backoff_cap`. If `wait` itself exceeds the cap, returns `wait`.
    pub(super) fn exponential_delay(&self, wait: Micros, times: u32) -> Micros {
        let factor = 1_u64.checked_shl(times).unwrap_or(u64::MAX);
        Micros(wait.0.saturating_mul(factor)).min(self.backoff_cap.max(wait))
    }
}

/// Invalid controller settings or invalid saved controller state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ControllerSettingsError {
    /// The history size is out of range.
    #[error(transparent)]
    History(#[from] HistoryError),
    /// A timeout or the backoff is zero.
    #[error("{name} must not be 0")]
    NoTime {
        /// The name of the setting that is zero.
        name: &'static str,
    },
    /// The initial retry delay exceeds the maximum retry delay.
    #[error("backoff_micros ({}) must not exceed backoff_cap_micros ({})", .backoff.0, .cap.0)]
    Cap {
        /// The configured initial retry delay.
        backoff: Micros,
        /// The configured maximum retry delay.
        cap: Micros,
    },
    /// `jitter_permille` is above 1,000.
    #[error("jitter_permille must be at most 1000, not {permille}")]
    Jitter {
        /// The rejected jitter, in thousandths.
        permille: u32,
    },
    /// The saved controller state is inconsistent. The string describes the problem.
    #[error("the saved controller state is invalid: {0}")]
    State(&'static str),
}
