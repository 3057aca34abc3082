//! Builds journal records from the state of a running node. The journal is the node's write-ahead log.
//!
//! - [`Raft::journal_after`] encodes a complete new journal, which replaces the stored one.
//! - [`Raft::seal`] returns a record that marks the preceding write as complete.

use alloc::vec::Vec;

use super::super::Raft;
use super::super::effects::HardState;
use super::record::Record;

impl Raft {
    /// Encodes a new journal that omits the entries up to `index`. Entries after the last snapshot are always kept.
    ///
    /// The new journal includes every write that this node has requested so far. Replace the stored journal with the
    /// new one atomically.
    pub fn journal_after(&self, index: u64) -> Vec<u8> {
        // `boundary` is the position of the last omitted entry. If the log is already compacted beyond `index`, the new
        // journal starts where the log starts.
        let start = self.log.position(index.min(self.snapshot.position.index));
        let boundary = start.unwrap_or(self.log.boundary());
        let mut journal = Vec::new();
        if boundary.index > 0 {
            Record::Compaction(boundary).encode_into(&mut journal);
        }
        if boundary.index < self.log.last_index() {
            let first_index = boundary.index + 1;
            let entries = self.log.batch(first_index..self.log.last_index() + 1);
            Record::Entries {
                first_index,
                entries,
            }
            .encode_into(&mut journal);
        }
        // The snapshot record must come after the entries. On replay, a snapshot record resets the log unless the log
        // already contains the snapshot's last entry.
        Record::Snapshot(self.snapshot.as_ref().clone()).encode_into(&mut journal);
        self.seal().encode_into(&mut journal);
        journal
    }

    /// Returns a *seal*: a journal record that marks all writes requested so far as complete. The seal is a copy of the
    /// current hard state (term, vote and commit index).
    ///
    /// Without a seal, [`Restored::replay`](crate::Restored::replay) mistakes a damaged last write for one that a crash
    /// interrupted, and discards that write. With a seal, `replay` reports the damage. To seal a write:
    ///
    /// 1. When a step requests the write, call this function before the next step.
    /// 2. Append the records of the write to the journal, and sync the journal.
    /// 3. Append the seal. No further sync is needed, because losing the seal loses no data.
    pub fn seal(&self) -> Record {
        Record::HardState(HardState {
            term: self.term,
            vote: self.vote,
            commit_index: self.commit_index,
        })
    }
}
