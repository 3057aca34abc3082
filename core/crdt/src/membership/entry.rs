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

/// One change of the membership, as the log carries it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Entry {
    /// The replica no longer takes part. Entering the table that this makes is what freezes it:
    /// after that nothing comes in from it, or from a replica that has not entered.
    Fence {
        /// Who.
        replica: ReplicaId,
    },
    /// What is seen of a fenced replica is agreed.
    ///
    /// A conditional commit: only by [`Acks::closable`](crate::Acks::closable) is it known
    /// that every active replica holds exactly these events, and only as long as the epoch lasts.
    Close {
        /// Who.
        replica: ReplicaId,
        /// How many of its events every active replica durably holds.
        at: u64,
        /// The epoch from within which they said so.
        epoch: Epoch,
    },
    /// A replica comes back, or comes for the first time.
    Readmit {
        /// Who. If it was closed it is reopened at what was agreed.
        replica: ReplicaId,
        /// What it has seen, expanded by its own table; empty if it is new. Whatever this names
        /// beyond the agreement is reopened, or fenced if it was never admitted.
        seen: VersionVector,
    },
    /// The number of a closed replica is given up, and with it the means to tell what of its events
    /// was agreed.
    Expire {
        /// Who.
        replica: ReplicaId,
        /// Why that may be.
        expiry: Expiry,
    },
}

impl Entry {
    /// Whom it is about.
    pub fn replica(&self) -> ReplicaId {
        match self {
            Self::Fence { replica }
            | Self::Close { replica, .. }
            | Self::Readmit { replica, .. }
            | Self::Expire { replica, .. } => *replica,
        }
    }
}

/// Why an entry makes no table. The table stays as it was.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum EntryRefused {
    /// There is no list to change.
    #[error("there is no membership table to change")]
    Unmanaged,
    /// Indices of the log only grow.
    #[error("entry {index} is not newer than epoch {epoch}")]
    EpochNotAbove {
        /// The index of the entry.
        index: Epoch,
        /// The epoch of the table.
        epoch: Epoch,
    },
    /// The replica was never admitted.
    #[error("{replica} was never admitted")]
    UnknownReplica {
        /// The replica.
        replica: ReplicaId,
    },
    /// Only an active replica can be fenced.
    #[error("{replica} is {member}; only an active replica can be fenced")]
    NotActive {
        /// The replica.
        replica: ReplicaId,
        /// What it is.
        member: Member,
    },
    /// No other replica would be left that can hand over the state, so none could ever return or join.
    #[error("cannot fence {replica}: it is the last active replica known to hold the state")]
    LastActive {
        /// The replica.
        replica: ReplicaId,
    },
    /// Only a fenced replica can be closed.
    #[error("{replica} is {member}; only a fenced replica can be closed")]
    NotFenced {
        /// The replica.
        replica: ReplicaId,
        /// What it is.
        member: Member,
    },
    /// The reports behind the close are void: the table has changed since.
    #[error(
        "the reports for closing {replica} are from epoch {taken_in}, not {epoch}; collect them \
         again"
    )]
    StaleClose {
        /// The replica.
        replica: ReplicaId,
        /// The epoch of the reports.
        taken_in: Epoch,
        /// The epoch of the table.
        epoch: Epoch,
    },
    /// Only a closed replica can expire.
    #[error("{replica} is {member}; only a closed replica can expire")]
    NotClosed {
        /// The replica.
        replica: ReplicaId,
        /// What it is.
        member: Member,
    },
    /// The replica takes part already, and its vector names nothing beyond the agreement.
    #[error("{replica} is already active")]
    AlreadyActive {
        /// The replica.
        replica: ReplicaId,
    },
    /// The replica expired, so it is not known where to reopen it. It needs a new incarnation.
    #[error("{replica} has expired; use a new replica ID")]
    Expired {
        /// The replica.
        replica: ReplicaId,
    },
    /// The vector names events of a replica that an operator discarded. The one who returns has
    /// to drop them first, by starting anew, and to report the loss.
    ///
    /// So it is also if these events were agreed, because that cannot be told: the number that would
    /// say so is what the expiry gave up. Refused without need, a replica loses what it alone had;
    /// admitted without right, it differs from the others for ever, as a removal among those events
    /// has killed here what they go on to show. Who wants to be exact leaves the replica closed: that
    /// costs an integer in the table, and a replica that holds no more than was agreed may return.
    #[error(
        "{replica} holds {seen} events from the discarded replica {discarded}; drop them first"
    )]
    HoldsDiscarded {
        /// Who wants to return.
        replica: ReplicaId,
        /// Whose events it still holds.
        discarded: ReplicaId,
        /// How many.
        seen: u64,
    },
    /// No active replica could hand over the state.
    #[error("no active replica can supply the state")]
    NobodyActive,
}

/// The rows of the table that an entry changes.
type Changes = Vec<(ReplicaId, Member)>;

impl Table {
    /// The table that the entry at `index` of the log makes of this one.
    ///
    /// A pure function of the log: replicas that have read it as far have the same table. The indices
    /// of membership entries need not be contiguous. O(listed + entries of the vector).
    ///
    /// It takes what a log already holds. [`check`](Self::check) says whether an entry should get there.
    pub fn apply(&self, index: Epoch, entry: &Entry) -> Result<Self, EntryRefused> {
        let changes = self.changes(index, entry)?;
        let mut members = self.members.clone().unwrap_or_default();
        members.extend(changes);
        Ok(Self {
            epoch: index,
            members: Some(members),
        })
    }

    /// Whether an entry may be appended to the log while this is the newest table. A host asks before it
    /// appends an entry of its own or one that a replica proposed.
    ///
    /// Refuses what [`apply`](Self::apply) would refuse, so that the log does not grow by it, and one
    /// thing more. A replica that was admitted is active at once, but it can hand over nothing until it has
    /// joined the state of a member. If the last members that can are fenced before that, all replicas wait
    /// for each other, for good. So a fence needs another active replica that is known to have `entered`
    /// this table; [`Acks::entered`](crate::Acks::entered) of any member lists those. A fence that is
    /// refused as [`LastActive`](EntryRefused::LastActive) may be tried again when other replicas have
    /// reported, which takes a round or two.
    ///
    /// An entry that was appended and is not committed yet makes a table, too: the next one is checked
    /// against that.
    ///
    /// ```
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
