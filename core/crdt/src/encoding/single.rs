//! A fast path for a list of one live event, which is what most messages hold.
//!
//! The bytes are the same as from the general column encoder. That encoder is slower to set up, because each of its
//! columns reserves room for a whole block of values.
//!
//! The event's dot is written as an index into the message's replica table, and a counter relative to the version
//! vector `since`, at which the delta starts.

use alloc::vec::Vec;

use super::paths::{put_only_path, read_only_path};
use super::times::TimeBase;
use crate::Micros;
use crate::codec::{DecodeError, Reader, Sink as _, put_varint};
use crate::{Dot, Live, LiveEvent, Path, Payload, ReplicaId};

/// A decoded live event whose dot is still in its encoded form, as `index` and `skipped`.
pub(super) struct SingleEvent {
    /// The index of the event's replica in the table, or zero if the table has only one replica.
    pub(super) index: u64,
    /// The number of counters between the replica's entry in `since` and this event. It is zero for the next event.
    skipped: u64,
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

    /// Builds the event, given its replica and that replica's counter in `since`. Returns `None` unless the event's
    /// counter is `since_counter + 1`.
    #[inline]
    pub(super) fn into_next_event(
        self,
        replica: ReplicaId,
        since_counter: u64,
    ) -> Option<LiveEvent> {
        let counter = since_counter.checked_add(1).filter(|_| self.skipped == 0)?;
        Some(LiveEvent {
            dot: Dot { replica, counter },
            at: self.at,
            path: self.path,
            payload: self.payload,
        })
    }
}
