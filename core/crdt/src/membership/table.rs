//! The membership table of one epoch, and how vectors are read under it.
//!
//! A version vector means nothing without its table: that an entry is missing says "nothing
//! seen" of an open replica and "everything agreed seen" of a closed one. Reading a vector of an
//! old epoch under a new table would take the one for the other.

use alloc::collections::BTreeMap;

use super::{Epoch, Member};
use crate::{Dot, ReplicaId, VersionVector};

/// A membership table: every replica ever admitted to a cluster, with its status.
///
/// Replicas merge messages only from the same epoch, and only from senders that the table admits. A table changes only
/// through [`apply`](Self::apply), so replicas that have read the membership log up to the same entry have equal
/// tables.
///
/// Looking up one replica takes O(log replicas).
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_crdt as crdt; }
/// use quorate::NodeId;
/// use quorate::crdt::{Entry, Epoch, ReplicaId, Table};
///
/// let [a, b] = [1, 2].map(|node| ReplicaId::first(NodeId(node)));
/// let table = Table::initial([a, b]).apply(Epoch(1), &Entry::Fence { replica: b })?;
/// assert!(table.admits(a) && !table.admits(b));
/// assert_eq!(table.epoch(), Epoch(1));
/// # Ok::<(), quorate::crdt::EntryRefused>(())
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Table {
    /// Zero without a list.
    pub(crate) epoch: Epoch,
    /// `None`: unmanaged. At least one is active after epoch zero.
    pub(crate) members: Option<BTreeMap<ReplicaId, Member>>,
}

impl Table {
    /// Creates a membership table without a member list, which accepts messages from every replica and never retires
    /// one.
    ///
    /// This is the default. Without a list, the replicas that must acknowledge an event are unknown, so there is no
    /// frontier of acknowledged events.
    pub const fn unmanaged() -> Self {
        Self {
            epoch: Epoch(0),
            members: None,
        }
    }

    /// Creates a cluster's first membership table, at epoch zero, with the given active replicas.
    ///
    /// An empty table can never admit a replica.
    pub fn initial(active: impl IntoIterator<Item = ReplicaId>) -> Self {
        let members = active
            .into_iter()
            .map(|replica| (replica, Member::Active))
            .collect();
        Self {
            epoch: Epoch(0),
            members: Some(members),
        }
    }

    /// Returns the table's epoch: the index of the log entry that created it.
    pub fn epoch(&self) -> Epoch {
        self.epoch
    }

    /// Returns whether this membership table lists the cluster's replicas, as opposed to accepting any replica. A table
    /// without a list never changes.
    pub fn is_managed(&self) -> bool {
        self.members.is_some()
    }

    /// Returns whether messages from `replica` are accepted: it is active, or the table has no member list.
    pub fn admits(&self, replica: ReplicaId) -> bool {
        !self.is_managed() || self.is_active(replica)
    }

    /// Returns whether `replica` is listed as an active member, whose acknowledgements count.
    pub fn is_active(&self, replica: ReplicaId) -> bool {
        self.member(replica) == Some(Member::Active)
    }

    /// Returns the membership status of `replica`, or `None` if it is not listed.
    pub fn member(&self, replica: ReplicaId) -> Option<Member> {
        self.members.as_ref()?.get(&replica).copied()
    }

    /// Returns all listed replicas with their status, sorted by ID.
    pub fn members(&self) -> impl Iterator<Item = (ReplicaId, Member)> + '_ {
        let listed = self.members.iter().flatten();
        listed.map(|(&replica, &member)| (replica, member))
    }

    /// Returns the active replicas, sorted by ID. O(listed replicas).
    pub fn active(&self) -> impl Iterator<Item = ReplicaId> + '_ {
        self.members()
            .filter(|&(_, member)| member == Member::Active)
            .map(|(replica, _)| replica)
    }

    /// Returns the fenced replicas (excluded, but with no agreed final event count yet), sorted by ID, each with the
    /// epoch that fenced or reopened it. O(listed replicas).
    pub fn fenced(&self) -> impl Iterator<Item = (ReplicaId, Epoch)> + '_ {
        self.members().filter_map(|(replica, member)| match member {
            Member::Fenced { since } => Some((replica, since)),
            _ => None,
        })
    }

    /// Returns the closed replicas (retired, with a final event count that all members agree on), sorted by ID, each
    /// with that count. O(listed replicas).
    pub fn closed(&self) -> impl Iterator<Item = (ReplicaId, u64)> + '_ {
        self.members().filter_map(|(replica, member)| match member {
            Member::Closed { at } => Some((replica, at)),
            _ => None,
        })
    }

    /// Returns the expired replicas (permanently retired, so that their IDs can never return), sorted by ID, each with
    /// the reason. O(listed replicas).
    pub fn expired(&self) -> impl Iterator<Item = (ReplicaId, super::Expiry)> + '_ {
        self.members().filter_map(|(replica, member)| match member {
            Member::Expired { expiry } => Some((replica, expiry)),
            _ => None,
        })
    }

    /// Returns the final event count that the cluster agreed on when it retired (closed) `replica`, or `None` if the
    /// replica is not closed.
    pub fn closed_at(&self, replica: ReplicaId) -> Option<u64> {
        match self.member(replica)? {
            Member::Closed { at } => Some(at),
            _ => None,
        }
    }

    /// Returns whether `replica` appears in version vectors: it is active or still being retired (fenced), it is the
    /// session of a replica, or the table has no member list.
    pub fn is_open(&self, replica: ReplicaId) -> bool {
        !self.is_managed()
            || self
                .member(replica)
                .map_or(replica.is_session(), Member::is_open)
    }

    /// Returns whether `vector`, a version vector of this table's epoch, includes the event `dot`, counting the retired
    /// replicas that such vectors omit.
    ///
    /// Events of a replica that was never admitted count as unseen, regardless of the vector.
    pub fn seen(&self, dot: Dot, vector: &VersionVector) -> bool {
        dot.counter <= self.seen_upto(dot.replica, vector)
    }

    /// Returns how many of `replica`'s events a version vector of this table's epoch includes, even if the vector omits
    /// the replica as retired.
    ///
    /// Returns the agreed count for a closed replica, and `u64::MAX` for an expired replica.
    pub fn seen_upto(&self, replica: ReplicaId, vector: &VersionVector) -> u64 {
        match self.member(replica) {
            Some(Member::Closed { at }) => at,
            Some(Member::Expired { .. }) => u64::MAX,
            None if self.is_managed() && !replica.is_session() => 0,
            Some(Member::Active | Member::Fenced { .. }) | None => vector.get(replica),
        }
    }

    /// Returns the version vector with the final event counts of retired (closed) replicas added back, so that it is
    /// valid under any membership epoch.
    ///
    /// Expired replicas have no count to add. O(listed replicas + vector entries).
    #[must_use]
    pub fn expand(&self, vector: &VersionVector) -> VersionVector {
        let mut expanded = vector.clone();
        for (replica, at) in self.closed() {
            expanded.raise(replica, at);
        }
        expanded
    }

    /// Shortens a version vector by dropping the entries of retired (closed or expired) replicas, which this membership
    /// table accounts for.
    ///
    /// No information is lost if the vector agrees with the table, that is, if [`unagreed`](Self::unagreed) is empty.
    #[must_use]
    pub fn elide(&self, vector: &VersionVector) -> VersionVector {
        let agreed = |replica| self.member(replica).is_some_and(|member| !member.is_open());
        vector
            .iter()
            .filter(|&(replica, _)| !agreed(replica))
            .collect()
    }

    /// Converts a version vector or pruning horizon to the `next` membership table, dropping the replicas that it
    /// retires and restoring those that it reopens.
    ///
    /// A replica that `next` closes leaves the vector. A replica that it reopens returns at its agreed event count:
    /// those events have been seen, and their tombstones were dropped when it was closed. A horizon that returned at
    /// zero would claim tombstones that no replica has.
    #[must_use]
    pub fn carry(&self, vector: &VersionVector, next: &Self) -> VersionVector {
        next.elide(&self.expand(vector))
    }

    /// Returns the entries of an expanded version vector that the cluster has not agreed on: those of unknown replicas,
    /// or beyond a retired replica's final event count.
    ///
    /// These are closed replicas with more than their agreed event count, and replicas that were never admitted. A
    /// returning replica may merge a full state only if the merged vector has no such entries. Otherwise it must
    /// request readmission again. O(vector entries · log listed replicas).
    pub fn unagreed<'a>(
        &'a self,
        expanded: &'a VersionVector,
    ) -> impl Iterator<Item = (ReplicaId, u64)> + 'a {
        expanded.iter().filter(|&(replica, seen)| {
            self.is_managed()
                && match self.member(replica) {
                    Some(Member::Closed { at }) => seen > at,
                    Some(_) => false,
                    None => !replica.is_session(),
                }
        })
    }
}
