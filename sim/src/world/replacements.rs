//! The workload that keeps the set at a constant size while its elements change, and so creates tombstones steadily.
//!
//! One node makes all of these edits, because another might not have received the chosen element yet.

use quorate_base::{Micros, NodeId};
use quorate_replica::{Input, Mutation};

use super::World;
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
        let elements = u64::from(workload.elements);
        self.elements = Elements {
            live: (0..elements).collect(),
            next: elements,
        };
        // These writes take no time. With a sync for each, a large set would keep the disk busy for minutes.
        let disk = &mut self.nodes[FIRST].disk;
        (disk.sync_min, disk.sync_max) = (Micros::ZERO, Micros::ZERO);
        for number in 0..elements {
            self.step_replica(FIRST, Input::Mutate(values::add(&name(number))));
        }
        self.nodes[FIRST].disk = self.env.scenario.disk;
    }

    /// Removes a random element, adds a new one and schedules the next replacement. Returns the node that did so.
    pub(super) fn replace_element(&mut self) -> Option<NodeId> {
        self.clients.schedule(&mut self.env, Event::Replacement);
        // Removing the oldest would leave the live events in one range, and make a full state unrealistically small.
        let place = self.clients.draw_index(self.elements.live.len());
        self.edit(values::remove(&name(self.elements.live[place])))?;
        let number = self.elements.next;
        self.elements.next += 1;
        self.elements.live[place] = number;
        self.edit(values::add(&name(number)))
    }

    /// Makes an edit at the ready node with the lowest ID, if there is one.
    fn edit(&mut self, mutation: Mutation) -> Option<NodeId> {
        let node = (self.nodes.iter()).find(|node| node.is_ready() && node.can_step())?;
        let id = node.id;
        self.step_replica(id, Input::Mutate(mutation));
        Some(id)
    }
}

fn name(number: u64) -> String {
    format!("entry {}", number + 1)
}
