//! Partial states, for a cluster member that lacks pruned tombstones.
//!
//! A full state conveys removals by listing every live event. The receiver already has most of those events, so a
//! partial state lists only their dots, as ranges. The public enums `SyncMessage` and `Change` are exhaustive and
//! cannot gain variants. A partial state is therefore a [`FullState`] with the new events and a final marker event,
//! whose payload has the ranges:
//!
//! ```text
//! for each author: node, incarnation, events that the receiver must have, number of ranges, (gap, length − 1)…
//! ```
//!
//! The marker's dot is outside the version vector. Code that does not know partial states therefore rejects one,
//! instead of removing everything that it omits.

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
    /// Removes and returns the event that makes this a partial state.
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
        // The receiver is in the same epoch, so it also has all events of closed replicas.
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
            floor: self.floor.clone(),
            records: delta.records,
        }
    }

    /// Merges a full state, or a partial one from which [`FullState::take_omissions`] has taken `marker`.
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
        // This replica may have been restored since it reported its version. It would never get the omitted events.
        if !self.context.covers(&since) {
            let have = self.context.clone();
            return Err(ApplyError::Gap { since, have });
        }
        let mut removed = state.records.iter().flat_map(|record| record.kills.iter());
        if let Some(&dot) = removed.find(|&&dot| omitted.has(dot)) {
            return Err(ApplyError::KilledLive { dot });
        }
        self.refuse_text(&state.live)?;
        self.join_state(state, &|dot| omitted.has(dot))
    }
}

/// Returns the version that the receiver must have, and the omitted live events.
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
