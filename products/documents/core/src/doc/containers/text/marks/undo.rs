//! Undo of formatting, character by character.
//!
//! Undo removes the marks that a step added, and stores those again that it removed. That is exact until another user
//! formats the same text: their marks do not overwrite one that returns, and their edits may have collected one that
//! the step had covered. So undo then compares each character with what it should show, and writes marks where they
//! differ.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;

use quorate_base::Micros;
use quorate_crdt::internal::path::ByPath;
use quorate_crdt::text::Parts;
use quorate_crdt::{Path, ReplicaId};

use super::index::MarkIndex;
use super::key_of;
use super::mark::Mark;
use super::view::Segment;
use crate::doc::containers::text::text_diff::TextDiff;
use crate::doc::notes::Note;
use crate::doc::{Cursor, Doc, DocError, Place};

/// The marks that overlapped those of a step when it ended, under their text and name.
#[derive(Clone, Debug, Default)]
pub(in crate::doc) struct SurroundingMarks(ByPath<MarkIndex>);

/// The reversal of what one step did to one attribute of a text.
pub(in crate::doc) struct Reversal {
    text: Path,
    /// The step's mark that starts first.
    first: Arc<Mark>,
    /// The step's mark that ends last.
    last: Arc<Mark>,
    added: Vec<Arc<Mark>>,
    /// The surrounding marks before the step: `after`, without those that the step added and with those it removed.
    before: MarkIndex,
    /// The surrounding marks at the end of the step.
    after: MarkIndex,
    /// The marks between `first` and `last` when the undo began, which include later edits.
    current: MarkIndex,
}

/// Characters that show a wrong value, and the mark whose value they should show.
struct Correction {
    range: Range<usize>,
    /// `None` if they should not have the attribute.
    like: Option<Arc<Mark>>,
}

impl Doc {
    /// Records the marks around those of a step, which undo needs after later edits have collected them. Call this at
    /// the end of the step, with its notes of one text.
    pub(in crate::doc) fn list_surrounding_marks(
        &self,
        notes: &[Note],
        surrounding: &mut SurroundingMarks,
    ) {
        let text = &notes[0].event.path;
        for (mark, _) in marks_of(notes) {
            let index = surrounding
                .0
                .get_or_insert(key_of(text, &mark.name).as_ref());
            for other in &self.marks.of(text).overlapping(&mark.start, &mark.end) {
                if other.name == mark.name {
                    index.insert(other);
                }
            }
        }
    }

    /// Returns a reversal for each attribute that a step changed in a text. Call this before undo changes anything,
    /// with the step's notes of that text.
    pub(in crate::doc) fn begin_reversals(
        &mut self,
        notes: &[Note],
        surrounding: &SurroundingMarks,
    ) -> Vec<Reversal> {
        let text = &notes[0].event.path;
        let mut reversals = Vec::new();
        let mut by_name = ByPath::<Option<usize>>::default();
        for (mark, is_added) in marks_of(notes) {
            let key = key_of(text, &mark.name);
            let index = *by_name.get_or_insert(key.as_ref()).get_or_insert_with(|| {
                let after = surrounding.0.get(&key).unwrap_or(MarkIndex::EMPTY);
                reversals.push(Reversal::new(text, &mark, after));
                reversals.len() - 1
            });
            reversals[index].include(mark, is_added);
        }
        for reversal in &mut reversals {
            self.marks.index_by_name();
            let named = self.marks.named(&key_of(text, &reversal.first.name));
            let (start, end) = reversal.bounds();
            for mark in &named.overlapping(start, end) {
                reversal.current.insert(mark);
            }
        }
        reversals
    }

    /// Corrects the characters that show a wrong value. Call this after undo has reverted the characters and the marks
    /// of the same notes.
    pub(in crate::doc) fn finish_reversals(
        &mut self,
        now: Micros,
        notes: &[Note],
        reversals: Vec<Reversal>,
    ) -> Result<(), DocError> {
        let text = &notes[0].event.path;
        // Undo restores nothing in a deleted container.
        if reversals.is_empty()
            || !Place::around(text.as_ref()).is_some_and(|it| self.can_show(&it))
        {
            return Ok(());
        }
        let characters = self.store.texts.visible(text);
        let mut restored = Vec::new();
        for (run, bytes) in TextDiff::of(&mut notes.iter()).removed.iter() {
            let mut parts = Parts::of(run, bytes);
            while let Some(part) = parts.next_in(characters) {
                if let Some(present) = &part.present {
                    let start = characters.index(part.gap);
                    restored.push(start..start + present.run.len());
                }
            }
        }
        for reversal in reversals {
            self.correct(now, reversal, &restored)?;
        }
        Ok(())
    }

    /// Writes the marks that one attribute needs to show the right values.
    fn correct(
        &mut self,
        now: Micros,
        mut reversal: Reversal,
        restored: &[Range<usize>],
    ) -> Result<(), DocError> {
        // Undo has removed the step's marks, except the attributes of a block that it keeps for another user's text.
        // Those count as if they had been there before the step, or the correction would remove them.
        for mark in &reversal.added {
            if self.has_mark(&reversal.text, mark.id) {
                reversal.before.insert(mark);
            }
        }
        let name = &reversal.first.name;
        for Correction { range, like } in self.corrections(&reversal, restored) {
            let mut formatter = self.formatter(now, &reversal.text);
            match &like {
                Some(mark) if mark.is_isolated => {
                    for index in range {
                        formatter.set(&(index..index + 1), name, &mark.value, true)?;
                    }
                }
                _ => drop(formatter.set(&range, name, value_of(like.as_ref()), false)?),
            }
        }
        Ok(())
    }

    /// Compares what each character shows with what it [should show](Reversal::wanted), and returns the differences.
    ///
    /// `restored` has the characters that undo has brought back, in order.
    fn corrections(&self, reversal: &Reversal, restored: &[Range<usize>]) -> Vec<Correction> {
        let view = self.view(&reversal.text);
        let (start, end) = reversal.bounds();
        let range = start.index(view.characters)..end.index(view.characters);
        let reverted = self
            .marks
            .named(&key_of(&reversal.text, &reversal.first.name));
        let lists = [
            &reversal.before,
            &reversal.after,
            &reversal.current,
            reverted,
        ]
        .map(|marks| view.with(marks).divide(&range, true));
        // The four sets of marks divide the same range, at different indices. Each round takes the characters up to the
        // nearest end of a segment or edge of a restored range, so that nothing changes among them.
        let mut rests = lists.each_ref().map(Vec::as_slice);
        let mut corrections = Vec::<Correction>::new();
        let mut start = range.start;
        while let [Some(before), Some(after), Some(current), Some(reverted)] =
            rests.map(<[Segment]>::first)
        {
            let ends = [before, after, current, reverted].map(|segment| segment.range.end);
            // Restored characters showed nothing that another user could have changed, so their marks alone decide.
            let next = restored.get(restored.partition_point(|it| it.end <= start));
            let is_restored = next.is_some_and(|it| it.start <= start);
            let edge = next.map_or(range.end, |it| if is_restored { it.end } else { it.start });
            let end = ends.into_iter().fold(edge, usize::min);
            let like = Reversal::wanted([before, after, current], self.store.replica());
            if !is_restored && value_of(like.as_ref()) != value_of(reverted.shown().first()) {
                match corrections.last_mut() {
                    Some(last) if last.is_continued_by(start, like.as_ref()) => {
                        last.range.end = end;
                    }
                    _ => corrections.push(Correction {
                        range: start..end,
                        like,
                    }),
                }
            }
            // Drop each segment that ends here.
            for rest in &mut rests {
                *rest = &rest[usize::from(rest[0].range.end == end)..];
            }
            start = end;
        }
        corrections
    }
}

impl Reversal {
    fn new(text: &Path, mark: &Arc<Mark>, after: &MarkIndex) -> Self {
        Self {
            text: text.clone(),
            first: Arc::clone(mark),
            last: Arc::clone(mark),
            added: Vec::new(),
            before: after.clone(),
            after: after.clone(),
            current: MarkIndex::default(),
        }
    }

    /// Takes one more mark that the step added or removed, and reverts it in `before`.
    fn include(&mut self, mark: Arc<Mark>, is_added: bool) {
        if mark.start.precedes(&self.first.start) {
            self.first = Arc::clone(&mark);
        }
        if self.last.end.precedes(&mark.end) {
            self.last = Arc::clone(&mark);
        }
        if is_added {
            self.before.remove(&mark);
            self.added.push(mark);
        } else {
            self.before.insert(&mark);
        }
    }

    fn bounds(&self) -> (&Cursor, &Cursor) {
        (&self.first.start, &self.last.end)
    }

    /// Returns the mark whose value a character should show after the undo, or `None` if it should show no value.
    ///
    /// The segments have the marks of one name, so each shows at most one.
    fn wanted([before, after, current]: [&Segment; 3], own: ReplicaId) -> Option<Arc<Mark>> {
        let shown = current.shown().pop();
        // If the value differs from the one that the step left, a later edit has set it. Undo must not revert that.
        if value_of(shown.as_ref()) != value_of(after.shown().first()) {
            return shown;
        }
        // The value is unchanged, but another user may have set the same value since, or one that lost to the step's.
        // As in a map, that edit stays. Only without one does the value from before the step return.
        let others =
            current.filtered(&|mark| mark.dot.replica != own && !after.is_covered_by(mark));
        if others.is_bare() {
            return before.shown().pop();
        }
        // If the step set the value, undo takes it away and uncovers the other user's. If not, it changes nothing.
        let is_of_step = after.shown().iter().any(|mark| !before.is_covered_by(mark));
        if is_of_step {
            others.shown().pop()
        } else {
            shown
        }
    }
}

impl Correction {
    fn is_continued_by(&self, start: usize, like: Option<&Arc<Mark>>) -> bool {
        let is_isolated = |mark: Option<&Arc<Mark>>| mark.is_some_and(|mark| mark.is_isolated);
        self.range.end == start
            && value_of(self.like.as_ref()) == value_of(like)
            && is_isolated(self.like.as_ref()) == is_isolated(like)
    }
}

fn value_of(mark: Option<&Arc<Mark>>) -> &str {
    mark.map_or(super::attributes::NULL, |mark| &mark.value)
}

/// The marks among the notes of one text, each with whether it was added.
fn marks_of(notes: &[Note]) -> impl Iterator<Item = (Arc<Mark>, bool)> {
    let marks = notes.iter().filter(|note| note.is_mark());
    marks.filter_map(|note| {
        Some((
            Mark::decode(&note.event.path, (&note.event).into())?,
            note.is_added,
        ))
    })
}
