//! The frame of a record, with a length that has its own checksum.
//!
//! A reader must tell a torn last write from damage. The first ends a change log. If it took the second for an end, it
//! would silently lose all later records. A length alone is not enough, because a damaged length also points beyond
//! the end of the file. If the checksum of the length matches, the missing bytes were never written.

use alloc::vec::Vec;

use quorate_base::codec::{self, DecodeError, Kind, Reader, Sink as _, put_varint};

/// The header that every frame has.
const HEAD: [u8; 4] = [b'Q', b'R', KIND, VERSION];
const KIND: u8 = Kind::ChangeRecord as u8;
const VERSION: u8 = Kind::ChangeRecord.version();
/// The low 32 bits of the XXH3 of all before, little endian.
const CHECK: usize = 4;

/// What bytes begin with.
pub(super) enum First<'a> {
    /// A whole record: its content, and how many bytes all of it takes.
    Whole(Reader<'a>, usize),
    /// The beginning of a record. Its last bytes were never written.
    CutOff,
    /// No record. Its length is known if its header is intact.
    Damaged {
        why: DecodeError,
        length: Option<usize>,
    },
}

/// Puts a content into a record.
pub fn record(content: &[u8]) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(HEAD.len() + 10 + content.len() + 2 * CHECK);
    bytes.put(&HEAD);
    put_varint(&mut bytes, content.len() as u64);
    put_check(&mut bytes);
    bytes.put(content);
    put_check(&mut bytes);
    bytes
}

/// Reads the first record. The bytes are not empty.
pub(super) fn first(bytes: &[u8]) -> First<'_> {
    let (content, end) = match read_head(bytes) {
        Ok(bounds) => bounds,
        Err(DecodeError::Truncated { .. }) => return First::CutOff,
        Err(why) => return First::Damaged { why, length: None },
    };
    let Some(record) = bytes.get(..end) else {
        return First::CutOff;
    };
    let covered = end - CHECK;
    if record[covered..] != checksum(&record[..covered]) {
        let why = DecodeError::Checksum;
        return First::Damaged {
            why,
            length: Some(end),
        };
    }
    // Offsets in errors count from the first byte of the record.
    let mut reader = Reader::new(&record[..covered]);
    let head = reader.take(content);
    debug_assert!(head.is_ok(), "the content lies within the record");
    First::Whole(reader, end)
}

/// The length of the header, according to its own bytes, which may be damaged.
pub(super) fn header_length(bytes: &[u8]) -> usize {
    let length = bytes.iter().skip(HEAD.len()).take(9);
    HEAD.len() + length.take_while(|&&byte| byte >= 0x80).count() + 1 + CHECK
}

/// The first place after the first byte where a whole record begins, or one of a version that cannot be read here.
pub(super) fn next_record(bytes: &[u8]) -> Option<usize> {
    (1..bytes.len()).find(|&at| match bytes[at..] {
        [b'Q', b'R', KIND, VERSION, ..] => matches!(first(&bytes[at..]), First::Whole(..)),
        [b'Q', b'R', KIND, 1..=u8::MAX, ..] => true,
        _ => false,
    })
}

/// Whether a whole record ends at the last byte.
pub fn ends_with_record(bytes: &[u8]) -> bool {
    let mut tails = (0..bytes.len()).map(|start| &bytes[start..]);
    tails.any(|tail| {
        tail.starts_with(&HEAD)
            && matches!(first(tail), First::Whole(_, length) if length == tail.len())
    })
}

/// Where the content begins, and where the record ends.
fn read_head(bytes: &[u8]) -> Result<(usize, usize), DecodeError> {
    let mut reader = Reader::new(bytes);
    if reader.take(2)? != &HEAD[..2] {
        return Err(DecodeError::NotAFrame);
    }
    let (found, expected) = (reader.byte()?, KIND);
    if found != expected {
        return Err(DecodeError::WrongKind { found, expected });
    }
    let (found, newest) = (reader.byte()?, VERSION);
    if found != newest {
        return Err(DecodeError::UnknownVersion { found, newest });
    }
    let offset = reader.offset();
    let length = reader.varint()?;
    let covered = reader.offset();
    if reader.take(CHECK)? != checksum(&bytes[..covered]) {
        return Err(DecodeError::Checksum);
    }
    let start = reader.offset();
    let end = usize::try_from(length).ok();
    let end = end.and_then(|length| length.checked_add(start + CHECK));
    Ok((start, end.ok_or(DecodeError::BadInteger { offset })?))
}

fn put_check(bytes: &mut Vec<u8>) {
    let check = checksum(bytes);
    bytes.put(&check);
}

/// The checksum that records and envelopes use.
pub fn checksum(bytes: &[u8]) -> [u8; CHECK] {
    let [a, b, c, d, ..] = codec::hash(bytes).to_le_bytes();
    [a, b, c, d]
}
