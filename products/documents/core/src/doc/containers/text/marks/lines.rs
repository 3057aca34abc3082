//! Texts whose lines are the blocks of a rich-text editor. Their edits keep one user's typing out of other lines.
//!
//! A *boundary* is a newline or a fence. A newline ends a block, and carries that block's attributes. A *fence* is an
//! embed that opens or closes a node, such as a table cell. So a character belongs to the block of the next boundary,
//! and two kinds of edit could move it into another block:
//!
//! - **Concurrent insertions.** One user adds a line above a block while another types at the start of that block.
//!   Both insert between the same two characters. If the typed text sorted first, it would join the new line. So whole
//!   lines are [placed](Doc::placement) first, and typed text last.
//! - **Undo.** One user adds a block, another types into it, and the first undoes. Without its boundary, the typed text
//!   would join the next block. So undo [keeps](Doc::retract_text) the boundary of a new block that is in use.
//!
//! A boundary is *occupied* if its block has characters that its step did not insert. One that is occupied at the end
//! of its own step has split an existing block, and undo must remove it to join the halves again. Only the others
//! end *new blocks*.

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

/// The attribute that makes an embed a fence. Its value is `"open"` or `"close"`.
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
    /// The current index in the text, in UTF-16 code units.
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

    /// Returns whether an index is at the start of a block, or between two. In a text without blocks, none is.
    pub(in crate::doc) fn starts_block(&self, text: &Path, index: usize) -> bool {
        self.block_rules(text)
            .is_some_and(|rules| (rules.follows_boundary)(self, text, index))
    }

    /// Returns where the insertions at the start of `ops` go among concurrent insertions at the same index.
    pub(super) fn placement(&self, text: &Path, index: usize, ops: &[FormattedOp]) -> Placement {
        let mut placement = Placement::Anywhere;
        if !self.starts_block(text, index) {
            return placement;
        }
        // Adjacent insertions stay together, so the last one decides. If it ends with a boundary, they are whole
        // blocks. Otherwise their end is text of the block that follows.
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

    /// Appends a cursor before the boundary of each new block to `ends`. Call this at the end of a step, with its notes
    /// of one text. Later, a new block that someone has typed into cannot be told from a split one.
    pub(in crate::doc) fn list_new_blocks(&self, notes: &[Note], ends: &mut Vec<Cursor>) {
        if let Some(rules) = self.block_rules(&notes[0].event.path) {
            (rules.list_new)(self, notes, ends);
        }
    }

    /// Removes the characters and marks that a step added to a text. `new_blocks` is the result of
    /// [`list_new_blocks`](Self::list_new_blocks) for that step.
    ///
    /// The boundary of a new block stays if the block has other text now, which would otherwise join the next block.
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
            // An isolated mark on a boundary is an attribute of its block, such as "heading", and stays with it.
            let stays = mark.is_some_and(|mark| mark.is_isolated && !mark.range(&kept).is_empty());
            if !stays {
                self.revert_mark(now, note)?;
            }
        }
        Ok(())
    }

    /// Returns `None` unless the lines of this text are blocks.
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
        // If undo kept only the cells that are in use, a new row or column would be incomplete, and would shift the
        // other cells. So if one fenced boundary of the step is in use, all of them stay.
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

    /// Returns the boundaries that a step has inserted and that are still there, in order. The notes are the step's
    /// notes of one text.
    fn boundaries(&self, notes: &[Note]) -> Vec<Boundary> {
        let mut boundaries = Vec::new();
        let view = self.view(&notes[0].event.path);
        // The index after the last character of the step that was visited.
        let mut index = 0;
        // The number of fences that the step has opened, and not closed, before `index`.
        let mut depth = 0;
        // Whether characters of other steps have occupied the next boundary.
        let mut is_occupied = false;
        for (run, bytes) in TextDiff::of(&mut notes.iter()).added.iter() {
            let mut parts = Parts::of(run, bytes);
            while let Some(part) = parts.next_in(view.characters) {
                let Some(present) = &part.present else {
                    // These characters have been deleted since.
                    continue;
                };
                let start = view.characters.index(part.gap);
                // The characters from `index` to `start` are those of other steps. Inside a fence of this step, they
                // always occupy it. Outside, they do not if they end with a boundary: they are whole blocks then.
                let skips_others = start > index;
                is_occupied |= skips_others && (depth > 0 || !view.follows_boundary(start));
                index = start;
                for character in text(&present.text).chars() {
                    if let Some(nesting) = view.nesting(index, character) {
                        // The step may close a fence that it has not opened.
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
    /// Returns whether an index is at the start of the text, or directly after a boundary.
    fn follows_boundary(self, index: usize) -> bool {
        let previous = index.saturating_sub(1);
        let character = self.string(&(previous..index)).chars().next();
        character.is_none_or(|character| self.nesting(previous, character).is_some())
    }

    /// If the character at an index is a boundary, returns how it changes the number of open fences: by 1 or -1 for a
    /// fence, and by 0 for a newline.
    fn nesting(self, index: usize, character: char) -> Option<i32> {
        if character != EMBED {
            return (character == '\n').then_some(0);
        }
        let opens = self.at(index).attributes().get(FENCE)? == r#""open""#;
        Some(if opens { 1 } else { -1 })
    }
}
