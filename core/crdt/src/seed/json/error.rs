//! Why a document was refused.

use alloc::boxed::Box;
use core::fmt;

#[cfg(feature = "hmac")]
use crate::codec::seal::SealError;
use crate::seed::TimestampError;

/// An error from reading or authenticating a JSON document in the format of Quorate's predecessor (called `seed`).
/// Nothing is imported.
#[derive(Debug)]
pub enum SeedJsonError {
    /// The document exceeds the size limit.
    TooLarge {
        /// The size of the document, in bytes.
        bytes: usize,
        /// The maximum allowed size, in bytes.
        limit: usize,
    },
    /// The document is not JSON of the expected form. The inner error has the line and column.
    Json(serde_json::Error),
    /// A field is not valid base64.
    Base64 {
        /// The name of the invalid JSON field.
        field: &'static str,
        /// The base64 error, with its position in the field's text.
        error: base64::DecodeError,
    },
    /// A field is not a valid timestamp.
    Timestamp {
        /// The name of the invalid JSON field.
        field: &'static str,
        /// The parse error, with its byte offset in the field's text.
        error: TimestampError,
    },
    /// A document nested inside a field is invalid.
    Field {
        /// The name of the invalid JSON field.
        field: &'static str,
        /// The nested document's error. Its lines, columns and offsets refer to that document.
        error: Box<SeedJsonError>,
    },
    /// An item of a batch is invalid.
    Item {
        /// The zero-based index of the item in the batch.
        index: usize,
        /// The reason why the item is invalid.
        error: Box<SeedJsonError>,
    },
    /// A batch's authentication code is missing or wrong, or there is no secret.
    #[cfg(feature = "hmac")]
    Seal(SealError),
}

impl From<serde_json::Error> for SeedJsonError {
    fn from(error: serde_json::Error) -> Self {
        Self::Json(error)
    }
}

impl fmt::Display for SeedJsonError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::TooLarge { bytes, limit } => {
                write!(f, "the document has {bytes} bytes; the limit is {limit}")
            }
            Self::Json(error) => error.fmt(f),
            Self::Base64 { field, error } => write!(f, "`{field}` is not base64: {error}"),
            Self::Timestamp { field, error } => write!(f, "`{field}`: {error}"),
            Self::Field { field, error } => write!(f, "within `{field}`: {error}"),
            Self::Item { index, error } => write!(f, "item {index}: {error}"),
            #[cfg(feature = "hmac")]
            Self::Seal(error) => error.fmt(f),
        }
    }
}

impl core::error::Error for SeedJsonError {
    fn source(&self) -> Option<&(dyn core::error::Error + 'static)> {
        match self {
            Self::Json(error) => Some(error),
            Self::Timestamp { error, .. } => Some(error),
            Self::Field { error, .. } | Self::Item { error, .. } => Some(error.as_ref()),
            // Without `std`, that of base64 is none of the standard library's errors.
            Self::Base64 { .. } | Self::TooLarge { .. } => None,
            #[cfg(feature = "hmac")]
            Self::Seal(error) => Some(error),
        }
    }
}
