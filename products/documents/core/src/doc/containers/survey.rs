//! Finds what the JSON of a value does not show: NaN and infinity, which become `null`, and the Rust type of each part.

use alloc::vec::Vec;
use core::any::type_name;
use core::fmt;

use serde::ser::{self, Serialize};

use crate::doc::DocError;

/// The type of a value, and those of its parts in the order of its JSON.
#[derive(Debug, Default)]
pub(in crate::doc) struct Form {
    pub(in crate::doc) kind: Kind,
    pub(in crate::doc) role: Role,
    pub(in crate::doc) is_some: bool,
    /// Whether serde has hidden its type, so that what looks like a tag may be an ordinary string.
    pub(in crate::doc) is_copied: bool,
    /// The name of its Rust type, if it is a part. It is only ever compared with another.
    pub(in crate::doc) type_name: &'static str,
    pub(in crate::doc) parts: Vec<Self>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::doc) enum Kind {
    #[default]
    Scalar,
    Byte,
    UnitVariant,
    /// Also a sequence of `u8`.
    Bytes,
    Sequence,
    Tuple,
    /// Also a struct with `flatten`.
    Map,
    Struct,
    /// An object whose only key is the name of a variant.
    Variant,
}

/// What a value is to the one around it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::doc) enum Role {
    /// An item of a sequence or a value of a map.
    #[default]
    Element,
    Field,
    /// A field that probably names the variant of an enum with `#[serde(tag)]`.
    Tag,
}

/// Fails if a number is not finite.
pub(in crate::doc) fn survey(value: &(impl Serialize + ?Sized)) -> Result<Form, DocError> {
    value.serialize(Survey).map_err(|_| DocError::NotFinite)
}

/// A serializer that writes nothing.
struct Survey;

/// A value whose parts are being serialized.
struct Compound {
    form: Form,
    /// That of the next part.
    role: Role,
}

type Name = &'static str;
type Surveyed<T = Form> = Result<T, fmt::Error>;

impl Form {
    fn into_variant(mut self) -> Self {
        self.role = Role::Field;
        Self {
            parts: Vec::from([self]),
            ..Kind::Variant.into()
        }
    }

    fn into_sequence(self) -> Self {
        let is_byte = |part: &Self| part.kind == Kind::Byte && !part.is_some;
        if self.parts.is_empty() || !self.parts.iter().all(is_byte) {
            return self;
        }
        Kind::Bytes.into()
    }
}

impl From<Kind> for Form {
    fn from(kind: Kind) -> Self {
        Self {
            kind,
            ..Self::default()
        }
    }
}

impl From<Kind> for Compound {
    fn from(kind: Kind) -> Self {
        let role = if kind == Kind::Sequence {
            Role::Element
        } else {
            Role::Field
        };
        Self {
            form: kind.into(),
            role,
        }
    }
}

impl Compound {
    fn push<T: Serialize + ?Sized>(&mut self, value: &T) -> fmt::Result {
        let mut part = value.serialize(Survey)?;
        let name = type_name::<T>();
        part.type_name = name;
        // Derived code passes a tag as one of these types, which no field can have.
        let mut is_tag = is_literal::<T>() || name.ends_with("AdjacentlyTaggedEnumVariant");
        // Serde copies a flattened variant. That turns its tuple into a sequence, and hides the types of tags.
        if name.starts_with("serde") && name.ends_with("::Content") && self.role == Role::Field {
            part.is_copied = true;
            is_tag = self.form.kind == Kind::Struct && self.form.parts.is_empty();
            if (self.form.kind, part.kind) == (Kind::Map, Kind::Sequence) {
                part.kind = Kind::Tuple;
                part.parts
                    .iter_mut()
                    .for_each(|item| item.role = Role::Field);
            }
        }
        part.role = if is_tag && self.role == Role::Field {
            Role::Tag
        } else {
            self.role
        };
        self.form.parts.push(part);
        Ok(())
    }
}

fn is_literal<T: ?Sized>() -> bool {
    type_name::<T>() == type_name::<str>()
}

/// Defines methods that ignore their arguments.
macro_rules! accept {
    ($type:ty, $kind:ident: $($method:ident($($argument:ty),*))*) => {
        $(fn $method(self, $(_: $argument),*) -> Surveyed<$type> {
            Ok(Kind::$kind.into())
        })*
    };
}

macro_rules! compound {
    ($trait:ident: $method:ident($($argument:ty)?), $finish:path $(, $more:item)?) => {
        impl ser::$trait for Compound {
            type Ok = Form;
            type Error = fmt::Error;

            fn $method<T: Serialize + ?Sized>(&mut self, $(_: $argument,)? value: &T) -> fmt::Result {
                self.push(value)
            }

            fn end(self) -> Surveyed {
                Ok($finish(self.form))
            }

            $($more)?
        }
    };
}

impl ser::Serializer for Survey {
    type Ok = Form;
    type Error = fmt::Error;
    type SerializeSeq = Compound;
    type SerializeTuple = Compound;
    type SerializeTupleStruct = Compound;
    type SerializeTupleVariant = Compound;
    type SerializeMap = Compound;
    type SerializeStruct = Compound;
    type SerializeStructVariant = Compound;

    fn serialize_f32(self, number: f32) -> Surveyed {
        self.serialize_f64(number.into())
    }

    fn serialize_f64(self, number: f64) -> Surveyed {
        number.is_finite().then(Form::default).ok_or(fmt::Error)
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Surveyed {
        Ok(Form {
            is_some: true,
            ..value.serialize(self)?
        })
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: Name, value: &T) -> Surveyed {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: Name,
        _: u32,
        _: Name,
        value: &T,
    ) -> Surveyed {
        value.serialize(self).map(Form::into_variant)
    }

    accept!(Form, Scalar:
        serialize_i8(i8) serialize_i16(i16) serialize_i32(i32) serialize_i64(i64) serialize_i128(i128)
        serialize_u16(u16) serialize_u32(u32) serialize_u64(u64) serialize_u128(u128)
        serialize_bool(bool) serialize_char(char) serialize_str(&str)
        serialize_none() serialize_unit() serialize_unit_struct(Name)
    );
    accept!(Form, Byte: serialize_u8(u8));
    accept!(Form, Bytes: serialize_bytes(&[u8]));
    accept!(Form, UnitVariant: serialize_unit_variant(Name, u32, Name));
    accept!(Compound, Sequence: serialize_seq(Option<usize>));
    accept!(Compound, Map: serialize_map(Option<usize>));
    accept!(Compound, Struct: serialize_struct(Name, usize) serialize_struct_variant(Name, u32, Name, usize));
    accept!(Compound, Tuple:
        serialize_tuple(usize) serialize_tuple_struct(Name, usize) serialize_tuple_variant(Name, u32, Name, usize)
    );
}

compound!(SerializeSeq: serialize_element(), Form::into_sequence);
compound!(SerializeTuple: serialize_element(), Form::from);
compound!(SerializeTupleStruct: serialize_field(), Form::from);
compound!(SerializeTupleVariant: serialize_field(), Form::into_variant);
compound!(SerializeStruct: serialize_field(Name), Form::from);
compound!(SerializeStructVariant: serialize_field(Name), Form::into_variant);
compound!(SerializeMap: serialize_value(), Form::from,
    fn serialize_key<T: Serialize + ?Sized>(&mut self, _: &T) -> fmt::Result {
        self.role = if is_literal::<T>() { Role::Field } else { Role::Element };
        Ok(())
    }
);

#[cfg(test)]
mod tests {
    use alloc::collections::BTreeMap;

    use quorate_base::Micros;
    use quorate_crdt::ReplicaId;

    use crate::Doc;
    use crate::doc::DocError;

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
