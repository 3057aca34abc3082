//! Errors with the path of the invalid field.

use std::fmt;
use std::ops::Deref;

use serde::de::{Error, Expected, Unexpected};
use serde_json::Value;

/// A deserialization error with the path of the invalid JSON field.
///
/// The error is boxed, so that it is cheap to return through nested readers. It dereferences to [`Fault`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FieldError(Box<Fault>);

/// The details of a JSON deserialization error ([`FieldError`]): the path of the invalid field, and the message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// The path of the invalid field, such as `groups[1].node`. Empty if the top-level value is invalid.
    pub path: String,
    /// The error message, without the field path.
    pub what: String,
}

impl FieldError {
    /// Creates a deserialization error about the JSON value being read, with an empty field path.
    pub fn here(what: impl Into<String>) -> Self {
        Self::at("", &what.into())
    }

    /// Creates an error about the value at `path`, with the message `what`.
    pub fn at(path: impl Into<String>, what: &impl fmt::Display) -> Self {
        Self(Box::new(Fault {
            path: path.into(),
            what: what.to_string(),
        }))
    }

    /// Converts the error into its field path and message.
    pub fn into_fault(self) -> Fault {
        *self.0
    }

    /// Prepends `place`, the field name or `[index]` in the parent value, to the error's path.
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
