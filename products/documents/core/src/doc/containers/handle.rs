//! Editing a document with Rust values.

use alloc::string::String;

use quorate_base::Micros;
use serde::Serialize;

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
    pub(in crate::doc) doc: &'a mut Doc,
    pub(in crate::doc) now: Micros,
}

/// A container to write to. A place that cannot exist is reported by the first write.
#[derive(Debug)]
pub(in crate::doc) struct Handle<'a> {
    doc: &'a mut Doc,
    now: Micros,
    place: Result<Place, DocError>,
}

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
        pub fn map(&mut self, name: &str) -> $crate::doc::MapMut<'_> {
            $crate::doc::MapMut(self.open(name, Shape::Map))
        }

        #[doc = concat!("Returns a handle for editing the list ", $what)]
        pub fn list(&mut self, name: &str) -> $crate::doc::ListMut<'_> {
            $crate::doc::ListMut(self.open(name, Shape::List))
        }

        #[doc = concat!("Returns a handle for editing the text ", $what)]
        pub fn text(&mut self, name: &str) -> $crate::doc::TextMut<'_> {
            $crate::doc::TextMut(self.open(name, Shape::Text))
        }

        #[doc = concat!("Returns a handle for editing the set ", $what)]
        pub fn set_of(&mut self, name: &str) -> $crate::doc::SetMut<'_> {
            $crate::doc::SetMut(self.open(name, Shape::Set))
        }

        #[doc = concat!("Returns a handle for editing the counter ", $what)]
        pub fn counter(&mut self, name: &str) -> $crate::doc::CounterMut<'_> {
            $crate::doc::CounterMut(self.open(name, Shape::Counter))
        }

        #[doc = concat!("Returns a handle for editing the flag ", $what)]
        pub fn flag(&mut self, name: &str) -> $crate::doc::FlagMut<'_> {
            $crate::doc::FlagMut(self.open(name, Shape::Flag))
        }
    };
}

/// The method `existing`, for a type that wraps a [`Handle`].
macro_rules! existing {
    () => {
        /// Returns this handle only if its container exists, so that a write cannot create a deleted one again.
        pub fn existing(self) -> Option<Self> {
            self.0.exists().then_some(self)
        }
    };
}

pub(super) use {containers, existing};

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

impl Handle<'_> {
    pub(super) fn exists(&self) -> bool {
        self.place
            .as_ref()
            .is_ok_and(|place| self.doc.exists(place))
    }

    pub(in crate::doc) fn with<R>(
        &mut self,
        edit: impl FnOnce(&mut Doc, Micros, &Place) -> Result<R, DocError>,
    ) -> Result<R, DocError> {
        edit(
            self.doc,
            self.now,
            self.place.as_ref().map_err(|error| *error)?,
        )
    }

    pub(super) fn put(&mut self, key: Key<'_>, value: Held<'_>) -> Result<(), DocError> {
        self.with(|doc, now, place| doc.put(now, place, key, value))
    }

    pub(super) fn within(&mut self, key: Key<'_>, shape: Shape) -> Handle<'_> {
        let place = self.place.as_ref().map_err(|error| *error);
        Handle {
            place: place.and_then(|place| place.within(key, shape).ok_or(DocError::TooDeep)),
            doc: self.doc,
            now: self.now,
        }
    }
}

/// A value as the JSON that is stored.
pub(in crate::doc) fn to_json(value: &(impl Serialize + ?Sized)) -> Result<String, DocError> {
    let json = serde_json::to_string(value).map_err(|_| DocError::NotJson)?;
    if json.contains("null") {
        super::survey::survey(value)?;
    }
    Ok(json)
}
