//! Splitting a large delta into batches, each of which is a valid delta.
//!
//! A batch ends at a *cut*: a version vector between the receiver's and this store's. After the batch, the receiver
//! must have exactly the state that the events within the cut produce. Otherwise two replicas with equal version
//! vectors would have different contents. A cut is therefore sound only if both conditions hold:
//!
//! - If a tombstone is within the cut, so is every event that it removes.
//! - If a removed event is within the cut, so is at least one event that removed it.
//!
//! A naive cut can violate the second condition. The receiver would then count the event as seen but not live, with no
//! tombstone to justify that. After a crash before the tombstone arrives, the event would be lost. Sending the event as
//! live would be correct, but this store no longer has its payload. The cut is therefore raised until both conditions
//! hold.
//!
//! A cut is not causally consistent: it may include an event without everything that its author had seen. See
//! [`ReplicaConfig::batch_events`](crate::ReplicaConfig::batch_events) for what a reader may observe.

use alloc::vec::Vec;

use super::{Store, copy_sharing_paths};
use crate::text::{Span, order_of};
use crate::{Bug, Delta, Dot, Tombstone, VersionVector};

/// Listing up to this many removed events is cheap enough to repeat for every batch.
const CHEAP_SCAN: u64 = 1_024;

impl Store {
    /// Returns a delta of about `limit` events for a replica at version `since`, and further batches that cover about
    /// `extra` more events. The store must still have every tombstone after `since`.
    ///
    /// A batch is larger if a smaller one would separate a tombstone from an event that it removes. A delta is never
    /// split if the store has collaborative text or the delta deletes such text.
    ///
    /// Each call scans all tombstones after `since`. If there are many, the call returns more batches than requested,
    /// because one scan per batch would make the whole transfer take quadratic time.
    #[doc(hidden)]
    pub fn batches_since(&self, since: &VersionVector, limit: usize, extra: u64) -> Vec<Delta> {
        if self.is_one_batch(since, limit) {
            return Vec::from([self.events_since(since)]);
        }
        let removals = self.removals_since(since);
        let to_amortize_scan = (removals.len() as u64).saturating_sub(CHEAP_SCAN) / 2;
        let wanted = extra.saturating_add(limit as u64).max(to_amortize_scan);
        let mut batches = Vec::from([self.next_batch(since, limit, &removals)]);
        while let Some(Delta { upto, .. }) = batches.last()
            && *upto != self.context
            && upto.excess_over(since) < wanted
        {
            batches.push(self.next_batch(upto, limit, &removals));
        }
        batches
    }

    fn is_one_batch(&self, since: &VersionVector, limit: usize) -> bool {
        self.context.excess_over(since) <= limit as u64
            || !self.texts.is_empty()
            || self.tombstones_beyond(since).any(Tombstone::deletes_text)
    }

    /// Returns a sorted list of `(removed event, removing event)` for the tombstones after `since`.
    fn removals_since(&self, since: &VersionVector) -> Vec<(Dot, Dot)> {
        if self.injects(Bug::SplitsEventFromRemoval) {
            return Vec::new();
        }
        let mut removals = Vec::new();
        for tombstone in self.tombstones_beyond(since) {
            removals.extend(
                tombstone
                    .removes
                    .iter()
                    .map(|&removed| (removed, tombstone.dot)),
            );
        }
        // Sort by removed event. The sort is stable and the tombstones were in dot order, so ties stay sorted by
        // removing event.
        let removed: Vec<Span> = removals.iter().map(|pair| Span::of(pair.0)).collect();
        order_of(&removed)
            .into_iter()
            .map(|index| removals[index])
            .collect()
    }

    fn next_batch(&self, since: &VersionVector, limit: usize, removals: &[(Dot, Dot)]) -> Delta {
        let since = since.meet(&self.context);
        let upto = self.sound_cut(&since, limit as u64, removals);
        let (mut live, mut tombstones) = (Vec::new(), Vec::new());
        for (replica, from) in upto.beyond(&since) {
            let (last, first_copied) = (upto.get(replica), tombstones.len());
            let row = self.tombstones.above(replica, from);
            tombstones.extend(
                row.take_while(|tombstone| tombstone.dot.counter <= last)
                    .map(|tombstone| self.export_tombstone(tombstone)),
            );
            let events = self
                .live
                .above(replica, from)
                .take_while(|event| event.dot.counter <= last);
            live.extend(copy_sharing_paths(events, &tombstones[first_copied..]));
        }
        Delta {
            sender: self.replica,
            epoch: self.epoch(),
            since,
            upto,
            live,
            tombstones,
        }
    }

    /// Returns a sound cut. It starts with the same fraction of each author's unsent events, about `limit` in total,
    /// and grows until it meets both conditions of the module documentation.
    fn sound_cut(
        &self,
        since: &VersionVector,
        limit: u64,
        removals: &[(Dot, Dot)],
    ) -> VersionVector {
        let total = u128::from(self.context.excess_over(since).max(1));
        let share = |(replica, upto): (_, u64)| {
            let from = since.get(replica);
            let events = (u128::from(upto - from) * u128::from(limit.max(1))).div_ceil(total);
            (
                replica,
                from + u64::try_from(events).unwrap_or(u64::MAX).min(upto - from),
            )
        };
        let mut cut: VersionVector = self.context.iter().map(share).collect();
        let mut checked = since.clone();
        // Each event is checked once, when the cut first includes it.
        loop {
            let Some((replica, from)) = cut.beyond(&checked).next() else {
                return cut;
            };
            let last = Dot::new(replica, cut.get(replica));
            checked.raise(replica, last.counter);
            for tombstone in self
                .tombstones
                .above(replica, from)
                .take_while(|tombstone| tombstone.dot <= last)
            {
                // First condition: include every event that this tombstone removes.
                for dot in tombstone
                    .removes
                    .iter()
                    .filter(|&&dot| self.context.contains(dot))
                {
                    cut.raise(dot.replica, dot.counter);
                }
            }
            // Second condition: for each removed event that is now included, include an event that removed it.
            let index_after = |dot| removals.partition_point(|&(removed, _)| removed <= dot);
            let newly_included = &removals[index_after(Dot::new(replica, from))..index_after(last)];
            for removers in newly_included.chunk_by(|a, b| a.0 == b.0) {
                if !removers.iter().any(|&(_, remover)| cut.contains(remover)) {
                    let (_, first) = removers[0];
                    cut.raise(first.replica, first.counter);
                }
            }
        }
    }
}
