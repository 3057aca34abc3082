//! Taking edits from updates whose predecessors are lost.

use super::counter::is_row;
use super::layout::parent;
use super::notes::NONE;
use super::{Doc, DocError};
use crate::crdt::{Delta, Layout as _, Live};

impl Doc {
    /// Makes the edits of updates again, as events of this replica, although they build on events that are missing.
    ///
    /// Merging them as they are would mark the missing events as seen, and other replicas would never send them.
    pub(in crate::crdt) fn salvage(&mut self, updates: &[Delta]) -> Result<(), DocError> {
        for delta in updates
            .iter()
            .filter(|delta| Self::check_delta(delta).is_ok())
        {
            for record in &delta.records {
                let is_row = is_row(record.path.as_ref());
                let under = parent(record.path.as_ref(), if is_row { 2 } else { 0 });
                // What it removed may be a copy made here, or its own predecessor may be lost. An overwrite or a
                // deletion covers everything earlier at its path.
                self.record(record.at, &under.to_path(), None, &|live| {
                    record.kills.contains(&live.dot)
                        || (live.path.is_under(record.path.as_ref()) && live.at <= record.at)
                })?;
            }
            for event in delta
                .live
                .iter()
                .filter(|event| !is_row(event.path.as_ref()))
            {
                self.record(event.at, &event.path, Some(&event.payload), NONE)?;
            }
        }
        // A row holds a running sum, so only its last event counts.
        let events = || {
            updates
                .iter()
                .filter(|delta| Self::check_delta(delta).is_ok())
        };
        for row in events().flat_map(|delta| &delta.live) {
            let mut records = events().flat_map(|delta| &delta.records);
            if is_row(row.path.as_ref()) && !records.any(|record| record.kills.contains(&row.dot)) {
                self.restore_amount(&parent(row.path.as_ref(), 2).to_path(), Live::from(row))?;
            }
        }
        Ok(())
    }
}
