//! Where the [marks](crate::doc::containers::text::marks) of a text are stored.
//!
//! A mark is a binary value in a map. A nested text has that map in its own
//! entry, which hides it from them and deletes it with the text. A top-level text has it under another name, because
//! a map would take the text's key in their JSON.
//!
//! Users may have any name and key, so none is reserved. An event is a mark only if its key is the hash of its payload
//! and its text.

use alloc::vec::Vec;

use quorate_base::codec::{hash, hash_with_seed};
use quorate_crdt::internal::path::END;
use quorate_crdt::{Live, Path, PathRef};

use super::layout::register_path;
use super::register::REGISTER;
use crate::doc::Shape;

/// Replaces the end of a top-level text's name.
const NAME_END: &[u8] = b"\x01marks\0\x01";
/// A key is the byte 1, and the ID in five printable characters.
const KEY_BYTES: usize = 6;
/// How many bytes the path of a mark has from the end of its text's key on.
const TAIL_BYTES: usize = b"\0\x01M\0\x01".len() + KEY_BYTES + END.len() + REGISTER.len();

/// Identifies a mark. Unlike a dot, it survives undo and reconciliation.
pub(in crate::doc) type MarkId = u32;

pub(in crate::doc) fn mark_id(text: &Path, payload: &[u8]) -> MarkId {
    (hash_with_seed(payload, hash(text.as_bytes())) >> 32) as MarkId
}

/// The map that holds the marks of a text.
pub(in crate::doc) fn marks_path(text: &Path) -> Path {
    let entry = text.as_ref().above(1);
    let mut bytes = Vec::from(entry.as_bytes());
    if is_top_level(entry) {
        bytes.truncate(bytes.len() - END.len());
        bytes.extend_from_slice(NAME_END);
    }
    PathRef::trusted(&bytes).child(Shape::Map.segment())
}

/// The entry of a mark in that map.
pub(in crate::doc) fn mark_entry(text: &Path, mut id: MarkId) -> Path {
    let mut key = [1; KEY_BYTES];
    for digit in &mut key[1..] {
        *digit = b'!' + (id % 94) as u8;
        id /= 94;
    }
    marks_path(text).child(&key)
}

/// Whether a mark can have this path. This quick test rules out almost all other events.
#[inline]
pub(in crate::doc) fn may_be_mark(path: PathRef<'_>) -> bool {
    let tail = path.as_bytes().last_chunk::<TAIL_BYTES>();
    matches!(tail, Some([0, 1, b'M', 0, 1, 1, .., b'R', 0, 1]))
}

pub(crate) fn is_mark(event: Live<'_>) -> bool {
    may_be_mark(event.path) && marked_text(event).is_some()
}

/// The path of the text that an event formats, or `None` if the event is no mark.
pub(crate) fn marked_text(event: Live<'_>) -> Option<Path> {
    if !may_be_mark(event.path) {
        return None;
    }
    let text = text_of(event.path.above(3))?;
    let expected = mark_entry(&text, mark_id(&text, event.payload));
    (event.path.above(1) == expected.as_ref()).then_some(text)
}

/// The text whose marks a tombstone at this path deletes. Only for reports: without a payload, a user's key that looks
/// like that of a mark counts too.
pub(crate) fn unmarked_text(tombstone: PathRef<'_>) -> Option<Path> {
    if may_be_mark(register_path(tombstone).as_ref()) {
        return text_of(tombstone.above(2));
    }
    // Clearing a text deletes the whole map. Only a top-level one has a name that says so.
    let entry = tombstone.above(1);
    text_of(entry).filter(|text| is_top_level(entry) && marks_path(text).as_ref() == tombstone)
}

/// The text whose marks are in the map of an entry or a top-level name.
fn text_of(entry: PathRef<'_>) -> Option<Path> {
    let bytes = if is_top_level(entry) {
        [entry.as_bytes().strip_suffix(NAME_END)?, &END].concat()
    } else {
        Vec::from(entry.as_bytes())
    };
    Some(PathRef::trusted(&bytes).child(Shape::Text.segment()))
}

fn is_top_level(entry: PathRef<'_>) -> bool {
    entry.below(2).is_none()
}
