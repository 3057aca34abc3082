//! Membership changes: how a store moves to a new membership table, is retired, and is readmitted.
//!
//! The *membership table* gives the status of each replica in the cluster. Each entry of the membership log produces a
//! new table, whose *epoch* is the entry's index. A replica leaves the cluster in two steps:
//!
//! 1. It is *fenced*: the members stop accepting its messages. Its own store is now *retired*.
//! 2. It is *closed*: the members agree on its final event count, and the table records that count.
//!
//! Closing a replica drops its tombstones, and removes it from the version vector and the pruning horizon.
//! That loses nothing, because every member has exactly the agreed number of the replica's events. If the
//! replica is reopened, it returns to both vectors at that number. The horizon must not restart at zero, because the
//! tombstones up to that number are gone.
//!
//! A retired replica keeps its last table and can still create events. It merges nothing until it receives a full state
//! together with a table that readmits it. It then removes the events that the members have seen and removed. Events
//! that the members have not seen keep their dots, because writing them again under another ID would bring back
//! elements that were removed in the meantime.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::join::check_sender;
use super::{IdStatus, Store};
use crate::{
    ApplyError, Bug, Dot, Entry, EntryRefused, Epoch, Event, Expiry, FullState, Member,
    MergeReport, Path, ReplicaId, StoreError, Table, VersionVector,
};

/// The status of a store's replica after a membership change: active, newly retired, or still waiting for readmission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Entered {
    /// The replica is active in the new membership table.
    Table,
    /// The new membership table excludes the replica, which is now retired and waits for readmission.
    Retired,
    /// The replica was already retired. Only a readmission makes it active again.
    Waiting,
}

/// An error from applying a membership log entry to a store. The store is unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum EnterError {
    /// The entry is invalid for the current membership table, so every replica rejects it.
    #[error(transparent)]
    Refused(EntryRefused),
    /// The entry closes a replica at an event count that differs from this store's count.
    ///
    /// This means that another process sent acknowledgements under this replica's ID.
    #[error(
        "{replica} is closed at {closed_at}, but this replica has {seen} of its events: another \
         program reported under this ID"
    )]
    Short {
        /// The replica that the entry closes.
        replica: ReplicaId,
        /// The agreed number of the closed replica's events.
        closed_at: u64,
        /// The number of the closed replica's events that this store has seen.
        seen: u64,
    },
}

/// An error from readmitting a retired replica to its cluster. The store's data is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReadmitError {
    /// The replica is not retired, so it needs no readmission.
    #[error("the replica is active and needs no readmission")]
    NotRetired,
    /// The membership table is not newer than the replica's retirement, or does not list the replica as active.
    #[error("the table of epoch {epoch} does not readmit this replica")]
    NotAdmitted {
        /// The epoch of the rejected membership table.
        epoch: Epoch,
    },
    /// The member's full state is invalid or cannot be merged.
    #[error(transparent)]
    Apply(ApplyError),
    /// The merged state would not have the agreed number of a closed replica's events. Request readmission again.
    #[error(
        "{replica} was closed at {closed_at}, but this replica has {held} of its events; \
         request readmission again"
    )]
    Unsettled {
        /// The closed replica.
        replica: ReplicaId,
        /// The agreed number of the closed replica's events.
        closed_at: u64,
        /// The number of the closed replica's events that the store and the full state have together.
        held: u64,
    },
    /// The store has events from a replica that the membership table does not list. Request readmission again.
    #[error("{replica} is not in the table; request readmission again")]
    Unlisted {
        /// The replica that the membership table does not list.
        replica: ReplicaId,
    },
    /// The store has events from a replica that an operator has discarded: removed for good, with no agreed event
    /// count.
    ///
    /// The members can no longer tell which of those events they have seen. Rejoin as a new, empty replica.
    #[error(
        "this replica holds events from the discarded replica {replica}; rejoin as a new, empty \
         replica"
    )]
    Discarded {
        /// The discarded replica.
        replica: ReplicaId,
    },
}

impl Store {
    /// Creates an empty store for a founding member of a cluster, given the initial membership table.
    ///
    /// Returns a [newcomer](Self::newcomer) if the table does not admit `replica`. Also returns one if the table lists
    /// an inactive replica, because members must have that replica's events and an empty store does not.
    pub fn member(replica: ReplicaId, table: Arc<Table>) -> Self {
        if !table.admits(replica) || table.members().any(|(_, member)| member != Member::Active) {
            return Self::newcomer(replica);
        }
        Self {
            table,
            ..Self::new(replica)
        }
    }

    /// Creates an empty store that waits to be admitted to a cluster.
    pub fn newcomer(replica: ReplicaId) -> Self {
        Self {
            retired: Some(Epoch(0)),
            ..Self::new(replica)
        }
    }

    /// Switches the store to an unused replica ID, after a rollback or after another process used the old ID.
    ///
    /// If the store has a membership table, the new ID must be admitted before it can sync.
    ///
    /// # Errors
    ///
    /// Fails if the store has events from `replica`, or the membership table lists it.
    pub fn reincarnate(&mut self, replica: ReplicaId) -> Result<(), StoreError> {
        if self.context.get(replica) > 0 || self.table.member(replica).is_some() {
            return Err(StoreError::IdInUse { replica });
        }
        self.replica = replica;
        self.session = None;
        self.id_status = IdStatus::Usable;
        if self.table.is_managed() {
            let epoch = self.table.epoch();
            self.retired = Some(
                self.retired
                    .map_or(epoch, |excluded_in| excluded_in.max(epoch)),
            );
        }
        Ok(())
    }

    /// Takes over the ID of a replica that has stopped, so that version vectors do not grow. `last` is the dot of that
    /// replica's final event. Returns whether the store took over the ID.
    ///
    /// Every ID that ever wrote stays in the version vectors. If each writer that stops passes its ID on, a document
    /// needs only as many IDs as it had simultaneous writers. You must ensure that the old replica creates no more
    /// events, and that each ID has only one successor.
    ///
    /// Returns `false` unless `last` is the latest event that the store has seen from that replica. Also returns
    /// `false` if there is a membership table, which retires replicas itself.
    ///
    /// ```
    /// # mod quorate { pub use quorate_base::*; pub use quorate_crdt as crdt; }
    /// use quorate::crdt::{OrSet, ReplicaId, Replicated};
    /// use quorate::{Micros, NodeId};
    ///
    /// let [first, second] = [1, 2].map(|node| ReplicaId::first(NodeId(node)));
    /// let mut ended = OrSet::<String>::new(first);
    /// let last = ended.add(Micros(1), &"milk".to_owned())?.dot;
    ///
    /// let mut next = OrSet::new(second);
    /// assert!(!next.store_mut().take_over(last), "it lacks an event");
    /// next.merge(&ended)?;
    /// assert!(next.store_mut().take_over(last));
    /// next.add(Micros(2), &"bread".to_owned())?;
    /// assert_eq!(next.context().to_string(), "{n1: 2}");
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub fn take_over(&mut self, last: Dot) -> bool {
        let can_take_over =
            self.context.get(last.replica) == last.counter && !self.table.is_managed();
        if can_take_over {
            self.replica = last.replica;
            self.session = None;
            self.id_status = IdStatus::Usable;
        }
        can_take_over
    }

    /// Returns whether another process has also used this replica's ID. The store detects this when a peer has events
    /// under the ID that this store did not create.
    ///
    /// If so, the store rejects local events until you call [`reincarnate`](Self::reincarnate).
    pub fn is_superseded(&self) -> bool {
        self.id_status == IdStatus::Superseded
    }

    /// Marks this replica's ID as used elsewhere, for example because the saved state says so.
    #[doc(hidden)]
    pub fn mark_id_reused(&mut self) {
        self.id_status = IdStatus::Superseded;
    }

    /// Returns the current membership table or, for a retired replica, the last table in which it was active.
    pub fn table(&self) -> &Arc<Table> {
        &self.table
    }

    /// Returns the latest epoch known to exclude this replica, or `None` if the replica is active.
    pub fn retired(&self) -> Option<Epoch> {
        self.retired
    }

    /// Applies a committed entry of the membership log, and moves the store to the resulting membership table.
    ///
    /// `index` is the entry's index in the log, and becomes the epoch. Make the change durable before you send or
    /// report anything in the new epoch.
    ///
    /// # Errors
    ///
    /// Fails if the table rejects the entry, or the entry closes a replica at an event count that differs from this
    /// store's count.
    pub fn enter(&mut self, index: Epoch, entry: &Entry) -> Result<Entered, EnterError> {
        if let Some(excluded_in) = self.retired {
            self.retired = Some(excluded_in.max(self.epoch_if_fenced(index, entry)));
            return Ok(Entered::Waiting);
        }
        let next = self
            .table
            .apply(index, entry)
            .map_err(EnterError::Refused)?;
        if !next.admits(self.replica) {
            self.retired = Some(index);
            return Ok(Entered::Retired);
        }
        for (replica, closed_at) in self.newly_closed(&next) {
            let seen = self.context.get(replica);
            if seen != closed_at && self.checks_agreement() {
                return Err(EnterError::Short {
                    replica,
                    closed_at,
                    seen,
                });
            }
        }
        self.change_table(next);
        Ok(Entered::Table)
    }

    /// Returns the membership log entry with which this replica asks to join or rejoin the cluster.
    ///
    /// Propose the entry only after the store's current events are durable.
    pub fn readmission(&self) -> Entry {
        Entry::Readmit {
            replica: self.replica,
            seen: self.readmission_vector(),
        }
    }

    /// Returns the version vector to put in a readmission request.
    #[doc(hidden)]
    pub fn readmission_vector(&self) -> VersionVector {
        let seen = self.table.expand(&self.context);
        if self.injects(Bug::ReadmissionReissuesEvents) {
            return seen
                .iter()
                .filter(|(author, _)| *author == self.replica)
                .collect();
        }
        seen
    }

    /// Rejoins the cluster by merging a member's full state, under a membership table that admits this replica.
    ///
    /// Events that the members have seen and removed are removed here too. Events that they have not seen stay, and the
    /// members will request them. O(n + m).
    ///
    /// Afterwards, call [`enter`](Self::enter) for every log entry after the table's epoch, even if you already did so
    /// while the replica was retired. The member that sent `table` may have applied fewer log entries than you have.
    ///
    /// # Errors
    ///
    /// Fails if the replica is not retired, `table` does not readmit it, `full` cannot be merged, or the combined
    /// events disagree with `table`.
    pub fn readmit(
        &mut self,
        table: &Arc<Table>,
        full: &FullState,
    ) -> Result<MergeReport, ReadmitError> {
        let excluded_in = self.retired.ok_or(ReadmitError::NotRetired)?;
        let epoch = table.epoch();
        if epoch <= excluded_in || !table.is_active(self.replica) {
            return Err(ReadmitError::NotAdmitted { epoch });
        }
        check_sender(table, full.sender, full.epoch).map_err(ReadmitError::Apply)?;
        self.refuse_text(&full.live).map_err(ReadmitError::Apply)?;
        full.validate(table).map_err(ReadmitError::Apply)?;
        self.check_own_events(&full.context)
            .map_err(ReadmitError::Apply)?;
        let to_reissue = self.remove_for_reissue(table);
        // The two tables may omit different closed replicas from their vectors. `expand` adds those entries back.
        let ours = self.table.expand(&self.context);
        let mut merged = table.expand(&full.context);
        merged.join(&ours);
        check_agrees_with_table(table, &merged)?;
        let mut horizon = full.horizon.clone();
        horizon.join(&self.table.expand(&self.horizon));

        let mut report = MergeReport::with_new_events(merged.excess_over(&ours));
        let removed = self.removed_by_state(full, table, &|_| false);
        self.insert_unseen(&full.live, &mut report);
        self.remove_dots(&removed, &Path::root(), &mut report);
        let tombstones = self.unseen(&full.tombstones, |tombstone| tombstone.dot);
        let tombstones_before = self.tombstones.len();
        // Drop all tombstones of closed and expired replicas. Those replicas have no entry in the pruning horizon, so
        // their tombstones could never be pruned later.
        let is_closed = |replica| merged.get(replica) > 0 && !table.is_open(replica);
        self.tombstones
            .prune(&|replica| is_closed(replica).then_some(u64::MAX));
        self.context = merged;
        self.raise_horizon(&horizon);
        report.tombstones_pruned = tombstones_before - self.tombstones.len();
        self.add_tombstones(&tombstones);
        self.context = table.elide(&self.context);
        self.horizon = table.elide(&self.horizon);
        self.table = Arc::clone(table);
        self.retired = None;
        if self.injects(Bug::ReadmissionReissuesEvents) {
            self.reissue(to_reissue);
        }
        Ok(report)
    }

    /// Replays one of this replica's saved events, like [`redo`](Self::redo).
    ///
    /// The two differ only in mutation tests that let a replica be closed at too low a count. A saved event may then
    /// remove events that count as unseen, which this method accepts.
    #[doc(hidden)]
    pub fn redo_own(&mut self, event: &Event) -> Result<(), StoreError> {
        match self.redo(event) {
            Err(StoreError::RemovesUnseen { .. }) if !self.checks_agreement() => {
                self.apply_own_event(event, None);
                Ok(())
            }
            redone => redone,
        }
    }

    /// Returns `index` if `entry` fences this replica, and epoch zero otherwise. A fence proves that the epoch excludes
    /// the replica, even if the fence was rejected because the replica was already inactive.
    ///
    /// A readmission entry proves nothing, because it may be a late duplicate of a request that was already granted.
    /// Counting its epoch would make this store reject the earlier table that readmitted it.
    fn epoch_if_fenced(&self, index: Epoch, entry: &Entry) -> Epoch {
        match entry {
            Entry::Fence { replica } if *replica == self.replica => index,
            _ => Epoch(0),
        }
    }

    /// Returns the replicas that are open now and closed in `next`, each with its agreed event count.
    fn newly_closed(&self, next: &Table) -> Vec<(ReplicaId, u64)> {
        next.closed()
            .filter(|&(replica, _)| self.table.is_open(replica))
            .collect()
    }

    fn change_table(&mut self, next: Table) {
        for (closed, _) in self.newly_closed(&next) {
            self.tombstones
                .prune(&|replica| (replica == closed).then_some(u64::MAX));
        }
        self.context = self.table.carry(&self.context, &next);
        self.horizon = self.table.carry(&self.horizon, &next);
        self.table = Arc::new(next);
    }
}

/// Checks that each author in the merged version vector agrees with `table`:
///
/// - The author is listed, or is a session ID, which needs no admission.
/// - The author was not discarded.
/// - If the author is closed, the vector has exactly the agreed event count.
fn check_agrees_with_table(table: &Table, merged: &VersionVector) -> Result<(), ReadmitError> {
    let discarded = Member::Expired {
        expiry: Expiry::Discarded,
    };
    for (replica, held) in merged.iter() {
        match table.member(replica) {
            None if replica.is_session() => {}
            None => return Err(ReadmitError::Unlisted { replica }),
            Some(Member::Closed { at }) if at != held => {
                return Err(ReadmitError::Unsettled {
                    replica,
                    closed_at: at,
                    held,
                });
            }
            Some(member) if member == discarded => {
                return Err(ReadmitError::Discarded { replica });
            }
            Some(_) => {}
        }
    }
    Ok(())
}
