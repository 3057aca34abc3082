//! The layout of a log entry: an 8-byte mark, optionally the leader's time, and the contents.

use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_raft::sessions::Command;

const MARK_BYTES: usize = 8;
// Types 0 to 2 are those of a session command.
const TIME: u8 = 3;
const FOUNDING: u8 = 4;
const RAISE_VERSION: u8 = 5;
const LOWER_VERSION: u8 = 6;

/// The entry of a checkpoint. It closes a session that cannot exist, so it does not change the state.
pub const CHECKPOINT: Command<'static> = Command::Close { session: 1 };

/// A decoded log entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Entry<'a> {
    /// The number by which the proposing node recognizes its entry.
    pub mark: u64,
    /// The time at which the leader appended it.
    pub time: Option<Micros>,
    /// What it does.
    pub contents: Contents<'a>,
}

/// What a log entry does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Contents<'a> {
    /// Opens, uses or closes a session. The payload of a call is a list of the application's commands.
    Session(Command<'a>),
    /// Gives the group this random ID, and switches it to the current formats.
    Founding(u64),
    /// Raises the group's application version to at least this one.
    RaiseVersion(u32),
    /// Lowers the group's application version to at most this one, and requests a snapshot.
    LowerVersion(u32),
}

impl<'a> Entry<'a> {
    /// Decodes the payload of a Raft entry.
    pub fn decode(bytes: &'a [u8]) -> Option<Self> {
        let (mark, mut rest) = split_number(bytes)?;
        let mut time = None;
        if let [TIME, stamped @ ..] = rest {
            let (micros, contents) = split_number(stamped)?;
            (time, rest) = (Some(Micros(micros)), contents);
        }
        let contents = match rest {
            [FOUNDING, group @ ..] => {
                Contents::Founding(u64::from_be_bytes(group.try_into().ok()?))
            }
            [RAISE_VERSION, version @ ..] => {
                Contents::RaiseVersion(u32::from_be_bytes(version.try_into().ok()?))
            }
            [LOWER_VERSION, version @ ..] => {
                Contents::LowerVersion(u32::from_be_bytes(version.try_into().ok()?))
            }
            _ => Contents::Session(Command::decode(rest).ok()?),
        };
        Some(Self {
            mark,
            time,
            contents,
        })
    }
}

pub(crate) fn encode(mark: u64, contents: &[u8]) -> Arc<[u8]> {
    [&mark.to_be_bytes(), contents].concat().into()
}

pub(crate) fn raise_version(version: u32) -> Vec<u8> {
    [&[RAISE_VERSION][..], &version.to_be_bytes()].concat()
}

pub(crate) fn lower_version(version: u32) -> Vec<u8> {
    [&[LOWER_VERSION][..], &version.to_be_bytes()].concat()
}

pub(crate) fn encode_founding(group: u64) -> Arc<[u8]> {
    let group = group.to_be_bytes();
    [&group[..], &[FOUNDING], &group].concat().into()
}

/// Returns the group ID in a founding entry.
pub(crate) fn founded_group(entry: &[u8]) -> Option<u64> {
    match Entry::decode(entry)?.contents {
        Contents::Founding(group) => Some(group),
        _ => None,
    }
}

/// The ID of a group is odd if the group was restored from the data of another.
pub(crate) fn is_restored(group: u64) -> bool {
    group & 1 == 1
}

/// Sets the leader's time.
pub(crate) fn stamp(entry: &[u8], time: Micros) -> Arc<[u8]> {
    let (mark, mut rest) = entry.split_at(MARK_BYTES.min(entry.len()));
    // A leader that hands over forwards the proposals that it had already stamped.
    if let [TIME, stamped @ ..] = rest {
        rest = split_number(stamped).map_or(rest, |(_, contents)| contents);
    }
    [mark, &[TIME], &time.0.to_be_bytes(), rest].concat().into()
}

fn split_number(bytes: &[u8]) -> Option<(u64, &[u8])> {
    let (number, rest) = bytes.split_first_chunk()?;
    Some((u64::from_be_bytes(*number), rest))
}
