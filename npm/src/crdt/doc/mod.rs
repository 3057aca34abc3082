//! The document behind the scripts of `npm/src/doc/`, which give it its interface.
//!
//! Handles of containers live in JavaScript, where the garbage collector knows them: here is one object for a whole
//! document, and a container is an address in bytes. Data crosses as JSON text, which is the fastest way there is
//! for a browser to make or read an object.

use std::fmt::Write as _;

use js_sys::{Array, Uint8Array};
use quorate::crdt::doc::{Change, Doc, DocError, Held, Json, Key, Place, Shape, Step, Undo};
use quorate::crdt::{PruneOptions, PruneTrigger, ReplicaId, Replicated, VersionVector};
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use super::document::Document;
use crate::argument;
use crate::error::{Code, QuorateError};

/// So many removals are remembered, of some twenty bytes each. A replica that lacks a forgotten one gets everything.
const REMOVALS: usize = 5_000;

/// So many steps can be undone.
const UNDONE_AT_MOST: usize = 200;

/// The state of a document, and what was already told of it.
#[wasm_bindgen]
#[derive(Debug)]
pub struct DocState {
    document: Document<Doc>,
    /// What was seen when the last update was made; `None` if no updates are wanted.
    told: Option<VersionVector>,
    /// What takes the own changes back, and what makes them again; `None` if they are not kept.
    history: Option<[Vec<Undo>; 2]>,
    has_written: bool,
}

#[wasm_bindgen]
impl DocState {
    /// An empty document. Without options it is on a node of its own.
    #[wasm_bindgen(constructor)]
    pub fn new(options: &JsValue) -> Result<DocState, QuorateError> {
        let document = if options.is_undefined() {
            Document::anywhere(Doc::new)
        } else {
            Document::new(options, Doc::new)?
        };
        Ok(Self::of(document))
    }

    /// Reads what `encode` returned, of a document, a set or a counter; the latter two become the container `name`.
    pub fn load(bytes: &JsValue, name: &str) -> Result<DocState, QuorateError> {
        let options = JsValue::UNDEFINED;
        let document = Document::decode(bytes, &options, Doc::decode).or_else(|refused| {
            let adopt = |bytes: &[u8], id: ReplicaId| Doc::adopt(bytes, id, name);
            Document::adopt(bytes, adopt).unwrap_or(Err(refused))
        })?;
        Ok(Self::of(document))
    }

    /// The address of a container with a name of its own.
    pub fn place(name: &str, shape: u8) -> Result<Vec<u8>, QuorateError> {
        let place = Place::new(name, shape_of(shape)?);
        let place = place.ok_or_else(|| {
            QuorateError::bad_argument("the name of a container cannot begin with a zero character")
        })?;
        Ok(address(&place))
    }

    /// The address of a container under a key of a map, or in the item of a list that has this id. So it is with
    /// `key` wherever it occurs.
    pub fn within(place: &[u8], key: &str, shape: u8) -> Result<Vec<u8>, QuorateError> {
        let (place, key) = (read_place(place)?, Name::parse(place, key)?);
        let inner = place.within(key.key(), shape_of(shape)?).ok_or_else(|| {
            QuorateError::bad_argument("so many containers cannot lie within each other")
        })?;
        Ok(address(&inner))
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
        Ok(show(&if place.is_empty() {
            self.doc().to_json()
        } else {
            self.doc().json(&read_place(place)?)
        }))
    }

    /// The keys of a map or the elements of a set: each behind a zero character, or as JSON.
    pub fn names(&self, place: &[u8]) -> Result<String, QuorateError> {
        Ok(self.doc().names(&read_place(place)?))
    }

    /// How many items a list has.
    pub fn length(&self, list: &[u8]) -> Result<usize, QuorateError> {
        Ok(self.doc().length(&read_place(list)?))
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

    /// The index of an item.
    #[wasm_bindgen(js_name = indexOf)]
    pub fn index_of(&self, list: &[u8], id: &str) -> Result<Option<usize>, QuorateError> {
        Ok(self.doc().index_of(&read_place(list)?, &read_id(id)?))
    }

    /// Writes a value under a key.
    pub fn put(&mut self, place: &[u8], key: &str, value: &JsValue) -> Result<(), QuorateError> {
        let (place, key) = (read_place(place)?, Name::parse(place, key)?);
        let value = Value::parse(value)?;
        self.edit(|doc, now| doc.put(now, &place, key.key(), value.held()))
    }

    /// Inserts a value into a list and returns the id of the item.
    pub fn insert(
        &mut self,
        list: &[u8],
        index: usize,
        value: &JsValue,
    ) -> Result<String, QuorateError> {
        let (list, value) = (read_place(list)?, Value::parse(value)?);
        self.edit(|doc, now| doc.insert(now, &list, index, value.held()))
            .map(|name| id(&name))
    }

    /// Moves an item of a list.
    #[wasm_bindgen(js_name = move)]
    pub fn shift(&mut self, list: &[u8], from: usize, to: usize) -> Result<(), QuorateError> {
        let list = read_place(list)?;
        self.edit(|doc, now| doc.shift(now, &list, from, to))
    }

    /// Deletes a key, or an element of a set. Says whether it was there.
    pub fn delete(&mut self, place: &[u8], key: &str) -> Result<bool, QuorateError> {
        let (place, name) = (read_place(place)?, Name::parse(place, key)?);
        self.edit(|doc, now| match place.shape() {
            Shape::Set => doc.discard(now, &place, key),
            _ => doc.remove(now, &place, name.key()),
        })
    }

    /// Takes everything out of a container.
    pub fn clear(&mut self, place: &[u8]) -> Result<(), QuorateError> {
        let place = read_place(place)?;
        self.edit(|doc, now| doc.clear(now, &place))
    }

    /// Adds an element to a set.
    pub fn add(&mut self, set: &[u8], element: &str) -> Result<(), QuorateError> {
        let set = read_place(set)?;
        self.edit(|doc, now| doc.add(now, &set, element))
    }

    /// Counts up or down.
    pub fn increment(&mut self, counter: &[u8], by: f64) -> Result<(), QuorateError> {
        let counter = read_place(counter)?;
        #[allow(
            clippy::cast_possible_truncation,
            reason = "the script lets only safe integers in"
        )]
        let by = by as i64;
        self.edit(|doc, now| doc.increment(now, &counter, by))
    }

    /// Puts a flag up or takes it down.
    pub fn raise(&mut self, flag: &[u8], up: bool) -> Result<(), QuorateError> {
        let flag = read_place(flag)?;
        self.edit(|doc, now| doc.raise(now, &flag, up))
    }

    /// Says what shall be kept for `commit`: updates for others, changes with old values, what undoes the own ones.
    pub fn watch(&mut self, updates: bool, changes: bool, history: bool) {
        if updates != self.told.is_some() {
            self.told = updates.then(|| self.doc().context().clone());
        }
        if history != self.history.is_some() {
            self.history = history.then(Default::default);
        }
        self.document.value_mut().watch(changes || history);
    }

    /// Ends a step: gives what is new since the last one as an update and as changes, each `undefined` if there is
    /// none or if it is not watched.
    pub fn commit(&mut self, is_own: bool) -> JsValue {
        let store = self.document.value().store();
        let update = self
            .told
            .as_mut()
            .filter(|told| *told != store.context())
            .map(|told| {
                let update = store.news_since(Some(told)).bytes;
                told.join(store.context());
                update
            });
        let (changes, undo) = self.document.value_mut().changes();
        if let Some([done, undone]) = self.history.as_mut().filter(|_| is_own && !undo.is_empty()) {
            if done.len() == UNDONE_AT_MOST {
                done.remove(0);
            }
            done.push(undo);
            undone.clear();
        }
        self.forget();
        if update.is_none() && changes.is_empty() {
            return JsValue::UNDEFINED;
        }
        let update = update.map_or(JsValue::UNDEFINED, |bytes| {
            Uint8Array::from(&bytes[..]).into()
        });
        let changes = if changes.is_empty() {
            JsValue::UNDEFINED
        } else {
            show(&all(&changes))
        };
        Array::of2(&update, &changes).into()
    }

    /// Takes the last own change back, or makes it again. Says whether there was one. `commit(false)` follows.
    pub fn revert(&mut self, again: bool) -> Result<bool, QuorateError> {
        let Some(undo) = self
            .history
            .as_mut()
            .and_then(|steps| steps[usize::from(again)].pop())
        else {
            return Ok(false);
        };
        let way_back = self.edit(|doc, now| doc.undo(now, &undo).map(|()| doc.undone()))?;
        if let Some(history) = &mut self.history {
            history[usize::from(!again)].push(way_back);
        }
        Ok(true)
    }

    /// How many changes can be taken back, or made again.
    #[wasm_bindgen(js_name = historyLength)]
    pub fn history_length(&self, again: bool) -> usize {
        let history = self.history.as_ref();
        history.map_or(0, |history| history[usize::from(again)].len())
    }

    /// The replica that writes here.
    #[wasm_bindgen(getter)]
    pub fn replica(&self) -> String {
        self.document.replica()
    }

    /// Ends writing under the present id.
    #[wasm_bindgen(js_name = handOver)]
    pub fn hand_over(&mut self) -> Option<String> {
        self.document.hand_over()
    }

    /// Goes on under the id of a session that has ended.
    #[wasm_bindgen(js_name = takeOver)]
    pub fn take_over(&mut self, last: &str) -> bool {
        self.document.take_over(last)
    }

    /// What to greet another replica with.
    pub fn greeting(&self) -> Vec<u8> {
        self.document.greeting()
    }

    /// What the replica lacks that greets with this; `undefined` if nothing. Everything, if it is left out.
    pub fn answer(&mut self, greeting: &JsValue) -> Result<Option<Vec<u8>>, QuorateError> {
        if greeting.is_undefined() {
            return Ok(Some(self.doc().store().news_since(None).bytes));
        }
        self.document.answer_bytes(greeting)
    }

    /// Joins an update.
    pub fn apply(&mut self, bytes: &JsValue) -> Result<(), QuorateError> {
        self.document.apply(bytes).map(drop)
    }

    /// Goes on after an id was used twice.
    pub fn reconcile(&mut self, bytes: &JsValue) -> Result<(), QuorateError> {
        self.document.reconcile(bytes)
    }

    /// Everything, to be stored.
    pub fn encode(&self) -> Vec<u8> {
        self.document.encode()
    }

    /// The same in fewer bytes, which versions without this method cannot read.
    #[wasm_bindgen(js_name = encodeCompact)]
    pub fn encode_compact(&self) -> Vec<u8> {
        self.document.encode_compact()
    }
}

impl DocState {
    fn of(document: Document<Doc>) -> Self {
        Self {
            document,
            told: None,
            history: None,
            has_written: false,
        }
    }

    fn doc(&self) -> &Doc {
        self.document.value()
    }

    fn edit<R>(
        &mut self,
        change: impl FnOnce(&mut Doc, quorate::Micros) -> Result<R, DocError>,
    ) -> Result<R, QuorateError> {
        let done = self.document.edit(change)?;
        self.has_written = true;
        Ok(done)
    }

    /// Keeps what is remembered of removals within its budget. Only a session that writes anyway takes out what is
    /// left of deleted containers: readers make no events.
    fn forget(&mut self) {
        if self.doc().store().journal_len() <= REMOVALS * 3 / 2 {
            return;
        }
        if self.has_written {
            // A refusal would come again with the next change, and be told there.
            let _ = self.edit(Doc::sweep);
        }
        let options = PruneOptions {
            stability_threshold: quorate::Micros::MAX,
            max_tombstones: REMOVALS,
            ..PruneOptions::default()
        };
        let store = self.document.value_mut().store_mut();
        store.prune(quorate::Micros::ZERO, &options, PruneTrigger::Explicit);
        self.document.touch();
    }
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

impl From<DocError> for QuorateError {
    fn from(error: DocError) -> Self {
        let code = match error {
            DocError::Deleted => Code::Deleted,
            DocError::Occupied { .. } => Code::Occupied,
            DocError::Overflow => Code::Overflow,
            DocError::Store(_) => Code::ReplicaReused,
            _ => Code::BadArgument,
        };
        Self::new(code, error.to_string())
    }
}

fn shape_of(letter: u8) -> Result<Shape, QuorateError> {
    Ok(match letter {
        b'M' => Shape::Map,
        b'L' => Shape::List,
        b'S' => Shape::Set,
        b'C' => Shape::Counter,
        b'F' => Shape::Flag,
        _ => return Err(QuorateError::bad_argument("there is no such container")),
    })
}

fn address(place: &Place) -> Vec<u8> {
    let letter = match place.shape() {
        Shape::List => b'L',
        Shape::Set => b'S',
        Shape::Counter => b'C',
        Shape::Flag => b'F',
        _ => b'M',
    };
    [&[letter], place.as_bytes()].concat()
}

fn read_place(address: &[u8]) -> Result<Place, QuorateError> {
    let read = || {
        let (&letter, path) = address.split_first()?;
        Place::from_bytes(path, shape_of(letter).ok()?)
    };
    read().ok_or_else(|| QuorateError::bad_argument("this is no container of a document"))
}

/// What something is called in its container.
enum Name<'a> {
    Key(&'a str),
    Item(Vec<u8>),
}

impl<'a> Name<'a> {
    /// The key of a map, or the id of an item, if the address is that of a list.
    fn parse(address: &[u8], key: &'a str) -> Result<Self, QuorateError> {
        Ok(match address.first() {
            Some(b'L') => Self::Item(read_id(key)?),
            _ => Self::Key(key),
        })
    }

    fn key(&self) -> Key<'_> {
        match self {
            Self::Key(key) => Key::Name(key),
            Self::Item(name) => Key::Item(name),
        }
    }
}

/// The name of an item, as text.
fn id(name: &[u8]) -> String {
    name.iter().fold(String::new(), |mut id, byte| {
        write!(id, "{byte:02x}").expect("a string takes all");
        id
    })
}

fn read_id(id: &str) -> Result<Vec<u8>, QuorateError> {
    let digit = |digit: u8| char::from(digit).to_digit(16);
    let pairs = id.as_bytes().chunks(2);
    let bytes = pairs.map(|pair| match *pair {
        [high, low] => u8::try_from(digit(high)? << 4 | digit(low)?).ok(),
        _ => None,
    });
    let bytes: Option<Vec<u8>> = bytes.collect();
    bytes.ok_or_else(|| QuorateError::bad_argument(format!("`{id}` is no id of an item")))
}

/// Data as text; with bytes in it as an array: the pieces of the text around them, and then the bytes.
fn show(json: &Json) -> JsValue {
    if json.bytes.is_empty() {
        return JsValue::from_str(&json.text);
    }
    let (pieces, bytes) = (Array::new(), Array::new());
    let mut from = 0;
    for (at, found) in &json.bytes {
        pieces.push(&json.text.get(from..*at).into());
        bytes.push(&Uint8Array::from(&found[..]));
        from = at + "null".len();
    }
    pieces.push(&json.text.get(from..).into());
    Array::of2(&pieces, &bytes).into()
}

/// Changes as one array.
fn all(changes: &[Change]) -> Json {
    let mut json = Json::default();
    json.text.push('[');
    for (place, change) in changes.iter().enumerate() {
        json.text.push_str(if place > 0 {
            ",{\"path\":["
        } else {
            "{\"path\":["
        });
        let mut index = None;
        for (depth, step) in change.path.iter().enumerate() {
            if depth > 0 {
                json.text.push(',');
            }
            index = None;
            match step {
                Step::Name(name) => json.push_text(name),
                Step::Item { name, index: at } => {
                    json.push_text(&id(name));
                    index = *at;
                }
            }
        }
        json.text.push(']');
        if let Some(index) = index {
            write!(json.text, ",\"index\":{index}").expect("a string takes all");
        }
        for (name, value) in [("old", &change.old), ("new", &change.new)] {
            if let Some(value) = value {
                write!(json.text, ",\"{name}\":").expect("a string takes all");
                json.push(value);
            }
        }
        json.text.push('}');
    }
    json.text.push(']');
    json
}
