//! Forgetting what no replica can refer to any more.
//!
//! A payload event is done once every replica that has seen it has also seen a remover of it, in memory
//! and on disk. A removing event is done once that holds of everything that it removes, and every replica
//! that has seen it has it below the horizon. It may go if that was so at the last sweep already: what was
//! in flight then has arrived since.
//!
//! A removing event does not wait until what it removes is forgotten. Writes to one path remove each other in a
//! chain, and a replica that is switched off with the first of them would keep them all.

use std::collections::BTreeSet;

use quorate_base::Micros;
use quorate_crdt::{Dot, VersionVector};

use super::expected::Expected;
use super::facts::Fact;
use super::{SWEEP, Sets};

impl Sets {
    /// Sweeps, if it is time. O(events known · replicas).
    pub(super) fn sweep(&mut self, now: Micros) {
        if now < self.last_sweep + SWEEP || self.in_flight_since <= self.last_sweep {
            return;
        }
        self.last_sweep = now;
        let done = |(dot, fact): &(Dot, &Fact)| self.is_done(*dot, fact);
        let done: BTreeSet<Dot> = self.facts.iter().filter(done).map(|(dot, _)| dot).collect();
        for dot in done.intersection(&self.settled) {
            self.facts.forget(*dot);
        }
        self.settled = done;
        for seen in self.seen.values_mut() {
            seen.expected = Expected::of(&self.facts, &seen.context);
        }
    }

    fn is_done(&self, dot: Dot, fact: &Fact) -> bool {
        let mut removes = fact.removes.iter();
        removes.all(|removed| self.facts.get(*removed).is_none() || self.is_dead(*removed))
            && (fact.removes.is_empty() || self.is_below_horizons(dot))
            && (!fact.has_payload || self.is_dead(dot))
    }

    /// Whether the event is dead wherever it was seen.
    fn is_dead(&self, dot: Dot) -> bool {
        let mut removers = self.facts.removers(dot).iter();
        removers.any(|remover| self.is_dead_by(dot, *remover))
    }

    /// Whether every replica that has seen the event has forgotten its record.
    fn is_below_horizons(&self, dot: Dot) -> bool {
        self.seen.values().all(|seen| {
            let is_below = |context: &VersionVector, horizon: &VersionVector| {
                !context.contains(dot) || horizon.contains(dot)
            };
            is_below(&seen.context, &seen.horizon) && is_below(&seen.disk, &seen.disk_horizon)
        })
    }

    /// Whether every replica that has seen the event has seen this remover of it.
    fn is_dead_by(&self, dot: Dot, remover: Dot) -> bool {
        let mut contexts = self
            .seen
            .values()
            .flat_map(|seen| [&seen.context, &seen.disk]);
        contexts.all(|context| !context.contains(dot) || context.contains(remover))
    }
}
