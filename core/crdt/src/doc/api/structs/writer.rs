//! Applies the difference between two versions of a struct to a document that may have changed since the first.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use serde_json::from_str;

use super::diff::{common, fields, object, sources, splices};
use crate::doc::json::{elements, members};
use crate::doc::{Cursor, Doc, DocError, Held, Key, Place, Shape, Stick};
use crate::text::Sequence;
use crate::{Micros, Path};

/// A container as it was read, with the identities that its JSON lacks.
#[derive(Debug)]
pub(super) struct Seen {
    shape: Shape,
    /// Of a list: its JSON and the IDs of its items.
    json: String,
    items: Vec<Vec<u8>>,
    characters: Sequence,
}

impl Seen {
    pub(super) fn of(doc: &Doc, place: &Place) -> Self {
        let mut seen = Self {
            shape: place.shape,
            json: String::new(),
            items: Vec::new(),
            characters: doc.characters(place).clone(),
        };
        if place.shape == Shape::List {
            seen.json = doc.json(place).with_arrays();
            seen.items.extend(
                (0..)
                    .map_while(|index| doc.item(place, index))
                    .map(Vec::from),
            );
        }
        seen
    }

    /// The ID of each item that the struct has.
    fn ids(&self, items: &[&str]) -> Vec<Option<&[u8]>> {
        if items.len() == self.items.len() && items.iter().all(|item| item.starts_with('{')) {
            // A struct may know only some fields, so its contents say less than its index.
            return self.items.iter().map(|id| Some(&id[..])).collect();
        }
        // The list may have been read into a set, which reorders it.
        let stored = sources(&elements(&self.json).unwrap_or_default(), items);
        stored
            .into_iter()
            .map(|index| Some(&self.items[index?][..]))
            .collect()
    }
}

pub(super) struct Writer<'a> {
    pub(super) doc: &'a mut Doc,
    pub(super) now: Micros,
    pub(super) seen: &'a BTreeMap<Path, Seen>,
    /// The names of the enum variants in the new version.
    pub(super) variants: BTreeSet<&'static str>,
}

impl Writer<'_> {
    pub(super) fn map(&mut self, map: &Place, old: &str, new: &str) -> Result<(), DocError> {
        let mut old = fields(old);
        for (key, value) in fields(new) {
            self.entry(
                map,
                Key::Name(&key),
                old.remove(&key).unwrap_or_default(),
                value,
            )?;
        }
        for key in old.keys() {
            self.doc.remove(self.now, map, Key::Name(key))?;
        }
        Ok(())
    }

    /// Writes one field or item. `old` is empty if it was absent.
    fn entry(&mut self, outer: &Place, key: Key<'_>, old: &str, new: &str) -> Result<(), DocError> {
        if old == new {
            return Ok(());
        }
        let entry = outer.entry(key);
        let (seen, held) = (self.seen.get(&entry), self.doc.held(&entry));
        // A deletion wins over an edit inside the container, as it does if the two are concurrent.
        if seen.is_some_and(|seen| held != Some(Held::Container(seen.shape))) {
            return Ok(());
        }
        match held {
            Some(Held::Container(shape)) if outer.can_nest() => {
                let inner = Place::in_entry(&entry, shape);
                if self.container(&inner, seen, old, new)? {
                    return Ok(());
                }
            }
            Some(Held::Json(current)) if current.starts_with('{') => {
                let patched = self.patch(current, old, new);
                if patched == current {
                    return Ok(());
                }
                return self.doc.put(self.now, outer, key, Held::Json(&patched));
            }
            Some(Held::Bytes(_)) => {
                if let Ok(bytes) = from_str::<Vec<u8>>(new) {
                    return self.doc.put(self.now, outer, key, Held::Bytes(&bytes));
                }
            }
            _ => {}
        }
        let held = self.held_for(outer, new);
        self.doc.put(self.now, outer, key, held)?;
        self.fill(&entry, held, new)
    }

    /// Edits a container in place. Returns `false` if its kind cannot hold the new value.
    fn container(
        &mut self,
        place: &Place,
        seen: Option<&Seen>,
        old: &str,
        new: &str,
    ) -> Result<bool, DocError> {
        let now = self.now;
        let written = match place.shape {
            Shape::Map => self
                .continues(&self.doc.json(place).text, new)
                .then(|| self.map(place, old, new)),
            Shape::List => elements(new)
                .map(|new| self.list(place, seen, &elements(old).unwrap_or_default(), &new)),
            Shape::Set => from_str(new)
                .ok()
                .map(|new| self.set(place, &from_str(old).unwrap_or_default(), &new)),
            Shape::Counter => integer(new).map(|new| {
                let amount = new.saturating_sub(integer(old).unwrap_or(0));
                self.doc.increment(
                    now,
                    place,
                    amount.try_into().map_err(|_| DocError::Overflow)?,
                )
            }),
            Shape::Flag => new
                .parse()
                .ok()
                .map(|is_up| self.doc.raise(now, place, is_up)),
            Shape::Text => from_str::<String>(new).ok().map(|new| {
                self.text(
                    place,
                    seen.map_or(Sequence::EMPTY, |seen| &seen.characters),
                    &new,
                )
            }),
        };
        Ok(written.transpose()?.is_some())
    }

    fn list(
        &mut self,
        list: &Place,
        seen: Option<&Seen>,
        old: &[&str],
        new: &[&str],
    ) -> Result<(), DocError> {
        let ids = seen.map(|seen| seen.ids(old)).unwrap_or_default();
        let sources = sources(old, new);
        let mut in_old_order: Vec<_> = sources.iter().flatten().copied().map(Some).collect();
        in_old_order.sort_unstable();
        for (index, id) in ids.iter().enumerate() {
            if let Some(id) = id.filter(|_| in_old_order.binary_search(&Some(index)).is_err()) {
                self.doc.remove(self.now, list, Key::Item(id))?;
            }
        }
        // Only the items that changed their order are moved, so that other users' moves survive.
        let unmoved = common(&in_old_order, &sources);
        let mut next = 0;
        for ((item, source), unmoved) in new.iter().zip(sources).zip(unmoved) {
            let Some((source, id)) = source.and_then(|index| Some((index, (*ids.get(index)?)?)))
            else {
                let held = self.held_for(list, item);
                let id = self.doc.insert(self.now, list, next, held)?;
                self.fill(&list.entry(Key::Item(&id)), held, item)?;
                next += 1;
                continue;
            };
            if let Some(from) = self.doc.index_of(list, id) {
                let to = if unmoved.is_some() {
                    from
                } else {
                    next - usize::from(from < next)
                };
                self.doc.shift(self.now, list, from, to)?;
                self.entry(list, Key::Item(id), old[source], item)?;
                next = to + 1;
            }
        }
        Ok(())
    }

    fn set(
        &mut self,
        set: &Place,
        old: &BTreeSet<String>,
        new: &BTreeSet<String>,
    ) -> Result<(), DocError> {
        for element in old.difference(new) {
            self.doc.discard(self.now, set, element)?;
        }
        new.difference(old)
            .try_for_each(|element| self.doc.add(self.now, set, element))
    }

    /// Characters are addressed by position, so none is deleted that arrived after the read.
    fn text(&mut self, text: &Place, old: &Sequence, new: &str) -> Result<(), DocError> {
        for (range, inserted) in splices(&old.text(), new) {
            let [from, to] = [range.start, range.end].map(|offset| {
                let gap = old.index_of(offset).and_then(|index| old.seek(index));
                gap.expect("a splice starts and ends between characters")
            });
            let index = self
                .doc
                .cursor_index(text, &Cursor::at(old, from, Stick::Left));
            self.doc.keep(text)?;
            self.doc.insert_text(self.now, text, index, inserted)?;
            self.doc
                .delete_characters(self.now, &text.path, &old.range(from, to))?;
        }
        Ok(())
    }

    /// Applies the difference to a plain value, whose other fields stay as they are.
    fn patch(&self, current: &str, old: &str, new: &str) -> String {
        let Some(stored) = members(current).filter(|_| self.continues(current, new)) else {
            return new.into();
        };
        let (old, mut new) = (fields(old), fields(new));
        let mut patched = Vec::new();
        for (key, current) in stored {
            match (old.get(&key).copied(), new.remove(&key)) {
                (old, new) if old == new => patched.push((key, current.into())),
                (old, Some(new)) => {
                    patched.push((key, self.patch(current, old.unwrap_or_default(), new)));
                }
                (_, None) => {}
            }
        }
        new.retain(|key, value| old.get(key) != Some(value));
        object(
            patched
                .into_iter()
                .chain(new.into_iter().map(|(key, value)| (key, value.into()))),
        )
    }

    /// Whether `new` is an object whose fields can be merged into `current`. Two variants of an enum cannot be mixed.
    fn continues(&self, current: &str, new: &str) -> bool {
        match members(new).as_deref() {
            Some([(key, _)]) if self.variants.contains(key.as_str()) => {
                fields(current).contains_key(key)
            }
            members => members.is_some(),
        }
    }

    /// How a new value is stored.
    fn held_for<'v>(&self, outer: &Place, value: &'v str) -> Held<'v> {
        if outer.can_nest() && self.continues("", value) {
            Held::Container(Shape::Map)
        } else {
            Held::Json(value)
        }
    }

    fn fill(&mut self, entry: &Path, held: Held<'_>, value: &str) -> Result<(), DocError> {
        match held {
            Held::Container(shape) => self.map(&Place::in_entry(entry, shape), "", value),
            _ => Ok(()),
        }
    }
}

/// A counter may have been read into a float.
fn integer(json: &str) -> Option<i128> {
    json.strip_suffix(".0").unwrap_or(json).parse().ok()
}
