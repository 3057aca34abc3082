//! What is wrong, and where.

use std::fmt;
use std::ops::Deref;

use serde::de::{Error, Expected, Unexpected};
use serde_json::Value;

/// What is wrong with a field, and where it is.
///
/// One word: whatever reads a field hands it on, and a larger one would be copied in every such place.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FieldError(Box<Fault>);

/// What a [`FieldError`] says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// Its path from the value that was read: `groups[1].node`; empty for the value itself.
    pub path: String,
    /// What is wrong.
    pub what: String,
}

impl FieldError {
    /// The value itself is wrong.
    pub fn here(what: impl Into<String>) -> Self {
        Self::at("", &what.into())
    }

    /// The value at a path is wrong.
    pub fn at(path: impl Into<String>, what: &impl fmt::Display) -> Self {
        Self(Box::new(Fault {
            path: path.into(),
            what: what.to_string(),
        }))
    }

    /// What it says.
    pub fn into_fault(self) -> Fault {
        *self.0
    }

    /// The same, seen from a value that has this one at `place`.
    #[must_use]
    pub fn within(mut self, place: &str) -> Self {
        self.0.path = match self.path.as_str() {
            "" => place.to_owned(),
            path if path.starts_with('[') => format!("{place}{path}"),
            path => format!("{place}.{path}"),
        };
        self
    }
}

impl Deref for FieldError {
    type Target = Fault;

    fn deref(&self) -> &Fault {
        &self.0
    }
}

impl fmt::Display for FieldError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.path.as_str() {
            "" => f.write_str(&self.what),
            path => write!(f, "{path}: {}", self.what),
        }
    }
}

impl std::error::Error for FieldError {}

impl Error for FieldError {
    fn custom<T: fmt::Display>(what: T) -> Self {
        Self::here(what.to_string())
    }

    fn invalid_type(found: Unexpected<'_>, expected: &dyn Expected) -> Self {
        Self::unlike("type", found, expected)
    }

    fn invalid_value(found: Unexpected<'_>, expected: &dyn Expected) -> Self {
        Self::unlike("value", found, expected)
    }
}

impl FieldError {
    /// Says `null` where other formats have a unit.
    ///
    /// `Unexpected` has words of its own, and for doubles a second printer beside the one that JSON needs:
    /// a fortieth of a small WebAssembly module.
    fn unlike(what: &str, found: Unexpected<'_>, expected: &dyn Expected) -> Self {
        let found = match found {
            Unexpected::Bool(value) => format!("boolean `{value}`"),
            Unexpected::Unsigned(value) => format!("integer `{value}`"),
            Unexpected::Signed(value) => format!("integer `{value}`"),
            Unexpected::Float(value) => format!("floating point `{}`", Value::from(value)),
            Unexpected::Char(value) => format!("character `{value}`"),
            Unexpected::Str(text) => format!("string {text:?}"),
            Unexpected::Bytes(_) => "byte array".to_owned(),
            Unexpected::Unit => "null".to_owned(),
            Unexpected::Option => "Option value".to_owned(),
            Unexpected::NewtypeStruct => "newtype struct".to_owned(),
            Unexpected::Seq => "sequence".to_owned(),
            Unexpected::Map => "map".to_owned(),
            Unexpected::Enum => "enum".to_owned(),
            Unexpected::UnitVariant => "unit variant".to_owned(),
            Unexpected::NewtypeVariant => "newtype variant".to_owned(),
            Unexpected::TupleVariant => "tuple variant".to_owned(),
            Unexpected::StructVariant => "struct variant".to_owned(),
            Unexpected::Other(what) => what.to_owned(),
        };
        Self::here(format!("invalid {what}: {found}, expected {expected}"))
    }
}
