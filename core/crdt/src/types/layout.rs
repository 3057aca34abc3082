//! Validation of events against a CRDT type.
//!
//! An encoded store does not record which CRDT type wrote it. Without validation, a saved set could be loaded as a
//! counter, which would read zero and then write its events into the set's state. A delta sent to the wrong type would
//! add events that no method ever shows.
//!
//! Each type therefore describes its valid events in a [`Layout`], and all input is checked before any of it is merged.
//! `load` checks saved states, and [`Replicated`](crate::Replicated) checks updates. Both live events and
//! tombstones are checked.

use crate::{
    Delta, Dot, EncodingError, ForeignEvent, FullState, Live, LiveEvent, Path, PathRef, ReplicaId,
    Store, Tombstone, VersionVector,
};

/// The error text ([`ForeignEvent::expected`]) for an event whose author does not [own](Layout::owner) its path.
#[doc(hidden)]
pub const OWN_EVENT: &str = "an event of the entry's owner";

/// The rules for which events are valid for a CRDT type, used to check updates and saved states.
pub trait Layout {
    /// A description of a valid event for error messages, such as `an element of the set`.
    const EVENT: &'static str;

    /// Returns whether a live event with this path and payload is valid for the type.
    fn fits(path: PathRef<'_>, payload: &[u8]) -> bool;

    /// Returns whether an event at this path may remove or supersede other events. By default any event may.
    fn may_remove(_path: PathRef<'_>) -> bool {
        true
    }

    /// Returns the only replica that may write at this path, or `None` if any replica may.
    ///
    /// For example, each entry of a counter has an owner, which computes its next total from the entry's current value.
    /// If another replica could write there, the owner would mistake that value for its own total.
    fn owner(_path: PathRef<'_>) -> Option<ReplicaId> {
        None
    }

    /// Checks that all events of a delta are valid for the type. O(size of the delta).
    ///
    /// # Errors
    ///
    /// Fails if an event or a tombstone does not match the type, or is at a path that another replica owns.
    fn check_delta(delta: &Delta) -> Result<(), ForeignEvent> {
        check::<Self>(&delta.live, &delta.tombstones)
    }

    /// Checks that all events of a full state are valid for the type. O(size of the state).
    ///
    /// # Errors
    ///
    /// Fails if an event or a tombstone does not match the type, or is at a path that another replica owns.
    fn check_full(full: &FullState) -> Result<(), ForeignEvent> {
        check::<Self>(&full.live, &full.tombstones)
    }
}

/// The reason why a saved state could not be loaded.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LoadError {
    /// The bytes are not a valid saved state, or the new replica ID already occurs in the state.
    #[error(transparent)]
    Encoding(EncodingError),
    /// The bytes are the saved state of a different CRDT type.
    #[error(transparent)]
    Foreign(ForeignEvent),
}

/// Checks the events and tombstones of `store` that the version vector `seen` does not cover, before a merge. The time
/// is linear in the number of checked entries.
pub(super) fn check_unseen<T: Layout + ?Sized>(
    store: &Store,
    seen: &VersionVector,
) -> Result<(), ForeignEvent> {
    match first_invalid_event::<T>(store.live_beyond(seen))
        .or_else(|| first_invalid_tombstone::<T>(store.tombstones_beyond(seen)))
    {
        Some(event) => Err(event),
        None => Ok(()),
    }
}

/// Decodes a store, checks it against the layout of `T`, and keeps the saved replica ID.
pub(crate) fn read<T: Layout + ?Sized>(bytes: &[u8]) -> Result<Store, LoadError> {
    check_store::<T>(Store::decode(bytes).map_err(LoadError::Encoding)?)
}

/// Decodes a store, checks it against the layout of `T`, and continues under the new ID `replica`.
#[doc(hidden)]
pub fn load<T: Layout + ?Sized>(bytes: &[u8], replica: ReplicaId) -> Result<Store, LoadError> {
    check_store::<T>(Store::load(bytes, replica).map_err(LoadError::Encoding)?)
}

/// Returns the store if all its live events and tombstones are valid for `T`.
pub(crate) fn check_store<T: Layout + ?Sized>(store: Store) -> Result<Store, LoadError> {
    match first_foreign::<T>(&store) {
        Some(event) => Err(LoadError::Foreign(event)),
        None => Ok(store),
    }
}

/// Returns the first event or tombstone of a store that is invalid for `T`.
pub(super) fn first_foreign<T: Layout + ?Sized>(store: &Store) -> Option<ForeignEvent> {
    first_invalid_event::<T>(store.iter_by_dot())
        .or_else(|| first_invalid_tombstone::<T>(store.tombstones()))
}

/// Returns whether the path is the root, where a standalone flag or register keeps its value.
pub(super) fn is_root(path: PathRef<'_>) -> bool {
    path.as_bytes().is_empty()
}

/// Checks that the live events and the tombstones of an update are valid for `T`.
pub(crate) fn check<T: Layout + ?Sized>(
    live: &[LiveEvent],
    tombstones: &[Tombstone],
) -> Result<(), ForeignEvent> {
    let invalid = live.iter().find_map(|event| {
        let expected = layout_violation::<T>(event.dot, event.path.as_ref(), &event.payload)?;
        Some(foreign_event(event.dot, event.path.clone(), expected))
    });
    match invalid.or_else(|| first_invalid_tombstone::<T>(tombstones)) {
        Some(event) => Err(event),
        None => Ok(()),
    }
}

/// Returns the error for the first live event that is invalid for `T`.
fn first_invalid_event<'a, T: Layout + ?Sized>(
    mut live: impl Iterator<Item = Live<'a>>,
) -> Option<ForeignEvent> {
    live.find_map(|live| {
        let expected = layout_violation::<T>(live.dot, live.path, live.payload)?;
        Some(foreign_event(live.dot, live.path.to_path(), expected))
    })
}

/// Returns `None` if a live event is valid for `T`, and otherwise a description of the event that was expected.
pub(crate) fn layout_violation<T: Layout + ?Sized>(
    dot: Dot,
    path: PathRef<'_>,
    payload: &[u8],
) -> Option<&'static str> {
    if !T::fits(path, payload) {
        return Some(T::EVENT);
    }
    is_owned_by_another::<T>(dot, path).then_some(OWN_EVENT)
}

/// Returns whether the path is owned by a replica other than the author of `dot`.
fn is_owned_by_another<T: Layout + ?Sized>(dot: Dot, path: PathRef<'_>) -> bool {
    T::owner(path).is_some_and(|owner| owner != dot.replica)
}

/// Returns the error for the first invalid tombstone. A tombstone is invalid if `T` never removes events at its path,
/// or if its author does not own that path.
pub(crate) fn first_invalid_tombstone<'a, T: Layout + ?Sized>(
    tombstones: impl IntoIterator<Item = &'a Tombstone>,
) -> Option<ForeignEvent> {
    tombstones.into_iter().find_map(|tombstone| {
        let path = tombstone.path.as_ref();
        let expected = if !T::may_remove(path) {
            T::EVENT
        } else if is_owned_by_another::<T>(tombstone.dot, path) {
            OWN_EVENT
        } else {
            return None;
        };
        Some(foreign_event(
            tombstone.dot,
            tombstone.path.clone(),
            expected,
        ))
    })
}

fn foreign_event(dot: Dot, path: Path, expected: &'static str) -> ForeignEvent {
    ForeignEvent {
        dot,
        path,
        expected,
    }
}
