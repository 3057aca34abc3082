//! The settings of a [`Kpa`], and their validation.
//!
//! The settings mirror Knative's `config-autoscaler` config map and its annotations. Knative's decimal numbers are
//! stored as whole percentages or thousandths, so that settings can be compared and serialized exactly.

use super::{Aggregation, Decider, DeciderSpec, ScaleToZero, SpecError};
use crate::Micros;
use crate::checked::checked;
use crate::policy::double::from_i64;
use crate::policy::signal::Signal;
use crate::text::impl_display;

/// The unvalidated settings of the Knative Pod Autoscaler strategy.
///
/// In JSON, every field is optional and times are in microseconds. Loads are in thousandths of the unit of `signal`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub struct KpaSettings {
    /// The metric that measures the load.
    pub signal: Signal,
    /// The load that one node can carry (`container-concurrency-target-default`).
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    pub capacity_per_node: i64,
    /// The target load per node, in percent of its capacity (`container-concurrency-target-percentage`).
    #[cfg_attr(feature = "schema", schemars(range(min = 1, max = 100)))]
    pub target_percentage: u32,
    /// The spare capacity to keep for bursts, or -1 for unlimited (`target-burst-capacity`). With less spare capacity
    /// than this, the strategy reports that requests should be buffered. The node count is not affected.
    #[cfg_attr(feature = "schema", schemars(range(min = -1)))]
    pub target_burst_capacity: i64,
    /// The length of the stable window, over which the load is normally averaged, from 6 s to one hour. Knative uses
    /// whole seconds.
    #[cfg_attr(feature = "serde", serde(rename = "stable_window_micros"))]
    #[cfg_attr(
        feature = "schema",
        schemars(range(min = 6_000_000, max = 3_600_000_000_u64))
    )]
    pub stable_window: Micros,
    /// The length of the panic window, a shorter average that detects bursts. In percent of the stable window, from 1
    /// to 100.
    #[cfg_attr(feature = "schema", schemars(range(min = 1, max = 100)))]
    pub panic_window_percentage: u32,
    /// The ratio of needed nodes to ready nodes at which panic mode starts, in percent, from 110 to 1,000. In panic
    /// mode, the fleet follows the larger of the two averages and does not shrink.
    #[cfg_attr(feature = "schema", schemars(range(min = 110, max = 1_000)))]
    pub panic_threshold_percentage: u32,
    /// The largest factor by which the fleet may grow in one step, in thousandths. Must be above 1,000.
    #[cfg_attr(feature = "schema", schemars(range(min = 1_001)))]
    pub max_scale_up_rate: i64,
    /// The largest factor by which the fleet may shrink in one step, in thousandths. Must be above 1,000.
    #[cfg_attr(feature = "schema", schemars(range(min = 1_001)))]
    pub max_scale_down_rate: i64,
    /// How long a lower node count must have been sufficient before scaling down. At most one hour.
    #[cfg_attr(feature = "serde", serde(rename = "scale_down_delay_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(max = 3_600_000_000_u64)))]
    pub scale_down_delay: Micros,
    /// The minimum node count whenever there is any load.
    pub activation_scale: u32,
    /// The method for averaging the samples in a window.
    pub aggregation: Aggregation,
    /// The settings for removing the last node when there is no load.
    pub scale_to_zero: ScaleToZero,
}

impl Default for KpaSettings {
    /// Returns Knative's defaults.
    ///
    /// - The target is 70% of a node's capacity.
    /// - The stable window is 60 s, and the panic window is 6 s. Panic mode starts at 200%.
    /// - One step may multiply the fleet size by 1,000, or halve it. There is no scale-down delay.
    /// - The burst capacity is 2.11 nodes, which corresponds to Knative's 211 requests at 100 requests per pod.
    fn default() -> Self {
        Self {
            signal: Signal::Work,
            capacity_per_node: 1_000,
            target_percentage: 70,
            target_burst_capacity: 2_110,
            stable_window: Micros::from_secs(60),
            panic_window_percentage: 10,
            panic_threshold_percentage: 200,
            max_scale_up_rate: 1_000_000,
            max_scale_down_rate: 2_000,
            scale_down_delay: Micros::ZERO,
            activation_scale: 1,
            aggregation: Aggregation::Linear,
            scale_to_zero: ScaleToZero::default(),
        }
    }
}

/// The Knative Pod Autoscaler strategy, with validated settings.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "KpaSettings", into = "KpaSettings")
)]
pub struct Kpa {
    /// The validated settings. The windows and percentages are within Knative's ranges.
    settings: KpaSettings,
    /// The scaling calculation, configured from `settings`.
    pub(super) decider: Decider,
}

impl Kpa {
    /// Validates `settings` and creates a scaling strategy that reproduces the Knative Pod Autoscaler.
    ///
    /// ```
    /// # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
    /// use quorate::autoscale::kpa::{Kpa, KpaSettings};
    /// use quorate::autoscale::{Bounds, Guards, Policy, Strategy};
    ///
    /// let kpa = Kpa::new(KpaSettings { target_percentage: 60, ..KpaSettings::default() })?;
    /// // This strategy can scale to zero.
    /// let policy = Policy::new(Strategy::Kpa(kpa), Guards::within(Bounds::new(0, 20)?))?;
    /// assert_eq!(policy.evaluation_interval().as_secs(), 2);
    /// # Ok::<(), Box<dyn core::error::Error>>(())
    /// ```
    ///
    /// # Errors
    ///
    /// Fails if the stable window, the scale-down delay, a percentage, a rate or a capacity is out of range.
    pub fn new(settings: KpaSettings) -> Result<Self, KpaError> {
        let hour = Micros::from_secs(3_600);
        if settings.stable_window < Micros::from_secs(6) || settings.stable_window > hour {
            return Err(KpaError::StableWindow(settings.stable_window));
        }
        if settings.scale_down_delay > hour {
            return Err(KpaError::ScaleDownDelay(settings.scale_down_delay));
        }
        let percentages = [
            (Percentage::Target, settings.target_percentage, 1..=100),
            (
                Percentage::PanicWindow,
                settings.panic_window_percentage,
                1..=100,
            ),
            (
                Percentage::PanicThreshold,
                settings.panic_threshold_percentage,
                110..=1_000,
            ),
        ];
        for (which, percentage, allowed) in percentages {
            if !allowed.contains(&percentage) {
                return Err(KpaError::Percentage { which, percentage });
            }
        }
        let rate = settings.max_scale_up_rate.min(settings.max_scale_down_rate);
        if rate <= 1_000 {
            return Err(KpaError::Rate(rate));
        }
        let decider = Decider::new(decider_spec(&settings)).map_err(KpaError::Spec)?;
        Ok(Self { settings, decider })
    }

    /// Returns whether measuring the load signal requires at least one node.
    pub const fn needs_a_node(&self) -> bool {
        self.settings.signal.needs_a_node()
    }

    /// Returns the length of the panic window.
    pub(super) const fn panic_window(&self) -> Micros {
        let percentage = self.settings.panic_window_percentage as u64;
        Micros(self.settings.stable_window.0 / 100 * percentage)
    }
}

/// Converts `settings` to the decider's parameters. Loads stay in thousandths, so that sums of samples are exact whole
/// numbers.
fn decider_spec(settings: &KpaSettings) -> DeciderSpec {
    let capacity = from_i64(settings.capacity_per_node);
    let fraction = |percentage: u32| from_i64(i64::from(percentage)) / 100.0;
    let burst = settings.target_burst_capacity;
    DeciderSpec {
        target: capacity * fraction(settings.target_percentage),
        total_per_pod: capacity,
        target_burst_capacity: from_i64(burst),
        panic_threshold: fraction(settings.panic_threshold_percentage),
        max_scale_up_rate: from_i64(settings.max_scale_up_rate) / 1_000.0,
        max_scale_down_rate: from_i64(settings.max_scale_down_rate) / 1_000.0,
        stable_window: settings.stable_window,
        scale_down_delay: settings.scale_down_delay,
        reachable: true,
        activation_scale: settings.activation_scale,
    }
}

impl Default for Kpa {
    fn default() -> Self {
        Self::new(KpaSettings::default()).expect("Knative's defaults pass Knative's checks")
    }
}

checked!(KpaSettings => Kpa, KpaError);

/// The name of a percentage in [`KpaSettings`] that is out of range.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Percentage {
    /// The `target_percentage` field, which must be from 1 to 100.
    Target,
    /// The `panic_window_percentage` field, which must be from 1 to 100.
    PanicWindow,
    /// The `panic_threshold_percentage` field, which must be from 110 to 1,000.
    PanicThreshold,
}

impl_display!(Percentage {
    Target => "target_percentage must be from 1 to 100",
    PanicWindow => "panic_window_percentage must be from 1 to 100",
    PanicThreshold => "panic_threshold_percentage must be from 110 to 1000",
});

/// Invalid settings for a [`Kpa`] strategy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum KpaError {
    /// The stable window is shorter than 6 s or longer than an hour.
    #[error("stable_window_micros is {0} s; it must be from 6 s to 1 hour")]
    StableWindow(Micros),
    /// The scale-down delay is longer than an hour.
    #[error("scale_down_delay_micros is {0} s; it must be at most 1 hour")]
    ScaleDownDelay(Micros),
    /// A percentage is out of its range.
    #[error("{which}, not {percentage}")]
    Percentage {
        /// The setting that is out of range.
        which: Percentage,
        /// The rejected value, in percent.
        percentage: u32,
    },
    /// A scaling rate is at most 1,000 thousandths, which would allow no change.
    #[error("a scaling rate must be above 1000 thousandths, not {0}")]
    Rate(i64),
    /// A decider parameter derived from the settings is invalid.
    #[error(transparent)]
    Spec(SpecError),
}
