//! Replays a journal, and distinguishes a torn last write from damage.
//!
//! It is not safe to stop at the first unreadable record. That record could be from a newer version, or be damaged in
//! the middle of the journal. Discarding everything after it could make the node forget a vote. So replay first scans
//! the rest of the journal. An unreadable record counts as torn (interrupted by a crash) only if no later write follows
//! it. Otherwise replay fails.
//!
//! A valid record after the unreadable one does not always belong to a later write. One write consists of several
//! records, and a disk may persist them in any order. Every write ends with a hard state record (term, vote and commit
//! index). So the end of the journal also counts as one torn write if it has this form:
//!
//! 1. One unreadable record that holds entries or a truncation.
//! 2. Any number of valid entries records.
//! 3. At most one valid hard state record.
//!
//! On disk, a record consists of a header, a length field, a body and a checksum of `TRAILER` bytes. The first byte of
//! the body is a tag that gives the record's type.

use super::super::effects::Restored;
use super::fields::{read_hash, read_term_or_index};
use super::journal::OutOfPlace;
use super::record::{COMPACTION, ENTRIES, Record, SNAPSHOT, TRUNCATION};
use crate::codec::{Count, DecodeError, Reader, TRAILER, put_varint};

/// An error from [`Restored::replay`]: the position of an unusable journal record, and its problem.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the record at byte {byte} of the journal {problem}")]
#[non_exhaustive]
pub struct JournalError {
    /// The byte offset of the record in the journal.
    pub byte: usize,
    /// The reason why the record cannot be replayed.
    pub problem: JournalProblem,
}

/// The reason why a journal record cannot be replayed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum JournalProblem {
    /// The record was written by a newer version of this crate.
    #[error(
        "has format version {found}, but this release reads up to version {newest}: use the \
         release that wrote it"
    )]
    NewerVersion {
        /// The format version of the record.
        found: u8,
        /// The newest format version that this release can read.
        newest: u8,
    },
    /// The record cannot be decoded, and is not part of an interrupted last write.
    #[error(
        "is damaged ({0}): repair the file, or remove this node from its group, and add one \
         with a new ID"
    )]
    Damaged(DecodeError),
    /// The record does not follow from the earlier records.
    #[error("is out of sequence: {0}")]
    OutOfPlace(OutOfPlace),
}

/// The end of an unreadable record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RecordEnd {
    /// The record extends past the end of the journal.
    PastJournal,
    /// The record ends at this byte offset.
    At(usize),
    /// The end cannot be determined.
    Unknown,
}

/// The size of the frame header, which precedes a record's length.
const HEADER_BYTES: usize = 4;
/// The maximum body size of a hard state: a tag, a term and an index below 2^61, and a vote.
const MAX_HARD_STATE_BYTES: usize = 30;
/// The maximum body size of a truncation with an index below 2^14. A body this short cannot be a hard state.
const SHORT_TRUNCATION_BYTES: usize = 3;

impl Restored {
    /// Reads a journal of [`Record`]s and returns the stored state and the number of valid bytes.
    ///
    /// Any further bytes belong to a write that a crash interrupted. Truncate them before you append.
    ///
    /// ```
    /// # mod quorate { pub use quorate_base::*; pub use quorate_raft as raft; }
    /// # use quorate::raft::{HardState, JournalError, Record, Restored};
    /// # fn main() -> Result<(), JournalError> {
    /// # let mut journal = Vec::new();
    /// # let hard_state = HardState { term: 7, ..HardState::default() };
    /// # Record::HardState(hard_state).encode_into(&mut journal);
    /// # journal.extend_from_slice(b"QR...");
    /// let (restored, valid_bytes) = Restored::replay(&journal)?;
    /// journal.truncate(valid_bytes);
    /// # assert_eq!(restored.hard_state, hard_state);
    /// # Ok(())
    /// # }
    /// ```
    ///
    /// # Errors
    ///
    /// If a record comes from a newer release, is damaged, or is out of sequence. Leave the journal
    /// unchanged and do not start the node: it could vote twice or lack entries that it acknowledged.
    pub fn replay(journal: &[u8]) -> Result<(Self, usize), JournalError> {
        let (mut restored, mut byte) = (Self::default(), 0);
        while byte < journal.len() {
            let problem = match Record::decode_first(&journal[byte..]) {
                Ok((record, length)) => match restored.apply(record) {
                    Ok(()) => {
                        byte += length;
                        continue;
                    }
                    Err(error) => JournalProblem::OutOfPlace(error),
                },
                Err(DecodeError::UnknownVersion { found, newest }) if found > newest => {
                    JournalProblem::NewerVersion { found, newest }
                }
                Err(error) if is_torn(journal, byte, &restored, error) => break,
                Err(error) => JournalProblem::Damaged(error),
            };
            return Err(JournalError { byte, problem });
        }
        Ok((restored, byte))
    }
}

/// Returns whether the journal from `offset` to its end is one torn write. The record at `offset` failed to decode with
/// `error`.
fn is_torn(journal: &[u8], offset: usize, restored: &Restored, error: DecodeError) -> bool {
    let is_foreign = matches!(
        error,
        DecodeError::NotAFrame | DecodeError::WrongKind { .. }
    );
    if offset == 0 && is_foreign && journal.iter().take(HEADER_BYTES).any(|byte| *byte != 0) {
        // The file does not start like a journal. It is probably some other file, and must not be truncated.
        return false;
    }
    if matches!(
        error,
        DecodeError::BadValue { .. } | DecodeError::TrailingBytes { .. }
    ) {
        // These errors occur only after the checksum has matched, so the record was written completely.
        return false;
    }
    let from = match find_end(journal, offset, restored) {
        RecordEnd::PastJournal => return true,
        RecordEnd::At(end) => end,
        RecordEnd::Unknown => offset + 1,
    };
    // The write is torn if no record follows, or if the records that follow belong to the same write.
    let mut later = record_offsets(journal, from).peekable();
    later.peek().is_none()
        || later.any(|next| {
            is_entries_or_truncation(&journal[offset..next]) && is_rest_of_last_write(journal, next)
        })
}

/// Finds the end of the unreadable record at `offset`, from its length field or by parsing its body. If the length
/// field is damaged, the body still gives the end, and vice versa.
///
/// The end matters because a payload may contain bytes that look like a record. Those bytes must not be mistaken for a
/// later write.
fn find_end(journal: &[u8], offset: usize, restored: &Restored) -> RecordEnd {
    let bytes = &journal[offset..];
    let (declared, parsed) = (declared_end(bytes), parsed_end(bytes));
    // A candidate end is plausible if both of these hold:
    //
    // - The journal ends there, or another record starts there.
    // - No valid record ends there. A record inside a payload would end before the outer record's checksum. So a valid
    //   record that ends exactly there is a real later record, and the candidate end is too far.
    let is_plausible = |end: &usize| {
        let is_followed = *end == bytes.len() || bytes.get(*end..).is_some_and(is_record);
        is_followed && !record_offsets(bytes, 1).any(|inner| ends_at(bytes, inner, *end))
    };
    if let Some(end) = parsed
        .filter(is_plausible)
        .or(declared.filter(is_plausible))
    {
        return RecordEnd::At(offset + end);
    }
    match declared {
        // Trust a length that points past the journal only if the record's first fields fit the log.
        Some(end) if end > bytes.len() && continues_log(bytes, restored) => RecordEnd::PastJournal,
        Some(end) if end <= bytes.len() && declared == parsed => RecordEnd::At(offset + end),
        _ => RecordEnd::Unknown,
    }
}

/// Returns whether a valid record starts at `offset` and ends at `end`.
fn ends_at(bytes: &[u8], offset: usize, end: usize) -> bool {
    let length = Record::decode_first(&bytes[offset..]).map(|(_, length)| length);
    length.is_ok_and(|length| offset + length == end)
}

/// Returns the end of a record according to its length field.
fn declared_end(bytes: &[u8]) -> Option<usize> {
    let mut reader = after_header(bytes)?;
    let length = usize::try_from(reader.varint().ok()?).ok()?;
    length.checked_add(reader.offset() + TRAILER)
}

/// Returns the end of a record found by parsing its body, ignoring its length field and checksum.
fn parsed_end(bytes: &[u8]) -> Option<usize> {
    let mut reader = after_header(bytes)?;
    reader.varint().ok()?;
    let tag = reader.byte().ok()?;
    Record::skip(tag, &mut reader).ok()?;
    Some(reader.offset() + TRAILER)
}

/// Returns whether `bytes` starts like an entries record whose first index and previous hash match the restored log.
fn continues_log(bytes: &[u8], restored: &Restored) -> bool {
    let matches_log = || {
        let mut reader = after_header(bytes)?;
        reader.varint().ok()?;
        reader.byte().ok()?;
        let first_index = read_term_or_index(&mut reader).ok()?;
        let hash = read_hash(&mut reader).ok()?;
        let position = restored.position(first_index.checked_sub(1)?)?;
        Some(position.prefix_hash == hash)
    };
    matches_log().unwrap_or(false)
}

/// Returns a reader that starts after the frame header.
fn after_header(bytes: &[u8]) -> Option<Reader<'_>> {
    let mut reader = Reader::new(bytes);
    reader.take(HEADER_BYTES).ok()?;
    Some(reader)
}

/// Returns whether `bytes` starts with a valid record, or with the header of a record of a newer version.
fn is_record(bytes: &[u8]) -> bool {
    match Record::decode_first(bytes) {
        Ok(_) => true,
        Err(DecodeError::UnknownVersion { found, newest }) => found > newest,
        Err(_) => false,
    }
}

/// Returns the offsets from `from` on at which a record starts, including records inside the payload of another.
fn record_offsets(journal: &[u8], from: usize) -> impl Iterator<Item = usize> {
    (from..journal.len()).filter(|offset| is_record(&journal[*offset..]))
}

/// Returns whether `record` is one damaged entries or truncation record. Only a hard state ends a write, so the hard
/// state after such a record belongs to the same write.
///
/// The damage may be in any part of the record, including its tag:
///
/// - If the length field is damaged, the body must decode as entries or a truncation.
/// - If the length field is intact, the type is inferred from the size, structure and tag of the body.
fn is_entries_or_truncation(record: &[u8]) -> bool {
    let Some(body) = body(record) else {
        return false;
    };
    if declared_end(record) != Some(record.len()) {
        let mut reader = Reader::new(body);
        let read = Record::read(&mut reader).and_then(|read| reader.finish().map(|()| read));
        return matches!(read, Ok(Record::Entries { .. } | Record::Truncation { .. }));
    }
    let parses_as = |tag| {
        let mut reader = Reader::new(body);
        let rest = reader.byte().and_then(|_| Record::skip(tag, &mut reader));
        rest.and_then(|()| reader.finish()).is_ok()
    };
    let has_tag = |tag| body.first() == Some(&tag);
    // A short body could be a damaged hard state. Accept it only if it is too short for that, or is a valid truncation.
    if body.len() <= MAX_HARD_STATE_BYTES {
        let is_truncation = has_tag(TRUNCATION) && parses_as(TRUNCATION);
        return body.len() <= SHORT_TRUNCATION_BYTES || is_truncation;
    }
    // Accept a body with the structure of entries, whatever its tag. Trust the tag alone only if the body does not have
    // the structure of another long record.
    parses_as(ENTRIES) || (has_tag(ENTRIES) && !parses_as(SNAPSHOT) && !parses_as(COMPACTION))
}

/// Returns the bytes between the length field and the checksum, assuming that `record` is exactly one record.
fn body(record: &[u8]) -> Option<&[u8]> {
    let rest = record.len().checked_sub(HEADER_BYTES + TRAILER)?;
    // The length field is a varint, and may be damaged. Find the width that it needs to encode the length of the
    // remaining bytes.
    let width = (1..=rest).find(|width| {
        let mut length = Count::default();
        put_varint(&mut length, (rest - width) as u64);
        length.0 == *width
    })?;
    record.get(HEADER_BYTES + width..record.len() - TRAILER)
}

/// Returns whether the journal from `offset` on holds only the rest of one write: any entries, then at most one hard
/// state, and no further record.
fn is_rest_of_last_write(journal: &[u8], mut offset: usize) -> bool {
    while let Ok((record, length)) = Record::decode_first(&journal[offset..]) {
        offset += length;
        match record {
            Record::Entries { .. } => {}
            Record::HardState(_) => break,
            _ => return false,
        }
    }
    record_offsets(journal, offset).next().is_none()
}
