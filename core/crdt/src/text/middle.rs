//! Short positions for a writer that keeps inserting between its own newest characters.
//!
//! Each such insertion would be a child of the one before, and add a step to the path. Instead, the writer opens two
//! adjacent groups that grow towards each other, and puts each character on the side of the gap where it will stay.
//! A wrong guess makes a position longer, but never misplaces a character.

use alloc::sync::Arc;

use super::position::{At, Group, Position};
use super::run::first_char_len;

/// So many insertions in a row must follow the pattern. Ordinary typing seldom reaches this.
const STREAK: usize = 6;
/// A longer string is not split: its step costs little beside its characters.
const LONGEST: usize = 64;

/// One side of the place where the next insertion is expected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Side {
    Before,
    After,
}

/// Detects insertions at a fixed distance from the middle of a text.
#[derive(Clone, Debug, Default)]
pub(crate) struct Middle {
    /// The length of the text after the last insertion.
    length: usize,
    /// Each insertion of the streak was at `(length + offset) / 2`, for every offset in this range.
    offsets: (isize, isize),
    streak: usize,
    /// The groups of the characters before and after the gap. Nothing lies between them.
    groups: Option<[Arc<Group>; 2]>,
}

impl Middle {
    /// Notes an insertion at a UTF-16 index of a text with this length. If it continues the pattern, returns how many
    /// bytes and code units of `string` will lie before the next insertion.
    pub(crate) fn split(
        &mut self,
        length: usize,
        index: usize,
        string: &[u8],
    ) -> Option<(usize, usize)> {
        if string.len() > LONGEST {
            self.interrupt();
            return None;
        }
        let lowest = index.cast_signed() - (length - index).cast_signed();
        self.offsets = (self.offsets.0.max(lowest), self.offsets.1.min(lowest + 1));
        if length != self.length || self.offsets.0 > self.offsets.1 {
            (self.offsets, self.streak, self.groups) = ((lowest, lowest + 1), 0, None);
        }
        self.streak += usize::from(self.streak < STREAK);
        self.length = length + prefix(string, usize::MAX).1;
        let next = self.length.saturating_add_signed(self.offsets.0) / 2;
        (self.streak == STREAK).then(|| prefix(string, next.saturating_sub(index)))
    }

    /// Ends the pattern.
    pub(super) fn interrupt(&mut self) {
        self.length = usize::MAX;
    }

    /// The group for a new character on one side of the gap, if the groups are open. The caller checks its place.
    pub(super) fn group(&self, side: Side) -> Option<&Arc<Group>> {
        Some(&self.groups.as_ref()?[side as usize])
    }

    /// Opens the groups under a new position, which no character will have.
    pub(super) fn open(&mut self, Position { group, rank }: Position) {
        let (counter, writer) = (rank.abs(), group.lane.abs());
        self.groups = Some([-1, 1].map(|sign| {
            let half = Group::new(Some(Arc::clone(&group)), rank, sign * writer);
            Group::new(Some(half), sign * counter, -sign * writer)
        }));
    }
}

/// The position of the character with this counter in one of its writer's groups.
pub(super) fn member(group: &Arc<Group>, counter: i64) -> At<'_> {
    let rank = counter * group.lane.signum();
    At { group, rank }
}

/// The length of the longest prefix with at most `most` code units, in bytes and in code units.
fn prefix(string: &[u8], most: usize) -> (usize, usize) {
    let (mut bytes, mut units) = (0, 0);
    while bytes < string.len() {
        let width = first_char_len(&string[bytes..]);
        if units + 1 + width / 4 > most {
            break;
        }
        (bytes, units) = (bytes + width, units + 1 + width / 4);
    }
    (bytes, units)
}
