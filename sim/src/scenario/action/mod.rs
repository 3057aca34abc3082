//! Actions: the faults and user operations that a scenario applies to a cluster.
//!
//! A scenario is a configuration, a seed and a list of timed actions. An action that a user applies in the lab is added
//! to that list, so even an edited run can be saved and repeated.

mod change;
mod json;
mod kind;
mod load;
#[cfg(feature = "schema")]
mod schema;
mod target;
mod text;

use quorate_base::{Micros, NodeId};
use serde::{Deserialize, Serialize};

#[cfg(feature = "schema")]
use crate::scenario::{limits, restrictions};

pub use change::{DiskChange, LinkChange};
pub use load::{load_at, with_noise};
pub use target::Target;

/// A fault or an operation that a scenario applies to the simulated cluster, such as a crash, a partition or a write.
/// In JSON, the field `do` selects the kind of action.
///
/// `N` names a node: by its ID, or in a scenario also by its role, such as `"leader"`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(tag = "do"))]
#[serde(remote = "Action", rename_all = "snake_case", deny_unknown_fields)]
pub enum Action<N = NodeId> {
    /// Crashes the node's machine, which goes silent: its peers must wait for their timeouts. Writes that were not
    /// synced are lost.
    Crash {
        /// The node.
        node: N,
    },
    /// Kills the node's process. This is a crash that closes the node's connections, so its peers notice it and can
    /// elect a leader early.
    Kill {
        /// The node.
        node: N,
    },
    /// Restarts a crashed or killed node from its disks.
    Restart {
        /// The node.
        node: N,
    },
    /// Restarts a crashed node with its old ID and empty disks. This is outside the fault model, because the node
    /// forgets its votes and acknowledgements.
    RestartEmpty {
        /// The node.
        node: N,
    },
    /// Pauses the node. Its input is queued until it resumes.
    Pause {
        /// The node.
        node: N,
    },
    /// Resumes a paused node, which first handles its queued input in order.
    Resume {
        /// The node.
        node: N,
    },
    /// Cuts the links between the node and all other nodes, in both directions.
    Isolate {
        /// The node.
        node: N,
    },
    /// Lets nodes communicate only if they share a group. A node in several groups is a bridge. Unlisted nodes
    /// belong to the first group. Replaces all earlier cuts between nodes.
    Partition {
        /// The node IDs in each group.
        groups: Vec<Vec<N>>,
    },
    /// Cuts one link in both directions.
    Cut {
        /// The node or client at one end of the link.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::link_end))]
        a: N,
        /// The node or client at the other end.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::link_end))]
        b: N,
    },
    /// Blocks messages from one set of nodes to another. The reverse direction is unchanged.
    CutOneWay {
        /// The senders.
        from: Vec<N>,
        /// The receivers.
        to: Vec<N>,
    },
    /// Restores one link to the scenario's settings, in both directions.
    Mend {
        /// The node or client at one end of the link.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::link_end))]
        a: N,
        /// The node or client at the other end.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::link_end))]
        b: N,
    },
    /// Makes one link lose messages in both directions.
    Lossy {
        /// The node or client at one end of the link.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::link_end))]
        a: N,
        /// The node or client at the other end.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::link_end))]
        b: N,
        /// The share of messages lost, in thousandths.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::within(limits::SHARE)))]
        permille: u32,
    },
    /// Changes the settings of one direction of a link.
    Link(LinkChange<N>),
    /// Restores every link. Crashed nodes stay down.
    Heal,
    /// Changes one node's disk settings, to make syncs slow, skip syncs or tear writes.
    Disk(DiskChange<N>),
    /// Restores one node's disks to the scenario's settings.
    MendDisk {
        /// The node.
        node: N,
    },
    /// Erases the node's disks, and crashes the node if it is running.
    LoseDisk {
        /// The node.
        node: N,
    },
    /// Makes the node's clock run fast or slow.
    Drift {
        /// The node.
        node: N,
        /// The drift in parts per million. A negative value slows the clock.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::plus_or_minus(limits::DRIFT)))]
        ppm: i32,
    },
    /// Moves the node's clock forward or back.
    Jump {
        /// The node.
        node: N,
        /// The jump in microseconds. A negative value moves the clock back.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::plus_or_minus(limits::JUMP)))]
        by: i64,
    },
    /// Makes a voter start an election.
    Campaign {
        /// The node.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::voter))]
        node: N,
    },
    /// Transfers leadership to a voter.
    Transfer {
        /// The voter that should become the leader.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::voter))]
        node: N,
    },
    /// Writes a key through a voter.
    Put {
        /// The voter that receives the request.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::voter))]
        node: N,
        /// The key.
        key: u32,
        /// The value.
        value: u64,
    },
    /// Reads a key through a voter.
    Get {
        /// The voter that receives the request.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::voter))]
        node: N,
        /// The key.
        key: u32,
    },
    /// Adds an element to the node's set. A draining worker refuses it.
    Add {
        /// The replica's node.
        node: N,
        /// The element.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::element))]
        element: String,
    },
    /// Removes an element from the node's set. A draining worker refuses it.
    Remove {
        /// The replica's node.
        node: N,
        /// The element.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::element))]
        element: String,
    },
    /// Prunes the node's tombstones according to `sets.prune`.
    Prune {
        /// The replica's node.
        node: N,
    },
    /// Makes every running replica prune all of its tombstones, whether or not the others have seen them.
    PruneAll,
    /// Appends a new value to the log of a node that leads. Unlike `put`, it is never retried, so it can be lost.
    Write {
        /// The node.
        node: N,
    },
    /// Replaces the scenario's load with a constant one, and ends a spike.
    SetLoad {
        /// The new load.
        requests_per_second: u32,
    },
    /// Adds to the load for two minutes, in place of an earlier spike.
    Spike {
        /// The additional load.
        requests_per_second: u32,
    },
    /// Sets the length of the node's running election timer. Its next timeout is random again.
    ElectionTimeout {
        /// The node.
        node: N,
        /// The length in microseconds: at least `raft.election_timeout`, and less than twice that.
        timeout: Micros,
    },
    /// Postpones the sync rounds of the node's replica. It still pushes its writes and answers its peers. A crash ends
    /// the delay.
    DelaySync {
        /// The replica's node.
        node: N,
        /// The time without a round, in microseconds.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::within(limits::SPAN)))]
        by: Micros,
    },
    /// Gives a scaling rule's recorded answer, which holds until the next one. Only the strategy `custom` reads it.
    Answer {
        /// The proposed number of nodes. Without it, the leader makes no decision.
        nodes: Option<u32>,
    },
    /// Ends the recorded answers of a scaling rule. The leader makes no decision after it.
    EndAnswers {
        /// A hash of the settings and the other actions at the time of the recording, which shows a later change.
        checksum: u32,
    },
}

/// A fault or an operation in a scenario, with the simulated time at which it is applied to the cluster. In JSON, this
/// is the action's object with an extra field `at`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimedAction {
    /// When the action happens, in microseconds of simulated time.
    pub at: Micros,
    /// The action.
    pub action: Action<Target>,
}

impl TimedAction {
    /// Schedules an action that names its nodes by ID.
    pub fn new(at: Micros, action: Action) -> Self {
        let action = action.into();
        Self { at, action }
    }

    /// Returns whether the action crashes or kills the node that leads at its time.
    pub const fn takes_down_leader(&self) -> bool {
        matches!(
            self.action,
            Action::Crash {
                node: Target::Leader
            } | Action::Kill {
                node: Target::Leader
            }
        )
    }
}

impl<N: Copy> Action<N> {
    /// Returns whether the action changes the load of the service.
    pub const fn changes_load(&self) -> bool {
        matches!(self, Self::SetLoad { .. } | Self::Spike { .. })
    }

    /// Returns whether the action is a part of a scaling rule's recording, and so not an event of the run.
    pub const fn is_answer(&self) -> bool {
        matches!(self, Self::Answer { .. } | Self::EndAnswers { .. })
    }

    /// Returns whether the action only chooses when a node's timer fires. That is not a fault.
    pub const fn sets_timer(&self) -> bool {
        matches!(self, Self::ElectionTimeout { .. } | Self::DelaySync { .. })
    }

    /// Returns the node that the action targets, or `None` for an action on links or on the whole network.
    pub fn node(&self) -> Option<N> {
        match *self {
            Self::Crash { node }
            | Self::Kill { node }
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
            | Self::Prune { node }
            | Self::Write { node }
            | Self::ElectionTimeout { node, .. }
            | Self::DelaySync { node, .. } => Some(node),
            Self::Partition { .. }
            | Self::Cut { .. }
            | Self::CutOneWay { .. }
            | Self::Mend { .. }
            | Self::Lossy { .. }
            | Self::Link(_)
            | Self::Heal
            | Self::PruneAll
            | Self::SetLoad { .. }
            | Self::Spike { .. }
            | Self::Answer { .. }
            | Self::EndAnswers { .. } => None,
        }
    }
}
