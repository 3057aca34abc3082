//! Partial states, for a cluster member that lacks pruned tombstones.
//!
//! A full state conveys removals by listing every live event. The receiver already has most of those events, so a
//! partial state omits them and lists only their dots, as ranges.
//!
//! A partial state has no type of its own, because the public enums `SyncMessage` and `Change` are exhaustive and
//! cannot gain variants. It is a [`FullState`] with the new events, followed by a *marker* event. The marker's payload
//! has these varints for each author:
//!
//! ```text
//! node, incarnation       the author's replica ID
//! required                the number of the author's events that the receiver must have seen
//! range count
//! (skipped, length − 1)…  for each range: the counters skipped since the previous range, and the range's length
//! ```
//!
//! The marker's dot is outside the state's version vector (`context`). Code that does not know about partial states
//! therefore rejects the state as invalid, instead of removing every omitted event.

use alloc::vec::Vec;

use super::Store;
use crate::codec::{Reader, put_varint};
use crate::text::{Span, Spans};
use crate::{
    ApplyError, Dot, FullState, LiveEvent, MergeReport, Micros, NodeId, Path, ReplicaId,
    VersionVector,
};

const MARKER: Dot = Dot::new(ReplicaId::RESERVED, 1);

impl FullState {
    /// Removes and returns the marker event, or returns `None` if this is not a partial state.
    pub(crate) fn take_omissions(&mut self) -> Option<LiveEvent> {
        self.live.pop_if(|event| event.dot == MARKER)
    }

    pub(crate) fn is_partial(&self) -> bool {
        self.live.last().is_some_and(|event| event.dot == MARKER)
    }
}

impl Store {
    /// Returns the state without the events that a replica at version `since` has seen.
    pub(crate) fn partial_state(&self, since: &VersionVector) -> FullState {
        let mut delta = self.events_since(since);
        let live = Spans::new(&self.event_spans());
        // Version vectors omit closed replicas: those that left the cluster with an agreed event count. The receiver
        // has the same membership table, so it has seen all of their events. Add them to `seen`.
        let mut seen = delta.since.clone();
        for replica in self.live_replicas() {
            seen.raise(replica, self.table.seen_upto(replica, &delta.since));
        }
        let mut payload = Vec::new();
        for (replica, last) in seen.iter() {
            let spans = live.overlapping(Span {
                replica,
                first: 1,
                last,
            });
            let required = delta.since.get(replica);
            for number in [
                replica.node.0,
                replica.incarnation,
                required,
                spans.len() as u64,
            ] {
                put_varint(&mut payload, number);
            }
            let mut previous = 0;
            for span in spans {
                put_varint(&mut payload, span.first - previous - 1);
                previous = span.last.min(last);
                put_varint(&mut payload, previous - span.first);
            }
        }
        delta.live.push(LiveEvent {
            dot: MARKER,
            at: Micros::ZERO,
            path: Path::of([b"\0partial"]),
            payload: payload.into(),
        });
        FullState {
            sender: delta.sender,
            epoch: delta.epoch,
            context: delta.upto,
            live: delta.live,
            horizon: self.horizon.clone(),
            tombstones: delta.tombstones,
        }
    }

    /// Merges a full or partial state. For a partial state, pass the `marker` that [`FullState::take_omissions`]
    /// returned.
    pub(crate) fn apply_state(
        &mut self,
        state: &FullState,
        marker: Option<&LiveEvent>,
    ) -> Result<MergeReport, ApplyError> {
        let Some(marker) = marker else {
            return self.apply_full(state);
        };
        let (since, omitted) =
            decode_marker(&marker.payload).ok_or(ApplyError::OutsideContext { dot: MARKER })?;
        // This replica may have been restored from a backup after it reported its version. Reject the state then,
        // because the omitted events would count as seen and never arrive.
        if !self.context.covers(&since) {
            let have = self.context.clone();
            return Err(ApplyError::Gap { since, have });
        }
        // The omitted events are live at the sender, so none of the sender's tombstones may remove one.
        let mut removed = state
            .tombstones
            .iter()
            .flat_map(|tombstone| tombstone.removes.iter());
        if let Some(&dot) = removed.find(|&&dot| omitted.has(dot)) {
            return Err(ApplyError::RemovedLive { dot });
        }
        self.refuse_text(&state.live)?;
        self.join_state(state, &|dot| omitted.has(dot))
    }
}

/// Decodes a marker's payload into the version that the receiver must have, and the dots of the omitted events.
fn decode_marker(payload: &[u8]) -> Option<(VersionVector, Spans)> {
    let mut reader = Reader::new(payload);
    let (mut since, mut spans) = (Vec::new(), Vec::new());
    while reader.offset() < payload.len() {
        let mut number = || reader.varint().ok();
        let replica = ReplicaId {
            node: NodeId(number()?),
            incarnation: number()?,
        };
        since.push((replica, number()?));
        let mut last = 0_u64;
        for _ in 0..number()? {
            let first = last.checked_add(number()?)?.checked_add(1)?;
            last = first.checked_add(number()?)?;
            spans.push(Span {
                replica,
                first,
                last,
            });
        }
    }
    Some((since.into_iter().collect(), Spans::new(&spans)))
}
