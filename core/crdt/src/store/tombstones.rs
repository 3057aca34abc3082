//! All tombstones of a store, sorted by dot.
//!
//! Each author has its own list, called a *row*. Tombstones arrive in counter order and leave in the same order,
//! because pruning always removes a prefix of the row.

use core::mem;

use alloc::vec::Vec;

use super::blocks::Blocks;
use crate::collections::by_replica::add_rows;
use crate::collections::stepwise::stepwise;
use crate::version_vector::position;
use crate::{Dot, ReplicaId, Tombstone, VersionVector};

/// The tombstones that have not been pruned.
#[derive(Clone, Debug, Default)]
pub(super) struct Tombstones {
    /// Each author's tombstones, sorted by author. No row is empty.
    rows: Vec<(ReplicaId, Blocks)>,
    totals: Totals,
}

/// Running totals of the tombstones.
#[derive(Clone, Copy, Debug, Default)]
struct Totals {
    len: usize,
    /// The number of tombstones whose authors have random IDs.
    random_len: usize,
    bytes: usize,
}

impl Totals {
    fn add(&mut self, tombstone: &Tombstone) {
        self.len += 1;
        self.random_len += usize::from(tombstone.dot.replica.is_random());
        self.bytes += bytes(tombstone);
    }

    fn subtract(&mut self, tombstone: &Tombstone) {
        self.len -= 1;
        self.random_len -= usize::from(tombstone.dot.replica.is_random());
        self.bytes -= bytes(tombstone);
    }
}

impl Tombstones {
    pub(super) fn len(&self) -> usize {
        self.totals.len
    }

    /// Returns the number of tombstones whose authors have random IDs.
    pub(super) fn random_len(&self) -> usize {
        self.totals.random_len
    }

    /// Returns the size of the tombstones in bytes. If several tombstones share a path's allocation, each counts the
    /// path in full.
    pub(super) fn bytes(&self) -> usize {
        self.totals.bytes
    }

    /// Returns all tombstones, sorted by dot.
    pub(super) fn iter(&self) -> impl Iterator<Item = &Tombstone> + Clone + '_ {
        stepwise(self.rows.iter().flat_map(|(_, row)| row.iter()))
    }

    /// Returns the tombstones of `replica` whose counters are greater than `since`, sorted by counter.
    pub(super) fn above(
        &self,
        replica: ReplicaId,
        since: u64,
    ) -> impl Iterator<Item = &Tombstone> + Clone + '_ {
        let row = self.row(replica).ok().map(|index| &self.rows[index].1);
        stepwise(row.into_iter().flat_map(move |row| row.above(since)))
    }

    /// Returns each author's first tombstone.
    pub(super) fn firsts(&self) -> impl Iterator<Item = &Tombstone> {
        self.rows.iter().filter_map(|(_, row)| row.first_above(0))
    }

    /// Returns the dot of each author's last tombstone, in order.
    pub(super) fn last_dots(&self) -> impl Iterator<Item = Dot> + '_ {
        let rows = self.rows.iter();
        rows.filter_map(|(_, row)| Some(row.last()?.dot))
    }

    /// Returns the tombstone that the event `dot` left.
    pub(super) fn get(&self, dot: Dot) -> Option<&Tombstone> {
        let row = &self.rows[self.row(dot.replica).ok()?].1;
        let tombstone = row.first_above(dot.counter.checked_sub(1)?);
        tombstone.filter(|tombstone| tombstone.dot == dot)
    }

    /// Returns a recent tombstone that removes `dot`, or `None` if there is no recent one.
    ///
    /// Searches the last 64 events of each author first, and then the last 2,048. `context` is the store's version
    /// vector, which gives each author's last counter.
    pub(super) fn recent_removal(&self, dot: Dot, context: &VersionVector) -> Option<&Tombstone> {
        for &events in &[64, 2_048] {
            for &(replica, _) in &self.rows {
                for tombstone in self.above(replica, context.get(replica).saturating_sub(events)) {
                    if tombstone.removes.binary_search(&dot).is_ok() {
                        return Some(tombstone);
                    }
                }
            }
        }
        None
    }

    /// Appends a tombstone. Its counter must be greater than every counter in its author's row.
    pub(super) fn push(&mut self, tombstone: Tombstone) {
        let index = self.row_or_new(tombstone.dot.replica);
        self.totals.add(&tombstone);
        self.rows[index].1.push(tombstone);
    }

    /// Removes and returns the newest tombstone of `replica`.
    pub(super) fn pop(&mut self, replica: ReplicaId) -> Option<Tombstone> {
        let index = self.row(replica).ok()?;
        let tombstone = self.rows[index].1.pop()?;
        if self.rows[index].1.is_empty() {
            self.rows.remove(index);
        }
        self.totals.subtract(&tombstone);
        Some(tombstone)
    }

    /// Appends copies of tombstones, like [`push`](Self::push). Consecutive tombstones of one author share a row
    /// lookup.
    pub(super) fn extend<'a>(&mut self, tombstones: impl Iterator<Item = &'a Tombstone> + Clone) {
        let replicas = &mut tombstones.clone().map(|tombstone| tombstone.dot.replica);
        add_rows(&mut self.rows, replicas);
        let mut tombstones = tombstones.peekable();
        while let Some(first) = tombstones.peek() {
            let replica = first.dot.replica;
            let index = self.row_or_new(replica);
            let row = &mut self.rows[index].1;
            while let Some(tombstone) = tombstones.next_if(|next| next.dot.replica == replica) {
                self.totals.add(tombstone);
                row.push(tombstone.clone());
            }
        }
    }

    /// Appends the tombstones of `replica` in `other` whose counters are greater than `since`, like
    /// [`push`](Self::push).
    pub(super) fn extend_above(&mut self, other: &Self, replica: ReplicaId, since: u64) {
        let Ok(theirs) = other.row(replica) else {
            return;
        };
        let theirs = &other.rows[theirs].1;
        if theirs.first_above(since).is_some() {
            let index = self.row_or_new(replica);
            self.rows[index].1.extend_above(theirs, since, |tombstone| {
                self.totals.add(tombstone);
            });
        }
    }

    /// Prunes each author's tombstones up to and including the counter `upto(author)`. Skips an author for which `upto`
    /// returns `None`. O(authors + pruned tombstones).
    pub(super) fn prune(&mut self, upto: &dyn Fn(ReplicaId) -> Option<u64>) {
        self.rows.retain_mut(|(replica, row)| {
            if let Some(upto) = upto(*replica) {
                row.prune(upto, |tombstone| {
                    self.totals.subtract(tombstone);
                });
            }
            !row.is_empty()
        });
    }

    fn row(&self, replica: ReplicaId) -> Result<usize, usize> {
        position(&self.rows, replica, |row| row.0)
    }

    fn row_or_new(&mut self, replica: ReplicaId) -> usize {
        self.row(replica).unwrap_or_else(|index| {
            self.rows.insert(index, (replica, Blocks::default()));
            index
        })
    }
}

/// Returns the size of a tombstone in bytes.
pub(super) fn bytes(tombstone: &Tombstone) -> usize {
    let dots = match tombstone.removes.len() {
        // A single dot is stored inline, so `TOMBSTONE_BYTES` already counts it.
        1 => 0,
        many => many * mem::size_of::<Dot>(),
    };
    TOMBSTONE_BYTES + tombstone.path.as_bytes().len() + dots
}

/// The fixed size of a tombstone on a 64-bit machine. All platforms count this size, so that a limit on the store's
/// size rejects the same writes everywhere.
const TOMBSTONE_BYTES: usize = 80;
