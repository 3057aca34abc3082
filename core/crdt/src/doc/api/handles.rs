//! Editing a document with Rust values.

use serde::Serialize;

use super::typed::{ItemId, to_json};
use crate::Micros;
use crate::doc::{Doc, DocError, Held, Key, Place, Shape};

/// A handle for editing a document with typed values, all at one timestamp. See [`Doc::edit`].
///
/// # Errors
///
/// Opening a container never fails. A write fails if the top-level name starts with a zero character, if containers are
/// nested more than 30 levels deep, or if the replica ID [can no longer write](DocError::Store). A write that must
/// create its container also fails if an enclosing key or item holds something else, or if an enclosing list item was
/// deleted.
#[derive(Debug)]
pub struct Edit<'a> {
    doc: &'a mut Doc,
    now: Micros,
}

/// A container to write to. A place that cannot exist is reported by the first write.
#[derive(Debug)]
struct Handle<'a> {
    doc: &'a mut Doc,
    now: Micros,
    place: Result<Place, DocError>,
}

/// A handle for editing a map. A nested container is created by the first write to it.
#[derive(Debug)]
pub struct MapMut<'a>(Handle<'a>);

/// A handle for editing a list.
#[derive(Debug)]
pub struct ListMut<'a>(Handle<'a>);

/// A handle for editing a set of strings.
#[derive(Debug)]
pub struct SetMut<'a>(Handle<'a>);

/// A handle for editing a text. The methods that end in `_utf8` count bytes, and the others count UTF-16 code units.
///
/// ```
/// use quorate::crdt::ReplicaId;
/// use quorate::crdt::doc::Doc;
/// use quorate::{Micros, NodeId};
///
/// let mut doc = Doc::new(ReplicaId::first(NodeId(1)));
/// doc.edit(Micros(1)).text("menu").push_str("Café noir")?;
/// let noir = doc.text("menu").find("noir").expect("it is in the text");
///
/// let mut edit = doc.edit(Micros(2));
/// edit.text("menu").delete_utf8(noir, "noir".len())?;
/// edit.text("menu").insert_utf8(noir, "crème")?;
/// assert_eq!(doc.text("menu"), "Café crème");
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug)]
pub struct TextMut<'a>(Handle<'a>);

/// A handle for editing a counter.
#[derive(Debug)]
pub struct CounterMut<'a>(Handle<'a>);

/// A handle for editing a boolean flag.
#[derive(Debug)]
pub struct FlagMut<'a>(Handle<'a>);

impl Doc {
    /// Returns a handle for editing the document with typed values. `now` is the time since the Unix epoch, and decides
    /// between concurrent writes. Needs the feature `serde`.
    ///
    /// ```
    /// use quorate::crdt::ReplicaId;
    /// use quorate::crdt::doc::Doc;
    /// use quorate::{Micros, NodeId};
    ///
    /// let mut doc = Doc::new(ReplicaId::first(NodeId(1)));
    /// let mut edit = doc.edit(Micros(1));
    /// let mut todos = edit.list("todos");
    /// let tent = todos.push_map()?;
    /// todos.map(&tent).set("title", "tent")?;
    /// todos.map(&tent).counter("votes").add(2)?;
    ///
    /// #[derive(Debug, PartialEq, serde::Deserialize)]
    /// struct Todo {
    ///     title: String,
    ///     votes: i64,
    /// }
    /// for (id, todo) in doc.list("todos").iter() {
    ///     assert_eq!(id, tent);
    ///     assert_eq!(todo.to::<Todo>()?, Todo { title: "tent".into(), votes: 2 });
    /// }
    /// assert!(doc.list("todos").get::<u32>(0).is_err());
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub fn edit(&mut self, now: Micros) -> Edit<'_> {
        Edit { doc: self, now }
    }
}

/// The methods that open a container by name, for a type with a method `open`.
macro_rules! containers {
    ($what:literal) => {
        #[doc = concat!("Returns a handle for editing the map ", $what)]
        pub fn map(&mut self, name: &str) -> MapMut<'_> {
            MapMut(self.open(name, Shape::Map))
        }

        #[doc = concat!("Returns a handle for editing the list ", $what)]
        pub fn list(&mut self, name: &str) -> ListMut<'_> {
            ListMut(self.open(name, Shape::List))
        }

        #[doc = concat!("Returns a handle for editing the text ", $what)]
        pub fn text(&mut self, name: &str) -> TextMut<'_> {
            TextMut(self.open(name, Shape::Text))
        }

        #[doc = concat!("Returns a handle for editing the set ", $what)]
        pub fn set_of(&mut self, name: &str) -> SetMut<'_> {
            SetMut(self.open(name, Shape::Set))
        }

        #[doc = concat!("Returns a handle for editing the counter ", $what)]
        pub fn counter(&mut self, name: &str) -> CounterMut<'_> {
            CounterMut(self.open(name, Shape::Counter))
        }

        #[doc = concat!("Returns a handle for editing the flag ", $what)]
        pub fn flag(&mut self, name: &str) -> FlagMut<'_> {
            FlagMut(self.open(name, Shape::Flag))
        }
    };
}

impl Edit<'_> {
    containers!("with this top-level name.");

    fn open(&mut self, name: &str, shape: Shape) -> Handle<'_> {
        Handle {
            doc: self.doc,
            now: self.now,
            place: Place::new(name, shape).ok_or(DocError::BadName),
        }
    }
}

impl MapMut<'_> {
    containers!("under this key.");

    /// Sets a key to a value, stored as JSON. The value is replaced as a whole; use [`map`](Self::map) for fields that
    /// merge.
    ///
    /// # Errors
    ///
    /// Fails if the value cannot be serialized as JSON, or if the map [is not writable](Edit#errors).
    pub fn set(&mut self, key: &str, value: &(impl Serialize + ?Sized)) -> Result<(), DocError> {
        self.0.put(Key::Name(key), Held::Json(&to_json(value)?))
    }

    /// Sets a key to a byte string, which JavaScript reads as a `Uint8Array`.
    ///
    /// # Errors
    ///
    /// Fails if the map [is not writable](Edit#errors).
    pub fn set_bytes(&mut self, key: &str, bytes: &[u8]) -> Result<(), DocError> {
        self.0.put(Key::Name(key), Held::Bytes(bytes))
    }

    /// Deletes a key with its contents. Returns whether the key existed.
    ///
    /// # Errors
    ///
    /// Fails if the map [is not writable](Edit#errors).
    pub fn remove(&mut self, key: &str) -> Result<bool, DocError> {
        self.0
            .with(|doc, now, map| doc.remove(now, map, Key::Name(key)))
    }

    /// Deletes all keys.
    ///
    /// # Errors
    ///
    /// Fails if the map [is not writable](Edit#errors).
    pub fn clear(&mut self) -> Result<(), DocError> {
        self.0.with(Doc::clear)
    }

    fn open(&mut self, key: &str, shape: Shape) -> Handle<'_> {
        self.0.within(Key::Name(key), shape)
    }
}

impl ListMut<'_> {
    /// Inserts a value at an index and returns the new item's ID.
    ///
    /// # Errors
    ///
    /// Fails if the index is beyond the end, if the value cannot be serialized as JSON, if no position is left there,
    /// or if the list [is not writable](Edit#errors).
    pub fn insert(
        &mut self,
        index: usize,
        value: &(impl Serialize + ?Sized),
    ) -> Result<ItemId, DocError> {
        self.insert_held(Some(index), Held::Json(&to_json(value)?))
    }

    /// Appends a value and returns the new item's ID.
    ///
    /// # Errors
    ///
    /// Fails if the value cannot be serialized as JSON, or if the list [is not writable](Edit#errors).
    pub fn push(&mut self, value: &(impl Serialize + ?Sized)) -> Result<ItemId, DocError> {
        self.insert_held(None, Held::Json(&to_json(value)?))
    }

    /// Inserts an empty map at an index and returns the new item's ID. Fill it through [`map`](Self::map).
    ///
    /// # Errors
    ///
    /// Fails if the index is beyond the end, if no position is left there, or if the list
    /// [is not writable](Edit#errors).
    pub fn insert_map(&mut self, index: usize) -> Result<ItemId, DocError> {
        self.insert_held(Some(index), Held::Container(Shape::Map))
    }

    /// Appends an empty map and returns the new item's ID.
    ///
    /// # Errors
    ///
    /// Fails if the list [is not writable](Edit#errors).
    pub fn push_map(&mut self) -> Result<ItemId, DocError> {
        self.insert_held(None, Held::Container(Shape::Map))
    }

    /// Returns a handle for editing the map that a list item holds.
    pub fn map(&mut self, id: &ItemId) -> MapMut<'_> {
        MapMut(self.0.within(Key::Item(&id.0), Shape::Map))
    }

    /// Replaces the value of an item.
    ///
    /// # Errors
    ///
    /// Fails if the item was deleted, if the value cannot be serialized as JSON, or if the list
    /// [is not writable](Edit#errors).
    pub fn set(&mut self, id: &ItemId, value: &(impl Serialize + ?Sized)) -> Result<(), DocError> {
        self.0.put(Key::Item(&id.0), Held::Json(&to_json(value)?))
    }

    /// Moves an item so that it has this index afterwards.
    ///
    /// # Errors
    ///
    /// Fails if the item was deleted, if the index is out of range, if no position is left there, or if the list
    /// [is not writable](Edit#errors).
    pub fn move_to(&mut self, id: &ItemId, index: usize) -> Result<(), DocError> {
        self.0.with(|doc, now, list| {
            let from = doc.index_of(list, &id.0).ok_or(DocError::Deleted)?;
            doc.shift(now, list, from, index)
        })
    }

    /// Deletes an item with its contents. Returns whether the item existed.
    ///
    /// # Errors
    ///
    /// Fails if the list [is not writable](Edit#errors).
    pub fn remove(&mut self, id: &ItemId) -> Result<bool, DocError> {
        self.0
            .with(|doc, now, list| doc.remove(now, list, Key::Item(&id.0)))
    }

    /// Deletes all items.
    ///
    /// # Errors
    ///
    /// Fails if the list [is not writable](Edit#errors).
    pub fn clear(&mut self) -> Result<(), DocError> {
        self.0.with(Doc::clear)
    }

    fn insert_held(&mut self, index: Option<usize>, value: Held<'_>) -> Result<ItemId, DocError> {
        self.0.with(|doc, now, list| {
            let index = index.unwrap_or_else(|| doc.length(list));
            doc.insert(now, list, index, value).map(ItemId)
        })
    }
}

impl TextMut<'_> {
    /// Inserts a string at a UTF-8 offset.
    ///
    /// # Errors
    ///
    /// Fails if the offset is beyond the end or inside a character, or if the text [is not writable](Edit#errors).
    pub fn insert_utf8(&mut self, offset: usize, string: &str) -> Result<(), DocError> {
        self.0
            .with(|doc, now, text| doc.insert_text_utf8(now, text, offset, string))
    }

    /// Deletes `length` UTF-8 bytes, starting at an offset.
    ///
    /// # Errors
    ///
    /// Fails if the range extends beyond the end or splits a character, or if the text [is not writable](Edit#errors).
    pub fn delete_utf8(&mut self, offset: usize, length: usize) -> Result<(), DocError> {
        self.0
            .with(|doc, now, text| doc.delete_text_utf8(now, text, offset, length))
    }

    /// Inserts a string at a UTF-16 index. For bytes, use [`insert_utf8`](Self::insert_utf8).
    ///
    /// # Errors
    ///
    /// Fails if the index is beyond the end or inside a surrogate pair, or if the text [is not writable](Edit#errors).
    pub fn insert(&mut self, index: usize, string: &str) -> Result<(), DocError> {
        self.0
            .with(|doc, now, text| doc.insert_text(now, text, index, string))
    }

    /// Appends a string.
    ///
    /// # Errors
    ///
    /// Fails if the text [is not writable](Edit#errors).
    pub fn push_str(&mut self, string: &str) -> Result<(), DocError> {
        self.0
            .with(|doc, now, text| doc.insert_text(now, text, doc.len(text), string))
    }

    /// Deletes `length` UTF-16 code units, starting at an index. For bytes, use [`delete_utf8`](Self::delete_utf8).
    ///
    /// # Errors
    ///
    /// Fails if the range extends beyond the end or splits a surrogate pair, or if the text
    /// [is not writable](Edit#errors).
    pub fn delete(&mut self, index: usize, length: usize) -> Result<(), DocError> {
        self.0
            .with(|doc, now, text| doc.delete_text(now, text, index, length))
    }

    /// Deletes all characters.
    ///
    /// # Errors
    ///
    /// Fails if the text [is not writable](Edit#errors).
    pub fn clear(&mut self) -> Result<(), DocError> {
        self.0.with(Doc::clear)
    }
}

impl SetMut<'_> {
    /// Adds an element.
    ///
    /// # Errors
    ///
    /// Fails if the set [is not writable](Edit#errors).
    pub fn insert(&mut self, element: &str) -> Result<(), DocError> {
        self.0.with(|doc, now, set| doc.add(now, set, element))
    }

    /// Removes an element. Returns whether it was in the set.
    ///
    /// # Errors
    ///
    /// Fails if the set [is not writable](Edit#errors).
    pub fn remove(&mut self, element: &str) -> Result<bool, DocError> {
        self.0.with(|doc, now, set| doc.discard(now, set, element))
    }

    /// Removes all elements.
    ///
    /// # Errors
    ///
    /// Fails if the set [is not writable](Edit#errors).
    pub fn clear(&mut self) -> Result<(), DocError> {
        self.0.with(Doc::clear)
    }
}

impl CounterMut<'_> {
    /// Adds an amount, which may be negative.
    ///
    /// # Errors
    ///
    /// Fails if this replica's total would overflow an `i64`, or if the counter [is not writable](Edit#errors).
    pub fn add(&mut self, amount: i64) -> Result<(), DocError> {
        self.0
            .with(|doc, now, counter| doc.increment(now, counter, amount))
    }

    /// Resets the counter to zero.
    ///
    /// # Errors
    ///
    /// Fails if the counter [is not writable](Edit#errors).
    pub fn clear(&mut self) -> Result<(), DocError> {
        self.0.with(Doc::clear)
    }
}

impl FlagMut<'_> {
    /// Enables or disables the flag.
    ///
    /// # Errors
    ///
    /// Fails if the flag [is not writable](Edit#errors).
    pub fn set(&mut self, is_up: bool) -> Result<(), DocError> {
        self.0.with(|doc, now, flag| doc.raise(now, flag, is_up))
    }
}

impl Handle<'_> {
    fn with<R>(
        &mut self,
        edit: impl FnOnce(&mut Doc, Micros, &Place) -> Result<R, DocError>,
    ) -> Result<R, DocError> {
        edit(
            self.doc,
            self.now,
            self.place.as_ref().map_err(|error| *error)?,
        )
    }

    fn put(&mut self, key: Key<'_>, value: Held<'_>) -> Result<(), DocError> {
        self.with(|doc, now, place| doc.put(now, place, key, value))
    }

    fn within(&mut self, key: Key<'_>, shape: Shape) -> Handle<'_> {
        let place = self.place.as_ref().map_err(|error| *error);
        Handle {
            place: place.and_then(|place| place.within(key, shape).ok_or(DocError::TooDeep)),
            doc: self.doc,
            now: self.now,
        }
    }
}
