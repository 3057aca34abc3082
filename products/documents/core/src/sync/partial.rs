//! Partial states: what a replica is sent when the tombstones that it lacks were pruned, or are
//! [withheld](super::copies).
//!
//! A full state says what was removed by listing everything that remains. The receiver holds most of that already, so a
//! partial state lists only the dots of those events, as ranges. The receiver completes it from its own store, and
//! merges the result as a full state.
//!
//! ```text
//! body = 18, delta, hash, for each replica of `upto`: pruning horizon, number of ranges, (gap, length − 1)…
//! ```

use alloc::vec::Vec;

use quorate_base::codec::{self, DecodeError, Kind, Reader, put_bytes, put_varint};
use quorate_crdt::text::{Span, Spans, sort_by_dot};
use quorate_crdt::{AnswerError, Delta, FullState, Replicated, VersionVector};

use crate::doc::Doc;

/// The first byte of the body, which tells it from the other frames of its kind.
const PARTIAL: u8 = 18;
/// With fewer shared bytes, the full state costs little more, and reveals a reused replica ID more reliably.
const FEWEST_BYTES: usize = 1_024;

/// What a partial state has beside its delta, which lacks the pruned tombstones.
#[derive(Debug)]
pub(super) struct Remainder {
    horizon: VersionVector,
    /// The sender's live events and characters within the delta's `since`, and their hash.
    shared: Spans,
    hash: u64,
}

/// Encodes the partial state for a replica with the version `theirs`, unless a delta or a full state serves it better.
pub(super) fn encode(doc: &Doc, theirs: &VersionVector) -> Option<Vec<u8>> {
    let store = doc.store();
    if theirs.is_empty() || store.table().is_managed() {
        return None;
    }
    let horizon = doc.horizon_for(theirs);
    if theirs.covers(&horizon) {
        return None;
    }
    let shared = store.live_spans().within(theirs);
    let (hash, bytes) = store.summarize(&shared);
    if bytes < FEWEST_BYTES {
        return None;
    }
    let mut delta = store.events_since(theirs);
    delta.tombstones.retain(|it| !horizon.contains(it.dot));
    let delta = doc.pack_update(delta.encode());
    Some(codec::frame(Kind::Sync, |out| {
        out.push(PARTIAL);
        put_bytes(out, &delta);
        put_varint(out, hash);
        for (replica, last) in store.context().iter() {
            let spans = shared.overlapping(Span {
                replica,
                first: 1,
                last,
            });
            put_varint(out, horizon.get(replica));
            put_varint(out, spans.len() as u64);
            let mut previous = 0;
            for span in spans {
                put_varint(out, span.first - previous - 1);
                put_varint(out, span.last - span.first);
                previous = span.last;
            }
        }
    }))
}

/// Returns the encoded delta of a partial state and a reader of the rest, or `None` for any other frame.
pub(super) fn open(bytes: &[u8]) -> Result<Option<(&[u8], Reader<'_>)>, DecodeError> {
    if !matches!(bytes, [_, _, kind, version, PARTIAL, ..] if *kind == Kind::Sync as u8 && *version < 128)
    {
        return Ok(None);
    }
    let mut reader = codec::unframe(Kind::Sync, bytes)?;
    reader.byte()?;
    Ok(Some((reader.bytes()?, reader)))
}

impl Remainder {
    pub(super) fn read(mut reader: Reader<'_>, delta: &Delta) -> Option<Self> {
        let hash = reader.varint().ok()?;
        let mut horizon = VersionVector::new();
        let mut spans = Vec::new();
        for (replica, _) in delta.upto.iter() {
            horizon.raise(replica, reader.varint().ok()?);
            let mut last = 0_u64;
            for _ in 0..reader.varint().ok()? {
                let first = last.checked_add(reader.varint().ok()?)?.checked_add(1)?;
                last = first.checked_add(reader.varint().ok()?)?;
                spans.push(Span {
                    replica,
                    first,
                    last,
                });
            }
            (last <= delta.since.get(replica)).then_some(())?;
        }
        reader.finish().ok()?;
        Some(Self {
            horizon,
            shared: Spans::new(&spans),
            hash,
        })
    }

    /// The sender's full state, without the events that `doc` has removed. Merging would skip those anyway.
    pub(super) fn complete(&self, doc: &Doc, delta: &Delta) -> Result<FullState, AnswerError> {
        let store = doc.store();
        // Otherwise an event that is missing here would count as removed.
        debug_assert!(store.context().covers(&delta.since));
        // The sender's events are not there to compare. If one dot names two events, the hashes differ.
        if self.shared.minus(&store.live_spans()).is_empty()
            && store.summarize(&self.shared).0 != self.hash
        {
            return Err(AnswerError::Clash { dot: None });
        }
        // A dot that survived its tombstone at the sender names a character there, so it cannot name a value here.
        // Listing that value would make the state invalid, and the replicas would never reconcile.
        for tombstone in &delta.tombstones {
            for &dot in tombstone.removes.iter() {
                if self.shared.has(dot) && store.get(dot).is_some() {
                    return Err(AnswerError::Clash { dot: Some(dot) });
                }
            }
        }
        let mut live = delta.live.clone();
        for event in store.iter_by_dot() {
            if self.shared.has(event.dot) {
                live.push(event.into());
            }
        }
        store.texts.export_spans(&self.shared, &mut live);
        sort_by_dot(&mut live);
        Ok(FullState {
            sender: delta.sender,
            epoch: delta.epoch,
            context: delta.upto.clone(),
            live,
            horizon: self.horizon.clone(),
            tombstones: delta.tombstones.clone(),
        })
    }
}
