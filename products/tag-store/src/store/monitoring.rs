//! The events and the metrics of a tag store, for its host.

use quorate_base::Micros;
use quorate_base::monitoring::Event;
use quorate_replica::internal::replica::Measurements;

use super::TagStore;

#[doc(hidden)]
impl TagStore {
    /// Returns the next event for the operator. After each commit, call it until it returns `None`.
    pub fn take_event(&mut self) -> Option<Event> {
        self.monitor.take_event()
    }

    /// Records how long a write to the log took in the last commit. The store has no clock with which to time it.
    pub fn record_write(&mut self, duration: Micros) {
        self.monitor.disk.start(self.uptime);
        self.monitor.finish_write(self.uptime + duration);
    }

    /// Collects the figures of the metrics, as of the last commit.
    pub fn measure(&self, log_bytes: u64) -> Measurements {
        let unix_time = self.committed_at.unwrap_or_default();
        (self.monitor).measure(&self.replica, self.uptime, unix_time, log_bytes)
    }

    pub(super) fn observe(&mut self) {
        for (&node, peer) in &self.peers {
            let heard_at = self.uptime - peer.silence(self.uptime);
            self.monitor.hear(&self.replica, node, heard_at);
        }
        (self.monitor).observe(&self.replica, self.uptime, self.config.peer_timeout);
    }
}
