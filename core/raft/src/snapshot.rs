//! Snapshots: a prefix of the log replaced by what it led to.
//!
//! The kernel never sees the data of a state machine. It knows where a snapshot stands in the log
//! and who belonged to the group there; the host keeps the data, ships it beside the message
//! that announces it, and installs it when the write that names it is to become durable.

use super::log::Boundary;
use super::membership::Membership;

/// Where a snapshot stands.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Snapshot {
    /// The last entry it covers, with its term and the hash of the log up to it. All zero before
    /// the first snapshot.
    pub position: Boundary,
    /// Who belongs to the group after that entry.
    pub membership: Membership,
}

/// How the sending of a snapshot ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SnapshotOutcome {
    /// It has arrived; whether it was installed, the follower's next answer will tell.
    Arrived,
    /// It got lost, or the follower refused it.
    Failed,
}

/// Whether a snapshot comes with data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SnapshotContent {
    /// The host ships the state beside the message.
    State,
    /// The receiver is a witness: there is no state to ship.
    PositionOnly,
}
