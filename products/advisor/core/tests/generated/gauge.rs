//! One time series on its way through a metrics pipeline.

use std::collections::VecDeque;

use super::platform::Pipeline;

/// More ticks than the longest window has.
const HISTORY: usize = 32;

/// A value that a scrape has read.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Reading {
    /// The tick at whose end it was read.
    pub(crate) tick: u32,
    pub(crate) value: f64,
    /// The share of the nodes whose sample got lost.
    pub(crate) lost: f64,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Gauge {
    /// The sum of all values up to each recent tick.
    totals: [f64; HISTORY],
    age: u32,
    in_flight: VecDeque<Reading>,
    pub(crate) visible: Option<Reading>,
}

impl Gauge {
    pub(crate) const fn age(&self) -> u32 {
        self.age
    }

    /// Records the value of the next tick.
    pub(crate) fn record(&mut self, value: f64) {
        let total = self.total(self.age) + value;
        self.age += 1;
        self.totals[self.age as usize % HISTORY] = total;
    }

    /// Returns the sum of the values in the last `window` ticks.
    pub(crate) fn sum(&self, window: u32) -> f64 {
        (self.total(self.age) - self.total(self.age.saturating_sub(window))).max(0.0)
    }

    pub(crate) fn send(&mut self, reading: Reading) {
        self.in_flight.push_back(reading);
    }

    /// Shows the readings whose delay has passed at the end of `tick`.
    pub(crate) fn deliver(&mut self, pipeline: Pipeline, tick: u32) {
        let has_arrived = |reading: &mut Reading| reading.tick + pipeline.delay <= tick;
        while let Some(reading) = self.in_flight.pop_front_if(has_arrived) {
            self.visible = Some(reading);
        }
    }

    fn total(&self, age: u32) -> f64 {
        self.totals[age as usize % HISTORY]
    }
}
