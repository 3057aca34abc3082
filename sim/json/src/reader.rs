//! The way of serde through a tree.
//!
//! An error begins where it arises, without a path, and every list and object that it leaves on its
//! way out puts its own step before it: whatever goes well pays nothing for paths.
//!
//! Every type that is read gets a copy of the generic functions here. So they do as little as can be, and
//! the tree is borrowed: there is nothing to move and nothing to drop.

use std::slice;

use serde::de::{
    DeserializeSeed, Deserializer, EnumAccess, Error as _, Expected, MapAccess, SeqAccess,
    Unexpected, VariantAccess, Visitor,
};
use serde::forward_to_deserialize_any;
use serde_json::{Value, map};

use super::FieldError;

/// Where a whole number is asked for there is one, or an error that is the same code for all types.
macro_rules! whole_numbers {
    ($($method:ident)*) => {$(
        fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
            self.number(visitor, false)
        }
    )*};
}

/// A serde deserializer over a borrowed JSON value, whose errors carry the path of the invalid field.
#[derive(Clone, Copy, Debug)]
pub struct Reader<'a>(&'a Value);

impl<'a> Reader<'a> {
    /// Creates a deserializer for `tree`.
    pub fn of(tree: &'a Value) -> Self {
        Self(tree)
    }

    fn list<'de, V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        let Value::Array(values) = self.0 else {
            return Err(self.unexpected(&visitor));
        };
        let mut items = Items {
            values: values.iter(),
            is_open: false,
        };
        match visitor.visit_seq(&mut items) {
            Ok(list) if items.values.len() == 0 => Ok(list),
            Ok(_) => Err(too_long(values)),
            Err(error) => Err(items.place(error, values)),
        }
    }

    fn fields<'de, V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        let Value::Object(fields) = self.0 else {
            return Err(self.unexpected(&visitor));
        };
        let mut fields = Fields {
            rest: fields.iter(),
            name: None,
            value: &Value::Null,
        };
        let read = visitor.visit_map(&mut fields);
        read.map_err(|error| fields.place(error))
    }

    /// Calls what a number is for. One that is no whole number is none for most types.
    fn number<'de, V: Visitor<'de>>(
        self,
        visitor: V,
        is_real: bool,
    ) -> Result<V::Value, FieldError> {
        match self.0 {
            Value::Number(number) => match (number.as_u64(), number.as_i64()) {
                (Some(value), _) => visitor.visit_u64(value),
                (_, Some(value)) => visitor.visit_i64(value),
                _ if is_real => visitor.visit_f64(number.as_f64().unwrap_or(f64::NAN)),
                _ => Err(self.unexpected(&visitor)),
            },
            _ => Err(self.unexpected(&visitor)),
        }
    }

    /// Something else was expected.
    fn unexpected(self, expected: &dyn Expected) -> FieldError {
        FieldError::invalid_type(found(self.0), expected)
    }
}

impl<'de> Deserializer<'de> for Reader<'_> {
    type Error = FieldError;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        match self.0 {
            Value::Null => visitor.visit_unit(),
            Value::Bool(value) => visitor.visit_bool(*value),
            Value::Number(_) => self.number(visitor, true),
            Value::String(text) => visitor.visit_str(text),
            Value::Array(_) => self.list(visitor),
            Value::Object(_) => self.fields(visitor),
        }
    }

    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        match self.0 {
            Value::Bool(value) => visitor.visit_bool(*value),
            _ => Err(self.unexpected(&visitor)),
        }
    }

    whole_numbers! {
        deserialize_i8 deserialize_i16 deserialize_i32 deserialize_i64
        deserialize_u8 deserialize_u16 deserialize_u32 deserialize_u64
    }

    fn deserialize_str<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        match self.0 {
            Value::String(text) => visitor.visit_str(text),
            _ => Err(self.unexpected(&visitor)),
        }
    }

    fn deserialize_string<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        self.deserialize_str(visitor)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        match self.0 {
            Value::Null => visitor.visit_none(),
            _ => visitor.visit_some(self),
        }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _name: &'static str,
        visitor: V,
    ) -> Result<V::Value, FieldError> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        self.list(visitor)
    }

    fn deserialize_tuple<V: Visitor<'de>>(
        self,
        _length: usize,
        visitor: V,
    ) -> Result<V::Value, FieldError> {
        self.list(visitor)
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        self.fields(visitor)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _name: &'static str,
        _fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, FieldError> {
        self.fields(visitor)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _name: &'static str,
        _variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, FieldError> {
        visitor.visit_enum(Variant::of(self)?)
    }

    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        visitor.visit_unit()
    }

    forward_to_deserialize_any! {
        i128 u128 f32 f64 char bytes byte_buf unit unit_struct tuple_struct identifier
    }
}

/// What stands where something else was expected.
fn found(value: &Value) -> Unexpected<'_> {
    match value {
        Value::Null => Unexpected::Unit,
        Value::Bool(value) => Unexpected::Bool(*value),
        Value::Number(number) => match (number.as_u64(), number.as_i64()) {
            (Some(value), _) => Unexpected::Unsigned(value),
            (_, Some(value)) => Unexpected::Signed(value),
            _ => Unexpected::Float(number.as_f64().unwrap_or(f64::NAN)),
        },
        Value::String(text) => Unexpected::Str(text),
        Value::Array(_) => Unexpected::Seq,
        Value::Object(_) => Unexpected::Map,
    }
}

/// More elements than were expected.
fn too_long(values: &[Value]) -> FieldError {
    FieldError::invalid_length(values.len(), &"fewer elements in array")
}

/// The elements of a list.
struct Items<'a> {
    values: slice::Iter<'a, Value>,
    /// The last that was asked for was there, so an error is one of its own.
    is_open: bool,
}

impl Items<'_> {
    /// The error with the place of the element in which it arose.
    fn place(&self, error: FieldError, values: &[Value]) -> FieldError {
        let taken = values.len() - self.values.len();
        match taken.checked_sub(1) {
            Some(at) if self.is_open => error.within(&format!("[{at}]")),
            _ => error,
        }
    }
}

impl<'de> SeqAccess<'de> for &mut Items<'_> {
    type Error = FieldError;

    fn next_element_seed<T: DeserializeSeed<'de>>(
        &mut self,
        seed: T,
    ) -> Result<Option<T::Value>, FieldError> {
        let value = self.values.next();
        self.is_open = value.is_some();
        value
            .map(|value| seed.deserialize(Reader(value)))
            .transpose()
    }

    fn size_hint(&self) -> Option<usize> {
        Some(self.values.len())
    }
}

/// The fields of an object.
struct Fields<'a> {
    rest: map::Iter<'a>,
    /// The name of the one that was taken last; none at the end. Errors of its own arise until the next.
    name: Option<&'a String>,
    value: &'a Value,
}

impl<'a> Fields<'a> {
    /// Takes the next one, and returns its name.
    fn advance(&mut self) -> Option<&'a String> {
        let next = self.rest.next();
        self.name = next.map(|(name, _)| name);
        self.value = next.map_or(&Value::Null, |(_, value)| value);
        self.name
    }

    /// The error with the name of the field in which it arose.
    fn place(&self, error: FieldError) -> FieldError {
        match self.name {
            Some(name) => error.within(name),
            None => error,
        }
    }
}

impl<'de> MapAccess<'de> for &mut Fields<'_> {
    type Error = FieldError;

    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, FieldError> {
        self.advance()
            .map(|name| seed.deserialize(Name(name)))
            .transpose()
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(
        &mut self,
        seed: V,
    ) -> Result<V::Value, FieldError> {
        seed.deserialize(Reader(self.value))
    }
}

/// The name of a field or of a variant.
struct Name<'a>(&'a str);

impl<'de> Deserializer<'de> for Name<'_> {
    type Error = FieldError;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, FieldError> {
        visitor.visit_str(self.0)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _name: &'static str,
        visitor: V,
    ) -> Result<V::Value, FieldError> {
        visitor.visit_newtype_struct(self)
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf option
        unit unit_struct seq tuple tuple_struct map struct enum identifier ignored_any
    }
}

/// A variant of an enum: its name alone, or an object with that one field.
#[derive(Clone, Copy)]
struct Variant<'a> {
    name: &'a str,
    content: Option<&'a Value>,
}

impl<'a> Variant<'a> {
    fn of(reader: Reader<'a>) -> Result<Self, FieldError> {
        let mut fields = match reader.0 {
            Value::String(name) => {
                let content = None;
                return Ok(Self { name, content });
            }
            Value::Object(fields) => fields.iter(),
            _ => return Err(reader.unexpected(&"string or map")),
        };
        if let (Some((name, content)), None) = (fields.next(), fields.next()) {
            let content = Some(content);
            return Ok(Self { name, content });
        }
        let expected = "map with a single key";
        Err(FieldError::invalid_value(Unexpected::Map, &expected))
    }

    fn content(self, what: &'static str) -> Result<Reader<'a>, FieldError> {
        let missing = || FieldError::invalid_type(Unexpected::UnitVariant, &what);
        self.content.map(Reader).ok_or_else(missing)
    }
}

impl<'de> EnumAccess<'de> for Variant<'_> {
    type Error = FieldError;
    type Variant = Self;

    fn variant_seed<V: DeserializeSeed<'de>>(
        self,
        seed: V,
    ) -> Result<(V::Value, Self), FieldError> {
        let variant = seed.deserialize(Name(self.name))?;
        Ok((variant, self))
    }
}

impl<'de> VariantAccess<'de> for Variant<'_> {
    type Error = FieldError;

    fn unit_variant(self) -> Result<(), FieldError> {
        match self.content {
            None | Some(Value::Null) => Ok(()),
            Some(value) => Err(Reader(value).unexpected(&"unit variant")),
        }
    }

    fn newtype_variant_seed<T: DeserializeSeed<'de>>(
        self,
        seed: T,
    ) -> Result<T::Value, FieldError> {
        let content = self.content("newtype variant")?;
        seed.deserialize(content)
            .map_err(|error| error.within(self.name))
    }

    fn tuple_variant<V: Visitor<'de>>(
        self,
        _length: usize,
        visitor: V,
    ) -> Result<V::Value, FieldError> {
        let content = self.content("tuple variant")?;
        content
            .list(visitor)
            .map_err(|error| error.within(self.name))
    }

    fn struct_variant<V: Visitor<'de>>(
        self,
        _fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, FieldError> {
        let content = self.content("struct variant")?;
        content
            .fields(visitor)
            .map_err(|error| error.within(self.name))
    }
}
