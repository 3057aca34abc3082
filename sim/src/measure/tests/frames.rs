//! A complete record of a run, with one frame after each event. Unlike a meter, it skips no event and keeps no summary.

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Dot, VersionVector};

use crate::node::Node;
use crate::tally::Tally;
use crate::{Recording, Scenario, World};

pub(super) struct Frame {
    pub(super) at: Micros,
    /// The number of the scenario's actions so far.
    pub(super) actions: usize,
    /// The leader of the highest term so far, as it was last seen in office.
    pub(super) leader: Option<Leader>,
    pub(super) nodes: Vec<NodeFrame>,
    /// The edits of this event.
    pub(super) edits: Vec<Dot>,
    pub(super) sent_bytes: u64,
    cuts: Vec<(NodeId, NodeId)>,
    /// The directions that lose every message.
    losses: Vec<(NodeId, NodeId)>,
}

#[derive(Clone, Copy)]
pub(super) struct Leader {
    id: NodeId,
    pub(super) term: u64,
    pub(super) last_index: u64,
    pub(super) commit_index: u64,
    pub(super) has_own_commit: bool,
}

pub(super) struct NodeFrame {
    id: NodeId,
    pub(super) is_up: bool,
    pub(super) can_step: bool,
    /// `None` if the node has no replica, or one that waits to be admitted.
    admitted: Option<VersionVector>,
    pub(super) version: Option<VersionVector>,
    pub(super) tombstones: u64,
    pub(super) memory_bytes: u64,
    pub(super) received_bytes: u64,
}

pub(super) fn record(scenario: &Scenario) -> Vec<Frame> {
    let mut world = World::new(scenario.clone(), None, Recording::Off).unwrap();
    world.env.tally = Some(Box::new(Tally {
        sent_bytes: Some(0),
        received_bytes: scenario.node_ids().map(|id| (id, 0)).collect(),
        ..Tally::default()
    }));
    let mut frames = vec![Frame::of(&mut world, None)];
    while world.step() {
        let leader = frames.last().unwrap().leader;
        frames.push(Frame::of(&mut world, leader));
    }
    frames
}

impl Frame {
    fn of(world: &mut World, earlier: Option<Leader>) -> Self {
        let edits = std::mem::take(&mut world.env.tally.as_mut().unwrap().edits);
        let (tally, network) = (world.env.tally.as_ref().unwrap(), &world.env.network);
        let ids = || world.scenario().node_ids();
        let directions = || ids().flat_map(|from| ids().map(move |to| (from, to)));
        let raft = world.leader().and_then(|id| world.node(id).raft());
        let leader = raft.map(|raft| Leader {
            id: raft.id(),
            term: raft.term(),
            last_index: raft.last_index(),
            commit_index: raft.commit_index(),
            has_own_commit: raft.log().term_at(raft.commit_index()) == Some(raft.term()),
        });
        let nodes = world.nodes.iter();
        Self {
            at: world.now(),
            actions: world.next_action(),
            leader: earlier.into_iter().chain(leader).max_by_key(|it| it.term),
            nodes: nodes.map(|node| NodeFrame::of(node, tally)).collect(),
            edits,
            sent_bytes: tally.sent_bytes.unwrap(),
            cuts: directions()
                .filter(|(a, b)| network.is_cut(*a, *b))
                .collect(),
            losses: directions()
                .filter(|(a, b)| a != b && network.link(*a, *b).loss_permille == 1_000)
                .collect(),
        }
    }

    pub(super) fn node(&self, id: NodeId) -> &NodeFrame {
        self.nodes.iter().find(|node| node.id == id).unwrap()
    }

    /// Returns the nodes whose link to `id` is cut in neither direction, and that node itself.
    fn linked(&self, id: NodeId) -> impl Iterator<Item = &NodeFrame> {
        (self.nodes.iter()).filter(move |other| !has_link(&self.cuts, id, other.id))
    }

    pub(super) fn has_majority(&self, id: NodeId, works: fn(&NodeFrame) -> bool) -> bool {
        let reached =
            (self.linked(id)).filter(|it| works(it) && !has_link(&self.losses, id, it.id));
        works(self.node(id)) && 2 * reached.count() > self.nodes.len()
    }

    pub(super) fn leader_has_majority(&self, works: fn(&NodeFrame) -> bool) -> bool {
        (self.leader).is_some_and(|leader| self.has_majority(leader.id, works))
    }

    pub(super) fn is_present(&self, id: NodeId) -> bool {
        self.node(id).can_step && 2 * self.linked(id).count() > self.nodes.len()
    }

    /// Returns the events of the running replicas that a node is linked to.
    pub(super) fn events_near(&self, id: NodeId) -> VersionVector {
        let mut all = VersionVector::new();
        for node in self.linked(id).filter(|node| node.can_step) {
            node.version.iter().for_each(|version| all.join(version));
        }
        all
    }

    /// Returns whether a running replica lacks an edit, and is linked to one that has it.
    pub(super) fn can_spread(&self, dot: Dot) -> bool {
        let has = |node: &NodeFrame| {
            let version = node.admitted.as_ref().filter(|_| node.can_step)?;
            Some(version.contains(dot))
        };
        let mut lacking = self.nodes.iter().filter(|node| has(node) == Some(false));
        lacking.any(|node| self.linked(node.id).any(|other| has(other) == Some(true)))
    }
}

impl NodeFrame {
    fn of(node: &Node, tally: &Tally) -> Self {
        let store = node.replica.as_ref().map(quorate_replica::Replica::store);
        let version = store.map(|store| store.table().expand(store.context()));
        let is_admitted =
            store.is_some_and(|it| it.retired().is_none() && it.table().admits(it.replica()));
        Self {
            id: node.id,
            is_up: node.is_up(),
            can_step: node.can_step(),
            admitted: version.clone().filter(|_| is_admitted),
            version,
            tombstones: store.map_or(0, |store| store.journal_len() as u64),
            memory_bytes: store.map_or(0, |store| store.size().total() as u64),
            received_bytes: tally.received_bytes[&node.id],
        }
    }
}

fn has_link(directions: &[(NodeId, NodeId)], a: NodeId, b: NodeId) -> bool {
    directions.contains(&(a, b)) || directions.contains(&(b, a))
}
