//! Measures whether the running nodes have converged on the same log and the same sets.

use std::collections::BTreeSet;

use super::World;

/// How many different Raft logs and states of the replicated set the running nodes of a simulation hold, which shows
/// whether they have converged. A committed entry or a set event that is still in flight counts as a difference.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Agreement {
    /// How many running nodes take part in Raft. Workers beyond the size of the group have no log.
    pub with_log: usize,
    /// The number of distinct logs among the running nodes, up to the highest commit index.
    pub distinct_logs: usize,
    /// How many different states of the sets the running nodes hold.
    pub distinct_sets: usize,
}

impl World {
    /// Counts the different Raft logs and states of the replicated set on the running nodes, to show whether they have
    /// converged.
    pub fn agreement(&self) -> Agreement {
        let committed = self.commit_index();
        let logs = || {
            self.nodes
                .iter()
                .filter_map(|node| Some(node.raft()?.log()))
        };
        let sets = self
            .nodes
            .iter()
            .filter_map(|node| Some(node.replica.as_ref()?.store().live_hash()));
        Agreement {
            with_log: logs().count(),
            distinct_logs: logs()
                .map(|log| log.prefix_hash_at(committed))
                .collect::<BTreeSet<_>>()
                .len(),
            distinct_sets: sets.collect::<BTreeSet<_>>().len(),
        }
    }
}
