//! The workload that keeps the set at a constant size while its elements change, and so creates tombstones steadily.
//!
//! By default one node makes all of these edits, because another might not have received the chosen element yet.

use quorate_base::{Micros, NodeId};
use quorate_replica::Input;

use super::World;
use crate::node::Node;
use crate::queue::Event;
use crate::values;

/// The node that adds the initial elements.
const FIRST: NodeId = NodeId(1);

/// The numbers of the elements that this workload has put into the set.
#[derive(Clone, Debug, Default)]
pub(super) struct Elements {
    live: Vec<u64>,
    next: u64,
}

impl World {
    /// Adds the initial elements, if the workload replaces elements.
    pub(super) fn fill_set(&mut self) {
        let workload = &self.env.scenario.workload;
        if workload.replacements_per_second_milli == 0 {
            return;
        }
        let (elements, bytes) = (u64::from(workload.elements), workload.element_bytes);
        self.elements = Elements {
            live: (0..elements).collect(),
            next: elements,
        };
        // These writes take no time. With a sync for each, a large set would keep the disk busy for minutes.
        let disk = &mut self.nodes[FIRST].disk;
        (disk.sync_min, disk.sync_max) = (Micros::ZERO, Micros::ZERO);
        for number in 0..elements {
            self.step_replica(FIRST, Input::Mutate(values::add(&name(number, bytes))));
        }
        self.nodes[FIRST].disk = self.env.scenario.disk;
    }

    /// Removes a random element, adds a new one and schedules the next replacement. Returns the node that did so.
    pub(super) fn replace_element(&mut self) -> Option<NodeId> {
        self.clients.schedule(&mut self.env, Event::Replacement);
        // Removing the oldest would leave the live events in one range, and make a full state unrealistically small.
        let place = self.clients.draw_index(self.elements.live.len());
        let bytes = self.env.scenario.workload.element_bytes;
        let old = name(self.elements.live[place], bytes);
        let id = self.choose_editor(&old)?;
        self.step_replica(id, Input::Mutate(values::remove(&old)));
        let number = self.elements.next;
        self.elements.next += 1;
        self.elements.live[place] = number;
        self.step_replica(id, Input::Mutate(values::add(&name(number, bytes))));
        Some(id)
    }

    /// Returns the node that replaces an element: a random one that has it, or else the ready one with the lowest ID.
    fn choose_editor(&mut self, element: &str) -> Option<NodeId> {
        let ready = || (self.nodes.iter()).filter(|node| node.is_ready() && node.can_step());
        let lowest = ready().next()?.id;
        if !self.env.scenario.workload.replace_anywhere {
            return Some(lowest);
        }
        let path = values::element_path(element);
        let has_it = |node: &&Node| {
            (node.replica.as_ref()).is_some_and(|replica| replica.store().is_live_under(&path))
        };
        let holders: Vec<NodeId> = ready().filter(has_it).map(|node| node.id).collect();
        let drawn = holders.get(self.clients.draw_index(holders.len()));
        Some(drawn.copied().unwrap_or(lowest))
    }
}

fn name(number: u64, bytes: u32) -> String {
    values::sized_element(number, bytes).unwrap_or_else(|| format!("entry {}", number + 1))
}
