//! A document as separate records, as in `IndexedDB`. Each record is an update, and their order does not matter.

use alloc::vec::Vec;

use xxhash_rust::xxh3::xxh3_64;

use super::message::Update;
use super::{Origin, StoreLayout, SyncError, SyncedDoc};
use crate::Micros;
use crate::crdt::Replicated;

/// Merges records into one. Records that build on a missing one are returned beside it, unchanged.
///
/// If a record cannot be read, the result is an error: keep them all.
pub fn compact(records: &[&[u8]]) -> Result<Vec<Vec<u8>>, SyncError> {
    let seed = records
        .iter()
        .fold(0, |seed, record| seed ^ xxh3_64(record));
    let load = |records| {
        let mut doc = SyncedDoc::new(seed);
        let store = doc.attach_store(StoreLayout::Records);
        // The step stays open, so this copy makes no repairs of its own.
        doc.begin();
        doc.load_records(Micros::ZERO, store, records, Origin::NONE)
            .map(|()| doc)
    };
    let mut merged = load(records)?;
    let mut rest = Vec::new();
    for record in records {
        let update = Update::decode(record)?;
        let store = merged.doc.store();
        let mut live = update.live().iter();
        if live.any(|event| store.get(event.dot).is_some_and(|own| own != event.into())) {
            // The first record was written after a reused replica ID was reconciled, and the others before.
            merged = load(&records[1..])?;
            merged.reconcile(Micros::ZERO, records[0], Origin::NONE)?;
            break;
        }
        if !merged.doc.context().covers(update.news().context()) {
            rest.push(record.to_vec());
        }
    }
    merged.prune();
    rest.insert(0, merged.full_update());
    Ok(rest)
}
