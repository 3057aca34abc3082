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

    /// A leader has given up an order, and will not order this action again before `retry_at`.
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
            None => DecisionOutcome::Dropped(self.obstacle(&view, events, open).into()),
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

    /// Why the controller gave no order for a decision.
    fn obstacle(
        &self,
        view: &DecisionView,
        events: &[Event],
        open: Option<OrderId>,
    ) -> &'static str {
        let cancels = |event: &Event| match event {
            Event::ScaleInFailed { failure, .. } => *failure == Failure::Overtaken,
            _ => false,
        };
        let backs_off = |(action, until)| action == view.decision.action && view.at < until;
        if events.iter().any(cancels) {
            "the previous order had to be cancelled first"
        } else if open.is_some() {
            "only one order runs at a time, and another was still in progress"
        } else if self.backoff.is_some_and(backs_off) {
            "an earlier order had failed, and the controller was waiting to retry"
        } else {
            "the controller had not yet seen the previous order take effect"
        }
    }

    /// A committed order has reached another stage.
    pub(crate) fn advance(&mut self, now: Micros, id: OrderId, outcome: DecisionOutcome) {
        if let Some(decision) = self.recent.iter_mut().rfind(|it| it.order == Some(id)) {
            decision.committed_at.get_or_insert(now);
            (decision.outcome, decision.since) = (outcome, now);
        }
    }

    /// An entry of `term` has been applied, so a proposal of an earlier term can no longer be committed. Drops the
    /// decisions that wait for one, and describes each.
    pub(crate) fn drop_before(&mut self, now: Micros, term: u64) -> Vec<String> {
        let is_lost = |it: &&mut ScalingDecision| {
            it.outcome == DecisionOutcome::Proposed && it.view.term < term
        };
        let drop = |it: &mut ScalingDecision| {
            let (by, decision) = (it.view.by, &it.view.decision);
            let reason = format!("{by} lost its leadership before the order was committed");
            let (from, to) = (decision.current, decision.target);
            let text =
                format!("the order to scale from {from} to {to} nodes was dropped: {reason}");
            (it.outcome, it.since) = (DecisionOutcome::Dropped(reason), now);
            text
        };
        self.recent.iter_mut().filter(is_lost).map(drop).collect()
    }
}
