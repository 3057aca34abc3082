//! Reading a document as Rust values.

use alloc::string::String;
use alloc::vec::Vec;

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::deserialize::ReadError;
use super::structs::Draft;
use crate::doc::json::text;
use crate::doc::{Doc, DocError, Held, ItemId, Json, Key, Place, Shape};

/// A read-only view of a map in a document. A map that does not exist reads as empty.
#[derive(Clone, Debug)]
pub struct Map<'a> {
    doc: &'a Doc,
    place: Option<Place>,
}

/// A read-only view of a list in a document. A list that does not exist reads as empty.
#[derive(Clone, Debug)]
pub struct List<'a> {
    doc: &'a Doc,
    place: Option<Place>,
}

/// A read-only view of the value of a map key or a list item.
#[derive(Clone, Debug)]
pub struct Item<'a> {
    doc: &'a Doc,
    container: Place,
    key: Vec<u8>,
    held: Held<'a>,
}

impl Doc {
    /// Returns a read-only view of the top-level map with this name.
    pub fn map(&self, name: &str) -> Map<'_> {
        let place = Place::new(name, Shape::Map);
        Map { doc: self, place }
    }

    /// Returns a read-only view of the top-level list with this name.
    pub fn list(&self, name: &str) -> List<'_> {
        let place = Place::new(name, Shape::List);
        List { doc: self, place }
    }

    /// Returns the contents of the top-level text with this name.
    pub fn text(&self, name: &str) -> String {
        Place::new(name, Shape::Text).map_or_else(String::new, |text| self.read_text(&text))
    }

    /// Iterates over the elements of the top-level set with this name, in byte order.
    pub fn set(&self, name: &str) -> impl Iterator<Item = String> + use<> {
        let place = Place::new(name, Shape::Set);
        let elements = place.iter().flat_map(|set| self.elements(set));
        elements.map(String::from).collect::<Vec<_>>().into_iter()
    }

    /// Returns the value of the top-level counter with this name.
    pub fn counter(&self, name: &str) -> i128 {
        Place::new(name, Shape::Counter).map_or(0, |counter| self.count(&counter))
    }

    /// Returns whether the top-level flag with this name is enabled.
    pub fn flag(&self, name: &str) -> bool {
        Place::new(name, Shape::Flag).is_some_and(|flag| self.is_up(&flag))
    }

    /// Deserializes the whole document as a `T`. Empty top-level containers are absent, so give their fields
    /// `#[serde(default)]`.
    ///
    /// # Errors
    ///
    /// Fails if the document does not match the type `T`.
    pub fn to<T: DeserializeOwned>(&self) -> Result<T, ReadError> {
        self.read_as(None)
    }
}

impl<'a> Map<'a> {
    /// Deserializes the value of a key, or returns `None` if the key does not exist.
    ///
    /// # Errors
    ///
    /// Fails if the value does not match the type `T`.
    pub fn get<T: DeserializeOwned>(&self, key: &str) -> Result<Option<T>, ReadError> {
        self.item(key).map(|item| item.to()).transpose()
    }

    /// Deserializes the map as a `T` that you can change and then [write back](crate::doc::Edit::update).
    ///
    /// # Errors
    ///
    /// Fails if the map does not match the type `T`.
    pub fn draft<T: Serialize + DeserializeOwned>(&self) -> Result<Draft<T>, ReadError> {
        Draft::read(
            self.doc,
            self.place
                .as_ref()
                .ok_or_else(|| ReadError::new(&DocError::BadName))?,
        )
    }

    /// Returns a view of a key's value, for reading it as bytes or as a container, or `None` if the key does not exist.
    pub fn item(&self, key: &str) -> Option<Item<'a>> {
        Item::new(self.doc, self.place.as_ref()?, key.as_bytes())
    }

    /// Iterates over the keys and their values, in the byte order of the keys.
    pub fn iter(&self) -> impl Iterator<Item = (String, Item<'a>)> + '_ {
        let places = self.place.iter().filter(|place| self.doc.exists(place));
        let keys = places.flat_map(|place| self.doc.entries(place));
        keys.filter_map(|entry| Some((text(&entry.key()).into(), self.item(text(&entry.key()))?)))
    }

    /// Returns the number of keys. O(n).
    pub fn len(&self) -> usize {
        self.place
            .as_ref()
            .map_or(0, |place| self.doc.entry_count(place))
    }

    /// Returns whether the map has no keys.
    pub fn is_empty(&self) -> bool {
        self.iter().next().is_none()
    }
}

impl<'a> List<'a> {
    /// Deserializes the value at an index, or returns `None` if the index is out of range.
    ///
    /// # Errors
    ///
    /// Fails if the value does not match the type `T`.
    pub fn get<T: DeserializeOwned>(&self, index: usize) -> Result<Option<T>, ReadError> {
        self.item(index).map(|item| item.to()).transpose()
    }

    /// Returns a view of the item at an index, or `None` if the index is out of range. O(log n).
    pub fn item(&self, index: usize) -> Option<Item<'a>> {
        let place = self.place.as_ref()?;
        Item::new(self.doc, place, self.doc.item(place, index)?)
    }

    /// Returns the index of an item, or `None` if it was deleted.
    pub fn index_of(&self, id: &ItemId) -> Option<usize> {
        self.doc.index_of(self.place.as_ref()?, &id.0)
    }

    /// Iterates over the items in order, with their IDs.
    pub fn iter(&self) -> impl Iterator<Item = (ItemId, Item<'a>)> + '_ {
        let items = (0..self.len()).filter_map(|index| self.item(index));
        items.map(|item| (ItemId(item.key.clone()), item))
    }

    /// Returns the number of items.
    pub fn len(&self) -> usize {
        self.place
            .as_ref()
            .map_or(0, |place| self.doc.length(place))
    }

    /// Returns whether the list has no items.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

impl<'a> Item<'a> {
    fn new(doc: &'a Doc, container: &Place, key: &[u8]) -> Option<Self> {
        Some(Self {
            doc,
            held: doc.get(container, key_in(container, key))?,
            container: container.clone(),
            key: key.to_vec(),
        })
    }

    /// Deserializes the value as a `T`. A container reads as its contents: a text as a string, a set as an array, a
    /// counter as a number, a flag as a boolean.
    ///
    /// # Errors
    ///
    /// Fails if the value does not match the type `T`.
    pub fn to<T: DeserializeOwned>(&self) -> Result<T, ReadError> {
        let entry = self.container.entry(key_in(&self.container, &self.key));
        let read = if let Held::Container(shape) = self.held {
            self.doc.read_as(Some(&Place::in_entry(&entry, shape)))
        } else {
            let mut json = Json::default();
            self.doc.put_held(&mut json, entry.as_ref(), self.held);
            json.to()
        };
        read.map_err(|error| error.under(self.doc, entry.as_ref()))
    }

    /// Returns the value as bytes, or `None` if it is not a binary value.
    pub fn as_bytes(&self) -> Option<&'a [u8]> {
        match self.held {
            Held::Bytes(bytes) => Some(bytes),
            _ => None,
        }
    }

    /// Returns the value as a map, or `None` if it is not a map container.
    pub fn as_map(&self) -> Option<Map<'a>> {
        let place = Some(self.place(Shape::Map)?);
        Some(Map {
            doc: self.doc,
            place,
        })
    }

    /// Returns the value as a list, or `None` if it is not a list container.
    pub fn as_list(&self) -> Option<List<'a>> {
        let place = Some(self.place(Shape::List)?);
        Some(List {
            doc: self.doc,
            place,
        })
    }

    fn place(&self, shape: Shape) -> Option<Place> {
        let place = self
            .container
            .within(key_in(&self.container, &self.key), shape);
        place.filter(|_| self.held == Held::Container(shape))
    }
}

fn key_in<'a>(container: &Place, key: &'a [u8]) -> Key<'a> {
    match container.shape {
        Shape::List => Key::Item(key),
        _ => Key::Name(text(key)),
    }
}
