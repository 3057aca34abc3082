//! The deserializer. It accepts a changed type only if no stored value is lost or altered.

use alloc::string::String;
use alloc::vec::Vec;
use std::io::{self, Read};

use bumpalo::Bump;
use ciborium_ll::{Decoder, Header, simple, tag};
use serde::de::value::StrDeserializer;
use serde::de::{self, Deserialize, DeserializeOwned, DeserializeSeed, Deserializer, Visitor};

use super::{Error, SOME, is_empty};
use crate::machine::stack::{Stack, TOO_DEEP};

type Name = &'static str;
type Result<T> = core::result::Result<T, Error>;

/// For `tag`, `untagged` and `flatten`, serde copies a value, and then recurses over the copy without this reader. So
/// much stack is set aside for each level of that.
const COPY_LEVEL_BYTES: usize = if cfg!(debug_assertions) {
    8 << 10
} else {
    2 << 10
};

pub(in crate::machine) fn read<T: DeserializeOwned>(
    input: &mut dyn Read,
    stack: Stack,
) -> io::Result<T> {
    Ok(T::deserialize(&mut Reader::new(
        input,
        &Bump::new(),
        stack,
    ))?)
}

/// Reads like [`read`], but refuses an unknown field even if it is empty.
pub(in crate::machine) fn read_exactly<T: DeserializeOwned>(
    input: &mut dyn Read,
    stack: Stack,
) -> io::Result<T> {
    Ok(T::deserialize(&mut Reader {
        skips_empty: false,
        ..Reader::new(input, &Bump::new(), stack)
    })?)
}

struct Reader<'de> {
    input: &'de mut dyn Read,
    peeked: Option<Header>,
    scratch: Vec<u8>,
    /// Holds the strings of the few types that ask for borrowed data.
    arena: &'de Bump,
    stack: Stack,
    skips_empty: bool,
}

impl<'de> Reader<'de> {
    fn new(input: &'de mut dyn Read, arena: &'de Bump, stack: Stack) -> Self {
        Self {
            input,
            peeked: None,
            scratch: Vec::new(),
            arena,
            stack,
            skips_empty: true,
        }
    }

    fn pull(&mut self) -> Result<Header> {
        self.stack.check()?;
        if let Some(header) = self.peeked.take() {
            return Ok(header);
        }
        Decoder::from(&mut self.input)
            .pull()
            .map_err(|error| match error {
                ciborium_ll::Error::Io(error) => error.into(),
                ciborium_ll::Error::Syntax(_) => Error::invalid("the data is not CBOR"),
            })
            .and_then(|header| match header {
                Header::Simple(simple::UNDEFINED) => Err(Error::invalid(TOO_DEEP)),
                _ => Ok(header),
            })
    }

    fn peek(&mut self) -> Result<Header> {
        let header = self.pull()?;
        self.peeked = Some(header);
        Ok(header)
    }

    /// Consumes the next header if it is the expected one.
    fn skip(&mut self, expected: Header) -> Result<bool> {
        self.peek()?;
        Ok(self.peeked.take_if(|found| *found == expected).is_some())
    }

    fn bytes(&mut self) -> Result<&[u8]> {
        let (Header::Bytes(Some(length)) | Header::Text(Some(length))) = self.pull()? else {
            return Err(Error::invalid(
                "invalid type: expected the name of a field or a variant",
            ));
        };
        // The buffer grows with the input, in case the length is damaged.
        self.scratch.clear();
        if (&mut *self.input)
            .take(length as u64)
            .read_to_end(&mut self.scratch)?
            < length
        {
            return Err(io::Error::from(io::ErrorKind::UnexpectedEof).into());
        }
        Ok(&self.scratch)
    }

    fn text(&mut self) -> Result<&str> {
        core::str::from_utf8(self.bytes()?).map_err(Error::invalid)
    }

    fn big_integer(&mut self) -> Result<u128> {
        self.bytes()?
            .try_into()
            .map(u128::from_be_bytes)
            .map_err(Error::invalid)
    }

    /// Refuses an integer that a float with so many binary digits might round.
    fn check_digits(&mut self, digits: u32) -> Result<()> {
        match self.peek()? {
            Header::Positive(value) | Header::Negative(value) if value >> digits > 0 => {
                Err(Error::invalid(ROUNDED))
            }
            _ => Ok(()),
        }
    }

    /// Skips the value of an unknown field, if that loses nothing.
    ///
    /// During a rolling upgrade, new nodes already write an added field with its default value.
    fn skip_empty(&mut self) -> Result<()> {
        match self.pull()? {
            header if self.skips_empty && is_empty(header) => Ok(()),
            _ => Err(Error::unknown_name(
                "the type has no such field, so the stored value would be lost",
            )),
        }
    }

    fn item<V: Visitor<'de>>(&mut self, visitor: V) -> Result<V::Value> {
        match self.peek()? {
            Header::Text(_) => return visitor.visit_str(self.text()?),
            Header::Bytes(_) => return visitor.visit_bytes(self.bytes()?),
            _ => {}
        }
        match self.pull()? {
            Header::Positive(value) => visitor.visit_u64(value),
            Header::Negative(value) => match i64::try_from(value) {
                Ok(small) => visitor.visit_i64(!small),
                Err(_) => visitor.visit_i128(!i128::from(value)),
            },
            Header::Tag(tag::BIGPOS) => visitor.visit_u128(self.big_integer()?),
            Header::Tag(tag::BIGNEG) => {
                visitor.visit_i128(!i128::try_from(self.big_integer()?).map_err(Error::invalid)?)
            }
            Header::Tag(SOME) => visitor.visit_some(self),
            Header::Float(value) => visitor.visit_f64(value),
            Header::Simple(simple::NULL) => visitor.visit_unit(),
            Header::Simple(simple::FALSE) => visitor.visit_bool(false),
            Header::Simple(simple::TRUE) => visitor.visit_bool(true),
            Header::Array(length) => self.items(length, None, |items| visitor.visit_seq(items)),
            Header::Map(length) => self.items(length, None, |items| visitor.visit_map(items)),
            _ => Err(Error::invalid("the data has an unknown kind of CBOR item")),
        }
    }

    fn items<T>(
        &mut self,
        length: Option<usize>,
        fields: Option<&'static [Name]>,
        visit: impl FnOnce(&mut Items<'_, 'de>) -> Result<T>,
    ) -> Result<T> {
        let mut items = Items {
            reader: self,
            length,
            count: 0,
            fields,
            field: "*",
        };
        let value = visit(&mut items)?;
        if items.advance()? {
            return Err(Error::invalid(
                "the type has fewer items than the stored value",
            ));
        }
        Ok(value)
    }
}

const ROUNDED: &str = "the type would round the stored number";

impl<'de> Deserializer<'de> for &mut Reader<'de> {
    type Error = Error;

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 char string byte_buf unit unit_struct tuple_struct
        identifier ignored_any
    }

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        let stack = self.stack;
        self.stack = stack.reduced_by(COPY_LEVEL_BYTES);
        let value = self.item(visitor);
        self.stack = stack;
        value
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        self.item(visitor)
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        self.item(visitor)
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, _: usize, visitor: V) -> Result<V::Value> {
        self.item(visitor)
    }

    #[expect(clippy::cast_possible_truncation, reason = "it checks for that")]
    fn deserialize_f32<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        if let Header::Float(value) = self.peek()?
            && !value.is_nan()
            && f64::from(value as f32).to_bits() != value.to_bits()
        {
            return Err(Error::invalid(ROUNDED));
        }
        self.check_digits(f32::MANTISSA_DIGITS)?;
        self.deserialize_any(visitor)
    }

    fn deserialize_f64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        self.check_digits(f64::MANTISSA_DIGITS)?;
        self.deserialize_any(visitor)
    }

    fn deserialize_str<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        let arena = self.arena;
        match self.peek()? {
            Header::Text(_) => visitor.visit_borrowed_str(arena.alloc_str(self.text()?)),
            Header::Bytes(_) => visitor.visit_borrowed_bytes(arena.alloc_slice_copy(self.bytes()?)),
            _ => self.deserialize_any(visitor),
        }
    }

    fn deserialize_bytes<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        self.deserialize_str(visitor)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        if self.skip(Header::Simple(simple::NULL))? {
            return visitor.visit_none();
        }
        self.skip(Header::Tag(SOME))?;
        visitor.visit_some(self)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: Name, visitor: V) -> Result<V::Value> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        name: Name,
        fields: &'static [Name],
        visitor: V,
    ) -> Result<V::Value> {
        // serde would also accept an array, and assign its items by position.
        match self.pull()? {
            Header::Map(length) => {
                self.items(length, Some(fields), |items| visitor.visit_map(items))
            }
            _ => Err(Error::invalid(format_args!(
                "invalid type: expected the named fields of {name}"
            ))),
        }
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: Name,
        _: &'static [Name],
        visitor: V,
    ) -> Result<V::Value> {
        if !self.skip(Header::Map(Some(1)))? {
            return visitor.visit_enum(StrDeserializer::new(self.text()?));
        }
        let name = String::from(self.text()?);
        visitor
            .visit_enum(Variant {
                reader: self,
                name: &name,
            })
            .map_err(|error| error.within(&name))
    }
}

/// The items of an array, or the entries of a map.
struct Items<'a, 'de> {
    reader: &'a mut Reader<'de>,
    length: Option<usize>,
    count: usize,
    /// The fields of the type, with their aliases, if it is a struct.
    fields: Option<&'static [Name]>,
    field: Name,
}

impl Items<'_, '_> {
    /// Returns whether another item follows.
    fn advance(&mut self) -> Result<bool> {
        if self.length.is_none() && self.reader.skip(Header::Break)? {
            self.length = Some(self.count);
        }
        let has_more = self.length != Some(self.count);
        self.count += usize::from(has_more);
        Ok(has_more)
    }

    fn next_field(&mut self, fields: &[Name]) -> Result<Option<Name>> {
        while self.advance()? {
            let name = self.reader.text()?;
            if let Some(field) = fields.iter().find(|field| **field == name) {
                self.field = field;
                return Ok(Some(field));
            }
            let unknown = String::from(name);
            self.reader
                .skip_empty()
                .map_err(|error| error.within(&unknown))?;
        }
        Ok(None)
    }
}

impl<'de> de::SeqAccess<'de> for Items<'_, 'de> {
    type Error = Error;

    fn next_element_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>> {
        let position = self.count;
        let item = self.advance()?.then(|| seed.deserialize(&mut *self.reader));
        item.transpose().map_err(|error| error.within(&position))
    }

    fn size_hint(&self) -> Option<usize> {
        Some(self.length? - self.count)
    }
}

impl<'de> de::MapAccess<'de> for Items<'_, 'de> {
    type Error = Error;

    fn next_key_seed<K: DeserializeSeed<'de>>(&mut self, seed: K) -> Result<Option<K::Value>> {
        let key = match self.fields {
            Some(fields) => self
                .next_field(fields)?
                .map(|name| seed.deserialize(de::value::BorrowedStrDeserializer::new(name))),
            None => self.advance()?.then(|| seed.deserialize(&mut *self.reader)),
        };
        key.transpose()
    }

    fn next_value_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<T::Value> {
        seed.deserialize(&mut *self.reader)
            .map_err(|error| error.within(&self.field))
    }
}

/// A variant with contents.
struct Variant<'a, 'de> {
    reader: &'a mut Reader<'de>,
    name: &'a str,
}

impl<'de> de::EnumAccess<'de> for Variant<'_, 'de> {
    type Error = Error;
    type Variant = Self;

    fn variant_seed<T: DeserializeSeed<'de>>(self, seed: T) -> Result<(T::Value, Self)> {
        Ok((
            seed.deserialize(StrDeserializer::<Error>::new(self.name))?,
            self,
        ))
    }
}

impl<'de> de::VariantAccess<'de> for Variant<'_, 'de> {
    type Error = Error;

    fn unit_variant(self) -> Result<()> {
        <()>::deserialize(self.reader)
    }

    fn newtype_variant_seed<T: DeserializeSeed<'de>>(self, seed: T) -> Result<T::Value> {
        seed.deserialize(self.reader)
    }

    fn tuple_variant<V: Visitor<'de>>(self, _: usize, visitor: V) -> Result<V::Value> {
        self.reader.item(visitor)
    }

    fn struct_variant<V: Visitor<'de>>(
        self,
        fields: &'static [Name],
        visitor: V,
    ) -> Result<V::Value> {
        self.reader.deserialize_struct("a variant", fields, visitor)
    }
}
