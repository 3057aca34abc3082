//! A first start in which one founder is given other voters or another state, until the operator creates it again.

use quorate_base::NodeId;
use quorate_host::Framing;

use super::nemesis::Repair;
use super::{Checked, ELECTION_TIMEOUT, Event, World};
use crate::disk::Disk;

/// A founder that has been given other voters or another initial state than the rest.
pub(super) struct Stray {
    node: NodeId,
    voters: Vec<NodeId>,
    state: u64,
}

impl World {
    /// Gives one founder a list that lacks some of the others, or another initial state.
    pub(super) fn mislead_founder(&mut self) {
        let node = self.pick_node();
        let mut voters = self.nemesis.members.clone();
        let omitted = voters.iter().copied().find(|it| *it != node);
        // A durable state has no first state. With JSON, the nodes of different releases compare nothing.
        let is_compared = self.framing == Framing::Binary
            && !self.servers.iter().any(|it| it.database.is_durable());
        let state = u64::from(is_compared && self.random.chance(500));
        if state == 0 {
            voters.retain(|it| *it == node || (Some(*it) != omitted && self.random.chance(300)));
        }
        self.nemesis.stray = Some(Stray {
            node,
            voters,
            state,
        });
        self.coverage.stray_founders += 1;
        let at = self.now + ELECTION_TIMEOUT.times(5) + self.delay(ELECTION_TIMEOUT.times(5));
        self.at(at, Event::Repair(Repair::Founder));
    }

    /// Returns the voters with which a node is created. One that joins has none.
    pub(super) fn voters_of(&self, node: NodeId) -> Vec<NodeId> {
        let founders = 1..=self.setup.nodes as u64;
        match &self.nemesis.stray {
            Some(stray) if stray.node == node => stray.voters.clone(),
            _ if founders.contains(&node.0) => founders.map(NodeId).collect(),
            _ => Vec::new(),
        }
    }

    /// Returns whether a node is in a group of its own. It gets no requests, and has its own terms.
    pub(super) fn is_stray(&self, node: NodeId) -> bool {
        self.nemesis
            .stray
            .as_ref()
            .is_some_and(|it| it.node == node)
    }

    pub(super) fn stray_state(&self, node: NodeId) -> Option<u64> {
        let stray = self.nemesis.stray.as_ref();
        stray.filter(|it| it.node == node).map(|it| it.state)
    }

    pub(super) fn correct_founder(&mut self) {
        if let Some(Stray { node, .. }) = self.nemesis.stray.take() {
            self.kill(node, ELECTION_TIMEOUT);
            self.server_mut(node).disk = Disk::default();
            self.server_mut(node).database.bookmark.clear();
        }
    }

    /// Checks a node that executes a command or answers a linearizable read. The stray founder could do the same.
    pub(super) fn check_founders(&self) -> Checked {
        match &self.nemesis.stray {
            Some(Stray { node, .. }) => Err(format!(
                "the group serves requests, although its founder {node} is in another group"
            )),
            None => Ok(()),
        }
    }
}
