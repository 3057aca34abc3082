//! Undo in the rows of one counter.
//!
//! Undo puts the earlier version of a sum back, or retracts a range of versions if later ones follow. A subtraction
//! would take the amount out twice if another replica cleared the counter at the same time.

use alloc::vec::Vec;

use super::deletion::is_in_item_under;
use super::identities;
use super::label::{Label, WHOLE};
use super::sums::{Sum, Versioned, amount_of, find, rows, sums};
use crate::collections::by_replica::sorted_dots;
use crate::collections::integers::sort;
use crate::doc::notes::{Note, events};
use crate::doc::paths::layout::{parent, register_path};
use crate::doc::{Doc, DocError, Place, Shape};
use crate::{Dot, Live, Micros, Path};

impl Doc {
    /// Reverts the events that a step added.
    pub(in crate::doc) fn retract_rows(
        &mut self,
        now: Micros,
        notes: &[Note],
    ) -> Result<(), DocError> {
        let counter = counter_of(notes);
        // If another replica has restored a sum too, its copies stay.
        let redone = reversed_sums(notes, true);
        let shared = self.shared_sums(&counter, notes, &redone);
        let is_shared = |name: u64| shared.binary_search(&name.into()).is_ok();
        // Baselines go first, because they decide whether an addition still counts.
        self.remove_added(now, &counter, notes, &|label| {
            label.sum().is_none_or(is_shared) && !label.is_cutoff()
        })?;
        if !self.store.is_live_under(&counter) {
            return Ok(());
        }
        for added in events(notes, true).rev() {
            if let Label::Rest {
                name,
                version,
                session,
            } = Label::from_time(added.at)
                && !is_shared(name)
            {
                let written = Versioned {
                    version,
                    amount: amount_of(added),
                };
                // A step has several versions if an undo interrupted it. A copy can replace a later version.
                let replaced = versions(notes, false, name)
                    .filter(|old| session.is_none() || old.version < version)
                    .max();
                let is_own = session.is_none() || added.dot.replica == self.store.replica();
                self.retract_rest(
                    now,
                    &counter,
                    name,
                    [replaced.unwrap_or_default(), written],
                    is_own,
                )?;
            }
        }
        for added in events(notes, true) {
            let restored = restored_sum(notes, added);
            let (name, is_copy) = match (Label::from_time(added.at), restored) {
                (_, Some(name)) if !is_shared(name) => (name, true),
                (Label::First { name, .. }, None) => (name, false),
                _ => continue,
            };
            // If the counter was deleted, only cutoffs are left. Searching them for each sum would be quadratic.
            let is_part = |event: &Live<'_>| Label::from_time(event.at).sum().is_some();
            if !self.group(&counter, name).iter().any(is_part) {
                continue;
            }
            let sum = self.sum(&counter, name);
            // After a handover, the new owner may be adding to the sum, which needs its first event.
            if sum.rest.version == 0 && (is_copy || added.dot.replica == self.store.replica()) {
                self.remove_rows(now, &counter, &|label| label.sum() == Some(name))?;
                if sum.restored.is_some() && (!is_copy || redone.contains(&name)) {
                    self.note_reversed_sum(name);
                }
            } else if sum.first.is_some() {
                // A later baseline is no substitute, because its clearing may be undone.
                let baseline = Label::Baseline { name, version: 0 };
                self.write_row(
                    &counter,
                    baseline,
                    sum.rest.amount.wrapping_sub(sum.total()),
                )?;
            }
        }
        Ok(())
    }

    /// The sorted names of the sums that a step restored, and from which undo removes only that step's copies. Another
    /// first addition or a cutoff then decides what counts.
    fn shared_sums(&self, counter: &Path, notes: &[Note], redone: &[u64]) -> Vec<u128> {
        let (mut own, mut begun) = (Vec::new(), Vec::new());
        for added in events(notes, true) {
            own.push(added.dot);
            if let Label::First { name, .. } = Label::from_time(added.at) {
                begun.push(u128::from(name));
            }
        }
        let own = sorted_dots(own);
        sort(&mut begun);
        let mut names = Vec::new();
        for added in events(notes, true) {
            // A redone addition is this user's to take back, even if others have restored it too.
            let Some(name) = restored_sum(notes, added).filter(|name| !redone.contains(name))
            else {
                continue;
            };
            let (mut firsts, mut has_cutoff) = (Vec::new(), false);
            for other in self.group(counter, name) {
                if own.binary_search(&other.dot).is_err() {
                    let label = Label::from_time(other.at);
                    if matches!(label, Label::First { .. }) {
                        firsts.push(other.dot);
                    }
                    has_cutoff |= label.is_cutoff();
                }
            }
            let has_first = !firsts.is_empty();
            let own_firsts = begun.partition_point(|&other| other <= name.into())
                - begun.partition_point(|&other| other < name.into());
            let was_deleted = self.store.get(added.dot) != Some(added) && own_firsts > 0;
            // If the step's first addition was deleted and restored, the other one is only its copy. The additions
            // after a cutoff still counted without it. So did the sum itself if one undo has copied more first
            // additions than the step wrote.
            let is_shared = if was_deleted {
                has_first && has_cutoff || has_more_in_one_row(firsts, own_firsts)
            } else {
                has_first || has_cutoff
            };
            if is_shared {
                names.push(name.into());
            }
        }
        sort(&mut names);
        names
    }

    /// Flags the note of the first addition that was just removed or written.
    fn note_reversed_sum(&mut self, sum: u64) {
        let mut notes = self
            .notes
            .iter_mut()
            .flat_map(|notes| notes.iter_mut().rev());
        if let Some(note) = notes.find(|note| begun_sum(note) == Some(sum)) {
            note.is_reversal = true;
        }
    }

    /// Removes the selected events that a step added, or their copies if they were deleted and restored. Another
    /// replica's equal event stays.
    fn remove_added(
        &mut self,
        now: Micros,
        counter: &Path,
        notes: &[Note],
        selects: &dyn Fn(Label) -> bool,
    ) -> Result<(), DocError> {
        let mut dots = Vec::new();
        let mut labels = Vec::new();
        let mut selected = Vec::new();
        for added in events(notes, true).filter(|added| selects(Label::from_time(added.at))) {
            selected.push(added);
        }
        for (&added, identity) in selected.iter().zip(identities(&selected)) {
            if self.store.get(added.dot) == Some(added) {
                dots.push(added.dot);
            } else {
                labels.push(identity);
            }
        }
        if !labels.is_empty() {
            self.find_copies(counter, labels, &mut dots);
        }
        if dots.is_empty() {
            return Ok(());
        }
        let dots = sorted_dots(dots);
        self.record(now, counter, None, &|live| {
            dots.binary_search(&live.dot).is_ok()
        })
    }

    /// Lists one event in each row for each label. A further one is the copy of another user's equal event.
    fn find_copies(&self, counter: &Path, mut labels: Vec<u128>, copies: &mut Vec<Dot>) {
        sort(&mut labels);
        let mut found_in = alloc::vec![None; labels.len()];
        let events = rows(&self.store, counter);
        for (&event, label) in events.iter().zip(identities(&events)) {
            let row = event.dot.replica;
            let is_copy = match Label::from_time(event.at) {
                // Its limit can differ from that of `Label::of_copy`.
                Label::First { is_copy, .. } => is_copy,
                other => other == Label::of_copy(event),
            };
            if !is_copy {
                continue;
            }
            // All markers of a kind are equal, and another replica's may be the last that shows its container.
            if row != self.store.replica() && Label::from_time(event.at).is_marker() {
                continue;
            }
            let mut index = labels.partition_point(|&other| other < label);
            while labels.get(index) == Some(&label) {
                if found_in[index].replace(row) != Some(row) {
                    copies.push(event.dot);
                    break;
                }
                index += 1;
            }
        }
    }

    fn retract_rest(
        &mut self,
        now: Micros,
        counter: &Path,
        name: u64,
        [replaced, written]: [Versioned; 2],
        is_own: bool,
    ) -> Result<(), DocError> {
        let sum = self.sum(counter, name);
        // A deleted list item leaves neither a first addition nor a cutoff, but undo can bring the sum back.
        let may_count =
            sum.first.is_some() || is_in_item_under(counter.as_ref(), Path::root().as_ref());
        // A deletion has taken the version that undo had put back. The redo is a new write on top of its cutoff.
        let is_cut_off = sum.rest < written
            && written < replaced
            && sum
                .cutoff
                .is_some_and(|cutoff| cutoff.version == written.version);
        if is_own && (sum.rest == written || is_cut_off) {
            self.remove_rows(now, counter, &|label| {
                // A restored version stays, because it says where another deletion's cutoff begins to apply.
                matches!(label, Label::Rest { version, .. }
                    if version > replaced.version || Some(version) != sum.restored)
                    && label.sum() == Some(name)
            })?;
            if may_count {
                let label = Label::Rest {
                    name,
                    version: replaced.version,
                    session: None,
                };
                self.write_row(counter, label, replaced.amount)?;
            }
        } else if written > replaced {
            // Otherwise the sum was deleted, or another undo has taken the addition out already.
            let is_present = may_count || sum.value(counter).is_some();
            if is_present && sum.rest.version >= written.version {
                self.write_retraction(counter, name, [replaced, written])?;
            }
        } else if sum.value(counter).is_some()
            && !sum.is_cleared(replaced.version)
            // Otherwise another replica's undo has put the addition back already.
            && sum.rest.version < replaced.version
        {
            self.add_to_sum(now, counter, replaced.amount.wrapping_sub(written.amount))?;
        }
        Ok(())
    }

    /// Writes the events again that a step removed. Returns `false` if some have to wait for their container.
    pub(in crate::doc) fn restore_rows(
        &mut self,
        now: Micros,
        notes: &[Note],
        step: &[Note],
    ) -> Result<bool, DocError> {
        let counter = Place {
            path: counter_of(notes),
            shape: Shape::Counter,
        };
        // A marker stands in for the value of its entry, so it needs only the container around that.
        let outer = Place::around(parent(counter.path.as_ref(), 1));
        let takes_markers = outer.is_some_and(|outer| self.can_show(&outer));
        // In a counter that someone else has deleted, `retract_rows` has done its half of the undo. Without this half,
        // the counter would be wrong if it shows again.
        let takes_amounts = self.can_show(&counter) || !is_deletion(&counter.path, notes, step);
        let mut all_removed = Vec::new();
        for removed in events(notes, false) {
            all_removed.push(removed);
        }
        let seen = sums(&all_removed);
        let undone = reversed_sums(notes, false);
        let mut copies = Vec::new();
        let mut is_complete = true;
        let has_added = events(notes, true).next().is_some();
        for &removed in &all_removed {
            let label = Label::from_time(removed.at);
            let is_retracted = has_added
                && matches!(label, Label::Rest { name, .. } if versions(notes, true, name).next().is_some());
            if !(if label.is_marker() {
                takes_markers
            } else {
                takes_amounts
            }) {
                is_complete = false;
            } else if label.sum().is_none() {
                copies.push(removed);
            } else if !is_retracted {
                // Even if another replica has restored it, so that each can take back its own copy of the whole sum.
                let copy = self.restored_label(&counter.path, removed, &seen);
                self.write_row(&counter.path, copy, amount_of(removed))?;
                if let Label::First { name, .. } = copy
                    && undone.contains(&name)
                {
                    self.note_reversed_sum(name);
                }
            }
        }
        self.copy_rows(&counter.path, &copies)?;
        // A cutoff is needed for as long as its sum stays deleted.
        if takes_amounts {
            self.remove_added(now, &counter.path, notes, &Label::is_cutoff)?;
        }
        Ok(is_complete)
    }

    /// The label for the copy of a part of a sum. `seen` are the sums that the step removed.
    fn restored_label(&self, counter: &Path, removed: Live<'_>, seen: &[Sum]) -> Label {
        match Label::from_time(removed.at) {
            // No deletion can have seen more of a sum than its owner has.
            Label::First { name, upto, .. }
                if upto < WHOLE || removed.dot.replica != self.store.replica() =>
            {
                let newest = find(seen, name).rest.version;
                // The user did not see the additions that such a cutoff had removed.
                let is_between = |row: &Live<'_>| {
                    matches!(Label::from_time(row.at), Label::Cutoff { version, .. }
                        if upto < version && version < newest)
                };
                let has_gap = upto < newest && self.group(counter, name).iter().any(is_between);
                Label::First {
                    name,
                    is_copy: true,
                    upto: if has_gap { upto } else { newest },
                }
            }
            _ => Label::of_copy(removed),
        }
    }
}

/// Whether a step deleted a counter itself, by removing its marker or its register. Undoing a creation does not count.
fn is_deletion(counter: &Path, notes: &[Note], step: &[Note]) -> bool {
    let register = register_path(parent(counter.as_ref(), 1));
    let start = step.partition_point(|note| note.event.path < register);
    events(notes, false).any(|row| Label::from_time(row.at).is_marker())
        || step[start..]
            .iter()
            .take_while(|note| note.event.path == register)
            .any(|note| !note.is_added && !note.is_reversal)
}

/// Whether one replica has written more than `count` of these events.
fn has_more_in_one_row(dots: Vec<Dot>, count: usize) -> bool {
    sorted_dots(dots)
        .chunk_by(|one, next| one.replica == next.replica)
        .any(|row| row.len() > count)
}

fn counter_of(notes: &[Note]) -> Path {
    parent(notes[0].event.path.as_ref(), 2).to_path()
}

/// The sum whose first addition a note is about.
fn begun_sum(note: &Note) -> Option<u64> {
    match Label::of(Live::from(&note.event))? {
        Label::First { name, .. } => Some(name),
        _ => None,
    }
}

/// The sums whose first addition a step redid, or those whose first addition it undid.
fn reversed_sums(notes: &[Note], added: bool) -> Vec<u64> {
    let mut names = Vec::new();
    for note in notes {
        if note.is_reversal && note.is_added == added {
            names.extend(begun_sum(note));
        }
    }
    names
}

/// The sum that a step restored by adding this event. After an earlier deletion, a sum has no first addition.
fn restored_sum(notes: &[Note], added: Live<'_>) -> Option<u64> {
    match Label::from_time(added.at) {
        Label::First {
            name,
            is_copy: true,
            ..
        } => Some(name),
        Label::Rest {
            name,
            session: None,
            ..
        } if versions(notes, false, name).next().is_none() => Some(name),
        _ => None,
    }
}

/// The versions of a sum that a step added, or those that it removed.
fn versions(notes: &[Note], added: bool, sum: u64) -> impl Iterator<Item = Versioned> {
    events(notes, added).filter_map(move |event: Live<'_>| match Label::from_time(event.at) {
        Label::Rest { name, version, .. } if name == sum => Some(Versioned {
            version,
            amount: amount_of(event),
        }),
        _ => None,
    })
}
