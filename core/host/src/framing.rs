//! How several commands share one log entry.

use alloc::vec::Vec;

use quorate_base::codec::{DecodeError, Reader, put_bytes};

/// The encoding of a list of commands in a log entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Framing {
    /// Each command is a JSON value, and the list is a JSON array.
    Json,
    /// Each command is preceded by its length as a varint.
    Binary,
}

impl Framing {
    /// Encodes a list.
    pub fn join<'a>(self, items: impl IntoIterator<Item = &'a [u8]>) -> Vec<u8> {
        let mut bytes = Vec::new();
        match self {
            Self::Binary => items
                .into_iter()
                .for_each(|item| put_bytes(&mut bytes, item)),
            Self::Json => {
                bytes.push(b'[');
                for (at, item) in items.into_iter().enumerate() {
                    bytes.extend((at > 0).then_some(b','));
                    bytes.extend_from_slice(item);
                }
                bytes.push(b']');
            }
        }
        bytes
    }

    /// Decodes a list in [`Framing::Binary`].
    ///
    /// # Errors
    ///
    /// If an item extends beyond the end of `bytes`.
    pub fn split_binary(bytes: &[u8]) -> Result<Vec<&[u8]>, DecodeError> {
        let (mut reader, mut items) = (Reader::new(bytes), Vec::new());
        while reader.rest() > 0 {
            items.push(reader.bytes()?);
        }
        Ok(items)
    }
}
