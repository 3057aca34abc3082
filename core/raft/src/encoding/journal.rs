//! Rebuilds a node's stored state from its journal, one record at a time.
//!
//! A log position ([`Boundary`]) is an index with its term and the hash of the log up to that index. The field
//! `Restored::boundary` is the position just before the first entry that has not been compacted.

use super::super::effects::Restored;
use super::super::log::Boundary;
use super::record::Record;

/// An error for a journal record that does not follow from the earlier records, which means that data was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("index {index} does not fit the log (after {boundary_index}, up to {last_index})")]
pub struct OutOfPlace {
    /// The log index that the record refers to.
    pub index: u64,
    /// The index just before the first log entry.
    pub boundary_index: u64,
    /// The index of the last log entry.
    pub last_index: u64,
}

impl Restored {
    /// Updates the restored state with one journal record.
    ///
    /// To read a whole journal, use [`Restored::replay`], which also distinguishes an interrupted last write from
    /// damage.
    ///
    /// # Errors
    ///
    /// If the record's index or hash does not match the log so far. The state is then unchanged.
    pub fn apply(&mut self, record: Record) -> Result<(), OutOfPlace> {
        match record {
            Record::Snapshot(snapshot) => {
                // A snapshot whose position is not in the log replaces the whole log.
                if self.position(snapshot.position.index) != Some(snapshot.position) {
                    self.entries.clear();
                    self.boundary = snapshot.position;
                    self.applied_index = snapshot.position.index;
                }
                self.snapshot = snapshot;
            }
            Record::Truncation { from } => {
                let kept = from.checked_sub(1).ok_or_else(|| self.out_of_place(from))?;
                let kept = self
                    .entries_through(kept)
                    .ok_or_else(|| self.out_of_place(from))?;
                self.entries.truncate(kept);
            }
            Record::Entries {
                first_index,
                entries,
            } => {
                let last = self.position(self.last_index()).unwrap_or_default();
                if first_index != last.index + 1 || entries.previous_hash() != last.prefix_hash {
                    return Err(self.out_of_place(first_index));
                }
                self.entries.extend_from_slice(&entries);
            }
            Record::HardState(hard_state) => self.hard_state = hard_state,
            Record::Compaction(boundary) => {
                // A journal that was rewritten to drop old entries starts with a compaction record. The log is still
                // empty then, so it cannot contain the record's position.
                let starts_rewritten_journal =
                    self.entries.is_empty() && boundary.index > self.boundary.index;
                if self.position(boundary.index) != Some(boundary) && !starts_rewritten_journal {
                    return Err(self.out_of_place(boundary.index));
                }
                let dropped = self.entries_through(boundary.index).unwrap_or_default();
                self.entries.drain(..dropped);
                self.boundary = boundary;
            }
        }
        Ok(())
    }

    fn last_index(&self) -> u64 {
        self.boundary.index + self.entries.len() as u64
    }

    /// Returns the number of entries up to and including `index`, or `None` if `index` is before the boundary or past
    /// the end of the log.
    fn entries_through(&self, index: u64) -> Option<usize> {
        let count = usize::try_from(index.checked_sub(self.boundary.index)?).ok()?;
        (count <= self.entries.len()).then_some(count)
    }

    /// Returns the log position at `index`, or `None` if `index` is before the boundary or past the end of the log.
    pub(super) fn position(&self, index: u64) -> Option<Boundary> {
        let Some(last) = self.entries_through(index)?.checked_sub(1) else {
            return Some(self.boundary);
        };
        let entry = &self.entries[last];
        Some(Boundary {
            index,
            term: entry.term(),
            prefix_hash: entry.prefix_hash(),
        })
    }

    fn out_of_place(&self, index: u64) -> OutOfPlace {
        OutOfPlace {
            index,
            boundary_index: self.boundary.index,
            last_index: self.last_index(),
        }
    }
}
