//! Measures how long an edit takes to reach every connected replica, and the traffic that this costs.

use std::collections::{BTreeMap, VecDeque};

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Dot, ReplicaId, Store};

use super::{Meter, Period, Reading, are_linked, is_disturbed, real, seconds, tally};
use crate::measure::timing;
use crate::node::Node;
use crate::world::World;

pub(super) struct Merges {
    /// The edits that are still spreading, by author and oldest first. Replicas receive them in that order.
    spreading: BTreeMap<ReplicaId, VecDeque<Edit>>,
    longest: Option<Period>,
    disturbances_seen: u64,
    waits_for_all: bool,
    /// The last of the set's initial elements, until the replicas have it, and the earliest end of that copying.
    first_copy: Option<Edit>,
    /// The traffic is counted between these two moments.
    from: Traffic,
    to: Traffic,
}

struct Edit {
    dot: Dot,
    at: Micros,
}

/// The bytes that were sent up to a time.
#[derive(Default)]
struct Traffic {
    at: Micros,
    bytes: u64,
}

impl Merges {
    pub(super) fn new(world: &World) -> Self {
        let scenario = world.scenario();
        let stores = world.nodes.iter().filter_map(member_store);
        let initial = stores.flat_map(|store| store.context().iter()).next();
        let end_of_edits = Some(scenario.workload.until)
            .filter(|end| *end > Micros::ZERO && timing::edit_rate(&scenario.workload) > 0);
        Self {
            spreading: BTreeMap::new(),
            longest: None,
            disturbances_seen: 0,
            waits_for_all: false,
            first_copy: initial.map(|(replica, counter)| Edit {
                dot: Dot::new(replica, counter),
                // A fixed start gives all rows the same time of edits, whose slowest one counts.
                at: timing::first_copy(scenario),
            }),
            from: Traffic::default(),
            to: Traffic {
                at: end_of_edits.unwrap_or(Micros::MAX).min(scenario.until),
                bytes: 0,
            },
        }
    }

    /// Counts the traffic, and starts afresh once the replicas have the initial elements. If that takes until the edits
    /// end, the cluster was never warm, and the whole run counts.
    fn follow_traffic(&mut self, world: &mut World) {
        let (at, bytes) = (world.now(), tally(world).sent_bytes.unwrap_or(0));
        if at > self.to.at {
            return;
        }
        self.to.bytes = bytes;
        let is_done = |copy: &mut Edit| at >= copy.at && !can_spread(world, copy.dot);
        if at < self.to.at && self.first_copy.take_if(is_done).is_some() {
            self.from = Traffic { at, bytes };
            self.spreading.clear();
            self.longest = None;
        }
    }
}

impl Meter for Merges {
    fn observe(&mut self, world: &mut World) {
        self.follow_traffic(world);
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
                && !(self.waits_for_all && is_missing(world, edit.dot))
            {
                Period::between(edit.at, now).keep_if_longer(&mut self.longest);
                edits.pop_front();
            }
        }
    }

    fn wait_for_all_replicas(&mut self) {
        self.waits_for_all = true;
    }

    fn is_answered(&self, _: &World) -> bool {
        self.spreading.values().all(VecDeque::is_empty)
    }

    fn read(&mut self, _: &mut World) -> Reading {
        for edit in self.spreading.values().filter_map(VecDeque::front) {
            Period::unfinished(edit.at).keep_if_longer(&mut self.longest);
        }
        let time = self.to.at.since(self.from.at).max(Micros(1));
        Reading {
            values: vec![
                self.longest.map_or(0.0, Period::seconds),
                real(self.to.bytes - self.from.bytes) / seconds(time),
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

/// Returns whether any replica lacks an event that another has. One that is down counts, as its disk may lack it.
fn is_missing(world: &World, dot: Dot) -> bool {
    let has_event = |node: &Node| {
        let store = node.replica.as_ref().filter(|_| node.is_up())?.store();
        Some(store.table().seen(dot, store.context()))
    };
    let any = |wanted| world.nodes.iter().any(|it| has_event(it) == Some(wanted));
    world.nodes.iter().any(Node::is_crashed) || any(true) && any(false)
}

/// Returns the store of a running replica, unless it waits to be admitted.
fn member_store(node: &Node) -> Option<&Store> {
    let store = node.replica.as_ref().filter(|_| node.can_step())?.store();
    (store.retired().is_none() && store.table().admits(store.replica())).then_some(store)
}
