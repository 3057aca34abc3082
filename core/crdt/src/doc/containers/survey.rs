//! Finds what the JSON of a value does not show: NaN and infinity, which become `null`, and which objects are enums.

use alloc::collections::BTreeSet;
use core::cell::RefCell;
use core::fmt;

use serde::ser::{self, Serialize};

use crate::doc::DocError;

/// Returns the names of the value's enum variants that have data. Fails if a number is not finite.
pub(in crate::doc) fn survey(
    value: &(impl Serialize + ?Sized),
) -> Result<BTreeSet<Name>, DocError> {
    let variants = RefCell::default();
    value
        .serialize(Survey(&variants))
        .map_err(|_| DocError::NotFinite)?;
    Ok(variants.into_inner())
}

/// A serializer that writes nothing.
#[derive(Clone, Copy)]
struct Survey<'a>(&'a RefCell<BTreeSet<Name>>);

type Name = &'static str;

/// Defines methods that ignore their arguments.
macro_rules! accept {
    ($finish:expr, $type:ty: $($method:ident($($argument:ty),*))*) => {
        $(fn $method(self, $(_: $argument),*) -> Result<$type, fmt::Error> {
            Ok($finish(self))
        })*
    };
}

/// Defines methods that check their last argument.
macro_rules! descend {
    ($receiver:ty: $($method:ident($($argument:ty),*))*) => {
        $(fn $method<T: Serialize + ?Sized>(self: $receiver, $(_: $argument,)* value: &T) -> fmt::Result {
            value.serialize(Survey(self.0))
        })*
    };
}

macro_rules! compound {
    ($trait:ident: $($methods:tt)*) => {
        impl ser::$trait for Survey<'_> {
            type Ok = ();
            type Error = fmt::Error;

            descend!(&mut Self: $($methods)*);
            accept!(|_| (), (): end());
        }
    };
}

impl ser::Serializer for Survey<'_> {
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

    fn serialize_struct_variant(
        self,
        _: Name,
        _: u32,
        variant: Name,
        _: usize,
    ) -> Result<Self, fmt::Error> {
        self.0.borrow_mut().insert(variant);
        Ok(self)
    }

    fn serialize_tuple_variant(
        self,
        name: Name,
        index: u32,
        variant: Name,
        len: usize,
    ) -> Result<Self, fmt::Error> {
        self.serialize_struct_variant(name, index, variant, len)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        name: Name,
        index: u32,
        variant: Name,
        value: &T,
    ) -> fmt::Result {
        value.serialize(self.serialize_struct_variant(name, index, variant, 1)?)
    }

    accept!(|_| (), ():
        serialize_i8(i8) serialize_i16(i16) serialize_i32(i32) serialize_i64(i64) serialize_i128(i128)
        serialize_u8(u8) serialize_u16(u16) serialize_u32(u32) serialize_u64(u64) serialize_u128(u128)
        serialize_bool(bool) serialize_char(char) serialize_str(&str) serialize_bytes(&[u8])
        serialize_none() serialize_unit() serialize_unit_struct(Name) serialize_unit_variant(Name, u32, Name)
    );
    accept!(core::convert::identity, Self:
        serialize_seq(Option<usize>) serialize_map(Option<usize>)
        serialize_tuple(usize) serialize_tuple_struct(Name, usize) serialize_struct(Name, usize)
    );
    descend!(Self: serialize_some() serialize_newtype_struct(Name));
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
