//! Estimates the work that a saturated fleet receives, and neither serves nor queues.
//!
//! The first guess is that the fleet gets twice the work that it can do. If the new nodes are full too, they may only
//! be working off what has piled up meanwhile, so doubling again would overshoot many times over. Each further guess
//! therefore adds the same amount as the first. The headroom still makes the fleet grow exponentially.

use super::QuorateSettings;
use crate::Micros;
use crate::fixed::{micro, scaled};

/// The utilization, per mille, above which a fleet without a queue metric may be hiding demand.
pub(super) const NEARLY_SATURATED: u32 = 950;
/// A fleet that is full again within this time has the same overload. Its new nodes may have no samples for that long.
const SAME_OVERLOAD: Micros = Micros::from_secs(600);

/// The present overload, if there is one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(super) struct Saturation {
    /// The nodes that were full at its start.
    nodes: u32,
    /// The time until it counts as over.
    lasts_for: Micros,
}

impl Saturation {
    /// Returns the hidden work of `nodes` that serve `served`, both in micro-nodes, `step` after the last call.
    ///
    /// Real CPU usage stays a little below 100% under any overload. So the estimate grows from nothing at 95% to its
    /// full size at 100%. It starts no lower than the service level, at which a healthy fleet may run.
    pub(super) fn hidden_demand(
        &mut self,
        settings: &QuorateSettings,
        served: i64,
        nodes: u32,
        step: Micros,
    ) -> i64 {
        let threshold = i64::from(settings.slo_utilization.clamp(NEARLY_SATURATED, 999));
        let count = i64::from(nodes);
        let range = micro((1_000 - threshold) * count);
        let excess = (served - micro(threshold * count)).clamp(0, range);
        // A pod can use more CPU than it requests, and that part of the work is not hidden.
        let most = served.min(micro(2_000 * count) - served).max(0);
        let hidden = scaled(most, excess, range);
        self.lasts_for = self.lasts_for - step;
        if self.lasts_for == Micros::ZERO {
            self.nodes = nodes;
        }
        if hidden > 0 {
            self.lasts_for = SAME_OVERLOAD;
        }
        scaled(hidden, self.nodes.min(nodes).into(), count)
    }
}
