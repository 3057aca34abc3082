//! Looking at a keyspace.

use alloc::vec::Vec;

use quorate_crdt::internal::types::{counter, ew_flag, lww_register, mv_register, pn_counter};
use quorate_crdt::{Element, MapRef, SetRef, Store};

use super::kind::KeyKind;
use super::objects::{facts_of, keys_under, tag_of, tags_of};
use super::paths::{is_reserved, object_path, value_path};
use super::query::Query;
use super::registry::Registry;
use super::scan::matches;
use super::tags::{Fact, Schema, Tag, TagName};
use super::value::{Value, value_of};

/// A read-only view of a store as a key-value database, in which each key has a CRDT value and metadata tags.
///
/// [`get`](Self::get) reads the type that the registry assigns to a key. The typed methods ignore the registry, so they
/// can also read values that a replica with a different registry wrote. A key that was never written has its type's
/// initial value.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub mod crdt { pub use {quorate_crdt::*, quorate_replica::*}; } }
/// use quorate::crdt::keyspace::{KeyKind, Keyspace, Operation, Registry, Value, apply};
/// use quorate::crdt::{HybridClock, ReplicaId, Store};
/// use quorate::{Micros, NodeId};
///
/// let registry = Registry::new().prefix("cart/", KeyKind::Set)?;
/// let mut store = Store::new(ReplicaId::first(NodeId(1)));
/// let mut clock = HybridClock::new();
/// let add = Operation::Add { element: b"milk".to_vec() };
/// apply(&registry, &mut store, &mut clock, Micros(1), b"cart/ada", &add)?;
///
/// let keyspace = Keyspace::new(&store, &registry);
/// assert!(keyspace.set::<String>("cart/ada").contains("milk"));
/// assert_eq!(keyspace.get("cart/ada"), Value::Set(vec![b"milk".to_vec()]));
/// assert!(keyspace.keys().eq([b"cart/ada"]));
///
/// // An operation of the wrong type is rejected, and changes nothing.
/// let count = Operation::Increment { by: 1 };
/// let refused = apply(&registry, &mut store, &mut clock, Micros(2), b"cart/ada", &count);
/// assert_eq!(refused.unwrap_err().to_string(), "`cart/ada`: a set does not support `increment`");
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Copy, Debug)]
pub struct Keyspace<'a> {
    store: &'a Store,
    registry: &'a Registry,
}

impl<'a> Keyspace<'a> {
    /// Creates a read-only view of `store` as a key-value database of CRDTs, which takes each key's CRDT type from
    /// `registry`.
    pub fn new(store: &'a Store, registry: &'a Registry) -> Self {
        Self { store, registry }
    }

    /// Returns the CRDT type that the registry assigns to `key`.
    pub fn kind_of(self, key: impl AsRef<[u8]>) -> KeyKind {
        self.registry.kind_of(key)
    }

    /// Returns whether `key` has a value or a tag. O(log n).
    pub fn contains(self, key: impl AsRef<[u8]>) -> bool {
        let key = key.as_ref();
        !is_reserved(key) && self.store.is_live_under(&object_path(key))
    }

    /// Returns all keys that have a value or a tag, in order. O(log n) per key, regardless of the object's size.
    pub fn keys(self) -> impl Iterator<Item = Vec<u8>> + 'a {
        self.keys_under([])
    }

    /// Returns the keys that start with `prefix`, in order. O(log n) per key.
    pub fn keys_under(self, prefix: impl AsRef<[u8]>) -> impl Iterator<Item = Vec<u8>> + 'a {
        keys_under(self.store, prefix.as_ref())
    }

    /// Returns a copy of the whole value under `key`, as the type that the registry assigns to it.
    pub fn get(self, key: impl AsRef<[u8]>) -> Value {
        let key = key.as_ref();
        value_of(self.store, key, self.registry.kind_of(key))
    }

    /// Returns a read-only view of the set under `key`.
    pub fn set<E: Element>(self, key: impl AsRef<[u8]>) -> SetRef<'a, E> {
        SetRef::new(self.store, value_path(key.as_ref(), KeyKind::Set))
    }

    /// Returns the value of the counter under `key`. O(replicas that changed it).
    pub fn counter(self, key: impl AsRef<[u8]>) -> i128 {
        pn_counter::value(self.store, &value_path(key.as_ref(), KeyKind::Counter))
    }

    /// Returns the value of the resettable counter under `key`. O(increments since it was cleared).
    pub fn resettable_counter(self, key: impl AsRef<[u8]>) -> i128 {
        let path = value_path(key.as_ref(), KeyKind::ResettableCounter);
        counter::value(self.store, &path)
    }

    /// Returns the value of the last-writer-wins register under `key`, or `None` if it is unset or not a valid `V`.
    pub fn register<V: Element>(self, key: impl AsRef<[u8]>) -> Option<V> {
        lww_register::value(self.store, &value_path(key.as_ref(), KeyKind::Register))
    }

    /// Returns the concurrent values of the multi-value register under `key`, sorted by their bytes.
    ///
    /// Values that are not a valid `V` are skipped.
    pub fn multi_register<V: Element>(self, key: impl AsRef<[u8]>) -> Vec<V> {
        let path = value_path(key.as_ref(), KeyKind::MultiRegister);
        mv_register::values(self.store, &path)
    }

    /// Returns whether the flag under `key` is enabled.
    pub fn flag(self, key: impl AsRef<[u8]>) -> bool {
        ew_flag::is_enabled(self.store, &value_path(key.as_ref(), KeyKind::Flag))
    }

    /// Returns a read-only view of the map under `key`.
    pub fn map<K: Element>(self, key: impl AsRef<[u8]>) -> MapRef<'a, K> {
        MapRef::new(self.store, value_path(key.as_ref(), KeyKind::Map))
    }

    /// Returns the metadata tag `name` of `key`, with concurrent writes resolved by the tag's merge mode, or `None` if
    /// there is no such tag.
    ///
    /// ```
    /// # mod quorate { pub use quorate_base::*; pub mod crdt { pub use {quorate_crdt::*, quorate_replica::*}; } }
    /// use quorate::crdt::keyspace::{
    ///     Keyspace, MergeMode, Operation, Registry, TagName, TagScope, TagValue, apply,
    ///     set_merge_mode,
    /// };
    /// use quorate::crdt::{HybridClock, ReplicaId, Store};
    /// use quorate::{Micros, NodeId};
    ///
    /// let registry = Registry::new();
    /// let colour = TagName::new("photo:colours")?;
    /// let say = |store: &mut Store, now, colours: [&str; 2]| {
    ///     let (name, value) = (colour.clone(), TagValue::list(colours));
    ///     let tag = Operation::Tag { name, value, source: "camera".into() };
    ///     apply(&registry, store, &mut HybridClock::new(), now, b"image", &tag)
    /// };
    /// let mut left = Store::new(ReplicaId::first(NodeId(1)));
    /// let mut right = Store::new(ReplicaId::first(NodeId(2)));
    /// say(&mut left, Micros(5), ["red", "green"])?;
    /// say(&mut right, Micros(7), ["green", "blue"])?;
    /// left.apply_full(&right.full_state())?;
    ///
    /// // Both writes are kept. By default the latest wins; `Union` combines the lists.
    /// let shown = |store: &Store| Keyspace::new(store, &registry).tag("image", &colour).unwrap();
    /// assert_eq!(shown(&left).value(), Some(&TagValue::list(["green", "blue"])));
    /// let scope = TagScope::Name(colour.clone());
    /// set_merge_mode(&mut left, &mut HybridClock::new(), Micros(9), &scope, MergeMode::Union)?;
    /// assert_eq!(shown(&left).value(), Some(&TagValue::list(["blue", "green", "red"])));
    ///
    /// // The merge mode is replicated with the tags.
    /// right.apply_full(&left.full_state())?;
    /// assert_eq!(shown(&right), shown(&left));
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub fn tag(self, key: impl AsRef<[u8]>, name: &TagName) -> Option<Tag> {
        tag_of(self.store, key.as_ref(), name)
    }

    /// Returns the current writes to one metadata tag of `key`, before conflicts between them are resolved, sorted by
    /// dot. There are several if they were concurrent.
    pub fn facts(self, key: impl AsRef<[u8]>, name: &TagName) -> Vec<Fact> {
        facts_of(self.store, key.as_ref(), name)
    }

    /// Returns all tags of the object under `key`, sorted by name.
    pub fn tags(self, key: impl AsRef<[u8]>) -> impl Iterator<Item = (TagName, Tag)> + 'a {
        tags_of(self.store, key.as_ref())
    }

    /// Returns a view of the settings (merge modes) that say how concurrent writes to each metadata tag are resolved.
    pub fn schema(self) -> Schema<'a> {
        Schema::new(self.store)
    }

    /// Returns the keys of the objects that match a query, in order.
    ///
    /// This scans every object. If you run many queries, keep a `TagIndex`.
    pub fn find<'q>(self, query: &'q Query) -> impl Iterator<Item = Vec<u8>> + use<'a, 'q> {
        let store = self.store;
        self.keys().filter(move |key| matches(store, key, query))
    }
}
