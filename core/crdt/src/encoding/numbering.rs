//! The numbers that a stream of deltas assigns to replicas, so that a message can use one byte instead of a full
//! replica ID.
//!
//! The stream's type is [`Session`](super::Session). It is unrelated to the session IDs that a store writes under.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::ReplicaId;
use crate::codec::{DecodeError, Reader};

/// The replicas that both ends of a stream have numbered.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct ReplicaNumbering {
    /// The replicas, indexed by number.
    pub(super) replicas: Vec<ReplicaId>,
    /// The number of each replica: the inverse of `replicas`.
    pub(super) numbers: BTreeMap<ReplicaId, u64>,
}

/// A stream must restart when it has numbered more replicas than this. Otherwise a peer that keeps introducing replicas
/// could grow the numbering without bound.
const MAX_REPLICAS: usize = 1 << 16;

impl ReplicaNumbering {
    pub(super) fn contains(&self, replica: ReplicaId) -> bool {
        self.numbers.contains_key(&replica)
    }

    pub(super) fn is_over_limit(&self) -> bool {
        self.replicas.len() > MAX_REPLICAS
    }

    /// Returns the replica with this number. `offset` is the position to report if the number is unknown.
    pub(super) fn get(&self, number: u64, offset: usize) -> Result<ReplicaId, DecodeError> {
        let number = usize::try_from(number).ok();
        let replica = number.and_then(|number| self.replicas.get(number));
        let expected = "a replica number";
        replica.copied().ok_or(Reader::bad_value(offset, expected))
    }

    pub(super) fn extend(&mut self, replicas: impl IntoIterator<Item = ReplicaId>) {
        for replica in replicas {
            self.numbers.insert(replica, self.replicas.len() as u64);
            self.replicas.push(replica);
        }
    }

    pub(super) fn truncate(&mut self, len: usize) {
        for replica in self.replicas.drain(len..) {
            self.numbers.remove(&replica);
        }
    }
}
