//! Finds NaN and infinity in a value. `serde_json` writes them as `null`, which cannot be read back as a number.

use core::fmt;

use serde::ser::{self, Serialize};

/// Returns whether every number in the value is finite.
pub(in crate::doc) fn is_finite(value: &(impl Serialize + ?Sized)) -> bool {
    value.serialize(Check).is_ok()
}

/// A serializer that writes nothing, and fails on such a number.
#[derive(Clone, Copy)]
struct Check;

type Name = &'static str;

/// Defines methods that ignore their arguments.
macro_rules! accept {
    ($result:expr, $type:ty: $($method:ident($($argument:ty),*))*) => {
        $(fn $method(self, $(_: $argument),*) -> Result<$type, fmt::Error> {
            Ok($result)
        })*
    };
}

/// Defines methods that check their last argument.
macro_rules! descend {
    ($receiver:ty: $($method:ident($($argument:ty),*))*) => {
        $(fn $method<T: Serialize + ?Sized>(self: $receiver, $(_: $argument,)* value: &T) -> fmt::Result {
            value.serialize(Check)
        })*
    };
}

macro_rules! compound {
    ($trait:ident: $($methods:tt)*) => {
        impl ser::$trait for Check {
            type Ok = ();
            type Error = fmt::Error;

            descend!(&mut Self: $($methods)*);
            accept!((), (): end());
        }
    };
}

impl ser::Serializer for Check {
    type Ok = ();
    type Error = fmt::Error;
    type SerializeSeq = Self;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeMap = Self;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    fn serialize_f32(self, number: f32) -> fmt::Result {
        self.serialize_f64(number.into())
    }

    fn serialize_f64(self, number: f64) -> fmt::Result {
        number.is_finite().then_some(()).ok_or(fmt::Error)
    }

    accept!((), ():
        serialize_i8(i8) serialize_i16(i16) serialize_i32(i32) serialize_i64(i64) serialize_i128(i128)
        serialize_u8(u8) serialize_u16(u16) serialize_u32(u32) serialize_u64(u64) serialize_u128(u128)
        serialize_bool(bool) serialize_char(char) serialize_str(&str) serialize_bytes(&[u8])
        serialize_none() serialize_unit() serialize_unit_struct(Name) serialize_unit_variant(Name, u32, Name)
    );
    accept!(Self, Self:
        serialize_seq(Option<usize>) serialize_map(Option<usize>)
        serialize_tuple(usize) serialize_tuple_struct(Name, usize) serialize_tuple_variant(Name, u32, Name, usize)
        serialize_struct(Name, usize) serialize_struct_variant(Name, u32, Name, usize)
    );
    descend!(Self: serialize_some() serialize_newtype_struct(Name) serialize_newtype_variant(Name, u32, Name));
}

compound!(SerializeSeq: serialize_element());
compound!(SerializeTuple: serialize_element());
compound!(SerializeTupleStruct: serialize_field());
compound!(SerializeTupleVariant: serialize_field());
compound!(SerializeMap: serialize_key() serialize_value());
compound!(SerializeStruct: serialize_field(Name));
compound!(SerializeStructVariant: serialize_field(Name));

#[cfg(test)]
mod tests {
    use alloc::collections::BTreeMap;

    use crate::doc::DocError;
    use crate::{Doc, Micros, ReplicaId};

    #[test]
    fn a_document_rejects_nan_and_infinity_at_any_depth_and_stores_null() {
        let mut doc = Doc::new(ReplicaId::default());
        let nested = |number: f32| BTreeMap::from([("scores", (1, [None, Some(number)]))]);
        for number in [f32::NAN, f32::NEG_INFINITY] {
            assert_eq!(
                doc.edit(Micros(1)).map("map").set("key", &nested(number)),
                Err(DocError::NotFinite)
            );
            assert_eq!(
                doc.edit(Micros(1)).list("list").push(&f64::from(number)),
                Err(DocError::NotFinite)
            );
        }
        assert_eq!(doc.to_json().text, "{}");
        doc.edit(Micros(1))
            .map("map")
            .set("key", &nested(1.5))
            .unwrap();
    }
}
