//! Internally tagged enums (JSON objects in which one field names the variant), with field paths in errors.
//!
//! Serde buffers an internally tagged enum before it knows the variant, so its errors lose the field path. This module
//! removes the tag from the tree first, and then deserializes the remaining fields with their paths.

use serde::ser::{Error as _, SerializeMap as _};
use serde::{Deserializer, Serializer};
use serde_json::{Map, Value};

use super::{Fault, FieldError, Reader};

/// An enum stored as a JSON object in which a tag field names the variant.
///
/// Implement the two methods with serde's externally tagged representation.
pub trait Tagged: Sized {
    /// The name of the JSON field that holds the variant's name.
    const TAG: &'static str;
    /// The names of the variants that have no fields besides the tag.
    const WITHOUT_FIELDS: &'static [&'static str] = &[];

    /// Deserializes the externally tagged form: `{"variant": {…}}`, or only the name of a variant without fields.
    ///
    /// # Errors
    ///
    /// Fails if the variant is unknown or its fields are invalid.
    fn deserialize_variant<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error>;

    /// Serializes the externally tagged form: `{"variant": {…}}`, or only the name of a variant without fields.
    ///
    /// # Errors
    ///
    /// Fails if `serializer` fails.
    fn serialize_variant<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error>;
}

/// Deserializes an enum from a JSON object whose tag field names the variant.
///
/// # Errors
///
/// Fails if `value` is not an object, if the tag is missing or names no variant, or if the other
/// fields are invalid for the variant.
pub fn read<T: Tagged>(value: Value) -> Result<T, FieldError> {
    let mut fields = super::object(value)?;
    let name = match fields.remove(T::TAG) {
        Some(Value::String(name)) => name,
        Some(_) => return Err(FieldError::at(T::TAG, &"expected a string")),
        None => return Err(FieldError::here(format!("missing field `{}`", T::TAG))),
    };
    let variant = if T::WITHOUT_FIELDS.contains(&name.as_str()) {
        if let Some(field) = fields.keys().next() {
            let what = format!("unknown field `{field}`, expected only `{}`", T::TAG);
            return Err(FieldError::at(field, &what));
        }
        Value::String(name)
    } else {
        Value::Object(Map::from_iter([(name, Value::Object(fields))]))
    };
    T::deserialize_variant(Reader::of(&variant)).map_err(|error| {
        // The first step leads into the variant, which the reader of the file knows as a tag.
        let Fault { path, what } = error.into_fault();
        let path = path.split_once('.').map_or("", |(_, field)| field);
        let unknown = what.starts_with("unknown variant");
        FieldError::at(if unknown { T::TAG } else { path }, &what)
    })
}

/// The variant's name, and its fields.
fn write<T: Tagged>(of: &T) -> Result<(String, Map<String, Value>), serde_json::Error> {
    let (name, fields) = match of.serialize_variant(serde_json::value::Serializer)? {
        Value::Object(variant) => variant.into_iter().next().unwrap_or_default(),
        Value::String(name) => (name, Value::Null),
        _ => Default::default(),
    };
    match fields {
        Value::Object(fields) => Ok((name, fields)),
        _ => Ok((name, Map::new())),
    }
}

/// Serializes an enum as one object: the optional extra entry `beside`, then the tag, then the variant's fields.
///
/// # Errors
///
/// Fails if the variant cannot be represented as JSON, or if `serializer` fails.
pub fn serialize<T: Tagged, S: Serializer>(
    beside: Option<(&str, u64)>,
    of: &T,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let (name, fields) = write(of).map_err(S::Error::custom)?;
    let mut object = serializer.serialize_map(None)?;
    if let Some((key, value)) = beside {
        object.serialize_entry(key, &value)?;
    }
    object.serialize_entry(T::TAG, &name)?;
    for (key, value) in &fields {
        object.serialize_entry(key, value)?;
    }
    object.end()
}
