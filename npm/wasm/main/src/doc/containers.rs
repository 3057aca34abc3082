//! Reading and editing containers.

use js_sys::{Array, Uint8Array};
use quorate_doc::doc::{DocError, Held, Key, Place, Shape};
use quorate_wasm::argument;
use quorate_wasm::error::QuorateError;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use super::DocState;
use super::address::{Name, id, read_id, read_place, shape_of};
use super::json::show;

#[wasm_bindgen]
impl DocState {
    /// The address of a container with a name of its own.
    pub fn place(name: &str, shape: u8) -> Result<Vec<u8>, QuorateError> {
        let place = Place::new(name, shape_of(shape)?);
        Ok(place.ok_or(DocError::BadName)?.address())
    }

    /// The address of a container under a key of a map, or in the item of a list that has this id. So it is with
    /// `key` wherever it occurs.
    pub fn within(place: &[u8], key: &str, shape: u8) -> Result<Vec<u8>, QuorateError> {
        let (place, key) = (read_place(place)?, Name::parse(place, key)?);
        let inner = place.within(key.key(), shape_of(shape)?);
        Ok(inner.ok_or(DocError::TooDeep)?.address())
    }

    /// What is under a key.
    pub fn get(&self, place: &[u8], key: &str) -> Result<JsValue, QuorateError> {
        let (place, key) = (read_place(place)?, Name::parse(place, key)?);
        Ok(match self.doc().get(&place, key.key()) {
            None => JsValue::UNDEFINED,
            Some(Held::Json(text)) => JsValue::from_str(text),
            Some(Held::Bytes(bytes)) => Uint8Array::from(bytes).into(),
            Some(Held::Container(shape)) => {
                let place = place.within(key.key(), shape);
                place.map_or(JsValue::UNDEFINED, |place| show(&self.doc().json(&place)))
            }
        })
    }

    /// What is in a container, with all within it; in the whole document, if the address is empty.
    pub fn json(&self, place: &[u8]) -> Result<JsValue, QuorateError> {
        if place.is_empty() {
            return Ok(show(&self.doc().to_json()));
        }
        let place = read_place(place)?;
        if self.doc().exists(&place) {
            return Ok(show(&self.doc().json(&place)));
        }
        Ok(JsValue::from_str(match place.shape() {
            Shape::Map => "{}",
            Shape::Counter => "0",
            Shape::Flag => "false",
            Shape::Text => "\"\"",
            _ => "[]",
        }))
    }

    /// The keys of a map or the elements of a set: each behind a zero character, or as JSON.
    pub fn names(&self, place: &[u8]) -> Result<String, QuorateError> {
        Ok(self.doc().names(&read_place(place)?))
    }

    /// Whether a container exists.
    pub fn exists(&self, place: &[u8]) -> Result<bool, QuorateError> {
        Ok(self.doc().exists(&read_place(place)?))
    }

    /// The length of a list or a text.
    pub fn length(&self, place: &[u8]) -> Result<usize, QuorateError> {
        let place = read_place(place)?;
        Ok(match place.shape() {
            Shape::Text => self.doc().text_len_utf16(&place),
            _ => self.doc().entry_count(&place),
        })
    }

    /// Whether a map has the key, or a set the element.
    pub fn has(&self, place: &[u8], key: &str) -> Result<bool, QuorateError> {
        let place = read_place(place)?;
        Ok(match place.shape() {
            Shape::Set => self.doc().contains(&place, key),
            _ => self.doc().get(&place, Key::Name(key)).is_some(),
        })
    }

    /// The id of the item at an index of a list.
    #[wasm_bindgen(js_name = idAt)]
    pub fn id_at(&self, list: &[u8], index: usize) -> Result<Option<String>, QuorateError> {
        Ok(self.doc().item(&read_place(list)?, index).map(id))
    }

    /// The IDs of all items of a list, each followed by a space.
    pub fn ids(&self, list: &[u8]) -> Result<String, QuorateError> {
        let (list, mut ids) = (read_place(list)?, String::new());
        for name in (0..).map_while(|index| self.doc().item(&list, index)) {
            ids.push_str(&id(name));
            ids.push(' ');
        }
        Ok(ids)
    }

    /// The address of the container under a key; `undefined` if that holds a plain value or nothing.
    pub fn child(&self, place: &[u8], key: &str) -> Result<Option<Vec<u8>>, QuorateError> {
        let (place, key) = (read_place(place)?, Name::parse(place, key)?);
        Ok(match self.doc().get(&place, key.key()) {
            Some(Held::Container(shape)) => {
                place.within(key.key(), shape).as_ref().map(Place::address)
            }
            _ => None,
        })
    }

    /// The top-level containers that are not empty, in the order of `json`: a name and then an address for each.
    pub fn places(&self) -> Array {
        let places = Array::new();
        for (name, place) in self.doc().places() {
            places.push(&name.into());
            places.push(&super::to_js(&place.address()));
        }
        places
    }

    /// The index of an item.
    #[wasm_bindgen(js_name = indexOf)]
    pub fn index_of(&self, list: &[u8], id: &str) -> Result<Option<usize>, QuorateError> {
        Ok(self.doc().index_of(&read_place(list)?, &read_id(id)?))
    }

    /// Writes a value under a key.
    pub fn put(&mut self, address: &[u8], key: &str, value: &JsValue) -> Result<(), QuorateError> {
        self.put_held(address, key, Value::parse(value)?.held())
    }

    /// Inserts a map with its fields into a list, and returns the ID of the item. In `fields`, keys and JSON values
    /// alternate, each followed by a zero character.
    #[wasm_bindgen(js_name = insertMap)]
    pub fn insert_map(
        &mut self,
        list: &[u8],
        index: usize,
        fields: &str,
    ) -> Result<String, QuorateError> {
        let (doc, now, list) = self.edit(list)?;
        Ok(id(&doc.insert_map(
            now,
            &list,
            index,
            &split_fields(fields),
        )?))
    }

    /// Inserts a value into a list. Returns the ID of the item if it is a container.
    pub fn insert(
        &mut self,
        list: &[u8],
        index: usize,
        value: &JsValue,
    ) -> Result<Option<String>, QuorateError> {
        let value = Value::parse(value)?;
        let (doc, now, list) = self.edit(list)?;
        let item = doc.insert(now, &list, index, value.held())?;
        Ok(matches!(value, Value::Container(_)).then(|| id(&item)))
    }

    /// Moves an item of a list.
    #[wasm_bindgen(js_name = move)]
    pub fn shift(&mut self, list: &[u8], from: usize, to: usize) -> Result<(), QuorateError> {
        let (doc, now, list) = self.edit(list)?;
        Ok(doc.shift(now, &list, from, to)?)
    }

    /// Deletes a key, an item, or an element of a set. Returns whether it was there.
    pub fn delete(&mut self, address: &[u8], key: &str) -> Result<bool, QuorateError> {
        let name = Name::parse(address, key)?;
        let (doc, now, place) = self.edit(address)?;
        Ok(match place.shape() {
            Shape::Set => doc.discard(now, &place, key),
            _ => doc.remove(now, &place, name.key()),
        }?)
    }

    /// Takes everything out of a container.
    pub fn clear(&mut self, address: &[u8]) -> Result<(), QuorateError> {
        let (doc, now, place) = self.edit(address)?;
        Ok(doc.clear(now, &place)?)
    }

    /// Adds an element to a set.
    pub fn add(&mut self, set: &[u8], element: &str) -> Result<(), QuorateError> {
        let (doc, now, set) = self.edit(set)?;
        Ok(doc.add(now, &set, element)?)
    }

    /// Adds to a counter.
    #[expect(
        clippy::cast_possible_truncation,
        reason = "the script lets only safe integers in"
    )]
    pub fn increment(&mut self, counter: &[u8], by: f64) -> Result<(), QuorateError> {
        let (doc, now, counter) = self.edit(counter)?;
        Ok(doc.increment(now, &counter, by as i64)?)
    }

    /// Raises or lowers a flag.
    pub fn raise(&mut self, flag: &[u8], up: bool) -> Result<(), QuorateError> {
        let (doc, now, flag) = self.edit(flag)?;
        Ok(doc.raise(now, &flag, up)?)
    }
}

impl DocState {
    pub(super) fn put_held(
        &mut self,
        address: &[u8],
        key: &str,
        value: Held<'_>,
    ) -> Result<(), QuorateError> {
        let key = Name::parse(address, key)?;
        let (doc, now, place) = self.edit(address)?;
        Ok(doc.put(now, &place, key.key(), value)?)
    }
}

/// Splits keys and JSON values that alternate, each followed by a zero character.
fn split_fields(text: &str) -> Vec<(&str, Held<'_>)> {
    let (mut fields, mut key, mut start) = (Vec::new(), None, 0);
    for (end, byte) in text.bytes().enumerate() {
        if byte == 0 {
            let part = text.get(start..end).unwrap_or_default();
            match key.take() {
                None => key = Some(part),
                Some(key) => fields.push((key, Held::Json(part))),
            }
            start = end + 1;
        }
    }
    fields
}

/// A value that comes in: JSON text, bytes, or the letter of a container to be made.
enum Value {
    Json(String),
    Bytes(Vec<u8>),
    Container(Shape),
}

impl Value {
    fn parse(value: &JsValue) -> Result<Self, QuorateError> {
        if let Some(text) = value.as_string() {
            return Ok(Self::Json(text));
        }
        if let Some(letter) = value.as_f64() {
            #[allow(
                clippy::cast_possible_truncation,
                clippy::cast_sign_loss,
                reason = "a letter"
            )]
            return shape_of(letter as u8).map(Self::Container);
        }
        argument::bytes(value, "value").map(Self::Bytes)
    }

    fn held(&self) -> Held<'_> {
        match self {
            Self::Json(text) => Held::Json(text),
            Self::Bytes(bytes) => Held::Bytes(bytes),
            Self::Container(shape) => Held::Container(*shape),
        }
    }
}
