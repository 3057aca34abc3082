//! The column encoding of live events (those not removed or superseded), sorted by path and then by dot.
//!
//! Paths make up most of the data, and sorting by path lets them share long prefixes. A dot is written as a replica
//! index and a counter relative to the version vector `since`.
//!
//! Only the times are written in dot order, because they usually increase in that order. The message need not store the
//! order, because the decoder can sort the dots itself.

use alloc::vec;
use alloc::vec::Vec;
use core::mem;

use super::columns::{Column, ColumnEncoder, put_padded, read_choices, read_column, read_padded};
use super::paths::{DecodedPaths, PathsEncoder};
use super::replicas::{DecodedTable, ReplicaTable};
use super::single::put_single_event;
use super::times::{TimeBase, TimesDecoder, TimesEncoder};
use crate::Micros;
use crate::codec::{DecodeError, Reader, Sink, put_varint};
use crate::collections::integers::narrow;
use crate::event::live_list::LiveList;
use crate::path::order::order_of;
use crate::{Dot, Live, LiveEvent, PathRef, Store, VersionVector};

/// The live events to encode. The encoder visits them both in path order and in dot order.
#[derive(Clone, Debug)]
pub(super) enum LiveEvents<'a> {
    /// All live events of a store, which already keeps both orders.
    Store(&'a Store),
    /// A list of events, sorted by dot.
    List(Vec<Live<'a>>),
    /// A single event.
    One(Live<'a>),
}

/// Writes live events, with their counters relative to `since`.
pub(super) fn put_live(
    out: &mut Vec<u8>,
    table: &ReplicaTable,
    since: &VersionVector,
    time_base: &mut TimeBase,
    events: &LiveEvents<'_>,
) {
    if let LiveEvents::One(live) = events {
        let Dot { replica, counter } = live.dot;
        let index = (table.main_len() > 1).then(|| table.index(replica));
        let skipped = counter.wrapping_sub(since.get(replica)).wrapping_sub(1);
        return put_single_event(out, index, skipped, live, time_base);
    }
    let len = events.len();
    put_varint(out, len as u64);
    put_padded(out, len, |out| {
        let mut paths = PathsEncoder::new();
        let [mut indices, mut counters, mut lengths] = [const { ColumnEncoder::new() }; 3];
        let mut payloads = Vec::new();
        // Fill all columns in one pass. The events are scattered in memory, so each further pass would repeat the cache
        // misses.
        events.each_by_path(&mut |batch| {
            for run in batch.chunk_by(|one, next| one.dot.replica == next.dot.replica) {
                let replica = run[0].dot.replica;
                let (index, first) = (table.index(replica), since.get(replica).wrapping_add(1));
                for live in run {
                    paths.push(live.path.as_bytes());
                    indices.push(index);
                    counters.push(live.dot.counter.wrapping_sub(first));
                    lengths.push(live.payload.len() as u64);
                    if !live.payload.is_empty() {
                        payloads.extend_from_slice(live.payload);
                    }
                }
            }
        });
        paths.put(out);
        if table.main_len() > 1 {
            indices.put(out);
        }
        counters.put(out);
        lengths.put(out);
        out.put(&payloads);
        events.times().put(out, time_base);
    });
}

/// Reads what [`put_live`] wrote. The returned events borrow their paths from `paths`.
pub(super) fn read_live<'a, 'message: 'a>(
    reader: &mut Reader<'message>,
    paths: &'a mut DecodedPaths,
    table: &mut DecodedTable,
    since: &VersionVector,
    time_base: &mut TimeBase,
) -> Result<LiveList<'a>, DecodeError> {
    let offset = reader.offset();
    let len = reader.count(1)?;
    if u32::try_from(len.max(table.len())).is_err() {
        return Err(Reader::bad_value(offset, "a dot count below 2^32"));
    }
    read_padded(reader, len, |reader| {
        *paths = DecodedPaths::read(reader, len)?;
        let columns = DotColumns::read(reader, table, len)?;
        let mut counter_spans = vec![0; table.len()];
        let mut by_path =
            read_events_by_path(reader, &columns, since, paths, table, &mut counter_spans)?;
        let by_dot = columns.positions_by_dot(counter_spans);
        let mut times = TimesDecoder::read(reader, time_base, len)?;
        for &position in &by_dot {
            let live = &mut by_path[position as usize];
            live.at = times.next_of(live.dot.replica);
        }
        Ok(LiveList { by_path, by_dot })
    })
}

impl<'a> LiveEvents<'a> {
    /// Collects events that are sorted by dot.
    pub(super) fn of(mut live: impl Iterator<Item = Live<'a>>) -> Self {
        match (live.next(), live.next()) {
            (Some(only), None) => Self::One(only),
            (first, second) => Self::List(first.into_iter().chain(second).chain(live).collect()),
        }
    }

    /// Takes all live events of a store. A document's collaborative text is not stored as plain events, so for a store
    /// with text, all events are first copied into `copies`.
    pub(super) fn of_store(store: &'a Store, copies: &'a mut Vec<LiveEvent>) -> Self {
        if store.texts.is_empty() {
            return Self::Store(store);
        }
        *copies = store.live_events();
        Self::List(copies.iter().map(Live::from).collect())
    }

    fn len(&self) -> usize {
        match self {
            Self::Store(store) => store.live_len(),
            Self::List(live) => live.len(),
            Self::One(_) => 1,
        }
    }

    /// Passes the events to `visit` in batches, sorted by path and then by dot.
    fn each_by_path(&self, visit: &mut dyn FnMut(&[Live<'a>])) {
        match self {
            Self::Store(store) => store.each(visit),
            Self::One(live) => visit(&[*live]),
            Self::List(live) if live.is_sorted_by_key(|live| live.path) => visit(live),
            Self::List(live) => {
                let paths: Vec<&[u8]> = live.iter().map(|live| live.path.as_bytes()).collect();
                let mut batch = Vec::new();
                for positions in order_of(&paths).chunks(256) {
                    batch.clear();
                    batch.extend(positions.iter().map(|&position| live[position]));
                    visit(&batch);
                }
            }
        }
    }

    /// Returns the distinct paths in ascending order.
    pub(super) fn paths(&self) -> Vec<&'a [u8]> {
        let mut paths = Vec::with_capacity(self.len());
        self.each_by_path(&mut |batch| paths.extend(batch.iter().map(|live| live.path.as_bytes())));
        paths.dedup();
        paths
    }

    fn times(&self) -> TimesEncoder {
        match self {
            Self::Store(store) => TimesEncoder::of(store.live_times()),
            Self::List(live) => {
                TimesEncoder::of(live.iter().map(|live| (live.dot.replica, live.at)))
            }
            Self::One(live) => TimesEncoder::of([(live.dot.replica, live.at)].into_iter()),
        }
    }

    /// Adds the authors of the events to a replica table.
    pub(super) fn add_authors_to(&self, table: &mut ReplicaTable) {
        match self {
            Self::Store(store) => table.add(store.live_replicas()),
            Self::List(live) => table.add(live.iter().map(|live| live.dot.replica)),
            Self::One(live) => table.add([live.dot.replica]),
        }
    }
}

/// The decoded columns that hold the dots of the live events, in path order.
struct DotColumns<'a> {
    /// The byte offset of the columns, for errors.
    offset: usize,
    /// Indices into the table of replicas.
    indices: Column<'a>,
    /// For each dot, the number of counters between its replica's entry in `since` and the dot. For example, if `since`
    /// has 5 and the dot has 8, the value is 2.
    skipped: Column<'a>,
    len: usize,
}

impl<'a> DotColumns<'a> {
    fn read(
        reader: &mut Reader<'a>,
        table: &DecodedTable,
        len: usize,
    ) -> Result<Self, DecodeError> {
        Ok(Self {
            offset: reader.offset(),
            indices: read_choices(reader, table.len(), len)?,
            skipped: read_column(reader, len)?,
            len,
        })
    }

    /// Iterates, in path order, over each dot's replica index and number of skipped counters.
    fn iter(&self) -> impl Iterator<Item = (usize, u64)> + use<'a> {
        let indices = self.indices.clone();
        let indices = indices.map(|index| usize::try_from(index).unwrap_or(usize::MAX));
        indices.zip(self.skipped.clone())
    }

    /// Returns the events' positions in path order, rearranged into dot order.
    ///
    /// `counter_spans` holds, for each replica, its highest counter minus its entry in `since`. It must come from
    /// [`read_events_by_path`], which validates the replica indices.
    fn positions_by_dot(&self, counter_spans: Vec<u64>) -> Vec<u32> {
        if self.len == 1 {
            return vec![0];
        }
        // Counters are usually dense. Give every possible dot a slot in one array, with one range of slots per replica.
        // Putting each position into its slot then orders the dots without a sort.
        let mut range_ends = counter_spans;
        let mut counters = 0;
        for end in &mut range_ends {
            counters = end.saturating_add(counters);
            *end = counters;
        }
        if counters > 4 * self.len as u64 {
            return self.positions_by_sorting();
        }
        let to_index = |counter: u64| narrow::<_, usize>(counter);
        let mut slots = vec![u32::MAX; to_index(counters)];
        for (position, (index, skipped)) in (0..).zip(self.iter()) {
            let begin = index.checked_sub(1).map_or(0, |before| range_ends[before]);
            let taken = mem::replace(&mut slots[to_index(begin + skipped)], position);
            if taken != u32::MAX {
                return self.positions_by_sorting();
            }
        }
        slots.retain(|&position| position != u32::MAX);
        slots
    }

    /// The fallback of [`positions_by_dot`](Self::positions_by_dot) for sparse or duplicate dots. It sorts one integer
    /// key per dot.
    fn positions_by_sorting(&self) -> Vec<u32> {
        let key = |(position, (index, skipped)): (u32, (usize, u64))| {
            (index as u128) << 96 | u128::from(skipped) << 32 | u128::from(position)
        };
        let mut keys: Vec<u128> = (0..).zip(self.iter()).map(key).collect();
        keys.sort_unstable();
        let position_of = |key| narrow::<_, u32>(key & u128::from(u32::MAX));
        keys.into_iter().map(position_of).collect()
    }
}

/// Reads the live events in path order, without their times. For each replica in the table, sets `counter_spans` to the
/// replica's highest counter minus its entry in `since`.
fn read_events_by_path<'a, 'message: 'a>(
    reader: &mut Reader<'message>,
    columns: &DotColumns<'_>,
    since: &VersionVector,
    paths: &'a DecodedPaths,
    table: &mut DecodedTable,
    counter_spans: &mut [u64],
) -> Result<Vec<Live<'a>>, DecodeError> {
    let lengths = read_column(reader, columns.len)?;
    let mut events: Vec<Live<'a>> = Vec::with_capacity(columns.len);
    let mut last_since = 0;
    for ((path, (index, skipped)), len) in paths.iter().zip(columns.iter()).zip(lengths) {
        let replica = table.get(index as u64, columns.offset)?;
        counter_spans[index] = skipped.saturating_add(1).max(counter_spans[index]);
        let counter = skipped.checked_add(1);
        // Consecutive events often have the same replica, so reuse the last lookup in `since`.
        let since = match events.last() {
            Some(last) if last.dot.replica == replica => last_since,
            _ => since.get(replica),
        };
        last_since = since;
        let counter = counter.and_then(|distance| since.checked_add(distance));
        let counter = counter.ok_or(Reader::bad_value(columns.offset, "a 64-bit counter"))?;
        let dot = Dot { replica, counter };
        let path = PathRef::trusted(path);
        if let Some(last) = events.last()
            && last.dot >= dot
            && last.path == path
        {
            let expected = "a dot in ascending order";
            return Err(Reader::bad_value(reader.offset(), expected));
        }
        events.push(Live {
            dot,
            at: Micros::ZERO,
            path,
            payload: reader.take(usize::try_from(len).unwrap_or(usize::MAX))?,
        });
    }
    Ok(events)
}
