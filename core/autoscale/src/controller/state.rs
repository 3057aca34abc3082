//! The persistent state of a controller.
//!
//! A controller issues orders: requests to resize the fleet. A cooldown or an open (unfinished) order kept only in one
//! process would be lost in a crash, and the successor would scale again immediately. This state is plain data, so an
//! application can store it in a file or a replicated log.

use alloc::vec::Vec;

use super::ControllerSettingsError;
use super::backoff::Backoff;
use super::cancellation::Cancellation;
use super::order::{OpenOrder, Phase};
use crate::Micros;
use crate::{Action, State, clock};

/// The persistent state of a [`Controller`](super::Controller): its term, open order, backoff and autoscaler state.
///
/// Store it in a file or a replicated log, so that cooldowns and orders survive a restart.
#[derive(Clone, Debug, Default, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub struct ControllerState {
    /// The latest time that the controller has seen.
    #[cfg_attr(feature = "serde", serde(rename = "clock_micros"))]
    pub(super) clock: Micros,
    /// The lowest leadership term in which this controller may still lead. Earlier terms are fenced off.
    pub(super) fence: u64,
    /// The number of orders issued so far.
    pub(super) orders: u64,
    /// The state that the policy keeps between decisions.
    pub(super) autoscaler: State,
    /// The order in progress, if any.
    pub(super) open: Option<OpenOrder>,
    /// The last executed order, while the controller waits to observe the new fleet size.
    pub(super) settling: Option<Settling>,
    /// The cancelled drains whose nodes have not been seen back in service. No node is in two of them.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Vec::is_empty"))]
    pub(super) cancellations: Vec<Cancellation>,
    /// The backoff after failed scale-out orders.
    scale_out: Backoff,
    /// The backoff after failed scale-in orders.
    scale_in: Backoff,
    /// The time until which evaluations are skipped, because the fleet could not be observed.
    #[cfg_attr(feature = "serde", serde(rename = "skip_until_micros"))]
    pub(super) skip_until: Micros,
}

/// An executed order whose result has not appeared in an observation yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Settling {
    /// The fleet size that the controller expects to observe.
    pub(super) size: u32,
    /// The time at which the controller stops waiting for that size.
    #[cfg_attr(feature = "serde", serde(rename = "until_micros"))]
    pub(super) until: Micros,
}

impl ControllerState {
    /// Rejects state that no controller could have saved.
    pub(super) fn check(&self) -> Result<(), ControllerSettingsError> {
        let invalid = |problem| Err(ControllerSettingsError::State(problem));
        // Leave room to increment the count without overflow.
        if self.orders > u64::MAX / 2 {
            return invalid("the order count is out of range");
        }
        let Some(order) = &self.open else {
            return Ok(());
        };
        if order.id.number > self.orders {
            return invalid("the open order was never issued");
        }
        if order.id.term > self.fence {
            return invalid("the open order belongs to a future term");
        }
        if order.action() == Action::None {
            return invalid("the open order does not change the fleet size");
        }
        match &order.phase {
            Phase::Draining { waiting, .. } if waiting.is_empty() => {
                invalid("the open order has no nodes left to drain")
            }
            _ => Ok(()),
        }
    }

    /// Advances the clock to `now`, and returns the time of this step. If the clock was set back, the controller's
    /// deadlines move with it. Otherwise each would last until the clock had caught up.
    pub(super) fn follow_clock(&mut self, now: Micros) -> Micros {
        if let Some(step) = clock::step_back(self.clock, now) {
            let order = self.open.as_mut().map(|order| match &mut order.phase {
                Phase::Draining { until, .. } => until,
                Phase::Asked { again_at, .. } => again_at,
            });
            let settling = self.settling.as_mut().map(|settling| &mut settling.until);
            let others = [
                &mut self.clock,
                &mut self.skip_until,
                &mut self.scale_out.until,
                &mut self.scale_in.until,
            ];
            clock::set_back(others.into_iter().chain(order).chain(settling), step);
        }
        self.clock = self.clock.max(now);
        self.clock
    }

    /// Returns the backoff for orders in the direction of `action`.
    pub(super) const fn backoff(&self, action: Action) -> Backoff {
        match action {
            Action::In => self.scale_in,
            Action::Out | Action::None => self.scale_out,
        }
    }

    pub(super) const fn backoff_mut(&mut self, action: Action) -> &mut Backoff {
        match action {
            Action::In => &mut self.scale_in,
            Action::Out | Action::None => &mut self.scale_out,
        }
    }
}
