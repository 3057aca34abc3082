//! What happens between the nodes: messages arrive or do not, and time passes.

use std::collections::VecDeque;
use std::mem;

use quorate_base::{Micros, NodeId};
use quorate_raft::{Body, Input, Message, Role, StepError};

use super::{Cluster, Selector};

/// So many messages or ticks come to an end.
const MOST_ROUNDS: usize = 100_000;

impl Cluster {
    /// A message arrives, unless its link is cut or the receiver is down.
    pub fn deliver(&mut self, message: Message) {
        if self.cut.contains(&(message.from, message.to)) || !self.is_up(message.to) {
            return;
        }
        // A request may be impossible, and the answer of a node that was removed is void.
        let is_request = matches!(
            message.body,
            Body::Propose { .. } | Body::TransferLeadership { .. }
        );
        match self.input(message.to, Input::Receive(message)) {
            Err(StepError::UnknownSender { .. }) => {}
            Err(_) if is_request => {}
            other => drop(other.unwrap()),
        }
    }

    /// A message arrives that no node has sent.
    pub fn forge(&mut self, from: NodeId, to: NodeId, term: u64, body: Body) {
        self.deliver(Message {
            from,
            to,
            term,
            body,
        });
    }

    /// Delivers all messages, and those that they lead to, in order.
    pub fn settle(&mut self) {
        if mem::take(&mut self.is_manual) {
            for id in self.ids() {
                self.serve(id);
            }
            self.settle();
            self.is_manual = true;
            return;
        }
        for _ in 0..MOST_ROUNDS {
            let Some(message) = self.wire.pop_front() else {
                return;
            };
            self.deliver(message);
        }
        panic!("the nodes never stop sending");
    }

    /// Lets time pass: each node ticks when it wants to, and messages take no time.
    pub fn run(&mut self, span: Micros) {
        let end = self.now + span;
        for _ in 0..MOST_ROUNDS {
            self.settle();
            match self.next_tick() {
                Some((at, id)) if at <= end && !self.ledger.has_fresh() => {
                    self.now = self.now.max(at);
                    self.input(id, Input::Tick).unwrap();
                }
                _ => {
                    self.now = end;
                    return;
                }
            }
        }
        panic!("a deadline does not advance");
    }

    /// Lets a node call an election after the others have lost patience with their leader.
    pub fn campaign(&mut self, id: NodeId) {
        self.now = self.now + self.nodes[&id].config.election_timeout;
        self.input(id, Input::Campaign).unwrap();
        self.settle();
    }

    /// Makes a node the leader.
    pub fn elect(&mut self, id: NodeId) {
        self.campaign(id);
        assert_eq!(self.raft(id).role(), Role::Leader, "{id} was not elected");
    }

    /// Takes the messages on the wire that are `wanted`.
    pub fn take(&mut self, wanted: impl Fn(&Message) -> bool) -> Vec<Message> {
        let (taken, left) = self.wire.drain(..).partition(wanted);
        self.wire = left;
        Vec::from_iter::<VecDeque<Message>>(taken)
    }

    /// Cuts the links between two nodes, both ways.
    pub fn cut_pair(&mut self, one: NodeId, other: NodeId) {
        self.cut.extend([(one, other), (other, one)]);
    }

    /// Cuts every link between a node and the others.
    pub fn isolate(&mut self, id: NodeId) {
        for other in self.ids() {
            self.cut_pair(id, other);
        }
    }

    /// Loses these messages, now and from now on.
    pub fn lose(&mut self, selector: Selector) {
        self.wire.retain(|message| !selector.matches(message));
        self.filter.losses.push(selector);
    }

    /// Holds these messages back, now and from now on.
    pub fn hold(&mut self, selector: Selector) {
        let held = self.take(|message| selector.matches(message));
        self.filter.held.extend(held);
        self.filter.holds.push(selector);
    }

    /// Sends on what was held back.
    pub fn release(&mut self) {
        self.wire.append(&mut self.filter.held);
        self.filter.holds.clear();
    }

    /// Loses nothing any more.
    pub fn heal(&mut self) {
        self.cut.clear();
        self.filter.losses.clear();
    }

    /// When the next node wants to tick.
    fn next_tick(&self) -> Option<(Micros, NodeId)> {
        let ticks = self.nodes.iter().filter_map(|(id, node)| {
            let deadline = u128::from(node.raft.as_ref()?.next_deadline()?.0);
            let at = (deadline * 1_000_000).div_ceil(rate(node.clock_error));
            Some((Micros(u64::try_from(at).unwrap()), *id))
        });
        ticks.min()
    }

    /// What the clock of a node shows.
    pub(super) fn clock(&self, id: NodeId) -> Micros {
        let shown = u128::from(self.now.0) * rate(self.nodes[&id].clock_error) / 1_000_000;
        Micros(u64::try_from(shown).unwrap())
    }
}

/// How many millionths of a second such a clock counts in a second.
fn rate(clock_error: i64) -> u128 {
    u128::try_from(1_000_000 + clock_error).unwrap()
}
