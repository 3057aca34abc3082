//! The workload that keeps the set at a constant size while its elements change, and so creates tombstones steadily.
//!
//! One node makes all of these edits, because another might not have received the oldest element yet.

use quorate_base::NodeId;
use quorate_replica::{Input, Mutation};

use super::World;
use crate::queue::Event;
use crate::values;

impl World {
    /// Adds the initial elements, if the workload replaces elements.
    pub(super) fn fill_set(&mut self) {
        let workload = &self.env.scenario.workload;
        if workload.replacements_per_second_milli > 0 {
            for number in 0..u64::from(workload.elements) {
                self.edit(values::add(&name(number)));
            }
        }
    }

    /// Removes the oldest element, adds a new one and schedules the next replacement. Returns the node that did so.
    pub(super) fn replace_element(&mut self) -> Option<NodeId> {
        self.clients.schedule(&mut self.env, Event::Replacement);
        let oldest = self.replaced;
        self.edit(values::remove(&name(oldest)))?;
        self.replaced += 1;
        let elements = u64::from(self.env.scenario.workload.elements);
        self.edit(values::add(&name(oldest + elements)))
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
