//! Containers whose creation was undone.
//!
//! Another replica may write into such a container at the same time, and that edit must not be lost. So undo leaves a
//! live marker in the entry: while the entry has no value, the container shows if it has contents. A deletion removes
//! the marker with everything else. No tombstone takes part, and no replica has to write anything to see the result.
//!
//! Invariant: what an entry shows follows from the live events alone. [`Undone`] only caches that, and is right
//! whenever it has no outdated entries.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::internal::path::ByPath;
use quorate_crdt::text::distinct;
use quorate_crdt::{Dot, Live, Path, PathRef, ReplicaId};

use crate::doc::containers::counter::index::MARKERS;
use crate::doc::containers::counter::label::Label;
use crate::doc::paths::layout::{Held, entries_around, parent, part_of, register_path, row_path};
use crate::doc::paths::register::{is_register, payload, value_at};
use crate::doc::{Doc, DocBug, DocError, Place, Shape};

/// An index of the entries with a marker. It is derived from the store.
#[derive(Clone, Debug, Default)]
pub(in crate::doc) struct Undone {
    /// The container that each shows because of its marker.
    pub(in crate::doc) shown: ByPath<Option<Shape>>,
    /// The entries that [`Doc::update_undone`] has to look at.
    outdated: Vec<Path>,
}

impl Undone {
    pub(in crate::doc) fn shape(&self, entry: &Path) -> Option<Shape> {
        *self.shown.get(entry)?
    }

    /// Notes that something at this path has changed.
    pub(in crate::doc) fn touch(&mut self, path: PathRef<'_>) {
        if self.shown.is_empty() {
            return;
        }
        let own = is_register(path).then(|| parent(path, 1));
        for entry in entries_around(path).chain(own) {
            let entry = entry.to_path();
            if self.shown.get(&entry).is_some() && self.outdated.last() != Some(&entry) {
                self.outdated.push(entry);
            }
        }
    }

    /// Notes that an event was added or removed.
    pub(in crate::doc) fn touch_event(&mut self, event: Live<'_>) {
        self.touch(event.path);
        if Label::of(event).is_some_and(Label::is_marker) {
            // A faulty replica can put a marker into a top-level counter, which has no entry.
            self.outdated
                .extend(entries_around(event.path).last().map(PathRef::to_path));
        }
    }
}

impl Doc {
    /// What an entry holds: the last write, the winner among concurrent ones, or an undone container with contents.
    pub(in crate::doc) fn held(&self, entry: &Path) -> Option<Held<'_>> {
        match value_at(&self.store, &register_path(entry.as_ref())) {
            Some(value) => Held::trusted(value),
            None => self.undone.shape(entry).map(Held::Container),
        }
    }

    /// Whether a container exists, or would if it had contents.
    pub(in crate::doc) fn can_show(&self, place: &Place) -> bool {
        place.enclosing().all(|(entry, shape)| {
            match value_at(&self.store, &register_path(entry.as_ref())) {
                Some(value) => Held::trusted(value) == Some(Held::Container(shape)),
                // An entry can have markers of several types, and shows the first that has contents. The undo that
                // asks may be about to change which one that is, so every marked type counts.
                None => self.markers(&entry).contains(&Label::Undone(shape)),
            }
        })
    }

    /// Whether an entry has no value, and the creation of such a container in it was undone.
    pub(in crate::doc) fn is_undone(&self, entry: &Path, shape: Shape) -> bool {
        value_at(&self.store, &register_path(entry.as_ref())).is_none()
            && self.markers(entry).contains(&Label::Undone(shape))
    }

    pub(in crate::doc) fn mark_undone(
        &mut self,
        entry: &Path,
        shape: Shape,
    ) -> Result<(), DocError> {
        if self.injects(DocBug::UndoneContainerStaysHidden) {
            return Ok(());
        }
        self.mark(entry, Label::Undone(shape))?;
        Ok(())
    }

    /// Call this before an edit that may empty a container.
    ///
    /// A marked container shows only while it has contents. A user who deletes its last key expects an empty container
    /// to remain, so a second marker makes it show without any.
    pub(in crate::doc) fn keep(&mut self, place: &Place) -> Result<(), DocError> {
        if !self.undone.shown.is_empty() {
            let entry = parent(place.path.as_ref(), 1).to_path();
            if self.undone.shape(&entry) == Some(place.shape) {
                self.mark(&entry, Label::Kept(place.shape))?;
            }
        }
        Ok(())
    }

    /// Brings the index up to date, and with it the order of lists and the notes for change events.
    pub(in crate::doc) fn update_undone(&mut self) {
        // A marked counter shows only if it has contents, and its index answers that. So that index goes first.
        self.counters.update(&self.store);
        if self.undone.outdated.is_empty() {
            return;
        }
        // Whether a container has contents depends on whether those within it show. An inner entry's path sorts after
        // the outer one's, so the reverse order settles it first.
        for entry in distinct(core::mem::take(&mut self.undone.outdated))
            .into_iter()
            .rev()
        {
            let register = register_path(entry.as_ref());
            let markers = self.markers(&entry);
            let shows = |&shape: &Shape| {
                markers.contains(&Label::Undone(shape))
                    && value_at(&self.store, &register).is_none()
                    && (markers.contains(&Label::Kept(shape))
                        || self.has_contents(&Place::in_entry(&entry, shape)))
            };
            let new = Shape::ALL.into_iter().find(shows);
            let old = core::mem::replace(self.undone.shown.get_or_insert(entry.as_ref()), new);
            if markers.is_empty() {
                self.undone.shown.remove(entry.as_ref());
            }
            if old != new {
                self.settle(register.as_ref());
                self.note_shown(&register, old, false);
                self.note_shown(&register, new, true);
            }
        }
    }

    /// Notes a container that appears or disappears as if a write had done it. No real event has the counter zero.
    pub(in crate::doc) fn note_shown(
        &mut self,
        register: &Path,
        shape: Option<Shape>,
        is_added: bool,
    ) {
        if let Some(shape) = shape {
            let event = Live {
                dot: Dot {
                    replica: ReplicaId::default(),
                    counter: 0,
                },
                at: Micros::ZERO,
                path: register.as_ref(),
                payload: &payload(Micros::ZERO, &Held::Container(shape).to_value()),
            };
            self.note(event, is_added, false);
        }
    }

    fn mark(&mut self, entry: &Path, marker: Label) -> Result<(), DocError> {
        let rows = entry.child(Shape::Counter.segment());
        // At the depth limit, a container can have no contents, and peers would refuse the marker.
        let fits = part_of(row_path(&rows, self.store.replica()).as_ref()).is_some();
        if fits && !self.markers(entry).contains(&marker) {
            self.write_row(&rows, marker, 0)?;
        }
        Ok(())
    }

    /// The markers of an entry.
    pub(in crate::doc) fn marker_events(&self, entry: &Path) -> impl Iterator<Item = Live<'_>> {
        let rows = self.group(&entry.child(Shape::Counter.segment()), MARKERS);
        rows.into_iter()
            .filter(|row| Label::from_time(row.at).is_marker())
    }

    fn markers(&self, entry: &Path) -> Vec<Label> {
        self.marker_events(entry)
            .map(|marker| Label::from_time(marker.at))
            .collect()
    }
}
