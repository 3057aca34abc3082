//! The canonical byte encoding of elements, keys and values.
//!
//! The store holds only bytes. Most general serializers can encode one value in several ways, for example by varying
//! the order of a hash map or the width of a number. One element would then appear as two. Each element type therefore
//! defines its single valid encoding.

use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;

/// A type with exactly one byte encoding per value, usable as a set element, a map key or a register value.
///
/// If the type is ordered, its encoding should sort in the same order, because sets and maps iterate in byte order.
pub trait Element: Sized {
    /// Encodes the value. Equal values must have equal bytes.
    fn to_bytes(&self) -> Cow<'_, [u8]>;
    /// Decodes a value, or returns `None` if the bytes are not a valid encoding.
    fn from_bytes(bytes: &[u8]) -> Option<Self>;

    /// Returns whether the bytes are a valid encoding. All incoming data passes through this method, so override it if
    /// you can check the bytes without building a value.
    fn is_element(bytes: &[u8]) -> bool {
        Self::from_bytes(bytes).is_some()
    }
}

/// A type that can be passed in place of the element type `E`: `E` itself, or a borrowed form of it.
///
/// For example, you can add `"milk"` to a set of `String` without allocating a `String`.
pub trait AsElement<E> {
    /// Returns the encoding of the equivalent `E`.
    fn element_bytes(&self) -> Cow<'_, [u8]>;
}

impl<E: Element> AsElement<E> for E {
    fn element_bytes(&self) -> Cow<'_, [u8]> {
        self.to_bytes()
    }
}

impl AsElement<String> for str {
    fn element_bytes(&self) -> Cow<'_, [u8]> {
        Cow::Borrowed(self.as_bytes())
    }
}

impl AsElement<Vec<u8>> for [u8] {
    fn element_bytes(&self) -> Cow<'_, [u8]> {
        Cow::Borrowed(self)
    }
}

impl<const N: usize> AsElement<Vec<u8>> for [u8; N] {
    fn element_bytes(&self) -> Cow<'_, [u8]> {
        Cow::Borrowed(self)
    }
}

impl Element for String {
    fn to_bytes(&self) -> Cow<'_, [u8]> {
        Cow::Borrowed(self.as_bytes())
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        core::str::from_utf8(bytes).ok().map(Self::from)
    }

    fn is_element(bytes: &[u8]) -> bool {
        // Most text is ASCII, which is faster to check than UTF-8.
        bytes.is_ascii() || core::str::from_utf8(bytes).is_ok()
    }
}

impl Element for Vec<u8> {
    fn to_bytes(&self) -> Cow<'_, [u8]> {
        Cow::Borrowed(self)
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        Some(bytes.to_vec())
    }

    fn is_element(_bytes: &[u8]) -> bool {
        true
    }
}

impl Element for bool {
    /// Encodes the value as one byte, 0 or 1.
    fn to_bytes(&self) -> Cow<'_, [u8]> {
        Cow::Borrowed(if *self { &[1] } else { &[0] })
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        match bytes {
            [0] => Some(false),
            [1] => Some(true),
            _ => None,
        }
    }
}

impl Element for u32 {
    /// Encodes the number big-endian, so that byte order equals numeric order.
    fn to_bytes(&self) -> Cow<'_, [u8]> {
        Cow::Owned(self.to_be_bytes().to_vec())
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        bytes.try_into().ok().map(Self::from_be_bytes)
    }
}

impl Element for u64 {
    /// Encodes the number big-endian, so that byte order equals numeric order.
    fn to_bytes(&self) -> Cow<'_, [u8]> {
        Cow::Owned(self.to_be_bytes().to_vec())
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        bytes.try_into().ok().map(Self::from_be_bytes)
    }
}

impl Element for u128 {
    /// Encodes the number big-endian, so that byte order equals numeric order.
    fn to_bytes(&self) -> Cow<'_, [u8]> {
        Cow::Owned(self.to_be_bytes().to_vec())
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        bytes.try_into().ok().map(Self::from_be_bytes)
    }
}

/// The sign bit. In two's complement, negative numbers sort last. Flipping this bit makes them sort first.
const SIGN: u64 = 1 << 63;

impl Element for i64 {
    /// Encodes the number big-endian with the sign bit flipped, so that byte order equals numeric order.
    fn to_bytes(&self) -> Cow<'_, [u8]> {
        Cow::Owned((self.cast_unsigned() ^ SIGN).to_be_bytes().to_vec())
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let bits = u64::from_be_bytes(bytes.try_into().ok()?);
        Some((bits ^ SIGN).cast_signed())
    }
}

#[cfg(test)]
mod tests {
    use alloc::borrow::ToOwned;

    use super::*;

    fn assert_round_trip<E: Element + PartialEq + core::fmt::Debug>(elements: &[E]) {
        for element in elements {
            assert_eq!(E::from_bytes(&element.to_bytes()).as_ref(), Some(element));
        }
    }

    fn assert_sorted<E: Element>(elements: &[E]) {
        assert!(elements.is_sorted_by(|a, b| a.to_bytes() < b.to_bytes()));
    }

    #[test]
    fn every_element_round_trips() {
        assert_round_trip(&[String::new(), "milk".into(), "a\0b".into()]);
        assert_round_trip(&[Vec::new(), b"\xff\0".to_vec()]);
        assert_round_trip(&[false, true]);
        assert_round_trip(&[0, 1, u32::MAX]);
        assert_round_trip(&[0, 1, u64::MAX]);
        assert_round_trip(&[0, 1, u128::MAX]);
        assert_round_trip(&[i64::MIN, -1, 0, 1, i64::MAX]);
    }

    #[test]
    fn byte_order_equals_numeric_order() {
        assert_sorted(&[0_u32, 1, 255, 256, u32::MAX]);
        assert_sorted(&[0_u64, 1, 255, 256, u64::MAX]);
        assert_sorted(&[0_u128, 1, 255, 256, u128::MAX]);
        assert_sorted(&[i64::MIN, -256, -1, 0, 1, 256, i64::MAX]);
    }

    #[test]
    fn bytes_of_another_type_are_refused() {
        assert_eq!(u32::from_bytes(&[0; 8]), None);
        assert_eq!(i64::from_bytes(b"milk"), None);
        assert_eq!(bool::from_bytes(&[2]), None);
        assert_eq!(String::from_bytes(&[0xff]), None);
    }

    #[test]
    fn a_borrowed_form_has_the_same_encoding() {
        let text: Cow<'_, [u8]> = "milk".element_bytes();
        assert_eq!(text, "milk".to_owned().to_bytes());
        assert_eq!(b"milk".element_bytes(), b"milk".to_vec().to_bytes());
    }
}
