//! Encodes commands and replies. Each value shows which of the two encodings it has.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::{cbor, positional};

/// Starts a value with names: CBOR's self-description tag in its longest form. `postcard` starts no number, length or
/// variant with these bytes.
const NAMED: [u8; 9] = [0xdb, 0, 0, 0, 0, 0, 0, 0xd9, 0xf7];

/// A value that cannot be encoded or decoded.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct EncodingError(pub(super) String);

impl From<cbor::Error> for EncodingError {
    fn from(error: cbor::Error) -> Self {
        Self(error.to_string())
    }
}

/// Encodes a command or a reply with its field and variant names, and checks that it can be decoded. In the log, a
/// command that cannot would stop every node.
///
/// Version 0.2.0 cannot read the result, so set [`Options::legacy_command`](crate::Options::legacy_command).
///
/// # Errors
///
/// If the value cannot be encoded, or cannot be decoded again.
pub fn encode_named<T: Serialize + DeserializeOwned>(value: &T) -> Result<Vec<u8>, EncodingError> {
    let bytes = named(value)?;
    decode::<T>(&bytes).map(|_| bytes)
}

/// Encodes a command or a reply without names, as version 0.2.0 did. A changed type can misread the result.
///
/// # Errors
///
/// If the value's `Serialize` implementation fails.
pub fn encode<T: Serialize>(value: &T) -> Result<Vec<u8>, EncodingError> {
    Ok(postcard::to_allocvec(value)?)
}

/// Encodes a command like [`encode`], and checks that it can be decoded.
///
/// # Errors
///
/// If the command cannot be encoded, or cannot be decoded again.
pub fn encode_command<T: Serialize + DeserializeOwned>(
    value: &T,
) -> Result<Vec<u8>, EncodingError> {
    let bytes = encode(value)?;
    match decode::<T>(&bytes) {
        Ok(_) => Ok(bytes),
        Err(error) => Err(EncodingError(format!("{error}{}", positional::ATTRIBUTES))),
    }
}

/// Decodes a command or a reply in either encoding.
///
/// # Errors
///
/// If `bytes` is not exactly one value of this type.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, EncodingError> {
    let Some(mut rest) = bytes.strip_prefix(&NAMED) else {
        return positional::decode(bytes);
    };
    match cbor::read(&mut rest)? {
        value if rest.is_empty() => Ok(value),
        _ => Err(EncodingError("more bytes follow the value".into())),
    }
}

/// Encodes a reply as its command was encoded, so that nodes of both versions store and compare the same bytes.
pub(super) fn encode_reply<T: Serialize>(
    reply: &T,
    command: &[u8],
) -> Result<Vec<u8>, EncodingError> {
    if command.starts_with(&NAMED) {
        named(reply)
    } else {
        encode(reply)
    }
}

fn named<T: Serialize>(value: &T) -> Result<Vec<u8>, EncodingError> {
    let mut bytes = NAMED.to_vec();
    cbor::write(value, &mut bytes)?;
    Ok(bytes)
}
