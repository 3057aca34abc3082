//! The tombstones of overwritten values that a saved document can do without.

use alloc::vec::Vec;

use super::{Doc, DocRule};
use crate::text::{Span, Spans};
use crate::{Dot, VersionVector};

/// About what a tombstone takes in an image, in the units of [`Store::size`](crate::Store::size).
const TOMBSTONE_BYTES: usize = 4;

impl Doc {
    /// Returns the pruning horizon with which to save the document.
    ///
    /// Tombstones only make a delta smaller than the full state. Once those of overwrites outweigh the contents, they
    /// no longer do. The horizon stops before each replica's first removal, because a merge may need that tombstone to
    /// restore a container that was undone.
    pub(crate) fn horizon_for_saving(&self) -> VersionVector {
        let (store, size) = (&self.store, self.store.size());
        let (mut horizon, fewest) = (
            store.floor().clone(),
            (size.content + size.dots) / TOMBSTONE_BYTES,
        );
        if store.journal_len() <= fewest {
            return horizon;
        }
        let mut removed = Vec::new();
        for record in store.journal() {
            for &dot in record.kills.iter() {
                removed.push(Span::of(dot));
            }
        }
        let removed = Spans::new(&removed);
        // Only an event that wrote a value can be live, or be removed in turn.
        let is_overwrite = |dot: Dot| {
            store.get(dot).is_some()
                || removed.has(dot)
                || !self.keeps(DocRule::SavingKeepsRemovals)
        };
        let (mut overwrites, mut stopped) = (Vec::new(), None);
        for record in store.journal() {
            let replica = Some(record.dot.replica);
            if stopped != replica && !record.deletes_text() && is_overwrite(record.dot) {
                overwrites.push(record.dot);
            } else {
                stopped = replica;
            }
        }
        if overwrites.len() > fewest {
            horizon.raise_all(&overwrites);
        }
        horizon
    }
}
