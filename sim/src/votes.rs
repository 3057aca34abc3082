//! The events that a run reports to the watcher of its elections.

use std::any::Any;
use std::fmt::Debug;
use std::panic::{RefUnwindSafe, UnwindSafe};

use quorate_base::{Micros, NodeId};
use quorate_raft::{Message, Raft};

/// A callback interface through which you observe the Raft nodes of a simulation and the messages between them.
/// Install one with [`Lab::watch_elections`](crate::Lab::watch_elections).
pub trait ElectionWatcher: Any + Debug + Send + Sync + UnwindSafe + RefUnwindSafe {
    /// Called for each event, with the simulated time.
    fn observe(&mut self, now: Micros, event: RaftEvent<'_>);

    /// Returns a copy for a checkpoint.
    fn duplicate(&self) -> Box<dyn ElectionWatcher>;

    /// Estimates the bytes that a copy takes.
    fn footprint(&self) -> usize;
}

impl Clone for Box<dyn ElectionWatcher> {
    fn clone(&self) -> Self {
        self.duplicate()
    }
}

/// Something that happened to a simulated Raft node or to one of its messages.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum RaftEvent<'a> {
    /// A message was sent. A message that the network duplicates is reported twice.
    Sent {
        /// The message.
        message: &'a Message,
        /// Why it will never arrive, if that is already certain.
        obstacle: Option<Obstacle>,
    },
    /// A message that was sent without an obstacle has met one at its destination.
    Blocked {
        /// The message.
        message: &'a Message,
        /// What stopped it.
        obstacle: Obstacle,
    },
    /// A node is about to process a message.
    Receiving {
        /// The node, before the step.
        raft: &'a Raft,
        /// The time of the step by the node's own clock.
        clock: Micros,
        /// The message.
        message: &'a Message,
    },
    /// A node is about to learn that a connection has closed.
    Disconnecting {
        /// The node at the other end, whose process was killed.
        peer: NodeId,
        /// The time of the step by the clock of the node that takes it.
        clock: Micros,
    },
    /// A node has taken a step. It still holds the effects of that step.
    Stepped(&'a Raft),
    /// A node has crashed or was switched off.
    Stopped(NodeId),
}

/// The reason why a simulated node does not process a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Obstacle {
    /// The network lost the message.
    Lost,
    /// The link is cut.
    Cut,
    /// The receiver is not running.
    Down,
    /// The receiver is paused. It processes the message when it resumes.
    Paused,
    /// The receiver is a worker that has not started Raft yet.
    NotJoined,
}
