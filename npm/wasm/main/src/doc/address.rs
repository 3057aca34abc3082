//! How scripts name containers, keys and items.

use quorate_doc::doc::{Key, Place, Shape};
use quorate_wasm::error::QuorateError;

pub(super) fn shape_of(letter: u8) -> Result<Shape, QuorateError> {
    Shape::of_letter(letter).ok_or_else(|| QuorateError::bad_argument("unknown container type"))
}

pub(super) fn read_place(address: &[u8]) -> Result<Place, QuorateError> {
    Place::from_address(address)
        .ok_or_else(|| QuorateError::bad_argument("invalid container address"))
}

/// What something is called in its container.
pub(super) enum Name<'a> {
    Key(&'a str),
    Item(Vec<u8>),
}

impl<'a> Name<'a> {
    /// The key of a map, or the id of an item, if the address is that of a list.
    pub(super) fn parse(address: &[u8], key: &'a str) -> Result<Self, QuorateError> {
        Ok(match address.first() {
            Some(b'L') => Self::Item(read_id(key)?),
            _ => Self::Key(key),
        })
    }

    pub(super) fn key(&self) -> Key<'_> {
        match self {
            Self::Key(key) => Key::Name(key),
            Self::Item(name) => Key::Item(name),
        }
    }
}

/// The name of an item, as text.
pub(super) fn id(name: &[u8]) -> String {
    let mut digits = vec![0; 2 * name.len()];
    for (pair, byte) in digits.as_chunks_mut().0.iter_mut().zip(name) {
        *pair = [byte >> 4, byte & 15].map(|digit| b"0123456789abcdef"[usize::from(digit)]);
    }
    String::from_utf8(digits).unwrap_or_default()
}

pub(super) fn read_id(id: &str) -> Result<Vec<u8>, QuorateError> {
    let digit = |digit: u8| char::from(digit).to_digit(16);
    let pairs = id.as_bytes().chunks(2);
    let bytes = pairs.map(|pair| match *pair {
        [high, low] => u8::try_from(digit(high)? << 4 | digit(low)?).ok(),
        _ => None,
    });
    let bytes: Option<Vec<u8>> = bytes.collect();
    bytes.ok_or_else(|| QuorateError::bad_argument(format!("`{id}` is not a list item ID")))
}
