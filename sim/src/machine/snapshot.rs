//! Encodes and decodes snapshots of the replicated state machine.

use std::sync::Arc;

use quorate_base::codec::{DecodeError, Kind, Reader, frame, put_bytes, put_varint, unframe};
use quorate_crdt::{Epoch, Table};
use quorate_raft::sessions::Sessions;

use super::{Fleet, SavedController, StateMachine, Values};

impl StateMachine {
    /// Encodes the state as a frame. Equal states have equal bytes.
    pub(crate) fn encode(&self) -> Arc<[u8]> {
        let bytes = frame(Kind::HostState, |out| {
            put_varint(out, self.applied_index);
            out.extend_from_slice(&self.digest.to_le_bytes());
            let (first_worker, last_worker) = self.workers;
            put_varint(out, first_worker);
            put_varint(out, last_worker);
            self.values.encode_into(out);
            self.fleet.encode_into(out);
            put_bytes(out, &self.sessions.encode());
            put_bytes(out, &self.table.encode());
            put_varint(out, self.admissions.len() as u64);
            for (index, entry) in &self.admissions {
                put_varint(out, index.0);
                put_bytes(out, &entry.encode());
            }
            put_bytes(out, self.controller.as_bytes());
        });
        Arc::from(bytes)
    }

    /// Decodes a snapshot from a disk or from a leader. Panics on invalid bytes, which no simulated node writes.
    pub(crate) fn restored(bytes: &[u8]) -> Self {
        Self::decode(bytes).expect("a state that was encoded here can be decoded here")
    }

    /// Reads what [`encode`](Self::encode) wrote.
    fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
        let mut reader = unframe(Kind::HostState, bytes)?;
        let applied_index = reader.varint()?;
        let digest = read_digest(&mut reader)?;
        let workers = (reader.varint()?, reader.varint()?);
        let values = Values::read(&mut reader)?;
        let fleet = Fleet::read(&mut reader)?;
        let sessions = Sessions::decode(reader.bytes()?)?;
        let table = Arc::new(Table::decode(reader.bytes()?)?);
        let mut admissions = Vec::new();
        // Each admission takes at least two bytes: its index and its entry's length.
        for _ in 0..reader.count(2)? {
            let index = Epoch(reader.varint()?);
            let entry = quorate_crdt::Entry::decode(reader.bytes()?)?;
            admissions.push((index, Arc::new(entry)));
        }
        let controller = SavedController::read(&mut reader)?;
        reader.finish()?;
        Ok(Self {
            values,
            sessions,
            fleet,
            table,
            admissions,
            controller,
            workers,
            applied_index,
            digest,
        })
    }
}

fn read_digest(reader: &mut Reader<'_>) -> Result<u64, DecodeError> {
    let bytes = reader.take(8)?.try_into();
    Ok(u64::from_le_bytes(
        bytes.expect("as many as were asked for"),
    ))
}
