//! One author's tombstones, sorted by counter and stored in blocks that clones share.
//!
//! Replicas in one process often copy each other's tombstones, and a program that supports rollback keeps whole copies
//! of a store. Cloning tombstones one by one would be most of the cost of such a copy. The tombstones are
//! therefore stored in reference-counted blocks, and a copy shares each block that is large enough. Only the last block
//! grows.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::counters::first_above;
use crate::Tombstone;
use crate::collections::stepwise::stepwise;

/// A list of tombstones, sorted by counter.
#[derive(Clone, Debug, Default)]
pub(super) struct Blocks {
    /// The blocks, in counter order. No block is empty.
    blocks: Vec<Arc<Vec<Tombstone>>>,
    /// The number of tombstones at the start of the first block that are pruned but still stored. It is always less
    /// than the block's length.
    pruned_len: usize,
}

/// The maximum number of tombstones in a block.
const BLOCK_CAPACITY: usize = 512;
/// A block with at least this many tombstones is shared instead of copied.
const MIN_SHARED_LEN: usize = 32;

impl Blocks {
    pub(super) fn is_empty(&self) -> bool {
        self.blocks.is_empty()
    }

    /// Returns all tombstones.
    pub(super) fn iter(&self) -> impl Iterator<Item = &Tombstone> + Clone + '_ {
        self.iter_from(0, self.pruned_len)
    }

    /// Returns the tombstones whose counters are greater than `since`.
    pub(super) fn above(&self, since: u64) -> impl Iterator<Item = &Tombstone> + Clone + '_ {
        let (block, index) = self.position(since);
        self.iter_from(block, index)
    }

    /// Returns the first tombstone whose counter is greater than `since`.
    pub(super) fn first_above(&self, since: u64) -> Option<&Tombstone> {
        let (block, index) = self.position(since);
        self.blocks.get(block).map(|block| &block[index])
    }

    /// Appends a tombstone, whose counter must be greater than all others in the list.
    pub(super) fn push(&mut self, tombstone: Tombstone) {
        let mut capacity = 0;
        if let Some(last) = self.blocks.last_mut() {
            debug_assert!(last.last().is_none_or(|last| last.dot < tombstone.dot));
            if last.len() < MIN_SHARED_LEN {
                return Arc::make_mut(last).push(tombstone);
            }
            match Arc::get_mut(last) {
                Some(last) if last.len() < BLOCK_CAPACITY => return last.push(tombstone),
                // The last block is full, so the next one is likely to fill too.
                Some(_) => capacity = BLOCK_CAPACITY,
                // Another list shares the last block. Start a new block instead of copying the shared one.
                None => {}
            }
        }
        let mut block = Vec::with_capacity(capacity);
        block.push(tombstone);
        self.blocks.push(Arc::new(block));
    }

    /// Returns the tombstone with the highest counter.
    pub(super) fn last(&self) -> Option<&Tombstone> {
        self.blocks.last()?.last()
    }

    /// Removes and returns the last tombstone.
    pub(super) fn pop(&mut self) -> Option<Tombstone> {
        let tombstone = Arc::make_mut(self.blocks.last_mut()?).pop();
        self.blocks.pop_if(|last| last.is_empty());
        if matches!(&self.blocks[..], [only] if only.len() == self.pruned_len) {
            *self = Self::default();
        }
        tombstone
    }

    /// Appends the tombstones of `other` whose counters are greater than `since`, and passes each to `visit`. The
    /// appended counters must be greater than every counter in this list.
    pub(super) fn extend_above(
        &mut self,
        other: &Self,
        since: u64,
        mut visit: impl FnMut(&Tombstone),
    ) {
        let (first, mut index) = other.position(since);
        for block in &other.blocks[first..] {
            let tombstones = &block[index..];
            tombstones.iter().for_each(&mut visit);
            if index == 0 && tombstones.len() >= MIN_SHARED_LEN {
                self.blocks.push(Arc::clone(block));
            } else {
                for tombstone in tombstones {
                    self.push(tombstone.clone());
                }
            }
            index = 0;
        }
    }

    /// Prunes the tombstones with counters up to `upto`, and passes each to `visit` first. O(pruned tombstones).
    pub(super) fn prune(&mut self, upto: u64, mut visit: impl FnMut(&Tombstone)) {
        let (block, index) = self.position(upto);
        for dropped in self.blocks.drain(..block) {
            dropped[self.pruned_len..].iter().for_each(&mut visit);
            self.pruned_len = 0;
        }
        let Some(first) = self.blocks.first_mut() else {
            return;
        };
        first[self.pruned_len..index].iter().for_each(visit);
        self.pruned_len = index;
        if index * 2 > first.len() {
            // More than half of the block is pruned, so copying the rest costs amortized O(1) per pruned tombstone.
            *first = Arc::new(first[index..].to_vec());
            self.pruned_len = 0;
        }
    }

    /// Returns the block and index of the first tombstone whose counter is greater than `since`.
    fn position(&self, since: u64) -> (usize, usize) {
        let ends_at_or_before =
            |block: &Arc<Vec<Tombstone>>| block[block.len() - 1].dot.counter <= since;
        // Most lookups are for the newest tombstones.
        let block = match self.blocks.last() {
            Some(last) if ends_at_or_before(last) => self.blocks.len(),
            _ => self.blocks.partition_point(ends_at_or_before),
        };
        let pruned_len = if block == 0 { self.pruned_len } else { 0 };
        let index = self.blocks.get(block).map_or(0, |block| {
            let tombstones = &block[pruned_len..];
            pruned_len
                + first_above(
                    tombstones.len(),
                    |index| tombstones[index].dot.counter,
                    since,
                )
        });
        (block, index)
    }

    /// Returns the tombstones from this position to the end.
    fn iter_from(
        &self,
        block: usize,
        index: usize,
    ) -> impl Iterator<Item = &Tombstone> + Clone + '_ {
        let (first, rest) = match &self.blocks[block..] {
            [first, rest @ ..] => (&first[index..], rest),
            [] => (&[][..], &[][..]),
        };
        stepwise(first.iter().chain(rest.iter().flat_map(|block| &block[..])))
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;
    use crate::{Dot, Path, Removes, ReplicaId};
    use crate::{Micros, Random};

    fn tombstone(counter: u64) -> Tombstone {
        let dot = Dot::new(ReplicaId::default(), counter);
        Tombstone {
            dot,
            path: Path::root(),
            removes: Removes::from(dot),
            at: Micros(counter),
        }
    }

    /// Appends, prunes and copies between lists at random, and compares each list with a plain `Vec`.
    #[test]
    fn behaves_like_a_vec_and_shares_blocks() {
        let (mut random, mut shared) = (Random::new(1), 0);
        let mut lists = vec![(Blocks::default(), Vec::<Tombstone>::new()); 4];
        let mut counter = 0;
        for _ in 0..4_000 {
            let (index, other) = (random.index(4), random.index(4));
            let newest = |list: &[Tombstone]| list.last().map_or(0, |last| last.dot.counter);
            match random.below(8) {
                0 => {
                    let (blocks, list) = &mut lists[index];
                    let upto = newest(list).saturating_sub(random.below(900));
                    let mut dropped = Vec::new();
                    blocks.prune(upto, |tombstone| dropped.push(tombstone.clone()));
                    let kept = list.partition_point(|tombstone| tombstone.dot.counter <= upto);
                    assert_eq!(dropped, list.drain(..kept).collect::<Vec<_>>());
                }
                1..=3 => {
                    let (from, list) = lists[other].clone();
                    let since = newest(&lists[index].1);
                    let (blocks, own) = &mut lists[index];
                    let before = own.len();
                    blocks.extend_above(&from, since, |tombstone| own.push(tombstone.clone()));
                    let above = list
                        .iter()
                        .filter(|tombstone| tombstone.dot.counter > since);
                    assert!(own[before..].iter().eq(above));
                    shared += usize::from(own.len() - before >= MIN_SHARED_LEN);
                }
                _ => {
                    let (blocks, list) = &mut lists[index];
                    for _ in 0..random.below(70) {
                        counter += 1 + random.below(3);
                        blocks.push(tombstone(counter));
                        list.push(tombstone(counter));
                    }
                }
            }
            let (blocks, list) = &lists[index];
            assert!(blocks.iter().eq(list));
            let since = newest(list).saturating_sub(random.below(200));
            let above: Vec<&Tombstone> = list
                .iter()
                .filter(|tombstone| tombstone.dot.counter > since)
                .collect();
            assert!(blocks.above(since).eq(above.iter().copied()));
            assert_eq!(blocks.first_above(since), above.first().copied());
            assert_eq!(blocks.is_empty(), list.is_empty());
        }
        assert!(shared > 100, "{shared}");
    }
}
