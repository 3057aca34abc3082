//! The entries of maps and lists. Each has a register, which holds a value or names a container.

use alloc::borrow::Cow;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::{Live, Path, PathRef};

use crate::doc::json::is_json;
use crate::doc::notes::ALL;
use crate::doc::paths::layout::{moved_path, register_path, shape_of_key};
use crate::doc::paths::mark::is_mark;
use crate::doc::paths::register::{REGISTER, compete, latest_time, payload};
use crate::doc::{Doc, DocBug, DocError, Held, Json, Key, Place, RegisterWrite as _, Shape};

/// Reading this many events takes about as long as a search that skips them.
const WORTH_A_SEARCH: usize = 8;

/// What a key or an item holds, with where it lies.
pub(in crate::doc) struct Entry<'a> {
    pub(in crate::doc) key: PathRef<'a>,
    pub(in crate::doc) path: PathRef<'a>,
    pub(in crate::doc) held: Held<'a>,
    /// Where its events are among those of its container.
    events: core::ops::Range<usize>,
}

impl Entry<'_> {
    pub(in crate::doc) fn key(&self) -> Cow<'_, [u8]> {
        self.key.only().unwrap_or_default()
    }
}

impl Doc {
    /// Returns the value of a map key or a list item, or `None` if it does not exist.
    pub fn get(&self, place: &Place, key: Key<'_>) -> Option<Held<'_>> {
        let held = self.held(&place.entry(key))?;
        self.exists(place).then_some(held)
    }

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

    /// Gives a map or a list the entries that it has in `saved`.
    pub(super) fn restore_entries(
        &mut self,
        now: Micros,
        saved: &Self,
        place: &Place,
    ) -> Result<(), DocError> {
        let mut current = Vec::new();
        for entry in self.entries(place) {
            current.push(entry.path.to_path());
        }
        for entry in current.iter().filter(|entry| saved.held(entry).is_none()) {
            self.keep(place)?;
            self.delete_under(now, place.path.as_ref(), entry, ALL)?;
        }
        for Entry { path, held, .. } in saved.entries(place) {
            let entry = path.to_path();
            let inner = match held {
                Held::Container(shape) => Some(Place::in_entry(&entry, shape)),
                _ => None,
            };
            if self.held(&entry) != Some(held) {
                if let Some(inner) = &inner {
                    // If the step both deleted and restored a hidden character, undo would leave it, and its container.
                    self.untracked(|doc| {
                        doc.erase_texts(now, &inner.path, &|text| inner.holds(text.path))
                    })?;
                }
                self.hold(now, &entry, held)?;
            }
            if let Some(inner) = &inner {
                self.restore_container(now, saved, inner)?;
            }
        }
        Ok(())
    }

    /// Makes an entry hold this, and nothing of what was there.
    pub(in crate::doc) fn hold(
        &mut self,
        now: Micros,
        entry: &Path,
        value: Held<'_>,
    ) -> Result<(), DocError> {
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
        let later = if self.injects(DocBug::WriteInheritsLatestTime) {
            latest_time(&self.store).since(now)
        } else {
            Micros::ZERO
        };
        let mut payload = payload(later, value);
        // With a stamp of all zeros, `correct_revivals` would take this counter for the mistake of release 0.2.0.
        if now + later == Micros::ZERO
            && !self.is_template
            && *value == *Held::Container(Shape::Counter).to_value()
        {
            payload[1] = 1;
        }
        self.record(now, path, Some(&payload), ALL)
    }

    /// What is in a map or a list, in the order of the store. The containers inside are skipped.
    pub(in crate::doc) fn entries(&self, place: &Place) -> impl Iterator<Item = Entry<'_>> {
        let (mut events, mut nested) = (Vec::new(), 0);
        let mut next = self.store.live_from(&place.path);
        while let Some(event) = next.next()
            && let Some(inside) = event.path.relative_to(place.path.as_ref())
            && let Some(rest @ [kind, ..]) = inside.below(1).map(PathRef::as_bytes)
        {
            events.push(event);
            nested = if *kind == REGISTER[0] { 0 } else { nested + 1 };
            if nested == WORTH_A_SEARCH {
                let bytes = event.path.as_bytes();
                let entry = PathRef::trusted(&bytes[..bytes.len() - rest.len()]);
                (next, nested) = (self.store.live_from(&entry.child(&[kind + 1])), 0);
            }
        }
        entries(self, place, &events).into_iter()
    }

    /// The live events in a map or a list, at any depth. A large counter has only its first.
    pub(super) fn events_in(&self, place: &Place) -> Vec<Live<'_>> {
        let mut events = Vec::new();
        if matches!(place.shape, Shape::Map | Shape::List) {
            for event in self.outline_from(&place.path) {
                if !event.path.is_under(place.path.as_ref()) {
                    break;
                }
                // Doubling all the way would leave twice as much memory behind.
                if events.len() == self.store.live_len() / 16 {
                    events.reserve_exact(self.store.live_len() - events.len());
                }
                events.push(event);
            }
        }
        events
    }

    pub(super) fn put_entry(&self, json: &mut Json, entry: &Entry<'_>, events: &[Live<'_>]) {
        if let Held::Container(shape) = entry.held {
            let place = Place {
                path: entry.path.child(shape.segment()),
                shape,
            };
            self.put_contents(json, &place, &events[entry.events.clone()]);
        } else {
            self.put_held(json, entry.path, entry.held);
        }
    }

    /// Writes what an entry holds.
    pub(in crate::doc) fn put_held(&self, json: &mut Json, entry: PathRef<'_>, held: Held<'_>) {
        match held {
            Held::Json(text) => json.text.push_str(text),
            Held::Bytes(bytes) => {
                json.bytes.push((json.text.len(), bytes.to_vec()));
                json.text.push_str("null");
            }
            Held::Container(shape) => {
                let place = Place::in_entry(&entry.to_path(), shape);
                self.put_place(json, &place);
            }
        }
    }
}

/// What is in a map or a list, every key once, given the live events under its entry or its path.
pub(super) fn entries<'a>(doc: &Doc, place: &Place, events: &[Live<'a>]) -> Vec<Entry<'a>> {
    let mut entries = Vec::with_capacity(events.len().min(32));
    // All paths start with the container's entry, which need not be compared.
    let shared = place.path.as_ref().above(1);
    let mut next = 0;
    while let Some(first) = events.get(next) {
        let start = next;
        let Some((key, rest)) = first
            .path
            .after(shared)
            .relative_to(place.path.as_ref().after(shared))
            .and_then(PathRef::split_escaped)
        else {
            next += 1;
            continue;
        };
        let bytes = first.path.as_bytes();
        let path = PathRef::trusted(&bytes[..bytes.len() - rest.as_bytes().len()]);
        let (own, mut best) = (path.after(shared), None);
        while let Some(&event) = events.get(next)
            && let Some(rest) = event.path.after(shared).relative_to(own)
        {
            if matches!(rest.as_bytes().try_into(), Ok(REGISTER)) && !is_mark(event) {
                compete(&mut best, event);
            }
            next += 1;
        }
        let held = match best {
            Some(best) => best.held(),
            None => doc.undone.shape(&path.to_path()).map(Held::Container),
        };
        if shape_of_key(key) == Some(place.shape)
            && let Some(held) = held
        {
            entries.push(Entry {
                key: path.after(place.path.as_ref()),
                path,
                held,
                events: start..next,
            });
        }
    }
    entries
}

pub(super) fn check(value: Held<'_>) -> Result<(), DocError> {
    match value {
        Held::Json(text) if !is_json(text) => Err(DocError::NotJson),
        _ => Ok(()),
    }
}
