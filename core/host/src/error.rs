//! Why a node does not start, why it stops, and what it warns about.

use alloc::string::String;

use quorate_base::{Micros, NodeId};
use quorate_raft::roster::Exclusion;
use quorate_raft::{ConfigError, JournalError, MembershipError, StepError};

use crate::outvoted::Outvoted;

const REPLACE: &str = "remove this node from its group, and add one with a new ID";

/// The group has committed a higher [application version](crate::Options::version) than this node has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "the data needs application version {required}, and this node has version {own}: run version {required} or \
     later, and set `version` in its options, also for a restore or a new member; to roll back, first lower the \
     group's version while this node is running"
)]
#[non_exhaustive]
pub struct Outdated {
    /// The version of this node.
    pub own: u32,
    /// The version of the data.
    pub required: u32,
}

/// The reason why a node cannot be created or opened. Its directory is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum OpenError {
    /// The directory holds a node that has taken part in a group.
    #[error("the directory already holds a node: open it instead of creating it")]
    AlreadyCreated,
    /// The directory holds no node.
    #[error(
        "the directory holds no node: check the path; create the node only if this is its first start; if its \
         disk was lost, {REPLACE}"
    )]
    NotCreated,
    /// A file of a backup is damaged or missing.
    #[error(
        "the backup is damaged or incomplete: copy it again, or use another. If it is a node's directory and you \
         pass that node's durable store, you can instead move its snapshot file away"
    )]
    DamagedBackup,
    /// The source of a restore holds no log.
    #[error(
        "there is nothing to restore: pass a complete backup, or the directory of a stopped member"
    )]
    NothingToRestore,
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
    /// The log was written by a newer version of the application.
    #[error(transparent)]
    Outdated(#[from] Outdated),
    /// The journal of a restore's source can be read only up to this index.
    #[error(
        "the journal is damaged after index {0}: use another source, or restore up to index {0}, which loses the \
         later writes"
    )]
    DamagedSource(u64),
    /// The source of a restore does not have the requested index.
    #[error(
        "this source can only be restored up to an index from {first} to {last}: choose one, or another source"
    )]
    IndexOutOfRange {
        /// The index of its snapshot.
        first: u64,
        /// Its last intact index.
        last: u64,
    },
    /// The log continues from this index, and neither a snapshot nor the durable state has reached it.
    #[error(
        "the store lacks the state at index {0}: pass the durable store of this directory, or use another node"
    )]
    MissingState(u64),
    /// The durable state was not written from this log. It is unchanged.
    #[error(
        "the store does not match this log, because it is from another group, too old, or ahead of the log: pass the \
         current store of this directory, or an empty one for a new node, a backup or a restore up to an earlier index"
    )]
    OtherState,
    /// The store of a new node has data, which the node would erase. It is unchanged.
    #[error(
        "the store has data but no bookmark, and a new node would erase it: pass an empty database; to keep the \
         data, import it with commands"
    )]
    StoreNotEmpty,
    /// A majority has outvoted the node, and its snapshot or its durable state already has the wrong result.
    #[error(transparent)]
    Diverged(Outvoted),
}

/// The reason why a node has stopped.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Stop {
    /// The node was closed on request.
    #[error("the node was closed")]
    Closed,
    /// A file could not be written, synced or read.
    #[error("storage failed ({0}): fix the cause, and restart the node")]
    Storage(String),
    /// The node was removed from its group, or has lost data.
    #[error("{0}: add a node with a new ID")]
    Excluded(String),
    /// The state machine could not apply a command, or could not load a snapshot.
    #[error("the state machine failed: {0}")]
    Machine(String),
    /// The snapshot file at this index does not match its hash.
    #[error("snapshot-{0} is damaged: {REPLACE}")]
    DamagedSnapshot(u64),
    /// The leader's log contradicts the entry that this node has committed at this index.
    #[error(
        "the group has lost the committed entry {0}, probably because a node was started from an old copy of its \
         directory: keep this directory, which has the lost writes, and restore a new group from it or replace \
         this node"
    )]
    Contradicted(u64),
    /// The driver ended without stopping the node, because it panicked or its runtime was shut down.
    #[error("the node's driver panicked, or its runtime was shut down: restart the node")]
    Aborted,
    /// The node has met an entry or a snapshot of a newer version of the application.
    #[error(transparent)]
    Outdated(Outdated),
    /// The first snapshot of a restored group could not be written.
    #[error(
        "the restored state cannot be saved ({0}): fix that and restore again, or restore up to an earlier index"
    )]
    RestoreFailed(String),
    /// The snapshot of the initial state could not be written.
    #[error("the initial state cannot be saved ({0}): fix that, and start the node again")]
    FirstStateFailed(String),
    /// A majority has outvoted the node, or the replay after a restart has given the wrong result again.
    #[error(transparent)]
    Diverged(Outvoted),
}

/// A problem that an operator should know about, although the node keeps running.
///
/// Equal warnings about a refused connection repeat at most once a minute.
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
    /// A founder has another initial state than this node.
    #[error(
        "refused a connection: node {} has another initial state, or equal states give different snapshots; give all \
         founders the same state, and create those that had another one again, in empty directories", .0.0
    )]
    OtherFirstState(NodeId),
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
    /// A node that is not a member has tried to exclude this one.
    #[error("ignored node {}, which is not a member: stop it, or check its addresses", .0.0)]
    Stranger(NodeId),
    /// A snapshot could not be written, or could not be read again.
    #[error("a snapshot failed, and will be retried; the log grows until one succeeds: {0}")]
    SnapshotFailed(String),
    /// The state machine has fallen too far behind the log.
    #[error(
        "the state machine is {0} bytes behind; this node accepts no entries until it catches up"
    )]
    Backlog(u64),
    /// The current snapshot file cannot be read.
    #[error("the snapshot at index {index} cannot be sent ({reason}); taking a new one")]
    UnreadableSnapshot {
        /// The index of the snapshot.
        index: u64,
        /// The driver's description of the failure.
        reason: String,
    },
    /// The system clocks of this node and a peer differ.
    #[error(
        "the clocks of this node and node {} differ by {} s: correct the one that is wrong",
        peer.0, skew.0 / 1_000_000
    )]
    ClockSkew {
        /// The peer.
        peer: NodeId,
        /// The difference.
        skew: Micros,
    },
    /// The group's time is this far ahead of the node's system clock.
    #[error(
        "the group's time is {} s ahead of this node's clock: correct the clock; if it is right, reset the time with \
         a restore", .0.0 / 1_000_000
    )]
    TimeAhead(Micros),
    /// A write has taken six election timeouts, and at least three seconds.
    #[error(
        "the disk or the store hangs; this node accepts no entries until it recovers, and gives up the lead \
         if another member can continue"
    )]
    DiskHangs,
    /// Commands are delayed, because snapshots cannot keep the log within its limit. It repeats at most once a minute.
    #[error(
        "commands are slowed down during a snapshot: raise `max_log_bytes`, or use a durable state"
    )]
    Throttled,
    /// A member needs another snapshot before it has caught up with the last.
    #[error("node {} has not caught up, and needs another snapshot: if this repeats, reduce the writes", .0.0)]
    SlowMember(NodeId),
    /// A member has waited for half a minute while its snapshot is written. It repeats at most once a minute.
    #[error("node {} is still waiting for a snapshot to be written", .0.0)]
    SlowSnapshot(NodeId),
    /// The directory, or the source of a restore, last ran at a higher [application version](crate::Options::version).
    #[error(
        "the data last ran at application version {previous}, and this node has version {own}, which may misread it: \
         unless you planned this rollback, stop the node, and repeat the start or the restore with version {previous}"
    )]
    #[non_exhaustive]
    Rollback {
        /// The version of this node.
        own: u32,
        /// The version at which the data last ran.
        previous: u32,
    },
}
