//! The state that the strategy keeps between evaluations.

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
    pub(super) forecaster: Forecaster,
    pub(super) needs: Needs,
    /// The work queued at the end of the previous interval, in milli-nodes, or `None` if it was unknown.
    queue: Option<i64>,
    /// The time at which the extra capacity for a missed service level ends.
    pub(super) panic_until: Micros,
    /// Lengthens the scale-in delay. Each premature scale-in adds 1,000, and the sum decays. It is never negative.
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
    /// If the queue is unknown and the fleet is saturated, the served work is only a lower bound, so the demand is
    /// estimated at 1.5 times that work. If only the previous queue length is unknown, the growth counts as zero.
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

    /// Records a change of the fleet size. A scale-out within `regret_window` of a scale-in raises the penalty.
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
