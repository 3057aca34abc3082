//! The acknowledgements of one membership epoch.
//!
//! The membership [`Table`] gives each replica's status, and each version of the table has a number, its *epoch*. A
//! replica leaves the cluster in two steps. First it is *fenced*: the members stop accepting its messages. Then it is
//! *closed*: the members agree on its final event count.
//!
//! A *row* is one replica's acknowledged version vector. The *frontier* is the pointwise minimum of the active
//! replicas' rows.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::{Epoch, Member, ReplicaId, Table, VersionVector};

/// The latest durable version vector that each replica has acknowledged in one epoch.
///
/// Acknowledgements within an epoch are merged, so they may be lost, repeated or late. A new membership table discards
/// them all. An older acknowledgement may be out of date, because its sender could still receive events from a replica
/// that the new table excludes.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_crdt as crdt; }
/// use quorate::NodeId;
/// use quorate::crdt::{Acks, ReplicaId, Table, VersionVector};
///
/// let [a, b] = [1, 2].map(|node| ReplicaId::first(NodeId(node)));
/// let table = Table::initial([a, b]);
/// let mut acks = Acks::of(&table);
/// acks.record(a, table.epoch(), &VersionVector::from_iter([(a, 5)]));
/// acks.record(b, table.epoch(), &VersionVector::from_iter([(a, 3)]));
///
/// // Both replicas have stored the first three events of `a`.
/// assert_eq!(acks.frontier(&table).get(a), 3);
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Acks {
    /// The epoch in which all acknowledgements in `rows` were sent.
    epoch: Epoch,
    rows: BTreeMap<ReplicaId, VersionVector>,
}

/// The reason why a departing replica cannot be closed yet: the cluster cannot agree on its final event count.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotClosable {
    /// The replica is not fenced. Only a fenced replica can be closed.
    #[error("{replica} {}", not_fenced(*.member))]
    NotFenced {
        /// The replica to be closed.
        replica: ReplicaId,
        /// The replica's membership status, or `None` if it was never admitted.
        member: Option<Member>,
    },
    /// Some active replicas have sent no acknowledgement in this epoch. Fence any replica that never will.
    #[error(
        "{replica} cannot be closed yet: no report from {}",
        list(.missing, ToString::to_string)
    )]
    Silent {
        /// The replica to be closed.
        replica: ReplicaId,
        /// The active replicas that have sent no acknowledgement, sorted by ID.
        missing: Vec<ReplicaId>,
    },
    /// The active replicas have different numbers of the fenced replica's events, and must sync first.
    #[error(
        "{replica} cannot be closed at {highest} yet: {}",
        list(.behind, |(reporter, lacks)| format!("{reporter} lacks {lacks}"))
    )]
    Unequal {
        /// The replica to be closed.
        replica: ReplicaId,
        /// The highest number of the fenced replica's events that any active replica has.
        highest: u64,
        /// The active replicas that have fewer events, sorted by ID, each with the number that it lacks.
        behind: Vec<(ReplicaId, u64)>,
    },
}

impl Acks {
    /// Creates an empty set of acknowledgements for the epoch of the membership `table`.
    pub fn of(table: &Table) -> Self {
        Self {
            epoch: table.epoch(),
            rows: BTreeMap::new(),
        }
    }

    /// Starts collecting acknowledgements for the epoch of a newer membership `table`, and discards all earlier ones.
    /// Does nothing unless `table` is newer.
    pub fn enter(&mut self, table: &Table) {
        if table.epoch() > self.epoch {
            *self = Self::of(table);
        }
    }

    /// Moves to the epoch of `table` but keeps the old acknowledgements. This implements the injected bug
    /// [`Bug::KeepsReportsAcrossEpochs`](crate::Bug::KeepsReportsAcrossEpochs).
    #[doc(hidden)]
    pub fn carry(&mut self, table: &Table) {
        self.epoch = self.epoch.max(table.epoch());
    }

    /// Returns the epoch that the acknowledgements belong to.
    pub fn epoch(&self) -> Epoch {
        self.epoch
    }

    /// Records that `replica` has durably stored the events in `durable`.
    ///
    /// An acknowledgement from another epoch is ignored, which is always safe.
    pub fn record(&mut self, replica: ReplicaId, epoch: Epoch, durable: &VersionVector) {
        if epoch == self.epoch {
            self.rows.entry(replica).or_default().join(durable);
        }
    }

    /// Returns the durable version vector that `replica` has acknowledged, or `None` if it has sent none in this epoch.
    pub fn row(&self, replica: ReplicaId) -> Option<&VersionVector> {
        self.rows.get(&replica)
    }

    /// Returns the active replicas that have sent an acknowledgement in the table's epoch, sorted by ID.
    ///
    /// A readmitted replica is active before it has received the cluster's state. It appears in this list only once it
    /// has the state and can pass it on. Fence a replica only while this list has another replica. Otherwise, no active
    /// replica may be left that has the state.
    pub fn entered<'a>(&'a self, table: &'a Table) -> impl Iterator<Item = ReplicaId> + 'a {
        table
            .active()
            .filter(|&replica| self.row_in_epoch_of(table, replica).is_some())
    }

    /// Returns the version vector of the events that every active replica has acknowledged.
    ///
    /// A replica without an acknowledgement counts as having no events. The result, called the frontier, therefore
    /// falls when the table changes or a replica joins. A store's pruning horizon does not fall with the frontier.
    /// O(active replicas²), independent of the number of elements.
    pub fn frontier(&self, table: &Table) -> VersionVector {
        meet(
            table
                .active()
                .map(|replica| self.row_in_epoch_of(table, replica)),
        )
    }

    /// Returns the active replica that lacks the most events of the version vector `context`, and how many it lacks.
    ///
    /// Returns `None` if every active replica has acknowledged all of `context`.
    pub fn held_back_by(&self, table: &Table, context: &VersionVector) -> Option<(ReplicaId, u64)> {
        let nothing = VersionVector::new();
        table
            .active()
            .map(|replica| {
                let row = self.row_in_epoch_of(table, replica).unwrap_or(&nothing);
                (replica, context.excess_over(row))
            })
            .filter(|&(_, missing)| missing > 0)
            .max_by_key(|&(replica, missing)| (missing, core::cmp::Reverse(replica)))
    }

    /// Returns the final event count at which a fenced replica can be closed, once all active replicas have
    /// acknowledged the same count.
    ///
    /// You can then propose `Entry::Close` with this count and this epoch.
    ///
    /// Equal acknowledgements are final: no member accepts new events from the fenced replica, no member has an event
    /// that another lacks, and none loses a durable event. O(active replicas · log listed replicas).
    ///
    /// # Errors
    ///
    /// Fails if `replica` is not fenced, an active replica has sent no acknowledgement in this epoch, or the
    /// acknowledged counts differ.
    pub fn closable(&self, table: &Table, replica: ReplicaId) -> Result<u64, NotClosable> {
        let member = table.member(replica);
        if !matches!(member, Some(Member::Fenced { .. })) {
            return Err(NotClosable::NotFenced { replica, member });
        }
        let mut counts = Vec::new();
        let mut missing = Vec::new();
        for reporter in table.active() {
            match self.row_in_epoch_of(table, reporter) {
                Some(row) => counts.push((reporter, row.get(replica))),
                None => missing.push(reporter),
            }
        }
        if !missing.is_empty() {
            return Err(NotClosable::Silent { replica, missing });
        }
        let highest = counts.iter().map(|&(_, count)| count).max().unwrap_or(0);
        let behind: Vec<(ReplicaId, u64)> = counts
            .into_iter()
            .filter(|&(_, count)| count < highest)
            .map(|(reporter, count)| (reporter, highest - count))
            .collect();
        if !behind.is_empty() {
            return Err(NotClosable::Unequal {
                replica,
                highest,
                behind,
            });
        }
        Ok(highest)
    }

    /// Returns the acknowledgement of `replica`, or `None` if it sent none or `table` is from another epoch.
    pub(super) fn row_in_epoch_of(
        &self,
        table: &Table,
        replica: ReplicaId,
    ) -> Option<&VersionVector> {
        (table.epoch() == self.epoch)
            .then(|| self.row(replica))
            .flatten()
    }
}

/// Returns the pointwise minimum of the rows. The result is empty if a row is missing or there are no rows.
pub(super) fn meet<'a>(mut rows: impl Iterator<Item = Option<&'a VersionVector>>) -> VersionVector {
    let Some(Some(first)) = rows.next() else {
        return VersionVector::new();
    };
    rows.try_fold(first.clone(), |meet, row| row.map(|row| meet.meet(row)))
        .unwrap_or_default()
}

/// Returns the part of the error message that describes a replica which is not fenced.
fn not_fenced(member: Option<Member>) -> String {
    match member {
        Some(member) => format!("is {member}; only a fenced replica can be closed"),
        None => "was never admitted".into(),
    }
}

fn list<T>(items: &[T], describe: impl Fn(&T) -> String) -> String {
    items.iter().map(describe).collect::<Vec<_>>().join(", ")
}
