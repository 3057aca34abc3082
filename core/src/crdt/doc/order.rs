//! Keeps the order of lists in step with the store.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::Doc;
use super::layout::{self, item_of, moved_path};
use super::read::held_at;
use super::register::{REGISTER, value_at};
use super::sequence::Sequence;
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
        if items.place(name, position)
            && let Some(positions) = &mut self.positions
        {
            positions.note_vacancy();
        }
        if items.len() == 0 {
            self.lists.remove(list);
        }
    }

    /// Builds the order of all lists from the store.
    pub(super) fn find_lists(&mut self) {
        self.lists = ByPath::default();
        // The store is sorted, so a list ends before the lists around it go on.
        let (mut open, mut moved) = (Vec::<(PathRef<'_>, Vec<Box<[u8]>>)>::new(), Vec::new());
        let mut close = |(list, names)| *self.lists.make(list) = Sequence::of(names);
        self.store.each(&mut |events| {
            for event in events {
                let Some(entry) = layout::item_entry(event.path) else {
                    continue;
                };
                if entry.as_bytes().len() + REGISTER.len() < event.path.as_bytes().len() {
                    moved.push(event.path.to_path());
                    continue;
                }
                let list = layout::parent(entry, 1);
                while let Some(ended) = open.pop_if(|(open, _)| !list.is_under(*open)) {
                    close(ended);
                }
                if open.last().is_none_or(|(open, _)| *open != list) {
                    open.push((list, Vec::new()));
                }
                if let (Some((_, names)), Some(segment)) = (
                    open.last_mut(),
                    entry.relative_to(list).and_then(PathRef::only),
                ) && names.last().is_none_or(|last| **last != segment[1..])
                {
                    names.push(segment[1..].into());
                }
            }
        });
        while let Some(ended) = open.pop() {
            close(ended);
        }
        for path in moved {
            self.settle(path.as_ref());
        }
    }
}
