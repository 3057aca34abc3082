//! Deleting the edits that are hidden in deleted containers.

use alloc::borrow::Cow;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_base::codec::hash;
use quorate_crdt::{Dot, Live, Path, PathRef, ReplicaId, VersionVector};

use crate::doc::containers::counter::label::Label;
use crate::doc::migrations::is_repair;
use crate::doc::paths::ancestors::Ancestors;
use crate::doc::paths::layout::{MOVE, entries_around, item_entry, parent, register_path};
use crate::doc::paths::register::is_stand_in;
use crate::doc::{Doc, DocError, Held, Place, RegisterWrite as _, Shape};

impl Doc {
    /// Deletes what is left of deleted containers: the edits that were made inside them while another replica deleted
    /// or replaced them, and the keys of empty containers whose creation was undone. It also deletes formatting that
    /// concurrent edits have left without effect. Returns whether there was anything. O(n).
    ///
    /// This is an edit, like emptying the trash: undoing such a deletion no longer brings those edits back, and an
    /// undone container counts as deleted. Pruning therefore never does it for you.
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

    /// Returns the outermost deleted containers in which an edit among `events` is hidden.
    pub(crate) fn places_hiding(&self, events: &mut dyn Iterator<Item = Live<'_>>) -> Vec<Place> {
        let (mut ancestors, mut places) = (Ancestors::default(), Vec::new());
        // A top-level container cannot be deleted, so only an event in a nested one can be hidden.
        let is_nested = |live: &Live<'_>| entries_around(live.path).next().is_some();
        let is_edit =
            |&live: &Live<'_>| !is_repair(live) && !Label::of(live).is_some_and(Label::is_marker);
        for live in events.filter(is_nested).filter(is_edit) {
            let Some(place) = Place::of(live) else {
                continue;
            };
            ancestors.first_failing(&place, &mut |entry, shape| {
                let container = || Place::in_entry(entry, shape);
                let is_kept = !self.is_deleted(entry, shape);
                if !is_kept && places.last() != Some(&container()) {
                    places.push(container());
                }
                is_kept
            });
        }
        places
    }

    /// The same for the edits that a replica with this version lacks.
    pub(crate) fn places_hiding_from(&self, version: &VersionVector) -> Vec<Place> {
        if version.is_empty() {
            return self.places_hiding(&mut self.contents(&Path::root()));
        }
        self.places_hiding(&mut self.store.events_since(version).live.iter().map(Live::from))
    }

    /// Deletes the edits in these deleted containers. Unlike [`sweep`](Self::sweep), it changes nothing else.
    pub(crate) fn sweep_hidden(&mut self, places: &[Place]) -> Result<(), DocError> {
        // A hidden edit may have created a container. No reader has seen that one, so its removal is not remembered.
        let deletions = core::mem::take(&mut self.deletions);
        let result = places.iter().try_for_each(|place| {
            let entry = parent(place.path.as_ref(), 1).to_path();
            // The entry's own markers lie among the rows of a counter.
            let is_hidden = |live: Live<'_>| {
                place.owns(live)
                    && !(place.shape == Shape::Counter
                        && Label::of(live).is_some_and(Label::is_marker))
            };
            // Encoding a document sweeps it, and has no clock. The time of a tombstone decides no merge.
            self.untracked(|doc| doc.record(Micros::ZERO, &entry, None, &is_hidden))
        });
        self.deletions = deletions;
        result
    }

    /// Whether the edits in this container of an entry are hidden edits.
    pub(in crate::doc) fn is_deleted(&self, entry: &Path, shape: Shape) -> bool {
        // A container whose creation was undone waits for edits that show it again.
        !self.names_container(entry, shape) && !self.is_undone(entry, shape)
    }

    /// Returns the document as it will be after another replica has swept it, for those who cannot edit this one.
    ///
    /// The sweep must be an event, or one version would have two contents. It gets a replica ID of its own, because
    /// this document's next event will take the next dot. That ID is a hash of the state, which determines the sweep.
    pub(in crate::doc) fn without_hidden_edits(&self) -> Cow<'_, Self> {
        let places = self.places_hiding_from(&VersionVector::new());
        // A managed membership table refuses the events of an ID that it has not admitted.
        if places.is_empty() || self.store.table().is_managed() {
            return Cow::Borrowed(self);
        }
        let (own, state) = (self.store.replica(), hash(&self.store.greeting().encode()));
        let sweeper = ReplicaId::fresh(own.node, state.to_le_bytes());
        let mut copy = self.clone();
        let is_swept =
            copy.store.reincarnate(sweeper).is_ok() && copy.sweep_hidden(&places).is_ok();
        debug_assert!(is_swept, "no state has the ID that is its own hash");
        // The sweep's tombstones would name keys that pruning has erased.
        let mut horizon = VersionVector::new();
        horizon.raise(sweeper, copy.store.context().get(sweeper));
        copy.store.raise_horizon(&horizon);
        copy.store
            .take_over(Dot::new(own, self.store.context().get(own)));
        if self.store.is_superseded() {
            copy.store.mark_id_reused();
        }
        Cow::Owned(copy)
    }

    /// Sweeps the hidden edits that a replica with this version lacks, and returns the document to answer it from.
    pub(super) fn swept_for(&mut self, version: &VersionVector) -> Cow<'_, Self> {
        let places = self.places_hiding_from(version);
        match self.sweep_hidden(&places) {
            Ok(()) => Cow::Borrowed(self),
            Err(_) => self.without_hidden_edits(),
        }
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
