//! Decides which nodes the page shows as offline, and takes nodes offline.

use std::collections::BTreeMap;

use quorate_base::NodeId;
use quorate_sim::watch::Cluster;
use quorate_sim::{Action, Lab, Snapshot};

/// Returns the nodes of the snapshot that are cut off from the main part of the network.
pub(crate) fn nodes(lab: &Lab, snapshot: &Snapshot) -> Vec<NodeId> {
    among(
        Cluster(lab.world()),
        snapshot.nodes.iter().map(|node| node.id),
    )
}

/// Returns the `nodes` that are cut off from the hub, which is the node with the fewest cut links.
pub(crate) fn among(cluster: Cluster<'_>, nodes: impl Iterator<Item = NodeId>) -> Vec<NodeId> {
    let links = cluster.faulty_links();
    if links.is_empty() {
        return Vec::new();
    }
    let mut unreachable_from: BTreeMap<_, _> = nodes.map(|node| (node, Vec::new())).collect();
    for link in links.iter().filter(|link| link.state.is_cut()) {
        if unreachable_from.contains_key(&link.a) && unreachable_from.contains_key(&link.b) {
            unreachable_from.entry(link.a).or_default().push(link.b);
            unreachable_from.entry(link.b).or_default().push(link.a);
        }
    }
    // If every node is isolated, all have equally many cut links. The first group of the latest partition breaks the
    // tie.
    let mut past = cluster.0.past_actions().iter().rev();
    let main_group = past.find_map(|(_, action)| match action {
        Action::Partition { groups } => groups.first(),
        _ => None,
    });
    let has_left = |node: &NodeId| main_group.is_some_and(|group| !group.contains(node));
    let hub = unreachable_from
        .into_iter()
        .min_by_key(|(node, cut)| (cut.len(), has_left(node)));
    hub.map_or_default(|(_, cut_off_from_hub)| cut_off_from_hub)
}

/// Returns the action that isolates each `offline` node, and connects all other `nodes` to each other.
pub(crate) fn isolating(nodes: impl Iterator<Item = NodeId>, mut offline: Vec<NodeId>) -> Action {
    if offline.is_empty() {
        return Action::Heal;
    }
    offline.sort_unstable();
    let online: Vec<_> = nodes.filter(|node| !offline.contains(node)).collect();
    let groups = [online]
        .into_iter()
        .chain(offline.into_iter().map(|node| vec![node]));
    Action::Partition {
        groups: groups.filter(|group| !group.is_empty()).collect(),
    }
}
