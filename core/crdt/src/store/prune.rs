//! Tombstone pruning.
//!
//! A classic observed-remove set may prune a tombstone only when it knows that *no* replica still holds the removed
//! tag. Pruning by age is only a guess: with a limit of one day, a replica that was offline for two days brings the
//! element back.
//!
//! This store prunes a tombstone by raising its *pruning horizon*: the version vector up to which tombstones may be
//! missing. A replica behind the horizon receives a full state instead of a delta. If the state's version vector
//! includes an event that the state does not list as live, the receiver knows that the event was removed. Tombstones
//! can therefore be pruned at any time and in any order: by age, by count, or because every replica has them.

use alloc::vec::Vec;

use super::Store;
use super::auto_prune::{DEFAULT_LIMIT, kept_of};
use crate::Micros;
use crate::collections::integers::narrow;
use crate::{Dot, ReplicaId, VersionVector};

/// Options that select the tombstones to prune.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PruneOptions {
    /// The age at which explicit pruning removes a tombstone.
    pub stability_threshold: Micros,
    /// The maximum number of tombstones to keep, regardless of their age.
    ///
    /// Automatic pruning starts above this number, and keeps at most the newest `7/8 * max_tombstones` tombstones.
    pub max_tombstones: usize,
    /// The age at which automatic pruning removes a tombstone.
    pub retention: Micros,
    /// Whether to prune the removed tags of elements that are still present.
    ///
    /// This applies only to the classic OR-Set. A [`Store`] needs no compaction, because each add supersedes the
    /// element's earlier tags.
    pub compaction: Compaction,
    /// The version vector that every active replica is known to have. Tombstones within it are pruned at any age.
    pub frontier: Option<VersionVector>,
}

/// Whether a [classic OR-Set](crate::seed::TombstoneOrSet) prunes the old tombstones of elements that are still
/// present.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Compaction {
    /// Prunes an element's removed tags if exactly one of its tags is still live.
    #[default]
    ToSurvivor,
    /// Keeps all tags of elements that are present.
    Off,
}

impl Default for PruneOptions {
    /// Returns a threshold of five minutes, a limit of 10,000 tombstones, a retention of one day and no frontier.
    fn default() -> Self {
        Self {
            stability_threshold: Micros::from_secs(5 * 60),
            max_tombstones: DEFAULT_LIMIT,
            retention: Micros::from_secs(24 * 60 * 60),
            compaction: Compaction::default(),
            frontier: None,
        }
    }
}

impl PruneOptions {
    /// Returns options that prune only the tombstones within `frontier`, and keep all others at any age and number.
    ///
    /// Pass a version that every replica has reached. Then this pruning costs no replica a full state.
    pub fn only_stable(frontier: VersionVector) -> Self {
        Self {
            stability_threshold: Micros::MAX,
            max_tombstones: usize::MAX,
            retention: Micros::MAX,
            frontier: Some(frontier),
            ..Self::default()
        }
    }

    /// Returns the options for automatic pruning, if `store` has more than `max_tombstones`.
    ///
    /// The returned options prune to 7/8 of the limit. Pruning visits every tombstone, and stopping exactly at the
    /// limit would repeat that work after every removal.
    #[doc(hidden)]
    pub fn when_over_limit(&self, store: &Store) -> Option<Self> {
        (store.journal_len() > self.max_tombstones).then(|| Self {
            max_tombstones: kept_of(self.max_tombstones),
            ..self.clone()
        })
    }
}

/// The cause of a tombstone pruning, which selects the age limit that applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PruneTrigger {
    /// The application requested pruning, so `stability_threshold` is the age limit.
    Explicit,
    /// A merge or a write left more than `max_tombstones` tombstones, so `retention` is the age limit.
    Automatic,
}

/// The result of pruning a store's tombstones.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PruneReport {
    /// The number of tombstones pruned.
    pub tags_removed: usize,
    /// The number of elements reduced to one tag. Always zero, because only the classic OR-Set needs compaction.
    pub elements_compacted: usize,
    /// The size of the store before pruning, in bytes. See [`SizeReport`](super::SizeReport).
    pub bytes_before: usize,
    /// The size of the store after pruning, in bytes.
    pub bytes_after: usize,
    /// The time of the pruning.
    pub pruned_at: Micros,
    /// The active replica that delays pruning most, and the number of events that it lacks.
    ///
    /// Only a `Replica` with a membership table sets this field. It is `None` if no replica is
    /// behind.
    pub held_back_by: Option<(ReplicaId, u64)>,
}

impl Store {
    /// Prunes the tombstones that `options` selects, and raises the pruning horizon accordingly.
    ///
    /// Live events and the version vector do not change. For t tombstones, takes O(t log t) if `max_tombstones` is
    /// exceeded, and O(t) otherwise.
    #[doc(alias("gc", "garbage_collect", "OrSetPruner"))]
    pub fn prune(
        &mut self,
        now: Micros,
        options: &PruneOptions,
        trigger: PruneTrigger,
    ) -> PruneReport {
        let bytes_before = self.size().total();
        let horizon = self.prunable(now, options, trigger);
        let tags_removed = self.raise_horizon(&horizon);
        PruneReport {
            tags_removed,
            elements_compacted: 0,
            bytes_before,
            bytes_after: self.size().total(),
            pruned_at: now,
            held_back_by: None,
        }
    }

    /// Returns the pruning horizon that `options` selects: for each author, the counter of its last prunable tombstone.
    #[doc(hidden)]
    pub fn prunable(
        &self,
        now: Micros,
        options: &PruneOptions,
        trigger: PruneTrigger,
    ) -> VersionVector {
        let max_age = match trigger {
            PruneTrigger::Explicit => options.stability_threshold,
            PruneTrigger::Automatic => options.retention,
        };
        let is_within_frontier = |dot: Dot| {
            options
                .frontier
                .as_ref()
                .is_some_and(|frontier| frontier.contains(dot))
        };
        let mut horizon = VersionVector::new();
        let mut kept: Vec<(Micros, Dot)> = Vec::new();
        let mut last_prunable: Option<Dot> = None;
        let mut previous_time = None;
        for tombstone in self.tombstones.iter() {
            // In a document's counters, some events store a label in the time field, with the highest bit set. Read as
            // a time, the label lies far in the future, so the tombstone would never expire. Use the time of the
            // author's previous tombstone instead, or zero if there is none.
            let at = match previous_time {
                _ if tombstone.at.0 < 1 << 63 => tombstone.at,
                Some((replica, at)) if replica == tombstone.dot.replica => at,
                _ => Micros::ZERO,
            };
            previous_time = Some((tombstone.dot.replica, at));
            if now.since(at) < max_age && !is_within_frontier(tombstone.dot) {
                kept.push((at, tombstone.dot));
                continue;
            }
            // Tombstones are sorted by dot, so the last one of each author has its highest counter.
            if let Some(dot) = last_prunable.filter(|dot| dot.replica != tombstone.dot.replica) {
                horizon.raise(dot.replica, dot.counter);
            }
            last_prunable = Some(tombstone.dot);
        }
        if let Some(dot) = last_prunable {
            horizon.raise(dot.replica, dot.counter);
        }
        // The horizon prunes a prefix of each author's tombstones, which can include some that were kept above.
        kept.retain(|&(_, dot)| !horizon.contains(dot));
        if kept.len() > options.max_tombstones {
            raise_over_oldest(&mut horizon, &kept, kept.len() - options.max_tombstones);
        }
        horizon
    }
}

/// Raises `horizon` over the `count` oldest of these tombstones, which must be sorted by dot.
pub(super) fn raise_over_oldest(
    horizon: &mut VersionVector,
    tombstones: &[(Micros, Dot)],
    count: usize,
) {
    // Sort by time, then by index. Packing both into one integer sorts faster and compiles to less code.
    let sort_keys = tombstones.iter().zip(0_u64..);
    let mut sort_keys: Vec<u128> = sort_keys
        .map(|(&(at, _), index)| u128::from(at.0) << 64 | u128::from(index))
        .collect();
    if count < sort_keys.len() {
        sort_keys.sort_unstable();
    }
    let mut oldest = Vec::new();
    for key in sort_keys.iter().take(count) {
        let index = narrow::<_, usize>(key & u128::from(u64::MAX));
        oldest.push(tombstones[index].1);
    }
    horizon.raise_all(&oldest);
}
