//! Storing structs field by field.
//!
//! Values stay JSON text throughout, so no number is rounded on the way.

mod diff;
mod writer;

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::{Deref, DerefMut};

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::deserialize::ReadError;
use crate::doc::containers::handle::to_json;
use crate::doc::containers::survey::survey;
use crate::doc::json::is_json;
use crate::doc::{Doc, DocError, Edit, Held, MapMut, Place, Shape};
use crate::{Micros, Path};
use writer::{Seen, Writer};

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
/// doc.edit(Micros(1)).map("card").assign(&Card { title: "Tent".into(), done: false })?;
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
    /// The struct serialized again, which has its defaults and lacks the keys that it does not know.
    json: String,
    /// The containers inside, by entry.
    seen: BTreeMap<Path, Seen>,
}

impl<T: Serialize + DeserializeOwned> Draft<T> {
    pub(super) fn read(doc: &Doc, map: &Place) -> Result<Self, ReadError> {
        let value: T = doc
            .json(map)
            .to()
            .map_err(|error| error.under(doc, map.path.as_ref()))?;
        let json = to_json(&value).map_err(|error| ReadError::new(&error))?;
        Ok(Self {
            value,
            base: Base::new(doc, map, json),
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
    /// The draft is consumed, because a second write would repeat its additions.
    ///
    /// # Errors
    ///
    /// Fails with [`DocError::Deleted`] if the map was deleted, and otherwise like [`MapMut::assign`].
    pub fn update<T: Serialize>(&mut self, draft: Draft<T>) -> Result<(), DocError> {
        let Draft { value, base } = draft;
        if !self.doc.exists(&base.map) {
            return Err(DocError::Deleted);
        }
        base.write(self.doc, self.now, &value)
    }
}

impl MapMut<'_> {
    /// Stores each field of a struct under its own key, so that concurrent edits of different fields merge.
    ///
    /// Only fields that differ from the map's current contents are written. Containers keep their kinds, and keys that
    /// `T` does not know stay. A new nested struct or map becomes a map. A new sequence or enum becomes a plain value.
    ///
    /// To change a struct that you read earlier, use a [`Draft`]: `assign` would revert the edits that arrived since.
    ///
    /// # Errors
    ///
    /// Fails if the value does not serialize as a JSON object, or if the map [is not writable](Edit#errors).
    pub fn assign<T: Serialize + DeserializeOwned>(&mut self, value: &T) -> Result<(), DocError> {
        self.0.with(|doc, now, map| {
            let base = match Draft::<T>::read(doc, map) {
                // A field that was filled in by its default has to be written too.
                Ok(draft) => Base {
                    json: diff::shared_fields(&draft.base.json, &doc.json(map).text),
                    ..draft.base
                },
                Err(_) => Base::new(
                    doc,
                    map,
                    diff::shared_fields(&doc.json(map).with_arrays(), &to_json(value)?),
                ),
            };
            base.write(doc, now, value)
        })
    }
}

impl Base {
    fn new(doc: &Doc, map: &Place, json: String) -> Self {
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
            json,
            seen,
        }
    }

    fn write(&self, doc: &mut Doc, now: Micros, value: &impl Serialize) -> Result<(), DocError> {
        // There is no rollback, so the whole value is checked before the first write.
        let json = to_json(value)?;
        let variants = survey(value)?;
        if !is_json(&json) {
            return Err(DocError::NotJson);
        }
        if !json.starts_with('{') {
            return Err(DocError::WrongShape { is: Shape::Map });
        }
        doc.ensure(now, &self.map)?;
        Writer {
            doc,
            now,
            seen: &self.seen,
            variants,
        }
        .map(&self.map, &self.json, &json)
    }
}
