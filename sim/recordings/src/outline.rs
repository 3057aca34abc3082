//! The top level of a JSON document, which tells what it is without the memory that its whole tree would take.

use std::collections::BTreeMap;

use serde_json::Value;
use serde_json::value::RawValue;

use crate::rows::TraceError;

/// A field longer than this holds data, not metadata.
const MOST_METADATA: usize = 1 << 16;

/// An array or an object whose members are still text.
pub(crate) enum Outline<'a> {
    List(Vec<&'a RawValue>),
    Object(BTreeMap<String, &'a RawValue>),
}

impl<'a> Outline<'a> {
    pub(crate) fn parse(text: &'a str) -> serde_json::Result<Self> {
        if text.trim_start().starts_with('[') {
            serde_json::from_str(text).map(Self::List)
        } else {
            serde_json::from_str(text).map(Self::Object)
        }
    }

    /// The outline of a member. A scalar is an empty list.
    pub(crate) fn of(member: &'a RawValue) -> Self {
        Self::parse(member.get()).unwrap_or(Self::List(Vec::new()))
    }

    pub(crate) fn has(&self, name: &str) -> bool {
        matches!(self, Self::Object(fields) if fields.contains_key(name))
    }

    /// Whether this is a list of rows, unlike a list of series, each of which would hold an array.
    pub(crate) fn is_flat(&self) -> bool {
        matches!(self, Self::List(items) if !items.iter().any(|item| item.get().contains('[')))
    }

    /// The short fields of an object.
    pub(crate) fn metadata(&self) -> Value {
        let Self::Object(fields) = self else {
            return Value::Null;
        };
        let short = fields
            .iter()
            .filter(|(_, value)| value.get().len() <= MOST_METADATA);
        let parsed = short.filter_map(|(name, value)| {
            Some((name.clone(), serde_json::from_str(value.get()).ok()?))
        });
        Value::Object(parsed.collect())
    }

    /// The list in the longest field, at most `depth` objects down, and the path to it.
    pub(crate) fn into_rows(self, depth: usize) -> Option<(String, Vec<&'a RawValue>)> {
        match self {
            Self::List(items) => (items.len() > 1).then_some((String::new(), items)),
            Self::Object(fields) => {
                let nested = fields
                    .into_iter()
                    .filter(|(_, value)| value.get().starts_with(['[', '{']));
                let (name, longest) = nested.max_by_key(|(_, value)| value.get().len())?;
                let (path, rows) = Self::of(longest).into_rows(depth.checked_sub(1)?)?;
                Some((format!(".{name}{path}"), rows))
            }
        }
    }
}

/// The error for a text that starts on `first_line` of its file.
pub(crate) fn syntax_error(error: &serde_json::Error, first_line: u64) -> TraceError {
    let message = error.to_string();
    let what = message
        .rsplit_once(" at line ")
        .map_or(&*message, |(what, _)| what);
    TraceError::Json {
        line: first_line + (error.line() as u64).saturating_sub(1),
        what: if error.is_data() {
            what.to_owned()
        } else if matches!(what, "expected value" | "invalid number") {
            format!(
                "this is not valid JSON ({what}); if a value is NaN or Infinity, write null instead"
            )
        } else {
            format!("this is not valid JSON ({what})")
        },
    }
}
