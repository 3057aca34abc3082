//! The frames that nodes exchange over a link.

use alloc::string::String;
use alloc::vec::Vec;

use quorate_base::NodeId;
use quorate_base::codec::{DecodeError, Reader, put_varint};
use quorate_raft::Message;
use quorate_raft::audit::Digest;
use quorate_raft::roster::Disk;

use crate::announcement::{Announcement, Profile};
use crate::roster_file::{disks_from_json, disks_to_json};

// Types 1 and 2 are reserved for the driver's snapshot transfers.
const MESSAGE: u8 = 0;
const EXCLUDED: u8 = 3;
const BATCH: u8 = 4;
const ROSTER: u8 = 5;
const DIGESTS: u8 = 6;
const ANNOUNCEMENT: u8 = 7;
const PROFILES: u8 = 8;
const PIECE: u8 = 9;
const PIECE_RECEIVED: u8 = 10;

/// What a digest is a hash of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AuditKind {
    /// The replies to the commands of a log entry.
    Result = 0,
    /// The state in a snapshot.
    Snapshot = 1,
}

impl AuditKind {
    pub(crate) const ALL: [Self; 2] = [Self::Result, Self::Snapshot];
}

/// A unit of communication between two nodes. On the wire it has a type byte and contents.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Frame {
    /// One Raft message.
    Message(Message),
    /// Several Raft messages.
    Batch(Vec<Message>),
    /// The reason why the receiver is excluded from the group.
    Excluded(String),
    /// The disks that the sender knows of.
    Roster(Vec<(NodeId, Disk)>),
    /// The sender's recent digests.
    Digests(AuditKind, Vec<Digest>),
    /// The sender's current condition.
    Announcement(Announcement),
    /// The addresses and versions that the sender knows of.
    Profiles(Vec<Profile>),
    /// A part of a large Raft message.
    Piece {
        /// Whether it completes the message.
        is_last: bool,
        /// The next bytes of the message.
        bytes: Vec<u8>,
    },
    /// The sender has received one more piece.
    PieceReceived,
}

/// A frame that cannot be decoded. Close the link on which it arrived.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum FrameError {
    /// The binary contents are invalid.
    #[error(transparent)]
    Bytes(#[from] DecodeError),
    /// The roster is invalid.
    #[error("the roster is not a list of node IDs and disk IDs")]
    Roster,
}

impl Frame {
    /// Returns the type byte. It is never 1 or 2, which drivers use for snapshot transfers.
    pub fn kind(&self) -> u8 {
        match self {
            Self::Message(_) => MESSAGE,
            Self::Batch(_) => BATCH,
            Self::Excluded(_) => EXCLUDED,
            Self::Roster(_) => ROSTER,
            Self::Digests(..) => DIGESTS,
            Self::Announcement(_) => ANNOUNCEMENT,
            Self::Profiles(_) => PROFILES,
            Self::Piece { .. } => PIECE,
            Self::PieceReceived => PIECE_RECEIVED,
        }
    }

    /// Appends the contents, without the type byte, to `out`.
    pub fn encode_into(&self, out: &mut Vec<u8>) {
        match self {
            Self::Message(message) => message.encode_into(out),
            Self::Batch(messages) => {
                for message in messages {
                    let start = out.len() + 4;
                    out.resize(start, 0);
                    message.encode_into(out);
                    let length = u32::try_from(out.len() - start).expect("a batch is small");
                    out[start - 4..start].copy_from_slice(&length.to_be_bytes());
                }
            }
            Self::Excluded(reason) => out.extend_from_slice(reason.as_bytes()),
            Self::Roster(disks) => out.extend_from_slice(disks_to_json(disks).as_bytes()),
            Self::Announcement(announcement) => announcement.encode_into(out),
            Self::Profiles(profiles) => out.extend(Profile::list_to_json(profiles).bytes()),
            Self::Piece { is_last, bytes } => {
                out.push(u8::from(*is_last));
                out.extend_from_slice(bytes);
            }
            Self::PieceReceived => {}
            Self::Digests(kind, digests) => {
                out.push(*kind as u8);
                for digest in digests {
                    put_varint(out, digest.index);
                    put_varint(out, digest.hash);
                }
            }
        }
    }

    /// Decodes a frame. Returns `None` for a frame of a later release, which you should ignore.
    ///
    /// # Errors
    ///
    /// If the contents do not fit the type.
    pub fn decode(kind: u8, contents: &[u8]) -> Result<Option<Self>, FrameError> {
        let mut reader = Reader::new(contents);
        Ok(Some(match kind {
            MESSAGE => Self::Message(Message::decode(contents)?),
            BATCH => {
                let mut messages = Vec::new();
                while reader.rest() > 0 {
                    let length = reader.take(4)?.iter();
                    let length = length.fold(0, |sum, byte| sum << 8 | usize::from(*byte));
                    messages.push(Message::decode(reader.take(length)?)?);
                }
                Self::Batch(messages)
            }
            EXCLUDED => Self::Excluded(String::from_utf8_lossy(contents).into()),
            ROSTER => {
                let json = serde_json::from_slice(contents).map_err(|_| FrameError::Roster)?;
                Self::Roster(disks_from_json(&json).ok_or(FrameError::Roster)?)
            }
            DIGESTS => {
                let Some(&kind) = AuditKind::ALL.get(usize::from(reader.byte()?)) else {
                    return Ok(None);
                };
                let mut digests = Vec::new();
                while reader.rest() > 0 {
                    let (index, hash) = (reader.varint()?, reader.varint()?);
                    digests.push(Digest { index, hash });
                }
                Self::Digests(kind, digests)
            }
            ANNOUNCEMENT => Self::Announcement(Announcement::decode(&mut reader)?),
            PROFILES => {
                let json = serde_json::from_slice(contents).map_err(|_| FrameError::Roster)?;
                Self::Profiles(Profile::list_from_json(&json).ok_or(FrameError::Roster)?)
            }
            PIECE => Self::Piece {
                is_last: reader.byte()? != 0,
                bytes: reader.ahead().into(),
            },
            PIECE_RECEIVED => Self::PieceReceived,
            _ => return Ok(None),
        }))
    }
}
