//! Events that make releases up to 0.2.0 show the same contents as this one.
//!
//! Those releases know neither [markers](crate::doc::history::undone) nor the [versions of
//! sums](crate::doc::containers::counter::sums). Where they would read the live events differently, a replica adds a
//! *stand-in* for the container, or a *correction* to the counter. This release ignores both, so it does not matter to
//! it who writes them, when, or whether anyone does.
//!
//! Release 0.3.0 does not know the cutoffs of deleted sums. It gets a *supplement* in the same way. Release 0.4.0
//! does not know how much of a sum an undo has restored, and gets an *adjustment*.

use alloc::vec::Vec;

use crate::doc::containers::counter::label::Label;
use crate::doc::containers::counter::sums::{amount_of, find, is_in_counter, rows, sums, total};
use crate::doc::notes::NONE;
use crate::doc::paths::layout::{Held, parent, register_path};
use crate::doc::paths::register::{LATEST, is_late, is_stand_in, stand_in, value_at};
use crate::doc::{Doc, DocError, Shape};
use crate::text::distinct;
use crate::{Dot, Live, Micros, Path, Tombstone, VersionVector};

/// Under a reused ID, two replicas can hold different events without knowing it. Each would revert the other's repairs
/// forever.
const MOST_IN_A_ROW: u8 = 16;

/// The time of a tombstone that removes only a counter's repairs. It lies in 1975, too early for a wall clock and too
/// late for a clock that starts at zero.
const REPAIR_TIME: Micros = Micros(0xAAAA_AAAA_AAAB);
/// The same for adjustments. Release 0.4.0 takes them for sums, so it would refuse a tombstone with `REPAIR_TIME`.
const ADJUSTMENT_TIME: Micros = Micros(0xAAAA_AAAA_AAAA);

/// The state of [`Doc::repair`].
#[derive(Clone, Debug, Default)]
pub(in crate::doc) struct Repairs {
    /// The entries and counters to look at.
    pending: Vec<Path>,
    /// The last event that a repair made.
    last: Option<Dot>,
    /// How many repairs have added events since the last edit by any user.
    in_a_row: u8,
}

impl Repairs {
    /// Makes the next repair look at an entry or a counter.
    pub(in crate::doc) fn request(&mut self, path: Path) {
        self.pending.push(path);
    }

    /// Notes an edit by any user, which may need new repairs.
    pub(in crate::doc) fn note_edit(&mut self) {
        self.in_a_row = 0;
    }

    /// Whether this replica has made a repair that a version lacks.
    pub(in crate::doc) fn any_since(&self, version: &VersionVector) -> bool {
        self.last.is_some_and(|dot| !version.contains(dot))
    }
}

impl Doc {
    /// Writes the events that releases up to 0.2.0 need to show the same contents as this document. Unless one of them
    /// has taken part, it never changes what this release shows. You do not need to call it: every merge does.
    ///
    /// # Errors
    ///
    /// Fails if such an event is needed and the replica ID is in use elsewhere or exhausted.
    pub fn repair(&mut self, now: Micros) -> Result<(), DocError> {
        if self.repairs.pending.is_empty() {
            return Ok(());
        }
        if self.repairs.in_a_row == MOST_IN_A_ROW {
            self.repairs.pending.clear();
        }
        let revision = self.revision;
        let own = self.store.replica();
        let made = self.store.context().get(own);
        for path in distinct(core::mem::take(&mut self.repairs.pending)) {
            // The path of a container ends in its kind, and that of an entry in its key.
            if path.segments().count().is_multiple_of(2) {
                self.correct_counter(&path)?;
            } else {
                self.correct_revival(&path)?;
                self.stand_in_for(now, &path)?;
            }
        }
        if self.revision != revision {
            let last = self.store.context().get(own);
            let has_added =
                (made..last).any(|counter| self.store.get(Dot::new(own, counter + 1)).is_some());
            self.repairs.in_a_row += u8::from(has_added);
            self.repairs.last = Some(Dot::new(own, last));
        }
        Ok(())
    }

    /// Repeats the writes whose times every peer would refuse, such as those of a clock in nanoseconds. O(n).
    pub(crate) fn restamp_late_writes(&mut self) -> Result<(), DocError> {
        let late = self.store.iter().filter(|&live| is_late(live));
        for register in distinct(late.map(|live| live.path.to_path()).collect()) {
            let value = value_at(&self.store, &register)
                .unwrap_or_default()
                .to_vec();
            self.untracked(|doc| doc.write(LATEST, &register, &value))?;
        }
        Ok(())
    }

    pub(crate) fn may_need_repair(&self) -> bool {
        !self.repairs.pending.is_empty()
    }

    /// Whether an older release would overwrite or misread some events if it wrote under this replica's ID. O(n).
    pub(crate) fn has_labelled_events(&self) -> bool {
        let own = self.store.replica();
        self.store.iter().any(|live| {
            live.dot.replica == own
                && (is_stand_in(live)
                    || Label::of(live).is_some_and(|label| label != Label::Unnamed))
        })
    }

    /// Notes that a merge or an undo has added or removed an event.
    pub(in crate::doc) fn follow_up(&mut self, event: Live<'_>) {
        self.undone.touch_event(event);
        let Some(label) = Label::of(event).filter(|label| !label.is_legacy()) else {
            return;
        };
        let counter = parent(event.path, 2);
        if self
            .repairs
            .pending
            .last()
            .is_none_or(|last| last.as_ref() != counter)
            && !self.is_plain_addition(event, label)
        {
            self.repairs.pending.push(counter.to_path());
        }
    }

    /// Whether all releases count an event alike, so that the other rows of its counter need not be read.
    fn is_plain_addition(&self, event: Live<'_>, label: Label) -> bool {
        /// A longer row or sum is not read again for each of its events.
        const LONGEST_ROW: usize = 16;
        let (Label::First {
            name,
            is_copy: false,
            ..
        }
        | Label::Rest {
            name,
            session: Some(_),
            ..
        }) = label
        else {
            return false;
        };
        let (row, counter) = (event.path.to_path(), parent(event.path, 2).to_path());
        let events = if self.counters.has(&counter) {
            self.start_of_group(&counter, name, LONGEST_ROW)
        } else {
            self.store.live_under(&row).take(LONGEST_ROW).collect()
        };
        find(&sums(&events), name).is_original
    }

    /// An older release that has itself undone a container takes a marker in it for a counter's row, and brings the
    /// entry back as a counter, with the time zero. That would hide every edit in the real container.
    fn correct_revival(&mut self, entry: &Path) -> Result<(), DocError> {
        let register = register_path(entry.as_ref());
        if self.held(entry) != Some(Held::Container(Shape::Counter))
            || self.store.live_under(&register).any(|live| {
                live.at != Micros::ZERO || !(live.payload.starts_with(&[0, 0]) || is_stand_in(live))
            })
        {
            return Ok(());
        }
        let mut meant = None;
        for row in rows(&self.store, &entry.child(Shape::Counter.segment())) {
            match Label::from_time(row.at) {
                Label::Undone(shape) | Label::Kept(shape) if shape != Shape::Counter => {
                    meant = Some(shape);
                }
                Label::Cutoff { .. } => {}
                _ => return Ok(()),
            }
        }
        meant.map_or(Ok(()), |shape| {
            self.untracked(|doc| {
                doc.write(Micros::ZERO, &register, &Held::Container(shape).to_value())
            })
        })
    }

    fn stand_in_for(&mut self, now: Micros, entry: &Path) -> Result<(), DocError> {
        let register = register_path(entry.as_ref());
        let shown = self.undone.shape(entry).map(Held::Container);
        let is_wrong = |live: Live<'_>| {
            live.path == register.as_ref() && is_stand_in(live) && live.held() != shown
        };
        if self.store.live_under(&register).any(is_wrong) {
            // An older release would take a tombstone at the register for an undo, and restore the container.
            self.record(now, entry, None, &is_wrong)?;
        }
        if let Some(held) = shown.filter(|_| !self.store.is_live_under(&register)) {
            let payload = stand_in(self.store.replica(), &held.to_value());
            self.record(Micros::ZERO, &register, Some(&payload), NONE)?;
        }
        Ok(())
    }

    fn correct_counter(&mut self, counter: &Path) -> Result<(), DocError> {
        let mut rows = rows(&self.store, counter);
        rows.retain(|row| {
            let label = Label::from_time(row.at);
            !label.is_legacy() && !label.is_repair()
        });
        let value = total(counter, &rows).unwrap_or(0);
        let mut has_copies = false;
        // Release 0.4.0 writes supplements too, and knows no limit on a restored sum.
        for row in &mut rows {
            if let Label::First { is_copy: true, .. } = Label::from_time(row.at) {
                row.at = Label::of_copy(*row).to_time();
                has_copies = true;
            }
        }
        let without_limits = if has_copies {
            total(counter, &rows).unwrap_or(0)
        } else {
            value
        };
        // Release 0.3.0 writes corrections too. It has to arrive at the same amount, or the two would take turns.
        let mut known = Vec::new();
        let mut plain_total = 0;
        for &row in rows
            .iter()
            .filter(|row| !Label::from_time(row.at).is_cutoff())
        {
            known.push(row);
            plain_total += i128::from(amount_of(row));
        }
        let without_cutoffs = total(counter, &known).unwrap_or(0);
        self.keep_one(counter, Label::Adjustment, value - without_limits)?;
        self.keep_one(counter, Label::Supplement, without_limits - without_cutoffs)?;
        self.keep_one(counter, Label::Correction, without_cutoffs - plain_total)
    }

    /// Leaves one event with this label and amount in a counter, or none for the amount zero.
    fn keep_one(&mut self, counter: &Path, label: Label, amount: i128) -> Result<(), DocError> {
        let amount = i64::try_from(amount).unwrap_or(0);
        let (mut right, mut has_wrong) = (None, false);
        // All replicas keep the same one of concurrent repairs. If each wrote another, they would never agree.
        for row in rows(&self.store, counter) {
            if right.is_none() && row.at == label.to_time() && amount_of(row) == amount {
                right = Some(row.dot);
            } else {
                has_wrong |= Label::from_time(row.at) == label;
            }
        }
        if has_wrong {
            let at = if label == Label::Adjustment {
                ADJUSTMENT_TIME
            } else {
                REPAIR_TIME
            };
            self.record(at, counter, None, &|live| {
                is_in_counter(live, counter)
                    && Label::from_time(live.at) == label
                    && Some(live.dot) != right
            })?;
        }
        if amount != 0 && right.is_none() {
            self.write_row(counter, label, amount)?;
        }
        Ok(())
    }
}

/// Whether an event exists only for older releases.
pub(crate) fn is_repair(event: Live<'_>) -> bool {
    is_stand_in(event) || Label::of(event).is_some_and(Label::is_repair)
}

/// Whether a tombstone with this time removes only repairs.
pub(crate) fn is_repair_time(at: Micros) -> bool {
    matches!(at, REPAIR_TIME | ADJUSTMENT_TIME)
}

/// Whether the author of a tombstone can have meant this event. Under a reused ID, its dot may name another one.
pub(crate) fn can_remove(tombstone: &Tombstone, event: Live<'_>) -> bool {
    // Repairs share their rows with real sums, so the path alone would let a repair's tombstone remove one.
    event.path.is_under(tombstone.path.as_ref())
        && (!is_repair_time(tombstone.at) || is_repair(event))
}

/// Whether an event is a stand-in, or has a label that older releases do not know.
pub(in crate::doc) fn is_labelled(event: Live<'_>) -> bool {
    // Nearly every event has a real time.
    if (1..1 << 56).contains(&event.at.0) {
        return false;
    }
    is_stand_in(event) || Label::of(event).is_some_and(|label| !label.is_legacy())
}
