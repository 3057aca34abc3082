//! The notes on the cards of the replicas: whether each is online, and why its elements stayed or went.

use std::collections::BTreeMap;

use quorate::NodeId;
use quorate::crdt::Dot;
use quorate_sim::sets::Latest;
use quorate_sim::watch::Cluster;
use quorate_sim::{Action, Lab, NodeView, ProcessState, ReplicaView, Snapshot};

use super::agreement::{Agreement, holdings};
use super::merges;
use super::tombstones::Tracker;
use crate::protocol::stage::{MOST_CHIPS, ReplicaNote, StageNotes};

/// The notes of the subjects Merges and Tombstones.
pub(super) fn notes(lab: &Lab, snapshot: &Snapshot) -> StageNotes {
    let (agreement, offline) = (Agreement::of(snapshot), offline(lab, snapshot));
    let (members, groups): (Vec<_>, _) = holdings(snapshot).into_iter().unzip();
    let note = |&NodeView { id, process, .. }: &NodeView| {
        let disk = (process == ProcessState::Crashed).then(|| lab.world().stored_set(id));
        let (store, stored) = disk.unzip();
        let running = Cluster(lab.world()).replicas().find(|(it, _)| *it == id);
        let store = store.or(running.map(|(_, it)| it.store()));
        let mut views = stored.iter().chain(&snapshot.sets.replicas);
        let mut removals = views
            .find(|it| it.node == id)
            .map_or(Vec::new(), |it| removals(lab, it));
        removals.retain(|(_, dot)| store.is_some_and(|it| !it.floor().contains(*dot)));
        let tombstone = |&(name, dot): &(&String, Dot)| {
            let add = *store?.journal().find(|it| it.dot == dot)?.kills.first()?;
            Some(((name.clone(), add), snapshot.sets.frontier.contains(dot)))
        };
        let listed = removals.iter().take(MOST_CHIPS);
        ReplicaNote {
            node: id,
            is_offline: offline.contains(&id),
            group: members.iter().position(|it| it.contains(&id)),
            tombstones: listed.filter_map(tombstone).collect(),
            tombstone_count: removals.len(),
            stored,
            outcomes: outcomes(lab, id),
        }
    };
    StageNotes {
        replicas: snapshot.nodes.iter().map(note).collect(),
        groups,
        agreement: agreement.describe(lab),
        is_converged: agreement.is_converged(),
        ..StageNotes::default()
    }
}

/// A replica's tombstones of absent elements, and then the removals that it has seen of present ones.
fn removals<'a>(lab: &'a Lab, view: &'a ReplicaView) -> Vec<(&'a String, Dot)> {
    let tracker = Cluster(lab.world()).watcher::<Tracker>();
    let recent = tracker.into_iter().flat_map(Tracker::removals);
    let survived = recent.filter(|(name, dot)| {
        view.context.contains(*dot) && view.elements.iter().any(|it| it.name == **name)
    });
    let absent = view.tombstones.iter().map(|it| (&it.name, it.dot));
    absent.chain(survived).collect()
}

fn outcomes(lab: &Lab, node: NodeId) -> Vec<(String, String)> {
    let activity = lab.world().set_activity();
    match activity.and_then(|it| it.by_node.get(&node)) {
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
