//! Values that go out: plain objects that can be cloned into a worker, or written as JSON.

use serde::Serialize;
use serde_wasm_bindgen::Serializer;
use wasm_bindgen::JsValue;

use crate::error::{Code, QuorateError};

/// Objects in place of `Map`s, `null` for what is absent, and bytes as a `Uint8Array`.
const SERIALIZER: Serializer = Serializer::json_compatible().serialize_bytes_as_arrays(false);

/// The value as a plain object.
pub fn plain<T: Serialize>(value: &T) -> Result<JsValue, QuorateError> {
    value
        .serialize(&SERIALIZER)
        .map_err(|error| QuorateError::new(Code::NumberTooLarge, error.to_string()))
}

/// Writes a field as bytes, and not as a list of numbers.
pub fn as_bytes<S: serde::Serializer>(bytes: &[u8], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_bytes(bytes)
}

/// The same for a field that may be left out.
#[allow(
    clippy::ref_option,
    reason = "serde calls it with a reference to the field"
)]
pub fn as_optional_bytes<S: serde::Serializer>(
    bytes: &Option<Vec<u8>>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.serialize_bytes(bytes.as_deref().unwrap_or_default())
}
