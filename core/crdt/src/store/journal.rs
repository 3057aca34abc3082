//! The records of the events that killed something, by dot.
//!
//! A list per replica: records come in the order of their counters and leave in the same order,
//! because whatever a pruning is guided by, it takes a prefix.

use core::mem;

use alloc::vec::Vec;

use super::blocks::Blocks;
use crate::collections::by_replica::add_rows;
use crate::collections::stepwise::stepwise;
use crate::version_vector::position;
use crate::{Dot, Record, ReplicaId, VersionVector};

/// The records.
#[derive(Clone, Debug, Default)]
pub(super) struct Journal {
    /// Sorted by replica. None of them is empty.
    rows: Vec<(ReplicaId, Blocks)>,
    len: usize,
    bytes: usize,
}

impl Journal {
    pub(super) fn len(&self) -> usize {
        self.len
    }

    /// What the records take, shared paths counted in full.
    pub(super) fn bytes(&self) -> usize {
        self.bytes
    }

    /// All records, by dot.
    pub(super) fn iter(&self) -> impl Iterator<Item = &Record> + Clone + '_ {
        stepwise(self.rows.iter().flat_map(|(_, row)| row.iter()))
    }

    /// The records of a replica whose counters lie above `since`, by counter.
    pub(super) fn above(
        &self,
        replica: ReplicaId,
        since: u64,
    ) -> impl Iterator<Item = &Record> + Clone + '_ {
        let row = self.row(replica).ok().map(|index| &self.rows[index].1);
        stepwise(row.into_iter().flat_map(move |row| row.above(since)))
    }

    /// The record of an event.
    pub(super) fn get(&self, dot: Dot) -> Option<&Record> {
        let row = &self.rows[self.row(dot.replica).ok()?].1;
        let record = row.first_above(dot.counter.checked_sub(1)?);
        record.filter(|record| record.dot == dot)
    }

    /// A record that removes an event, among each replica's last events up to `context`. The newest are tried first.
    pub(super) fn recent_removal(&self, dot: Dot, context: &VersionVector) -> Option<&Record> {
        for &events in &[64, 2_048] {
            for &(replica, _) in &self.rows {
                for record in self.above(replica, context.get(replica).saturating_sub(events)) {
                    if record.kills.binary_search(&dot).is_ok() {
                        return Some(record);
                    }
                }
            }
        }
        None
    }

    /// Adds a record whose counter lies above all that its replica has here.
    pub(super) fn push(&mut self, record: Record) {
        let index = self.row_or_new(record.dot.replica);
        self.len += 1;
        self.bytes += bytes(&record);
        self.rows[index].1.push(record);
    }

    /// Removes the newest record of a replica.
    pub(super) fn pop(&mut self, replica: ReplicaId) -> Option<Record> {
        let index = self.row(replica).ok()?;
        let record = self.rows[index].1.pop()?;
        if self.rows[index].1.is_empty() {
            self.rows.remove(index);
        }
        self.len -= 1;
        self.bytes -= bytes(&record);
        Some(record)
    }

    /// Adds copies of records as [`push`](Self::push) does. One look-up per run of a replica's.
    pub(super) fn extend<'a>(&mut self, records: impl Iterator<Item = &'a Record> + Clone) {
        let replicas = &mut records.clone().map(|record| record.dot.replica);
        add_rows(&mut self.rows, replicas);
        let mut records = records.peekable();
        while let Some(first) = records.peek() {
            let replica = first.dot.replica;
            let index = self.row_or_new(replica);
            let row = &mut self.rows[index].1;
            while let Some(record) = records.next_if(|next| next.dot.replica == replica) {
                self.len += 1;
                self.bytes += bytes(record);
                row.push(record.clone());
            }
        }
    }

    /// Adds the records that another journal has of a replica above `since`, as [`push`](Self::push) does.
    pub(super) fn extend_above(&mut self, other: &Self, replica: ReplicaId, since: u64) {
        let Ok(theirs) = other.row(replica) else {
            return;
        };
        let theirs = &other.rows[theirs].1;
        if theirs.first_above(since).is_some() {
            let index = self.row_or_new(replica);
            self.rows[index].1.extend_above(theirs, since, |record| {
                self.len += 1;
                self.bytes += bytes(record);
            });
        }
    }

    /// Forgets the records of each replica up to a counter. O(replicas + forgotten).
    pub(super) fn prune(&mut self, upto: &dyn Fn(ReplicaId) -> Option<u64>) {
        self.rows.retain_mut(|(replica, row)| {
            if let Some(upto) = upto(*replica) {
                row.prune(upto, |record| {
                    self.len -= 1;
                    self.bytes -= bytes(record);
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

impl PartialEq for Journal {
    fn eq(&self, other: &Self) -> bool {
        self.len == other.len && self.iter().eq(other.iter())
    }
}

impl Eq for Journal {}

/// What one record takes.
pub(super) fn bytes(record: &Record) -> usize {
    let dots = match record.kills.len() {
        1 => 0,
        many => many * mem::size_of::<Dot>(),
    };
    TOMBSTONE_BYTES + record.path.as_bytes().len() + dots
}

/// The fixed part of a record on a 64-bit machine, counted everywhere: the same budget refuses the
/// same write on every platform.
const TOMBSTONE_BYTES: usize = 80;
