//! Client sessions, which make a retried command take effect only once.
//!
//! A client that gets no reply cannot tell whether its command was lost, so it retries, and the command may enter the
//! log twice. The state machine must detect the duplicate (dissertation, section 6.3). The client opens a *session* and
//! numbers its commands. [`Sessions`] stores the replies, and answers a duplicate with the stored reply.
//!
//! Sessions depend only on the log, so they are identical on every node. They never expire by the clock. When there are
//! too many sessions, the one whose last use has the lowest log index expires.
//!
//! ```
//! # mod quorate { pub use quorate_base::*; pub use quorate_raft as raft; }
//! use quorate::raft::sessions::{Call, Command, Limits, Outcome, Sessions};
//!
//! let mut sessions = Sessions::new(Limits::default());
//! let mut account = 100;
//! // Entry 7 of the log opens a session. The index becomes the session's ID.
//! let opened = sessions.apply(7, Command::Open, |_| unreachable!("nothing to execute"));
//! assert_eq!(opened, Ok(Outcome::Opened { session: 7, expired: None }));
//! // Entry 8 withdraws 10. Entry 9 is a retry of the same command.
//! let call = Call { session: 7, sequence: 1, acknowledged: 0, payload: b"10" };
//! for index in [8, 9] {
//!     let outcome = sessions.apply(index, Command::Call(call), |_| {
//!         account -= 10;
//!         b"done".as_slice().into()
//!     });
//!     assert_eq!(outcome.unwrap().reply(), Some(b"done".as_slice()));
//! }
//! assert_eq!(account, 90);
//! ```

mod command;
mod encoding;

use alloc::collections::{BTreeMap, VecDeque};
use alloc::sync::Arc;

pub use command::{Call, Command};

/// Limits on the number of client sessions, and on the replies that each session stores to answer retried commands.
///
/// The limits are part of the replicated state and are saved in snapshots. Use the same limits on every node, or the
/// nodes will expire different sessions and diverge.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The maximum number of open sessions, at least 1.
    pub max_sessions: u64,
    /// The maximum number of unacknowledged replies per session, at least 1. This is also how many
    /// commands a client can have in flight.
    pub max_replies: u64,
    /// The maximum bytes of stored replies per session, at least 1. The last stored reply may take a session above this
    /// limit.
    pub max_reply_bytes: u64,
}

impl Default for Limits {
    /// Allows 65,536 sessions, each with up to 64 stored replies and 64 KiB.
    fn default() -> Self {
        Self {
            max_sessions: 1 << 16,
            max_replies: 64,
            max_reply_bytes: 1 << 16,
        }
    }
}

/// A table of client sessions. It lets a replicated state machine execute each command at most once, even if the client
/// retries the command.
///
/// Pass every committed command through [`Sessions::apply`], and include [`Sessions::encode`] in
/// your snapshots. The [module documentation](self) has an example.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sessions {
    limits: Limits,
    /// The log index of the last applied command.
    last_index: u64,
    /// The sessions by ID. A session's ID is the index of the entry that opened it.
    by_id: BTreeMap<u64, Session>,
    /// The session IDs by the log index of their last use. The first is the next to expire.
    by_last_use: BTreeMap<u64, u64>,
    /// The total size of the stored replies of all sessions.
    reply_bytes: u64,
    /// Whether duplicates are executed again. Only [`Bug::ExecutesDuplicates`](crate::Bug::ExecutesDuplicates) sets
    /// this.
    #[cfg(feature = "mutants")]
    executes_duplicates: bool,
}

/// The state of one client's session.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Session {
    /// The index of the last log entry that used this session.
    last_used: u64,
    /// The sequence number of the last executed command, or zero if there is none.
    last_sequence: u64,
    /// The unacknowledged replies, oldest first. The last one is the reply to `last_sequence`.
    replies: VecDeque<Arc<[u8]>>,
    reply_bytes: u64,
}

/// The result of applying a session command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// A session was opened.
    Opened {
        /// The ID of the new session.
        session: u64,
        /// The session that was dropped to make room, if any.
        expired: Option<u64>,
    },
    /// The command was executed for the first time.
    Executed {
        /// The state machine's reply to the command.
        reply: Arc<[u8]>,
    },
    /// The command is a duplicate and was not executed again.
    Repeated {
        /// The stored reply from the first execution.
        reply: Arc<[u8]>,
    },
    /// The command is a delayed duplicate. The client has already acknowledged its reply.
    Acknowledged,
    /// The session was closed.
    Closed,
}

impl Outcome {
    /// Returns the reply to an executed or repeated command, or `None` for any other outcome.
    pub fn reply(&self) -> Option<&[u8]> {
        match self {
            Self::Executed { reply } | Self::Repeated { reply } => Some(reply),
            Self::Opened { .. } | Self::Acknowledged | Self::Closed => None,
        }
    }
}

/// The reason why the session table rejected a client's command, such as an expired session or a gap in its sequence
/// numbers. Every node rejects the same commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SessionError {
    /// The session is unknown or has expired. Commands that got no reply may or may not have run. The client must open
    /// a new session, and read the state machine to find out.
    #[error("session {session} is expired or unknown")]
    Expired {
        /// The session ID in the command.
        session: u64,
    },
    /// An earlier command of the session is missing. The client must send that command first, then retry this one.
    #[error("command out of order: send command {expected} first")]
    OutOfOrder {
        /// The sequence number that the session expects next.
        expected: u64,
    },
    /// The client acknowledged a reply to a command that has not been executed.
    #[error("cannot acknowledge reply {acknowledged}: the latest is {last_sequence}")]
    NeverReplied {
        /// The sequence number that the client acknowledged.
        acknowledged: u64,
        /// The sequence number of the last executed command.
        last_sequence: u64,
    },
    /// The session has reached its limit of stored replies. The client must acknowledge the replies that it has
    /// received, and retry.
    #[error("the session holds {replies} replies ({reply_bytes} bytes); acknowledge them first")]
    TooManyReplies {
        /// The number of stored replies.
        replies: u64,
        /// The total size of the stored replies, in bytes.
        reply_bytes: u64,
    },
    /// A log entry was applied twice or out of order.
    #[error("cannot apply entry {index} after entry {last_index}")]
    IndexOutOfOrder {
        /// The log index of the rejected entry.
        index: u64,
        /// The last log index that was applied.
        last_index: u64,
    },
}

impl Sessions {
    /// Creates an empty session table. A limit of 0 is treated as 1.
    pub fn new(limits: Limits) -> Self {
        Self {
            limits: Limits {
                max_sessions: limits.max_sessions.max(1),
                max_replies: limits.max_replies.max(1),
                max_reply_bytes: limits.max_reply_bytes.max(1),
            },
            last_index: 0,
            by_id: BTreeMap::new(),
            by_last_use: BTreeMap::new(),
            reply_bytes: 0,
            #[cfg(feature = "mutants")]
            executes_duplicates: false,
        }
    }

    /// Creates a session table for mutation tests. If `bug` is `ExecutesDuplicates`, the table executes retried
    /// commands again. Other bugs do not affect it.
    #[cfg(feature = "mutants")]
    pub fn with_bug(limits: Limits, bug: crate::Bug) -> Self {
        Self {
            executes_duplicates: bug == crate::Bug::ExecutesDuplicates,
            ..Self::new(limits)
        }
    }

    /// Applies the client command in the log entry at `index`, which opens a session, closes one, or holds a [`Call`].
    ///
    /// For a call that is not a duplicate, runs `execute` on the call's payload. `execute` must be deterministic. The
    /// cost is O(log sessions), plus dropping the acknowledged replies.
    ///
    /// # Errors
    ///
    /// If the command is rejected. Even a rejected call can mark its session as recently used, and drop the replies
    /// that the call acknowledges.
    pub fn apply(
        &mut self,
        index: u64,
        command: Command<'_>,
        execute: impl FnOnce(&[u8]) -> Arc<[u8]>,
    ) -> Result<Outcome, SessionError> {
        if index <= self.last_index {
            return Err(SessionError::IndexOutOfOrder {
                index,
                last_index: self.last_index,
            });
        }
        self.last_index = index;
        match command {
            Command::Open => Ok(self.open(index)),
            Command::Call(call) => self.call(index, call, execute),
            Command::Close { session } => self.close(session),
        }
    }

    /// Returns the number of open sessions.
    pub fn len(&self) -> usize {
        self.by_id.len()
    }

    /// Returns whether no session is open.
    pub fn is_empty(&self) -> bool {
        self.by_id.is_empty()
    }

    /// Returns the limits on sessions and stored replies.
    pub fn limits(&self) -> Limits {
        self.limits
    }

    /// Returns the number and total bytes of a session's stored replies, or `None` if the session does not exist.
    pub fn kept(&self, session: u64) -> Option<(usize, u64)> {
        let session = self.by_id.get(&session)?;
        Some((session.replies.len(), session.reply_bytes))
    }

    /// Returns the total bytes of the stored replies of all sessions, in constant time.
    pub fn reply_bytes(&self) -> u64 {
        self.reply_bytes
    }

    fn open(&mut self, index: u64) -> Outcome {
        let is_full = self.by_id.len() as u64 >= self.limits.max_sessions;
        let expired = if is_full {
            self.by_last_use.pop_first()
        } else {
            None
        };
        let expired = expired.map(|(_, session)| session);
        if let Some(dropped) = expired.and_then(|session| self.by_id.remove(&session)) {
            self.reply_bytes -= dropped.reply_bytes;
        }
        self.by_last_use.insert(index, index);
        self.by_id.insert(index, Session::opened(index));
        Outcome::Opened {
            session: index,
            expired,
        }
    }

    fn close(&mut self, session: u64) -> Result<Outcome, SessionError> {
        let closed = self.by_id.remove(&session);
        let closed = closed.ok_or(SessionError::Expired { session })?;
        self.by_last_use.remove(&closed.last_used);
        self.reply_bytes -= closed.reply_bytes;
        Ok(Outcome::Closed)
    }

    fn call(
        &mut self,
        index: u64,
        call: Call<'_>,
        execute: impl FnOnce(&[u8]) -> Arc<[u8]>,
    ) -> Result<Outcome, SessionError> {
        let id = call.session;
        let session = self.by_id.get_mut(&id);
        let session = session.ok_or(SessionError::Expired { session: id })?;
        self.by_last_use.remove(&session.last_used);
        self.by_last_use.insert(index, id);
        session.last_used = index;
        let bytes_before = session.reply_bytes;
        session.acknowledge(call.acknowledged)?;
        self.reply_bytes -= bytes_before - session.reply_bytes;
        let (sequence, expected) = (call.sequence, session.last_sequence + 1);
        if sequence > expected {
            return Err(SessionError::OutOfOrder { expected });
        }
        if sequence < expected {
            #[cfg(feature = "mutants")]
            if self.executes_duplicates {
                return Ok(Outcome::Executed {
                    reply: execute(call.payload),
                });
            }
            let reply = session.reply(sequence).cloned();
            return Ok(reply.map_or(Outcome::Acknowledged, |reply| Outcome::Repeated { reply }));
        }
        session.check_room_for_reply(self.limits)?;
        let reply = execute(call.payload);
        session.store_reply(&reply);
        self.reply_bytes += reply.len() as u64;
        Ok(Outcome::Executed { reply })
    }
}

impl Session {
    fn opened(index: u64) -> Self {
        Self {
            last_used: index,
            last_sequence: 0,
            replies: VecDeque::new(),
            reply_bytes: 0,
        }
    }

    /// Returns the sequence number up to which the client has acknowledged the replies.
    fn acknowledged(&self) -> u64 {
        self.last_sequence - self.replies.len() as u64
    }

    /// Drops the stored replies up to sequence number `upto`, which the client has received.
    fn acknowledge(&mut self, upto: u64) -> Result<(), SessionError> {
        if upto > self.last_sequence {
            return Err(SessionError::NeverReplied {
                acknowledged: upto,
                last_sequence: self.last_sequence,
            });
        }
        while self.acknowledged() < upto
            && let Some(reply) = self.replies.pop_front()
        {
            self.reply_bytes -= reply.len() as u64;
        }
        Ok(())
    }

    /// Returns the reply to command `sequence`, if it is still stored.
    fn reply(&self, sequence: u64) -> Option<&Arc<[u8]>> {
        let position = sequence.checked_sub(self.acknowledged() + 1)?;
        self.replies.get(usize::try_from(position).ok()?)
    }

    /// Checks that the limits allow one more stored reply.
    fn check_room_for_reply(&self, limits: Limits) -> Result<(), SessionError> {
        let (replies, reply_bytes) = (self.replies.len() as u64, self.reply_bytes);
        if replies < limits.max_replies && reply_bytes < limits.max_reply_bytes {
            return Ok(());
        }
        Err(SessionError::TooManyReplies {
            replies,
            reply_bytes,
        })
    }

    fn store_reply(&mut self, reply: &Arc<[u8]>) {
        self.last_sequence += 1;
        self.reply_bytes += reply.len() as u64;
        self.replies.push_back(Arc::clone(reply));
    }
}
