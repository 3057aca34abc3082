//! Autoscaler state as JSON that older and newer versions can both read and write.
//!
//! Saved state outlives the program that wrote it, and an older version may run alongside a newer one. If the older
//! version rejected unknown fields, it would start with empty state, forget its cooldowns and scale immediately. If it
//! dropped unknown fields, its next save would erase the newer version's data. [`Saved`] therefore deserializes the
//! fields that it recognizes, keeps the others, and writes them back in place.
//!
//! ```
//! # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
//! use quorate::autoscale::{Saved, State};
//!
//! let mut saved = Saved::<State>::read(r#"{"last_evaluation_micros": 5, "weather": "fine"}"#)?;
//! assert_eq!(saved.unknown().collect::<Vec<_>>(), ["weather"]);
//! // Replacing the state keeps the unknown fields.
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

use super::quorate::is_retired_state;

/// Autoscaler state loaded from JSON, which preserves unknown fields written by other versions.
///
/// `S` is a [`State`](super::State) or a [`ControllerState`](super::controller::ControllerState). Older and newer
/// versions can share saved state without losing each other's fields.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
/// use quorate::autoscale::{Saved, State};
///
/// let saved = Saved::<State>::read(r#"{"weather": "fine"}"#)?;
/// assert_eq!(saved.unknown().collect::<Vec<_>>(), ["weather"]);
/// assert!(saved.write().contains("weather"));
/// # Ok::<(), quorate::autoscale::SavedError>(())
/// ```
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Saved<S> {
    /// The autoscaler's state, without the fields that this version does not recognize.
    pub memory: S,
    /// The fields that this version does not recognize.
    unknown: Vec<UnknownField>,
}

/// A field that this version does not recognize.
#[derive(Clone, Debug, PartialEq)]
struct UnknownField {
    /// The path of the field, for display.
    path: String,
    /// The path to the object that contains the field.
    parent: Vec<PathSegment>,
    name: String,
    value: Value,
}

/// One segment of a path into a JSON value.
#[derive(Clone, Debug, PartialEq)]
enum PathSegment {
    /// A field of an object, by name.
    Field(String),
    /// An entry of an array: its index when the JSON was read, and its value without the unknown fields. The array may
    /// have changed by the time it is written, so the value serves to find the entry again.
    Entry(usize, Value),
}

impl<S: Serialize + DeserializeOwned> Saved<S> {
    /// Wraps state that has no unknown fields to preserve.
    pub const fn new(state: S) -> Self {
        Self {
            memory: state,
            unknown: Vec::new(),
        }
    }

    /// Parses state from JSON written by this or another version, and keeps unknown fields.
    ///
    /// # Errors
    ///
    /// Fails if `json` is not valid JSON, or if a field that `S` requires is missing or has an invalid value.
    pub fn read(json: &str) -> Result<Self, SavedError> {
        let to_error = |error| SavedError::new(json, &error);
        let state: S = serde_json::from_str(json).map_err(to_error)?;
        let tree: Value = serde_json::from_str(json).map_err(to_error)?;
        // The JSON is parsed twice: `state` has only the fields that this version recognizes, and `tree` has all
        // fields. `beside` compares the two to find the unknown fields.
        Ok(Self::beside(state, tree))
    }

    /// Wraps state that you have already deserialized, and keeps the unknown fields of its JSON beside it.
    ///
    /// `tree` is the parsed JSON, and `state` is the state that you deserialized from it. If you have the JSON as
    /// text, use [`Saved::read`] instead.
    pub fn beside(state: S, tree: Value) -> Self {
        let mut saved = Self::new(state);
        // Serializing the state again yields exactly the fields that this version recognizes.
        let recognized = saved.state_as_json();
        saved.collect_unknown(tree, &recognized, "", &mut Vec::new());
        saved
    }

    /// Returns the paths of the fields that this version does not recognize.
    pub fn unknown(&self) -> impl Iterator<Item = &str> {
        self.unknown.iter().map(|field| field.path.as_str())
    }

    /// Serializes the state to JSON, including the unknown fields.
    ///
    /// An unknown field is dropped if the object that contained it is no longer in the state.
    pub fn write(&self) -> String {
        let mut tree = self.state_as_json();
        for field in &self.unknown {
            if let Some(Value::Object(fields)) = locate(&mut tree, &field.parent) {
                let value = || field.value.clone();
                fields.entry(field.name.clone()).or_insert_with(value);
            }
        }
        tree.to_string()
    }

    fn state_as_json(&self) -> Value {
        serde_json::to_value(&self.memory).expect("plain data has a JSON form")
    }

    /// Adds to `self.unknown` every field that `tree` has and `recognized` lacks, recursively. `path` and `parent` both
    /// give the position of `tree` in the document: as text, and as segments.
    fn collect_unknown(
        &mut self,
        tree: Value,
        recognized: &Value,
        path: &str,
        parent: &mut Vec<PathSegment>,
    ) {
        match (tree, recognized) {
            (Value::Object(fields), Value::Object(recognized)) => {
                for (name, value) in fields {
                    let path = match path {
                        "" => name.clone(),
                        path => format!("{path}.{name}"),
                    };
                    match recognized.get(&name) {
                        Some(recognized) => {
                            parent.push(PathSegment::Field(name));
                            self.collect_unknown(value, recognized, &path, parent);
                            parent.pop();
                        }
                        // Skip a null, because it may be a recognized optional field that serialization omits.
                        None if value.is_null() => {}
                        None if is_retired_state(&path) => {}
                        None => self.unknown.push(UnknownField {
                            path,
                            parent: parent.clone(),
                            name,
                            value,
                        }),
                    }
                }
            }
            (Value::Array(entries), Value::Array(recognized))
                if entries.len() == recognized.len() =>
            {
                for (index, (entry, recognized)) in entries.into_iter().zip(recognized).enumerate()
                {
                    parent.push(PathSegment::Entry(index, recognized.clone()));
                    self.collect_unknown(entry, recognized, &format!("{path}[{index}]"), parent);
                    parent.pop();
                }
            }
            _ => {}
        }
    }
}

/// Returns the value at the path `parent`, or `None` if it no longer exists.
fn locate<'a>(tree: &'a mut Value, parent: &[PathSegment]) -> Option<&'a mut Value> {
    parent.iter().try_fold(tree, |tree, segment| match segment {
        PathSegment::Field(name) => tree.get_mut(name),
        PathSegment::Entry(index, recognized) => {
            let entries = tree.as_array_mut()?;
            let is_match = |entry: &Value| contains_fields(entry, recognized);
            let index = match entries.get(*index) {
                Some(entry) if is_match(entry) => *index,
                _ => entries.iter().position(is_match)?,
            };
            entries.get_mut(index)
        }
    })
}

/// Returns whether `entry` has every field of `recognized` with the same value. `entry` may have other fields too.
fn contains_fields(entry: &Value, recognized: &Value) -> bool {
    match (entry, recognized) {
        (Value::Object(entry), Value::Object(recognized)) => recognized
            .iter()
            .all(|(name, value)| entry.get(name) == Some(value)),
        _ => entry == recognized,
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
        let line_start: usize = json
            .split_inclusive('\n')
            .take(line.saturating_sub(1))
            .map(str::len)
            .sum();
        let end = line_start.saturating_add(column).min(json.len());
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

/// A JSON object or array whose closing bracket has not been read yet.
enum OpenContainer<'a> {
    /// An object, with the name of the current field if it has been read.
    Object(Option<&'a [u8]>),
    /// An array, with the index of the current entry.
    List(usize),
}

/// Returns the path of the value in which the truncated document `json` ends.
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

/// Returns the length in bytes of a JSON string up to its closing quote, or up to the end of the input.
fn string_length(json: &[u8]) -> usize {
    let mut is_escaped = false;
    let end = json.iter().position(|byte| {
        let is_closing_quote = *byte == b'"' && !is_escaped;
        is_escaped = *byte == b'\\' && !is_escaped;
        is_closing_quote
    });
    end.unwrap_or(json.len())
}
