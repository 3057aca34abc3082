//! Cursors: places in a text that move with edits.

use alloc::vec::Vec;
use core::cmp::Ordering;

use quorate_crdt::text::{Gap, Position, Sequence};

/// A position in a text that moves with edits. It stays valid after its character was deleted and pruned.
///
/// Get one from [`cursor_utf8`](super::Doc::cursor_utf8) or [`cursor_utf16`](super::Doc::cursor_utf16). Any replica can
/// [resolve](super::Doc::cursor_index_utf8) it.
#[derive(Clone, Debug)]
pub struct Cursor {
    /// `None` at the start or the end of the text.
    pub(super) position: Option<Position>,
    pub(super) stick: Stick,
}

/// The neighbour that a [`Cursor`] stays with when text is inserted at its place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stick {
    /// The character before the cursor, or the start of the text.
    Left,
    /// The character after the cursor, or the end of the text.
    Right,
}

impl Cursor {
    pub(super) const START: Self = Self {
        position: None,
        stick: Stick::Left,
    };
    pub(super) const END: Self = Self {
        position: None,
        stick: Stick::Right,
    };

    pub(in crate::doc) fn at(sequence: &Sequence, gap: Gap, stick: Stick) -> Self {
        let neighbour = match stick {
            Stick::Left => sequence.before(gap),
            Stick::Right => sequence.after(gap),
        };
        Self {
            position: neighbour.map(Position::from),
            stick,
        }
    }

    /// Encodes the cursor, to store it or to send it to other replicas.
    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::from([self.stick as u8]);
        if let Some(position) = &self.position {
            position.put(&mut bytes);
        }
        bytes
    }

    /// Decodes a cursor from the output of [`encode`](Self::encode). Returns `None` if the bytes are invalid.
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let (&stick, rest) = bytes.split_first()?;
        let stick = *[Stick::Left, Stick::Right].get(usize::from(stick))?;
        let position = if rest.is_empty() {
            None
        } else {
            Some(Position::decode(rest)?)
        };
        Some(Self { position, stick })
    }

    pub(super) fn index(&self, sequence: &Sequence) -> usize {
        let is_left = self.stick == Stick::Left;
        let Some(position) = self.position.as_ref().map(Position::at) else {
            return if is_left { 0 } else { sequence.len() };
        };
        let gap = sequence.find(position);
        let is_after = is_left
            && sequence
                .after(gap)
                .is_some_and(|next| next.compare(position).is_eq());
        sequence.index(if is_after { sequence.skip(gap, 1) } else { gap })
    }

    /// The order of two cursors in a text that has a character at every position.
    pub(super) fn compare(&self, other: &Self) -> Ordering {
        let rank = |cursor: &Self| match (&cursor.position, cursor.stick) {
            (None, Stick::Left) => 0,
            (Some(_), Stick::Right) => 1,
            (Some(_), Stick::Left) => 2,
            (None, Stick::Right) => 3,
        };
        let positions = match (&self.position, &other.position) {
            (Some(own), Some(theirs)) => own.at().compare(theirs.at()),
            _ => Ordering::Equal,
        };
        positions.then_with(|| rank(self).cmp(&rank(other)))
    }

    pub(super) fn precedes(&self, other: &Self) -> bool {
        self.compare(other).is_lt()
    }
}
