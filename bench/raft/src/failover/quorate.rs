//! A node of Quorate in the failover benchmark.

use std::collections::VecDeque;

use quorate::raft::{Config, Input, Membership, Message, Raft, Restored, Role};
use quorate::{Micros, NodeId};

use super::setting::Setting;
use super::stepped::{Node, Outgoing};

pub(super) struct Quorate(Raft);

impl Node for Quorate {
    type Message = Message;

    fn new(id: u64, setting: &Setting, seed: u64) -> Self {
        let config = Config {
            election_timeout: setting.election_timeout,
            heartbeat_interval: setting.heartbeat_interval,
            seed,
            ..Config::new(NodeId(id))
        };
        let group = Membership::of_voters((1..=setting.nodes).map(NodeId));
        let restored = Restored::fresh(group.expect("the group is small"));
        Self(Raft::new(config, restored, Micros::ZERO).expect("the timeouts are in order"))
    }

    fn step(&mut self, now: Micros, message: Option<Message>) -> Vec<Outgoing<Message>> {
        let mut outgoing = Vec::new();
        let mut inputs = VecDeque::from([(message.map_or(Input::Tick, Input::Receive), false)]);
        while let Some((input, waits_for_disk)) = inputs.pop_front() {
            let effects = self.0.step(now, input).expect("the input is valid");
            outgoing.extend(effects.send.drain(..).map(|message| Outgoing {
                to: message.to.0,
                message,
                waits_for_disk,
            }));
            if let Some(index) = effects.committed.next_back() {
                inputs.push_back((Input::Applied { index }, waits_for_disk));
            }
            if let Some(write) = &effects.persist {
                inputs.push_back((Input::Persisted { io: write.io }, true));
            }
        }
        outgoing
    }

    fn established_term(&self) -> Option<u64> {
        let raft = &self.0;
        let committed_term = raft.log().term_at(raft.commit_index());
        committed_term.filter(|&term| term == raft.term() && raft.role() == Role::Leader)
    }
}
