//! Replaces the journal with one that starts at the latest snapshot, while appends continue.
//!
//! Committed entries never change, so they are copied to the new file in parts. Only the last part, with the
//! uncommitted entries and the hard state, takes the place of an append.

use alloc::vec::Vec;

use super::Node;
use super::storage::Purpose;
use crate::files::{File, Operation};
use crate::journal;

/// The usual size of a part. Encoding one delays the node's other work.
const PART_BYTES: u64 = 2 << 20;
/// A part is at least this many times what was appended during the last, so that the copy overtakes the log.
const LEAD: u64 = 4;

#[derive(Clone, Copy, Debug)]
pub(super) struct Rewrite {
    file: File,
    /// The index of the snapshot from which the file starts, and of its last entry.
    first: u64,
    last: u64,
    bytes: u64,
    /// The size of the old journal when the latest part was started.
    journal_bytes: u64,
    pub(super) is_writing: bool,
}

impl Node {
    /// Starts the next part. It runs before the appends of a turn, which would otherwise never leave a gap.
    pub(super) fn advance_rewrite(&mut self) {
        let storage = &mut self.storage;
        if storage.rewrite.is_none()
            || storage.is_writing
            || storage.copy.is_some_and(|it| it.is_writing)
        {
            return;
        }
        let first = self.raft.snapshot().position.index;
        let mut operations = Vec::new();
        // After another snapshot, the log may lack the entries that follow the copied ones.
        if let Some(outdated) = storage.copy.take_if(|it| it.first != first) {
            operations.push(Operation::Remove(outdated.file));
        }
        let mut copy = storage.copy.take().unwrap_or_else(|| Rewrite {
            file: storage.temporary_file(),
            first,
            last: first,
            bytes: 0,
            journal_bytes: storage.journal_bytes,
            is_writing: false,
        });
        let (file, end) = (copy.file, self.end_of_part(&copy));
        let mut bytes =
            journal::encode_part(&self.raft, copy.last, end.unwrap_or(self.raft.last_index()));
        if end.is_none() {
            journal::seal(&self.raft, &mut bytes);
        }
        copy.bytes += bytes.len() as u64;
        operations.push(if copy.last == first {
            Operation::Write { file, bytes }
        } else {
            Operation::Append { file, bytes }
        });
        if let Some(end) = end {
            (copy.last, copy.journal_bytes, copy.is_writing) =
                (end, self.storage.journal_bytes, true);
            self.storage.copy = Some(copy);
            operations.push(Operation::Sync(file));
            self.start_job(Purpose::JournalPart, operations);
        } else {
            operations.extend(self.commit_file(file, File::Journal));
            self.replace_journal(operations, copy.bytes);
        }
    }

    /// Returns the last index of the next part, unless that part has room for all committed entries.
    fn end_of_part(&self, copy: &Rewrite) -> Option<u64> {
        let appended = self.storage.journal_bytes - copy.journal_bytes;
        let usual = PART_BYTES.min(copy.bytes.max(self.options.snapshot_bytes / 8));
        let mut room = usual.max(LEAD * appended);
        for (index, entry) in self
            .raft
            .log()
            .range(copy.last + 1..self.raft.commit_index())
        {
            room = room.saturating_sub(entry.payload_bytes());
            if room == 0 {
                return Some(index);
            }
        }
        None
    }
}
