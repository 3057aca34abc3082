//! The output of a controller step: effects to perform and events to report.
//!
//! An order is one request to resize the fleet. It can take several effects, such as a drain followed by the resize.
//! The executor is your code that performs the effects.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use super::order_id::OrderId;
use crate::Decision;
use crate::{Micros, NodeId};

/// The output of one controller step: effects for you to perform, and events to log.
///
/// If `must_save` is set, save the controller's state before you perform the effects.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Effects {
    /// The effects that you must perform, first to last. Despite the field's name, each entry is an [`Effect`], not a
    /// whole order: one order (a request to resize the fleet) can take several effects.
    pub orders: Vec<Effect>,
    /// The events that occurred in this step, for logs and monitoring.
    pub events: Vec<Event>,
    /// Whether you must durably store [`Controller::save`](super::Controller::save) before you perform the effects.
    /// Otherwise a crash could cause an order to be issued twice.
    pub must_save: bool,
}

impl Effects {
    /// Returns `true` if the step produced no effects, no events and no state to save.
    pub fn is_empty(&self) -> bool {
        self.orders.is_empty() && self.events.is_empty() && !self.must_save
    }

    pub(super) fn clear(&mut self) {
        self.orders.clear();
        self.events.clear();
        self.must_save = false;
    }
}

/// An action that the controller asks you to perform on the fleet.
///
/// Effects must be idempotent: the controller may repeat an effect with the same order ID.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Effect {
    /// Drain these nodes: they take no new work and finish their current work. Report each drained node with
    /// [`Input::Drained`](super::Input::Drained).
    Drain {
        /// The ID of the scale-in order that needs the drain.
        order: OrderId,
        /// The nodes to drain.
        nodes: Vec<NodeId>,
    },
    /// Return these nodes to service, whether or not they have finished draining.
    CancelDrain {
        /// The ID of the scale-in order that is cancelled.
        order: OrderId,
        /// The nodes to return to service.
        nodes: Vec<NodeId>,
    },
    /// Resize the fleet. Report the result with [`Input::Executed`](super::Input::Executed) or
    /// [`Input::Failed`](super::Input::Failed).
    ScaleTo {
        /// The ID of the scaling order, which includes the leader's term. An executor that has seen a later term must
        /// reject the order.
        order: OrderId,
        /// The number of nodes when the order was issued.
        from: u32,
        /// The requested number of nodes.
        to: u32,
        /// The nodes to remove, already drained if draining is enabled. Empty for a scale-out.
        remove: Vec<NodeId>,
    },
}

/// A notification from the controller: an evaluation, or the start, completion or failure of a scaling order.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(tag = "event", rename_all = "snake_case"))]
pub enum Event {
    /// The policy was evaluated, whether or not the decision changes the fleet size.
    Evaluated {
        /// The result of the evaluation.
        decision: Decision,
    },
    /// The controller issued an order to add nodes.
    ScaleOutStarted {
        /// The ID of the new scaling order.
        order: OrderId,
        /// The decision that caused the order.
        decision: Decision,
    },
    /// An order to add nodes succeeded.
    ScaleOutCompleted {
        /// The ID of the completed order. Its start event holds the decision.
        order: OrderId,
        /// The number of nodes when the order was issued.
        from: u32,
        /// The number of nodes that the order requested and reached.
        to: u32,
    },
    /// An order to add nodes failed.
    ScaleOutFailed {
        /// The ID of the failed order. Its start event holds the decision.
        order: OrderId,
        /// The number of nodes when the order was issued.
        from: u32,
        /// The requested number of nodes.
        to: u32,
        /// The reason why the order failed.
        failure: Failure,
        /// The earliest time of the next scale-out order.
        #[cfg_attr(feature = "serde", serde(rename = "retry_at_micros"))]
        retry_at: Micros,
    },
    /// The controller issued an order to remove nodes, draining them first if draining is enabled.
    ScaleInStarted {
        /// The ID of the new scaling order.
        order: OrderId,
        /// The decision that caused the order.
        decision: Decision,
    },
    /// An order to remove nodes succeeded.
    ScaleInCompleted {
        /// The ID of the completed order. Its start event holds the decision.
        order: OrderId,
        /// The number of nodes when the order was issued.
        from: u32,
        /// The number of nodes that the order requested and reached.
        to: u32,
    },
    /// An order to remove nodes failed or was cancelled.
    ScaleInFailed {
        /// The ID of the failed order. Its start event holds the decision.
        order: OrderId,
        /// The number of nodes when the order was issued.
        from: u32,
        /// The requested number of nodes.
        to: u32,
        /// The reason why the order failed.
        failure: Failure,
        /// The earliest time of the next scale-in order.
        #[cfg_attr(feature = "serde", serde(rename = "retry_at_micros"))]
        retry_at: Micros,
    },
}

/// The reason why a scaling order failed.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(tag = "failure", rename_all = "snake_case"))]
pub enum Failure {
    /// The executor reported an error.
    Executor {
        /// The executor's error message, truncated to [`Failure::MAX_TEXT`] bytes.
        error: String,
    },
    /// Some nodes did not finish draining before the drain timeout.
    DrainTimedOut {
        /// Up to eight of the nodes that were still draining.
        waiting: Vec<NodeId>,
    },
    /// The scale-in was cancelled because the policy asked for more nodes. It was still draining, or the executor's
    /// report was overdue. In the second case, its outcome is unknown.
    Overtaken,
    /// The order's outcome is unknown, because a new leadership term began before the result was reported.
    Fenced {
        /// The new leadership term.
        by: u64,
    },
}

impl Failure {
    /// The maximum length of an executor's error message, in bytes.
    pub const MAX_TEXT: usize = 256;

    /// Creates a failure from an executor's error message, truncated at a character boundary.
    pub(super) fn executor(error: &str) -> Self {
        let end = (0..=error.len().min(Self::MAX_TEXT))
            .rev()
            .find(|end| error.is_char_boundary(*end))
            .unwrap_or(0);
        Self::Executor {
            error: String::from(&error[..end]),
        }
    }

    pub(super) fn drain_timed_out(waiting: &[NodeId]) -> Self {
        Self::DrainTimedOut {
            waiting: waiting.iter().copied().take(8).collect(),
        }
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Executor { error } => write!(f, "the executor failed: {error}"),
            Self::DrainTimedOut { waiting } => {
                f.write_str("these nodes did not drain in time:")?;
                waiting.iter().try_for_each(|node| write!(f, " {node}"))
            }
            Self::Overtaken => {
                f.write_str("the scale-in was cancelled because more nodes are needed")
            }
            Self::Fenced { by } => write!(f, "term {by} began before the result was reported"),
        }
    }
}
