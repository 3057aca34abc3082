//! The live dots themselves, found by their names.
//!
//! The events of a replica are only ever seen in the order of their counters. So its dots lie in that order, in
//! [`Page`]s, and need no index to be found. All other parts name a dot by its page and its place there, the slot.
//!
//! A dot that dies keeps its place until all of its page are dead. When the dead weigh more than the living, all are
//! [stored anew](Dots::compact).

use alloc::vec::Vec;
use core::{iter, mem};

use super::page::{PAGE_CAPACITY, Page, stored_size};
use super::run::{Key, Keys, Slot};
use crate::Micros;
use crate::collections::by_replica::{self, add_rows};
use crate::collections::integers::narrow;
use crate::version_vector::position;
use crate::{Dot, Live, PathRef, ReplicaId};

/// The pages, and a row of them per replica.
#[derive(Debug, Default)]
pub(super) struct Dots {
    pages: Vec<Page>,
    /// Sorted by replica.
    rows: Vec<Row>,
    /// The page that was written to last, and its replica: the next dot is likely to be its, too.
    last_written: Option<(ReplicaId, usize)>,
    len: usize,
    /// Bytes that the living take, and the dead.
    used: usize,
    wasted: usize,
}

/// The pages of one replica, by counter. A replica that is only [expected](Dots::reserve_rows) has none.
#[derive(Debug, Default)]
struct Row {
    replica: ReplicaId,
    pages: Vec<usize>,
}

/// What the dead of a small set may take, so that it is not stored anew all the time.
const WASTE_ALLOWANCE: usize = 4 * 1024;

impl Keys for Dots {
    #[inline]
    fn key(&self, slot: Slot) -> Key<'_> {
        Key {
            path: self.path(slot),
            dot: self.dot(slot),
        }
    }

    #[inline]
    fn path(&self, slot: Slot) -> &[u8] {
        let (page, index) = split(slot);
        self.pages[page].path(index)
    }
}

impl Dots {
    /// How many are live.
    pub(super) fn len(&self) -> usize {
        self.len
    }

    /// All dots, in order.
    pub(super) fn iter(&self) -> impl Iterator<Item = Live<'_>> + Clone + '_ {
        let all = self.rows.iter().flat_map(|row| self.walk(&row.pages, 0));
        all.map(|(page, index)| page.get(index))
    }

    /// The replicas that have live dots, in order.
    pub(super) fn replicas(&self) -> impl Iterator<Item = ReplicaId> + '_ {
        let is_live = |row: &&Row| self.walk(&row.pages, 0).next().is_some();
        self.rows.iter().filter(is_live).map(|row| row.replica)
    }

    /// The replicas and times of all dots, in order.
    pub(super) fn times(&self) -> impl Iterator<Item = (ReplicaId, Micros)> + '_ {
        self.rows.iter().flat_map(|row| {
            let live = self.walk(&row.pages, 0);
            live.map(|(page, index)| (row.replica, page.time(index)))
        })
    }

    /// The names of a replica's dots whose counters lie above `since`, in order.
    pub(super) fn dots_above(
        &self,
        replica: ReplicaId,
        since: u64,
    ) -> impl Iterator<Item = Dot> + '_ {
        let (pages, index) = self.first_above(replica, since);
        self.walk(pages, index).map(|(page, index)| page.dot(index))
    }

    /// The dots of a replica whose counters lie above `since`, in order.
    pub(super) fn above(
        &self,
        replica: ReplicaId,
        since: u64,
    ) -> impl Iterator<Item = Live<'_>> + Clone + '_ {
        let (pages, index) = self.first_above(replica, since);
        self.walk(pages, index).map(|(page, index)| page.get(index))
    }

    /// Hands out the names of the dots that are live here and not there, in order.
    pub(super) fn dots_missing_in(&self, other: &Self, mut visit: impl FnMut(Dot)) {
        for &Row { replica, .. } in &self.rows {
            let mut theirs = other.dots_above(replica, 0).map(|dot| dot.counter);
            let mut next = theirs.next();
            for dot in self.dots_above(replica, 0) {
                while next.is_some_and(|next| next < dot.counter) {
                    next = theirs.next();
                }
                if next != Some(dot.counter) {
                    visit(dot);
                }
            }
        }
    }

    /// Where a dot is, if it is live.
    pub(super) fn find(&self, dot: Dot) -> Option<Slot> {
        let (pages, index) = self.first_above(dot.replica, dot.counter.checked_sub(1)?);
        let &number = pages.first()?;
        let page = &self.pages[number];
        let is_stored = index < page.len() && page.dot(index).counter == dot.counter;
        (is_stored && page.is_live(index)).then(|| slot(number, index))
    }

    /// The name of the dot in a slot.
    #[inline]
    pub(super) fn dot(&self, slot: Slot) -> Dot {
        let (page, index) = split(slot);
        self.pages[page].dot(index)
    }

    /// The path of the dot in a slot.
    #[inline]
    pub(super) fn path_of(&self, slot: Slot) -> PathRef<'_> {
        PathRef::trusted(self.path(slot))
    }

    /// The dot in a slot.
    #[inline]
    pub(super) fn get(&self, slot: Slot) -> Live<'_> {
        let (page, index) = split(slot);
        self.pages[page].get(index)
    }

    /// Whether other dots lie at the path of the one in a slot.
    #[inline]
    pub(super) fn shares_path(&self, slot: Slot) -> bool {
        let (page, index) = split(slot);
        self.pages[page].shares_path(index)
    }

    /// Takes note whether they do.
    pub(super) fn set_shares_path(&mut self, slot: Slot, shares_path: bool) {
        let (page, index) = split(slot);
        self.pages[page].set_shares_path(index, shares_path);
    }

    pub(super) fn freeze(&mut self) {
        self.pages.iter_mut().for_each(Page::freeze);
    }

    /// Makes the rows of these replicas in one pass.
    pub(super) fn reserve_rows(&mut self, replicas: &mut dyn Iterator<Item = ReplicaId>) {
        add_rows(&mut self.rows, replicas);
    }

    /// Adds a dot. Its counter must lie above those of its replica's live dots.
    pub(super) fn insert(&mut self, live: Live<'_>) -> Slot {
        self.len += 1;
        self.used += stored_size(live);
        if let Some((replica, number)) = self.last_written
            && replica == live.dot.replica
            && let Some(index) = self.pages[number].push(&live)
        {
            return slot(number, index);
        }
        self.insert_slow(&live)
    }

    #[inline(never)]
    fn insert_slow(&mut self, live: &Live<'_>) -> Slot {
        let mut number = self.last_page(live.dot);
        loop {
            if let Some(index) = self.pages[number].push(live) {
                self.last_written = Some((live.dot.replica, number));
                return slot(number, index);
            }
            number = self.next_page(live.dot);
        }
    }

    /// Takes the dot out of a slot.
    pub(super) fn remove(&mut self, slot: Slot) {
        let (page, index) = split(slot);
        let page = &mut self.pages[page];
        let stored_size = stored_size(page.get(index));
        let freed = page.remove(index).unwrap_or(0);
        self.len -= 1;
        self.used -= stored_size;
        self.wasted = self.wasted + stored_size - freed;
    }

    /// Whether it is time to [`compact`](Self::compact), so that each death costs O(1).
    pub(super) fn is_wasteful(&self) -> bool {
        self.wasted > self.used + WASTE_ALLOWANCE
    }

    /// Stores all dots anew, without the dead. Returns what has become of the slots.
    pub(super) fn compact(&mut self) -> impl Fn(Slot) -> Slot + use<> {
        let old = mem::take(self);
        self.reserve_rows(&mut old.pages.iter().filter_map(Page::live_replica));
        let mut starts = Vec::with_capacity(old.pages.len());
        let mut moved = Vec::with_capacity(old.pages.iter().map(Page::len).sum());
        // Pages were begun in the order of their counters. Each is freed as soon as it is copied.
        for page in old.pages {
            starts.push(moved.len());
            moved.extend((0..page.len()).map(|index| {
                if !page.is_live(index) {
                    return Slot::MAX;
                }
                let slot = self.insert(page.get(index));
                if page.shares_path(index) {
                    self.set_shares_path(slot, true);
                }
                slot
            }));
        }
        move |slot| {
            let (page, index) = split(slot);
            moved[starts[page] + index]
        }
    }

    /// Replaces a page of which a third is wasted, together with the next if they fit into one.
    ///
    /// Calls `will_move` with the old and the new slot of each dot before any moves. Returns the weight of the old
    /// pages, or `None` at the end of the row.
    pub(super) fn repack(
        &mut self,
        row: usize,
        position: usize,
        mut will_move: impl FnMut(&Self, Slot, Slot),
    ) -> Option<usize> {
        let numbers = self.rows.get(row)?.pages.get(position..)?;
        let (target, page) = (*numbers.first()?, &self.pages[numbers[0]]);
        let used: usize = page
            .live_indexes()
            .map(|index| stored_size(page.get(index)))
            .sum();
        if 3 * used >= 2 * page.stored_size() {
            return Some(page.stored_size());
        }
        let joined = numbers
            .get(1)
            .and_then(|&next| Page::packed(&[page, &self.pages[next]]));
        let numbers = numbers[..=usize::from(joined.is_some())].to_vec();
        let packed = joined.or_else(|| Page::packed(&[page]))?;
        for (index, old) in self.slots_of(&numbers).enumerate() {
            will_move(self, old, slot(target, index));
        }
        let before: usize = numbers
            .iter()
            .map(|&number| self.pages[number].stored_size())
            .sum();
        self.wasted -= before - packed.stored_size();
        // The first number is kept, because `compact` relies on the order of the pages.
        self.pages[target] = packed;
        if let [_, next] = numbers[..] {
            self.pages[next] = Page::new(Dot::new(self.rows[row].replica, 0));
            self.rows[row].pages.remove(position + 1);
            self.last_written = None;
        }
        // Only `compact` frees an empty page, so that counts as waste.
        self.wasted += size_of::<Page>()
            * numbers
                .iter()
                .filter(|&&number| self.pages[number].len() == 0)
                .count();
        Some(before)
    }

    /// The slots of all live dots, in order.
    pub(super) fn slots(&self) -> impl Iterator<Item = Slot> {
        self.rows.iter().flat_map(|row| self.slots_of(&row.pages))
    }

    fn slots_of(&self, pages: &[usize]) -> impl Iterator<Item = Slot> {
        pages.iter().flat_map(|&number| {
            self.pages[number]
                .live_indexes()
                .map(move |index| slot(number, index))
        })
    }

    pub(super) fn rows(&self) -> usize {
        self.rows.len()
    }

    pub(super) fn used(&self) -> usize {
        self.used
    }

    pub(super) fn wasted(&self) -> usize {
        self.wasted
    }

    /// The pages of a replica from the one that the counter after `since` belongs into, and the first place in that
    /// whose counter lies above `since`.
    fn first_above(&self, replica: ReplicaId, since: u64) -> (&[usize], usize) {
        let Ok(row) = self.row(replica) else {
            return (&[], 0);
        };
        let pages = &self.rows[row].pages[..];
        let starts_at_or_before =
            |&page: &usize| self.pages[page].first_counter() <= since.saturating_add(1);
        // Most questions are for the newest.
        let earlier_pages = if pages.last().is_some_and(starts_at_or_before) {
            pages.len()
        } else {
            pages.partition_point(starts_at_or_before)
        };
        let pages = &pages[earlier_pages.saturating_sub(1)..];
        let first = pages.first().map(|&page| &self.pages[page]);
        (pages, first.map_or(0, |page| page.first_above(since)))
    }

    /// The places of the live dots of some pages, from a place in the first on.
    fn walk<'a>(
        &'a self,
        pages: &'a [usize],
        mut next: usize,
    ) -> impl Iterator<Item = (&'a Page, usize)> + Clone {
        let mut pages = pages.iter().map(|&page| &self.pages[page]);
        let mut current = pages.next();
        iter::from_fn(move || {
            loop {
                let (page, index) = (current?, next);
                next += 1;
                if index >= page.len() {
                    (current, next) = (pages.next(), 0);
                } else if page.is_live(index) {
                    return Some((page, index));
                }
            }
        })
    }

    /// The index of a replica's row, or where it belongs.
    fn row(&self, replica: ReplicaId) -> Result<usize, usize> {
        position(&self.rows, replica, |row| row.replica)
    }

    /// The last page of a dot's replica, which is a new one if there is none.
    fn last_page(&mut self, dot: Dot) -> usize {
        let row = self.row(dot.replica).ok();
        let last = row.and_then(|row| self.rows[row].pages.last().copied());
        last.unwrap_or_else(|| self.next_page(dot))
    }

    /// Begins a page for a dot.
    #[cold]
    fn next_page(&mut self, dot: Dot) -> usize {
        let row = self.row(dot.replica).unwrap_or_else(|at| {
            let (replica, pages) = (dot.replica, Vec::new());
            self.rows.insert(at, Row { replica, pages });
            at
        });
        let row = &mut self.rows[row].pages;
        let mut page = Page::new(dot);
        while let Some(&last) = row.last() {
            // Only a store that breaks a rule gives the names of the dead again.
            let last = &mut self.pages[last];
            last.truncate_removed(dot.counter);
            if last.len() > 0 {
                page = last.close(dot);
                break;
            }
            row.pop();
        }
        row.push(self.pages.len());
        self.pages.push(page);
        self.pages.len() - 1
    }
}

#[inline]
fn slot(page: usize, index: usize) -> Slot {
    narrow::<_, Slot>(page * PAGE_CAPACITY + index)
}

/// The page of a slot, and its place there.
#[inline]
fn split(slot: Slot) -> (usize, usize) {
    (slot as usize / PAGE_CAPACITY, slot as usize % PAGE_CAPACITY)
}

impl Clone for Dots {
    fn clone(&self) -> Self {
        let mut clone = Self::default();
        clone.clone_from(self);
        clone
    }

    fn clone_from(&mut self, other: &Self) {
        self.pages.clone_from(&other.pages);
        self.rows.clone_from(&other.rows);
        (self.last_written, self.len) = (other.last_written, other.len);
        (self.used, self.wasted) = (other.used, other.wasted);
    }
}

impl by_replica::Row for Row {
    fn replica(&mut self) -> &mut ReplicaId {
        &mut self.replica
    }
}

impl Clone for Row {
    fn clone(&self) -> Self {
        Self {
            pages: self.pages.clone(),
            ..*self
        }
    }

    fn clone_from(&mut self, other: &Self) {
        self.replica = other.replica;
        self.pages.clone_from(&other.pages);
    }
}

#[cfg(test)]
mod tests {
    use alloc::collections::BTreeMap;
    use alloc::vec;

    use super::*;
    use crate::{LiveEvent, Path};
    use crate::{NodeId, Random};

    /// Now and then as long as an entry can say, or a page can hold, or longer.
    fn bytes(random: &mut Random) -> Vec<u8> {
        let long = [16_380, 16_381, 16_382, 65_535, 70_000];
        let len = long.get(random.index(4_000)).copied();
        vec![random.below(200).to_le_bytes()[0] + 1; len.unwrap_or(random.index(20))]
    }

    #[test]
    fn overwriting_a_large_value_never_triggers_compaction() {
        let (mut dots, path, large) = (Dots::default(), Path::root(), vec![1; 70_000]);
        let live = |counter, payload| Live {
            dot: Dot::new(ReplicaId::default(), counter),
            at: Micros::ZERO,
            path: path.as_ref(),
            payload,
        };
        dots.insert(live(1, &[]));
        let mut last = dots.insert(live(2, &large));
        for counter in 3..20 {
            let old = mem::replace(&mut last, dots.insert(live(counter, &large)));
            dots.remove(old);
            assert!(!dots.is_wasteful(), "at {counter}");
            assert!(dots.iter().map(|live| live.dot.counter).eq([1, counter]));
        }
    }

    /// Also with counters that leap, and with those of the dead given again.
    #[test]
    fn behaves_like_a_map_from_dots_to_events() {
        let (mut random, mut dots) = (Random::new(1), Dots::default());
        let mut model: BTreeMap<Dot, (Slot, LiveEvent)> = BTreeMap::new();
        let (mut live_dots, mut compactions) = (Vec::new(), 0);
        for round in 0..30_000 {
            let replica = ReplicaId::first(NodeId(random.below(3)));
            let above = |since| Dot::new(replica, since + 1)..=Dot::new(replica, u64::MAX);
            // It grows and shrinks by turns.
            if live_dots.is_empty() || random.chance(if round % 10_000 < 5_000 { 800 } else { 200 })
            {
                let last = model.range(above(0)).next_back();
                let leap = if random.chance(1) { u32::MAX - 1 } else { 1 };
                let counter = last.map_or(0, |(dot, _)| dot.counter) + u64::from(leap);
                let event = LiveEvent {
                    dot: Dot::new(replica, counter + random.below(2)),
                    at: Micros(random.below(u64::MAX)),
                    path: Path::of([bytes(&mut random)]),
                    payload: bytes(&mut random).into(),
                };
                live_dots.push(event.dot);
                let slot = dots.insert(Live::from(&event));
                dots.set_shares_path(slot, event.at.0.is_multiple_of(2));
                model.insert(event.dot, (slot, event));
            } else {
                let dot = live_dots.swap_remove(random.index(live_dots.len()));
                let (slot, event) = model.remove(&dot).unwrap();
                assert_eq!(dots.find(dot), Some(slot));
                assert_eq!(dots.get(slot), Live::from(&event));
                assert_eq!(dots.shares_path(slot), event.at.0.is_multiple_of(2));
                dots.remove(slot);
                assert_eq!(dots.find(dot), None);
            }
            if dots.is_wasteful() {
                let moved = dots.compact();
                for (slot, _) in model.values_mut() {
                    *slot = moved(*slot);
                }
                assert_eq!(dots.pages.iter().map(Page::len).sum::<usize>(), dots.len());
                compactions += 1;
            }
            if round % 300 == 0 {
                let events = model.values().map(|(_, event)| Live::from(event));
                assert!(dots.iter().eq(events));
                let since = live_dots
                    .get(live_dots.len() / 2)
                    .map_or(0, |dot| dot.counter);
                let expected = model.range(above(since)).map(|(&dot, _)| dot);
                assert!(dots.dots_above(replica, since).eq(expected));
            }
        }
        assert!(compactions > 5, "{compactions}");
    }
}
