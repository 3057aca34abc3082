//! Chooses the replicas that have a card and a lane.

use quorate_base::NodeId;
use quorate_sim::{Lab, Snapshot};

use super::merges;
use crate::lab::protocol::stage::ReplicaNote;

/// In a cluster of up to this many nodes, every node has a card.
const SMALL_CLUSTER: usize = 5;
/// The number of cards in a larger cluster.
const LARGE_CLUSTER_CARDS: usize = 3;

/// The selection of nodes whose replica is shown as a card.
#[derive(Debug, Default)]
pub(crate) struct Cards {
    /// The nodes that the visitor has selected, points at or types in.
    pub(crate) held: Vec<NodeId>,
    /// The nodes that have a card, in display order.
    pub(crate) open: Vec<NodeId>,
}

impl Cards {
    /// Updates the open cards. A large cluster shows, in order of priority: the held nodes, the node that the others
    /// wait for, the author of the latest edit, both ends of the latest merge, and the cards that are already open.
    pub(crate) fn follow(&mut self, lab: &Lab, snapshot: &Snapshot, replica_notes: &[ReplicaNote]) {
        let nodes: Vec<_> = replica_notes.iter().map(|note| note.node).collect();
        if nodes.len() <= SMALL_CLUSTER {
            self.open = nodes;
            return;
        }
        let activity = lab.world().set_activity();
        let involved = [
            awaited(snapshot, replica_notes),
            activity.and_then(|activity| Some(activity.edit.as_ref()?.node)),
            merges::shown(lab).map(|merge| merge.node),
            merges::shown(lab).map(|merge| merge.from),
        ];
        let mut wanted = Vec::new();
        let by_priority = self
            .held
            .iter()
            .chain(involved.iter().flatten())
            .chain(&self.open)
            .chain(&nodes);
        for node in by_priority {
            if wanted.len() == LARGE_CLUSTER_CARDS {
                break;
            }
            if nodes.contains(node) && !wanted.contains(node) {
                wanted.push(*node);
            }
        }
        wanted.sort_unstable();
        // A card that stays keeps its position, so that it does not move away under the pointer.
        for (old_index, node) in self.open.iter().take(LARGE_CLUSTER_CARDS).enumerate() {
            if let Some(new_index) = wanted.iter().position(|chosen| chosen == node) {
                wanted.swap(old_index, new_index);
            }
        }
        self.open = wanted;
    }
}

/// Returns the node that the others wait for: one that is offline or down, or else the only one that lacks an edit.
fn awaited(snapshot: &Snapshot, replica_notes: &[ReplicaNote]) -> Option<NodeId> {
    let is_crashed = |note: &ReplicaNote| note.stored.is_some();
    if let Some(away) = replica_notes
        .iter()
        .find(|note| note.is_offline || is_crashed(note))
    {
        return Some(away.node);
    }
    let replicas = &snapshot.sets.replicas;
    let mut all_edits = replicas.first()?.context.clone();
    for replica in replicas {
        all_edits.join(&replica.context);
    }
    let mut behind = replicas
        .iter()
        .filter(|replica| !replica.context.covers(&all_edits));
    match (behind.next(), behind.next()) {
        (Some(only), None) => Some(only.node),
        _ => None,
    }
}
