//! A fast path for encoding the delta of a small transaction that leaves no tombstones, such as the insertion of a map
//! into a document.
//!
//! The bytes are the same as from the general column encoder, which writes such short columns as plain varints. Setting
//! up that encoder takes longer than writing the events.

use alloc::vec::Vec;

use super::columns::{MIN_PACKED_LEN, zigzag};
use super::one_event::{EMPTY_TOMBSTONE_SECTION, put_header};
use crate::Delta;
use crate::codec::put_varint;
use crate::path::END;
use crate::path::order::{common_prefix, order_of};

/// The longest path that the fast path accepts, in bytes. The general encoder limits how many prefix bytes paths may
/// share (see [`paths`](super::paths)). A few paths of this length cannot reach that limit, so this module can ignore
/// it.
const MAX_PATH_LEN: usize = 1_024;

/// Writes a delta that has only a few events, all from one replica and at different paths. For any other delta, returns
/// `None` and writes nothing.
pub(super) fn put(out: &mut Vec<u8>, delta: &Delta) -> Option<()> {
    let (events, len) = (&delta.live[..], delta.live.len());
    let replica = events.first()?.dot.replica;
    let (since_counter, upto_counter) = (delta.since.get(replica), delta.upto.get(replica));
    // Require few events, no tombstones, and version vectors that list no other replica.
    let is_small = len < MIN_PACKED_LEN
        && delta.tombstones.is_empty()
        && (delta.upto.len(), delta.since.len()) == (1, usize::from(since_counter > 0))
        && since_counter < upto_counter;
    is_small.then_some(())?;
    let mut paths = [&[][..]; MIN_PACKED_LEN];
    for (path, event) in paths.iter_mut().zip(events) {
        *path = event.path.as_bytes();
        (event.dot.replica == replica && path.len() <= MAX_PATH_LEN).then_some(())?;
    }
    // Build one row per event, in path order. Each path is encoded relative to the previous one. The columns are:
    // 0. the number of bytes to drop from the previous path;
    // 1. the length of the suffix to append, plus one in the first row;
    // 2. the number of counters skipped between `since` and the event;
    // 3. the length of the payload.
    let (mut rows, mut suffixes) = ([[0; 4]; MIN_PACKED_LEN], [&[][..]; MIN_PACKED_LEN]);
    let (order, mut previous) = (order_of(&paths[..len]), &[][..]);
    for (row, &index) in order.iter().enumerate() {
        let ((path, _), event) = (
            paths[index].split_last_chunk::<{ END.len() }>()?,
            &events[index],
        );
        let shared = common_prefix(previous, path);
        (shared < path.len()).then_some(())?;
        suffixes[row] = &path[shared..];
        rows[row] = [
            (previous.len() - shared) as u64,
            (path.len() - shared + usize::from(row == 0)) as u64,
            event
                .dot
                .counter
                .wrapping_sub(since_counter)
                .wrapping_sub(1),
            event.payload.len() as u64,
        ];
        previous = path;
    }
    let put_column = |out: &mut Vec<u8>, column: usize| {
        // The first path has no predecessor, so column 0 omits the first row.
        for row in &rows[usize::from(column == 0)..len] {
            put_varint(out, row[column]);
        }
    };
    put_header(out, delta, replica, since_counter);
    put_varint(out, upto_counter - since_counter);
    put_varint(out, len as u64);
    // The general encoder pads the columns to one byte per event. These varints already take at least that much.
    put_column(out, 0);
    put_column(out, 1);
    for suffix in &suffixes[..len] {
        out.extend_from_slice(suffix);
    }
    put_column(out, 2);
    put_column(out, 3);
    for &index in &order {
        out.extend_from_slice(&events[index].payload);
    }
    let mut time = 0;
    for event in events {
        put_varint(out, zigzag(event.at.0.wrapping_sub(time)));
        time = event.at.0;
    }
    out.extend_from_slice(&EMPTY_TOMBSTONE_SECTION);
    Some(())
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::super::{DeltaView, put_delta_body};
    use super::*;
    use crate::{Micros, NodeId, Path, Random, ReplicaId, Store, Write};

    #[test]
    fn the_fast_path_agrees_with_the_column_encoder() {
        let (mut random, mut written) = (Random::new(1), 0);
        let long = "x".repeat(20_000);
        let segments = ["", "a", "a\0", "b", "a longer segment", &long[..900], &long];
        for _ in 0..2_000 {
            let mut store = Store::new(ReplicaId::fresh(NodeId(700), [9; 8]));
            let (earlier, mut before) = (random.below(3), store.context().clone());
            for count in 1..=earlier + random.below(10) {
                let depth = random.index(3) + usize::from(random.chance(950));
                let path = Path::of((0..depth).map(|_| {
                    let choices = segments.len() - usize::from(random.chance(900));
                    segments[random.index(choices)]
                }));
                let payload = vec![7; random.index(200)].into();
                let write = if random.chance(100) {
                    Write::Put
                } else {
                    Write::Append
                };
                let at = Micros(random.next_u64() >> random.below(64));
                store.record(at, &path, write(payload)).expect("a new ID");
                if count == earlier {
                    before = store.context().clone();
                }
            }
            let delta = store.delta_since(&before).expect("nothing is pruned");
            let (mut quick, mut general) = (Vec::new(), Vec::new());
            if put(&mut quick, &delta).is_some() {
                put_delta_body(&mut general, &DeltaView::of(&delta));
                written += 1;
            }
            assert_eq!(quick, general);
        }
        assert!(written > 500, "{written}");
    }
}
