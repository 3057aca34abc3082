//! Changing a document.
//!
//! Whatever can be wrong with a call is found before its first event. Some calls make several events; they are
//! sent together, as everything made since the last exchange is.

use alloc::vec::Vec;

use crate::Micros;
use crate::codec::hash;
use crate::doc::containers::list::position::{LONGEST, Positions, Purpose, is_position};
use crate::doc::json::is_json;
use crate::doc::notes::ALL;
use crate::doc::paths::layout::{Held, item_of, moved_path, register_path};
use crate::doc::paths::register::{latest_time, payload};
use crate::doc::{Doc, DocError, DocRule, Key, Place, Shape};
use crate::{Live, Path, ReplicaId};

/// If a new position would exceed the format's limit, the items around it are spread out. That takes thousands of
/// insertions, each between the ones before. The neighbours with positions up to this length stay.
const ROOMY: usize = 64;

impl Doc {
    /// Sets the value of a map key or a list item, replacing the previous value.
    ///
    /// # Errors
    ///
    /// Fails if the key does not match the container's type, if the value is invalid JSON, if the item was deleted, or
    /// if the container [is not writable](Self#write-errors).
    pub fn put(
        &mut self,
        now: Micros,
        place: &Place,
        key: Key<'_>,
        value: Held<'_>,
    ) -> Result<(), DocError> {
        let shape = match key {
            Key::Name(_) => Shape::Map,
            Key::Item(_) => Shape::List,
        };
        place.expect(shape)?;
        check(value)?;
        let entry = place.entry(key);
        if matches!(key, Key::Item(_)) && self.get(place, key).is_none() {
            return Err(DocError::Deleted);
        }
        self.ensure(now, place)?;
        self.hold(now, &entry, value)
    }

    /// Deletes a map key or a list item with its contents. Returns whether it existed.
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or exhausted.
    pub fn remove(&mut self, now: Micros, place: &Place, key: Key<'_>) -> Result<bool, DocError> {
        if self.get(place, key).is_none() {
            return Ok(false);
        }
        self.keep(place)?;
        self.delete_under(now, place.path.as_ref(), &place.entry(key), ALL)?;
        Ok(true)
    }

    /// Deletes the contents of a container and keeps the container.
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or exhausted.
    pub fn clear(&mut self, now: Micros, place: &Place) -> Result<(), DocError> {
        if !self.exists(place) {
            return Ok(());
        }
        self.keep(place)?;
        if place.shape == Shape::Counter {
            return self.clear_counter(now, &place.path);
        }
        self.delete_under(now, place.path.as_ref(), &place.path, &|live| {
            place.holds(live.path)
        })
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
        list.can_nest().then_some(()).ok_or(DocError::TooDeep)?;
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
        let position = self.position_at(now, list, to + usize::from(from < to), Purpose::Move)?;
        self.write(now, &moved_path(&list.entry(Key::Item(&name))), &position)
    }

    /// Adds an element to a set.
    ///
    /// # Errors
    ///
    /// Fails if `set` is not a set, or if the container [is not writable](Self#write-errors).
    pub fn add(&mut self, now: Micros, set: &Place, element: &str) -> Result<(), DocError> {
        set.expect(Shape::Set)?;
        self.ensure(now, set)?;
        self.record(now, &set.path.child(element.as_bytes()), Some(&[]), ALL)
    }

    /// Removes an element from a set. Returns whether it existed.
    ///
    /// # Errors
    ///
    /// Fails if `set` is not a set, or if the replica ID is in use elsewhere or exhausted.
    pub fn discard(&mut self, now: Micros, set: &Place, element: &str) -> Result<bool, DocError> {
        set.expect(Shape::Set)?;
        if !self.contains(set, element) {
            return Ok(false);
        }
        self.keep(set)?;
        self.record(now, &set.path.child(element.as_bytes()), None, ALL)?;
        Ok(true)
    }

    /// Enables or disables a flag.
    ///
    /// # Errors
    ///
    /// Fails if `flag` is not a flag, or if the container [is not writable](Self#write-errors).
    pub fn raise(&mut self, now: Micros, flag: &Place, up: bool) -> Result<(), DocError> {
        flag.expect(Shape::Flag)?;
        self.ensure(now, flag)?;
        if !up {
            self.keep(flag)?;
        }
        self.record(now, &flag.path, up.then_some(&[]), ALL)
    }

    /// Makes the containers that a place lies in, as far as they are not there.
    pub(in crate::doc) fn ensure(&mut self, now: Micros, place: &Place) -> Result<(), DocError> {
        if self.confirm(place) {
            return Ok(());
        }
        for (entry, shape) in place.enclosing() {
            match self.held(&entry) {
                Some(Held::Container(found)) if found == shape => {}
                Some(Held::Container(found)) => return Err(DocError::Occupied { by: Some(found) }),
                Some(_) => return Err(DocError::Occupied { by: None }),
                None if entry.last().is_some_and(|key| item_of(&key).is_some()) => {
                    return Err(DocError::Deleted);
                }
                None => self.hold(now, &entry, Held::Container(shape))?,
            }
        }
        Ok(())
    }

    /// Returns `true` only if a container exists, and makes the next checks of that cheap.
    pub(in crate::doc) fn confirm(&mut self, place: &Place) -> bool {
        self.cache
            .existing
            .confirm(&self.store, place.path.as_ref(), place.shape)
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

    /// Makes an entry hold this, and nothing of what was there.
    fn hold(&mut self, now: Micros, entry: &Path, value: Held<'_>) -> Result<(), DocError> {
        let needs_stamp = now == Micros::ZERO && value == Held::Container(Shape::Counter);
        let value = value.to_value();
        if !needs_stamp && self.record_if_alone(now, entry, &value)? {
            return Ok(());
        }
        let register = register_path(entry.as_ref());
        let is_content = |live: Live<'_>| {
            // An item keeps its position.
            live.path != register.as_ref() && live.path != moved_path(entry).as_ref()
        };
        if self.contents(entry).any(is_content) {
            if self.held(entry).is_some() {
                self.delete_under(now, entry.as_ref(), entry, &is_content)?;
            } else {
                // Leftovers of a deleted container, which undo must not bring back.
                self.untracked(|doc| doc.delete_under(now, entry.as_ref(), entry, &is_content))?;
            }
        }
        self.write(now, &register, &value)?;
        // The entry may have been empty for a moment, and with it an undone container around it.
        self.undone.touch(register.as_ref());
        self.update_undone();
        Ok(())
    }

    /// Writes to the register at a path, in place of all values that were seen.
    pub(in crate::doc) fn write(
        &mut self,
        now: Micros,
        path: &Path,
        value: &[u8],
    ) -> Result<(), DocError> {
        let later = if self.keeps(DocRule::LaterWriteWins) {
            Micros::ZERO
        } else {
            latest_time(&self.store).since(now)
        };
        let mut payload = payload(later, value);
        // With a stamp of all zeros, `correct_revival` would take this counter for the mistake of an older release.
        if now + later == Micros::ZERO
            && !self.is_template
            && *value == *Held::Container(Shape::Counter).to_value()
        {
            payload[1] = 1;
        }
        self.record(now, path, Some(&payload), ALL)
    }

    /// A number that neither another program with this replica ID nor a later session under it draws.
    pub(in crate::doc) fn session_number(&self, now: Micros) -> u64 {
        let ReplicaId { node, incarnation } = self.store.replica();
        let made = self.store.context().get(self.store.replica());
        let numbers = [node.0, incarnation, made, now.0 ^ self.salt].map(u64::to_le_bytes);
        hash(numbers.as_flattened())
    }

    /// A position before the item at an index of a list.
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

    /// Gives short positions to the items around an index, in the same order.
    fn spread(&mut self, now: Micros, list: &Place, index: usize) -> Result<(), DocError> {
        let is_long = |index: usize| {
            self.position(list, index)
                .is_some_and(|position| position.len() > ROOMY)
        };
        let (mut start, mut entries) = (index, Vec::new());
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
        // A bunch of their own, so that their positions only count up.
        let mut positions = Positions::new(self.session_number(now).wrapping_add(1));
        let mut left = self
            .position(list, start.wrapping_sub(1))
            .map(<[u8]>::to_vec);
        for entry in &entries {
            let position = positions.between(left.as_deref(), right.as_deref(), Purpose::Move);
            is_position(&position)
                .then_some(())
                .ok_or(DocError::Crowded)?;
            // With the earliest time, it loses to any concurrent move.
            self.write(Micros::ZERO, &moved_path(entry), &position)?;
            left = Some(position);
        }
        Ok(())
    }

    fn between(&mut self, now: Micros, list: &Place, index: usize, purpose: Purpose) -> Vec<u8> {
        let mut positions = self
            .positions
            .take()
            .unwrap_or_else(|| Positions::new(self.session_number(now)));
        let new = positions.between(
            self.position(list, index.wrapping_sub(1)),
            self.position(list, index),
            // Every release has to derive the same events from a template.
            if self.is_template {
                Purpose::Insertion
            } else {
                purpose
            },
        );
        self.positions = Some(positions);
        new
    }

    fn position(&self, list: &Place, index: usize) -> Option<&[u8]> {
        Some(&self.lists.get(&list.path)?.get(index)?.position)
    }
}

fn check(value: Held<'_>) -> Result<(), DocError> {
    match value {
        Held::Json(text) if !is_json(text) => Err(DocError::NotJson),
        _ => Ok(()),
    }
}
