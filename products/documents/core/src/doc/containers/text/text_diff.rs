//! The net effect of a step on one text.

use alloc::string::String;
use alloc::vec::Vec;

use quorate_crdt::text::{Parts, Run, Sequence};

use crate::doc::json::text;
use crate::doc::notes::Note;

/// One part of a change to a text. Apply the parts in order, from the start of the text. Lengths count UTF-16 code
/// units. For a Rust string, use [`apply`](Self::apply) or [`to_utf8`](Self::to_utf8).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TextOp {
    /// Keeps this many UTF-16 code units unchanged.
    RetainUtf16(usize),
    /// Inserts this string at the current position.
    Insert(String),
    /// Deletes this many UTF-16 code units at the current position.
    DeleteUtf16(usize),
}

/// The characters that appeared and disappeared, without those that did both.
#[derive(Default)]
pub(in crate::doc) struct TextDiff {
    pub(in crate::doc) added: Sequence,
    pub(in crate::doc) removed: Sequence,
}

impl TextDiff {
    /// Sums up the notes of one text, in the order in which they were made.
    pub(in crate::doc) fn of(notes: &mut dyn Iterator<Item = &Note>) -> Self {
        let mut diff = Self::default();
        for note in notes {
            if let Some(run) = &note.run {
                diff.note(run, &note.event.payload, note.is_added);
            }
        }
        diff
    }

    pub(in crate::doc) fn is_empty(&self) -> bool {
        self.added.is_empty() && self.removed.is_empty()
    }

    /// The characters before the step.
    pub(in crate::doc) fn before(&self, after: &Sequence) -> Sequence {
        let mut before = after.clone();
        for (run, text) in self.added.iter() {
            before.erase(run, text, &mut Vec::new());
        }
        for (run, text) in self.removed.iter() {
            include(&mut before, run, text);
        }
        before
    }

    /// The operations that turn the text before the step into `after`.
    fn ops(&self, after: &Sequence) -> Vec<TextOp> {
        let (mut added, mut removed) = (Vec::new(), Vec::new());
        for (characters, located) in [(&self.added, &mut added), (&self.removed, &mut removed)] {
            for (run, text) in characters.iter() {
                locate(run, text, after, located);
            }
        }
        ops_of(&added, &removed)
    }

    fn note(&mut self, run: &Run, text: &[u8], is_added: bool) {
        let (same, opposite) = if is_added {
            (&mut self.added, &mut self.removed)
        } else {
            (&mut self.removed, &mut self.added)
        };
        let mut parts = Parts::of(run, text);
        while let Some(part) = parts.next_in(opposite) {
            if part
                .present
                .as_ref()
                .is_some_and(|present| present.text == part.text)
            {
                opposite.remove(&part);
            } else {
                include(same, &part.run, part.text);
            }
        }
    }
}

/// The operations that replace `deleted` code units by a string.
pub(in crate::doc) fn replacement(deleted: usize, inserted: String) -> Vec<TextOp> {
    let mut ops = Vec::new();
    if deleted > 0 {
        ops.push(TextOp::DeleteUtf16(deleted));
    }
    if !inserted.is_empty() {
        ops.push(TextOp::Insert(inserted));
    }
    ops
}

/// Characters with the index that they have, or would have, in a text.
struct Located<'a> {
    index: usize,
    len: usize,
    text: &'a [u8],
}

fn locate<'a>(run: &'a Run, text: &'a [u8], within: &Sequence, located: &mut Vec<Located<'a>>) {
    let mut parts = Parts::of(run, text);
    while let Some(part) = parts.next_in(within) {
        located.push(Located {
            index: within.index(part.gap),
            len: part.run.len(),
            text: part.text,
        });
    }
}

/// The operations that turn a text into `after`, given all its notes.
pub(in crate::doc) fn text_ops(notes: &[&Note], after: &Sequence) -> Vec<TextOp> {
    // A single note has nothing to be summed up with.
    if let [note] = notes
        && let Some(run) = &note.run
    {
        let mut located = Vec::new();
        locate(run, &note.event.payload, after, &mut located);
        let (added, removed) = located.split_at(if note.is_added { located.len() } else { 0 });
        return ops_of(added, removed);
    }
    TextDiff::of(&mut notes.iter().copied()).ops(after)
}

fn ops_of(mut added: &[Located<'_>], mut removed: &[Located<'_>]) -> Vec<TextOp> {
    let (mut ops, mut done) = (Vec::new(), 0);
    let first = |edits: &[Located<'_>]| edits.first().map_or(usize::MAX, |edit| edit.index);
    while !added.is_empty() || !removed.is_empty() {
        let start = first(added).min(first(removed));
        if start > done {
            ops.push(TextOp::RetainUtf16(start - done));
        }
        done = start;
        let (mut inserted, mut deleted) = (String::new(), 0);
        while first(added) == done {
            inserted.push_str(text(added[0].text));
            (done, added) = (done + added[0].len, &added[1..]);
        }
        while first(removed) <= done {
            (deleted, removed) = (deleted + removed[0].len, &removed[1..]);
        }
        ops.append(&mut replacement(deleted, inserted));
    }
    ops
}

/// Adds the characters of a run that a sequence lacks.
fn include(sequence: &mut Sequence, run: &Run, text: &[u8]) {
    let mut parts = Parts::of(run, text);
    while let Some(part) = parts.next_in(sequence) {
        if part.present.is_none() {
            sequence.insert(part.gap, part.run, part.text);
        }
    }
}
