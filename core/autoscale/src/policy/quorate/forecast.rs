//! Forecasts the demand one node start-up time ahead, and tracks the error of those forecasts.
//!
//! A node that is requested now serves its first request one start-up time later, so a fleet sized for the current load
//! is too small while the load rises. A fixed safety margin does not solve this, because each workload needs a
//! different margin.
//!
//! The forecaster smooths the level and the trend of the demand (Holt 1957, with weights derived from the evaluation
//! interval). Each forecast is stored until it is *due*, that is, until the time that it predicts. It is then compared
//! with the actual demand. The mean absolute error of these forecasts determines the headroom (spare capacity).
//!
//! Demand is in micro-nodes: millionths of what one node can do in an evaluation interval.

use alloc::collections::VecDeque;

use super::QuorateSettings;
use crate::Micros;
use crate::fixed::{MICROS_PER_MINUTE, scaled, signed, smoothed};

/// The maximum number of stored forecasts that are not due yet.
const MAX_OUTSTANDING: u64 = 64;

/// The smoothed level, trend and forecast error of the demand, all in micro-nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(super) struct Forecaster {
    /// The smoothed demand, or `None` before the first observation.
    level: Option<i64>,
    /// The change in the level per minute.
    trend: i64,
    /// The mean absolute error of past forecasts.
    usual_error: i64,
    /// The forecasts that are not due yet, in ascending order of `due`. There are at most [`MAX_OUTSTANDING`].
    outstanding: VecDeque<Outstanding>,
}

/// A stored forecast, which is compared with the actual demand at the time `due`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Outstanding {
    due: Micros,
    demand: i64,
}

/// A forecast of demand one node start-up time ahead. Demand is in millionths of one node's capacity.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Forecast {
    /// The smoothed current demand, in millionths of a node.
    pub level: i64,
    /// The change in smoothed demand per minute, in millionths of a node.
    pub trend: i64,
    /// The time that the forecast looks ahead: the node start-up time, rounded up to whole evaluation intervals.
    pub horizon: Micros,
    /// The predicted demand at the forecast horizon, in millionths of a node.
    pub demand: i64,
    /// The demand that an earlier forecast predicted for now, in millionths of a node, or `None` if none was due.
    pub expected: Option<i64>,
    /// The smoothed mean absolute error of past forecasts, in millionths of a node. It includes the error of
    /// `expected`.
    pub usual_error: i64,
}

impl Forecaster {
    /// Records the demand of the interval that ends at `now`, and returns a new forecast. Amortized O(1).
    pub(super) fn observe(
        &mut self,
        settings: &QuorateSettings,
        demand: i64,
        interval: Micros,
        now: Micros,
    ) -> Forecast {
        let horizon = horizon(settings.start_up, interval);
        let expected = self.take_due(interval, now);
        if let Some(expected) = expected {
            self.record_error(
                settings,
                demand.abs_diff(expected),
                interval.max(min_spacing(horizon)),
            );
        }
        let dt = signed(interval);
        let previous_level = self.level.unwrap_or(demand);
        let extrapolated_level = previous_level
            .saturating_add(scaled(self.trend, dt, MICROS_PER_MINUTE))
            .max(0);
        let level = smoothed(extrapolated_level, demand, signed(settings.level_time), dt);
        let slope = scaled(level.saturating_sub(previous_level), MICROS_PER_MINUTE, dt);
        self.trend = smoothed(self.trend, slope, signed(settings.trend_time), dt);
        self.level = Some(level);
        let forecast = level.saturating_add(extrapolated_rise(self.trend, horizon));
        self.store_until_due(forecast, horizon, now);
        Forecast {
            level,
            trend: self.trend,
            horizon,
            demand: forecast,
            expected,
            usual_error: self.usual_error,
        }
    }

    /// Removes all due forecasts. Returns the demand that the newest of them predicted, if that forecast became due
    /// during the interval that ends at `now`.
    ///
    /// A forecast that became due earlier, such as while the autoscaler was paused, has no matching measurement and is
    /// discarded.
    fn take_due(&mut self, interval: Micros, now: Micros) -> Option<i64> {
        let mut newest = None;
        while let Some(first) = self.outstanding.front().filter(|first| first.due <= now) {
            newest = (now.since(first.due) < interval).then_some(first.demand);
            self.outstanding.pop_front();
        }
        newest
    }

    /// Adds the absolute `error` of one forecast to `usual_error`. `interval` is the time between two such errors.
    fn record_error(&mut self, settings: &QuorateSettings, error: u64, interval: Micros) {
        let error = i64::try_from(error).unwrap_or(i64::MAX);
        self.usual_error = smoothed(
            self.usual_error,
            error,
            signed(settings.error_time),
            signed(interval),
        );
    }

    /// Stores a forecast that is due at `now + horizon`. Skips it unless it is due at least [`min_spacing`] after the
    /// last stored forecast.
    fn store_until_due(&mut self, demand: i64, horizon: Micros, now: Micros) {
        let due = now + horizon;
        let is_far_enough = self
            .outstanding
            .back()
            .is_none_or(|last| due > last.due && due.since(last.due) >= min_spacing(horizon));
        if !is_far_enough {
            return;
        }
        while self.outstanding.len() as u64 >= MAX_OUTSTANDING {
            self.outstanding.pop_front();
        }
        self.outstanding.push_back(Outstanding { due, demand });
    }
}

/// Returns how far the forecast looks ahead: `start_up` rounded up to whole intervals, and at least one interval.
///
/// A node that is requested now is first seen serving requests by the evaluation at that time.
fn horizon(start_up: Micros, interval: Micros) -> Micros {
    let intervals = start_up.0.div_ceil(interval.0).max(1);
    interval.times(intervals)
}

/// Returns the minimum time between two stored forecasts, chosen so that [`MAX_OUTSTANDING`] of them span the horizon.
/// With at most that many intervals in the horizon, every forecast is stored.
const fn min_spacing(horizon: Micros) -> Micros {
    Micros(horizon.0.div_ceil(MAX_OUTSTANDING))
}

/// Returns the demand that `trend` adds by the end of the horizon.
///
/// A falling trend is never extrapolated, because the risk outweighs the gain. A forecast below the current level would
/// remove nodes that are still needed if the fall stops. Removing them early would save at most one start-up time of
/// their cost.
fn extrapolated_rise(trend: i64, horizon: Micros) -> i64 {
    scaled(trend.max(0), signed(horizon), MICROS_PER_MINUTE)
}
