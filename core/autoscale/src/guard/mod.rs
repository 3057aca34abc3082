//! Guards: limits on size, cost and rate of change that apply to every strategy.
//!
//! The naive way is a limit inside each strategy, checked where its author thought of it. Then the
//! limit has as many meanings as there are strategies, and a short cut of one of them walks around
//! it. Here a strategy only proposes, and every proposal passes through [`Guards::apply`].
//!
//! # Order and precedence
//!
//! 1. **Doubts** judge the strategy: [`Distrust`] its data, [`FlapBudget`] its nerves. They pull
//!    its proposal back to the current size. They come first since they have nothing to say about
//!    what follows: bounds and ceilings are an operator's words and do not rest on metrics.
//! 2. **Demands** say where the fleet may be: [`Bounds`], then [`CostCeiling`], which never asks for
//!    fewer than `min_nodes`, so that the two cannot contradict each other. Only they move the
//!    target away from the current size.
//! 3. **Holds** say what may be done now: [`ReadyShare`], [`FreezeWindow`], and last
//!    [`ChangeBudget`], since it paces what is left. They pull the target back to the current size.
//!
//! It follows that the target lies within the bounds whenever the fleet does, and that it is
//! otherwise never farther from them than the fleet is: bounds that were edited are reached at the
//! pace of the change budget, and not during a freeze. For the same reason a demand of the cost
//! ceiling waits for the holds; what that can cost is what the holds were set to be worth.
//!
//! # Time
//!
//! [`GuardState`] keeps the latest time it was shown and never goes back: a clock that jumps
//! backwards stands still for the guards, so it frees nothing early. Calendars (freeze windows,
//! hours and days of the ceiling) are UTC: the settings say what time it was when the host's clock
//! was zero.
//!
//! # Choosing types
//!
//! An operator's program makes [`Guards`] from the settings of each guard, and its errors say which settings make
//! no sense. The verdicts and their numbers are for tools that explain a decision, and [`GuardState`] is for a
//! host that saves its memory.

mod answer;
mod bounds;
mod calendar;
mod change_budget;
mod cost;
mod distrust;
mod doubt;
mod flaps;
mod freeze;
mod freeze_direction;
mod ready_share;
mod reason;
mod record;
mod settings;
mod state;

pub use answer::GuardInput;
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
pub use ready_share::{ReadyShare, ReadyShareError};
pub use reason::GuardReason;
pub use record::{GuardNumbers, GuardRecord, GuardVerdict};
pub use settings::{GuardSettings, Guards, GuardsError};
pub use state::GuardState;

use alloc::vec::Vec;

use self::answer::Answer;
use self::calendar::Calendar;
use self::cost::Books;
use super::Rule;

impl Guards {
    /// The target of [`apply`](Self::apply), without a record where there are only the bounds.
    #[inline]
    pub(super) fn target(&self, state: &mut GuardState, input: &GuardInput<'_>) -> u32 {
        // Every field is named, so that a new guard cannot be passed by.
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
            && self.rules().keep(Rule::BoundsHold)
        {
            state.advance(input.now, self.rules());
            return bounds.clamp(input.proposed);
        }
        self.apply(state, input).target()
    }

    /// Judges a proposal. The state learns the time, the size of the fleet and its readings, not
    /// the answer: only [`GuardState::executed`] charges a budget.
    ///
    /// O(n) for n samples if metrics are distrusted or a ready share is kept, otherwise constant
    /// but for the bounded logs. Allocates only if there is more than the bounds.
    pub fn apply(&self, state: &mut GuardState, input: &GuardInput<'_>) -> GuardRecord {
        let settings = self.settings();
        let rules = self.rules();
        let now = state.advance(input.now, rules);
        let calendar = Calendar::new(now, settings.utc_at_zero);
        let mut answer = Answer {
            current: input.current,
            target: input.proposed,
            rules,
        };

        let mut doubts = Vec::new();
        if let Some(distrust) = &settings.distrust {
            state.readings.observe(input.observation, now);
            let verdict = distrust.judge(&state.readings, input.observation, answer, now);
            doubts.push(answer.take(verdict));
        }
        if let Some(flaps) = &settings.flaps {
            doubts.push(answer.take(flaps.judge(&state.flaps, answer, now)));
        }

        let bounded = answer.take(answer.within(settings.bounds));

        let mut limits = Vec::new();
        if let Some(cost) = &settings.cost {
            state.spending.observe(input.fleet, calendar);
            let books = Books {
                spending: &state.spending,
                fleet: input.fleet,
                bounds: settings.bounds,
                calendar,
                rules,
            };
            limits.push(answer.take(cost.judge(&books, answer)));
        }
        if let Some(ready_share) = &settings.ready_share {
            limits.push(answer.take(ready_share.judge(input, answer)));
        }
        if !settings.freeze.is_empty() {
            limits.push(answer.take(freeze::judge(&settings.freeze, answer, calendar)));
        }
        if let Some(budget) = &settings.change_budget {
            limits.push(answer.take(budget.judge(&state.changes, answer, now)));
            if !rules.keep(Rule::OnlyExecutedIsCharged) {
                state.changes.executed(answer.as_if_executed(now));
            }
        }
        GuardRecord {
            doubts,
            bounded,
            limits,
        }
    }
}
