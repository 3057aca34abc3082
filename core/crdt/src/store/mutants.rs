//! Injected bugs that need more code than a branch. [`Bug`] lists all bugs.
//!
//! Without the feature `mutants`, none of these bugs can occur.

use alloc::vec::Vec;

use super::Store;
use super::tombstones::Tombstones;
use crate::{
    Bug, Epoch, FullState, LiveEvent, MergeReport, ReplicaId, Table, Tombstone, VersionVector,
    Write,
};

impl Store {
    /// Implements [`Bug::FullStateOverwrites`]: overwrites the local state with `full` instead of merging the two.
    pub(super) fn replaced_by(&mut self, full: &FullState) -> MergeReport {
        let report = MergeReport::with_new_events(full.context.excess_over(&self.context));
        let mut live = super::LiveSet::default();
        for event in &full.live {
            live.insert(event.into());
        }
        self.live = live;
        self.tombstones = Tombstones::default();
        self.tombstones.extend(full.tombstones.iter());
        self.context.clone_from(&full.context);
        self.horizon.clone_from(&full.horizon);
        report
    }

    /// Implements [`Bug::RestartRewindsCounter`]: resets this replica's event counter to its last live event.
    #[cfg(feature = "mutants")]
    #[doc(hidden)]
    pub fn reset_counter_to_last_live(&mut self) {
        let live = self.live.above(self.replica, 0).last();
        self.truncate_events(self.replica, live.map_or(0, |live| live.dot.counter));
    }

    /// Implements [`Bug::AcceptsFencedSender`]: returns `true` even for a sender that is fenced (excluded from the
    /// cluster) or in an older membership epoch. Always returns `false` without that bug.
    #[doc(hidden)]
    pub fn accepts_fenced_sender(&self, sender: ReplicaId, epoch: Epoch) -> bool {
        self.injects(Bug::AcceptsFencedSender)
            && epoch <= self.epoch()
            && self.table.is_open(sender)
    }

    /// Returns whether the store should verify the final event count that the members agreed on for a departed replica.
    /// Returns `false` if an injected bug can make that count wrong.
    pub(super) fn checks_agreement(&self) -> bool {
        !Bug::BREAKING_AGREEMENT
            .into_iter()
            .any(|bug| self.injects(bug))
    }

    /// Implements [`Bug::ReadmissionReissuesEvents`]: removes and returns the live events of other authors that lie
    /// beyond the event counts agreed in `table`. The caller passes them to `reissue`. Does nothing without that bug.
    pub(super) fn remove_for_reissue(&mut self, table: &Table) -> Vec<LiveEvent> {
        if !self.injects(Bug::ReadmissionReissuesEvents) {
            return Vec::new();
        }
        let seen = self.table.expand(&self.context);
        let foreign: Vec<ReplicaId> = table
            .unagreed(&seen)
            .map(|(author, _)| author)
            .filter(|&author| author != self.replica)
            .collect();
        let mut removed = Vec::new();
        for author in foreign {
            let agreed = table.closed_at(author).unwrap_or(0);
            let above: Vec<LiveEvent> = self
                .live
                .above(author, agreed)
                .map(LiveEvent::from)
                .collect();
            for event in &above {
                self.live.remove(event.dot);
            }
            removed.extend(above);
            self.truncate_events(author, agreed);
        }
        removed
    }

    /// Writes the events again under this replica's ID, which gives them new dots.
    pub(super) fn reissue(&mut self, events: Vec<LiveEvent>) {
        for LiveEvent {
            at, path, payload, ..
        } in events
        {
            if self.record(at, &path, Write::Append(payload)).is_err() {
                return;
            }
        }
    }

    /// Forgets that `author` has events after the counter `upto`: lowers the version vector and the pruning horizon,
    /// and drops the tombstones of those events.
    pub(super) fn truncate_events(&mut self, author: ReplicaId, upto: u64) {
        let cap_entry = |(replica, seen): (ReplicaId, u64)| {
            let is_cut = replica == author;
            (replica, if is_cut { seen.min(upto) } else { seen })
        };
        let lower = |vector: &VersionVector| vector.iter().map(cap_entry).collect();
        self.context = lower(&self.context);
        self.horizon = lower(&self.horizon);
        let kept: Vec<Tombstone> = self
            .tombstones
            .iter()
            .filter(|tombstone| tombstone.dot.replica != author || tombstone.dot.counter <= upto)
            .cloned()
            .collect();
        self.tombstones = Tombstones::default();
        self.tombstones.extend(kept.iter());
    }
}
