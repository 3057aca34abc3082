//! The session commands that clients propose, and their encoding as log payloads.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::codec::{DecodeError, Reader, put_bytes, put_varint};

/// A client's request to open, use or close a session, stored as the payload of a log entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Command<'a> {
    /// Opens a session, whose ID is the index of the log entry. A retry of this command opens a second session, and the
    /// client uses only one of the two.
    ///
    /// `Open` encodes to the same bytes for every client, so a client cannot tell which log entry holds its own
    /// request. Put a unique request ID before each encoded command, and strip the ID before you call
    /// [`Command::decode`]. Otherwise two clients can end up in the same session, where the commands of one client are
    /// mistaken for retries and never run.
    Open,
    /// A command for the state machine.
    Call(Call<'a>),
    /// Closes a session and drops its stored replies.
    Close {
        /// The ID of the session to close.
        session: u64,
    },
}

/// A client's command for the state machine, with the session ID and sequence number that keep a retry from executing
/// twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Call<'a> {
    /// The ID of the client's session.
    pub session: u64,
    /// The sequence number of the command within its session, starting at 1. A client may send several commands without
    /// waiting for replies. The commands are executed in the order of their sequence numbers.
    pub sequence: u64,
    /// The sequence number up to which the client has received all replies, or zero if it has received none.
    pub acknowledged: u64,
    /// The command, as bytes for your state machine.
    pub payload: &'a [u8],
}

impl<'a> Command<'a> {
    /// Encodes this command as the payload of a log entry.
    pub fn encode(&self) -> Arc<[u8]> {
        let mut bytes = Vec::new();
        match self {
            Self::Open => bytes.push(0),
            Self::Call(call) => {
                bytes.push(1);
                put_varint(&mut bytes, call.session);
                put_varint(&mut bytes, call.sequence);
                put_varint(&mut bytes, call.acknowledged);
                put_bytes(&mut bytes, call.payload);
            }
            Self::Close { session } => {
                bytes.push(2);
                put_varint(&mut bytes, *session);
            }
        }
        bytes.into()
    }

    /// Decodes a command from the payload of a log entry.
    ///
    /// # Errors
    ///
    /// If `bytes` is not exactly one encoded command.
    pub fn decode(bytes: &'a [u8]) -> Result<Self, DecodeError> {
        let mut reader = Reader::new(bytes);
        let command = match reader.byte()? {
            0 => Self::Open,
            1 => Self::Call(Call {
                session: reader.varint()?,
                sequence: read_sequence(&mut reader)?,
                acknowledged: reader.varint()?,
                payload: reader.bytes()?,
            }),
            2 => Self::Close {
                session: reader.varint()?,
            },
            _ => return Err(Reader::bad_value(0, "a session command")),
        };
        reader.finish()?;
        Ok(command)
    }
}

/// Reads a sequence number, which must not be zero.
fn read_sequence(reader: &mut Reader<'_>) -> Result<u64, DecodeError> {
    let offset = reader.offset();
    match reader.varint()? {
        0 => Err(Reader::bad_value(offset, "a positive number")),
        sequence => Ok(sequence),
    }
}
