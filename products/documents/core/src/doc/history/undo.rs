//! Undo: remove the events that a step added, and make those again that it removed.
//!
//! An event that is made again keeps its time and its payload. That identifies it for earlier steps, and it does not
//! win over a write that another replica made in the meantime. A character is identified by its position.
//!
//! Invariant: an undo changes only what its own step changed, and reads only live events and the step's notes. It
//! reads no tombstone, so pruning cannot change its result.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::collections::by_replica::sorted_dots;
use quorate_crdt::{Dot, Live, Path, PathRef};

use crate::doc::containers::counter::label::{Label, is_row};
use crate::doc::containers::counter::sums::amount_of;
use crate::doc::containers::text::marks::undo::SurroundingMarks;
use crate::doc::containers::text::text_diff::TextDiff;
use crate::doc::notes::{ALL, NONE, Note, events, net};
use crate::doc::paths::layout::{self, Held, is_container};
use crate::doc::paths::register::{Written, is_stand_in, value_at, value_of};
use crate::doc::{Cursor, Doc, DocBug, DocError, Place, RegisterWrite as _};

/// The data needed to revert the local edits of one step (transaction). See [`Doc::undo`].
#[derive(Clone, Debug, Default)]
pub struct Undo {
    /// Sorted by path.
    pub(super) notes: Vec<Note>,
    /// Concurrent values that the step left at the paths where it removed something, sorted.
    bystanders: Vec<Dot>,
    /// The ends of the blocks that the step added to rich texts.
    new_blocks: Vec<Cursor>,
    surrounding_marks: SurroundingMarks,
}

impl Undo {
    /// Returns whether there are no edits to revert.
    pub fn is_empty(&self) -> bool {
        self.notes.is_empty()
    }

    /// Whether the step only wrote values that were there already.
    pub(crate) fn changes_nothing(&self) -> bool {
        let mut paths = self.notes.chunk_by(|a, b| a.event.path == b.event.path);
        paths.all(|notes| {
            if notes[0].is_in_text() {
                return notes.len() > 1
                    && !notes.iter().any(Note::is_mark)
                    && TextDiff::of(&mut notes.iter()).is_empty();
            }
            if is_row(notes[0].event.path.as_ref()) {
                let total = |added| {
                    events(notes, added)
                        .map(amount_of)
                        .fold(0, i64::wrapping_add)
                };
                return total(true) == total(false);
            }
            let is_same = |note: &Note| note.event.payload == notes[0].event.payload;
            notes.iter().all(is_same) && notes.iter().any(|note| note.is_added != notes[0].is_added)
        })
    }

    /// Returns an `Undo` for only the edits in the containers of `scope`, at any depth.
    #[must_use]
    pub fn within(&self, scope: &[Place]) -> Self {
        let concerns = |place: &Place, note: &Note| {
            let path = note.event.path.as_ref();
            // Writing into a container creates it and those around it, and undoing the write must remove them again.
            // The register of an entry lies one segment below that entry, and its markers lie three below.
            let is_around = |levels| place.path.as_ref().is_under(layout::parent(path, levels));
            let event = Live::from(&note.event);
            place.holds(path)
                || is_container(event) && is_around(1)
                || Label::of(event).is_some_and(Label::is_marker) && is_around(3)
        };
        let is_touched = |place: &&Place| {
            self.notes
                .iter()
                .any(|note| place.holds(note.event.path.as_ref()))
        };
        let touched: Vec<&Place> = scope.iter().filter(is_touched).collect();
        let mut undo = self.clone();
        undo.notes
            .retain(|note| touched.iter().any(|place| concerns(place, note)));
        undo
    }
}

impl Doc {
    /// Returns an [`Undo`], the data needed to revert the document's local edits since the last call of
    /// [`changes`](Self::changes). Merged updates are not part of it.
    pub fn undone(&self) -> Undo {
        self.undone_from(0)
    }

    /// Reverts the edits that `undo` recorded.
    ///
    /// A value or a format that was overwritten or deleted since stays as it is. A container that the step created is
    /// removed only if it is empty afterwards, but redoing a deletion deletes the whole container again. What the step
    /// added to a counter is removed.
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or exhausted.
    pub fn undo(&mut self, now: Micros, undo: &Undo) -> Result<(), DocError> {
        let covered = self.covered_by(&undo.notes);
        self.revert_notes(now, undo)?;
        self.untracked(|doc| doc.renew_uncovered(now, &covered))
    }

    fn revert_notes(&mut self, now: Micros, undo: &Undo) -> Result<(), DocError> {
        debug_assert!(undo.notes.is_sorted_by_key(|note| &note.event.path));
        // The value of a counter depends on several of its rows at once, so they form one unit.
        let paths = || {
            undo.notes
                .chunk_by(|one, next| unit_of(one) == unit_of(next))
        };
        // Suppose that the step removed a container, which now shows again through its marker and Bob's edit. Restoring
        // its write does not make it appear. So that must not count as a reversal, or redo would delete Bob's edit.
        let mut marked = Vec::new();
        for removed in events(&undo.notes, false).filter(|&event| is_container(event)) {
            let entry = layout::parent(removed.path, 1).to_path();
            if self.undone.shape(&entry).map(Held::Container) == removed.held() {
                marked.push(removed.dot);
            }
        }
        let mut superseded = Vec::new();
        let mut reversals = Vec::new();
        for notes in paths().filter(|notes| notes[0].is_in_text()) {
            self.list_superseded_marks(notes, &mut superseded);
            reversals.push((notes, self.begin_reversals(notes, &undo.surrounding_marks)));
        }
        // Paths at which the removed events may come back.
        let mut free = Vec::new();
        for notes in paths().rev() {
            if self.delete_again(now, notes)? {
                free.push(notes);
            }
        }
        // A container that the step created is removed only if it is empty, so its contents must be retracted first.
        // Plain values therefore go in the first pass. In the second, an inner container precedes the outer one,
        // because its kind `M` sorts before the `R` of the outer one's register.
        for containers in [false, true] {
            for notes in paths() {
                let creates = |note: &Note| note.is_added && is_container(Live::from(&note.event));
                if notes.iter().any(creates) == containers && self.retract(now, notes, undo)? {
                    free.push(notes);
                }
                self.undone.touch(notes[0].event.path.as_ref());
                self.update_undone();
            }
        }
        let mut waiting = free.clone();
        // Nothing is restored into a missing container, because it would be hidden. But contents can sort before their
        // container's write, so each pass restores one more level. A pass without an edit leaves only the contents of
        // containers that other users have deleted.
        loop {
            let revision = self.revision;
            let mut blocked = Vec::new();
            for &notes in &waiting {
                if !self.restore_events(now, notes, undo, &marked, &superseded)? {
                    blocked.push(notes);
                }
            }
            if self.revision == revision {
                break;
            }
            waiting = blocked;
        }
        for (notes, reversals) in reversals {
            self.finish_reversals(now, notes, reversals)?;
        }
        for notes in free {
            self.mark_unless_replaced(notes)?;
        }
        for notes in paths() {
            self.undone.touch(notes[0].event.path.as_ref());
        }
        self.update_undone();
        Ok(())
    }

    /// Reverts steps, the last one first, without making that part of the current step. Sets `redo` to what
    /// reverts it in turn. Needs [`watch`](Self::watch).
    pub(crate) fn revert(
        &mut self,
        now: Micros,
        steps: &[Undo],
        redo: &mut Undo,
    ) -> Result<(), DocError> {
        self.untracked(|doc| {
            let start = doc.note_count();
            let result = steps.iter().rev().try_for_each(|step| doc.undo(now, step));
            *redo = doc.undone_from(start);
            result
        })
    }

    fn undone_from(&self, start: usize) -> Undo {
        let notes = self.notes.as_deref().unwrap_or_default();
        let mut undo = Undo::default();
        for note in net(&notes[start..], true) {
            if note.is_removal() && !is_row(note.event.path.as_ref()) {
                undo.bystanders
                    .extend(self.store.live_under(&note.event.path).map(|live| live.dot));
            }
            undo.notes.push(note.clone());
        }
        for notes in undo.notes.chunk_by(|a, b| unit_of(a) == unit_of(b)) {
            if is_row(notes[0].event.path.as_ref()) {
                self.list_bystanders(notes, &mut undo.bystanders);
            } else {
                self.list_new_blocks(notes, &mut undo.new_blocks);
                self.list_surrounding_marks(notes, &mut undo.surrounding_marks);
            }
        }
        undo.bystanders = sorted_dots(undo.bystanders);
        undo
    }

    /// Removes what a step added at one path. Returns whether what it removed there should come back.
    fn retract(&mut self, now: Micros, notes: &[Note], undo: &Undo) -> Result<bool, DocError> {
        let path = &notes[0].event.path;
        if notes[0].is_in_text() {
            self.retract_text(now, notes, &undo.new_blocks)?;
            return Ok(true);
        }
        if is_row(path.as_ref()) {
            self.retract_rows(now, notes)?;
            return Ok(true);
        }
        let mut is_free = notes.iter().all(|note| !note.is_added);
        for note in notes.iter().filter(|note| note.is_added) {
            let added = Live::from(&note.event);
            let entry = layout::parent(added.path, 1).to_path();
            let shape = match added.held().filter(|_| is_container(added)) {
                Some(Held::Container(shape)) if shows_new_container(notes, added) => shape,
                _ => {
                    is_free |= self.remove_event(now, path, added)?;
                    continue;
                }
            };
            if self.injects(DocBug::UndoRemovesSharedContainer) {
                self.record(now, &entry, None, ALL)?;
            }
            if !self.has_contents(&Place::in_entry(&entry, shape))
                && self.remove_event(now, &entry, added)?
            {
                is_free = true;
                if !note.is_reversal {
                    self.note_reversal(path);
                    self.mark_undone(&entry, shape)?;
                }
            }
        }
        Ok(is_free)
    }

    /// Leaves a marker if undo removed a container in favour of an earlier one, and then could not restore that.
    fn mark_unless_replaced(&mut self, notes: &[Note]) -> Result<(), DocError> {
        for added in events(notes, true)
            .filter(|&added| is_container(added) && replaces_its_like(notes, added))
        {
            let is_like = |live: Live<'_>| live.has_value_of(added) && !is_stand_in(live);
            if let Some(Held::Container(shape)) = added.held()
                && !self.store.live_under(&notes[0].event.path).any(is_like)
            {
                self.mark_undone(&layout::parent(added.path, 1).to_path(), shape)?;
            }
        }
        Ok(())
    }

    /// If a step restored a deleted container at this path, deletes it with all its contents. Returns whether it did.
    fn delete_again(&mut self, now: Micros, notes: &[Note]) -> Result<bool, DocError> {
        let path = &notes[0].event.path;
        let is_restored = |note: &Note| {
            let event = Live::from(&note.event);
            note.is_added
                && note.is_reversal
                && is_container(event)
                && shows_new_container(notes, event)
        };
        // A value that another user has written since is not this step's to delete.
        let is_own = |live: Live<'_>| {
            is_stand_in(live) || events(notes, true).any(|added| is_copy(live, added))
        };
        let restored = notes.iter().find(|note| is_restored(note));
        let Some(Held::Container(shape)) = restored.and_then(|note| Live::from(&note.event).held())
        else {
            return Ok(false);
        };
        if value_at(&self.store, path).is_none() || !self.store.live_under(path).all(is_own) {
            return Ok(false);
        }
        let entry = layout::parent(path.as_ref(), 1).to_path();
        let container = Place::in_entry(&entry, shape);
        // The step may have replaced a container of another type, which this undo is about to restore with the edits
        // that are hidden in it. So only this container, its write and its own markers are deleted from the entry.
        self.delete_under(
            now,
            entry.as_ref().above(1),
            &entry,
            &|live| match Label::of(live) {
                Some(Label::Undone(marked) | Label::Kept(marked))
                    if live.path.above(3) == entry.as_ref() =>
                {
                    marked == shape
                }
                _ => live.path == path.as_ref() || container.owns(live),
            },
        )?;
        Ok(true)
    }

    /// Flags the note of the event that was just made at a register.
    fn note_reversal(&mut self, register: &Path) {
        let mut notes = self
            .notes
            .iter_mut()
            .flat_map(|notes| notes.iter_mut().rev());
        if let Some(note) = notes.find(|note| note.is_local && note.event.path == *register) {
            note.is_reversal = true;
        }
    }

    /// Removes an event, or its copies if it was deleted and restored. Returns whether there was one.
    fn remove_event(
        &mut self,
        now: Micros,
        under: &Path,
        event: Live<'_>,
    ) -> Result<bool, DocError> {
        // While the event itself is live, a copy is another user's equal write or restoration, and stays.
        let is_live = self.store.get(event.dot) == Some(event);
        let revision = self.revision;
        self.record(now, under, None, &|live| {
            is_copy(live, event) && live.path == event.path && (!is_live || live.dot == event.dot)
        })?;
        Ok(self.revision != revision)
    }

    /// Makes the events again that a step removed at one path. Returns `false` if their container is missing.
    fn restore_events(
        &mut self,
        now: Micros,
        notes: &[Note],
        undo: &Undo,
        marked: &[Dot],
        superseded: &[Dot],
    ) -> Result<bool, DocError> {
        let path = &notes[0].event.path;
        if is_row(path.as_ref()) {
            return self.restore_rows(notes, &undo.bystanders);
        }
        if !Place::around(path.as_ref()).is_some_and(|place| self.can_show(&place)) {
            return Ok(false);
        }
        if notes[0].is_in_text() {
            for (run, text) in TextDiff::of(&mut notes.iter()).removed.iter() {
                self.restore_text(path, run, text)?;
            }
            for note in notes.iter().filter(|note| !note.is_added && note.is_mark()) {
                if !superseded.contains(&note.event.dot) {
                    self.revert_mark(now, note)?;
                }
            }
            return Ok(true);
        }
        // Any live value that the step did not leave here was written since. It stays, and nothing competes with it.
        let was_left = |live: Live<'_>| is_stand_in(live) || undo.bystanders.contains(&live.dot);
        if !self.store.live_under(path).all(was_left) {
            return Ok(true);
        }
        // If the step undid a creation, this undo repeats that creation. Otherwise it reverses a deletion, and is
        // flagged so that a redo deletes the whole container again.
        let was_undone = notes.iter().any(|note| !note.is_added && note.is_reversal);
        for event in events(notes, false) {
            self.record(event.at, path, Some(event.payload), NONE)?;
            if is_container(event) && !was_undone && !marked.contains(&event.dot) {
                self.note_reversal(path);
            }
        }
        Ok(true)
    }
}

/// The path of a note, or that of its counter.
fn unit_of(note: &Note) -> PathRef<'_> {
    let path = note.event.path.as_ref();
    if is_row(path) {
        layout::parent(path, 2)
    } else {
        path
    }
}

/// Whether a step replaced a container by one of the same kind, so that undo leaves one in any case.
fn replaces_its_like(notes: &[Note], added: Live<'_>) -> bool {
    wins_among(notes, false, added)
}

/// Whether a step made a container appear by adding this event. Undo also restores the hidden losers of conflicts.
fn shows_new_container(notes: &[Note], added: Live<'_>) -> bool {
    wins_among(notes, true, added) && !replaces_its_like(notes, added)
}

/// Whether an event has the value that wins among those that a step added to a register, or among those it removed.
fn wins_among(notes: &[Note], added: bool, event: Live<'_>) -> bool {
    let winner = events(notes, added).filter_map(Written::of).max();
    winner.map(|written| written.value) == value_of(event.payload)
}

fn is_copy(one: Live<'_>, other: Live<'_>) -> bool {
    (one.at, one.payload) == (other.at, other.payload)
}

#[cfg(test)]
mod tests {
    use quorate_base::NodeId;
    use quorate_crdt::ReplicaId;

    use super::*;
    use crate::doc::{Held, Key, Shape};

    #[test]
    fn a_step_changes_nothing_only_if_it_leaves_the_values_that_it_found() {
        let (map, text) = (
            Place::new("a", Shape::Map).unwrap(),
            Place::new("b", Shape::Text).unwrap(),
        );
        let (mut doc, now) = (Doc::new(ReplicaId::first(NodeId(1))), Micros(1));
        doc.watch(true);
        for (value, expected) in [("1", false), ("1", true), ("2", false)] {
            doc.put(now, &map, Key::Name("a"), Held::Json(value))
                .unwrap();
            assert_eq!(doc.changes().1.changes_nothing(), expected);
        }
        for (insertions, deleted, expected) in
            [(1, 0, false), (1, 1, true), (2, 2, true), (2, 1, false)]
        {
            (0..insertions).for_each(|_| doc.insert_text_utf16(now, &text, 0, "a").unwrap());
            doc.delete_text_utf16(now, &text, 0, deleted).unwrap();
            assert_eq!(doc.changes().1.changes_nothing(), expected);
        }
    }
}
