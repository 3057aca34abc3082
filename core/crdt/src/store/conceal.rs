//! Keeping the names of removed data out of saved states and updates.
//!
//! A tombstone has the path of its event, and for a set that path is the element. A merge needs only the dots that a
//! tombstone lists, and accepts any path above theirs. So a store shortens the path of each tombstone that leaves it.

use alloc::vec::Vec;

use super::Store;
use crate::{LiveEvent, PathRef, Tombstone};

/// Returns the start of a path that a tombstone may reveal. The type's `Layout::may_remove` must accept the result.
pub(super) type Concealment = fn(PathRef<'_>) -> PathRef<'_>;

/// Reveals nothing, like the tombstone of `clear`.
pub(crate) fn to_root(_: PathRef<'_>) -> PathRef<'_> {
    PathRef::trusted(&[])
}

impl Store {
    /// Sets how much of a removed path the store's encodings and updates reveal. With `None`, they have all of it.
    #[doc(hidden)]
    pub fn conceal_removals(&mut self, concealment: Option<Concealment>) {
        self.concealment = concealment;
    }

    /// Returns whether the store holds a removed path that it would not encode, so that a binding must not reuse the
    /// bytes from which it was loaded.
    #[doc(hidden)]
    pub fn conceals_a_path(&self) -> bool {
        self.tombstones()
            .any(|tombstone| self.revealed_path(tombstone) != tombstone.path.as_ref())
    }

    /// Takes all removed data out of an update that this store has just merged, before the update is logged.
    ///
    /// Replaying it has the same result: an event of the update that is not live now was seen and removed earlier.
    #[doc(hidden)]
    pub fn conceal_merged(&self, live: &mut Vec<LiveEvent>, tombstones: &mut [Tombstone]) {
        if self.concealment.is_some() {
            live.retain(|event| self.get(event.dot).is_some());
            for tombstone in tombstones {
                *tombstone = self.export_tombstone(tombstone);
            }
        }
    }

    /// Returns the path under which the store encodes and sends a tombstone.
    #[doc(hidden)]
    pub fn revealed_path<'a>(&self, tombstone: &'a Tombstone) -> PathRef<'a> {
        let path = tombstone.path.as_ref();
        match self.concealment {
            // An overwrite that is still live has its path in the same message, where sharing it costs nothing.
            Some(conceal) if self.get(tombstone.dot).is_none() => conceal(path),
            _ => path,
        }
    }

    /// Copies a tombstone for an update.
    pub(crate) fn export_tombstone(&self, tombstone: &Tombstone) -> Tombstone {
        let (path, mut copy) = (self.revealed_path(tombstone), tombstone.clone());
        if path.as_bytes().len() < copy.path.as_bytes().len() {
            copy.path = path.to_path();
        }
        copy
    }

    /// Returns whether two stores would encode the same tombstones.
    pub(super) fn has_tombstones_of(&self, other: &Self) -> bool {
        let is_same = |(ours, theirs): (&Tombstone, &Tombstone)| {
            (ours.dot, ours.at, &ours.removes) == (theirs.dot, theirs.at, &theirs.removes)
                && self.revealed_path(ours) == other.revealed_path(theirs)
        };
        self.journal_len() == other.journal_len()
            && self.tombstones().zip(other.tombstones()).all(is_same)
    }
}
