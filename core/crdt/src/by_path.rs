//! Values by path, such as the lists and the texts of a document.

use alloc::vec;
use alloc::vec::Vec;

use super::path_order::compare;
use super::sorted::{Sorted, Spot};
use crate::{Path, PathRef};

/// Values by path.
#[derive(Clone, Debug, Default)]
pub(super) struct ByPath<V> {
    entries: Sorted<(Path, V)>,
    /// The slot that a path probably has, by its bucket. Nested paths share long prefixes, which a search would compare
    /// again at every step.
    hints: Vec<usize>,
}

impl<V> ByPath<V> {
    pub(super) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    pub(super) fn get(&self, path: &Path) -> Option<&V> {
        self.at(path.as_ref())
    }

    pub(super) fn at(&self, path: PathRef<'_>) -> Option<&V> {
        let entry = self.entries.slots()[self.slot(path).ok()?].as_ref();
        Some(&entry?.1)
    }

    /// The entries at and under a path.
    pub(super) fn under<'a>(
        &'a self,
        path: &Path,
    ) -> impl Iterator<Item = &'a (Path, V)> + Clone + use<'a, V> {
        let (Ok(start) | Err(start)) = self.find(path.as_ref());
        let path = path.clone();
        self.entries
            .from(start)
            .take_while(move |entry| entry.0.is_under(&path))
    }

    /// The value at a path, which is made if there is none.
    pub(super) fn make(&mut self, path: PathRef<'_>) -> &mut V
    where
        V: Default,
    {
        let slot = self.slot(path).unwrap_or_else(|spot| {
            let slot = self.entries.next_slot();
            self.entries.insert(spot, (path.to_path(), V::default()));
            self.add_hint(slot);
            slot
        });
        &mut self.entries.in_slot(slot).expect("it was found").1
    }

    pub(super) fn remove(&mut self, path: PathRef<'_>) {
        if let Ok(spot) = self.find(path) {
            self.entries.remove(spot);
        }
    }

    /// The slot of a path, or the spot where it belongs.
    fn slot(&self, path: PathRef<'_>) -> Result<usize, Spot> {
        if !self.hints.is_empty()
            && let slot = self.hints[path.bucket(self.hints.len())]
            && let Some((found, _)) = &self.entries.slots()[slot]
            && found.as_ref() == path
        {
            return Ok(slot);
        }
        let spot = self.find(path)?;
        self.entries.slot(spot).ok_or(spot)
    }

    fn add_hint(&mut self, slot: usize) {
        let (slots, mut new) = (self.entries.slots(), slot..slot + 1);
        // A single entry is found as fast without a hint.
        if slots.len() < 2 {
            return;
        }
        if self.hints.len() < 4 * slots.len() {
            (self.hints, new) = (vec![0; 12 * slots.len()], 0..slots.len());
        }
        for slot in new {
            if let Some((path, _)) = &slots[slot] {
                let bucket = path.as_ref().bucket(self.hints.len());
                self.hints[bucket] = slot;
            }
        }
    }

    fn find(&self, path: PathRef<'_>) -> Result<Spot, Spot> {
        self.entries
            .search(|(other, _)| compare(other.as_bytes(), path.as_bytes()))
    }
}
