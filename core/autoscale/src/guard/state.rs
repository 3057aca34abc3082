//! The state that the guards keep between evaluations.
//!
//! Guards limit the fleet's size, cost and rate of change, and some of them keep budgets. Their state is plain data of
//! bounded size, so an application can store it in a replicated log with the rest of the autoscaler's state. A budget
//! kept only in one process would be reset by a crash, just when limits are needed most.

use super::Guards;
use super::calendar::Calendar;
use super::change_budget::ChangeLog;
use super::cost::Spending;
use super::distrust::Readings;
use super::flaps::FlapLog;
use crate::Micros;
use crate::bugs::InjectedBugs;
use crate::{Bounds, Bug, Executed};

/// The state that [`Guards`] keep between evaluations, such as recent size changes and spending.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub struct GuardState {
    /// The latest time that the guards have seen. Only [`GuardState::set_back`] lowers it.
    clock: Micros,
    /// The recent size changes, for the limit on nodes added and removed per time window.
    pub(super) changes: ChangeLog,
    /// The node time used in the current hour and day, for the spending limit.
    pub(super) spending: Spending,
    /// A hash of the metrics and the time at which they last changed, to detect metrics that are stuck.
    pub(super) readings: Readings,
    /// The last size change and the recent flaps (quick reversals), for the limit on flaps.
    pub(super) flaps: FlapLog,
    /// The largest size that the fleet has had above the default maximum.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    peak_nodes: Option<u32>,
}

impl GuardState {
    /// Creates the initial state, with no recorded observations or size changes.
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
        let at = self.advance_clock(change.at, guards.bugs());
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

    /// Returns the bounds that apply to a fleet of `current` nodes.
    ///
    /// The user did not set the default maximum, so it must neither shrink a larger fleet, nor keep that fleet from
    /// returning to an earlier size.
    #[inline]
    pub(crate) fn bounds(&self, bounds: Bounds, current: u32) -> Bounds {
        bounds.for_size(current.max(self.peak_nodes.unwrap_or(0)))
    }

    /// Returns the same as [`GuardState::bounds`], and records a size above the default maximum.
    #[inline]
    pub(super) fn observe_size(&mut self, bounds: Bounds, current: u32) -> Bounds {
        let applied = self.bounds(bounds, current);
        if applied.max_nodes() > bounds.max_nodes() {
            self.peak_nodes = Some(applied.max_nodes());
        }
        applied
    }

    /// Charges an earlier change to the change budget, if that has recorded none.
    pub(crate) fn inform_new_budget(&mut self, guards: &Guards, change: Executed) {
        if guards.settings().change_budget.is_some()
            && self.changes == ChangeLog::default()
            && change.from != change.to
        {
            self.changes.executed(change);
        }
    }

    /// Returns the latest time that the guards have seen.
    pub(crate) const fn clock(&self) -> Micros {
        self.clock
    }

    /// Moves every stored time back by `step`.
    pub(crate) fn set_back(&mut self, guards: &Guards, step: Micros) {
        self.clock = self.clock - step;
        self.changes.set_back(step);
        self.spending.set_back(step, guards.settings().utc_at_zero);
        self.readings.set_back(step);
        self.flaps.set_back(step);
    }

    /// Advances the guards' clock to `now` and returns the clock's time. The clock never goes backwards, because
    /// `changes` and `flaps` must stay sorted by time.
    pub(super) fn advance_clock(&mut self, now: Micros, bugs: InjectedBugs) -> Micros {
        if bugs.injects(Bug::GuardClockGoesBack) {
            return now;
        }
        self.clock = self.clock.max(now);
        self.clock
    }
}
