//! The inputs and outputs of a node.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate_base::{Micros, NodeId};
use quorate_raft::Message;
use quorate_raft::roster::DiskId;

use crate::error::{Stop, Warning};
use crate::files::{File, Job, JobId};
use crate::frame::{AuditKind, Frame};
use crate::request::{Request, RequestError, RequestId};
use crate::task::{Report, Task};

/// The driver's ID of a link: an authenticated connection to a peer that delivers frames in order, without gaps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct LinkId(pub u64);

/// What a node tells its peer when they connect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Identity {
    /// The ID of the node.
    pub id: NodeId,
    /// The random ID of its storage.
    pub disk: DiskId,
    /// A hash of its group's initial voters. A joining node learns it from the leader that adds it.
    pub group: Option<u64>,
}

/// An event that you pass to [`Node::handle`](crate::Node::handle).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    /// The application makes a request.
    Request {
        /// Your ID for the request.
        id: RequestId,
        /// The request.
        request: Request,
        /// The time at which the request fails if it has not ended.
        deadline: Micros,
    },
    /// A link was established. If a peer has several, the newest is used for sending.
    Connected {
        /// Your ID for the link. Use each ID only once.
        link: LinkId,
        /// What the peer has presented.
        peer: Identity,
    },
    /// A link was closed. Report it at once, after its last frame: if it was the last link to the leader, the node
    /// campaigns without waiting for its election timeout.
    Disconnected(LinkId),
    /// The send queue of a link has become too long, or short again. The node drops messages while it is too long.
    Congested {
        /// The link.
        link: LinkId,
        /// Whether its queue is too long.
        is_congested: bool,
    },
    /// A frame arrived.
    Frame {
        /// The link on which it arrived.
        link: LinkId,
        /// The frame.
        frame: Frame,
    },
    /// A snapshot has arrived completely. The node takes over the file, and syncs it.
    SnapshotReceived {
        /// The link on which it arrived.
        link: LinkId,
        /// The message of the peer's [`Output::SendSnapshot`].
        message: Message,
        /// The [`File::Incoming`] that you wrote it to, or `None` for the snapshot at index 0.
        file: Option<File>,
    },
    /// The file of an [`Output::SendSnapshot`] is missing or damaged, and was not sent.
    SnapshotUnreadable {
        /// The link on which it was to be sent.
        link: LinkId,
        /// The index of the snapshot.
        index: u64,
        /// A description for the operator.
        reason: String,
    },
    /// All operations of a job have succeeded.
    Stored(JobId),
    /// An operation of a job has failed. This stops the node, unless it can take the snapshot again later.
    StorageFailed {
        /// The job.
        job: JobId,
        /// A description for the operator.
        reason: String,
    },
    /// The state machine has finished a task.
    Report(Report),
    /// Stops the node, and fails its open requests.
    Stop(Stop),
}

/// Work or a result that [`Node::poll`](crate::Node::poll) returns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output {
    /// The node's identity is durable, and its state is stored and loaded. Start to accept and dial connections.
    Ready,
    /// Performs file operations.
    Store(Job),
    /// Gives the state machine a task.
    Task(Task),
    /// Sends a frame.
    Send {
        /// The link to send it on.
        link: LinkId,
        /// The frame.
        frame: Frame,
    },
    /// Verifies a snapshot file, and streams it to a peer in pieces between which other frames can pass.
    ///
    /// It cancels any earlier transfer on the link. If you abandon a transfer for another reason, close the link.
    SendSnapshot {
        /// The link to send it on.
        link: LinkId,
        /// The index of the [`File::Snapshot`]. At index 0, send only the message.
        index: u64,
        /// The message that the peer passes to [`Input::SnapshotReceived`].
        message: Message,
    },
    /// Closes a link, after the frames that were sent on it. The node has already forgotten the link.
    Disconnect(LinkId),
    /// Commands were executed.
    Executed {
        /// The requests, in order. Ignore those that have already failed with a timeout.
        requests: Vec<RequestId>,
        /// One reply for each request, as in [`Execution::replies`](crate::Execution::replies).
        replies: Arc<[u8]>,
    },
    /// A session was opened.
    SessionOpened {
        /// The request.
        request: RequestId,
        /// The ID of the session.
        session: u64,
    },
    /// A checkpoint, a membership change or a leadership transfer has succeeded.
    Done(RequestId),
    /// A request has failed.
    Failed {
        /// The request.
        request: RequestId,
        /// The reason, and whether the request may still take effect.
        error: RequestError,
    },
    /// The state machines of this node and a peer differ. If this node is outvoted, it
    /// [usually stops](crate::Options::divergence). Keep performing its jobs until [`Output::Stopped`].
    Diverged(Divergence),
    /// Shows a message to the operator.
    Warning(Warning),
    /// The node has stopped. Close its links, and wait for the jobs in flight before you unlock its directory.
    Stopped(Stop),
}

/// A difference between the state machines of this node and a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Divergence {
    /// Whether the replies to a command or the bytes of a snapshot differ.
    pub kind: AuditKind,
    /// The log index at which they differ.
    pub index: u64,
    /// The peer.
    pub peer: NodeId,
    /// Whether a majority of the voters agrees with the peer.
    pub is_outvoted: bool,
}
