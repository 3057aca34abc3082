//! What a member is at the moment, as plain data.

use quorate_base::NodeId;
use quorate_raft::{Membership, Raft, Role, Standing};
use serde::Serialize;

/// The type `RaftStatus` of the package.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Status<'a> {
    id: NodeId,
    role: Role,
    standing: Standing,
    term: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    leader: Option<NodeId>,
    commit_index: u64,
    applied_index: u64,
    last_index: u64,
    /// The last snapshot.
    snapshot_index: u64,
    quiesced: bool,
    membership: Group<'a>,
    /// What a leader knows of the others.
    progress: Vec<Peer>,
}

#[derive(Debug, Serialize)]
struct Group<'a> {
    voters: &'a [NodeId],
    outgoing: &'a [NodeId],
    witnesses: &'a [NodeId],
    learners: &'a [NodeId],
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct Peer {
    node: NodeId,
    match_index: u64,
    active: bool,
}

/// Returns the status of a member.
pub fn of(raft: &Raft) -> Status<'_> {
    let membership = raft.membership();
    let peers = membership.members().into_iter();
    let progress = peers.filter(|node| *node != raft.id()).filter_map(|node| {
        raft.progress(node).map(|progress| Peer {
            node,
            match_index: progress.match_index,
            active: raft.is_responsive(node),
        })
    });
    Status {
        id: raft.id(),
        role: raft.role(),
        standing: raft.standing(),
        term: raft.term(),
        leader: raft.leader(),
        commit_index: raft.commit_index(),
        applied_index: raft.applied_index(),
        last_index: raft.last_index(),
        snapshot_index: raft.snapshot().position.index,
        quiesced: raft.is_quiesced(),
        progress: progress.collect(),
        membership: Group::of(membership),
    }
}

impl Status<'_> {
    /// Adds what only the host knows: how far its state machine is, and to which peers it has a link.
    #[must_use]
    pub fn with_host(mut self, applied_index: u64, connected: &[NodeId]) -> Self {
        self.applied_index = applied_index;
        for peer in &mut self.progress {
            peer.active &= connected.contains(&peer.node);
        }
        self
    }
}

impl<'a> Group<'a> {
    fn of(membership: &'a Membership) -> Self {
        Self {
            voters: membership.incoming(),
            outgoing: membership.outgoing(),
            witnesses: membership.witnesses(),
            learners: membership.learners(),
        }
    }
}
