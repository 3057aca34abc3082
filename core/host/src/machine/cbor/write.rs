//! The serializer. A struct is a map, and a variant is its name or a map from its name to its contents.

use alloc::vec::Vec;
use std::io::{self, Write};

use ciborium_ll::{Decoder, Encoder, Header, simple, tag};
use quorate_base::codec::hash;
use serde::ser::{self, Serialize};

use super::{Error, SOME, is_empty};
use crate::machine::stack::Stack;

type Name = &'static str;
type Written = Result<(), Error>;

pub(in crate::machine) fn write<T: Serialize>(
    value: &T,
    out: &mut dyn Write,
    stack: Stack,
) -> io::Result<()> {
    Ok(value.serialize(&mut Writer::new(out, stack, false))?)
}

/// Appends bytes for comparing values. They depend neither on empty fields, nor on the order of fields or map entries.
pub(in crate::machine) fn canonical<T: Serialize + ?Sized>(
    value: &T,
    out: &mut Vec<u8>,
    stack: Stack,
) -> io::Result<()> {
    Ok(value.serialize(&mut Writer::new(out, stack, true))?)
}

struct Writer<'w> {
    out: &'w mut dyn Write,
    /// The number of `Some`s directly around the next item.
    somes: usize,
    stack: Stack,
    is_canonical: bool,
}

impl<'w> Writer<'w> {
    fn new(out: &'w mut dyn Write, stack: Stack, is_canonical: bool) -> Self {
        Self {
            out,
            somes: 0,
            stack,
            is_canonical,
        }
    }

    fn header(&mut self, header: Header) -> Written {
        self.stack.check()?;
        let mut encoder = Encoder::from(&mut self.out);
        for _ in 0..core::mem::take(&mut self.somes) {
            if is_empty(header) {
                encoder.push(Header::Tag(SOME))?;
            }
        }
        Ok(encoder.push(header)?)
    }

    fn string(&mut self, kind: fn(Option<usize>) -> Header, bytes: &[u8]) -> Written {
        self.header(kind(Some(bytes.len())))?;
        Ok(self.out.write_all(bytes)?)
    }

    fn integer(&mut self, kind: fn(u64) -> Header, big: u64, value: u128) -> Written {
        if let Ok(small) = value.try_into() {
            return self.header(kind(small));
        }
        self.header(Header::Tag(big))?;
        self.string(Header::Bytes, &value.to_be_bytes())
    }

    fn variant(&mut self, name: Name) -> Result<&mut Self, Error> {
        self.header(Header::Map(Some(1)))?;
        self.string(Header::Text, name.as_bytes())?;
        Ok(self)
    }

    fn open(
        &mut self,
        kind: fn(Option<usize>) -> Header,
        length: Option<usize>,
    ) -> Result<Items<'_, 'w>, Error> {
        self.header(kind(length))?;
        Ok(Items {
            writer: self,
            needs_break: length.is_none(),
            unordered: None,
        })
    }

    fn open_map(&mut self, length: Option<usize>, is_struct: bool) -> Result<Items<'_, 'w>, Error> {
        if !self.is_canonical {
            return self.open(Header::Map, length);
        }
        Ok(Items {
            writer: self,
            needs_break: false,
            unordered: Some(Unordered {
                is_struct,
                entry: Vec::new(),
                sum: 0,
            }),
        })
    }
}

macro_rules! widen {
    ($wide:ident: $($method:ident $type:ty),*) => {$(
        fn $method(self, value: $type) -> Written {
            self.$wide(value.into())
        }
    )*};
}

impl<'a, 'w> ser::Serializer for &'a mut Writer<'w> {
    type Ok = ();
    type Error = Error;
    type SerializeSeq = Items<'a, 'w>;
    type SerializeTuple = Items<'a, 'w>;
    type SerializeTupleStruct = Items<'a, 'w>;
    type SerializeTupleVariant = Items<'a, 'w>;
    type SerializeMap = Items<'a, 'w>;
    type SerializeStruct = Items<'a, 'w>;
    type SerializeStructVariant = Items<'a, 'w>;

    widen!(serialize_i128: serialize_i8 i8, serialize_i16 i16, serialize_i32 i32, serialize_i64 i64);
    widen!(serialize_u128: serialize_u8 u8, serialize_u16 u16, serialize_u32 u32, serialize_u64 u64);
    widen!(serialize_f64: serialize_f32 f32);

    fn serialize_bool(self, value: bool) -> Written {
        self.header(Header::Simple(if value {
            simple::TRUE
        } else {
            simple::FALSE
        }))
    }

    fn serialize_i128(self, value: i128) -> Written {
        match value.try_into() {
            Ok(positive) => self.serialize_u128(positive),
            Err(_) => self.integer(Header::Negative, tag::BIGNEG, value.unsigned_abs() - 1),
        }
    }

    fn serialize_u128(self, value: u128) -> Written {
        self.integer(Header::Positive, tag::BIGPOS, value)
    }

    fn serialize_f64(self, value: f64) -> Written {
        self.header(Header::Float(value))
    }

    fn serialize_char(self, value: char) -> Written {
        self.serialize_str(value.encode_utf8(&mut [0; 4]))
    }

    fn serialize_str(self, value: &str) -> Written {
        self.string(Header::Text, value.as_bytes())
    }

    fn serialize_bytes(self, value: &[u8]) -> Written {
        self.string(Header::Bytes, value)
    }

    fn serialize_none(self) -> Written {
        self.serialize_unit()
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Written {
        self.stack.check()?;
        self.somes += 1;
        value.serialize(self)
    }

    fn serialize_unit(self) -> Written {
        self.header(Header::Simple(simple::NULL))
    }

    fn serialize_unit_struct(self, _: Name) -> Written {
        self.serialize_unit()
    }

    fn serialize_unit_variant(self, _: Name, _: u32, name: Name) -> Written {
        self.serialize_str(name)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: Name, value: &T) -> Written {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: Name,
        _: u32,
        name: Name,
        value: &T,
    ) -> Written {
        value.serialize(self.variant(name)?)
    }

    fn serialize_seq(self, length: Option<usize>) -> Result<Items<'a, 'w>, Error> {
        self.open(Header::Array, length)
    }

    fn serialize_tuple(self, length: usize) -> Result<Items<'a, 'w>, Error> {
        self.open(Header::Array, Some(length))
    }

    fn serialize_tuple_struct(self, _: Name, length: usize) -> Result<Items<'a, 'w>, Error> {
        self.open(Header::Array, Some(length))
    }

    fn serialize_tuple_variant(
        self,
        _: Name,
        _: u32,
        name: Name,
        length: usize,
    ) -> Result<Items<'a, 'w>, Error> {
        self.variant(name)?.open(Header::Array, Some(length))
    }

    fn serialize_map(self, length: Option<usize>) -> Result<Items<'a, 'w>, Error> {
        // A struct with a flattened field is a map without a length.
        self.open_map(length, length.is_none())
    }

    fn serialize_struct(self, _: Name, length: usize) -> Result<Items<'a, 'w>, Error> {
        self.open_map(Some(length), true)
    }

    fn serialize_struct_variant(
        self,
        _: Name,
        _: u32,
        name: Name,
        length: usize,
    ) -> Result<Items<'a, 'w>, Error> {
        self.variant(name)?.open_map(Some(length), true)
    }
}

/// An open array or map.
struct Items<'a, 'w> {
    writer: &'a mut Writer<'w>,
    needs_break: bool,
    unordered: Option<Unordered>,
}

/// The canonical form of a map: the sum of the hashes of its entries.
struct Unordered {
    is_struct: bool,
    entry: Vec<u8>,
    sum: u64,
}

impl Items<'_, '_> {
    fn item<T: Serialize + ?Sized>(&mut self, value: &T) -> Written {
        let Some(map) = &mut self.unordered else {
            return value.serialize(&mut *self.writer);
        };
        let key_bytes = map.entry.len();
        canonical(value, &mut map.entry, self.writer.stack)?;
        if key_bytes > 0 {
            if !(map.is_struct
                && Decoder::from(&map.entry[key_bytes..])
                    .pull()
                    .is_ok_and(is_empty))
            {
                map.sum = map.sum.wrapping_add(hash(&map.entry));
            }
            map.entry.clear();
        }
        Ok(())
    }

    fn close(self) -> Written {
        match self.unordered {
            Some(map) => self.writer.header(Header::Positive(map.sum)),
            None if self.needs_break => self.writer.header(Header::Break),
            None => Ok(()),
        }
    }
}

macro_rules! items {
    ($trait:ident: $($method:ident($($key:ident)?)),*) => {
        impl ser::$trait for Items<'_, '_> {
            type Ok = ();
            type Error = Error;

            $(fn $method<T: Serialize + ?Sized>(&mut self, $($key: Name,)? value: &T) -> Written {
                $(self.item($key)?;)?
                self.item(value)
            })*

            fn end(self) -> Written {
                self.close()
            }
        }
    };
}

items!(SerializeSeq: serialize_element());
items!(SerializeTuple: serialize_element());
items!(SerializeTupleStruct: serialize_field());
items!(SerializeTupleVariant: serialize_field());
items!(SerializeMap: serialize_key(), serialize_value());
items!(SerializeStruct: serialize_field(key));
items!(SerializeStructVariant: serialize_field(key));
