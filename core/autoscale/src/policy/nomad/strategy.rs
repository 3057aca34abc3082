//! Nomad's built-in strategies, which compute a scaling action from the current node count and the metric samples.
//!
//! Samples are ordered oldest first. Infinite and NaN samples are ignored, as Nomad's metric sources ignore them.

use libm::{ceil, floor};

use super::{Action, Direction, Reason};
use crate::policy::double::{from_i64, to_i64};

/// A Nomad Autoscaler strategy that scales proportionally to keep a metric at a target (`target-value`).
///
/// The new node count is the current count times `metric / target`, rounded up. With a target of zero, the factor is
/// the metric itself, which suits a queue that should be empty.
#[derive(Clone, Copy, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub struct TargetValue {
    /// The target value of the metric.
    pub target: f64,
    /// The tolerance: no scaling happens while `metric / target` is within this distance of 1. The default is 0.01.
    #[cfg_attr(feature = "serde", serde(default = "default_threshold"))]
    pub threshold: f64,
    /// The maximum number of nodes added in one action.
    #[cfg_attr(feature = "serde", serde(default))]
    #[cfg_attr(feature = "schema", schemars(range(min = 0)))]
    pub max_scale_up: Option<i64>,
    /// The maximum number of nodes removed in one action.
    #[cfg_attr(feature = "serde", serde(default))]
    #[cfg_attr(feature = "schema", schemars(range(min = 0)))]
    pub max_scale_down: Option<i64>,
}

/// Nomad's `threshold` strategy, which changes the node count when enough metric samples lie within a range.
#[derive(Clone, Copy, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub struct Tier {
    /// The inclusive lower bound of the range, if any.
    #[cfg_attr(feature = "serde", serde(default))]
    pub lower_bound: Option<f64>,
    /// The exclusive upper bound of the range, if any.
    #[cfg_attr(feature = "serde", serde(default))]
    pub upper_bound: Option<f64>,
    /// The change to apply to the node count when enough samples lie within the range.
    pub change: TierChange,
    /// The number of samples that must lie within the range to trigger the change. The default is 5.
    #[cfg_attr(feature = "serde", serde(default = "default_trigger"))]
    pub within_bounds_trigger: u32,
}

/// How Nomad's `threshold` strategy changes the node count: by a number, by a percentage or to a fixed value.
#[derive(Clone, Copy, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum TierChange {
    /// Adds this number of nodes. A negative number removes nodes.
    Delta(i64),
    /// Changes the count by this percentage, rounding the new count up.
    Percentage(f64),
    /// Sets the count to this value, which must not be negative.
    Value(#[cfg_attr(feature = "schema", schemars(range(min = 0)))] i64),
}

/// A Nomad Autoscaler strategy that always proposes the same node count (`fixed-value`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub struct FixedValue {
    /// The node count to propose.
    #[cfg_attr(feature = "schema", schemars(range(min = 0)))]
    pub fixed: i64,
}

/// A Nomad Autoscaler strategy that uses the metric's value as the node count (`pass-through`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "NomadLimits"))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub struct PassThrough {
    /// The maximum number of nodes added in one action.
    #[cfg_attr(feature = "schema", schemars(range(min = 0)))]
    pub max_scale_up: Option<i64>,
    /// The maximum number of nodes removed in one action.
    #[cfg_attr(feature = "schema", schemars(range(min = 0)))]
    pub max_scale_down: Option<i64>,
}

/// The strategy by which a Nomad Autoscaler check (metric rule) turns metric samples into a proposed node count.
#[derive(Clone, Copy, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "NomadCheck"))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Check {
    /// Keeps a metric at a target.
    TargetValue(TargetValue),
    /// Changes the count when enough samples lie within a range.
    Threshold(Tier),
    /// Always proposes the same count.
    FixedValue(FixedValue),
    /// Uses the metric's value as the count.
    PassThrough(PassThrough),
}

impl Check {
    /// Validates the strategy's parameters.
    ///
    /// # Errors
    ///
    /// Fails if a number is not finite, if a node count, `max_scale_up` or `max_scale_down` is negative, or if a
    /// `threshold` strategy has no bound.
    pub(crate) fn validate(&self) -> Result<(), StrategyError> {
        match self {
            Self::TargetValue(strategy) => strategy.validate(),
            Self::Threshold(strategy) => strategy.validate(),
            Self::FixedValue(strategy) if strategy.fixed < 0 => Err(StrategyError::NegativeCount),
            Self::FixedValue(_) => Ok(()),
            Self::PassThrough(strategy) => {
                validate_step_limits(strategy.max_scale_up, strategy.max_scale_down)
            }
        }
    }

    /// Returns the action that the strategy proposes for the current `count` and the `samples`, oldest first.
    pub(crate) fn run(&self, count: i64, samples: &[f64]) -> Action {
        match self {
            Self::TargetValue(strategy) => strategy.run(count, samples),
            Self::Threshold(strategy) => strategy.run(count, samples),
            Self::FixedValue(strategy) => strategy.run(count),
            Self::PassThrough(strategy) => strategy.run(count, samples),
        }
    }
}

impl TargetValue {
    /// Creates a strategy that keeps a metric at `target`, with a tolerance (`threshold`) of 0.01 and no limit on the
    /// nodes added or removed in one action.
    pub const fn new(target: f64) -> Self {
        Self {
            target,
            threshold: default_threshold(),
            max_scale_up: None,
            max_scale_down: None,
        }
    }

    fn validate(&self) -> Result<(), StrategyError> {
        if !(self.target.is_finite() && self.threshold.is_finite()) {
            return Err(StrategyError::NotFinite);
        }
        validate_step_limits(self.max_scale_up, self.max_scale_down)
    }

    /// Returns the scaling factor: `metric` divided by the target, or `metric` itself if the target is zero.
    pub(crate) fn factor(&self, metric: f64) -> f64 {
        if self.target.abs() > 0.0 {
            metric / self.target
        } else {
            metric
        }
    }

    /// Returns the action that scales `count` by the ratio of the newest finite sample to the target.
    pub(crate) fn run(&self, count: i64, samples: &[f64]) -> Action {
        let Some(metric) = newest_finite(samples) else {
            return Action::NONE;
        };
        let factor = self.factor(metric);
        let direction = direction(count, factor, self.threshold);
        if direction == Direction::None {
            return Action::NONE;
        }
        let wanted = if count == 0 {
            to_i64(ceil(factor))
        } else {
            to_i64(ceil(from_i64(count) * factor))
        };
        let wanted = limit_step(
            count,
            wanted,
            direction,
            self.max_scale_up,
            self.max_scale_down,
        );
        if wanted == count {
            return Action::NONE;
        }
        let factor_micro = to_i64(floor(factor * 1_000_000.0 + 0.5));
        let reason = Reason::Factor {
            direction,
            factor_micro,
        };
        Action::new(wanted, direction, reason)
    }
}

/// Returns the scaling direction for `factor`. A factor within `threshold` of 1 means no change.
///
/// If `count` is zero, any positive factor means scaling up, and any other factor means no change.
pub(crate) fn direction(count: i64, factor: f64, threshold: f64) -> Direction {
    if count == 0 {
        if factor > 0.0 {
            Direction::Up
        } else {
            Direction::None
        }
    } else if factor < 1.0 - threshold {
        Direction::Down
    } else if factor > 1.0 + threshold {
        Direction::Up
    } else {
        Direction::None
    }
}

impl Tier {
    fn validate(&self) -> Result<(), StrategyError> {
        let bounds = [self.lower_bound, self.upper_bound];
        if bounds == [None, None] {
            return Err(StrategyError::NoBound);
        }
        if bounds.into_iter().flatten().any(|bound| !bound.is_finite()) {
            return Err(StrategyError::NotFinite);
        }
        match self.change {
            TierChange::Percentage(percent) if !percent.is_finite() => {
                Err(StrategyError::NotFinite)
            }
            TierChange::Value(count) if count < 0 => Err(StrategyError::NegativeCount),
            TierChange::Delta(_) | TierChange::Percentage(_) | TierChange::Value(_) => Ok(()),
        }
    }

    /// Returns the action that applies the change to `count`, if enough `samples` lie within the bounds.
    pub(crate) fn run(&self, count: i64, samples: &[f64]) -> Action {
        let within = samples.iter().filter(|sample| self.contains(**sample));
        let required = usize::try_from(self.within_bounds_trigger).unwrap_or(usize::MAX);
        if samples.is_empty() || within.count() < required {
            return Action::NONE;
        }
        self.step(count)
    }

    /// Returns the action that applies the change to `count`. The caller checks that enough samples are in bounds.
    pub(super) fn step(&self, count: i64) -> Action {
        let wanted = self.change.apply(count);
        match Direction::between(count, wanted) {
            Direction::None => Action::NONE,
            direction => Action::new(wanted, direction, Reason::WithinBounds { direction }),
        }
    }

    /// Returns whether `sample` is within the bounds. The lower bound is inclusive and the upper bound exclusive.
    pub(super) fn contains(&self, sample: f64) -> bool {
        sample.is_finite()
            && self.lower_bound.is_none_or(|lower| sample >= lower)
            && self.upper_bound.is_none_or(|upper| sample < upper)
    }
}

impl TierChange {
    /// Returns the count after the change, which is never below zero.
    fn apply(self, count: i64) -> i64 {
        let wanted = match self {
            Self::Delta(delta) => count.saturating_add(delta),
            Self::Percentage(percent) => to_i64(ceil(from_i64(count) * (1.0 + percent / 100.0))),
            Self::Value(value) => value,
        };
        wanted.max(0)
    }
}

impl FixedValue {
    /// Returns the action that changes `count` to the fixed value.
    pub(crate) fn run(self, count: i64) -> Action {
        let fixed = self.fixed;
        match Direction::between(count, fixed) {
            Direction::None => Action::NONE,
            direction => Action::new(fixed, direction, Reason::FixedValue { direction, fixed }),
        }
    }
}

impl PassThrough {
    /// Returns the action that changes `count` to the newest finite sample, within the step limits.
    pub(crate) fn run(&self, count: i64, samples: &[f64]) -> Action {
        let Some(sample) = newest_finite(samples) else {
            return Action::NONE;
        };
        // The direction uses the exact sample, but the new count is truncated. With a count of 2, a sample of 2.5 gives
        // the direction `Up` and a count of 2.
        let direction = if sample > from_i64(count) {
            Direction::Up
        } else if sample < from_i64(count) {
            Direction::Down
        } else {
            return Action::NONE;
        };
        let metric = to_i64(sample);
        let wanted = limit_step(
            count,
            metric,
            direction,
            self.max_scale_up,
            self.max_scale_down,
        );
        Action::new(wanted, direction, Reason::MetricIs { direction, metric })
    }
}

/// Limits `wanted` so that it differs from `count` by at most the maximum step in `direction`.
fn limit_step(
    count: i64,
    wanted: i64,
    direction: Direction,
    max_scale_up: Option<i64>,
    max_scale_down: Option<i64>,
) -> i64 {
    match (direction, max_scale_up, max_scale_down) {
        (Direction::Up, Some(max_step), _) => wanted.min(count.saturating_add(max_step)),
        (Direction::Down, _, Some(max_step)) => wanted.max(count.saturating_sub(max_step)),
        _ => wanted,
    }
}

fn newest_finite(samples: &[f64]) -> Option<f64> {
    samples
        .iter()
        .rev()
        .copied()
        .find(|sample| sample.is_finite())
}

fn validate_step_limits(up: Option<i64>, down: Option<i64>) -> Result<(), StrategyError> {
    if up.is_some_and(|max_step| max_step < 0) || down.is_some_and(|max_step| max_step < 0) {
        Err(StrategyError::NegativeStep)
    } else {
        Ok(())
    }
}

const fn default_threshold() -> f64 {
    0.01
}

#[cfg(feature = "serde")]
const fn default_trigger() -> u32 {
    5
}

/// Invalid parameters for a Nomad Autoscaler strategy, such as `target-value` or `threshold`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StrategyError {
    /// A parameter is infinite or NaN.
    #[error("numbers must be finite")]
    NotFinite,
    /// A threshold check has neither a lower nor an upper bound.
    #[error("a step needs lower_bound or upper_bound")]
    NoBound,
    /// A fixed count is negative.
    #[error("a fixed count must not be negative")]
    NegativeCount,
    /// The `max_scale_up` or `max_scale_down` limit is negative.
    #[error("max_scale_up and max_scale_down must not be negative")]
    NegativeStep,
}
