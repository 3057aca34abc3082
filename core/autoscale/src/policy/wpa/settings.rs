//! The settings of a [`Wpa`], and their validation.

use alloc::vec;
use alloc::vec::Vec;

use super::{Limits, Patience, WatermarkError, Watermarks};
use crate::Bounds;
use crate::checked::checked;
use crate::policy::signal::Signal;

/// The unvalidated settings of the Watermark Pod Autoscaler strategy.
///
/// In JSON, every field is optional and times are in microseconds. The minimum and maximum fleet size are not set here,
/// but in the policy's `guards`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub struct WpaSettings {
    /// The metrics (1 to 64), each with its low and high thresholds (watermarks). Each metric proposes a fleet size,
    /// and the largest proposal wins.
    #[cfg_attr(feature = "schema", schemars(length(min = 1, max = Wpa::MAX_METRICS)))]
    pub metrics: Vec<WpaMetric>,
    /// The largest scale-up step, in thousandths of a percent of the fleet size: 50,000 allows 50%. Any value above
    /// zero allows at least one node. Zero forbids scaling up.
    #[cfg_attr(feature = "schema", schemars(range(min = 0)))]
    pub scale_up_limit_factor: i64,
    /// The largest scale-down step, in thousandths of a percent of the fleet size: 20,000 allows 20%. The value must be
    /// below 100,000. Zero forbids scaling down.
    #[cfg_attr(feature = "schema", schemars(range(min = 0, max = 99_999)))]
    pub scale_down_limit_factor: i64,
    /// The minimum share of ready nodes required for scaling, in percent.
    #[cfg_attr(feature = "schema", schemars(range(max = 100)))]
    pub min_available_replica_percentage: u32,
    /// The waiting times before scaling: cooldowns after a change (forbidden windows), and delays after a metric
    /// crosses a watermark.
    pub patience: Patience,
}

impl Default for WpaSettings {
    /// Returns CPU watermarks of 50% and 80%, with Datadog's defaults for the other settings.
    ///
    /// Datadog's defaults are:
    ///
    /// - a tolerance of 10%
    /// - steps of at most 50% up and 20% down
    /// - forbidden windows of one minute for scaling up and five minutes for scaling down
    /// - no delays
    fn default() -> Self {
        Self {
            metrics: vec![WpaMetric {
                signal: Signal::Cpu,
                watermarks: Watermarks::new(500, 800),
            }],
            scale_up_limit_factor: 50_000,
            scale_down_limit_factor: 20_000,
            min_available_replica_percentage: 0,
            patience: Patience::default(),
        }
    }
}

/// A metric, and the low and high thresholds (watermarks) between which the autoscaler keeps that metric.
///
/// `watermarks.algorithm` selects the value that is compared with the watermarks:
///
/// - `absolute` uses the average of a per-node metric, or the total of a fleet-wide metric.
/// - `average` uses the total divided by the number of ready nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub struct WpaMetric {
    /// The quantity to measure, such as CPU usage.
    pub signal: Signal,
    /// The low and high watermarks for the signal.
    pub watermarks: Watermarks,
}

/// Datadog's Watermark Pod Autoscaler strategy, with validated settings.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "WpaSettings", into = "WpaSettings")
)]
pub struct Wpa {
    /// The validated settings. There is at least one metric, all watermarks are valid, and the limit factors are in
    /// range.
    settings: WpaSettings,
}

impl Wpa {
    /// The maximum number of metrics in a policy.
    pub const MAX_METRICS: usize = 64;

    /// Validates `settings` and creates a scaling strategy that reproduces Datadog's Watermark Pod Autoscaler, which
    /// keeps metrics between a low and a high threshold.
    ///
    /// ```
    /// # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
    /// use quorate::autoscale::Signal;
    /// use quorate::autoscale::wpa::{Watermarks, Wpa, WpaMetric, WpaSettings};
    ///
    /// let cpu = WpaMetric { signal: Signal::Cpu, watermarks: Watermarks::new(400, 600) };
    /// let wpa = Wpa::new(WpaSettings { metrics: vec![cpu], ..WpaSettings::default() })?;
    /// assert_eq!(wpa.settings().metrics[0].signal, Signal::Cpu);
    /// # Ok::<(), quorate::autoscale::wpa::WpaError>(())
    /// ```
    ///
    /// # Errors
    ///
    /// Fails in these cases:
    ///
    /// - There are no metrics, or more than [`Self::MAX_METRICS`].
    /// - A metric's watermarks are invalid.
    /// - A limit factor or `min_available_replica_percentage` is out of range.
    pub fn new(settings: WpaSettings) -> Result<Self, WpaError> {
        let count = settings.metrics.len();
        if count == 0 || count > Self::MAX_METRICS {
            return Err(WpaError::Metrics(count));
        }
        for (metric, WpaMetric { watermarks, .. }) in settings.metrics.iter().enumerate() {
            watermarks
                .validate()
                .map_err(|error| WpaError::Watermarks { metric, error })?;
        }
        if settings.scale_up_limit_factor < 0 {
            return Err(WpaError::ScaleUpFactor(settings.scale_up_limit_factor));
        }
        if !(0..100_000).contains(&settings.scale_down_limit_factor) {
            return Err(WpaError::ScaleDownFactor(settings.scale_down_limit_factor));
        }
        if settings.min_available_replica_percentage > 100 {
            return Err(WpaError::Percentage(
                settings.min_available_replica_percentage,
            ));
        }
        Ok(Self { settings })
    }

    /// Returns the limits on the size of one scaling step, combined with the fleet size `bounds`.
    pub(crate) const fn limits(&self, bounds: Bounds) -> Limits {
        Limits {
            min: bounds.min_nodes(),
            max: bounds.max_nodes(),
            scale_up_factor: self.settings.scale_up_limit_factor,
            scale_down_factor: self.settings.scale_down_limit_factor,
        }
    }
}

impl Default for Wpa {
    fn default() -> Self {
        Self::new(WpaSettings::default()).expect("the default watermarks are valid")
    }
}

checked!(WpaSettings => Wpa, WpaError);

/// Invalid settings for a [`Wpa`] strategy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum WpaError {
    /// There is no metric, or more than [`Wpa::MAX_METRICS`].
    #[error("metrics has {0} entries; it needs 1 to {most}", most = Wpa::MAX_METRICS)]
    Metrics(usize),
    /// A metric's watermarks are invalid.
    #[error("metrics[{metric}].watermarks: {error}")]
    Watermarks {
        /// The zero-based index of the metric.
        metric: usize,
        /// The reason why the watermarks are invalid.
        error: WatermarkError,
    },
    /// The scale-up limit factor is negative.
    #[error("scale_up_limit_factor is {0}; it must not be negative")]
    ScaleUpFactor(i64),
    /// The scale-down limit factor is negative, or 100% or more.
    #[error("scale_down_limit_factor is {0}; it must be from 0 to 99999")]
    ScaleDownFactor(i64),
    /// The minimum share of ready nodes is above 100%.
    #[error("min_available_replica_percentage is {0}; it must be at most 100")]
    Percentage(u32),
}
