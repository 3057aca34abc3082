//! Requests of clients at a node.
//!
//! A node answers a write when it applies the entry, whichever node proposed that entry in the end, and a
//! read when its leader has confirmed that it still leads. What a node promised and then forgot in a
//! crash, the client asks for again.

use std::collections::BTreeMap;

use quorate_base::NodeId;
use quorate_raft::sessions::{Outcome, SessionError};
use quorate_raft::{Input, Read, Role};

use super::Node;
use crate::clients::{Answer, Ask, Request};
use crate::environment::Environment;
use crate::machine::{ClientCommand, Command, Reply};
use crate::network::Parcel;
use crate::observer::Confirmation;
use crate::scenario::ReadSpec;

/// Requests that wait for an entry to be applied or for leave to read: the latest of each client,
/// since no client waits for an older one.
#[derive(Clone, Debug, Default)]
pub(crate) struct Requests {
    writes: BTreeMap<NodeId, u32>,
    /// By the name that the consensus knows the read by.
    reads: BTreeMap<u64, PendingRead>,
    /// How many reads the process has asked the consensus about in this life.
    reads_asked: u32,
}

/// A read that waits for the consensus.
#[derive(Clone, Copy, Debug)]
struct PendingRead {
    client: NodeId,
    request: u32,
    key: u32,
    /// In which event it was asked.
    asked_in: u64,
}

impl Requests {
    /// Takes a read; the name to ask the consensus by. Older questions of the client are forgotten.
    ///
    /// A name is used once, in all lives of the process: the answer to a question of the last life may
    /// still be in flight, and would confirm a read that was asked after it.
    fn take_read(&mut self, life: u32, read: PendingRead) -> u64 {
        self.reads
            .retain(|_, other| other.client != read.client || other.request == read.request);
        self.reads_asked += 1;
        let name = (u64::from(life) << 32) | u64::from(self.reads_asked);
        self.reads.insert(name, read);
        name
    }
}

impl Node {
    /// A request arrives; what the consensus is to be asked for it.
    pub(crate) fn take_request(
        &mut self,
        env: &mut Environment,
        request: Request,
    ) -> Option<Input> {
        let Request {
            client,
            number,
            ask,
        } = request;
        if !self.knows_leader() {
            self.answer(env, client, number, Answer::Unavailable);
            return None;
        }
        if let Ask::Get { key } = ask {
            let pending = PendingRead {
                client,
                request: number,
                key,
                asked_in: env.events,
            };
            let id = self.requests.take_read(self.life, pending);
            env.observer.consensus.read_asked(self.id, id);
            return Some(Input::Read { id });
        }
        let command = Command::Client(ClientCommand {
            client,
            request: number,
            body: ask.body()?,
        });
        self.requests.writes.insert(client, number);
        let payload = command.encode();
        Some(Input::Propose { payload })
    }

    /// An entry with a client's command was applied here: the client is answered, if it asked here.
    pub(crate) fn answer_write(
        &mut self,
        env: &mut Environment,
        (client, request): (NodeId, u32),
        outcome: Result<Outcome, SessionError>,
    ) {
        let writes = &mut self.requests.writes;
        if writes.get(&client) != Some(&request) {
            return;
        }
        writes.remove(&client);
        let answer = match outcome {
            Ok(Outcome::Opened { session, .. }) => Answer::Opened { session },
            Ok(Outcome::Executed { reply: bytes } | Outcome::Repeated { reply: bytes }) => {
                let Ok((reply, index)) = Reply::decode(&bytes) else {
                    return;
                };
                Answer::Done { reply, index }
            }
            // No client waits for these.
            Ok(Outcome::Acknowledged | Outcome::Closed) => return,
            Err(_) => Answer::Expired,
        };
        self.answer(env, client, request, answer);
    }

    /// Answers reads that may be served now, and refuses those that cannot be any more.
    pub(super) fn answer_reads(&mut self, env: &mut Environment, reads: &[Read], refused: &[u64]) {
        for read in reads {
            let Some(pending) = self.requests.reads.remove(&read.id) else {
                continue;
            };
            if pending.asked_in == env.events {
                self.observe_lease(env);
            }
            let answer = Answer::Done {
                reply: Reply::Value(self.machine.values().get(pending.key)),
                index: self.machine.applied_index(),
            };
            self.answer(env, pending.client, pending.request, answer);
        }
        for read in refused {
            if let Some(pending) = self.requests.reads.remove(read) {
                self.answer(env, pending.client, pending.request, Answer::Unavailable);
            }
        }
    }

    /// A leader that reads by its lease must not have been overtaken. It does so in the very step in
    /// which it is asked: a read that has waited was confirmed by a quorum, and may be answered late.
    fn observe_lease(&self, env: &mut Environment) {
        let reads = env.scenario.raft.reads;
        let Some(raft) = self.raft().filter(|_| reads == ReadSpec::Lease) else {
            return;
        };
        if raft.role() == Role::Leader {
            let confirmation = Confirmation::Lease { at: env.now };
            let (consensus, ledger) = env.consensus();
            consensus.read_served(ledger, self.id, raft.term(), confirmation);
        }
    }

    fn answer(&self, env: &mut Environment, client: NodeId, request: u32, answer: Answer) {
        env.send(self.id, client, Parcel::Answer { request, answer });
    }
}
