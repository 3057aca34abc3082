//! Judges a run by the contents of the logs. It knows nothing of rosters, seals or the kernel's hashes.

use std::collections::BTreeMap;

use quorate_base::NodeId;
use quorate_raft::{Raft, Role};

#[derive(Debug)]
pub(super) enum Violation {
    /// A committed entry was replaced, or a later leader lacks it.
    LostCommit,
    TwoLeaders,
    /// A member with an intact disk was excluded, or could not start.
    HealthyNodeRejected,
    NoRecovery,
}

#[derive(Default)]
pub(super) struct Oracle {
    /// The committed entries, each with the term in which it was first seen committed.
    commits: Vec<(Contents, u64)>,
    leaders: BTreeMap<u64, NodeId>,
}

type Contents = Option<(u64, Vec<u8>)>;

impl Oracle {
    pub(super) fn commits(&self) -> u64 {
        self.commits.len() as u64
    }

    /// Checks a node after a step.
    pub(super) fn check(&mut self, raft: &Raft) -> Result<(), Violation> {
        let contents = |index| {
            raft.log()
                .entry(index)
                .map(|entry| (entry.term(), entry.payload().to_vec()))
        };
        for index in self.commits() + 1..=raft.commit_index() {
            self.commits.push((contents(index), raft.term()));
        }
        let commit = |index: u64| &self.commits[usize::try_from(index).unwrap() - 1];
        let differs = |index: u64| commit(index).0 != contents(index);
        if raft.effects().committed.clone().any(differs) {
            return Err(Violation::LostCommit);
        }
        if raft
            .effects()
            .role
            .is_some_and(|change| change.to == Role::Leader)
        {
            if (1..=self.commits()).any(|index| commit(index).1 <= raft.term() && differs(index)) {
                return Err(Violation::LostCommit);
            }
            if self.leaders.insert(raft.term(), raft.id()).is_some() {
                return Err(Violation::TwoLeaders);
            }
        }
        Ok(())
    }
}
