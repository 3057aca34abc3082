//! The log of version 0.1.0, whose records are a length and an update. The next write replaces such a log.

use quorate_base::codec::{DecodeError, Kind};
use quorate_crdt::{EncodingError, Update};

use crate::sync::log::{LENGTH, checked_length, decode, length};

/// Whether a log has this format, or is what a crash has left of its first append.
pub(in crate::sync) fn is_format_of(log: &[u8]) -> bool {
    let is_stub = matches!(without_zeros(log).get(LENGTH..), None | Some(b"" | b"Q"));
    checked_length(log).is_none() && (is_stub || starts_record(log))
}

/// Whether these bytes start with a record that holds an update.
pub(in crate::sync) fn starts_with_update(bytes: &[u8]) -> bool {
    let kinds = [Kind::Delta, Kind::FullState, Kind::Sync];
    starts_record(bytes) && kinds.into_iter().any(|kind| has_kind(bytes, kind))
}

/// Whether the first record of a log is a snapshot, which was written atomically. It can also be an append.
pub(in crate::sync) fn starts_with_snapshot(log: &[u8]) -> bool {
    has_kind(log, Kind::FullState)
}

/// The update in the record at the start of `bytes`, and the length of the record.
pub(in crate::sync) fn record(bytes: &[u8]) -> Result<(Option<Update>, usize), EncodingError> {
    let len = length(bytes).ok_or(DecodeError::Checksum)?;
    let record = bytes.get(..len).ok_or(DecodeError::Truncated {
        offset: bytes.len(),
    })?;
    Ok((Some(decode(&record[LENGTH..])?), len))
}

/// Whether the rest of a log, which starts with an unreadable record, is what a crash leaves of one write.
pub(in crate::sync) fn is_torn(rest: &[u8]) -> bool {
    let written = without_zeros(rest).len();
    // A record ends with four bytes of checksum, some of which may be zeros.
    if length(rest).is_some_and(|len| len <= rest.len() && len < written + 4 && len > LENGTH) {
        return false;
    }
    // If only the length is damaged, its update is whole, or another record follows.
    let is_record =
        |offset: usize| starts_record(&rest[offset..]) && record(&rest[offset..]).is_ok();
    !has_whole_update(rest, written) && !(1..written).any(is_record)
}

/// Whether a readable update follows the length, and ends near the last byte that is not zero.
fn has_whole_update(rest: &[u8], written: usize) -> bool {
    let mut ends = written.saturating_sub(9)..=(written + 4).min(rest.len());
    ends.any(|end| {
        rest.get(LENGTH..end)
            .is_some_and(|update| decode(update).is_ok())
    })
}

fn without_zeros(bytes: &[u8]) -> &[u8] {
    let last = bytes.iter().rposition(|&byte| byte != 0);
    &bytes[..last.map_or(0, |last| last + 1)]
}

fn starts_record(bytes: &[u8]) -> bool {
    bytes.get(LENGTH..LENGTH + 2) == Some(b"QR")
}

fn has_kind(record: &[u8], kind: Kind) -> bool {
    record.get(LENGTH + 2) == Some(&(kind as u8))
}
