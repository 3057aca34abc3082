//! Slows commands down while the log grows faster than `max_log_bytes` for each snapshot.
//!
//! Each node counts the entries of the whole group, and delays its own callers before their commands enter the log.
//! Delaying committed entries instead would save no memory, and would leave the outcome of a timeout unknown.

use quorate_base::Micros;

use super::Node;
use crate::error::Warning;
use crate::events::Output;

/// Without this limit, the callers of a node with fast snapshots could starve those of the others.
const LONGEST_PAUSE: Micros = Micros::from_secs(2);
/// A burst of `max_log_bytes` divided by this is never delayed.
const BURST_SHARE: u64 = 8;

#[derive(Clone, Debug, Default)]
pub(super) struct Throttle {
    /// When the latest snapshot started, and how long the last complete one took.
    pub(super) snapshot_started: Micros,
    pub(super) snapshot_time: Micros,
    /// The growth of the log that earlier pauses have accounted for.
    pub(super) paid_bytes: u64,
    /// The end of the pause in progress.
    pub(super) until: Option<Micros>,
    warns_after: Micros,
}

impl Node {
    /// Ends a pause that is over. The commands that have waited must be released before the next one starts.
    pub(super) fn end_pause(&mut self) {
        let is_saving = self.snapshots.saving.is_some();
        self.throttle
            .until
            .take_if(|until| *until <= self.now || !is_saving);
    }

    /// Starts a pause if the log is on course to pass its limit before the snapshot ends.
    pub(super) fn start_pause(&mut self) {
        let throttle = &mut self.throttle;
        if self.snapshots.saving.is_none() || throttle.until.is_some() {
            return;
        }
        let (growth, limit) = (self.snapshots.growth, self.options.max_log_bytes.max(1));
        let unpaid = growth.saturating_sub(core::mem::replace(&mut throttle.paid_bytes, growth));
        let elapsed = self.now.since(throttle.snapshot_started);
        let expected = throttle.snapshot_time.max(elapsed);
        let time_for = |bytes| Micros(expected.times(bytes).0 / limit);
        if unpaid == 0 || growth <= limit / BURST_SHARE || time_for(growth) <= elapsed {
            return;
        }
        throttle.until = Some(self.now + time_for(unpaid).clamp(Micros(1), LONGEST_PAUSE));
        self.warn_of_snapshot(Warning::Throttled);
    }

    /// Warns at most once a minute.
    pub(super) fn warn_of_snapshot(&mut self, warning: Warning) {
        if self.throttle.warns_after <= self.now {
            self.throttle.warns_after = self.now + Micros::from_secs(60);
            self.outputs.push_back(Output::Warning(warning));
        }
    }
}
