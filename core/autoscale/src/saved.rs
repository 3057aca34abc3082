//! What an autoscaler remembers, as text that several versions read and write.
//!
//! A memory outlives the program that wrote it, and an older program may run beside a newer one. One
//! that refuses every field it does not know starts with an empty memory, and scales at once; one that
//! drops such fields takes them from the newer program with its next save. [`Saved`] reads what it
//! knows, names the rest, and writes the rest back to where it was.
//!
//! ```
//! use quorate::autoscale::{Saved, State};
//!
//! let mut saved = Saved::<State>::read(r#"{"last_evaluation_micros": 5, "weather": "fine"}"#)?;
//! assert_eq!(saved.unknown().collect::<Vec<_>>(), ["weather"]);
//! saved.memory = State::new();
//! assert!(saved.write().contains(r#""weather":"fine""#));
//!
//! let damaged = Saved::<State>::read(r#"{"guards": {"clock": "noon"}}"#).unwrap_err();
//! assert_eq!(damaged.path, "guards.clock");
//! # Ok::<(), quorate::autoscale::SavedError>(())
//! ```

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

/// Autoscaler state loaded from JSON, which preserves unknown fields written by other versions.
///
/// `M` is a [`State`](super::State) or a [`ControllerState`](super::controller::ControllerState). Older and newer
/// versions can share saved state without losing each other's fields.
///
/// ```
/// use quorate::autoscale::{Saved, State};
///
/// let saved = Saved::<State>::read(r#"{"weather": "fine"}"#)?;
/// assert_eq!(saved.unknown().collect::<Vec<_>>(), ["weather"]);
/// assert!(saved.write().contains("weather"));
/// # Ok::<(), quorate::autoscale::SavedError>(())
/// ```
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Saved<M> {
    /// The deserialized state, without the fields that this version does not recognize.
    pub memory: M,
    /// What it does not know.
    unknown: Vec<Unknown>,
}

/// A field that this version does not know.
#[derive(Clone, Debug, PartialEq)]
struct Unknown {
    /// Its path, for people.
    path: String,
    /// The way to the object that has it.
    way: Vec<Step>,
    name: String,
    value: Value,
}

/// A step into a tree.
#[derive(Clone, Debug, PartialEq)]
enum Step {
    /// To a field of an object.
    Field(String),
    /// To an entry of a list: at this place, or wherever its fields are found.
    Entry(usize, Value),
}

impl<M: Serialize + DeserializeOwned> Saved<M> {
    /// Wraps an autoscaler's state so that you can save it as JSON, with no fields from other versions to preserve.
    pub const fn new(memory: M) -> Self {
        Self {
            memory,
            unknown: Vec::new(),
        }
    }

    /// Parses an autoscaler's saved state from JSON written by this or another version of the library, keeping unknown
    /// fields.
    ///
    /// # Errors
    ///
    /// Fails if `json` is not valid JSON, or if a field that `M` requires is missing or has an invalid value.
    pub fn read(json: &str) -> Result<Self, SavedError> {
        let wrong = |error| SavedError::new(json, &error);
        let memory: M = serde_json::from_str(json).map_err(wrong)?;
        let tree: Value = serde_json::from_str(json).map_err(wrong)?;
        Ok(Self::beside(memory, tree))
    }

    /// Wraps autoscaler state that you already deserialized from the JSON value `tree`, keeping the fields of `tree`
    /// that this version does not recognize.
    pub fn beside(memory: M, tree: Value) -> Self {
        let mut saved = Self::new(memory);
        let known = saved.tree();
        saved.compare(tree, &known, "", &mut Vec::new());
        saved
    }

    /// Returns the paths of the fields in the autoscaler's saved JSON state that this version of the library does not
    /// recognize.
    pub fn unknown(&self) -> impl Iterator<Item = &str> {
        self.unknown.iter().map(|field| field.path.as_str())
    }

    /// Serializes the autoscaler's state to JSON for storage, including any unknown fields that another version of the
    /// library had saved.
    ///
    /// An unknown field is dropped if the object that contained it is no longer in the state.
    pub fn write(&self) -> String {
        let mut tree = self.tree();
        for field in &self.unknown {
            if let Some(Value::Object(fields)) = arrive(&mut tree, &field.way) {
                let value = || field.value.clone();
                fields.entry(field.name.clone()).or_insert_with(value);
            }
        }
        tree.to_string()
    }

    fn tree(&self) -> Value {
        serde_json::to_value(&self.memory).expect("plain data has a JSON form")
    }

    /// Notes the fields of `tree` that `known` does not have.
    fn compare(&mut self, tree: Value, known: &Value, path: &str, way: &mut Vec<Step>) {
        match (tree, known) {
            (Value::Object(fields), Value::Object(known)) => {
                for (name, value) in fields {
                    let path = match path {
                        "" => name.clone(),
                        path => format!("{path}.{name}"),
                    };
                    match known.get(&name) {
                        Some(known) => {
                            way.push(Step::Field(name));
                            self.compare(value, known, &path, way);
                            way.pop();
                        }
                        // Nothing may be left out.
                        None if value.is_null() => {}
                        None => self.unknown.push(Unknown {
                            path,
                            way: way.clone(),
                            name,
                            value,
                        }),
                    }
                }
            }
            (Value::Array(entries), Value::Array(known)) if entries.len() == known.len() => {
                for (index, (entry, known)) in entries.into_iter().zip(known).enumerate() {
                    way.push(Step::Entry(index, known.clone()));
                    self.compare(entry, known, &format!("{path}[{index}]"), way);
                    way.pop();
                }
            }
            _ => {}
        }
    }
}

/// Where a way leads to; `None` if that is no longer there.
fn arrive<'a>(tree: &'a mut Value, way: &[Step]) -> Option<&'a mut Value> {
    way.iter().try_fold(tree, |tree, step| match step {
        Step::Field(name) => tree.get_mut(name),
        Step::Entry(place, known) => {
            let entries = tree.as_array_mut()?;
            let is_there = |entry: &Value| has_all(entry, known);
            let place = match entries.get(*place) {
                Some(entry) if is_there(entry) => *place,
                _ => entries.iter().position(is_there)?,
            };
            entries.get_mut(place)
        }
    })
}

/// Whether `entry` has all fields of `known`, and perhaps others.
fn has_all(entry: &Value, known: &Value) -> bool {
    match (entry, known) {
        (Value::Object(entry), Value::Object(known)) => known
            .iter()
            .all(|(name, value)| entry.get(name) == Some(value)),
        _ => entry == known,
    }
}

/// An error in the JSON of saved autoscaler state, with its location.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct SavedError {
    /// The path of the invalid field, such as `strategy.hpa.events.up[3].at_micros`. Empty for the whole document.
    pub path: String,
    /// The line of the error, starting at 1.
    pub line: usize,
    /// The column of the error in bytes, starting at 1.
    pub column: usize,
    /// The error message, without its location.
    pub what: String,
}

impl SavedError {
    fn new(json: &str, error: &serde_json::Error) -> Self {
        let (line, column) = (error.line(), error.column());
        let words = error.to_string();
        let what = words.rsplit_once(" at line ");
        let before: usize = json
            .split_inclusive('\n')
            .take(line.saturating_sub(1))
            .map(str::len)
            .sum();
        let end = before.saturating_add(column).min(json.len());
        Self {
            path: path_at(&json.as_bytes()[..end]),
            line,
            column,
            what: what.map_or(&*words, |(what, _)| what).into(),
        }
    }
}

impl fmt::Display for SavedError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}, column {}: ", self.line, self.column)?;
        if !self.path.is_empty() {
            write!(f, "{}: ", self.path)?;
        }
        f.write_str(&self.what)
    }
}

impl core::error::Error for SavedError {}

/// An object or a list that has begun.
enum Open<'a> {
    /// With the name of the field at hand.
    Object(Option<&'a [u8]>),
    /// With the place of the entry at hand.
    List(usize),
}

/// The path of the value at which some JSON breaks off.
fn path_at(json: &[u8]) -> String {
    let mut open = Vec::new();
    let mut at = 0;
    while let Some(byte) = json.get(at) {
        at += 1;
        match (byte, open.last_mut()) {
            (b'"', top) => {
                let length = text_length(&json[at..]);
                if let Some(Open::Object(name @ None)) = top {
                    *name = Some(&json[at..at + length]);
                }
                at += length + 1;
            }
            (b'{', _) => open.push(Open::Object(None)),
            (b'[', _) => open.push(Open::List(0)),
            (b'}' | b']', _) => {
                open.pop();
            }
            (b',', Some(Open::Object(name))) => *name = None,
            (b',', Some(Open::List(index))) => *index += 1,
            _ => {}
        }
    }
    let mut path = String::new();
    for step in open {
        match step {
            Open::Object(None) => {}
            Open::Object(Some(name)) => {
                let dot = if path.is_empty() { "" } else { "." };
                path.extend([dot, &String::from_utf8_lossy(name)]);
            }
            Open::List(index) => path.extend(["[", &index.to_string(), "]"]),
        }
    }
    path
}

/// The bytes of a text up to its closing quote, or to the end.
fn text_length(json: &[u8]) -> usize {
    let mut is_escaped = false;
    let end = json.iter().position(|byte| {
        let ends = *byte == b'"' && !is_escaped;
        is_escaped = *byte == b'\\' && !is_escaped;
        ends
    });
    end.unwrap_or(json.len())
}
