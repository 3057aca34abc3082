//! Compares one metric with its low and high thresholds (watermarks), and proposes a replica count.

use libm::{ceil, floor};

use crate::fixed::per_mille;
use crate::policy::double::{from_i64, to_i64, to_pods};

/// Whether a metric is compared with its watermarks directly, or first divided by the number of ready pods.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Algorithm {
    /// Compare the value directly. Use this for a value that is already an average or a per-pod value.
    #[default]
    Absolute,
    /// Divide the value by the number of ready pods first. Use this for a total.
    Average,
}

/// Whether pods are kept, removed or added while a metric is between its watermarks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Converge {
    /// Keep the current count.
    #[default]
    No,
    /// Remove pods step by step, as long as the usage would stay below the high watermark.
    HighWatermark,
    /// Add pods step by step, as long as the usage would stay above the low watermark.
    LowWatermark,
}

/// The low and high thresholds (watermarks) beyond which a metric causes scaling, with related options. Metric values
/// are in thousandths.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub struct Watermarks {
    /// The low watermark, in thousandths. A value below it causes a scale-down.
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    pub low: i64,
    /// The high watermark, in thousandths. A value above it causes a scale-up.
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    pub high: i64,
    /// How far a value may lie beyond a watermark without causing scaling, in thousandths of that watermark.
    #[cfg_attr(feature = "serde", serde(default = "default_tolerance"))]
    #[cfg_attr(feature = "schema", schemars(range(min = 0, max = 1_000)))]
    pub tolerance: i64,
    /// Whether the metric is compared directly or per ready pod.
    #[cfg_attr(feature = "serde", serde(default))]
    pub algorithm: Algorithm,
    /// Proposed counts are rounded up to a multiple of this number (`replicaScalingAbsoluteModulo`).
    #[cfg_attr(feature = "serde", serde(default = "default_modulo"))]
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    pub modulo: u32,
    /// The scaling behavior while the metric is between the watermarks.
    #[cfg_attr(feature = "serde", serde(default))]
    pub converge: Converge,
    /// Whether a value of exactly zero is treated as valid. If `false`, a zero is not compared with the watermarks, and
    /// the metric proposes the number of ready pods.
    #[cfg_attr(feature = "serde", serde(default))]
    pub tolerate_zero: bool,
}

/// A metric's value and the pod counts from which a proposal is computed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Usage {
    /// The metric's value in thousandths, before any division by the ready pods.
    pub(crate) sum: i64,
    /// The number of ready pods.
    pub(crate) ready: u32,
    /// The requested replica count.
    pub(crate) current: u32,
    /// The minimum replica count. Only [`Converge`] uses it, to limit changes between the watermarks.
    pub(crate) min: u32,
    /// The maximum replica count. Only [`Converge`] uses it, to limit changes between the watermarks.
    pub(crate) max: u32,
}

/// Where a metric lies relative to its watermarks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Position {
    /// Below the low watermark.
    Below,
    /// Between the watermarks, tolerance included.
    #[default]
    Within,
    /// Above the high watermark.
    Above,
}

/// The replica count that one metric proposes, with its intermediate values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Proposal {
    /// The value that was compared with the watermarks, truncated to whole thousandths after the comparison.
    pub utilization: i64,
    /// The low watermark minus the tolerance, in thousandths.
    pub low: i64,
    /// The high watermark plus the tolerance, in thousandths.
    pub high: i64,
    /// The position of the metric relative to the watermarks.
    pub position: Position,
    /// The replica count that brings the metric back to the watermark, before rounding to a multiple of `modulo`.
    pub exact: u32,
    /// The proposed replica count.
    ///
    /// A metric above its high watermark never proposes a scale-down, and a metric below its low watermark never
    /// proposes a scale-up.
    pub replicas: u32,
}

impl Watermarks {
    /// Creates watermarks at `low` and `high`, in thousandths, with the default tolerance of 10%.
    pub const fn new(low: i64, high: i64) -> Self {
        Self {
            low,
            high,
            tolerance: default_tolerance(),
            algorithm: Algorithm::Absolute,
            modulo: default_modulo(),
            converge: Converge::No,
            tolerate_zero: false,
        }
    }

    /// Validates the watermarks and their options.
    ///
    /// # Errors
    ///
    /// Fails if `low` is not positive, `high` is below `low`, `tolerance` is outside 0 to 1,000, or `modulo` is zero.
    pub(crate) const fn validate(&self) -> Result<(), WatermarkError> {
        if self.low <= 0 {
            Err(WatermarkError::LowNotPositive)
        } else if self.high < self.low {
            Err(WatermarkError::Crossed {
                low: self.low,
                high: self.high,
            })
        } else if self.tolerance < 0 || self.tolerance > 1_000 {
            Err(WatermarkError::Tolerance(self.tolerance))
        } else if self.modulo == 0 {
            Err(WatermarkError::NoModulo)
        } else {
            Ok(())
        }
    }

    /// Compares `usage` with the watermarks and returns the proposed replica count.
    pub(crate) fn propose(&self, usage: &Usage) -> Proposal {
        let compared = match self.algorithm {
            Algorithm::Absolute => from_i64(usage.sum),
            Algorithm::Average => from_i64(usage.sum) / from_i64(i64::from(usage.ready.max(1))),
        };
        let low = self.low.saturating_sub(self.margin(self.low));
        let high = self.high.saturating_add(self.margin(self.high));
        let unchanged = Proposal {
            utilization: to_i64(compared),
            low,
            high,
            position: Position::Within,
            exact: usage.ready,
            replicas: usage.ready,
        };
        if usage.sum == 0 && !self.tolerate_zero {
            return unchanged;
        }
        let (position, exact, replicas) = if compared > from_i64(high) {
            let exact = self.scale_up_count(usage, compared);
            (
                Position::Above,
                exact,
                self.round_up_to_modulo(exact).max(usage.current),
            )
        } else if compared < from_i64(low) {
            let exact = self.scale_down_count(usage, compared);
            (
                Position::Below,
                exact,
                self.round_up_to_modulo(exact).min(usage.current),
            )
        } else {
            let count = self.converged_count(usage, compared);
            (Position::Within, count, count)
        };
        Proposal {
            position,
            exact,
            replicas,
            ..unchanged
        }
    }

    /// Returns the tolerance around `watermark`, in whole thousandths.
    fn margin(&self, watermark: i64) -> i64 {
        per_mille(watermark, self.tolerance)
    }

    /// Returns the count that brings the metric down to the high watermark.
    fn scale_up_count(&self, usage: &Usage, compared: f64) -> u32 {
        to_pods(ceil(ready_pods(usage) * compared / from_i64(self.high)))
    }

    /// Returns the count that brings the metric up to the low watermark, but at least one pod.
    fn scale_down_count(&self, usage: &Usage, compared: f64) -> u32 {
        to_pods(floor(ready_pods(usage) * compared / from_i64(self.low))).max(1)
    }

    /// Returns the count for a metric between its watermarks.
    ///
    /// If [`Converge`] selects a watermark, the count moves by one step of `modulo` pods. The current count is kept if
    /// that step would push the metric past the watermark, or the count past its bound.
    fn converged_count(&self, usage: &Usage, compared: f64) -> u32 {
        let bounded = |count: f64| clamp(to_pods(count), usage.min.max(1), usage.max);
        match self.converge {
            Converge::No => usage.current,
            Converge::HighWatermark => {
                let lowest_allowed =
                    bounded(ceil(ready_pods(usage) / from_i64(self.high) * compared));
                let one_step_down = usage.current.saturating_sub(self.modulo).max(1);
                if one_step_down < lowest_allowed {
                    usage.current
                } else {
                    one_step_down
                }
            }
            Converge::LowWatermark => {
                let highest_allowed =
                    bounded(floor(ready_pods(usage) / from_i64(self.low) * compared));
                let one_step_up = usage.current.saturating_add(self.modulo);
                if one_step_up > highest_allowed {
                    usage.current
                } else {
                    one_step_up
                }
            }
        }
    }

    /// Rounds `count` up to a multiple of `modulo`.
    fn round_up_to_modulo(&self, count: u32) -> u32 {
        match count % self.modulo.max(1) {
            0 => count,
            rest => count.saturating_add(self.modulo - rest),
        }
    }
}

/// Whether any metric is above its high watermark or below its low one. With several metrics, both can be true.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Outside {
    /// Some metric is above its high watermark.
    pub(crate) above: bool,
    /// Some metric is below its low watermark.
    pub(crate) below: bool,
}

fn ready_pods(usage: &Usage) -> f64 {
    from_i64(i64::from(usage.ready))
}

/// Clamps `count`, checking `min` first. Unlike [`Ord::clamp`], it accepts a `min` above `max`.
const fn clamp(count: u32, min: u32, max: u32) -> u32 {
    if count < min {
        min
    } else if count > max {
        max
    } else {
        count
    }
}

const fn default_tolerance() -> i64 {
    100
}

const fn default_modulo() -> u32 {
    1
}

/// Invalid watermarks or options for a metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum WatermarkError {
    /// The low watermark is zero or negative.
    #[error("the low watermark must be above 0")]
    LowNotPositive,
    /// The high watermark is below the low one.
    #[error("the high watermark ({high}) is below the low one ({low})")]
    Crossed {
        /// The low watermark, in thousandths.
        low: i64,
        /// The high watermark, in thousandths.
        high: i64,
    },
    /// The tolerance is not between 0 and 1,000 thousandths.
    #[error("tolerance must be from 0 to 1000 thousandths, not {0}")]
    Tolerance(i64),
    /// The `modulo` setting is zero.
    #[error("modulo must be at least 1")]
    NoModulo,
}
