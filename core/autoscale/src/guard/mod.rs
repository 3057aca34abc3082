//! Guards: limits on size, cost and rate of change that apply to every strategy.
//!
//! A strategy (scaling algorithm) only proposes a size. Every proposal passes through [`Guards::apply`], so a limit
//! means the same for every strategy, and no strategy can bypass a limit.
//!
//! ```
//! # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
//! use quorate::autoscale::guard::{Bounds, GuardSettings, Guards, ReadyShare};
//!
//! // Keep 2 to 20 nodes, and scale in only while 90% of them are ready.
//! let guards = Guards::new(GuardSettings {
//!     bounds: Bounds::new(2, 20)?,
//!     ready_share: Some(ReadyShare::new(900)?),
//!     ..GuardSettings::default()
//! })?;
//! assert_eq!(guards.bounds().clamp(50), 20);
//! # Ok::<(), Box<dyn core::error::Error>>(())
//! ```
//!
//! # Order and precedence
//!
//! 1. **Checks on the strategy** come first: [`Distrust`] detects unreliable metrics, and [`FlapBudget`] limits quick
//!    reversals. Either can reset the proposal to the current size. They run first so that they cannot override the
//!    size limits, which the operator sets and which do not depend on metrics.
//! 2. **Size limits** come next: [`Bounds`], then [`CostCeiling`]. The cost ceiling never lowers the target below
//!    `min_nodes`, so the two cannot conflict. Only these two guards can move the target away from the current size.
//! 3. **Limits on change** come last: [`ReadyShare`], [`FreezeWindow`], and then [`ChangeBudget`]. They can only move
//!    the target back toward the current size.
//!
//! If the fleet is within the bounds, so is the target. If the fleet is outside the bounds, the target is no farther
//! outside. After you edit the bounds, the fleet moves into the new range as fast as the change budget allows, and
//! pauses during a freeze window. The limits on change can also delay a scale-in that the cost ceiling requires, so the
//! fleet can overspend meanwhile.
//!
//! # Time
//!
//! [`GuardState`] keeps the latest time it has seen. If the clock goes backwards, time stands still for the guards, so
//! no limit ends early. After a step back by more than a minute, [`decide`](crate::decide) moves the stored times back
//! too, so that no limit lasts until the clock has caught up.
//!
//! Freeze windows and billing periods use UTC. If your clock is not Unix time, set [`GuardSettings::utc_at_zero`] to
//! the Unix time at which your clock read zero.
//!
//! # Choosing types
//!
//! Build [`Guards`] from [`GuardSettings`]; the error types report invalid settings. [`GuardRecord`] and its verdicts
//! are for tools that explain a decision. [`GuardState`] is the state that the guards keep between evaluations.

mod bounds;
mod calendar;
mod change_budget;
mod cost;
mod distrust;
mod doubt;
mod flaps;
mod freeze;
mod freeze_direction;
mod proposal;
mod ready_share;
mod reason;
mod record;
mod settings;
mod state;

pub use bounds::{Bounds, BoundsError};
pub use calendar::CostPeriod;
pub use change_budget::{ChangeBudget, ChangeBudgetError, ChangeLimit, ChangeWindow};
pub use cost::{CostCeiling, CostError, CostSettings};
pub use distrust::{
    Disagreement, Distrust, DistrustError, DistrustHold, DistrustSettings, SummedMetric,
};
pub use doubt::Doubt;
pub use flaps::{FlapBudget, FlapError, FlapSettings};
pub use freeze::{FreezeError, FreezeSchedule, FreezeWindow};
pub use freeze_direction::FreezeDirection;
pub use proposal::GuardInput;
pub use ready_share::{ReadyShare, ReadyShareError};
pub use reason::GuardReason;
pub use record::{GuardNumbers, GuardRecord, GuardVerdict};
pub use settings::{GuardSettings, Guards, GuardsError};
pub use state::GuardState;

use alloc::vec::Vec;

use self::calendar::Calendar;
use self::cost::CostInput;
use self::proposal::Proposal;
use super::Bug;

impl Guards {
    /// Returns the same target as [`apply`](Self::apply), but skips building a record if the bounds are the only guard.
    #[inline]
    pub(super) fn target(&self, state: &mut GuardState, input: &GuardInput<'_>) -> u32 {
        // The pattern names every field, so that this fast path cannot silently skip a guard that is added later.
        if let GuardSettings {
            bounds,
            change_budget: None,
            cost: None,
            freeze,
            ready_share: None,
            distrust: None,
            flaps: None,
            utc_at_zero: _,
        } = self.settings()
            && freeze.is_empty()
            && !self.bugs().injects(Bug::IgnoresBounds)
        {
            state.advance_clock(input.now, self.bugs());
            return state
                .observe_size(*bounds, input.current)
                .clamp(input.proposed);
        }
        self.apply(state, input).target()
    }

    /// Applies every guard to a proposed fleet size, and returns each guard's verdict: whether and how the guard
    /// changed the size.
    ///
    /// This records the time, the fleet size and the metrics in `state`. It does not use up any budget: a change counts
    /// only when you report it to [`GuardState::executed`].
    ///
    /// With a [`Distrust`] or [`ReadyShare`] guard, this takes O(n) time for n samples. The other guards take constant
    /// time, because their logs of past changes have a fixed maximum length. Allocates only if a guard other than the
    /// bounds is set.
    pub fn apply(&self, state: &mut GuardState, input: &GuardInput<'_>) -> GuardRecord {
        let settings = self.settings();
        let bugs = self.bugs();
        let now = state.advance_clock(input.now, bugs);
        let calendar = Calendar::new(now, settings.utc_at_zero);
        let mut proposal = Proposal {
            current: input.current,
            target: input.proposed,
            bugs,
        };

        let mut before_bounds = Vec::new();
        if let Some(distrust) = &settings.distrust {
            state.readings.observe(input.observation, now);
            let verdict = distrust.judge(&state.readings, input.observation, proposal, now);
            before_bounds.push(proposal.accept(verdict));
        }
        if let Some(flaps) = &settings.flaps {
            before_bounds.push(proposal.accept(flaps.judge(&state.flaps, proposal, now)));
        }

        let bounds = state.observe_size(settings.bounds, input.current);
        let bounds_verdict = proposal.accept(proposal.clamp_to(bounds));

        let mut after_bounds = Vec::new();
        if let Some(cost) = &settings.cost {
            state.spending.observe(input.fleet, calendar);
            let cost_input = CostInput {
                spending: &state.spending,
                fleet: input.fleet,
                bounds,
                calendar,
                bugs,
            };
            after_bounds.push(proposal.accept(cost.judge(&cost_input, proposal)));
        }
        if let Some(ready_share) = &settings.ready_share {
            after_bounds.push(proposal.accept(ready_share.judge(input, proposal)));
        }
        if !settings.freeze.is_empty() {
            after_bounds.push(proposal.accept(freeze::judge(&settings.freeze, proposal, calendar)));
        }
        if let Some(budget) = &settings.change_budget {
            after_bounds.push(proposal.accept(budget.judge(&state.changes, proposal, now)));
            if bugs.injects(Bug::ChargesProposals) {
                state.changes.executed(proposal.as_if_executed(now));
            }
        }
        GuardRecord {
            before_bounds,
            bounds_verdict,
            after_bounds,
        }
    }
}
