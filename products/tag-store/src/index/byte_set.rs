//! A sorted set of byte strings, in compressed blocks. A clone shares the blocks that neither set has changed.

use alloc::borrow::ToOwned as _;
use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Bound::{Included, Unbounded};

use quorate_crdt::internal::path::common_prefix;

use super::block::Block;

/// The most blocks of a group. The first change after a clone copies a group.
const GROUP: usize = if cfg!(test) { 4 } else { 64 };
/// A longer string stays out of the blocks, where every change to a neighbour would copy it.
const LONG: usize = 2_048;

/// Blocks, each with a lower bound of its strings. Never empty.
type Group = Vec<(LowerBound, Block)>;

#[derive(Clone, Debug)]
pub(super) struct ByteSet {
    /// Each with the bound of its first block. The first bound is the empty string.
    groups: Vec<(LowerBound, Arc<Group>)>,
    long: Arc<BTreeSet<Arc<[u8]>>>,
    /// The last string of the last block, or nothing if that is unknown. A greater one is appended without a search.
    last: Vec<u8>,
}

/// A string whose first 32 bytes are inline, so that most comparisons in the tree follow no pointer.
#[derive(Clone, Debug, Default)]
struct LowerBound {
    /// Big-endian, and padded with zeros.
    head: [u128; 2],
    head_len: usize,
    tail: Box<[u8]>,
}

impl Default for ByteSet {
    fn default() -> Self {
        let first = Vec::from([Default::default()]);
        Self {
            groups: Vec::from([(LowerBound::default(), Arc::new(first))]),
            long: Arc::default(),
            last: Vec::new(),
        }
    }
}

impl ByteSet {
    /// Returns whether the string is new. Strings in ascending order take constant time each.
    pub(super) fn insert(&mut self, string: &[u8]) -> bool {
        if string.len() > LONG {
            return Arc::make_mut(&mut self.long).insert(string.into());
        }
        if !self.last.is_empty() && *string > *self.last {
            self.append(string);
            return true;
        }
        let place = self.locate(string);
        let is_in_last_block = place == self.last_place();
        let block = self.block_mut(place);
        let is_last = block.insert(string);
        if block.exceeds(4) {
            let (bound, upper) = block.split();
            self.insert_after(place, &bound, upper);
        }
        if is_in_last_block && is_last == Some(true) {
            string.clone_into(&mut self.last);
        }
        is_last.is_some()
    }

    fn append(&mut self, string: &[u8]) {
        let (place, shared) = (self.last_place(), common_prefix(&self.last, string));
        let block = self.block_mut(place);
        // A full block would be split by the next insertion.
        if block.exceeds(3) {
            let closed = block.drain();
            let mut next = core::mem::replace(block, closed);
            next.push(0, string);
            self.insert_after(place, &string[..=shared], next);
        } else {
            block.push(shared, string);
        }
        string.clone_into(&mut self.last);
    }

    fn last_place(&self) -> (usize, usize) {
        let group = self.groups.len() - 1;
        (group, self.groups[group].1.len() - 1)
    }

    pub(super) fn remove(&mut self, string: &[u8]) {
        if string.len() > LONG {
            Arc::make_mut(&mut self.long).remove(string);
            return;
        }
        let place = self.locate(string);
        // An appended string is stored relative to the last, which may be the one that goes.
        if place == self.last_place() {
            self.last.clear();
        }
        let block = self.block_mut(place);
        block.remove(string);
        if place != (0, 0) && !block.exceeds(1) {
            let block = self.take_block(place);
            block.visit(&mut Vec::new(), None, &mut |string| self.insert(string));
        }
    }

    /// Visits the strings from `low` on, and below `high`, in order, while `visit` returns `true`.
    pub(super) fn visit(
        &self,
        low: &[u8],
        high: Option<&[u8]>,
        mut visit: impl FnMut(&[u8]) -> bool,
    ) {
        let long = self
            .long
            .range::<[u8], _>((Included(low), Unbounded))
            .map(|it| &**it);
        let mut long = long.take_while(|&it| high.is_none_or(|high| it < high));
        let mut next_long = long.next();
        let mut merged = |string: &[u8]| {
            while let Some(earlier) = next_long.filter(|&it| it < string) {
                if !visit(earlier) {
                    return false;
                }
                next_long = long.next();
            }
            visit(string)
        };
        let mut string = Vec::with_capacity(low.len() + 64);
        string.extend_from_slice(low);
        for (block, high) in self.blocks(low, high) {
            if !block.visit(&mut string, high, &mut merged) {
                return;
            }
        }
        next_long.into_iter().chain(long).all(visit);
    }

    /// Passes the rest of the first string with this prefix to `read`.
    pub(super) fn get<T>(&self, prefix: &[u8], read: impl Fn(&[u8]) -> T) -> Option<T> {
        if self.long.is_empty() {
            let mut blocks = self.blocks(prefix, None);
            let (shared, suffix) = blocks.find_map(|(block, _)| block.first_from(prefix))?;
            return suffix.strip_prefix(&prefix[shared..]).map(read);
        }
        let mut found = None;
        self.visit(prefix, None, |first| {
            found = first.strip_prefix(prefix).map(&read);
            false
        });
        found
    }

    /// Counts the strings between two bounds, except for long ones. Gives up above `limit`.
    pub(super) fn count(&self, low: &[u8], high: &[u8], limit: usize) -> Option<usize> {
        let mut count = 0;
        for (position, (block, high)) in self.blocks(low, Some(high)).enumerate() {
            let start = if position == 0 { block.rank(low) } else { 0 };
            count += high
                .map_or(block.len(), |high| block.rank(high))
                .saturating_sub(start);
            if count > limit {
                return None;
            }
        }
        Some(count)
    }

    /// The blocks that can have strings between two bounds. The last comes with `high`.
    fn blocks<'a>(
        &'a self,
        low: &[u8],
        high: Option<&'a [u8]>,
    ) -> impl Iterator<Item = (&'a Block, Option<&'a [u8]>)> {
        let mut place = self.locate(low);
        let last = high.map_or((usize::MAX, 0), |high| {
            // A narrow interval usually ends in its first block.
            match self.groups[place.0].1.get(place.1 + 1) {
                Some((next, _)) if !next.is_at_most(&split(high)) => place,
                _ => self.locate(high),
            }
        });
        core::iter::from_fn(move || {
            let (group, position) = place;
            let (_, blocks) = self.groups.get(group).filter(|_| place <= last)?;
            let high = high.filter(|_| place == last);
            place = if position + 1 < blocks.len() {
                (group, position + 1)
            } else {
                (group + 1, 0)
            };
            Some((&blocks[position].1, high))
        })
    }

    /// The group and the block in which a string belongs.
    fn locate(&self, string: &[u8]) -> (usize, usize) {
        let wanted = split(string);
        let group = self
            .groups
            .partition_point(|(bound, _)| bound.is_at_most(&wanted))
            - 1;
        (
            group,
            self.groups[group]
                .1
                .partition_point(|(bound, _)| bound.is_at_most(&wanted))
                - 1,
        )
    }

    fn block_mut(&mut self, (group, position): (usize, usize)) -> &mut Block {
        &mut Arc::make_mut(&mut self.groups[group].1)[position].1
    }

    fn insert_after(&mut self, (group, position): (usize, usize), bound: &[u8], block: Block) {
        let blocks = Arc::make_mut(&mut self.groups[group].1);
        blocks.insert(position + 1, (LowerBound::of(bound), block));
        if blocks.len() >= GROUP {
            let upper = blocks.split_off(GROUP / 2);
            blocks.shrink_to_fit();
            self.groups
                .insert(group + 1, (upper[0].0.clone(), Arc::new(upper)));
        }
    }

    fn take_block(&mut self, (group, position): (usize, usize)) -> Block {
        let (bound, blocks) = &mut self.groups[group];
        let (_, block) = Arc::make_mut(blocks).remove(position);
        match blocks.first() {
            Some((first, _)) => bound.clone_from(first),
            None => drop(self.groups.remove(group)),
        }
        block
    }
}

impl LowerBound {
    fn of(string: &[u8]) -> Self {
        let (head, head_len, tail) = split(string);
        Self {
            head,
            head_len,
            tail: tail.into(),
        }
    }

    #[inline]
    fn is_at_most(&self, &(head, head_len, tail): &([u128; 2], usize, &[u8])) -> bool {
        (self.head[0], self.head[1], self.head_len, &*self.tail)
            <= (head[0], head[1], head_len, tail)
    }
}

/// The fields of a [`LowerBound`].
fn split(string: &[u8]) -> ([u128; 2], usize, &[u8]) {
    let mut words = [[0; 16]; 2];
    let (head, tail) = string.split_at(string.len().min(size_of_val(&words)));
    words.as_flattened_mut()[..head.len()].copy_from_slice(head);
    (words.map(u128::from_be_bytes), head.len(), tail)
}

#[cfg(test)]
mod tests {
    use quorate_base::Random;

    use super::*;

    #[test]
    fn it_agrees_with_a_tree_while_it_grows_and_shrinks() {
        let mut random = Random::new(1);
        let (mut set, mut tree) = (ByteSet::default(), BTreeSet::new());
        for step in 0..20_000 {
            let stretch = [1, 1, 1, 150, 500][random.index(5)];
            let string: Vec<u8> = (0..random.index(7))
                .flat_map(|_| [[0, 1, 255][random.index(3)]].repeat(stretch))
                .collect();
            if step < 10_000 && random.chance(700) {
                assert_eq!(set.insert(&string), tree.insert(string.clone()));
            } else {
                set.remove(&string);
                tree.remove(&string);
            }
            if step % 3_000 == 0 {
                set = ByteSet::default();
                assert!(tree.iter().all(|string| set.insert(string)));
            }
            let high = [&string[..string.len() / 2], &[1]].concat();
            let between = || tree.range(string.clone()..).take_while(|&it| *it < high);
            let short = between().filter(|it| it.len() <= LONG).count();
            assert_eq!(
                set.count(&string, &high, 200),
                (short <= 200).then_some(short)
            );
            let mut found = Vec::new();
            set.visit(&string, Some(&high), |string| {
                found.push(string.to_vec());
                found.len() < 20
            });
            assert!(found.iter().eq(between().take(20)), "step {step}");
        }
        assert!(set.blocks(&[], None).count() <= 1 + tree.len() / 2);
    }

    #[test]
    fn it_finds_strings_that_are_appended_between_removals_near_its_end() {
        let mut random = Random::new(1);
        let (mut set, mut tree) = (ByteSet::default(), BTreeSet::new());
        for step in 0..20_000 {
            let string = (40 * (step / 4 + random.below(6))).to_be_bytes();
            if random.chance(600) {
                assert_eq!(set.insert(&string), tree.insert(string));
            } else {
                set.remove(&string);
                tree.remove(&string);
            }
        }
        for prefix in (0..800_u64).map(|number| (number << 8).to_be_bytes()) {
            let first = tree
                .range(prefix..)
                .next()
                .and_then(|it| it.strip_prefix(&prefix[..7]));
            assert_eq!(set.get(&prefix[..7], <[u8]>::to_vec).as_deref(), first);
        }
        assert_eq!(set.count(&[], &[1], usize::MAX), Some(tree.len()));
    }
}
