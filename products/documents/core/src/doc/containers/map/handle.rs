//! Editing a map with Rust values.

use serde::Serialize;

use crate::doc::containers::handle::{Handle, containers, existing, to_json};
use crate::doc::{Doc, DocError, Held, Key, Shape};

/// A handle for editing a map. A nested container is created by the first write to it.
#[derive(Debug)]
pub struct MapMut<'a>(pub(in crate::doc) Handle<'a>);

impl MapMut<'_> {
    existing!();

    containers!("under this key.");

    /// Sets a key to a value, stored as JSON. The value is replaced as a whole; use [`store`](Self::store) for
    /// fields that merge.
    ///
    /// # Errors
    ///
    /// Fails if the value cannot be serialized as JSON, or if the map [is not writable](crate::doc::Edit#errors).
    pub fn set(&mut self, key: &str, value: &(impl Serialize + ?Sized)) -> Result<(), DocError> {
        self.0.put(Key::Name(key), Held::Json(&to_json(value)?))
    }

    /// Sets a key to a byte string, which JavaScript reads as a `Uint8Array`.
    ///
    /// # Errors
    ///
    /// Fails if the map [is not writable](crate::doc::Edit#errors).
    pub fn set_bytes(&mut self, key: &str, bytes: &[u8]) -> Result<(), DocError> {
        self.0.put(Key::Name(key), Held::Bytes(bytes))
    }

    /// Deletes a key with its contents. Returns whether the key existed.
    ///
    /// # Errors
    ///
    /// Fails if the map [is not writable](crate::doc::Edit#errors).
    pub fn remove(&mut self, key: &str) -> Result<bool, DocError> {
        self.0
            .with(|doc, now, map| doc.remove(now, map, Key::Name(key)))
    }

    /// Deletes all keys.
    ///
    /// # Errors
    ///
    /// Fails if the map [is not writable](crate::doc::Edit#errors).
    pub fn clear(&mut self) -> Result<(), DocError> {
        self.0.with(Doc::clear)
    }

    fn open(&mut self, key: &str, shape: Shape) -> Handle<'_> {
        self.0.within(Key::Name(key), shape)
    }
}
