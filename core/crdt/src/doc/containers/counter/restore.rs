//! Restoring a saved version of a counter.
//!
//! A restore brings sums back under their own names, as undo does, and takes amounts out with baselines and
//! retractions. If it added the difference, an amount would count twice once an undo or another restore did the same.

use alloc::vec::Vec;

use super::label::{LAST_NAME, Label, NAMES, WHOLE};
use super::sums::{Sum, amount_of, find, is_in_counter, rows};
use crate::codec::hash;
use crate::collections::integers::{narrow, sort};
use crate::doc::{Doc, DocError, Place};
use crate::{Live, Micros, Path};

impl Doc {
    /// Gives a counter the value that it has in `saved`.
    pub(in crate::doc) fn restore_count(
        &mut self,
        now: Micros,
        saved: &Self,
        counter: &Place,
    ) -> Result<(), DocError> {
        // Every release has to derive the same events from a template.
        if self.count(counter) != saved.count(counter) && !self.is_template {
            self.keep(counter)?;
            self.restore_unnamed_sums(now, saved, &counter.path)?;
            self.restore_named_sums(now, saved, &counter.path)?;
        }
        self.add_difference(saved, counter)
    }

    /// Removes the unnamed sums that `saved` lacks, and copies those that only it has.
    fn restore_unnamed_sums(
        &mut self,
        now: Micros,
        saved: &Self,
        counter: &Path,
    ) -> Result<(), DocError> {
        let is_original = |event: Live<'_>| Label::from_time(event.at) == Label::Unnamed;
        let identity = |event: Live<'_>| u128::from(Label::of_copy(event).to_time().0);
        // An old release replaces its sum with each addition. A copy would count beside the next replacement, so a sum
        // that both versions have is left to `add_difference`.
        let is_also_in = |doc: &Self, event: Live<'_>| {
            is_original(event) && doc.store.live_in(event.path).any(is_original)
        };
        let (mut kept, mut copies) = (Vec::new(), Vec::new());
        for event in rows(&saved.store, counter) {
            if Label::from_time(event.at).is_unnamed() && !is_also_in(self, event) {
                kept.push(identity(event));
                copies.push(event);
            }
        }
        sort(&mut kept);
        self.record(now, counter, None, &|event| {
            is_in_counter(event, counter)
                && Label::from_time(event.at).is_unnamed()
                && !is_also_in(saved, event)
                && kept.binary_search(&identity(event)).is_err()
        })?;
        self.copy_rows(counter, &copies)
    }

    fn restore_named_sums(
        &mut self,
        now: Micros,
        saved: &Self,
        counter: &Path,
    ) -> Result<(), DocError> {
        let (current, mut wanted) = (self.sums(counter), saved.sums(counter));
        let mut surplus = current.clone();
        surplus.retain(|sum| {
            sum.value(counter).is_some() && find(&wanted, sum.name).value(counter).is_none()
        });
        self.clear_sums(now, counter, &surplus, false)?;

        wanted.retain(|sum| {
            let value = sum.value(counter);
            sum.name < NAMES && value.is_some() && value != find(&current, sum.name).value(counter)
        });
        // The baselines and retractions of the sums that differ give way to the saved ones.
        let is_replaced = |label| {
            matches!(label, Label::Baseline { name, .. } | Label::Retraction { name, .. }
                if find(&wanted, name).value(counter).is_some())
        };
        self.remove_rows(now, counter, &is_replaced)?;
        for event in rows(&saved.store, counter) {
            let label = Label::from_time(event.at);
            if is_replaced(label) {
                self.write_row(counter, label, amount_of(event))?;
            }
        }
        for sum in &wanted {
            self.restore_versions(counter, sum, &find(&current, sum.name))?;
        }
        Ok(())
    }

    /// Brings back the additions to a sum that were deleted or undone since it was saved, and retracts the later ones.
    fn restore_versions(
        &mut self,
        counter: &Path,
        saved: &Sum,
        current: &Sum,
    ) -> Result<(), DocError> {
        let (name, version) = (saved.name, saved.rest.version);
        let mut needs_rest = current.rest.version < version;
        if needs_rest || (saved.restored, saved.cutoff) != (current.restored, current.cutoff) {
            // The owner may be undoing its first addition too, which deletes it. The later ones then need the copy.
            if saved.first.is_some() && (needs_rest || current.restored < Some(version)) {
                let label = Label::First {
                    name,
                    is_copy: true,
                    upto: version,
                };
                self.write_row(
                    counter,
                    label,
                    saved.total().wrapping_sub(saved.rest.amount),
                )?;
                // The restored version says at which amount a later cutoff begins to apply.
                needs_rest = version > 0;
            }
            // What a cutoff had removed from the saved version must stay out, although that cutoff no longer applies.
            if let (None, Some(cutoff)) = (saved.restored, saved.cutoff) {
                let label = Label::Baseline {
                    name,
                    version: cutoff.version,
                };
                self.write_row(counter, label, cutoff.amount.wrapping_neg())?;
            }
            if let Some(range) = saved.unrestored {
                self.write_retraction(counter, name, range)?;
            }
        }
        if needs_rest {
            let label = Label::Rest {
                name,
                version,
                session: None,
            };
            self.write_row(counter, label, saved.rest.amount)?;
        }
        if current.rest.version > version {
            self.write_retraction(counter, name, [saved.rest, current.rest])?;
        }
        Ok(())
    }

    /// Adds what still differs as a new sum, as after the additions of an old release or a clash of names.
    fn add_difference(&mut self, saved: &Self, counter: &Place) -> Result<(), DocError> {
        let mut missing = saved.count(counter) - self.count(counter);
        // A top-level counter shows in the JSON if it has any sum, even one of zero.
        let mut needs_sum = self.is_blank(counter) && !saved.is_blank(counter);
        while core::mem::take(&mut needs_sum) || missing != 0 {
            let amount: i64 = narrow(missing.clamp((-i64::MAX).into(), i64::MAX.into()));
            // Equal replicas derive the same name, so the sum counts once however many of them restore.
            let mut name = hash(&amount.to_le_bytes()) % NAMES;
            while name == 0 || name == LAST_NAME || !self.group(&counter.path, name).is_empty() {
                name = (name + 1) % NAMES;
            }
            let label = Label::First {
                name,
                is_copy: true,
                upto: WHOLE,
            };
            self.keep(counter)?;
            self.write_row(&counter.path, label, amount)?;
            missing -= i128::from(amount);
        }
        Ok(())
    }
}
