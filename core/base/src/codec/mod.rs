//! The binary format of stored data and messages.
//!
//! To save or send a built-in type, call its own `encode` method, such as
//! `crdt::Replicated::encode`. Use this module to encode your own data in the same
//! format, or to authenticate messages.
//!
//! The format is canonical: equal values have equal bytes. Integers are minimal LEB128 varints, collections are
//! sorted, and optional values have a tag. Each encoded value is wrapped in a *frame*:
//!
//! ```text
//! 'Q' 'R'  kind  version  body …  checksum (low 32 bits of the XXH3 of all preceding bytes, little-endian)
//! ```
//!
//! Write a frame with [`frame`] and read it with [`unframe`]:
//!
//! ```
//! # mod quorate { pub use quorate_base::*; }
//! use quorate::codec::{self, DecodeError, Kind};
//!
//! let mut bytes = codec::frame(Kind::Command, |body| {
//!     codec::put_bytes(body, b"volume");
//!     codec::put_varint(body, 7);
//! });
//!
//! let mut reader = codec::unframe(Kind::Command, &bytes)?;
//! assert_eq!(reader.bytes()?, b"volume");
//! assert_eq!(reader.varint()?, 7);
//! reader.finish()?;
//!
//! // The checksum detects damage.
//! bytes[5] ^= 1;
//! assert_eq!(codec::unframe(Kind::Command, &bytes).err(), Some(DecodeError::Checksum));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! A [`Reader`] is safe to use on untrusted input. It checks counts against the remaining input before you allocate,
//! rejects integers that are not minimal, and reports the offset of each error.
//!
//! With the feature `hmac`, the module `seal` authenticates messages.

mod compact;
#[doc(hidden)]
pub mod entropy;
mod error;
mod reader;
#[cfg(feature = "hmac")]
pub mod seal;
mod sink;

use alloc::vec::Vec;

use xxhash_rust::xxh3::xxh3_64_with_seed;

#[doc(hidden)]
pub use compact::{compact, expand, expand_within};
pub use error::DecodeError;
pub use reader::Reader;
pub use sink::{Count, Sink, put_bytes, put_varint};

/// The type tag in the header of a binary frame, which says what the frame encodes, such as a CRDT delta or a saved
/// replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum Kind {
    /// A replica's CRDT state: its live entries and its causal context.
    State = 1,
    /// A complete saved replica: its ID, state, tombstones and pruning horizon.
    Image = 2,
    /// An incremental CRDT update.
    Delta = 3,
    /// A replica's full state, sent to a peer instead of a delta.
    FullState = 4,
    /// A command for your own state machine.
    Command = 5,
    /// A membership table.
    Table = 6,
    /// An entry of the membership log.
    MembershipEntry = 7,
    /// A prune certificate.
    Certificate = 8,
    // Kinds 9 and 10 are reserved: earlier releases could write them.
    /// A message of the sync protocol between replicas.
    Sync = 11,
    /// An operation on an object of a keyspace.
    Operation = 12,
    /// A message between the members of a Raft group.
    Raft = 13,
    /// A record in the on-disk journal of a Raft node.
    RaftRecord = 14,
    /// The client sessions of a state machine.
    RaftSessions = 15,
    /// A snapshot of your own state machine.
    HostState = 16,
    /// A record in the change log of a replica or a tag store. It has its length and a second checksum before its body.
    ChangeRecord = 17,
    /// A message between the nodes of a tag store.
    TagEnvelope = 18,
}

impl Kind {
    /// Returns the version of the binary format in which this release encodes frames of this type. Decoders also read
    /// every older version that was released.
    pub const fn version(self) -> u8 {
        match self {
            Self::Image => 3,
            Self::State | Self::Delta | Self::FullState => 2,
            Self::Command
            | Self::Table
            | Self::MembershipEntry
            | Self::Certificate
            | Self::Sync
            | Self::Operation
            | Self::Raft
            | Self::RaftRecord
            | Self::RaftSessions
            | Self::HostState
            | Self::ChangeRecord
            | Self::TagEnvelope => 1,
        }
    }
}

const MAGIC: [u8; 2] = *b"QR";
const HEADER: usize = 4;
/// Added to the version of a state, an image, a delta or a full state that holds text.
const TEXT: u8 = 64;
/// The version of a packed image or update.
const PACKED: u8 = 129;
#[doc(hidden)]
pub const TRAILER: usize = 4;
/// Room for one small change, so that its frame does not grow byte by byte.
const SMALL_FRAME: usize = 128;

/// Returns the 64-bit XXH3 hash of `bytes`, reusing the code that computes frame checksums.
#[doc(hidden)]
pub fn hash(bytes: &[u8]) -> u64 {
    hash_with_seed(bytes, 0)
}

/// Returns the XXH3 hash of bytes under a seed.
#[doc(hidden)]
pub fn hash_with_seed(bytes: &[u8], seed: u64) -> u64 {
    xxh3_64_with_seed(bytes, seed)
}

/// Zigzag-encodes a wrapping difference, so that small positive and negative values become small integers.
#[doc(hidden)]
pub fn zigzag(difference: u64) -> u64 {
    (difference << 1) ^ (difference >> 63).wrapping_neg()
}

/// Decodes a zigzag-encoded integer into the original wrapping difference.
#[doc(hidden)]
pub fn unzigzag(value: u64) -> u64 {
    (value >> 1) ^ (value & 1).wrapping_neg()
}

/// Marks a frame as containing text if `has_text` is true. Releases without text support reject such a frame as an
/// unknown version.
#[doc(hidden)]
pub fn mark_text(mut frame: Vec<u8>, has_text: bool) -> Vec<u8> {
    if has_text {
        frame[HEADER - 1] |= TEXT;
        frame.truncate(frame.len() - TRAILER);
        frame.extend_from_slice(&trailer(hash(&frame)));
    }
    frame
}

/// Returns whether a plain or compact frame is marked as containing text.
#[doc(hidden)]
pub fn has_text(frame: &[u8]) -> bool {
    compact::version(frame).is_some_and(|version| version & TEXT != 0)
}

/// Wraps the body of a packed replica image in a frame.
#[doc(hidden)]
pub fn frame_packed(body: &[u8]) -> Vec<u8> {
    frame_packed_as(Kind::Image as u8, body)
}

/// Wraps a packed body in a frame with this type tag.
#[doc(hidden)]
pub fn frame_packed_as(kind: u8, body: &[u8]) -> Vec<u8> {
    let mut frame = [&[MAGIC[0], MAGIC[1], kind, PACKED], body].concat();
    frame.extend_from_slice(&trailer(hash(&frame)));
    frame
}

/// Checks the frame of a packed replica image and returns a reader for its body, or `None` for any other bytes.
///
/// # Errors
///
/// If the header is that of a packed image but the checksum does not match.
#[doc(hidden)]
pub fn unframe_packed(bytes: &[u8]) -> Result<Option<Reader<'_>>, DecodeError> {
    unframe_packed_as(Kind::Image as u8, bytes)
}

/// Checks a packed frame with this type tag and returns a reader for its body, or `None` for any other bytes.
///
/// # Errors
///
/// If the header is that of such a frame but the checksum does not match.
#[doc(hidden)]
pub fn unframe_packed_as(kind: u8, bytes: &[u8]) -> Result<Option<Reader<'_>>, DecodeError> {
    let (content, trailer) = bytes.split_at(bytes.len().saturating_sub(TRAILER));
    let version = PACKED;
    if !content.starts_with(&[MAGIC[0], MAGIC[1], kind, version]) {
        return Ok(None);
    }
    let frame = Frame {
        version,
        content,
        trailer,
    };
    frame.verify().map(Some)
}

/// Encodes a binary frame: a header with the type and format version, the body that `write_body` writes, and a
/// checksum. See the [module](self) for an example.
pub fn frame(kind: Kind, write_body: impl FnOnce(&mut Vec<u8>)) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(SMALL_FRAME);
    frame_into(&mut bytes, kind, write_body);
    bytes
}

/// Appends a binary frame to `bytes`: a header with the type and format version, the body that `write_body` writes, and
/// a checksum. Reuse the buffer to avoid allocations.
pub fn frame_into(bytes: &mut Vec<u8>, kind: Kind, write_body: impl FnOnce(&mut Vec<u8>)) {
    let start = bytes.len();
    bytes.extend_from_slice(&MAGIC);
    bytes.extend_from_slice(&[kind as u8, kind.version()]);
    write_body(bytes);
    let checksum = trailer(hash(&bytes[start..]));
    bytes.extend_from_slice(&checksum);
}

/// Checks the kind, version and checksum of a frame, and returns a reader for its body.
///
/// Accepts only the current [version](Kind::version).
///
/// # Errors
///
/// If the frame is truncated, or has the wrong magic bytes, kind, version or checksum.
pub fn unframe(kind: Kind, bytes: &[u8]) -> Result<Reader<'_>, DecodeError> {
    let frame = Frame::open(kind, bytes)?;
    if frame.version != kind.version() {
        return Err(frame.unknown_version(kind));
    }
    frame.verify()
}

/// Checks a frame of the current or an older version, and returns its version and a reader for its body.
///
/// # Errors
///
/// If the frame is truncated, has an unknown version, or has the wrong magic bytes, kind or checksum.
#[doc(hidden)]
pub fn unframe_any(kind: Kind, bytes: &[u8]) -> Result<(u8, Reader<'_>), DecodeError> {
    let frame = Frame::open(kind, bytes)?;
    Ok((frame.version, frame.verify()?))
}

/// A frame with a valid header, whose checksum has not been verified yet.
#[derive(Clone, Debug)]
#[doc(hidden)]
pub struct Frame<'a> {
    version: u8,
    content: &'a [u8],
    trailer: &'a [u8],
}

impl<'a> Frame<'a> {
    /// Checks the header of a frame, but not its checksum.
    ///
    /// # Errors
    ///
    /// If `bytes` is too short, or has the wrong magic bytes, the wrong kind or an unknown version.
    pub fn open(kind: Kind, bytes: &'a [u8]) -> Result<Self, DecodeError> {
        if bytes.len() < HEADER + TRAILER {
            return Err(DecodeError::Truncated {
                offset: bytes.len(),
            });
        }
        if bytes[..2] != MAGIC {
            return Err(DecodeError::NotAFrame);
        }
        if bytes[2] != kind as u8 {
            return Err(DecodeError::WrongKind {
                found: bytes[2],
                expected: kind as u8,
            });
        }
        let (content, trailer) = bytes.split_at(bytes.len() - TRAILER);
        let has_text = kind as u8 <= Kind::FullState as u8 && bytes[3] == kind.version() | TEXT;
        let frame = Self {
            version: if has_text { kind.version() } else { bytes[3] },
            content,
            trailer,
        };
        if (1..=kind.version()).contains(&frame.version) {
            Ok(frame)
        } else {
            Err(frame.unknown_version(kind))
        }
    }

    /// Returns a reader for the body without verifying the checksum.
    pub fn unverified(&self) -> Reader<'a> {
        Reader {
            bytes: self.content,
            offset: HEADER,
        }
    }

    /// Verifies the checksum, and returns a reader for the body.
    fn verify(&self) -> Result<Reader<'a>, DecodeError> {
        if trailer(hash(self.content)) == self.trailer {
            Ok(self.unverified())
        } else {
            Err(DecodeError::Checksum)
        }
    }

    fn unknown_version(&self, kind: Kind) -> DecodeError {
        DecodeError::UnknownVersion {
            found: self.version,
            newest: kind.version(),
        }
    }
}

/// Finds accidents, not forgers. The same hash serves everywhere else in the kernel; the tables of a
/// cyclic redundancy check would be a fifth of the code that a web page downloads.
fn trailer(hash: u64) -> [u8; TRAILER] {
    let [a, b, c, d, ..] = hash.to_le_bytes();
    [a, b, c, d]
}

#[cfg(test)]
mod tests {
    use core::assert_matches;

    use super::*;

    #[test]
    fn integers_have_one_form() {
        for value in [0, 1, 0x7f, 0x80, 0x3fff, 0x4000, u64::MAX] {
            let bytes = frame(Kind::State, |out| put_varint(out, value));
            let mut reader = unframe(Kind::State, &bytes).unwrap();
            assert_eq!(reader.varint(), Ok(value));
            assert_eq!(reader.finish(), Ok(()));
        }
        let padded = frame(Kind::State, |out| out.put(&[0x80, 0x00]));
        let mut reader = unframe(Kind::State, &padded).unwrap();
        assert_eq!(reader.varint(), Err(DecodeError::BadInteger { offset: 4 }));
        let overflowing = frame(Kind::State, |out| out.put(&[0xff; 10]));
        let mut reader = unframe(Kind::State, &overflowing).unwrap();
        assert_eq!(reader.varint(), Err(DecodeError::BadInteger { offset: 4 }));
    }

    #[test]
    fn a_count_larger_than_the_input_is_refused_before_memory_is_reserved() {
        let bytes = frame(Kind::State, |out| put_varint(out, u64::MAX / 2));
        let mut reader = unframe(Kind::State, &bytes).unwrap();
        assert_matches!(reader.count(1), Err(DecodeError::Truncated { .. }));
    }

    #[test]
    fn a_flipped_bit_anywhere_is_refused() {
        let good = frame(Kind::State, |out| put_bytes(out, b"hello"));
        for at in 0..good.len() * 8 {
            let mut bad = good.clone();
            bad[at / 8] ^= 1 << (at % 8);
            assert!(unframe(Kind::State, &bad).is_err(), "bit {at}");
        }
    }
}
