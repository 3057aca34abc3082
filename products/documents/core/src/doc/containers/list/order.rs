//! Keeps the order of lists in step with the store.
//!
//! A list's [`Sequence`] has exactly the items that hold a value or show an undone container. Each is at the position
//! of its winning move, or else at its name. To *settle* an item is to restore this from its events after a change.
//! [`Orders`] builds the sequences of a whole store at once.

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
            // An item's moves are under the segment `M`, which sorts before its register `R`. So if the first event is
            // a value, the item exists and has no move. That saves both lookups below.
            if first.path.after(entry.as_ref()).as_bytes() == REGISTER && !is_stand_in(first) {
                return Some(name);
            }
            is_held().then(|| value_at(&self.store, &moved_path(&entry)).unwrap_or(name))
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
    /// The lists around the last event, from the outermost. In path order, the events of a nested list are adjacent, so
    /// a list is complete as soon as an event lies outside it.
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
    /// The key of the item that is being read.
    key: &'a [u8],
    /// That item's winning move so far.
    moved: Option<Written<'a>>,
    /// Whether that item is in `items`. It can have several concurrent values, and only the first adds it.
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

    /// Takes a move or a value of the item with this key. The moves of an item sort before its values, so its position
    /// is known when the first value arrives. An item that has only moves is not added.
    fn add(&mut self, key: PathRef<'a>, event: Live<'a>) {
        if compare(self.key, key.as_bytes()).is_ne() {
            self.key = key.as_bytes();
            self.moved = None;
            self.is_added = false;
        }
        // The path of a value ends with the register directly after the key. That of a move is longer.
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
