//! A single live dot, which is what most messages bring.
//!
//! Its bytes are those that its columns would have, without the columns: each of them sets aside room for a block of
//! numbers.

use alloc::vec::Vec;

use super::paths::{put_only_path, read_only_path};
use super::times::Clock;
use crate::Micros;
use crate::codec::{DecodeError, Reader, Sink as _, put_varint};
use crate::{Dot, Live, LiveEvent, Path, Payload, ReplicaId};

/// A live dot as it was read.
pub(super) struct Single {
    /// The index of its replica, zero where there is no choice.
    pub(super) index: u64,
    /// How many counters lie between it and what is known.
    pub(super) above: u64,
    at: Micros,
    path: Path,
    payload: Payload,
}

/// Writes that there is one live dot, and the dot. Its replica has an index where there is a choice.
pub(super) fn put_single(
    out: &mut Vec<u8>,
    index: Option<u64>,
    above: u64,
    live: &Live<'_>,
    clock: &mut Clock,
) {
    put_varint(out, 1);
    put_only_path(out, live.path.as_bytes());
    if let Some(index) = index {
        put_varint(out, index);
    }
    put_varint(out, above);
    put_varint(out, live.payload.len() as u64);
    out.put(live.payload);
    clock.put(out, live.at.0);
}

/// Whether the next of the live dots' sections has a single one.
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
            above: reader.varint()?,
            path,
            payload: reader.bytes()?.into(),
            at: Micros(clock.read(reader)?),
        })
    }

    /// The same if it is the first one behind those that are known.
    #[inline]
    pub(super) fn next_of(self, replica: ReplicaId, known: u64) -> Option<LiveEvent> {
        (self.above == 0).then(|| self.event(replica, known))?
    }

    /// The event, once it is known whose it is and how many of its replica's are known.
    pub(super) fn event(self, replica: ReplicaId, known: u64) -> Option<LiveEvent> {
        let counter = known.checked_add(self.above)?.checked_add(1)?;
        Some(LiveEvent {
            dot: Dot { replica, counter },
            at: self.at,
            path: self.path,
            payload: self.payload,
        })
    }
}
