//! Undo: remove the events that a step added, and make those again that it removed.
//!
//! An event that is made again keeps its time and its payload. That identifies it for earlier steps, and it does not
//! win over a write that another replica made in the meantime. A character is identified by its position.

use alloc::vec::Vec;

use super::counter::{is_restored, is_row, total};
use super::layout::{self, amount, is_container, moved_path, row_path};
use super::notes::{ALL, Filter, NONE, Note, net};
use super::text_diff::TextDiff;
use super::{Doc, DocError, DocRule, Place};
use crate::Micros;
use crate::{Dot, Live, Path};

/// The data needed to revert the local edits of one step (transaction). See [`Doc::undo`].
#[derive(Clone, Debug, Default)]
pub struct Undo {
    /// Sorted by path.
    notes: Vec<Note>,
    /// Concurrent values that the step left at the paths where it removed something.
    bystanders: Vec<Dot>,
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
            if notes[0].run.is_some() {
                return notes.len() > 1 && TextDiff::of(&mut notes.iter()).is_empty();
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
            // The step may have created the container, or those around it.
            let is_around = || place.path.as_ref().is_under(layout::parent(path, 1));
            place.holds(path) || is_container(Live::from(&note.event)) && is_around()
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
    /// A value that was overwritten or deleted since stays as it is. A container that the step created is removed
    /// only if it is empty afterwards. What the step added to a counter is subtracted.
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or exhausted, or if this replica's total in a counter would
    /// overflow.
    pub fn undo(&mut self, now: Micros, undo: &Undo) -> Result<(), DocError> {
        debug_assert!(undo.notes.is_sorted_by_key(|note| &note.event.path));
        let paths = || undo.notes.chunk_by(|a, b| a.event.path == b.event.path);
        // Paths at which the removed events may come back.
        let mut free = Vec::new();
        // Containers last. Their paths sort after those of the containers within them.
        for containers in [false, true] {
            for notes in paths() {
                let creates = |note: &Note| note.is_added && is_container(Live::from(&note.event));
                if notes.iter().any(creates) == containers && self.retract(now, notes)? {
                    free.push(notes);
                }
            }
        }
        // A container has to be back before its contents. Each pass restores one more level.
        loop {
            let mut blocked = Vec::new();
            for &notes in &free {
                if !self.restore(notes, &undo.bystanders)? {
                    blocked.push(notes);
                }
            }
            if blocked.len() == free.len() {
                return Ok(());
            }
            free = blocked;
        }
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
            let start = doc.notes.as_ref().map_or(0, Vec::len);
            let result = steps.iter().rev().try_for_each(|step| doc.undo(now, step));
            *redo = doc.undone_from(start);
            result
        })
    }

    fn undone_from(&self, start: usize) -> Undo {
        let notes = self.notes.as_deref().unwrap_or_default();
        let mut undo = Undo::default();
        for note in net(&notes[start..], true) {
            if !note.is_added && note.run.is_none() {
                undo.bystanders
                    .extend(self.store.live_under(&note.event.path).map(|live| live.dot));
            }
            undo.notes.push(note.clone());
        }
        undo
    }

    /// Removes what a step added at one path. Returns whether what it removed there should come back.
    fn retract(&mut self, now: Micros, notes: &[Note]) -> Result<bool, DocError> {
        let path = &notes[0].event.path;
        if notes[0].run.is_some() {
            self.erase_text(now, path, &TextDiff::of(&mut notes.iter()).added.pieces())?;
            return Ok(true);
        }
        if is_row(path.as_ref()) {
            self.retract_row(now, notes)?;
            return Ok(true);
        }
        let mut is_free = notes.iter().all(|note| !note.is_added);
        for added in events(notes, true) {
            if is_container(added) && self.keeps(DocRule::UndoKeepsOthersEdits) {
                let entry = layout::parent(added.path, 1).to_path();
                let moved = moved_path(&entry);
                let is_content =
                    |live: Live<'_>| live.path != added.path && live.path != moved.as_ref();
                let replaces_its_like =
                    events(notes, false).any(|old| old.payload == added.payload);
                if !replaces_its_like && self.contents(&entry).any(is_content) {
                    continue;
                }
            } else if is_container(added) {
                self.record(now, &layout::parent(added.path, 1).to_path(), None, ALL)?;
            }
            is_free |= self.remove_event(now, path, added)?;
        }
        Ok(is_free)
    }

    fn retract_row(&mut self, now: Micros, notes: &[Note]) -> Result<(), DocError> {
        let counter = layout::parent(notes[0].event.path.as_ref(), 2).to_path();
        let before = events(notes, false).find(|row| !is_restored(*row));
        // A step has several sums if an undo or a repair wrote the row in between.
        let mut replaced = 0;
        for note in notes {
            let added = Live::from(&note.event);
            let sum = amount(added.payload).unwrap_or(0);
            match (note.is_added, is_restored(added)) {
                (false, true) => continue,
                (false, false) => {
                    replaced = sum;
                    continue;
                }
                (true, true) => _ = self.remove_event(now, &counter, added)?,
                (true, false) if self.is_counted(&counter, added.dot) => {
                    self.add_to_row(now, &counter, replaced.wrapping_sub(sum))?;
                }
                (true, false) => {}
            }
            // A row that the step created goes away once it adds up to nothing.
            let row = row_path(&counter, self.store.replica());
            let is_own = |live: Live<'_>| live.path == row.as_ref() || live.path == added.path;
            let is_own_sum = |live: Live<'_>| is_own(live) && !is_restored(live);
            for part in [&is_own as Filter<'_>, &is_own_sum] {
                let sum = total(
                    &counter,
                    &mut self.store.live_under(&counter).filter(|live| part(*live)),
                );
                if before.is_none() && sum == 0 {
                    self.record(now, &counter, None, part)?;
                }
            }
        }
        Ok(())
    }

    /// Removes an event, or its copies if it was deleted and restored. Returns whether there was one.
    fn remove_event(
        &mut self,
        now: Micros,
        under: &Path,
        event: Live<'_>,
    ) -> Result<bool, DocError> {
        let is_live = self.store.get(event.dot) == Some(event);
        let revision = self.revision;
        self.record(now, under, None, &|live| {
            is_copy(live, event) && (!is_live || live.dot == event.dot)
        })?;
        Ok(self.revision != revision)
    }

    /// Makes the events again that a step removed at one path. Returns `false` if their container is missing.
    fn restore(&mut self, notes: &[Note], bystanders: &[Dot]) -> Result<bool, DocError> {
        let path = &notes[0].event.path;
        let Some(place) = Place::around(path.as_ref()).filter(|place| self.exists(place)) else {
            return Ok(false);
        };
        if notes[0].run.is_some() {
            for (run, text) in TextDiff::of(&mut notes.iter()).removed.iter() {
                self.restore_text(path, run, text)?;
            }
        } else if is_row(path.as_ref()) {
            let was_subtracted = events(notes, true).any(|row| !is_restored(row));
            for row in events(notes, false).filter(|row| is_restored(*row) || !was_subtracted) {
                self.restore_amount(&place.path, row)?;
            }
        } else if self
            .store
            .live_under(path)
            .all(|live| bystanders.contains(&live.dot))
        {
            for event in events(notes, false) {
                self.record(event.at, path, Some(event.payload), NONE)?;
            }
        }
        Ok(true)
    }
}

fn is_copy(one: Live<'_>, other: Live<'_>) -> bool {
    (one.at, one.payload) == (other.at, other.payload)
}

/// The events that were added, or those that were removed.
fn events(notes: &[Note], added: bool) -> impl Iterator<Item = Live<'_>> {
    let notes = notes.iter().filter(move |note| note.is_added == added);
    notes.map(|note| Live::from(&note.event))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doc::{Held, Key, Shape};
    use crate::{NodeId, ReplicaId};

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
            (0..insertions).for_each(|_| doc.insert_text(now, &text, 0, "a").unwrap());
            doc.delete_text(now, &text, 0, deleted).unwrap();
            assert_eq!(doc.changes().1.changes_nothing(), expected);
        }
    }
}
