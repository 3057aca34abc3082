//! The measurements that need a clock. The host counts the rest, in its status.

use std::time::Duration;

/// A histogram of durations, in the form that Prometheus uses.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Histogram {
    /// The number of measurements.
    pub count: u64,
    /// Their total.
    pub sum: Duration,
    /// Ascending bounds, each with the number of measurements that were at most that long.
    pub buckets: Vec<(Duration, u64)>,
}

impl Histogram {
    pub(crate) fn new() -> Self {
        let bounds = (0..16).map(|doublings| Duration::from_micros(250 << doublings));
        Self {
            count: 0,
            sum: Duration::ZERO,
            buckets: bounds.map(|bound| (bound, 0)).collect(),
        }
    }

    pub(crate) fn record(&mut self, time: Duration) {
        self.count += 1;
        self.sum += time;
        for (bound, count) in &mut self.buckets {
            *count += u64::from(time <= *bound);
        }
    }
}
