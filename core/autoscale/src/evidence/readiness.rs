//! Tells a node that was lost from one that has yet to start. A platform reports both as starting.

use crate::Micros;

/// A scale-in needs all but one in this many nodes.
const DIVISOR: u32 = 4;
/// Without a history, any requested node may have been ready before. That is assumed for this long.
const ASSUMED_TIME: Micros = Micros::from_secs(900);

/// The nodes that have been ready.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct Readiness {
    /// The number of the requested nodes that have been ready together.
    reached: Option<u32>,
    /// The number of nodes that may have been ready before the first evaluation.
    assumed: u32,
    /// The time for which that assumption still holds.
    assumed_for: Micros,
}

impl Readiness {
    /// Records the fleet, `elapsed` after the last call. Returns the number of nodes that should serve.
    ///
    /// A node that has yet to start is not among them. If it were, an order that the platform cannot fill, such as one
    /// above a quota, would keep the whole fleet for ever.
    pub(crate) fn expect(
        &mut self,
        ready: u32,
        unready: u32,
        requested: u32,
        elapsed: Micros,
    ) -> u32 {
        if self.reached.is_none() {
            (self.assumed, self.assumed_for) = (requested, ASSUMED_TIME);
        } else {
            self.assumed_for = self.assumed_for.since(elapsed);
        }
        self.assumed = match self.assumed_for {
            Micros::ZERO => 0,
            _ => self.assumed.min(requested),
        };
        let reached = self.reached.unwrap_or(0).max(ready).min(requested);
        self.reached = Some(reached);
        // The new nodes of a rolling update can be unready while all requested nodes serve.
        let running = ready.saturating_add(unready).min(requested);
        reached.max(running).max(self.assumed)
    }

    /// Returns whether `ready` nodes are an outage, for a fleet without unready nodes.
    pub(crate) fn is_outage(&mut self, ready: u32, requested: u32, elapsed: Micros) -> bool {
        is_too_few(ready, self.expect(ready, 0, requested, elapsed))
    }
}

/// Returns whether `nodes` fall short of the `expected` ones by more than a quarter.
pub(super) const fn is_too_few(nodes: u32, expected: u32) -> bool {
    expected.saturating_sub(nodes) > expected / DIVISOR
}
