//! Derives the value of every counter from the calls of its users. It reads neither labels nor amounts in events.
//!
//! The oracle does not know which step an undo reverts. Where an undo meets a clearing or a deletion, it therefore
//! gives a range. `counter_histories.rs` keeps its own undo stacks, and judges each addition in those histories.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use quorate::crdt::Path;

use super::authors::{Edit, Removes};
use super::ledger::{ChangeId, Ledger, View, WriteId};
use super::{Property, Verdict};

/// The calls that have changed one counter.
#[derive(Default)]
pub(super) struct Calls {
    /// Any write in the counter, which tells what containers it lies in.
    pub(super) sample: WriteId,
    /// Whether a reconciliation has written in it.
    pub(super) is_reconciled: bool,
    additions: Vec<Addition>,
    /// Each undo and redo, with the difference that its user saw if it could only revert additions.
    undos: Vec<(ChangeId, Option<i128>)>,
    /// Clearings and deletions.
    removals: Vec<ChangeId>,
}

/// How many checks of an existing counter allowed one value, a range, or any value.
#[derive(Clone, Copy, Debug, Default)]
pub(in super::super) struct Precision {
    pub(in super::super) exact: u64,
    pub(in super::super) range: u64,
    pub(in super::super) any: u64,
}

struct Addition {
    change: ChangeId,
    /// Always positive.
    amount: i128,
    /// The removals whose users saw it count.
    removed_by: Vec<ChangeId>,
}

impl View {
    /// What the document shows for a counter.
    pub(super) fn count(&self, counter: &Path) -> i128 {
        self.counts.get(counter).copied().unwrap_or(0)
    }

    fn has_any(&self, changes: &[ChangeId]) -> bool {
        changes.iter().any(|&change| self.has_part_of(change))
    }
}

impl Ledger {
    /// Enters an edit that adds to a counter, clears it or deletes it.
    pub(super) fn enter_counter_edit(
        &mut self,
        edit: &Edit,
        before: &View,
        after: &View,
        own: ChangeId,
    ) {
        let mut removed = self.counters_of(before.writes().filter(|&id| !after.holds(id)));
        let adds = matches!(edit.removes, Removes::Sums);
        if self.exists(before, &edit.target) {
            // An addition to a missing counter creates it, which deletes what was hidden there.
            if adds {
                removed.remove(&edit.target);
            } else if matches!(edit.removes, Removes::Baselines) {
                removed.insert(edit.target.clone());
            }
        }
        for counter in removed {
            let calls = self.counters.get_mut(&counter).expect("it has a write");
            calls.removals.push(own);
            for addition in &mut calls.additions {
                if before.has_part_of(addition.change) && !before.has_any(&addition.removed_by) {
                    addition.removed_by.push(own);
                }
            }
        }
        if let Some(calls) = self.counters.get_mut(&edit.target).filter(|_| adds) {
            calls.additions.push(Addition {
                change: own,
                // Its user checks that the counter grows by the amount of the call.
                amount: after.count(&edit.target) - before.count(&edit.target),
                removed_by: Vec::new(),
            });
        }
    }

    /// Enters an undo or a redo. By reverting additions, it takes out no more than its session has added.
    pub(super) fn enter_counter_undo(
        &mut self,
        before: &View,
        after: &View,
        own: ChangeId,
    ) -> Verdict {
        let change = &self.changes[own];
        for counter in self.counters_of(change.added.iter().chain(&change.removed).copied()) {
            let calls = &self.counters[&counter];
            let is_plain = !before.has_any(&calls.removals)
                && calls.undos.iter().all(|undo| undo.1.is_some())
                && self.exists(before, &counter)
                && self.exists(after, &counter);
            let difference = is_plain.then(|| after.count(&counter) - before.count(&counter));
            let is_own = |id: ChangeId| self.changes[id].session == change.session;
            let additions = calls.additions.iter().filter(|it| is_own(it.change));
            let added: i128 = additions.map(|it| it.amount).sum();
            let undos = calls.undos.iter().filter(|undo| is_own(undo.0));
            let kept = added
                + undos
                    .filter_map(|undo| undo.1)
                    .chain(difference)
                    .sum::<i128>();
            Property::OwnUndo.require((0..=added).contains(&kept) || self.has_reuse, || {
                format!(
                    "session {} added {added} to {counter} and keeps {kept}",
                    change.session
                )
            })?;
            self.counters
                .entry(counter)
                .or_default()
                .undos
                .push((own, difference));
        }
        Ok(())
    }

    pub(super) fn check_counters(&self, view: &View) -> Verdict {
        for counter in self.counters.keys() {
            let expected = if self.exists(view, counter) {
                let (expected, mut precision) =
                    (self.expected_count(view, counter), self.precision.get());
                match expected.clone().into_inner() {
                    (i128::MIN, _) => precision.any += 1,
                    (least, most) if least == most => precision.exact += 1,
                    _ => precision.range += 1,
                }
                self.precision.set(precision);
                expected
            } else {
                0..=0
            };
            let shown = view.count(counter);
            Property::Conflicts.require(expected.contains(&shown), || {
                format!(
                    "{counter} shows {shown} instead of {expected:?} at {}",
                    view.version
                )
            })?;
        }
        Ok(())
    }

    /// The total of the additions in a version that no clearing or deletion in that version has seen.
    pub(super) fn expected_count(&self, view: &View, counter: &Path) -> RangeInclusive<i128> {
        let calls = &self.counters[counter];
        if self.is_in_doubt(calls) {
            return i128::MIN..=i128::MAX;
        }
        let additions = calls
            .additions
            .iter()
            .filter(|it| view.has_part_of(it.change));
        let undos = calls.undos.iter().filter(|undo| view.has_part_of(undo.0));
        let undone: Option<i128> = undos.clone().map(|undo| undo.1).sum();
        // After a session has changed its ID, a redo can arrive before the undo.
        let is_early = |&(undo, _): &(ChangeId, _)| {
            let all = calls.additions.iter().map(|it| it.change);
            all.chain(calls.undos.iter().map(|undo| undo.0)).any(|id| {
                id < undo
                    && self.changes[id].session == self.changes[undo].session
                    && !view.has_part_of(id)
            })
        };
        if undos.clone().any(is_early) {
            return i128::MIN..=i128::MAX;
        }
        if let Some(undone) = undone.filter(|_| !view.has_any(&calls.removals)) {
            let total = additions.map(|it| it.amount).sum::<i128>() + undone;
            return total..=total;
        }
        let (mut least, mut most) = (0, 0);
        for addition in additions {
            let dot = self.changes[addition.change].last();
            let has_seen =
                |&id: &ChangeId| view.has_part_of(id) && self.changes[id].seen.contains(dot);
            if undos.clone().any(|undo| has_seen(&undo.0)) {
                most += addition.amount;
            } else if !view.has_any(&addition.removed_by) {
                most += addition.amount;
                // A second removal can arrive before the first.
                if !calls.removals.iter().any(has_seen) {
                    least += addition.amount;
                }
            }
        }
        least..=most
    }

    /// Whether a reused ID can have changed a counter. A reconciliation can lose an addition or count it twice, and
    /// can drop the tombstones of a removal.
    fn is_in_doubt(&self, calls: &Calls) -> bool {
        let additions = calls.additions.iter().map(|it| it.change);
        let mut changes = additions.chain(calls.undos.iter().map(|undo| undo.0));
        let is_disputed =
            |id: ChangeId| self.changes[id].is_contested || self.changes[id].is_renamed;
        self.has_reuse
            && (calls.is_reconciled || !calls.removals.is_empty() || changes.any(is_disputed))
    }

    fn exists(&self, view: &View, counter: &Path) -> bool {
        let calls = self.counters.get(counter);
        calls.is_some_and(|calls| self.obstacle(view, calls.sample).is_none())
    }

    fn counters_of(&self, writes: impl Iterator<Item = WriteId>) -> BTreeSet<Path> {
        writes.filter_map(|id| self.write(id).counter()).collect()
    }
}
