//! The last tombstone of each object, with which the feed reports an object once instead of at each of its changes.

use alloc::collections::BTreeMap;

use quorate_base::codec;
use quorate_crdt::{Dot, PathRef, ReplicaId, Store, VersionVector};
use quorate_replica::internal::keyspace::object_at;

/// An index of a store's tombstones. It may lag behind the store: a missing entry only makes the feed repeat an object.
#[derive(Clone, Debug, Default)]
pub(super) struct LastTombstones {
    /// The highest counter, by the hash of the object's path and the author.
    counters: BTreeMap<(u64, ReplicaId), u64>,
    indexed: VersionVector,
}

impl LastTombstones {
    /// Adds the store's new tombstones, and drops the entries of pruned ones.
    pub(super) fn update(&mut self, store: &Store) {
        for tombstone in store.tombstones_since(&self.indexed) {
            if let Some(object) = object_at(tombstone.path.as_ref()) {
                let key = (codec::hash(object.as_bytes()), tombstone.dot.replica);
                self.counters.insert(key, tombstone.dot.counter);
            }
        }
        self.indexed.clone_from(store.context());
        // This visits every entry, so it waits until a third of them can go.
        if self.counters.len() > store.journal_len() + store.journal_len() / 2 {
            self.counters
                .retain(|&(_, author), &mut counter| counter > store.horizon().get(author));
        }
    }

    /// Returns a tombstone of `object` that `version` lacks.
    pub(super) fn beyond(
        &self,
        store: &Store,
        object: PathRef<'_>,
        version: &VersionVector,
    ) -> Option<Dot> {
        let hash = codec::hash(object.as_bytes());
        self.counters
            .range((hash, ReplicaId::default())..)
            .take_while(|((other, _), _)| *other == hash)
            .map(|(&(_, author), &counter)| Dot::new(author, counter))
            .filter(|&dot| !version.contains(dot))
            // Another object can have the same hash, and its tombstone would not report this one.
            .find(|&dot| {
                let tombstone = store.tombstone(dot);
                tombstone.is_some_and(|it| it.path.as_ref().is_under(object))
            })
    }
}
