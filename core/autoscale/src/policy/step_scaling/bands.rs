//! The bands of a step policy: ranges of metric values, each with a capacity adjustment.
//!
//! Bounds are relative to the alarm threshold, so they are compared with the *breach*: the metric minus the threshold.
//!
//! - A band above the threshold covers `[lower, upper)`.
//! - A band below the threshold covers `(lower, upper]`.
//!
//! A metric exactly on the boundary between two bands therefore selects the band that is farther from the threshold.

use alloc::vec::Vec;

use crate::checked::checked;

/// One step of an EC2 step scaling policy: a range (band) of metric values, and the change of the instance count in
/// that range. Bounds are relative to the alarm threshold, in thousandths of the metric's unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub struct StepAdjustment {
    /// The lower bound, relative to the alarm threshold (`MetricIntervalLowerBound`). Unbounded if omitted.
    #[cfg_attr(feature = "serde", serde(default))]
    pub lower_bound: Option<i64>,
    /// The upper bound, relative to the alarm threshold (`MetricIntervalUpperBound`). Unbounded if omitted.
    #[cfg_attr(feature = "serde", serde(default))]
    pub upper_bound: Option<i64>,
    /// The capacity adjustment for this band, in instances or percent (`ScalingAdjustment`).
    pub adjustment: i64,
}

/// The metric ranges (bands) of an EC2 step scaling policy, in ascending order and without gaps or overlaps.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline, extend("minItems" = 1, "maxItems" = Bands::MAX)))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "Vec<StepAdjustment>", into = "Vec<StepAdjustment>")
)]
pub struct Bands {
    /// From 1 to [`Bands::MAX`] bands, each of which begins where the previous one ends.
    bands: Vec<StepAdjustment>,
}

impl Bands {
    /// The maximum number of bands in a policy.
    pub const MAX: usize = 20;

    /// Sorts `bands` and validates them as the EC2 API does.
    ///
    /// # Errors
    ///
    /// Fails in these cases:
    ///
    /// - There are no bands, or more than [`Self::MAX`].
    /// - A band is empty, or has neither bound.
    /// - Two bands overlap or leave a gap.
    /// - The lowest band has a negative lower bound, or the highest band has a positive upper bound. Such a band must
    ///   be unbounded on that side instead.
    pub fn new(mut bands: Vec<StepAdjustment>) -> Result<Self, BandError> {
        if bands.is_empty() {
            return Err(BandError::None);
        }
        if bands.len() > Self::MAX {
            return Err(BandError::TooMany(bands.len()));
        }
        // A lower bound of `None` means negative infinity, and sorts before every number.
        bands.sort_by_key(|band| band.lower_bound);
        for band in &bands {
            match (band.lower_bound, band.upper_bound) {
                (None, None) => return Err(BandError::Unbounded),
                (Some(lower), Some(upper)) if lower >= upper => {
                    return Err(BandError::Empty { lower, upper });
                }
                _ => {}
            }
        }
        for [low, high] in bands.array_windows() {
            if low.upper_bound.is_none() || low.upper_bound != high.lower_bound {
                return Err(BandError::NotAdjacent {
                    upper: low.upper_bound,
                    lower: high.lower_bound,
                });
            }
        }
        // Bands that extend past the threshold must continue to infinity on that side, because otherwise a large breach
        // would match no band. `OpenBelow` and `OpenAbove` name the open end that is missing.
        if bands[0].lower_bound.is_some_and(|lower| lower < 0) {
            return Err(BandError::OpenBelow);
        }
        if bands[bands.len() - 1]
            .upper_bound
            .is_some_and(|upper| upper > 0)
        {
            return Err(BandError::OpenAbove);
        }
        Ok(Self { bands })
    }

    /// Returns the bands in ascending order.
    pub fn as_slice(&self) -> &[StepAdjustment] {
        &self.bands
    }

    /// Returns the index of the band that contains `breach`, or `None` if no band does. `breach` is the metric minus
    /// the alarm threshold. Takes O(bands) time.
    ///
    /// If two bands meet exactly at the threshold, a breach of zero selects the upper one.
    pub(crate) fn find(&self, breach: i64) -> Option<usize> {
        // Tests `[lower, upper)`, for a metric at or above the threshold.
        let contains_from_lower = |band: &StepAdjustment| {
            band.lower_bound.is_none_or(|lower| breach >= lower)
                && band.upper_bound.is_none_or(|upper| breach < upper)
        };
        // Tests `(lower, upper]`, for a metric at or below the threshold.
        let contains_up_to_upper = |band: &StepAdjustment| {
            band.lower_bound.is_none_or(|lower| breach > lower)
                && band.upper_bound.is_none_or(|upper| breach <= upper)
        };
        let found = (breach >= 0).then(|| self.bands.iter().position(contains_from_lower));
        match found.flatten() {
            None if breach <= 0 => self.bands.iter().position(contains_up_to_upper),
            found => found,
        }
    }
}

checked!(Vec<StepAdjustment> => Bands.bands, BandError);

/// An invalid list of bands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BandError {
    /// The list of bands is empty.
    #[error("a step policy needs at least one band")]
    None,
    /// There are more than [`Bands::MAX`] bands.
    #[error("a step policy has {0} bands; the limit is {most}", most = Bands::MAX)]
    TooMany(usize),
    /// A band has no bound at all.
    #[error("a band needs a lower or an upper bound")]
    Unbounded,
    /// A band's lower bound is not below its upper bound.
    #[error("the band from {lower} to {upper} is empty")]
    Empty {
        /// The band's lower bound.
        lower: i64,
        /// The band's upper bound.
        upper: i64,
    },
    /// Two bands overlap, or there is a gap between them.
    #[error("bands must be contiguous: one ends at {upper:?} and the next begins at {lower:?}")]
    NotAdjacent {
        /// The upper bound of the lower band.
        upper: Option<i64>,
        /// The lower bound of the next band.
        lower: Option<i64>,
    },
    /// The lowest band must be open below, but is not: it has a negative lower bound instead of none.
    #[error("with a negative lower bound, one band must have no lower bound")]
    OpenBelow,
    /// The highest band must be open above, but is not: it has a positive upper bound instead of none.
    #[error("with a positive upper bound, one band must have no upper bound")]
    OpenAbove,
}
