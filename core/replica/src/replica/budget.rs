//! Pruning, and a hard limit on metadata.
//!
//! Tombstones go first, oldest first: that costs full states to those who were away, and nothing else. A
//! write that does not fit even then is refused, and says so. What others wrote is always taken in,
//! because refusing it would part the replicas for ever; they stand under budgets of their own.
//!
//! The limit is looked at after every step, whatever made the metadata grow. One step may prune several
//! times; it is told as one pruning, with one certificate.

use quorate_base::Micros;
use quorate_crdt::{
    PruneCertificate, PruneOptions, PruneReport, PruneTrigger, Table, VersionVector,
};

use super::{Change, Mutation, Replica, ReplicaError};
use crate::keyspace::Operation;

/// What one write can add at most beyond its content: a live dot and the tombstone of one removed dot.
const WRITE: usize = 128;

/// Whether a mutation only takes away: that is always allowed.
pub fn makes_room(mutation: &Mutation) -> bool {
    match mutation {
        Mutation::Apply { operation, .. } => takes_away(operation),
        Mutation::SetMergeMode { .. } => false,
        Mutation::ClearMergeMode { .. } => true,
    }
}

fn takes_away(operation: &Operation) -> bool {
    match operation {
        Operation::Remove { .. }
        | Operation::Clear
        | Operation::Disable
        | Operation::Untag { .. }
        | Operation::Delete => true,
        Operation::Field { operation, .. } => takes_away(operation),
        Operation::Add { .. }
        | Operation::Increment { .. }
        | Operation::Write { .. }
        | Operation::Enable
        | Operation::Tag { .. } => false,
    }
}

impl Replica {
    /// Checks that this many writes fit into the budget, once all tombstones are pruned.
    #[doc(hidden)]
    pub fn check_budget(&self, writes: usize) -> Result<(), ReplicaError> {
        let Some(budget) = self.config.metadata_budget else {
            return Ok(());
        };
        let size = self.store.size();
        let metadata = size.metadata() - size.tombstones;
        if metadata.saturating_add(writes * WRITE) > budget {
            return Err(ReplicaError::OverBudget { metadata, budget });
        }
        Ok(())
    }

    /// Forgets records by the options, and adds that to what this step has forgotten.
    #[doc(hidden)]
    pub fn prune(&mut self, now: Micros, options: &PruneOptions, trigger: PruneTrigger) {
        // A removal whose tombstone is pruned before it is pushed would cost every peer a state.
        self.push();
        let mut frontier = if self.keeps_confirmed {
            VersionVector::new()
        } else {
            self.frontier()
        };
        if trigger == PruneTrigger::Automatic {
            // Tombstones from a wrong clock would always count as the newest, and crowd out all others.
            let limit = now + self.config.max_clock_skew;
            for tombstone in self
                .store
                .tombstones()
                .filter(|tombstone| tombstone.at > limit)
            {
                frontier.raise(tombstone.dot.replica, tombstone.dot.counter);
            }
        }
        let options = PruneOptions {
            frontier: Some(frontier),
            ..options.clone()
        };
        self.prune_store(now, &options, trigger);
    }

    /// Prunes the tombstones within `limit` that are old, or that every member has.
    #[doc(hidden)]
    pub fn prune_within(&mut self, now: Micros, limit: &VersionVector) {
        self.push();
        let usual = PruneOptions {
            frontier: Some(self.frontier()),
            ..self.config.prune.clone()
        };
        let horizon = self.store.prunable(now, &usual, PruneTrigger::Explicit);
        let only_horizon = PruneOptions {
            frontier: Some(horizon.meet(limit)),
            stability_threshold: Micros(u64::MAX),
            max_tombstones: usize::MAX,
            ..usual
        };
        self.prune_store(now, &only_horizon, PruneTrigger::Explicit);
    }

    fn prune_store(&mut self, now: Micros, options: &PruneOptions, trigger: PruneTrigger) {
        self.pruned_from
            .get_or_insert_with(|| self.store.horizon().clone());
        let report = self.store.prune(now, options, trigger);
        self.effects.pruned = Some(match self.effects.pruned.take() {
            Some(before) => PruneReport {
                tags_removed: before.tags_removed + report.tags_removed,
                elements_compacted: before.elements_compacted + report.elements_compacted,
                bytes_before: before.bytes_before,
                ..report
            },
            None => report,
        });
    }

    /// The events that every replica has stored. Without a member list, a session takes its contacts for the members.
    pub(super) fn frontier(&self) -> VersionVector {
        let table = self.store.table();
        if table.is_managed() || !self.store.is_in_session() {
            return self.acks.frontier(table);
        }
        self.acks
            .frontier(&Table::initial(self.config.contacts.iter().copied()))
    }

    pub(super) fn prune_when_over_limit(&mut self, now: Micros) {
        if let Some(options) = self.config.prune.when_over_limit(&self.store) {
            self.prune(now, &options, PruneTrigger::Automatic);
        }
    }

    /// Halves the number of tombstones until the metadata budget is met.
    pub(super) fn meet_budget(&mut self, now: Micros) {
        let Some(budget) = self.config.metadata_budget else {
            return;
        };
        while self.store.size().metadata() > budget && self.store.journal_len() > 0 {
            let options = PruneOptions {
                max_tombstones: self.store.journal_len() / 2,
                ..self.config.prune.clone()
            };
            self.prune(now, &options, PruneTrigger::Automatic);
        }
    }

    /// Certifies all that this step has forgotten, and has it made durable.
    pub(super) fn finish_pruning(&mut self) {
        let (Some(from), Some(report)) = (self.pruned_from.take(), &mut self.effects.pruned) else {
            return;
        };
        let (table, horizon) = (self.store.table(), self.store.horizon().clone());
        report.held_back_by = self.acks.held_back_by(table, self.store.context());
        if report.tags_removed > 0 {
            self.effects.certificate = table
                .is_managed()
                .then(|| PruneCertificate::of(&self.acks, table, &from, &horizon));
            self.persist(Change::Horizon(horizon));
        }
    }
}
