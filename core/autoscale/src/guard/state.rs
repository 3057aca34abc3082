//! The state that the guards keep between evaluations.
//!
//! Plain data of bounded size, so that it travels in a replicated log with the rest of the
//! autoscaler's state. Budgets that live in one process's memory are full again after a crash,
//! which is exactly when they are needed.

use super::Guards;
use super::calendar::Calendar;
use super::change_budget::ChangeLog;
use super::cost::Spending;
use super::distrust::Readings;
use super::flaps::FlapLog;
use crate::Micros;
use crate::rules::Rules;
use crate::{Executed, Rule};

/// The state that [`Guards`] keep between evaluations, such as recent size changes and spending.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub struct GuardState {
    /// The latest time seen. Never goes back.
    clock: Micros,
    /// Changes that still weigh on the budget.
    pub(super) changes: ChangeLog,
    /// What the fleet has cost in the hour and the day at hand.
    pub(super) spending: Spending,
    /// Since when the readings have not changed.
    pub(super) readings: Readings,
    /// The last change of the size and the latest reversals.
    pub(super) flaps: FlapLog,
}

impl GuardState {
    /// Creates the initial state for an autoscaler's safety limits (guards), with no recorded observations or size
    /// changes.
    pub fn new() -> Self {
        Self::default()
    }

    /// Records a completed change of the fleet size and charges it to the budgets. Does nothing if
    /// the size is unchanged.
    pub fn executed(&mut self, guards: &Guards, change: Executed) {
        if change.from == change.to {
            return;
        }
        let settings = guards.settings();
        let at = self.advance(change.at, guards.rules());
        let change = Executed { at, ..change };
        if settings.change_budget.is_some() {
            self.changes.executed(change);
        }
        if settings.cost.is_some() {
            self.spending
                .executed(change, Calendar::new(at, settings.utc_at_zero));
        }
        if let Some(flaps) = &settings.flaps {
            self.flaps.executed(flaps, change);
        }
    }

    /// The later of `now` and the latest time seen.
    pub(super) fn advance(&mut self, now: Micros, rules: Rules) -> Micros {
        if !rules.keep(Rule::GuardClockNeverGoesBack) {
            return now;
        }
        self.clock = self.clock.max(now);
        self.clock
    }
}
