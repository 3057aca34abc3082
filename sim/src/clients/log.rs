//! The log of finished client operations, which is the input of the history checker.
//!
//! A run is cloned for every checkpoint while this log keeps growing. So the log is stored in chunks that clones share,
//! and only the last, unfinished chunk is copied.

use std::collections::VecDeque;
use std::fmt;
use std::sync::Arc;

use quorate_base::{Micros, NodeId};

use crate::machine::{Operation, Reply};

/// A finished client operation, with its timing and its outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Performed {
    /// The client that invoked the operation.
    pub client: NodeId,
    /// The operation's sequence number at its client, from 1.
    pub number: u64,
    /// The requested operation.
    pub operation: Operation,
    /// The simulated time of the invocation.
    pub invoked_at: Micros,
    /// The time at which the client learned the outcome, or learned that the outcome is unknown.
    pub returned_at: Micros,
    /// The reply, and the log index at which the operation took effect. `None` if the client cannot know whether the
    /// operation happened.
    pub outcome: Option<(Reply, u64)>,
}

impl fmt::Display for Performed {
    /// `client 2: put k3 = 7, done at 41`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.client.0 - super::OPERATOR.0 {
            0 => f.write_str("operator")?,
            number => write!(f, "client {number}")?,
        }
        write!(f, ": {}, ", self.operation)?;
        match self.outcome {
            Some((Reply::Written, index)) => write!(f, "done at index {index}"),
            Some((Reply::Mismatch, index)) => write!(f, "comparison failed at index {index}"),
            Some((Reply::Value(Some(value)), index)) => write!(f, "read {value} at index {index}"),
            Some((Reply::Value(None), index)) => write!(f, "not found at index {index}"),
            None => f.write_str("outcome unknown"),
        }
    }
}

/// The finished operations of all clients, in order of completion.
#[derive(Clone, Debug, Default)]
pub struct Operations {
    /// The full chunks, each with [`CHUNK_LEN`] operations.
    chunks: VecDeque<Arc<[Performed]>>,
    /// The unfinished chunk.
    last: Vec<Performed>,
    /// How many full chunks are kept, or `None` to keep all.
    max_chunks: Option<usize>,
    /// How many operations have finished, including the discarded ones.
    finished: u64,
}

/// The number of operations in a full chunk.
const CHUNK_LEN: usize = 256;

impl Operations {
    /// Iterates over the finished client operations that the simulation still retains, in order of completion.
    pub fn iter(&self) -> impl Iterator<Item = &Performed> {
        let chunks = self.chunks.iter().flat_map(|chunk| chunk.iter());
        chunks.chain(&self.last)
    }

    /// Returns the number of finished client operations that the simulation still retains.
    pub fn len(&self) -> usize {
        self.chunks.len() * CHUNK_LEN + self.last.len()
    }

    /// Returns whether the simulation retains no finished client operations.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns how many operations have finished. Unlike [`len`](Self::len), it never decreases.
    pub(crate) fn finished(&self) -> u64 {
        self.finished
    }

    pub(crate) fn push(&mut self, performed: Performed) {
        self.finished += 1;
        self.last.push(performed);
        if self.last.len() == CHUNK_LEN {
            self.chunks
                .push_back(Arc::from(std::mem::take(&mut self.last)));
            self.drop_old_chunks();
        }
    }

    /// From now on, keeps only the latest `limit` operations, rounded up to whole chunks, and the unfinished chunk.
    pub(crate) fn keep(&mut self, limit: usize) {
        self.max_chunks = Some(limit.div_ceil(CHUNK_LEN));
        self.drop_old_chunks();
    }

    fn drop_old_chunks(&mut self) {
        let excess = self
            .chunks
            .len()
            .saturating_sub(self.max_chunks.unwrap_or(usize::MAX));
        self.chunks.drain(..excess);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pieces_are_read_in_order() {
        let mut operations = Operations::default();
        for at in 0..1_000 {
            operations.push(Performed {
                client: NodeId(1_001),
                number: at,
                operation: Operation::Get { key: 1 },
                invoked_at: Micros(at),
                returned_at: Micros(at + 1),
                outcome: None,
            });
        }
        assert_eq!(operations.len(), 1_000);
        assert!(operations.iter().map(|it| it.invoked_at.0).eq(0..1_000));
        operations.keep(300);
        assert!(operations.iter().map(|it| it.invoked_at.0).eq(256..1_000));
        assert_eq!((operations.len(), operations.finished()), (744, 1_000));
    }
}
