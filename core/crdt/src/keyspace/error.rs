//! Why an operation was refused.

use alloc::vec::Vec;

use super::kind::KeyKind;
use super::operation::OperationName;
use super::paths::DEPTH_MAX;
use super::tags::TagName;
use crate::{ClockExhausted, CounterError, StoreError, WriteError};

/// Why an operation was refused. Store and clock are unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum KeyspaceError {
    /// What the key, or the field, holds has no such operation.
    #[error(
        "`{key}`: a {kind} does not support `{operation}`",
        key = .key.escape_ascii()
    )]
    WrongKind {
        /// The key.
        key: Vec<u8>,
        /// What it holds; within a map, what the field holds.
        kind: KeyKind,
        /// What was asked for.
        operation: OperationName,
    },
    /// A [`KeyKind::Counter`] cannot be cleared or deleted, nor an object that has one.
    #[error(
        "`{}` holds a counter, which cannot be cleared or deleted; use a resettable counter",
        .key.escape_ascii()
    )]
    NotRemovable {
        /// The key.
        key: Vec<u8>,
    },
    /// Keys that start with a zero byte are the keyspace's own.
    #[error(
        "`{}` starts with a zero byte: such keys are reserved",
        .key.escape_ascii()
    )]
    Reserved {
        /// The key.
        key: Vec<u8>,
    },
    /// A sum in this replica's row of a counter would not fit into 64 bits.
    #[error(
        "`{key}`: {row} + {by} overflows 64 bits",
        key = .key.escape_ascii()
    )]
    Overflow {
        /// The key.
        key: Vec<u8>,
        /// The sum as it is.
        row: u64,
        /// What should have been added.
        by: u64,
    },
    /// The tag has the last version there is. Take it away and it starts again.
    #[error(
        "`{key}`: the tag {name} has reached its maximum version; remove it and set it again",
        key = .key.escape_ascii()
    )]
    VersionExhausted {
        /// The key.
        key: Vec<u8>,
        /// The tag.
        name: TagName,
    },
    /// A field within too many maps.
    #[error(
        "`{key}`: maps are nested more than {DEPTH_MAX} levels deep",
        key = .key.escape_ascii()
    )]
    TooDeep {
        /// The key.
        key: Vec<u8>,
    },
    /// There is no stamp left for a write.
    #[error(transparent)]
    Clock(ClockExhausted),
    /// The store refused it.
    #[error(transparent)]
    Store(#[from] StoreError),
}

impl KeyspaceError {
    /// The error of a counter under a key.
    pub(super) fn of_counter(key: &[u8], error: CounterError) -> Self {
        match error {
            CounterError::Overflow { row, by } => Self::Overflow {
                key: key.to_vec(),
                row,
                by,
            },
            CounterError::Store(error) => Self::Store(error),
        }
    }
}

impl From<WriteError> for KeyspaceError {
    fn from(error: WriteError) -> Self {
        match error {
            WriteError::Clock(error) => Self::Clock(error),
            WriteError::Store(error) => Self::Store(error),
        }
    }
}
