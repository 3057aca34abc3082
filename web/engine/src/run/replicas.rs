//! The notes on the cards of the replicas: whether each is online, and its tombstones.
//!
//! On the page, a tombstone is a stored record of a removal from the set, as [`removals`] lists them. Views read these
//! notes and not the snapshot, which omits the tombstones of an element that another add keeps in the set.

use std::cmp::Reverse;

use quorate_base::NodeId;
use quorate_crdt::Tombstone;
use quorate_sim::sets::removals;
use quorate_sim::watch::Cluster;
use quorate_sim::{Lab, NodeView, ProcessState, Snapshot};

use super::agreement::{Agreement, holdings};
use super::offline;
use crate::protocol::stage::{MOST_CHIPS, ReplicaNote, StageNotes};

/// The notes of the subjects Merges and Tombstones.
pub(super) fn notes(lab: &Lab, snapshot: &Snapshot) -> StageNotes {
    let (agreement, offline) = (Agreement::of(snapshot), offline(lab, snapshot));
    let chip = |tombstone: &&Tombstone| {
        let element =
            String::from_utf8_lossy(&tombstone.path.last().unwrap_or_default()).into_owned();
        (
            (element, tombstone.removes[0]),
            snapshot.sets.frontier.contains(tombstone.dot),
        )
    };
    let note = |&NodeView { id, process, .. }: &NodeView| {
        let disk = (process == ProcessState::Crashed).then(|| lab.world().stored_set(id));
        let (store, stored) = disk.unzip();
        let running = Cluster(lab.world()).replicas().find(|(it, _)| *it == id);
        let mut tombstones = store
            .or(running.map(|(_, it)| it.store()))
            .map_or(Vec::new(), removals);
        tombstones.sort_unstable_by_key(|it| (Reverse(it.at), it.dot));
        ReplicaNote {
            node: id,
            is_offline: offline.contains(&id),
            group: None,
            tombstones: tombstones.iter().take(MOST_CHIPS).map(chip).collect(),
            tombstone_count: tombstones.len(),
            stored,
        }
    };
    let mut replicas: Vec<_> = snapshot.nodes.iter().map(note).collect();
    let (members, groups): (Vec<_>, _) = holdings(snapshot, &replicas).into_iter().unzip();
    for note in &mut replicas {
        note.group = members.iter().position(|it| it.contains(&note.node));
    }
    StageNotes {
        replicas,
        groups,
        agreement: agreement.describe(lab),
        is_converged: agreement.is_converged(),
        ..StageNotes::default()
    }
}

pub(super) fn offline(lab: &Lab, snapshot: &Snapshot) -> Vec<NodeId> {
    offline::among(Cluster(lab.world()), snapshot.nodes.iter().map(|it| it.id))
}
