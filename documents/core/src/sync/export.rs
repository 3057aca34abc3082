//! The copies and updates that a program asks for, and passes on by itself.
//!
//! A copy cannot leave out a live event and still merge: the receiver would either take the event for removed, or never
//! ask for it. So [hidden edits](super::hidden) are swept from the document itself before it is copied, which lets its
//! undo histories keep them.

use alloc::vec::Vec;

use quorate_crdt::{Greeting, Replicated, VersionVector};

use super::{FEW_TOMBSTONES, SyncError, SyncedDoc, copies};
use crate::doc::Doc;

/// The flag of a version whose replica can complete a [partial state](super::partial).
const ACCEPTS_PARTIAL: u64 = 1;
/// About what a tombstone takes in a saved document.
const TOMBSTONE_BYTES: usize = 4;

/// Encodes a document with the edits that are hidden in its deleted containers, for its own backups.
///
/// [`SyncedDoc::with_hidden_edits`] returns it. The results reveal those edits and the keys of their containers.
#[derive(Clone, Copy, Debug)]
pub struct WithHiddenEdits<'a>(&'a Doc);

impl SyncedDoc {
    /// Encodes the document for [`load`](Self::load), without anything that was deleted.
    ///
    /// Unlike [`Replicated::encode`], it leaves out the tombstones that would reveal deleted keys, and all of them
    /// once they outweigh the contents. If edits are hidden in deleted containers, it first deletes them from this
    /// document, as a step of its own. This document's undo histories keep them.
    pub fn encode(&mut self) -> Vec<u8> {
        self.sweep_for_copy();
        self.with_hidden_edits().encode()
    }

    /// Encodes the document like [`encode`](Self::encode), in the smallest format. See [`Doc::encode_packed`].
    pub fn encode_packed(&mut self) -> Vec<u8> {
        self.sweep_for_copy();
        self.with_hidden_edits().encode_packed()
    }

    /// Returns the whole document as an update. Like [`encode`](Self::encode), it first deletes hidden edits, and
    /// leaves out the tombstones that would reveal deleted keys.
    pub fn full_update(&mut self) -> Vec<u8> {
        self.sweep_for_copy();
        self.with_hidden_edits().full_update()
    }

    /// Returns this replica's encoded version vector and content hash. Pass it to [`update_for`](Self::update_for) on
    /// another replica.
    pub fn version(&self) -> Vec<u8> {
        // An empty replica needs the whole document in any case.
        let flags = if self.doc.context().is_empty() {
            0
        } else {
            ACCEPTS_PARTIAL
        };
        self.doc.greeting().encode_with_features(flags)
    }

    /// Returns the update that a replica at this [`version`](Self::version) lacks, or `None` if it lacks nothing.
    ///
    /// It has no key that was both added and removed since that version. If that replica lacks hidden edits, they
    /// are deleted first, as by [`encode`](Self::encode).
    ///
    /// # Errors
    ///
    /// Fails if `version` cannot be decoded.
    pub fn update_for(&mut self, version: &[u8]) -> Result<Option<Vec<u8>>, SyncError> {
        let (theirs, flags) = Greeting::decode_with_features(version)?;
        let nothing = VersionVector::new();
        // A hidden edit can replace an event of that version, which is no proof that its replica has seen the key.
        let known = if self.sweep_for_program(&theirs.context) {
            &nothing
        } else {
            &theirs.context
        };
        Ok(self.with_hidden_edits().response(&theirs, known, flags))
    }

    /// Returns the same encodings without deleting hidden edits first. They make no edit, and suit a backup.
    pub fn with_hidden_edits(&self) -> WithHiddenEdits<'_> {
        WithHiddenEdits(&self.doc)
    }

    /// Deletes every hidden edit, as [`encode`](Self::encode) does. For a binding that may reuse the loaded bytes.
    #[doc(hidden)]
    pub fn sweep_for_copy(&mut self) {
        self.sweep_for_program(&VersionVector::new());
    }
}

impl WithHiddenEdits<'_> {
    /// Like [`SyncedDoc::encode`], with the hidden edits.
    pub fn encode(self) -> Vec<u8> {
        self.0.store().encode_above(&self.horizon_for_saving())
    }

    /// Like [`SyncedDoc::encode_packed`], with the hidden edits.
    pub fn encode_packed(self) -> Vec<u8> {
        self.0.encode_packed_above(&self.horizon_for_saving())
    }

    /// Like [`SyncedDoc::full_update`], with the hidden edits.
    pub fn full_update(self) -> Vec<u8> {
        copies::full_update(self.0)
    }

    /// Like [`SyncedDoc::update_for`], with the hidden edits.
    ///
    /// # Errors
    ///
    /// Fails if `version` cannot be decoded.
    pub fn update_for(self, version: &[u8]) -> Result<Option<Vec<u8>>, SyncError> {
        let (theirs, flags) = Greeting::decode_with_features(version)?;
        Ok(self.response(&theirs, &theirs.context, flags))
    }

    /// Returns whether [`encode`](Self::encode) keeps every tombstone, so that a binding may reuse the loaded bytes.
    #[doc(hidden)]
    pub fn saves_all_tombstones(self) -> bool {
        self.horizon_for_saving() == *self.0.store().horizon()
    }

    fn response(self, theirs: &Greeting, known: &VersionVector, flags: u64) -> Option<Vec<u8>> {
        let accepts_partial = flags & ACCEPTS_PARTIAL != 0;
        copies::response(self.0, theirs, known, accepts_partial, &|it| it)
    }

    /// Tombstones make a delta smaller than the full state, and tell an inspection who deleted a value. They are not
    /// worth more space than the contents.
    fn horizon_for_saving(self) -> VersionVector {
        let store = self.0.store();
        let size = store.size();
        if store.journal_len() <= FEW_TOMBSTONES.max((size.content + size.dots) / TOMBSTONE_BYTES) {
            return copies::horizon_for(self.0, &VersionVector::new());
        }
        let dots: Vec<_> = store.tombstones().map(|tombstone| tombstone.dot).collect();
        let mut horizon = store.horizon().clone();
        horizon.raise_all(&dots);
        horizon
    }
}
