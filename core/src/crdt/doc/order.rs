//! Keeps the order of lists in step with the store.

use alloc::vec::Vec;

use super::Doc;
use super::layout::{self, Part, item_of, moved_path, part_of};
use super::read::held_at;
use super::register::value_at;
use crate::crdt::PathRef;
use crate::crdt::by_path::ByPath;

impl Doc {
    /// Updates the position of an item after an event at this path was added or removed. Other paths are ignored.
    pub(super) fn settle(&mut self, path: PathRef<'_>) {
        let Some(entry) = layout::item_entry(path) else {
            return;
        };
        let Some(segment) = entry.last() else { return };
        let Some(name) = item_of(&segment) else {
            return;
        };
        let entry = entry.to_path();
        let position = held_at(&self.store, &entry).map(|_| {
            let moved = value_at(&self.store, &moved_path(&entry));
            moved.unwrap_or(name)
        });
        let list = layout::parent(entry.as_ref(), 1);
        let items = self.lists.make(list);
        items.place(name, position);
        if items.len() == 0 {
            self.lists.remove(list);
        }
    }

    /// Builds the order of all lists from the store.
    pub(super) fn find_lists(&mut self) {
        self.lists = ByPath::default();
        let mut moved = Vec::new();
        for live in self
            .store
            .iter()
            .filter(|live| layout::may_name_item(live.path))
        {
            match part_of(live.path) {
                Some(Part::Held) => {
                    let entry = layout::parent(live.path, 1);
                    if let Some(name) = entry.last().as_deref().and_then(item_of) {
                        // The store is sorted, so each item goes to the end of its list.
                        self.lists
                            .make(layout::parent(entry, 1))
                            .place(name, Some(name));
                    }
                }
                Some(Part::Moved) => moved.push(live.path.to_path()),
                _ => {}
            }
        }
        for path in moved {
            self.settle(path.as_ref());
        }
    }
}
