//! The error of an action that the cluster refuses.

use quorate_base::NodeId;
use quorate_raft::ConfigError;

use crate::scenario::action::Target;

/// The reason why a fault or an operation cannot be applied to the simulated cluster now, such as its target node not
/// running. The run is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ActionError {
    /// The action is invalid for this scenario, for example because it names an unknown node.
    #[error("{0}")]
    Unknown(String),
    /// The node is not running.
    #[error("{0} is not running")]
    NotRunning(NodeId),
    /// The node has not crashed.
    #[error("{0} has not crashed")]
    NotCrashed(NodeId),
    /// The node is paused, so it cannot handle the action.
    #[error("{0} is paused")]
    Paused(NodeId),
    /// The node is not paused.
    #[error("{0} is not paused")]
    NotPaused(NodeId),
    /// The node knows no leader to forward a write to.
    #[error("{0} knows no leader")]
    NoLeader(NodeId),
    /// The node does not lead, so it cannot append to the log.
    #[error("{0} is not the leader")]
    NotLeader(NodeId),
    /// The action names a role that no node has.
    #[error("no node is {0}")]
    Vacant(Target),
    /// The element is not in the node's set.
    #[error("the set at {0} does not contain the element")]
    NotThere(NodeId),
    /// The node cannot start from the state on its disk.
    #[error("{0} cannot start from its disk: {1}")]
    CannotStart(NodeId, ConfigError),
    /// The run is over.
    #[error("the run is over; step back to change something")]
    AfterTheEnd,
}
