//! Snapshot metadata. A snapshot replaces a prefix of the log with the state machine's data after applying that prefix.
//!
//! The node never sees the state machine's data. It knows only the snapshot's log position and the membership at that
//! position. The application handles the data:
//!
//! - It stores the data.
//! - On the leader, it sends the data along with the snapshot message.
//! - On a follower, it installs the data as part of the disk write that contains the snapshot.

use super::log::Boundary;
use super::membership::Membership;

/// The metadata of a snapshot: its log position and membership. You store the state machine's data yourself.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Snapshot {
    /// The index and term of the last entry that the snapshot covers, and the hash of the log up to that entry. All
    /// three are zero before the first snapshot.
    pub position: Boundary,
    /// The group's membership as of the last entry that the snapshot covers.
    pub membership: Membership,
}

/// The result of sending a snapshot to a follower.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SnapshotOutcome {
    /// The snapshot was delivered. The follower's next reply shows whether the snapshot was installed.
    Arrived,
    /// The snapshot was lost, or the follower rejected it.
    Failed,
}

/// Whether a snapshot message is accompanied by the state machine's data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SnapshotContent {
    /// You must send the state machine's data along with the message.
    State,
    /// No data is sent, because the receiver is a witness: a voter without a state machine.
    PositionOnly,
}
