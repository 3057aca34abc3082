//! A sliding-window average of samples that arrive one at a time.
//!
//! Dividing by the full length of a 60 s window would make a workload that started 10 s ago look five-sixths idle. The
//! linear average therefore covers only the time from the first sample to the last. A source that stops reporting does
//! not look idle either. A gap *between* two samples, however, counts as zero.
//!
//! Time is divided into buckets of equal width, which are numbered from time zero.
//!
//! Source: `TimedFloat64Buckets` and `WeightedFloat64Buckets` in Knative's `pkg/autoscaler/aggregation`.

use alloc::vec;
use alloc::vec::Vec;

use libm::round;

use super::NotFinite;
use crate::Micros;
use crate::policy::double::from_i64;

/// How the samples in a window are averaged: with equal weights, or with more weight on newer samples.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Aggregation {
    /// All buckets weigh the same.
    #[default]
    Linear,
    /// Newer buckets weigh more. The weight grows by a fixed factor from each bucket to the next.
    WeightedExponential,
}

/// The maximum number of buckets: enough for Knative's longest window, one hour, at one bucket per second.
const MAX_BUCKETS: u64 = 3_600;

/// The magnitude to which samples are clamped, so that the sum of 3,600 of them cannot overflow.
const LARGEST_SAMPLE: f64 = 9_223_372_036_854_775_807.0;

/// The total weight that the exponential average may lose by ignoring buckets older than the window.
///
/// The weights of all past buckets would add up to 1, so the weights inside the window add up to at least 0.9999.
const MAX_WEIGHT_OUTSIDE_WINDOW: f64 = 1.0 - 0.9999;

/// The minimum weight of the newest bucket. Without this minimum, the weights in a long window would be almost equal,
/// as in the linear average.
const MIN_NEWEST_WEIGHT: f64 = 0.2;

/// A sliding-window average of samples, kept in fixed-width time buckets.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(try_from = "StoredWindow"))]
pub(crate) struct AverageWindow {
    aggregation: Aggregation,
    /// The length of the window.
    #[cfg_attr(feature = "serde", serde(rename = "window_micros"))]
    window: Micros,
    /// The width of a bucket. Never zero.
    #[cfg_attr(feature = "serde", serde(rename = "granularity_micros"))]
    granularity: Micros,
    /// A ring buffer that holds the sum of the samples in each bucket. Bucket `n` uses the slot `n % buckets.len()`.
    /// Never empty.
    buckets: Vec<f64>,
    /// The sum of `buckets`.
    total: f64,
    /// The numbers of the first and last buckets that received a sample, or `None` before the first sample.
    written: Option<(u64, u64)>,
    /// The weight of the newest bucket in the exponential average.
    #[cfg_attr(feature = "serde", serde(skip_serializing))]
    newest_weight: f64,
}

impl AverageWindow {
    /// Creates an empty window of length `window`, with buckets of width `granularity` (1 s in Knative).
    ///
    /// # Errors
    ///
    /// Fails if `window` or `granularity` is zero, or if the window needs more than 3,600 buckets.
    pub(crate) fn new(
        window: Micros,
        granularity: Micros,
        aggregation: Aggregation,
    ) -> Result<Self, WindowError> {
        if granularity == Micros::ZERO || window == Micros::ZERO {
            return Err(WindowError::Empty);
        }
        let count = window.0.div_ceil(granularity.0);
        match usize::try_from(count) {
            Ok(length) if count <= MAX_BUCKETS => Ok(Self {
                aggregation,
                window,
                granularity,
                buckets: vec![0.0; length],
                total: 0.0,
                written: None,
                newest_weight: newest_bucket_weight(count),
            }),
            _ => Err(WindowError::TooManyBuckets(count)),
        }
    }

    /// Returns the time span of one bucket.
    pub(crate) const fn granularity(&self) -> Micros {
        self.granularity
    }

    /// Returns the number of buckets.
    pub(crate) const fn buckets(&self) -> u64 {
        self.buckets.len() as u64
    }

    /// Returns whether the window was created with this length, granularity and aggregation.
    pub(crate) fn is_like(
        &self,
        window: Micros,
        granularity: Micros,
        aggregation: Aggregation,
    ) -> bool {
        (self.window, self.granularity, self.aggregation) == (window, granularity, aggregation)
    }

    /// Adds the sample `value` to the bucket that contains the time `at`. O(buckets since the last sample).
    ///
    /// Two values in one bucket add up. A value that is older than the window is dropped.
    ///
    /// # Errors
    ///
    /// Fails if `value` is infinite or NaN.
    pub(crate) fn record(&mut self, at: Micros, value: f64) -> Result<(), NotFinite> {
        if !value.is_finite() {
            return Err(NotFinite);
        }
        let bucket = self.bucket_at(at);
        let Some((first, last)) = self.written else {
            self.restart(bucket);
            self.add(bucket, value);
            return Ok(());
        };
        if bucket > last {
            if self.duration_of(bucket - last) >= self.window {
                self.restart(bucket);
            } else {
                self.clear(last, bucket);
                self.written = Some((first, bucket));
            }
        } else if self.duration_of(last - bucket) < self.window {
            self.written = Some((first.min(bucket), last));
        } else {
            return Ok(());
        }
        self.add(bucket, value);
        Ok(())
    }

    /// Returns whether no sample was recorded within the window that ends at `now`.
    pub(crate) fn is_empty(&self, now: Micros) -> bool {
        self.written.is_none_or(|(_, last)| {
            self.duration_of(self.bucket_at(now).saturating_sub(last)) > self.window
        })
    }

    /// Returns the average over the window that ends at `now`, or zero if it has no samples.
    pub(crate) fn average(&self, now: Micros) -> f64 {
        let Some((first, last)) = self.written else {
            return 0.0;
        };
        let buckets_since_last = self.bucket_at(now).saturating_sub(last);
        match self.aggregation {
            Aggregation::Linear => self.linear(first, last, buckets_since_last),
            Aggregation::WeightedExponential => self.exponential(last, buckets_since_last),
        }
    }

    /// Returns the mean of the buckets in `first..=last` that are still inside the window, rounded to six decimals.
    ///
    /// `buckets_since_last` is the number of buckets that have started after the bucket `last`.
    fn linear(&self, first: u64, last: u64, buckets_since_last: u64) -> f64 {
        if buckets_since_last > 0 && self.duration_of(buckets_since_last) >= self.window {
            return 0.0;
        }
        // The slots of the buckets after `last` have not been cleared. They still hold samples that have left the
        // window, so subtract those samples from the total.
        let outdated = (last + 1..=last + buckets_since_last).map(|bucket| self.sum_in(bucket));
        let total = outdated.fold(self.total, |total, value| total - value);
        let bucket_count = (self.buckets() - buckets_since_last).min(last - first + 1);
        let scale = 1_000_000.0;
        round(total / to_double(bucket_count) * scale) / scale
    }

    /// Returns the exponentially weighted average. The current bucket has the weight `newest_weight`, and each step
    /// back in time multiplies the weight by `1 - newest_weight`.
    fn exponential(&self, last: u64, buckets_since_last: u64) -> f64 {
        if self.duration_of(buckets_since_last) > self.window {
            return 0.0;
        }
        let mut weight = self.newest_weight * power(1.0 - self.newest_weight, buckets_since_last);
        let mut average = 0.0;
        for age in 0..self.buckets().saturating_sub(buckets_since_last) {
            let bucket = (last + self.buckets() - age % self.buckets()) % self.buckets();
            average += self.sum_in(bucket) * weight;
            weight *= 1.0 - self.newest_weight;
        }
        average
    }

    /// Discards all samples and starts the window at `bucket`.
    fn restart(&mut self, bucket: u64) {
        self.buckets.fill(0.0);
        self.total = 0.0;
        self.written = Some((bucket, bucket));
    }

    /// Empties the slots that the buckets `last + 1..=bucket` will use. These slots still hold samples from one window
    /// earlier.
    fn clear(&mut self, last: u64, bucket: u64) {
        for outdated in last + 1..=bucket {
            let slot = self.slot_of(outdated);
            self.total -= self.buckets[slot];
            self.buckets[slot] = 0.0;
        }
    }

    fn add(&mut self, bucket: u64, value: f64) {
        let value = value.clamp(-LARGEST_SAMPLE, LARGEST_SAMPLE);
        let slot = self.slot_of(bucket);
        self.buckets[slot] += value;
        self.total += value;
    }

    fn sum_in(&self, bucket: u64) -> f64 {
        self.buckets[self.slot_of(bucket)]
    }

    fn slot_of(&self, bucket: u64) -> usize {
        // The remainder is less than the vector's length, so it fits in a `usize`.
        usize::try_from(bucket % self.buckets()).unwrap_or(0)
    }

    fn bucket_at(&self, at: Micros) -> u64 {
        at.0 / self.granularity.0
    }

    fn duration_of(&self, buckets: u64) -> Micros {
        self.granularity.times(buckets)
    }

    /// Moves every sample back by this many buckets. Forgets the samples if some would then be before time zero.
    pub(super) fn set_back(&mut self, buckets: u64) {
        let written = self.written.filter(|(first, _)| *first >= buckets);
        self.written = written.map(|(first, last)| (first - buckets, last - buckets));
        // Each sample must stay in the slot of its bucket's new number.
        let slots = self.slot_of(buckets);
        self.buckets.rotate_left(slots);
    }
}

/// Returns the weight of the newest bucket in a window of `count` buckets.
///
/// The buckets older than the window have a total weight of `(1 - weight)^count`. The result is large enough to keep
/// that total at or below [`MAX_WEIGHT_OUTSIDE_WINDOW`].
fn newest_bucket_weight(count: u64) -> f64 {
    let decay = root(MAX_WEIGHT_OUTSIDE_WINDOW, count);
    (1.0 - decay).max(MIN_NEWEST_WEIGHT)
}

/// Returns the `degree`th root of `value`, which must be between 0 and 1. Bisects until the bounds are adjacent
/// doubles.
fn root(value: f64, degree: u64) -> f64 {
    let (mut low, mut high) = (0.0_f64, 1.0_f64);
    loop {
        let middle = f64::midpoint(low, high);
        if middle <= low || middle >= high {
            return low;
        }
        if power(middle, degree) <= value {
            low = middle;
        } else {
            high = middle;
        }
    }
}

/// Raises `base` to `exponent` by repeated squaring from the lowest bit up, as Go's `math.Pow` does.
fn power(mut base: f64, mut exponent: u64) -> f64 {
    let mut product = 1.0;
    while exponent > 0 {
        if exponent & 1 == 1 {
            product *= base;
        }
        base *= base;
        exponent >>= 1;
    }
    product
}

fn to_double(count: u64) -> f64 {
    from_i64(i64::try_from(count).unwrap_or(i64::MAX))
}

/// Invalid parameters or saved state for an averaging window.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum WindowError {
    /// The window length or the bucket width is zero.
    #[error("a window and its buckets must be longer than 0")]
    Empty,
    /// The window needs more than 3,600 buckets.
    #[error("the window has {0} buckets; the limit is {MAX_BUCKETS}")]
    TooManyBuckets(u64),
    /// The saved window is inconsistent.
    #[cfg(feature = "serde")]
    #[error("the saved window is inconsistent")]
    Inconsistent,
}

/// The serialized form of an [`AverageWindow`], before validation.
///
/// The sums are saved as doubles. If the samples are whole numbers, any JSON parser restores the sums exactly.
#[cfg(feature = "serde")]
#[derive(serde::Deserialize)]
struct StoredWindow {
    aggregation: Aggregation,
    window_micros: Micros,
    granularity_micros: Micros,
    buckets: Vec<f64>,
    total: f64,
    written: Option<(u64, u64)>,
}

#[cfg(feature = "serde")]
impl TryFrom<StoredWindow> for AverageWindow {
    type Error = WindowError;
    fn try_from(stored: StoredWindow) -> Result<Self, WindowError> {
        let window = Self::new(
            stored.window_micros,
            stored.granularity_micros,
            stored.aggregation,
        )?;
        let same_length = stored.buckets.len() == window.buckets.len();
        let latest_bucket = window.bucket_at(Micros::MAX).min(u64::MAX - 1);
        let is_possible = |(first, last)| first <= last && last <= latest_bucket;
        let has_valid_range = stored.written.is_none_or(is_possible);
        let is_in_range = |value: &f64| value.abs() <= LARGEST_SAMPLE * to_double(MAX_BUCKETS);
        let has_bounded_sums = is_in_range(&stored.total) && stored.buckets.iter().all(is_in_range);
        if !(same_length && has_valid_range && has_bounded_sums) {
            return Err(WindowError::Inconsistent);
        }
        Ok(Self {
            buckets: stored.buckets,
            total: stored.total,
            written: stored.written,
            ..window
        })
    }
}
