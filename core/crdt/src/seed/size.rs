//! What a tombstone set costs.
//!
//! The seed estimates its memory from the lengths of elements and tags and leaves out the map of
//! removal times, which repeats both and is the largest of the three. Here a size is the exact
//! number of bytes of the JSON form, counted without writing it.

use super::TombstoneOrSet;
use super::tombstone_or_set::TagSets;

/// The exact size of a classic OR-Set's JSON encoding in bytes, by component.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TombstoneSize {
    /// The size of the `addSet` object, in bytes.
    pub add_set: usize,
    /// The size of the `removeSet` object, in bytes.
    pub remove_set: usize,
    /// The size of the `removeTimestamps` object, or of `null` if it is empty, in bytes.
    pub remove_timestamps: usize,
}

/// What surrounds the three parts.
const SHELL: usize = r#"{"addSet":,"removeSet":,"removeTimestamps":}"#.len();
/// An instant in its round-trip form, with quotes.
const INSTANT: usize = r#""2026-03-05T12:34:56.1200000+00:00""#.len();

impl TombstoneSize {
    /// Returns the size of the whole JSON document, in bytes.
    pub fn total(self) -> usize {
        SHELL + self.add_set + self.remove_set + self.remove_timestamps
    }
}

impl TombstoneOrSet {
    /// Returns the exact size of the set's JSON encoding in bytes, by component. O(tags).
    pub fn size(&self) -> TombstoneSize {
        let times = self.remove_timestamps.keys();
        TombstoneSize {
            add_set: tag_sets(&self.add_set),
            remove_set: tag_sets(&self.remove_set),
            remove_timestamps: if self.remove_timestamps.is_empty() {
                "null".len()
            } else {
                list(times.map(|key| string(key) + 1 + INSTANT))
            },
        }
    }
}

fn tag_sets(sets: &TagSets) -> usize {
    list(
        sets.iter()
            .map(|(element, tags)| string(element) + 1 + list(tags.iter().map(|tag| string(tag)))),
    )
}

/// Items between brackets or braces, with commas.
fn list(items: impl Iterator<Item = usize>) -> usize {
    let (count, bytes) = items.fold((0, 0), |(count, bytes), item| (count + 1, bytes + item));
    2 + bytes + usize::saturating_sub(count, 1)
}

/// A string between quotes, escaped where JSON demands it.
fn string(text: &str) -> usize {
    let escaped = text.bytes().map(|byte| match byte {
        b'"' | b'\\' | 0x08 | b'\t' | b'\n' | 0x0c | b'\r' => 2,
        0..=0x1f => r"\u0000".len(),
        _ => 1,
    });
    2 + escaped.sum::<usize>()
}
