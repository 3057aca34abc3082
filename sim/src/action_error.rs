//! The error of an action that the cluster refuses.

use quorate::NodeId;
use quorate::raft::ConfigError;

/// Why an action cannot be done now. Nothing has changed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ActionError {
    /// The scenario does not know what it is about.
    #[error("{0}")]
    Unknown(String),
    /// The node does not run.
    #[error("{0} is not running")]
    NotRunning(NodeId),
    /// The node has not crashed.
    #[error("{0} has not crashed")]
    NotCrashed(NodeId),
    /// The node is paused, so it takes no step.
    #[error("{0} is paused")]
    Paused(NodeId),
    /// The node is not paused.
    #[error("{0} is not paused")]
    NotPaused(NodeId),
    /// The node knows no leader to pass a write on to.
    #[error("{0} knows no leader")]
    NoLeader(NodeId),
    /// The element is not in the set there.
    #[error("the set at {0} does not contain the element")]
    NotThere(NodeId),
    /// The node cannot start from what is on its disk.
    #[error("{0} cannot start from its disk: {1}")]
    CannotStart(NodeId, ConfigError),
    /// The run is over.
    #[error("the run is over; step back to change something")]
    AfterTheEnd,
}
