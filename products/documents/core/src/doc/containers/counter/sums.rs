//! The value of a counter, which follows from its live events alone.
//!
//! An addition counts once, however many copies it has. The rest of this file reads the *running sums* of releases up
//! to 0.7.0. Only the replica that began such a sum adds to it, and each addition makes a new
//! version. Clearing writes a baseline, and undo writes copies. However many of these there are, a sum counts once: its
//! newest version, less its newest baseline, and less the versions after that baseline that undo has retracted.
//! While its first addition is deleted, its newest cutoff acts as a baseline. Once undo has restored that addition,
//! the cutoff removes only the versions that the undo did not restore.

use alloc::vec::Vec;

use quorate_crdt::collections::integers::narrow;
use quorate_crdt::{Live, Path, Store};

use super::label::{CutoffPart, Label};
use crate::doc::paths::layout::{ROW, amount};

/// The name under which all unnamed sums are added up.
pub(in crate::doc) const UNNAMED: u64 = u64::MAX;

/// An amount at one version of a sum. The newer is the greater.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::doc) struct Versioned {
    pub(in crate::doc) version: u16,
    pub(in crate::doc) amount: i64,
}

/// What the live events say about one sum.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::doc) struct Sum {
    pub(in crate::doc) name: u64,
    /// `None` if the sum was deleted without a cutoff.
    pub(in crate::doc) first: Option<i128>,
    /// Whether the first addition is the original event, and no copy.
    pub(in crate::doc) is_original: bool,
    pub(in crate::doc) rest: Versioned,
    /// Whether some version after the first addition is the original event, and no copy.
    has_original_rest: bool,
    pub(in crate::doc) baseline: Option<Versioned>,
    /// The most that a deletion has seen, and the first addition within that.
    pub(super) cutoff: Option<Versioned>,
    deleted_first: Option<i64>,
    /// The newest version that no cutoff can remove. `None` while the first addition is deleted.
    restored: Option<u16>,
    /// The total of the retracted additions that still count towards `rest`.
    retracted: i64,
    /// The amount of `rest` up to which `retracted` is complete, and whether a range starts there.
    retracted_to: (i64, bool),
}

impl Sum {
    /// Whether the addition with this version was cleared.
    fn is_cleared(&self, version: u16) -> bool {
        self.baseline
            .is_some_and(|baseline| baseline.version >= version)
    }

    /// The total of all additions up to the newest version.
    pub(super) fn total(&self) -> i64 {
        // Only a faulty replica exceeds the range.
        let first = i64::try_from(self.first.unwrap_or(0)).unwrap_or(0);
        first.wrapping_add(self.rest.amount)
    }

    /// What the sum adds to its counter, or `None` if nothing of it is left.
    pub(in crate::doc) fn value(&self, counter: &Path) -> Option<i128> {
        if self.is_cleared(self.rest.version) {
            return None;
        }
        let rest = i128::from(self.rest.amount) - i128::from(self.retracted);
        let cleared = self.baseline.map_or(0, |baseline| baseline.amount);
        match (self.first, self.rest.version) {
            (Some(first), _) => Some(first + rest - i128::from(cleared)),
            (None, 0) => None,
            // An older release has deleted the sum, or its cutoff was swept. The deleter cannot have seen any of this
            // amount, unless an undo has written it again.
            (None, 1) if self.has_original_rest => Some(rest),
            // This one may include deleted additions, so it goes with its container. A top-level counter has none: an
            // older release has cleared it, and that must not discard an addition.
            (None, _) => counter.as_ref().below(3).is_none().then_some(rest),
        }
    }

    /// Reads the events of one sum, as if they included this baseline.
    fn read(rows: &[Live<'_>], ranks: &[u128], baseline: Option<Versioned>) -> Self {
        let mut sum = Self {
            name: narrow(ranks[0] >> 64),
            baseline,
            ..Self::default()
        };
        for equal in ranks.chunk_by(|one, next| one >> 32 == next >> 32) {
            let equal = || equal.iter().map(|&rank| row_of(rows, rank));
            // Under a reused ID, equal ends of ranges can differ in amount. The order of the events must not decide.
            let greatest = equal().map(amount_of).max();
            for row in equal() {
                let label = Label::from_time(row.at);
                let amount = greatest.filter(|_| matches!(label, Label::Retraction { .. }));
                sum.include(label, amount.unwrap_or(amount_of(row)));
            }
        }
        sum.apply_cutoff();
        sum
    }

    /// Takes out the additions that one deletion has seen, and that the undo of another has not.
    fn retract_unrestored(&mut self, rows: &[Live<'_>], ranks: &[u128]) {
        let (Some(restored), Some(cutoff)) = (self.restored, self.cutoff) else {
            return;
        };
        // The restored version has the amount at which they start. If an undo has removed it, the next one stands in.
        let mut start = if restored == 0 {
            Versioned::default()
        } else {
            self.rest
        };
        for &rank in ranks {
            let row = row_of(rows, rank);
            if let Label::Rest { version, .. } = Label::from_time(row.at)
                && version >= restored
            {
                let amount = amount_of(row);
                start = start.min(Versioned { version, amount });
            }
        }
        if start.version < cutoff.version {
            let first = self.deleted_first.unwrap_or(0);
            // Like the cutoff, a baseline includes the first addition.
            start.amount = start.amount.wrapping_add(first);
            let after = |baseline| {
                Self::read(rows, ranks, Some(baseline))
                    .value(&Path::root())
                    .unwrap_or(0)
            };
            let deleted = i64::try_from(after(start) - after(cutoff)).unwrap_or(0);
            self.retracted = self.retracted.wrapping_add(deleted);
        }
    }

    fn include(&mut self, label: Label, amount: i64) {
        if let Label::First { upto, .. } = label {
            self.restored = self.restored.max(Some(upto));
        }
        match label {
            // Two originals are two additions, even if their names collide.
            Label::Unnamed | Label::First { is_copy: false, .. } => {
                let others = self.first.filter(|_| self.is_original).unwrap_or(0);
                self.first = Some(others + i128::from(amount));
                self.is_original = true;
            }
            Label::Addition(_) | Label::First { .. } => {
                // Copies differ only after a salvage or a fault. The order of the events must not decide.
                if !self.is_original {
                    self.first = self.first.max(Some(amount.into()));
                }
            }
            Label::Rest {
                version, session, ..
            } => {
                self.rest = self.rest.max(Versioned { version, amount });
                self.has_original_rest |= session.is_some();
            }
            Label::Baseline { version, .. } => {
                let amount = amount.wrapping_neg();
                self.baseline = self.baseline.max(Some(Versioned { version, amount }));
            }
            Label::Retraction {
                version, is_end, ..
            } => self.retract(version, is_end, amount),
            Label::Cutoff {
                version,
                part: CutoffPart::Total,
                ..
            } => {
                let amount = amount.wrapping_neg();
                self.cutoff = self.cutoff.max(Some(Versioned { version, amount }));
            }
            Label::Cutoff {
                part: CutoffPart::First,
                ..
            } => self.deleted_first = self.deleted_first.max(Some(amount)),
            Label::Cutoff { .. }
            | Label::Undone(_)
            | Label::Kept(_)
            | Label::Correction
            | Label::Supplement
            | Label::Adjustment => {}
        }
    }

    /// Treats a deleted sum as a cleared one.
    fn apply_cutoff(&mut self) {
        if self.first.is_none() && self.cutoff.is_some() {
            self.first = Some(self.deleted_first.unwrap_or(0).into());
            self.baseline = self.baseline.max(self.cutoff);
        }
    }

    /// Includes one end of a retracted range. These come after all other events, in the order of their versions.
    fn retract(&mut self, version: u16, is_end: bool, amount: i64) {
        self.apply_cutoff();
        let amount = match (self.first, self.baseline) {
            // A clearing has taken these additions out already.
            (Some(first), Some(baseline)) if baseline.version >= version => baseline
                .amount
                .wrapping_sub(i64::try_from(first).unwrap_or(0)),
            // So has an undo that put an earlier version back.
            _ if version > self.rest.version => self.rest.amount,
            _ if is_end => amount.wrapping_neg(),
            _ => amount,
        };
        // Equal or overlapping ranges count once: from the first of their starts to the last of their ends.
        let (reached, is_started) = self.retracted_to;
        if is_end {
            self.retracted = self.retracted.wrapping_add(amount.wrapping_sub(reached));
        }
        if is_end || !is_started {
            self.retracted_to = (amount, !is_end);
        }
    }
}

/// The events in the rows under a counter's path. A map or a list of the same name lies under that path too.
pub(in crate::doc) fn rows<'a>(store: &'a Store, counter: &Path) -> Vec<Live<'a>> {
    each_row(store, counter).collect()
}

pub(super) fn each_row<'a>(store: &'a Store, counter: &Path) -> impl Iterator<Item = Live<'a>> {
    let events = store.live_from(&counter.child(&[ROW]));
    events.take_while(|&event| is_in_counter(event, counter))
}

pub(in crate::doc) fn is_in_counter(event: Live<'_>, counter: &Path) -> bool {
    let key = event.path.relative_to(counter.as_ref());
    key.is_some_and(|key| key.as_bytes().first() == Some(&ROW))
}

/// The sums in the events of one counter, sorted by name.
pub(in crate::doc) fn sums(rows: &[Live<'_>]) -> Vec<Sum> {
    let mut ranks = Vec::new();
    for (index, row) in rows.iter().enumerate() {
        let label = Label::from_time(row.at);
        let Some(name) = label.name() else { continue };
        let order = match label {
            // A range ends before the next one starts at the same version.
            Label::Retraction {
                version, is_end, ..
            } => 2 * u64::from(version) + 2 - u64::from(is_end),
            _ => 0,
        };
        ranks.push(u128::from(name) << 64 | u128::from(order << 32 | index as u64));
    }
    ranks.sort_unstable();
    let mut sums = Vec::new();
    for same in ranks.chunk_by(|one, next| one >> 64 == next >> 64) {
        let mut sum = Sum::read(rows, same, None);
        sum.retract_unrestored(rows, same);
        sums.push(sum);
    }
    sums
}

fn row_of<'a>(rows: &[Live<'a>], rank: u128) -> Live<'a> {
    rows[narrow::<_, usize>(rank & u128::from(u32::MAX))]
}

/// The sum with a name, which is empty if it is not among these.
pub(in crate::doc) fn find(sums: &[Sum], name: u64) -> Sum {
    let index = sums.binary_search_by_key(&name, |sum| sum.name);
    index.map_or(
        Sum {
            name,
            ..Sum::default()
        },
        |index| sums[index],
    )
}

/// The value of a counter with these events, or `None` if all its sums are cleared.
pub(in crate::doc) fn total(counter: &Path, rows: &[Live<'_>]) -> Option<i128> {
    let mut total = None;
    for sum in sums(rows) {
        if let Some(value) = sum.value(counter) {
            *total.get_or_insert(0) += value;
        }
    }
    total
}

pub(in crate::doc) fn amount_of(row: Live<'_>) -> i64 {
    amount(row.payload).unwrap_or(0)
}
