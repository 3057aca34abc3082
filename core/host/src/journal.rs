//! Encodes a whole journal, for a node's directory or for a backup.

use alloc::vec::Vec;

use quorate_raft::{Entries, Raft, Record};

/// Damage costs a restore its whole record and all later ones. So a record has at most this many entries, and at most
/// the remaining ones divided by `RECORD_SHARE`.
const RECORD_ENTRIES: u64 = 64;
const RECORD_SHARE: u64 = 8;

/// Encodes the latest snapshot's position, the entries from there to `last_index`, and the hard state.
pub(crate) fn encode(raft: &Raft, last_index: u64) -> Vec<u8> {
    let mut journal = encode_part(raft, raft.snapshot().position.index, last_index);
    seal(raft, &mut journal);
    journal
}

/// Encodes the entries after `index`. The part that follows the latest snapshot starts with its position.
pub(crate) fn encode_part(raft: &Raft, mut index: u64, last_index: u64) -> Vec<u8> {
    let mut journal = Vec::new();
    if index == raft.snapshot().position.index {
        Record::Snapshot(raft.snapshot().as_ref().clone()).encode_into(&mut journal);
    }
    let position = raft.log().position(index);
    let mut hash = position
        .expect("the log continues from its snapshot")
        .prefix_hash;
    while index < last_index {
        let first_index = index + 1;
        index += ((last_index - index) / RECORD_SHARE).clamp(1, RECORD_ENTRIES);
        let range = raft.log().range(first_index..index + 1);
        let copies: Vec<_> = range.map(|(_, entry)| entry.clone()).collect();
        let entries = Entries::new(hash, copies).expect("a log is a chain of hashes");
        hash = entries[entries.len() - 1].prefix_hash();
        Record::Entries {
            first_index,
            entries,
        }
        .encode_into(&mut journal);
    }
    journal
}

/// Ends a journal with the hard state.
pub(crate) fn seal(raft: &Raft, journal: &mut Vec<u8>) {
    // Before a single hard state, damaged entries would pass for a write that a crash interrupted.
    journal.extend(raft.seal().encode().repeat(2));
}
