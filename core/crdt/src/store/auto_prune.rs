//! Automatic pruning, which limits the tombstones of a standalone CRDT after each edit and merge.
//!
//! Pruning never changes a merge, but tombstones also reveal a reused replica ID. A delta names the time of each
//! author's preceding event, and the receiver compares it with its own. Without that history, a counter that has
//! counted further under a reused ID would silently replace the other program's total. The default limits therefore
//! apply only to authors with [random IDs](ReplicaId::fresh), which a program cannot reuse by mistake.
//! Releases up to 0.7.0 drew only 28 bits and could continue under a saved ID, so their IDs count as chosen.

use alloc::vec::Vec;

use super::Store;
use super::prune::raise_over_oldest;
use crate::{MergeReport, ReplicaId, VersionVector};

/// The number of tombstones above which a set or a map prunes.
pub(super) const DEFAULT_LIMIT: usize = 10_000;

/// The rule by which a store limits its tombstones. It is neither saved nor replicated.
#[derive(Clone, Copy, Debug)]
pub(crate) enum AutoPrune {
    Off,
    /// The default of sets and maps: at most [`DEFAULT_LIMIT`] tombstones of random IDs.
    Collection,
    /// The default of counters, registers and flags: at most 256 tombstones of random IDs, plus four for each ID. Their
    /// state has at most one event for each ID, so it is about as small as a delta with more tombstones.
    SingleValue,
    /// At most this many tombstones, of any IDs.
    Limit(usize),
}

impl AutoPrune {
    /// Whether the paths of a type with this default rule are a user's elements or keys.
    pub(crate) fn has_names(self) -> bool {
        matches!(self, Self::Collection)
    }
}

impl Store {
    pub(crate) fn auto_prune(&self) -> AutoPrune {
        self.auto_prune
    }

    pub(crate) fn set_auto_prune(&mut self, rule: AutoPrune) {
        self.auto_prune = rule;
    }

    /// Prunes the oldest tombstones if there are too many, and returns how many it pruned. O(1) if there are not.
    #[inline]
    pub(super) fn enforce_limit(&mut self) -> usize {
        let random = self.tombstones.random_len();
        let (count, limit) = match self.auto_prune {
            AutoPrune::Off => return 0,
            AutoPrune::Collection => (random, DEFAULT_LIMIT),
            AutoPrune::SingleValue => (random, 256 + 4 * self.context.len()),
            AutoPrune::Limit(limit) => (self.tombstones.len(), limit),
        };
        if count <= limit {
            return 0;
        }
        self.prune_oldest(count - kept_of(limit))
    }

    /// Enforces the limit after a merge, and adds the pruned tombstones to its report.
    pub(super) fn enforce_limit_after(&mut self, mut report: MergeReport) -> MergeReport {
        report.tombstones_pruned += self.enforce_limit();
        report
    }

    /// Returns the pruning horizon that this store would have after pruning all tombstones of random IDs.
    pub(crate) fn horizon_without_random_ids(&self) -> VersionVector {
        let mut horizon = VersionVector::new();
        for dot in self.tombstones.last_dots() {
            if dot.replica.is_random() {
                horizon.raise(dot.replica, dot.counter);
            }
        }
        horizon.join(&self.horizon);
        horizon
    }

    /// Returns the number of tombstones whose authors have random IDs. O(1).
    pub(crate) fn random_id_tombstones(&self) -> usize {
        self.tombstones.random_len()
    }

    /// Prunes the `count` oldest of the tombstones that the rule applies to, and returns how many it pruned.
    #[cold]
    fn prune_oldest(&mut self, count: usize) -> usize {
        let applies_to = |author: ReplicaId| {
            author.is_random() || matches!(self.auto_prune, AutoPrune::Limit(_))
        };
        let mut candidates = Vec::new();
        for (author, _) in self.context.iter() {
            if applies_to(author) {
                // The horizon prunes a prefix of each author's tombstones, so later ones cannot be among the oldest.
                let first = self.tombstones.above(author, 0).take(count);
                candidates.extend(first.map(|tombstone| (tombstone.at, tombstone.dot)));
            }
        }
        let mut horizon = VersionVector::new();
        raise_over_oldest(&mut horizon, &candidates, count);
        self.raise_horizon(&horizon)
    }
}

/// Returns how many tombstones automatic pruning keeps. Stopping at the limit would repeat the work after every edit.
pub(super) fn kept_of(limit: usize) -> usize {
    limit - limit / 8
}
