//! The writers of a text's characters.

use alloc::string::String;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::text::{Gap, Position, Sequence, Spans};
use quorate_crdt::{Dot, Live, PathRef};

use super::edit::utf8;
use crate::doc::{Doc, Place};

/// Adjacent characters of a text that one replica wrote with consecutive sequence numbers.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct TextRun {
    /// The ID of the first character. Its `replica` wrote the whole run.
    pub dot: Dot,
    /// The characters. Each code point is one event.
    pub text: String,
    /// Whether the sequence numbers fall from one character to the next, as in text that was typed backwards.
    pub is_backwards: bool,
}

/// Returns the visible characters of a text in order, divided into runs of at most 255 bytes.
///
/// The result is empty if `text` is not a text or does not exist. A character that undo restored belongs to the
/// replica that undid.
pub fn text_runs(doc: &Doc, text: &Place) -> Vec<TextRun> {
    let mut runs = Vec::new();
    for (run, text) in doc.characters(text).iter() {
        runs.push(TextRun {
            dot: run.dot,
            text: utf8(text).into(),
            is_backwards: run.dot != run.span().start(),
        });
    }
    runs
}

/// Adjacent characters of one writer. A comparison lists them as one edit.
pub(super) struct Passage {
    pub(super) first: Position,
    pub(super) last: Position,
    /// The dot of the first character.
    dot: Dot,
    text: Vec<u8>,
}

impl Passage {
    /// Divides the characters with these dots into passages, in order. A passage ends where the writer changes, or
    /// where a character with none of these dots comes between.
    pub(super) fn all(sequence: &Sequence, dots: &Spans) -> Vec<Self> {
        let mut passages = Vec::<Self>::new();
        for piece in sequence.select(dots) {
            let first = piece.run.at(0);
            let last = piece.run.last().into();
            let before = sequence.before(sequence.find(first));
            match passages.last_mut() {
                Some(passage)
                    if passage.dot.replica == piece.run.dot.replica
                        && before.is_some_and(|it| it.compare(passage.last.at()).is_eq()) =>
                {
                    passage.last = last;
                    passage.text.extend_from_slice(&piece.text);
                }
                _ => passages.push(Self {
                    first: first.into(),
                    last,
                    dot: piece.run.dot,
                    text: piece.text,
                }),
            }
        }
        passages
    }

    /// The passage as an event whose payload is its text.
    pub(super) fn event<'a>(&'a self, path: PathRef<'a>) -> Live<'a> {
        Live {
            dot: self.dot,
            at: Micros::ZERO,
            path,
            payload: &self.text,
        }
    }

    /// The characters before and after the passage, in a text that has it. `None` at an end of the text.
    pub(super) fn neighbours(&self, sequence: &Sequence) -> [Option<(Position, Dot)>; 2] {
        let before = sequence.before(sequence.find(self.first.at()));
        let after = sequence.skip(sequence.find(self.last.at()), 1);
        [
            before.and_then(|before| character(sequence, sequence.find(before))),
            character(sequence, after),
        ]
    }
}

/// Whether a text has a character at a position.
pub(super) fn has_position(sequence: &Sequence, position: &Position) -> bool {
    let next = sequence.after(sequence.find(position.at()));
    next.is_some_and(|next| next.compare(position.at()).is_eq())
}

/// Returns the position and the dot of the character after a gap, or `None` at the end of the text.
fn character(sequence: &Sequence, gap: Gap) -> Option<(Position, Dot)> {
    let position = sequence.after(gap)?.into();
    let pieces = sequence.range(gap, sequence.skip(gap, 1));
    Some((position, pieces.first()?.run.dot))
}
