//! Edits to a text field, and how they move when other edits come first. Offsets count UTF-16 code units.
//!
//! A field is ahead of its document while a request is in flight, and for as long as an input method composes.

use serde::{Deserialize, Serialize};

/// Replaces a range of a text.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Splice {
    pub(crate) start: usize,
    pub(crate) deleted: usize,
    pub(crate) inserted: String,
}

impl Splice {
    /// Returns the edit that turned `old` into `new` and left the caret at `caret`, or `None` if they are equal.
    pub(crate) fn between(old: &[u16], new: &[u16], caret: usize) -> Option<Self> {
        let is_low = |unit: Option<&u16>| unit.is_some_and(|unit| unit & 0xfc00 == 0xdc00);
        // The caret tells which of several equal characters was typed.
        let ends = old.iter().rev().zip(new.iter().rev());
        let mut end = ends.take_while(|(old, new)| old == new).count();
        end = end.min(new.len().saturating_sub(caret));
        end -= usize::from(is_low(new.get(new.len() - end)));
        let (old_rest, new_rest) = (&old[..old.len() - end], &new[..new.len() - end]);
        let starts = old_rest.iter().zip(new_rest);
        let mut start = starts.take_while(|(old, new)| old == new).count();
        start -= usize::from(is_low(new.get(start)) || is_low(old.get(start)));
        (old != new).then(|| Self {
            start,
            deleted: old_rest.len() - start,
            inserted: String::from_utf16_lossy(&new_rest[start..]),
        })
    }

    pub(crate) fn inserted_len(&self) -> usize {
        self.inserted.encode_utf16().count()
    }

    /// Applies the edit as far as it lies within `text`, which may be the beginning of a longer one.
    pub(crate) fn apply(&self, text: &mut Vec<u16>) {
        if self.start <= text.len() {
            let rest = text.split_off(text.len().min(self.start + self.deleted));
            text.truncate(self.start);
            text.extend(self.inserted.encode_utf16());
            text.extend_from_slice(&rest);
        }
    }

    /// Returns where an offset is after this edit. It stays before text that is inserted at it.
    pub(crate) fn shift(&self, offset: usize) -> usize {
        if offset <= self.start {
            offset
        } else {
            offset.max(self.start + self.deleted) - self.deleted + self.inserted_len()
        }
    }

    /// Returns the edits that have this one's effect after `earlier`. They never delete what `earlier` inserted.
    pub(crate) fn after(self, earlier: &[Self]) -> Vec<Self> {
        let mut start = self.start;
        let mut ranges = vec![(self.start, self.start + self.deleted)];
        for edit in earlier {
            start = edit.shift(start);
            let end = edit.start + edit.deleted;
            let moved = |offset: usize| offset - edit.deleted + edit.inserted_len();
            for (from, to) in std::mem::take(&mut ranges) {
                if from < to.min(edit.start) {
                    ranges.push((from, to.min(edit.start)));
                }
                if from.max(end) < to {
                    ranges.push((moved(from.max(end)), moved(to)));
                }
            }
        }
        // From the end to the start, so that no edit moves the next.
        let mut edits = Vec::new();
        for &(from, to) in ranges.iter().rev() {
            edits.push(Self {
                start: from,
                deleted: to - from,
                inserted: String::new(),
            });
        }
        match edits.last_mut() {
            Some(last) if last.start == start => last.inserted = self.inserted,
            _ => edits.push(Self {
                start,
                deleted: 0,
                inserted: self.inserted,
            }),
        }
        edits
    }
}

#[cfg(test)]
mod tests {
    use super::Splice;

    fn units(text: &str) -> Vec<u16> {
        text.encode_utf16().collect()
    }

    fn splice(start: usize, deleted: usize, inserted: &str) -> Splice {
        Splice {
            start,
            deleted,
            inserted: inserted.to_owned(),
        }
    }

    #[test]
    fn the_caret_tells_which_character_was_typed() {
        let between = |caret| Splice::between(&units("aa"), &units("aaa"), caret);
        assert_eq!(between(1), Some(splice(0, 0, "a")));
        assert_eq!(between(3), Some(splice(2, 0, "a")));
        assert_eq!(Splice::between(&units("aa"), &units("aa"), 1), None);
    }

    #[test]
    fn no_edit_splits_a_surrogate_pair() {
        // These share their first unit, and then their second.
        for (old, new) in [("😀", "😁"), ("\u{1f600}", "\u{1fa00}")] {
            for caret in [0, 2] {
                let edit = Splice::between(&units(old), &units(new), caret);
                assert_eq!(edit, Some(splice(0, 2, new)));
            }
        }
    }

    #[test]
    fn a_late_edit_deletes_only_what_its_author_saw() {
        let ranges = || (0..=4).flat_map(|start| (0..=4 - start).map(move |len| (start, len)));
        for ((start, len), (other_start, other_len)) in
            ranges().flat_map(|own| ranges().map(move |other| (own, other)))
        {
            let (other, mut text) = ([splice(other_start, other_len, "XY")], units("0123"));
            other[0].apply(&mut text);
            for edit in splice(start, len, "ab").after(&other) {
                edit.apply(&mut text);
            }
            let text = String::from_utf16(&text).expect("ASCII");
            let is_kept = |index: &usize| {
                !(start..start + len).contains(index)
                    && !(other_start..other_start + other_len).contains(index)
            };
            let kept: Vec<String> = (0..4).filter(is_kept).map(|it| it.to_string()).collect();
            assert!(text.contains("ab") && text.contains("XY"), "{text}");
            assert_eq!(text.replace("ab", "").replace("XY", ""), kept.concat());
            let before = text
                .split("ab")
                .next()
                .expect("a first part")
                .replace("XY", "");
            assert_eq!(before.len(), (0..start).filter(is_kept).count(), "{text}");
        }
    }
}
