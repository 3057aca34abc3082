//! Keeping hidden edits for undo, when this replica sweeps them out of the document.
//!
//! The step that deleted their container takes them over, as if it had seen and removed them itself.
//!
//! Invariant: what an undo restores does not depend on tombstones, because those may have been pruned. So a step takes
//! over only what its own replica sweeps. Suppose that Bob's hidden edit disappears here through a merge. Either a
//! server has swept it, and it should come back, or Bob has deleted it, and it must not. Only the tombstone tells the
//! two apart, and a full state can arrive without it. Both therefore count as a deletion.

use alloc::vec::Vec;

use quorate_crdt::Live;

use super::undo::Undo;
use crate::doc::containers::counter::label::is_row;
use crate::doc::migrations::is_repair;
use crate::doc::notes::{Note, net};
use crate::doc::paths::layout::{is_container, parent};
use crate::doc::{Doc, Held, Place, RegisterWrite as _};

/// The hidden edits that one sweep has removed, in the order of their paths.
pub(crate) struct Swept(Vec<Note>);

impl Doc {
    /// Returns what was removed since the open step had `start` notes. Only sweeps may have happened since.
    pub(crate) fn swept_since(&self, start: usize) -> Swept {
        let notes = self.notes.as_deref().unwrap_or_default();
        let mut swept = Vec::new();
        for note in net(&notes[start..], false) {
            // A note with the counter zero stands for no event: see `note_shown`.
            let is_edit = note.run.is_some()
                || note.event.dot.counter != 0 && !is_repair(Live::from(&note.event));
            if is_edit && !note.is_added {
                swept.push(note.clone());
            }
        }
        Swept(swept)
    }
}

impl Swept {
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
    fn deleted_containers(&self) -> impl Iterator<Item = Place> {
        let removed = self.notes.iter().filter(|note| note.is_removal());
        removed.filter_map(|note| {
            let event = Live::from(&note.event);
            let Held::Container(shape) = is_container(event).then(|| event.held())?? else {
                return None;
            };
            Some(Place::in_entry(&parent(event.path, 1).to_path(), shape))
        })
    }

    /// Makes the removal of a hidden edit part of the step. The notes stay sorted by path.
    fn take_over(&mut self, swept: &Note) {
        let path = &swept.event.path;
        let start = self.notes.partition_point(|note| note.event.path < *path);
        let mut end = self.notes.partition_point(|note| note.event.path <= *path);
        // A deletion can write events itself, such as a counter's cutoffs. Its undo removes those, so none must return.
        let is_own =
            |note: &Note| note.is_added && note.run.is_none() && note.event.dot == swept.event.dot;
        if self.notes[start..end].iter().any(is_own) {
            return;
        }
        // The step removed "A", and Bob's hidden write has replaced it by "B". While "B" is live, undo leaves it and
        // does not restore "A". After the sweep it would restore both, and "A" could win. So the step forgets "A".
        // Characters and additions do not replace each other, and all stay.
        if !swept.is_in_text() && !is_row(path.as_ref()) {
            let is_replaced =
                |note: &mut Note| note.is_local && !note.is_added && !note.is_reversal;
            end -= self.notes.extract_if(start..end, is_replaced).count();
        }
        self.notes.insert(end, swept.clone());
    }
}
