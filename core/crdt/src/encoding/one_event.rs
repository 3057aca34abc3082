//! A fast path for the most common delta: the next event of one replica, which supersedes at most one event.
//!
//! This module writes the same bytes as the general column encoder, but skips that encoder's setup, which takes several
//! times as long as writing one event. The general encoder bit-packs only columns of at least [`MIN_PACKED_LEN`]
//! values. This module handles only shorter columns, which are plain varints.
//!
//! A delta's body has a replica table, the version vectors `since` and `upto`, the events, and a tombstone section,
//! which lists the replicas that only tombstones mention (the *extra* replicas), and then the tombstones.

use alloc::vec;
use alloc::vec::Vec;

use super::columns::MIN_PACKED_LEN;
use super::replicas::{put_replica, read_next_replica, read_replica};
use super::single::{SingleEvent, is_at_single_event, put_single_event};
use super::times::TimeBase;
use crate::codec::{Reader, put_varint};
use crate::{Delta, Dot, Epoch, ReplicaId, Tombstone, VersionVector};

/// An empty tombstone section: no extra replicas and no tombstones.
pub(super) const EMPTY_TOMBSTONE_SECTION: [u8; 2] = [0, 0];
/// The start of a section with one tombstone. The bytes mean: no extra replicas, one tombstone, and no new paths (the
/// tombstone has the event's path).
const ONE_TOMBSTONE: [u8; 3] = [0, 1, 0];
/// The fields that follow the tombstone's replica index. The first two bytes mean that the tombstone has the same
/// counter and the same time as the event. The third is the number of removed dots minus one, so 0 means one dot.
const ONE_REMOVED_DOT: [u8; 3] = [0, 0, 0];

/// Writes a delta that has one event and fewer than [`MIN_PACKED_LEN`] replicas, so that its columns are plain varints.
/// For any other delta, returns `None` and writes nothing.
pub(super) fn put(out: &mut Vec<u8>, delta: &Delta) -> Option<()> {
    let ([event], len @ ..MIN_PACKED_LEN) = (&delta.live[..], delta.upto.len()) else {
        return None;
    };
    let Dot { replica, counter } = event.dot;
    // A write that supersedes an event creates both a new event and a tombstone, with the same dot, time and path.
    // Allow only that tombstone, and only if it removes (`removes`) exactly one dot.
    let superseded = match &delta.tombstones[..] {
        [] => None,
        [tombstone]
            if (tombstone.dot, tombstone.at) == (event.dot, event.at)
                && tombstone.path == event.path =>
        {
            match tombstone.removes[..] {
                [superseded] => Some(superseded),
                _ => return None,
            }
        }
        _ => return None,
    };
    // Check that `since` equals `upto` without the event. Also find the table indices of the event's author and of the
    // superseded event's author.
    let (mut since_counter, mut since) = ([0; MIN_PACKED_LEN], delta.since.iter());
    let (mut author, mut superseded_author) = (None, None);
    for (index, (id, upto)) in delta.upto.iter().enumerate() {
        since_counter[index] = upto;
        if id == replica && upto == counter {
            (author, since_counter[index]) = (Some(index), upto.checked_sub(1)?);
        }
        if superseded.is_none_or(|superseded| superseded.replica == id) {
            superseded_author = Some(index);
        }
        (since_counter[index] == 0 || since.next()? == (id, since_counter[index])).then_some(())?;
    }
    let (author, superseded_author, None) = (author?, superseded_author?, since.next()) else {
        return None;
    };
    put_replica(out, delta.sender);
    put_varint(out, delta.epoch.0);
    put_varint(out, len as u64);
    for (id, _) in delta.upto.iter() {
        put_replica(out, id);
    }
    for &counter in &since_counter[..len] {
        put_varint(out, counter);
    }
    // Write `upto` minus `since`, which is one for the author and zero for every other replica.
    for index in 0..len {
        out.push((index == author).into());
    }
    let author_index = (len > 1).then_some(author as u64);
    put_single_event(
        out,
        author_index,
        0,
        &event.into(),
        &mut TimeBase::default(),
    );
    let Some(superseded) = superseded else {
        out.extend_from_slice(&EMPTY_TOMBSTONE_SECTION);
        return Some(());
    };
    for (bytes, index) in [
        (&ONE_TOMBSTONE, author),
        (&ONE_REMOVED_DOT, superseded_author),
    ] {
        out.extend_from_slice(bytes);
        if len > 1 {
            put_varint(out, index as u64);
        }
    }
    put_varint(out, superseded.counter.wrapping_sub(1));
    Some(())
}

/// Writes the start of a delta whose table has one replica, up to and including that replica's counter in `since`.
pub(super) fn put_header(out: &mut Vec<u8>, delta: &Delta, replica: ReplicaId, since_counter: u64) {
    put_replica(out, delta.sender);
    put_varint(out, delta.epoch.0);
    out.push(1);
    put_replica(out, replica);
    put_varint(out, since_counter);
}

/// Reads the whole body of a valid delta of one event. Returns `None` for any other input, which the general decoder
/// then reads or rejects with an error.
pub(super) fn read(mut reader: Reader<'_>) -> Option<Delta> {
    let reader = &mut reader;
    let mut delta = Delta {
        sender: read_replica(reader).ok()?,
        epoch: Epoch(reader.varint().ok()?),
        ..Delta::default()
    };
    // Each row holds a replica and its counter in `since`.
    let mut rows = [(delta.sender, 0); MIN_PACKED_LEN - 1];
    let rows = rows.get_mut(..reader.byte().ok()?.into())?;
    let author = read_table_and_vectors(reader, rows).filter(|_| is_at_single_event(reader))?;
    let single = SingleEvent::read(reader, rows.len() > 1, &mut TimeBase::default()).ok()?;
    (single.index == author as u64).then_some(())?;
    let event = single.into_next_event(rows[author].0, rows[author].1)?;
    if reader.ahead() != EMPTY_TOMBSTONE_SECTION {
        // Expects the given bytes, then reads a replica index. A table of one replica has no indices.
        let mut index_after = |bytes: [u8; 3]| {
            (reader.take(bytes.len()).ok()? == bytes).then_some(())?;
            let index = if rows.len() > 1 {
                reader.byte().ok()?
            } else {
                0
            };
            Some(usize::from(index))
        };
        (index_after(ONE_TOMBSTONE)? == author).then_some(())?;
        let &(superseded_author, since_counter) = rows.get(index_after(ONE_REMOVED_DOT)?)?;
        let counter_minus_one = reader
            .varint()
            .ok()
            .filter(|counter_minus_one| *counter_minus_one < since_counter)?;
        reader.ahead().is_empty().then_some(())?;
        delta.tombstones = vec![Tombstone {
            dot: event.dot,
            path: event.path.clone(),
            removes: Dot::new(superseded_author, counter_minus_one + 1).into(),
            at: event.at,
        }];
    }
    delta.since = VersionVector::of_sorted(rows);
    rows[author].1 = event.dot.counter;
    delta.upto = VersionVector::of_sorted(rows);
    delta.live = vec![event];
    Some(delta)
}

/// Reads the replica table and `since` into `rows`, and then reads `upto`. Returns the index of the event's author, or
/// `None` unless `upto` exceeds `since` by exactly one event.
fn read_table_and_vectors(reader: &mut Reader<'_>, rows: &mut [(ReplicaId, u64)]) -> Option<usize> {
    let (mut previous, mut author) = (None, None);
    for row in &mut *rows {
        row.0 = read_next_replica(reader, previous).ok()?;
        previous = Some(row.0);
    }
    for row in &mut *rows {
        row.1 = reader.varint().ok()?;
    }
    for (index, row) in rows.iter().enumerate() {
        match reader.byte().ok()? {
            0 if row.1 > 0 => {}
            1 if author.is_none() => author = Some(index),
            _ => return None,
        }
    }
    author
}

#[cfg(test)]
mod tests {
    use super::super::{DeltaView, put_delta_body};
    use super::*;
    use crate::{Micros, NodeId, Random};
    use crate::{Path, Store, Write};

    #[test]
    fn the_fast_path_agrees_with_the_column_codec() {
        let mut random = Random::new(1);
        let mut store = Store::new(ReplicaId::fresh(NodeId(700), [9; 8]));
        for round in 1..300 * (MIN_PACKED_LEN - 1) {
            if round % 300 == 0 {
                let next = ReplicaId::fresh(NodeId(random.below(1_400)), [9; 8]);
                store = store.continued_as(next).expect("a new ID");
            }
            let before = store.context().clone();
            let path = Path::of([[b'a', random.below(20).to_le_bytes()[0]]]);
            let payload = vec![7; random.index(200)].into();
            store
                .record(Micros(random.next_u64()), &path, Write::Put(payload))
                .expect("a new ID");
            let delta = store.delta_since(&before).expect("nothing is pruned");
            let (mut quick, mut general) = (Vec::new(), Vec::new());
            put(&mut quick, &delta).expect("one event");
            put_delta_body(&mut general, &DeltaView::of(&delta));
            assert_eq!(quick, general);
            assert_eq!(read(Reader::new(&quick)).as_ref(), Some(&delta));

            let byte = random.index(quick.len());
            quick[byte] ^= 1 << random.below(8);
            if let Some(damaged) = read(Reader::new(&quick)) {
                assert_eq!(damaged.validate_shape(), Ok(()));
                assert_eq!(Delta::read_whole(&mut Reader::new(&quick)), Ok(damaged));
            }
        }
    }
}
