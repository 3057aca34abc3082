//! Deserializing a document's JSON, with errors that name the path of the offending value.

use alloc::format;
use alloc::string::{String, ToString as _};
use core::fmt::{self, Write as _};

use quorate_crdt::PathRef;
use serde::de::DeserializeOwned;

use super::levels::Level;
use crate::doc::json::{elements, members, text};
use crate::doc::{Doc, Json};

/// The error for a document value that cannot be deserialized as the requested type. Its message has a path such as
/// `cards[2].title`.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub struct ReadError {
    /// Each key follows a dot, including the first.
    path: String,
    reason: String,
}

impl fmt::Display for ReadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the value does not have the requested type: ")?;
        match self.path.trim_prefix('.') {
            "" => f.write_str(&self.reason),
            path => write!(f, "{}, at `{path}`", self.reason),
        }
    }
}

impl ReadError {
    pub(super) fn new(reason: &dyn fmt::Display) -> Self {
        Self {
            path: String::new(),
            reason: reason.to_string(),
        }
    }

    /// Converts the line and column of an error into a path, by descending into the values that contain that place.
    fn locate(json: &str, error: &serde_json::Error) -> Self {
        let earlier_lines = json
            .split_inclusive('\n')
            .take(error.line().saturating_sub(1));
        let offset = earlier_lines.map(str::len).sum::<usize>() + error.column();
        // The parser stops at the start of an unexpected object or array, and at the end of any other value. So the
        // range includes both ends. Each value is a slice of `json`, so its address gives its offset.
        let has_error = |value: &str| {
            let start = value.as_ptr().addr() - json.as_ptr().addr();
            (start..=start + value.len()).contains(&offset)
        };
        let mut path = String::new();
        let mut value = json;
        loop {
            let mut fields = members(value).into_iter().flatten();
            let mut items = elements(value).into_iter().flatten().enumerate();
            if let Some((key, field)) = fields.find(|(_, field)| has_error(field)) {
                let _ = write!(path, ".{key}");
                value = field;
            } else if let Some((index, item)) = items.find(|(_, item)| has_error(item)) {
                let _ = write!(path, "[{index}]");
                value = item;
            } else {
                break;
            }
        }
        let position = format!(" at line {} column {}", error.line(), error.column());
        let reason = error.to_string().trim_end_matches(&position).into();
        Self { path, reason }
    }

    /// Prepends the path of the entry or top-level container that was read.
    pub(super) fn under(mut self, doc: &Doc, entry: PathRef<'_>) -> Self {
        let mut path = format!(".{}", text(&entry.segments().next().unwrap_or_default()));
        for level in Level::all(entry).iter().filter(|level| level.has_key()) {
            let _ = match doc.index_at(level) {
                Some(index) => write!(path, "[{index}]"),
                None => write!(path, ".{}", text(&level.key())),
            };
        }
        self.path.insert_str(0, &path);
        self
    }
}

impl Json {
    /// Deserializes the JSON as a `T`. A binary value reads as an array of numbers.
    ///
    /// # Errors
    ///
    /// Fails if the text is not JSON that matches the type `T`.
    pub fn to<T: DeserializeOwned>(&self) -> Result<T, ReadError> {
        let whole = self.with_arrays();
        serde_json::from_str(&whole).map_err(|error| ReadError::locate(&whole, &error))
    }

    /// The text, with an array of numbers for each binary value, and U+FFFD for each lone surrogate.
    pub(super) fn with_arrays(&self) -> String {
        let mut whole = String::new();
        let mut from = 0;
        for (at, bytes) in &self.bytes {
            whole.push_str(self.text.get(from..*at).unwrap_or_default());
            whole.push_str(&serde_json::to_string(bytes).unwrap_or_default());
            from = at + "null".len();
        }
        whole.push_str(self.text.get(from..).unwrap_or_default());
        replace_lone_surrogates(&mut whole);
        whole
    }
}

/// Replaces each escaped surrogate that lacks its partner by U+FFFD. JavaScript can store half of an emoji, which no
/// Rust string can hold.
fn replace_lone_surrogates(json: &mut String) {
    const ESCAPE: &str = r"\ufffd";
    let mut from = 0;
    while let Some(offset) = json.get(from..).and_then(|rest| rest.find('\\')) {
        let start = from + offset;
        let unit = |at: usize| {
            u16::from_str_radix(json.get(at..at + ESCAPE.len())?.strip_prefix(r"\u")?, 16).ok()
        };
        // Skip the escaped character too. If that is a backslash, it must not be read as the start of an escape.
        from = start + 2;
        match (unit(start), unit(start + ESCAPE.len())) {
            // A high surrogate and a low one are a valid pair. The low one is skipped, or it would look lone.
            (Some(0xd800..0xdc00), Some(0xdc00..0xe000)) => from += ESCAPE.len(),
            (Some(0xd800..0xe000), _) => json.replace_range(start..start + ESCAPE.len(), ESCAPE),
            _ => {}
        }
    }
}
