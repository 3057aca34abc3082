//! What happens between the nodes: messages arrive or do not, and time passes.

use std::collections::VecDeque;
use std::mem;

use quorate_base::{Micros, NodeId};
use quorate_raft::{Body, Input, Message, Role, StepError};

use super::{Cluster, Selector};

/// So many messages or ticks come to an end.
const MOST_ROUNDS: usize = 100_000;

impl Cluster {
    /// Delivers a message, or drops it if its link is cut or the receiver is down.
    ///
    /// # Panics
    ///
    /// If the receiver rejects the message, unless the sender is unknown or the message is a forwarded proposal or
    /// transfer request.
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

    /// Builds and delivers a message that no node has sent.
    pub fn forge(&mut self, from: NodeId, to: NodeId, term: u64, body: Body) {
        self.deliver(Message {
            from,
            to,
            term,
            body,
        });
    }

    /// Delivers all messages in order, including any that they cause, until none is in flight.
    ///
    /// # Panics
    ///
    /// If the nodes never stop sending.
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

    /// Runs the cluster for `span` of simulated time. Timers fire at their deadlines, and messages arrive instantly.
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

    /// Advances the clock by one election timeout, starts an election on the node `id`, and delivers all messages.
    ///
    /// # Panics
    ///
    /// If the node cannot campaign.
    pub fn campaign(&mut self, id: NodeId) {
        self.now = self.now + self.nodes[&id].config.election_timeout;
        self.input(id, Input::Campaign).unwrap();
        self.settle();
    }

    /// Runs an election that makes the node `id` the leader.
    ///
    /// # Panics
    ///
    /// If the node does not win.
    pub fn elect(&mut self, id: NodeId) {
        self.campaign(id);
        assert_eq!(self.raft(id).role(), Role::Leader, "{id} was not elected");
    }

    /// Removes and returns the messages in flight for which `wanted` returns `true`.
    pub fn take(&mut self, wanted: impl Fn(&Message) -> bool) -> Vec<Message> {
        let (taken, left) = self.wire.drain(..).partition(wanted);
        self.wire = left;
        Vec::from_iter::<VecDeque<Message>>(taken)
    }

    /// Cuts the link between two nodes in both directions.
    pub fn cut_pair(&mut self, one: NodeId, other: NodeId) {
        self.cut.extend([(one, other), (other, one)]);
    }

    /// Cuts every link between a node and the others.
    pub fn isolate(&mut self, id: NodeId) {
        for other in self.ids() {
            self.cut_pair(id, other);
        }
    }

    /// Drops all messages that match `selector`, both in flight and future ones, until [`Cluster::heal`].
    pub fn lose(&mut self, selector: Selector) {
        self.wire.retain(|message| !selector.matches(message));
        self.filter.losses.push(selector);
    }

    /// Delays all messages that match `selector`, both in flight and future ones, until [`Cluster::release`].
    pub fn hold(&mut self, selector: Selector) {
        let held = self.take(|message| selector.matches(message));
        self.filter.held.extend(held);
        self.filter.holds.push(selector);
    }

    /// Puts the messages delayed by [`Cluster::hold`] back in flight, and stops delaying new ones.
    pub fn release(&mut self) {
        self.wire.append(&mut self.filter.held);
        self.filter.holds.clear();
    }

    /// Restores all cut links and stops dropping messages.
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
