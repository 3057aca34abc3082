//! The multi-value register.
//!
//! Last-writer-wins silently discards one of two concurrent writes. In this register, a write supersedes only the
//! writes that its replica has seen. Concurrent writes all remain, so the application can display or merge them.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::marker::PhantomData;

use super::element::{AsElement, Element};
use super::layout::{Layout, is_root};
use super::standalone::{impl_standalone, smaller_answers};
use crate::Micros;
use crate::{Dot, Event, Path, PathRef, ReplicaId, Replicated, Store, StoreError, Write};

/// A multi-value register, which keeps all concurrent writes.
///
/// A write replaces every value that its replica has seen. To resolve a conflict, read the values and write a new
/// one.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_crdt as crdt; }
/// use quorate::crdt::{MvRegister, ReplicaId, Replicated};
/// use quorate::{Micros, NodeId};
///
/// let mut left = MvRegister::<String>::new(ReplicaId::first(NodeId(1)));
/// let mut right = MvRegister::<String>::new(ReplicaId::first(NodeId(2)));
/// left.set(Micros(1), "tea")?;
/// right.set(Micros(1), "coffee")?;
/// left.merge(&right)?;
/// assert_eq!(left.values(), ["coffee", "tea"]);
///
/// left.set(Micros(2), "both")?;
/// right.merge(&left)?;
/// assert_eq!(right.values(), ["both"]);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct MvRegister<V> {
    store: Store,
    value: PhantomData<V>,
}

/// One of the concurrent values of a multi-value register: a write that no other write has superseded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sibling<V> {
    /// The written value.
    pub value: V,
    /// The event ID of the write.
    pub dot: Dot,
    /// The time of the write, by its author's clock.
    pub at: Micros,
}

impl<V: Element> MvRegister<V> {
    /// Creates an empty register that writes under the ID `replica`.
    pub fn new(replica: ReplicaId) -> Self {
        Self::with_default_limit(Store::new(replica))
    }

    /// Replaces all current values with one value.
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or has run out of event counters.
    pub fn set(
        &mut self,
        now: Micros,
        value: &(impl AsElement<V> + ?Sized),
    ) -> Result<Event, StoreError> {
        write(&mut self.store, now, &Path::root(), &value.element_bytes())
    }

    /// Removes all values. Returns `None` if the register was empty.
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or has run out of event counters.
    pub fn clear(&mut self, now: Micros) -> Result<Option<Event>, StoreError> {
        self.store.record(now, &Path::root(), Write::Remove)
    }

    /// Returns the distinct values in the order of their encoded bytes.
    pub fn values(&self) -> Vec<V> {
        values(&self.store, &Path::root())
    }

    /// Returns the concurrent writes with their dots and times, sorted by encoded value and then by dot.
    pub fn siblings(&self) -> Vec<Sibling<V>> {
        siblings(&self.store, &Path::root())
            .into_iter()
            .filter_map(Sibling::typed)
            .collect()
    }

    fn from_store(store: Store) -> Self {
        Self {
            store,
            value: PhantomData,
        }
    }
}

impl_standalone!(MvRegister<V>, SingleValue);

impl<V: Element> Replicated for MvRegister<V> {
    crate::store_accessors!();
    smaller_answers!();
}

impl<V: Element> Layout for MvRegister<V> {
    const EVENT: &'static str = "a value of the register";

    fn fits(path: PathRef<'_>, payload: &[u8]) -> bool {
        is_root(path) && V::is_element(payload)
    }

    /// Returns whether an event at `path` may supersede other events. A register has events only at the root.
    fn may_remove(path: PathRef<'_>) -> bool {
        is_root(path)
    }
}

impl Sibling<&[u8]> {
    /// Decodes the value as a `V`. Returns `None` if the bytes are not a valid `V`.
    fn typed<V: Element>(self) -> Option<Sibling<V>> {
        Some(Sibling {
            value: V::from_bytes(self.value)?,
            dot: self.dot,
            at: self.at,
        })
    }
}

/// Returns the live writes at `path`, sorted by value and then by dot.
pub(crate) fn siblings<'a>(store: &'a Store, path: &'a Path) -> Vec<Sibling<&'a [u8]>> {
    let mut siblings: Vec<Sibling<&[u8]>> = store
        .live_at(path)
        .map(|live| Sibling {
            value: live.payload,
            dot: live.dot,
            at: live.at,
        })
        .collect();
    siblings.sort_unstable_by_key(|sibling| (sibling.value, sibling.dot));
    siblings
}

/// Returns the distinct values of the register at `path`, in byte order.
#[doc(hidden)]
pub fn values<V: Element>(store: &Store, path: &Path) -> Vec<V> {
    let mut siblings = siblings(store, path);
    siblings.dedup_by_key(|sibling| sibling.value);
    siblings
        .into_iter()
        .filter_map(|sibling| V::from_bytes(sibling.value))
        .collect()
}

/// Writes to the register at `path`.
#[doc(hidden)]
pub fn write(
    store: &mut Store,
    now: Micros,
    path: &Path,
    value: &[u8],
) -> Result<Event, StoreError> {
    let event = store.record(now, path, Write::Put(Box::from(value)))?;
    Ok(event.expect("a write always changes something"))
}
