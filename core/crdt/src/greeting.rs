//! Sync requests and responses, which also detect that two programs used one replica ID.
//!
//! A version vector counts the events of a replica, but does not identify them. Two programs that continue from one
//! saved state under one ID make different events with the same dot. Their vectors become equal while their contents
//! stay different, without an error. A [`Greeting`] therefore carries a hash of the content, and an [`Answer`] carries
//! the times of the events that its update follows, as Raft log entries come with the term of their predecessor.
//!
//! The two version vectors determine when a sync detects that the live events differ:
//!
//! - If the vectors are equal, the difference is detected immediately.
//! - If the receiver has no event that the sender lacks, it is detected before anything is merged.
//! - If each side has events that the other lacks, it is also detected before the merge, unless the receiver has
//!   removed or superseded an event that is still live at the sender. In that case the next sync detects it.
//!
//! Two cases are not detected: two events with one dot that are equal down to the microsecond, and an event that the
//! other side has already removed by the time they sync. The times of removed events come from tombstones, so the
//! standalone CRDTs do not prune by default what was written under an ID that a program chose.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{ApplyError, Delta, Dot, Epoch, FullState, ReplicaId, StoreError, VersionVector};
use crate::Micros;

/// A sync request: a replica's version vector and a hash of its content.
///
/// Its encoding takes about eight bytes for every session that wrote under an ID from [`ReplicaId::fresh`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Greeting {
    /// The sender's membership epoch.
    pub epoch: Epoch,
    /// The version vector of the events that the sender has seen.
    pub context: VersionVector,
    /// A hash of the sender's live events, including their times.
    pub content: u64,
    /// Whether the sender can merge a partial state. Only a set says so.
    pub(crate) accepts_partial: bool,
}

/// A sync response: the update that the sender of a [`Greeting`] lacks, with data to detect a reused replica ID.
///
/// It is made for that replica. One that lacks an event which the request reported may get [`ApplyError::Gap`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Answer {
    /// The update that the requesting replica lacks.
    pub update: Update,
    /// A hash of the responding replica's live events, computed as in a sync request.
    pub content: u64,
    /// The time of each author's last event before the delta, used to detect a reused replica ID.
    ///
    /// There is one entry, in replica order, for each replica that has events both in the delta and before it. An entry
    /// is `None` if the time is no longer known.
    pub follows: Vec<Option<Micros>>,
}

/// An update: either a delta or a full state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Update {
    /// Only the events after a given version.
    Delta(Delta),
    /// The sender's whole state.
    ///
    /// In the response to a set, it can be a *partial state*, which has only the dots of the events that the requester
    /// has seen. Only a set can merge that, and [`into_full`](Self::into_full) returns `None` for it.
    Full(FullState),
}

/// The reason why a sync response was rejected. The state is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum AnswerError {
    /// Two different events have the same ID, because two programs used one replica ID. Recover with
    /// [`Replicated::reconcile`](super::Replicated::reconcile).
    #[error(
        "{}: two programs used the same replica ID; reconcile with the other side's full state",
        describe_clash(*.dot)
    )]
    Clash {
        /// The ID that the two events share, if it is known.
        dot: Option<Dot>,
    },
    /// The update in the response cannot be merged.
    #[error(transparent)]
    Refused(#[from] ApplyError),
}

/// The reason why two states could not be reconciled after a replica ID was reused. The state is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ReconcileError {
    /// The other side's state cannot be merged.
    #[error(transparent)]
    Refused(#[from] ApplyError),
    /// The new replica ID has been used before.
    #[error(transparent)]
    Id(#[from] StoreError),
    /// The two sides have different counter totals for one replica ID, and their last common value is no longer known.
    #[error(
        "cannot reconcile: {replica} counted {here} here and {there} there, from an unknown common value"
    )]
    Rows {
        /// The replica whose counter entry differs.
        replica: ReplicaId,
        /// The entry's total in the local state.
        here: i128,
        /// The entry's total in the other side's state.
        there: i128,
    },
}

impl Answer {
    /// A response that carries a full state, with the hash of the sender's contents.
    #[doc(hidden)]
    pub const fn of_full_state(full: FullState, content: u64) -> Self {
        Self {
            update: Update::Full(full),
            content,
            follows: Vec::new(),
        }
    }
}

impl Update {
    /// Returns the membership epoch in which the update was created.
    pub(super) fn epoch(&self) -> Epoch {
        match self {
            Self::Delta(delta) => delta.epoch,
            Self::Full(full) => full.epoch,
        }
    }

    /// Returns the version vector that a receiver has, at least, after merging this update.
    pub fn context(&self) -> &VersionVector {
        match self {
            Self::Delta(delta) => &delta.upto,
            Self::Full(full) => &full.context,
        }
    }

    /// Converts the update to a full state, or returns `None` if it depends on earlier events.
    ///
    /// A delta from the empty version is a whole state, as long as nothing was pruned.
    pub fn into_full(self) -> Option<FullState> {
        match self {
            Self::Full(full) => full.omitted().is_none().then_some(full),
            Self::Delta(delta) => delta.since.is_empty().then_some(FullState {
                sender: delta.sender,
                epoch: delta.epoch,
                context: delta.upto,
                live: delta.live,
                horizon: delta.since,
                tombstones: delta.tombstones,
            }),
        }
    }
}

impl Delta {
    /// Iterates over the delta's base dots: the last dot in `since` of each replica that has new events in the delta.
    pub(super) fn base_dots(&self) -> impl Iterator<Item = Dot> + '_ {
        base_dots(&self.since, &self.upto)
    }
}

/// Iterates over the last dot in `since` of each replica that has further events in `upto`.
pub(super) fn base_dots<'a>(
    since: &'a VersionVector,
    upto: &'a VersionVector,
) -> impl Iterator<Item = Dot> + 'a {
    let has_new_events = |&(replica, seen): &(ReplicaId, u64)| upto.get(replica) > seen;
    let before = since.iter().filter(has_new_events);
    before.map(|(replica, seen)| Dot::new(replica, seen))
}

/// Describes the symptom of a reused replica ID, for the error message.
fn describe_clash(dot: Option<Dot>) -> String {
    match dot {
        Some(dot) => format!("{dot} identifies two different events"),
        None => "equal versions with different contents".into(),
    }
}
