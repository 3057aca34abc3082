//! One mark, and its payload.
//!
//! ```text
//! payload = 0, 0, 0, nonce (3 bytes), flags, name, value, overwritten IDs (4 bytes each), position…
//! ```
//!
//! The zeros make it a binary value of a register. Name, value and IDs are each preceded by their length in bytes.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;

use quorate_base::Micros;
use quorate_base::codec::{Reader, put_bytes};
use quorate_crdt::text::{Position, Sequence};
use quorate_crdt::{Dot, Live, Path};

use super::attributes::NULL;
use crate::doc::json::is_json;
use crate::doc::paths::mark::{MarkId, mark_id};
use crate::doc::{Cursor, Stick};

/// The flags have these two bits for the start, and the next two for the end.
const STICKS_RIGHT: u8 = 1;
const HAS_POSITION: u8 = 2;
/// The highest flag. A mark with any higher bit is malformed.
const IS_ISOLATED: u8 = 16;

/// An immutable event that sets or removes one attribute between two cursors. `start` precedes `end`.
#[derive(Debug)]
pub(super) struct Mark {
    /// A hash of the payload and the text. A copy that undo has stored has the same ID, but another dot.
    pub(super) id: MarkId,
    pub(super) dot: Dot,
    pub(super) at: Micros,
    pub(super) name: String,
    /// JSON text.
    pub(super) value: String,
    pub(super) start: Cursor,
    pub(super) end: Cursor,
    /// The overlapping marks of this name that its author saw and kept.
    pub(super) overwrites: Vec<MarkId>,
    /// Whether it belongs to one line end or embed, so that nothing inherits it.
    pub(super) is_isolated: bool,
}

impl Mark {
    /// Returns `None` if the mark is malformed. Every replica then ignores it.
    pub(super) fn decode(text: &Path, event: Live<'_>) -> Option<Arc<Self>> {
        let &[0, 0, 0, _, _, _, flags, ref rest @ ..] = event.payload else {
            return None;
        };
        let mut reader = Reader::new(rest);
        let name = str::from_utf8(reader.bytes().ok()?).ok()?;
        let value = str::from_utf8(reader.bytes().ok()?).ok()?;
        let (overwrites, []) = reader.bytes().ok()?.as_chunks() else {
            return None;
        };
        let (first, last) = Position::decode_range(reader.ahead()).unzip();
        let start = read_cursor(flags, first)?;
        let end = read_cursor(flags >> 2, last)?;
        if flags >= 2 * IS_ISOLATED || !is_json(value) || !start.precedes(&end) {
            return None;
        }
        Some(Arc::new(Self {
            id: mark_id(text, event.payload),
            dot: event.dot,
            at: event.at,
            name: name.into(),
            value: value.into(),
            start,
            end,
            overwrites: overwrites.iter().copied().map(u32::from_le_bytes).collect(),
            is_isolated: flags & IS_ISOLATED != 0,
        }))
    }

    /// Returns the payload of this mark, which lists `overwritten` instead of `self.overwrites`.
    ///
    /// A mark's ID is a hash of its payload. Without the nonce, formatting a range again in the same way would repeat
    /// an ID, and a mark that overwrites the earlier one would hide the new one too.
    pub(super) fn encode(&self, nonce: u64, overwritten: &[Arc<Self>]) -> Vec<u8> {
        let [a, b, c, ..] = nonce.to_le_bytes();
        let isolation = if self.is_isolated { IS_ISOLATED } else { 0 };
        let flags = flags_of(&self.start) | flags_of(&self.end) << 2 | isolation;
        let mut ids = Vec::new();
        for mark in overwritten {
            ids.extend_from_slice(&mark.id.to_le_bytes());
        }
        let mut payload = Vec::from([0, 0, 0, a, b, c, flags]);
        put_bytes(&mut payload, self.name.as_bytes());
        put_bytes(&mut payload, self.value.as_bytes());
        put_bytes(&mut payload, &ids);
        let first = self.start.position.as_ref();
        let last = self.end.position.as_ref();
        // A cursor at an end of the text has no position. If only one has a position, it is written once.
        if let Some(first) = first.or(last) {
            first.put_range(last.unwrap_or(first), &mut payload);
        }
        payload
    }

    /// Returns whether this mark sets its attribute. Otherwise it removes it.
    pub(super) fn has_value(&self) -> bool {
        self.value != NULL
    }

    /// The characters that it covers now.
    pub(super) fn range(&self, characters: &Sequence) -> Range<usize> {
        self.start.index(characters)..self.end.index(characters)
    }
}

fn flags_of(cursor: &Cursor) -> u8 {
    u8::from(cursor.stick == Stick::Right) * STICKS_RIGHT
        + u8::from(cursor.position.is_some()) * HAS_POSITION
}

/// Reads a cursor from the two lowest flags. Returns `None` if they announce a position that the payload lacks.
fn read_cursor(flags: u8, position: Option<Position>) -> Option<Cursor> {
    Some(Cursor {
        position: match flags & HAS_POSITION {
            0 => None,
            _ => Some(position?),
        },
        stick: match flags & STICKS_RIGHT {
            0 => Stick::Left,
            _ => Stick::Right,
        },
    })
}
