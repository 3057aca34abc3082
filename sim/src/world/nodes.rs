//! The nodes of a world.

use std::ops::{Index, IndexMut};

use quorate_base::NodeId;

use crate::node::{Node, Process};

/// All nodes there can be, in order of their ids.
#[derive(Clone, Debug)]
pub(crate) struct Nodes(Vec<Node>);

impl Nodes {
    /// The nodes, in order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Node> {
        self.0.iter()
    }

    /// The nodes, to be changed.
    pub(crate) fn iter_mut(&mut self) -> impl Iterator<Item = &mut Node> {
        self.0.iter_mut()
    }

    /// How many nodes have been ordered and not switched off.
    pub(crate) fn fleet_size(&self) -> usize {
        let present = self.iter().filter(|node| node.process != Process::Absent);
        present.count()
    }

    /// The node that leads the highest term.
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
        &self.0[place(id)]
    }
}

impl IndexMut<NodeId> for Nodes {
    fn index_mut(&mut self, id: NodeId) -> &mut Node {
        &mut self.0[place(id)]
    }
}

fn place(id: NodeId) -> usize {
    usize::try_from(id.0 - 1).expect("node ids are small")
}
