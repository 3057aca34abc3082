//! The notes on the cards of the replicas: whether each is online, and why its elements stayed or went.

use std::collections::BTreeMap;

use quorate::NodeId;
use quorate_sim::sets::Latest;
use quorate_sim::{Action, Lab, Snapshot};

use super::agreement::Agreement;
use super::merges;
use crate::protocol::stage::{ReplicaNote, StageNotes};

/// The notes of the subjects Merges and Tombstones.
pub(super) fn notes(lab: &Lab, snapshot: &Snapshot) -> StageNotes {
    let (agreement, offline) = (Agreement::of(snapshot), offline(lab, snapshot));
    let activity = lab.world().set_activity();
    let note = |node: NodeId| ReplicaNote {
        node,
        is_offline: offline.contains(&node),
        differs: agreement.differs(node),
        outcomes: match activity.and_then(|it| it.by_node.get(&node)) {
            Some(Latest::Merge(merge)) => merges::outcomes(merge),
            Some(Latest::Edit(edit)) if edit.is_removal => {
                let reason = format!("That cancels only the adds that {node} has seen.");
                vec![(format!("Removed {}.", edit.element), reason)]
            }
            Some(Latest::Edit(edit)) => {
                let reason = format!("{node} does not wait for the others.");
                vec![(format!("Added {}.", edit.element), reason)]
            }
            _ => Vec::new(),
        },
    };
    StageNotes {
        replicas: snapshot.nodes.iter().map(|node| note(node.id)).collect(),
        agreement: agreement.describe(lab),
        is_converged: agreement.is_converged(),
        ..StageNotes::default()
    }
}

/// The nodes that cannot reach the best connected one.
pub(super) fn offline(lab: &Lab, snapshot: &Snapshot) -> Vec<NodeId> {
    let mut cuts: BTreeMap<NodeId, Vec<NodeId>> = snapshot
        .nodes
        .iter()
        .map(|it| (it.id, Vec::new()))
        .collect();
    for link in snapshot.links.iter().filter(|link| link.state.is_cut()) {
        if cuts.contains_key(&link.a) && cuts.contains_key(&link.b) {
            cuts.entry(link.a).or_default().push(link.b);
            cuts.entry(link.b).or_default().push(link.a);
        }
    }
    // If all nodes are alone, only the latest partition says which of them stayed online.
    let mut past = lab
        .scenario()
        .actions
        .iter()
        .rev()
        .filter(|it| it.at <= lab.now());
    let stayed = past.find_map(|it| match &it.action {
        Action::Partition { groups } => groups.first(),
        _ => None,
    });
    let has_left = |node: &NodeId| stayed.is_some_and(|group| !group.contains(node));
    let hub = cuts
        .into_iter()
        .min_by_key(|(node, cut)| (cut.len(), has_left(node)));
    hub.map(|(_, cut)| cut).unwrap_or_default()
}
