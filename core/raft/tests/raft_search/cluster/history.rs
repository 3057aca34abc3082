//! The safety properties of Figure 3 in the Raft paper, and linearizable reads.

use quorate_base::NodeId;
use quorate_raft::{Raft, Role};

use super::stimuli::READS;
use crate::fingerprint::Fingerprint;
use crate::search::Broken;

/// Terms and indexes stay below this number.
const LIMIT: usize = 12;

/// What the properties need to know about a node.
pub(super) struct Summary {
    id: NodeId,
    pub(super) term: u8,
    pub(super) last_index: usize,
    leads: bool,
    commit: usize,
    /// For each index, a hash of the log up to there, unless that entry is compacted.
    hashes: [Option<u32>; LIMIT],
}

/// What has happened in a run, as far as the properties depend on it.
#[derive(Clone, Default, Hash)]
pub(super) struct History {
    /// The leader of each term, or zero.
    leaders: [u8; LIMIT],
    commit: usize,
    /// For each committed index, the hash of the log up to there, and the term of the node that committed it first.
    hashes: [u32; LIMIT],
    committed_in: [u8; LIMIT],
    /// For each pending read, the highest committed index when it began.
    read_floors: [usize; READS],
}

impl Summary {
    pub(super) fn of(raft: &Raft) -> Self {
        let hash_at = |index| {
            let hash = Fingerprint::of(&raft.log().prefix_hash_at(index as u64)?);
            u32::try_from(hash >> 32).ok()
        };
        Self {
            id: raft.id(),
            term: raft.term().try_into().unwrap(),
            last_index: raft.last_index().try_into().unwrap(),
            leads: raft.role() == Role::Leader,
            commit: raft.commit_index().try_into().unwrap(),
            hashes: std::array::from_fn(hash_at),
        }
    }
}

impl History {
    pub(super) fn begin_read(&mut self, id: usize) {
        self.read_floors[id] = self.commit;
    }

    /// Checks a node after a step, in which it has `served` these reads.
    pub(super) fn check(
        &mut self,
        node: &Summary,
        served: [Option<u64>; READS],
    ) -> Result<(), Broken> {
        for index in self.commit + 1..=node.commit {
            self.hashes[index] = node.hashes[index].unwrap_or_default();
            self.committed_in[index] = node.term;
            self.commit = index;
        }
        let has = |index: usize| {
            index <= node.last_index && node.hashes[index].is_none_or(|it| it == self.hashes[index])
        };
        require((1..=node.commit).all(has), "State Machine Safety")?;
        if node.leads {
            let mut earlier = (1..=self.commit).filter(|it| self.committed_in[*it] < node.term);
            require(earlier.all(has), "Leader Completeness")?;
            let id = u8::try_from(node.id.0).unwrap();
            let first = std::mem::replace(&mut self.leaders[usize::from(node.term)], id);
            require(first == 0 || first == id, "Election Safety")?;
        }
        for (floor, served) in self.read_floors.iter_mut().zip(served) {
            if let Some(index) = served {
                require(index >= std::mem::take(floor) as u64, "Linearizability")?;
            }
        }
        Ok(())
    }
}

fn require(holds: bool, property: &'static str) -> Result<(), Broken> {
    if holds {
        Ok(())
    } else {
        Err(Broken::Property(property))
    }
}
