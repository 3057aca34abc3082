//! The recent decisions to resize the fleet, each with its outcome.
//!
//! A decision is not an action yet. The controller may not order it, the order may never be committed, and a
//! committed order may be cancelled.

use std::collections::VecDeque;
use std::sync::Arc;

use quorate_autoscale::Action;
use quorate_autoscale::controller::{Event, Failure, OrderId};
use quorate_base::{Micros, NodeId};

use crate::snapshot::DecisionView;

/// How many decisions are kept.
const KEPT: usize = 64;

/// A decision to resize the fleet, with its current outcome.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct ScalingDecision {
    /// The decision and the leader that made it.
    pub view: Arc<DecisionView>,
    /// The time at which the scaling order was committed, if it was.
    pub committed_at: Option<Micros>,
    /// The current stage of the decision.
    pub outcome: DecisionOutcome,
    /// The time at which the decision reached its current stage.
    pub since: Micros,
    order: Option<OrderId>,
}

/// The stage that a decision to resize the fleet has reached.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum DecisionOutcome {
    /// The scaling order has been proposed to the log, and is not committed yet.
    Proposed,
    /// The order needs the machines of these nodes, which are leaving. Each boots again once it has stopped.
    Waiting(Vec<NodeId>),
    /// These nodes are booting.
    Booting(Vec<NodeId>),
    /// These nodes are finishing their requests.
    Draining(Vec<NodeId>),
    /// These nodes have drained, and are leaving the cluster.
    Leaving(Vec<NodeId>),
    /// The fleet has the new size.
    Completed,
    /// No order was committed, for this reason.
    Dropped(String),
    /// The scaling order was committed and then abandoned, for this reason.
    Abandoned(String),
}

impl DecisionOutcome {
    /// Returns the reason why the decision was not carried out, if it was dropped or abandoned.
    pub fn failure(&self) -> Option<&str> {
        match self {
            Self::Dropped(reason) | Self::Abandoned(reason) => Some(reason),
            _ => None,
        }
    }
}

/// The recent decisions, oldest first.
#[derive(Clone, Debug, Default)]
pub(crate) struct Decisions {
    recent: VecDeque<ScalingDecision>,
    /// The direction of the last order that failed, and when the controller may try that direction again.
    backoff: Option<(Action, Micros)>,
}

impl Decisions {
    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = &ScalingDecision> {
        self.recent.iter()
    }

    /// Records that a leader gave up on an order, and will not order `action` again before `retry_at`.
    pub(crate) fn back_off(&mut self, action: Action, retry_at: Micros) {
        self.backoff = Some((action, retry_at));
    }

    /// Records a decision. `events` are those of the controller's step, and `open` is the order that was open
    /// before that step.
    pub(crate) fn decided(
        &mut self,
        view: DecisionView,
        events: &[Event],
        open: Option<OrderId>,
    ) -> &DecisionOutcome {
        let order = events.iter().find_map(|event| match event {
            Event::ScaleOutStarted { order, .. } | Event::ScaleInStarted { order, .. } => {
                Some(*order)
            }
            _ => None,
        });
        let outcome = match order {
            Some(_) => DecisionOutcome::Proposed,
            None => DecisionOutcome::Dropped(self.why_not_ordered(&view, events, open).into()),
        };
        if self.recent.len() == KEPT {
            self.recent.pop_front();
        }
        self.recent.push_back(ScalingDecision {
            since: view.at,
            view: Arc::new(view),
            committed_at: None,
            outcome,
            order,
        });
        &self.recent[self.recent.len() - 1].outcome
    }

    /// Explains why the controller gave no order for a decision.
    fn why_not_ordered(
        &self,
        view: &DecisionView,
        events: &[Event],
        open: Option<OrderId>,
    ) -> &'static str {
        let is_cancellation = |event: &Event| match event {
            Event::ScaleInFailed { failure, .. } => *failure == Failure::Overtaken,
            _ => false,
        };
        let is_backing_off = |(action, until)| action == view.decision.action && view.at < until;
        if events.iter().any(is_cancellation) {
            "the previous order had to be cancelled first"
        } else if open.is_some() {
            "only one order runs at a time, and one was still in progress"
        } else if self.backoff.is_some_and(is_backing_off) {
            "an earlier order had failed, and a retry was not due yet"
        } else {
            "the controller had not yet seen the last order take effect"
        }
    }

    /// Records that the committed order `id` has reached another stage.
    pub(crate) fn advance(&mut self, now: Micros, id: OrderId, outcome: DecisionOutcome) {
        if let Some(decision) = self
            .recent
            .iter_mut()
            .rfind(|decision| decision.order == Some(id))
        {
            decision.committed_at.get_or_insert(now);
            (decision.outcome, decision.since) = (outcome, now);
        }
    }

    /// Drops the decisions whose order was proposed before `term` and is still uncommitted, and returns a description
    /// of each. Call it when an entry of `term` has been applied: such a proposal can no longer be committed.
    pub(crate) fn drop_before(&mut self, now: Micros, term: u64) -> Vec<String> {
        let mut descriptions = Vec::new();
        for decision in &mut self.recent {
            let view = &decision.view;
            let is_lost = decision.outcome == DecisionOutcome::Proposed && view.term < term;
            if !is_lost {
                continue;
            }
            let reason = format!(
                "{} lost its leadership before the order was committed",
                view.by
            );
            let (from, to) = (view.decision.current, view.decision.target);
            descriptions.push(format!(
                "the order to scale from {from} to {to} nodes was dropped: {reason}"
            ));
            decision.outcome = DecisionOutcome::Dropped(reason);
            decision.since = now;
        }
        descriptions
    }
}
