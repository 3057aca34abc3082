//! Going on after two programs used one replica id.
//!
//! Their events have the same names, so no join can tell them apart. Killing the doubtful names and
//! making everything anew would take away what a third program wrote under them. So one side gives way:
//! it takes the state of the other as it is, goes on under an id of its own, and makes anew what it
//! showed and the other does not. Nothing that either side showed is lost, and whatever was removed on
//! one side only is there again.

use alloc::vec::Vec;

use super::{Live, Store, StoreError};
use crate::greeting::ReconcileError;
use crate::{
    ApplyError, Delta, Dot, FullState, Kills, Path, PathRef, Record, ReplicaId, VersionVector,
    Write,
};

/// What adds up, and so must not be made anew where it comes again by itself.
pub(crate) struct Amounts {
    /// Whether it is at this path.
    pub(crate) are_at: fn(PathRef<'_>) -> bool,
    /// Whether the caller writes this event again itself.
    pub(crate) is_left_out: fn(Live<'_>) -> bool,
    /// Whether the author of a tombstone can have meant this event.
    pub(crate) can_mean: fn(&Record, Live<'_>) -> bool,
    /// Where one lies that is made anew under another id.
    pub(crate) under: fn(PathRef<'_>, ReplicaId) -> Path,
    /// What is known of replicas other than the own one, beyond what the other side has seen.
    pub(crate) of_others: Option<Delta>,
}

impl Store {
    /// Takes the state of another replica, and makes anew, as `replica`, what was shown beyond it, with the
    /// times that it had.
    pub(crate) fn reconcile(
        &mut self,
        replica: ReplicaId,
        theirs: &FullState,
        amounts: Option<&Amounts>,
    ) -> Result<(), ReconcileError> {
        self.refuse_text(&theirs.live)?;
        *self = self.reconciled(replica, theirs, amounts)?;
        Ok(())
    }

    /// The result of [`reconcile`](Self::reconcile), as a new store without text.
    pub(crate) fn reconciled(
        &self,
        replica: ReplicaId,
        theirs: &FullState,
        amounts: Option<&Amounts>,
    ) -> Result<Self, ReconcileError> {
        self.check_unused(replica, theirs)?;
        let mut joined = Self::new(replica);
        joined.rules = self.rules;
        joined.apply_full_events(theirs)?;
        // What others have removed, and only this side knows of, was shown there all the same.
        let mut their_live = &theirs.live[..0];
        if let Some(Amounts {
            of_others: Some(delta),
            can_mean,
            ..
        }) = amounts
        {
            // If a third replica's ID was the reused one, a tombstone may name another event than it removed.
            let mut delta = delta.clone();
            delta.records.retain_mut(|record| {
                let is_meant =
                    |dot: &Dot| joined.get(*dot).is_none_or(|live| can_mean(record, live));
                let kills = record.kills.iter().copied().filter(is_meant).collect();
                restrict_tombstone(record, kills)
            });
            joined.apply_events(&delta)?;
            their_live = &theirs.live;
        }
        for live in self.iter().chain(
            their_live
                .iter()
                .filter(|event| !event.is_text())
                .map(Live::from),
        ) {
            let counter_rules = amounts.filter(|amounts| (amounts.are_at)(live.path));
            let (path, is_present) = match counter_rules {
                None => (live.path.to_path(), joined.has_equal_value(live)),
                Some(amounts) => (
                    (amounts.under)(live.path, replica),
                    live.dot.replica != self.replica || joined.get(live.dot) == Some(live),
                ),
            };
            if !is_present && !amounts.is_some_and(|amounts| (amounts.is_left_out)(live)) {
                joined.record(live.at, &path, Write::Append(live.payload.into()))?;
            }
        }
        Ok(joined)
    }

    /// Refuses an id that either side has used, and members of a table: a new id has to be admitted
    /// there, and [`reincarnate`](Self::reincarnate) begins that.
    pub(crate) fn check_unused(
        &self,
        replica: ReplicaId,
        theirs: &FullState,
    ) -> Result<(), ReconcileError> {
        if self.table.is_managed() {
            return Err(ReconcileError::Refused(ApplyError::WrongEpoch {
                theirs: theirs.epoch,
                ours: self.epoch(),
            }));
        }
        if self.context.get(replica) > 0 || theirs.context.get(replica) > 0 {
            return Err(StoreError::IdInUse { replica }.into());
        }
        Ok(())
    }

    /// What is known here of other replicas, beyond what `theirs` contains. `None` if the journal no
    /// longer says.
    pub(crate) fn news_of_others(&self, theirs: &VersionVector) -> Option<Delta> {
        let mut delta = self.delta_since(theirs)?;
        let (own, known) = (self.replica, theirs.get(self.replica));
        let upto = delta.upto.iter();
        let upto = upto.map(|(replica, upto)| {
            let is_own = replica == own;
            (replica, if is_own { known } else { upto })
        });
        delta.upto = upto.collect();
        delta
            .live
            .retain(|event| event.dot.replica != own && !event.is_text());
        delta.records.retain_mut(|record| {
            let is_known = |dot: &&Dot| dot.replica != own || dot.counter <= known;
            let kills: Vec<Dot> = record.kills.iter().filter(is_known).copied().collect();
            record.dot.replica != own && restrict_tombstone(record, kills)
        });
        Some(delta)
    }

    /// Whether the same is live here, under whatever name.
    fn has_equal_value(&self, live: Live<'_>) -> bool {
        let candidates = self.live.under(live.path);
        candidates
            .take_while(|other| other.path == live.path)
            .any(|other| other.payload == live.payload)
    }
}

/// Makes a record remove only some of its events. Returns whether it is still valid: a deletion of text cannot be
/// narrowed in this way.
fn restrict_tombstone(record: &mut Record, kills: Vec<Dot>) -> bool {
    let is_unchanged = kills.len() == record.kills.len();
    record.kills = Kills::from(kills);
    is_unchanged || !record.kills.is_empty() && !record.deletes_text()
}
