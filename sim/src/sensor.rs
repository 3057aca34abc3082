//! A metric as a monitoring system shows it: late, and averaged over a window.

use std::collections::VecDeque;

use quorate_base::Micros;

use crate::scenario::ServiceSpec;

/// The recent values of one metric, with one for each second.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Sensor {
    /// The newest value comes first.
    values: VecDeque<u64>,
}

impl Sensor {
    /// Records the value of the second that has just ended.
    pub(crate) fn record(&mut self, spec: &ServiceSpec, value: u64) {
        self.values.truncate(delay(spec) + window(spec) - 1);
        self.values.push_front(value);
    }

    /// Returns whether the first value has passed the delay.
    pub(crate) fn has_arrived(&self, spec: &ServiceSpec) -> bool {
        delay(spec) == 0 || self.values.len() > delay(spec)
    }

    /// Returns the newest value that has passed the delay, or the first value if none has.
    pub(crate) fn latest(&self, spec: &ServiceSpec) -> u64 {
        self.arrived(spec).next().copied().unwrap_or(0)
    }

    /// Returns the mean of the window that ends with the [latest](Self::latest) value. The mean of a young metric
    /// covers its age.
    pub(crate) fn mean(&self, spec: &ServiceSpec) -> u64 {
        let values = self.arrived(spec);
        let count = values.len().max(1) as u64;
        values.fold(0, |sum: u64, value| sum.saturating_add(*value)) / count
    }

    fn arrived(&self, spec: &ServiceSpec) -> impl ExactSizeIterator<Item = &u64> {
        let oldest = self.values.len().saturating_sub(1);
        self.values.range(delay(spec).min(oldest)..)
    }
}

fn delay(spec: &ServiceSpec) -> usize {
    whole_seconds(spec.metrics_delay)
}

fn window(spec: &ServiceSpec) -> usize {
    whole_seconds(spec.metrics_window).max(1)
}

fn whole_seconds(time: Micros) -> usize {
    usize::try_from(time.0.div_ceil(1_000_000)).expect("a checked scenario limits it to minutes")
}
