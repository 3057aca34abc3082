//! The fields that messages and journal records share: integers, hashes, log positions and snapshot metadata.

use crate::codec::{DecodeError, Reader, Sink, put_varint};
use crate::limits::TERM_AND_INDEX_LIMIT;
use crate::log::Boundary;
use crate::membership::Membership;
use crate::snapshot::Snapshot;

pub(super) fn write_snapshot(snapshot: &Snapshot, out: &mut impl Sink) {
    write_boundary(&snapshot.position, out);
    snapshot.membership.write(out);
}

/// Reads snapshot metadata from a journal record.
pub(super) fn read_snapshot(reader: &mut Reader<'_>) -> Result<Snapshot, DecodeError> {
    Ok(Snapshot {
        position: read_boundary(reader)?,
        membership: Membership::read_stored(reader)?,
    })
}

pub(super) fn write_boundary(boundary: &Boundary, out: &mut impl Sink) {
    put_varints(out, &[boundary.index, boundary.term]);
    out.put(&boundary.prefix_hash.to_le_bytes());
}

/// Reads a log position: an index, its term, and the hash of the log up to that index.
pub(super) fn read_boundary(reader: &mut Reader<'_>) -> Result<Boundary, DecodeError> {
    Ok(Boundary {
        index: read_term_or_index(reader)?,
        term: read_term_or_index(reader)?,
        prefix_hash: read_hash(reader)?,
    })
}

/// Reads a term or an index, and rejects one that is large enough to overflow later.
pub(super) fn read_term_or_index(reader: &mut Reader<'_>) -> Result<u64, DecodeError> {
    let offset = reader.offset();
    let value = reader.varint()?;
    if value >= TERM_AND_INDEX_LIMIT {
        return Err(Reader::bad_value(offset, "a term or an index below 2^61"));
    }
    Ok(value)
}

pub(super) fn read_hash(reader: &mut Reader<'_>) -> Result<u128, DecodeError> {
    let bytes = reader.take(size_of::<u128>())?;
    let bytes = bytes
        .try_into()
        .expect("`take` returns the requested length");
    Ok(u128::from_le_bytes(bytes))
}

pub(super) fn put_varints(out: &mut impl Sink, integers: &[u64]) {
    for integer in integers {
        put_varint(out, *integer);
    }
}
