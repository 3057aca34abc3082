//! Lists. Their items are [entries](super::entries), in the order of their [positions](position).
//!
//! An item's *name* is the position at which it was inserted. It is the item's key in the store and its ID in the API,
//! and never changes. A move writes a new position into a register inside the item. So the store has the items in the
//! order of their names, and a [`Sequence`] derived from it has them in the order of the list.

mod fraction;
#[cfg(feature = "serde")]
pub(in crate::doc) mod handle;
pub(in crate::doc) mod order;
pub(in crate::doc) mod position;
pub(in crate::doc) mod sequence;
pub(in crate::doc) mod trail;

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::internal::path::order_of;
use quorate_crdt::{Live, Path};

use super::entries::{check, entries};
use crate::doc::paths::layout::{item_of, moved_path, register_path};
use crate::doc::paths::position::{LONGEST, is_position};
use crate::doc::{Doc, DocError, Held, Json, Key, Place, Shape};
use position::{Positions, Purpose};
use sequence::Sequence;

/// If a new position would exceed the format's limit, the items around it are [spread out](Doc::spread), as far as the
/// nearest positions of at most this many bytes. Reaching the limit takes thousands of insertions, each between the
/// ones before.
const ROOMY: usize = 64;

impl Doc {
    /// Returns the number of items in a list. O(1).
    pub fn length(&self, list: &Place) -> usize {
        let items = self.lists.get(&list.path).filter(|_| self.exists(list));
        items.map_or(0, Sequence::len)
    }

    /// Returns the ID of the list item at an index, or `None` if the index is out of range. The ID stays the same when
    /// the item moves. O(log n).
    pub fn item(&self, list: &Place, index: usize) -> Option<&[u8]> {
        let item = self.lists.get(&list.path)?.get(index)?;
        self.exists(list).then(|| item.name())
    }

    /// Returns the index of the list item with the ID `name`, or `None` if it is not in the list. O(log n).
    pub fn index_of(&self, list: &Place, name: &[u8]) -> Option<usize> {
        let index = self.lists.get(&list.path)?.find(name)?;
        self.exists(list).then_some(index)
    }

    /// Inserts a value into a list and returns the new item's ID. O(log n).
    ///
    /// # Errors
    ///
    /// Fails if `list` is not a list, if the value is invalid JSON, if the index is beyond the end or has no position
    /// left, or if the container [is not writable](Self#write-errors).
    pub fn insert(
        &mut self,
        now: Micros,
        list: &Place,
        index: usize,
        value: Held<'_>,
    ) -> Result<Vec<u8>, DocError> {
        Ok(self.insert_entry(now, list, index, value)?.0)
    }

    /// Inserts a map with these fields into a list, and returns the new item's ID.
    ///
    /// This has the same effect as [`insert`](Self::insert) and a [`put`](Self::put) for each field, but is faster.
    ///
    /// # Errors
    ///
    /// Fails if a value is invalid JSON, if the map would be nested too deeply, or if [`insert`](Self::insert) fails.
    pub fn insert_map(
        &mut self,
        now: Micros,
        list: &Place,
        index: usize,
        fields: &[(&str, Held<'_>)],
    ) -> Result<Vec<u8>, DocError> {
        for &(_, value) in fields {
            check(value)?;
        }
        if !list.can_nest() {
            return Err(DocError::TooDeep);
        }
        let (name, entry) = self.insert_entry(now, list, index, Held::Container(Shape::Map))?;
        let map = entry.child(Shape::Map.segment());
        for &(key, value) in fields {
            self.hold(now, &map.child(key.as_bytes()), value)?;
        }
        Ok(name)
    }

    /// Moves the list item at index `from` so that it has index `to` afterwards. O(log n).
    ///
    /// # Errors
    ///
    /// Fails if `list` is not a list, if an index is out of range, if no position is left at `to`, or if the replica ID
    /// is in use elsewhere or exhausted.
    pub fn shift(
        &mut self,
        now: Micros,
        list: &Place,
        from: usize,
        to: usize,
    ) -> Result<(), DocError> {
        list.expect(Shape::List)?;
        self.confirm(list);
        let len = self.length(list);
        for index in [from, to] {
            if index >= len {
                return Err(DocError::OutOfRange { index, len });
            }
        }
        let Some(name) = self
            .item(list, from)
            .filter(|_| from != to)
            .map(<[u8]>::to_vec)
        else {
            return Ok(());
        };
        // The item is still in the list. If it moves towards the end, the items up to `to` will each move down by one,
        // so it must go after the item that is at `to` now.
        let position = self.position_at(now, list, to + usize::from(from < to), Purpose::Move)?;
        self.write(now, &moved_path(&list.entry(Key::Item(&name))), &position)
    }

    /// Moves each item to the position that it has in `saved`.
    pub(super) fn restore_order(
        &mut self,
        now: Micros,
        saved: &Self,
        list: &Place,
    ) -> Result<(), DocError> {
        let Some(items) = saved.lists.get(&list.path) else {
            return Ok(());
        };
        for item in items.iter() {
            let index = self.index_of(list, item.name());
            if index.and_then(|index| self.position(list, index)) != Some(&item.position) {
                let entry = list.entry(Key::Item(item.name()));
                self.write(now, &moved_path(&entry), &item.position)?;
            }
        }
        Ok(())
    }

    /// Appends a list as a JSON array.
    pub(super) fn put_list(&self, json: &mut Json, list: &Place, events: &[Live<'_>]) {
        let mut names = Vec::new();
        if let Some(items) = self.lists.get(&list.path).filter(|list| list.has_moved()) {
            for item in items.iter() {
                names.push(item.name());
            }
        }
        // `entries` is in the order of the names, and `ranks` maps each index of the list to its entry. If no item has
        // moved, the two orders are equal. `names` is then empty, and nothing is sorted.
        let entries = entries(self, list, events);
        let mut ranks: Vec<usize> = (0..entries.len()).collect();
        for (rank, &index) in order_of(&names).iter().enumerate() {
            debug_assert_eq!(item_of(&entries[rank].key()), Some(names[index]));
            ranks[index] = rank;
        }
        json.text.push('[');
        for (index, &rank) in ranks.iter().enumerate() {
            json.separate(index);
            self.put_entry(json, &entries[rank], events);
        }
        json.text
            .push_str(self.previewed(&list.path).unwrap_or_default());
        json.text.push(']');
    }

    /// Inserts an item, and returns its ID and its entry.
    fn insert_entry(
        &mut self,
        now: Micros,
        list: &Place,
        index: usize,
        value: Held<'_>,
    ) -> Result<(Vec<u8>, Path), DocError> {
        list.expect(Shape::List)?;
        check(value)?;
        self.confirm(list);
        let len = self.length(list);
        if index > len {
            return Err(DocError::OutOfRange { index, len });
        }
        self.ensure(now, list)?;
        let name = self.position_at(now, list, index, Purpose::Insertion)?;
        let entry = list.entry(Key::Item(&name));
        self.hold(now, &entry, value)?;
        Ok((name, entry))
    }

    /// Returns a new position before the item at an index, or at the end. If there is no room, it makes some.
    fn position_at(
        &mut self,
        now: Micros,
        list: &Place,
        index: usize,
        purpose: Purpose,
    ) -> Result<Vec<u8>, DocError> {
        let mut position = self.between(now, list, index, purpose);
        if position.len() > LONGEST {
            // Undo must not move these items back, past those that others have inserted among them since.
            self.untracked(|doc| doc.spread(now, list, index))?;
            position = self.between(now, list, index, purpose);
        }
        is_position(&position)
            .then_some(position)
            .ok_or(DocError::Crowded)
    }

    /// Moves the adjacent items with long positions around an index to short positions, in the same order.
    fn spread(&mut self, now: Micros, list: &Place, index: usize) -> Result<(), DocError> {
        let is_long = |index: usize| {
            self.position(list, index)
                .is_some_and(|position| position.len() > ROOMY)
        };
        let mut start = index;
        let mut entries = Vec::new();
        // Before the first item, the index wraps to one that has no position.
        while is_long(start.wrapping_sub(1)) {
            start -= 1;
        }
        while let Some(name) = self
            .item(list, start + entries.len())
            .filter(|_| is_long(start + entries.len()))
        {
            entries.push(list.entry(Key::Item(name)));
        }
        let right = self
            .position(list, start + entries.len())
            .map(<[u8]>::to_vec);
        // A new generator puts these items into one new bunch. Their positions then differ only in a rising index, and
        // stay short.
        let mut positions = Positions::new(self.session_number(now).wrapping_add(1));
        let mut left = self
            .position(list, start.wrapping_sub(1))
            .map(<[u8]>::to_vec);
        for entry in &entries {
            let position = positions.between(left.as_deref(), right.as_deref(), Purpose::Move);
            if !is_position(&position) {
                return Err(DocError::Crowded);
            }
            // No user asked for this move. With the earliest time, it loses to any concurrent move that one did.
            self.write(Micros::ZERO, &moved_path(entry), &position)?;
            left = Some(position);
        }
        Ok(())
    }

    /// Returns a new position between the items at `index - 1` and `index`. It may be too long to store.
    fn between(&mut self, now: Micros, list: &Place, index: usize, purpose: Purpose) -> Vec<u8> {
        let mut positions = self
            .positions
            .take()
            .unwrap_or_else(|| Positions::new(self.session_number(now)));
        let left = self.position(list, index.wrapping_sub(1));
        let right = self.position(list, index);
        // A template's ID is a hash of its events, so every release has to derive the same positions for it. A template
        // therefore ignores the purpose, and resumes no bunch.
        let new = if self.is_template {
            positions.between(left, right, Purpose::Insertion)
        } else {
            // If an earlier session of this node wrote the left item, the new item continues that session's bunch. So
            // items that a user appends stay together across a reload.
            left.filter(|&left| {
                purpose == Purpose::Insertion
                    && !positions.has_made(left)
                    && self.has_written(list, left)
            })
            .and_then(|left| positions.resume(left, right))
            .unwrap_or_else(|| positions.between(left, right, purpose))
        };
        self.positions = Some(positions);
        new
    }

    /// Returns whether this node has written the item that was inserted at a position. A position that a move made is
    /// the name of no item, so the result for it is `false`.
    fn has_written(&self, list: &Place, position: &[u8]) -> bool {
        let register = register_path(list.entry(Key::Item(position)).as_ref());
        let mut writes = self.store.live_in(register.as_ref());
        // Every replica writes the items of a struct's default, at the time zero, so no node owns them.
        writes.any(|it| it.dot.replica.node == self.store.replica().node && it.at != Micros::ZERO)
    }

    fn position(&self, list: &Place, index: usize) -> Option<&[u8]> {
        Some(&self.lists.get(&list.path)?.get(index)?.position)
    }
}
