//! Which mode the tags of a name have, as data in the same store.
//!
//! A mode that is a replica's own configuration makes two replicas with the same facts show two
//! things. Here it is a register under a key of the keyspace's own: a replica that has seen the facts by a
//! context has seen the modes by the same one.

use alloc::string::String;

use quorate_base::Micros;
use quorate_crdt::internal::types::lww_register;
use quorate_crdt::{
    Event, HybridClock, MapRef, PathRef, Stamp, Store, StoreError, Write, WriteError,
};

use super::name::TagName;
use super::resolve::MergeMode;
use crate::keyspace::kind::KeyKind;
use crate::keyspace::paths::{SCHEMA, mode_path, value_path};

/// A read-only view of the settings (merge modes) that say how concurrent writes to each metadata tag of a key are
/// resolved.
#[derive(Clone, Copy, Debug)]
pub struct Schema<'a> {
    store: &'a Store,
}

/// The metadata tags that a conflict resolution (merge) mode applies to: those with one name, or all that have no mode
/// of their own.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum TagScope {
    /// Every tag name that has no merge mode of its own.
    Default,
    /// One specific tag name.
    Name(TagName),
}

impl<'a> Schema<'a> {
    /// Creates a view of the settings in `store` (merge modes) that say how concurrent writes to each metadata tag are
    /// resolved.
    pub fn new(store: &'a Store) -> Self {
        Self { store }
    }

    /// Returns how concurrent writes to the metadata tag with this name are resolved: by its own merge mode, or else by
    /// the default.
    pub fn mode_of(self, name: &TagName) -> MergeMode {
        let own = self.written(Some(name));
        own.unwrap_or_else(|| self.default_mode())
    }

    /// Returns how concurrent writes are resolved for metadata tags that have no merge mode of their own. Unless you
    /// set it, the last writer wins.
    pub fn default_mode(self) -> MergeMode {
        self.written(None).unwrap_or_default()
    }

    /// Returns the names of the metadata tags that have their own conflict resolution (merge) mode, in order, each with
    /// that mode.
    pub fn names(self) -> impl Iterator<Item = (TagName, MergeMode)> + 'a {
        let modes = MapRef::<String>::new(self.store, value_path(SCHEMA, KeyKind::Map));
        let names: alloc::vec::Vec<String> = modes.keys().collect();
        names.into_iter().filter_map(move |name| {
            let name = TagName::new(&name).ok()?;
            let mode = self.written(Some(&name))?;
            Some((name, mode))
        })
    }

    fn written(self, name: Option<&TagName>) -> Option<MergeMode> {
        let path = mode_path(name);
        let winner = lww_register::winner(self.store, &path)?;
        MergeMode::of_bytes(winner.value)
    }
}

/// Sets how concurrent writes to the metadata tags in `scope` are resolved, replacing the merge modes that this replica
/// has seen for that scope.
///
/// The mode applies to existing and future writes, because conflicts are resolved when a tag is read.
///
/// # Errors
///
/// Fails if the clock has reached its maximum timestamp, or the replica's ID is no longer usable.
pub fn set_merge_mode(
    store: &mut Store,
    clock: &mut HybridClock,
    now: Micros,
    scope: &TagScope,
    mode: MergeMode,
) -> Result<Event, WriteError> {
    let path = mode_path(scope.name());
    lww_register::write(store, clock, now, &path, &[mode as u8])
}

/// Restores the default rule for merging concurrent writes to tags (key-value labels on an entity), for the tags that
/// `scope` selects. Returns `None` if no mode was set.
///
/// # Errors
///
/// Fails if the replica's ID is in use elsewhere or has run out of event counters.
pub fn clear_merge_mode(
    store: &mut Store,
    now: Micros,
    scope: &TagScope,
) -> Result<Option<Event>, StoreError> {
    store.record(now, &mode_path(scope.name()), Write::Remove)
}

/// Whether a live event under a reserved key is a mode.
pub(in crate::keyspace) fn is_mode(path: PathRef<'_>, payload: &[u8]) -> bool {
    let mode = Stamp::split(payload).and_then(|(_, mode)| MergeMode::of_bytes(mode));
    is_mode_path(path) && mode.is_some()
}

/// Whether a mode can lie there.
pub(in crate::keyspace) fn is_mode_path(path: PathRef<'_>) -> bool {
    let name = path.segments().nth(2).unwrap_or_default();
    let expected = mode_path(TagName::from_bytes(&name).as_ref());
    path == expected.as_ref()
}

impl TagScope {
    #[doc(hidden)]
    pub fn name(&self) -> Option<&TagName> {
        match self {
            Self::Default => None,
            Self::Name(name) => Some(name),
        }
    }
}
