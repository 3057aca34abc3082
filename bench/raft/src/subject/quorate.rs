//! Our own kernel.
//!
//! Every write is reported as durable in a step of its own, as is every range applied: nothing is
//! merged that a host with a disk could not merge.

#![expect(
    clippy::inline_always,
    reason = "an input is made where it is given, as in a host with a handler for each"
)]

use std::hint::black_box;
use std::mem;
use std::ops::Range;
use std::sync::Arc;

use quorate::raft::{Config, EntryKind, Input, Membership, Message, Raft, Restored, Role};
use quorate::{Micros, NodeId};

use super::group::Group;
use super::wire::Wire;
use crate::command::{Machine, command};

/// A group in memory.
#[derive(Debug)]
pub(super) struct Quorate {
    nodes: Vec<Node>,
    now: Micros,
    wire: Wire,
    /// The buffer for an encoded message.
    frame: Vec<u8>,
    /// Messages on their way, oldest first.
    sent: Vec<Message>,
    /// Messages being delivered; empty in between.
    arriving: Vec<Message>,
}

#[derive(Debug)]
struct Node {
    raft: Raft,
    machine: Machine,
    /// The last index the state machine has applied.
    applied_index: u64,
}

/// Where the leader stands.
const LEADER: usize = 0;

impl Quorate {
    /// A group of so many nodes, which has elected its first.
    pub(super) fn elected(nodes: u64, wire: Wire) -> Self {
        let voters = (1..=nodes).map(NodeId);
        let membership = Membership::of_voters(voters.clone()).expect("a few different voters");
        let nodes = voters.map(|id| Node {
            raft: Raft::new(
                Config::new(id),
                Restored::fresh(membership.clone()),
                Micros::ZERO,
            )
            .expect("the usual settings and an empty disk make sense"),
            machine: Machine::default(),
            applied_index: 0,
        });
        let mut group = Self {
            nodes: nodes.collect(),
            now: Micros::ZERO,
            wire,
            frame: Vec::new(),
            sent: Vec::new(),
            arriving: Vec::new(),
        };
        group.step(LEADER, Input::Campaign);
        group.settle();
        assert_eq!(group.nodes[LEADER].raft.role(), Role::Leader);
        group
    }

    /// Steps one node, and does for it what it asks for.
    #[inline(always)]
    fn step(&mut self, at: usize, input: Input) {
        let (node, now, sent) = (&mut self.nodes[at], self.now, &mut self.sent);
        let mut written = node.step(now, input, sent);
        loop {
            let index = node.applied_index;
            written = match written {
                // The disk: what it is given is durable at once.
                Some(io) => node.step(now, Input::Persisted { io }, sent),
                None if index > node.raft.applied_index() => {
                    node.step(now, Input::Applied { index }, sent)
                }
                None => return,
            };
        }
    }

    /// Delivers messages in the order in which they were sent, until none is on its way.
    fn settle(&mut self) {
        while !self.sent.is_empty() {
            let mut arriving = mem::replace(&mut self.sent, mem::take(&mut self.arriving));
            if self.wire == Wire::Encoded {
                transmit(&mut arriving, &mut self.frame);
            }
            for message in arriving.drain(..) {
                self.step(place(message.to), Input::Receive(message));
            }
            self.arriving = arriving;
        }
    }
}

impl Node {
    /// Takes one step, sends and applies. Returns the number of the write that it asks for.
    #[inline(always)]
    fn step(&mut self, now: Micros, input: Input, sent: &mut Vec<Message>) -> Option<u64> {
        let effects = self.raft.step(now, input).expect("every input is in order");
        if !effects.send.is_empty() {
            sent.append(&mut effects.send);
        }
        let written = effects.persist.as_ref().map(|write| black_box(write).io);
        let committed = effects.committed.clone();
        if !committed.is_empty() {
            self.apply(committed);
        }
        written
    }

    fn apply(&mut self, committed: Range<u64>) {
        self.applied_index = committed.end - 1;
        let machine = &mut self.machine;
        self.raft.log().range(committed).for_each(|(_, entry)| {
            if entry.kind() == EntryKind::Command {
                machine.apply(entry.payload());
            }
        });
    }
}

impl Group for Quorate {
    fn replicate(&mut self, numbers: Range<u64>) {
        let payload = |number| Arc::from(command(number));
        let input = if numbers.end - numbers.start == 1 {
            Input::Propose {
                payload: payload(numbers.start),
            }
        } else {
            Input::ProposeBatch {
                payloads: numbers.map(payload).collect(),
            }
        };
        self.step(LEADER, input);
        self.settle();
    }

    fn machines(&self) -> Vec<Machine> {
        self.nodes.iter().map(|node| node.machine).collect()
    }

    fn logs(&self) -> Vec<Vec<Vec<u8>>> {
        let commands = |node: &Node| {
            let raft = &node.raft;
            raft.log()
                .range(1..raft.last_index() + 1)
                .filter(|(_, entry)| entry.kind() == EntryKind::Command)
                .map(|(_, entry)| entry.payload().to_vec())
                .collect()
        };
        self.nodes.iter().map(commands).collect()
    }
}

/// Replaces each message by its decoded frame. Decoding verifies the checksum, and copies and hashes each entry.
#[inline(never)]
fn transmit(messages: &mut [Message], frame: &mut Vec<u8>) {
    for message in messages {
        frame.clear();
        message.encode_into(frame);
        *message = Message::decode(black_box(frame)).expect("the frame is intact");
    }
}

fn place(node: NodeId) -> usize {
    usize::try_from(node.0 - 1).expect("a group is small")
}
