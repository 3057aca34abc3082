//! A sorted list in which an insertion or a removal moves only a few hundred numbers.
//!
//! A sorted vector takes quadratic time when its elements arrive in descending order, and a `BTreeMap` adds several
//! kilobytes of WebAssembly for each element type. Here each element stays in a fixed slot. Only the slot numbers are
//! kept in order, in pages, by code that all element types share.

use alloc::vec::Vec;
use core::cmp::Ordering;

/// The maximum number of slots in a page.
const PAGE_LEN: usize = 256;

/// A list of elements in an order that the caller defines.
#[derive(Clone, Debug)]
pub struct Sorted<T> {
    slots: Vec<Option<T>>,
    index: Index,
}

/// The position of an element, or the position at which to insert one. It is valid until the list changes.
#[derive(Clone, Copy, Debug, Default)]
pub struct Spot {
    page: usize,
    offset: usize,
}

#[derive(Clone, Debug, Default)]
struct Index {
    /// The occupied slots, in order. No page is empty.
    pages: Vec<Vec<usize>>,
    free: Vec<usize>,
}

impl<T> Sorted<T> {
    pub fn is_empty(&self) -> bool {
        self.index.pages.is_empty()
    }

    /// Works like `binary_search_by` on a slice.
    pub fn search(&self, compare: impl Fn(&T) -> Ordering) -> Result<Spot, Spot> {
        self.index
            .search(&|slot| self.slots[slot].as_ref().map_or(Ordering::Less, &compare))
    }

    /// Returns the first element at or after a spot.
    pub fn get(&self, spot: Spot) -> Option<&T> {
        self.slots[self.index.slot(spot)?].as_ref()
    }

    /// Like [`get`](Self::get), but mutable. The caller must not change the element's order.
    pub(crate) fn get_mut(&mut self, spot: Spot) -> Option<&mut T> {
        self.slots[self.index.slot(spot)?].as_mut()
    }

    /// Returns the slot of the first element at or after a spot, and moves the spot past it. An element keeps its slot
    /// until it is removed.
    pub(crate) fn advance(&self, spot: &mut Spot) -> Option<usize> {
        self.index.advance(spot)
    }

    /// Returns the slot that the next inserted element will get: the most recently freed slot, or else a new one.
    pub(crate) fn next_slot(&self) -> usize {
        self.index.free.last().copied().unwrap_or(self.slots.len())
    }

    pub(crate) fn slots(&self) -> &[Option<T>] {
        &self.slots
    }

    /// Returns the element before the spot that an unsuccessful search returned.
    pub(crate) fn before(&self, Spot { page, offset }: Spot) -> Option<&T> {
        let offset = offset.checked_sub(1)?;
        self.get(Spot { page, offset })
    }

    /// Like [`before`](Self::before), but mutable. The caller must not change the element's order.
    pub(crate) fn before_mut(&mut self, Spot { page, offset }: Spot) -> Option<&mut T> {
        let offset = offset.checked_sub(1)?;
        self.get_mut(Spot { page, offset })
    }

    /// Iterates over the elements, starting at `spot`. The default spot is the start of the list.
    pub fn from(&self, mut spot: Spot) -> impl Iterator<Item = &T> + Clone {
        core::iter::from_fn(move || self.slots[self.index.advance(&mut spot)?].as_ref())
    }

    pub fn insert(&mut self, spot: Spot, element: T) -> &mut T {
        let number = self.index.insert(spot, self.slots.len());
        if number == self.slots.len() {
            self.slots.push(None);
        }
        self.slots[number].insert(element)
    }

    /// Adds an element that belongs after all others.
    pub fn push(&mut self, element: T) {
        let pages = &self.index.pages;
        let end = Spot {
            page: pages.len().saturating_sub(1),
            offset: pages.last().map_or(0, Vec::len),
        };
        self.insert(end, element);
    }

    /// Removes the element that a search found.
    pub fn remove(&mut self, spot: Spot) -> Option<T> {
        self.slots[self.index.remove(spot)].take()
    }
}

impl<T> Default for Sorted<T> {
    fn default() -> Self {
        Self {
            slots: Vec::new(),
            index: Index::default(),
        }
    }
}

impl Index {
    /// Searches the pages. An insertion point between two pages is returned as the end of the first page.
    fn search(&self, compare: &dyn Fn(usize) -> Ordering) -> Result<Spot, Spot> {
        let [_, later @ ..] = &self.pages[..] else {
            return Err(Spot::default());
        };
        // Elements often arrive in order.
        let (page, offset) = (later.len(), self.pages[later.len()].len());
        if page > 0 && compare(self.pages[page][offset - 1]).is_lt() {
            return Err(Spot { page, offset });
        }
        let page = later.partition_point(|page| compare(page[0]).is_le());
        self.pages[page]
            .binary_search_by(|&slot| compare(slot))
            .map(|offset| Spot { page, offset })
            .map_err(|offset| Spot { page, offset })
    }

    fn slot(&self, mut spot: Spot) -> Option<usize> {
        self.advance(&mut spot)
    }

    /// Returns the first slot at or after a spot, and moves the spot past it.
    fn advance(&self, spot: &mut Spot) -> Option<usize> {
        if spot.offset == self.pages.get(spot.page)?.len() {
            (spot.page, spot.offset) = (spot.page + 1, 0);
        }
        let page = self.pages.get(spot.page)?;
        spot.offset += 1;
        Some(page[spot.offset - 1])
    }

    /// Inserts a slot number at a spot and returns it. Reuses a free slot if there is one, and otherwise takes
    /// `unused`.
    fn insert(&mut self, Spot { page, offset }: Spot, unused: usize) -> usize {
        let slot = self.free.pop().unwrap_or(unused);
        if self.pages.is_empty() {
            self.pages.push(Vec::new());
        }
        let slots = &mut self.pages[page];
        slots.insert(offset, slot);
        if slots.len() > PAGE_LEN {
            let half = slots[PAGE_LEN / 2..].to_vec();
            slots.truncate(PAGE_LEN / 2);
            self.pages.insert(page + 1, half);
        }
        slot
    }

    fn remove(&mut self, Spot { page, offset }: Spot) -> usize {
        let slot = self.pages[page].remove(offset);
        if self.pages[page].is_empty() {
            self.pages.remove(page);
        }
        self.free.push(slot);
        slot
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Random;

    #[test]
    fn it_behaves_like_a_sorted_vector() {
        let (mut random, mut sorted, mut model) = (Random::new(1), Sorted::default(), Vec::new());
        for round in 0..30_000 {
            // The list grows in the early rounds, and then shrinks until it is empty.
            let key = random.below(2_000);
            let found = sorted.search(|other: &u64| other.cmp(&key));
            let expected = model.binary_search(&key);
            assert_eq!(found.is_ok(), expected.is_ok());
            let (Ok(spot) | Err(spot), Ok(index) | Err(index)) = (found, expected);
            assert_eq!(sorted.get(spot), model.get(index));
            assert!(
                sorted
                    .from(spot)
                    .take(300)
                    .eq(model[index..].iter().take(300))
            );
            if found.is_err() {
                assert_eq!(sorted.before(spot), model[..index].last());
                if round < 6_000 {
                    model.insert(index, *sorted.insert(spot, key));
                }
            } else if round > 3_000 {
                assert_eq!(sorted.remove(spot), Some(model.remove(index)));
            }
        }
        assert!(sorted.is_empty() && sorted.slots.len() <= 2_000);
    }
}
