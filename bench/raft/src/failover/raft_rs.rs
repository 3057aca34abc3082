//! A node of raft-rs in the failover benchmark. It draws its timeouts from the thread's generator, and takes no seed.

use quorate::Micros;
use raft::eraftpb::Message;
use raft::storage::MemStorage;
use raft::{Config, RawNode, StateRole};

use super::setting::Setting;
use super::stepped::{Node, Outgoing, TICKS_PER_HEARTBEAT};

pub(super) struct RaftRs(RawNode<MemStorage>);

impl Node for RaftRs {
    type Message = Message;

    fn new(id: u64, setting: &Setting, _seed: u64) -> Self {
        let ticks = |span: Micros| {
            let ticks = TICKS_PER_HEARTBEAT * span.0 / setting.heartbeat_interval.0;
            usize::try_from(ticks).expect("a timeout has few ticks")
        };
        let config = Config {
            id,
            election_tick: ticks(setting.election_timeout),
            heartbeat_tick: ticks(setting.heartbeat_interval),
            pre_vote: true,
            check_quorum: true,
            ..Config::default()
        };
        let voters: Vec<u64> = (1..=setting.nodes).collect();
        let storage = MemStorage::new_with_conf_state((voters, Vec::new()));
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        Self(RawNode::new(&config, storage, &logger).expect("the timeouts are in order"))
    }

    fn step(&mut self, _now: Micros, message: Option<Message>) -> Vec<Outgoing<Message>> {
        let node = &mut self.0;
        if let Some(message) = message {
            node.step(message).expect("the sender is a member");
        } else {
            node.tick();
        }
        let mut outgoing = Vec::new();
        let mut send = |messages: Vec<Message>, waits_for_disk| {
            outgoing.extend(messages.into_iter().map(|message| Outgoing {
                to: message.to,
                message,
                waits_for_disk,
            }));
        };
        while node.has_ready() {
            let mut ready = node.ready();
            let must_sync = ready.must_sync();
            send(ready.take_messages(), false);
            let appended = node.store().wl().append(ready.entries());
            appended.expect("the entries follow the log");
            if let Some(hard_state) = ready.hs() {
                node.store().wl().set_hardstate(hard_state.clone());
            }
            send(ready.take_persisted_messages(), must_sync);
            send(node.advance(ready).take_messages(), must_sync);
        }
        outgoing
    }

    fn established_term(&self) -> Option<u64> {
        let raft = &self.0.raft;
        (raft.state == StateRole::Leader && raft.commit_to_current_term()).then_some(raft.term)
    }
}
