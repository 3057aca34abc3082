//! A frame in fewer bytes, for a disk.
//!
//! Columns put what is alike side by side, but write it out each time: names that count up have the same ten last
//! bytes and the same lengths over and over. Here what was there before is a reference to it (Ziv and Lempel, 1977).
//! This encoding has no entropy coding, because most of what is left are counters, whose bits are all needed.
//!
//! A reference takes three bytes at least and stands for [`LONGEST`] at most, so no input unpacks to more than 22
//! times its size. Unlike all other encodings this one is not canonical; what it unpacks to is.

use alloc::borrow::Cow;
use alloc::vec;
use alloc::vec::Vec;

use super::{DecodeError, Reader, put_bytes, put_varint};

/// In place of the version of a frame.
const COMPACT: u8 = 0x80;
/// The bytes before that, which stay as they are: the magic and the kind.
const KEPT: usize = 3;
/// The fewest bytes that are worth a reference, and the most that one stands for.
const SHORTEST: usize = 6;
const LONGEST: usize = 64;
/// Places that are remembered, as a power of two.
const TABLE_BITS: u32 = 13;

/// Compresses a frame, or returns it unchanged if compression would not make it shorter.
#[doc(hidden)]
pub fn compact(frame: Vec<u8>) -> Vec<u8> {
    let mut out = Vec::from(&frame[..KEPT]);
    out.push(COMPACT);
    let mut last_seen = vec![0; 1 << TABLE_BITS];
    let (mut written, mut at) = (KEPT, KEPT);
    while let Some(next) = frame.get(at..).and_then(<[u8]>::first_chunk) {
        let earlier = core::mem::replace(&mut last_seen[hash(*next)], at);
        let pairs = frame[earlier..].iter().zip(&frame[at..]).take(LONGEST);
        let len = pairs.take_while(|(then, now)| then == now).count();
        if len < SHORTEST {
            // What has not repeated for long is passed in longer steps.
            at += 1 + ((at - written) / 128).min(16);
            continue;
        }
        put_bytes(&mut out, &frame[written..at]);
        put_varint(&mut out, len as u64);
        put_varint(&mut out, (at - earlier) as u64);
        at += len;
        written = at;
    }
    put_bytes(&mut out, &frame[written..]);
    if out.len() < frame.len() { out } else { frame }
}

/// Decompresses a compact frame, and returns any other bytes unchanged. Does not verify the checksum.
///
/// # Errors
///
/// If the compressed data is truncated, or has an invalid length or back-reference.
#[doc(hidden)]
pub fn expand(bytes: &[u8]) -> Result<Cow<'_, [u8]>, DecodeError> {
    expand_within(bytes, usize::MAX)
}

/// Decompresses like [`expand`], but stops once back-references lead beyond `limit` bytes.
///
/// # Errors
///
/// If the compressed data is truncated, exceeds the limit, or has an invalid length or back-reference.
#[doc(hidden)]
pub fn expand_within(bytes: &[u8], limit: usize) -> Result<Cow<'_, [u8]>, DecodeError> {
    if !matches!(bytes, [b'Q', b'R', _, COMPACT, ..]) {
        return Ok(Cow::Borrowed(bytes));
    }
    let mut reader = Reader::new(bytes);
    let mut frame = Vec::from(reader.take(KEPT)?);
    reader.byte()?;
    loop {
        frame.extend_from_slice(reader.bytes()?);
        if reader.rest() == 0 {
            return Ok(Cow::Owned(frame));
        }
        let offset = reader.offset();
        let len = usize::from(reader.byte()?);
        let back = usize::try_from(reader.varint()?).unwrap_or(usize::MAX);
        if len > LONGEST || frame.len() > limit || !(1..=frame.len()).contains(&back) {
            return Err(Reader::bad_value(offset, "a reference to earlier bytes"));
        }
        // A reference may reach into what it adds.
        let (start, end) = (frame.len() - back, frame.len() + len);
        while frame.len() < end {
            frame.extend_from_within(start..frame.len().min(start + end - frame.len()));
        }
    }
}

/// The version byte of a frame, which in the compact form starts the first literal.
pub(super) fn version(bytes: &[u8]) -> Option<u8> {
    match bytes.get(KEPT..)? {
        [COMPACT, rest @ ..] => Reader::new(rest).bytes().ok()?.first().copied(),
        rest => rest.first().copied(),
    }
}

/// The place in the table of the first [`SHORTEST`] bytes.
fn hash(bytes: [u8; 8]) -> usize {
    let first = u64::from_le_bytes(bytes) << (8 * (bytes.len() - SHORTEST));
    (first.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> (u64::BITS - TABLE_BITS)) as usize
}

#[cfg(test)]
mod tests {
    use core::assert_matches;

    use super::*;
    use crate::Random;
    use crate::codec::{Kind, frame};

    #[test]
    fn any_frame_comes_back_and_none_grows() {
        let mut random = Random::new(1);
        for alphabet in [1, 2, 5, 256] {
            for len in (0..80).chain([1_000, 70_000]) {
                let body = (0..len).map(|_| random.below(alphabet).to_le_bytes()[0]);
                let plain = frame(Kind::Image, |out| out.extend(body));
                let small = compact(plain.clone());
                assert!(small.len() <= plain.len() && plain.len() <= 22 * small.len());
                assert_eq!(expand(&small).unwrap(), plain);
            }
        }
    }

    #[test]
    fn a_reference_stays_within_what_there_is() {
        let read = |len, back| {
            expand(&[b'Q', b'R', 2, 0x80, 2, 7, 8, len, back, 1, 9]).map(Cow::into_owned)
        };
        assert_eq!(read(5, 2).unwrap(), [b'Q', b'R', 2, 7, 8, 7, 8, 7, 8, 7, 9]);
        for (len, back) in [(5, 0), (5, 6), (65, 2)] {
            assert_matches!(
                read(len, back),
                Err(DecodeError::BadValue { offset: 7, .. })
            );
        }
    }
}
