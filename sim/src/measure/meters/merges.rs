//! Measures how long an edit takes to reach every connected replica, and the traffic that this costs.

use std::collections::{BTreeMap, VecDeque};

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Dot, ReplicaId, Store};

use super::{Meter, Period, Reading, are_linked, is_disturbed, per_second, tally};
use crate::node::Node;
use crate::world::World;

#[derive(Default)]
pub(super) struct Merges {
    /// The edits that are still spreading, by author and oldest first. Replicas receive them in that order.
    spreading: BTreeMap<ReplicaId, VecDeque<Edit>>,
    longest: Option<Period>,
    disturbances_seen: u64,
}

struct Edit {
    dot: Dot,
    at: Micros,
}

impl Meter for Merges {
    fn observe(&mut self, world: &mut World) {
        let is_changed = std::mem::take(&mut tally(world).is_changed);
        if !is_disturbed(world, &mut self.disturbances_seen) && !is_changed {
            return;
        }
        let now = world.now();
        for dot in tally(world).edits.drain(..) {
            let edits = self.spreading.entry(dot.replica).or_default();
            edits.push_back(Edit { dot, at: now });
        }
        for edits in self.spreading.values_mut() {
            while let Some(edit) = edits.front()
                && !can_spread(world, edit.dot)
            {
                Period::between(edit.at, now).keep_if_longer(&mut self.longest);
                edits.pop_front();
            }
        }
    }

    fn read(&mut self, world: &mut World) -> Reading {
        for edit in self.spreading.values().filter_map(VecDeque::front) {
            Period::unfinished(edit.at).keep_if_longer(&mut self.longest);
        }
        let bytes = tally(world).sent_bytes.unwrap_or(0);
        Reading {
            values: vec![
                self.longest.map_or(0.0, Period::seconds),
                per_second(bytes, world),
            ],
            period: self.longest,
        }
    }
}

/// Returns whether a replica lacks an event, although it is linked to one that has it.
fn can_spread(world: &World, dot: Dot) -> bool {
    let replicas = |has_event: bool| {
        let matches = move |store: &Store| store.table().seen(dot, store.context()) == has_event;
        let nodes = world.nodes.iter();
        let matching = nodes.filter(move |node| member_store(node).is_some_and(matches));
        matching.map(|node| node.id)
    };
    let is_near_holder = |id: NodeId| replicas(true).any(|holder| are_linked(world, holder, id));
    replicas(false).any(is_near_holder)
}

/// Returns the store of a running replica, unless it waits to be admitted.
fn member_store(node: &Node) -> Option<&Store> {
    let store = node.replica.as_ref().filter(|_| node.can_step())?.store();
    (store.retired().is_none() && store.table().admits(store.replica())).then_some(store)
}
