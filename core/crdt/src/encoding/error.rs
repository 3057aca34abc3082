//! The error type of the decoders.

use crate::ApplyError;
use crate::codec::DecodeError;

/// An error from decoding a store, an update or a sync message.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum EncodingError {
    /// The bytes are malformed.
    #[error(transparent)]
    Decode(#[from] DecodeError),
    /// The bytes are well-formed, but their content is inconsistent or cannot be accepted.
    #[error(transparent)]
    Content(#[from] ApplyError),
}
