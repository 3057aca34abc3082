//! Undo in the rows of one counter.
//!
//! Undo puts the earlier version of a sum back, or retracts a range of versions if later ones follow. A subtraction
//! would take the amount out twice if another replica cleared the counter at the same time.

use alloc::vec::Vec;

use super::label::Label;
use super::sums::{Versioned, amount_of, find, is_in_counter};
use crate::doc::history::undo::events;
use crate::doc::notes::Note;
use crate::doc::paths::layout::parent;
use crate::doc::{Doc, DocError, Place, Shape};
use crate::encoding::sorted;
use crate::numbers::sort;
use crate::{Live, Micros, Path};

impl Doc {
    /// Reverts the events that a step added.
    pub(in crate::doc) fn retract_rows(
        &mut self,
        now: Micros,
        notes: &[Note],
    ) -> Result<(), DocError> {
        let counter = counter_of(notes);
        // Baselines go first, because they decide whether an addition still counts.
        self.retract_all_but_sums(now, &counter, notes)?;
        if !self.store.is_live_under(&counter) {
            return Ok(());
        }
        for added in events(notes, true).rev() {
            if let Label::Rest {
                name,
                version,
                session,
            } = Label::from_time(added.at)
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
            if let Label::First { name, is_copy } = Label::from_time(added.at) {
                let sum = find(&self.sums(&counter), name);
                // After a handover, the new owner may be adding to the sum, which needs its first event.
                if sum.rest.version == 0 && (is_copy || added.dot.replica == self.store.replica()) {
                    self.remove_rows(now, &counter, &|label| label.sum() == Some(name))?;
                } else if sum.first.is_some() && sum.baseline.is_none() {
                    let baseline = Label::Baseline { name, version: 0 };
                    self.write_row(&counter, baseline, amount_of(added).wrapping_neg())?;
                }
            }
        }
        Ok(())
    }

    /// Removes each such event, or its copies if it was deleted and restored. Another replica's equal event stays.
    fn retract_all_but_sums(
        &mut self,
        now: Micros,
        counter: &Path,
        notes: &[Note],
    ) -> Result<(), DocError> {
        let mut dots = Vec::new();
        let mut labels = Vec::new();
        for added in events(notes, true).filter(|added| Label::from_time(added.at).sum().is_none())
        {
            if self.store.get(added.dot) == Some(added) {
                dots.push(added.dot);
            } else {
                labels.push(u128::from(added.at.0));
            }
        }
        let dots = sorted(dots);
        sort(&mut labels);
        self.record(now, counter, None, &|live| {
            dots.binary_search(&live.dot).is_ok()
                || is_in_counter(live, counter) && labels.binary_search(&live.at.0.into()).is_ok()
        })
    }

    fn retract_rest(
        &mut self,
        now: Micros,
        counter: &Path,
        name: u64,
        [replaced, written]: [Versioned; 2],
        is_own: bool,
    ) -> Result<(), DocError> {
        let sum = find(&self.sums(counter), name);
        if is_own && sum.rest == written {
            self.remove_rows(now, counter, &|label| {
                matches!(label, Label::Rest { .. }) && label.sum() == Some(name)
            })?;
            if sum.first.is_some() {
                let label = Label::Rest {
                    name,
                    version: replaced.version,
                    session: None,
                };
                self.write_row(counter, label, replaced.amount)?;
            }
        } else if written > replaced {
            // Otherwise the sum was deleted, or another undo has taken the addition out already.
            let is_present = sum.first.is_some() || sum.value(counter).is_some();
            if is_present && sum.rest.version >= written.version {
                let end = |version, is_end| Label::Retraction {
                    name,
                    version,
                    is_end,
                };
                self.write_row(counter, end(replaced.version, false), replaced.amount)?;
                let negated = written.amount.wrapping_neg();
                self.write_row(counter, end(written.version, true), negated)?;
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
    pub(in crate::doc) fn restore_rows(&mut self, notes: &[Note]) -> Result<bool, DocError> {
        let counter = Place {
            path: counter_of(notes),
            shape: Shape::Counter,
        };
        // A marker stands in for the value of its entry, so it needs only the container around that.
        let outer = Place::around(parent(counter.path.as_ref(), 1));
        let takes_markers = outer.is_some_and(|outer| self.can_show(&outer));
        let takes_amounts = self.can_show(&counter);
        let mut copies = Vec::new();
        let mut is_complete = true;
        let has_added = events(notes, true).next().is_some();
        for removed in events(notes, false) {
            let label = Label::from_time(removed.at);
            let is_retracted = has_added
                && matches!(label, Label::Rest { name, .. } if versions(notes, true, name).next().is_some());
            if !(if label.is_marker() {
                takes_markers
            } else {
                takes_amounts
            }) {
                is_complete = false;
            } else if !is_retracted {
                copies.push(removed);
            }
        }
        self.copy_rows(&counter.path, &copies)?;
        Ok(is_complete)
    }
}

fn counter_of(notes: &[Note]) -> Path {
    parent(notes[0].event.path.as_ref(), 2).to_path()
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
