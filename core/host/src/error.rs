//! Why a node does not start, why it stops, and what it warns about.

use alloc::string::String;

use quorate_base::NodeId;
use quorate_raft::roster::Exclusion;
use quorate_raft::{ConfigError, JournalError, MembershipError, StepError};

const REPLACE: &str = "remove this node from its group, and add one with a new ID";

/// The reason why a node cannot be created or opened. Its directory is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum OpenError {
    /// The directory holds a node that has taken part in a group.
    #[error("the directory already holds a node: open it instead of creating it")]
    AlreadyCreated,
    /// The directory holds no node.
    #[error(
        "the directory holds no node: check the path, or create the node if this is its first start"
    )]
    NotCreated,
    /// The directory belongs to another node.
    #[error("this is the directory of node {}, not of node {}", found.0, expected.0)]
    OtherNode {
        /// The ID in the directory.
        found: NodeId,
        /// The ID in the options.
        expected: NodeId,
    },
    /// The initial voters do not include the node itself.
    #[error("node {} is not among the initial voters: add it, or join an existing group", .0.0)]
    NotAFounder(NodeId),
    /// The directory has `node.json`, but no journal.
    #[error("the journal is missing: {REPLACE}")]
    MissingJournal,
    /// The journal once held records, and now has none.
    #[error("the journal is empty: {REPLACE}")]
    EmptyJournal,
    /// The snapshot at this index, from which the journal starts, is missing.
    #[error("snapshot-{0} is missing: {REPLACE}")]
    MissingSnapshot(u64),
    /// `node.json` cannot be read.
    #[error("node.json is damaged ({0}): {REPLACE}")]
    DamagedRoster(&'static str),
    /// The journal cannot be replayed.
    #[error(transparent)]
    Journal(#[from] JournalError),
    /// The initial voters are invalid.
    #[error(transparent)]
    Membership(#[from] MembershipError),
    /// A setting is invalid, or the stored state is inconsistent.
    #[error(transparent)]
    Config(#[from] ConfigError),
}

/// The reason why a node has stopped.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Stop {
    /// The node was closed on request.
    #[error("the node was closed")]
    Closed,
    /// A file could not be written, synced or read.
    #[error("storage failed ({0}): fix the disk, and restart the node")]
    Storage(String),
    /// The node was removed from its group, or has lost data.
    #[error("{0}: add a node with a new ID")]
    Excluded(String),
    /// The state machine could not apply a command, or could not save or load a snapshot.
    #[error("the state machine failed: {0}")]
    Machine(String),
    /// The driver ended without stopping the node, because it panicked or its runtime was shut down.
    #[error("the node's driver panicked, or its runtime was shut down: restart the node")]
    Aborted,
}

/// A problem that an operator should know about, although the node keeps running.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Warning {
    /// A peer that is excluded from the group tried to take part.
    #[error("refused a connection: {0}")]
    Excluded(Exclusion),
    /// A peer belongs to another group.
    #[error(
        "refused a connection: node {} belongs to another group; check the addresses, and that all \
         founders were created with the same voters", .0.0
    )]
    OtherGroup(NodeId),
    /// A peer presented this node's own ID, or sent a message that does not belong on its link.
    #[error("refused a connection: node {} does not follow the protocol, or two nodes use this ID", .0.0)]
    Protocol(NodeId),
    /// Raft rejected a peer's message.
    #[error("rejected a message from node {}: {error}", peer.0)]
    Rejected {
        /// The sender.
        peer: NodeId,
        /// The reason for the rejection.
        error: StepError,
    },
    /// The current snapshot file cannot be read.
    #[error("the snapshot at index {index} cannot be sent ({reason}); taking a new one")]
    UnreadableSnapshot {
        /// The index of the snapshot.
        index: u64,
        /// The driver's description of the failure.
        reason: String,
    },
}
