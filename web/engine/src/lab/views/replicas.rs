//! Builds the notes on the replicas' cards: whether each replica is online, and which tombstones it holds.
//!
//! On the page, a tombstone is a stored record of a removal from the set, as [`removals`] lists them. Views read these
//! notes and not the snapshot, which omits the tombstones of an element that another add keeps in the set.

use std::cmp::Reverse;

use quorate_crdt::Tombstone;
use quorate_sim::sets::removals;
use quorate_sim::watch::Cluster;
use quorate_sim::{Lab, NodeView, ProcessState, Snapshot};

use super::agreement::{Agreement, holdings};
use crate::lab::protocol::stage::{MAX_CHIPS, ReplicaNote, StageNotes};
use crate::shared::offline;

/// The notes of the subjects Merges and Tombstones.
pub(crate) fn notes(lab: &Lab, snapshot: &Snapshot) -> StageNotes {
    let agreement = Agreement::of(snapshot);
    let offline = offline::nodes(lab, snapshot);
    let mut replicas: Vec<_> = snapshot
        .nodes
        .iter()
        .map(|node| replica_note(lab, snapshot, node, offline.contains(&node.id)))
        .collect();
    let groups = holdings(snapshot, &replicas);
    for note in &mut replicas {
        note.group = groups
            .iter()
            .position(|group| group.nodes.contains(&note.node));
    }
    StageNotes {
        replicas,
        groups: groups.into_iter().map(|group| group.description).collect(),
        agreement: agreement.describe(lab),
        is_converged: agreement.is_converged(),
        ..StageNotes::default()
    }
}

/// Builds the note of one node, without its group. The tombstones of a crashed node are read from its disk.
fn replica_note(lab: &Lab, snapshot: &Snapshot, node: &NodeView, is_offline: bool) -> ReplicaNote {
    let is_crashed = node.process == ProcessState::Crashed;
    let (disk_store, stored) = is_crashed.then(|| lab.world().stored_set(node.id)).unzip();
    let running_store = Cluster(lab.world())
        .replicas()
        .find(|(id, _)| *id == node.id)
        .map(|(_, replica)| replica.store());
    let mut tombstones = disk_store.or(running_store).map_or(Vec::new(), removals);
    tombstones.sort_unstable_by_key(|tombstone| (Reverse(tombstone.at), tombstone.dot));
    let chip = |tombstone: &&Tombstone| {
        let element =
            String::from_utf8_lossy(&tombstone.path.last().unwrap_or_default()).into_owned();
        let is_confirmed = snapshot.sets.frontier.contains(tombstone.dot);
        ((element, tombstone.removes[0]), is_confirmed)
    };
    ReplicaNote {
        node: node.id,
        is_offline,
        group: None,
        tombstones: tombstones.iter().take(MAX_CHIPS).map(chip).collect(),
        tombstone_count: tombstones.len(),
        stored,
    }
}
