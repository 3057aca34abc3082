//! The peak demand of every five minutes of the last 24 hours.
//!
//! If every sample of a day were stored, a shorter evaluation interval would need more space. A ring buffer of 288
//! five-minute buckets has a fixed size instead. The newest bucket is *open*: it still receives samples. All others are
//! *closed*.
//!
//! Each bucket holds the three values that the seasonal forecast needs: today's peak demand, yesterday's peak at the
//! same time, and the predicted peak.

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

/// The buckets of the last 24 hours. Demand is in millionths of one node's capacity.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(in crate::policy::quorate) struct Day {
    /// The index of the open bucket. Indexes count five-minute periods since time zero, and are not positions in
    /// `buckets`.
    newest: u64,
    /// Up to [`BUCKETS`] consecutive buckets, oldest first. The last is the open bucket. A bucket without samples is
    /// `None`.
    buckets: VecDeque<Option<Bucket>>,
}

/// The demand during one five-minute period.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Bucket {
    /// The peak demand in this period.
    maximum: i64,
    /// Yesterday's peak: the `maximum` of the bucket exactly one day before this one, if that bucket had samples.
    #[cfg_attr(
        feature = "serde",
        serde(default, skip_serializing_if = "Option::is_none")
    )]
    before: Option<i64>,
    /// The predicted peak: the value of `maximum` that was forecast when this period began.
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
    /// If the clock goes back by less than a day, samples are ignored until the clock reaches the open bucket again. If
    /// the clock jumps by a day or more in either direction, all buckets are cleared.
    pub(super) fn record(&mut self, demand: i64, interval: Micros, now: Micros) {
        let last = bucket_index(now);
        if self.newest.abs_diff(last) >= BUCKETS as u64 {
            self.buckets.clear();
        }
        // The demand counts for the bucket of `now`, and for every other bucket that began during the interval.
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
        // The bucket from exactly one day ago was evicted when the open bucket was added. The open bucket has a copy of
        // the evicted peak, in the field `before`.
        let peak_a_day_ago = self.buckets.back().and_then(|bucket| (*bucket)?.before);
        // In a full ring, the oldest buckets are the ones that followed the evicted bucket yesterday. A ring that is
        // not full does not reach back that far.
        let is_full = self.buckets.len() == BUCKETS;
        let following = self.buckets.iter().take(buckets_ahead.min(BUCKETS - 1));
        let following = following.filter(|_| is_full).flatten();
        peak_a_day_ago
            .into_iter()
            .chain(following.map(|bucket| bucket.maximum))
            .max()
    }

    /// Returns the last hour's demand divided by the demand of the same hour yesterday, per mille and clamped to
    /// [`RATIO_RANGE`]. Returns `None` if no bucket of the last hour has data for both days.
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

    /// Records `demand` in the bucket with this `index`. A later index than `newest` opens a new bucket, and an earlier
    /// index is ignored.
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
        // In a full ring, the oldest bucket is exactly one day before the new bucket.
        let yesterdays_maximum = match self.buckets.front() {
            Some(first) if self.buckets.len() == BUCKETS => first.map(|first| first.maximum),
            _ => None,
        };
        // `self.ratio()` would skip the last stored bucket as open. That bucket has just closed, and the new bucket is
        // not stored yet, so compute the ratio from all stored buckets.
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
