//! The outcome of every scaling order that the log has accepted.
//!
//! An order counts as completed when the machines have booted or stopped, whatever the autoscaler believes.
//! It counts as abandoned when it has been cancelled through the log and a leader has given the reason.

use std::collections::VecDeque;
use std::fmt;

use quorate_autoscale::controller::OrderId;
use quorate_base::{Micros, NodeId};

use crate::decisions::{DecisionOutcome, Decisions, ScalingDecision};

/// How many abandoned orders are kept.
const KEPT: usize = 16;

/// The outcomes of a run's scaling orders.
#[derive(Clone, Debug, Default)]
pub struct Orders {
    open: Vec<OpenOrder>,
    completed: u64,
    abandoned: u64,
    recently_abandoned: VecDeque<AbandonedOrder>,
    pub(crate) decisions: Decisions,
}

/// A scaling order that was accepted and will not be completed.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct AbandonedOrder {
    /// The time at which the order was abandoned.
    pub at: Micros,
    /// A description of the order, such as "remove n7 n8".
    pub order: String,
    /// The reason why the order was abandoned.
    pub reason: String,
}

/// An order that is in progress.
#[derive(Clone, Debug)]
pub(crate) struct OpenOrder {
    pub(crate) id: OrderId,
    pub(crate) stage: Stage,
    /// The nodes that the order is waiting for.
    pub(crate) nodes: Vec<NodeId>,
    /// The time at which the order entered this stage.
    pub(crate) since: Micros,
}

/// The stage that an open order has reached.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    /// The order needs the machines of these leaving workers. Its other nodes may be booting already.
    Waiting(Vec<NodeId>),
    Booting,
    Draining,
    /// A leader has given up on the drain for this reason. The log has not cancelled it yet.
    Cancelling(String),
    Leaving,
}

impl Stage {
    /// Returns the stage of a scale-out that still needs the machines of `leavers`, which may be empty.
    pub(crate) fn booting_after(leavers: Vec<NodeId>) -> Self {
        if leavers.is_empty() {
            Self::Booting
        } else {
            Self::Waiting(leavers)
        }
    }

    const fn adds_nodes(&self) -> bool {
        matches!(self, Self::Waiting(_) | Self::Booting)
    }
}

impl Orders {
    /// Returns how many scaling orders were completed.
    pub const fn completed(&self) -> u64 {
        self.completed
    }

    /// Returns how many scaling orders were abandoned.
    pub const fn abandoned(&self) -> u64 {
        self.abandoned
    }

    /// Returns how many scaling orders are in progress.
    pub const fn in_progress(&self) -> usize {
        self.open.len()
    }

    /// Returns the last 16 abandoned orders, oldest first.
    pub fn recently_abandoned(&self) -> impl Iterator<Item = &AbandonedOrder> {
        self.recently_abandoned.iter()
    }

    /// Returns the last 64 decisions to resize the fleet, oldest first, including those for which no order was given.
    pub fn decisions(&self) -> impl DoubleEndedIterator<Item = &ScalingDecision> {
        self.decisions.iter()
    }

    /// Returns the orders in progress.
    pub(crate) fn open(&self) -> &[OpenOrder] {
        &self.open
    }

    /// Records that the log has accepted an order, or has moved it to its next stage.
    pub(crate) fn advance(&mut self, now: Micros, id: OrderId, stage: Stage, nodes: Vec<NodeId>) {
        let outcome = match &stage {
            Stage::Waiting(leavers) => DecisionOutcome::Waiting(leavers.clone()),
            Stage::Booting => DecisionOutcome::Booting(nodes.clone()),
            Stage::Draining | Stage::Cancelling(_) => DecisionOutcome::Draining(nodes.clone()),
            Stage::Leaving => DecisionOutcome::Leaving(nodes.clone()),
        };
        self.decisions.advance(now, id, outcome);
        self.open.retain(|order| order.id != id);
        self.open.push(OpenOrder {
            id,
            stage,
            nodes,
            since: now,
        });
    }

    /// Records that a worker has finished booting.
    pub(crate) fn booted(&mut self, now: Micros, worker: NodeId) {
        self.node_done(now, worker, Stage::adds_nodes);
    }

    /// Records that a leaving worker has stopped, which frees its machine for an order that waits.
    pub(crate) fn stopped(&mut self, now: Micros, worker: NodeId) {
        self.node_done(now, worker, |stage| *stage == Stage::Leaving);
        for order in self.open.clone() {
            if let Stage::Waiting(mut leavers) = order.stage
                && leavers.contains(&worker)
            {
                leavers.retain(|other| *other != worker);
                self.advance(now, order.id, Stage::booting_after(leavers), order.nodes);
            }
        }
    }

    /// Abandons the order that waits for machines, if the order `later` takes its place.
    pub(crate) fn replace_waiting(
        &mut self,
        now: Micros,
        later: OrderId,
    ) -> Option<&AbandonedOrder> {
        let is_replaced =
            |order: &OpenOrder| matches!(order.stage, Stage::Waiting(_)) && order.id < later;
        let index = self.open.iter().position(is_replaced)?;
        let order = self.open.remove(index);
        let reason = "a later order replaced it before a machine was free";
        Some(self.abandon(now, order.id, order.to_string(), reason.into()))
    }

    /// Ends the wait for `node` in the orders whose stage `is_affected`, and completes those that waited only for it.
    fn node_done(&mut self, now: Micros, node: NodeId, is_affected: fn(&Stage) -> bool) {
        self.open.retain_mut(|order| {
            if is_affected(&order.stage) {
                order.nodes.retain(|other| *other != node);
            }
            if order.nodes.is_empty() {
                self.completed += 1;
                self.decisions
                    .advance(now, order.id, DecisionOutcome::Completed);
            }
            !order.nodes.is_empty()
        });
    }

    /// Records that a leader has given up on an order. This affects only a draining order, because any leader carries
    /// out the later stages.
    pub(crate) fn given_up(&mut self, now: Micros, id: OrderId, reason: String) {
        let is_draining = |order: &&mut OpenOrder| order.id == id && order.stage == Stage::Draining;
        if let Some(order) = self.open.iter_mut().find(is_draining) {
            (order.stage, order.since) = (Stage::Cancelling(reason), now);
        }
    }

    /// Records that the log has cancelled a drain, and returns the abandoned order. If no leader gave a reason for the
    /// cancellation, the order stays open and will miss its deadline.
    pub(crate) fn cancelled(&mut self, now: Micros, id: OrderId) -> Option<&AbandonedOrder> {
        let index = self.open.iter().position(|order| order.id == id)?;
        let Stage::Cancelling(reason) = self.open[index].stage.clone() else {
            return None;
        };
        let order = self.open.remove(index).to_string();
        Some(self.abandon(now, id, order, reason))
    }

    /// Records an abandoned order.
    pub(crate) fn abandon(
        &mut self,
        at: Micros,
        id: OrderId,
        order: String,
        reason: String,
    ) -> &AbandonedOrder {
        let outcome = DecisionOutcome::Abandoned(reason.clone());
        self.decisions.advance(at, id, outcome);
        self.abandoned += 1;
        if self.recently_abandoned.len() == KEPT {
            self.recently_abandoned.pop_front();
        }
        self.recently_abandoned
            .push_back(AbandonedOrder { at, order, reason });
        &self.recently_abandoned[self.recently_abandoned.len() - 1]
    }
}

impl fmt::Display for OpenOrder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.stage.adds_nodes() {
            "add"
        } else {
            "remove"
        })?;
        self.nodes.iter().try_for_each(|node| write!(f, " {node}"))
    }
}

impl fmt::Display for AbandonedOrder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "the order to {} was abandoned: {}",
            self.order, self.reason
        )
    }
}
