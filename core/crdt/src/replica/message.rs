//! What replicas tell each other.

use alloc::sync::Arc;

use crate::{Delta, Epoch, FullState, LiveEvent, ReplicaId, Table, VersionVector};

/// A message of the sync protocol between the replicas of a cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SyncMessage {
    /// An acknowledgement of the sender's durable events, which also requests any events that it lacks.
    Ack {
        /// The epoch of the membership table that the version vector refers to.
        epoch: Epoch,
        /// The sender's durable version vector.
        durable: VersionVector,
    },
    /// Hashes of the sender's state, sent when all of that state is durable.
    ///
    /// A receiver with the same version vector does not reply. Any other replies with an [`Ack`](Self::Ack).
    /// A few reserved values of [`Digest::context`] are flow-control signals instead.
    Digest(Digest),
    /// The events that the receiver lacks.
    Delta(Delta),
    /// The sender's full state, for a receiver that is behind the sender's pruning horizon.
    ///
    /// Between replicas, a large state omits the events that the receiver has. Only a replica can merge that.
    Full(FullState),
    /// A request from a new or retired replica to join the cluster.
    Readmit {
        /// The latest epoch that the sender knows to exclude it.
        since: Epoch,
        /// The sender's version vector, including the agreed event counts of closed replicas.
        seen: VersionVector,
    },
    /// The response that admits a replica, with the state that it needs to join the cluster.
    Admission {
        /// The membership table that admits the receiver.
        table: Arc<Table>,
        /// The sender's full state.
        full: FullState,
    },
}

/// A 24-byte summary of a store's state, for checking whether two replicas are in sync.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Digest {
    /// The epoch of the store's membership table.
    pub epoch: Epoch,
    /// A hash of the version vector.
    pub context: u64,
    /// A hash of the live events.
    ///
    /// Different hashes for the same epoch and version vector indicate a broken invariant, which syncing cannot fix.
    pub live: u64,
}

/// An outgoing sync message, with the ID of the replica to send it to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Envelope {
    /// The replica to send the message to.
    pub to: ReplicaId,
    /// The message to send.
    pub message: SyncMessage,
}

#[derive(Clone, Debug)]
pub(super) struct Outgoing {
    pub(super) to: ReplicaId,
    pub(super) message: Message,
}

/// What a [`SyncMessage`] means. Handlers and queues have only this form.
#[derive(Clone, Debug)]
pub(super) enum Message {
    Ack {
        epoch: Epoch,
        durable: VersionVector,
    },
    Digest(Digest),
    Signal(Epoch, Signal),
    Delta(Delta),
    /// A full state, or a partial one with the event that lists what it omits.
    State(FullState, Option<LiveEvent>),
    Readmit {
        since: Epoch,
        seen: VersionVector,
    },
    Admission {
        table: Arc<Table>,
        full: FullState,
    },
}

/// A signal affects only when events are sent. Losing or repeating one costs time or bytes, and never data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Signal {
    /// Requests a `Pong` and an acknowledgement, once everything received so far is durable.
    Ping { round: u64 },
    /// The reply to the `Ping` of that round.
    Pong { round: u64 },
    /// The sender has a bulk transfer of about this many events. It repeats the offer until it is `Done`.
    Offer { events: u64 },
    /// The sender wants the transfer from this peer, and from no other.
    Accept,
    /// The transfer is complete, or no longer needed.
    Done,
}
