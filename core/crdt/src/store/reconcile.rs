//! Recovery after two processes have used the same replica ID.
//!
//! The two processes created different events with the same dots, so a merge cannot tell those events apart. Removing
//! the ambiguous dots and writing everything again is not safe: if a third process also used the ID, the tombstones
//! would remove its events too.
//!
//! Instead, one side adopts the other's state unchanged and switches to an unused ID. Under the new ID, it writes again
//! each value that was live locally and is missing from the adopted state. No value that was live on either side is
//! lost, but a value that only one side had removed comes back.

use alloc::vec::Vec;

use super::{Live, Store, StoreError};
use crate::greeting::ReconcileError;
use crate::{
    ApplyError, Delta, Dot, FullState, Path, PathRef, Removes, ReplicaId, Tombstone, VersionVector,
    Write,
};

/// The callbacks and data that a CRDT with counters supplies for reconciling.
///
/// Writing a set element again is harmless, but a counter's value is the sum of its events, called *amounts*. If an
/// amount were written again under a new dot and the original also arrived through sync, the amount would count twice.
#[derive(Debug)]
#[doc(hidden)]
pub struct CounterRules {
    /// Returns whether the events at a path are counter amounts.
    pub is_amount: fn(PathRef<'_>) -> bool,
    /// Returns whether to skip an event, because the caller writes it again itself.
    pub is_skipped: fn(Live<'_>) -> bool,
    /// Returns whether the tombstone could have been created to remove the live event. A matching dot
    /// does not prove that: after an ID was reused, two different events can have the same dot.
    pub can_remove: fn(&Tombstone, Live<'_>) -> bool,
    /// Returns the path at which to write an amount again *under* the new replica ID. The arguments are the amount's
    /// old path and that ID.
    pub under: fn(PathRef<'_>, ReplicaId) -> Path,
    /// The events of other authors that this store has and the other side lacks. See [`Store::delta_of_other_authors`].
    pub others_delta: Option<Delta>,
}

impl Store {
    /// Adopts the state `theirs` and switches to the ID `replica`. Then writes again, with their original times, the
    /// local values that `theirs` lacks.
    pub(crate) fn reconcile(
        &mut self,
        replica: ReplicaId,
        theirs: &FullState,
        counter_rules: Option<&CounterRules>,
    ) -> Result<(), ReconcileError> {
        self.refuse_text(&theirs.live)?;
        *self = self.reconciled(replica, theirs, counter_rules)?;
        Ok(())
    }

    /// Returns the result of [`reconcile`](Self::reconcile) as a new store without text.
    #[doc(hidden)]
    pub fn reconciled(
        &self,
        replica: ReplicaId,
        theirs: &FullState,
        counter_rules: Option<&CounterRules>,
    ) -> Result<Self, ReconcileError> {
        self.check_unused(replica, theirs)?;
        let mut result = Self::new(replica);
        result.bugs = self.bugs;
        result.auto_prune = self.auto_prune;
        result.concealment = self.concealment;
        result.apply_full_events(theirs)?;
        // A tombstone in `others_delta` can remove a value that is live in `theirs`. If an ID was reused, the tombstone
        // may have meant another event with the same dot, so the removal cannot be trusted. The final loop therefore
        // also visits `their_live` and writes such values again, except for other authors' amounts. Without a delta,
        // nothing is removed and `their_live` stays empty.
        let mut their_live = &theirs.live[..0];
        if let Some(CounterRules {
            others_delta: Some(delta),
            can_remove,
            ..
        }) = counter_rules
        {
            // The reused ID is not always this store's own: two processes may have shared the ID of a third replica. A
            // dot in one of the delta's tombstones may then identify an unrelated event in `result`. Drop such dots
            // from the tombstones, so that those events stay live.
            let mut delta = delta.clone();
            delta.tombstones.retain_mut(|tombstone| {
                let may_remove = |dot: &Dot| {
                    result
                        .get(*dot)
                        .is_none_or(|live| can_remove(tombstone, live))
                };
                let removes = tombstone
                    .removes
                    .iter()
                    .copied()
                    .filter(may_remove)
                    .collect();
                restrict_tombstone(tombstone, removes)
            });
            result.apply_events(&delta)?;
            their_live = &theirs.live;
        }
        for live in self.iter().chain(
            their_live
                .iter()
                .filter(|event| !event.is_text())
                .map(Live::from),
        ) {
            let amount_rules = counter_rules.filter(|rules| (rules.is_amount)(live.path));
            let (path, is_present) = match amount_rules {
                None => (live.path.to_path(), result.has_equal_value(live)),
                // Treat another author's amount as present. It keeps its dot, and arrives in `others_delta` or through
                // sync, so writing it again would count it twice.
                Some(rules) => (
                    (rules.under)(live.path, replica),
                    live.dot.replica != self.replica || result.get(live.dot) == Some(live),
                ),
            };
            if !is_present && !counter_rules.is_some_and(|rules| (rules.is_skipped)(live)) {
                result.record(live.at, &path, Write::Append(live.payload.into()))?;
            }
        }
        Ok(result)
    }

    /// Fails if either side has used the ID `replica`.
    ///
    /// Also fails if this store has a membership table, because a cluster must admit a new ID before the ID can sync.
    /// Cluster members use [`reincarnate`](Self::reincarnate) instead.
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

    /// Returns the delta since `theirs`, without collaborative text and without this replica's own events. Returns
    /// `None` if the delta would need tombstones that were pruned.
    #[doc(hidden)]
    pub fn delta_of_other_authors(&self, theirs: &VersionVector) -> Option<Delta> {
        let mut delta = self.delta_since(theirs)?;
        let (own, own_count_in_theirs) = (self.replica, theirs.get(self.replica));
        let upto = delta.upto.iter();
        let upto = upto.map(|(replica, upto)| {
            let is_own = replica == own;
            (replica, if is_own { own_count_in_theirs } else { upto })
        });
        delta.upto = upto.collect();
        delta
            .live
            .retain(|event| event.dot.replica != own && !event.is_text());
        delta.tombstones.retain_mut(|tombstone| {
            let is_kept = |dot: &&Dot| dot.replica != own || dot.counter <= own_count_in_theirs;
            let removes: Vec<Dot> = tombstone.removes.iter().filter(is_kept).copied().collect();
            tombstone.dot.replica != own && restrict_tombstone(tombstone, removes)
        });
        Some(delta)
    }

    /// Returns whether an event with the same path and payload is live, under any dot.
    fn has_equal_value(&self, live: Live<'_>) -> bool {
        let candidates = self.live.under(live.path);
        candidates
            .take_while(|other| other.path == live.path)
            .any(|other| other.payload == live.payload)
    }
}

/// Restricts a tombstone to `removes`, a subset of the dots that it removes. Returns whether the tombstone is still
/// valid. A tombstone becomes invalid if it loses all of its dots, or if it deletes text and loses any dot.
fn restrict_tombstone(tombstone: &mut Tombstone, removes: Vec<Dot>) -> bool {
    let is_unchanged = removes.len() == tombstone.removes.len();
    tombstone.removes = Removes::from(removes);
    is_unchanged || !tombstone.removes.is_empty() && !tombstone.deletes_text()
}
