//! The strategy `quorate` without guards or observations, which is fast enough to try many settings.

use quorate::autoscale::quorate::{Quorate, QuorateState, Tick as QuorateTick};
use quorate_advisor::{Scaler, Tick};

/// A [`Scaler`] for load replays that applies the decisions of the [`Quorate`] forecasting strategy directly, without
/// guards (safety limits).
#[derive(Clone, Debug)]
pub(crate) struct QuorateScaler {
    policy: Quorate,
    state: QuorateState,
}

impl QuorateScaler {
    /// Creates an autoscaler for load replays that follows the forecasting strategy `policy` directly, starting with
    /// empty state.
    pub(crate) fn new(policy: Quorate) -> Self {
        Self {
            policy,
            state: QuorateState::default(),
        }
    }
}

impl Scaler for QuorateScaler {
    fn decide(&mut self, tick: &Tick) -> u32 {
        let seen = QuorateTick {
            served_milli: signed(tick.served_milli()),
            queue_milli: Some(signed(tick.queue_milli())),
            ready: tick.ready,
            current: tick.nodes,
            interval: tick.interval,
        };
        self.policy.tick(&mut self.state, &seen, tick.at).nodes
    }
}

fn signed(milli: u64) -> i64 {
    i64::try_from(milli).unwrap_or(i64::MAX)
}
