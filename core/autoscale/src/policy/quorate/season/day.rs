//! The peak demand of every five minutes of the last 24 hours.
//!
//! Storing every sample of a day would take more space the more often the strategy is evaluated. A ring buffer of 288
//! buckets has a fixed size. Each bucket holds the three values that the seasonal forecast needs: its peak demand, the
//! peak at the same time on the previous day, and the peak that was predicted for it.

use alloc::collections::VecDeque;

use crate::Micros;
use crate::fixed::per_mille;

/// The length of a bucket.
const BUCKET: Micros = Micros::from_secs(300);
/// The number of buckets in a day.
const BUCKETS: usize = 288;
/// The number of recent buckets (one hour) over which today's demand is compared with yesterday's.
const RATIO_BUCKETS: usize = 12;
/// The number of recent buckets (four hours) over which the forecast error is measured.
const ERROR_BUCKETS: usize = 48;
/// The limits on the ratio of today's demand to yesterday's, per mille.
const RATIO_RANGE: core::ops::RangeInclusive<i128> = 500..=2_000;

/// The buckets of the last 24 hours. Demand is in micro-nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(in crate::policy::quorate) struct Day {
    /// The index of the newest bucket, which is still open. The bucket that starts at time zero has index 0.
    newest: u64,
    /// Up to [`BUCKETS`] consecutive buckets, oldest first, ending with `newest`. A bucket without samples is `None`.
    buckets: VecDeque<Option<Bucket>>,
}

/// The demand during one five-minute period.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Bucket {
    /// The peak demand in this period.
    maximum: i64,
    /// The peak demand in the same period of the previous day.
    #[cfg_attr(
        feature = "serde",
        serde(default, skip_serializing_if = "Option::is_none")
    )]
    before: Option<i64>,
    /// The peak demand that was predicted for this period when it began.
    #[cfg_attr(
        feature = "serde",
        serde(default, skip_serializing_if = "Option::is_none")
    )]
    expected: Option<i64>,
}

impl Day {
    /// Returns whether no demand has been recorded.
    #[cfg(feature = "serde")]
    pub(in crate::policy::quorate) fn is_empty(&self) -> bool {
        self.buckets.is_empty()
    }

    /// Records the demand of the interval that ends at `now`.
    ///
    /// If the clock goes back by less than a day, samples are ignored until it catches up. If it jumps by a day or more
    /// in either direction, the history is cleared.
    pub(super) fn record(&mut self, demand: i64, interval: Micros, now: Micros) {
        let last = bucket_index(now);
        if self.newest.abs_diff(last) >= BUCKETS as u64 {
            self.buckets.clear();
        }
        let first = bucket_index(now - interval).saturating_add(1).min(last);
        let oldest = last.saturating_sub(BUCKETS as u64 - 1);
        for index in first.max(oldest)..=last {
            self.record_in_bucket(index, demand);
        }
    }

    /// Returns yesterday's peak demand for the time of day from `now` to `now + horizon`.
    pub(super) fn yesterdays_peak(&self, horizon: Micros, now: Micros) -> Option<i64> {
        if bucket_index(now) != self.newest {
            return None;
        }
        let buckets_ahead = bucket_index(now + horizon) - self.newest;
        let buckets_ahead = usize::try_from(buckets_ahead).unwrap_or(usize::MAX);
        // Yesterday's bucket for `now` has been evicted, but today's bucket keeps its peak in `before`.
        let peak_a_day_ago = self.buckets.back().and_then(|bucket| (*bucket)?.before);
        let is_full = self.buckets.len() == BUCKETS;
        let following = self.buckets.iter().take(buckets_ahead.min(BUCKETS - 1));
        let following = following.filter(|_| is_full).flatten();
        peak_a_day_ago
            .into_iter()
            .chain(following.map(|bucket| bucket.maximum))
            .max()
    }

    /// Returns the ratio of the last hour's demand to that of the same hour yesterday, per mille and clamped to
    /// [`RATIO_RANGE`]. Returns `None` if no bucket of that hour has data for both days.
    pub(super) fn ratio(&self) -> Option<u32> {
        ratio(self.closed())
    }

    /// Returns the forecast error over the last four hours, per mille of the actual demand. Returns `None` if a bucket
    /// in that period lacks a measurement or a prediction, or if there was no demand.
    pub(super) fn error(&self) -> Option<u32> {
        let (mut error_sum, mut demand_sum, mut bucket_count) = (0_i128, 0_i128, 0);
        for bucket in self.closed().take(ERROR_BUCKETS) {
            let bucket = bucket?;
            error_sum += i128::from(bucket.expected?.abs_diff(bucket.maximum));
            demand_sum += i128::from(bucket.maximum);
            bucket_count += 1;
        }
        if bucket_count < ERROR_BUCKETS || demand_sum <= 0 {
            return None;
        }
        Some(u32::try_from(error_sum * 1_000 / demand_sum).unwrap_or(u32::MAX))
    }

    fn record_in_bucket(&mut self, index: u64, demand: i64) {
        if let Some(open) = self.buckets.back_mut() {
            if index <= self.newest {
                if let (true, Some(open)) = (index == self.newest, open) {
                    open.maximum = open.maximum.max(demand);
                }
                return;
            }
            for _ in self.newest + 1..index {
                self.push(None);
            }
        }
        let yesterdays_maximum = match self.buckets.front() {
            Some(first) if self.buckets.len() == BUCKETS => first.map(|first| first.maximum),
            _ => None,
        };
        // The newest bucket has just closed and its successor is not added yet, so every stored bucket counts.
        let ratio = ratio(self.buckets.iter().rev().copied());
        let expected = yesterdays_maximum
            .zip(ratio)
            .map(|(peak, ratio)| per_mille(peak, i64::from(ratio)));
        self.push(Some(Bucket {
            maximum: demand,
            before: yesterdays_maximum,
            expected,
        }));
        self.newest = index;
    }

    fn push(&mut self, bucket: Option<Bucket>) {
        while self.buckets.len() >= BUCKETS {
            self.buckets.pop_front();
        }
        self.buckets.push_back(bucket);
    }

    /// Returns the closed buckets, newest first.
    fn closed(&self) -> impl Iterator<Item = Option<Bucket>> {
        self.buckets.iter().rev().skip(1).copied()
    }
}

/// Computes [`Day::ratio`] from the first [`RATIO_BUCKETS`] buckets of `closed`, which must be ordered newest first.
fn ratio(closed: impl Iterator<Item = Option<Bucket>>) -> Option<u32> {
    let mut pairs = closed
        .take(RATIO_BUCKETS)
        .flatten()
        .filter_map(|bucket| Some((i128::from(bucket.maximum), i128::from(bucket.before?))))
        .peekable();
    pairs.peek()?;
    let (today, yesterday) = pairs.fold((0, 0), |sums, pair| (sums.0 + pair.0, sums.1 + pair.1));
    let ratio = match yesterday {
        0 if today == 0 => 1_000,
        0 => *RATIO_RANGE.end(),
        _ => today * 1_000 / yesterday,
    };
    u32::try_from(ratio.clamp(*RATIO_RANGE.start(), *RATIO_RANGE.end())).ok()
}

/// Returns the index of the bucket that contains the time `at`.
const fn bucket_index(at: Micros) -> u64 {
    at.0 / BUCKET.0
}
