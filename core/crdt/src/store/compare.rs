//! Computing the difference between two sets of live events.
//!
//! A *slot* is a handle to an event in one set. Concurrent writes can leave several live events at one path, and
//! `shares_path` returns whether a slot's event is one of several.

use core::cmp::Ordering;

use super::live::LiveSet;
use super::run::Slot;
use crate::{MergeReport, PathRef};

/// Adds to `report` the changes that replacing `ours` with `theirs` would make: added paths, removed paths, and removed
/// dots (`removed`). The caller adds the inserted dots. Takes one pass over both sets in path order.
pub(super) fn compare(ours: &LiveSet, theirs: &LiveSet, report: &mut MergeReport) {
    let (our_slots, their_slots) = (ours.slots(), theirs.slots());
    let mut our_cursor = Cursor::new(ours, &our_slots);
    let mut their_cursor = Cursor::new(theirs, &their_slots);
    loop {
        let order = match (our_cursor.slots.first(), their_cursor.slots.first()) {
            // Equal dots have equal paths, so the paths need not be read.
            (Some(&our), Some(&their)) if ours.dot(our) == theirs.dot(their) => {
                if !ours.shares_path(our) && !theirs.shares_path(their) {
                    our_cursor.advance(1);
                    their_cursor.advance(1);
                    continue;
                }
                Ordering::Equal
            }
            (Some(_), Some(_)) => our_cursor.path().cmp(&their_cursor.path()),
            (Some(_), None) => Ordering::Less,
            (None, Some(_)) => Ordering::Greater,
            (None, None) => return,
        };
        // Consume the smaller path, or both paths if they are equal. `their_group` is their events at that path.
        let mut their_group = &[][..];
        if order.is_ge() {
            if order.is_gt() {
                report
                    .added
                    .extend(their_cursor.path().map(PathRef::to_path));
            }
            their_group = their_cursor.advance_path();
        }
        if order.is_le() {
            if order.is_lt() {
                report
                    .removed
                    .extend(our_cursor.path().map(PathRef::to_path));
            }
            // Each of our events at this path is removed unless `their_group` has its dot. Both are sorted by dot.
            for &slot in our_cursor.advance_path() {
                let dot = ours.dot(slot);
                while let [next, rest @ ..] = their_group
                    && theirs.dot(*next) < dot
                {
                    their_group = rest;
                }
                if their_group
                    .first()
                    .is_none_or(|&next| theirs.dot(next) != dot)
                {
                    report.removed_dots.push(dot);
                }
            }
        }
    }
}

/// A cursor over the slots of a live set, in path order.
struct Cursor<'a> {
    set: &'a LiveSet,
    /// The remaining slots.
    slots: &'a [Slot],
    /// The cached path of the first remaining slot.
    path: Option<PathRef<'a>>,
}

impl<'a> Cursor<'a> {
    fn new(set: &'a LiveSet, slots: &'a [Slot]) -> Self {
        Self {
            set,
            slots,
            path: None,
        }
    }

    /// Returns the next path, or `None` at the end.
    #[inline]
    fn path(&mut self) -> Option<PathRef<'a>> {
        if self.path.is_none() {
            self.path = self.slots.first().map(|&slot| self.set.path_of(slot));
        }
        self.path
    }

    /// Advances past all slots of the next path, and returns them.
    #[inline]
    fn advance_path(&mut self) -> &'a [Slot] {
        if !self.set.shares_path(self.slots[0]) {
            return self.advance(1);
        }
        self.advance_shared_path()
    }

    #[inline(never)]
    fn advance_shared_path(&mut self) -> &'a [Slot] {
        let path = self.path();
        // Check `shares_path` first, which is cheaper than reading and comparing the path.
        let has_same_path =
            |slot: &&Slot| self.set.shares_path(**slot) && Some(self.set.path_of(**slot)) == path;
        let others = self.slots.iter().skip(1).take_while(has_same_path).count();
        self.advance(1 + others)
    }

    fn advance(&mut self, count: usize) -> &'a [Slot] {
        let (passed, rest) = self.slots.split_at(count);
        self.slots = rest;
        self.path = None;
        passed
    }
}
