//! The session table that surrounds a state machine, and the layout of a log entry.
//!
//! An entry is an 8-byte mark, by which the proposing node recognizes it, and a session [`Command`]. The payload of a
//! call is a list of the application's commands.

use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate_base::codec::DecodeError;
use quorate_raft::sessions::{Command, Limits, Sessions};

use crate::task::{Applied, Batch, Report};

const MARK_BYTES: usize = 8;

/// A checkpoint closes a session that cannot exist, which has no effect on a node that predates checkpoints.
pub(crate) const ROUTINE_CHECKPOINT: Command<'static> = Command::Close { session: 0 };
pub(crate) const FORCED_CHECKPOINT: Command<'static> = Command::Close { session: 1 };

pub(crate) fn encode_entry(mark: u64, command: Command<'_>) -> Arc<[u8]> {
    [&mark.to_be_bytes(), &*command.encode()].concat().into()
}

pub(crate) fn decode_entry(entry: &[u8]) -> Option<(u64, Command<'_>)> {
    let (mark, command) = entry.split_first_chunk::<MARK_BYTES>()?;
    Some((u64::from_be_bytes(*mark), Command::decode(command).ok()?))
}

/// What a state machine returns for the commands of one log entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Execution {
    /// The replies. They are stored for retries, and returned in [`Output::Executed`](crate::Output::Executed).
    pub replies: Vec<u8>,
    /// A hash of the replies to compare with other nodes, if equal replies always have equal bytes.
    pub digest: Option<u64>,
}

/// A committed entry that this node cannot apply. The node must stop, or its state would differ from its peers'.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("entry {index} cannot be applied: {reason}")]
#[non_exhaustive]
pub struct ApplyError {
    /// The log index of the entry.
    pub index: u64,
    /// What is wrong with the entry.
    pub reason: String,
}

/// The session table of a state machine, which keeps a retried command from being executed twice.
///
/// It is part of the replicated state, so keep it beside the state machine and save it in every snapshot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Replicated {
    sessions: Sessions,
}

impl Default for Replicated {
    fn default() -> Self {
        let limits = Limits {
            max_sessions: 10_000,
            ..Limits::default()
        };
        Self {
            sessions: Sessions::new(limits),
        }
    }
}

impl Replicated {
    /// Applies a batch, and calls `execute` with each [list of commands](crate::Framing) that is not a duplicate.
    ///
    /// # Errors
    ///
    /// If an entry cannot be decoded, or `execute` fails. Stop the node, and discard this table.
    pub fn apply(
        &mut self,
        batch: &Batch,
        mut execute: impl FnMut(&[u8]) -> Result<Execution, String>,
    ) -> Result<Report, ApplyError> {
        let mut entries = Vec::with_capacity(batch.entries.len());
        for &(index, ref entry) in &batch.entries {
            let fail = |reason| ApplyError { index, reason };
            let (mark, command) = decode_entry(entry)
                .ok_or_else(|| fail("its format is unknown; upgrade this node".to_string()))?;
            let mut digest = Ok(None);
            let outcome = self.sessions.apply(index, command, |commands| {
                let mut replies = Vec::new();
                digest = execute(commands).map(|execution| {
                    replies = execution.replies;
                    execution.digest
                });
                replies.into()
            });
            entries.push(Applied {
                index,
                mark,
                outcome,
                digest: digest.map_err(fail)?,
            });
        }
        Ok(Report::Applied {
            last_index: batch.last_index,
            entries,
        })
    }

    /// Encodes the table for a snapshot file: its length as 4 big-endian bytes, and then its contents.
    pub fn encode(&self) -> Vec<u8> {
        let sessions = self.sessions.encode();
        let length = u32::try_from(sessions.len()).expect("a session table is smaller than 4 GiB");
        [&length.to_be_bytes(), &*sessions].concat()
    }

    /// Decodes the contents that follow the length in the result of [`Replicated::encode`].
    ///
    /// # Errors
    ///
    /// If `contents` is not a session table.
    pub fn decode(contents: &[u8]) -> Result<Self, DecodeError> {
        Sessions::decode(contents).map(|sessions| Self { sessions })
    }
}
