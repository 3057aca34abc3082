//! The lifecycle of one scaling order: a request to resize the fleet.
//!
//! A scale-in first drains the nodes to remove, if draining is enabled. The resize request then goes to the executor
//! (the application's code that changes the fleet), which reports success or failure.

use alloc::borrow::Cow;
use alloc::vec::Vec;

use super::{ControllerSettings, Effect, Event, Failure, OrderId};
use crate::bugs::InjectedBugs;
use crate::{Action, Bug, Decision, NodeState, Observation};
use crate::{Micros, NodeId};

/// The maximum number of nodes that one order removes. An order lists every node that it removes, so this limit bounds
/// the size of an order. A larger scale-in takes several orders.
const MAX_REMOVED: u32 = 65_536;

/// A scaling order in progress.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct OpenOrder {
    pub(super) id: OrderId,
    /// The fleet size at the time of the decision.
    pub(super) from: u32,
    /// The requested fleet size, which differs from `from`.
    pub(super) to: u32,
    /// The nodes to remove. Empty for a scale-out.
    pub(super) remove: Vec<NodeId>,
    pub(super) phase: Phase,
}

/// The phase of an open order.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub(super) enum Phase {
    /// The nodes to remove are finishing their work.
    Draining {
        /// The nodes that have not finished draining. Never empty.
        waiting: Vec<NodeId>,
        /// The time at which the drain times out.
        #[cfg_attr(feature = "serde", serde(rename = "until_micros"))]
        until: Micros,
    },
    /// The resize request was sent to the executor, and its report is pending.
    Asked {
        /// The number of times that the request was sent.
        asks: u32,
        /// The time at which the request is repeated if no report has arrived.
        #[cfg_attr(feature = "serde", serde(rename = "again_at_micros"))]
        again_at: Micros,
    },
}

impl Phase {
    /// Returns the phase of an order whose resize request is first sent at `now`.
    pub(super) fn asked(now: Micros, report_timeout: Micros) -> Self {
        Self::Asked {
            asks: 1,
            again_at: now + report_timeout,
        }
    }
}

impl OpenOrder {
    /// Creates the order that executes `decision`, which must change the fleet size.
    pub(super) fn new(
        id: OrderId,
        decision: &Decision,
        observation: &Observation,
        settings: &ControllerSettings,
        bugs: InjectedBugs,
        now: Micros,
    ) -> Self {
        let from = decision.current;
        let to = decision.target.max(from.saturating_sub(MAX_REMOVED));
        let remove = choose_nodes_to_remove(observation, from.saturating_sub(to));
        let phase = match settings.drain_timeout {
            _ if bugs.injects(Bug::SkipsDrain) => Phase::asked(now, settings.report_timeout),
            Some(timeout) if !remove.is_empty() => Phase::Draining {
                waiting: remove.clone(),
                until: now + timeout,
            },
            _ => Phase::asked(now, settings.report_timeout),
        };
        Self {
            id,
            from,
            to,
            remove,
            phase,
        }
    }

    pub(super) const fn action(&self) -> Action {
        Action::between(self.from, self.to)
    }

    pub(super) const fn is_draining(&self) -> bool {
        matches!(self.phase, Phase::Draining { .. })
    }

    /// Returns the time at which the current phase times out.
    pub(super) const fn deadline(&self) -> Micros {
        match self.phase {
            Phase::Draining { until, .. } => until,
            Phase::Asked { again_at, .. } => again_at,
        }
    }

    /// Returns the request that the executor must perform in the current phase.
    pub(super) fn request(&self) -> Effect {
        match &self.phase {
            Phase::Draining { waiting, .. } => Effect::Drain {
                order: self.id,
                nodes: waiting.clone(),
            },
            Phase::Asked { .. } => Effect::ScaleTo {
                order: self.id,
                from: self.from,
                to: self.to,
                remove: self.remove.clone(),
            },
        }
    }

    /// Counts a repeated request, and doubles the wait before the next repetition.
    pub(super) fn record_resend(&mut self, now: Micros, settings: &ControllerSettings) {
        if let Phase::Asked { asks, again_at } = &mut self.phase {
            let wait = settings.exponential_delay(settings.report_timeout, *asks);
            *asks = asks.saturating_add(1);
            *again_at = now + wait;
        }
    }

    pub(super) fn started_event(&self, decision: Decision) -> Event {
        let order = self.id;
        match self.action() {
            Action::Out | Action::None => Event::ScaleOutStarted { order, decision },
            Action::In => Event::ScaleInStarted { order, decision },
        }
    }

    pub(super) fn completed_event(self) -> Event {
        let (order, from, to) = (self.id, self.from, self.to);
        match self.action() {
            Action::Out | Action::None => Event::ScaleOutCompleted { order, from, to },
            Action::In => Event::ScaleInCompleted { order, from, to },
        }
    }

    pub(super) fn failed_event(self, failure: Failure, retry_at: Micros) -> Event {
        let (order, from, to) = (self.id, self.from, self.to);
        match self.action() {
            Action::Out | Action::None => Event::ScaleOutFailed {
                order,
                from,
                to,
                failure,
                retry_at,
            },
            Action::In => Event::ScaleInFailed {
                order,
                from,
                to,
                failure,
                retry_at,
            },
        }
    }
}

/// Returns `observation`, adjusted for a scale-in that is still draining.
///
/// The platform learns of a scale-in only after the drain, so until then it reports the old requested size (`ordered`,
/// like `spec.replicas` in Kubernetes). This function replaces that size with the target of the `open` order.
pub(super) fn with_pending_size<'a>(
    open: Option<&OpenOrder>,
    observation: &'a Observation,
) -> Cow<'a, Observation> {
    let adjusted = open
        .filter(|order| order.is_draining() && observation.ordered().is_some())
        .and_then(|order| observation.clone().with_ordered(order.to).ok());
    adjusted.map_or(Cow::Borrowed(observation), Cow::Owned)
}

/// Chooses `count` nodes to remove: unready nodes first, then starting ones, then ready ones. Within each state, the
/// highest ID comes first, which is usually the youngest node.
fn choose_nodes_to_remove(observation: &Observation, count: u32) -> Vec<NodeId> {
    [NodeState::Unready, NodeState::Starting, NodeState::Ready]
        .into_iter()
        .flat_map(|state| {
            observation
                .nodes()
                .iter()
                .rev()
                .filter(move |sample| sample.state == state)
        })
        .flat_map(|sample| {
            (0..u64::from(sample.count))
                .rev()
                .map(|index| NodeId(sample.node.0 + index))
        })
        .take(usize::try_from(count).unwrap_or(usize::MAX))
        .collect()
}
