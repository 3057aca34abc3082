//! Maps serde's data model to CBOR, on the codec of `ciborium-ll`.
//!
//! The usual mappings lose data without an error: they read `Some(None)` as `None`, drop unknown fields, and round an
//! `f64` to an `f32`. Replicas would then differ, depending on which of them had loaded a snapshot. This mapping keeps
//! the first, and reports the others with the path of the field.

mod read;
mod write;

use alloc::format;
use alloc::string::{String, ToString};
use core::fmt;
use std::io;

use ciborium_ll::{Header, simple};

pub(super) use self::read::{read, read_exactly};
pub(super) use self::write::{canonical, write};

/// The tag that stands for each `Some` around an empty value. Any other `Some` is written as its contents.
const SOME: u64 = 122;

/// CBOR's `undefined`, which stands for a reply that was nested too deeply.
pub(super) const OMITTED: u8 = 0xf7;
/// The path in an error keeps only its last steps beyond this length.
const PATH_BYTES: usize = 200;

/// Returns whether reading failed because the type has other field or variant names than the data.
pub fn is_unknown_name(error: &io::Error) -> bool {
    error.kind() == io::ErrorKind::Unsupported && error.raw_os_error().is_none()
}

/// Returns whether a header is a whole value that a reader may take for the default of a field.
fn is_empty(header: Header) -> bool {
    matches!(
        header,
        Header::Simple(simple::NULL | simple::FALSE)
            | Header::Positive(0)
            | Header::Float(0.0)
            | Header::Text(Some(0))
            | Header::Bytes(Some(0))
            | Header::Array(Some(0))
            | Header::Map(Some(0))
    )
}

#[derive(Debug)]
struct Error {
    cause: io::Error,
    path: String,
}

impl Error {
    fn invalid(message: impl fmt::Display) -> Self {
        io::Error::new(io::ErrorKind::InvalidData, format!("{message}")).into()
    }

    fn unknown_name(message: impl fmt::Display) -> Self {
        io::Error::new(io::ErrorKind::Unsupported, format!("{message}")).into()
    }

    /// The path is built while the error returns, so it costs nothing otherwise.
    fn within(mut self, step: &dyn fmt::Display) -> Self {
        if self.path.len() < PATH_BYTES {
            self.path = format!("/{step}{}", self.path);
        } else if self.path.starts_with('/') {
            self.path.insert_str(0, "...");
        }
        self
    }
}

impl From<io::Error> for Error {
    fn from(cause: io::Error) -> Self {
        Self {
            cause,
            path: String::new(),
        }
    }
}

impl From<Error> for io::Error {
    fn from(error: Error) -> Self {
        match error.cause.raw_os_error() {
            Some(_) => error.cause,
            None => Self::new(error.cause.kind(), error.to_string()),
        }
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.path.as_str() {
            "" => self.cause.fmt(f),
            path => write!(f, "at {path}: {}", self.cause),
        }
    }
}

impl core::error::Error for Error {}

impl serde::ser::Error for Error {
    fn custom<T: fmt::Display>(message: T) -> Self {
        Self::invalid(message)
    }
}

impl serde::de::Error for Error {
    fn unknown_variant(name: &str, expected: &'static [&'static str]) -> Self {
        Self::unknown_name(serde::de::value::Error::unknown_variant(name, expected))
    }

    fn missing_field(name: &'static str) -> Self {
        Self::unknown_name(serde::de::value::Error::missing_field(name))
    }

    fn custom<T: fmt::Display>(message: T) -> Self {
        Self::invalid(message)
    }
}
