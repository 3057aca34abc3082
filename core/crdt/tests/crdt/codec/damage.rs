//! Checks the corpus beside this module: every platform writes the committed bytes, and no damage to them is taken for
//! something else.

use quorate_base::codec::{Kind, Sink, frame};

use super::corpus::samples;
use super::test;

/// Something that was encoded.
#[allow(missing_debug_implementations, reason = "it holds a function")]
pub struct Sample {
    /// The name of its file.
    pub name: &'static str,
    pub(super) kind: Kind,
    /// As it is encoded now.
    pub bytes: Vec<u8>,
    /// As it was encoded when the format was made.
    pub(super) committed: &'static [u8],
    /// Reads bytes, and writes what they say.
    pub(super) again: Again,
}

pub(super) type Again = Box<dyn Fn(&[u8]) -> Option<Vec<u8>>>;

/// The body of a frame, under a head and a checksum that fit.
fn framed(kind: Kind, damaged: &[u8]) -> Vec<u8> {
    frame(kind, |out| out.put(&damaged[4..damaged.len() - 4]))
}

/// Byte for byte, on every platform.
#[test]
pub fn what_is_written_is_what_was_written() {
    for sample in samples() {
        assert_eq!(sample.bytes, sample.committed, "{}", sample.name);
        let again = (sample.again)(sample.committed);
        assert_eq!(again.as_deref(), Some(sample.committed), "{}", sample.name);
    }
}

/// At every byte.
#[test]
pub fn every_truncation_is_refused() {
    for sample in samples() {
        for len in 0..sample.bytes.len() {
            let again = (sample.again)(&sample.bytes[..len]);
            assert_eq!(again, None, "{} cut to {len}", sample.name);
        }
    }
}

/// At every byte.
#[test]
pub fn every_flipped_bit_is_refused() {
    for sample in samples() {
        for bit in 0..sample.bytes.len() * 8 {
            let mut bad = sample.bytes.clone();
            bad[bit / 8] ^= 1 << (bit % 8);
            assert_eq!((sample.again)(&bad), None, "{}, bit {bit}", sample.name);
        }
    }
}

/// With a checksum that fits, damaged bytes are refused, or say something of which they are the
/// only encoding.
#[test]
pub fn no_value_has_two_encodings() {
    for sample in samples() {
        for bit in 32..(sample.bytes.len() - 4) * 8 {
            let mut bad = sample.bytes.clone();
            bad[bit / 8] ^= 1 << (bit % 8);
            let bad = framed(sample.kind, &bad);
            if let Some(again) = (sample.again)(&bad)
                && !is_request_with_plain_flags(&sample, &bad)
            {
                assert_eq!(again, bad, "{}, bit {bit}", sample.name);
            }
        }
    }
}

/// The format gives the flags of a sync request a second form: a last field. The rest must still be the only encoding.
fn is_request_with_plain_flags(sample: &Sample, bytes: &[u8]) -> bool {
    let without_last_field = framed(sample.kind, &bytes[..bytes.len() - 1]);
    sample.name == "greeting" && (sample.again)(&without_last_field) == Some(without_last_field)
}
