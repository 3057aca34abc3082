//! Measures what the replicas keep while a node is absent, and what that node receives on its return.

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Store, VersionVector};

use super::{Meter, Period, Reading, are_linked, is_disturbed, real, tally};
use crate::node::{Node, Process};
use crate::world::World;

#[derive(Default)]
pub(super) struct Absences {
    most_tombstones: usize,
    most_memory: usize,
    behind: BTreeMap<NodeId, Absence>,
    /// The most bytes that a node has needed to catch up, and the period from its departure until then.
    most_bytes: u64,
    costliest: Option<Period>,
    disturbances_seen: u64,
}

/// A node that is absent, or has returned and not yet caught up.
struct Absence {
    from: Micros,
    /// The events that the connected replicas had when it returned.
    goal: Option<VersionVector>,
}

impl Meter for Absences {
    fn observe(&mut self, world: &mut World) {
        let is_changed = std::mem::take(&mut tally(world).is_changed);
        if is_disturbed(world, &mut self.disturbances_seen) {
            self.follow_absences(world);
        } else if !is_changed {
            return;
        }
        tally(world).edits.clear();
        for store in world.nodes.iter().filter_map(store_of) {
            self.most_tombstones = self.most_tombstones.max(store.journal_len());
            self.most_memory = self.most_memory.max(store.size().total());
        }
        self.behind.retain(|&id, absence| {
            let both = absence.goal.as_ref().zip(store_of(world.node(id)));
            if !both.is_some_and(|(goal, store)| version(store).covers(goal)) {
                return true;
            }
            let bytes = tally(world).received_bytes.remove(&id).unwrap_or(0);
            if self.costliest.is_none() || bytes > self.most_bytes {
                self.most_bytes = bytes;
                self.costliest = Some(Period::between(absence.from, world.now()));
            }
            false
        });
    }

    fn is_answered(&self, _: &World) -> bool {
        self.behind.values().all(|absence| absence.goal.is_none())
    }

    fn read(&mut self, _: &mut World) -> Reading {
        let behind = self.behind.values().find(|absence| absence.goal.is_some());
        let unfinished = behind.map(|absence| Period::unfinished(absence.from));
        Reading {
            values: vec![
                real(self.most_tombstones as u64),
                real(self.most_memory as u64),
                unfinished.map_or(real(self.most_bytes), |_| f64::INFINITY),
            ],
            period: unfinished.or(self.costliest),
        }
    }
}

impl Absences {
    /// Notes the nodes that a fault has taken away, and those that a repair has brought back.
    fn follow_absences(&mut self, world: &mut World) {
        for id in world.scenario().node_ids() {
            if !has_started(world.node(id)) {
                self.behind.remove(&id);
            } else if !is_present(world, id) {
                let from = world.now();
                let absence = self.behind.entry(id);
                absence.or_insert(Absence { from, goal: None }).goal = None;
            } else if let Some(absence) = self.behind.get_mut(&id)
                && absence.goal.is_none()
            {
                absence.goal = Some(version_near(world, id));
                tally(world).received_bytes.entry(id).or_default();
            }
        }
    }
}

fn has_started(node: &Node) -> bool {
    !matches!(node.process, Process::Absent | Process::Starting { .. })
}

/// Returns whether a node runs, and its links to a majority of the fleet are not cut.
fn is_present(world: &World, id: NodeId) -> bool {
    let fleet = || world.nodes.iter().filter(|node| has_started(node));
    let linked = fleet().filter(|other| are_linked(world, id, other.id));
    world.node(id).can_step() && 2 * linked.count() > fleet().count()
}

/// Returns the events of all running replicas that a node is linked to.
fn version_near(world: &World, id: NodeId) -> VersionVector {
    let is_near = |node: &&Node| node.can_step() && are_linked(world, id, node.id);
    let mut all = VersionVector::new();
    for store in world.nodes.iter().filter(is_near).filter_map(store_of) {
        all.join(&version(store));
    }
    all
}

fn store_of(node: &Node) -> Option<&Store> {
    Some(node.replica.as_ref()?.store())
}

/// Returns a store's version with the closed replicas written out, so that it compares across membership tables.
fn version(store: &Store) -> VersionVector {
    store.table().expand(store.context())
}
