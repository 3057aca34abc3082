//! Keeps the order of lists in step with the store.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::Doc;
use super::layout::{self, item_of, moved_path};
use super::read::held_at;
use super::register::{REGISTER, value_at};
use super::sequence::Sequence;
use crate::by_path::ByPath;
use crate::path_order::compare;
use crate::text::distinct;
use crate::{Path, PathRef};

impl Doc {
    /// Updates the position of an item after an event at this path was added or removed. Other paths are ignored.
    pub(super) fn settle(&mut self, path: PathRef<'_>) {
        let Some((list, entry)) = layout::list_and_entry(path) else {
            return;
        };
        let Some(segment) = entry.after(list).only() else {
            return;
        };
        let Some(name) = item_of(&segment) else {
            return;
        };
        let entry = entry.to_path();
        let first = self.store.live_under(&entry).next();
        let position = first.and_then(|first| {
            // A move would sort before the value.
            if first.path.after(entry.as_ref()).as_bytes() == REGISTER {
                return Some(name);
            }
            held_at(&self.store, &entry)?;
            Some(value_at(&self.store, &moved_path(&entry)).unwrap_or(name))
        });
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

    /// Settles each path once. Settling reads all concurrent values of an item, and each of them may have changed.
    pub(super) fn settle_all(&mut self, paths: Vec<Path>) {
        for path in distinct(paths) {
            self.settle(path.as_ref());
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
                let Some((list, entry)) = layout::list_and_entry(event.path) else {
                    continue;
                };
                if entry.as_bytes().len() + REGISTER.len() < event.path.as_bytes().len() {
                    moved.push(event.path.to_path());
                    continue;
                }
                while open.last().is_none_or(|(open, _)| *open != list) {
                    match open.pop_if(|(open, _)| !list.is_under(*open)) {
                        Some(ended) => close(ended),
                        None => open.push((list, Vec::new())),
                    }
                }
                if let (Some((_, names)), Some(segment)) =
                    (open.last_mut(), entry.after(list).only())
                    && names
                        .last()
                        .is_none_or(|last| compare(last, &segment[1..]).is_ne())
                {
                    names.push(segment[1..].into());
                }
            }
        });
        while let Some(ended) = open.pop() {
            close(ended);
        }
        self.settle_all(moved);
    }
}
