//! Keeps the order of lists in step with the store.

use alloc::vec::Vec;

use quorate_crdt::internal::path::{ByPath, compare};
use quorate_crdt::text::distinct;
use quorate_crdt::{Live, Path, PathRef};

use super::sequence::{Item, Sequence};
use crate::doc::Doc;
use crate::doc::paths::layout::{self, ITEM, item_of, moved_path};
use crate::doc::paths::register::{REGISTER, Written, is_stand_in, value_at};

impl Doc {
    /// Updates the position of an item after an event at this path was added or removed. Other paths are ignored.
    pub(in crate::doc) fn settle(&mut self, path: PathRef<'_>) {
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
        let is_held = || {
            value_at(&self.store, &layout::register_path(entry.as_ref())).is_some()
                || self.undone.shape(&entry).is_some()
        };
        let first = self.store.live_under(&entry).next();
        let position = first.and_then(|first| {
            // A move would sort before the value.
            if first.path.after(entry.as_ref()).as_bytes() == REGISTER && !is_stand_in(first) {
                return Some(name);
            }
            is_held().then_some(())?;
            Some(value_at(&self.store, &moved_path(&entry)).unwrap_or(name))
        });
        self.cache.trail.forget(list);
        let items = self.lists.get_or_insert(list);
        if items.place(name, position)
            && let Some(positions) = &mut self.positions
        {
            positions.note_vacancy();
        }
        if items.len() == 0 {
            self.lists.remove(list);
        }
    }

    /// Adds an entry that was vacant, and now has a value, to its list. Keys of maps are ignored.
    pub(in crate::doc) fn settle_new(&mut self, entry: PathRef<'_>) {
        let list = entry.above(1);
        let key = entry.after(list);
        if key.as_bytes().first() == Some(&ITEM)
            && let Some(name) = key.only().as_deref().and_then(item_of)
        {
            self.cache.trail.forget(list);
            self.lists.get_or_insert(list).place(name, Some(name));
        }
    }

    /// Settles each path once. Settling reads all concurrent values of an item, and each of them may have changed.
    pub(in crate::doc) fn settle_all(&mut self, paths: Vec<Path>) {
        for path in distinct(paths) {
            self.settle(path.as_ref());
        }
    }
}

/// Builds the order of all lists from the live events, which it takes in the order of the store.
#[derive(Default)]
pub(in crate::doc) struct Orders<'a> {
    closed: ByPath<Sequence>,
    /// A list ends before the lists around it go on.
    open: Vec<OpenList<'a>>,
}

impl<'a> Orders<'a> {
    pub(in crate::doc) fn add(&mut self, event: Live<'a>) {
        let Some((path, entry)) = layout::list_and_entry(event.path) else {
            return;
        };
        while self.open.last().is_none_or(|open| open.path != path) {
            match self.open.pop_if(|open| !path.is_under(open.path)) {
                Some(ended) => self.close(ended),
                None => self.open.push(OpenList::new(path)),
            }
        }
        if let Some(list) = self.open.last_mut() {
            list.add(entry.after(path), event);
        }
    }

    pub(in crate::doc) fn finish(mut self) -> ByPath<Sequence> {
        while let Some(ended) = self.open.pop() {
            self.close(ended);
        }
        self.closed
    }

    fn close(&mut self, list: OpenList<'_>) {
        if !list.items.is_empty() {
            *self.closed.get_or_insert(list.path) = Sequence::of(list.items);
        }
    }
}

/// A list whose values and moves are being read in the order of the store.
struct OpenList<'a> {
    path: PathRef<'a>,
    items: Vec<Item>,
    /// The key of the item that is being read, its winning move so far, and whether it is in `items`.
    key: &'a [u8],
    moved: Option<Written<'a>>,
    is_added: bool,
}

impl<'a> OpenList<'a> {
    fn new(path: PathRef<'a>) -> Self {
        Self {
            path,
            items: Vec::new(),
            key: &[],
            moved: None,
            is_added: false,
        }
    }

    /// Takes a move or a value of the item with this key. The moves of an item come before its values.
    fn add(&mut self, key: PathRef<'a>, event: Live<'a>) {
        if compare(self.key, key.as_bytes()).is_ne() {
            self.key = key.as_bytes();
            self.moved = None;
            self.is_added = false;
        }
        let value_len = self.path.as_bytes().len() + self.key.len() + REGISTER.len();
        if event.path.as_bytes().len() > value_len {
            self.moved = self.moved.max(Written::of(event));
        } else if !self.is_added
            && let Some(name) = key.only().as_deref().and_then(item_of)
        {
            let position = self.moved.map_or(name, |moved| moved.value);
            self.items.push(Item::new(name, position));
            self.is_added = true;
        }
    }
}
