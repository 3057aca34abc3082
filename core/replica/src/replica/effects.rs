//! The effects and the errors of a replica's step.

use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::{
    ApplyError, Delta, EnterError, Entry, Epoch, Event, FullState, MergeReport, PartialState,
    PruneCertificate, PruneReport, ReadmitError, ReplicaId, Store, StoreError, Table,
    VersionVector,
};

use super::Envelope;
use crate::keyspace::KeyspaceError;

/// A state change that you must make durable, and replay after a restart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// An event created by this replica.
    Event(Event),
    /// A delta that was merged.
    Delta(Delta),
    /// A full state that was merged.
    Full(FullState),
    /// A partial state that was merged. Only [`Replica::redo`](super::Replica::redo) can apply it.
    Partial(PartialState),
    /// The new pruning horizon, after tombstones were pruned.
    Horizon(VersionVector),
    /// A membership log entry that was applied.
    Entered {
        /// The entry's index in the membership log.
        index: Epoch,
        /// The membership change that was applied.
        entry: Entry,
    },
    /// The replica's ID became unusable, because a message had events under that ID that were not made here.
    Superseded,
    /// The replica was readmitted to its cluster.
    Readmitted {
        /// The membership table that admits the replica.
        table: Arc<Table>,
        /// The full state received from a member.
        full: FullState,
    },
}

/// A numbered request to make changes durable, in order and atomically.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Persist {
    /// The request's sequence number, which increases by one with each request.
    pub io: u64,
    /// The changes to write, in order.
    pub changes: Vec<Change>,
}

/// The work that you must do after a step of a CRDT replica, such as sending messages and persisting changes. The
/// buffers are reused, so take what you need before the next step.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Effects {
    /// The messages to send now.
    pub send: Vec<Envelope>,
    /// The changes to make durable. Report completion with [`Input::Persisted`](super::Input::Persisted).
    pub persist: Option<Persist>,
    /// The entries to propose to the membership log. Proposing an entry twice, or late, does no harm.
    pub propose: Vec<Entry>,
    /// The event that a mutation created, or `None` if nothing changed.
    pub event: Option<Event>,
    /// The reports of this step's merges, in order. One message can unblock several buffered deltas.
    pub merged: Vec<MergeReport>,
    /// The result of pruning, if this step pruned tombstones.
    pub pruned: Option<PruneReport>,
    /// The verifiable record of this step's pruning, if the replica has a membership table.
    pub certificate: Option<PruneCertificate>,
    /// A peer's newer epoch, which this replica has not yet reached in the membership log.
    pub behind: Option<Epoch>,
    /// A peer that has the same version vector but different content.
    ///
    /// An invariant is broken on this replica, on the peer or on another disk. Syncing cannot fix it.
    pub diverged_from: Option<ReplicaId>,
    /// The time at which to pass the next [`Input::Tick`](super::Input::Tick).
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

/// The reason why a replica rejected an input or a replayed change. Its data is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReplicaError {
    /// The sender is not active in the membership table.
    #[error("{from} is not an active member in this epoch")]
    Stranger {
        /// The replica that sent the message.
        from: ReplicaId,
    },
    /// The sender named inside the message is not the replica that sent it.
    #[error("the message from {from} names {made_by} as its sender")]
    ForeignSender {
        /// The replica that sent the message.
        from: ReplicaId,
        /// The sender named inside the message.
        made_by: ReplicaId,
    },
    /// A received message could not be merged.
    ///
    /// A step does not return this error for missing dependencies or a different epoch.
    #[error(transparent)]
    Apply(#[from] ApplyError),
    /// The keyspace rejected a local mutation.
    #[error(transparent)]
    Keyspace(KeyspaceError),
    /// A replayed event does not fit the store's state.
    #[error(transparent)]
    Store(StoreError),
    /// The metadata budget is exhausted even after pruning. Remove data or raise the budget.
    #[error(
        "{metadata} bytes of metadata cannot be pruned and the budget is {budget}; remove data \
         or raise the budget"
    )]
    OverBudget {
        /// The size of the metadata that cannot be pruned, in bytes.
        metadata: usize,
        /// The configured metadata budget, in bytes.
        budget: usize,
    },
    /// A membership log entry could not be applied.
    #[error(transparent)]
    Enter(EnterError),
    /// This replica cannot be readmitted.
    #[error(transparent)]
    Readmit(ReadmitError),
    /// A write was reported as durable, but the replica never requested it.
    #[error("write {io} was reported as persisted, but the last one requested is {last}")]
    UnknownPersist {
        /// The reported sequence number.
        io: u64,
        /// The sequence number of the latest write request.
        last: u64,
    },
}

impl Change {
    /// Takes removed data out of the change that `store` has just made. A peer may not know of a removal yet, and a
    /// tombstone from its old file may name what was removed.
    pub(super) fn conceal_removals(&mut self, store: &Store) {
        match self {
            Self::Event(event) if event.payload.is_none() => {
                if let Some(tombstone) = event.tombstone() {
                    event.path = store.revealed_path(&tombstone).to_path();
                }
            }
            Self::Delta(delta) => store.conceal_merged(&mut delta.live, &mut delta.tombstones),
            Self::Full(full) | Self::Partial(PartialState { listed: full, .. }) => {
                store.conceal_merged(&mut full.live, &mut full.tombstones);
            }
            _ => {}
        }
    }
}
