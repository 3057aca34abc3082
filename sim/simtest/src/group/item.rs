//! A stored value without its Rust type.

use std::fmt;

use serde::de::{MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Item {
    Null,
    Bool(bool),
    Integer(u128),
    Negative(i128),
    Float(f64),
    Text(String),
    Bytes(Vec<u8>),
    /// Only a `Some` around an empty value is stored.
    Some(Box<Self>),
    Array(Vec<Self>),
    Map(Vec<(Self, Self)>),
}

impl Item {
    /// Returns the empty value of the same kind. A node skips an unknown field with such a value.
    pub(super) fn emptied(&self) -> Self {
        match self {
            Self::Null | Self::Some(_) => Self::Null,
            Self::Bool(_) => Self::Bool(false),
            Self::Integer(_) | Self::Negative(_) => Self::Integer(0),
            Self::Float(_) => Self::Float(0.0),
            Self::Text(_) => Self::Text(String::new()),
            Self::Bytes(_) => Self::Bytes(Vec::new()),
            Self::Array(_) => Self::Array(Vec::new()),
            Self::Map(_) => Self::Map(Vec::new()),
        }
    }

    /// Returns the value at a position in an array or a map.
    pub(super) fn child(&mut self, position: usize) -> &mut Self {
        match self {
            Self::Array(items) => &mut items[position],
            Self::Map(entries) => &mut entries[position].1,
            _ => unreachable!("only arrays and maps have positions"),
        }
    }
}

impl fmt::Display for Item {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Null => f.write_str("None"),
            Self::Bool(value) => value.fmt(f),
            Self::Integer(value) => value.fmt(f),
            Self::Negative(value) => value.fmt(f),
            Self::Float(value) => write!(f, "{value:?}"),
            Self::Text(value) => write!(f, "{value:?}"),
            Self::Bytes(bytes) => write!(f, "{} bytes", bytes.len()),
            Self::Some(item) => write!(f, "Some({item})"),
            Self::Array(items) => write!(f, "a list of {}", items.len()),
            Self::Map(entries) => write!(f, "a map of {}", entries.len()),
        }
    }
}

impl Serialize for Item {
    fn serialize<S: Serializer>(&self, out: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Null => out.serialize_unit(),
            Self::Bool(value) => value.serialize(out),
            Self::Integer(value) => value.serialize(out),
            Self::Negative(value) => value.serialize(out),
            Self::Float(value) => value.serialize(out),
            Self::Text(value) => value.serialize(out),
            Self::Bytes(bytes) => out.serialize_bytes(bytes),
            Self::Some(item) => out.serialize_some(item),
            Self::Array(items) => items.serialize(out),
            Self::Map(entries) => out.collect_map(entries.iter().map(|(key, value)| (key, value))),
        }
    }
}

impl<'de> Deserialize<'de> for Item {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        input.deserialize_any(ItemVisitor)
    }
}

struct ItemVisitor;

macro_rules! visit {
    ($($method:ident($type:ty) => $variant:ident,)*) => {$(
        fn $method<E>(self, value: $type) -> Result<Item, E> {
            Ok(Item::$variant(value.into()))
        }
    )*};
}

impl<'de> Visitor<'de> for ItemVisitor {
    type Value = Item;

    visit! {
        visit_bool(bool) => Bool,
        visit_u64(u64) => Integer,
        visit_u128(u128) => Integer,
        visit_i64(i64) => Negative,
        visit_i128(i128) => Negative,
        visit_f64(f64) => Float,
        visit_str(&str) => Text,
        visit_bytes(&[u8]) => Bytes,
    }

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("any value")
    }

    fn visit_unit<E>(self) -> Result<Item, E> {
        Ok(Item::Null)
    }

    fn visit_some<D: Deserializer<'de>>(self, input: D) -> Result<Item, D::Error> {
        Box::deserialize(input).map(Item::Some)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut input: A) -> Result<Item, A::Error> {
        let items = std::iter::from_fn(|| input.next_element().transpose());
        items.collect::<Result<_, _>>().map(Item::Array)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut input: A) -> Result<Item, A::Error> {
        let entries = std::iter::from_fn(|| input.next_entry().transpose());
        entries.collect::<Result<_, _>>().map(Item::Map)
    }
}
