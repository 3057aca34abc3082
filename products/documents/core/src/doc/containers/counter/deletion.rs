//! Deleting counters.
//!
//! A tombstone removes additions. But a copy that was stored by a release up to 0.7.0 may be merged later, with a newer
//! version of a running sum that this replica deletes. That version includes the deleted amounts, and shows if the
//! counter is created again. So the deletion of such a sum leaves a *cutoff*, which says how much of it was seen. A
//! tombstone cannot say that, because it may be pruned.
//!
//! A cutoff names the deleted key and its total, so a sweep removes it with the hidden edits. A late version that may
//! include deleted amounts is then ignored, as a hidden edit would have been.

use alloc::vec::Vec;
use core::cell::RefCell;

use quorate_base::Micros;
use quorate_crdt::{Live, LiveEvent, Path, PathRef};

use super::label::{CutoffPart, Label};
use super::sums::{find, sums};
use crate::doc::notes::Filter;
use crate::doc::paths::layout::{ITEM, entries_around, parent};
use crate::doc::{Doc, DocError};

impl Doc {
    /// Deletes the selected events under `path` for a user. `kept` is the innermost container or entry that stays.
    pub(in crate::doc) fn delete_under(
        &mut self,
        now: Micros,
        kept: PathRef<'_>,
        path: &Path,
        selects: Filter<'_>,
    ) -> Result<(), DocError> {
        let rows = RefCell::new(Vec::new());
        self.record(now, path, None, &|live| {
            selects(live)
                && Label::of(live)
                    // No one can create a deleted item again, so its counters need no cutoffs.
                    .filter(|label| !label.is_whole() && !is_in_item_under(live.path, kept))
                    .is_none_or(|label| {
                        rows.borrow_mut().push(LiveEvent::from(live));
                        !label.is_cutoff()
                    })
        })?;
        let rows = rows.into_inner();
        let rows: Vec<Live<'_>> = rows.iter().map(Live::from).collect();
        for rows in rows.chunk_by(super::is_same_counter) {
            self.write_cutoffs(rows)?;
        }
        Ok(())
    }

    /// Writes the cutoffs for one counter, which had these events.
    fn write_cutoffs(&mut self, rows: &[Live<'_>]) -> Result<(), DocError> {
        let counter = parent(rows[0].path, 2).to_path();
        let mut own = rows.to_vec();
        own.retain(|row| row.dot.replica == self.store.replica());
        let own = sums(&own);
        for sum in sums(rows) {
            let (name, version) = (sum.name, sum.rest.version);
            let is_new = match sum.cutoff {
                Some(cutoff) => cutoff.version < version,
                None => sum.first.is_some() || version > 0,
            };
            // No other replica adds to this replica's sums.
            if !is_new || find(&own, name).is_original {
                continue;
            }
            let total = sum.total();
            for (part, amount) in [
                (CutoffPart::Total, total.wrapping_neg()),
                (CutoffPart::First, total.wrapping_sub(sum.rest.amount)),
                (CutoffPart::Rest, sum.rest.amount),
            ] {
                if amount != 0 || part == CutoffPart::Total {
                    self.write_row(
                        &counter,
                        Label::Cutoff {
                            name,
                            version,
                            part,
                        },
                        amount,
                    )?;
                }
            }
        }
        Ok(())
    }
}

/// Whether there is a list item between an event and one of its ancestors.
fn is_in_item_under(event: PathRef<'_>, ancestor: PathRef<'_>) -> bool {
    entries_around(event).any(|entry| {
        entry.as_bytes().len() > ancestor.as_bytes().len()
            && entry.after(entry.above(1)).as_bytes().first() == Some(&ITEM)
    })
}
