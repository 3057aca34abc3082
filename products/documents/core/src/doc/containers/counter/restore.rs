//! Restoring a saved version of a counter.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_base::codec::hash;
use quorate_crdt::Live;
use quorate_crdt::collections::integers::narrow;

use super::copies::identities;
use super::label::{LAST_NAME, Label, NAMES, WHOLE};
use super::sums::rows;
use crate::doc::{Doc, DocError, Place};

impl Doc {
    /// Gives a counter the additions that it has in `saved`.
    pub(in crate::doc) fn restore_count(
        &mut self,
        now: Micros,
        saved: &Self,
        counter: &Place,
    ) -> Result<(), DocError> {
        // Every release has to derive the same events from a template.
        if !self.is_template {
            self.restore_amounts(now, saved, counter)?;
        }
        self.add_difference(saved, counter)
    }

    /// Removes the events that `saved` lacks, and copies those that only it has.
    fn restore_amounts(
        &mut self,
        now: Micros,
        saved: &Self,
        counter: &Place,
    ) -> Result<(), DocError> {
        let (current, wanted) = (amounts(self, counter), amounts(saved, counter));
        let mut surplus = Vec::new();
        for event in beyond(&current, &wanted) {
            surplus.push(event.dot);
        }
        let missing = beyond(&wanted, &current);
        if surplus.is_empty() && missing.is_empty() {
            return Ok(());
        }
        self.keep(counter)?;
        self.remove_rows(now, &counter.path, surplus)?;
        self.copy_rows(&counter.path, &missing, &[])
    }

    /// Adds what still differs as a new sum: everything in a template, and elsewhere only after a clash of names.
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

/// The events of a counter that its value depends on.
fn amounts<'a>(doc: &'a Doc, counter: &Place) -> Vec<Live<'a>> {
    let mut events = rows(&doc.store, &counter.path);
    events.retain(|event| Label::from_time(event.at).name().is_some());
    events
}

/// The events of which `others` has no copy.
fn beyond<'a>(events: &[Live<'a>], others: &[Live<'_>]) -> Vec<Live<'a>> {
    let mut others = identities(others);
    others.sort_unstable();
    let mut beyond = Vec::new();
    for (&event, identity) in events.iter().zip(identities(events)) {
        if others.binary_search(&identity).is_err() {
            beyond.push(event);
        }
    }
    beyond
}
