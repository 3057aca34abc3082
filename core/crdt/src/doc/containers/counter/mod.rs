//! Editing counters. [`sums`](self::sums) explains their events.

mod deletion;
#[cfg(feature = "serde")]
pub(in crate::doc) mod handle;
pub(in crate::doc) mod index;
pub(in crate::doc) mod label;
mod restore;
pub(in crate::doc) mod sums;
mod undo_rows;

use alloc::vec::Vec;

use self::label::{LAST_NAME, Label, NAMES, WHOLE, session_tag};
use self::sums::{
    Sum, UNNAMED, Versioned, amount_of, find, is_in_counter, is_overtaken, rows, sums,
};
use crate::collections::integers::sort;
use crate::doc::notes::ALL;
use crate::doc::paths::layout::{parent, row_path};
use crate::doc::{Doc, DocError, Place, Shape};
use crate::path::map::ByPath;
use crate::{Live, LiveEvent, Micros, Path, Store};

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

    /// One named sum of a counter.
    pub(in crate::doc) fn sum(&self, counter: &Path, name: u64) -> Sum {
        find(&sums(&self.group(counter, name)), name)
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
        // A row that has cleared the counter has an event for each writer, so it is read only if necessary.
        if let Some(name) = self.counters.own_sum(counter)
            && self.continue_sum(now, counter, name, by)?
        {
            return Ok(());
        }
        let row = row_path(counter, self.store.replica());
        let own = sums(&self.store.live_under(&row).collect::<Vec<_>>());
        if self.is_template {
            // Every release has to derive the same events from a template. Its ID never adds to the sum again.
            let amount = plus(find(&own, UNNAMED).first.unwrap_or(0), by)?;
            return self.record(now, &row, Some(&amount.to_le_bytes()), ALL);
        }
        for sum in &own {
            if is_open(sum) && self.continue_sum(now, counter, sum.name, by)? {
                self.counters.set_own_sum(counter, sum.name);
                return Ok(());
            }
        }
        // The first and the last name are those of repairs.
        let name = (self.session_number(now).wrapping_add(by.cast_unsigned()) % NAMES)
            .clamp(1, LAST_NAME - 1);
        self.write_row(
            counter,
            Label::First {
                name,
                is_copy: false,
                upto: WHOLE,
            },
            by,
        )
    }

    /// Writes the next version of a sum. Returns `false` if this replica cannot add to that sum.
    fn continue_sum(
        &mut self,
        now: Micros,
        counter: &Path,
        name: u64,
        by: i64,
    ) -> Result<bool, DocError> {
        let events = self.group(counter, name);
        let (mut own, mut replaced) = (Vec::new(), Vec::new());
        for &event in events
            .iter()
            .filter(|event| event.dot.replica == self.store.replica())
        {
            own.push(event);
            if matches!(Label::from_time(event.at), Label::Rest { .. }) {
                replaced.push(LiveEvent::from(event));
            }
        }
        let sum = find(&sums(&own), name);
        if !is_open(&sum) || is_overtaken(&events, &sum) {
            return Ok(false);
        }
        let rest = i128::from(sum.rest.amount);
        let (Ok(amount), Ok(_)) = (plus(rest, by), plus(rest + sum.first.unwrap_or(0), by)) else {
            // Cleared amounts do not count towards the limit.
            plus(self.sum(counter, name).value(counter).unwrap_or(0), by)?;
            return Ok(false);
        };
        if self.adder.tag.is_none() {
            self.adder.tag = Some(session_tag(self.session_number(now)));
        }
        if sum.session.is_some() && sum.session != self.adder.tag {
            *self.adder.inherited.get_or_insert(counter.as_ref()) = sum;
        }
        let label = Label::Rest {
            name: sum.name,
            version: sum.rest.version + 1,
            session: self.adder.tag,
        };
        self.replace_in_row(counter, label, amount, &replaced)?;
        Ok(true)
    }

    pub(in crate::doc) fn clear_counter(
        &mut self,
        now: Micros,
        counter: &Path,
    ) -> Result<(), DocError> {
        let mut uncleared = self.sums(counter);
        uncleared.retain(|sum| sum.value(counter).is_some());
        self.clear_sums(now, counter, &uncleared, true)
    }

    /// Gives each of these sums a baseline at its newest version.
    fn clear_sums(
        &mut self,
        now: Micros,
        counter: &Path,
        uncleared: &[Sum],
        removes_unnamed: bool,
    ) -> Result<(), DocError> {
        self.remove_rows(now, counter, &|label| match label {
            // An unnamed sum has no versions, so no baseline could follow it.
            Label::Unnamed | Label::Restored(_) => removes_unnamed,
            Label::Baseline { name, .. } => find(uncleared, name).baseline.is_some(),
            _ => false,
        })?;
        for sum in uncleared.iter().filter(|sum| sum.name < NAMES) {
            let label = Label::Baseline {
                name: sum.name,
                version: sum.rest.version,
            };
            self.write_row(counter, label, sum.total().wrapping_neg())?;
        }
        Ok(())
    }

    /// Takes the additions after `start`, up to `end`, out of a sum.
    fn write_retraction(
        &mut self,
        counter: &Path,
        name: u64,
        [start, end]: [Versioned; 2],
    ) -> Result<(), DocError> {
        let label = |version, is_end| Label::Retraction {
            name,
            version,
            is_end,
        };
        self.write_row(counter, label(start.version, false), start.amount)?;
        self.write_row(counter, label(end.version, true), end.amount.wrapping_neg())
    }

    /// Adds an event to this replica's row.
    pub(in crate::doc) fn write_row(
        &mut self,
        counter: &Path,
        label: Label,
        amount: i64,
    ) -> Result<(), DocError> {
        self.replace_in_row(counter, label, amount, &[])
    }

    /// Unlike [`tombstone`](Self::tombstone), this does not read the row.
    fn replace_in_row(
        &mut self,
        counter: &Path,
        label: Label,
        amount: i64,
        replaced: &[LiveEvent],
    ) -> Result<(), DocError> {
        let row = row_path(counter, self.store.replica());
        let (at, payload) = (label.to_time(), &amount.to_le_bytes());
        let removes = replaced.iter().map(|event| event.dot).collect();
        if let Some(dot) = self
            .store
            .record_superseding(at, &row, Some(payload), removes)?
        {
            self.revision += 1;
            for event in replaced {
                self.note(event.into(), false, true);
            }
            let added = Live {
                dot,
                at,
                path: row.as_ref(),
                payload,
            };
            self.note(added, true, true);
            // The replaced events are of the same sum.
            self.touch_row(added);
            self.update_undone();
        }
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
        let mut present = identities(&rows(&self.store, counter));
        sort(&mut present);
        for (&event, identity) in events.iter().zip(identities(events)) {
            if present.binary_search(&identity).is_err() {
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
            let label = Label::of(event).filter(|&label| !label.is_unnamed() && !label.is_repair());
            if label.is_some() && self.store.get(event.dot) != Some(event) {
                missing.push(event);
            }
        }
        for events in missing.chunk_by(is_same_counter) {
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
        }
        Ok(())
    }
}

/// For each event of some rows, a number that it shares with its copies.
///
/// The two ends of a retraction follow each other, and each is identified together with the other. Two ranges can
/// share one end, and a range that lost an end would take out additions that no one has removed.
fn identities(events: &[Live<'_>]) -> Vec<u128> {
    let label = |index: usize| events.get(index).map(|&event| Label::of_copy(event));
    let bits = |label: Option<Label>| u128::from(label.map_or(0, |it| it.to_time().0));
    let mut identities = Vec::new();
    for index in 0..events.len() {
        let other_end = match label(index) {
            Some(Label::Retraction { is_end: false, .. }) => label(index + 1),
            Some(Label::Retraction { is_end: true, .. }) => index.checked_sub(1).and_then(label),
            _ => None,
        };
        identities.push(bits(other_end) << 64 | bits(label(index)));
    }
    identities
}

fn is_same_counter(one: &Live<'_>, other: &Live<'_>) -> bool {
    parent(one.path, 2) == parent(other.path, 2)
}

/// Whether the replica whose row has this sum can write another version of it.
fn is_open(sum: &Sum) -> bool {
    sum.name < NAMES && sum.is_original && !sum.is_closed && sum.rest.version < u16::MAX
}

fn plus(amount: i128, by: i64) -> Result<i64, DocError> {
    i64::try_from(amount + i128::from(by)).map_err(|_| DocError::Overflow)
}

/// Whether the row of an event has the original first addition of a sum.
fn has_begun(store: &Store, event: Live<'_>, name: u64) -> bool {
    let first = Label::First {
        name,
        is_copy: false,
        upto: WHOLE,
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
