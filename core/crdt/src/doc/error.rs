//! Why something was not done to a document.

use super::shape::Shape;
use crate::{ClockExhausted, StoreError, WriteError};

/// The reason why an edit failed. The document is unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum DocError {
    /// The container is another one than this can be done to.
    #[error("the container is a {is}")]
    WrongShape {
        /// What it is.
        is: Shape,
    },
    /// Something else is there, which has to be deleted first.
    #[error("the key or item already holds a {}; delete it first", .by.map_or("value", Shape::name))]
    Occupied {
        /// The container that is there; `None` if it is plain data.
        by: Option<Shape>,
    },
    /// The item of a list that the container belongs to was deleted.
    #[error("the item was deleted from its list")]
    Deleted,
    /// The list is shorter.
    #[error("index {index} is out of range for a list of length {len}")]
    OutOfRange {
        /// The index that was asked for.
        index: usize,
        /// How many items there are.
        len: usize,
    },
    /// The text is shorter. Both numbers have the unit of the method that failed.
    #[error("index {index} is out of range for a text of length {len}")]
    OutOfText {
        /// The index that was asked for.
        index: usize,
        /// The length of the text.
        len: usize,
    },
    /// The index would split a character that takes two UTF-16 code units.
    #[error("index {index} is inside a surrogate pair; use the index before or after it")]
    InsidePair {
        /// The index that was asked for.
        index: usize,
    },
    /// So often was something put between the same two items that there is no room left.
    #[error("no position is left between these list items; insert elsewhere")]
    Crowded,
    /// The value is no JSON.
    #[error("the value is not valid JSON")]
    NotJson,
    /// The name of a top-level container starts with a zero character.
    #[error("a container name cannot start with a zero character")]
    BadName,
    /// More than 30 containers would lie within each other.
    #[error("containers are nested more than 30 levels deep")]
    TooDeep,
    /// What a replica has counted would not fit into 64 bits.
    #[error("the counter would overflow 64 bits")]
    Overflow,
    /// There is no stamp left for a write.
    #[error(transparent)]
    Clock(ClockExhausted),
    /// The store refused it.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The UTF-8 offset would split a character.
    #[error("offset {offset} is inside a character; use the offset before or after it")]
    InsideCharacter {
        /// The offset that was asked for.
        offset: usize,
    },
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
