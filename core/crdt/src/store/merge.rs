//! Merging another store in the same process, without building a delta.
//!
//! A delta would copy every path and payload one more time, and would be validated in full, because a message can come
//! from any program. Another store maintains the invariants itself, so its events need no validation.
//!
//! The set of live events is a function of the events seen. If the other store has seen every event that this store has
//! seen, the merge can therefore copy the other store's live set.

use alloc::vec::Vec;

use super::compare::compare;
use super::{Live, Store};
use crate::bugs::InjectedBugs;
use crate::collections::stepwise::stepwise;
use crate::delta::validate_entries;
use crate::version_vector::Bounds;
use crate::{ApplyError, MergeReport, Path, ReplicaId, Tombstone, VersionVector};

impl Store {
    /// Merges all events of another store into this store.
    ///
    /// The result is the same as applying the other store's delta, but this method is faster. If the delta would need
    /// pruned tombstones, the result is the same as applying the other store's full state.
    ///
    /// O((new events + events that they supersede) · log n). If this store is behind the other's pruning horizon, the
    /// dots of all live events are compared as well.
    ///
    /// # Errors
    ///
    /// Fails if:
    ///
    /// - `other` is in another membership epoch, or is not an active member.
    /// - `other` has events under this replica's ID that this store did not create.
    /// - This replica is retired from its cluster.
    /// - Either store has collaborative text, which only a document can merge.
    pub fn merge(&mut self, other: &Self) -> Result<MergeReport, ApplyError> {
        // The direct merge skips validation. That is unsafe if the membership tables differ, or if a mutation test has
        // injected a bug. In those cases, merge a delta or a full state, which is validated.
        let has_no_bugs = [self.bugs, other.bugs] == [InjectedBugs::default(); 2];
        if self.table == other.table
            && has_no_bugs
            && self.texts.is_empty()
            && other.texts.is_empty()
        {
            let report = self.merge_directly(other)?;
            return Ok(self.enforce_limit_after(report));
        }
        match other.delta_since(&self.context) {
            Some(delta) => self.apply(&delta),
            None => self.apply_full(&other.full_state()),
        }
    }

    /// Merges the unseen events of a store that has the same membership table.
    fn merge_directly(&mut self, other: &Self) -> Result<MergeReport, ApplyError> {
        self.check_not_retired()?;
        self.check_sender(other.replica, other.epoch())?;
        validate_entries(&other.context, &self.table)?;
        self.check_own_events(&other.context)?;
        let seen = self.context.clone();
        let mut report = MergeReport::with_new_events(other.context.excess_over(&seen));
        let has_all_tombstones = seen.covers(&other.horizon);
        if other.context.covers(&seen)
            && report.new_events.saturating_mul(2) > other.live.len() as u64
        {
            self.fast_forward(other, &mut report);
        } else if has_all_tombstones {
            let tombstones: Vec<&Tombstone> = other.tombstones_beyond(&seen).collect();
            for tombstone in
                self.insert_superseding(other.live_beyond(&seen), &tombstones, &mut report)
            {
                self.remove_dots(&tombstone.removes, &tombstone.path, &mut report);
            }
            if tombstones.is_empty() {
                self.context.join(&other.context);
                return Ok(report);
            }
        } else {
            self.merge_without_tombstones(other, &mut report);
        }
        self.context.join(&other.context);
        if !has_all_tombstones {
            report.tombstones_pruned = self.raise_horizon(&other.horizon);
        }
        for (replica, last_seen) in other.context.beyond(&seen) {
            self.tombstones
                .extend_above(&other.tombstones, replica, last_seen);
        }
        Ok(report)
    }

    /// Replaces the live set with that of `other`, which must have seen every event that this store has seen.
    ///
    /// Copying the set takes a few bulk memory copies, and computing the report takes one pass over both sets. That is
    /// cheaper than one search per new event, unless only a small share of the live events is new.
    fn fast_forward(&mut self, other: &Self, report: &mut MergeReport) {
        let new_events = usize::try_from(report.new_events).unwrap_or(usize::MAX);
        report.inserted.reserve(new_events.min(other.live.len()));
        for (replica, _) in other.context.iter() {
            let new = other.live.dots_above(replica, self.context.get(replica));
            report.inserted.extend(new);
        }
        compare(&self.live, &other.live, report);
        self.live.clone_from(&other.live);
    }

    /// Merges the live events of `other`, which has pruned tombstones that this store has not seen. If `other` has seen
    /// an event that is not live in `other`, this store removes the event too.
    fn merge_without_tombstones(&mut self, other: &Self, report: &mut MergeReport) {
        let mut removed = Vec::new();
        let mut seen_by_other =
            Bounds::new(|replica| self.table.seen_upto(replica, &other.context));
        self.live.dots_missing_in(&other.live, |dot| {
            if seen_by_other.contains(dot) {
                removed.push(dot);
            }
        });
        for live in other.live_beyond(&self.context) {
            report.inserted.push(live.dot);
            if self.live.insert(live) {
                report.added.push(live.path.to_path());
            }
        }
        self.remove_dots(&removed, &Path::root(), report);
    }

    /// Returns the live events that `seen` does not include, sorted by dot.
    #[doc(hidden)]
    pub fn live_beyond<'a>(
        &'a self,
        seen: &'a VersionVector,
    ) -> impl Iterator<Item = Live<'a>> + 'a {
        let authors = self.context.beyond(seen);
        stepwise(authors.flat_map(|(replica, last_seen)| self.live.above(replica, last_seen)))
    }

    /// Returns the tombstones that `seen` does not include, sorted by dot.
    #[doc(hidden)]
    pub fn tombstones_beyond<'a>(
        &'a self,
        seen: &'a VersionVector,
    ) -> impl Iterator<Item = &'a Tombstone> + 'a {
        let authors = self.context.beyond(seen);
        stepwise(authors.flat_map(|(replica, last_seen)| self.tombstones.above(replica, last_seen)))
    }

    /// Returns the live events and the tombstones of each of `authors` after its counter, sorted by dot.
    pub(crate) fn changes_of(
        &self,
        authors: &[(ReplicaId, u64)],
    ) -> (Vec<Live<'_>>, Vec<&Tombstone>) {
        let (mut live, mut tombstones) = (Vec::new(), Vec::new());
        for &(replica, last_seen) in authors {
            live.extend(self.live.above(replica, last_seen));
            tombstones.extend(self.tombstones.above(replica, last_seen));
        }
        (live, tombstones)
    }
}
