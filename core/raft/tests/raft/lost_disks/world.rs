//! The network, the faults, and an operator who replaces the node that has lost data.
//!
//! An excluded node keeps running and reconnecting until it is replaced, which is the worst case for the others.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use quorate_base::{Micros, NodeId, Random};
use quorate_raft::roster::DiskId;
use quorate_raft::{
    Config, Input, MemberChange, Membership, MembershipChange, Role, SnapshotOutcome, Standing,
};
use quorate_testkit::group;

use super::node::{Flaw, Frame, Node, Storage};
use super::oracle::{Oracle, Violation};

const TICK: Micros = Micros::from_millis(15);

/// One direction of a connection: the disk that the sender presented, and the frames in flight.
type Link = (Option<DiskId>, VecDeque<Frame>);

pub(super) struct World {
    random: Random,
    flaw: Option<Flaw>,
    now: Micros,
    founders: u64,
    nodes: BTreeMap<NodeId, Node>,
    links: BTreeMap<(NodeId, NodeId), Link>,
    cuts: BTreeSet<(NodeId, NodeId)>,
    /// The node that has lost data, until its replacement is a voter.
    victim: Option<NodeId>,
    replaced: u64,
    oracle: Oracle,
}

impl World {
    pub(super) fn new(seed: u64, flaw: Option<Flaw>) -> Self {
        Self {
            random: Random::new(seed),
            flaw,
            now: Micros::ZERO,
            founders: if seed % 4 == 3 { 5 } else { 3 },
            nodes: BTreeMap::new(),
            links: BTreeMap::new(),
            cuts: BTreeSet::new(),
            victim: None,
            replaced: 0,
            oracle: Oracle::default(),
        }
    }

    /// Returns how many nodes were replaced.
    pub(super) fn run(mut self) -> Result<u64, Violation> {
        for id in (1..=self.founders).map(NodeId) {
            self.start(id, None)?;
        }
        // At first the nodes know of each other only through node 1.
        self.cuts = self
            .pairs()
            .into_iter()
            .filter(|(low, _)| low.0 != 1)
            .collect();
        self.advance(50)?;
        for _ in 0..12 {
            self.inject_faults()?;
            let ticks = 5 + self.random.below(60);
            self.advance(ticks)?;
            self.operate()?;
        }
        self.cuts.clear();
        let goal = self.oracle.commits() + 3;
        for _ in 0..100 {
            self.advance(10)?;
            self.operate()?;
            if self.victim.is_none()
                && self
                    .nodes
                    .values()
                    .all(|node| node.raft.applied_index() >= goal)
            {
                return Ok(self.replaced);
            }
        }
        Err(Violation::NoRecovery)
    }

    fn inject_faults(&mut self) -> Result<(), Violation> {
        let pairs = self.pairs().into_iter();
        self.cuts = pairs.filter(|_| self.random.chance(400)).collect();
        self.links
            .retain(|(from, to), _| !self.cuts.contains(&(*from.min(to), *from.max(to))));
        for id in self.ids() {
            if !self.random.chance(250) {
                continue;
            }
            let mut storage = self.stop(id);
            if self.victim.is_none() && self.random.chance(500) {
                self.victim = Some(id);
                storage = storage.filter(|_| self.random.chance(400));
                if let Some(storage) = &mut storage {
                    storage.damage(&mut self.random);
                }
            }
            self.start(id, storage)?;
        }
        Ok(())
    }

    /// Takes the next step towards replacing the victim.
    fn operate(&mut self) -> Result<(), Violation> {
        let leaders = self
            .nodes
            .values()
            .map(|node| &node.raft)
            .filter(|raft| raft.role() == Role::Leader);
        let (Some(victim), Some(raft)) = (self.victim, leaders.max_by_key(|raft| raft.term()))
        else {
            return Ok(());
        };
        let (leader, new) = (raft.id(), NodeId(self.founders + self.replaced + 1));
        let has_log = raft
            .progress(new)
            .is_some_and(|progress| progress.match_index > 0);
        let change = match [victim, new].map(|node| raft.membership().standing(node)) {
            [Standing::Voter, _] => MemberChange::Remove(victim),
            [_, Standing::Outsider] => MemberChange::AddLearner(new),
            [_, Standing::Learner] if has_log => MemberChange::AddVoter(new),
            [_, Standing::Voter] => {
                self.stop(victim);
                self.victim = None;
                self.replaced += 1;
                return Ok(());
            }
            _ => return Ok(()),
        };
        if !self.nodes.contains_key(&new) {
            self.start(new, None)?;
        }
        let input = Input::ProposeMembership {
            change: MembershipChange::one(change),
        };
        self.nodes
            .get_mut(&leader)
            .unwrap()
            .step(self.now, input, &mut self.oracle)
    }

    fn advance(&mut self, ticks: u64) -> Result<(), Violation> {
        for _ in 0..ticks {
            self.now = self.now + TICK;
            self.connect()?;
            for ((_, to), (disk, frames)) in &mut self.links {
                while self.random.chance(850)
                    && let Some(frame) = frames.pop_front()
                {
                    self.nodes.get_mut(to).unwrap().receive(
                        self.now,
                        *disk,
                        frame,
                        &mut self.oracle,
                    )?;
                }
            }
            for id in self.ids() {
                self.run_node(id)?;
            }
        }
        Ok(())
    }

    fn run_node(&mut self, id: NodeId) -> Result<(), Violation> {
        let (node, oracle) = (self.nodes.get_mut(&id).unwrap(), &mut self.oracle);
        node.step(self.now, Input::Tick, oracle)?;
        if self.random.chance(20) {
            let payload = self.random.next_u64().to_le_bytes().into();
            node.step(self.now, Input::Propose { payload }, oracle)?;
        }
        if self.random.chance(700) {
            node.sync(self.now, oracle)?;
        }
        for (to, frame) in node.outbox.drain(..) {
            for ((from, peer), (_, frames)) in &mut self.links {
                if *from == id && to.is_none_or(|to| to == *peer) {
                    frames.push_back(frame.clone());
                }
            }
        }
        Ok(())
    }

    fn connect(&mut self) -> Result<(), Violation> {
        for (a, b) in self.pairs() {
            if self.cuts.contains(&(a, b)) || self.links.contains_key(&(a, b)) {
                continue;
            }
            let mut accepted = Vec::new();
            for (from, to) in [(a, b), (b, a)] {
                let (disk, node) = (
                    self.nodes[&from].storage.id,
                    self.nodes.get_mut(&to).unwrap(),
                );
                match node.accept(from, disk) {
                    Ok(disk) => accepted.push(((from, to), (disk, VecDeque::new()))),
                    Err(_) if self.victim == Some(from) => {}
                    Err(_) => return Err(Violation::HealthyNodeRejected),
                }
                let lost = Input::SnapshotSent {
                    to: from,
                    outcome: SnapshotOutcome::Failed,
                };
                node.step(self.now, lost, &mut self.oracle)?;
            }
            if accepted.len() == 2 {
                self.links.extend(accepted);
            }
        }
        Ok(())
    }

    /// Starts a node, on an empty disk if it has none.
    fn start(&mut self, id: NodeId, storage: Option<Storage>) -> Result<(), Violation> {
        let initial = if id.0 <= self.founders {
            group(self.founders)
        } else {
            Membership::default()
        };
        let storage = storage.unwrap_or_else(|| Storage::new(initial, &mut self.random));
        let config = Config {
            seed: self.random.next_u64(),
            ..Config::new(id)
        };
        if let Some(node) = Node::start(config, storage, self.now, self.flaw) {
            self.nodes.insert(id, node);
        } else if self.victim != Some(id) {
            return Err(Violation::HealthyNodeRejected);
        }
        Ok(())
    }

    fn stop(&mut self, id: NodeId) -> Option<Storage> {
        self.links.retain(|(from, to), _| *from != id && *to != id);
        Some(self.nodes.remove(&id)?.crash(&mut self.random))
    }

    fn ids(&self) -> Vec<NodeId> {
        self.nodes.keys().copied().collect()
    }

    fn pairs(&self) -> Vec<(NodeId, NodeId)> {
        let all = self
            .nodes
            .keys()
            .flat_map(|a| self.nodes.keys().map(|b| (*a, *b)));
        all.filter(|(a, b)| a < b).collect()
    }
}
