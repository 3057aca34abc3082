//! A fast path for a single live event, which is what most messages hold.
//!
//! It produces the same bytes as the column encoder, but does not set up the columns, each of which reserves room for a
//! whole block of values.

use alloc::vec::Vec;

use super::paths::{put_only_path, read_only_path};
use super::times::TimeBase;
use crate::Micros;
use crate::codec::{DecodeError, Reader, Sink as _, put_varint};
use crate::{Dot, Live, LiveEvent, Path, Payload, ReplicaId};

/// A decoded live event whose dot is not yet resolved.
pub(super) struct SingleEvent {
    /// The index of the event's replica in the table, or zero if the table has only one replica.
    pub(super) index: u64,
    /// The number of counters skipped between the replica's entry in `since` and this event.
    pub(super) skipped: u64,
    at: Micros,
    path: Path,
    payload: Payload,
}

/// Writes a count of one, followed by the event. `index` is `None` if the table has only one replica.
pub(super) fn put_single_event(
    out: &mut Vec<u8>,
    index: Option<u64>,
    skipped: u64,
    live: &Live<'_>,
    time_base: &mut TimeBase,
) {
    put_varint(out, 1);
    put_only_path(out, live.path.as_bytes());
    if let Some(index) = index {
        put_varint(out, index);
    }
    put_varint(out, skipped);
    put_varint(out, live.payload.len() as u64);
    out.put(live.payload);
    time_base.put(out, live.at.0);
}

/// Returns whether the reader is at a list of exactly one live event.
pub(super) fn is_at_single_event(reader: &Reader<'_>) -> bool {
    reader.ahead().first() == Some(&1)
}

impl SingleEvent {
    /// Reads what [`put_single_event`] wrote.
    pub(super) fn read(
        reader: &mut Reader<'_>,
        has_index: bool,
        time_base: &mut TimeBase,
    ) -> Result<Self, DecodeError> {
        let _one = reader.varint()?;
        let path = read_only_path(reader)?;
        Ok(Self {
            index: if has_index { reader.varint()? } else { 0 },
            skipped: reader.varint()?,
            path,
            payload: reader.bytes()?.into(),
            at: Micros(time_base.read(reader)?),
        })
    }

    /// Like [`into_event`](Self::into_event), but returns `None` unless the event directly follows the counter `since_counter`.
    #[inline]
    pub(super) fn into_next_event(
        self,
        replica: ReplicaId,
        since_counter: u64,
    ) -> Option<LiveEvent> {
        (self.skipped == 0).then(|| self.into_event(replica, since_counter))?
    }

    /// Resolves the dot, given the event's replica and its counter in `since`. Returns `None` if the counter overflows.
    pub(super) fn into_event(self, replica: ReplicaId, since_counter: u64) -> Option<LiveEvent> {
        let counter = since_counter.checked_add(self.skipped)?.checked_add(1)?;
        Some(LiveEvent {
            dot: Dot { replica, counter },
            at: self.at,
            path: self.path,
            payload: self.payload,
        })
    }
}
