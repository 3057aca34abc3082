//! The settings of the [`StepScaling`] strategy, and their validation.

use alloc::vec;
use alloc::vec::Vec;

use super::{Adjustment, AdjustmentType, Alarm, Bands, Comparison, StepAdjustment};
use crate::Micros;
use crate::checked::checked;
use crate::policy::signal::Signal;

/// The unvalidated settings of the EC2 step scaling strategy.
///
/// In JSON, every field is optional and times are in microseconds. The minimum and maximum fleet size are not set here,
/// but in the `guards` that accompany the strategy.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub struct StepScalingSettings {
    /// The step policies. There must be 1 to 50. If the alarms of several policies fire, the policy that asks for the
    /// largest capacity wins.
    #[cfg_attr(feature = "schema", schemars(length(min = 1, max = StepScaling::MAX_POLICIES)))]
    pub policies: Vec<StepPolicy>,
    /// How long an instance warms up after it was requested (`EstimatedInstanceWarmup`).
    #[cfg_attr(feature = "serde", serde(rename = "instance_warmup_micros"))]
    pub instance_warmup: Micros,
    /// The time after a change of capacity during which no policy is applied. Use zero to reproduce EC2 step scaling,
    /// which has no cooldown. Use 300 s to reproduce the default of EC2 simple scaling.
    #[cfg_attr(feature = "serde", serde(rename = "cooldown_micros"))]
    pub cooldown: Micros,
}

/// An EC2 step scaling policy: an alarm, and changes of the instance count that depend on how far the metric is beyond
/// the alarm's threshold.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub struct StepPolicy {
    /// The metric that the alarm monitors.
    pub signal: Signal,
    /// The alarm that triggers the policy.
    pub alarm: Alarm,
    /// Whether the adjustments are relative, absolute or percentages.
    #[cfg_attr(feature = "serde", serde(default))]
    pub adjustment_type: AdjustmentType,
    /// The ranges (bands) of the metric's distance from the alarm threshold, each with its capacity adjustment.
    pub bands: Bands,
    /// The minimum number of instances that a non-zero percentage adds or removes.
    #[cfg_attr(feature = "serde", serde(default))]
    pub min_adjustment_magnitude: u32,
}

impl StepPolicy {
    /// Returns the adjustment of the band at index `band`.
    pub(crate) fn adjustment(&self, band: usize) -> Option<Adjustment> {
        Some(Adjustment {
            adjustment_type: self.adjustment_type,
            value: self.bands.as_slice().get(band)?.adjustment,
            min_adjustment_magnitude: self.min_adjustment_magnitude,
        })
    }
}

impl Default for StepScalingSettings {
    /// Returns the worked example of the EC2 Auto Scaling User Guide, applied to CPU.
    ///
    /// The warm-up takes five minutes, and the capacity changes as follows:
    ///
    /// | CPU usage | change |
    /// |---|---|
    /// | 70% or more | +30% |
    /// | at least 60%, below 70% | +10% |
    /// | above 30%, at most 40% | -10% |
    /// | 30% or less | -30% |
    fn default() -> Self {
        Self {
            policies: vec![
                cpu_policy(Comparison::AtOrAbove, 600, [(0, 100, 10), (100, 0, 30)]),
                cpu_policy(Comparison::AtOrBelow, 400, [(-100, 0, -10), (0, -100, -30)]),
            ],
            instance_warmup: Micros::from_secs(300),
            cooldown: Micros::ZERO,
        }
    }
}

/// Creates a policy that changes the capacity by a percentage when CPU usage breaches `threshold`.
///
/// Each band is given as `(lower bound, upper bound, percent)`, with bounds relative to the threshold:
///
/// - `near` is the band next to the threshold.
/// - `far` is the open-ended band beyond `near`. Its missing bound is written as 0, so `(100, 0, 30)` means "from 100
///   above the threshold upwards, add 30%".
fn cpu_policy(
    comparison: Comparison,
    threshold: i64,
    [near, far]: [(i64, i64, i64); 2],
) -> StepPolicy {
    let bands = Bands::new(vec![
        StepAdjustment {
            lower_bound: Some(near.0),
            upper_bound: Some(near.1),
            adjustment: near.2,
        },
        StepAdjustment {
            lower_bound: (far.0 != 0).then_some(far.0),
            upper_bound: (far.1 != 0).then_some(far.1),
            adjustment: far.2,
        },
    ]);
    StepPolicy {
        signal: Signal::Cpu,
        alarm: Alarm {
            threshold,
            comparison,
            evaluation_periods: 1,
        },
        adjustment_type: AdjustmentType::PercentChangeInCapacity,
        bands: bands.expect("the default bands are valid"),
        min_adjustment_magnitude: 0,
    }
}

/// The Amazon EC2 step scaling strategy, with validated settings.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "StepScalingSettings", into = "StepScalingSettings")
)]
pub struct StepScaling {
    /// Validated: there is at least one policy, and no exact capacity is negative.
    settings: StepScalingSettings,
}

impl StepScaling {
    /// The maximum number of step policies.
    pub const MAX_POLICIES: usize = 50;

    /// Validates `settings` and creates a scaling strategy that reproduces the step scaling of EC2 Auto Scaling.
    ///
    /// ```
    /// # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
    /// use quorate::autoscale::step_scaling::{StepScaling, StepScalingSettings};
    ///
    /// let scaling = StepScaling::new(StepScalingSettings::default())?;
    /// // By default, one band adds 30% of the capacity.
    /// let bands = scaling.settings().policies[0].bands.as_slice();
    /// assert!(bands.iter().any(|band| band.adjustment == 30));
    /// # Ok::<(), quorate::autoscale::step_scaling::StepScalingError>(())
    /// ```
    ///
    /// # Errors
    ///
    /// Fails if there are no policies or more than [`Self::MAX_POLICIES`], or if an exact capacity is negative.
    pub fn new(settings: StepScalingSettings) -> Result<Self, StepScalingError> {
        let count = settings.policies.len();
        if count == 0 || count > Self::MAX_POLICIES {
            return Err(StepScalingError::Policies(count));
        }
        for (index, policy) in settings.policies.iter().enumerate() {
            let is_exact = policy.adjustment_type == AdjustmentType::ExactCapacity;
            let bands = policy.bands.as_slice();
            if is_exact && bands.iter().any(|band| band.adjustment < 0) {
                return Err(StepScalingError::NegativeCapacity { policy: index });
            }
        }
        Ok(Self { settings })
    }

    /// Returns whether every alarm depends on node metrics, so that the strategy cannot scale up from zero.
    pub fn needs_a_node(&self) -> bool {
        let mut policies = self.settings.policies.iter();
        policies.all(|policy| policy.signal.needs_a_node())
    }
}

impl Default for StepScaling {
    fn default() -> Self {
        Self::new(StepScalingSettings::default()).expect("the default settings are valid")
    }
}

checked!(StepScalingSettings => StepScaling, StepScalingError);

/// Invalid settings for a [`StepScaling`] strategy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StepScalingError {
    /// The list of policies is empty or has more than [`StepScaling::MAX_POLICIES`] entries.
    #[error("policies has {0} entries; it needs 1 to {most}", most = StepScaling::MAX_POLICIES)]
    Policies(usize),
    /// An exact capacity is negative.
    #[error("policies[{policy}] sets a negative capacity")]
    NegativeCapacity {
        /// The zero-based index of the policy.
        policy: usize,
    },
}
