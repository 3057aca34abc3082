//! Reading a document as Rust values.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use serde::de::DeserializeOwned;

use super::read::text;
use super::{Doc, DocError, Held, Json, Key, Place, Shape};

/// A value in the document does not have the type that was asked for.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the value does not have the requested type: {0}")]
pub struct ReadError(String);

/// Names an item of a list wherever it is moved.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ItemId(pub(super) Vec<u8>);

/// A map of a document, for reading. A map that does not exist reads as empty.
#[derive(Clone, Debug)]
pub struct Map<'a> {
    doc: &'a Doc,
    place: Option<Place>,
}

/// A list of a document, for reading. A list that does not exist reads as empty.
#[derive(Clone, Debug)]
pub struct List<'a> {
    doc: &'a Doc,
    place: Option<Place>,
}

/// What a key of a map or an item of a list holds.
#[derive(Clone, Debug)]
pub struct Item<'a> {
    doc: &'a Doc,
    container: Place,
    key: Vec<u8>,
    held: Held<'a>,
}

impl Doc {
    /// The top-level map with this name.
    pub fn map(&self, name: &str) -> Map<'_> {
        let place = Place::new(name, Shape::Map);
        Map { doc: self, place }
    }

    /// The top-level list with this name.
    pub fn list(&self, name: &str) -> List<'_> {
        let place = Place::new(name, Shape::List);
        List { doc: self, place }
    }

    /// The contents of the top-level text with this name.
    pub fn text(&self, name: &str) -> String {
        Place::new(name, Shape::Text).map_or_else(String::new, |text| self.read_text(&text))
    }

    /// The elements of the top-level set with this name, in order.
    pub fn set(&self, name: &str) -> impl Iterator<Item = String> + use<> {
        let place = Place::new(name, Shape::Set);
        let elements = place.iter().flat_map(|set| self.elements(set));
        elements.map(String::from).collect::<Vec<_>>().into_iter()
    }

    /// The value of the top-level counter with this name.
    pub fn counter(&self, name: &str) -> i128 {
        Place::new(name, Shape::Counter).map_or(0, |counter| self.count(&counter))
    }

    /// Whether the top-level flag with this name is up.
    pub fn flag(&self, name: &str) -> bool {
        Place::new(name, Shape::Flag).is_some_and(|flag| self.is_up(&flag))
    }

    /// The whole document as a value. Empty top-level containers are absent, so give their fields
    /// `#[serde(default)]`.
    pub fn to<T: DeserializeOwned>(&self) -> Result<T, ReadError> {
        self.to_json().to()
    }
}

impl Json {
    /// The data as a value. Bytes read as an array of numbers.
    pub fn to<T: DeserializeOwned>(&self) -> Result<T, ReadError> {
        let (mut whole, mut from) = (String::new(), 0);
        for (at, bytes) in &self.bytes {
            whole.push_str(self.text.get(from..*at).unwrap_or_default());
            whole.push_str(&serde_json::to_string(bytes).unwrap_or_default());
            from = at + "null".len();
        }
        whole.push_str(self.text.get(from..).unwrap_or_default());
        serde_json::from_str(&whole).map_err(|error| ReadError(error.to_string()))
    }
}

impl<'a> Map<'a> {
    /// The value under a key.
    pub fn get<T: DeserializeOwned>(&self, key: &str) -> Result<Option<T>, ReadError> {
        self.item(key).map(|item| item.to()).transpose()
    }

    /// What a key holds, to read it as bytes or as a container.
    pub fn item(&self, key: &str) -> Option<Item<'a>> {
        Item::new(self.doc, self.place.as_ref()?, key.as_bytes())
    }

    /// The keys with what they hold, in the order of their bytes.
    pub fn iter(&self) -> impl Iterator<Item = (String, Item<'a>)> + '_ {
        let places = self.place.iter().filter(|place| self.doc.exists(place));
        let keys = places.flat_map(|place| self.doc.entries(place));
        keys.filter_map(|entry| Some((text(&entry.key).into(), self.item(text(&entry.key))?)))
    }

    /// How many keys there are. O(n).
    pub fn len(&self) -> usize {
        self.place.as_ref().map_or(0, |place| self.doc.len(place))
    }

    /// Whether there are no keys.
    pub fn is_empty(&self) -> bool {
        self.iter().next().is_none()
    }
}

impl<'a> List<'a> {
    /// The value at an index.
    pub fn get<T: DeserializeOwned>(&self, index: usize) -> Result<Option<T>, ReadError> {
        self.item(index).map(|item| item.to()).transpose()
    }

    /// The item at an index. O(log n).
    pub fn item(&self, index: usize) -> Option<Item<'a>> {
        let place = self.place.as_ref()?;
        Item::new(self.doc, place, self.doc.item(place, index)?)
    }

    /// The index of an item; `None` if it was deleted.
    pub fn index_of(&self, id: &ItemId) -> Option<usize> {
        self.doc.index_of(self.place.as_ref()?, &id.0)
    }

    /// The items in order, with their IDs.
    pub fn iter(&self) -> impl Iterator<Item = (ItemId, Item<'a>)> + '_ {
        let items = (0..self.len()).filter_map(|index| self.item(index));
        items.map(|item| (ItemId(item.key.clone()), item))
    }

    /// How many items there are.
    pub fn len(&self) -> usize {
        self.place
            .as_ref()
            .map_or(0, |place| self.doc.length(place))
    }

    /// Whether there are no items.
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

    /// It as a value. A container reads as its contents: a text as a string, a set as an array, a counter as a
    /// number, a flag as a boolean.
    pub fn to<T: DeserializeOwned>(&self) -> Result<T, ReadError> {
        let entry = self.container.entry(key_in(&self.container, &self.key));
        let mut json = Json::default();
        self.doc.put_held(&mut json, entry.as_ref(), self.held);
        json.to()
    }

    /// The bytes, if it holds bytes.
    pub fn as_bytes(&self) -> Option<&'a [u8]> {
        match self.held {
            Held::Bytes(bytes) => Some(bytes),
            _ => None,
        }
    }

    /// The map, if it holds one.
    pub fn as_map(&self) -> Option<Map<'a>> {
        let place = Some(self.place(Shape::Map)?);
        Some(Map {
            doc: self.doc,
            place,
        })
    }

    /// The list, if it holds one.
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

/// A value as the JSON that is stored.
pub(super) fn to_json(value: &(impl serde::Serialize + ?Sized)) -> Result<String, DocError> {
    serde_json::to_string(value).map_err(|_| DocError::NotJson)
}
