//! The seasonal forecast: predicts demand from the same time yesterday, for load with a daily pattern.
//!
//! The strategy's main forecast extrapolates a trend, so it detects a rise only after the rise has begun. Most load
//! that people generate repeats daily, so yesterday's load shows this morning's rise in advance. But yesterday is a bad
//! guide on a Saturday after a working day, on the day of a campaign, and for load without a daily pattern. The
//! seasonal forecast is therefore optional, can only raise the proposed size, and is used only while it has been
//! accurate.
//!
//! It works as follows:
//!
//! 1. Time is divided into five-minute **buckets**, counted from zero on the strategy's clock. Each bucket stores the
//!    peak demand measured in its five minutes, and is *closed* once they have passed. If an evaluation interval spans
//!    several buckets, its demand counts for each bucket that began during the interval.
//! 2. **Yesterday's peak** is the maximum of yesterday's buckets from the current time of day to one node start-up time
//!    later, including the buckets at both ends.
//! 3. The **ratio** compares today with yesterday: the sum of the peaks of the last hour's closed buckets, divided by
//!    the same sum a day earlier. The ratio is clamped to `[0.5, 2]`. The seasonal forecast is yesterday's peak times
//!    this ratio.
//! 4. The **base headroom** (the minimum spare capacity) is added to the seasonal forecast. The headroom for forecast
//!    error is not added, because that error belongs to the trend forecast. The accuracy check below protects against a
//!    wrong seasonal forecast instead.
//! 5. The strategy provisions for the **largest** of three values: the result of step 4, the trend forecast plus
//!    headroom, and the current demand.
//!
//! The seasonal forecast is used only while its **error** is below `error_limit`, which is 10% by default. When a
//! bucket begins, its predicted peak is stored. The error is the sum of `|predicted peak - actual peak|` over the last
//! 48 closed buckets (four hours), divided by the sum of the actual peaks.
//!
//! All 48 buckets need both a measurement and a prediction, and a prediction needs a day of history. The seasonal
//! forecast is therefore unused for the first 28 hours, and for four hours after a gap in the measurements.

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
    /// The last hour's demand divided by that of the same hour yesterday, per mille, clamped to `500..=2000`.
    pub ratio: u32,
    /// The predicted demand, in millionths of a node: `yesterday` scaled by `ratio`.
    pub demand: i64,
    /// The error of the seasonal forecast over the last four hours, per mille of actual demand. It is `None` if those
    /// hours had no demand, or if a measurement or a prediction is missing.
    pub error: Option<u32>,
}

impl Season {
    /// Records the demand of the interval that ends at `timing.now`, and forecasts `timing.horizon` ahead.
    ///
    /// Takes O(1) time, because a day has a fixed number of buckets.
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

    /// Returns the predicted demand, or `None` unless the forecast is [`Season::Trusted`].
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
    /// How far the forecast looks ahead: the node start-up time, rounded up to whole intervals.
    pub(super) horizon: Micros,
    pub(super) now: Micros,
}
