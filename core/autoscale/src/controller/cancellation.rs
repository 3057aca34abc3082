//! The effects of an order that did not complete: the size of the fleet, and the nodes that return to service.
//!
//! A cancellation takes time, so the next observations can still show its nodes as draining.

use alloc::vec::Vec;

use super::order::OpenOrder;
use super::{Effect, Failure, OrderId};
use crate::{Action, Decision, NodeId, NodeState, Observation};

/// A cancelled drain whose nodes have not been seen back in service.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Cancellation {
    order: OrderId,
    nodes: Vec<NodeId>,
}

impl Cancellation {
    /// Returns the cancellation of `order`, or `None` if that order removes no node.
    pub(super) fn of(order: &OpenOrder) -> Option<Self> {
        (!order.remove.is_empty()).then(|| Self {
            order: order.id,
            nodes: order.remove.clone(),
        })
    }

    pub(super) fn request(&self) -> Effect {
        Effect::CancelDrain {
            order: self.order,
            nodes: self.nodes.clone(),
        }
    }

    /// Forgets the nodes that no longer drain, and returns whether any is left. A later order can choose only such
    /// forgotten nodes, so repeating a cancellation never disturbs that order.
    pub(super) fn is_pending_in(&mut self, observation: &Observation) -> bool {
        self.nodes
            .retain(|node| observation.state_of(*node) == Some(NodeState::Draining));
        !self.nodes.is_empty()
    }
}

/// Returns the requested size to assume after `order` has ended with `failure`, or `None` to take the observed size.
///
/// If the fleet can still end at either size of the order, this is the larger one. Too small a size would make the
/// other nodes look like the surplus of a rolling update, which blocks every scale-in for 15 minutes. Too large a size
/// blocks nothing.
pub(super) const fn size_after(order: &OpenOrder, failure: &Failure) -> Option<u32> {
    match (order.action(), failure) {
        (Action::In, _) => Some(order.from),
        (_, Failure::Fenced { .. }) => Some(order.to),
        // The executor has reported that nothing more will happen.
        _ => None,
    }
}

/// Returns whether the inferred size of `decision` counts nodes that are still draining. A scale-in would then drain
/// others beside them, and leave fewer nodes in service than its target.
pub(super) fn awaits_nodes(decision: &Decision, observation: &Observation) -> bool {
    let fleet = &decision.chain.fleet;
    observation.ordered().is_none() && fleet.draining > 0 && decision.current > fleet.size()
}
