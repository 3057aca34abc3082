//! Merging what other replicas send, and the updates that are sent to them.

use alloc::vec::Vec;

use super::counter::is_row;
use super::layout;
use super::register::{check_times, is_register};
use super::{Doc, DocRule};
use crate::Micros;
use crate::crdt::store::Amounts;
use crate::crdt::types::alone::own_store;
use crate::crdt::{
    ApplyError, Delta, Dot, FullState, Layout, Live, LiveEvent, MergeReport, News, ReconcileError,
    Record, ReplicaId, Replicated, VersionVector,
};

impl Replicated for Doc {
    own_store!();

    fn apply(&mut self, delta: &Delta) -> Result<MergeReport, ApplyError> {
        Self::check_delta(delta)?;
        check_times(&delta.live)?;
        let removed = self.copies(&delta.kills());
        let own = self.own_removed(&delta.records);
        let report = self.store.apply(delta)?;
        self.merged(&report, &removed, &own);
        Ok(report)
    }

    fn apply_full(&mut self, full: &FullState) -> Result<MergeReport, ApplyError> {
        Self::check_full(full)?;
        check_times(&full.live)?;
        let kills = self.store.not_listed(full, self.store.table());
        let removed = self.copies(&kills);
        let mut own = self.own_removed(&full.records);
        own.extend(
            kills
                .iter()
                .filter(|dot| dot.replica == self.store.replica()),
        );
        let report = self.store.apply_full(full)?;
        self.merged(&report, &removed, &own);
        Ok(report)
    }

    /// What was counted here under the old ID is counted under the new one.
    fn reconcile(
        &mut self,
        now: Micros,
        replica: ReplicaId,
        theirs: &FullState,
    ) -> Result<(), ReconcileError> {
        Self::check_full(theirs).map_err(ApplyError::from)?;
        check_times(&theirs.live).map_err(ApplyError::from)?;
        let amounts = Amounts {
            are_at: is_row,
            under: layout::row_under,
            of_others: self.store.news_of_others(&theirs.context),
        };
        let before = self.store.reconciled(replica, theirs, Some(&amounts))?;
        let before = core::mem::replace(&mut self.store, before);
        if self.notes.is_some() {
            let after: Vec<LiveEvent> = self.store.iter().map(LiveEvent::from).collect();
            before.iter().for_each(|live| self.note(live, false, false));
            for event in &after {
                self.note(event.into(), true, false);
            }
        }
        self.revision += 1;
        self.positions = None;
        self.find_lists();
        // The new ID refuses nothing, and a sum less a part of it fits.
        let _ = self.untracked(|doc| doc.subtract_shared_sums(now, before.replica()));
        Ok(())
    }
}

impl Doc {
    /// A number that starts at 1 and grows with every local edit and every merge that brings something new.
    pub fn revision(&self) -> u64 {
        self.revision
    }

    /// Everything that happened here since this document had the version `earlier`.
    ///
    /// Unlike [`delta_since`](Replicated::delta_since), the delta names only the replicas that it depends on: the
    /// authors of its events, of the events that they replace, and of the containers that they lie in. Its size does
    /// not depend on how many replicas the document has. If the tombstones since `earlier` were pruned, the result
    /// is the full state.
    pub fn update_since(&self, earlier: &VersionVector) -> News {
        let store = &self.store;
        if !earlier.covers(store.floor()) {
            return News::Full(store.full_state());
        }
        let mut delta = Delta::default();
        for (replica, known) in store.context().beyond(earlier) {
            delta.since.raise(replica, known);
            delta.upto.raise(replica, store.context().get(replica));
            store.copy_events(replica, known, &mut delta);
        }
        if delta.upto.len() == store.context().len() {
            return News::Delta(delta);
        }
        let mut depend_on = |dot: Dot| {
            if !delta.upto.contains(dot) {
                delta.since.raise(dot.replica, dot.counter);
                delta.upto.raise(dot.replica, dot.counter);
            }
        };
        for record in &delta.records {
            record.kills.iter().copied().for_each(&mut depend_on);
        }
        // Without its container an event would look like a leftover of a deleted one.
        for entry in delta
            .live
            .iter()
            .flat_map(|event| layout::entries_around(event.path.as_ref()))
        {
            let register = layout::register_path(entry);
            if let Some(live) = store.live_under(&register).next() {
                depend_on(live.dot);
            }
        }
        News::Delta(delta)
    }

    /// Events of this replica that new tombstones remove, live or not.
    fn own_removed(&self, records: &[Record]) -> Vec<Dot> {
        let mut own = Vec::new();
        for record in records {
            // Rows are not registers.
            for &dot in record.kills.iter() {
                if dot.replica == self.store.replica()
                    && !is_register(record.path.as_ref())
                    && !self.store.context().contains(record.dot)
                {
                    own.push(dot);
                }
            }
        }
        own
    }

    /// Brings the notes and the order of lists up to date after a merge, and looks for what needs repair.
    fn merged(&mut self, report: &MergeReport, removed: &[LiveEvent], own: &[Dot]) {
        if report.is_empty() {
            return;
        }
        self.revision += 1;
        for event in removed {
            // Under a reused replica ID, its tombstone may have been skipped as a duplicate.
            if self.store.get(event.dot).is_some() {
                continue;
            }
            if self.keeps(DocRule::OrderFollowsMerges)
                || layout::part_of(event.path.as_ref()) != Some(layout::Part::Moved)
            {
                self.settle(event.path.as_ref());
            }
            self.note(event.into(), false, false);
        }
        for &dot in &report.inserted {
            let Some(live) = self.store.get(dot) else {
                continue;
            };
            let is_item = layout::item_entry(live.path).is_some();
            if is_item || self.notes.is_some() {
                let payload = if self.keeps(DocRule::UndoIsLocal) {
                    &[]
                } else {
                    live.payload
                };
                let event = LiveEvent::from(Live { payload, ..live });
                self.settle(event.path.as_ref());
                self.note(Live::from(&event), true, false);
            }
        }
        for &dot in own {
            self.sums.note_removed(dot);
        }
        self.find_orphans(&report.added, removed);
    }
}
