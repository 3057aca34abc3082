//! The items of a list by their index.
//!
//! The store cannot tell how many items come before a position. A sorted vector could, but each insertion would move
//! half of it. So the items are kept in *runs* of at most 256, with a Fenwick tree over the lengths of the runs. The
//! tree finds the run of an index, and the first index of a run, in O(log n). It is rebuilt when a run is split or
//! removed, which is rare.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::cmp::Ordering;

use quorate_crdt::collections::sorted::{Sorted, Spot};
use quorate_crdt::internal::path::{compare, order_of};

/// The most items in a run.
const RUN: usize = 256;

/// Where an item stands in its list, and its name, which stays when it is moved.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(in crate::doc) struct Item {
    /// The list is in the order of these. Only faulty replicas give two items one position; then the name decides.
    pub(in crate::doc) position: Box<[u8]>,
    /// `None` if the name equals `position`, as it does until the item is moved.
    name: Option<Box<[u8]>>,
}

/// A position and a name.
type Key<'a> = (&'a [u8], &'a [u8]);

/// The items of a list.
#[derive(Clone, Debug, Default)]
pub(in crate::doc) struct Sequence {
    /// No run is empty. Across all runs, the items are sorted by position and then by name.
    runs: Vec<Vec<Item>>,
    /// The Fenwick tree. Counting from 1, entry `i` is the total length of the `k` runs that end with run `i`, where
    /// `k` is the lowest set bit of `i`.
    sums: Vec<usize>,
    len: usize,
    /// Copies of the items whose position differs from their name, sorted by name. Any other item is found by taking
    /// its name as its position.
    moved: Sorted<Item>,
}

impl Item {
    /// An item by its name and the position that it has now.
    pub(in crate::doc) fn new(name: &[u8], position: &[u8]) -> Self {
        Self {
            position: position.into(),
            name: (name != position).then(|| name.into()),
        }
    }

    /// What it is called in the store.
    pub(in crate::doc) fn name(&self) -> &[u8] {
        self.name.as_ref().unwrap_or(&self.position)
    }

    fn compare(&self, (position, name): Key<'_>) -> Ordering {
        compare(&self.position, position).then_with(|| compare(self.name(), name))
    }

    fn key(&self) -> Key<'_> {
        (&self.position, self.name())
    }
}

impl Sequence {
    pub(in crate::doc) fn len(&self) -> usize {
        self.len
    }

    /// The item at an index. O(log n).
    pub(in crate::doc) fn get(&self, index: usize) -> Option<&Item> {
        if index >= self.len {
            return None;
        }
        // Descend the tree: skip `step` more runs whenever they all end at or before the index. `before` is the number
        // of items in the `run` runs that were skipped.
        let mut run = 0;
        let mut before = 0;
        let mut step = (self.sums.len() + 1).next_power_of_two() / 2;
        while step > 0 {
            if let Some(&sum) = self.sums.get(run + step - 1)
                && before + sum <= index
            {
                run += step;
                before += sum;
            }
            step /= 2;
        }
        self.runs.get(run)?.get(index - before)
    }

    /// Whether some item is not where it was inserted.
    pub(in crate::doc) fn has_moved(&self) -> bool {
        !self.moved.is_empty()
    }

    /// The index of an item. O(log n).
    pub(in crate::doc) fn find(&self, name: &[u8]) -> Option<usize> {
        let moved = self.moved(name).ok().and_then(|at| self.moved.get(at));
        let position = moved.map_or(name, |moved| &moved.position);
        self.index_of((position, name)).ok()
    }

    /// Records where an item is now, or that it is gone if `position` is `None`. Returns whether it may have left a
    /// position.
    pub(in crate::doc) fn place(&mut self, name: &[u8], position: Option<&[u8]>) -> bool {
        let moved = self.moved(name).ok().and_then(|at| self.moved.remove(at));
        let before = moved.as_ref().map_or(name, |moved| &moved.position);
        if position == Some(name) && moved.is_none() {
            self.insert(Item::new(name, name));
            return false;
        }
        let has_left = self.remove((before, name)).is_some();
        if let Some(position) = position {
            if position != name {
                let (Ok(at) | Err(at)) = self.moved(name);
                self.moved.insert(at, Item::new(name, position));
            }
            self.insert(Item::new(name, position));
        }
        has_left
    }

    /// Builds a list from items that are sorted by name.
    pub(in crate::doc) fn of(mut items: Vec<Item>) -> Self {
        debug_assert!(items.is_sorted_by(|one, next| one.name() < next.name()));
        let mut list = Self {
            len: items.len(),
            ..Self::default()
        };
        for item in items.iter().filter(|item| item.name.is_some()) {
            list.moved.push(item.clone());
        }
        // Unless an item has moved, the order of the names is already that of the positions, and `order` stays empty.
        let mut order = Vec::new();
        if list.has_moved() {
            let mut positions = Vec::new();
            for item in &items {
                positions.push(&*item.position);
            }
            order = order_of(&positions);
        }
        for index in 0..list.len {
            if index % RUN == 0 {
                list.runs
                    .push(Vec::with_capacity(RUN.min(list.len - index)));
            }
            let item = &mut items[order.get(index).copied().unwrap_or(index)];
            list.runs[index / RUN].push(core::mem::take(item));
        }
        list.sum_up();
        list
    }

    /// How many items lie before a position. O(log n).
    pub(in crate::doc) fn rank(&self, position: &[u8]) -> usize {
        let (Ok(index) | Err(index)) = self.index_of((position, &[]));
        index
    }

    /// The items in their order.
    pub(in crate::doc) fn iter(&self) -> impl Iterator<Item = &Item> + Clone {
        self.runs.iter().flatten()
    }

    pub(in crate::doc) fn check_invariants(&self) {
        assert!(self.len > 0 && self.len == self.iter().count());
        assert!(
            self.iter()
                .is_sorted_by(|one, next| one.compare(next.key()).is_lt())
        );
        let mut before = 0;
        for (run, items) in self.runs.iter().enumerate() {
            assert!((1..=RUN).contains(&items.len()), "the size of a run");
            assert_eq!(self.before(run), before);
            before += items.len();
        }
        assert_eq!(self.before(self.runs.len()), self.len);
        let mut moved: Vec<&Item> = self.iter().filter(|item| item.name.is_some()).collect();
        moved.sort_by_key(|item| item.name());
        assert!(
            self.moved.from(Spot::default()).eq(moved),
            "the index of moved items"
        );
    }

    /// The index of a position; `Err` has the one that it would get. O(log n).
    fn index_of(&self, key: Key<'_>) -> Result<usize, usize> {
        let run = self.run_of(key);
        let before = self.before(run);
        match self.runs.get(run) {
            None => Err(before),
            Some(items) => search(items, key)
                .map(|at| before + at)
                .map_err(|at| before + at),
        }
    }

    /// Inserts an item, or replaces the one with the same position and name.
    fn insert(&mut self, item: Item) {
        let run = self.run_of(item.key());
        let Some(items) = self.runs.get_mut(run) else {
            self.runs.push(Vec::from([item]));
            self.len += 1;
            return self.sum_up();
        };
        match search(items, item.key()) {
            Ok(at) => items[at] = item,
            Err(at) => {
                items.insert(at, item);
                self.len += 1;
                if items.len() > RUN {
                    // Most items are appended, so the first part of the last run seldom grows again. Halving that run
                    // would leave every run of such a list half empty.
                    let is_last = run + 1 == self.runs.len();
                    let items = &mut self.runs[run];
                    let rest = items.split_off(if is_last { RUN - RUN / 8 } else { RUN / 2 });
                    self.runs.insert(run + 1, rest);
                    self.sum_up();
                } else {
                    self.add(run, |sum| sum + 1);
                }
            }
        }
    }

    /// Removes the item with this position and name.
    fn remove(&mut self, key: Key<'_>) -> Option<Item> {
        let run = self.run_of(key);
        let items = self.runs.get_mut(run)?;
        let item = items.remove(search(items, key).ok()?);
        self.len -= 1;
        if items.is_empty() {
            self.runs.remove(run);
            self.sum_up();
        } else {
            self.add(run, |sum| sum - 1);
        }
        Some(item)
    }

    fn moved(&self, name: &[u8]) -> Result<Spot, Spot> {
        self.moved.search(|moved| compare(moved.name(), name))
    }

    /// The run that a position belongs to: the last that does not start after it.
    fn run_of(&self, key: Key<'_>) -> usize {
        let later = self.runs.get(1..).unwrap_or_default();
        later.partition_point(|run| run[0].compare(key).is_le())
    }

    /// How many items there are before a run.
    fn before(&self, run: usize) -> usize {
        let mut at = run;
        let mut sum = 0;
        while at > 0 {
            sum += self.sums[at - 1];
            // The entry covers as many runs as its lowest set bit says, so clearing that bit skips them.
            at &= at - 1;
        }
        sum
    }

    /// Applies a change of one run's length to every sum that includes the run.
    fn add(&mut self, run: usize, change: impl Fn(usize) -> usize) {
        let mut at = run + 1;
        while let Some(sum) = self.sums.get_mut(at - 1) {
            *sum = change(*sum);
            at += at.isolate_lowest_one();
        }
    }

    /// Rebuilds the tree from the lengths of the runs, in linear time.
    fn sum_up(&mut self) {
        self.sums.clear();
        self.sums.extend(self.runs.iter().map(Vec::len));
        for at in 1..=self.sums.len() {
            let next = at + at.isolate_lowest_one();
            if next <= self.sums.len() {
                self.sums[next - 1] += self.sums[at - 1];
            }
        }
    }
}

fn search(items: &[Item], key: Key<'_>) -> Result<usize, usize> {
    // Most items are appended.
    if items.last().is_none_or(|last| last.compare(key).is_lt()) {
        return Err(items.len());
    }
    items.binary_search_by(|item| item.compare(key))
}

#[cfg(test)]
mod tests {
    use quorate_base::Random;

    use super::*;

    #[test]
    fn an_item_is_found_by_its_name_wherever_it_is() {
        let mut sequence = Sequence::default();
        for name in [b"c", b"a", b"b"] {
            sequence.place(name, Some(name));
        }
        let names = |sequence: &Sequence| -> Vec<Vec<u8>> {
            sequence.iter().map(|item| item.name().to_vec()).collect()
        };
        sequence.place(b"a", Some(b"bb"));
        assert_eq!(names(&sequence), [b"b", b"a", b"c"]);
        sequence.place(b"a", Some(b"d"));
        assert_eq!((sequence.find(b"a"), sequence.has_moved()), (Some(2), true));
        sequence.place(b"a", Some(b"a"));
        assert_eq!(
            (sequence.find(b"a"), sequence.has_moved()),
            (Some(0), false)
        );
        sequence.place(b"b", None);
        sequence.place(b"b", None);
        assert_eq!(names(&sequence), [b"a", b"c"]);
        assert_eq!(sequence.find(b"b"), None);
    }

    #[test]
    fn two_items_at_one_position_are_ordered_by_name() {
        for names in [[b"a", b"b"], [b"b", b"a"]] {
            let mut sequence = Sequence::default();
            for name in names {
                sequence.place(name, Some(b"x"));
            }
            assert_eq!(
                (sequence.find(b"a"), sequence.find(b"b")),
                (Some(0), Some(1))
            );
        }
    }

    #[test]
    fn it_does_what_a_sorted_vector_does() {
        let mut random = Random::new(1);
        let mut sequence = Sequence::default();
        let mut vector: Vec<[u8; 4]> = Vec::new();
        for round in 0..20_000_u32 {
            // First it grows, then it shrinks.
            let adds = random.chance(if round < 12_000 { 800 } else { 200 });
            let key = u32::try_from(random.below(1 << 20))
                .expect("small")
                .to_be_bytes();
            let known = vector.get(random.index(vector.len())).copied();
            let key = if adds { key } else { known.unwrap_or(key) };
            match (vector.binary_search(&key), adds) {
                (Err(at), true) => {
                    vector.insert(at, key);
                    sequence.insert(Item::new(&key, &key));
                }
                (Ok(at), false) => {
                    vector.remove(at);
                    assert!(sequence.remove((&key, &key)).is_some());
                }
                _ => {}
            }
            let index = random.index(vector.len() + 1);
            let item = sequence.get(index).map(Item::name);
            assert_eq!(item, vector.get(index).map(|key| &key[..]));
            assert_eq!(sequence.index_of((&key, &key)), vector.binary_search(&key));
            assert_eq!(sequence.len(), vector.len());
        }
        assert!(
            sequence
                .iter()
                .map(Item::name)
                .eq(vector.iter().map(|key| &key[..]))
        );
    }

    fn lengths(sequence: &Sequence) -> Vec<usize> {
        sequence.check_invariants();
        sequence.runs.iter().map(Vec::len).collect()
    }

    fn of_numbers(count: u16) -> Sequence {
        Sequence::of(
            (0..count)
                .map(|number| Item::new(&number.to_be_bytes(), &number.to_be_bytes()))
                .collect(),
        )
    }

    #[test]
    fn a_full_run_splits_in_half_unless_it_is_the_last() {
        for (count, expected) in [
            (255, &[256][..]),
            (256, &[224, 33]),
            (600, &[128, 129, 256, 88]),
        ] {
            let mut sequence = of_numbers(count);
            assert_eq!(
                sequence.runs.iter().map(Vec::capacity).sum::<usize>(),
                usize::from(count)
            );
            sequence.place(&[0], Some(&[0]));
            assert_eq!(lengths(&sequence), expected);
        }
    }

    #[test]
    fn only_a_move_or_a_deletion_leaves_a_position() {
        let mut sequence = Sequence::default();
        let positions = [
            Some(&b"a"[..]),
            Some(b"a"),
            Some(b"b"),
            Some(b"a"),
            None,
            None,
        ];
        let has_left = positions.map(|position| sequence.place(b"a", position));
        assert_eq!(has_left, [false, false, true, true, true, false]);
    }

    #[test]
    #[should_panic(expected = "self.len")]
    fn a_wrong_length_breaks_the_invariants() {
        let mut sequence = of_numbers(3);
        sequence.len += 1;
        sequence.check_invariants();
    }
}
