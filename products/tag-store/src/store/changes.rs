//! The keys of the objects that have changed since the host last asked.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;
use core::mem;

use quorate_crdt::{Delta, PathRef};
use quorate_replica::Change;
use quorate_replica::internal::keyspace::object_at;

use super::TagStore;

/// The memory for the keys. A host that never asks stops paying for them here.
const MOST_BYTES: usize = 4 << 20;
/// What a key takes beyond its own bytes.
const OVERHEAD: usize = 64;

/// The result of [`TagStore::take_changes`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ChangedKeys {
    /// The objects that were written or deleted on any node, in order. Some may show the same values as before.
    pub keys: Vec<Vec<u8>>,
    /// If `false`, `keys` is empty and any object may have changed, so read everything again.
    ///
    /// That happens above about 50,000 keys, and when a merge mode changes.
    pub is_complete: bool,
}

#[derive(Debug, Default)]
pub(super) struct Changes {
    keys: BTreeSet<Vec<u8>>,
    /// Above the limit, there are no keys.
    bytes: usize,
}

impl TagStore {
    /// Returns the objects that have changed since the last call, or since the start. Call it after a commit.
    pub fn take_changes(&mut self) -> ChangedKeys {
        let changes = mem::take(&mut self.changes);
        ChangedKeys {
            is_complete: changes.is_complete(),
            keys: changes.keys.into_iter().collect(),
        }
    }
}

impl Changes {
    pub(super) fn note(&mut self, change: &Change) {
        match change {
            Change::Event(event) => self.note_path(event.path.as_ref()),
            Change::Delta(delta) => self.note_delta(delta),
            Change::Full(_) | Change::Partial(_) | Change::Readmitted { .. } => {
                self.note_everything();
            }
            Change::Horizon(_) | Change::Entered { .. } | Change::Superseded => {}
        }
    }

    pub(super) fn note_delta(&mut self, delta: &Delta) {
        let removed = delta.tombstones.iter().map(|tombstone| &tombstone.path);
        for path in delta.live.iter().map(|event| &event.path).chain(removed) {
            self.note_path(path.as_ref());
        }
    }

    pub(super) fn note_path(&mut self, path: PathRef<'_>) {
        if !self.is_complete() {
            return;
        }
        match object_at(path).and_then(PathRef::only) {
            Some(key) if self.keys.contains(&*key) => {}
            Some(key) => {
                self.keys.insert(key.to_vec());
                self.grow(key.len() + OVERHEAD);
            }
            // A merge mode can change what any object shows.
            None => self.note_everything(),
        }
    }

    pub(super) fn note_everything(&mut self) {
        self.grow(usize::MAX);
    }

    pub(super) fn append(&mut self, mut other: Self) {
        self.keys.append(&mut other.keys);
        self.grow(other.bytes);
    }

    fn is_complete(&self) -> bool {
        self.bytes <= MOST_BYTES
    }

    fn grow(&mut self, bytes: usize) {
        self.bytes = self.bytes.saturating_add(bytes);
        if !self.is_complete() {
            self.keys.clear();
        }
    }
}
