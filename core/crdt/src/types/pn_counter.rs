//! The counter with increments and decrements. Each replica counts in its own entry, called a row.
//!
//! One signed total per row would be enough, because only its owner writes it. A row has separate totals of increments
//! and decrements because they keep more information: they distinguish adding ten and subtracting ten from never having
//! counted.

use alloc::boxed::Box;

use super::baseline::{RowSnapshot, impl_row_counter};
use super::g_counter::CounterError;
use super::layout::Layout;
use super::row::{self, is_row, own_row, row_path, rows};
use crate::Micros;
use crate::{Event, Path, PathRef, ReplicaId, Store, Write};

/// A counter that supports increments and decrements.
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
/// use quorate::crdt::{PnCounter, ReplicaId, Replicated};
/// use quorate::{Micros, NodeId};
///
/// let mut north = PnCounter::new(ReplicaId::first(NodeId(1)));
/// let mut south = PnCounter::new(ReplicaId::first(NodeId(2)));
/// north.increment(Micros(1), 3)?;
/// south.decrement(Micros(1), 5)?;
/// north.merge(&south)?;
/// assert_eq!(north.value(), -2);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct PnCounter {
    store: Store,
    /// This replica's row when the counter was loaded, or when a peer last had the same state. If the replica ID turns
    /// out to be reused, `reconcile` needs it to tell how much was counted locally. It is not replicated.
    baseline: RowSnapshot,
}

/// One replica's totals.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Row {
    increments: u64,
    decrements: u64,
}

impl PnCounter {
    /// Creates a counter at zero that writes under the ID `replica`.
    pub fn new(replica: ReplicaId) -> Self {
        Self::with_default_limit(Store::new(replica))
    }

    /// Adds `by` to the counter. Returns `None` if `by` is zero.
    ///
    /// # Errors
    ///
    /// Fails if this replica's total of increments would overflow a `u64`, or if the replica ID is in use elsewhere or
    /// has run out of event counters.
    pub fn increment(&mut self, now: Micros, by: u64) -> Result<Option<Event>, CounterError> {
        increment(&mut self.store, now, &Path::root(), by)
    }

    /// Subtracts `by` from the counter. Returns `None` if `by` is zero.
    ///
    /// # Errors
    ///
    /// Fails if this replica's total of decrements would overflow a `u64`, or if the replica ID is in use elsewhere or
    /// has run out of event counters.
    pub fn decrement(&mut self, now: Micros, by: u64) -> Result<Option<Event>, CounterError> {
        decrement(&mut self.store, now, &Path::root(), by)
    }

    /// Returns all increments minus all decrements. The 128-bit sum cannot overflow.
    pub fn value(&self) -> i128 {
        value(&self.store, &Path::root())
    }
}

impl_row_counter!(PnCounter);

impl Layout for PnCounter {
    const EVENT: &'static str = "a PN-counter entry";

    fn fits(path: PathRef<'_>, payload: &[u8]) -> bool {
        is_row(path) && Row::parse(payload).is_some()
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
#[doc(hidden)]
pub fn value(store: &Store, path: &Path) -> i128 {
    rows(store, path)
        .filter_map(Row::parse)
        .map(|row| i128::from(row.increments) - i128::from(row.decrements))
        .sum()
}

/// Adds `by` to this replica's total of increments in the counter at `path`.
#[doc(hidden)]
pub fn increment(
    store: &mut Store,
    now: Micros,
    path: &Path,
    by: u64,
) -> Result<Option<Event>, CounterError> {
    let row = Row::own(store, path);
    let grown = Row {
        increments: add_to_total(row.increments, by)?,
        ..row
    };
    write_row_if_changed(store, now, path, row, grown)
}

/// Adds `by` to this replica's total of decrements in the counter at `path`.
#[doc(hidden)]
pub fn decrement(
    store: &mut Store,
    now: Micros,
    path: &Path,
    by: u64,
) -> Result<Option<Event>, CounterError> {
    let row = Row::own(store, path);
    let grown = Row {
        decrements: add_to_total(row.decrements, by)?,
        ..row
    };
    write_row_if_changed(store, now, path, row, grown)
}

fn add_to_total(row: u64, by: u64) -> Result<u64, CounterError> {
    row.checked_add(by)
        .ok_or(CounterError::Overflow { row, by })
}

fn write_row_if_changed(
    store: &mut Store,
    now: Micros,
    path: &Path,
    row: Row,
    grown: Row,
) -> Result<Option<Event>, CounterError> {
    if row == grown {
        return Ok(None);
    }
    let path = row_path(path, store.author());
    store
        .record(now, &path, Write::Put(Box::from(grown.to_bytes())))
        .map_err(CounterError::Store)
}

impl Row {
    fn own(store: &Store, counter: &Path) -> Self {
        own_row(store, counter, Self::parse).unwrap_or_default()
    }

    fn to_bytes(self) -> [u8; 16] {
        let mut bytes = [0; 16];
        bytes[..8].copy_from_slice(&self.increments.to_le_bytes());
        bytes[8..].copy_from_slice(&self.decrements.to_le_bytes());
        bytes
    }

    fn parse(bytes: &[u8]) -> Option<Self> {
        let (increments, decrements) = bytes.split_first_chunk()?;
        Some(Self {
            increments: u64::from_le_bytes(*increments),
            decrements: u64::from_le_bytes(decrements.try_into().ok()?),
        })
    }
}
