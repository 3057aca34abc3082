//! The column encoding of tombstones, sorted by dot.
//!
//! A tombstone has the dot, path and time of the event that left it, and the dots that the event removed. The
//! format is optimized for tombstones that remove exactly one dot, as nearly all do.
//!
//! The same few elements tend to be added and removed repeatedly, so each path is written once and referred to by
//! index. A path that already occurs among the message's live events is not written again.

use alloc::vec;
use alloc::vec::Vec;

use super::columns::{
    Column, put_choices, put_column, put_padded, read_choices, read_column, read_padded,
};
use super::live::LiveEvents;
use super::paths::{DecodedPaths, PathsEncoder};
use super::replicas::{DecodedTable, ReplicaTable};
use super::times::{TimeBase, TimesDecoder, TimesEncoder};
use crate::codec::{DecodeError, Reader, put_varint};
use crate::collections::integers::narrow;
use crate::event::live_list::LiveList;
use crate::path::order::order_of;
use crate::{Dot, Path, PathRef, Removes, Store, Tombstone, VersionVector};

/// The earlier parts of a message, which the encoding of the tombstones refers to.
pub(super) struct Preceding<'a> {
    /// The live events, whose paths the tombstones reuse.
    pub(super) live: &'a LiveEvents<'a>,
    /// A version vector below the dots of all tombstones. Their counters are written relative to it.
    pub(super) since: &'a VersionVector,
}

/// The tombstones to write, sorted by dot.
#[derive(Clone, Copy)]
pub(super) struct Journal<'a> {
    pub(super) tombstones: &'a [&'a Tombstone],
    /// The store that they are borrowed from, which decides how much of each path is revealed. `None` for copies.
    pub(super) store: Option<&'a Store>,
}

/// Writes tombstones.
pub(super) fn put_tombstones(
    out: &mut Vec<u8>,
    table: &ReplicaTable,
    preceding: &Preceding<'_>,
    time_base: &mut TimeBase,
    journal: Journal<'_>,
) {
    let tombstones = journal.tombstones;
    put_varint(out, tombstones.len() as u64);
    put_padded(out, tombstones.len(), |out| {
        if !tombstones.is_empty() {
            put_tombstone_paths(out, &preceding.live.paths(), journal);
            put_sorted_dots(out, table, preceding.since, tombstones);
            let times = tombstones
                .iter()
                .map(|tombstone| (tombstone.dot.replica, tombstone.at));
            TimesEncoder::of(times).put(out, time_base);
            put_removed_dots(out, table, tombstones);
        }
    });
}

/// Reads what [`put_tombstones`] wrote.
pub(super) fn read_tombstones(
    reader: &mut Reader<'_>,
    table: &mut DecodedTable,
    live: &LiveList<'_>,
    since: &VersionVector,
    time_base: &mut TimeBase,
) -> Result<Vec<Tombstone>, DecodeError> {
    let len = reader.count(1)?;
    read_padded(reader, len, |reader| {
        if len == 0 {
            return Ok(Vec::new());
        }
        let paths = read_tombstone_paths(reader, &live.paths(), len)?;
        let dots = read_sorted_dots(reader, table, since, len)?;
        let mut times = TimesDecoder::read(reader, time_base, len)?;
        let removes = read_removed_dots(reader, table, len)?;
        let rows = dots.into_iter().zip(paths).zip(removes);
        let tombstones = rows.map(|((dot, path), removes)| Tombstone {
            dot,
            path,
            removes,
            at: times.next_of(dot.replica),
        });
        Ok(tombstones.collect())
    })
}

/// Writes the tombstones' paths in two parts:
///
/// 1. The *new paths*, which are those that `live` lacks.
/// 2. For each tombstone, an index into the concatenation of `live` and the new paths.
fn put_tombstone_paths(out: &mut Vec<u8>, live: &[&[u8]], journal: Journal<'_>) {
    let Journal { tombstones, store } = journal;
    let paths: Vec<&[u8]> = tombstones
        .iter()
        .map(|tombstone| match store {
            Some(store) => store.revealed_path(tombstone).as_bytes(),
            None => tombstone.path.as_bytes(),
        })
        .collect();
    let mut new_paths: Vec<&[u8]> = Vec::new();
    let mut choices = vec![0; tombstones.len()];
    let mut rest = live.iter().enumerate().peekable();
    for position in order_of(&paths) {
        let path = paths[position];
        while rest.next_if(|(_, live)| **live < path).is_some() {}
        choices[position] = match rest.peek() {
            Some(&(index, &live)) if live == path => index as u64,
            _ => {
                if new_paths.last() != Some(&path) {
                    new_paths.push(path);
                }
                (live.len() + new_paths.len() - 1) as u64
            }
        };
    }
    let mut paths = PathsEncoder::new();
    for path in &new_paths {
        paths.push(path);
    }
    put_varint(out, new_paths.len() as u64);
    paths.put(out);
    put_choices(out, live.len() + new_paths.len(), choices);
}

fn read_tombstone_paths(
    reader: &mut Reader<'_>,
    live: &[&[u8]],
    len: usize,
) -> Result<Vec<Path>, DecodeError> {
    let offset = reader.offset();
    let count = reader.count(1)?;
    let new_paths = DecodedPaths::read(reader, count)?;
    let new_paths: Vec<&[u8]> = new_paths.iter().collect();
    let is_repeated = new_paths.array_windows().any(|[one, next]| one == next);
    if is_repeated || have_common_path(&new_paths, live) {
        return Err(Reader::bad_value(offset, "a list of new paths"));
    }
    // Tombstones at the same path share one `Path`. It is created on first use, because most live paths have no
    // tombstone.
    let mut shared_paths: Vec<Option<Path>> = vec![None; live.len() + new_paths.len()];
    let choice = |index: u64| {
        let index = usize::try_from(index).ok()?;
        let path = shared_paths.get_mut(index)?;
        let bytes = || match index.checked_sub(live.len()) {
            None => live[index],
            Some(other) => new_paths[other],
        };
        let path = path.get_or_insert_with(|| PathRef::trusted(bytes()).to_path());
        Some(path.clone())
    };
    let choices = read_choices(reader, live.len() + new_paths.len(), len)?;
    let paths: Option<Vec<Path>> = choices.map(choice).collect();
    let paths = paths.ok_or(Reader::bad_value(offset, "a path index"))?;
    if shared_paths[live.len()..].iter().all(Option::is_some) {
        Ok(paths)
    } else {
        Err(Reader::bad_value(offset, "a list of used paths"))
    }
}

/// Returns whether two sorted lists have a path in common.
fn have_common_path(paths: &[&[u8]], new_paths: &[&[u8]]) -> bool {
    let mut new_paths = new_paths.iter().peekable();
    paths.iter().any(|path| {
        while new_paths.next_if(|other| *other < path).is_some() {}
        new_paths.peek().is_some_and(|other| *other == path)
    })
}

/// Writes the tombstones' own dots as two columns, both relative to the previous tombstone: the increase in replica
/// index, and the number of skipped counters. A replica's first counter is relative to `since`.
fn put_sorted_dots(
    out: &mut Vec<u8>,
    table: &ReplicaTable,
    since: &VersionVector,
    tombstones: &[&Tombstone],
) {
    let mut previous_index = 0;
    let index_steps = tombstones.iter().map(|tombstone| {
        let index = table.index(tombstone.dot.replica);
        let step = index.wrapping_sub(previous_index);
        previous_index = index;
        step
    });
    put_choices(out, table.main_len(), index_steps);
    let mut previous: Option<Dot> = None;
    let gaps = tombstones.iter().map(|tombstone| {
        let dot = tombstone.dot;
        let before = previous.filter(|previous| previous.replica == dot.replica);
        let before = before.map_or(since.get(dot.replica), |previous| previous.counter);
        previous = Some(dot);
        dot.counter.wrapping_sub(before).wrapping_sub(1)
    });
    put_column(out, gaps);
}

fn read_sorted_dots(
    reader: &mut Reader<'_>,
    table: &mut DecodedTable,
    since: &VersionVector,
    len: usize,
) -> Result<Vec<Dot>, DecodeError> {
    let offset = reader.offset();
    let index_steps = read_choices(reader, table.main_len(), len)?;
    let gaps = read_column(reader, len)?;
    let mut dots: Vec<Dot> = Vec::with_capacity(len);
    let mut index = 0_u64;
    for (step, gap) in index_steps.zip(gaps) {
        index = index.saturating_add(step);
        if index >= table.main_len() as u64 {
            return Err(Reader::bad_value(offset, "a replica index"));
        }
        let replica = table.get(index, offset)?;
        let before = dots.last().filter(|last| last.replica == replica);
        let before = before.map_or(since.get(replica), |last| last.counter);
        let counter = before.checked_add(gap).and_then(|last| last.checked_add(1));
        let counter = counter.ok_or(Reader::bad_value(offset, "a 64-bit counter"))?;
        dots.push(Dot { replica, counter });
    }
    Ok(dots)
}

/// Writes the dots that the tombstones remove, in three parts:
///
/// 1. The *surplus*: the number of removed dots minus the number of tombstones.
/// 2. For each tombstone, its number of removed dots minus one. This column is omitted if the surplus is zero.
/// 3. The removed dots, as a column of replica indices and a column of counters minus one.
fn put_removed_dots(out: &mut Vec<u8>, table: &ReplicaTable, tombstones: &[&Tombstone]) {
    let count_minus_one = |tombstone: &&Tombstone| (tombstone.removes.len() as u64).wrapping_sub(1);
    let surplus = tombstones
        .iter()
        .map(count_minus_one)
        .fold(0_u64, u64::wrapping_add);
    put_varint(out, surplus);
    if surplus > 0 {
        put_column(out, tombstones.iter().map(count_minus_one));
    }
    let removed = || {
        tombstones
            .iter()
            .flat_map(|tombstone| tombstone.removes.iter())
    };
    put_padded(out, removed().count(), |out| {
        let indices = removed().map(|dot| table.index(dot.replica));
        put_choices(out, table.len(), indices);
        put_column(out, removed().map(|dot| dot.counter.wrapping_sub(1)));
    });
}

fn read_removed_dots(
    reader: &mut Reader<'_>,
    table: &mut DecodedTable,
    tombstones: usize,
) -> Result<Vec<Removes>, DecodeError> {
    let surplus = reader.count(1)?;
    let offset = reader.offset();
    let counts = match surplus {
        0 => Column::zeros(tombstones),
        _ => read_column(reader, tombstones)?,
    };
    let sum = counts.clone().try_fold(0, u64::checked_add);
    if sum != Some(surplus as u64) {
        return Err(Reader::bad_value(offset, "the declared number of dots"));
    }
    let len = tombstones + surplus;
    let dots = read_padded(reader, len, |reader| {
        let indices = read_choices(reader, table.len(), len)?;
        let counters = read_column(reader, len)?;
        let dots = indices.zip(counters).map(|(index, counter_minus_one)| {
            let replica = table.get(index, offset)?;
            let counter = counter_minus_one.checked_add(1);
            let counter = counter.ok_or(Reader::bad_value(offset, "a 64-bit counter"))?;
            Ok(Dot { replica, counter })
        });
        dots.collect::<Result<Vec<_>, DecodeError>>()
    })?;
    let mut dots = dots.into_iter();
    let removes = counts.map(|count_minus_one| {
        let first = dots
            .next()
            .expect("the counts add up to the number of dots read");
        match narrow::<_, usize>(count_minus_one) {
            0 => Removes::from(first),
            more => Removes::from(
                [first]
                    .into_iter()
                    .chain(dots.by_ref().take(more))
                    .collect::<Vec<_>>(),
            ),
        }
    });
    Ok(removes.collect())
}
