//! Recovery of a counter after two programs have counted under the same replica ID.
//!
//! A [row](super::row) is one replica's running total. The two programs' rows cannot simply be added, because both
//! include the total from before the programs diverged. A replica therefore remembers a *baseline*: the last version of
//! its row that another program may also have. The baseline is taken when the counter is loaded, and whenever a sync
//! shows that a peer has the same state.
//!
//! To recover, the replica accepts the other program's row. It then writes the amount that it counted since the
//! programs diverged to a new row, under a new ID.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::iter;

use super::row::row_path;
use crate::Micros;
use crate::{
    Dot, FullState, LiveEvent, Path, Payload, ReconcileError, ReplicaId, Store, VersionVector,
    Write,
};

/// One version of this replica's row, such as the baseline. It takes 40 bytes of memory and is not saved.
#[derive(Clone, Debug, Default)]
pub(super) struct RowSnapshot {
    /// The sequence number in the dot of the event that wrote this version, or zero if there was no row.
    counter: u64,
    /// The time of that event.
    at: Micros,
    /// The row's totals, 64 bits each.
    payload: Payload,
}

/// Implements the constructors and `Replicated` for a row-based counter, which must have the fields `store` and
/// `baseline`.
macro_rules! impl_row_counter {
    ($counter:ident) => {
        $crate::types::standalone::impl_standalone!($counter, SingleValue);

        impl $counter {
            fn from_store(store: $crate::Store) -> Self {
                let baseline = RowSnapshot::current(&store);
                Self { store, baseline }
            }
        }

        impl $crate::Replicated for $counter {
            $crate::store_accessors!();
            $crate::types::standalone::smaller_answers!();

            /// Recovers from a reused replica ID and continues under the new ID `replica`.
            ///
            /// The *baseline* is the point at which this counter was loaded, or at which a sync last showed a peer with
            /// the same state. The amount that this replica counted after the baseline is written again under the new
            /// ID. If that amount can no longer be determined, [the error](crate::ReconcileError::Rows) reports the
            /// totals of both sides.
            fn reconcile(
                &mut self,
                now: $crate::Micros,
                replica: $crate::ReplicaId,
                theirs: &$crate::FullState,
            ) -> Result<(), $crate::ReconcileError> {
                Self::check_full(theirs).map_err($crate::ApplyError::from)?;
                self.baseline
                    .reconcile(&mut self.store, now, replica, theirs)?;
                self.confirmed();
                Ok(())
            }

            /// Takes a new baseline, because a sync has shown that a peer has the same state.
            fn confirmed(&mut self) {
                self.baseline = RowSnapshot::current(&self.store);
            }
        }
    };
}

pub(super) use impl_row_counter;

impl RowSnapshot {
    /// Returns this replica's current row.
    pub(super) fn current(store: &Store) -> Self {
        let path = row_path(&Path::root(), store.replica());
        let row = store.live_at(&path).next();
        row.map_or_else(Self::default, |live| Self::from(&live.into()))
    }

    /// Merges the full state `theirs` into `store`. `self` is the baseline.
    ///
    /// If another program wrote rows under this replica's ID, the store switches to `new_id`. The row of `new_id`
    /// receives the amount counted locally since the last row that both programs share.
    pub(super) fn reconcile(
        &self,
        store: &mut Store,
        now: Micros,
        new_id: ReplicaId,
        theirs: &FullState,
    ) -> Result<(), ReconcileError> {
        let Some(common) = self.last_common_row(store, theirs)? else {
            store.apply_full(theirs)?;
            return Ok(());
        };
        store.check_unused(new_id, theirs)?;
        let mut merged = Store::new(new_id);
        merged.set_auto_prune(store.auto_prune());
        merged.apply_full(&common.rolled_back_state(store))?;
        merged.apply_full(theirs)?;
        let counted_locally = common.totals_since(&Self::current(store));
        if counted_locally.iter().any(|&byte| byte > 0) {
            let path = row_path(&Path::root(), new_id);
            merged.record(now, &path, Write::Put(counted_locally))?;
        }
        *store = merged;
        Ok(())
    }

    /// Returns the last version of this replica's row that both `store` and `theirs` share. `self` is the baseline.
    ///
    /// Returns `None` if no other program has written under this replica's ID. Fails if the two sides have conflicting
    /// rows, and their last shared version is unknown.
    fn last_common_row(
        &self,
        store: &Store,
        theirs: &FullState,
    ) -> Result<Option<Self>, ReconcileError> {
        let (own_id, mut common) = (store.replica(), self.clone());
        // `is_superseded` means that an earlier message has already revealed the reuse.
        let mut is_id_reused = store.is_superseded();
        for row in &theirs.live {
            let Dot { replica, counter } = row.dot;
            let is_own = replica == own_id;
            // This store has not seen the row. If the row has this replica's ID, another program must have written it.
            if counter > store.context().get(replica) {
                is_id_reused |= is_own;
                continue;
            }
            let local = store.get(row.dot);
            match store.made_at(row.dot) {
                // Both sides have the same event under this dot.
                Some(at) if at == row.at && local.is_none_or(|local| local == row.into()) => {
                    if is_own {
                        common = row.into();
                    }
                }
                // The two programs wrote different events under this dot after the baseline.
                Some(_) if is_own && counter > self.counter => is_id_reused = true,
                // This store has seen this version of the row but no longer has it, so the two sides cannot be
                // compared. Assume that they agree if the row is another replica's, or is no newer than the baseline.
                None if !is_own || counter <= self.counter => {}
                // The rows differ or cannot be compared, and the baseline does not tell where they diverged.
                _ => return Err(conflicting_rows(store, row)),
            }
        }
        Ok(is_id_reused.then_some(common))
    }

    /// Returns the state of `store`, with this replica's row and version vector entry rolled back to `self`.
    fn rolled_back_state(&self, store: &Store) -> FullState {
        let own_id = store.replica();
        let mut context = VersionVector::new();
        for (replica, seen) in store.context().iter() {
            context.raise(
                replica,
                if replica == own_id {
                    self.counter
                } else {
                    seen
                },
            );
        }
        let mut live: Vec<LiveEvent> = Vec::new();
        for row in store.iter_by_dot() {
            let mut row = LiveEvent::from(row);
            if row.dot.replica == own_id {
                if self.counter == 0 {
                    continue;
                }
                row.dot.counter = self.counter;
                row.at = self.at;
                row.payload.clone_from(&self.payload);
            }
            live.push(row);
        }
        FullState {
            sender: own_id,
            epoch: store.epoch(),
            // The state has no tombstones, so its pruning horizon covers every event.
            horizon: context.clone(),
            context,
            live,
            tombstones: Vec::new(),
        }
    }

    /// Returns the amounts by which the totals of `later` exceed the totals of `self`, encoded as the payload of a row.
    fn totals_since(&self, later: &Self) -> Payload {
        let before = totals(&self.payload).chain(iter::repeat(0));
        let grown = totals(&later.payload).zip(before);
        let grown = grown.flat_map(|(later, before)| later.saturating_sub(before).to_le_bytes());
        Box::from(grown.collect::<Vec<u8>>())
    }
}

impl From<&LiveEvent> for RowSnapshot {
    fn from(row: &LiveEvent) -> Self {
        Self {
            counter: row.dot.counter,
            at: row.at,
            payload: row.payload.clone(),
        }
    }
}

/// Iterates over a row's totals: the increments, then the decrements if the counter has them.
fn totals(payload: &[u8]) -> impl Iterator<Item = u64> + '_ {
    let totals = payload.as_chunks::<8>().0.iter();
    totals.map(|&total| u64::from_le_bytes(total))
}

/// Returns a row's contribution to the counter's value.
fn value(payload: &[u8]) -> i128 {
    let mut totals = totals(payload).map(i128::from);
    let increments = totals.next().unwrap_or(0);
    increments - totals.next().unwrap_or(0)
}

fn conflicting_rows(store: &Store, their_row: &LiveEvent) -> ReconcileError {
    let local = store.live_at(&their_row.path).next();
    ReconcileError::Rows {
        replica: their_row.dot.replica,
        here: local.map_or(0, |local| value(local.payload)),
        there: value(&their_row.payload),
    }
}
