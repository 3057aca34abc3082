//! The scale-down delay: a sliding-window maximum of the recent desired pod counts.
//!
//! The autoscaler computes a desired count on every tick (evaluation). Scanning all recent counts for the maximum on
//! each tick would take quadratic time. A count that is smaller than a later count can never be the maximum again, so
//! the window drops it. The remaining counts decrease from oldest to newest, and the oldest is the maximum (R. Harter's
//! "ascending minima" algorithm, applied to maxima). Each tick costs O(1) amortized.
//!
//! As in Knative's `max.TimeWindow`, time is divided into buckets of one tick (2 s). A count can therefore expire up to
//! one tick before the delay has passed.

use alloc::collections::VecDeque;

use crate::Micros;

/// The time between two ticks, which is also the width of a bucket in a [`DelayWindow`].
pub(crate) const TICK_INTERVAL: Micros = Micros::from_secs(2);

/// A sliding-window maximum of desired pod counts, which implements the scale-down delay.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct DelayWindow {
    /// The number of buckets in the window. At least one.
    buckets: u64,
    /// The counts that can still become the maximum, as `(bucket number, pod count)`, at most one per bucket. Bucket
    /// numbers ascend and pod counts descend.
    maxima: VecDeque<(u64, u32)>,
}

impl DelayWindow {
    /// Creates a window that postpones scale-downs by `delay`, or returns `None` if `delay` is zero.
    ///
    /// Even the shortest delay above zero has an effect: a count cannot fall below an earlier count in the same bucket.
    pub(crate) fn new(delay: Micros) -> Option<Self> {
        (delay > Micros::ZERO).then(|| Self {
            buckets: delay.0.div_ceil(TICK_INTERVAL.0),
            maxima: VecDeque::new(),
        })
    }

    /// Records the pod count desired at `now`, and returns the largest count in the window.
    ///
    /// If the clock goes backwards, the count is recorded in the newest bucket.
    pub(crate) fn record(&mut self, now: Micros, pods: u32) -> u32 {
        let newest = self.maxima.back().map_or(0, |&(bucket, _)| bucket);
        let bucket = (now.0 / TICK_INTERVAL.0).max(newest);
        while self
            .maxima
            .back()
            .is_some_and(|&(_, older_pods)| older_pods <= pods)
        {
            self.maxima.pop_back();
        }
        while let Some(&(oldest, _)) = self.maxima.front() {
            if bucket.saturating_sub(oldest) < self.buckets {
                break;
            }
            self.maxima.pop_front();
        }
        // If this bucket still has an entry, that entry's count is larger than `pods`, so keep it.
        if self.maxima.back().is_none_or(|&(last, _)| last != bucket) {
            self.maxima.push_back((bucket, pods));
        }
        self.maxima.front().map_or(pods, |&(_, largest)| largest)
    }

    /// Moves every stored time back by `step`.
    pub(super) fn set_back(&mut self, step: Micros) {
        let buckets = step.0.div_ceil(TICK_INTERVAL.0);
        for (bucket, _) in &mut self.maxima {
            *bucket = bucket.saturating_sub(buckets);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{DelayWindow, TICK_INTERVAL};
    use crate::Micros;

    #[test]
    fn a_zero_delay_creates_no_window() {
        assert_eq!(DelayWindow::new(Micros::ZERO), None);
    }

    #[test]
    fn a_count_expires_with_its_bucket() {
        let mut window = DelayWindow::new(Micros::from_secs(5)).expect("a delay");
        assert_eq!(window.record(Micros::from_secs(2), 9), 9);
        assert_eq!(
            window.record(Micros::from_secs(7), 3),
            9,
            "the window covers buckets 1 to 3"
        );
        assert_eq!(
            window.record(Micros::from_secs(8), 1),
            3,
            "bucket 1 expires when bucket 4 starts"
        );
    }

    #[test]
    fn a_bucket_keeps_its_largest_count() {
        let mut window = DelayWindow::new(TICK_INTERVAL).expect("a delay");
        assert_eq!(window.record(Micros::from_secs(4), 7), 7);
        assert_eq!(window.record(Micros::from_secs(5), 2), 7);
        assert_eq!(window.record(Micros::from_secs(6), 2), 2);
    }

    #[test]
    fn a_clock_that_goes_backwards_expires_no_count() {
        let mut window = DelayWindow::new(Micros::from_secs(4)).expect("a delay");
        window.record(Micros::from_secs(100), 5);
        assert_eq!(window.record(Micros::ZERO, 1), 5);
        assert_eq!(window.record(Micros::ZERO, 9), 9);
        assert_eq!(window.record(Micros::from_secs(102), 1), 9);
        assert_eq!(window.record(Micros::MAX, 1), 1);
    }
}
