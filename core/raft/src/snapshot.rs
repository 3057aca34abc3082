//! Snapshots: a prefix of the log replaced by what it led to.
//!
//! The kernel never sees the data of a state machine. It knows where a snapshot stands in the log
//! and who belonged to the group there; the host keeps the data, ships it beside the message
//! that announces it, and installs it when the write that names it is to become durable.

use super::log::Boundary;
use super::membership::Membership;

/// The metadata of a snapshot: its log position and membership. You store the state machine's data yourself.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Snapshot {
    /// The index, term and prefix hash of the last entry that the snapshot covers. All are zero before the first
    /// snapshot.
    pub position: Boundary,
    /// The group's membership as of the last entry that the snapshot covers.
    pub membership: Membership,
}

/// The result of sending a snapshot to a follower.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SnapshotOutcome {
    /// The snapshot was delivered. The follower's next reply shows whether it was installed.
    Arrived,
    /// The snapshot was lost, or the follower rejected it.
    Failed,
}

/// Whether a snapshot message is accompanied by the state machine's data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SnapshotContent {
    /// You must send the state machine's data along with the message.
    State,
    /// No data is sent, because the receiver is a witness and has no state machine.
    PositionOnly,
}
