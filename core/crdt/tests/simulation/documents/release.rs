//! Sessions that speak the protocol of an older release.
//!
//! Such a session runs the current code behind a filter, which changes the offers that it sends and receives, and
//! objects to whatever that release could not read. `docs/reference/formats/documents.md` is the filter's only source.

use quorate::codec::{hash, hash_with_seed};

use super::network::{ALL, CHUNK};

const UPDATE: u8 = 3;
const PRESENCE: u8 = 6;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Release {
    /// Version 0.1.0: no offers, and no message kinds beyond presence.
    First,
    /// Version 0.1.1: no packed updates, and no extended stream.
    Second,
    /// Version 0.2.0: no partial states.
    Third,
    /// Version 0.3.0: no anchored stream.
    Fourth,
    Current,
}

impl Release {
    pub(super) fn of(seed: u64) -> Self {
        match hash(&seed.to_le_bytes()) % 12 {
            0 => Self::First,
            1..4 => Self::Second,
            4 => Self::Third,
            5 => Self::Fourth,
            _ => Self::Current,
        }
    }

    /// A message as this release sends or understands it. The first release knows no offers.
    pub(super) fn translate(self, message: &[u8]) -> Option<&[u8]> {
        match (self, message) {
            (Self::First, [PRESENCE, b'[', b']', b' ' | b'\t', ..]) => None,
            (Self::Second, [PRESENCE, b'[', b']', b' ' | b'\t', ..]) => Some(&message[..4]),
            (Self::Third, [PRESENCE, b'[', b']', b' ' | b'\t', b' ', ..]) => Some(&message[..5]),
            (Self::Fourth, [PRESENCE, b'[', b']', b' ' | b'\t', b' ', b'\n', ..]) => {
                Some(&message[..6])
            }
            _ => Some(message),
        }
    }

    pub(super) fn reads(self, message: &[u8]) -> bool {
        match self {
            Self::First | Self::Second | Self::Third if is_partial(message) => false,
            Self::First => message[0] <= PRESENCE && !is_packed(message),
            Self::Second => !is_packed(message) && !starts_extended_stream(message),
            Self::Third | Self::Fourth => !starts_anchored_stream(message),
            Self::Current => true,
        }
    }
}

pub(super) fn is_packed(message: &[u8]) -> bool {
    let message = message.strip_prefix(&[CHUNK]).unwrap_or(message);
    matches!(message, [UPDATE | ALL, b'Q', b'R', _, 129, ..])
}

pub(super) fn is_partial(message: &[u8]) -> bool {
    let message = message.strip_prefix(&[CHUNK]).unwrap_or(message);
    matches!(message, [UPDATE, b'Q', b'R', 11, 0..128, 18, ..])
}

pub(super) fn starts_extended_stream(message: &[u8]) -> bool {
    matches!(message.split_last_chunk::<4>(), Some((body @ [13 | 15, ..], check))
        if hash_with_seed(body, 0).to_le_bytes()[..4] != *check)
}

fn starts_anchored_stream(message: &[u8]) -> bool {
    matches!(message.split_last_chunk::<4>(), Some((body @ [13 | 15, ..], check))
        if hash_with_seed(body, 2).to_le_bytes()[..4] == *check)
}
