//! Storing structs field by field.
//!
//! Values stay JSON text throughout, so no number is rounded on the way.

mod diff;
mod fields;
mod identity;
mod items;
mod plain;
mod probe;
mod reader;
mod rejection;
mod value;
mod variants;
mod writer;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::{Deref, DerefMut};

use quorate_base::Micros;
use quorate_crdt::Path;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::deserialize::ReadError;
use crate::doc::containers::survey::{Form, Kind, Role};
use crate::doc::{Doc, DocError, Edit, Held, Key, MapMut, Place, Shape};
use diff::Pairing;
use probe::{Outcome, Schema, Site};
use value::Value;
use writer::{Change, Seen, Writer};

/// A struct that was read from a map by [`Map::draft`](crate::doc::Map::draft). Change it like the `T` itself, and pass
/// it to [`Edit::update`].
///
/// It remembers what it read, so only your changes are written, even if other edits have arrived since.
///
/// ```
/// use quorate::crdt::ReplicaId;
/// use quorate::crdt::doc::Doc;
/// use quorate::{Micros, NodeId};
///
/// #[derive(serde::Serialize, serde::Deserialize)]
/// struct Card {
///     title: String,
///     done: bool,
/// }
///
/// let mut doc = Doc::new(ReplicaId::first(NodeId(1)));
/// doc.edit(Micros(1)).map("card").store(&Card { title: "Tent".into(), done: false })?;
///
/// let mut card = doc.map("card").draft::<Card>()?;
/// card.done = true;
/// doc.edit(Micros(2)).map("card").set("title", "Small tent")?;
/// doc.edit(Micros(3)).update(card)?;
/// assert_eq!(doc.to_json().text, r#"{"card":{"done":true,"title":"Small tent"}}"#);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug)]
#[non_exhaustive]
pub struct Draft<T> {
    value: T,
    base: Base,
}

/// A map as it was read.
#[derive(Debug)]
struct Base {
    map: Place,
    json: String,
    /// The struct serialized again, which has its defaults and lacks the keys that it does not know.
    old: Value,
    /// The containers inside, by entry.
    seen: BTreeMap<Path, Seen>,
    /// The entries whose stored values the struct rejects, and which it has not read.
    rejected: BTreeSet<Path>,
    read: fn(&str) -> Outcome,
}

/// The public method that writes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Method {
    Store,
    Update,
}

impl<T: Serialize + DeserializeOwned> Draft<T> {
    pub(super) fn read(doc: &Doc, map: &Place) -> Result<Self, ReadError> {
        let (value, rejected) = doc
            .read_with_rejected::<T>(Some(map))
            .map_err(|error| error.under(doc, map.path.as_ref()))?;
        let old = Value::of(&value).map_err(|error| ReadError::new(&error))?;
        Ok(Self {
            value,
            base: Base {
                rejected,
                ..Base::new(doc, map, old, probe::read::<T>)
            },
        })
    }
}

impl<T> Deref for Draft<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.value
    }
}

impl<T> DerefMut for Draft<T> {
    fn deref_mut(&mut self) -> &mut T {
        &mut self.value
    }
}

impl Edit<'_> {
    /// Writes the changes that you made to a draft into the map that it was read from.
    ///
    /// A changed field keeps its kind of container: a text gets the insertions and deletions, a counter the difference,
    /// and a list or a set the added and removed items. Changes inside a container that was deleted since are dropped.
    /// A new sequence is stored as by [`MapMut::store`], unless the struct has plain arrays and no list.
    /// The draft is consumed, because a second write would repeat its additions.
    ///
    /// The items of a list are identified by their field `id`, `_id`, `uuid` or `guid`. Without one, a changed item
    /// continues a similar old item with which it shares a value that no other item has. Booleans and empty values do
    /// not count. So if you change an item's only such value, it is a new item, without the old one's concurrent edits.
    ///
    /// # Errors
    ///
    /// Fails with [`DocError::Deleted`] if the map was deleted, with [`DocError::Unreadable`] if your changes would
    /// make it unreadable, and otherwise like [`MapMut::store`].
    pub fn update<T: Serialize>(&mut self, draft: Draft<T>) -> Result<(), DocError> {
        let Draft { value, base } = draft;
        if !self.doc.exists(&base.map) {
            return Err(DocError::Deleted);
        }
        let new = Value::of(&value)?;
        if (base.read)(&new.json).is_err() && (base.read)(&base.old.json).is_ok() {
            return Err(DocError::Unreadable);
        }
        base.write(self.doc, self.now, &new, Method::Update)
    }
}

impl MapMut<'_> {
    /// Stores a struct so that concurrent edits merge: nested structs and maps become maps, and sequences become lists.
    /// A sequence of numbers or booleans that is not a set stays one plain value. [`Draft`] has an example.
    ///
    /// Only what differs from the map's contents is written, and keys that `T` does not know stay. Plain arrays and
    /// objects are converted. Replicas that store or convert the same items concurrently each add them.
    ///
    /// # Errors
    ///
    /// Fails with [`DocError::Unreadable`] if the map would not read back as this value. Also fails if the value does
    /// not serialize as a JSON object, or if the map [is not writable](Edit#errors).
    pub fn store<T: Serialize + DeserializeOwned>(&mut self, value: &T) -> Result<(), DocError> {
        let new = Value::of(value)?;
        let fingerprint = new.fingerprint();
        // Two variants without a tag would merge into one object with two keys.
        if new.kind == Kind::Variant || probe::read::<T>(&new.json).as_ref() != Ok(&fingerprint) {
            return Err(DocError::Unreadable);
        }
        self.0.with(|doc, now, map| {
            if let Ok(draft) = Draft::<T>::read(doc, map) {
                return draft.base.write(doc, now, &new, Method::Store);
            }
            let base = Base::of_unreadable(doc, map, &new, probe::read::<T>);
            if !doc.is_empty(map) {
                // The keys that stay may be in the way, and there is no rollback.
                let mut trial = doc.clone();
                base.write(&mut trial, now, &new, Method::Store)?;
                if !Draft::<T>::read(&trial, map)
                    .is_ok_and(|it| it.base.old.fingerprint() == fingerprint)
                {
                    return Err(DocError::Unreadable);
                }
            }
            base.write(doc, now, &new, Method::Store)
        })
    }
}

impl Base {
    fn new(doc: &Doc, map: &Place, old: Value, read: fn(&str) -> Outcome) -> Self {
        let mut seen = BTreeMap::new();
        let mut pending = Vec::from_iter(doc.exists(map).then(|| map.clone()));
        while let Some(outer) = pending.pop() {
            for entry in doc.entries(&outer) {
                if let Held::Container(shape) = entry.held {
                    let inner = Place::in_entry(&entry.path.to_path(), shape);
                    seen.insert(entry.path.to_path(), Seen::of(doc, &inner));
                    pending.extend(matches!(shape, Shape::Map | Shape::List).then_some(inner));
                }
            }
        }
        Self {
            map: map.clone(),
            json: doc.json(map).with_arrays(),
            old,
            seen,
            rejected: BTreeSet::new(),
            read,
        }
    }

    /// Takes the keys that the new value has for the known ones.
    fn of_unreadable(doc: &Doc, map: &Place, new: &Value, read: fn(&str) -> Outcome) -> Self {
        let known = diff::shared_fields(&doc.json(map).with_arrays(), &new.json);
        Self::new(doc, map, Value::new(&known, Form::default()), read)
    }

    fn write(
        &self,
        doc: &mut Doc,
        now: Micros,
        new: &Value,
        method: Method,
    ) -> Result<(), DocError> {
        if !new.is_object() {
            return Err(DocError::WrongShape { is: Shape::Map });
        }
        // Every release has to derive the same events from a template.
        let pairing = if doc.is_template {
            Pairing::Similar
        } else {
            Pairing::Recognized
        };
        let schema = Schema::new(self.read, pairing);
        let creates_lists = match method {
            Method::Store => true,
            // Every release has to derive the same events from a template.
            Method::Update if doc.is_template => false,
            Method::Update => {
                self.seen.values().any(|it| it.shape == Shape::List)
                    || !has_plain_array(doc, &self.map, schema.root(&self.old))
            }
        };
        doc.ensure(now, &self.map)?;
        let mut writer = Writer {
            doc,
            now,
            seen: &self.seen,
            rejected: &self.rejected,
            method,
            creates_lists,
            is_in_new_item: false,
        };
        writer.map(
            &self.map,
            Change {
                seen: &self.json,
                old: &self.old,
                new: schema.root(new),
            },
        )
    }
}

/// Whether a sequence outside the enums of a value is stored as a plain array, although `store` would convert it.
fn has_plain_array(doc: &Doc, map: &Place, site: Site<'_>) -> bool {
    site.value
        .parts
        .iter()
        .take_while(|part| part.role != Role::Tag)
        .any(|part| {
            let entry = map.entry(Key::Name(&part.key));
            match doc.held(&entry) {
                Some(Held::Json(_)) => {
                    matches!(part.kind, Kind::Sequence | Kind::Bytes)
                        && !site.part(part).is_numbers()
                }
                Some(Held::Container(Shape::Map)) => {
                    has_plain_array(doc, &Place::in_entry(&entry, Shape::Map), site.part(part))
                }
                _ => false,
            }
        })
}
