//! The default strategy: forecasts demand one start-up time ahead and adapts its headroom and
//! scale-in delay to the load.
//!
//! Utilization alone hides overload: a saturated node reports 100% whether it receives one node's work or five. A fixed
//! margin is too small for noisy traffic and wasteful for smooth traffic. This strategy takes the steps below instead.
//! In them, the *service level* is met while utilization stays below [`QuorateSettings::slo_utilization`].
//!
//! 1. Measure **demand**: the work that was served plus the growth of the queue.
//! 2. Compare the demand with the **earlier forecast** for this time, to learn the usual forecast error.
//! 3. Smooth the level and trend of the demand.
//! 4. **Forecast** the demand at the time when a node requested now will be ready.
//! 5. Add **headroom** (spare capacity): the larger of a small base amount and the usual forecast error.
//! 6. Raise the result to at least the current demand and, if enabled, the [`Season`] forecast for this time of day.
//! 7. Add extra capacity after the service level was missed (**panic**).
//! 8. Add capacity to clear the **backlog** (queued work) in time.
//! 9. Compute the **need**: the number of nodes that handles all this within the service level.
//! 10. Scale out at once, but never scale in below the peak need of a recent window: the scale-in delay, or **hold**.
//! 11. Keep a margin on scale-in (**hysteresis**), so that noise does not cause a scale-out right afterwards.
//! 12. Lengthen the scale-in delay after a premature scale-in, which had to be reversed soon (**regret**).
//!
//! [`QuorateRecord`] holds the numbers of each step. Work is measured in nodes: one node of work is what one node can
//! do in an evaluation interval. Inputs are in thousandths of that (milli-nodes), and computed demands are in
//! millionths (micro-nodes). All arithmetic is on integers: division truncates toward zero, and nothing overflows. The
//! state is plain data of bounded size.
//!
//! ```
//! use quorate::Micros;
//! use quorate::autoscale::quorate::{Quorate, QuorateSettings, QuorateState, Tick};
//!
//! let strategy = Quorate::new(QuorateSettings::balanced())?;
//! // Four nodes at 90% utilization.
//! let tick = Tick {
//!     served_milli: 3_600,
//!     queue_milli: Some(0),
//!     ready: 4,
//!     current: 4,
//!     interval: Micros::from_secs(15),
//! };
//! let record = strategy.tick(&mut QuorateState::default(), &tick, Micros::from_secs(15));
//! assert!(record.nodes > 4);
//! # Ok::<(), Box<dyn core::error::Error>>(())
//! ```
//!
//! # Choosing types
//!
//! To run the strategy, you need only [`Quorate`] and [`QuorateSettings`]. [`QuorateRecord`] and the types in it are
//! for tools that explain a decision.

mod explanation;
mod forecast;
mod hold;
mod observation;
mod record;
mod season;
mod settings;
mod state;
mod tick;

pub use forecast::Forecast;
pub use hold::Need;
pub use observation::{BACKLOG, SERVED};
pub use record::{QuorateRecord, QuorateRule, Sight};
pub use season::{Season, Seasonal};
pub use settings::{QuorateError, QuorateSettings, SeasonSettings};
pub use state::QuorateState;
pub use tick::Tick;

use crate::Micros;
use crate::checked::checked;
use crate::fixed::{MICRO_PER_MILLI, ceil_nodes, micro, per_mille, scaled, signed};
use crate::rules::Rules;
use crate::{Executed, Rule};
use season::Timing;

/// The default strategy, which forecasts demand and adapts its headroom and scale-in delay to the load.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "QuorateSettings", into = "QuorateSettings")
)]
pub struct Quorate {
    /// The settings have been validated:
    ///
    /// - `slo_utilization` is from 1 to 1,000, and no other per-mille setting exceeds 1,000,000,000.
    /// - No duration exceeds a year.
    /// - `hold` does not exceed `hold_limit`.
    settings: QuorateSettings,
}

impl Quorate {
    /// Validates `settings` and creates the strategy.
    ///
    /// # Errors
    ///
    /// Fails if a setting is out of range, or if `hold` exceeds `hold_limit`. [`QuorateError`] lists the cases.
    pub fn new(settings: QuorateSettings) -> Result<Self, QuorateError> {
        match settings.first_error() {
            Some(error) => Err(error),
            None => Ok(Self { settings }),
        }
    }

    /// Chooses the fleet size for one interval, and updates `state` as if the fleet had been resized at once.
    ///
    /// This combines [`Quorate::evaluate`] and [`Quorate::executed`]. Takes amortized O(1) time.
    pub fn tick(&self, state: &mut QuorateState, tick: &Tick, now: Micros) -> QuorateRecord {
        let record = self.evaluate(state, tick, now);
        let change = Executed {
            from: tick.current,
            to: record.nodes,
            at: now,
        };
        self.executed(state, change);
        record
    }

    /// Proposes a fleet size for one interval. Unlike [`Quorate::tick`], this does not record the change as executed.
    ///
    /// No guards (safety limits such as the minimum and maximum size) are applied.
    pub fn evaluate(&self, state: &mut QuorateState, tick: &Tick, now: Micros) -> QuorateRecord {
        self.evaluate_with_rules(Rules::default(), state, tick, now)
    }

    /// Runs steps 1 to 11 of the module documentation.
    ///
    /// `rules.enforces(..)` is always true, except in a mutation test that turns off one rule to inject a bug.
    fn evaluate_with_rules(
        &self,
        rules: Rules,
        state: &mut QuorateState,
        tick: &Tick,
        now: Micros,
    ) -> QuorateRecord {
        let settings = &self.settings;
        let interval = tick.interval.max(Micros(1));
        // Steps 1 to 4: measure the demand and forecast it.
        let demand = state.demand(tick);
        let forecast = state.forecaster.observe(settings, demand, interval, now);
        let mut record = QuorateRecord::new(tick, demand, forecast, now);
        // Steps 5 and 6: `covered` is the demand to provision for, including headroom.
        record.base_headroom = self.base_headroom(forecast.demand);
        record.error_headroom = self.error_headroom(forecast.usual_error);
        let headroom = record.base_headroom.max(record.error_headroom);
        record.covered = forecast.demand.saturating_add(headroom).max(demand);
        if let Some(season) = settings.season {
            let timing = Timing {
                interval,
                horizon: forecast.horizon,
                now,
            };
            let season = Season::observe(season, &mut state.day, demand, timing);
            self.cover_season(rules, &mut record, season);
        }
        // Steps 7 to 9: add the extra capacity, and convert the total work to nodes.
        record.panic = self.panic_capacity(state, tick, forecast.demand, now);
        record.panic_left = state.panic_until.since(now);
        record.backlog = self.backlog_capacity(tick, interval);
        record.work = record
            .covered
            .saturating_add(record.panic)
            .saturating_add(record.backlog);
        record.slo_utilization = settings.slo_utilization;
        record.need = self.nodes_for(record.work).max(1);
        // Steps 10 and 11: limit a scale-in. `held` is the peak need within the scale-in delay, which `penalty`
        // lengthens. `roomy` is the number of nodes for the current work plus the scale-in margin.
        state.penalty = hold::decayed_penalty(settings, state.penalty, interval);
        record.penalty = state.penalty;
        record.hold = hold::scale_in_delay(settings, state.penalty);
        let needs = &mut state.needs;
        if needs.has_recent(record.hold.max(interval.times(2)), now) {
            needs.push(record.need, now, settings.hold_limit);
        } else {
            needs.resume(record.need, tick.current, now, settings.hold_limit);
        }
        record.held = state.needs.largest(record.hold, now);
        record.roomy = self.nodes_for(self.with_hysteresis(record.work));
        record.decide(|record| self.rule_behind_need(record));
        record
    }

    /// Records a completed change of the fleet size, so that a premature scale-in lengthens the scale-in delay.
    ///
    /// If guards alter the proposed size, pass the change that was actually made, not the proposal.
    pub fn executed(&self, state: &mut QuorateState, change: Executed) {
        state.executed(&self.settings, change);
    }

    /// Step 6: raises `record.covered` to at least the seasonal forecast plus base headroom. This happens only if the
    /// seasonal forecast is trusted, which means that it was accurate recently.
    fn cover_season(&self, rules: Rules, record: &mut QuorateRecord, season: Season) {
        let season = if rules.enforces(Rule::QuorateSeasonEarnsTrust) {
            season
        } else {
            season.force_trusted()
        };
        record.season = Some(season);
        if let Some(demand) = season.trusted() {
            let seasonal = demand.saturating_add(self.base_headroom(demand));
            record.covered = record.covered.max(seasonal);
        }
    }

    /// Step 5: returns the base headroom, which is a fixed amount plus a share of the forecast.
    fn base_headroom(&self, forecast: i64) -> i64 {
        let relative = per_mille(forecast, i64::from(self.settings.relative_headroom));
        let absolute = i64::from(self.settings.base_headroom) * MICRO_PER_MILLI;
        self.scaled_by_cover(relative.saturating_add(absolute))
    }

    /// Step 5: returns the headroom for noisy load, which is proportional to the usual forecast error.
    fn error_headroom(&self, usual_error: i64) -> i64 {
        self.scaled_by_cover(per_mille(
            usual_error,
            i64::from(self.settings.error_headroom),
        ))
    }

    /// Multiplies `headroom` by the `cover` setting, with which operators scale all headroom at once.
    fn scaled_by_cover(&self, headroom: i64) -> i64 {
        per_mille(headroom, i64::from(self.settings.cover))
    }

    /// Step 7: returns the extra capacity to add if the service level was missed within the last `panic_time`.
    ///
    /// A miss is detected from the measured utilization. The forecast cannot reveal a miss, because a miss occurs when
    /// the forecast is wrong by more than its usual error.
    fn panic_capacity(
        &self,
        state: &mut QuorateState,
        tick: &Tick,
        forecast: i64,
        now: Micros,
    ) -> i64 {
        let served_limit = i64::from(self.settings.slo_utilization) * i64::from(tick.ready);
        if tick.served_milli >= served_limit {
            state.panic_until = now + self.settings.panic_time;
        }
        if now < state.panic_until {
            per_mille(forecast, i64::from(self.settings.panic_headroom))
        } else {
            0
        }
    }

    /// Step 8: returns the part of the queued work to do in each interval to clear the queue within `drain_time`.
    fn backlog_capacity(&self, tick: &Tick, interval: Micros) -> i64 {
        let queued = tick.queue_milli.unwrap_or(0).max(0);
        let dt = signed(interval);
        let drain = signed(self.settings.drain_time);
        scaled(micro(queued), dt, drain.max(dt))
    }

    /// Step 11: returns `work` plus the scale-in margin. A smaller fleet must be able to handle this much.
    fn with_hysteresis(&self, work: i64) -> i64 {
        work.saturating_add(per_mille(work, i64::from(self.settings.hysteresis)))
    }

    /// Returns the number of nodes that can do `work` micro-nodes of work within the service level.
    fn nodes_for(&self, work: i64) -> u32 {
        let per_node = i64::from(self.settings.slo_utilization) * MICRO_PER_MILLI;
        ceil_nodes(work, per_node)
    }

    /// Returns the rule that explains `record.need`.
    ///
    /// The backlog or the panic capacity is the explanation if fewer nodes would be needed without that part of the
    /// work. The backlog is tested first, because it was added last. Otherwise, the explanation is the value that
    /// determined `record.covered`.
    fn rule_behind_need(&self, record: &QuorateRecord) -> QuorateRule {
        let raises_need =
            |part: i64| part > 0 && self.nodes_for(record.work.saturating_sub(part)) < record.need;
        if self.nodes_for(record.work) == 0 {
            QuorateRule::OneNode
        } else if raises_need(record.backlog) {
            QuorateRule::Backlog
        } else if raises_need(record.panic) {
            QuorateRule::Panic
        } else if record.covered == record.demand {
            QuorateRule::Demand
        } else if record.covered > record.forecast_with_headroom() {
            QuorateRule::Season
        } else if record.base_headroom >= record.error_headroom {
            QuorateRule::BaseHeadroom
        } else {
            QuorateRule::ErrorHeadroom
        }
    }
}

checked!(QuorateSettings => Quorate, QuorateError);
