//! The key-value store that clients write through the log, with its operations and replies.
//!
//! Each key records the index of the entry that last wrote it. The log orders all writes, so an index determines which
//! value a read must return.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use quorate_base::codec::{DecodeError, Reader, put_varint};

// The tags that identify the kind of an encoded operation.
const TAG_PUT: u64 = 0;
const TAG_COMPARE_AND_SET: u64 = 1;
const TAG_GET: u64 = 2;

// The tags that identify the kind of an encoded reply.
const TAG_WRITTEN: u64 = 0;
const TAG_MISMATCH: u64 = 1;
const TAG_VALUE: u64 = 2;

/// A client's operation on one key of the key-value store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operation {
    /// Writes a value to the key.
    Put {
        /// The key.
        key: u32,
        /// The value.
        value: u64,
    },
    /// Writes a value if the key has the expected value. A key that was never written has no value.
    CompareAndSet {
        /// The key.
        key: u32,
        /// The value that the key must have, or `None` if the key must never have been written.
        expected: Option<u64>,
        /// The value to write.
        value: u64,
    },
    /// Reads the key. A read is confirmed by the leader and is not written to the log.
    Get {
        /// The key.
        key: u32,
    },
}

/// The result of a client's operation on a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reply {
    /// The value was written.
    Written,
    /// The key did not have the expected value, and is unchanged.
    Mismatch,
    /// The value that was read, or `None` if the key was never written.
    Value(Option<u64>),
}

/// The key-value store.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Values {
    by_key: BTreeMap<u32, Value>,
}

/// A value, and the index of the entry that wrote it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Value {
    value: u64,
    index: u64,
}

impl Operation {
    /// Returns the key that the operation reads or writes.
    pub fn key(&self) -> u32 {
        match *self {
            Self::Put { key, .. } | Self::CompareAndSet { key, .. } | Self::Get { key } => key,
        }
    }

    /// Returns the key and the value that the operation writes if it succeeds.
    pub(crate) fn written(&self) -> Option<(u32, u64)> {
        match *self {
            Self::Put { key, value } | Self::CompareAndSet { key, value, .. } => Some((key, value)),
            Self::Get { .. } => None,
        }
    }

    /// Encodes the operation as the payload of a session call.
    pub(crate) fn encode(&self) -> Vec<u8> {
        let mut out = Vec::new();
        let (tag, key) = match *self {
            Self::Put { key, .. } => (TAG_PUT, key),
            Self::CompareAndSet { key, .. } => (TAG_COMPARE_AND_SET, key),
            Self::Get { key } => (TAG_GET, key),
        };
        put_varint(&mut out, tag);
        put_varint(&mut out, u64::from(key));
        match *self {
            Self::Put { value, .. } => put_varint(&mut out, value),
            Self::CompareAndSet {
                expected, value, ..
            } => {
                put_optional(&mut out, expected);
                put_varint(&mut out, value);
            }
            Self::Get { .. } => {}
        }
        out
    }

    /// Reads what [`encode`](Self::encode) wrote.
    pub(crate) fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
        let mut reader = Reader::new(bytes);
        let tag = reader.varint()?;
        let key = read_key(&mut reader)?;
        let operation = match tag {
            TAG_PUT => Self::Put {
                key,
                value: reader.varint()?,
            },
            TAG_COMPARE_AND_SET => Self::CompareAndSet {
                key,
                expected: read_optional(&mut reader)?,
                value: reader.varint()?,
            },
            TAG_GET => Self::Get { key },
            _ => return Err(Reader::bad_value(0, "an operation")),
        };
        reader.finish()?;
        Ok(operation)
    }
}

impl Reply {
    /// Encodes the reply and the log index of its operation, for storage in the client's session.
    pub(crate) fn encode(&self, index: u64) -> Arc<[u8]> {
        let mut out = Vec::new();
        put_varint(&mut out, index);
        match *self {
            Self::Written => put_varint(&mut out, TAG_WRITTEN),
            Self::Mismatch => put_varint(&mut out, TAG_MISMATCH),
            Self::Value(value) => {
                put_varint(&mut out, TAG_VALUE);
                put_optional(&mut out, value);
            }
        }
        Arc::from(out)
    }

    /// Reads what [`encode`](Self::encode) wrote.
    pub(crate) fn decode(bytes: &[u8]) -> Result<(Self, u64), DecodeError> {
        let mut reader = Reader::new(bytes);
        let index = reader.varint()?;
        let reply = match reader.varint()? {
            TAG_WRITTEN => Self::Written,
            TAG_MISMATCH => Self::Mismatch,
            TAG_VALUE => Self::Value(read_optional(&mut reader)?),
            _ => return Err(Reader::bad_value(0, "a reply")),
        };
        reader.finish()?;
        Ok((reply, index))
    }
}

impl Values {
    /// Executes the operation of the log entry at `index`.
    pub(crate) fn execute(&mut self, index: u64, operation: Operation) -> Reply {
        match operation {
            Operation::Put { key, value } => {
                self.by_key.insert(key, Value { value, index });
                Reply::Written
            }
            Operation::CompareAndSet {
                key,
                expected,
                value,
            } => {
                if self.get(key) != expected {
                    return Reply::Mismatch;
                }
                self.by_key.insert(key, Value { value, index });
                Reply::Written
            }
            Operation::Get { key } => Reply::Value(self.get(key)),
        }
    }

    /// Returns the value of a key, or `None` if it was never written.
    pub(crate) fn get(&self, key: u32) -> Option<u64> {
        self.by_key.get(&key).map(|value| value.value)
    }

    /// Appends the keys and values to a snapshot.
    pub(crate) fn encode_into(&self, out: &mut Vec<u8>) {
        put_varint(out, self.by_key.len() as u64);
        for (key, value) in &self.by_key {
            put_varint(out, u64::from(*key));
            put_varint(out, value.value);
            put_varint(out, value.index);
        }
    }

    /// Reads what [`encode_into`](Self::encode_into) wrote.
    pub(crate) fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let mut values = Self::default();
        // Each item takes at least three bytes: its key, its value and its index.
        for _ in 0..reader.count(3)? {
            let key = read_key(reader)?;
            let value = Value {
                value: reader.varint()?,
                index: reader.varint()?,
            };
            values.by_key.insert(key, value);
        }
        Ok(values)
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Put { key, value } => write!(f, "put k{key} = {value}"),
            Self::CompareAndSet {
                key,
                expected: Some(expected),
                value,
            } => write!(f, "put k{key} = {value} if it is {expected}"),
            Self::CompareAndSet { key, value, .. } => {
                write!(f, "put k{key} = {value} if absent")
            }
            Self::Get { key } => write!(f, "get k{key}"),
        }
    }
}

fn put_optional(out: &mut Vec<u8>, value: Option<u64>) {
    put_varint(out, u64::from(value.is_some()));
    if let Some(value) = value {
        put_varint(out, value);
    }
}

fn read_optional(reader: &mut Reader<'_>) -> Result<Option<u64>, DecodeError> {
    let offset = reader.offset();
    match reader.varint()? {
        0 => Ok(None),
        1 => Ok(Some(reader.varint()?)),
        _ => Err(Reader::bad_value(offset, "a value or none")),
    }
}

fn read_key(reader: &mut Reader<'_>) -> Result<u32, DecodeError> {
    let offset = reader.offset();
    u32::try_from(reader.varint()?).map_err(|_| Reader::bad_value(offset, "a 32-bit key"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_and_replies_survive_a_round_trip() {
        let swap = |expected| Operation::CompareAndSet {
            key: 3,
            expected,
            value: 8,
        };
        let put = Operation::Put {
            key: u32::MAX,
            value: u64::MAX,
        };
        for operation in [put, swap(None), swap(Some(0)), Operation::Get { key: 1 }] {
            assert_eq!(Operation::decode(&operation.encode()), Ok(operation));
        }
        for reply in [
            Reply::Written,
            Reply::Mismatch,
            Reply::Value(None),
            Reply::Value(Some(4)),
        ] {
            assert_eq!(Reply::decode(&reply.encode(7)), Ok((reply, 7)));
        }
    }

    #[test]
    fn a_swap_needs_the_expected_value() {
        let mut values = Values::default();
        let swap = |expected, value| Operation::CompareAndSet {
            key: 1,
            expected,
            value,
        };
        assert_eq!(values.execute(1, swap(Some(4), 5)), Reply::Mismatch);
        assert_eq!(values.execute(2, swap(None, 5)), Reply::Written);
        assert_eq!(values.execute(3, swap(Some(5), 6)), Reply::Written);
        assert_eq!(
            values.execute(4, Operation::Get { key: 1 }),
            Reply::Value(Some(6))
        );
    }
}
