//! Journal records that describe a running node: a whole journal, and the seal of a write.

use alloc::vec::Vec;

use super::super::Raft;
use super::super::effects::HardState;
use super::record::Record;

impl Raft {
    /// Encodes a compacted journal that omits the entries up to `index`, or up to the last snapshot if that is earlier.
    ///
    /// It includes every write requested so far. Replace the stored journal with it atomically.
    pub fn journal_after(&self, index: u64) -> Vec<u8> {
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
        // The snapshot follows the entries, because it would replace a log that lacks its position.
        Record::Snapshot(self.snapshot.as_ref().clone()).encode_into(&mut journal);
        self.seal().encode_into(&mut journal);
        journal
    }

    /// Returns a record to append to the on-disk journal that marks all writes requested so far as complete, so that
    /// recovery can tell corruption from a torn write. It repeats the hard state.
    ///
    /// [`Restored::replay`](crate::Restored::replay) cannot tell damage in the last write from
    /// an interrupted write, and discards it. To have such damage reported, take the seal together
    /// with the records of a write, and append it once they are durable. The seal needs no sync of
    /// its own, because no data is lost with it.
    pub fn seal(&self) -> Record {
        Record::HardState(HardState {
            term: self.term,
            vote: self.vote,
            commit_index: self.commit_index,
        })
    }
}
