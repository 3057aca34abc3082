//! Writing to a map.

use core::marker::PhantomData;

use super::kind::Kind;
use super::read::MapRef;
use crate::Micros;
use crate::types::element::{AsElement, Element};
use crate::types::hybrid_clock::HybridClock;
use crate::types::lww_register::{self, WriteError};
use crate::types::or_set::SetMut;
use crate::types::{counter, ew_flag, mv_register};
use crate::{Event, Path, Store, StoreError, Write};

/// A handle for editing a map inside a store, with one timestamp for all edits.
///
/// A key can hold one value of each CRDT type ([`Kind`]), and each such value is a *field*. Writing to a field creates
/// the field and its enclosing maps. Every method makes at most one event.
#[derive(Debug)]
pub struct MapMut<'a, K> {
    store: &'a mut Store,
    /// The clock that all registers in the store share.
    clock: &'a mut HybridClock,
    now: Micros,
    path: Path,
    key: PhantomData<K>,
}

impl<'a, K: Element> MapMut<'a, K> {
    /// Creates a handle for the map whose keys are the children of `path`. Its edits have the time `now`.
    #[doc(hidden)]
    pub fn new(store: &'a mut Store, clock: &'a mut HybridClock, now: Micros, path: Path) -> Self {
        Self {
            store,
            clock,
            now,
            path,
            key: PhantomData,
        }
    }

    /// Removes a key with all its fields. Concurrent writes survive. Returns `None`, and makes no event, if the key did
    /// not exist.
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or has run out of event counters.
    pub fn remove(
        &mut self,
        key: &(impl AsElement<K> + ?Sized),
    ) -> Result<Option<Event>, StoreError> {
        let path = self.path.child(&key.element_bytes());
        self.store.record(self.now, &path, Write::Remove)
    }

    /// Removes one field of a key, and keeps the key's other fields. Removing a counter resets it to zero. Returns
    /// `None` if the field did not exist.
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or has run out of event counters.
    pub fn remove_field(
        &mut self,
        key: &(impl AsElement<K> + ?Sized),
        kind: Kind,
    ) -> Result<Option<Event>, StoreError> {
        let path = kind.field(&self.path, key);
        self.store.record(self.now, &path, Write::Remove)
    }

    /// Removes all keys that this replica has seen. Returns `None` if the map was empty.
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or has run out of event counters.
    pub fn clear(&mut self) -> Result<Option<Event>, StoreError> {
        self.store.record(self.now, &self.path, Write::Remove)
    }

    /// Adds an amount, which may be negative, to the counter under a key. Returns `None` if `by` is zero.
    ///
    /// Every call stores an event that stays until the counter is removed, so sum frequent increments before you write
    /// them.
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or has run out of event counters.
    pub fn increment(
        &mut self,
        key: &(impl AsElement<K> + ?Sized),
        by: i64,
    ) -> Result<Option<Event>, StoreError> {
        let path = Kind::Counter.field(&self.path, key);
        counter::increment(self.store, self.now, &path, by)
    }

    /// Enables the flag under a key.
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or has run out of event counters.
    pub fn enable(&mut self, key: &(impl AsElement<K> + ?Sized)) -> Result<Event, StoreError> {
        ew_flag::enable(self.store, self.now, &Kind::Flag.field(&self.path, key))
    }

    /// Disables the flag under a key. Returns `None`, and makes no event, if it was already disabled.
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or has run out of event counters.
    pub fn disable(
        &mut self,
        key: &(impl AsElement<K> + ?Sized),
    ) -> Result<Option<Event>, StoreError> {
        ew_flag::disable(self.store, self.now, &Kind::Flag.field(&self.path, key))
    }

    /// Sets the last-writer-wins register under a key, replacing all writes that this replica has seen.
    ///
    /// # Errors
    ///
    /// Fails if the clock has reached its maximum timestamp, or if the replica ID is in use elsewhere or has run out of
    /// event counters.
    pub fn write<V: Element>(
        &mut self,
        key: &(impl AsElement<K> + ?Sized),
        value: &(impl AsElement<V> + ?Sized),
    ) -> Result<Event, WriteError> {
        let path = Kind::Register.field(&self.path, key);
        let Self {
            store, clock, now, ..
        } = self;
        lww_register::write(store, clock, *now, &path, &value.element_bytes())
    }

    /// Sets the multi-value register under a key, replacing all values that this replica has seen.
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or has run out of event counters.
    pub fn write_multi<V: Element>(
        &mut self,
        key: &(impl AsElement<K> + ?Sized),
        value: &(impl AsElement<V> + ?Sized),
    ) -> Result<Event, StoreError> {
        let path = Kind::MultiRegister.field(&self.path, key);
        mv_register::write(self.store, self.now, &path, &value.element_bytes())
    }

    /// Returns a handle for editing the set under a key.
    pub fn set<E: Element>(&mut self, key: &(impl AsElement<K> + ?Sized)) -> SetMut<'_, E> {
        let path = Kind::Set.field(&self.path, key);
        SetMut::new(self.store, self.now, path)
    }

    /// Returns a handle for editing the nested map under a key.
    pub fn map<L: Element>(&mut self, key: &(impl AsElement<K> + ?Sized)) -> MapMut<'_, L> {
        let path = Kind::Map.field(&self.path, key);
        MapMut::new(self.store, self.clock, self.now, path)
    }

    /// Returns a read-only view of the map's current contents.
    pub fn view(&self) -> MapRef<'_, K> {
        MapRef::new(self.store, self.path.clone())
    }
}
