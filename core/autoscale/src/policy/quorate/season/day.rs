//! The last day in five-minute maxima.
//!
//! Keeping the samples of a day would be a memory that grows with how often one asks. A ring of
//! 288 buckets is the same size for ever, and each bucket carries what the questions of the
//! season need: its own maximum, that of the same bucket a day before, and what was expected.

use alloc::collections::VecDeque;

use crate::Micros;
use crate::fixed::per_mille;

/// The length of a bucket.
const BUCKET: Micros = Micros::from_secs(300);
/// The buckets of a day.
const BUCKETS: usize = 288;
/// The buckets of the hour in which today is compared with yesterday.
const RATIO_BUCKETS: usize = 12;
/// The buckets of the four hours in which forecasts are scored.
const ERROR_BUCKETS: usize = 48;
/// What today may be of yesterday, per mille.
const RATIO_RANGE: core::ops::RangeInclusive<i128> = 500..=2_000;

/// The buckets of the last 24 hours. Demands are micro-nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(in crate::policy::quorate) struct Day {
    /// The number of the newest bucket, which is still open; the first one after time zero is 0.
    newest: u64,
    /// Ascending by time, one after the other, the last is `newest`; at most [`BUCKETS`]. `None`
    /// where nothing was seen.
    buckets: VecDeque<Option<Bucket>>,
}

/// Five minutes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Bucket {
    /// The largest demand.
    maximum: i64,
    /// That of the same bucket a day before.
    #[cfg_attr(
        feature = "serde",
        serde(default, skip_serializing_if = "Option::is_none")
    )]
    before: Option<i64>,
    /// The maximum that was expected when the bucket began.
    #[cfg_attr(
        feature = "serde",
        serde(default, skip_serializing_if = "Option::is_none")
    )]
    expected: Option<i64>,
}

impl Day {
    /// True if nothing was ever seen.
    #[cfg(feature = "serde")]
    pub(in crate::policy::quorate) fn is_empty(&self) -> bool {
        self.buckets.is_empty()
    }

    /// Takes in the demand of the interval that ends at `now`. A clock that goes back by less
    /// than a day is waited for; one that jumps by more begins a new day.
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

    /// The largest maximum of yesterday's buckets from `now` to `now + horizon`.
    pub(super) fn yesterdays_peak(&self, horizon: Micros, now: Micros) -> Option<i64> {
        if bucket_index(now) != self.newest {
            return None;
        }
        let buckets = bucket_index(now + horizon) - self.newest;
        let buckets = usize::try_from(buckets).unwrap_or(usize::MAX);
        // Yesterday's bucket of now has made room for today's, which remembers it.
        let current = self.buckets.back().and_then(|bucket| (*bucket)?.before);
        let is_full = self.buckets.len() == BUCKETS;
        let later = self.buckets.iter().take(buckets.min(BUCKETS - 1));
        let later = later.filter(|_| is_full).flatten();
        current
            .into_iter()
            .chain(later.map(|bucket| bucket.maximum))
            .max()
    }

    /// The last hour over the same hour yesterday, per mille, within limits; `None` if nothing of
    /// it was seen on both days.
    pub(super) fn ratio(&self) -> Option<u32> {
        ratio(self.closed())
    }

    /// What the last four hours missed, per mille of what came; `None` if not all of it was seen
    /// and expected, or if nothing came.
    pub(super) fn error(&self) -> Option<u32> {
        let (mut error_sum, mut demand_sum, mut scored) = (0_i128, 0_i128, 0);
        for bucket in self.closed().take(ERROR_BUCKETS) {
            let bucket = bucket?;
            error_sum += i128::from(bucket.expected?.abs_diff(bucket.maximum));
            demand_sum += i128::from(bucket.maximum);
            scored += 1;
        }
        if scored < ERROR_BUCKETS || demand_sum <= 0 {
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
        let before = match self.buckets.front() {
            Some(first) if self.buckets.len() == BUCKETS => first.map(|first| first.maximum),
            _ => None,
        };
        // Nothing is open now: the newest bucket has just been closed.
        let ratio = ratio(self.buckets.iter().rev().copied());
        let expected = before
            .zip(ratio)
            .map(|(before, ratio)| per_mille(before, i64::from(ratio)));
        self.push(Some(Bucket {
            maximum: demand,
            before,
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

    /// The closed buckets, the newest first.
    fn closed(&self) -> impl Iterator<Item = Option<Bucket>> {
        self.buckets.iter().rev().skip(1).copied()
    }
}

/// Today over yesterday in the first buckets of `closed`, the newest of which comes first.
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

/// The bucket in which a time lies.
const fn bucket_index(at: Micros) -> u64 {
    at.0 / BUCKET.0
}
