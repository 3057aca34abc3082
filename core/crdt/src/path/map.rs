//! A sorted map with paths as keys, used for example for the lists and texts of a document.

use alloc::vec;
use alloc::vec::Vec;

use crate::collections::hint::Hint;
use crate::collections::sorted::{Sorted, Spot};
use crate::path::order::Probe;
use crate::{Path, PathRef};

/// A map from paths to values, sorted by path.
#[derive(Clone, Debug, Default)]
#[doc(hidden)]
pub struct ByPath<V> {
    paths: Paths,
    /// The values, indexed by the slot of their path. A free slot holds the default value.
    values: Vec<V>,
}

/// The keys of a [`ByPath`]. This type is not generic, so that a WebAssembly module has its code only once.
#[derive(Clone, Debug, Default)]
struct Paths {
    sorted: Sorted<Path>,
    /// A cache from a path's hash bucket to its probable slot. It avoids a binary search, which would compare the long
    /// common prefixes of nested paths at every step.
    hints: Vec<usize>,
    /// The slot of the last successful lookup. One edit looks up the same path up to ten times.
    last: Hint,
}

impl<V: Default> ByPath<V> {
    pub fn is_empty(&self) -> bool {
        self.paths.sorted.is_empty()
    }

    pub fn get(&self, path: &Path) -> Option<&V> {
        self.at(path.as_ref())
    }

    pub fn at(&self, path: PathRef<'_>) -> Option<&V> {
        self.values.get(self.paths.slot(path).ok()?)
    }

    /// Iterates over the entries at and under a path.
    pub fn under<'a>(
        &'a self,
        path: &Path,
    ) -> impl Iterator<Item = (&'a Path, &'a V)> + Clone + use<'a, V> {
        let (Ok(mut position) | Err(mut position)) = self.paths.find(path.as_ref());
        let path = path.clone();
        core::iter::from_fn(move || {
            let (found, slot) = self.paths.next_under(&mut position, &path)?;
            Some((found, self.values.get(slot)?))
        })
    }

    /// Returns the value at a path, first inserting the default value if there is none.
    pub fn get_or_insert(&mut self, path: PathRef<'_>) -> &mut V {
        let slot = self.paths.slot_or_insert(path, None);
        self.value_in_slot(slot)
    }

    /// Like [`get_or_insert`](Self::get_or_insert), but a new key shares the bytes of `path` instead of copying them.
    pub fn get_or_insert_shared(&mut self, path: &Path) -> &mut V {
        let slot = self.paths.slot_or_insert(path.as_ref(), Some(path));
        self.value_in_slot(slot)
    }

    fn value_in_slot(&mut self, slot: usize) -> &mut V {
        if slot == self.values.len() {
            self.values.push(V::default());
        }
        &mut self.values[slot]
    }

    pub fn remove(&mut self, path: PathRef<'_>) {
        if let Some(slot) = self.paths.remove(path) {
            self.values[slot] = V::default();
        }
    }
}

impl Paths {
    /// Returns the slot of a path, or the position at which to insert it.
    fn slot(&self, path: PathRef<'_>) -> Result<usize, Spot> {
        if let Some(Some(found)) = self.sorted.slots().get(self.last.get())
            && found.as_ref() == path
        {
            return Ok(self.last.get());
        }
        self.search(path).inspect(|&slot| self.last.set(slot))
    }

    fn search(&self, path: PathRef<'_>) -> Result<usize, Spot> {
        if !self.hints.is_empty()
            && let Some(&slot) = self.hints.get(path.bucket(self.hints.len()))
            && let Some(Some(found)) = self.sorted.slots().get(slot)
            && found.as_ref() == path
        {
            return Ok(slot);
        }
        let mut position = self.find(path)?;
        self.sorted.advance(&mut position).ok_or(position)
    }

    fn next_under(&self, position: &mut Spot, under: &Path) -> Option<(&Path, usize)> {
        let slot = self.sorted.advance(position)?;
        let path = self.sorted.slots().get(slot)?.as_ref()?;
        path.is_under(under).then_some((path, slot))
    }

    fn slot_or_insert(&mut self, path: PathRef<'_>, owned: Option<&Path>) -> usize {
        self.slot(path).unwrap_or_else(|position| {
            let slot = self.sorted.next_slot();
            self.sorted
                .insert(position, owned.map_or_else(|| path.to_path(), Path::clone));
            self.add_hint(slot);
            self.last.set(slot);
            slot
        })
    }

    /// Removes a path, and returns the slot that it occupied.
    fn remove(&mut self, path: PathRef<'_>) -> Option<usize> {
        self.sorted.remove(self.find(path).ok()?);
        Some(self.sorted.next_slot())
    }

    fn add_hint(&mut self, slot: usize) {
        let (slots, mut new) = (self.sorted.slots(), slot..slot + 1);
        // A single entry is found as fast without a hint.
        if slots.len() < 2 {
            return;
        }
        if self.hints.len() < 4 * slots.len() {
            (self.hints, new) = (vec![0; 12 * slots.len()], 0..slots.len());
        }
        for slot in new {
            if let Some(Some(path)) = slots.get(slot) {
                let bucket = path.as_ref().bucket(self.hints.len());
                self.hints[bucket] = slot;
            }
        }
    }

    fn find(&self, path: PathRef<'_>) -> Result<Spot, Spot> {
        let probe = Probe::new(path.as_bytes());
        self.sorted.search(|other| probe.compare(other.as_bytes()))
    }
}
