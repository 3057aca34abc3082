//! Editing counters. [`sums`](self::sums) explains their events.

pub(in crate::doc) mod label;
pub(in crate::doc) mod sums;
mod undo_rows;

use alloc::vec::Vec;

use self::label::{Label, NAMES, session_tag};
use self::sums::{
    Sum, UNNAMED, Versioned, amount_of, find, is_in_counter, is_overtaken, rows, sums, total,
};
use crate::by_path::ByPath;
use crate::doc::notes::{ALL, NONE};
use crate::doc::paths::layout::{parent, row_path};
use crate::doc::{Doc, DocError, Place, Shape};
use crate::numbers::sort;
use crate::{Live, Micros, Path, Store};

/// What tells this session's additions from those of another session with the same replica ID. Only a reconciliation
/// reads it.
#[derive(Clone, Debug, Default)]
pub(in crate::doc) struct Adder {
    tag: Option<u8>,
    /// The sums of earlier sessions as this one found them, by counter.
    inherited: ByPath<Sum>,
}

impl Doc {
    /// Adds to a counter. A negative amount subtracts.
    ///
    /// # Errors
    ///
    /// Fails if `counter` is not a counter, if this replica's total would overflow an `i64`, or if the container
    /// [is not writable](Self#write-errors).
    pub fn increment(&mut self, now: Micros, counter: &Place, by: i64) -> Result<(), DocError> {
        counter.expect(Shape::Counter)?;
        self.ensure(now, counter)?;
        self.keep(counter)?;
        self.add_to_sum(now, &counter.path, by)
    }

    /// Returns the value of a counter, summed over all replicas, or zero if the counter does not exist.
    pub fn count(&self, counter: &Place) -> i128 {
        if !self.exists(counter) {
            return 0;
        }
        self.total(&counter.path).unwrap_or(0)
    }

    pub(in crate::doc) fn total(&self, counter: &Path) -> Option<i128> {
        total(counter, &rows(&self.store, counter))
    }

    pub(in crate::doc) fn sums(&self, counter: &Path) -> Vec<Sum> {
        sums(&rows(&self.store, counter))
    }

    pub(in crate::doc) fn add_to_sum(
        &mut self,
        now: Micros,
        counter: &Path,
        by: i64,
    ) -> Result<(), DocError> {
        if by == 0 {
            return Ok(());
        }
        let row = row_path(counter, self.store.replica());
        let own = sums(&self.store.live_under(&row).collect::<Vec<_>>());
        let plus =
            |amount: i128| i64::try_from(amount + i128::from(by)).map_err(|_| DocError::Overflow);
        if self.is_template {
            // Every release has to derive the same events from a template. Its ID never adds to the sum again.
            let amount = plus(find(&own, UNNAMED).first.unwrap_or(0))?;
            return self.record(now, &row, Some(&amount.to_le_bytes()), ALL);
        }
        let is_open = |sum: &&Sum| {
            sum.name < NAMES && sum.is_original && !sum.is_closed && sum.rest.version < u16::MAX
        };
        for sum in own.iter().filter(is_open) {
            if is_overtaken(&self.store, counter, sum) {
                continue;
            }
            let rest = i128::from(sum.rest.amount);
            if let (Ok(amount), Ok(_)) = (plus(rest), plus(rest + sum.first.unwrap_or(0))) {
                return self.continue_sum(now, counter, sum, amount);
            }
            // Cleared amounts do not count towards the limit.
            plus(
                find(&self.sums(counter), sum.name)
                    .value(counter)
                    .unwrap_or(0),
            )?;
        }
        let name = self.session_number(now).wrapping_add(by.cast_unsigned()) % NAMES;
        self.write_row(
            counter,
            Label::First {
                name,
                is_copy: false,
            },
            by,
        )
    }

    fn continue_sum(
        &mut self,
        now: Micros,
        counter: &Path,
        sum: &Sum,
        amount: i64,
    ) -> Result<(), DocError> {
        if self.adder.tag.is_none() {
            self.adder.tag = Some(session_tag(self.session_number(now)));
        }
        if sum.session.is_some() && sum.session != self.adder.tag {
            *self.adder.inherited.make(counter.as_ref()) = *sum;
        }
        let label = Label::Rest {
            name: sum.name,
            version: sum.rest.version + 1,
            session: self.adder.tag,
        };
        let row = row_path(counter, self.store.replica());
        self.record(label.to_time(), &row, Some(&amount.to_le_bytes()), &|live| {
            matches!(Label::from_time(live.at), Label::Rest { name, .. } if name == sum.name)
        })
    }

    pub(in crate::doc) fn clear_counter(
        &mut self,
        now: Micros,
        counter: &Path,
    ) -> Result<(), DocError> {
        let mut uncleared = self.sums(counter);
        uncleared.retain(|sum| sum.value(counter).is_some());
        self.remove_rows(now, counter, &|label| match label {
            // An older release changes its sum without a version, so no baseline could follow it.
            Label::Unnamed | Label::Restored(_) => true,
            Label::Baseline { name, .. } => find(&uncleared, name).baseline.is_some(),
            _ => false,
        })?;
        for sum in uncleared.iter().filter(|sum| sum.name < NAMES) {
            // Only a faulty replica exceeds the range.
            let first = i64::try_from(sum.first.unwrap_or(0)).unwrap_or(0);
            let label = Label::Baseline {
                name: sum.name,
                version: sum.rest.version,
            };
            self.write_row(
                counter,
                label,
                first.wrapping_add(sum.rest.amount).wrapping_neg(),
            )?;
        }
        self.repairs.request(counter.clone());
        self.repairs.note_edit();
        self.repair(now)
    }

    /// Adds an event to this replica's row.
    pub(in crate::doc) fn write_row(
        &mut self,
        counter: &Path,
        label: Label,
        amount: i64,
    ) -> Result<(), DocError> {
        let row = row_path(counter, self.store.replica());
        self.record(label.to_time(), &row, Some(&amount.to_le_bytes()), NONE)
    }

    pub(in crate::doc) fn remove_rows(
        &mut self,
        now: Micros,
        counter: &Path,
        selects: &dyn Fn(Label) -> bool,
    ) -> Result<(), DocError> {
        self.record(now, counter, None, &|live| {
            is_in_counter(live, counter) && selects(Label::from_time(live.at))
        })
    }

    /// Writes copies of events in the rows of one counter, except for those that are there.
    pub(in crate::doc) fn copy_rows(
        &mut self,
        counter: &Path,
        events: &[Live<'_>],
    ) -> Result<(), DocError> {
        let identity = |row: Live<'_>| u128::from(Label::of_copy(row).to_time().0);
        let mut present = Vec::new();
        for row in rows(&self.store, counter) {
            present.push(identity(row));
        }
        sort(&mut present);
        for &event in events {
            if present.binary_search(&identity(event)).is_err() {
                self.write_row(counter, Label::of_copy(event), amount_of(event))?;
            }
        }
        Ok(())
    }

    /// After a reconciliation has replaced the store `before`: writes again what its rows had beyond the new store's.
    pub(in crate::doc) fn reconcile_rows(
        &mut self,
        now: Micros,
        before: &Store,
    ) -> Result<(), DocError> {
        let adder = core::mem::take(&mut self.adder);
        let mut missing = Vec::new();
        for event in before.iter() {
            let label =
                Label::of(event).filter(|&label| !label.is_legacy() && label != Label::Correction);
            if label.is_some() && self.store.get(event.dot) != Some(event) {
                missing.push(event);
            }
        }
        for events in missing.chunk_by(|one, next| parent(one.path, 2) == parent(next.path, 2)) {
            let counter = parent(events[0].path, 2).to_path();
            let theirs = self.sums(&counter);
            let mut copies = Vec::new();
            for &event in events {
                match Label::from_time(event.at) {
                    // The other session may go on adding to this sum, so a copy would compete with its versions.
                    Label::Rest {
                        name,
                        version,
                        session: Some(tag),
                    } if find(&theirs, name).is_original => {
                        if event.dot.replica == before.replica() {
                            let own = Versioned {
                                version,
                                amount: amount_of(event),
                            };
                            let shared = adder.shared(&counter, own, tag, &find(&theirs, name));
                            self.add_to_sum(now, &counter, own.amount.wrapping_sub(shared))?;
                        }
                    }
                    // So would a version that undo has put back, if the other session has not reached it.
                    Label::Rest {
                        name,
                        version,
                        session: None,
                    } if event.dot.replica == before.replica()
                        && has_begun(before, event, name)
                        && has_begun(&self.store, event, name)
                        && !find(&theirs, name).is_closed
                        && find(&theirs, name).rest.version < version =>
                    {
                        let own = Versioned {
                            version,
                            amount: amount_of(event),
                        };
                        let shared = adder.shared(
                            &counter,
                            own,
                            adder.tag.unwrap_or(0),
                            &find(&theirs, name),
                        );
                        self.add_to_sum(now, &counter, own.amount.wrapping_sub(shared))?;
                    }
                    _ => copies.push(event),
                }
            }
            self.copy_rows(&counter, &copies)?;
            self.undone.touch(events[0].path);
            self.repairs.request(counter);
        }
        Ok(())
    }
}

/// Whether the row of an event has the original first addition of a sum.
fn has_begun(store: &Store, event: Live<'_>, name: u64) -> bool {
    let first = Label::First {
        name,
        is_copy: false,
    };
    store
        .live_under(&event.path.to_path())
        .any(|live| Label::from_time(live.at) == first)
}

impl Adder {
    /// How much of a version that the session `tag` wrote is part of the other side's sum too.
    fn shared(&self, counter: &Path, own: Versioned, tag: u8, theirs: &Sum) -> i64 {
        let inherited = self
            .inherited
            .get(counter)
            .filter(|sum| sum.name == theirs.name);
        let start = if self.tag == Some(tag) {
            inherited.map(|sum| sum.rest).unwrap_or_default()
        } else {
            own
        };
        let is_earlier = theirs.rest.version < start.version
            || theirs.session == Some(tag) && theirs.rest.version < own.version;
        if is_earlier {
            theirs.rest.amount
        } else {
            start.amount
        }
    }
}
