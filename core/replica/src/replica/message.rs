//! The messages between replicas.

use alloc::sync::Arc;

use quorate_crdt::{Delta, Epoch, FullState, PartialState, ReplicaId, Table, VersionVector};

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
    Digest(Digest),
    /// A message that detects losses, or chooses the sender of a large transfer.
    Signal {
        /// The epoch of the sender's membership table.
        epoch: Epoch,
        /// The signal.
        signal: Signal,
    },
    /// The events that the receiver lacks.
    Delta(Delta),
    /// The sender's full state, for a receiver that is behind the sender's pruning horizon.
    Full(FullState),
    /// The same for a large state, without the live events that the receiver has.
    Partial(PartialState),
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

/// A flow-control message. It affects only when events are sent, so losing or repeating one never costs data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Signal {
    /// Requests a `Pong` and an acknowledgement, once everything received so far is durable.
    Ping {
        /// The sender's sync round.
        round: u64,
    },
    /// The reply to a `Ping`.
    Pong {
        /// The round of that `Ping`.
        round: u64,
    },
    /// The sender has a bulk transfer for the receiver. It repeats the offer until it is `Done`.
    Offer {
        /// The approximate number of events in the transfer.
        events: u64,
    },
    /// The sender wants the transfer from this peer, and from no other.
    Accept,
    /// The transfer is complete, or no longer needed.
    Done,
}
