//! The problems that syncing cannot fix, and that need an operator.

use alloc::string::String;
use core::fmt;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{ApplyError, EntryRefused, LiveEvent, ReplicaId};

use super::{Replica, ReplicaError};
use crate::SyncMessage;

/// A problem that a replica detected and cannot fix by itself, such as another process using its replica ID. See
/// [`Replica::alarm`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Alarm {
    /// The replica received a message sent under its own ID.
    ///
    /// Either another process started from the same saved state, or the network returns messages to their sender.
    ///
    /// If `claimed` exceeds `made`, another process certainly uses the ID, or this replica was rolled back.
    /// [`Store::is_superseded`](quorate_crdt::Store::is_superseded) then returns `true`. Stop the other process, and
    /// start this replica with [`Replica::restart`].
    OwnId {
        /// This replica's ID.
        replica: ReplicaId,
        /// The number of this replica's events according to the message.
        claimed: u64,
        /// The number of events that this replica has created.
        made: u64,
    },
    /// A member permanently refused to admit this replica in its current state. You can still export its data.
    Refused {
        /// The member that refused the admission.
        by: ReplicaId,
        /// The reason for the refusal.
        reason: EntryRefused,
    },
    /// No member has admitted this replica, despite many requests.
    ///
    /// Its contacts have left, or the membership log is stalled. Raised after 64 sync rounds, and each time that number
    /// doubles.
    Unanswered {
        /// The number of sync rounds in which the replica has requested admission.
        rounds: u64,
    },
    /// A received write is dated more than [`max_clock_skew`](crate::ReplicaConfig::max_clock_skew) ahead.
    ///
    /// The write is merged. Either its author's clock was wrong, or this replica's is.
    #[non_exhaustive]
    ClockSkew {
        /// The ID under which the write was made.
        author: ReplicaId,
        /// How far the write's time is ahead of the local clock.
        ahead: Micros,
    },
    /// A `TagStore` has dropped a torn record at the end of its log.
    ///
    /// That is expected after a crash, or in a copy of a running node's log. Otherwise the file was cut short or
    /// partly zeroed. Keep these bytes before the next commit, which overwrites them.
    #[non_exhaustive]
    TornLog {
        /// The number of bytes that were dropped.
        bytes: usize,
    },
    /// A member of a `TagStore`'s cluster has not answered for `ClusterConfig::peer_timeout`.
    ///
    /// Raised again whenever the silence has doubled, and at least every ten minutes.
    #[non_exhaustive]
    SilentPeer {
        /// The member.
        node: NodeId,
        /// The time since its last answer.
        silence: Micros,
    },
    /// Two tag stores use one node ID. Only the one that receives this node's messages replicates.
    #[non_exhaustive]
    DuplicateNode {
        /// The ID.
        node: NodeId,
    },
    /// A `TagStore` could not rewrite its log. It keeps the old one, and tries again in a minute.
    #[non_exhaustive]
    RewriteFailed {
        /// The host's error.
        reason: String,
    },
    /// A `TagStore` has discarded a peer's snapshot, and will request another.
    #[non_exhaustive]
    InvalidTransfer {
        /// The sender.
        node: NodeId,
        /// What is wrong with the snapshot.
        reason: String,
    },
}

impl Replica {
    /// Returns the problem that the last step found, or `None` in a healthy cluster.
    ///
    /// Check it after a failed step too, because it says more than the error. Also treat
    /// [`Effects::diverged_from`](super::Effects::diverged_from) as an alarm.
    pub fn alarm(&self) -> Option<&Alarm> {
        self.alarm.as_ref()
    }

    pub(super) fn clock_skew(&self, now: Micros, live: &[LiveEvent]) -> Option<Alarm> {
        let event = live
            .iter()
            .find(|event| event.at > now + self.config.max_clock_skew)?;
        Some(Alarm::ClockSkew {
            author: event.dot.replica,
            ahead: event.at - now,
        })
    }

    /// Refuses a message that came under the own id. If it counts events that were not made here, the id
    /// is used up.
    pub(super) fn refuse_own_id(&mut self, message: &SyncMessage) -> ReplicaError {
        let replica = self.id();
        let seen = match message {
            SyncMessage::Ack { durable, .. } => Some(durable),
            SyncMessage::Delta(delta) => Some(&delta.upto),
            SyncMessage::Full(full) | SyncMessage::Admission { full, .. } => Some(&full.context),
            SyncMessage::Readmit { seen, .. } => Some(seen),
            SyncMessage::Partial(partial) => Some(partial.context()),
            SyncMessage::Digest(_) | SyncMessage::Signal { .. } => None,
        };
        let claimed = seen.map_or(0, |seen| seen.get(self.store.author()));
        let made = self.store.authored();
        self.alarm = Some(Alarm::OwnId {
            replica,
            claimed,
            made,
        });
        if claimed <= made {
            return ReplicaError::Stranger { from: replica };
        }
        self.store.mark_id_reused();
        ReplicaError::Apply(ApplyError::OwnEventsAhead {
            replica,
            claimed,
            made,
        })
    }
}

impl fmt::Display for Alarm {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::OwnId {
                replica,
                claimed,
                made,
            } if claimed > made => write!(
                f,
                "a message from this replica's own ID, {replica}, has {claimed} of its events, \
                 but it made only {made}: another process uses the ID, or this state was rolled \
                 back; switch to a new ID"
            ),
            Self::OwnId { replica, .. } => write!(
                f,
                "received a message from this replica's own ID, {replica}: another process \
                 opened the same saved state, or the network echoes messages"
            ),
            Self::ClockSkew { author, ahead } => write!(
                f,
                "a write by {} is dated {ahead} s ahead of this node's clock; check both clocks",
                author.node
            ),
            Self::TornLog { bytes } => write!(
                f,
                "dropped {bytes} unreadable bytes at the end of the log; check the disk, unless \
                 the node crashed or the log is a copy"
            ),
            Self::SilentPeer { node, silence } => write!(
                f,
                "{node} has not answered for {silence} s; check that it runs, and has \
                 this node among its members"
            ),
            Self::DuplicateNode { node } => write!(
                f,
                "two processes use the ID {node}; stop one, or restart it with a new ID"
            ),
            Self::RewriteFailed { reason } => write!(
                f,
                "the log cannot be rewritten, and keeps growing: {reason}"
            ),
            Self::InvalidTransfer { node, reason } => {
                write!(f, "{node} sent an invalid snapshot: {reason}")
            }
            Self::Refused { by, reason } => {
                write!(f, "{by} refused to admit this replica: {reason}")
            }
            Self::Unanswered { rounds } => write!(
                f,
                "no member has admitted this replica after {rounds} rounds: its contacts have \
                 left, or the membership log is stalled"
            ),
        }
    }
}
