//! Why bytes are refused: what was wrong, and at which byte.

/// The reason why bytes could not be decoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DecodeError {
    /// The input ends too early.
    #[error("the input ends too early, at byte {offset}")]
    Truncated {
        /// The byte offset at which more input was expected.
        offset: usize,
    },
    /// The input does not start with the magic bytes `QR`.
    #[error("the input does not start with the bytes `QR`")]
    NotAFrame,
    /// The frame holds a different kind of data than expected.
    #[error("expected a frame of kind {expected}, found kind {found}")]
    WrongKind {
        /// The kind byte found.
        found: u8,
        /// The kind byte expected.
        expected: u8,
    },
    /// The frame has a format version that this release cannot read.
    #[error("unsupported format version {found}; this program reads up to version {newest}")]
    UnknownVersion {
        /// The format version of the frame.
        found: u8,
        /// The newest format version that this release can read.
        newest: u8,
    },
    /// The checksum does not match the frame's contents.
    #[error("checksum mismatch: the input is damaged")]
    Checksum,
    /// An integer is too large, or is not in its shortest encoding.
    #[error("the integer at byte {offset} is too large or not in its shortest form")]
    BadInteger {
        /// The byte offset of the integer.
        offset: usize,
    },
    /// A value is not allowed at its position in the format.
    #[error("the value at byte {offset} is not {expected}")]
    BadValue {
        /// The byte offset of the value.
        offset: usize,
        /// A description of the expected value.
        expected: &'static str,
    },
    /// The input continues after the end of the encoded value.
    #[error("unexpected bytes after the end, from byte {offset}")]
    TrailingBytes {
        /// The offset of the first extra byte.
        offset: usize,
    },
}
