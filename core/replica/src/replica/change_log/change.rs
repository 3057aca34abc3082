//! One change as bytes.

use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_base::codec::{DecodeError, Reader, Sink, put_bytes, put_varint};
use quorate_crdt::internal::encoding::{
    decode_state, put_replica, put_vector, read_replica, read_vector,
};
use quorate_crdt::{
    Delta, Dot, EncodingError, Entry, Epoch, Event, FullState, Path, Removes, Table,
};

use super::record::{First, first, record};
use crate::Change;

const EVENT: u8 = 1;
const DELTA: u8 = 2;
const FULL: u8 = 3;
const HORIZON: u8 = 4;
const ENTERED: u8 = 5;
const SUPERSEDED: u8 = 6;
const READMITTED: u8 = 7;

impl Change {
    /// Encodes the change as bytes, for storing changes separately, such as in database rows.
    ///
    /// Write all changes of one [`Persist`](crate::Persist) atomically. A [`ChangeLog`](crate::ChangeLog) does that for
    /// you.
    pub fn encode(&self) -> Vec<u8> {
        let mut content = Vec::new();
        put_change(&mut content, self);
        record(&content)
    }

    /// Decodes a change that [`encode`](Self::encode) wrote, in this version or an older one.
    ///
    /// # Errors
    ///
    /// Fails if the bytes are truncated, corrupt, in a newer format, or not exactly one valid change.
    pub fn decode(bytes: &[u8]) -> Result<Self, EncodingError> {
        let (mut reader, end) = match first(bytes) {
            First::Whole(reader, end) => (reader, end),
            First::CutOff => {
                let offset = bytes.len();
                return Err(DecodeError::Truncated { offset }.into());
            }
            First::Damaged { why, .. } => return Err(why.into()),
        };
        let change = read_change(&mut reader)?;
        reader.finish()?;
        if end < bytes.len() {
            return Err(DecodeError::TrailingBytes { offset: end }.into());
        }
        Ok(change)
    }
}

/// Appends a change's encoding.
pub fn put_change(out: &mut impl Sink, change: &Change) {
    match change {
        Change::Event(event) => {
            out.put(&[EVENT]);
            put_event(out, event);
        }
        Change::Delta(delta) => {
            out.put(&[DELTA]);
            put_bytes(out, &delta.encode());
        }
        Change::Full(full) => {
            out.put(&[FULL]);
            put_bytes(out, &full.encode());
        }
        Change::Partial(partial) => {
            out.put(&[FULL]);
            put_bytes(out, &partial.encode());
        }
        Change::Horizon(horizon) => {
            out.put(&[HORIZON]);
            put_vector(out, horizon);
        }
        Change::Entered { index, entry } => {
            out.put(&[ENTERED]);
            put_varint(out, index.0);
            put_bytes(out, &entry.encode());
        }
        Change::Superseded => out.put(&[SUPERSEDED]),
        Change::Readmitted { table, full } => {
            out.put(&[READMITTED]);
            put_bytes(out, &table.encode());
            put_bytes(out, &full.encode());
        }
    }
}

/// Reads what [`put_change`] wrote.
#[doc(hidden)]
pub fn read_change(reader: &mut Reader<'_>) -> Result<Change, EncodingError> {
    let offset = reader.offset();
    Ok(match reader.byte()? {
        EVENT => Change::Event(read_event(reader)?),
        DELTA => Change::Delta(Delta::decode(reader.bytes()?)?),
        FULL => decode_state(reader.bytes()?, Change::Full, Change::Partial)?,
        HORIZON => Change::Horizon(read_vector(reader)?),
        ENTERED => Change::Entered {
            index: Epoch(reader.varint()?),
            entry: Entry::decode(reader.bytes()?)?,
        },
        SUPERSEDED => Change::Superseded,
        READMITTED => Change::Readmitted {
            table: Arc::new(Table::decode(reader.bytes()?)?),
            full: FullState::decode(reader.bytes()?)?,
        },
        _ => return Err(Reader::bad_value(offset, "a change kind").into()),
    })
}

const REMOVES: u8 = 0;
const LEAVES: u8 = 1;

fn put_event(out: &mut impl Sink, event: &Event) {
    put_dot(out, event.dot);
    put_varint(out, event.at.0);
    put_bytes(out, event.path.as_bytes());
    match &event.payload {
        None => out.put(&[REMOVES]),
        Some(payload) => {
            out.put(&[LEAVES]);
            put_bytes(out, payload);
        }
    }
    put_varint(out, event.removes.len() as u64);
    for &dot in event.removes.iter() {
        put_dot(out, dot);
    }
}

fn read_event(reader: &mut Reader<'_>) -> Result<Event, DecodeError> {
    let dot = read_dot(reader)?;
    let at = Micros(reader.varint()?);
    let offset = reader.offset();
    let path = Path::from_bytes(reader.bytes()?);
    let path = path.map_err(|_| Reader::bad_value(offset, "a path"))?;
    let offset = reader.offset();
    let payload = match reader.byte()? {
        REMOVES => None,
        LEAVES => Some(reader.bytes()?.into()),
        _ => return Err(Reader::bad_value(offset, "an optional payload")),
    };
    let mut removes: Vec<Dot> = Vec::new();
    for _ in 0..reader.count(3)? {
        let offset = reader.offset();
        let next = read_dot(reader)?;
        if removes.last() >= Some(&next) {
            return Err(Reader::bad_value(
                offset,
                "a removed dot in ascending order",
            ));
        }
        removes.push(next);
    }
    if payload.is_none() && removes.is_empty() {
        return Err(Reader::bad_value(offset, "an event that changes something"));
    }
    Ok(Event {
        dot,
        path,
        payload,
        removes: Removes::from(removes),
        at,
    })
}

fn put_dot(out: &mut impl Sink, dot: Dot) {
    put_replica(out, dot.replica);
    put_varint(out, dot.counter);
}

fn read_dot(reader: &mut Reader<'_>) -> Result<Dot, DecodeError> {
    let replica = read_replica(reader)?;
    let offset = reader.offset();
    match reader.varint()? {
        0 => Err(Reader::bad_value(offset, "a positive counter")),
        counter => Ok(Dot::new(replica, counter)),
    }
}
