//! Keeping hidden edits for undo, after they were swept out of the document to keep them from a new reader.
//!
//! The step that deleted their container takes them over, as if it had seen and removed them itself.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::text::{Deletion, Span, Spans};
use quorate_crdt::{Live, VersionVector};

use super::undo::Undo;
use crate::doc::containers::counter::label::is_row;
use crate::doc::migrations::is_repair;
use crate::doc::notes::{Note, net};
use crate::doc::paths::layout::{is_container, parent};
use crate::doc::{Doc, Held, Place, RegisterWrite as _};

/// The time of the deletions that [`Doc::sweep_hidden`] makes. No user made them, so undo may bring their events back.
pub(in crate::doc) const SWEEP_TIME: Micros = Micros::ZERO;

/// The hidden edits that were swept in one step, in the order of their paths.
pub(crate) struct Swept(Vec<Note>);

impl Doc {
    /// Returns the hidden edits that were swept in the open step, which began at the version `earlier`.
    pub(crate) fn swept_since(&self, earlier: &VersionVector) -> Swept {
        let mut spans = Vec::new();
        for tombstone in self.store.tombstones_beyond(earlier) {
            if tombstone.at == SWEEP_TIME {
                match Deletion::of(tombstone) {
                    Some(deletion) => spans.extend_from_slice(&deletion.spans),
                    None => spans.extend(tombstone.removes.iter().copied().map(Span::of)),
                }
            }
        }
        let mut swept = Vec::new();
        if spans.is_empty() {
            return Swept(swept);
        }
        let spans = Spans::new(&spans);
        for note in net(self.notes.as_deref().unwrap_or_default(), false) {
            let event = Live::from(&note.event);
            match &note.run {
                _ if note.is_added || note.is_local => {}
                Some(run) => {
                    for piece in run.within(event.payload, &spans) {
                        let mut part = note.clone();
                        (part.event.payload, part.run) = ((*piece.text).into(), Some(piece.run));
                        swept.push(part);
                    }
                }
                None if spans.has(event.dot) && !is_repair(event) => swept.push(note.clone()),
                None => {}
            }
        }
        Swept(swept)
    }
}

impl Swept {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds each edit to the step that deleted the innermost container around it, because only that step can restore
    /// it. Among equals, it takes the last of `steps`.
    pub(crate) fn add_to(&self, steps: &mut [&mut Undo]) {
        let mut deleted = Vec::new();
        for (index, step) in steps.iter().enumerate() {
            deleted.extend(step.deleted_containers().map(|place| (place, index)));
        }
        for note in &self.0 {
            let around = deleted
                .iter()
                .filter(|(place, _)| place.holds(note.event.path.as_ref()));
            if let Some(&(_, index)) = around.max_by_key(|(place, _)| place.as_bytes().len()) {
                steps[index].take_over(note);
            }
        }
    }
}

impl Undo {
    /// The containers that the step has deleted or replaced.
    pub(crate) fn deleted_containers(&self) -> impl Iterator<Item = Place> {
        let removed = self.notes.iter().filter(|note| note.is_removal());
        removed.filter_map(|note| {
            let event = Live::from(&note.event);
            let Held::Container(shape) = is_container(event).then(|| event.held())?? else {
                return None;
            };
            Some(Place::in_entry(&parent(event.path, 1).to_path(), shape))
        })
    }

    fn take_over(&mut self, swept: &Note) {
        let path = &swept.event.path;
        let start = self.notes.partition_point(|note| note.event.path < *path);
        let mut end = self.notes.partition_point(|note| note.event.path <= *path);
        // Undo restores no value under a hidden write, and that must not depend on whether the write was swept.
        if !swept.is_in_text() && !is_row(path.as_ref()) {
            let is_replaced =
                |note: &mut Note| note.is_local && !note.is_added && !note.is_reversal;
            end -= self.notes.extract_if(start..end, is_replaced).count();
        }
        self.notes.insert(end, swept.clone());
    }
}
