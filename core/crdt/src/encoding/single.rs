//! A fast path for a single live event, which is what most messages hold.
//!
//! It produces the same bytes as the column encoder, but does not set up the columns, each of which reserves room for a
//! whole block of values.

use alloc::vec::Vec;

use super::paths::{put_only_path, read_only_path};
use super::times::Clock;
use crate::Micros;
use crate::codec::{DecodeError, Reader, Sink as _, put_varint};
use crate::{Dot, Live, LiveEvent, Path, Payload, ReplicaId};

/// A decoded live event whose dot is not yet resolved.
pub(super) struct Single {
    /// The index of the event's replica in the table, or zero if the table has only one replica.
    pub(super) index: u64,
    /// The number of counters skipped between the replica's entry in `since` and this event.
    pub(super) skipped: u64,
    at: Micros,
    path: Path,
    payload: Payload,
}

/// Writes a count of one, followed by the event. `index` is `None` if the table has only one replica.
pub(super) fn put_single(
    out: &mut Vec<u8>,
    index: Option<u64>,
    skipped: u64,
    live: &Live<'_>,
    clock: &mut Clock,
) {
    put_varint(out, 1);
    put_only_path(out, live.path.as_bytes());
    if let Some(index) = index {
        put_varint(out, index);
    }
    put_varint(out, skipped);
    put_varint(out, live.payload.len() as u64);
    out.put(live.payload);
    clock.put(out, live.at.0);
}

/// Returns whether the reader is at a list of exactly one live event.
pub(super) fn is_single(reader: &Reader<'_>) -> bool {
    reader.ahead().first() == Some(&1)
}

impl Single {
    /// Reads what [`put_single`] wrote.
    pub(super) fn read(
        reader: &mut Reader<'_>,
        has_index: bool,
        clock: &mut Clock,
    ) -> Result<Self, DecodeError> {
        let _one = reader.varint()?;
        let path = read_only_path(reader)?;
        Ok(Self {
            index: if has_index { reader.varint()? } else { 0 },
            skipped: reader.varint()?,
            path,
            payload: reader.bytes()?.into(),
            at: Micros(clock.read(reader)?),
        })
    }

    /// Like [`into_event`](Self::into_event), but returns `None` unless the event directly follows the counter `known`.
    #[inline]
    pub(super) fn into_next_event(self, replica: ReplicaId, known: u64) -> Option<LiveEvent> {
        (self.skipped == 0).then(|| self.into_event(replica, known))?
    }

    /// Resolves the dot, given the event's replica and its counter in `since`. Returns `None` if the counter overflows.
    pub(super) fn into_event(self, replica: ReplicaId, known: u64) -> Option<LiveEvent> {
        let counter = known.checked_add(self.skipped)?.checked_add(1)?;
        Some(LiveEvent {
            dot: Dot { replica, counter },
            at: self.at,
            path: self.path,
            payload: self.payload,
        })
    }
}
