//! Prune certificates, which let another program verify that a pruning of tombstones was justified.
//!
//! A *row* is the version vector that one replica, the row's *owner*, has acknowledged as durable. The *frontier* is
//! the pointwise minimum of the rows. An *epoch* is a version of the membership [`Table`], which lists the active
//! replicas.

use alloc::vec::Vec;
use core::ops::RangeInclusive;

use super::Acks;
use super::acks::meet;
use crate::{Epoch, ReplicaId, Table, VersionVector};

/// A verifiable record of a pruning, with the acknowledgements that show which tombstones no replica needs.
///
/// The certificate splits the pruned events into two parts:
///
/// - `pruned` lies within the frontier, so every active replica has acknowledged these events.
/// - `uncovered` lies beyond the frontier, and was pruned by age or count. That is also safe, but a replica that lacks
///   these tombstones needs a full state.
///
/// Every list is sorted by replica and has no duplicates.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PruneCertificate {
    /// The epoch in which the acknowledgements were made.
    pub epoch: Epoch,
    /// The durable version vector that each active replica acknowledged, or an empty vector if it sent none.
    pub rows: Vec<(ReplicaId, VersionVector)>,
    /// The events that every active replica has acknowledged: the pointwise minimum of `rows`.
    pub frontier: VersionVector,
    /// The pruned ranges of event counters that lie within the frontier, by author.
    pub pruned: Vec<(ReplicaId, RangeInclusive<u64>)>,
    /// The pruned ranges of event counters that some active replica has not acknowledged, by author.
    pub uncovered: Vec<(ReplicaId, RangeInclusive<u64>)>,
}

/// The reason why a prune certificate failed verification.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CertificateError {
    /// The certificate and the membership table are from different epochs.
    #[error("the certificate is from epoch {certified}, but the table is from epoch {table}")]
    WrongEpoch {
        /// The epoch of the certificate.
        certified: Epoch,
        /// The epoch of the table.
        table: Epoch,
    },
    /// The certificate has no acknowledgement for an active replica.
    #[error("{replica} is active but has no row in the certificate")]
    MissingRow {
        /// The active replica whose acknowledgement is missing.
        replica: ReplicaId,
    },
    /// The certificate has an acknowledgement from a replica that is not active.
    #[error("{replica} has a row in the certificate but is not active")]
    ForeignRow {
        /// The inactive replica that the certificate lists.
        replica: ReplicaId,
    },
    /// A list in the certificate is not sorted by replica, or has a duplicate.
    #[error("{replica} is out of order or listed twice")]
    OutOfOrder {
        /// The first replica that is out of order or duplicated.
        replica: ReplicaId,
    },
    /// An acknowledgement in the certificate claims more events than its replica has stored durably.
    #[error(
        "the row of {owner} claims {claimed} events of {replica}, but {owner} durably holds \
         {durable}"
    )]
    RowBeyondDurable {
        /// The replica that the acknowledgement is attributed to.
        owner: ReplicaId,
        /// The author of the events whose count is overstated.
        replica: ReplicaId,
        /// The number of events that the acknowledgement claims.
        claimed: u64,
        /// The number of those events that `owner` has stored durably.
        durable: u64,
    },
    /// The certificate's frontier is not the pointwise minimum of its acknowledgements.
    #[error("the frontier is {stated}, but the minimum of the rows is {meet}")]
    WrongFrontier {
        /// The frontier that the certificate states.
        stated: VersionVector,
        /// The frontier computed from the certificate's acknowledgements.
        meet: VersionVector,
    },
    /// A range of event counters is empty or starts at zero.
    #[error("the range of {replica} is empty or starts at zero")]
    BadRange {
        /// The author of the events in the invalid range.
        replica: ReplicaId,
    },
    /// A range in `pruned` ends beyond the frontier, so some active replica has not acknowledged all of the range.
    #[error("the certificate covers {replica} up to {upto}, but the frontier is at {frontier}")]
    BeyondFrontier {
        /// The author of the events in the invalid range.
        replica: ReplicaId,
        /// The last event counter of the range.
        upto: u64,
        /// The frontier's event counter for `replica`.
        frontier: u64,
    },
    /// A range in `uncovered` starts within the frontier, so its first part belongs in `pruned`.
    #[error(
        "the certificate lists {replica} as uncovered from {from}, but the frontier is at \
             {frontier}"
    )]
    WithinFrontier {
        /// The author of the events in the invalid range.
        replica: ReplicaId,
        /// The first event counter of the range.
        from: u64,
        /// The frontier's event counter for `replica`.
        frontier: u64,
    },
}

impl PruneCertificate {
    /// Creates the certificate for a tombstone pruning that raised the pruning horizon from `before` to `after`.
    ///
    /// The certificate lists every counter between the two horizons, even if that event left no tombstone. A horizon at
    /// `n` means that no tombstone up to `n` will be sent to any replica.
    pub fn of(acks: &Acks, table: &Table, before: &VersionVector, after: &VersionVector) -> Self {
        let frontier = acks.frontier(table);
        let row = |replica| {
            acks.row_in_epoch_of(table, replica)
                .cloned()
                .unwrap_or_default()
        };
        let (mut pruned, mut uncovered) = (Vec::new(), Vec::new());
        for (replica, upto) in after.iter() {
            let (from, acknowledged) = (before.get(replica), frontier.get(replica));
            push_range(&mut pruned, replica, from, upto.min(acknowledged));
            push_range(&mut uncovered, replica, from.max(acknowledged), upto);
        }
        Self {
            epoch: table.epoch(),
            rows: table
                .active()
                .map(|replica| (replica, row(replica)))
                .collect(),
            frontier,
            pruned,
            uncovered,
        }
    }

    /// Checks the certificate against the membership table of its epoch, and against each replica's durable version
    /// vector.
    ///
    /// `durable` returns a replica's vector in that epoch. `None` counts as an empty vector. Durable vectors only grow,
    /// so a valid certificate stays valid within its epoch.
    ///
    /// # Errors
    ///
    /// Fails if the epoch or the listed replicas do not match `table`, a row claims events that are not durable, or the
    /// frontier or the ranges are inconsistent with the rows.
    pub fn verify(
        &self,
        table: &Table,
        durable: impl Fn(ReplicaId) -> Option<VersionVector>,
    ) -> Result<(), CertificateError> {
        if self.epoch != table.epoch() {
            return Err(CertificateError::WrongEpoch {
                certified: self.epoch,
                table: table.epoch(),
            });
        }
        self.verify_row_owners(table)?;
        self.verify_rows(durable)?;
        let meet = meet(self.rows.iter().map(|(_, row)| Some(row)));
        if meet != self.frontier {
            return Err(CertificateError::WrongFrontier {
                stated: self.frontier.clone(),
                meet,
            });
        }
        self.verify_ranges()
    }

    fn verify_row_owners(&self, table: &Table) -> Result<(), CertificateError> {
        verify_order(self.rows.iter().map(|&(owner, _)| owner))?;
        if let Some(&(replica, _)) = self.rows.iter().find(|(owner, _)| !table.is_active(*owner)) {
            return Err(CertificateError::ForeignRow { replica });
        }
        let has_row = |replica: &ReplicaId| {
            self.rows
                .binary_search_by_key(replica, |&(owner, _)| owner)
                .is_ok()
        };
        match table.active().find(|replica| !has_row(replica)) {
            Some(replica) => Err(CertificateError::MissingRow { replica }),
            None => Ok(()),
        }
    }

    fn verify_rows(
        &self,
        durable: impl Fn(ReplicaId) -> Option<VersionVector>,
    ) -> Result<(), CertificateError> {
        for &(owner, ref row) in &self.rows {
            let stored = durable(owner).unwrap_or_default();
            let excess = row
                .iter()
                .find(|&(replica, claimed)| claimed > stored.get(replica));
            if let Some((replica, claimed)) = excess {
                return Err(CertificateError::RowBeyondDurable {
                    owner,
                    replica,
                    claimed,
                    durable: stored.get(replica),
                });
            }
        }
        Ok(())
    }

    fn verify_ranges(&self) -> Result<(), CertificateError> {
        for ranges in [&self.pruned, &self.uncovered] {
            verify_order(ranges.iter().map(|&(replica, _)| replica))?;
            if let Some(&(replica, _)) = ranges.iter().find(|(_, range)| !is_range(range)) {
                return Err(CertificateError::BadRange { replica });
            }
        }
        for &(replica, ref range) in &self.pruned {
            let (upto, frontier) = (*range.end(), self.frontier.get(replica));
            if upto > frontier {
                return Err(CertificateError::BeyondFrontier {
                    replica,
                    upto,
                    frontier,
                });
            }
        }
        for &(replica, ref range) in &self.uncovered {
            let (from, frontier) = (*range.start(), self.frontier.get(replica));
            if from <= frontier {
                return Err(CertificateError::WithinFrontier {
                    replica,
                    from,
                    frontier,
                });
            }
        }
        Ok(())
    }
}

/// Appends the range `from + 1..=upto`, unless it is empty.
fn push_range(
    ranges: &mut Vec<(ReplicaId, RangeInclusive<u64>)>,
    replica: ReplicaId,
    from: u64,
    upto: u64,
) {
    if from < upto {
        ranges.push((replica, from + 1..=upto));
    }
}

/// Returns whether a range of event counters is valid: it is not empty, and starts at 1 or later.
pub(crate) fn is_range(range: &RangeInclusive<u64>) -> bool {
    1 <= *range.start() && range.start() <= range.end()
}

fn verify_order(replicas: impl Iterator<Item = ReplicaId>) -> Result<(), CertificateError> {
    let mut previous = None;
    for replica in replicas {
        if previous >= Some(replica) {
            return Err(CertificateError::OutOfOrder { replica });
        }
        previous = Some(replica);
    }
    Ok(())
}
