//! Storage of a document as separate records, for example in IndexedDB.
//!
//! Each record is an update. Their order does not matter.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_base::codec::hash;
use quorate_crdt::Replicated;

use super::message::Received;
use super::{Origin, StoreLayout, SyncError, SyncedDoc};

/// Merges stored update records into one, which comes first in the result.
///
/// Records that depend on a missing record follow it, unchanged.
///
/// # Errors
///
/// Fails if a record cannot be decoded or merged. Keep all the records in that case.
pub fn compact(records: &[&[u8]]) -> Result<Vec<Vec<u8>>, SyncError> {
    let seed = records.iter().fold(0, |seed, record| seed ^ hash(record));
    let load = |records| {
        let mut doc = SyncedDoc::new(seed);
        let store = doc.attach_store(StoreLayout::Records);
        // The step stays open, so this copy makes no events of its own.
        doc.begin();
        doc.load_records(Micros::ZERO, store, records, Origin::NONE)
            .map(|()| doc)
    };
    let mut merged = load(records)?;
    let (mut rest, mut clashing) = (Vec::new(), Vec::new());
    for record in records {
        let update = Received::decode(record)?;
        let store = merged.doc.store();
        if !store.context().covers(update.as_update().context()) {
            rest.push(record.to_vec());
        } else if store.clash(update.live()).is_some() {
            clashing.push(record.to_vec());
        }
    }
    if !clashing.is_empty() {
        // A replica ID was used twice. If the first record is the state after that was reconciled, the others follow
        // it. Otherwise they wait for that record.
        let mut others = load(&records[1..])?;
        if !others.has_waiting_updates()
            && others
                .reconcile(Micros::ZERO, records[0], Origin::NONE)
                .is_ok()
        {
            // Open sessions build their next records on everything that was stored, so the version must not shrink.
            if !others.doc.context().covers(merged.doc.context()) {
                others.reconcile(Micros::ZERO, &merged.snapshot(), Origin::NONE)?;
            }
            merged = others;
        } else {
            rest.append(&mut clashing);
        }
    }
    merged.prune();
    rest.insert(0, merged.doc.pack_update(merged.snapshot()));
    Ok(rest)
}
