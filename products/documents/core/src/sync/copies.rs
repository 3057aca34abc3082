//! The states and sync responses that other replicas get, without the keys that were removed before they saw them.
//!
//! [`Doc::horizon_for`] says which tombstones a replica must not get.

use alloc::vec::Vec;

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
pub(super) fn response(
    doc: &Doc,
    theirs: &Greeting,
    accepts_partial: bool,
    pack: &dyn Fn(Vec<u8>) -> Vec<u8>,
) -> Option<Vec<u8>> {
    let store = doc.store();
    store.needs_response(theirs).then_some(())?;
    let has_delta = store.delta_base(theirs).is_some_and(|since| {
        since.covers(store.horizon()) && since.covers(&doc.horizon_for(since))
    });
    if !has_delta {
        if accepts_partial && let Some(partial) = partial::encode(doc, &theirs.context) {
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
    earlier.is_empty() && !doc.horizon_for(earlier).is_empty()
}

/// Returns the full state without any removed key, or `None` if the store's own has none.
fn pruned_state(doc: &Doc) -> Option<FullState> {
    // A full state also has the tombstones from before the receiver's version, which it may never have been sent.
    let horizon = doc.horizon_for(&VersionVector::new());
    (horizon != *doc.store().horizon()).then(|| doc.state_above(horizon))
}
