//! The most common delta: the next event of one replica, which replaces at most one event.
//!
//! Its bytes are those that the columns would have. Setting the columns up takes several times as long as writing
//! one event.

use alloc::vec;
use alloc::vec::Vec;

use super::columns::FEW;
use super::replicas::{put_replica, read_next_replica, read_replica};
use super::single::{Single, is_single, put_single};
use super::times::Clock;
use crate::codec::{Reader, put_varint};
use crate::{Delta, Dot, Epoch, Record, ReplicaId, VersionVector};

/// Follows the event: no further replicas, and no records.
pub(super) const NO_RECORD: [u8; 2] = [0, 0];
/// No further replicas, and one record with the path of the event.
const ONE_RECORD: [u8; 3] = [0, 1, 0];
/// The record has the counter and the time of the event, and kills one event.
const ONE_KILL: [u8; 3] = [0, 0, 0];

/// Writes a delta if it has this form, and names so few replicas that their columns consist of plain integers.
pub(super) fn put(out: &mut Vec<u8>, delta: &Delta) -> Option<()> {
    let ([event], len @ ..FEW) = (&delta.live[..], delta.upto.len()) else {
        return None;
    };
    let Dot { replica, counter } = event.dot;
    let killed = match &delta.records[..] {
        [] => None,
        [record]
            if (record.dot, record.at) == (event.dot, event.at) && record.path == event.path =>
        {
            match record.kills[..] {
                [killed] => Some(killed),
                _ => return None,
            }
        }
        _ => return None,
    };
    let (mut known, mut since) = ([0; FEW], delta.since.iter());
    let (mut author, mut victim) = (None, None);
    for (index, (id, upto)) in delta.upto.iter().enumerate() {
        known[index] = upto;
        if id == replica && upto == counter {
            (author, known[index]) = (Some(index), upto.checked_sub(1)?);
        }
        if killed.is_none_or(|killed| killed.replica == id) {
            victim = Some(index);
        }
        (known[index] == 0 || since.next()? == (id, known[index])).then_some(())?;
    }
    let (author, victim, None) = (author?, victim?, since.next()) else {
        return None;
    };
    put_replica(out, delta.sender);
    put_varint(out, delta.epoch.0);
    put_varint(out, len as u64);
    for (id, _) in delta.upto.iter() {
        put_replica(out, id);
    }
    for &counter in &known[..len] {
        put_varint(out, counter);
    }
    for index in 0..len {
        out.push((index == author).into());
    }
    let choice = (len > 1).then_some(author as u64);
    put_single(out, choice, 0, &event.into(), &mut Clock::default());
    let Some(killed) = killed else {
        out.extend_from_slice(&NO_RECORD);
        return Some(());
    };
    for (bytes, index) in [(&ONE_RECORD, author), (&ONE_KILL, victim)] {
        out.extend_from_slice(bytes);
        if len > 1 {
            put_varint(out, index as u64);
        }
    }
    put_varint(out, killed.counter.wrapping_sub(1));
    Some(())
}

/// Writes the start of a delta that names one replica, up to its counter in `since`.
pub(super) fn put_header(out: &mut Vec<u8>, delta: &Delta, replica: ReplicaId, known: u64) {
    put_replica(out, delta.sender);
    put_varint(out, delta.epoch.0);
    out.push(1);
    put_replica(out, replica);
    put_varint(out, known);
}

/// Reads a whole body if it has this form and is valid. The general decoder says what is wrong with any other.
pub(super) fn read(mut reader: Reader<'_>) -> Option<Delta> {
    let reader = &mut reader;
    let mut delta = Delta {
        sender: read_replica(reader).ok()?,
        epoch: Epoch(reader.varint().ok()?),
        ..Delta::default()
    };
    let mut rows = [(delta.sender, 0); FEW - 1];
    let rows = rows.get_mut(..reader.byte().ok()?.into())?;
    let author = read_rows(reader, rows).filter(|_| is_single(reader))?;
    let single = Single::read(reader, rows.len() > 1, &mut Clock::default()).ok()?;
    (single.index == author as u64).then_some(())?;
    let event = single.next_of(rows[author].0, rows[author].1)?;
    if reader.ahead() != NO_RECORD {
        let mut index_after = |bytes: [u8; 3]| {
            (reader.take(bytes.len()).ok()? == bytes).then_some(())?;
            let index = if rows.len() > 1 {
                reader.byte().ok()?
            } else {
                0
            };
            Some(usize::from(index))
        };
        (index_after(ONE_RECORD)? == author).then_some(())?;
        let &(victim, known) = rows.get(index_after(ONE_KILL)?)?;
        let below = reader.varint().ok().filter(|below| *below < known)?;
        reader.ahead().is_empty().then_some(())?;
        delta.records = vec![Record {
            dot: event.dot,
            path: event.path.clone(),
            kills: Dot::new(victim, below + 1).into(),
            at: event.at,
        }];
    }
    delta.since = VersionVector::of_sorted(rows);
    rows[author].1 = event.dot.counter;
    delta.upto = VersionVector::of_sorted(rows);
    delta.live = vec![event];
    Some(delta)
}

/// Reads the replicas and their counters in `since`. Returns the index of the only one that advances, by one event.
fn read_rows(reader: &mut Reader<'_>, rows: &mut [(ReplicaId, u64)]) -> Option<usize> {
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
    use super::super::{Interval, put_interval};
    use super::*;
    use crate::{Micros, NodeId, Random};
    use crate::{Path, Store, Write};

    #[test]
    fn it_writes_and_reads_what_the_columns_do() {
        let mut random = Random::new(1);
        let mut store = Store::new(ReplicaId::fresh(NodeId(700), [9; 8]));
        for round in 1..300 * (FEW - 1) {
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
            put_interval(&mut general, &Interval::of(&delta));
            assert_eq!(quick, general);
            assert_eq!(read(Reader::new(&quick)).as_ref(), Some(&delta));

            let byte = random.index(quick.len());
            quick[byte] ^= 1 << random.below(8);
            if let Some(damaged) = read(Reader::new(&quick)) {
                assert_eq!(damaged.validate_shape(), Ok(()));
                assert_eq!(
                    Delta::read(&mut Reader::new(&quick)).map(|read| read.0),
                    Ok(damaged)
                );
            }
        }
    }
}
