//! The grow-only counter. Each replica counts in its own entry, called a [row](super::row).

use alloc::boxed::Box;

use super::baseline::{RowSnapshot, impl_row_counter};
use super::layout::Layout;
use super::row::{self, is_row, own_row, row_path, rows};
use crate::Micros;
use crate::{Event, Path, PathRef, ReplicaId, Store, StoreError, Write};

/// A grow-only counter.
///
/// Each replica that has counted keeps one entry (its *row*), about 30 bytes when saved. Only that replica writes to
/// the row. `load` continues under a new [`ReplicaId`], so an old save loses no counts that were already
/// sent.
///
/// This counter cannot be reset. If you need that, use a counter in a `Doc` or an
/// [`OrMap`](super::OrMap).
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_crdt as crdt; }
/// use quorate::crdt::{GCounter, ReplicaId, Replicated};
/// use quorate::{Micros, NodeId};
///
/// let mut left = GCounter::new(ReplicaId::first(NodeId(1)));
/// let mut right = GCounter::new(ReplicaId::first(NodeId(2)));
/// left.increment(Micros(1), 3)?;
/// right.increment(Micros(1), 4)?;
/// left.merge(&right)?;
/// assert_eq!(left.value(), 7);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct GCounter {
    store: Store,
    /// This replica's row when the counter was loaded, or when a peer last had the same state. If the replica ID turns
    /// out to be reused, `reconcile` needs it to tell how much was counted locally. It is not replicated.
    baseline: RowSnapshot,
}

/// The reason why an increment or a decrement failed. The counter is unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CounterError {
    /// This replica's total of increments or of decrements would overflow 64 bits.
    #[error("{row} + {by} overflows 64 bits")]
    Overflow {
        /// This replica's total before the operation.
        row: u64,
        /// The amount that could not be added.
        by: u64,
    },
    /// The underlying store rejected the edit, because the replica ID is in use elsewhere or has run out of event
    /// counters.
    #[error(transparent)]
    Store(StoreError),
}

impl GCounter {
    /// Creates a counter at zero that writes under the ID `replica`.
    pub fn new(replica: ReplicaId) -> Self {
        Self::with_default_limit(Store::new(replica))
    }

    /// Adds `by` to the counter. Returns `None` if `by` is zero.
    ///
    /// # Errors
    ///
    /// Fails if this replica's total would overflow a `u64`, or if the replica ID is in use elsewhere or has run out of
    /// event counters.
    pub fn increment(&mut self, now: Micros, by: u64) -> Result<Option<Event>, CounterError> {
        increment(&mut self.store, now, &Path::root(), by)
    }

    /// Returns the total of all replicas. The 128-bit sum cannot overflow.
    pub fn value(&self) -> u128 {
        value(&self.store, &Path::root())
    }
}

impl_row_counter!(GCounter);

impl Layout for GCounter {
    const EVENT: &'static str = "a counter entry";

    fn fits(path: PathRef<'_>, payload: &[u8]) -> bool {
        is_row(path) && parse(payload).is_some()
    }

    /// Returns whether an event at `path` may supersede other events. A new row supersedes the previous one.
    fn may_remove(path: PathRef<'_>) -> bool {
        is_row(path)
    }

    fn owner(path: PathRef<'_>) -> Option<ReplicaId> {
        row::owner(path)
    }
}

/// Returns the value of the counter at `path`: the sum of its rows.
pub(crate) fn value(store: &Store, path: &Path) -> u128 {
    rows(store, path).filter_map(parse).map(u128::from).sum()
}

/// Adds `by` to this replica's row in the counter at `path`.
pub(crate) fn increment(
    store: &mut Store,
    now: Micros,
    path: &Path,
    by: u64,
) -> Result<Option<Event>, CounterError> {
    if by == 0 {
        return Ok(None);
    }
    let row = own_row(store, path, parse).unwrap_or(0);
    let grown = row
        .checked_add(by)
        .ok_or(CounterError::Overflow { row, by })?;
    let path = row_path(path, store.author());
    let write = Write::Put(Box::from(grown.to_le_bytes()));
    store.record(now, &path, write).map_err(CounterError::Store)
}

fn parse(row: &[u8]) -> Option<u64> {
    row.try_into().ok().map(u64::from_le_bytes)
}
