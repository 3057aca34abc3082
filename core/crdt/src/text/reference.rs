//! A text event that refers to a neighbouring character instead of repeating its position.
//!
//! A position is a whole path, and most of its steps are also those of a neighbour. A receiver that has the neighbour
//! can copy their bytes.
//!
//! ```text
//! payload   = front, steps shared with the neighbour, rest     front = text, head of the first position
//! reference = front, number of the neighbour's bytes that are not shared, rest as a string, check (2 bytes)
//! ```

use alloc::vec::Vec;

use super::Texts;
use super::format::skip_head;
use super::position::Position;
use super::spans::{Span, Spans};
use crate::codec::{DecodeError, Reader, hash, put_bytes, put_varint};
use crate::path::order::common_prefix;
use crate::{Dot, LiveEvent, Path, VersionVector};

/// With fewer shared bytes, a reference is no shorter than the payload.
const FEWEST_SHARED: usize = 8;

/// The payload of a text event, encoded against a character that is older than the event.
#[derive(Debug)]
pub struct Reference {
    pub event: Dot,
    pub neighbour: Dot,
    pub bytes: Vec<u8>,
}

impl Texts {
    /// Encodes a text event that holds the characters `new`, which lie beyond `since`. Returns `None` if that saves
    /// nothing.
    pub fn refer(
        &self,
        event: &LiveEvent,
        new: &Spans,
        since: &VersionVector,
    ) -> Option<Reference> {
        let mut reader = Reader::new(&event.payload);
        let front = read_front(&mut reader).ok()?;
        let own = reader.ahead();
        // A reference saves too little of a payload this short, so the search for a neighbour is skipped.
        if own.len() <= FEWEST_SHARED + 2 {
            return None;
        }
        let text = self.visible(&event.path);
        let first = text.select(new).into_iter().next()?.run;
        let (neighbour, position) = text.closest_neighbour(&first, since)?;
        let steps = steps_of(&position);
        let shared = common_prefix(&steps, own);
        if shared < FEWEST_SHARED {
            return None;
        }
        let mut bytes = front.to_vec();
        put_varint(&mut bytes, (steps.len() - shared) as u64);
        put_bytes(&mut bytes, &own[shared..]);
        bytes.extend_from_slice(&check(&own[..shared]));
        Some(Reference {
            event: event.dot,
            neighbour,
            bytes,
        })
    }

    /// Reads a reference, and returns the payload. Returns `None` if the neighbour is not here, or if its dot belongs
    /// to a character at another position because a replica ID was reused.
    pub fn resolve(
        &self,
        path: &Path,
        neighbour: Dot,
        reader: &mut Reader<'_>,
    ) -> Result<Option<Vec<u8>>, DecodeError> {
        let front = read_front(reader)?;
        let unshared = reader.varint()?;
        let rest = reader.bytes()?;
        let expected = reader.take(2)?;
        // Most keystrokes follow the one before, so the neighbour is usually near the last edit. Only otherwise is the
        // whole text searched.
        let recent = self.visible(path).find_recent(neighbour);
        let position = recent.map(Position::from).or_else(|| {
            let found = self.select(path, &Spans::new(&[Span::of(neighbour)]));
            Some(found.first()?.run.at(0).into())
        });
        Ok(position.and_then(|position| {
            let steps = steps_of(&position);
            let shared = &steps[..steps.len().checked_sub(usize::try_from(unshared).ok()?)?];
            (check(shared) == expected).then(|| [front, shared, rest].concat())
        }))
    }
}

/// The encoded steps of a position, without the head that counts them.
fn steps_of(position: &Position) -> Vec<u8> {
    // `read_front` expects a text before the head. The byte 0 is an empty one.
    let mut bytes = Vec::with_capacity(64);
    bytes.push(0);
    position.put(&mut bytes);
    let front = read_front(&mut Reader::new(&bytes)).map_or(0, <[u8]>::len);
    bytes.copy_within(front.., 0);
    bytes.truncate(bytes.len() - front);
    bytes
}

/// Reads the part of a payload before its first step: the text of the first layer, and the head of its first position.
fn read_front<'a>(reader: &mut Reader<'a>) -> Result<&'a [u8], DecodeError> {
    let start = reader.ahead();
    reader.bytes()?;
    skip_head(reader)?;
    Ok(&start[..start.len() - reader.rest()])
}

/// Returns the low 16 bits of the hash of the shared steps. They show whether the receiver has copied the same bytes.
fn check(steps: &[u8]) -> [u8; 2] {
    let [low, high, ..] = hash(steps).to_le_bytes();
    [low, high]
}
