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
    unknown: Vec<UnknownField>,
}

/// A field that this version does not know.
#[derive(Clone, Debug, PartialEq)]
struct UnknownField {
    /// Its path, for people.
    path: String,
    /// The way to the object that has it.
    parent: Vec<PathSegment>,
    name: String,
    value: Value,
}

/// A step into a tree.
#[derive(Clone, Debug, PartialEq)]
enum PathSegment {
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
        let to_error = |error| SavedError::new(json, &error);
        let memory: M = serde_json::from_str(json).map_err(to_error)?;
        let tree: Value = serde_json::from_str(json).map_err(to_error)?;
        Ok(Self::beside(memory, tree))
    }

    /// Wraps autoscaler state that you already deserialized from the JSON value `tree`, keeping the fields of `tree`
    /// that this version does not recognize.
    pub fn beside(memory: M, tree: Value) -> Self {
        let mut saved = Self::new(memory);
        let known = saved.tree();
        saved.collect_unknown(tree, &known, "", &mut Vec::new());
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
            if let Some(Value::Object(fields)) = locate(&mut tree, &field.parent) {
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
    fn collect_unknown(
        &mut self,
        tree: Value,
        known: &Value,
        path: &str,
        parent: &mut Vec<PathSegment>,
    ) {
        match (tree, known) {
            (Value::Object(fields), Value::Object(known)) => {
                for (name, value) in fields {
                    let path = match path {
                        "" => name.clone(),
                        path => format!("{path}.{name}"),
                    };
                    match known.get(&name) {
                        Some(known) => {
                            parent.push(PathSegment::Field(name));
                            self.collect_unknown(value, known, &path, parent);
                            parent.pop();
                        }
                        // Nothing may be left out.
                        None if value.is_null() => {}
                        None => self.unknown.push(UnknownField {
                            path,
                            parent: parent.clone(),
                            name,
                            value,
                        }),
                    }
                }
            }
            (Value::Array(entries), Value::Array(known)) if entries.len() == known.len() => {
                for (index, (entry, known)) in entries.into_iter().zip(known).enumerate() {
                    parent.push(PathSegment::Entry(index, known.clone()));
                    self.collect_unknown(entry, known, &format!("{path}[{index}]"), parent);
                    parent.pop();
                }
            }
            _ => {}
        }
    }
}

/// Where a way leads to; `None` if that is no longer there.
fn locate<'a>(tree: &'a mut Value, parent: &[PathSegment]) -> Option<&'a mut Value> {
    parent.iter().try_fold(tree, |tree, segment| match segment {
        PathSegment::Field(name) => tree.get_mut(name),
        PathSegment::Entry(index, known) => {
            let entries = tree.as_array_mut()?;
            let is_match = |entry: &Value| contains_fields(entry, known);
            let index = match entries.get(*index) {
                Some(entry) if is_match(entry) => *index,
                _ => entries.iter().position(is_match)?,
            };
            entries.get_mut(index)
        }
    })
}

/// Whether `entry` has all fields of `known`, and perhaps others.
fn contains_fields(entry: &Value, known: &Value) -> bool {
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
        let message = error.to_string();
        let what = message.rsplit_once(" at line ");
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
            what: what.map_or(&*message, |(what, _)| what).into(),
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
enum OpenContainer<'a> {
    /// With the name of the field at hand.
    Object(Option<&'a [u8]>),
    /// With the place of the entry at hand.
    List(usize),
}

/// The path of the value at which some JSON breaks off.
fn path_at(json: &[u8]) -> String {
    let mut open = Vec::new();
    let mut offset = 0;
    while let Some(byte) = json.get(offset) {
        offset += 1;
        match (byte, open.last_mut()) {
            (b'"', top) => {
                let length = string_length(&json[offset..]);
                if let Some(OpenContainer::Object(name @ None)) = top {
                    *name = Some(&json[offset..offset + length]);
                }
                offset += length + 1;
            }
            (b'{', _) => open.push(OpenContainer::Object(None)),
            (b'[', _) => open.push(OpenContainer::List(0)),
            (b'}' | b']', _) => {
                open.pop();
            }
            (b',', Some(OpenContainer::Object(name))) => *name = None,
            (b',', Some(OpenContainer::List(index))) => *index += 1,
            _ => {}
        }
    }
    let mut path = String::new();
    for segment in open {
        match segment {
            OpenContainer::Object(None) => {}
            OpenContainer::Object(Some(name)) => {
                let dot = if path.is_empty() { "" } else { "." };
                path.extend([dot, &String::from_utf8_lossy(name)]);
            }
            OpenContainer::List(index) => path.extend(["[", &index.to_string(), "]"]),
        }
    }
    path
}

/// The bytes of a text up to its closing quote, or to the end.
fn string_length(json: &[u8]) -> usize {
    let mut is_escaped = false;
    let end = json.iter().position(|byte| {
        let is_closing_quote = *byte == b'"' && !is_escaped;
        is_escaped = *byte == b'\\' && !is_escaped;
        is_closing_quote
    });
    end.unwrap_or(json.len())
}
