//! The state machine that decides when a policy may scale.
//!
//! ```text
//! idle ──action──▶ waiting ──slot──▶ scaling ──done──▶ cooldown ──time──▶ idle
//!                     └──timeout──▶ idle  └──error──▶ idle
//! ```
//!
//! In Nomad, a policy with an action to execute first waits for its turn, which is called a *slot*. The policy keeps
//! evaluating its metrics while it waits, and each new action replaces the waiting one. When the slot is granted, the
//! newest action is executed.

use super::{Action, Direction};
use crate::Micros;

/// The waiting times before the next scaling action: one after a scale-up, and one after any other action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Cooldowns {
    /// The cooldown after every action except a scale-up.
    pub(crate) cooldown: Micros,
    /// The cooldown after a scale-up. It is usually shorter, so that the fleet can follow a surge.
    pub(crate) cooldown_on_scale_up: Micros,
}

impl Cooldowns {
    /// Creates cooldowns of the same length for both directions.
    pub(crate) const fn both(cooldown: Micros) -> Self {
        Self {
            cooldown,
            cooldown_on_scale_up: cooldown,
        }
    }

    /// Returns the cooldown that follows an action in `direction`.
    pub(crate) const fn after(self, direction: Direction) -> Micros {
        match direction {
            Direction::Up => self.cooldown_on_scale_up,
            Direction::None | Direction::Down => self.cooldown,
        }
    }
}

impl Default for Cooldowns {
    /// Returns five minutes for both directions, the default of Nomad's agent.
    fn default() -> Self {
        Self::both(Micros::from_secs(300))
    }
}

/// The state of a [`Handler`]: idle, waiting for its turn, scaling or in cooldown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub(crate) enum HandlerState {
    /// No action is pending, and a new action may start.
    #[default]
    Idle,
    /// An action is waiting for its turn to execute.
    WaitingTurn,
    /// An action is being carried out.
    Scaling,
    /// An action has completed and started a cooldown.
    Cooldown {
        /// The last instant of the cooldown, inclusive.
        until: Micros,
    },
}

/// The outcome of submitting an action: the action is queued, blocked or unnecessary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Offer {
    /// The action changes nothing and is ignored.
    NotNeeded,
    /// The action is not executed because a cooldown is active.
    OnCooldown {
        /// The remaining cooldown time.
        remaining: Micros,
    },
    /// The action replaces another action that is waiting for its turn.
    Waiting,
    /// Another action is currently being executed.
    Scaling,
    /// The action is queued. It runs once it has a slot.
    RequestSlot,
}

/// The Nomad Autoscaler's state machine that queues a policy's scaling actions and enforces its cooldown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct Handler {
    state: HandlerState,
    /// The most recently submitted action that scales up or down.
    next: Option<Action>,
}

impl Handler {
    /// Returns whether the handler is idle, waiting, scaling or in cooldown.
    #[cfg(test)]
    pub(crate) const fn state(&self) -> HandlerState {
        self.state
    }

    /// Returns the most recently submitted action that scales up or down. [`Handler::succeeded`] resets it to `None`.
    #[cfg(test)]
    pub(crate) const fn next_action(&self) -> Option<&Action> {
        self.next.as_ref()
    }

    /// Submits an action for execution, and returns whether the action is queued, blocked or unnecessary.
    ///
    /// A cooldown still blocks an action at exactly `until`. After that time, the state remains `Cooldown` until an
    /// action that scales up or down is submitted.
    pub(crate) fn offer(&mut self, action: Action, now: Micros) -> Offer {
        if action.direction == Direction::None {
            return Offer::NotNeeded;
        }
        self.next = Some(action);
        match self.state {
            HandlerState::Cooldown { until } if now <= until => Offer::OnCooldown {
                remaining: until - now,
            },
            HandlerState::WaitingTurn => Offer::Waiting,
            HandlerState::Scaling => Offer::Scaling,
            HandlerState::Idle | HandlerState::Cooldown { .. } => {
                self.state = HandlerState::WaitingTurn;
                Offer::RequestSlot
            }
        }
    }

    /// Records that the slot was granted, and returns the action to execute. Returns `None` if no action is waiting.
    pub(crate) fn granted(&mut self) -> Option<&Action> {
        if self.state != HandlerState::WaitingTurn {
            return None;
        }
        self.state = HandlerState::Scaling;
        self.next.as_ref()
    }

    /// Records that the action completed at `now`, and starts the cooldown for `direction`.
    pub(crate) fn succeeded(&mut self, direction: Direction, cooldowns: Cooldowns, now: Micros) {
        self.state = HandlerState::Cooldown {
            until: now + cooldowns.after(direction),
        };
        self.next = None;
    }

    /// Moves every stored time back by `step`.
    pub(super) fn set_back(&mut self, step: Micros) {
        if let HandlerState::Cooldown { until } = &mut self.state {
            *until = *until - step;
        }
    }
}
