//! Handles clients' requests at a node.
//!
//! A node answers a write when it applies the entry, whichever node proposed it. It answers a read once the leader has
//! confirmed that it still leads. A crash loses the pending requests, and the clients retry them.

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

/// The requests that wait for an entry to be applied or for a read to be confirmed. Only each client's latest request
/// is kept, because no client waits for an older one.
#[derive(Clone, Debug, Default)]
pub(crate) struct Requests {
    /// The number of each client's pending write request.
    writes: BTreeMap<NodeId, u32>,
    /// The pending reads, by the ID under which Raft knows them.
    reads: BTreeMap<u64, PendingRead>,
    /// How many reads the process has passed to Raft since it started.
    reads_asked: u32,
}

/// A read that waits for Raft's confirmation.
#[derive(Clone, Copy, Debug)]
struct PendingRead {
    client: NodeId,
    request: u32,
    key: u32,
    /// The number of the event in which the read arrived.
    asked_in: u64,
}

impl Requests {
    /// Registers a read and drops the client's older requests. Returns the ID to pass to Raft.
    ///
    /// The ID includes `generation`, so it is unique across restarts. Otherwise a response from before a restart could
    /// still be in flight, and would confirm a read that began after it.
    fn register_read(&mut self, generation: u32, read: PendingRead) -> u64 {
        self.reads
            .retain(|_, other| other.client != read.client || other.request == read.request);
        self.reads_asked += 1;
        let id = (u64::from(generation) << 32) | u64::from(self.reads_asked);
        self.reads.insert(id, read);
        id
    }
}

impl Node {
    /// Handles a client's request. Returns the input for Raft, or refuses the request if the node knows no leader.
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
            let id = self.requests.register_read(self.generation, pending);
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

    /// Responds to a write whose entry this node has applied, if the client sent its request to this node.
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

    /// Answers the confirmed `reads`, and rejects the `refused` ones as unavailable.
    pub(super) fn answer_reads(&mut self, env: &mut Environment, reads: &[Read], refused: &[u64]) {
        for read in reads {
            let Some(pending) = self.requests.reads.remove(&read.id) else {
                continue;
            };
            let is_served_at_once = pending.asked_in == env.events;
            if is_served_at_once {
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

    /// Has the observer check that a leader which serves a read from its lease has not been deposed.
    ///
    /// A lease read is served in the step in which it arrives. A read that had to wait was confirmed by a quorum, and
    /// may be answered late.
    fn observe_lease(&self, env: &mut Environment) {
        if env.scenario.raft.reads != ReadSpec::Lease {
            return;
        }
        let Some(raft) = self.raft() else {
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
