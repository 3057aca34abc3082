//! Marks in change events, undo and `restore`. The note of a mark has the path of its text.

use alloc::vec::Vec;
use core::ops::Range;

use quorate_base::Micros;
use quorate_crdt::{Dot, Path};

use super::attributes::{Attributes, FormattedOp};
use super::index::MarkIndex;
use super::mark::Mark;
use super::view::{View, push, units};
use crate::doc::notes::Note;
use crate::doc::paths::mark::mark_id;
use crate::doc::{Doc, DocBug, DocError, TextOp};

/// The marks that a step added to one text and removed from it.
#[derive(Default)]
struct MarkDiff {
    added: MarkIndex,
    removed: MarkIndex,
    /// The names of both, as a set: the values are empty. No other attribute can have changed.
    names: Attributes,
}

impl Doc {
    /// Adds attributes to the operations of a step on one text. Returns nothing if the step involves none.
    pub(in crate::doc) fn formatted_ops(
        &self,
        text: &Path,
        notes: &[&Note],
        plain: &[TextOp],
    ) -> Vec<FormattedOp> {
        let mut ops = Vec::new();
        // A note without a run is that of a mark. The step may have removed the text's last one.
        if !self.marks.any_in(text) && notes.iter().all(|note| note.run.is_some()) {
            return ops;
        }
        let diff = MarkDiff::of(&mut notes.iter().copied());
        let after = self.view(text);
        let mut index = 0;
        for op in plain {
            let start = index;
            match op {
                TextOp::RetainUtf16(length) => {
                    index += length;
                    diff.retain(after, &(start..index), &mut ops);
                }
                TextOp::Insert(string) => {
                    index += units(string);
                    after.read(&(start..index), &mut ops);
                }
                TextOp::DeleteUtf16(length) => {
                    push(&mut ops, TextOp::DeleteUtf16(*length), Attributes::new());
                }
            }
        }
        diff.retain(after, &(index..after.characters.len()), &mut ops);
        if ops.iter().all(|op| op.attributes.is_empty()) {
            return Vec::new();
        }
        ops.pop_if(|last| matches!(last.op, TextOp::RetainUtf16(_)) && last.attributes.is_empty());
        ops
    }

    /// Lists the marks that a step replaced by one that has been removed since. Undo must not bring them back over the
    /// edit that removed it. The notes are those of one text.
    pub(in crate::doc) fn list_superseded_marks(&self, notes: &[Note], superseded: &mut Vec<Dot>) {
        let text = &notes[0].event.path;
        let characters = self.store.texts.visible(text);
        let diff = MarkDiff::of(&mut notes.iter());
        for added in &diff.added.all() {
            if self.has_mark(text, added.id) {
                continue;
            }
            let outer = added.range(characters);
            for removed in &diff.removed.overlapping(&added.start, &added.end) {
                let inner = removed.range(characters);
                // A mark without characters was deleted with them, and returns with them.
                let was_replaced =
                    !inner.is_empty() && outer.start <= inner.start && inner.end <= outer.end;
                if was_replaced && removed.name == added.name {
                    superseded.push(removed.dot);
                }
            }
        }
    }

    /// Removes the mark that a note has added, or stores the one that it has removed. The copy keeps its ID and time.
    pub(in crate::doc) fn revert_mark(&mut self, now: Micros, note: &Note) -> Result<(), DocError> {
        let event = &note.event;
        let at = if self.injects(DocBug::RestoredMarkGetsNewTime) {
            now
        } else {
            event.at
        };
        let mut formatter = self.formatter(now, &event.path);
        if note.is_added {
            formatter.remove(mark_id(&event.path, &event.payload))
        } else {
            formatter.add(at, &event.payload).map(drop)
        }
    }

    /// Gives a text the marks that it has in `saved`.
    pub(in crate::doc) fn restore_marks(
        &mut self,
        now: Micros,
        saved: &Self,
        text: &Path,
    ) -> Result<(), DocError> {
        let mut formatter = self.formatter(now, text);
        for mark in &formatter.view().marks.all() {
            if !saved.has_mark(text, mark.id) {
                formatter.remove(mark.id)?;
            }
        }
        for mark in &saved.view(text).marks.all() {
            if let Some(event) = saved.store.get(mark.dot) {
                formatter.add(event.at, event.payload)?;
            }
        }
        Ok(())
    }
}

impl MarkDiff {
    fn of(notes: &mut dyn Iterator<Item = &Note>) -> Self {
        let mut diff = Self::default();
        for note in notes.filter(|note| note.is_mark()) {
            let Some(mark) = Mark::decode(&note.event.path, (&note.event).into()) else {
                continue;
            };
            diff.names.set(&mark.name, "");
            if note.is_added {
                diff.added.insert(&mark);
            } else {
                diff.removed.insert(&mark);
            }
        }
        diff
    }

    /// Appends the operations for characters that the step has kept, each with the change of its attributes.
    ///
    /// Only the marks after the step are stored. The marks before it are those, without the added ones and with the
    /// removed ones. Cursors do not depend on the text, so both sets can be laid over the same characters and compared.
    fn retain(&self, after: View<'_>, range: &Range<usize>, ops: &mut Vec<FormattedOp>) {
        let changed = self.extent(after, range);
        let mut done = range.start;
        if !changed.is_empty() {
            let mut earlier = MarkIndex::default();
            for mark in &after.with(&self.removed).overlapping(&changed) {
                earlier.insert(mark);
            }
            let mut later = MarkIndex::default();
            for mark in &after.overlapping(&changed) {
                if self.names.get(&mark.name).is_none() {
                    continue;
                }
                later.insert(mark);
                if !self.added.contains(mark) {
                    earlier.insert(mark);
                }
            }
            push(
                ops,
                TextOp::RetainUtf16(changed.start - done),
                Attributes::new(),
            );
            done = changed.start;
            // Both sets divide the same range, at different indices. Each operation ends where either segment does.
            let old_segments = after.with(&earlier).segments(&changed);
            let mut next_old = 0;
            for new in &after.with(&later).segments(&changed) {
                while done < new.range.end {
                    let old = &old_segments[next_old];
                    let end = old.range.end.min(new.range.end);
                    let change = old.attributes().change_to(&new.attributes());
                    push(ops, TextOp::RetainUtf16(end - done), change);
                    next_old += usize::from(end == old.range.end);
                    done = end;
                }
            }
        }
        push(
            ops,
            TextOp::RetainUtf16(range.end - done),
            Attributes::new(),
        );
    }

    /// Returns the part of a range from the first to the last character that an added or removed mark covers. The
    /// result is empty if there is none.
    fn extent(&self, after: View<'_>, range: &Range<usize>) -> Range<usize> {
        let mut start = range.end;
        let mut end = range.start;
        for marks in [&self.added, &self.removed] {
            for mark in &after.with(marks).overlapping(range) {
                let covered = mark.range(after.characters);
                start = start.min(covered.start);
                end = end.max(covered.end);
            }
        }
        start.max(range.start)..end.min(range.end)
    }
}
