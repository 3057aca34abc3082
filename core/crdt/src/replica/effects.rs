//! What goes out of a replica, and what is refused.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::Envelope;
use crate::Micros;
use crate::keyspace::KeyspaceError;
use crate::{
    ApplyError, Delta, EnterError, Entry, Epoch, Event, FullState, MergeReport, PruneCertificate,
    PruneReport, ReadmitError, ReplicaId, Stamp, StoreError, Table, VersionVector,
};

/// A change to make durable, as it has to be done again after a restart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// A local event.
    Event(Event),
    /// A delta that was joined.
    Delta(Delta),
    /// A full state that was joined.
    Full(FullState),
    /// The floor was raised.
    Floor(VersionVector),
    /// An entry of the membership log.
    Entered {
        /// Its index in the log.
        index: Epoch,
        /// The entry.
        entry: Entry,
    },
    /// The id is used up: a message counted events of it that were not made here.
    Superseded,
    /// The state in which this replica was readmitted.
    Readmitted {
        /// The table that has it.
        table: Arc<Table>,
        /// The state of a member.
        full: FullState,
    },
}

/// A numbered request to make changes durable, in order and all or nothing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Persist {
    /// Its number; they count up by one.
    pub io: u64,
    /// The changes.
    pub changes: Vec<Change>,
}

/// The actions to carry out after a step. The buffers are reused, so take what you need before the next step.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Effects {
    /// Messages that are free to go now.
    pub send: Vec<Envelope>,
    /// What has to be made durable, and reported by [`Input::Persisted`](super::Input::Persisted).
    pub persist: Option<Persist>,
    /// Entries to propose to the membership log. Proposing one twice, or late, does no harm.
    pub propose: Vec<Entry>,
    /// The event that a mutation made; `None` if it changed nothing.
    pub event: Option<Event>,
    /// What merges did, in their order: one message may bring what others were waiting for.
    pub merged: Vec<MergeReport>,
    /// What a pruning did.
    pub pruned: Option<PruneReport>,
    /// Evidence for the pruning, under a membership table.
    pub certificate: Option<PruneCertificate>,
    /// A peer is in this epoch, which the membership log has not brought here yet.
    pub behind: Option<Epoch>,
    /// A peer with the same version vector shows something else. That is a broken invariant, here,
    /// there or on another disk, and no synchronisation mends it.
    pub diverged_from: Option<ReplicaId>,
    /// When to send the next [`Input::Tick`](super::Input::Tick).
    pub next_deadline: Micros,
}

impl Effects {
    /// Empties everything for the next step.
    pub(super) fn clear(&mut self) {
        self.send.clear();
        self.propose.clear();
        self.merged.clear();
        self.persist = None;
        self.event = None;
        self.pruned = None;
        self.certificate = None;
        self.behind = None;
        self.diverged_from = None;
    }
}

/// Why an input was refused. The state is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReplicaError {
    /// The sender is not active in the membership table.
    #[error("{from} is not an active member in this epoch")]
    Stranger {
        /// The sender.
        from: ReplicaId,
    },
    /// The message was made by another replica than the one that sent it.
    #[error("the message from {from} names {made_by} as its sender")]
    ForeignSender {
        /// Who sent it.
        from: ReplicaId,
        /// Who made it.
        made_by: ReplicaId,
    },
    /// A message could not be joined. (A gap or another epoch is no error here.)
    #[error(transparent)]
    Apply(#[from] ApplyError),
    /// A register in the message was written by a clock that is too far ahead. Nothing of the message
    /// was joined, and it is not acknowledged.
    #[error(
        "a register's timestamp, {} µs, is beyond the limit of {} µs; check the clocks",
        .stamp.time.0, .limit.0
    )]
    ClockSkew {
        /// The stamp.
        stamp: Stamp,
        /// The highest that is accepted now.
        limit: Micros,
    },
    /// A mutation was refused.
    #[error(transparent)]
    Keyspace(KeyspaceError),
    /// A change does not fit the image it is redone on.
    #[error(transparent)]
    Store(StoreError),
    /// The metadata budget is used up, with everything forgotten that may be: remove something, or
    /// raise the budget.
    #[error(
        "{metadata} bytes of metadata cannot be pruned and the budget is {budget}; remove data \
         or raise the budget"
    )]
    OverBudget {
        /// The metadata held that cannot be forgotten, in bytes.
        metadata: usize,
        /// The budget, in bytes.
        budget: usize,
    },
    /// An entry of the membership log was not entered.
    #[error(transparent)]
    Enter(EnterError),
    /// This replica cannot be readmitted.
    #[error(transparent)]
    Readmit(ReadmitError),
    /// A persist was reported that was never asked for.
    #[error("write {io} was reported as persisted, but the last one requested is {last}")]
    UnknownPersist {
        /// The number reported.
        io: u64,
        /// The last number asked for.
        last: u64,
    },
}
