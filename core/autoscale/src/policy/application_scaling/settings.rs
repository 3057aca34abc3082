//! The settings of the Application Auto Scaling strategy, and their validation.

use alloc::vec;
use alloc::vec::Vec;

use crate::checked::checked;
use crate::step_scaling::{StepPolicy, StepScaling, StepScalingError, StepScalingSettings};
use crate::{Micros, Signal};

/// The unvalidated settings of the AWS Application Auto Scaling strategy.
///
/// In JSON, every field is optional and times are in microseconds. The minimum and maximum fleet size are not set here,
/// but in the `guards` that accompany the strategy.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
#[non_exhaustive]
pub struct ApplicationScalingSettings {
    /// The target tracking policies. Set this to an empty list to use only step scaling policies.
    #[cfg_attr(feature = "schema", schemars(length(max = ApplicationScaling::MAX_POLICIES)))]
    pub targets: Vec<TargetTracking>,
    /// The step scaling policies.
    #[cfg_attr(feature = "schema", schemars(length(max = ApplicationScaling::MAX_POLICIES)))]
    pub steps: Vec<Steps>,
    /// Whether adding nodes is suspended (`DynamicScalingOutSuspended`).
    pub suspend_scale_out: bool,
    /// Whether removing nodes is suspended (`DynamicScalingInSuspended`).
    pub suspend_scale_in: bool,
}

impl Default for ApplicationScalingSettings {
    /// Returns one policy that tracks 70% CPU.
    fn default() -> Self {
        Self {
            targets: vec![TargetTracking::new(Signal::Cpu, 700)],
            steps: Vec::new(),
            suspend_scale_out: false,
            suspend_scale_in: false,
        }
    }
}

/// A policy that keeps a metric near a target. The metric must fall in proportion as nodes are added.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
#[non_exhaustive]
pub struct TargetTracking {
    /// The metric to track. A metric that nodes report is averaged over the ready nodes. A custom fleet-wide metric is
    /// not divided by the number of nodes.
    pub signal: Signal,
    /// The target value of the metric, in thousandths: 700 is 70% CPU.
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    pub target: i64,
    /// The time after a scale-out during which the added nodes count towards the next scale-out. In that time, only a
    /// larger scale-out adds more nodes.
    #[cfg_attr(
        feature = "serde",
        serde(rename = "scale_out_cooldown_micros", default = "default_cooldown")
    )]
    pub scale_out_cooldown: Micros,
    /// The time after a scale-in during which no nodes are removed.
    #[cfg_attr(
        feature = "serde",
        serde(rename = "scale_in_cooldown_micros", default = "default_cooldown")
    )]
    pub scale_in_cooldown: Micros,
    /// Whether this policy only adds nodes.
    #[cfg_attr(feature = "serde", serde(default))]
    pub disable_scale_in: bool,
}

impl TargetTracking {
    /// Creates a policy that keeps `signal` near `target` thousandths, with cooldowns of five minutes.
    pub const fn new(signal: Signal, target: i64) -> Self {
        Self {
            signal,
            target,
            scale_out_cooldown: default_cooldown(),
            scale_in_cooldown: default_cooldown(),
            disable_scale_in: false,
        }
    }
}

/// A step scaling policy with its own cooldown.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
#[non_exhaustive]
pub struct Steps {
    /// The alarms that invoke the policy, each with its capacity adjustments. An alarm's `evaluation_periods` is a
    /// number of minutes.
    #[cfg_attr(feature = "schema", schemars(length(min = 1, max = StepScaling::MAX_POLICIES)))]
    pub alarms: Vec<StepPolicy>,
    /// The cooldown after this policy has added or removed nodes.
    #[cfg_attr(
        feature = "serde",
        serde(rename = "cooldown_micros", default = "default_cooldown")
    )]
    pub cooldown: Micros,
}

impl Steps {
    /// Creates a step scaling policy with the given alarms and cooldown.
    pub const fn new(alarms: Vec<StepPolicy>, cooldown: Micros) -> Self {
        Self { alarms, cooldown }
    }
}

const fn default_cooldown() -> Micros {
    Micros::from_secs(300)
}

/// The AWS Application Auto Scaling strategy, with validated settings.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(
    feature = "serde",
    serde(
        try_from = "ApplicationScalingSettings",
        into = "ApplicationScalingSettings"
    )
)]
pub struct ApplicationScaling {
    settings: ApplicationScalingSettings,
}

impl ApplicationScaling {
    /// The maximum number of target tracking and step policies together.
    pub const MAX_POLICIES: usize = 50;

    /// Validates `settings` and creates a strategy that reproduces AWS Application Auto Scaling.
    ///
    /// # Errors
    ///
    /// Fails in these cases:
    ///
    /// - There are no policies, or more than [`Self::MAX_POLICIES`].
    /// - The target of a target tracking policy is not positive.
    /// - [`StepScaling::new`] rejects the alarms of a step policy.
    pub fn new(settings: ApplicationScalingSettings) -> Result<Self, ApplicationScalingError> {
        let count = settings.targets.len() + settings.steps.len();
        if count == 0 || count > Self::MAX_POLICIES {
            return Err(ApplicationScalingError::Policies(count));
        }
        if let Some(index) = settings
            .targets
            .iter()
            .position(|policy| policy.target <= 0)
        {
            return Err(ApplicationScalingError::TargetNotPositive(index));
        }
        for (index, steps) in settings.steps.iter().enumerate() {
            let step_settings = StepScalingSettings {
                policies: steps.alarms.clone(),
                ..StepScalingSettings::default()
            };
            StepScaling::new(step_settings).map_err(|error| match error {
                StepScalingError::Policies(_) => ApplicationScalingError::Alarms(index),
                StepScalingError::NegativeCapacity { .. } => {
                    ApplicationScalingError::NegativeCapacity(index)
                }
            })?;
        }
        Ok(Self { settings })
    }

    /// Returns the metric of each target tracking policy, followed by the metric of each alarm of the step policies.
    pub fn signals(&self) -> impl Iterator<Item = &Signal> {
        let alarms = self.settings.steps.iter().flat_map(|steps| &steps.alarms);
        let targets = self.settings.targets.iter().map(|policy| &policy.signal);
        targets.chain(alarms.map(|alarm| &alarm.signal))
    }

    /// Returns whether every metric is measured on nodes, so that the strategy cannot scale up from zero.
    pub fn needs_a_node(&self) -> bool {
        self.signals().all(Signal::needs_a_node)
    }
}

impl Default for ApplicationScaling {
    fn default() -> Self {
        Self::new(ApplicationScalingSettings::default()).expect("the defaults are valid")
    }
}

checked!(ApplicationScalingSettings => ApplicationScaling, ApplicationScalingError);

/// Invalid settings for an [`ApplicationScaling`] strategy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ApplicationScalingError {
    /// The number of policies is zero or exceeds [`ApplicationScaling::MAX_POLICIES`].
    #[error("targets and steps have {0} entries; they need 1 to {most}", most = ApplicationScaling::MAX_POLICIES)]
    Policies(usize),
    /// The target tracking policy with this index has a target of zero or less.
    #[error("targets[{0}].target must be above 0")]
    TargetNotPositive(usize),
    /// The step policy with this index has no alarms or more than [`StepScaling::MAX_POLICIES`] alarms.
    #[error("steps[{0}].alarms needs 1 to {most} entries", most = StepScaling::MAX_POLICIES)]
    Alarms(usize),
    /// The step policy with this index sets a negative capacity.
    #[error("steps[{0}] sets a negative capacity")]
    NegativeCapacity(usize),
}
