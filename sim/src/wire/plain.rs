//! The wire encoding of numbers, text, collections and the kernel's identifiers.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::sync::Arc;

use quorate_base::codec::{DecodeError, Reader, put_bytes, put_varint};
use quorate_base::{Micros, NodeId};
use quorate_crdt::{Dot, ReplicaId, VersionVector};

use super::Wire;
use crate::wire_struct;

impl Wire for u64 {
    fn write(&self, bytes: &mut Vec<u8>) {
        put_varint(bytes, *self);
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.varint()
    }
}

/// Implements `Wire` for narrow integer types by converting them to a 64-bit type.
macro_rules! integers {
    ($($type:ty as $long:ty),+) => {
        $(impl Wire for $type {
            fn write(&self, bytes: &mut Vec<u8>) {
                <$long>::try_from(*self).expect("shorter fits longer").write(bytes);
            }

            fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
                let offset = reader.offset();
                Self::try_from(<$long>::read(reader)?).map_err(|_| DecodeError::BadInteger { offset })
            }
        })+
    };
}

integers!(u8 as u64, u32 as u64, usize as u64, i32 as i64);

impl Wire for i64 {
    fn write(&self, bytes: &mut Vec<u8>) {
        // Zigzag encoding keeps small numbers short, whatever their sign.
        ((self << 1) ^ (self >> 63)).cast_unsigned().write(bytes);
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let zigzag = reader.varint()?;
        Ok((zigzag >> 1).cast_signed() ^ -(zigzag & 1).cast_signed())
    }
}

impl Wire for f64 {
    fn write(&self, bytes: &mut Vec<u8>) {
        bytes.extend(self.to_le_bytes());
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let bytes = reader.take(size_of::<Self>())?;
        Ok(Self::from_le_bytes(
            bytes.try_into().expect("as many as asked for"),
        ))
    }
}

impl Wire for bool {
    fn write(&self, bytes: &mut Vec<u8>) {
        bytes.push(u8::from(*self));
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(reader.byte()? != 0)
    }
}

impl Wire for String {
    fn write(&self, bytes: &mut Vec<u8>) {
        put_bytes(bytes, self.as_bytes());
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        text(reader).map(Self::from)
    }
}

fn text<'a>(reader: &mut Reader<'a>) -> Result<&'a str, DecodeError> {
    let offset = reader.offset();
    str::from_utf8(reader.bytes()?).map_err(|_| Reader::bad_value(offset, "text"))
}

impl Wire for &'static str {
    fn write(&self, bytes: &mut Vec<u8>) {
        put_bytes(bytes, self.as_bytes());
    }

    /// Interns the string: leaks it the first time, and reuses it afterwards. A program has few static strings, so the
    /// leak is bounded.
    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        thread_local! {
            static INTERNED: RefCell<BTreeSet<&'static str>> = const { RefCell::new(BTreeSet::new()) };
        }
        let string = text(reader)?;
        Ok(INTERNED.with_borrow_mut(|interned| {
            interned.get(string).copied().unwrap_or_else(|| {
                let string = &*string.to_owned().leak();
                interned.insert(string);
                string
            })
        }))
    }
}

impl<T: Wire> Wire for Option<T> {
    fn write(&self, bytes: &mut Vec<u8>) {
        self.is_some().write(bytes);
        if let Some(value) = self {
            value.write(bytes);
        }
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        bool::read(reader)?.then(|| T::read(reader)).transpose()
    }
}

impl<T: Wire> Wire for Vec<T> {
    fn write(&self, bytes: &mut Vec<u8>) {
        self.len().write(bytes);
        for item in self {
            item.write(bytes);
        }
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        // A loop, because `collect` would add several functions per type to the WebAssembly download.
        let count = reader.count(1)?;
        let mut items = Self::with_capacity(count);
        for _ in 0..count {
            items.push(T::read(reader)?);
        }
        Ok(items)
    }
}

impl<T: Wire, const N: usize> Wire for [T; N] {
    fn write(&self, bytes: &mut Vec<u8>) {
        N.write(bytes);
        for item in self {
            item.write(bytes);
        }
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let offset = reader.offset();
        Self::try_from(Vec::<T>::read(reader)?).map_err(|_| Reader::bad_value(offset, "array"))
    }
}

impl<T: Wire, E: Wire> Wire for Result<T, E> {
    fn write(&self, bytes: &mut Vec<u8>) {
        self.is_ok().write(bytes);
        match self {
            Ok(value) => value.write(bytes),
            Err(error) => error.write(bytes),
        }
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        if bool::read(reader)? {
            T::read(reader).map(Ok)
        } else {
            E::read(reader).map(Err)
        }
    }
}

impl<T: Wire> Wire for Arc<T> {
    fn write(&self, bytes: &mut Vec<u8>) {
        T::write(self, bytes);
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        T::read(reader).map(Self::new)
    }
}

impl<T: Wire> Wire for Box<T> {
    fn write(&self, bytes: &mut Vec<u8>) {
        T::write(self, bytes);
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        T::read(reader).map(Self::new)
    }
}

impl<A: Wire, B: Wire> Wire for (A, B) {
    fn write(&self, bytes: &mut Vec<u8>) {
        self.0.write(bytes);
        self.1.write(bytes);
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok((A::read(reader)?, B::read(reader)?))
    }
}

impl Wire for Micros {
    fn write(&self, bytes: &mut Vec<u8>) {
        self.0.write(bytes);
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.varint().map(Self)
    }
}

impl Wire for NodeId {
    fn write(&self, bytes: &mut Vec<u8>) {
        self.0.write(bytes);
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.varint().map(Self)
    }
}

wire_struct!(ReplicaId { node, incarnation });
wire_struct!(Dot { replica, counter });

impl Wire for VersionVector {
    fn write(&self, bytes: &mut Vec<u8>) {
        self.iter().collect::<Vec<_>>().write(bytes);
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Vec::<(ReplicaId, u64)>::read(reader)?.into_iter().collect())
    }
}

#[cfg(test)]
mod tests {
    use crate::wire::{Wire, from_bytes, to_bytes};

    fn survives<T: Wire + PartialEq + std::fmt::Debug>(value: T) {
        assert_eq!(from_bytes::<T>(&to_bytes(&value)), Ok(value));
    }

    #[test]
    fn numbers_and_text_survive() {
        for number in [0, 1, -1, i64::MAX, i64::MIN] {
            survives(number);
        }
        survives(i32::MIN);
        survives(u32::MAX);
        survives(-0.25);
        survives((String::from("Zürich"), Some(vec![true, false])));
        survives("a word");
        survives([Ok(u8::MAX), Err(String::from("refused"))]);
    }

    #[test]
    fn a_word_is_kept_once() {
        let read = || from_bytes::<&'static str>(&to_bytes(&"milk")).unwrap();
        assert!(std::ptr::eq(read(), read()));
    }

    #[test]
    fn bytes_of_another_type_are_refused() {
        assert!(from_bytes::<u32>(&to_bytes(&u64::MAX)).is_err());
        assert!(from_bytes::<bool>(&[1, 1]).is_err());
        assert!(from_bytes::<Vec<u64>>(&to_bytes(&u64::MAX)).is_err());
    }
}
