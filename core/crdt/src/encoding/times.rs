//! The encoding of event times as differences. Events are sorted by dot, so each replica's events are adjacent and in
//! the order of their creation. Consecutive times are therefore usually close.
//!
//! A message has up to two *sections* with times: its live events and its tombstones.

use alloc::vec::Vec;

use super::columns::{Column, ColumnEncoder, read_column, unzigzag, zigzag};
use crate::Micros;
use crate::ReplicaId;
use crate::codec::{DecodeError, Reader, put_varint};

/// The first time of the previous section, initially zero. The next section's first time is written relative to it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct TimeBase(u64);

impl TimeBase {
    /// Writes the first time of a section.
    pub(super) fn put(&mut self, out: &mut Vec<u8>, first: u64) {
        put_varint(out, zigzag(first.wrapping_sub(self.0)));
        self.0 = first;
    }

    /// Reads the first time of a section.
    pub(super) fn read(&mut self, reader: &mut Reader<'_>) -> Result<u64, DecodeError> {
        self.0 = self.0.wrapping_add(unzigzag(reader.varint()?));
        Ok(self.0)
    }
}

/// An encoder for the times of events that are sorted by dot.
///
/// Each time is written as a difference:
///
/// - The section's first time is relative to the [`TimeBase`].
/// - The first time of every further replica is relative to the section's first time.
/// - Any other time is relative to the previous time of the same replica.
#[derive(Debug)]
pub(super) struct TimesEncoder {
    first: Option<u64>,
    /// The replica and the time of the previous event.
    previous: (ReplicaId, u64),
    differences: ColumnEncoder,
}

impl TimesEncoder {
    /// Collects the replicas and times of events that are sorted by dot.
    pub(super) fn of(dots: impl Iterator<Item = (ReplicaId, Micros)>) -> Self {
        let mut times = Self::new();
        dots.for_each(|(replica, at)| times.push(replica, at));
        times
    }

    pub(super) fn new() -> Self {
        Self {
            first: None,
            previous: (ReplicaId::default(), 0),
            differences: ColumnEncoder::new(),
        }
    }

    /// Adds the time of the next dot.
    #[inline]
    pub(super) fn push(&mut self, replica: ReplicaId, at: Micros) {
        if let Some(first) = self.first {
            let (previous_replica, previous) = self.previous;
            let base = if replica == previous_replica {
                previous
            } else {
                first
            };
            self.differences.push(zigzag(at.0.wrapping_sub(base)));
        } else {
            self.first = Some(at.0);
        }
        self.previous = (replica, at.0);
    }

    pub(super) fn put(&self, out: &mut Vec<u8>, time_base: &mut TimeBase) {
        if let Some(first) = self.first {
            time_base.put(out, first);
            self.differences.put(out);
        }
    }
}

/// A decoder for the times that [`TimesEncoder`] wrote.
#[derive(Clone, Debug)]
pub(super) struct TimesDecoder<'a> {
    first: u64,
    /// One difference for each time after the first.
    differences: Column<'a>,
    /// The replica and the time of the previous event.
    previous: Option<(ReplicaId, u64)>,
}

impl<'a> TimesDecoder<'a> {
    /// Reads the times of `len` events.
    pub(super) fn read(
        reader: &mut Reader<'a>,
        time_base: &mut TimeBase,
        len: usize,
    ) -> Result<Self, DecodeError> {
        if len > 0 {
            time_base.read(reader)?;
        }
        Ok(Self {
            first: time_base.0,
            differences: read_column(reader, len.saturating_sub(1))?,
            previous: None,
        })
    }

    /// Returns the time of the next event, whose author is `replica`.
    pub(super) fn next_of(&mut self, replica: ReplicaId) -> Micros {
        let at = match self.previous {
            None => self.first,
            Some((previous_replica, previous)) => {
                let base = if replica == previous_replica {
                    previous
                } else {
                    self.first
                };
                let difference = self
                    .differences
                    .next()
                    .expect("the column has a time for each event");
                base.wrapping_add(unzigzag(difference))
            }
        };
        self.previous = Some((replica, at));
        Micros(at)
    }
}
