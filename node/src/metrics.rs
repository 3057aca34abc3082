//! The histogram of a node's syncs, for programs that export their metrics themselves.

use std::time::Duration;

use quorate_base::{Micros, monitoring};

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
    pub(crate) fn of(counted: &monitoring::Histogram) -> Self {
        let duration = |it: Micros| Duration::from_micros(it.0);
        let buckets = counted.buckets();
        Self {
            count: counted.count(),
            sum: duration(counted.sum()),
            buckets: buckets.map(|it| (duration(it.0), it.1)).collect(),
        }
    }
}
