//! Which key holds which type.
//!
//! The classic way is to let the first write decide, and then two replicas that write a new key in
//! two ways have two types under one name. Here the type is looked up in a table that is a part of a
//! replica's configuration, and its kind is a part of where the value lies. So even replicas that were
//! configured differently by mistake converge: each keeps what the other wrote, and shows what its own
//! table names.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::kind::KeyKind;
use super::paths::is_reserved;

/// A mapping from keys and key prefixes to CRDT types.
///
/// An exact key takes precedence, then the longest matching prefix. Any other key is a [`KeyKind::Register`]. The
/// registry is not replicated, so give every replica the same registry.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub mod crdt { pub use {quorate_crdt::*, quorate_replica::*}; } }
/// use quorate::crdt::keyspace::{KeyKind, Registry};
///
/// let registry = Registry::new()
///     .prefix("user/", KeyKind::Map)?
///     .prefix("user/visits/", KeyKind::Counter)?
///     .key("user/visits/today", KeyKind::ResettableCounter)?;
/// assert_eq!(registry.kind_of("user/ada"), KeyKind::Map);
/// assert_eq!(registry.kind_of("user/visits/ada"), KeyKind::Counter);
/// assert_eq!(registry.kind_of("user/visits/today"), KeyKind::ResettableCounter);
/// assert_eq!(registry.kind_of("motd"), KeyKind::Register);
/// # Ok::<(), quorate::crdt::keyspace::RegistryError>(())
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Registry {
    keys: BTreeMap<Vec<u8>, KeyKind>,
    prefixes: BTreeMap<Vec<u8>, KeyKind>,
}

/// An error from registering the type of a key or prefix.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RegistryError {
    /// The key or prefix is already registered with a different type.
    #[error(
        "`{}` is registered as a {registered} and cannot be a {requested}",
        .name.escape_ascii()
    )]
    Conflict {
        /// The key or prefix that could not be registered.
        name: Vec<u8>,
        /// The type that is already registered.
        registered: KeyKind,
        /// The type that could not be registered.
        requested: KeyKind,
    },
    /// The key or prefix starts with a zero byte. Such keys are reserved for internal use.
    #[error(
        "`{}` starts with a zero byte: such keys are reserved",
        .name.escape_ascii()
    )]
    Reserved {
        /// The key or prefix that could not be registered.
        name: Vec<u8>,
    },
}

impl Registry {
    /// Creates an empty registry, in which every key holds a last-writer-wins register.
    pub fn new() -> Self {
        Self::default()
    }

    /// Registers the CRDT type of one exact key. Registering the same type again has no effect.
    ///
    /// # Errors
    ///
    /// Fails if the key starts with a zero byte, or is already registered with a different type.
    pub fn key(mut self, key: impl AsRef<[u8]>, kind: KeyKind) -> Result<Self, RegistryError> {
        insert(&mut self.keys, key.as_ref(), kind)?;
        Ok(self)
    }

    /// Registers the CRDT type of all keys that start with `prefix`. Registering the same type again has no effect.
    ///
    /// # Errors
    ///
    /// Fails if the prefix starts with a zero byte, or is already registered with a different type.
    pub fn prefix(
        mut self,
        prefix: impl AsRef<[u8]>,
        kind: KeyKind,
    ) -> Result<Self, RegistryError> {
        insert(&mut self.prefixes, prefix.as_ref(), kind)?;
        Ok(self)
    }

    /// Returns the CRDT type of `key`. O(log n) for each registered prefix that the lookup has to skip.
    pub fn kind_of(&self, key: impl AsRef<[u8]>) -> KeyKind {
        let key = key.as_ref();
        let exact = self.keys.get(key).copied();
        exact
            .or_else(|| self.longest_prefix_of(key))
            .unwrap_or_default()
    }

    fn longest_prefix_of(&self, key: &[u8]) -> Option<KeyKind> {
        let mut bound = key;
        loop {
            let (prefix, &kind) = self.prefixes.range(..=bound.to_vec()).next_back()?;
            if key.starts_with(prefix) {
                return Some(kind);
            }
            // Whatever is longer than what the two share lies between them, and there is nothing.
            let shared = key.iter().zip(prefix).take_while(|(a, b)| a == b).count();
            bound = &key[..shared];
        }
    }
}

fn insert(
    table: &mut BTreeMap<Vec<u8>, KeyKind>,
    name: &[u8],
    requested: KeyKind,
) -> Result<(), RegistryError> {
    let name = name.to_vec();
    if is_reserved(&name) {
        return Err(RegistryError::Reserved { name });
    }
    match table.get(&name) {
        Some(&registered) if registered != requested => Err(RegistryError::Conflict {
            name,
            registered,
            requested,
        }),
        _ => {
            table.insert(name, requested);
            Ok(())
        }
    }
}
