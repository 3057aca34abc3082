//! Deleting the edits that are hidden in deleted containers.

use alloc::vec::Vec;

use crate::doc::notes::ALL;
use crate::doc::paths::ancestors::Ancestors;
use crate::doc::{Doc, DocError, Place};
use crate::text::distinct;
use crate::{Micros, Path};

impl Doc {
    /// Deletes the hidden edits that were made inside containers while another replica deleted those containers.
    /// Returns whether there were any. O(n).
    ///
    /// This is an edit, like emptying the trash: undoing such a deletion no longer brings those edits back. Pruning
    /// therefore never does it for you.
    ///
    /// # Errors
    ///
    /// Fails if there is something to delete and the replica ID is in use elsewhere or exhausted.
    pub fn sweep(&mut self, now: Micros) -> Result<bool, DocError> {
        let root = Path::root();
        let mut ancestors = Ancestors::default();
        let mut deleted = Vec::new();
        for place in self
            .contents(&root)
            .filter_map(|live| Place::around(live.path))
        {
            // An undone container can still receive edits, and one that lost a conflict can still be uncovered.
            let is_kept = &mut |entry: &Path, _| {
                self.held(entry).is_some() || self.undone.shown.get(entry).is_some()
            };
            if let Some(entry) = ancestors.first_failing(&place, is_kept)
                && deleted.last() != Some(entry)
            {
                deleted.push(entry.clone());
            }
        }
        let revision = self.revision;
        for entry in distinct(deleted) {
            self.untracked(|doc| doc.record(now, &entry, None, ALL))?;
        }
        Ok(self.revision != revision)
    }
}
