//! The enable-wins flag.
//!
//! If one replica enables a flag while another disables it, last-writer-wins makes the result depend on their clocks.
//! In this flag, disabling removes only the enable events that the replica has seen, so a concurrent enable event keeps
//! the flag enabled.

use super::layout::{Layout, is_root};
use super::standalone::{impl_standalone, smaller_answers};
use crate::Micros;
use crate::{Event, Path, PathRef, Payload, ReplicaId, Replicated, Store, StoreError, Write};

/// An enable-wins flag: enabling wins over a concurrent disabling.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_crdt as crdt; }
/// use quorate::crdt::{EwFlag, ReplicaId, Replicated};
/// use quorate::{Micros, NodeId};
///
/// let mut left = EwFlag::new(ReplicaId::first(NodeId(1)));
/// let mut right = EwFlag::new(ReplicaId::first(NodeId(2)));
/// left.enable(Micros(1))?;
/// right.merge(&left)?;
///
/// right.disable(Micros(2))?;
/// left.enable(Micros(2))?;
/// right.merge(&left)?;
/// assert!(right.is_enabled());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct EwFlag {
    store: Store,
}

impl EwFlag {
    /// Creates a disabled flag that writes under the ID `replica`.
    pub fn new(replica: ReplicaId) -> Self {
        Self::with_default_limit(Store::new(replica))
    }

    /// Enables the flag. Every call creates an event, even if the flag was already enabled, and that event wins over a
    /// concurrent disabling.
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or has run out of event counters.
    pub fn enable(&mut self, now: Micros) -> Result<Event, StoreError> {
        enable(&mut self.store, now, &Path::root())
    }

    /// Disables the flag. Returns `None` if it was already disabled.
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or has run out of event counters.
    pub fn disable(&mut self, now: Micros) -> Result<Option<Event>, StoreError> {
        disable(&mut self.store, now, &Path::root())
    }

    /// Returns whether the flag is enabled.
    pub fn is_enabled(&self) -> bool {
        is_enabled(&self.store, &Path::root())
    }

    fn from_store(store: Store) -> Self {
        Self { store }
    }
}

impl_standalone!(EwFlag, SingleValue);

impl Replicated for EwFlag {
    crate::store_accessors!();
    smaller_answers!();
}

impl Layout for EwFlag {
    const EVENT: &'static str = "a flag event";

    fn fits(path: PathRef<'_>, payload: &[u8]) -> bool {
        is_root(path) && payload.is_empty()
    }

    /// Returns whether an event at `path` may remove other events. A flag has events only at the root.
    fn may_remove(path: PathRef<'_>) -> bool {
        is_root(path)
    }
}

/// Returns whether the flag at `path` is enabled.
#[doc(hidden)]
pub fn is_enabled(store: &Store, path: &Path) -> bool {
    store.live_at(path).next().is_some()
}

/// Enables the flag at `path`.
#[doc(hidden)]
pub fn enable(store: &mut Store, now: Micros, path: &Path) -> Result<Event, StoreError> {
    let event = store.record(now, path, Write::Put(Payload::default()))?;
    Ok(event.expect("an enabling always changes something"))
}

/// Disables the flag at `path`. Returns `None` if it was already disabled.
#[doc(hidden)]
pub fn disable(store: &mut Store, now: Micros, path: &Path) -> Result<Option<Event>, StoreError> {
    store.record(now, path, Write::Remove)
}
