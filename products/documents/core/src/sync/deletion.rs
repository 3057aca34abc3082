//! Permanent deletion: recognizing copies of a document that no longer exists.
//!
//! A server keeps only the last version of the deleted document. Replica IDs are random, so a copy that has an event
//! of a replica in that version descends from the deleted document.

use quorate_crdt::{Greeting, Replicated, VersionVector};

use super::{SyncError, SyncedDoc};

impl SyncedDoc {
    /// Makes all connections reject copies of a deleted document, given its last [`version`](Self::version).
    ///
    /// From then on, [`receive`](Self::receive) fails with [`SyncError::Deleted`] for a version or an update with an
    /// event of that document, unless you have put that event into this one yourself. Nothing of it is merged. The
    /// setting is not stored: call this each time you open the document, once for each deletion.
    ///
    /// # Errors
    ///
    /// Fails if `version` cannot be decoded.
    pub fn refuse_copies_of(&mut self, version: &[u8]) -> Result<(), SyncError> {
        self.deleted.join(&Greeting::decode(version)?.context);
        Ok(())
    }

    /// Returns whether this document shares an event with the document that has the given [`version`](Self::version).
    ///
    /// # Errors
    ///
    /// Fails if `version` cannot be decoded.
    pub fn overlaps(&self, version: &[u8]) -> Result<bool, SyncError> {
        let theirs = Greeting::decode(version)?.context;
        Ok(!theirs.meet(self.doc.context()).is_empty())
    }

    pub(super) fn check_not_deleted(&self, theirs: &VersionVector) -> Result<(), SyncError> {
        if self.deleted.is_empty() || self.doc.context().covers(&theirs.meet(&self.deleted)) {
            Ok(())
        } else {
            Err(SyncError::Deleted)
        }
    }
}
