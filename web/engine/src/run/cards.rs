//! Chooses the replicas that have a card and a lane.

use quorate_base::NodeId;
use quorate_sim::{Lab, Snapshot};

use super::merges;
use crate::protocol::stage::ReplicaNote;

/// Up to this many nodes, each has a card.
const MOST_CARDS: usize = 5;
/// The number of cards in a larger cluster.
const CARDS_OF_MANY: usize = 3;

#[derive(Debug, Default)]
pub(super) struct Cards {
    /// The nodes that the visitor has selected, points at or types in.
    pub(super) held: Vec<NodeId>,
    pub(super) open: Vec<NodeId>,
}

impl Cards {
    /// Opens the held nodes, the one that the others wait for, the latest author, and both ends of the latest merge.
    pub(super) fn follow(&mut self, lab: &Lab, snapshot: &Snapshot, details: &[ReplicaNote]) {
        let nodes: Vec<_> = details.iter().map(|it| it.node).collect();
        if nodes.len() <= MOST_CARDS {
            self.open = nodes;
            return;
        }
        let activity = lab.world().set_activity();
        let action = [
            awaited(snapshot, details),
            activity.and_then(|it| Some(it.edit.as_ref()?.node)),
            merges::shown(lab).map(|it| it.node),
            merges::shown(lab).map(|it| it.from),
        ];
        let mut wanted = Vec::new();
        for node in self
            .held
            .iter()
            .chain(action.iter().flatten())
            .chain(&self.open)
            .chain(&nodes)
        {
            if wanted.len() < CARDS_OF_MANY && nodes.contains(node) && !wanted.contains(node) {
                wanted.push(*node);
            }
        }
        wanted.sort_unstable();
        // A card that stays keeps its place, so that it does not move away under the pointer.
        for (place, node) in self.open.iter().take(CARDS_OF_MANY).enumerate() {
            if let Some(sorted) = wanted.iter().position(|it| it == node) {
                wanted.swap(place, sorted);
            }
        }
        self.open = wanted;
    }
}

/// A node that is offline or down, or else the only one that lacks an edit.
fn awaited(snapshot: &Snapshot, details: &[ReplicaNote]) -> Option<NodeId> {
    if let Some(away) = details
        .iter()
        .find(|it| it.is_offline || it.stored.is_some())
    {
        return Some(away.node);
    }
    let replicas = &snapshot.sets.replicas;
    let mut all = replicas.first()?.context.clone();
    for replica in replicas {
        all.join(&replica.context);
    }
    let mut behind = replicas.iter().filter(|it| !it.context.covers(&all));
    behind
        .next()
        .filter(|_| behind.next().is_none())
        .map(|it| it.node)
}
