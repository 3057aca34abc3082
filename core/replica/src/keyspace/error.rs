//! Why an operation was refused.

use alloc::vec::Vec;

use quorate_crdt::{ClockExhausted, CounterError, StoreError, WriteError};

use super::kind::KeyKind;
use super::operation::OperationName;
use super::paths::DEPTH_MAX;
use super::tags::TagName;

/// An error from applying an operation to a keyspace. The store and the clock are unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum KeyspaceError {
    /// The type of the key or map field does not support the operation.
    #[error(
        "`{key}`: a {kind} does not support `{operation}`",
        key = .key.escape_ascii()
    )]
    WrongKind {
        /// The key that the rejected operation targets.
        key: Vec<u8>,
        /// The type of the key or, within a map, of the field.
        kind: KeyKind,
        /// The name of the unsupported operation.
        operation: OperationName,
    },
    /// The operation would clear or delete a [`KeyKind::Counter`], which cannot be removed.
    #[error(
        "`{}` holds a counter, which cannot be cleared or deleted; use a resettable counter",
        .key.escape_ascii()
    )]
    NotRemovable {
        /// The key that the rejected operation targets.
        key: Vec<u8>,
    },
    /// The key starts with a zero byte. Such keys are reserved for internal use.
    #[error(
        "`{}` starts with a zero byte: such keys are reserved",
        .key.escape_ascii()
    )]
    Reserved {
        /// The key that the rejected operation targets.
        key: Vec<u8>,
    },
    /// This replica's total of increments or decrements for a counter would overflow 64 bits.
    #[error(
        "`{key}`: {row} + {by} overflows 64 bits",
        key = .key.escape_ascii()
    )]
    Overflow {
        /// The key that the rejected operation targets.
        key: Vec<u8>,
        /// This replica's current total of increments or decrements.
        row: u64,
        /// The amount that could not be added.
        by: u64,
    },
    /// The tag has reached its maximum version number. Remove the tag to reset its version.
    #[error(
        "`{key}`: the tag {name} has reached its maximum version; remove it and set it again",
        key = .key.escape_ascii()
    )]
    VersionExhausted {
        /// The key that the rejected operation targets.
        key: Vec<u8>,
        /// The name of the tag that could not be written.
        name: TagName,
    },
    /// The operation targets a field in maps that are nested more than 32 levels deep.
    #[error(
        "`{key}`: maps are nested more than {DEPTH_MAX} levels deep",
        key = .key.escape_ascii()
    )]
    TooDeep {
        /// The key that the rejected operation targets.
        key: Vec<u8>,
    },
    /// The hybrid clock has reached its maximum timestamp.
    #[error(transparent)]
    Clock(ClockExhausted),
    /// The store could not create the event.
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
