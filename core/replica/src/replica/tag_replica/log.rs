//! Decides what to write to a replica's file, and when.
//!
//! Only one write is in flight. So the host cannot reorder two writes, or continue after one that has failed, either
//! of which would leave a gap in the file. The changes that collect meanwhile share the next write.

use alloc::vec::Vec;
use core::mem;

use quorate_crdt::{ReplicaId, Store};

use super::TagReplicaError;
use crate::replica::{Change, ChangeLog, Persist, Replica};

/// A file is replaced once its changes take more space than its state, and at least this many bytes.
const LEAST_GROWTH: usize = 64 << 10;

/// One write to the file of a [`TagReplica`](super::TagReplica).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TagWrite {
    /// The number to report once the write is durable.
    pub io: u64,
    /// Whether the bytes atomically replace the file. Otherwise they are appended.
    pub replaces: bool,
    /// The bytes to write.
    pub bytes: Vec<u8>,
}

#[derive(Debug, Default)]
pub(super) struct Log {
    /// The bytes that may still be appended. It is zero if the file is missing, or has a torn end.
    room: usize,
    waiting: Vec<Change>,
    in_flight: Option<u64>,
}

impl Log {
    pub(super) fn open(id: ReplicaId, file: &[u8]) -> Result<(Self, Store), TagReplicaError> {
        if file.is_empty() {
            return Ok((Self::default(), Store::new(id)));
        }
        let ChangeLog { store, whole } = ChangeLog::read(file)?;
        if store.replica() != id {
            return Err(TagReplicaError::OtherNode(store.replica().node));
        }
        let mut log = Self::default();
        // A record after a torn one would make the file look damaged.
        if whole == file.len() {
            let state = ChangeLog::state_length(file);
            log.room = room_after(state).saturating_sub(whole - state);
        }
        Ok((log, store))
    }

    pub(super) fn add(&mut self, changes: Vec<Change>) {
        self.waiting.extend(changes);
    }

    pub(super) fn has_next_write(&self) -> bool {
        self.in_flight.is_none() && !self.waiting.is_empty()
    }

    /// Returns a write with all changes of `replica` so far, unless one is in flight.
    pub(super) fn next_write(&mut self, replica: &Replica) -> Option<TagWrite> {
        if !self.has_next_write() {
            return None;
        }
        let (io, changes) = (replica.last_io, mem::take(&mut self.waiting));
        self.in_flight = Some(io);
        // Each change takes at least one byte.
        let record =
            (changes.len() < self.room).then(|| ChangeLog::record([&Persist { io, changes }]));
        let (replaces, bytes) = match record {
            Some(record) if record.len() <= self.room => (false, record),
            _ => (true, ChangeLog::start(replica.store())),
        };
        self.room = if replaces {
            room_after(bytes.len())
        } else {
            self.room - bytes.len()
        };
        Some(TagWrite {
            io,
            replaces,
            bytes,
        })
    }

    pub(super) fn finish(&mut self, io: u64) -> Result<(), TagReplicaError> {
        // A higher number would release messages about changes that are not in the file.
        let finished = self.in_flight.take_if(|in_flight| *in_flight == io);
        finished.map(drop).ok_or(TagReplicaError::UnknownWrite(io))
    }
}

fn room_after(state_bytes: usize) -> usize {
    state_bytes.max(LEAST_GROWTH)
}
