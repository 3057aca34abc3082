//! Deltas and full states: the updates that replicas send each other.

use alloc::vec::Vec;

use super::version_vector::Bounds;
use super::{
    Dot, Epoch, ForeignEvent, Live, Path, Payload, Removes, ReplicaId, Table, Tombstone,
    VersionVector,
};
use crate::Micros;

/// An event in an update whose value is live at the sender: neither removed nor superseded.
///
/// The characters of a document's text are one such event, with the lowest of their dots and an opaque payload.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LiveEvent {
    /// The event's ID.
    pub dot: Dot,
    /// The time at which the event was made, by its author's clock.
    pub at: Micros,
    /// The path at which the value is stored.
    pub path: Path,
    /// The encoded value.
    pub payload: Payload,
}

impl From<Live<'_>> for LiveEvent {
    fn from(live: Live<'_>) -> Self {
        Self {
            dot: live.dot,
            at: live.at,
            path: live.path.to_path(),
            payload: live.payload.into(),
        }
    }
}

impl<'a> From<&'a LiveEvent> for Live<'a> {
    fn from(event: &'a LiveEvent) -> Self {
        Self {
            dot: event.dot,
            at: event.at,
            path: event.path.as_ref(),
            payload: &event.payload,
        }
    }
}

/// An incremental update: the sender's events after version `since`, up to version `upto`.
///
/// The delta covers the interval `(since, upto]` of every replica, which is valid because the sender has no gaps. A
/// receiver that lacks part of `since` must reject the delta: an unlisted dot in the interval counts as removed, and
/// the event that removed it may lie in `since`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Delta {
    /// The replica that created the delta.
    pub sender: ReplicaId,
    /// The membership epoch in which the delta was created.
    pub epoch: Epoch,
    /// The version that the receiver must already have.
    pub since: VersionVector,
    /// The version that the receiver has, at least, after applying the delta.
    pub upto: VersionVector,
    /// The live events between `since` and `upto`, sorted by dot.
    pub live: Vec<LiveEvent>,
    /// The tombstones of the events between `since` and `upto`, sorted by dot.
    pub tombstones: Vec<Tombstone>,
}

/// The whole state of a replica, sent to a receiver that is behind the sender's pruning horizon.
///
/// The receiver merges it with its own state. It never replaces that state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FullState {
    /// The replica that sent the state.
    pub sender: ReplicaId,
    /// The membership epoch in which the state was sent.
    pub epoch: Epoch,
    /// The version vector of the events that the sender has seen.
    pub context: VersionVector,
    /// All live events, sorted by dot.
    pub live: Vec<LiveEvent>,
    /// The sender's pruning horizon: tombstones up to this version may have been pruned.
    pub horizon: VersionVector,
    /// The sender's tombstones above `horizon`, sorted by dot.
    pub tombstones: Vec<Tombstone>,
}

/// The reason why a delta or a full state was rejected. The state is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ApplyError {
    /// The delta depends on events that this replica has not seen. Request a new delta from `have`.
    #[error("the delta depends on {since}, but this replica has only {have}; sync again")]
    Gap {
        /// The version that the delta depends on.
        since: VersionVector,
        /// The version that this replica has.
        have: VersionVector,
    },
    /// The update is from a different membership epoch.
    #[error("the message is from epoch {theirs}, but this replica is in epoch {ours}")]
    WrongEpoch {
        /// The epoch of the update.
        theirs: Epoch,
        /// The epoch of this replica.
        ours: Epoch,
    },
    /// The sender is not active in the membership table.
    #[error("{sender} is not an active member in this epoch")]
    NotActive {
        /// The replica that sent the update.
        sender: ReplicaId,
    },
    /// This replica was retired from the cluster, and merges nothing until it is readmitted.
    #[error("this replica was retired in epoch {since}; readmit it first")]
    Joining {
        /// The epoch in which this replica found that it was retired.
        since: Epoch,
    },
    /// The update has events under this replica's ID that this replica never made.
    ///
    /// Another program uses the ID, or the state was rolled back. Local edits are rejected from now on.
    #[error(
        "the message has {claimed} events from {replica}, which made only {made}: its ID was \
         reused or its state was rolled back"
    )]
    OwnEventsAhead {
        /// This replica's ID.
        replica: ReplicaId,
        /// The number of this replica's events according to the update.
        claimed: u64,
        /// The number of events that this replica made.
        made: u64,
    },
    /// The update lists an event outside the version range that it claims to cover.
    #[error("{dot} is outside the message's version vector")]
    OutsideContext {
        /// The ID of the event outside the range.
        dot: Dot,
    },
    /// An event has the counter 0, although counters start at 1.
    #[error("{replica} has an event with counter 0")]
    ZeroCounter {
        /// The replica named in the event's dot.
        replica: ReplicaId,
    },
    /// Events or tombstones are not sorted by dot, or a dot is listed twice.
    #[error("{dot} is out of order or listed twice")]
    OutOfOrder {
        /// The first dot that is not greater than its predecessor.
        dot: Dot,
    },
    /// A tombstone removes no events.
    #[error("the tombstone {dot} removes nothing")]
    EmptyTombstone {
        /// The ID of the empty tombstone.
        dot: Dot,
    },
    /// A delta's `upto` does not cover its `since`, or a full state's `context` does not cover its `horizon`.
    #[error("the delta ends before it begins")]
    CrossedBounds,
    /// The update has events from a replica that was closed, or never admitted to the membership table.
    #[error("{replica} is unknown or closed in the membership table")]
    NotOpen {
        /// The closed or unknown replica.
        replica: ReplicaId,
    },
    /// The update lists an event as live, and also has a tombstone that removes it.
    #[error("{dot} is listed as both live and removed")]
    RemovedLive {
        /// The ID of the event that is both live and removed.
        dot: Dot,
    },
    /// The update has an event of a different CRDT type. An untyped `Store` never returns this error.
    #[error(transparent)]
    Foreign(#[from] ForeignEvent),
}

impl Delta {
    /// Returns the dots that the delta's tombstones remove, sorted and without duplicates.
    #[doc(hidden)]
    pub fn removed_dots(&self) -> Removes {
        if let [only] = &self.tombstones[..] {
            return only.removes.clone();
        }
        let mut dots = Vec::new();
        for tombstone in &self.tombstones {
            dots.extend_from_slice(&tombstone.removes);
        }
        let mut dots = Removes::from_iter(dots).to_vec();
        dots.dedup();
        dots.into()
    }

    /// Runs the checks that need no membership table.
    #[doc(hidden)]
    pub fn validate_shape(&self) -> Result<(), ApplyError> {
        if !self.upto.covers(&self.since) {
            return Err(ApplyError::CrossedBounds);
        }
        let live = self.live.iter().map(|event| event.dot);
        validate_dots(live, in_interval(&self.since, &self.upto))?;
        if self.tombstones.is_empty() {
            return Ok(());
        }
        validate_tombstones(&self.tombstones, in_interval(&self.since, &self.upto))?;
        let in_interval = in_interval(&self.since, &self.upto);
        let is_live = |dot: &Dot| {
            self.live
                .binary_search_by_key(dot, |event| event.dot)
                .is_ok_and(|index| !self.live[index].is_text())
        };
        validate_removed_not_live(&self.tombstones, is_live, in_interval)
    }

    /// Runs the checks that need no local state. `table` is the membership table of the delta's epoch.
    pub(super) fn validate(&self, table: &Table) -> Result<(), ApplyError> {
        self.validate_shape()?;
        validate_entries(&self.upto, table)?;
        let mut seen = Bounds::new(|replica| table.seen_upto(replica, &self.upto));
        validate_removed_are_seen(&self.tombstones, |dot| seen.contains(dot))
    }
}

impl FullState {
    /// Runs the checks that need no membership table.
    #[doc(hidden)]
    pub fn validate_shape(&self) -> Result<(), ApplyError> {
        let is_live = |dot: &Dot| {
            self.live
                .binary_search_by_key(dot, |event| event.dot)
                .is_ok_and(|index| !self.live[index].is_text())
        };
        self.validate_shape_with(self.live.iter().map(|event| event.dot), is_live)
    }

    /// Like [`validate_shape`](Self::validate_shape), but takes the live events from the caller instead of `self.live`.
    pub(super) fn validate_shape_with(
        &self,
        live: impl Iterator<Item = Dot>,
        is_live: impl Fn(&Dot) -> bool,
    ) -> Result<(), ApplyError> {
        if !self.context.covers(&self.horizon) {
            return Err(ApplyError::CrossedBounds);
        }
        validate_dots(live, |_| true)?;
        validate_tombstones(&self.tombstones, in_interval(&self.horizon, &self.context))?;
        validate_removed_not_live(&self.tombstones, is_live, |_| true)
    }

    /// Runs the checks that need no local state. `table` is the membership table of the sender's epoch.
    pub(super) fn validate(&self, table: &Table) -> Result<(), ApplyError> {
        self.validate_shape()?;
        validate_entries(&self.context, table)?;
        let mut seen = Bounds::new(|replica| table.seen_upto(replica, &self.context));
        let live = self.live.iter().map(|event| event.dot);
        self.validate_seen(live, |dot| seen.contains(dot))
    }

    /// Checks that the sender has seen every live dot, and every dot that a tombstone removes.
    pub(super) fn validate_seen(
        &self,
        mut live: impl Iterator<Item = Dot>,
        mut seen: impl FnMut(Dot) -> bool,
    ) -> Result<(), ApplyError> {
        match live.find(|&dot| !seen(dot)) {
            Some(dot) => Err(ApplyError::OutsideContext { dot }),
            None => validate_removed_are_seen(&self.tombstones, seen),
        }
    }
}

/// Returns a predicate for whether a dot is in the interval `(since, upto]`. It is fastest on sorted dots.
fn in_interval(since: &VersionVector, upto: &VersionVector) -> impl FnMut(Dot) -> bool {
    let mut since = Bounds::new(|replica| since.get(replica));
    let mut upto = Bounds::new(|replica| upto.get(replica));
    // Most removed dots are older than the interval, so testing `since` first saves a lookup.
    move |dot| !since.contains(dot) && upto.contains(dot)
}

fn validate_tombstones(
    tombstones: &[Tombstone],
    inside: impl FnMut(Dot) -> bool,
) -> Result<(), ApplyError> {
    validate_dots(tombstones.iter().map(|tombstone| tombstone.dot), inside)?;
    for tombstone in tombstones {
        if tombstone.removes.is_empty() {
            return Err(ApplyError::EmptyTombstone { dot: tombstone.dot });
        }
        validate_dots(tombstone.removes.iter().copied(), |_| true)?;
    }
    Ok(())
}

/// Checks that no event is both live and removed by a tombstone. The receiver would keep such an event forever, because
/// it would count the removal as already seen.
///
/// Dots for which `may_be_listed` returns false are skipped without a search.
fn validate_removed_not_live(
    tombstones: &[Tombstone],
    is_live: impl Fn(&Dot) -> bool,
    mut may_be_listed: impl FnMut(Dot) -> bool,
) -> Result<(), ApplyError> {
    let mut removed = tombstones
        .iter()
        .flat_map(|tombstone| tombstone.removes.iter());
    match removed.find(|&dot| may_be_listed(*dot) && is_live(dot)) {
        Some(&dot) => Err(ApplyError::RemovedLive { dot }),
        None => Ok(()),
    }
}

/// Checks that the version vector lists only replicas that are open in the membership table.
///
/// An entry for a closed replica could claim more events than the members agreed on. An entry for an unknown replica
/// would admit events that they can never agree on.
pub(super) fn validate_entries(vector: &VersionVector, table: &Table) -> Result<(), ApplyError> {
    let mut replicas = vector.iter().map(|(replica, _)| replica);
    match replicas.find(|&replica| !table.is_open(replica)) {
        Some(replica) => Err(ApplyError::NotOpen { replica }),
        None => Ok(()),
    }
}

/// Checks that the sender has seen every dot that a tombstone removes. A replica can remove only events that it has
/// seen, so a version vector that contains a removal must also contain the removed events.
fn validate_removed_are_seen(
    tombstones: &[Tombstone],
    mut seen: impl FnMut(Dot) -> bool,
) -> Result<(), ApplyError> {
    let mut removed = tombstones
        .iter()
        .flat_map(|tombstone| tombstone.removes.iter());
    match removed.find(|&&dot| !seen(dot)) {
        Some(&dot) => Err(ApplyError::OutsideContext { dot }),
        None => Ok(()),
    }
}

/// Checks that the dots are strictly ascending, have non-zero counters, and satisfy `inside`.
fn validate_dots(
    dots: impl Iterator<Item = Dot>,
    mut inside: impl FnMut(Dot) -> bool,
) -> Result<(), ApplyError> {
    let mut previous: Option<Dot> = None;
    for dot in dots {
        if previous.is_some_and(|previous| previous >= dot) {
            return Err(ApplyError::OutOfOrder { dot });
        }
        if dot.counter == 0 {
            return Err(ApplyError::ZeroCounter {
                replica: dot.replica,
            });
        }
        if !inside(dot) {
            return Err(ApplyError::OutsideContext { dot });
        }
        previous = Some(dot);
    }
    Ok(())
}
