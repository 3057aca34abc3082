//! Texts whose lines are the blocks of a rich-text editor. Their edits keep one user's typing out of other lines.
//!
//! A *boundary* is a newline or a fence, which opens or closes a node such as a table cell.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::Path;
use quorate_crdt::text::{Parts, Placement, Sequence};

use super::api::EMBED;
use super::attributes::FormattedOp;
use super::mark::Mark;
use super::view::View;
use crate::doc::containers::text::text_diff::TextDiff;
use crate::doc::json::text;
use crate::doc::notes::Note;
use crate::doc::{Cursor, Doc, DocError, Place, Stick, TextOp};

const FENCE: &str = "$fence";

/// The functions that find blocks. Only `configure_blocks` names them, so a program without an editor does not link
/// them.
#[derive(Debug)]
pub(super) struct BlockRules {
    follows_boundary: fn(&Doc, &Path, usize) -> bool,
    list_new: fn(&Doc, &[Note], &mut Vec<Cursor>),
    keep_used: fn(&Doc, &[Note], &[Cursor], &mut Sequence) -> Sequence,
}

/// A boundary that a step has inserted.
struct Boundary {
    index: usize,
    /// Whether it belongs to a fenced node that the step has inserted.
    is_fenced: bool,
    /// Whether characters of other steps come before it, in its line or fenced node.
    is_occupied: bool,
}

impl Doc {
    /// For editor bindings: treats the lines of a text as blocks in this replica's later edits. This is not saved.
    #[doc(hidden)]
    pub fn configure_blocks(&mut self, text: &Place) {
        if self.block_rules(&text.path).is_none() {
            self.marks.block_texts.push(text.path.clone());
        }
        self.marks.block_rules = Some(&BlockRules {
            follows_boundary: |doc, text, index| doc.view(text).follows_boundary(index),
            list_new: Self::list_unoccupied,
            keep_used: Self::keep_used_blocks,
        });
    }

    /// Whether an index is at the start of a block, or between two.
    pub(in crate::doc) fn starts_block(&self, text: &Path, index: usize) -> bool {
        self.block_rules(text)
            .is_some_and(|rules| (rules.follows_boundary)(self, text, index))
    }

    /// Where the insertions go with which `ops` start.
    pub(super) fn placement(&self, text: &Path, index: usize, ops: &[FormattedOp]) -> Placement {
        let mut placement = Placement::Anywhere;
        if !self.starts_block(text, index) {
            return placement;
        }
        for FormattedOp { op, attributes } in ops {
            let TextOp::Insert(string) = op else { break };
            let ends_line = string.as_bytes().last() == Some(&b'\n');
            placement = if ends_line || attributes.get(FENCE).is_some() {
                Placement::First
            } else {
                Placement::Last
            };
        }
        placement
    }

    /// Lists the boundaries of the blocks that a step has just added to a text, without those that split a block.
    pub(in crate::doc) fn list_new_blocks(&self, notes: &[Note], ends: &mut Vec<Cursor>) {
        if let Some(rules) = self.block_rules(&notes[0].event.path) {
            (rules.list_new)(self, notes, ends);
        }
    }

    /// Removes the characters and marks that a step added to a text.
    ///
    /// A block that the step added stays if it has other text now, which would otherwise join the next block.
    pub(in crate::doc) fn retract_text(
        &mut self,
        now: Micros,
        notes: &[Note],
        new_blocks: &[Cursor],
    ) -> Result<(), DocError> {
        let text = &notes[0].event.path;
        let mut added = TextDiff::of(&mut notes.iter()).added;
        let kept = match self.block_rules(text) {
            Some(rules) => (rules.keep_used)(self, notes, new_blocks, &mut added),
            None => Sequence::default(),
        };
        self.erase_text(now, text, &added.pieces())?;
        for note in notes.iter().filter(|note| note.is_added && note.is_mark()) {
            let mark = Mark::decode(text, (&note.event).into());
            if !mark.is_some_and(|mark| mark.is_isolated && !mark.range(&kept).is_empty()) {
                self.revert_mark(now, note)?;
            }
        }
        Ok(())
    }

    fn block_rules(&self, text: &Path) -> Option<&'static BlockRules> {
        self.marks
            .block_rules
            .filter(|_| self.marks.block_texts.contains(text))
    }

    fn list_unoccupied(&self, notes: &[Note], ends: &mut Vec<Cursor>) {
        let text = &notes[0].event.path;
        for boundary in self.boundaries(notes) {
            if !boundary.is_occupied {
                ends.push(self.view(text).cursor(boundary.index, Stick::Right));
            }
        }
    }

    /// Moves the boundaries of the new blocks that have other text out of `added`, and returns them.
    fn keep_used_blocks(
        &self,
        notes: &[Note],
        new_blocks: &[Cursor],
        added: &mut Sequence,
    ) -> Sequence {
        let view = self.view(&notes[0].event.path);
        let is_in_use = |boundary: &Boundary| {
            let is_same = |end: &Cursor| {
                let own = view.cursor(boundary.index, Stick::Right);
                own.compare(end).is_eq()
            };
            boundary.is_occupied && new_blocks.iter().any(is_same)
        };
        let boundaries = self.boundaries(notes);
        // With only some of its cells, a row or a column would shift the others.
        let keeps_fenced = boundaries.iter().any(|it| it.is_fenced && is_in_use(it));
        let mut kept = Sequence::default();
        for boundary in &boundaries {
            if boundary.is_fenced && keeps_fenced || is_in_use(boundary) {
                for piece in &view.pieces(&(boundary.index..boundary.index + 1)) {
                    added.erase(&piece.run, &piece.text, &mut Vec::new());
                    kept.insert(kept.find(piece.run.at(0)), piece.run.clone(), &piece.text);
                }
            }
        }
        kept
    }

    /// The boundaries that the notes of one text have inserted and that are still there, in order.
    fn boundaries(&self, notes: &[Note]) -> Vec<Boundary> {
        let mut boundaries = Vec::new();
        let view = self.view(&notes[0].event.path);
        let mut index = 0;
        let mut depth = 0;
        let mut is_occupied = false;
        for (run, bytes) in TextDiff::of(&mut notes.iter()).added.iter() {
            let mut parts = Parts::of(run, bytes);
            while let Some(part) = parts.next_in(view.characters) {
                let Some(present) = &part.present else {
                    continue;
                };
                let start = view.characters.index(part.gap);
                is_occupied |= start > index && (depth > 0 || !view.follows_boundary(start));
                index = start;
                for character in text(&present.text).chars() {
                    if let Some(nesting) = view.nesting(index, character) {
                        depth = (depth + nesting).max(0);
                        boundaries.push(Boundary {
                            index,
                            is_fenced: depth > 0 || nesting != 0,
                            is_occupied: core::mem::take(&mut is_occupied),
                        });
                    }
                    index += character.len_utf16();
                }
            }
        }
        boundaries
    }
}

impl View<'_> {
    fn follows_boundary(self, index: usize) -> bool {
        let previous = index.saturating_sub(1);
        let character = self.string(&(previous..index)).chars().next();
        character.is_none_or(|character| self.nesting(previous, character).is_some())
    }

    /// If the character at an index is a boundary, returns how it changes the number of open fences.
    fn nesting(self, index: usize, character: char) -> Option<i32> {
        if character != EMBED {
            return (character == '\n').then_some(0);
        }
        let opens = self.at(index).attributes().get(FENCE)? == r#""open""#;
        Some(if opens { 1 } else { -1 })
    }
}
