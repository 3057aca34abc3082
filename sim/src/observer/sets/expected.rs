//! Computes the contents that one replica should have, and updates them as the replica sees events.
//!
//! The contents depend only on the record of all events (`Facts`) and on the replica's version vector. They are updated
//! incrementally, because recomputing them for each check would make a run's time quadratic in its edits.

use std::collections::{BTreeMap, BTreeSet};

use quorate_crdt::{Dot, Path, Stamp, VersionVector};

use super::facts::Facts;

/// The contents that result from the events that one version vector covers.
#[derive(Clone, Debug, Default)]
pub(super) struct Expected {
    /// The payload events that no event in the version removes.
    live: BTreeMap<Path, BTreeSet<Dot>>,
    /// The write with the highest stamp at each register, even if it has been superseded.
    newest: BTreeMap<Path, (Stamp, Dot)>,
}

impl Expected {
    /// Computes the result of all events in `context`.
    pub(super) fn of(facts: &Facts, context: &VersionVector) -> Self {
        let mut expected = Self::default();
        expected.advance(facts, &VersionVector::new(), context);
        expected
    }

    /// Moves from the version `before` to `context`. O(events between them), unless the version has decreased.
    pub(super) fn advance(
        &mut self,
        facts: &Facts,
        before: &VersionVector,
        context: &VersionVector,
    ) {
        // A replica that loses events may have to show again what those events removed.
        if !context.covers(before) {
            *self = Self::of(facts, context);
            return;
        }
        for (dot, fact) in facts.between(before, context) {
            if let Some(stamp) = fact.stamp {
                let newest = self.newest.entry(fact.path.clone()).or_insert((stamp, dot));
                *newest = (*newest).max((stamp, dot));
            }
            if fact.has_payload && facts.remover(dot, context).is_none() {
                self.live.entry(fact.path.clone()).or_default().insert(dot);
            }
            for removed in fact.removes.iter() {
                if let Some(dots) = facts
                    .path(*removed)
                    .and_then(|path| self.live.get_mut(path))
                {
                    dots.remove(removed);
                }
            }
        }
    }

    /// The live events at a path, by dot.
    pub(super) fn live_at(&self, path: &Path) -> impl Iterator<Item = Dot> {
        self.live.get(path).into_iter().flatten().copied()
    }

    /// The live events at and under a path.
    pub(super) fn live_under(&self, path: &Path) -> BTreeSet<Dot> {
        self.live
            .range(path.clone()..)
            .take_while(|(other, _)| other.is_under(path))
            .flat_map(|(_, dots)| dots)
            .copied()
            .collect()
    }

    /// The write with the highest stamp at a register.
    pub(super) fn newest(&self, path: &Path) -> Option<(Stamp, Dot)> {
        self.newest.get(path).copied()
    }
}
