//! The state that the strategy keeps between evaluations.
//!
//! Work is measured in thousandths (milli-nodes) or millionths (micro-nodes) of what one node can do in an evaluation
//! interval.

use super::QuorateSettings;
use super::Tick;
use super::forecast::Forecaster;
use super::hold::{self, Needs};
use super::season::Day;
use crate::Executed;
use crate::Micros;
use crate::fixed::{micro, scaled};

/// The state that the [`Quorate`](super::Quorate) strategy keeps between evaluations, such as its forecast.
///
/// It is plain data with at most about 300 small entries, or twice as many with seasonal forecasting.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub struct QuorateState {
    /// The smoothed demand, its trend, and the usual forecast error.
    pub(super) forecaster: Forecaster,
    /// The numbers of nodes that recent evaluations needed. A scale-in does not go below their recent peak.
    pub(super) needs: Needs,
    /// The work queued at the end of the previous interval, in milli-nodes, or `None` if the amount was unknown.
    queue: Option<i64>,
    /// Extra capacity is added until this time, because utilization recently reached `slo_utilization`.
    pub(super) panic_until: Micros,
    /// A penalty that lengthens the scale-in delay. It grows by 1,000 for each premature scale-in (one that a scale-out
    /// soon reversed), decays over time, and is never negative.
    pub(super) penalty: i64,
    last_action: Option<LastAction>,
    /// The demand of the last 24 hours. It is empty if seasonal forecasting is off.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Day::is_empty"))]
    pub(super) day: Day,
}

/// When the fleet was last changed, and in which direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
enum LastAction {
    Out(Micros),
    In(Micros),
}

impl Default for QuorateState {
    /// Returns the initial state, with no load history and an empty queue.
    fn default() -> Self {
        Self {
            forecaster: Forecaster::default(),
            needs: Needs::default(),
            queue: Some(0),
            panic_until: Micros::ZERO,
            penalty: 0,
            last_action: None,
            day: Day::default(),
        }
    }
}

impl QuorateState {
    /// Returns the work that arrived in the interval, in micro-nodes: the served work plus the growth of the queue.
    /// Stores the queue length for the next call.
    ///
    /// The growth is unknown if one of the two queue lengths is missing:
    ///
    /// - If the current length is missing and the fleet is saturated, more work may have arrived than was served. The
    ///   demand is then estimated at 1.5 times the served work.
    /// - In every other such case, the growth counts as zero.
    pub(super) fn demand(&mut self, tick: &Tick) -> i64 {
        let served = tick.served_milli.max(0);
        let queue = tick.queue_milli.map(|queue| queue.max(0));
        let arrived = match (queue, self.queue) {
            (Some(queue), Some(previous)) => {
                served.saturating_add(queue.saturating_sub(previous)).max(0)
            }
            (None, _) if is_saturated(served, tick.ready) => scaled(served, 3, 2),
            (Some(_) | None, _) => served,
        };
        self.queue = queue;
        micro(arrived)
    }

    /// Records a change of the fleet size. A scale-out within `regret_window` of a scale-in shows that the scale-in was
    /// premature, and raises the penalty.
    pub(super) fn executed(&mut self, settings: &QuorateSettings, change: Executed) {
        let Executed { from, to, at } = change;
        if to > from {
            let was_scale_in_premature = matches!(
                self.last_action,
                Some(LastAction::In(scaled_in_at)) if at.since(scaled_in_at) <= settings.regret_window
            );
            if was_scale_in_premature {
                self.penalty = hold::raised_penalty(self.penalty);
            }
            self.last_action = Some(LastAction::Out(at));
        } else if to < from {
            self.last_action = Some(LastAction::In(at));
        }
    }
}

/// Returns whether there are ready nodes and all of them are fully used.
const fn is_saturated(served_milli: i64, ready: u32) -> bool {
    ready > 0 && served_milli >= ready as i64 * 1_000
}
