//! The encoding of a batch of consecutive entries.
//!
//! Each entry has a 16-byte *prefix hash*: the hash of the log up to and including that entry. The hash is often larger
//! than the entry's command. Each hash is computed from the previous one, so only the hash *before* the first entry is
//! encoded, and the decoder computes the rest. The receiver compares the encoded hash with its own log, which detects a
//! difference in any earlier entry.
//!
//! The decoder would compute hashes for corrupted entries just as readily. So the batch ends with the lower 64 bits of
//! the sender's last hash, which the decoder compares with its own result. This check is stronger than the 32-bit
//! checksum of the enclosing message or journal record.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::super::entry::{Entries, Entry, EntryKind};
use super::fields::{put_varints, read_hash, read_term_or_index};
use crate::codec::{DecodeError, Reader, Sink, put_bytes, put_varint};

/// A run of consecutive entries with the same term and kind.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Run {
    term: u64,
    kind: EntryKind,
    length: usize,
}

/// Writes a batch in this order:
///
/// 1. The hash before the first entry.
/// 2. The number of entries.
/// 3. The term, kind and length of each [`Run`].
/// 4. The payload of each entry.
/// 5. The lower half of the last entry's hash, unless the batch is empty.
pub(super) fn write_entries(entries: &Entries, out: &mut impl Sink) {
    out.put(&entries.previous_hash().to_le_bytes());
    put_varint(out, entries.len() as u64);
    let are_alike =
        |one: &Entry, next: &Entry| (one.term(), one.kind()) == (next.term(), next.kind());
    for run in entries.chunk_by(are_alike) {
        let kind = u64::from(run[0].kind().tag());
        put_varints(out, &[run[0].term(), kind, run.len() as u64]);
    }
    for entry in entries.iter() {
        put_bytes(out, entry.payload());
    }
    if let Some(last) = entries.last() {
        out.put(&half_hash(last));
    }
}

/// Reads a batch, and rejects it if it has more than `max_entries` entries.
pub(super) fn read_entries(
    reader: &mut Reader<'_>,
    max_entries: usize,
) -> Result<Entries, DecodeError> {
    let previous_hash = read_hash(reader)?;
    let offset = reader.offset();
    let count = reader.count(1)?;
    if count > max_entries {
        return Err(Reader::bad_value(offset, "a valid entry count"));
    }
    let runs = read_runs(reader, count)?;
    let mut entries = Vec::with_capacity(count);
    let mut hash = previous_hash;
    for Run { term, kind, length } in runs {
        for _ in 0..length {
            let entry = Entry::new(hash, term, kind, Arc::from(reader.bytes()?));
            hash = entry.prefix_hash();
            entries.push(entry);
        }
    }
    let offset = reader.offset();
    if let Some(last) = entries.last()
        && reader.take(HALF_HASH_BYTES)? != half_hash(last)
    {
        return Err(Reader::bad_value(offset, "the last entry's hash"));
    }
    Ok(Entries::trusted(previous_hash, entries))
}

/// Skips an encoded batch. Checks the batch's structure, but not its hashes.
pub(super) fn skip_entries(reader: &mut Reader<'_>) -> Result<(), DecodeError> {
    read_hash(reader)?;
    let count = reader.count(1)?;
    read_runs(reader, count)?;
    for _ in 0..count {
        reader.bytes()?;
    }
    if count > 0 {
        reader.take(HALF_HASH_BYTES)?;
    }
    Ok(())
}

const HALF_HASH_BYTES: usize = 8;

/// Returns the lower half of the prefix hash of `last`.
fn half_hash(last: &Entry) -> [u8; HALF_HASH_BYTES] {
    let [half_hash @ .., _, _, _, _, _, _, _, _] = last.prefix_hash().to_le_bytes();
    half_hash
}

/// Reads runs that cover exactly `count` entries. Adjacent runs must differ in term or kind.
fn read_runs(reader: &mut Reader<'_>, count: usize) -> Result<Vec<Run>, DecodeError> {
    let mut runs: Vec<Run> = Vec::new();
    let mut left = count;
    while left > 0 {
        let offset = reader.offset();
        let term = read_term_or_index(reader)?;
        let kind = read_kind(reader)?;
        let length = reader.varint()?;
        let length = usize::try_from(length)
            .ok()
            .filter(|length| (1..=left).contains(length));
        let differs_from_previous = runs
            .last()
            .is_none_or(|last| (last.term, last.kind) != (term, kind));
        let Some(length) = length.filter(|_| differs_from_previous) else {
            return Err(Reader::bad_value(offset, "a valid entry run"));
        };
        runs.push(Run { term, kind, length });
        left -= length;
    }
    Ok(runs)
}

/// Reads the tag of an entry's kind.
pub(super) fn read_kind(reader: &mut Reader<'_>) -> Result<EntryKind, DecodeError> {
    let offset = reader.offset();
    EntryKind::from_tag(reader.byte()?).ok_or(Reader::bad_value(offset, "an entry type"))
}
