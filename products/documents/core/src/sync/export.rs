//! The copies and updates that a program asks for, and passes on by itself.
//!
//! None of them changes the document, so all of them include its hidden edits.
//! [`Doc::sweep`](crate::doc::Doc::sweep) says why.

use alloc::vec::Vec;

use quorate_crdt::{Greeting, Replicated, VersionVector};

use super::{FEW_TOMBSTONES, SyncError, SyncedDoc, copies};

/// The flag of a version whose replica can complete a [partial state](super::partial).
const ACCEPTS_PARTIAL: u64 = 1;
/// About what a tombstone takes in a saved document.
const TOMBSTONE_BYTES: usize = 4;

/// Encodes a document with the edits that are hidden in its deleted containers, for its own backups.
///
/// [`SyncedDoc::with_hidden_edits`] returns it. Its results equal those of the document's own methods.
#[derive(Clone, Copy, Debug)]
pub struct WithHiddenEdits<'a>(&'a SyncedDoc);

impl SyncedDoc {
    /// Encodes the document for [`load`](Self::load).
    ///
    /// It leaves out the tombstones that would reveal deleted keys, and all of them once they outweigh the contents.
    /// It includes the edits that are hidden in deleted containers, unless you first commit a
    /// [`Doc::sweep`](crate::doc::Doc::sweep).
    pub fn encode(&self) -> Vec<u8> {
        self.doc.store().encode_above(&self.horizon_for_saving())
    }

    /// Encodes the document like [`encode`](Self::encode), in the smallest format. See
    /// [`Doc::encode_packed`](crate::doc::Doc::encode_packed).
    pub fn encode_packed(&self) -> Vec<u8> {
        self.doc.encode_packed_above(&self.horizon_for_saving())
    }

    /// Returns the whole document as an update. Like [`encode`](Self::encode), it includes hidden edits, and leaves out
    /// the tombstones that would reveal deleted keys.
    pub fn full_update(&self) -> Vec<u8> {
        copies::full_update(&self.doc)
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
    /// It has no key that was both added and removed since that version, unless an edit is hidden under that key.
    ///
    /// # Errors
    ///
    /// Fails if `version` cannot be decoded.
    pub fn update_for(&self, version: &[u8]) -> Result<Option<Vec<u8>>, SyncError> {
        let (theirs, flags) = Greeting::decode_with_features(version)?;
        let accepts_partial = flags & ACCEPTS_PARTIAL != 0;
        Ok(copies::response(
            &self.doc,
            &theirs,
            accepts_partial,
            &|it| it,
        ))
    }

    /// Returns the encodings for a backup, which must include the edits that are hidden in deleted containers.
    pub fn with_hidden_edits(&self) -> WithHiddenEdits<'_> {
        WithHiddenEdits(self)
    }

    /// Returns whether [`encode`](Self::encode) keeps every tombstone, so that a binding may reuse the loaded bytes.
    #[doc(hidden)]
    pub fn saves_all_tombstones(&self) -> bool {
        self.horizon_for_saving() == *self.doc.store().horizon()
    }

    /// Tombstones make a delta smaller than the full state, and tell an inspection who deleted a value. They are not
    /// worth more space than the contents.
    fn horizon_for_saving(&self) -> VersionVector {
        let store = self.doc.store();
        let size = store.size();
        if store.journal_len() <= FEW_TOMBSTONES.max((size.content + size.dots) / TOMBSTONE_BYTES) {
            return self.doc.horizon_for(&VersionVector::new());
        }
        let dots: Vec<_> = store.tombstones().map(|tombstone| tombstone.dot).collect();
        let mut horizon = store.horizon().clone();
        horizon.raise_all(&dots);
        horizon
    }
}

impl WithHiddenEdits<'_> {
    /// Returns the result of [`SyncedDoc::encode`].
    pub fn encode(self) -> Vec<u8> {
        self.0.encode()
    }

    /// Returns the result of [`SyncedDoc::encode_packed`].
    pub fn encode_packed(self) -> Vec<u8> {
        self.0.encode_packed()
    }

    /// Returns the result of [`SyncedDoc::full_update`].
    pub fn full_update(self) -> Vec<u8> {
        self.0.full_update()
    }

    /// Returns the result of [`SyncedDoc::update_for`].
    ///
    /// # Errors
    ///
    /// Fails if `version` cannot be decoded.
    pub fn update_for(self, version: &[u8]) -> Result<Option<Vec<u8>>, SyncError> {
        self.0.update_for(version)
    }
}
