//! What is different between two sets of live dots.

use core::cmp::Ordering;

use super::live::LiveSet;
use super::run::Slot;
use crate::{MergeReport, PathRef};

/// Walks along the paths of both. Reports what vanishes and what comes where one takes over the other, but for the
/// names of new dots.
pub(super) fn compare(ours: &LiveSet, theirs: &LiveSet, report: &mut MergeReport) {
    let (our_slots, their_slots) = (ours.slots(), theirs.slots());
    let mut here = Walk::along(ours, &our_slots);
    let mut there = Walk::along(theirs, &their_slots);
    loop {
        let order = match (here.slots.first(), there.slots.first()) {
            // One dot has one path, which need not be looked at.
            (Some(&our), Some(&their)) if ours.name(our) == theirs.name(their) => {
                if !ours.is_crowded(our) && !theirs.is_crowded(their) {
                    here.pass(1);
                    there.pass(1);
                    continue;
                }
                Ordering::Equal
            }
            (Some(_), Some(_)) => here.path().cmp(&there.path()),
            (Some(_), None) => Ordering::Less,
            (None, Some(_)) => Ordering::Greater,
            (None, None) => return,
        };
        let mut successors = &[][..];
        if order.is_ge() {
            if order.is_gt() {
                report.added.extend(there.path().map(PathRef::to_path));
            }
            successors = there.pass_path();
        }
        if order.is_le() {
            if order.is_lt() {
                report.removed.extend(here.path().map(PathRef::to_path));
            }
            for &slot in here.pass_path() {
                let dot = ours.name(slot);
                while let [next, rest @ ..] = successors
                    && theirs.name(*next) < dot
                {
                    successors = rest;
                }
                if successors
                    .first()
                    .is_none_or(|&next| theirs.name(next) != dot)
                {
                    report.killed.push(dot);
                }
            }
        }
    }
}

/// A place among the paths of a set.
struct Walk<'a> {
    set: &'a LiveSet,
    /// Those that are left.
    slots: &'a [Slot],
    /// The path of the first, once it was looked at.
    path: Option<PathRef<'a>>,
}

impl<'a> Walk<'a> {
    fn along(set: &'a LiveSet, slots: &'a [Slot]) -> Self {
        Self {
            set,
            slots,
            path: None,
        }
    }

    /// The next path; `None` at the end.
    #[inline]
    fn path(&mut self) -> Option<PathRef<'a>> {
        if self.path.is_none() {
            self.path = self.slots.first().map(|&slot| self.set.path_of(slot));
        }
        self.path
    }

    /// Passes all dots of the next path.
    #[inline]
    fn pass_path(&mut self) -> &'a [Slot] {
        if !self.set.is_crowded(self.slots[0]) {
            return self.pass(1);
        }
        self.pass_crowd()
    }

    #[inline(never)]
    fn pass_crowd(&mut self) -> &'a [Slot] {
        let path = self.path();
        // Only one of a crowd can have the path of the one before.
        let is_beside =
            |slot: &&Slot| self.set.is_crowded(**slot) && Some(self.set.path_of(**slot)) == path;
        let others = self.slots.iter().skip(1).take_while(is_beside).count();
        self.pass(1 + others)
    }

    fn pass(&mut self, count: usize) -> &'a [Slot] {
        let (passed, rest) = self.slots.split_at(count);
        self.slots = rest;
        self.path = None;
        passed
    }
}
