//! A snapshot of a store, cut into pieces of a bounded size, and merged one piece at a time.
//!
//! Unlike the batches of [`Store::batches_since`], pieces work even if tombstones were pruned, and a piece can end at
//! any event. The price is that the receiving store is inconsistent between the first piece and the last, so merge the
//! pieces into a private copy.
//!
//! Handling an event has a *cost*: [`EVENT_COST`] plus the bytes of its path and payload. A *budget* is the total cost
//! that a call may still spend.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use super::{Store, tombstones};
use crate::text::Span;
use crate::{ApplyError, Delta, Dot, Live, MergeReport, Path, PathRef, ReplicaId, VersionVector};

/// The fixed cost of handling an event, in addition to its bytes.
const EVENT_COST: usize = 32;

/// One piece of a snapshot. Pieces are sent in the order of these variants, with tombstones before live events.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub enum Piece {
    Begin {
        /// The version that the receiver must have.
        since: VersionVector,
        /// The snapshot's version.
        upto: VersionVector,
        /// The snapshot's pruning horizon.
        horizon: VersionVector,
        /// An upper bound on the number of live events that follow.
        events: u64,
    },
    /// Ranges of dots that the snapshot has seen but that are not live in it. The receiver removes these events. Gaps
    /// are sent only if the receiver lacks tombstones that the sender has pruned.
    Gaps(Vec<Span>),
    /// Tombstones or live events after `since`. The `Delta` is only a container: its version vectors enclose the dots
    /// in this piece, but the piece need not have every event between the two vectors.
    Events(Delta),
    End,
}

/// Cuts a snapshot into pieces.
#[derive(Debug)]
#[doc(hidden)]
pub struct Cutter {
    snapshot: Store,
    since: VersionVector,
    /// The remaining stages. The first one is the current stage.
    stages: &'static [Stage],
    /// The authors that the current stage has not finished, each with the last counter that the stage has handled.
    pending_authors: VecDeque<(ReplicaId, u64)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    Begin,
    Gaps,
    Tombstones,
    Live,
    End,
}

/// Merges the pieces that follow [`Piece::Begin`].
#[derive(Debug)]
#[doc(hidden)]
pub struct Merger {
    /// The snapshot's version.
    upto: VersionVector,
    /// The pruning horizon that the store must reach when the merge finishes.
    horizon: VersionVector,
    /// The dot of the last tombstone merged, to check that dots ascend.
    last_tombstone: Option<Dot>,
    /// The dot of the last live event merged, for the same check.
    last_live: Option<Dot>,
    /// Ranges of dots that are still to be removed from the store. They are queued because one range can cover millions
    /// of live events, which is too many for one call.
    removals: VecDeque<Span>,
    /// Whether to build the store's path index once at the end, instead of updating it for each event.
    defers_path_index: bool,
}

impl Store {
    /// Returns a copy-on-write copy of the store. The time is proportional to the number of pages, each of which holds
    /// up to 256 events.
    #[doc(hidden)]
    #[must_use]
    pub fn snapshot(&mut self) -> Self {
        self.live.freeze();
        self.clone()
    }
}

impl Live<'_> {
    fn cost(self) -> usize {
        EVENT_COST + self.path.as_bytes().len() + self.payload.len()
    }
}

impl Delta {
    /// Returns the cost of merging the delta.
    #[doc(hidden)]
    pub fn cost(&self) -> usize {
        let live = self.live.iter().map(|event| Live::from(event).cost());
        let tombstones = self.tombstones.iter().map(tombstones::bytes);
        EVENT_COST * (1 + self.upto.len()) + live.chain(tombstones).sum::<usize>()
    }
}

impl Cutter {
    /// Creates a cutter for a receiver that has at least the version `since`.
    pub fn since(snapshot: Store, since: &VersionVector) -> Self {
        let mut cutter = Self::for_empty_store(snapshot);
        cutter.since = since.meet(&cutter.snapshot.context);
        if !cutter.snapshot.can_send_delta_since(since) {
            cutter.stages = &[
                Stage::Begin,
                Stage::Gaps,
                Stage::Tombstones,
                Stage::Live,
                Stage::End,
            ];
        }
        cutter
    }

    /// Creates a cutter for the whole snapshot. It sends no gaps, so the receiver must have no events to remove.
    pub fn for_empty_store(snapshot: Store) -> Self {
        Self {
            snapshot,
            since: VersionVector::new(),
            stages: &[Stage::Begin, Stage::Tombstones, Stage::Live, Stage::End],
            pending_authors: VecDeque::new(),
        }
    }

    pub fn is_done(&self) -> bool {
        self.stages.is_empty()
    }

    /// Returns the next piece and subtracts its cost from `budget`. A piece exceeds the budget by at most one event.
    /// Returns `None` if the budget is zero or no pieces remain.
    pub fn next(&mut self, budget: &mut usize) -> Option<Piece> {
        let (stage, later_stages) = self.stages.split_first().filter(|_| *budget > 0)?;
        let piece = match stage {
            Stage::Begin => Piece::Begin {
                since: self.since.clone(),
                upto: self.snapshot.context.clone(),
                horizon: self.snapshot.horizon.clone(),
                events: self
                    .snapshot
                    .context
                    .excess_over(&self.since)
                    .min(self.snapshot.live_len() as u64),
            },
            Stage::Gaps => Piece::Gaps(self.next_gaps(budget)),
            Stage::Tombstones | Stage::Live => Piece::Events(self.next_events(*stage, budget)),
            Stage::End => Piece::End,
        };
        if self.pending_authors.is_empty() {
            self.stages = later_stages;
            let context = &self.snapshot.context;
            match later_stages.first() {
                // Send the gaps of the whole version vector, not only those up to `since`. By the time the pieces
                // arrive, the receiver may have merged later events that the snapshot has removed.
                Some(Stage::Gaps) => self
                    .pending_authors
                    .extend(context.beyond(&VersionVector::new())),
                Some(Stage::Tombstones | Stage::Live) => {
                    self.pending_authors.extend(context.beyond(&self.since));
                }
                _ => {}
            }
        }
        Some(piece)
    }

    fn next_gaps(&mut self, budget: &mut usize) -> Vec<Span> {
        let mut gaps = Vec::new();
        while let Some(&mut (replica, ref mut last_handled)) = self.pending_authors.front_mut() {
            let gap = |after: u64, last| {
                (after < last).then(|| Span {
                    replica,
                    first: after + 1,
                    last,
                })
            };
            for dot in self.snapshot.live.dots_above(replica, *last_handled) {
                let gap_before = gap(*last_handled, dot.counter - 1);
                *budget = budget.saturating_sub(gap_before.map_or(1, |_| EVENT_COST));
                gaps.extend(gap_before);
                *last_handled = dot.counter;
                if *budget == 0 {
                    return gaps;
                }
            }
            gaps.extend(gap(*last_handled, self.snapshot.context.get(replica)));
            self.pending_authors.pop_front();
        }
        gaps
    }

    fn next_events(&mut self, stage: Stage, budget: &mut usize) -> Delta {
        let mut delta = Delta::default();
        while let Some(&mut (replica, ref mut last_handled)) = self.pending_authors.front_mut() {
            let from = *last_handled;
            let mut fits = |dot: Dot, cost| {
                let has_room = *budget > 0;
                if has_room {
                    *budget = budget.saturating_sub(cost);
                    *last_handled = dot.counter;
                }
                has_room
            };
            if stage == Stage::Live {
                let events = self.snapshot.live.above(replica, from);
                delta.live.extend(
                    events
                        .take_while(|it| fits(it.dot, it.cost()))
                        .map(Into::into),
                );
            } else {
                let tombstones = self.snapshot.tombstones.above(replica, from);
                delta.tombstones.extend(
                    tombstones
                        .take_while(|it| fits(it.dot, tombstones::bytes(it)))
                        .map(|it| self.snapshot.export_tombstone(it)),
                );
            }
            if *last_handled > from {
                delta.since.raise(replica, from);
                delta.upto.raise(replica, *last_handled);
            }
            if *budget == 0 {
                break;
            }
            self.pending_authors.pop_front();
        }
        delta
    }
}

impl Merger {
    /// Starts a merge, given the fields of [`Piece::Begin`]. Nothing else may change `store` until the merge finishes.
    #[doc(hidden)]
    pub fn begin(
        store: &Store,
        since: VersionVector,
        upto: VersionVector,
        horizon: &VersionVector,
    ) -> Result<Self, ApplyError> {
        // Reject a store that lacks events within `since`. The pieces omit those events, so after the merge the store
        // would count them as seen and never request them.
        if !store.context.covers(&since) {
            let have = store.context.clone();
            return Err(ApplyError::Gap { since, have });
        }
        // Raise the pruning horizon only for authors with pruned tombstones that this store has not seen. For the other
        // authors, the store misses no tombstones.
        let raised_entries = horizon
            .beyond(&store.context)
            .map(|(author, _)| (author, horizon.get(author)));
        Ok(Self {
            horizon: raised_entries.collect(),
            upto,
            last_tombstone: None,
            last_live: None,
            removals: VecDeque::new(),
            defers_path_index: false,
        })
    }

    /// Merges all remaining pieces in one call. If the store is empty, this is several times as fast as merging the
    /// pieces one by one, because the path index is built only once.
    #[doc(hidden)]
    pub fn merge_all<E: From<ApplyError>>(
        mut self,
        store: &mut Store,
        pieces: impl Iterator<Item = Result<Piece, E>>,
    ) -> Result<(), E> {
        self.defers_path_index = store.live_len() == 0;
        let mut unlimited = usize::MAX;
        for piece in pieces {
            match piece? {
                Piece::Gaps(gaps) => self.add_gaps(gaps)?,
                Piece::Events(events) => {
                    self.add_events(store, &events, &mut MergeReport::default())?;
                }
                Piece::Begin { .. } | Piece::End => {}
            }
        }
        if self.defers_path_index {
            store.live.sort();
        }
        self.remove(store, &mut unlimited, &mut |_| {});
        Ok(self.finish(store)?)
    }

    #[doc(hidden)]
    pub fn add_gaps(&mut self, gaps: Vec<Span>) -> Result<(), ApplyError> {
        // The sender cannot know that an event was removed unless it has seen the event.
        gaps.iter()
            .try_for_each(|gap| self.check_within_snapshot(gap.end()))?;
        self.removals.extend(gaps);
        Ok(())
    }

    /// Adds the tombstones and live events of a piece. Their dots must be sorted, which decoding has checked.
    #[doc(hidden)]
    pub fn add_events(
        &mut self,
        store: &mut Store,
        piece: &Delta,
        report: &mut MergeReport,
    ) -> Result<(), ApplyError> {
        store.refuse_text(&piece.live)?;
        if !self.upto.covers(&piece.upto) {
            return Err(ApplyError::CrossedBounds);
        }
        let tombstones = store.unseen(&piece.tombstones, |tombstone| tombstone.dot);
        for tombstone in &tombstones {
            check_ascending(&mut self.last_tombstone, tombstone.dot)?;
            self.add_gaps(tombstone.removes.iter().copied().map(Span::of).collect())?;
        }
        store.add_tombstones(&tombstones);
        // Skip the events that the store has seen. The store may have removed one, and it must not come back.
        for event in store.unseen(&piece.live, |event| event.dot) {
            check_ascending(&mut self.last_live, event.dot)?;
            if self.defers_path_index {
                store.live.insert_unordered(event.into());
            } else {
                store.insert(event, report);
            }
        }
        Ok(())
    }

    /// Returns whether [`remove`](Self::remove) has work to do before the next piece.
    pub fn has_removals(&self) -> bool {
        !self.removals.is_empty()
    }

    /// Removes the queued events from `store` until `budget` is spent, and passes each event's path to `removed`.
    pub fn remove(
        &mut self,
        store: &mut Store,
        budget: &mut usize,
        removed: &mut dyn FnMut(PathRef<'_>),
    ) -> MergeReport {
        let mut report = MergeReport::default();
        while let Some(span) = self.removals.front_mut().filter(|_| *budget > 0) {
            *budget = budget.saturating_sub(EVENT_COST);
            let next = store.live.above(span.replica, span.first - 1).next();
            let Some(live) = next.filter(|live| live.dot.counter <= span.last) else {
                self.removals.pop_front();
                continue;
            };
            *budget = budget.saturating_sub(live.cost());
            span.first = live.dot.counter;
            removed(live.path);
            store.remove_dots(&[span.start()], &Path::root(), &mut report);
        }
        report
    }

    /// Makes the store consistent again, after [`Piece::End`].
    #[doc(hidden)]
    pub fn finish(&self, store: &mut Store) -> Result<(), ApplyError> {
        // Fail if an event is still live although a new tombstone removes it. The event would stay live forever,
        // because the tombstone counts as seen from now on and is never applied again.
        let revived = (self.upto.beyond(&store.context))
            .flat_map(|(author, seen)| store.tombstones.above(author, seen))
            .flat_map(|tombstone| tombstone.removes.iter().copied())
            .find(|&dot| store.get(dot).is_some());
        if let Some(dot) = revived {
            return Err(ApplyError::RemovedLive { dot });
        }
        store.context.join(&self.upto);
        store.raise_horizon(&self.horizon);
        Ok(())
    }

    fn check_within_snapshot(&self, dot: Dot) -> Result<(), ApplyError> {
        self.upto
            .contains(dot)
            .ok_or(ApplyError::OutsideContext { dot })
    }
}

/// Sets `last` to `dot`, and fails unless the dots ascend. The store keeps each author's events sorted by counter, and
/// could not find an event that was inserted out of order.
fn check_ascending(last: &mut Option<Dot>, dot: Dot) -> Result<(), ApplyError> {
    (last.replace(dot) < Some(dot)).ok_or(ApplyError::OutOfOrder { dot })
}
