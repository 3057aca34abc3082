//! A whole journal, and what of its end a crash has cut off.
//!
//! A loop that reads records until one cannot be read takes everything that it does not understand for the
//! torn end of the last write: a record of a newer version, or one that the disk has damaged in the middle,
//! would make a journal end there, and a node would forget its vote. So before anything is given up, the rest
//! of the journal is looked through. What no later write follows may be torn; anything else is an error.
//!
//! A disk may take the parts of one write in any order, so a whole record may come behind a torn one. Every
//! write ends with a hard state, and only entries and truncations come before it: a damaged record of that
//! kind, a hard state and nothing more are the rest of one write.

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

/// Where a record that cannot be read ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Extent {
    /// Behind the end of the journal.
    PastEnd,
    /// At this byte.
    EndsAt(usize),
    /// It does not say.
    Unknown,
}

/// The bytes before the length of a record: the head of its frame.
const HEADER_BYTES: usize = 4;
/// No hard state has a longer body: a tag, a term and an index below 2^61, a vote.
const LONGEST_HARD_STATE: usize = 30;
/// No truncation whose index is below 2^14 has a longer body, and no hard state has a shorter one.
const SHORT_TRUNCATION: usize = 3;

impl Restored {
    /// Reads a journal of [`Record`]s and returns the stored state and the number of valid bytes.
    ///
    /// Any further bytes belong to a write that a crash interrupted. Truncate them before you append.
    ///
    /// ```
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

/// Whether the record at `at`, which cannot be read for this reason, and all after it are what a crash has left
/// of the last write.
fn is_torn(journal: &[u8], offset: usize, restored: &Restored, error: DecodeError) -> bool {
    let is_foreign = matches!(
        error,
        DecodeError::NotAFrame | DecodeError::WrongKind { .. }
    );
    if offset == 0 && is_foreign && journal.iter().take(HEADER_BYTES).any(|byte| *byte != 0) {
        // It does not begin like a journal: that is another file, and none of it is to be dropped.
        return false;
    }
    if matches!(
        error,
        DecodeError::BadValue { .. } | DecodeError::TrailingBytes { .. }
    ) {
        // Its checksum fits, so it is whole.
        return false;
    }
    let from = match extent(journal, offset, restored) {
        Extent::PastEnd => return true,
        Extent::EndsAt(end) => end,
        Extent::Unknown => offset + 1,
    };
    let mut later = record_offsets(journal, from).peekable();
    later.peek().is_none()
        || later.any(|next| {
            is_entries_or_truncation(&journal[offset..next]) && is_rest_of_last_write(journal, next)
        })
}

/// Where the record at `at` ends, by its length or by its form: damage to one leaves the other. What is in its
/// payload may look like a record, and must not be taken for one that follows.
fn extent(journal: &[u8], offset: usize, restored: &Restored) -> Extent {
    let bytes = &journal[offset..];
    let (declared, parsed) = (declared_end(bytes), parsed_end(bytes));
    // A record that ends there, too, is none of the payload: behind that there is a checksum.
    let is_end = |end: &usize| {
        let is_followed = *end == bytes.len() || bytes.get(*end..).is_some_and(is_record);
        is_followed && !record_offsets(bytes, 1).any(|inner| ends_at(bytes, inner, *end))
    };
    if let Some(end) = parsed.filter(is_end).or(declared.filter(is_end)) {
        return Extent::EndsAt(offset + end);
    }
    match declared {
        Some(end) if end > bytes.len() && continues_log(bytes, restored) => Extent::PastEnd,
        Some(end) if end <= bytes.len() && declared == parsed => Extent::EndsAt(offset + end),
        _ => Extent::Unknown,
    }
}

/// Whether the whole record at `at` ends at `end`.
fn ends_at(bytes: &[u8], offset: usize, end: usize) -> bool {
    let length = Record::decode_first(&bytes[offset..]).map(|(_, length)| length);
    length.is_ok_and(|length| offset + length == end)
}

/// Where a record ends by the length that it says.
fn declared_end(bytes: &[u8]) -> Option<usize> {
    let mut reader = after_header(bytes)?;
    let length = usize::try_from(reader.varint().ok()?).ok()?;
    length.checked_add(reader.offset() + TRAILER)
}

/// Where a record ends by its form, whatever its checksum is.
fn parsed_end(bytes: &[u8]) -> Option<usize> {
    let mut reader = after_header(bytes)?;
    reader.varint().ok()?;
    let tag = reader.byte().ok()?;
    Record::skip(tag, &mut reader).ok()?;
    Some(reader.offset() + TRAILER)
}

/// Whether a record begins like entries that follow each other after something in the log.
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

/// What comes behind the head of the frame.
fn after_header(bytes: &[u8]) -> Option<Reader<'_>> {
    let mut reader = Reader::new(bytes);
    reader.take(HEADER_BYTES).ok()?;
    Some(reader)
}

/// Whether a whole record begins here, of this version or a newer one.
fn is_record(bytes: &[u8]) -> bool {
    match Record::decode_first(bytes) {
        Ok(_) => true,
        Err(DecodeError::UnknownVersion { found, newest }) => found > newest,
        Err(_) => false,
    }
}

/// Where whole records begin at or after `from`, those in the payload of others included.
fn record_offsets(journal: &[u8], from: usize) -> impl Iterator<Item = usize> {
    (from..journal.len()).filter(|offset| is_record(&journal[*offset..]))
}

/// Whether these bytes are one damaged record of entries or a truncation, which a hard state of the same write
/// follows. Either its length is damaged, and the rest is as it was; or its length fits, and it has that form or
/// says that it has.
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
    if body.len() <= LONGEST_HARD_STATE {
        let is_truncation = has_tag(TRUNCATION) && parses_as(TRUNCATION);
        return body.len() <= SHORT_TRUNCATION || is_truncation;
    }
    parses_as(ENTRIES) || (has_tag(ENTRIES) && !parses_as(SNAPSHOT) && !parses_as(COMPACTION))
}

/// What is between the length of a record and its checksum, if the record takes exactly these bytes.
fn body(record: &[u8]) -> Option<&[u8]> {
    let rest = record.len().checked_sub(HEADER_BYTES + TRAILER)?;
    let width = (1..=rest).find(|width| {
        let mut length = Count::default();
        put_varint(&mut length, (rest - width) as u64);
        length.0 == *width
    })?;
    record.get(HEADER_BYTES + width..record.len() - TRAILER)
}

/// Whether the records from `at` on are the rest of one write: entries, the hard state, and nothing more.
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
