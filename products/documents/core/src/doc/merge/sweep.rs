//! Deleting the edits that are hidden in deleted containers.
//!
//! Invariant: only a call of [`Doc::sweep`] does that. An edit that is hidden here can be visible on a replica that has
//! created its container again, or has undone the deletion, and this replica cannot know. Saving or sending a document
//! must not delete such an edit.
//!
//! A copy cannot leave a hidden edit out either. Its version would cover the edit, which is what a deletion looks like.
//! Nor can the container's creator protect the edit by writing it again when it arrives: that copy would survive a
//! user's concurrent deletion of the original.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::{Live, Path, PathRef};

use crate::doc::containers::counter::label::Label;
use crate::doc::paths::ancestors::Ancestors;
use crate::doc::paths::layout::{MOVE, item_entry, parent, register_path};
use crate::doc::paths::register::is_stand_in;
use crate::doc::{Doc, DocError, Held, Place, RegisterWrite as _, Shape};

impl Doc {
    /// Deletes what is left of deleted containers: the edits that were made inside them while another replica deleted
    /// or replaced them, and the keys of empty containers whose creation was undone. It also deletes formatting that
    /// concurrent edits have left without effect. Returns whether there was anything. O(n).
    ///
    /// This is an edit, like emptying the trash: undoing such a deletion no longer brings those edits back, and an
    /// undone container counts as deleted. If another replica has created a deleted container again, and this one has
    /// not heard of that, the edits disappear from the new container too. Pruning, saving and syncing therefore never
    /// sweep.
    ///
    /// # Errors
    ///
    /// Fails if there is something to delete and the replica ID is in use elsewhere or exhausted.
    pub fn sweep(&mut self, now: Micros) -> Result<bool, DocError> {
        let revision = self.revision;
        for place in self.deleted_places() {
            let entry = parent(place.path.as_ref(), 1).to_path();
            let is_vacant = self.held(&entry).is_none();
            // Markers lie among the rows of a counter, but may be what shows the entry's container.
            let is_hidden = |live: Live<'_>| {
                is_vacant
                    || place.owns(live)
                        && !(place.shape == Shape::Counter
                            && Label::of(live).is_some_and(Label::is_marker))
            };
            if self.contents(&entry).any(is_hidden) {
                self.untracked(|doc| doc.record(now, &entry, None, &is_hidden))?;
            }
        }
        self.untracked(|doc| doc.sweep_marks(now))?;
        Ok(self.revision != revision)
    }

    /// Whether the edits in this container of an entry are hidden edits.
    pub(in crate::doc) fn is_deleted(&self, entry: &Path, shape: Shape) -> bool {
        // A container whose creation was undone waits for edits that show it again.
        !self.names_container(entry, shape) && !self.is_undone(entry, shape)
    }

    /// The outermost containers that have events, but that their entries no longer name.
    fn deleted_places(&self) -> Vec<Place> {
        let mut ancestors = Ancestors::default();
        let mut deleted = Vec::new();
        for live in self.contents(&Path::root()) {
            let Some(place) = Place::of(live) else {
                continue;
            };
            ancestors.first_failing(&place, &mut |entry, shape| {
                let is_named = self.names_container(entry, shape);
                if !is_named {
                    deleted.push(Place::in_entry(entry, shape));
                }
                is_named
            });
            // The position of an item that was moved while another replica deleted it.
            if live.path.as_bytes().ends_with(&MOVE)
                && let Some(entry) = item_entry(live.path).map(PathRef::to_path)
                && self.held(&entry).is_none()
            {
                deleted.push(Place::in_entry(&entry, Shape::Map));
            }
        }
        deleted
    }

    /// A container that lost a conflict counts too: it was not deleted, and it can still be uncovered. A stand-in
    /// does not count, because it outlives the deletion of its container.
    fn names_container(&self, entry: &Path, shape: Shape) -> bool {
        let container = Some(Held::Container(shape));
        let (held, register) = (self.held(entry), register_path(entry.as_ref()));
        held == container
            || held.is_some()
                && self
                    .contents(&register)
                    .any(|live| live.held() == container && !is_stand_in(live))
    }
}
