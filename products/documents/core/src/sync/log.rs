//! Storage of a document in a log file: a snapshot followed by updates.
//!
//! ```text
//! log    = record with the snapshot, empty record, record with an update…
//! record = length (4 bytes), format (1), checksum of both (4), update, 0xff
//! ```
//!
//! The length is little-endian and counts everything after itself. An update has its own checksum. The first two
//! records are written atomically, and each later write is one record.
//!
//! Only the last write can be torn: it is too short, or has whole sectors of zeros.
//! Everything else that cannot be read is damage.
//!
//! A log of version 0.1.0 is read too, and the next write replaces it.

use alloc::vec::Vec;

use quorate_base::NodeId;
use quorate_base::codec::{DecodeError, hash};
use quorate_crdt::collections::integers::narrow;
use quorate_crdt::internal::torn::Unreadable;
use quorate_crdt::{Delta, EncodingError, ReplicaId, Replicated, Update};

use super::error::SyncError;
use super::message::Received;
use super::migrations::log_1;
use crate::doc::Doc;

const FORMAT: u8 = 2;
pub(super) const LENGTH: usize = 4;
const HEADER: usize = LENGTH + 1 + 4;
const END: u8 = 0xff;

/// What a log holds.
pub(crate) struct Contents {
    /// Each with the offset of its record.
    pub(crate) updates: Vec<(usize, Update)>,
    /// Where the torn write starts, or the length of the log.
    pub(crate) intact: usize,
    pub(super) snapshot_size: usize,
    /// Whether the log is in the current format and has its first two records.
    pub(super) can_append: bool,
}

/// The result of [`recover`]: a repaired log, and counts of the readable and the lost data.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Recovery {
    /// A log to use in place of the damaged one.
    pub log: Vec<u8>,
    /// The number of updates that were readable.
    pub records: usize,
    /// The number of readable updates that depend on a lost update.
    pub dependent: usize,
    /// The number of bytes that belong to no readable record.
    pub unreadable_bytes: usize,
}

/// Builds a new log from the readable records of a damaged one.
///
/// An update that builds on a lost one cannot be merged. With `reapply` its edits are made again under a new replica
/// ID, derived from `seed`. Use that if no other replica has the document. Otherwise the other replicas send the
/// originals with their next sync, and you can leave the edits out. An addition to a counter counts once either way.
pub fn recover(bytes: &[u8], reapply: bool, seed: u64) -> Recovery {
    let mut doc = Doc::new(ReplicaId::fresh(NodeId(seed >> 44), seed.to_le_bytes()));
    let (mut offset, mut records, mut unreadable_bytes) = (0, 0, 0);
    let mut dependent: Vec<Delta> = Vec::new();
    while offset < bytes.len() {
        let rest = &bytes[offset..];
        let Ok((update, len)) = record(rest).or_else(|_| log_1::record(rest)) else {
            (offset, unreadable_bytes) = (offset + 1, unreadable_bytes + 1);
            continue;
        };
        offset += len;
        records += usize::from(update.is_some());
        if let Some(Update::Delta(delta)) = update.filter(|update| doc.join(update).is_err()) {
            dependent.push(delta);
        }
    }
    if reapply {
        // A new ID has every counter left, so nothing is refused.
        let _ = doc.salvage(&dependent);
    }
    Recovery {
        log: frame(&doc.store().update_since(None).bytes, true),
        records,
        dependent: dependent.len(),
        unreadable_bytes,
    }
}

/// An update as a record, or as the start of a log.
pub(super) fn frame(update: &[u8], is_snapshot: bool) -> Vec<u8> {
    let mut out = Vec::with_capacity(update.len() + 2 * (HEADER + 1));
    for content in [update, &[]].into_iter().take(1 + usize::from(is_snapshot)) {
        // A document is smaller than 4 GiB.
        let len: u32 = narrow(HEADER - LENGTH + content.len() + 1);
        let start = out.len();
        out.extend_from_slice(&len.to_le_bytes());
        out.push(FORMAT);
        out.extend_from_slice(&checksum(&out[start..]));
        out.extend_from_slice(content);
        out.push(END);
    }
    out
}

/// The format of the log that starts with these bytes, or `None` if they are not the start of a log.
pub(crate) fn format_of(bytes: &[u8]) -> Option<u8> {
    if checked_length(bytes).is_some() {
        return Some(bytes[LENGTH]);
    }
    log_1::starts_with_update(bytes).then_some(1)
}

/// Reads a log. Without `reports_damage`, which only a mutant leaves out, damage counts as a torn write.
pub(crate) fn read(bytes: &[u8], reports_damage: bool) -> Result<Contents, SyncError> {
    let is_old = log_1::is_format_of(bytes);
    let mut contents = Contents {
        updates: Vec::new(),
        intact: 0,
        snapshot_size: 0,
        can_append: false,
    };
    while contents.intact < bytes.len() {
        let (offset, rest) = (contents.intact, &bytes[contents.intact..]);
        let next = if is_old {
            log_1::record(rest)
        } else {
            record(rest)
        };
        match next {
            Ok((update, len)) => {
                contents
                    .updates
                    .extend(update.map(|update| (offset, update)));
                contents.intact += len;
                contents.can_append = !is_old && offset > 0;
                if offset == 0 {
                    contents.snapshot_size = len;
                }
            }
            Err(cause) => {
                let is_snapshot = offset == 0 && (!is_old || log_1::starts_with_snapshot(rest));
                let is_torn = if is_old {
                    log_1::is_torn(rest)
                } else {
                    is_torn(bytes, offset)
                };
                if reports_damage && (is_snapshot || !is_torn) {
                    return Err(SyncError::Log { offset, cause });
                }
                break;
            }
        }
    }
    Ok(contents)
}

/// The update in the record at the start of `bytes`, if it is not empty, and the length of the record.
fn record(bytes: &[u8]) -> Result<(Option<Update>, usize), EncodingError> {
    let len = checked_length(bytes).ok_or(DecodeError::Checksum)?;
    let record = bytes.get(..len).ok_or(DecodeError::Truncated {
        offset: bytes.len(),
    })?;
    if record[LENGTH] != FORMAT {
        let (found, newest) = (record[LENGTH], FORMAT);
        return Err(DecodeError::UnknownVersion { found, newest }.into());
    }
    match &record[HEADER..] {
        [END] => Ok((None, len)),
        [update @ .., END] => Ok((Some(decode(update)?), len)),
        _ => Err(DecodeError::Checksum.into()),
    }
}

/// Version 0.1.0 stored what a document had before it got its log as a sync response.
pub(crate) fn decode(update: &[u8]) -> Result<Update, EncodingError> {
    Received::decode(update).map(Received::into_update)
}

/// Whether the unreadable record at `start` is what a crash leaves of the last write.
fn is_torn(log: &[u8], start: usize) -> bool {
    let record = Unreadable {
        start,
        header: HEADER,
        length: checked_length(&log[start..]),
    };
    let is_newer = record.length.is_some() && log[start + LENGTH] != FORMAT;
    let is_record = |offset: usize| checked_length(&log[offset..]).is_some();
    !is_newer && record.is_torn(log, || (start + 1..log.len()).any(is_record))
}

/// The length of a record, as its first bytes state it.
pub(super) fn length(record: &[u8]) -> Option<usize> {
    let len = usize::try_from(u32::from_le_bytes(*record.first_chunk()?)).ok()?;
    Some(len.saturating_add(LENGTH))
}

/// The length of a record whose header is intact.
pub(super) fn checked_length(record: &[u8]) -> Option<usize> {
    let (fields, check) = record.get(..HEADER)?.split_at(LENGTH + 1);
    length(record).filter(|len| *len > HEADER && checksum(fields) == check)
}

fn checksum(fields: &[u8]) -> [u8; 4] {
    let [a, b, c, d, ..] = hash(fields).to_le_bytes();
    [a, b, c, d]
}
