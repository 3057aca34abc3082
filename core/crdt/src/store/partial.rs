//! Partial states, for a cluster member that lacks pruned tombstones.
//!
//! A full state conveys removals by listing every live event. The receiver already has most of those events, so a
//! partial state omits them and lists only their dots, as ranges.

use alloc::vec::Vec;
use core::ops::RangeInclusive;

use super::Store;
use crate::text::{Span, Spans};
use crate::{
    ApplyError, Epoch, FullState, LiveEvent, MergeReport, ReplicaId, Tombstone, VersionVector,
};

/// A `Replica`'s state without the live events that the receiver has reported.
///
/// Only a `Replica` creates and merges one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartialState {
    /// Never public: merged as a full state, it would remove every omitted event.
    #[doc(hidden)]
    pub listed: FullState,
    pub(crate) omitted: Vec<Omitted>,
}

/// The events of one author that a partial state omits.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Omitted {
    pub(crate) author: ReplicaId,
    /// The number of the author's events that the receiver must have seen.
    pub(crate) required: u64,
    /// The counters of the omitted events, in ascending order. They are live at the sender.
    pub(crate) live: Vec<RangeInclusive<u64>>,
}

impl PartialState {
    /// Returns the replica that sent the state.
    pub fn sender(&self) -> ReplicaId {
        self.listed.sender
    }

    /// Returns the membership epoch in which the state was sent.
    pub fn epoch(&self) -> Epoch {
        self.listed.epoch
    }

    /// Returns the version vector of the events that the sender has seen.
    pub fn context(&self) -> &VersionVector {
        &self.listed.context
    }

    /// Returns the live events that the receiver lacks.
    pub fn live(&self) -> &[LiveEvent] {
        &self.listed.live
    }

    /// Returns the tombstones that the receiver lacks, and that the sender has not pruned.
    pub fn tombstones(&self) -> &[Tombstone] {
        &self.listed.tombstones
    }

    fn required(&self) -> VersionVector {
        self.omitted
            .iter()
            .map(|it| (it.author, it.required))
            .collect()
    }

    fn omitted_dots(&self) -> Spans {
        let mut spans = Vec::new();
        for omitted in &self.omitted {
            spans.extend(omitted.live.iter().map(|range| Span {
                replica: omitted.author,
                first: *range.start(),
                last: *range.end(),
            }));
        }
        Spans::new(&spans)
    }
}

impl Store {
    /// Returns the state without the events that a replica at version `since` has seen.
    #[doc(hidden)]
    pub fn partial_state(&self, since: &VersionVector) -> PartialState {
        let delta = self.events_since(since);
        let live = Spans::new(&self.event_spans());
        // Version vectors omit closed replicas: those that left the cluster with an agreed event count. The receiver
        // has the same membership table, so it has seen all of their events. Add them to `seen`.
        let mut seen = delta.since.clone();
        for replica in self.live_replicas() {
            seen.raise(replica, self.table.seen_upto(replica, &delta.since));
        }
        let omit = |(replica, last)| {
            let spans = live.overlapping(Span {
                replica,
                first: 1,
                last,
            });
            Omitted {
                author: replica,
                required: delta.since.get(replica),
                live: spans
                    .iter()
                    .map(|span| span.first..=span.last.min(last))
                    .collect(),
            }
        };
        PartialState {
            omitted: seen.iter().map(omit).collect(),
            listed: FullState {
                sender: delta.sender,
                epoch: delta.epoch,
                context: delta.upto,
                live: delta.live,
                horizon: self.horizon.clone(),
                tombstones: delta.tombstones,
            },
        }
    }

    #[doc(hidden)]
    pub fn apply_partial(&mut self, state: &PartialState) -> Result<MergeReport, ApplyError> {
        // This replica may have been restored from a backup after it reported its version. Reject the state then,
        // because the omitted events would count as seen and never arrive.
        let since = state.required();
        if !self.context.covers(&since) {
            let have = self.context.clone();
            return Err(ApplyError::Gap { since, have });
        }
        // The omitted events are live at the sender, so none of the sender's tombstones may remove one.
        let omitted = state.omitted_dots();
        let mut removed = state
            .tombstones()
            .iter()
            .flat_map(|tombstone| tombstone.removes.iter());
        if let Some(&dot) = removed.find(|&&dot| omitted.has(dot)) {
            return Err(ApplyError::RemovedLive { dot });
        }
        self.refuse_text(state.live())?;
        self.join_state(&state.listed, &|dot| omitted.has(dot))
    }
}
