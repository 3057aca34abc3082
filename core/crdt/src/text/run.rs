//! Runs: adjacent characters with consecutive ranks and consecutive dots.
//!
//! Their text is valid UTF-8, but is handled as bytes: slicing a `str` would add 5 kB of panic messages and Unicode
//! tables to the download.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::position::{At, Group, Position, mix};
use super::spans::{Span, Spans};
use crate::Dot;

/// The positions and dots of up to 255 bytes of text. The limit keeps every search within a run short.
#[derive(Clone, Debug)]
pub struct Run {
    pub(super) group: Arc<Group>,
    /// The rank of the first character.
    pub(super) rank: i64,
    /// The dot of the first character. Counters rise along the run, or fall if it is in a left lane.
    pub dot: Dot,
    /// The length in code points, in UTF-16 code units and in bytes.
    pub(super) chars: u8,
    pub(super) units: u8,
    pub(super) bytes: u8,
}

/// A run with its characters.
#[derive(Clone, Debug)]
pub struct Piece {
    pub run: Run,
    pub text: Vec<u8>,
}

impl Run {
    /// A run for as much of `text` as fits. Removes that part from `text`, and returns it too.
    pub(super) fn take<'a>(start: Position, dot: Dot, text: &mut &'a [u8]) -> (Self, &'a [u8]) {
        let mut bytes = u8::try_from(text.len()).unwrap_or(u8::MAX);
        while !is_boundary(text, bytes.into()) {
            bytes -= 1;
        }
        let (taken, rest) = text.split_at(bytes.into());
        *text = rest;
        // Each byte starts a character unless it continues one. A character of four bytes, whose first is at least
        // 0xf0, is a surrogate pair in UTF-16.
        let mut chars = bytes;
        let mut pairs = 0;
        if !taken.is_ascii() {
            for &byte in taken {
                chars -= u8::from(is_continuation(byte));
                pairs += u8::from(byte >= 0xf0);
            }
        }
        let run = Self {
            group: start.group,
            rank: start.rank,
            dot,
            chars,
            units: chars + pairs,
            bytes,
        };
        (run, taken)
    }

    /// The characters from offset `from` up to `to`, given the text of this run.
    pub(super) fn slice<'a>(&self, text: &'a [u8], from: u8, to: u8) -> (Self, &'a [u8]) {
        debug_assert!(from <= to && to <= self.chars && self.measures(text));
        let byte = |offset: u8| {
            if self.chars == self.bytes {
                return offset.into();
            }
            (0..offset).fold(0, |byte, _| byte + first_char_len(&text[byte..]))
        };
        let start = self.at(from).into();
        Self::take(start, self.dot_at(from), &mut &text[byte(from)..byte(to)])
    }

    /// Whether the three lengths can be those of this text.
    pub(super) fn measures(&self, text: &[u8]) -> bool {
        text.len() == usize::from(self.bytes)
            && self.chars <= self.units
            && self.units <= self.bytes
    }

    pub fn at(&self, offset: u8) -> At<'_> {
        At {
            group: &self.group,
            rank: self.rank + i64::from(offset),
        }
    }

    /// The length in UTF-16 code units.
    #[expect(clippy::len_without_is_empty, reason = "a run is never empty")]
    pub fn len(&self) -> usize {
        self.units.into()
    }

    pub fn last(&self) -> At<'_> {
        debug_assert!(self.chars > 0, "a stored run is not empty");
        self.at(self.chars - 1)
    }

    pub(super) fn dot_at(&self, offset: u8) -> Dot {
        let by = i64::from(offset) * self.rank.signum();
        Dot::new(self.dot.replica, self.dot.counter.wrapping_add_signed(by))
    }

    pub fn span(&self) -> Span {
        let more = u64::from(self.chars - 1);
        let first = self
            .dot
            .counter
            .wrapping_sub(if self.rank < 0 { more } else { 0 });
        Span {
            replica: self.dot.replica,
            first,
            last: first.wrapping_add(more),
        }
    }

    /// The parts of this run whose dots are in `spans`, given its text.
    pub fn within(&self, text: &[u8], spans: &Spans) -> Vec<Piece> {
        let mut pieces = Vec::new();
        let mut start = 0;
        for offset in 0..=self.chars {
            if offset == self.chars || !spans.has(self.dot_at(offset)) {
                if start < offset {
                    pieces.push(self.slice(text, start, offset).into());
                }
                start = offset.saturating_add(1);
            }
        }
        pieces
    }

    /// The same positions under the dots from `first` on.
    #[must_use]
    pub fn renumbered(mut self, first: Dot) -> Self {
        self.dot = first;
        if self.rank < 0 {
            self.dot.counter += u64::from(self.chars - 1);
        }
        self
    }

    /// How far the counters of the dots are from the ranks: zero, unless the characters were deleted and restored.
    pub(super) fn shift(&self) -> u64 {
        self.dot.counter.wrapping_sub(self.rank.unsigned_abs())
    }

    /// Whether both could be one run, apart from their length.
    pub(super) fn is_continued_by(&self, next: &Self) -> bool {
        let end = self.at(self.chars);
        end.rank == next.rank
            && self.dot_at(self.chars) == next.dot
            && end.compare(next.at(0)).is_eq()
    }

    /// Appends another run if it continues this one and fits. Returns whether it did.
    pub(super) fn absorb(&mut self, next: &Self) -> bool {
        let fits = next.bytes <= u8::MAX - self.bytes && self.is_continued_by(next);
        if fits {
            self.chars += next.chars;
            self.units += next.units;
            self.bytes += next.bytes;
            debug_assert!(self.chars <= self.units && self.units <= self.bytes);
        }
        fits
    }

    /// How many of the characters precede a position.
    pub(super) fn count_before(&self, position: At<'_>) -> u8 {
        let (own, other) = self.at(0).fork(position);
        if own.lane != 0 {
            return self.chars * u8::from(own.compare(other).is_lt());
        }
        let count = other.rank - own.rank + i64::from(other.lane > 0);
        u8::try_from(count.min(self.chars.into())).unwrap_or(0)
    }

    /// A sum over the characters, so that it does not depend on how a text is divided into runs.
    pub(super) fn hash(&self, text: &[u8]) -> u64 {
        const STRIDE: u64 = 0x9e37_79b9_7f4a_7c15;
        let author = mix(mix(self.dot.replica.node.0) ^ self.dot.replica.incarnation);
        let seed = mix(mix(author ^ self.shift()) ^ self.group.hash);
        let mut name = seed.wrapping_add(self.rank.cast_unsigned().wrapping_mul(STRIDE));
        let mut sum = 0_u64;
        let mut character = 0;
        for &byte in text {
            if is_continuation(byte) {
                character = character << 8 | u64::from(byte);
            } else {
                name = name.wrapping_add(STRIDE);
                character = byte.into();
            }
            sum = sum.wrapping_add((name ^ name >> 32).wrapping_mul(character + 1));
        }
        sum
    }
}

impl From<(Run, &[u8])> for Piece {
    fn from((run, text): (Run, &[u8])) -> Self {
        let text = text.into();
        Self { run, text }
    }
}

/// Whether a character starts at this byte, or the text ends before it.
pub(crate) fn is_boundary(text: &[u8], index: usize) -> bool {
    index >= text.len() || !is_continuation(text[index])
}

pub(super) fn first_char_len(text: &[u8]) -> usize {
    text[0].leading_ones().max(1) as usize
}

fn is_continuation(byte: u8) -> bool {
    byte & 0xc0 == 0x80
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use crate::text::position::tests::position;
    use crate::{NodeId, ReplicaId};

    pub(crate) fn dot(node: u64, counter: u64) -> Dot {
        Dot::new(ReplicaId::first(NodeId(node)), counter)
    }

    /// A run that replica 1 has typed, with groups of its own.
    pub(crate) fn typed(steps: &[(i64, i64)], text: &str) -> Piece {
        let start = position(steps);
        let dot = dot(1, start.rank.unsigned_abs());
        Run::take(start, dot, &mut text.as_bytes()).into()
    }

    #[test]
    fn a_restored_run_has_the_next_dots_in_either_direction() {
        for (step, dots) in [((1, 7), [20, 21, 22]), ((-1, -7), [22, 21, 20])] {
            let run = typed(&[step], "aé😀").run.renumbered(dot(2, 20));
            assert_eq!(
                [0, 1, 2].map(|offset| run.dot_at(offset)),
                dots.map(|counter| dot(2, counter))
            );
            assert_eq!(
                (run.span().start(), run.span().end()),
                (dot(2, 20), dot(2, 22))
            );
        }
    }

    #[test]
    fn a_run_absorbs_only_the_next_position_with_the_next_dot() {
        for (step, first, continues) in [
            ((1, 3), dot(1, 3), true),
            ((1, 4), dot(1, 3), false),
            ((2, 3), dot(1, 3), false),
            ((1, 3), dot(1, 4), false),
            ((1, 3), dot(2, 3), false),
        ] {
            let mut run = typed(&[(1, 1)], "a😀").run;
            let next = typed(&[step], "é😀€").run.renumbered(first);
            assert_eq!(run.absorb(&next), continues);
            let expected = if continues { (5, 7, 14) } else { (2, 3, 5) };
            assert_eq!((run.chars, run.units, run.bytes), expected);
        }
    }
}
