//! Undo in one counter: remove the events that a step added, and copy those that it removed.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::{Dot, Live, Path};

use super::label::Label;
use super::sums::{find, sums};
use crate::doc::notes::{Note, events};
use crate::doc::paths::layout::parent;
use crate::doc::{Doc, DocError, Place, Shape};

impl Doc {
    /// Removes the events that a step added, or their copies if they were deleted and restored.
    pub(in crate::doc) fn retract_rows(
        &mut self,
        now: Micros,
        notes: &[Note],
    ) -> Result<(), DocError> {
        let counter = counter_of(notes);
        let (mut removed, mut gone) = (Vec::new(), Vec::new());
        for added in events(notes, true) {
            if self.store.get(added.dot) == Some(added) {
                removed.push(added.dot);
            } else {
                gone.push(added);
            }
        }
        for copy in self.copies_of(&counter, &gone) {
            let Live { dot, at, .. } = copy.event;
            // All markers of a kind are equal, and another replica's may be the last that shows its container.
            let is_foreign =
                dot.replica != self.store.replica() && Label::from_time(at).is_marker();
            if !is_foreign {
                removed.push(dot);
            }
        }
        self.remove_rows(now, &counter, removed)
    }

    /// Copies the events that a step removed. Returns `false` if some have to wait for their container.
    pub(in crate::doc) fn restore_rows(
        &mut self,
        notes: &[Note],
        bystanders: &[Dot],
    ) -> Result<bool, DocError> {
        let counter = Place {
            path: counter_of(notes),
            shape: Shape::Counter,
        };
        // A marker stands in for the value of its entry, so it needs only the container around that.
        let outer = Place::around(parent(counter.path.as_ref(), 1));
        let takes_markers = outer.is_some_and(|outer| self.can_show(&outer));
        let takes_amounts = self.can_show(&counter);
        let (mut copies, mut is_complete) = (Vec::new(), true);
        for removed in events(notes, false) {
            let is_marker = Label::from_time(removed.at).is_marker();
            if is_marker && takes_markers || !is_marker && takes_amounts {
                copies.push(removed);
            } else {
                is_complete = false;
            }
        }
        self.limit_running_sums(&counter.path, &mut copies);
        self.copy_rows(&counter.path, &copies, bystanders)?;
        Ok(is_complete)
    }

    /// Labels the first addition of each running sum with the newest version among these removed events. Its copy would
    /// otherwise also bring back later additions, which only another user's deletion has seen.
    fn limit_running_sums(&self, counter: &Path, removed: &mut [Live<'_>]) {
        let mut running = removed.to_vec();
        running.retain(|event| Label::from_time(event.at).sum().is_some());
        let seen = sums(&running);
        for event in removed {
            let Label::First { name, upto, .. } = Label::from_time(event.at) else {
                continue;
            };
            let newest = find(&seen, name).rest.version;
            // The user did not see the additions that such a cutoff had removed.
            let is_between = |row: &Live<'_>| {
                matches!(Label::from_time(row.at), Label::Cutoff { version, .. }
                    if upto < version && version < newest)
            };
            let has_gap = upto < newest && self.group(counter, name).iter().any(is_between);
            let label = Label::First {
                name,
                is_copy: true,
                upto: if has_gap { upto } else { newest },
            };
            event.at = label.to_time();
        }
    }

    /// Lists the copies that a step has left of the amounts that it removed from one counter.
    pub(in crate::doc) fn list_bystanders(&self, notes: &[Note], bystanders: &mut Vec<Dot>) {
        let mut removed = Vec::new();
        for event in events(notes, false) {
            if !Label::from_time(event.at).is_marker() {
                removed.push(event);
            }
        }
        if !removed.is_empty() {
            for copy in self.copies_of(&counter_of(notes), &removed) {
                bystanders.push(copy.event.dot);
            }
        }
    }
}

fn counter_of(notes: &[Note]) -> Path {
    parent(notes[0].event.path.as_ref(), 2).to_path()
}
