//! Reads a replica's file, and decides what to write to it, and when.
//!
//! Only one write is in flight. So the host cannot reorder two writes, or continue after one that has failed, either
//! of which would leave a gap in the file. The changes that collect meanwhile share the next write.

use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use quorate_base::codec::{DecodeError, Reader, Sink as _, put_bytes};
use quorate_crdt::{ReplicaId, Store};

use super::TagReplicaError;
use super::calls::Calls;
use crate::replica::change_log::{put_changes, put_state, read_record, read_records, record};
use crate::replica::{Change, ChangeLog, ChangeLogError, Replica};

/// A file is replaced once its changes take more space than its state, and at least this many bytes.
const LEAST_GROWTH: usize = 64 << 10;

/// The fields that may precede the content of a change log's record.
const GROUP: u8 = 13;
const CALLS: u8 = 14;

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

#[derive(Clone, Debug, Default)]
pub(super) struct Log {
    group: String,
    pub(super) calls: Calls,
    /// Whether the file was opened without the name of a group.
    pub(super) is_adopted: bool,
    /// The unreadable bytes at the end of the file that was opened.
    pub(super) torn_bytes: usize,
    /// The size of the file, after the write in flight.
    pub(super) bytes: u64,
    /// The bytes that may still be appended. It is zero if the file is missing, unnamed, or has a torn end.
    room: usize,
    waiting: Vec<Change>,
    in_flight: Option<u64>,
    /// The number of the last write that the host was given.
    pub(super) last_requested: u64,
}

impl Log {
    pub(super) fn open(
        id: ReplicaId,
        group: &str,
        file: &[u8],
    ) -> Result<(Self, Store), TagReplicaError> {
        let mut log = Self {
            group: group.into(),
            bytes: file.len() as u64,
            ..Self::default()
        };
        if file.is_empty() {
            return Ok((log, Store::new(id)));
        }
        let (store, stored_group, whole) = read(file, &mut log.calls)?;
        if let Some(other) = stored_group.filter(|&name| name != group.as_bytes()) {
            let name = String::from_utf8_lossy(other).into_owned();
            return Err(TagReplicaError::FileOfOtherGroup(name));
        }
        if store.replica() != id {
            return Err(TagReplicaError::OtherNode(store.replica().node));
        }
        log.is_adopted = stored_group.is_none();
        log.torn_bytes = file.len() - whole;
        // A record after a torn one would make the file look damaged.
        if log.torn_bytes == 0 && !log.is_adopted {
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
    pub(super) fn next_write(&mut self, replica: &mut Replica) -> Option<TagWrite> {
        if !self.has_next_write() {
            return None;
        }
        let (io, changes) = (replica.end_write(), mem::take(&mut self.waiting));
        self.in_flight = Some(io);
        self.last_requested = io;
        // Each change takes at least one byte.
        let record = (changes.len() < self.room).then(|| self.next_record(&changes));
        drop(changes);
        let (replaces, bytes) = match record {
            Some(record) if record.len() <= self.room => (false, record),
            _ => (true, self.first_record(replica.store())),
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

    fn first_record(&mut self, store: &Store) -> Vec<u8> {
        let mut content = Vec::from([GROUP]);
        put_bytes(&mut content, self.group.as_bytes());
        content.put(&[CALLS]);
        self.calls.put_all(&mut content);
        put_state(&mut content, store);
        record(&content)
    }

    fn next_record(&mut self, changes: &[Change]) -> Vec<u8> {
        let mut content = Vec::new();
        if self.calls.has_unwritten() {
            content.put(&[CALLS]);
            self.calls.put_unwritten(&mut content);
        }
        put_changes(&mut content, changes.iter());
        record(&content)
    }
}

/// Returns a file's state, its group, and the length of its complete records.
pub(super) fn read<'a>(
    file: &'a [u8],
    calls: &mut Calls,
) -> Result<(Store, Option<&'a [u8]>, usize), ChangeLogError> {
    let (mut store, mut group) = (None, None);
    let whole = read_records(file, |mut reader, offset| {
        let fields = read_fields(&mut reader, &mut group, calls);
        fields.map_err(|why| ChangeLogError::Damaged {
            offset,
            why: why.into(),
        })?;
        store = Some(read_record(reader, store.take(), offset)?);
        Ok(())
    })?;
    Ok((store.ok_or(ChangeLogError::Unbegun)?, group, whole))
}

fn read_fields<'a>(
    reader: &mut Reader<'a>,
    group: &mut Option<&'a [u8]>,
    calls: &mut Calls,
) -> Result<(), DecodeError> {
    if reader.ahead().first() == Some(&GROUP) {
        reader.byte()?;
        *group = Some(reader.bytes()?);
    }
    if reader.ahead().first() == Some(&CALLS) {
        reader.byte()?;
        calls.read(reader)?;
    }
    Ok(())
}

fn room_after(state_bytes: usize) -> usize {
    state_bytes.max(LEAST_GROWTH)
}
