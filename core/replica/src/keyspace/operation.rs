//! The operations on an object.
//!
//! An operation is plain data that owns its parts, so that it can be sent or logged before it is applied. Applying it
//! first checks that it fits the key's kind.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use quorate_crdt::Kind;

use super::tags::{TagName, TagValue};

/// An edit to the CRDT under one key of a replicated key-value store (keyspace), such as adding a set element.
///
/// Elements, keys and values are bytes. To convert typed values, see [`Element`](quorate_crdt::Element).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Operation {
    /// Adds an element to a set.
    Add {
        /// The element to add.
        element: Vec<u8>,
    },
    /// Removes an element from a set, or a key with all its fields from a map.
    Remove {
        /// The set element or map key to remove.
        element: Vec<u8>,
    },
    /// Removes all elements, increments, writes or fields that this replica has seen. The object's tags stay.
    Clear,
    /// Adds an amount to a counter.
    Increment {
        /// The amount to add. A negative amount decrements the counter.
        by: i64,
    },
    /// Writes a value to a register, replacing all writes that this replica has seen.
    Write {
        /// The value to write.
        value: Vec<u8>,
    },
    /// Sets a flag to true.
    Enable,
    /// Sets a flag to false.
    Disable,
    /// Changes a field of a map.
    Field {
        /// The field's key.
        key: Vec<u8>,
        /// The field's CRDT type, which identifies the field together with its key.
        kind: Kind,
        /// The operation to apply to the field. For a [`Kind::Map`], it can be another `Field`.
        operation: Box<Operation>,
    },
    /// Sets a tag on the object, replacing all values of that tag that this replica has seen.
    Tag {
        /// The name of the tag to set.
        name: TagName,
        /// The tag's new value.
        value: TagValue,
        /// A human-readable label for the tag's origin, such as a user, a scan or a rule.
        source: String,
    },
    /// Removes a tag from the object.
    Untag {
        /// The name of the tag to remove.
        name: TagName,
    },
    /// Deletes the object's value and tags, as far as this replica has seen them. On a map field, deletes its value.
    Delete,
}

impl Operation {
    /// Wraps an operation so that it applies to a field inside nested maps.
    ///
    /// `keys` runs from the outermost map inwards. The last key is the field's own, and `kind` is the field's type.
    ///
    /// ```
    /// # mod quorate { pub use quorate_base::*; pub mod crdt { pub use {quorate_crdt::*, quorate_replica::*}; } }
    /// use quorate::crdt::Kind;
    /// use quorate::crdt::keyspace::Operation;
    ///
    /// let write = Operation::Write { value: b"London".to_vec() };
    /// let nested = Operation::within([&b"home"[..], b"city"], Kind::Register, write);
    /// let Operation::Field { key, kind, .. } = nested else { unreachable!() };
    /// assert_eq!((key.as_slice(), kind), (&b"home"[..], Kind::Map));
    /// ```
    #[must_use]
    pub fn within<K: AsRef<[u8]>>(
        keys: impl IntoIterator<Item = K, IntoIter: DoubleEndedIterator>,
        kind: Kind,
        operation: Self,
    ) -> Self {
        let mut kinds = core::iter::once(kind).chain(core::iter::repeat(Kind::Map));
        keys.into_iter().rev().fold(operation, |operation, key| {
            let kind = kinds.next().expect("it goes on for ever");
            Self::Field {
                key: key.as_ref().to_vec(),
                kind,
                operation: Box::new(operation),
            }
        })
    }
}

/// The operations by name: the same variants without what they carry, and the word for messages.
macro_rules! names {
    ($($operation:ident $word:literal,)*) => {
        /// The variant of an [`Operation`], without its arguments.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum OperationName {
            $(
                #[doc = concat!("[`Operation::", stringify!($operation), "`].")]
                $operation,
            )*
        }

        impl Operation {
            /// Returns the operation's name, for use in error messages.
            pub fn name(&self) -> OperationName {
                match self {
                    $(Self::$operation { .. } => OperationName::$operation,)*
                }
            }
        }

        impl fmt::Display for OperationName {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(match self {
                    $(Self::$operation => $word,)*
                })
            }
        }
    };
}

names! {
    Add "add",
    Remove "remove",
    Clear "clear",
    Increment "increment",
    Write "write",
    Enable "enable",
    Disable "disable",
    Field "field",
    Tag "tag",
    Untag "untag",
    Delete "delete",
}
