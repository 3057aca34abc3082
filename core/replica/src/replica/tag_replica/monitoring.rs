//! The events and the metrics of a replica of tags.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_base::monitoring::{Event, Metric};

use super::TagReplica;

/// After this many sync rounds without a message, a member is down. That is ten seconds by default.
const TIMEOUT_ROUNDS: u64 = 50;

impl TagReplica {
    /// Returns the next event for the operator.
    pub fn take_event(&mut self) -> Option<Event> {
        self.monitor.take_event()
    }

    /// Returns the metrics. `now` is the time since the Unix epoch.
    pub fn metrics(&self, now: Micros) -> Vec<Metric> {
        let uptime = self.uptime.get();
        let measurements = (self.monitor).measure(&self.replica, uptime, now, self.log.bytes);
        measurements.metrics()
    }

    /// Follows the host's clock, and returns the uptime.
    pub(super) fn advance(&mut self, now: Micros) -> Micros {
        // A round comes after at most one and a half intervals, so a longer gap is a pause of the process.
        let longest_step = self.replica.config.sync_interval.times(2);
        let uptime = self.uptime.advance(now, longest_step);
        let lateness = now.since(self.replica.next_deadline());
        self.monitor.disk.excuse(uptime, lateness);
        uptime
    }

    pub(super) fn observe(&mut self) {
        let timeout = self.replica.config.sync_interval.times(TIMEOUT_ROUNDS);
        (self.monitor).observe(&self.replica, self.uptime.get(), timeout);
    }
}
