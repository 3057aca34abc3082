//! Requests from the application, and their errors.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate_base::NodeId;
use quorate_raft::StepError;
use quorate_raft::roster::Exclusion;
use quorate_raft::sessions::SessionError;

/// The driver's ID of a request. Use each ID only once until the node is restarted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RequestId(pub u64);

/// A request from the application. Each one ends exactly once: as described here, or with
/// [`Output::Failed`](crate::Output::Failed).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    /// Executes a command exactly once. It ends with [`Output::Executed`](crate::Output::Executed).
    Propose(Vec<u8>),
    /// Opens a session for [`Request::Call`]. It ends with [`Output::SessionOpened`](crate::Output::SessionOpened).
    OpenSession,
    /// Executes a command in a session that the application keeps, so that it can be repeated on any node. It ends with
    /// [`Output::Executed`](crate::Output::Executed).
    Call {
        /// The ID of the session.
        session: u64,
        /// The number of the command in its session, from 1. Wait for each reply before you use the next number.
        sequence: u64,
        /// The command.
        command: Vec<u8>,
    },
    /// Performs a linearizable read. It ends with [`Task::Read`](crate::Task::Read).
    Read,
    /// Makes all nodes take a snapshot at the same index. It ends with [`Output::Done`](crate::Output::Done) once this
    /// node's snapshot is durable.
    Checkpoint,
    /// Changes one member, if this node is the leader. It ends with [`Output::Done`](crate::Output::Done) once this
    /// node has applied the change.
    ChangeMembers(Change),
    /// Transfers leadership to the given voter. Without one, a leader picks the voter with the longest log, and other
    /// nodes do nothing. It ends with [`Output::Done`](crate::Output::Done).
    TransferLeadership(Option<NodeId>),
}

/// A change to one member of a group. You can safely repeat it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// Adds the node as a learner, waits until it has caught up, and makes it a voter. If the request fails, the node
    /// may remain a learner.
    Voter(NodeId),
    /// Adds the node as a non-voting member, or demotes a voter.
    Learner(NodeId),
    /// Removes the node. Its ID can never be used again.
    Remove(NodeId),
}

/// The reason why a request did not succeed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RequestError {
    /// The request had no effect and never will. You can safely send it again.
    #[error(transparent)]
    Refused(#[from] Refusal),
    /// The request may have taken effect, or may do so later. Sending a command again can execute it twice, unless you
    /// use the same session and sequence number.
    #[error(transparent)]
    Unknown(#[from] Uncertainty),
}

/// The reason why a request had no effect.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Refusal {
    /// This node knows no leader.
    #[error(
        "no leader is known, so nothing was done: check that most voters are running, and try again"
    )]
    NoLeader,
    /// Only the leader can serve the request.
    #[error("this node is not the leader: send the request to node {}", .0.0)]
    NotLeader(NodeId),
    /// The deadline passed before the request was sent to the leader, or before a read was confirmed.
    #[error("the request timed out, and nothing was done: try again; the leader is node {}", leader.0)]
    TimedOut {
        /// The current leader.
        leader: NodeId,
    },
    /// The node's queue of requests is full.
    #[error(
        "too many requests are waiting, so nothing was done: try again when some have finished"
    )]
    QueueFull,
    /// The command exceeds [`Options::max_command_bytes`](crate::Options::max_command_bytes).
    #[error("the command has {bytes} bytes, and the limit is {limit}: split it")]
    TooLarge {
        /// The size of the command.
        bytes: usize,
        /// The size of the largest command that is accepted.
        limit: usize,
    },
    /// The sequence number of a call is zero.
    #[error("the sequence number is 0: number the commands of a session from 1")]
    ZeroSequence,
    /// The node has stopped.
    #[error("the node has stopped, so nothing was done: send the request to another node")]
    Stopped,
    /// The node to add was removed earlier, or has lost data.
    #[error("{0}: add it with an empty directory and a new ID")]
    Excluded(Exclusion),
    /// After the membership change, the voters that respond would not be a majority.
    #[error(
        "the change would leave the group without a majority, so it was not made; first restart or \
         remove the silent nodes: {}",
        list(silent)
    )]
    UnsafeChange {
        /// The voters that do not respond.
        silent: Vec<NodeId>,
    },
    /// A member was to be replaced with itself.
    #[error("node {} cannot replace itself: start the replacement with a new ID", .0.0)]
    SameMember(NodeId),
    /// The snapshot of a checkpoint could not be written, or could not be read again.
    #[error("the snapshot failed, so the log was kept: {0}")]
    SnapshotFailed(String),
    /// Raft rejected the membership change or the leadership transfer.
    #[error(transparent)]
    Invalid(StepError),
    /// The deadline of a local read passed before the node had the state.
    #[error(
        "this node has not loaded the state: add it to the group, or try again when it has caught up"
    )]
    NotLoaded,
    /// The deadline passed while the node was waiting for a disk that hangs.
    #[error("the disk hangs, so nothing was done: send the request to another node")]
    DiskHangs,
    /// The deadline passed while a new group was waiting for some of its founders.
    #[error(
        "the group has not started, so nothing was done: all founders must take part in its first start; check \
         that these are running, were created with the same voters and initial state, and have the right addresses: {}",
        list(missing)
    )]
    MissingFounders {
        /// The founders that have not taken part, as far as this node knows.
        missing: Vec<NodeId>,
    },
}

/// The reason why the outcome of a request is unknown.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Uncertainty {
    /// The deadline passed after the request was sent.
    #[error("the request timed out, and {CHECK}")]
    TimedOut {
        /// The current leader, if one is known.
        leader: Option<NodeId>,
    },
    /// The node stopped after the request was sent.
    #[error("the node stopped during the request, and {CHECK}")]
    Stopped,
    /// The node lost leadership during a membership change.
    #[error(
        "the leader changed, and the change may still take effect: repeat it on the new leader"
    )]
    LeaderChanged {
        /// The new leader, if one is known.
        leader: Option<NodeId>,
    },
    /// The session rejected the command, but an earlier attempt may have been executed.
    #[error("{0}; an earlier attempt may have been executed, so read the state before you go on")]
    Session(SessionError),
    /// The command with this sequence number was executed earlier, and a later command has replaced its reply.
    #[error("command {0} was already executed, and its reply is gone")]
    ReplyDiscarded(u64),
}

const CHECK: &str = "it may have taken effect or may do so later: repeat a command only in a session, \
                     with the same sequence number. Any other request is safe to repeat";

fn list(nodes: &[NodeId]) -> String {
    let numbers: Vec<_> = nodes.iter().map(|node| node.0.to_string()).collect();
    numbers.join(", ")
}
