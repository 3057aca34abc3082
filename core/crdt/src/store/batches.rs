//! A delta too large for one message, in pieces that are deltas themselves.
//!
//! A piece reaches up to a *cut*: a vector between what the receiver has and what is here. The state
//! that the receiver has afterwards must be the one that the events up to the cut make, or two
//! replicas with equal vectors show different things. So a cut is sound only if
//!
//! - whatever an included record kills lies within it, and
//! - whatever is dead within it has a killer within it.
//!
//! The second is what the naive cut gets wrong: sent as dead, such an event is lost to a receiver that
//! crashes back before its killer comes. It could be sent as live, as it was then, but what it
//! carried is gone here. So the cut is raised until it holds.
//!
//! A cut is not causal: it may have an event and not all that its author had seen. See
//! [`ReplicaConfig::batch_events`](crate::ReplicaConfig::batch_events) for what a reader may see.

use alloc::vec::Vec;

use super::{Store, sharing_paths};
use crate::text::{Span, order_of};
use crate::{Delta, Dot, Record, Rule, VersionVector};

/// A scan of this many removals costs too little to be worth sharing between batches.
const CHEAP_SCAN: u64 = 1_024;

impl Store {
    /// Returns a delta of about `limit` events for a replica whose version vector is `since`.
    ///
    /// The delta is larger if a smaller one would separate a removal from the event that it removes. A delta is never
    /// split if the store has text or the delta deletes text. Returns `None` if the tombstones that it needs were
    /// pruned.
    ///
    /// The receiver's next acknowledgement requests the rest. Until that arrives, the receiver may have an event
    /// without all of its causal dependencies. Takes time for the batch and for the tombstones after `since`,
    /// but not for the other live events.
    pub fn batch_since(&self, since: &VersionVector, limit: usize) -> Option<Delta> {
        if !self.reaches(since) || self.is_one_batch(since, limit) {
            return self.delta_since(since);
        }
        Some(self.next_batch(since, limit, &self.removals_since(since)))
    }

    /// Returns one batch, and more for about `extra` events. The journal must reach back to `since`.
    ///
    /// If there are many tombstones, it returns enough batches to pay for scanning them. A whole transfer would
    /// otherwise take quadratic time.
    pub(crate) fn batches_since(
        &self,
        since: &VersionVector,
        limit: usize,
        extra: u64,
    ) -> Vec<Delta> {
        if self.is_one_batch(since, limit) {
            return Vec::from([self.events_since(since)]);
        }
        let removals = self.removals_since(since);
        let for_scan = (removals.len() as u64).saturating_sub(CHEAP_SCAN) / 2;
        let wanted = extra.saturating_add(limit as u64).max(for_scan);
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
            || self.records_beyond(since).any(Record::deletes_text)
    }

    /// Pairs of a removed event and an event after `since` that removed it, sorted.
    fn removals_since(&self, since: &VersionVector) -> Vec<(Dot, Dot)> {
        let mut removals = Vec::new();
        if self.keeps(Rule::CutKeepsKillers) {
            for record in self.records_beyond(since) {
                removals.extend(record.kills.iter().map(|&removed| (removed, record.dot)));
            }
        }
        // This sort is stable, and the tombstones are in order already.
        let removed: Vec<Span> = removals.iter().map(|pair| Span::of(pair.0)).collect();
        order_of(&removed)
            .into_iter()
            .map(|index| removals[index])
            .collect()
    }

    fn next_batch(&self, since: &VersionVector, limit: usize, removals: &[(Dot, Dot)]) -> Delta {
        let since = since.meet(&self.context);
        let upto = self.sound_cut(&since, limit as u64, removals);
        let (mut live, mut records) = (Vec::new(), Vec::new());
        for (replica, from) in upto.beyond(&since) {
            let (last, known) = (upto.get(replica), records.len());
            let journal = self.journal.above(replica, from);
            records.extend(
                journal
                    .take_while(|record| record.dot.counter <= last)
                    .cloned(),
            );
            let events = self
                .live
                .above(replica, from)
                .take_while(|event| event.dot.counter <= last);
            live.extend(sharing_paths(events, &records[known..]));
        }
        Delta {
            sender: self.replica,
            epoch: self.epoch(),
            since,
            upto,
            live,
            records,
        }
    }

    /// The same share of every replica's events, raised until it is sound.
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
        let mut included = since.clone();
        // Each event is looked at once, when the cut first includes it.
        loop {
            let Some((replica, from)) = cut.beyond(&included).next() else {
                return cut;
            };
            let last = Dot::new(replica, cut.get(replica));
            included.raise(replica, last.counter);
            for record in self
                .journal
                .above(replica, from)
                .take_while(|record| record.dot <= last)
            {
                for dot in record
                    .kills
                    .iter()
                    .filter(|&&dot| self.context.contains(dot))
                {
                    cut.raise(dot.replica, dot.counter);
                }
            }
            let after = |dot| removals.partition_point(|&(removed, _)| removed <= dot);
            let new = &removals[after(Dot::new(replica, from))..after(last)];
            for removers in new.chunk_by(|a, b| a.0 == b.0) {
                if !removers.iter().any(|&(_, remover)| cut.contains(remover)) {
                    let (_, first) = removers[0];
                    cut.raise(first.replica, first.counter);
                }
            }
        }
    }
}
