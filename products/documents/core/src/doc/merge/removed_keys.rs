//! Keeping removed keys from the replicas that never had them.
//!
//! A tombstone has the path of what it removed, and so reveals a deleted key or set element. A delta cannot leave out a
//! tombstone, because its receiver may pass the removal on. So the receiver is sent a state that is pruned as far as
//! needed. This replica keeps its tombstones, with which it sends deltas to those that had the keys.

use alloc::borrow::Cow;
use alloc::vec::Vec;

use quorate_crdt::text::distinct;
use quorate_crdt::{FullState, Greeting, Store, VersionVector};

use crate::doc::Doc;

impl Doc {
    /// Returns the lowest pruning horizon that covers every tombstone which would reveal a removed key to a replica
    /// with the version `theirs`.
    pub(crate) fn horizon_for(&self, theirs: &VersionVector) -> VersionVector {
        let store = &self.store;
        let (mut known, mut unknown) = (Vec::new(), Vec::new());
        for tombstone in store.tombstones_beyond(theirs) {
            let Some(key) = self.removed_key(&tombstone.path) else {
                continue;
            };
            // A replica that has an event under the key learns nothing from it, and deletions stay cheap deltas.
            if tombstone.removes.iter().any(|&dot| theirs.contains(dot)) {
                known.push(key);
            } else {
                unknown.push((tombstone.dot, key));
            }
        }
        let (known, mut revealing) = (distinct(known), Vec::new());
        for (dot, key) in &unknown {
            if known.binary_search(key).is_err() {
                revealing.push(*dot);
            }
        }
        let mut horizon = store.horizon().clone();
        horizon.raise_all(&revealing);
        horizon
    }

    /// Returns the full state without the tombstones within `horizon`.
    pub(crate) fn state_above(&self, horizon: VersionVector) -> FullState {
        let mut full = self.store.full_state();
        if horizon != full.horizon {
            full.tombstones.retain(|it| !horizon.contains(it.dot));
        }
        FullState { horizon, ..full }
    }

    /// Returns the pruning horizon of a copy that anyone may read.
    pub(in crate::doc) fn horizon_for_copy(&self) -> VersionVector {
        // A cluster decides for itself when its members may prune.
        if self.store.table().is_managed() {
            return self.store.horizon().clone();
        }
        self.horizon_for(&VersionVector::new())
    }

    /// Returns whether a replica with this version lacks a tombstone that it cannot or must not get.
    pub(super) fn withholds_from(&self, theirs: &VersionVector) -> bool {
        !self.store.table().is_managed() && !theirs.covers(&self.horizon_for(theirs))
    }

    /// Returns the store from which to answer a sync request, or `None` if the other replica lacks nothing.
    pub(super) fn store_for(&self, theirs: &Greeting) -> Option<Cow<'_, Store>> {
        if !self.store.needs_response(theirs) {
            return None;
        }
        let mut store = Cow::Borrowed(&self.store);
        let since = self.store.delta_base(theirs);
        if since.is_none_or(|since| self.withholds_from(since)) {
            let horizon = self.horizon_for_copy();
            if horizon != *store.horizon() {
                store.to_mut().raise_horizon(&horizon);
            }
        }
        Some(store)
    }
}
