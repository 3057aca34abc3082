//! The most common delta: the next event of one replica, which replaces at most one event of the same replica.
//!
//! Its bytes are those that the columns would have. Setting the columns up takes several times as long as writing
//! one event.

use alloc::vec;
use alloc::vec::Vec;

use super::replicas::{put_replica, read_replica};
use super::single::{Single, is_single, put_single};
use super::times::Clock;
use crate::codec::{Reader, put_varint};
use crate::{Delta, Dot, Epoch, Record, ReplicaId};

/// Follows the event: no further replicas, and no records.
pub(super) const NO_RECORD: [u8; 2] = [0, 0];
/// No further replicas; one record, with the path, the dot and the time of the event, which kills one event.
const ONE_RECORD: [u8; 6] = [0, 1, 0, 0, 0, 0];

/// Writes a delta if it has this form.
pub(super) fn put(out: &mut Vec<u8>, delta: &Delta) -> Option<()> {
    let [event] = &delta.live[..] else {
        return None;
    };
    let Dot { replica, counter } = event.dot;
    let known = counter.checked_sub(1)?;
    let is_next = delta.upto.len() == 1
        && delta.upto.get(replica) == counter
        && delta.since.len() == usize::from(known > 0)
        && delta.since.get(replica) == known;
    let killed = match &delta.records[..] {
        [] if is_next => None,
        [record]
            if is_next
                && (record.dot, record.at) == (event.dot, event.at)
                && record.path == event.path =>
        {
            match record.kills[..] {
                [killed] if killed.replica == replica => Some(killed.counter),
                _ => return None,
            }
        }
        _ => return None,
    };
    put_header(out, delta, replica, known);
    out.push(1);
    put_single(out, None, 0, &event.into(), &mut Clock::default());
    match killed {
        None => out.extend_from_slice(&NO_RECORD),
        Some(counter) => {
            out.extend_from_slice(&ONE_RECORD);
            put_varint(out, counter.wrapping_sub(1));
        }
    }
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
    let sender = read_replica(&mut reader).ok()?;
    let epoch = Epoch(reader.varint().ok()?);
    (reader.byte() == Ok(1)).then_some(())?;
    let replica = read_replica(&mut reader).ok()?;
    let known = reader.varint().ok()?;
    (reader.byte() == Ok(1) && is_single(&reader)).then_some(())?;
    let single = Single::read(&mut reader, false, &mut Clock::default());
    let event = single.ok()?.next_of(replica, known)?;
    let mut records = Vec::new();
    if reader.ahead() != NO_RECORD {
        (reader.take(ONE_RECORD.len()).ok()? == ONE_RECORD).then_some(())?;
        let below = reader.varint().ok().filter(|below| *below < known)?;
        reader.finish().ok()?;
        records = vec![Record {
            dot: event.dot,
            path: event.path.clone(),
            kills: Dot::new(replica, below + 1).into(),
            at: event.at,
        }];
    }
    let mut delta = Delta {
        sender,
        epoch,
        records,
        ..Delta::default()
    };
    delta.since.raise(replica, known);
    delta.upto.raise(replica, event.dot.counter);
    delta.live = vec![event];
    Some(delta)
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
        for _ in 0..300 {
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
