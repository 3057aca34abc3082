//! The collection of a world's nodes, indexed by ID.

use std::ops::{Index, IndexMut};

use quorate_base::NodeId;

use crate::node::{Node, Process};

/// Every node that can exist in the run, including absent workers, sorted by ID.
#[derive(Clone, Debug)]
pub(crate) struct Nodes(Vec<Node>);

impl Nodes {
    /// Returns whether every other running replica lacks some event that the replica of node `id` has.
    pub(super) fn has_unshared_events(&self, id: NodeId) -> bool {
        let seen = |node: &Node| {
            let store = node.replica.as_ref()?.store();
            Some(store.table().expand(store.context()))
        };
        let others = self.iter().filter(|node| node.id != id);
        seen(&self[id]).is_some_and(|own| others.filter_map(seen).all(|other| !other.covers(&own)))
    }

    /// Iterates over the nodes in order of ID.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Node> {
        self.0.iter()
    }

    /// Iterates mutably over the nodes in order of ID.
    pub(crate) fn iter_mut(&mut self) -> impl Iterator<Item = &mut Node> {
        self.0.iter_mut()
    }

    /// Returns how many nodes have been ordered and not switched off.
    pub(crate) fn fleet_size(&self) -> usize {
        let present = self.iter().filter(|node| node.process != Process::Absent);
        present.count()
    }

    /// Returns the leader with the highest term.
    pub(crate) fn leader(&self) -> Option<NodeId> {
        let leaders = self.iter().filter(|node| node.leads());
        let newest = leaders.max_by_key(|node| node.last.term);
        newest.map(|node| node.id)
    }
}

impl FromIterator<Node> for Nodes {
    fn from_iter<I: IntoIterator<Item = Node>>(nodes: I) -> Self {
        Self(nodes.into_iter().collect())
    }
}

impl Index<NodeId> for Nodes {
    type Output = Node;

    fn index(&self, id: NodeId) -> &Node {
        &self.0[position(id)]
    }
}

impl IndexMut<NodeId> for Nodes {
    fn index_mut(&mut self, id: NodeId) -> &mut Node {
        &mut self.0[position(id)]
    }
}

fn position(id: NodeId) -> usize {
    usize::try_from(id.0 - 1).expect("node ids are small")
}
