//! Editing counters.
//!
//! A counter is a set of additions, and shows their sum. Each addition has a random name. Clearing, deleting, undoing
//! and restoring remove the additions that their replica has seen, or write [copies](self::copies) under the same
//! names. Each name counts once.
//!
//! Releases up to 0.7.0 kept [running sums](self::sums) instead. Stored documents still have them.

mod copies;
mod deletion;
#[cfg(feature = "serde")]
pub(in crate::doc) mod handle;
pub(in crate::doc) mod index;
pub(in crate::doc) mod label;
mod restore;
pub(in crate::doc) mod sums;
mod undo_rows;

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::collections::by_replica::sorted_dots;
use quorate_crdt::{Dot, Live, Path};

use self::label::{Label, addition_name};
use self::sums::{Sum, UNNAMED, find, is_in_counter, rows, sums};
use crate::doc::notes::ALL;
use crate::doc::paths::layout::{parent, row_path};
use crate::doc::{Doc, DocError, Place, Shape};

/// The name of this session's latest addition.
#[derive(Debug, Default)]
pub(in crate::doc) struct Adder(Option<u64>);

impl Clone for Adder {
    /// If a cloned document continued with the same names, its additions and the original's would count as one.
    fn clone(&self) -> Self {
        Self(None)
    }
}

impl Doc {
    /// Adds to a counter. A negative amount subtracts.
    ///
    /// The counter keeps each addition until you clear or delete it.
    ///
    /// # Errors
    ///
    /// Fails if `counter` is not a counter, if its total in a [template](crate::sync::SyncedDoc::template) would
    /// overflow an `i64`, or if the container [is not writable](Self#write-errors).
    pub fn increment(&mut self, now: Micros, counter: &Place, by: i64) -> Result<(), DocError> {
        counter.expect(Shape::Counter)?;
        self.ensure(now, counter)?;
        self.keep(counter)?;
        if by == 0 {
            Ok(())
        } else if self.is_template {
            self.add_in_template(now, &counter.path, by)
        } else {
            let name = self.next_name(now, &counter.path, by);
            self.write_row(&counter.path, Label::Addition(name), by)
        }
    }

    /// Returns the value of a counter, summed over all replicas, or zero if the counter does not exist.
    pub fn count(&self, counter: &Place) -> i128 {
        if !self.exists(counter) {
            return 0;
        }
        self.total(&counter.path).unwrap_or(0)
    }

    /// A session's names are consecutive from a random start, so that they take little space in the encodings.
    fn next_name(&mut self, now: Micros, counter: &Path, by: i64) -> u64 {
        // With the amount, two programs that share an ID, a seed and a time still start at different names.
        let start = || self.session_number(Micros(now.0 ^ by.cast_unsigned().rotate_left(32)));
        let mut name = addition_name(self.adder.0.map_or_else(start, |last| last + 1));
        // Such a program may have used the name, and this addition would then not count.
        while !self.group(counter, name).is_empty() {
            name = addition_name(self.session_number(Micros(name)));
        }
        self.adder.0 = Some(name);
        name
    }

    /// A template keeps one unnamed sum, because every release has to derive the same events from it.
    fn add_in_template(&mut self, now: Micros, counter: &Path, by: i64) -> Result<(), DocError> {
        let row = row_path(counter, self.store.replica());
        let own = sums(&self.store.live_under(&row).collect::<Vec<_>>());
        let total = find(&own, UNNAMED).first.unwrap_or(0) + i128::from(by);
        let amount = i64::try_from(total).map_err(|_| DocError::Overflow)?;
        self.record(now, &row, Some(&amount.to_le_bytes()), ALL)
    }

    /// One running sum of a counter.
    pub(in crate::doc) fn sum(&self, counter: &Path, name: u64) -> Sum {
        find(&sums(&self.group(counter, name)), name)
    }

    /// Removes the additions. A running sum gets a baseline instead, because its owner may be writing a later version.
    pub(in crate::doc) fn clear_counter(
        &mut self,
        now: Micros,
        counter: &Path,
    ) -> Result<(), DocError> {
        let mut running = rows(&self.store, counter);
        running.retain(|event| !Label::from_time(event.at).is_whole());
        let mut uncleared = sums(&running);
        uncleared.retain(|sum| sum.value(counter).is_some());
        self.record(now, counter, None, &|live| {
            is_in_counter(live, counter)
                && match Label::from_time(live.at) {
                    Label::Baseline { name, .. } => find(&uncleared, name).baseline.is_some(),
                    label => label.is_whole(),
                }
        })?;
        for sum in &uncleared {
            let label = Label::Baseline {
                name: sum.name,
                version: sum.rest.version,
            };
            self.write_row(counter, label, sum.total().wrapping_neg())?;
        }
        Ok(())
    }

    /// Adds an event to this replica's row. Unlike [`record`](Self::record), this does not read the row.
    pub(in crate::doc) fn write_row(
        &mut self,
        counter: &Path,
        label: Label,
        amount: i64,
    ) -> Result<(), DocError> {
        let row = row_path(counter, self.store.replica());
        let (at, payload) = (label.to_time(), &amount.to_le_bytes());
        let removes = Vec::new().into();
        if let Some(dot) = self
            .store
            .record_superseding(at, &row, Some(payload), removes)?
        {
            self.revision += 1;
            let added = Live {
                dot,
                at,
                path: row.as_ref(),
                payload,
            };
            self.note(added, true, true);
            self.touch_row(added);
            self.update_undone();
        }
        Ok(())
    }

    /// Removes live events of a counter, which may be listed twice. Unlike [`record`](Self::record), this does not read
    /// its other events.
    pub(in crate::doc) fn remove_rows(
        &mut self,
        now: Micros,
        counter: &Path,
        dots: Vec<Dot>,
    ) -> Result<(), DocError> {
        let mut dots = sorted_dots(dots);
        dots.dedup();
        let removed = self.copies(&dots);
        let recorded = self
            .store
            .record_superseding(now, counter, None, dots.into())?;
        self.revision += u64::from(recorded.is_some());
        for event in removed {
            self.touch_row(Live::from(&event));
            self.note_copy(event, false, true);
        }
        self.update_undone();
        Ok(())
    }

    /// Tells the indexes that a local edit has added or removed an event. Events outside rows are ignored.
    pub(in crate::doc) fn touch_row(&mut self, event: Live<'_>) {
        if let Some(label) = Label::of(event) {
            self.counters.touch(event);
            if label.is_marker() {
                self.undone.touch_event(event);
            }
        }
    }
}

fn is_same_counter(one: &Live<'_>, other: &Live<'_>) -> bool {
    parent(one.path, 2) == parent(other.path, 2)
}
