//! Counters. Each replica keeps its own sum in a row, and the value is the total of all rows.
//!
//! Undoing a deletion puts the deleted rows back as *restored amounts*, in the row of the replica that undoes. In
//! place of a time, a restored amount carries a hash of the event that it restores. If several replicas restore the
//! same event, it counts once.

use alloc::vec::Vec;

use super::layout::{self, Part, amount, part_of, row_path};
use super::notes::NONE;
use super::{Doc, DocError, Place};
use crate::Micros;
use crate::by_path::ByPath;
use crate::codec::hash;
use crate::encoding::sorted;
use crate::numbers::{narrow, sort};
use crate::{Dot, Live, Path, PathRef, ReplicaId};

/// Marks the time of an event as the identity of a restored amount. Real times are far below it.
const RESTORED: u64 = 1 << 62;

/// How many of its own sums a replica remembers at least.
const REMEMBERED: usize = 1_024;

/// The sums that this replica wrote since it was opened.
///
/// A row that is written while another replica clears the counter survives with its whole sum. When the clearing
/// arrives, the owner subtracts the part that it removed.
#[derive(Clone, Debug, Default)]
pub(super) struct Sums {
    written: Vec<Sum>,
    /// Events among `written` that other replicas have removed.
    removed: Vec<Dot>,
    /// For each counter, the last of these events.
    cleared: ByPath<Option<Dot>>,
}

#[derive(Clone, Debug)]
struct Sum {
    dot: Dot,
    counter: Path,
    amount: i64,
    /// Whether an earlier session under this ID wrote it.
    is_inherited: bool,
}

impl Sums {
    pub(super) fn needs_correction(&self) -> bool {
        !self.removed.is_empty()
    }

    /// Notes that other replicas removed these events of this one.
    pub(super) fn note_removed(&mut self, dots: Vec<Dot>) {
        if dots.is_empty() {
            return;
        }
        let dots = sorted(dots);
        for sum in &self.written {
            if dots.binary_search(&sum.dot).is_ok() {
                self.removed.push(sum.dot);
            }
        }
    }
}

impl Doc {
    /// Adds to a counter. A negative amount subtracts.
    ///
    /// # Errors
    ///
    /// Fails if `counter` is not a counter, if this replica's total would overflow an `i64`, or if the container
    /// [is not writable](Self#write-errors).
    pub fn increment(&mut self, now: Micros, counter: &Place, by: i64) -> Result<(), DocError> {
        counter.expect(super::Shape::Counter)?;
        self.ensure(now, counter)?;
        self.add_to_row(now, &counter.path, by)
    }

    /// Returns the value of a counter, summed over all replicas, or zero if the counter does not exist.
    pub fn count(&self, counter: &Place) -> i128 {
        if !self.exists(counter) {
            return 0;
        }
        total(&counter.path, &mut self.store.live_under(&counter.path))
    }

    /// Whether this replica holds restored amounts. Version 0.1.0 would overwrite them if it took the ID over.
    pub(crate) fn holds_restored_amounts(&self) -> bool {
        let own = self.store.replica();
        let mut live = self.store.iter();
        live.any(|live| live.dot.replica == own && is_restored(live) && is_row(live.path))
    }

    pub(super) fn add_to_row(
        &mut self,
        now: Micros,
        counter: &Path,
        by: i64,
    ) -> Result<(), DocError> {
        if by == 0 {
            return Ok(());
        }
        let row = row_path(counter, self.store.replica());
        let before = self.own_sum(&row);
        let amount = before.map_or(0, |(_, sum)| sum).checked_add(by);
        let payload = amount.ok_or(DocError::Overflow)?.to_le_bytes();
        self.record(now, &row, Some(&payload), &|live| !is_restored(live))?;
        let after = self.own_sum(&row);
        let written = &mut self.sums.written;
        if before.is_none() {
            written.retain(|sum| sum.counter != *counter);
        }
        if written.len() >= 2 * REMEMBERED {
            written.drain(..REMEMBERED);
        }
        // The sum before may be from an earlier session under this ID, or long ago.
        let before = before.filter(|(dot, _)| !written.iter().rev().any(|sum| sum.dot == *dot));
        for (sum, is_inherited) in [(before, true), (after, false)] {
            written.extend(sum.map(|(dot, amount)| Sum {
                dot,
                counter: counter.clone(),
                amount,
                is_inherited,
            }));
        }
        Ok(())
    }

    /// Whether what an event of this replica added is still part of the counter.
    pub(super) fn is_counted(&self, counter: &Path, dot: Dot) -> bool {
        let cleared = self.sums.cleared.get(counter).copied().flatten();
        let cleared =
            cleared.filter(|last| last.replica == dot.replica && last.counter >= dot.counter);
        let mut live = self.store.live_under(counter);
        live.any(|live| cleared.is_none_or(|last| live.at == identity(last)))
    }

    /// Puts a deleted row back, unless some replica has done so.
    pub(super) fn restore_amount(
        &mut self,
        counter: &Path,
        deleted: Live<'_>,
    ) -> Result<(), DocError> {
        let identity = if is_restored(deleted) {
            deleted.at
        } else {
            identity(deleted.dot)
        };
        if self
            .store
            .live_under(counter)
            .any(|live| live.at == identity)
        {
            return Ok(());
        }
        let row = row_path(counter, self.store.replica());
        self.record(identity, &row, Some(deleted.payload), NONE)
    }

    /// After a reconciliation, which wrote this replica's sums again under its new ID: subtracts what the other side
    /// has counted already under the old one.
    pub(super) fn subtract_shared_sums(
        &mut self,
        now: Micros,
        old: ReplicaId,
    ) -> Result<(), DocError> {
        let mut written = core::mem::take(&mut self.sums).written;
        written.retain(|sum| sum.dot.replica == old);
        while let Some(counter) = written.first().map(|sum| sum.counter.clone()) {
            let theirs = self.own_sum(&row_path(&counter, old));
            let is_shared = |sum: &&Sum| {
                sum.counter == counter
                    && (sum.is_inherited || theirs == Some((sum.dot, sum.amount)))
            };
            let shared = written.iter().rfind(is_shared).map_or(0, |sum| sum.amount);
            if self
                .own_sum(&row_path(&counter, self.store.replica()))
                .is_some()
            {
                self.add_to_row(now, &counter, shared.wrapping_neg())?;
            }
            written.retain(|sum| sum.counter != counter);
        }
        Ok(())
    }

    /// Subtracts from this replica's rows what other replicas have cleared.
    ///
    /// Without `now`, a correction gets the time of the sum that it replaces.
    pub(super) fn correct_sums(&mut self, now: Option<Micros>) -> Result<(), DocError> {
        while let Some(dot) = self.sums.removed.pop() {
            let written = &mut self.sums.written;
            let Some(removed) = written.iter().find(|sum| sum.dot == dot).cloned() else {
                continue;
            };
            let counter = &removed.counter;
            written.retain(|sum| sum.counter != *counter || sum.dot > dot);
            for sum in written.iter_mut().filter(|sum| sum.counter == *counter) {
                sum.amount = sum.amount.wrapping_sub(removed.amount);
            }
            *self.sums.cleared.make(counter.as_ref()) = Some(dot);
            let own = self.store.replica();
            if own == dot.replica
                && let Some((last, _)) = self.own_sum(&row_path(counter, own))
            {
                let now = now.or(self.store.made_at(last)).unwrap_or_default();
                self.add_to_row(now, counter, removed.amount.wrapping_neg())?;
            }
        }
        Ok(())
    }

    /// The sum in a row, without restored amounts, and the last event that holds it.
    fn own_sum(&self, row: &Path) -> Option<(Dot, i64)> {
        let mut sum = None;
        for live in self
            .store
            .live_under(row)
            .filter(|live| !is_restored(*live))
        {
            let amount = amount(live.payload).unwrap_or(0);
            sum = Some((
                live.dot,
                sum.map_or(amount, |(_, sum)| amount.wrapping_add(sum)),
            ));
        }
        sum
    }
}

/// What a restored amount has in place of a time.
fn identity(Dot { replica, counter }: Dot) -> Micros {
    let name = [replica.node.0, replica.incarnation, counter].map(u64::to_le_bytes);
    Micros(RESTORED | (hash(name.as_flattened()) % RESTORED))
}

/// The value of a counter, given the live events under its path.
pub(super) fn total(counter: &Path, live: &mut dyn Iterator<Item = Live<'_>>) -> i128 {
    let (mut total, mut restored, mut amounts) = (0, Vec::new(), Vec::new());
    // A map or a list of the same name lies under the same path.
    let key = counter.as_bytes().len();
    for row in live.filter(|live| live.path.as_bytes().get(key) == Some(&layout::ROW)) {
        let amount = amount(row.payload).unwrap_or(0);
        if is_restored(row) {
            restored.push(u128::from(row.at.0) << 64 | amounts.len() as u128);
            amounts.push(amount);
        } else {
            total += i128::from(amount);
        }
    }
    // Of the amounts with one identity, the first counts.
    sort(&mut restored);
    for same in restored.chunk_by(|one, next| one >> 64 == next >> 64) {
        let first = narrow::<_, usize>(same[0] & u128::from(u64::MAX));
        total += i128::from(amounts[first]);
    }
    total
}

pub(super) fn is_restored(row: Live<'_>) -> bool {
    row.at.0 / RESTORED == 1
}

pub(super) fn is_row(path: PathRef<'_>) -> bool {
    matches!(part_of(path), Some(Part::Row(_)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::NodeId;
    use crate::Replicated as _;
    use crate::doc::Shape;

    #[test]
    fn only_the_replica_that_undid_a_clearing_holds_restored_amounts() {
        let [mut doc, mut other] = [1, 2].map(|node| Doc::new(ReplicaId::first(NodeId(node))));
        let (votes, flag) = (
            Place::new("a", Shape::Counter).unwrap(),
            Place::new("b", Shape::Flag).unwrap(),
        );
        doc.raise(Micros(RESTORED), &flag, true).unwrap();
        doc.increment(Micros(1), &votes, 1).unwrap();
        assert!(!doc.holds_restored_amounts());
        doc.watch(true);
        doc.clear(Micros(2), &votes).unwrap();
        doc.undo(Micros(3), &doc.undone()).unwrap();
        other.merge(&doc).unwrap();
        assert!(doc.holds_restored_amounts() && !other.holds_restored_amounts());
    }
}
