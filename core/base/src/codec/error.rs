//! Why bytes are refused: what was wrong, and at which byte.

/// The reason why bytes could not be decoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DecodeError {
    /// The input ends too early.
    #[error("the input ends too early, at byte {offset}")]
    Truncated {
        /// Where more was expected.
        offset: usize,
    },
    /// It does not start like a frame.
    #[error("the input does not start with the bytes `QR`")]
    NotAFrame,
    /// A frame, but of another kind.
    #[error("expected a frame of kind {expected}, found kind {found}")]
    WrongKind {
        /// The kind byte found.
        found: u8,
        /// The kind byte expected.
        expected: u8,
    },
    /// A version that this code does not know.
    #[error("unsupported format version {found}; this program reads up to version {newest}")]
    UnknownVersion {
        /// The version found.
        found: u8,
        /// The newest that it knows.
        newest: u8,
    },
    /// The checksum does not fit the bytes.
    #[error("checksum mismatch: the input is damaged")]
    Checksum,
    /// An integer that is too large or not minimal.
    #[error("the integer at byte {offset} is too large or not in its shortest form")]
    BadInteger {
        /// Where it starts.
        offset: usize,
    },
    /// A value that the format does not allow at this place.
    #[error("the value at byte {offset} is not {expected}")]
    BadValue {
        /// Where it starts.
        offset: usize,
        /// What it should have been.
        expected: &'static str,
    },
    /// Bytes are left over.
    #[error("unexpected bytes after the end, from byte {offset}")]
    TrailingBytes {
        /// Where they start.
        offset: usize,
    },
}
