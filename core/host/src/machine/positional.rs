//! The encoding without names: `postcard`.
//!
//! It is used for types that cannot read the names that they write, and for the data of a group that has no ID yet.

use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;
use std::io::{self, Read, Write};

use bumpalo::Bump;
use postcard::{de_flavors, ser_flavors};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::encoding::EncodingError;
use super::stack::Stack;

impl From<postcard::Error> for EncodingError {
    fn from(error: postcard::Error) -> Self {
        use postcard::Error::{SerializeSeqLengthUnknown, WontImplement};
        Self(match error {
            WontImplement | SerializeSeqLengthUnknown => {
                "the type needs a self-describing format, as `serde_json::Value` and serde's `untagged`, `tag` and \
                 `flatten` do; use plain structs and enums, or store JSON as a string"
                    .into()
            }
            error => error.to_string(),
        })
    }
}

pub(super) fn encode<T: Serialize>(value: &T, stack: Stack) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    let (rest, _) = serialize(value, &mut bytes, stack)?;
    bytes.extend(rest);
    Ok(bytes)
}

pub(super) fn decode<T: DeserializeOwned>(
    mut bytes: &[u8],
    stack: Stack,
) -> Result<T, EncodingError> {
    match read(&mut bytes, stack).map_err(EncodingError::of)? {
        value if bytes.is_empty() => Ok(value),
        _ => Err(EncodingError("the value has unknown fields".into())),
    }
}

/// Writes a state. A small one is decoded again, so that an unsuitable type fails while the log still exists.
pub(super) fn write<T>(value: &T, out: &mut dyn Write) -> io::Result<()>
where
    T: Serialize + DeserializeOwned,
{
    let (rest, is_whole) = serialize(value, out, Stack::for_writing())?;
    if is_whole && let Err(error) = decode::<T>(&rest, Stack::for_reading()) {
        let message = format!("the state cannot be decoded again ({error}){ATTRIBUTES}");
        return Err(io::Error::new(io::ErrorKind::InvalidData, message));
    }
    out.write_all(&rest)
}

fn serialize<T: Serialize>(
    value: &T,
    out: &mut dyn Write,
    stack: Stack,
) -> io::Result<(Vec<u8>, bool)> {
    let mut failure = None;
    let sink = Sink {
        out,
        stack,
        buffer: Vec::new(),
        has_drained: false,
        failure: &mut failure,
    };
    postcard::serialize_with_flavor(value, sink).map_err(|error| cause(failure, error))
}

pub(super) fn read<T: DeserializeOwned>(input: &mut dyn Read, stack: Stack) -> io::Result<T> {
    let (arena, mut failure) = (Bump::new(), None);
    let source = Source {
        input,
        stack,
        arena: &arena,
        scratch: Vec::new(),
        failure: &mut failure,
    };
    let value = T::deserialize(&mut postcard::Deserializer::from_flavor(source));
    value.map_err(|error| cause(failure, error))
}

fn cause(failure: Option<io::Error>, error: postcard::Error) -> io::Error {
    failure
        .unwrap_or_else(|| io::Error::new(io::ErrorKind::InvalidData, EncodingError::from(error)))
}

const BUFFER_BYTES: usize = 1 << 20;
const ATTRIBUTES: &str =
    "; check its serde attributes, because `skip_serializing_if`, for example, is not supported";

/// Unlike `postcard::to_io`, this keeps the I/O error, and needs no dynamic call for each byte.
struct Sink<'a> {
    out: &'a mut dyn Write,
    stack: Stack,
    buffer: Vec<u8>,
    has_drained: bool,
    failure: &'a mut Option<io::Error>,
}

impl Sink<'_> {
    fn drain(&mut self, tail: &[u8]) -> postcard::Result<()> {
        let written = self.out.write_all(&self.buffer);
        self.buffer.clear();
        self.has_drained = true;
        *self.failure = written.and_then(|()| self.out.write_all(tail)).err();
        match self.failure {
            None => Ok(()),
            Some(_) => Err(postcard::Error::SerializeBufferFull),
        }
    }
}

impl ser_flavors::Flavor for Sink<'_> {
    /// The bytes that are not written yet, and whether they are all.
    type Output = (Vec<u8>, bool);

    #[inline]
    fn try_push(&mut self, byte: u8) -> postcard::Result<()> {
        self.try_extend(&[byte])
    }

    #[inline]
    fn try_extend(&mut self, bytes: &[u8]) -> postcard::Result<()> {
        if let Err(error) = self.stack.check() {
            *self.failure = Some(error);
            return Err(postcard::Error::SerializeBufferFull);
        }
        if self.buffer.len() + bytes.len() > BUFFER_BYTES {
            return self.drain(bytes);
        }
        self.buffer.extend_from_slice(bytes);
        Ok(())
    }

    fn finalize(self) -> postcard::Result<Self::Output> {
        Ok((self.buffer, !self.has_drained))
    }
}

/// Unlike `postcard::from_io`, this needs no scratch buffer of a known size.
struct Source<'a> {
    input: &'a mut dyn Read,
    stack: Stack,
    /// Holds the strings of the few types that ask for borrowed data.
    arena: &'a Bump,
    scratch: Vec<u8>,
    failure: &'a mut Option<io::Error>,
}

impl Source<'_> {
    fn fail(&mut self, error: io::Error) -> postcard::Error {
        *self.failure = Some(error);
        postcard::Error::DeserializeUnexpectedEnd
    }
}

impl<'de> de_flavors::Flavor<'de> for Source<'de> {
    type Remainder = ();
    type Source = ();

    #[inline]
    fn pop(&mut self) -> postcard::Result<u8> {
        self.stack.check().map_err(|error| self.fail(error))?;
        let mut byte = [0];
        let read = self.input.read_exact(&mut byte);
        read.map(|()| byte[0]).map_err(|error| self.fail(error))
    }

    fn try_take_n(&mut self, count: usize) -> postcard::Result<&'de [u8]> {
        let arena = self.arena;
        Ok(arena.alloc_slice_copy(self.try_take_n_temp(count)?))
    }

    fn try_take_n_temp<'a>(&'a mut self, count: usize) -> postcard::Result<&'a [u8]>
    where
        'de: 'a,
    {
        // The buffer grows with the input, because `count` is nonsense if the type has changed.
        self.scratch.clear();
        let mut input = (&mut *self.input).take(count as u64);
        match input.read_to_end(&mut self.scratch) {
            Ok(length) if length == count => Ok(&self.scratch),
            Ok(_) => Err(self.fail(io::ErrorKind::UnexpectedEof.into())),
            Err(error) => Err(self.fail(error)),
        }
    }

    fn finalize(self) -> postcard::Result<()> {
        Ok(())
    }
}
