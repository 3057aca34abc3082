//! Telling what a replica counted from what another program counted under its id.
//!
//! A row is one sum, so two rows of one name cannot be joined: either of them contains what both started
//! from. The replica therefore remembers its row as it was when the two parted: as it was read from a
//! disk, or as another replica was last seen to have it. What came since it can make anew under a new
//! id, and take the other row for the rest.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::iter;

use super::row::row_path;
use crate::Micros;
use crate::{
    Dot, FullState, LiveEvent, Path, Payload, ReconcileError, ReplicaId, Store, VersionVector,
    Write,
};

/// The own row of a counter, as others may have it. 40 bytes in memory, and nothing in a saved state.
#[derive(Clone, Debug, Default)]
pub(super) struct KnownRow {
    /// Its event; zero if there was no row.
    counter: u64,
    at: Micros,
    /// Sums of 64 bits.
    payload: Payload,
}

/// What a counter is whose rows are sums: it has the fields `store` and `known`.
macro_rules! replicated_counter {
    ($counter:ident) => {
        $crate::types::alone::stands_alone!($counter);

        impl $counter {
            fn of(store: $crate::Store) -> Self {
                let known = KnownRow::of(&store);
                Self { store, known }
            }
        }

        impl $crate::Replicated for $counter {
            $crate::types::alone::own_store!();

            /// What was counted here since the counter was read, or since another replica had the same, is
            /// made anew under the new id. Where that cannot be told from the rest any more,
            /// [an error](crate::ReconcileError::Rows) names both values.
            fn reconcile(
                &mut self,
                now: $crate::Micros,
                replica: $crate::ReplicaId,
                theirs: &$crate::FullState,
            ) -> Result<(), $crate::ReconcileError> {
                Self::check_full(theirs).map_err($crate::ApplyError::from)?;
                self.known
                    .reconcile(&mut self.store, now, replica, theirs)?;
                self.confirmed();
                Ok(())
            }

            fn confirmed(&mut self) {
                self.known = KnownRow::of(&self.store);
            }
        }
    };
}

pub(super) use replicated_counter;

impl KnownRow {
    /// The own row as it is.
    pub(super) fn of(store: &Store) -> Self {
        let path = row_path(&Path::root(), store.replica());
        let row = store.live_at(&path).next();
        row.map_or_else(Self::default, |live| Self::from(&live.into()))
    }

    /// Joins the whole state of another replica. If it has another row under the own id, the store goes on
    /// as `replica`, which takes over what was counted here since this row.
    pub(super) fn reconcile(
        &self,
        store: &mut Store,
        now: Micros,
        replica: ReplicaId,
        theirs: &FullState,
    ) -> Result<(), ReconcileError> {
        let Some(common) = self.common_with(store, theirs)? else {
            store.apply_full(theirs)?;
            return Ok(());
        };
        store.check_unused(replica, theirs)?;
        let mut joined = Store::new(replica);
        joined.apply_full(&common.restored_in(store))?;
        joined.apply_full(theirs)?;
        let made = common.sums_since(&Self::of(store));
        if made.iter().any(|&byte| byte > 0) {
            let path = row_path(&Path::root(), replica);
            joined.record(now, &path, Write::Put(made))?;
        }
        *store = joined;
        Ok(())
    }

    /// The last own row that both sides have, if another program made rows under the own id.
    fn common_with(
        &self,
        store: &Store,
        theirs: &FullState,
    ) -> Result<Option<Self>, ReconcileError> {
        let (own, mut common) = (store.replica(), self.clone());
        let mut is_taken = store.is_superseded();
        for row in &theirs.live {
            let Dot { replica, counter } = row.dot;
            let is_own = replica == own;
            if counter > store.context().get(replica) {
                is_taken |= is_own;
                continue;
            }
            let here = store.get(row.dot);
            match store.made_at(row.dot) {
                Some(at) if at == row.at && here.is_none_or(|here| here == row.into()) => {
                    if is_own {
                        common = row.into();
                    }
                }
                Some(_) if is_own && counter > self.counter => is_taken = true,
                // An older row than the one here. Nothing is left to compare it with.
                None if !is_own || counter <= self.counter => {}
                _ => return Err(two_rows(store, row)),
            }
        }
        Ok(is_taken.then_some(common))
    }

    /// What a store holds without the own events after this row.
    fn restored_in(&self, store: &Store) -> FullState {
        let own = store.replica();
        let mut context = VersionVector::new();
        for (replica, seen) in store.context().iter() {
            context.raise(replica, if replica == own { self.counter } else { seen });
        }
        let mut live: Vec<LiveEvent> = Vec::new();
        for row in store.iter_by_dot() {
            let mut row = LiveEvent::from(row);
            if row.dot.replica == own {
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
            sender: own,
            epoch: store.epoch(),
            floor: context.clone(),
            context,
            live,
            records: Vec::new(),
        }
    }

    /// By how much the sums of a later row are higher.
    fn sums_since(&self, later: &Self) -> Payload {
        let before = sums(&self.payload).chain(iter::repeat(0));
        let grown = sums(&later.payload).zip(before);
        let grown = grown.flat_map(|(later, before)| later.saturating_sub(before).to_le_bytes());
        Box::from(grown.collect::<Vec<u8>>())
    }
}

impl From<&LiveEvent> for KnownRow {
    fn from(row: &LiveEvent) -> Self {
        Self {
            counter: row.dot.counter,
            at: row.at,
            payload: row.payload.clone(),
        }
    }
}

/// The sums in a row: increments, and decrements if the counter has them.
fn sums(payload: &[u8]) -> impl Iterator<Item = u64> + '_ {
    let sums = payload.as_chunks::<8>().0.iter();
    sums.map(|&sum| u64::from_le_bytes(sum))
}

/// What a row adds to the counter.
fn value(payload: &[u8]) -> i128 {
    let mut sums = sums(payload).map(i128::from);
    let increments = sums.next().unwrap_or(0);
    increments - sums.next().unwrap_or(0)
}

fn two_rows(store: &Store, there: &LiveEvent) -> ReconcileError {
    let here = store.live_at(&there.path).next();
    ReconcileError::Rows {
        replica: there.dot.replica,
        here: here.map_or(0, |here| value(here.payload)),
        there: value(&there.payload),
    }
}
