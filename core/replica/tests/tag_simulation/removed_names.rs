//! The oracle for removed tags: a tombstone names nothing but its object, unless its own event is live beside it.

use quorate_crdt::{Delta, LiveEvent, Store, Tombstone};
use quorate_replica::SyncMessage;

pub(super) fn check_message(bytes: &[u8]) -> SyncMessage {
    let message = SyncMessage::decode(bytes).unwrap();
    match &message {
        SyncMessage::Delta(delta) => check_delta(delta),
        SyncMessage::Full(full) => check(&full.live, &full.tombstones),
        SyncMessage::Partial(partial) => check(partial.live(), partial.tombstones()),
        _ => {}
    }
    message
}

pub(super) fn check_delta(delta: &Delta) {
    check(&delta.live, &delta.tombstones);
}

/// Checks a store that was decoded, and so has the paths that its bytes had.
pub(super) fn check_state(store: &Store) {
    let full = store.full_state();
    check(&full.live, &full.tombstones);
}

fn check(live: &[LiveEvent], tombstones: &[Tombstone]) {
    for Tombstone { dot, path, .. } in tombstones {
        let is_live = || live.binary_search_by_key(dot, |event| event.dot).is_ok();
        // The keys of merge modes start with a zero byte, and are no user's data.
        let is_mode = path.as_bytes()[0] == 0;
        assert!(
            path.segments().count() == 1 || is_mode || is_live(),
            "the tombstone {dot} names {path}"
        );
    }
}
