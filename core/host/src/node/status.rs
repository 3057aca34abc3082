//! The status of a node and its group.

use alloc::vec::Vec;

use quorate_base::{Micros, NodeId};
use quorate_raft::{Membership, Role};

use super::{Node, Phase};

/// A summary of a node's state.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Status {
    /// The ID of the node.
    pub id: NodeId,
    /// Its role in the current term. A stopped node is a follower without a leader.
    pub role: Role,
    /// The latest term that it has seen.
    pub term: u64,
    /// The leader, if one is known.
    pub leader: Option<NodeId>,
    /// The highest index that it knows to be committed.
    pub commit_index: u64,
    /// The last index that its state machine has applied.
    pub applied_index: u64,
    /// The index of its latest snapshot, or the one up to which a durable state has replaced its log.
    pub snapshot_index: u64,
    /// The members of the group, as of the applied index.
    pub membership: Membership,
    /// The peers to which it has a link, in ascending order.
    pub connected: Vec<NodeId>,
    /// The random ID of the group. It is missing until the first leader has committed it.
    pub group: Option<u64>,
    /// The application version that the group has committed. It rises once all members are running a higher one.
    pub version: u32,
    /// The other members, if this node leads.
    pub followers: Vec<Follower>,
    /// The size of its journal.
    pub log_bytes: u64,
    /// The number of its snapshots that have failed since it started.
    pub failed_snapshots: u64,
    /// How long its disk has kept a write waiting. It rises in steps of an election timeout, or of half a second if
    /// that is longer, and so is zero on a healthy disk.
    pub disk_stall: Micros,
}

/// How far a member is behind its leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Follower {
    /// The ID of the member.
    pub id: NodeId,
    /// The number of committed entries that it is not known to have stored, once it has answered this leader.
    pub lag: Option<u64>,
    /// The number of committed entries that it had not applied at its last report, if it is connected.
    pub apply_lag: Option<u64>,
}

impl Node {
    /// Returns whether the node has stopped.
    pub fn is_stopped(&self) -> bool {
        self.phase == Phase::Stopped
    }

    /// Returns a summary of the node's state.
    pub fn status(&self) -> Status {
        let raft = &self.raft;
        let is_running = !self.is_stopped();
        let members = raft.membership().members();
        let others = members.iter().filter(|id| is_running && **id != raft.id());
        Status {
            id: raft.id(),
            role: if is_running {
                raft.role()
            } else {
                Role::Follower
            },
            term: raft.term(),
            leader: raft.leader().filter(|_| is_running),
            commit_index: raft.commit_index(),
            applied_index: self.applier.applied,
            snapshot_index: raft.snapshot().position.index,
            membership: raft.membership().clone(),
            connected: if is_running {
                self.peers.connected()
            } else {
                Vec::new()
            },
            group: self.group.id,
            version: self.group_version(&members),
            log_bytes: self.storage.journal_bytes,
            failed_snapshots: self.snapshots.total_failures,
            disk_stall: self.stalls.duration(&self.options),
            followers: others.filter_map(|id| self.follower(*id)).collect(),
        }
    }

    fn follower(&self, id: NodeId) -> Option<Follower> {
        let behind = |index| self.raft.commit_index().saturating_sub(index);
        let progress = self.raft.progress(id)?;
        Some(Follower {
            id,
            // A new leader starts with index 0 for each member, which says nothing about its log.
            lag: progress.is_active.then(|| behind(progress.match_index)),
            apply_lag: self.peers.announced(id).map(|it| behind(it.applied)),
        })
    }
}
