//! What no synchronisation mends: an operator has to know.

use core::fmt;

use super::{Replica, ReplicaError};
use crate::{ApplyError, EntryRefused, ReplicaId, SyncMessage};

/// A problem that a replica cannot fix by itself. See [`Replica::alarm`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Alarm {
    /// A message came under the id of the replica that received it. Another process goes on from the same
    /// saved state, or the network returns messages to their sender.
    ///
    /// If more events are `claimed` than were `made` here, it is certain: another process uses the id, or
    /// this one was rolled back. The id is then used up, as
    /// [`Store::is_superseded`](crate::Store::is_superseded) says, and
    /// [`Store::reincarnate`](crate::Store::reincarnate) goes on under another.
    OwnId {
        /// The id.
        replica: ReplicaId,
        /// How many of its events the message counts.
        claimed: u64,
        /// How many were made here.
        made: u64,
    },
    /// A member says that this replica cannot take part as it is, and will never be able to. What it
    /// holds is still there, to be exported.
    Refused {
        /// The member.
        by: ReplicaId,
        /// Why.
        reason: EntryRefused,
    },
    /// This replica has asked to be taken in for so many rounds, and no member has done it. Its contacts
    /// have left, or the membership log stands still. Said after 64 rounds, and each time they double.
    Unanswered {
        /// The rounds.
        rounds: u64,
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

    /// Refuses a message that came under the own id. If it counts events that were not made here, the id
    /// is used up.
    pub(super) fn refuse_own_id(&mut self, message: &SyncMessage) -> ReplicaError {
        let replica = self.id();
        let seen = match message {
            SyncMessage::Ack { durable, .. } => Some(durable),
            SyncMessage::Delta(delta) => Some(&delta.upto),
            SyncMessage::Full(full) | SyncMessage::Admission { full, .. } => Some(&full.context),
            SyncMessage::Readmit { seen, .. } => Some(seen),
            SyncMessage::Digest(_) => None,
        };
        let claimed = seen.map_or(0, |seen| seen.get(replica));
        let made = self.store.context().get(replica);
        self.alarm = Some(Alarm::OwnId {
            replica,
            claimed,
            made,
        });
        if claimed <= made {
            return ReplicaError::Stranger { from: replica };
        }
        self.store.supersede();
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
