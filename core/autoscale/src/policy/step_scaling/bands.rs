//! The bands of a step policy, which map the size of a breach to an adjustment.
//!
//! Bounds are relative to the alarm threshold. Each band includes the bound that is nearer to the threshold: its lower
//! bound above the threshold, and its upper bound below it. A metric exactly on the boundary between two bands
//! therefore gets the larger step, and a metric exactly at the threshold gets the smallest.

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
    /// Fails if there are no bands or more than [`Self::MAX`], a band is empty or has no bound, bands overlap or leave
    /// a gap, or the outermost band on either side of the threshold is not open-ended.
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
        for pair in bands.windows(2) {
            if pair[0].upper_bound.is_none() || pair[0].upper_bound != pair[1].lower_bound {
                return Err(BandError::NotAdjacent {
                    upper: pair[0].upper_bound,
                    lower: pair[1].lower_bound,
                });
            }
        }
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

    /// Returns the index of the band that contains `breach`, the metric minus the alarm threshold, or `None` if no band
    /// does. Takes O(bands) time.
    ///
    /// If two bands meet exactly at the threshold, a breach of zero selects the upper one.
    pub fn find(&self, breach: i64) -> Option<usize> {
        let contains_from_lower = |band: &StepAdjustment| {
            band.lower_bound.is_none_or(|lower| breach >= lower)
                && band.upper_bound.is_none_or(|upper| breach < upper)
        };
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
    /// A band has a negative lower bound, but no band is unbounded below.
    #[error("with a negative lower bound, one band must have no lower bound")]
    OpenBelow,
    /// A band has a positive upper bound, but no band is unbounded above.
    #[error("with a positive upper bound, one band must have no upper bound")]
    OpenAbove,
}
