//! Encodes commands and replies. Each value shows which of the two encodings it has.

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use std::io;

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::stack::Stack;
use super::{cbor, is_unknown_name, positional};

/// Starts a value with names: CBOR's self-description tag in its longest form. `postcard` starts no number, length or
/// variant with these bytes.
const NAMED: [u8; 9] = [0xdb, 0, 0, 0, 0, 0, 0, 0xd9, 0xf7];

/// A value that cannot be encoded or decoded.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct EncodingError(pub(super) String);

impl EncodingError {
    #[expect(clippy::needless_pass_by_value, reason = "it is passed to `map_err`")]
    pub(super) fn of(error: io::Error) -> Self {
        Self(error.to_string())
    }
}

/// Encodes a command or a reply with its field and variant names, and checks that it can be decoded. In the log, a
/// command that cannot would stop every node. If the type cannot read the names that it writes, they are left out.
///
/// # Errors
///
/// If the value cannot be encoded, or cannot be decoded again.
pub fn encode<T: Serialize + DeserializeOwned>(value: &T) -> Result<Vec<u8>, EncodingError> {
    let stack = Stack::of_caller();
    let bytes = named(value, stack).map_err(EncodingError::of)?;
    Ok(replacement(value, &bytes, stack)?.unwrap_or(bytes))
}

/// Decodes a command or a reply in either encoding.
///
/// # Errors
///
/// If `bytes` is not exactly one value of this type.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, EncodingError> {
    decode_within(bytes, Stack::of_caller())
}

/// Decodes a committed command, on a thread with [`STACK_BYTES`](super::STACK_BYTES).
pub(super) fn decode_command<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, EncodingError> {
    decode_within(bytes, Stack::for_reading())
}

fn decode_within<T: DeserializeOwned>(bytes: &[u8], stack: Stack) -> Result<T, EncodingError> {
    let Some(mut rest) = bytes.strip_prefix(&NAMED) else {
        return positional::decode(bytes, stack);
    };
    match cbor::read(&mut rest, stack).map_err(EncodingError::of)? {
        value if rest.is_empty() => Ok(value),
        _ => Err(EncodingError("more bytes follow the value".into())),
    }
}

pub(super) struct EncodedReply {
    pub(super) bytes: Vec<u8>,
    /// The form that nodes compare, which an allowed change of the type does not affect.
    pub(super) compared: Vec<u8>,
}

/// Encodes a reply as its command was encoded, if its type allows that.
///
/// The size of a reply counts against the limits of its session, so every node that replays a command without names
/// must produce the same reply, whatever its release.
pub(super) fn encode_reply<T: Serialize + DeserializeOwned>(
    reply: &T,
    command: &[u8],
) -> io::Result<EncodedReply> {
    let mut compared = Vec::new();
    let encoded = cbor::canonical(reply, &mut compared, Stack::for_writing())
        .and_then(|()| reply_bytes(reply, command));
    match encoded {
        // The command has been executed. An error would stop every node, so only its caller gets one.
        Err(error) if error.kind() == io::ErrorKind::OutOfMemory => Ok(EncodedReply {
            bytes: [&NAMED[..], &[cbor::OMITTED]].concat(),
            compared: Vec::new(),
        }),
        _ => encoded.map(|bytes| EncodedReply { bytes, compared }),
    }
}

fn reply_bytes<T: Serialize + DeserializeOwned>(reply: &T, command: &[u8]) -> io::Result<Vec<u8>> {
    let stack = Stack::for_writing();
    if !command.starts_with(&NAMED)
        && let Ok(bytes) = positional::encode(reply, stack)
        && positional::decode::<T>(&bytes, stack).is_ok()
    {
        return Ok(bytes);
    }
    let bytes = named(reply, stack)?;
    // If neither encoding can be read, the caller finds that out.
    Ok(replacement(reply, &bytes, stack)
        .ok()
        .flatten()
        .unwrap_or(bytes))
}

fn named<T: Serialize>(value: &T, stack: Stack) -> io::Result<Vec<u8>> {
    let mut bytes = NAMED.to_vec();
    cbor::write(value, &mut bytes, stack)?;
    Ok(bytes)
}

/// Reads the result of [`named`] again, and returns other bytes if the type does not know its own names.
fn replacement<T: Serialize + DeserializeOwned>(
    value: &T,
    bytes: &[u8],
    stack: Stack,
) -> Result<Option<Vec<u8>>, EncodingError> {
    let item = &bytes[NAMED.len()..];
    let mut rest = item;
    let unnamed = match cbor::read_exactly::<T>(&mut rest, stack) {
        Ok(_) if rest.is_empty() => return Ok(None),
        Err(error) if is_unknown_name(&error) => without_names(value, item, stack),
        _ => None,
    };
    if unnamed.is_none() {
        decode_within::<T>(bytes, stack)?;
    }
    Ok(unnamed)
}

/// Encodes a value without names, if it can be read again. `item` is its CBOR.
pub(super) fn without_names<T: Serialize + DeserializeOwned>(
    value: &T,
    item: &[u8],
    stack: Stack,
) -> Option<Vec<u8>> {
    let bytes = positional::encode(value, stack).ok()?;
    let copy = named(&positional::decode::<T>(&bytes, stack).ok()?, stack).ok()?;
    // A skipped field shifts the others. Only the sizes are compared, because a `HashMap` changes its order.
    (copy.len() == NAMED.len() + item.len()).then_some(bytes)
}

#[cfg(test)]
mod tests {
    use alloc::collections::{BTreeMap, BTreeSet};

    use serde::{Deserialize, Serializer};

    use super::*;
    use crate::machine::STACK_BYTES;

    fn compared<T: Serialize + DeserializeOwned>(reply: &T) -> Vec<u8> {
        encode_reply(reply, &NAMED).unwrap().compared
    }

    #[test]
    fn the_comparison_of_replies_ignores_only_empty_fields_and_order() {
        #[derive(Serialize, Deserialize)]
        struct Old {
            a: u8,
            b: u8,
        }
        #[derive(Serialize, Deserialize)]
        struct New {
            c: Option<u8>,
            b: u8,
            a: i64,
        }
        let new = |c| compared(&[New { c, b: 2, a: 1 }]);
        assert_eq!(compared(&[Old { a: 1, b: 2 }]), new(None));
        let different = [
            new(None),
            new(Some(0)),
            compared(&[Old { a: 2, b: 1 }]),
            compared(&Ok::<(), ()>(())),
            compared(&Err::<(), ()>(())),
            compared(&BTreeMap::from([('a', 0)])),
            compared(&BTreeMap::from([('b', 0)])),
        ];
        assert_eq!(BTreeSet::from_iter(&different).len(), different.len());
    }

    #[test]
    fn a_reply_can_be_renamed_for_output() {
        #[derive(Debug, PartialEq, Serialize, Deserialize)]
        #[serde(rename_all(serialize = "camelCase"))]
        struct Receipt {
            new_count: u8,
        }
        let reply = Receipt { new_count: 5 };
        assert_eq!(
            decode(&encode_reply(&reply, &NAMED).unwrap().bytes),
            Ok(reply)
        );
    }

    #[test]
    fn a_reply_that_is_too_deep_fails_only_for_its_caller() {
        #[derive(Debug, Deserialize)]
        struct Endless;
        impl Serialize for Endless {
            fn serialize<S: Serializer>(&self, out: S) -> Result<S::Ok, S::Error> {
                out.collect_seq([Self, Self])
            }
        }
        let thread = std::thread::Builder::new().stack_size(STACK_BYTES);
        let reply = thread.spawn(|| encode_reply(&Endless, &NAMED).unwrap());
        let error = decode::<Endless>(&reply.unwrap().join().unwrap().bytes).unwrap_err();
        assert!(error.0.contains("nested too deeply"), "{error}");
    }
}
