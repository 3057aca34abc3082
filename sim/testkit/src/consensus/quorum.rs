//! Groups of nodes: whether they are a majority, and their names.

use quorate_base::NodeId;
use quorate_raft::Membership;

/// Whether the nodes are a majority of the voters, of both halves if there are two.
pub(super) fn is_quorum(group: &Membership, nodes: &[NodeId]) -> bool {
    let is_majority = |voters: &[NodeId]| {
        let among = voters.iter().filter(|voter| nodes.contains(voter));
        voters.is_empty() || 2 * among.count() > voters.len()
    };
    !group.incoming().is_empty() && is_majority(group.incoming()) && is_majority(group.outgoing())
}

/// Names, for a witness.
pub(super) fn list(nodes: &[NodeId]) -> String {
    if nodes.is_empty() {
        return "none".into();
    }
    let names: Vec<String> = nodes.iter().map(ToString::to_string).collect();
    names.join(", ")
}
