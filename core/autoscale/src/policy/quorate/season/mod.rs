//! The seasonal forecast: predicts demand from the same time yesterday, for load with a daily pattern.
//!
//! A trend detects a rise only after it has begun. Most load that people generate repeats daily, so yesterday's load
//! shows this morning's rise in advance. But yesterday is a bad guide on the first Saturday, on the day of a campaign,
//! and for load without a daily pattern. The seasonal forecast is therefore optional, can only raise the proposed size,
//! and is used only while it has been accurate.
//!
//! It works as follows:
//!
//! 1. Time is divided into five-minute **buckets**, counted from zero on the strategy's clock. Each bucket stores the
//!    peak demand of its evaluations. An interval that is longer than a bucket counts for every bucket that it fills.
//! 2. **Yesterday's peak** is the maximum of yesterday's buckets from this time of day until a node requested now would
//!    be ready, including the bucket that contains the current time.
//! 3. The **ratio** is the sum of the peaks of the last hour's closed buckets, divided by the same sum a day earlier.
//!    It is clamped to the range from 0.5 to 2. The forecast is yesterday's peak times this ratio.
//! 4. The **base headroom** is added to the forecast. The error headroom is not, because it measures the error of the
//!    trend forecast. The accuracy check below takes its place.
//! 5. The strategy covers the **largest** of this result, the trend forecast plus headroom, and the current demand.
//!
//! The forecast is used only while its **error** is below `error_limit`, which is 10% by default. When a bucket begins,
//! its predicted peak is stored. The error is the sum of the absolute errors of the last 48 closed buckets (four
//! hours), divided by the sum of their actual peaks. All 48 need both a measurement and a prediction, so the forecast
//! is not used in the first 28 hours, or within four hours of a pause.

mod day;

pub(super) use day::Day;

use super::SeasonSettings;
use crate::Micros;
use crate::fixed::per_mille;

/// A demand forecast based on yesterday's load at the same time of day, and whether it is accurate enough to use.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Season {
    /// There is no seasonal forecast, because data for this time yesterday or for the last hour is missing.
    Unknown,
    /// The seasonal forecast is ignored, because it was inaccurate over the last four hours or has too little history.
    Distrusted(Seasonal),
    /// The seasonal forecast is used, because it was accurate over the last four hours.
    Trusted(Seasonal),
}

/// A demand forecast computed from yesterday's load at the same time of day.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub struct Seasonal {
    /// The peak demand at this time yesterday, in millionths of a node.
    pub yesterday: i64,
    /// The ratio of the last hour's demand to the same hour yesterday, per mille, clamped to 500 to 2,000.
    pub ratio: u32,
    /// The predicted demand, in millionths of a node: `yesterday` scaled by `ratio`.
    pub demand: i64,
    /// The forecast error over the last four hours, per mille of actual demand. `None` if that period had no demand or
    /// has gaps in its measurements or forecasts.
    pub error: Option<u32>,
}

impl Season {
    /// Records the demand of the interval that ends at `timing.now`, and forecasts `timing.horizon` ahead.
    ///
    /// Takes O(1) time, because it reads at most one day of buckets.
    pub(super) fn observe(
        settings: SeasonSettings,
        day: &mut Day,
        demand: i64,
        timing: Timing,
    ) -> Self {
        day.record(demand, timing.interval, timing.now);
        let Some((yesterday, ratio)) = day
            .yesterdays_peak(timing.horizon, timing.now)
            .zip(day.ratio())
        else {
            return Self::Unknown;
        };
        let error = day.error();
        let seasonal = Seasonal {
            yesterday,
            ratio,
            demand: per_mille(yesterday, i64::from(ratio)),
            error,
        };
        if error.is_some_and(|error| error < settings.error_limit) {
            Self::Trusted(seasonal)
        } else {
            Self::Distrusted(seasonal)
        }
    }

    /// Returns the predicted demand if the forecast is trusted.
    pub(super) const fn trusted(self) -> Option<i64> {
        match self {
            Self::Trusted(seasonal) => Some(seasonal.demand),
            Self::Unknown | Self::Distrusted(_) => None,
        }
    }

    /// Marks the forecast as trusted regardless of its error. This is an injected bug for mutation tests.
    pub(super) const fn force_trusted(self) -> Self {
        match self {
            Self::Distrusted(seasonal) => Self::Trusted(seasonal),
            Self::Unknown | Self::Trusted(_) => self,
        }
    }
}

/// The evaluation interval, the forecast horizon and the time of one evaluation.
#[derive(Clone, Copy, Debug)]
pub(super) struct Timing {
    /// The length of the evaluation interval. It is never zero.
    pub(super) interval: Micros,
    pub(super) horizon: Micros,
    pub(super) now: Micros,
}
