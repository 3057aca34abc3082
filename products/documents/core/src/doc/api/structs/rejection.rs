//! Finds out why a type rejects some JSON.
//!
//! `serde_json` turns each reason into a sentence. The deserializer here has an error type that keeps them apart.

use alloc::string::{String, ToString as _};
use core::fmt::Display;

use serde::de::value::{MapAccessDeserializer, MapDeserializer, SeqDeserializer};
use serde::de::{self, DeserializeOwned, Deserializer, Error as _, IntoDeserializer, Visitor};

use crate::doc::json::{elements, members};

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum Rejection {
    #[error("the field `{0}` occurs twice")]
    DuplicateField(&'static str),
    #[error("the field `{0}` is missing")]
    MissingField(&'static str),
    /// The name that was found, and those that the enum has.
    #[error("there is no variant `{0}`")]
    UnknownVariant(String, &'static [&'static str]),
    /// Its text is only ever compared with another.
    #[error("{0}")]
    Other(String),
}

/// Deserializes JSON. `serde_json` alone decides whether that succeeds.
pub(super) fn parse<T: DeserializeOwned>(json: &str) -> Result<T, Rejection> {
    serde_json::from_str(json).map_err(|error| {
        let reason = T::deserialize(Input::Json(json.trim())).err();
        reason.unwrap_or_else(|| Rejection::custom(error))
    })
}

impl de::Error for Rejection {
    fn custom<T: Display>(message: T) -> Self {
        Self::Other(message.to_string())
    }

    fn duplicate_field(field: &'static str) -> Self {
        Self::DuplicateField(field)
    }

    fn missing_field(field: &'static str) -> Self {
        Self::MissingField(field)
    }

    fn unknown_variant(variant: &str, expected: &'static [&'static str]) -> Self {
        Self::UnknownVariant(variant.into(), expected)
    }
}

enum Input<'a> {
    Json(&'a str),
    /// The key of an object, which can also stand for a number or a boolean.
    Key(String),
}

impl<'a> Input<'a> {
    fn text(&self) -> &str {
        match self {
            Self::Json(json) => json,
            Self::Key(key) => key,
        }
    }

    fn string(&self) -> Option<String> {
        match self {
            Self::Json(json) => serde_json::from_str(json).ok(),
            Self::Key(key) => Some(key.clone()),
        }
    }

    fn entries(json: &'a str) -> Option<impl Iterator<Item = (Self, Self)>> {
        let entries = members(json)?.into_iter();
        Some(entries.map(|(key, value)| (Self::Key(key), Self::Json(value))))
    }
}

impl<'de> IntoDeserializer<'de, Rejection> for Input<'de> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

/// Implements the methods for the types that a key can stand for.
macro_rules! deserialize_scalars {
    ($($method:ident => $visit:ident,)*) => {$(
        fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Rejection> {
            match self.text().parse() {
                Ok(scalar) => visitor.$visit(scalar),
                Err(_) => self.deserialize_any(visitor),
            }
        }
    )*};
}

impl<'de> Deserializer<'de> for Input<'de> {
    type Error = Rejection;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Rejection> {
        let json = match self {
            Self::Json(json) => json,
            Self::Key(key) => return visitor.visit_string(key),
        };
        if let Some(entries) = Self::entries(json) {
            MapDeserializer::new(entries).deserialize_any(visitor)
        } else if let Some(items) = elements(json) {
            SeqDeserializer::new(items.into_iter().map(Self::Json)).deserialize_any(visitor)
        } else {
            serde_json::Deserializer::from_str(json)
                .deserialize_any(visitor)
                .map_err(Rejection::custom)
        }
    }

    fn deserialize_identifier<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Rejection> {
        match self.string() {
            Some(name) => visitor.visit_string(name),
            None => self.deserialize_any(visitor),
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Rejection> {
        match self {
            Self::Json("null") => visitor.visit_none(),
            _ => visitor.visit_some(self),
        }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        visitor: V,
    ) -> Result<V::Value, Rejection> {
        match self {
            // Only `serde_json` can build its own types, such as `RawValue`.
            Self::Json(json) if name.starts_with("$serde_json") => {
                serde_json::Deserializer::from_str(json)
                    .deserialize_newtype_struct(name, visitor)
                    .map_err(Rejection::custom)
            }
            _ => visitor.visit_newtype_struct(self),
        }
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _name: &'static str,
        _variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Rejection> {
        if let Self::Json(json) = self
            && let Some(entries) = Self::entries(json)
        {
            return visitor.visit_enum(MapAccessDeserializer::new(MapDeserializer::new(entries)));
        }
        match self.string() {
            Some(name) => visitor.visit_enum(name.into_deserializer()),
            None => self.deserialize_any(visitor),
        }
    }

    deserialize_scalars! {
        deserialize_bool => visit_bool,
        deserialize_i8 => visit_i64,
        deserialize_i16 => visit_i64,
        deserialize_i32 => visit_i64,
        deserialize_i64 => visit_i64,
        deserialize_i128 => visit_i128,
        deserialize_u8 => visit_u64,
        deserialize_u16 => visit_u64,
        deserialize_u32 => visit_u64,
        deserialize_u64 => visit_u64,
        deserialize_u128 => visit_u128,
        deserialize_f32 => visit_f64,
        deserialize_f64 => visit_f64,
    }

    serde::forward_to_deserialize_any! {
        char str string bytes byte_buf unit unit_struct seq tuple tuple_struct map struct ignored_any
    }
}
