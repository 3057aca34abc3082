//! The entries of the membership log, and what each makes of a table.
//!
//! Every replica reads the log by itself, so an entry must mean the same to all of them: what
//! follows depends on the table before and on the entry, never on what the reader has seen. That
//! is why a close carries its number and a readmission its vector. A refused entry is refused
//! everywhere, and makes no table.

use alloc::vec::Vec;
use core::fmt;

use super::{Epoch, Expiry, Member, Table};
use crate::{ReplicaId, VersionVector};

/// An entry of the membership log: one change to the set of replicas in a cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Entry {
    /// Excludes a replica from the cluster, as the first step of retiring it.
    ///
    /// After a member applies this entry, it accepts nothing from that replica, or from any replica that has not
    /// applied the entry.
    Fence {
        /// The replica to exclude.
        replica: ReplicaId,
    },
    /// Fixes the final event count of a fenced replica, so that version vectors can omit that replica.
    ///
    /// This is a conditional commit. Only [`Acks::closable`](crate::Acks::closable) establishes that every active
    /// replica has exactly these events, and its result is valid only within one epoch.
    Close {
        /// The fenced replica to close.
        replica: ReplicaId,
        /// The number of the fenced replica's events that every active replica has stored durably.
        at: u64,
        /// The epoch in which the active replicas reported that event count.
        epoch: Epoch,
    },
    /// Admits a new or returning replica to the cluster.
    Readmit {
        /// The replica to admit. A closed replica is reopened at its agreed event count.
        replica: ReplicaId,
        /// The joining replica's version vector, including closed replicas, or an empty vector if it is new.
        ///
        /// Any other replica for which it has more than the agreed events, or that was never admitted, becomes fenced.
        seen: VersionVector,
    },
    /// Drops a closed replica's event count from the membership table, so that its ID can never return.
    ///
    /// Afterwards, members cannot tell which of its events were agreed.
    Expire {
        /// The closed replica to expire.
        replica: ReplicaId,
        /// The reason for expiring the replica.
        expiry: Expiry,
    },
}

impl Entry {
    /// Returns the replica whose membership this entry changes.
    pub fn replica(&self) -> ReplicaId {
        match self {
            Self::Fence { replica }
            | Self::Close { replica, .. }
            | Self::Readmit { replica, .. }
            | Self::Expire { replica, .. } => *replica,
        }
    }
}

/// The reason why a membership table rejected a log entry. The table is unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum EntryRefused {
    /// The table has no member list to change.
    #[error("there is no membership table to change")]
    Unmanaged,
    /// The entry's log index is not greater than the table's epoch.
    #[error("entry {index} is not newer than epoch {epoch}")]
    EpochNotAbove {
        /// The entry's index in the membership log.
        index: Epoch,
        /// The current epoch of the membership table.
        epoch: Epoch,
    },
    /// The replica was never admitted.
    #[error("{replica} was never admitted")]
    UnknownReplica {
        /// The replica named in the rejected entry.
        replica: ReplicaId,
    },
    /// The replica to fence is not active.
    #[error("{replica} is {member}; only an active replica can be fenced")]
    NotActive {
        /// The replica named in the rejected entry.
        replica: ReplicaId,
        /// The replica's current membership status.
        member: Member,
    },
    /// Fencing the replica would leave no active member that can supply the state to joining replicas.
    #[error("cannot fence {replica}: it is the last active replica known to hold the state")]
    LastActive {
        /// The replica named in the rejected entry.
        replica: ReplicaId,
    },
    /// The replica to close is not fenced.
    #[error("{replica} is {member}; only a fenced replica can be closed")]
    NotFenced {
        /// The replica named in the rejected entry.
        replica: ReplicaId,
        /// The replica's current membership status.
        member: Member,
    },
    /// The acknowledgements behind a close entry are from a different epoch, so they are no longer valid.
    #[error(
        "the reports for closing {replica} are from epoch {taken_in}, not {epoch}; collect them \
         again"
    )]
    StaleClose {
        /// The replica named in the rejected entry.
        replica: ReplicaId,
        /// The epoch in which the acknowledgements were collected.
        taken_in: Epoch,
        /// The current epoch of the membership table.
        epoch: Epoch,
    },
    /// The replica to expire is not closed.
    #[error("{replica} is {member}; only a closed replica can expire")]
    NotClosed {
        /// The replica named in the rejected entry.
        replica: ReplicaId,
        /// The replica's current membership status.
        member: Member,
    },
    /// The replica to admit is already active, and its version vector requires no replica to be reopened.
    #[error("{replica} is already active")]
    AlreadyActive {
        /// The replica named in the rejected entry.
        replica: ReplicaId,
    },
    /// The replica to admit has expired, and must use a new replica ID.
    #[error("{replica} has expired; use a new replica ID")]
    Expired {
        /// The replica named in the rejected entry.
        replica: ReplicaId,
    },
    /// The replica to admit has events from a replica that an operator discarded.
    ///
    /// The returning replica must drop them by starting again with an empty state, and report the loss.
    ///
    /// This applies even if those events were agreed, because the expiry dropped the count that would show it. A
    /// needless refusal loses the events that only the returning replica had. A wrong admission makes it diverge
    /// permanently, because a removal among those events may have removed data that the other members keep. To avoid
    /// both, leave the replica closed instead of expiring it. That costs one integer in the table, and lets a replica
    /// return if it has no more than the agreed events.
    #[error(
        "{replica} holds {seen} events from the discarded replica {discarded}; drop them first"
    )]
    HoldsDiscarded {
        /// The replica that requests admission.
        replica: ReplicaId,
        /// The discarded replica whose events the requester still has.
        discarded: ReplicaId,
        /// The number of the discarded replica's events that the requester has.
        seen: u64,
    },
    /// The cluster has no active replica that can supply the state to a joining replica.
    #[error("no active replica can supply the state")]
    NobodyActive,
}

/// The rows of the table that an entry changes.
type Changes = Vec<(ReplicaId, Member)>;

impl Table {
    /// Returns the membership table that results from applying the log entry at `index`.
    ///
    /// The result depends only on the log, so replicas that have read up to the same index have the same table. The
    /// indices of membership entries need not be contiguous. O(listed replicas + entries of the version vector).
    ///
    /// Use this method for entries that are already in the log. Call [`check`](Self::check) before you append an entry.
    ///
    /// # Errors
    ///
    /// Fails if the table is unmanaged, `index` is not above its epoch, or the entry is invalid for the members'
    /// current status. See [`EntryRefused`].
    pub fn apply(&self, index: Epoch, entry: &Entry) -> Result<Self, EntryRefused> {
        let changes = self.changes(index, entry)?;
        let mut members = self.members.clone().unwrap_or_default();
        members.extend(changes);
        Ok(Self {
            epoch: index,
            members: Some(members),
        })
    }

    /// Checks whether an entry may be appended to the membership log while this is the newest table.
    ///
    /// Call it before you append any entry, your own or one that a replica proposed. If an earlier entry is appended
    /// but not yet committed, check against the table that results from that entry.
    ///
    /// An admitted replica is active at once, but cannot supply the state until it has merged a member's state. If the
    /// last members with the state are fenced before then, all replicas wait for each other forever. A fence therefore
    /// requires another active replica that is known to have `entered` this table.
    /// [`Acks::entered`](crate::Acks::entered) on any member lists those replicas. After a
    /// [`LastActive`](EntryRefused::LastActive) error, retry when other replicas have reported, which takes a round or
    /// two.
    ///
    /// ```
    /// # mod quorate { pub use quorate_base::*; pub use quorate_crdt as crdt; }
    /// use quorate::NodeId;
    /// use quorate::crdt::{Acks, Entry, EntryRefused, Epoch, ReplicaId, Table, VersionVector};
    ///
    /// let [a, b, c] = [1, 2, 3].map(|node| ReplicaId::first(NodeId(node)));
    /// let seen = VersionVector::new();
    /// // C was admitted and has not joined yet. Only A has reported since.
    /// let table = Table::initial([a, b]).apply(Epoch(1), &Entry::Readmit { replica: c, seen })?;
    /// let mut acks = Acks::of(&table);
    /// acks.record(a, Epoch(1), &VersionVector::new());
    ///
    /// assert_eq!(table.check(&Entry::Fence { replica: b }, acks.entered(&table)), Ok(()));
    /// let last = table.check(&Entry::Fence { replica: a }, acks.entered(&table));
    /// assert_eq!(last, Err(EntryRefused::LastActive { replica: a }));
    /// # Ok::<(), EntryRefused>(())
    /// ```
    ///
    /// # Errors
    ///
    /// Fails if [`apply`](Self::apply) would reject the entry, or the entry fences a replica and `entered` has no other
    /// active replica.
    pub fn check(
        &self,
        entry: &Entry,
        entered: impl IntoIterator<Item = ReplicaId>,
    ) -> Result<(), EntryRefused> {
        self.changes(Epoch(self.epoch.0.saturating_add(1)), entry)?;
        let Entry::Fence { replica } = *entry else {
            return Ok(());
        };
        let mut entered = entered.into_iter();
        if entered.any(|other| other != replica && self.is_active(other)) {
            Ok(())
        } else {
            Err(EntryRefused::LastActive { replica })
        }
    }

    /// What an entry changes.
    fn changes(&self, index: Epoch, entry: &Entry) -> Result<Changes, EntryRefused> {
        if !self.is_managed() {
            return Err(EntryRefused::Unmanaged);
        }
        if index <= self.epoch {
            return Err(EntryRefused::EpochNotAbove {
                index,
                epoch: self.epoch,
            });
        }
        match *entry {
            Entry::Fence { replica } => self.fence(index, replica),
            Entry::Close { replica, at, epoch } => self.close(replica, at, epoch),
            Entry::Readmit { replica, ref seen } => self.readmit(index, replica, seen),
            Entry::Expire { replica, expiry } => self.expire(replica, expiry),
        }
    }

    fn fence(&self, index: Epoch, replica: ReplicaId) -> Result<Changes, EntryRefused> {
        match self.listed(replica)? {
            Member::Active if self.active().nth(1).is_none() => {
                Err(EntryRefused::LastActive { replica })
            }
            Member::Active => Ok([(replica, Member::Fenced { since: index })].into()),
            member => Err(EntryRefused::NotActive { replica, member }),
        }
    }

    fn close(&self, replica: ReplicaId, at: u64, taken_in: Epoch) -> Result<Changes, EntryRefused> {
        match self.listed(replica)? {
            Member::Fenced { .. } if taken_in != self.epoch => Err(EntryRefused::StaleClose {
                replica,
                taken_in,
                epoch: self.epoch,
            }),
            Member::Fenced { .. } => Ok([(replica, Member::Closed { at })].into()),
            member => Err(EntryRefused::NotFenced { replica, member }),
        }
    }

    /// Makes the replica active, and opens every entry that its vector needs.
    fn readmit(
        &self,
        index: Epoch,
        replica: ReplicaId,
        seen: &VersionVector,
    ) -> Result<Changes, EntryRefused> {
        let member = self.member(replica);
        if matches!(member, Some(Member::Expired { .. })) {
            return Err(EntryRefused::Expired { replica });
        }
        if self.active().next().is_none() {
            return Err(EntryRefused::NobodyActive);
        }
        if let Some((discarded, seen)) = self.discarded(seen) {
            return Err(EntryRefused::HoldsDiscarded {
                replica,
                discarded,
                seen,
            });
        }
        let mut changes: Changes = self
            .unagreed(seen)
            .filter(|&(reopened, _)| reopened != replica)
            .map(|(reopened, _)| (reopened, Member::Fenced { since: index }))
            .collect();
        // One that takes part already may still need entries opened: an old request of its own
        // can have made it active with a vector that it has outgrown.
        if member == Some(Member::Active) && changes.is_empty() {
            return Err(EntryRefused::AlreadyActive { replica });
        }
        changes.push((replica, Member::Active));
        Ok(changes)
    }

    fn expire(&self, replica: ReplicaId, expiry: Expiry) -> Result<Changes, EntryRefused> {
        match self.listed(replica)? {
            Member::Closed { .. } => Ok([(replica, Member::Expired { expiry })].into()),
            member => Err(EntryRefused::NotClosed { replica, member }),
        }
    }

    fn listed(&self, replica: ReplicaId) -> Result<Member, EntryRefused> {
        self.member(replica)
            .ok_or(EntryRefused::UnknownReplica { replica })
    }

    /// The first entry of the vector that belongs to a discarded replica.
    fn discarded(&self, vector: &VersionVector) -> Option<(ReplicaId, u64)> {
        let discarded = Member::Expired {
            expiry: Expiry::Discarded,
        };
        vector
            .iter()
            .find(|&(replica, _)| self.member(replica) == Some(discarded))
    }
}

impl fmt::Display for Entry {
    /// `fence n3`, `close n3 at 17 by epoch 4`, `readmit n3 with {n1: 4}`, `expire n3 (drained)`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Fence { replica } => write!(f, "fence {replica}"),
            Self::Close { replica, at, epoch } => {
                write!(f, "close {replica} at {at} by epoch {epoch}")
            }
            Self::Readmit { replica, seen } => write!(f, "readmit {replica} with {seen}"),
            Self::Expire { replica, expiry } => write!(f, "expire {replica} ({expiry})"),
        }
    }
}
