//! The cost of a search, and its limit. A step is the work of reading the next entry of the index.

use core::cell::Cell;

/// The steps for seeking to an entry of the index.
pub(super) const SEEK_COST: usize = 32;
/// The steps for looking up a key by its number, and sorting it.
pub(super) const KEY_COST: usize = 12;
/// The steps for looking up a tag in the store.
pub(super) const LOOKUP_COST: usize = 96;
/// The entries that one step counts, by the length of their block.
pub(super) const COUNTED_PER_STEP: usize = 32;

/// The steps that a search may still take, or `None` once it has needed more.
///
/// From then on the search reads the index as empty. That ends all its loops, and its result must be dropped.
#[derive(Debug)]
pub(crate) struct Steps(Cell<Option<u64>>);

impl Steps {
    pub(crate) fn at_most(limit: u64) -> Self {
        Self(Cell::new(Some(limit)))
    }

    pub(crate) fn unlimited() -> Self {
        Self::at_most(u64::MAX)
    }

    /// Returns whether these steps, and all earlier ones, are within the limit.
    #[inline]
    pub(crate) fn spend(&self, steps: usize) -> bool {
        let left = self.0.get().and_then(|left| left.checked_sub(steps as u64));
        self.0.set(left);
        left.is_some()
    }

    pub(super) fn left(&self) -> usize {
        usize::try_from(self.0.get().unwrap_or(0)).unwrap_or(usize::MAX)
    }
}
