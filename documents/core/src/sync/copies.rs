//! The states and sync responses that other replicas get, without the keys that were removed before they saw them.
//!
//! A tombstone has the path of what it removed, and so reveals a deleted key or set element. A delta cannot leave out a
//! tombstone, because its receiver may pass the removal on. So the receiver is sent a state that is pruned as far as
//! needed. This replica keeps its tombstones, with which it sends deltas to those that had the keys.

use alloc::vec::Vec;

use quorate_crdt::text::distinct;
use quorate_crdt::{Answer, FullState, Greeting, Replicated, VersionVector};

use super::partial;
use crate::doc::Doc;

/// Encodes the full state.
pub(super) fn full_update(doc: &Doc) -> Vec<u8> {
    match pruned_state(doc) {
        Some(full) => full.encode(),
        None => doc.store().update_since(None).bytes,
    }
}

/// Encodes what a replica lacks as a delta, a partial state or a full state, and passes all but the partial state,
/// which is packed already, through `pack`. Returns `None` if the replica lacks nothing.
///
/// The result names only the removed keys that have an event within the version `known`.
pub(super) fn response(
    doc: &Doc,
    theirs: &Greeting,
    known: &VersionVector,
    accepts_partial: bool,
    pack: &dyn Fn(Vec<u8>) -> Vec<u8>,
) -> Option<Vec<u8>> {
    let store = doc.store();
    store.needs_response(theirs).then_some(())?;
    let has_delta = store.delta_base(theirs).is_some_and(|since| {
        since.covers(store.horizon()) && since.covers(&horizon_for(doc, known))
    });
    if !has_delta {
        if accepts_partial && let Some(partial) = partial::encode(doc, &theirs.context, known) {
            return Some(partial);
        }
        if let Some(full) = pruned_state(doc) {
            let answer = Answer::of_full_state(full, store.content_hash());
            return Some(pack(answer.encode()));
        }
    }
    Some(pack(store.answer_bytes(theirs)?.bytes))
}

/// Returns whether the update since the version `earlier` is the whole document, and would reveal a removed key.
pub(super) fn is_revealing_copy(doc: &Doc, earlier: &VersionVector) -> bool {
    earlier.is_empty() && !horizon_for(doc, earlier).is_empty()
}

/// Returns the lowest pruning horizon that covers every tombstone which would reveal a removed key to a replica with
/// the version `theirs`.
pub(super) fn horizon_for(doc: &Doc, theirs: &VersionVector) -> VersionVector {
    let store = doc.store();
    let (mut known, mut unknown) = (Vec::new(), Vec::new());
    for tombstone in store.tombstones_beyond(theirs) {
        let Some(key) = doc.removed_key(&tombstone.path) else {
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

/// Returns the full state without any removed key, or `None` if the store's own has none.
fn pruned_state(doc: &Doc) -> Option<FullState> {
    // A full state also has the tombstones from before the receiver's version, which it may never have been sent.
    let horizon = horizon_for(doc, &VersionVector::new());
    (horizon != *doc.store().horizon()).then(|| {
        let mut full = doc.full_state();
        full.tombstones.retain(|it| !horizon.contains(it.dot));
        FullState { horizon, ..full }
    })
}
