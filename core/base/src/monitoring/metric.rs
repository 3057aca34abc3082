//! Metrics, in the form that Prometheus uses. Drivers pass them to the client library of their language.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Write as _;

use crate::{Micros, NodeId};

/// The number of bounded buckets. Each bound is twice the one before.
const BUCKETS: usize = 16;
const FIRST_BOUND: u64 = 250;

/// One metric. If its name ends in `_seconds`, its values are microseconds, because the kernel has no floats.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Metric {
    /// The whole name. That of a counter ends in `_total`.
    pub name: &'static str,
    /// A description, without a full stop.
    pub help: &'static str,
    /// The values.
    pub samples: Samples,
}

/// The type and the values of a metric.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Samples {
    /// A value that only rises.
    Counter(u64),
    /// A value.
    Gauge(u64),
    /// A gauge with the label `peer`.
    Peers(Vec<(NodeId, u64)>),
    /// Durations.
    Histogram(Histogram),
}

/// Counts durations, in buckets from 250 µs to about eight seconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Histogram {
    /// The last bucket has no bound.
    counts: [u64; BUCKETS + 1],
    sum: Micros,
}

impl Histogram {
    /// Adds a duration.
    pub fn record(&mut self, duration: Micros) {
        let bucket = (0..BUCKETS).find(|at| duration.0 <= FIRST_BOUND << at);
        self.counts[bucket.unwrap_or(BUCKETS)] += 1;
        self.sum = self.sum + duration;
    }

    /// Returns the number of durations.
    pub fn count(&self) -> u64 {
        self.counts.iter().sum()
    }

    /// Returns their total.
    pub fn sum(&self) -> Micros {
        self.sum
    }

    /// Returns ascending bounds, each with the number of durations that were at most that long.
    pub fn buckets(&self) -> impl Iterator<Item = (Micros, u64)> {
        (0..BUCKETS).map(|at| (Micros(FIRST_BOUND << at), self.counts[..=at].iter().sum()))
    }
}

impl Metric {
    /// Describes a metric.
    pub fn new(name: &'static str, help: &'static str, samples: Samples) -> Self {
        Self {
            name,
            help,
            samples,
        }
    }

    /// Returns the number by which to divide its values.
    pub fn divisor(&self) -> u32 {
        if self.name.ends_with("_seconds") {
            1_000_000
        } else {
            1
        }
    }

    /// Returns a JSON array with `[name, help, divisor, type, numbers]` for each metric.
    ///
    /// The numbers of `peers` are pairs of an ID and a value. Those of a histogram are its sum, its count, and pairs of
    /// a bound and a count.
    pub fn to_json(metrics: &[Self]) -> String {
        let mut json = String::new();
        for metric in metrics {
            let mut numbers = Vec::new();
            let kind = match &metric.samples {
                Samples::Counter(value) => {
                    numbers.push(*value);
                    "counter"
                }
                Samples::Gauge(value) => {
                    numbers.push(*value);
                    "gauge"
                }
                Samples::Peers(values) => {
                    for (peer, value) in values {
                        numbers.extend_from_slice(&[peer.0, *value]);
                    }
                    "peers"
                }
                Samples::Histogram(histogram) => {
                    numbers.extend_from_slice(&[histogram.sum.0, histogram.count()]);
                    for (bound, count) in histogram.buckets() {
                        numbers.extend_from_slice(&[bound.0, count]);
                    }
                    "histogram"
                }
            };
            let (name, help, divisor) = (metric.name, metric.help, metric.divisor());
            json.push(if json.is_empty() { '[' } else { ',' });
            _ = write!(
                json,
                r#"["{name}","{help}",{divisor},"{kind}",{numbers:?}]"#
            );
        }
        json.push(']');
        json
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bucket_counts_every_duration_up_to_its_bound() {
        let durations = [0, 250, 251, 500, 8_192_000, 8_192_001].map(Micros);
        let mut histogram = Histogram::default();
        for duration in durations {
            histogram.record(duration);
        }
        for (bound, count) in histogram.buckets() {
            let expected = durations.iter().filter(|it| **it <= bound).count();
            assert_eq!(count, expected as u64, "{bound}");
        }
        assert_eq!((histogram.count(), histogram.sum().0), (6, 16_385_002));
    }
}
