//! Joining another store of the same process.
//!
//! A delta from one to the other would copy every path and every payload once more than is needed,
//! and everything in it would be checked: a message may come from any program. Another store keeps the
//! invariants itself, so what it holds is joined as it is. And where all that is known here is known
//! there, too, there is nothing to join: what is live is a function of the events seen (F), so it is
//! what is live there.

use alloc::vec::Vec;

use super::compare::compare;
use super::{Live, Store};
use crate::collections::stepwise::stepwise;
use crate::delta::validate_entries;
use crate::rules::Rules;
use crate::version_vector::Bounds;
use crate::{ApplyError, MergeReport, Path, Record, VersionVector};

impl Store {
    /// Merges all events of another store into this store.
    ///
    /// The result is the same as applying the other store's delta, or its full state if the tombstones for a delta were
    /// pruned, but this method is faster.
    ///
    /// O((new events + events that they supersede) · log n). If this store is behind the other's pruning horizon, the
    /// dots of all live events are compared as well.
    ///
    /// # Errors
    ///
    /// Fails if the epochs differ, `other` is not an active member, this replica is retired, either store has text, or
    /// `other` has events under this replica's ID that were not made here.
    pub fn merge(&mut self, other: &Self) -> Result<MergeReport, ApplyError> {
        // Two tables of one epoch are for the checks of messages to find out, and so is a broken rule.
        let keeps_all_rules = [self.rules, other.rules] == [Rules::default(); 2];
        if self.table == other.table
            && keeps_all_rules
            && self.texts.is_empty()
            && other.texts.is_empty()
        {
            return self.merge_directly(other);
        }
        match other.delta_since(&self.context) {
            Some(delta) => self.apply(&delta),
            None => self.apply_full(&other.full_state()),
        }
    }

    /// Joins what another store of the same table knows beyond what was seen here.
    fn merge_directly(&mut self, other: &Self) -> Result<MergeReport, ApplyError> {
        self.check_not_retired()?;
        self.check_sender(other.replica, other.epoch())?;
        validate_entries(&other.context, &self.table)?;
        self.check_own_events(&other.context)?;
        let seen = self.context.clone();
        let mut report = MergeReport::expecting(other.context.excess_over(&seen));
        let has_all_tombstones = seen.covers(&other.floor);
        if other.context.covers(&seen)
            && report.new_events.saturating_mul(2) > other.live.len() as u64
        {
            self.fast_forward(other, &mut report);
        } else if has_all_tombstones {
            let records: Vec<&Record> = other.records_beyond(&seen).collect();
            for record in self.insert_superseding(other.live_beyond(&seen), &records, &mut report) {
                self.remove_dots(&record.kills, &record.path, &mut report);
            }
            if records.is_empty() {
                self.context.join(&other.context);
                return Ok(report);
            }
        } else {
            self.merge_without_tombstones(other, &mut report);
        }
        self.context.join(&other.context);
        if !has_all_tombstones {
            report.records_pruned = self.raise_floor(&other.floor);
        }
        for (replica, known) in other.context.beyond(&seen) {
            self.journal.extend_above(&other.journal, replica, known);
        }
        Ok(report)
    }

    /// What is live where nothing is known that the other does not know as well: the same as there.
    ///
    /// A copy is a few blocks of memory, and the report a walk along both. That is less than one search
    /// per event unless the events are few beside what is live.
    fn fast_forward(&mut self, other: &Self, report: &mut MergeReport) {
        let new_events = usize::try_from(report.new_events).unwrap_or(usize::MAX);
        report.inserted.reserve(new_events.min(other.live.len()));
        for (replica, _) in other.context.iter() {
            let new = other.live.dots_above(replica, self.context.get(replica));
            report.inserted.extend(new);
        }
        compare(&self.live, &other.live, report);
        self.live.clone_from(&other.live);
    }

    /// Joins what is live at another store that no longer has the records of all that is new here. What it
    /// has seen and does not show is dead.
    fn merge_without_tombstones(&mut self, other: &Self, report: &mut MergeReport) {
        let mut removed = Vec::new();
        let mut known = Bounds::new(|replica| self.table.seen_upto(replica, &other.context));
        self.live.dots_missing_in(&other.live, |dot| {
            if known.contains(dot) {
                removed.push(dot);
            }
        });
        for live in other.live_beyond(&self.context) {
            report.inserted.push(live.dot);
            if self.live.insert(live) {
                report.added.push(live.path.to_path());
            }
        }
        self.remove_dots(&removed, &Path::root(), report);
    }

    /// What is live here and not in `seen`, by dot.
    pub(crate) fn live_beyond<'a>(
        &'a self,
        seen: &'a VersionVector,
    ) -> impl Iterator<Item = Live<'a>> + 'a {
        let authors = self.context.beyond(seen);
        stepwise(authors.flat_map(|(replica, known)| self.live.above(replica, known)))
    }

    /// The records kept here of events not in `seen`, by dot.
    pub(crate) fn records_beyond<'a>(
        &'a self,
        seen: &'a VersionVector,
    ) -> impl Iterator<Item = &'a Record> + 'a {
        let authors = self.context.beyond(seen);
        stepwise(authors.flat_map(|(replica, known)| self.journal.above(replica, known)))
    }
}
