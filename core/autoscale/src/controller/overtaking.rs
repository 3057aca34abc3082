//! The rule that a scale-in never blocks a scale-out.
//!
//! A scale-in can get stuck at four stages, and each has one function or condition here:
//!
//! 1. Its nodes do not finish draining. The order is cancelled at once.
//! 2. The executor does not report on the resize. The order is abandoned once the report is overdue.
//! 3. The executor has reported, but the smaller fleet never shows. A scale-out does not wait for it.
//! 4. The order was cancelled, but its nodes keep draining. The cancellation is repeated.

use super::order::{OpenOrder, Phase};
use super::state::ControllerState;
use crate::{Action, Decision, Micros};

/// Returns whether the open `order` is a scale-in that must end, because `decision` needs its nodes.
pub(super) fn must_give_way(order: &OpenOrder, decision: &Decision, now: Micros) -> bool {
    if order.action() != Action::In || decision.target <= order.to {
        return false;
    }
    match order.phase {
        Phase::Draining { .. } => true,
        // An executor that is within its time is probably stopping the nodes. If they returned to service now, they
        // would be stopped with new work on them.
        Phase::Asked { asks, again_at } => (asks > 1 || now >= again_at) && lacks_nodes(decision),
    }
}

/// Returns whether `decision` must wait until the last order shows in an observation. The wait keeps one burst from
/// being answered twice, which cannot happen to a scale-out that follows a scale-in.
pub(super) fn waits_for_settling(state: &ControllerState, decision: &Decision) -> bool {
    let last = state.autoscaler.last_action();
    let follows_scale_in = last.is_some_and(|change| change.to < change.from);
    state.settling.is_some() && !(follows_scale_in && decision.action == Action::Out)
}

/// Returns whether `decision` needs more nodes than the fleet has apart from those that drain.
///
/// The decision's action cannot tell that, because its current size may count nodes that are draining.
pub(super) const fn lacks_nodes(decision: &Decision) -> bool {
    decision.target > decision.chain.fleet.size()
}
