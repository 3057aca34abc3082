//! Reads the logs, replica IDs and documents of earlier releases.

pub(super) mod log_1;

use quorate_crdt::Dot;

use super::SyncedDoc;

/// The incarnation of an alias has this bit, then the counter of the last event, and then the real incarnation.
const ALIAS: u64 = 1 << 52;
const INCARNATIONS: u64 = 1 << 28;

impl SyncedDoc {
    /// Corrects the stored contents that were just loaded. The caller ends the step, which publishes the corrections.
    pub(super) fn migrate(&mut self) {
        // Compaction keeps its step open, and must not add events that no session has.
        if !self.is_in_step {
            self.doc.correct_revivals();
        }
    }
}

/// Returns the last dot of a replica ID that was handed over. Releases 0.3.0 to 0.7.0 store and send an alias in its
/// place if the ID has labelled events.
pub(super) fn resolve_alias(mut last: Dot) -> Dot {
    if last.counter == 0 && last.replica.incarnation / ALIAS == 1 {
        last.counter = last.replica.incarnation % ALIAS / INCARNATIONS;
        last.replica.incarnation %= INCARNATIONS;
    }
    last
}
