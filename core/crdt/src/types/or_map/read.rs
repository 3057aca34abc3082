//! Reading a map.

use alloc::vec::Vec;
use core::marker::PhantomData;

use super::kind::{Kind, field_of};
use crate::types::element::{AsElement, Element};
use crate::types::or_set::SetRef;
use crate::types::{counter, ew_flag, lww_register, mv_register};
use crate::{Path, Store};

/// A read-only view of a map inside a store.
///
/// A key can hold one value of each CRDT type ([`Kind`]), and each such value is a *field*. A field that was never
/// written reads as its type's initial value: no value, zero, disabled or empty.
#[derive(Clone, Debug)]
pub struct MapRef<'a, K> {
    store: &'a Store,
    path: Path,
    key: PhantomData<K>,
}

impl<'a, K: Element> MapRef<'a, K> {
    /// Creates a view of the map whose keys are the children of `path`.
    #[doc(hidden)]
    pub fn new(store: &'a Store, path: Path) -> Self {
        Self {
            store,
            path,
            key: PhantomData,
        }
    }

    /// Returns whether the map contains a key, which means that at least one write under the key is still live (neither
    /// removed nor superseded).
    pub fn contains_key(&self, key: &(impl AsElement<K> + ?Sized)) -> bool {
        self.store
            .is_live_under(&self.path.child(&key.element_bytes()))
    }

    /// Iterates over the keys in byte order, skipping any that do not decode as `K`. Scans all live events in the map.
    pub fn keys(&self) -> impl Iterator<Item = K> + '_ {
        let mut previous = None;
        self.encoded_fields().filter_map(move |(key, _)| {
            if previous.as_ref() == Some(&key) {
                return None;
            }
            let typed = K::from_bytes(&key);
            previous = Some(key);
            typed
        })
    }

    /// Iterates over the key and type of each field, ordered by key and then by type. Scans all live events in the map.
    pub fn fields(&self) -> impl Iterator<Item = (K, Kind)> + '_ {
        self.encoded_fields()
            .filter_map(|(key, kind)| Some((K::from_bytes(&key)?, kind)))
    }

    /// Returns the number of keys. Scans all live events in the map.
    pub fn len(&self) -> usize {
        self.keys().count()
    }

    /// Returns whether the map has no keys.
    pub fn is_empty(&self) -> bool {
        self.keys().next().is_none()
    }

    /// Returns the value of the counter under a key.
    pub fn counter(&self, key: &(impl AsElement<K> + ?Sized)) -> i128 {
        counter::value(self.store, &Kind::Counter.field(&self.path, key))
    }

    /// Returns whether the flag under a key is enabled.
    pub fn flag(&self, key: &(impl AsElement<K> + ?Sized)) -> bool {
        ew_flag::is_enabled(self.store, &Kind::Flag.field(&self.path, key))
    }

    /// Returns the value of the last-writer-wins register under a key, or `None` if it is empty or does not decode as
    /// `V`.
    pub fn register<V: Element>(&self, key: &(impl AsElement<K> + ?Sized)) -> Option<V> {
        lww_register::value(self.store, &Kind::Register.field(&self.path, key))
    }

    /// Returns the values of the multi-value register under a key, in byte order. Skips any that do not decode as `V`.
    pub fn multi_register<V: Element>(&self, key: &(impl AsElement<K> + ?Sized)) -> Vec<V> {
        mv_register::values(self.store, &Kind::MultiRegister.field(&self.path, key))
    }

    /// Returns a read-only view of the set under a key.
    pub fn set<E: Element>(&self, key: &(impl AsElement<K> + ?Sized)) -> SetRef<'a, E> {
        SetRef::new(self.store, Kind::Set.field(&self.path, key))
    }

    /// Returns a read-only view of the nested map under a key.
    pub fn map<L: Element>(&self, key: &(impl AsElement<K> + ?Sized)) -> MapRef<'a, L> {
        MapRef::new(self.store, Kind::Map.field(&self.path, key))
    }

    /// Iterates over the encoded key and the kind of each existing field, without duplicates.
    fn encoded_fields(&self) -> impl Iterator<Item = (Vec<u8>, Kind)> + '_ {
        let mut previous = None;
        self.store.live_under(&self.path).filter_map(move |live| {
            let field = field_of(live.path, &self.path);
            if field.is_none() || field == previous {
                return None;
            }
            previous.clone_from(&field);
            field
        })
    }
}
