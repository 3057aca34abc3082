//! The map of replicated values.
//!
//! If each key had its own version vector, removing a key would discard that vector. Recreating the key would restart
//! its event counters, and two events would get the same ID (dot). Keeping the vectors of removed keys would make the
//! map grow forever. Instead, the map and all its nested maps share one store, with one version vector, one list of
//! tombstones and one pruning horizon. A key exists only while it has live events, which are those that no other event
//! has removed or superseded.
//!
//! - [`kind`] defines the field types and their paths.
//! - [`read`] and [`write`] define the handles for reading and editing.

mod kind;
mod read;
mod write;

use core::marker::PhantomData;

use super::element::{AsElement, Element};
use super::hybrid_clock::{HybridClock, Stamp};
use super::layout::Layout;
use super::lww_register::observe_events;
use super::standalone::{impl_standalone, smaller_answers};
use crate::Micros;
use crate::store::CounterRules;
use crate::{
    ApplyError, FullState, LiveEvent, Path, PathRef, ReconcileError, ReplicaId, Replicated, Store,
};

pub use kind::Kind;
pub use read::MapRef;
pub use write::MapMut;

/// An observed-remove map whose values are counters, flags, registers, sets and other maps.
///
/// A *field* is a key together with a [`Kind`], and a key can have one field of each kind. Removing a key removes
/// everything under it that this replica has seen, at any depth. Concurrent writes survive. For example, a removed
/// counter keeps only the concurrent increments.
///
/// This is a low-level type. For application data, prefer a `Doc`, which also has lists.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_crdt as crdt; }
/// use quorate::crdt::{OrMap, ReplicaId, Replicated};
/// use quorate::{Micros, NodeId};
///
/// let mut left = OrMap::<String>::new(ReplicaId::first(NodeId(1)));
/// let mut right = OrMap::<String>::new(ReplicaId::first(NodeId(2)));
///
/// let mut ada = left.edit(Micros(1));
/// let mut ada = ada.map::<String>("ada");
/// ada.write("city", "London")?;
/// ada.increment("visits", 5)?;
/// ada.set::<String>("tags").add("admin")?;
/// right.merge(&left)?;
///
/// // One replica removes the key while the other counts a visit. Only that visit survives.
/// left.edit(Micros(2)).remove("ada")?;
/// right.edit(Micros(2)).map::<String>("ada").increment("visits", 1)?;
/// left.merge(&right)?;
/// right.merge(&left)?;
///
/// let ada = right.view().map::<String>("ada");
/// assert_eq!(ada.counter("visits"), 1);
/// assert_eq!(ada.register::<String>("city"), None);
/// assert!(ada.set::<String>("tags").is_empty());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct OrMap<K> {
    store: Store,
    /// The clock for register writes, which has observed every merged timestamp. The clock is not part of the
    /// replicated state, and is rebuilt on load.
    clock: HybridClock,
    key: PhantomData<K>,
}

impl<K: Element> OrMap<K> {
    /// Creates an empty map that writes under the ID `replica`.
    pub fn new(replica: ReplicaId) -> Self {
        Self::with_default_limit(Store::new(replica))
    }

    /// Returns a view for reading the map.
    pub fn view(&self) -> MapRef<'_, K> {
        MapRef::new(&self.store, Path::root())
    }

    /// Returns a handle for editing the map at the time `now`.
    pub fn edit(&mut self, now: Micros) -> MapMut<'_, K> {
        MapMut::new(&mut self.store, &mut self.clock, now, Path::root())
    }

    /// Returns whether the map contains a key.
    pub fn contains_key(&self, key: &(impl AsElement<K> + ?Sized)) -> bool {
        self.view().contains_key(key)
    }

    /// Returns whether the map has no keys. O(1), unless the store has events that are not valid for this map.
    pub fn is_empty(&self) -> bool {
        self.view().is_empty()
    }

    /// Returns the latest register timestamp that this map has issued or observed.
    pub fn last_stamp(&self) -> Stamp {
        self.clock.last()
    }

    fn from_store(store: Store) -> Self {
        let mut clock = HybridClock::new();
        for live in store.iter() {
            if is_register(live.path)
                && let Some((stamp, _)) = Stamp::split(live.payload)
            {
                clock.observe(stamp);
            }
        }
        Self {
            store,
            clock,
            key: PhantomData,
        }
    }
}

impl_standalone!(OrMap<K>, Collection);

impl<K: Element> Replicated for OrMap<K> {
    crate::store_accessors!();
    smaller_answers!();

    fn observe(&mut self, live: &[LiveEvent]) {
        observe_events(&mut self.clock, live, is_register);
    }

    /// Recovers from a reused replica ID, by writing the local values that `theirs` lacks again under the new ID
    /// `replica`. Counter increments from other replicas are not written again, because they would then count twice.
    fn reconcile(
        &mut self,
        _now: Micros,
        replica: ReplicaId,
        theirs: &FullState,
    ) -> Result<(), ReconcileError> {
        Self::check_full(theirs).map_err(ApplyError::from)?;
        let counter_rules = CounterRules {
            is_amount: |path| Kind::of_path(path) == Some(Kind::Counter),
            is_skipped: |_| false,
            // A tombstone can remove only events under its own path.
            can_remove: |tombstone, live| live.path.is_under(tombstone.path.as_ref()),
            // An increment that is written again keeps its path.
            under: |path, _| path.to_path(),
            others_delta: self.store.delta_of_other_authors(&theirs.context),
        };
        self.store
            .reconcile(replica, theirs, Some(&counter_rules))?;
        self.observe(&theirs.live);
        Ok(())
    }
}

impl<K: Element> Layout for OrMap<K> {
    const EVENT: &'static str = "part of a map field";

    fn fits(path: PathRef<'_>, payload: &[u8]) -> bool {
        let key = path.segments().next();
        key.is_some_and(|key| K::is_element(&key))
            && Kind::of_path(path).is_some_and(|kind| kind.fits(payload))
    }

    /// Returns whether an event at `path` may remove other events. The path must be that of the whole map, a key, a
    /// field or a set element.
    fn may_remove(path: PathRef<'_>) -> bool {
        let key = path.segments().next();
        key.is_none_or(|key| K::is_element(&key)) && Kind::is_removable_path(path)
    }
}

fn is_register(path: PathRef<'_>) -> bool {
    Kind::of_path(path) == Some(Kind::Register)
}
