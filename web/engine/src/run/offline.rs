//! Which nodes the page calls offline.

use std::collections::BTreeMap;

use quorate_base::NodeId;
use quorate_sim::Action;
use quorate_sim::watch::Cluster;

/// Those of the `nodes` that cannot reach the best connected one.
pub(super) fn among(cluster: Cluster<'_>, nodes: impl Iterator<Item = NodeId>) -> Vec<NodeId> {
    let links = cluster.faulty_links();
    if links.is_empty() {
        return Vec::new();
    }
    let mut cuts: BTreeMap<_, _> = nodes.map(|node| (node, Vec::new())).collect();
    for link in links.iter().filter(|link| link.state.is_cut()) {
        if cuts.contains_key(&link.a) && cuts.contains_key(&link.b) {
            cuts.entry(link.a).or_default().push(link.b);
            cuts.entry(link.b).or_default().push(link.a);
        }
    }
    // If all nodes are alone, only the latest partition says which of them stayed online.
    let mut past = cluster.0.past_actions().iter().rev();
    let stayed = past.find_map(|(_, action)| match action {
        Action::Partition { groups } => groups.first(),
        _ => None,
    });
    let has_left = |node: &NodeId| stayed.is_some_and(|group| !group.contains(node));
    let hub = cuts
        .into_iter()
        .min_by_key(|(node, cut)| (cut.len(), has_left(node)));
    hub.map(|(_, cut)| cut).unwrap_or_default()
}
