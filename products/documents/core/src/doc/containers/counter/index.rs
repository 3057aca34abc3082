//! An index of the counters with many events, so that neither adding nor reading visits their other events.
//!
//! It is derived from the store, and has every counter with more than [`FEW_EVENTS`].

use alloc::vec::Vec;

use quorate_crdt::collections::by_replica::sorted_dots;
use quorate_crdt::collections::integers::narrow;
use quorate_crdt::internal::path::ByPath;
use quorate_crdt::text::distinct;
use quorate_crdt::{Dot, Live, Path, PathRef, Store};

use super::label::{Label, is_row};
use super::sums::{UNNAMED, amount_of, each_row, is_in_counter, rows, total};
use crate::doc::Doc;
use crate::doc::notes::Note;
use crate::doc::paths::layout::{ROW, parent};

/// Reading this many events costs about as much as using the index.
const FEW_EVENTS: usize = 8;
/// The group of the events that belong to no sum.
pub(in crate::doc) const MARKERS: u64 = 1 << 61;

#[derive(Clone, Debug, Default)]
pub(in crate::doc) struct CounterIndex {
    /// By the path of a counter, and by the [key](key_of) of each group of its events.
    tallies: ByPath<Tally>,
    /// The keys of the groups that have changed since the last [`update`](Self::update).
    outdated: Vec<Path>,
}

#[derive(Clone, Debug, Default)]
struct Tally {
    value: i128,
    /// How many groups have a value.
    counting: usize,
    /// Of a group: its events.
    dots: Vec<Dot>,
    /// Of a counter: the additions that were alone in their groups when it entered the index, sorted by group. Such a
    /// group gets its own tally only when it changes. That keeps the cost of opening a document low.
    additions: Vec<Addition>,
}

/// A group that consists of one addition, and has no tally.
#[derive(Clone, Copy, Debug)]
struct Addition {
    group: u64,
    /// `None` once the group has had its own tally.
    dot: Option<Dot>,
    amount: i64,
}

impl CounterIndex {
    /// Notes that an event was added or removed. Events outside rows are ignored.
    pub(in crate::doc) fn touch(&mut self, event: Live<'_>) {
        if !is_row(event.path) {
            return;
        }
        let counter = parent(event.path, 2);
        if self.tallies.at(counter).is_some() {
            self.promote(counter, group_of(event));
            let key = key_of(&counter.to_path(), group_of(event));
            let group = self.tallies.get_or_insert_shared(&key);
            group.dots.push(event.dot);
            self.outdated.push(key);
        } else if self.outdated.last().map(|key| key.as_ref().above(1)) != Some(counter) {
            // Any key makes `update` look at the size of the counter.
            self.outdated.push(key_of(&counter.to_path(), MARKERS));
        }
    }

    /// Brings the index up to date with the events that were [touched](Self::touch).
    pub(in crate::doc) fn update(&mut self, store: &Store) {
        while !self.outdated.is_empty() {
            let keys = distinct(core::mem::take(&mut self.outdated));
            for keys in keys.chunk_by(|one, next| one.as_ref().above(1) == next.as_ref().above(1)) {
                let counter = keys[0].as_ref().above(1).to_path();
                if self.has(&counter) {
                    for key in keys {
                        self.recount(store, &counter, key);
                    }
                    if each_row(store, &counter).next().is_none() {
                        self.tallies.remove(counter.as_ref());
                    }
                } else if each_row(store, &counter).nth(FEW_EVENTS).is_some() {
                    self.insert(&counter, &rows(store, &counter));
                }
            }
        }
    }

    /// Adds a counter with these events to the index.
    fn insert(&mut self, counter: &Path, rows: &[Live<'_>]) {
        // A rank is a row's group followed by its index, so sorting the ranks puts the rows of each group together.
        let mut ranks = Vec::with_capacity(rows.len());
        for (index, &row) in rows.iter().enumerate() {
            ranks.push(u128::from(group_of(row)) << 64 | index as u128);
        }
        ranks.sort_unstable();
        let row_of = |rank: u128| rows[narrow::<_, usize>(rank & u128::from(u64::MAX))];
        let mut whole = Tally::default();
        let mut others = Vec::new();
        for same in ranks.chunk_by(|one, next| one >> 64 == next >> 64) {
            let row = row_of(same[0]);
            if let ([_], Label::Addition(group)) = (same, Label::from_time(row.at)) {
                let dot = Some(row.dot);
                let amount = amount_of(row);
                whole.additions.push(Addition { group, dot, amount });
                whole.value += i128::from(amount);
                whole.counting += 1;
            } else {
                others.extend_from_slice(same);
            }
        }
        *self.tallies.get_or_insert(counter.as_ref()) = whole;
        for rank in others {
            self.touch(row_of(rank));
        }
    }

    /// Gives a group its own tally, if it is among the `additions` of a counter in the index.
    fn promote(&mut self, counter: PathRef<'_>, group: u64) {
        let whole = self.tallies.get_or_insert(counter);
        if let Some(index) = whole.position(group)
            && let Some(dot) = whole.additions[index].dot.take()
        {
            let value = whole.additions[index].amount.into();
            let key = key_of(&counter.to_path(), group);
            let tally = self.tallies.get_or_insert_shared(&key);
            tally.value = value;
            tally.counting = 1;
            tally.dots.push(dot);
        }
    }

    pub(in crate::doc) fn has(&self, counter: &Path) -> bool {
        self.tallies.get(counter).is_some()
    }

    /// Compares the index with the events in the store.
    pub(in crate::doc) fn check_invariants(&self, store: &Store) {
        assert!(self.outdated.is_empty(), "a counter was not counted again");
        let root = Path::root();
        for event in store.iter().filter(|event| is_row(event.path)) {
            let counter = parent(event.path, 2).to_path();
            let is_small = || each_row(store, &counter).nth(FEW_EVENTS).is_none();
            assert!(self.has(&counter) || is_small(), "{counter} is not indexed");
        }
        let mut rebuilt = Self::default();
        for (path, tally) in self.tallies.under(&root) {
            if tally.dots.is_empty() {
                let rows = rows(store, path);
                assert_eq!(tally.total(), total(path, &rows), "{path} is outdated");
                rebuilt.tallies.get_or_insert(path.as_ref());
                for row in rows {
                    rebuilt.touch(row);
                }
            }
        }
        rebuilt.update(store);
        // The rebuilt index has a tally for every group.
        let mut kept = self.clone();
        for (counter, tally) in self.tallies.under(&root) {
            for addition in &tally.additions {
                kept.promote(counter.as_ref(), addition.group);
            }
        }
        let [kept, rebuilt] = [&kept, &rebuilt].map(|index| {
            let tallies = index.tallies.under(&root);
            tallies.map(|(path, tally)| (path, tally.value, tally.counting, &tally.dots))
        });
        assert!(kept.eq(rebuilt), "the index of counters is outdated");
    }

    fn recount(&mut self, store: &Store, counter: &Path, key: &Path) {
        let group = self.tallies.get_or_insert(key.as_ref());
        let old = core::mem::take(group);
        // Nearly every group is a single addition, so spare capacity would be most of the index.
        group.dots.reserve_exact(old.dots.len());
        let mut events = Vec::new();
        for dot in sorted_dots(old.dots) {
            if let Some(event) = store.get(dot).filter(|_| group.dots.last() != Some(&dot)) {
                group.dots.push(dot);
                events.push(event);
            }
        }
        let total = total(counter, &events);
        let (value, counting) = (total.unwrap_or(0), usize::from(total.is_some()));
        (group.value, group.counting) = (value, counting);
        if events.is_empty() {
            self.tallies.remove(key.as_ref());
        }
        let whole = self.tallies.get_or_insert(counter.as_ref());
        whole.value += value - old.value;
        whole.counting = whole.counting + counting - old.counting;
    }
}

impl Tally {
    /// Returns where a group is among the `additions`.
    fn position(&self, group: u64) -> Option<usize> {
        let additions = &self.additions;
        additions.binary_search_by_key(&group, |it| it.group).ok()
    }

    fn total(&self) -> Option<i128> {
        (self.counting > 0).then_some(self.value)
    }
}

impl Doc {
    /// The value of a counter, or `None` if all its sums are cleared.
    pub(in crate::doc) fn total(&self, counter: &Path) -> Option<i128> {
        debug_assert!(self.counters.outdated.is_empty());
        match self.counters.tallies.get(counter) {
            Some(tally) => tally.total(),
            None => total(counter, &rows(&self.store, counter)),
        }
    }

    /// The value of a counter without the effect of these notes, which are [net](crate::doc::notes::net).
    pub(in crate::doc) fn total_before(&self, counter: &Path, notes: &[&Note]) -> i128 {
        let (mut groups, mut added, mut before) = (Vec::new(), Vec::new(), Vec::new());
        for note in notes {
            let event = Live::from(&note.event);
            if is_in_counter(event, counter) {
                groups.push(u128::from(group_of(event)));
                if note.is_added {
                    added.push(event.dot);
                } else {
                    before.push(event);
                }
            }
        }
        let mut after = Vec::new();
        let mut unchanged = 0;
        if let Some(whole) = self.counters.tallies.get(counter) {
            groups.sort_unstable();
            for same in groups.chunk_by(u128::eq) {
                after.append(&mut self.read_group(counter, narrow(same[0])));
            }
            unchanged = whole.value - total(counter, &after).unwrap_or(0);
        } else {
            after = rows(&self.store, counter);
        }
        let added = sorted_dots(added);
        for event in after {
            if added.binary_search(&event.dot).is_err() {
                before.push(event);
            }
        }
        unchanged + total(counter, &before).unwrap_or(0)
    }

    /// The live events from a path on, with only the first one of each counter that is in the index.
    pub(in crate::doc) fn outline_from<'a>(
        &'a self,
        path: &Path,
    ) -> impl Iterator<Item = Live<'a>> + use<'a> {
        let (mut events, tallies) = (self.store.live_from(path), &self.counters.tallies);
        core::iter::from_fn(move || {
            let event = events.next()?;
            if !tallies.is_empty() && is_row(event.path) {
                let counter = parent(event.path, 2);
                if tallies.at(counter).is_some() {
                    events = self.store.live_from(&counter.child(&[ROW + 1]));
                }
            }
            Some(event)
        })
    }

    /// The events of a counter with one name, or its [`MARKERS`].
    pub(in crate::doc) fn group(&self, counter: &Path, group: u64) -> Vec<Live<'_>> {
        if self.counters.has(counter) {
            return self.read_group(counter, group);
        }
        let mut events = rows(&self.store, counter);
        events.retain(|&event| group_of(event) == group);
        events
    }

    fn read_group(&self, counter: &Path, group: u64) -> Vec<Live<'_>> {
        let mut events = Vec::new();
        let tallies = &self.counters.tallies;
        let whole = tallies.get(counter);
        if let Some(dot) = whole.and_then(|whole| whole.additions[whole.position(group)?].dot) {
            events.extend(self.store.get(dot));
        } else if let Some(group) = tallies.get(&key_of(counter, group)) {
            for &dot in &group.dots {
                if let Some(event) = self.store.get(dot) {
                    events.push(event);
                }
            }
        }
        events
    }
}

/// The value of a counter is the total of the values of its groups.
fn group_of(event: Live<'_>) -> u64 {
    match Label::from_time(event.at).name() {
        // These simply add up, so any division will do that keeps the groups small.
        Some(UNNAMED) => 1 << 63 | (event.dot.replica.node.0 ^ event.dot.replica.incarnation),
        Some(name) => name,
        None => MARKERS,
    }
}

/// It has an odd number of segments, so it is the path of no counter.
fn key_of(counter: &Path, group: u64) -> Path {
    // A map can share the counter's path. Without the prefix, the keys of a counter in that map would sort among these,
    // and `update` would drop the counter before it has seen all of its groups.
    let mut segment = [ROW; 9];
    segment[1..].copy_from_slice(&group.to_be_bytes());
    counter.child(&segment)
}
