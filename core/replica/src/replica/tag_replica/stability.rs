//! Which tombstones every member has, and pruning those tombstones.

use alloc::vec::Vec;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{PruneOptions, PruneTrigger, VersionVector};

use super::TagReplica;
use crate::replica::Replica;

/// Pruning visits every tombstone, so it runs only once in this many sync rounds.
const PRUNE_ROUNDS: u64 = 5;

/// What a [`TagReplica`] knows about its tombstones.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stability {
    /// The number of tombstones.
    pub tombstones: usize,
    /// How many of them every member has stored.
    pub stable: usize,
    /// The members that have not reported all of them as stored, or have reported nothing since this one started.
    pub waiting_for: Vec<NodeId>,
    /// The size of the tags and their metadata in memory.
    pub bytes: usize,
}

impl TagReplica {
    /// Counts the tombstones, and finds the members that keep them from being pruned.
    pub fn stability(&self) -> Stability {
        let (replica, store) = (&self.replica, self.replica.store());
        let (frontier, mut needed, mut stable) = (replica.frontier(), VersionVector::new(), 0);
        for tombstone in store.tombstones() {
            needed.raise(tombstone.dot.replica, tombstone.dot.counter);
            stable += usize::from(frontier.contains(tombstone.dot));
        }
        let has_all = |member| {
            replica
                .acks
                .row(member)
                .is_some_and(|row| row.covers(&needed))
        };
        let members = replica.config.contacts.iter().copied();
        let waiting_for = members
            .filter(|&member| !has_all(member))
            .map(|member| member.node);
        Stability {
            tombstones: store.journal_len(),
            stable,
            waiting_for: waiting_for.collect(),
            bytes: store.size().total(),
        }
    }
}

impl Replica {
    /// Call it once in each sync round.
    pub(super) fn prune_stable_when_due(&mut self, now: Micros) {
        if self.round().is_multiple_of(PRUNE_ROUNDS) && self.store.journal_len() > 0 {
            let options = PruneOptions::only_stable(self.frontier());
            self.prune(now, &options, PruneTrigger::Explicit);
        }
    }
}
