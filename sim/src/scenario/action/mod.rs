//! What can be done to a cluster from outside: faults, and operations of its users.
//!
//! A scenario is a configuration, a seed and a list of timed actions. An action taken by hand in
//! the lab is one more of them, so every run, edited or not, can be written down and repeated.

mod change;
mod json;
#[cfg(feature = "schema")]
mod schema;
mod words;

use quorate::{Micros, NodeId};
use serde::{Deserialize, Serialize};

#[cfg(feature = "schema")]
use crate::scenario::{limits, restrictions};

pub use change::{DiskChange, LinkChange};

/// A fault or an operation that a scenario applies to the simulated cluster, such as a crash, a partition or a write.
/// In JSON, the field `do` selects the kind of action.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(tag = "do"))]
#[serde(remote = "Self", rename_all = "snake_case", deny_unknown_fields)]
pub enum Action {
    /// Crashes the node. Writes that were not synced are lost.
    Crash {
        /// The node.
        node: NodeId,
    },
    /// Restarts a crashed node from its disks.
    Restart {
        /// The node.
        node: NodeId,
    },
    /// Restarts a crashed node with its old ID and empty disks. This is outside the fault model, because the node
    /// forgets its votes and acknowledgements.
    RestartEmpty {
        /// The node.
        node: NodeId,
    },
    /// Pauses the node. Its input is queued until it resumes.
    Pause {
        /// The node.
        node: NodeId,
    },
    /// Resumes a paused node, which first handles its queued input in order.
    Resume {
        /// The node.
        node: NodeId,
    },
    /// Cuts the links between the node and all other nodes, in both directions.
    Isolate {
        /// The node.
        node: NodeId,
    },
    /// Lets nodes communicate only if they share a group. A node in several groups is a bridge. Unlisted nodes
    /// belong to the first group. Replaces all earlier cuts between nodes.
    Partition {
        /// The node IDs in each group.
        groups: Vec<Vec<NodeId>>,
    },
    /// Cuts one link in both directions.
    Cut {
        /// The node or client at one end of the link.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::link_end))]
        a: NodeId,
        /// The node or client at the other end.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::link_end))]
        b: NodeId,
    },
    /// Blocks messages from one set of nodes to another. The reverse direction is unchanged.
    CutOneWay {
        /// The senders.
        from: Vec<NodeId>,
        /// The receivers.
        to: Vec<NodeId>,
    },
    /// Restores one link to the scenario's settings, in both directions.
    Mend {
        /// The node or client at one end of the link.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::link_end))]
        a: NodeId,
        /// The node or client at the other end.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::link_end))]
        b: NodeId,
    },
    /// Makes one link lose messages in both directions.
    Lossy {
        /// The node or client at one end of the link.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::link_end))]
        a: NodeId,
        /// The node or client at the other end.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::link_end))]
        b: NodeId,
        /// The share of messages lost, in thousandths.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::within(limits::SHARE)))]
        permille: u32,
    },
    /// Changes the settings of one direction of a link.
    Link(LinkChange),
    /// Restores every link. Crashed nodes stay down.
    Heal,
    /// Changes one node's disk settings, to make syncs slow, skip syncs or tear writes.
    Disk(DiskChange),
    /// Restores one node's disks to the scenario's settings.
    MendDisk {
        /// The node.
        node: NodeId,
    },
    /// Erases the node's disks, and crashes the node if it is running.
    LoseDisk {
        /// The node.
        node: NodeId,
    },
    /// Makes the node's clock run fast or slow.
    Drift {
        /// The node.
        node: NodeId,
        /// The drift in parts per million. A negative value slows the clock.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::either_way(limits::DRIFT)))]
        ppm: i32,
    },
    /// Moves the node's clock forward or back.
    Jump {
        /// The node.
        node: NodeId,
        /// The jump in microseconds. A negative value moves the clock back.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::either_way(limits::JUMP)))]
        by: i64,
    },
    /// Makes a voter start an election.
    Campaign {
        /// The node.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::voter))]
        node: NodeId,
    },
    /// Transfers leadership to a voter.
    Transfer {
        /// The voter that should become the leader.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::voter))]
        node: NodeId,
    },
    /// Writes a key through a voter.
    Put {
        /// The voter that receives the request.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::voter))]
        node: NodeId,
        /// The key.
        key: u32,
        /// The value.
        value: u64,
    },
    /// Reads a key through a voter.
    Get {
        /// The voter that receives the request.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::voter))]
        node: NodeId,
        /// The key.
        key: u32,
    },
    /// Adds an element to the node's set. A draining worker refuses it.
    Add {
        /// The replica's node.
        node: NodeId,
        /// The element.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::element))]
        element: String,
    },
    /// Removes an element from the node's set. A draining worker refuses it.
    Remove {
        /// The replica's node.
        node: NodeId,
        /// The element.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::element))]
        element: String,
    },
    /// Prunes the node's tombstones according to `sets.prune`.
    Prune {
        /// The replica's node.
        node: NodeId,
    },
}

/// A fault or an operation in a scenario, with the simulated time at which it is applied to the cluster. In JSON, this
/// is the action's object with an extra field `at`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimedAction {
    /// When the action happens, in microseconds of simulated time.
    pub at: Micros,
    /// The action.
    pub action: Action,
}

impl Action {
    /// Returns the node that the action targets, or `None` for an action on links or on the whole network.
    pub fn node(&self) -> Option<NodeId> {
        match *self {
            Self::Crash { node }
            | Self::Restart { node }
            | Self::RestartEmpty { node }
            | Self::Pause { node }
            | Self::Resume { node }
            | Self::Isolate { node }
            | Self::Disk(DiskChange { node, .. })
            | Self::MendDisk { node }
            | Self::LoseDisk { node }
            | Self::Drift { node, .. }
            | Self::Jump { node, .. }
            | Self::Campaign { node }
            | Self::Transfer { node }
            | Self::Put { node, .. }
            | Self::Get { node, .. }
            | Self::Add { node, .. }
            | Self::Remove { node, .. }
            | Self::Prune { node } => Some(node),
            Self::Partition { .. }
            | Self::Cut { .. }
            | Self::CutOneWay { .. }
            | Self::Mend { .. }
            | Self::Lossy { .. }
            | Self::Link(_)
            | Self::Heal => None,
        }
    }
}
