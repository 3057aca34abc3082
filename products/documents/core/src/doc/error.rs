//! The errors of document edits.

use quorate_crdt::{ClockExhausted, StoreError, WriteError};

use super::shape::Shape;

/// The reason why an edit failed. The document is unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum DocError {
    /// The container has the wrong type for this operation.
    #[error("the container is a {is}")]
    WrongShape {
        /// The container's actual type.
        is: Shape,
    },
    /// The key or item already holds a plain value or a container of another type. Delete that first.
    #[error("the key or item already holds a {}; delete it first", .by.map_or("value", Shape::name))]
    Occupied {
        /// The type of the existing container, or `None` for a plain value.
        by: Option<Shape>,
    },
    /// The list item to edit, the item that holds the container, or the map of a draft was deleted.
    #[error("the item was deleted from its list or map")]
    Deleted,
    /// The index is beyond the end of the list.
    #[error("index {index} is out of range for a list of length {len}")]
    OutOfRange {
        /// The requested index.
        index: usize,
        /// The number of items in the list.
        len: usize,
    },
    /// The index is beyond the end of the text. Both numbers are in the unit of the method that failed.
    #[error("index {index} is out of range for a text of length {len}")]
    OutOfText {
        /// The requested index.
        index: usize,
        /// The length of the text.
        len: usize,
    },
    /// The index would split a character that takes two UTF-16 code units.
    #[error("index {index} is inside a surrogate pair; use the index before or after it")]
    InsidePair {
        /// The requested index, in UTF-16 code units.
        index: usize,
    },
    /// No position is left between two list items, after too many insertions between them.
    #[error("no position is left between these list items; insert elsewhere")]
    Crowded,
    /// The value is not valid JSON.
    #[error("the value is not valid JSON")]
    NotJson,
    /// The value contains NaN or infinity.
    #[error("JSON cannot hold NaN or infinity; store `None` or a string instead")]
    NotFinite,
    /// The name of a top-level container starts with a zero character.
    #[error("a container name cannot start with a zero character")]
    BadName,
    /// Containers would be nested more than 30 levels deep.
    #[error("containers are nested more than 30 levels deep")]
    TooDeep,
    /// An addition to a counter, or the total of a counter in a template, would overflow 64 bits.
    #[error("the counter would overflow 64 bits")]
    Overflow,
    /// The clock has reached its maximum timestamp.
    #[error(transparent)]
    Clock(ClockExhausted),
    /// The underlying store rejected the edit, because the replica ID is in use elsewhere or has run out of event
    /// counters.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The UTF-8 offset would split a character.
    #[error("offset {offset} is inside a character; use the offset before or after it")]
    InsideCharacter {
        /// The requested offset, in UTF-8 bytes.
        offset: usize,
    },
    /// The struct would not read back as the same value. Examples are `Some(None)`, integer keys under `flatten`,
    /// `skip_serializing_if` without `default`, and an enum without `tag` in place of the whole struct.
    #[error("the value would not read back; check that it survives serde_json")]
    Unreadable,
}

impl DocError {
    /// The error for a UTF-16 index that is no character boundary of a text of this length.
    pub(super) fn bad_index(index: usize, len: usize) -> Self {
        if len < index {
            Self::OutOfText { index, len }
        } else {
            Self::InsidePair { index }
        }
    }
}

impl From<WriteError> for DocError {
    fn from(error: WriteError) -> Self {
        match error {
            WriteError::Clock(error) => Self::Clock(error),
            WriteError::Store(error) => Self::Store(error),
        }
    }
}
