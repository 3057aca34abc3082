//! The replicated state that surrounds a state machine: its sessions, and the ID, time and version of its group.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_base::codec::{DecodeError, Reader, put_varint};
use quorate_raft::sessions::{Call, Command, Limits, Outcome, SessionError, Sessions};

use crate::entry::{Contents, Entry, is_restored};
use crate::task::{Applied, Batch, Report};

/// Precedes the sessions in the snapshot of a group that has an ID.
const GROUP_HEADER: &[u8] = b"group\x01";
/// Takes its place once the group has committed an application version.
const VERSION_HEADER: &[u8] = b"group\x02";
/// The approximate size of an encoded session, apart from its replies.
const SESSION_BYTES: u64 = 8;

/// Session IDs from this one on depend on the ID of the group. They stay below 2^53, for JavaScript.
pub(crate) const FIRST_SCRAMBLED: u64 = 1 << 52;
/// An odd number, and its inverse modulo 2^64.
const SCRAMBLE: u64 = 0x9e37_79b9_7f4a_7c15;
const UNSCRAMBLE: u64 = 0xf1de_83e1_9937_733d;

/// Where and when a command is executed. It is the same on every node, also after a restart.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Context {
    /// The index of the log entry. Concurrent commands can share an entry. It skips ahead at a restore.
    pub index: u64,
    /// The position of the command in its entry, from 0. Each command has a greater `(index, position)` than the last.
    pub position: u64,
    /// The time since the Unix epoch at which the leader received the command. It never goes back, unless a
    /// restore resets it. A minority of wrong clocks can advance it by at most a second.
    ///
    /// It is zero for the commands in a log that precede the ID of the group, as those of Quorate 0.2.0 do.
    pub time: Micros,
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
    group: Option<Group>,
    time: Micros,
    pub(crate) version: u32,
}

/// Maps session IDs to the indexes of the entries that opened them.
///
/// Indexes repeat when a group is created again or restored. If they were the IDs, a client of the earlier group could
/// use up a sequence number of another client, whose command would then be answered without being executed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Group {
    id: u64,
    /// Sessions from before this index keep their index as their ID, so that they survive an upgrade.
    plain_before: u64,
}

impl Group {
    fn session_id(self, index: u64) -> u64 {
        FIRST_SCRAMBLED + (index.wrapping_mul(SCRAMBLE) ^ self.id) % FIRST_SCRAMBLED
    }

    /// No session has the index 0.
    fn session_index(self, id: u64) -> u64 {
        match id / FIRST_SCRAMBLED {
            0 if id < self.plain_before => id,
            1 => (id ^ self.id).wrapping_mul(UNSCRAMBLE) % FIRST_SCRAMBLED,
            _ => 0,
        }
    }
}

type Execute<'a> = dyn FnMut(&[u8], Context) -> Result<Execution, String> + 'a;

fn limits() -> Limits {
    Limits {
        max_sessions: 10_000,
        ..Limits::default()
    }
}

impl Default for Replicated {
    fn default() -> Self {
        Self {
            sessions: Sessions::new(limits()),
            group: None,
            time: Micros::ZERO,
            version: 0,
        }
    }
}

impl Replicated {
    /// Creates an empty table with an injected bug of Raft, for mutation tests.
    #[cfg(feature = "mutants")]
    #[doc(hidden)]
    pub fn with_bug(bug: quorate_raft::Bug) -> Self {
        Self {
            sessions: Sessions::with_bug(limits(), bug),
            ..Self::default()
        }
    }

    /// Applies a batch. Calls `execute` with each [list of commands](crate::Framing) that is not a duplicate, and with
    /// the context of its first command.
    ///
    /// # Errors
    ///
    /// If an entry cannot be decoded, or `execute` fails. Stop the node, and discard this table.
    pub fn apply(
        &mut self,
        batch: &Batch,
        mut execute: impl FnMut(&[u8], Context) -> Result<Execution, String>,
    ) -> Result<Report, ApplyError> {
        let mut entries = Vec::with_capacity(batch.entries.len());
        for &(index, ref bytes) in &batch.entries {
            let applied = self.apply_entry(index, bytes, &mut execute);
            entries.push(applied.map_err(|reason| ApplyError { index, reason })?);
        }
        // This is how the node learns the version and the time of a snapshot.
        if entries.is_empty() {
            entries.push(self.describe(batch.last_index));
        }
        Ok(Report::Applied {
            last_index: batch.last_index,
            entries,
        })
    }

    fn describe(&self, index: u64) -> Applied {
        Applied {
            index,
            mark: 0,
            outcome: Ok(Outcome::Closed),
            digest: None,
            group: self.group(),
            time: self.time,
            version: self.version,
            session_bytes: self.sessions.reply_bytes() + SESSION_BYTES * self.sessions.len() as u64,
        }
    }

    fn apply_entry(
        &mut self,
        index: u64,
        bytes: &[u8],
        execute: &mut Execute<'_>,
    ) -> Result<Applied, String> {
        let entry = Entry::decode(bytes)
            .ok_or_else(|| "its format is unknown; upgrade this node".to_string())?;
        // A new leader's clock may be behind that of the last.
        self.time = self.time.max(entry.time.unwrap_or_default());
        let context = Context {
            index,
            position: 0,
            time: self.time,
        };
        let mut digest = Ok(None);
        let outcome = match entry.contents {
            Contents::Session(command) => self.apply_command(index, command, |commands| {
                let mut replies = Vec::new();
                digest = execute(commands, context).map(|execution| {
                    replies = execution.replies;
                    execution.digest
                });
                replies
            }),
            Contents::RaiseVersion(version) => {
                self.version = self.version.max(version);
                Ok(Outcome::Closed)
            }
            Contents::LowerVersion(version) => {
                self.version = self.version.min(version);
                Ok(Outcome::Closed)
            }
            Contents::Founding(id) => {
                if is_restored(id) {
                    // Only a restore that resets the time stamps this entry.
                    self.time = entry.time.unwrap_or(self.time);
                    self.group = Some(Group {
                        id,
                        plain_before: 0,
                    });
                } else {
                    // Successive leaders may each have proposed an ID.
                    self.group.get_or_insert(Group {
                        id,
                        plain_before: index,
                    });
                }
                Ok(Outcome::Closed)
            }
        };
        Ok(Applied {
            mark: entry.mark,
            outcome,
            digest: digest?,
            ..self.describe(index)
        })
    }

    fn apply_command(
        &mut self,
        index: u64,
        mut command: Command<'_>,
        execute: impl FnOnce(&[u8]) -> Vec<u8>,
    ) -> Result<Outcome, SessionError> {
        let mut id = 0;
        if let Command::Call(Call { session, .. }) | Command::Close { session } = &mut command {
            id = *session;
            *session = self.group.map_or(id, |group| group.session_index(id));
        }
        match self
            .sessions
            .apply(index, command, |list| execute(list).into())
        {
            Ok(Outcome::Opened { expired, .. }) => Ok(Outcome::Opened {
                session: self.group.map_or(index, |group| group.session_id(index)),
                expired,
            }),
            Err(SessionError::Expired { .. }) => Err(SessionError::Expired { session: id }),
            outcome => outcome,
        }
    }

    pub(crate) fn group(&self) -> Option<u64> {
        self.group.map(|group| group.id)
    }

    /// Encodes the table for a snapshot file: its length as 4 big-endian bytes, and then its contents.
    pub fn encode(&self) -> Vec<u8> {
        let mut sessions = Vec::new();
        if let Some(group) = self.group {
            if self.version == 0 {
                sessions.extend_from_slice(GROUP_HEADER);
            } else {
                sessions.extend_from_slice(VERSION_HEADER);
                sessions.extend(self.version.to_be_bytes());
            }
            for number in [group.id, group.plain_before, self.time.0] {
                put_varint(&mut sessions, number);
            }
        }
        sessions.extend(self.sessions.encode());
        let length = u32::try_from(sessions.len()).expect("a session table is smaller than 4 GiB");
        [&length.to_be_bytes(), &*sessions].concat()
    }

    /// Decodes the contents that follow the length in the result of [`Replicated::encode`].
    ///
    /// # Errors
    ///
    /// If `contents` is not a session table.
    pub fn decode(contents: &[u8]) -> Result<Self, DecodeError> {
        let versioned = contents
            .strip_prefix(VERSION_HEADER)
            .and_then(<[u8]>::split_first_chunk);
        let (version, rest) = if let Some((version, rest)) = versioned {
            (u32::from_be_bytes(*version), rest)
        } else if let Some(rest) = contents.strip_prefix(GROUP_HEADER) {
            (0, rest)
        } else {
            return Ok(Self {
                sessions: Sessions::decode(contents)?,
                ..Self::default()
            });
        };
        let mut reader = Reader::new(rest);
        Ok(Self {
            group: Some(Group {
                id: reader.varint()?,
                plain_before: reader.varint()?,
            }),
            time: Micros(reader.varint()?),
            version,
            sessions: Sessions::decode(reader.ahead())?,
        })
    }
}
