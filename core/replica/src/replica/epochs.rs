//! Taking part: entering tables, and closing the fenced.

use alloc::sync::Arc;

use quorate_crdt::{
    Bug, EnterError, Entered, Entry, EntryRefused, Epoch, NotClosable, ReplicaId, Store,
};

use super::peers::Peers;
use super::{Change, Replica, ReplicaError};

impl Replica {
    pub(super) fn enter(&mut self, index: Epoch, entry: Entry) -> Result<(), ReplicaError> {
        let before = self.store.retired();
        let entered = enter(&mut self.store, index, &entry)?;
        match entered {
            Entered::Table => {
                if self.store.injects(Bug::KeepsReportsAcrossEpochs) {
                    self.acks.carry(self.store.table());
                } else {
                    self.acks.enter(self.store.table());
                }
                self.forget_conversations();
            }
            Entered::Retired | Entered::Waiting => {
                if entered == Entered::Retired {
                    self.peers = Peers::of(self.store.table(), &self.config.contacts);
                    self.reset_links();
                }
                self.peers.read(&entry);
                self.noted.push((index, entry.clone()));
            }
        }
        let is_new = entered != Entered::Waiting || self.store.retired() != before;
        if is_new {
            self.persist(Change::Entered { index, entry });
        }
        if self.store.injects(Bug::AssumesFenceIsStored) {
            self.believe_durable();
        }
        Ok(())
    }

    /// Proposes to close the replicas of which all hold equally many events. One replica is enough to do it, and if
    /// that one is down it will be fenced, too.
    pub(super) fn propose_closes(&mut self) {
        let table = Arc::clone(self.store.table());
        if self.store.retired().is_some() || table.active().next() != Some(self.id()) {
            return;
        }
        for (replica, _) in table.fenced() {
            if let Some(at) = self.agreed(replica) {
                let epoch = table.epoch();
                // A table that has the replica as fenced takes the close.
                let _ = self.propose(Entry::Close { replica, at, epoch });
            }
        }
    }

    /// How many events of a fenced replica all are known to hold.
    fn agreed(&self, replica: ReplicaId) -> Option<u64> {
        match self.acks.closable(self.store.table(), replica) {
            Ok(at) => Some(at),
            Err(NotClosable::Unequal { highest, .. }) => self
                .store
                .injects(Bug::ClosesWithUnequalCounts)
                .then_some(highest),
            Err(_) => None,
        }
    }

    /// Another table is in force: what was said and wanted under the last one is no longer understood.
    pub(super) fn forget_conversations(&mut self) {
        self.pending.clear();
        self.reset_links();
        self.proposals.clear();
    }

    /// Proposes an entry to the log, unless it would make no table.
    pub(super) fn propose(&mut self, entry: Entry) -> Result<(), EntryRefused> {
        let table = self.store.table();
        table.check(&entry, self.acks.entered(table))?;
        if self.proposals.is_due(&entry) {
            self.effects.propose.push(entry);
        }
        Ok(())
    }
}

/// Applies an entry of the membership log to a store.
pub(super) fn enter(
    store: &mut Store,
    index: Epoch,
    entry: &Entry,
) -> Result<Entered, ReplicaError> {
    match store.enter(index, entry) {
        // A restored replica has lost events on which the members agreed. Only a member's state can bring them back.
        Err(EnterError::Short { .. }) if store.is_in_session() => {
            store.fall_behind();
            Ok(Entered::Retired)
        }
        result => result.map_err(ReplicaError::Enter),
    }
}
