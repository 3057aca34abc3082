//! Coming back, or coming for the first time: what a replica asks, and what a member answers.
//!
//! A request names all that its sender holds, and is repeated until the log has an entry for it and a
//! member hands over its state. If no log can ever have such an entry, repeating it is of no use to the
//! sender and fills the log: then the member says so.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::mem;

use quorate_crdt::{
    Acks, ApplyError, EnterError, Entry, EntryRefused, Epoch, FullState, Layout, ReadmitError,
    ReplicaId, Table, VersionVector,
};

use super::peers::Peers;
use super::{Alarm, Change, Replica, ReplicaError, SyncMessage};
use crate::keyspace::{self, Keyspace};

impl Replica {
    /// Asks a member to be taken in, once what the request speaks of is durable.
    pub(super) fn ask_for_readmission(&mut self, to: ReplicaId) {
        let since = self.store.retired().unwrap_or_default();
        let seen = self.store.readmission_vector();
        self.send_held(to, SyncMessage::Readmit { since, seen });
    }

    /// Hands over the state if the table has the asker and can read what it holds; proposes a
    /// readmission otherwise. If no log can ever readmit it, it is told.
    pub(super) fn answer_readmission(
        &mut self,
        from: ReplicaId,
        since: Epoch,
        seen: &VersionVector,
    ) {
        if self.store.retired().is_some() {
            return;
        }
        let table = Arc::clone(self.store.table());
        let is_settled = table.unagreed(seen).next().is_none();
        if table.is_active(from) && table.epoch() > since && is_settled {
            if self.may_send_admission(from) {
                let full = self.store.full_state();
                self.send_held(from, SyncMessage::Admission { table, full });
                self.finish_transfer(from);
            }
            return;
        }
        let proposed = self.propose(Entry::Readmit {
            replica: from,
            seen: seen.clone(),
        });
        match proposed {
            Ok(()) => {}
            // It was fenced by an entry that has not come here yet.
            Err(EntryRefused::AlreadyActive { .. }) => self.effects.behind = Some(since),
            Err(_) => self.turn_away(from, table),
        }
    }

    /// Tells a replica that it cannot take part: by the table, which has no place for it, and with no
    /// state. The receiver finds the reason in the table. One that does not look for it, as the first
    /// version did not, takes the answer for one that came late, and asks again.
    fn turn_away(&mut self, to: ReplicaId, table: Arc<Table>) {
        let nothing = VersionVector::new();
        let full = FullState {
            sender: self.id(),
            epoch: table.epoch(),
            context: nothing.clone(),
            live: Vec::new(),
            horizon: nothing,
            tombstones: Vec::new(),
        };
        self.send_held(to, SyncMessage::Admission { table, full });
    }

    /// A member has answered. Takes over its state, and takes part from then on.
    pub(super) fn admitted(
        &mut self,
        from: ReplicaId,
        table: &Arc<Table>,
        full: &FullState,
    ) -> Result<(), ReplicaError> {
        Keyspace::check_full(full).map_err(ApplyError::from)?;
        match self.store.readmit(table, full) {
            Ok(report) => {
                keyspace::observe(&mut self.clock, &full.live);
                self.acks = Acks::of(table);
                self.peers = Peers::default();
                self.forget_conversations();
                self.effects.merged.push(report);
                self.persist(Change::Readmitted {
                    table: Arc::clone(table),
                    full: full.clone(),
                });
                self.enter_noted(table.epoch())
            }
            Err(error) => self.not_admitted(from, table, error),
        }
    }

    /// An answer that does not let this replica in: it came late, or there will never be another.
    fn not_admitted(
        &mut self,
        by: ReplicaId,
        table: &Table,
        error: ReadmitError,
    ) -> Result<(), ReplicaError> {
        let reason = match error {
            ReadmitError::NotAdmitted { .. } if !table.is_active(self.id()) => {
                self.peers.learn(table);
                table.check(&self.store.readmission(), []).err()
            }
            // An old request let it in, with less than it holds.
            ReadmitError::Discarded { replica: discarded } => {
                let seen = self.store.readmission_vector().get(discarded);
                let replica = self.id();
                Some(EntryRefused::HoldsDiscarded {
                    replica,
                    discarded,
                    seen,
                })
            }
            _ => None,
        };
        if let Some(reason) = reason {
            self.peers.refused();
            self.alarm = Some(Alarm::Refused { by, reason });
        }
        match error {
            // The next request says what is held now, or this answer came twice.
            ReadmitError::NotRetired
            | ReadmitError::NotAdmitted { .. }
            | ReadmitError::Unsettled { .. }
            | ReadmitError::Unlisted { .. } => Ok(()),
            error => Err(ReplicaError::Readmit(error)),
        }
    }

    /// Enters what the log said while this replica waited. The member that took it in may have been
    /// behind the log, and the host does not feed those entries again.
    fn enter_noted(&mut self, epoch: Epoch) -> Result<(), ReplicaError> {
        let noted = mem::take(&mut self.noted);
        for (index, entry) in noted.into_iter().filter(|&(index, _)| index > epoch) {
            match self.enter(index, entry) {
                // It made no table anywhere.
                Err(ReplicaError::Enter(EnterError::Refused(_))) | Ok(()) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }
}
