//! An operator's requests to one node, and what must hold when they succeed.
//!
//! A request that takes several steps calls `begin_action`, so that a fault may interrupt it. See `midway`.

use quorate_base::NodeId;
use quorate_host::{File, Input, Request, RequestError, RequestId, Stop};

use super::clients::{Caller, Outcome};
use super::drawn::{note, op};
use super::machine::encode_item;
use super::midway::Action;
use super::mistakes::Release;
use super::process::{MAX_COMMAND_BYTES, ProcessId};
use super::{Checked, ELECTION_TIMEOUT, World};

/// An operator's request, with what is needed to check its result.
#[derive(Clone, Copy)]
pub(super) enum Order {
    /// The snapshot must have at least this many commands.
    Checkpoint { observed: usize },
    /// The target must lead in this term or a later one.
    Transfer { to: Option<NodeId>, term: u64 },
    /// The commands that the node had accepted must have ended.
    Drain,
    /// The version of the state machine is lowered, so that the older release must start on the node's data.
    Lower,
    /// A command that the node must refuse.
    Invalid,
}

impl World {
    /// Asks a node for a snapshot. A node with a durable database may be asked to prepare a backup instead.
    pub(super) fn checkpoint(&mut self, node: NodeId) {
        if self.server(node).database.is_durable() && self.random.chance(500) {
            let caller = Caller::Order(Order::Checkpoint { observed: 0 });
            return self.call(node, caller, |process, id, deadline| {
                op!(process.node, prepare_backup(id, deadline));
            });
        }
        let order = Order::Checkpoint {
            observed: self.oracle.observed,
        };
        self.begin_action(Action::Checkpoint);
        self.request(node, Request::Checkpoint, Caller::Order(order));
    }

    /// Asks a node to transfer the leadership to `to`, or else to a node of its choice.
    pub(super) fn transfer(&mut self, node: NodeId, to: Option<NodeId>) {
        self.begin_action(Action::Transfer);
        let process = self.server(node).process.as_ref();
        let term = process.map_or(0, |it| it.node.raft().term());
        self.request(
            node,
            Request::TransferLeadership(to),
            Caller::Order(Order::Transfer { to, term }),
        );
    }

    /// Lets a node finish its commands, and then stops it.
    pub(super) fn drain(&mut self, node: NodeId) {
        let Some(process) = self
            .server(node)
            .process
            .as_ref()
            .filter(|it| it.draining.is_none())
        else {
            return;
        };
        let accepted = process.requests.iter().filter(|(id, (caller, _))| {
            let is_command =
                matches!(caller, Caller::Client(client) if self.clients[*client].is_writing());
            is_command && process.has_handled(**id)
        });
        let accepted: Vec<RequestId> = accepted.map(|(id, _)| *id).collect();
        self.begin_action(Action::Drain);
        self.call(
            node,
            Caller::Order(Order::Drain),
            |process, id, deadline| {
                process.draining = Some(accepted);
                op!(process.node, drain(id, deadline));
            },
        );
    }

    /// Prepares a rollback as the guide says: clients stop sending new commands, and the version is lowered.
    pub(super) fn lower_version(&mut self, node: NodeId) {
        let process = self.server(node).process.as_ref();
        if process.is_some_and(|it| it.node.status().version == Release::New.version()) {
            self.nemesis.is_lowering = true;
            self.begin_action(Action::Lower);
            self.call(
                node,
                Caller::Order(Order::Lower),
                |process, id, deadline| {
                    op!(
                        process.node,
                        lower_version(id, Release::Old.version(), deadline)
                    );
                },
            );
        }
    }

    /// Sends a command that is too large, or that has an invalid sequence number.
    pub(super) fn send_invalid_command(&mut self, node: NodeId) {
        let mut command = encode_item(self.framing, self.oracle.forbidden_command());
        let request = if self.random.chance(500) {
            command.resize(MAX_COMMAND_BYTES + 1, 0);
            Request::Propose(command)
        } else {
            Request::Call {
                session: 1,
                sequence: 0,
                command,
            }
        };
        self.request(node, request, Caller::Order(Order::Invalid));
    }

    /// Checks the answer to a request, and takes the operator's next step after a drain or a lowering.
    pub(super) fn finish_order(
        &mut self,
        pid: ProcessId,
        order: Order,
        outcome: &Outcome,
    ) -> Checked {
        let (node, is_done) = (pid.node, matches!(outcome, Outcome::Done));
        let server = self.server(node);
        let process = server.process.as_ref().expect("it has answered");
        let holds = match order {
            Order::Checkpoint { observed } if is_done => {
                let index = process.node.raft().snapshot().position.index;
                self.oracle.executed_at(index) >= observed
                    && (index == 0 || server.disk.read_durable(File::Snapshot(index)).is_some())
            }
            Order::Transfer { to: Some(to), term } if is_done => {
                process.node.raft().leader() == Some(to) || self.oracle.has_led(to, term)
            }
            Order::Drain => {
                let mut accepted = process.draining.iter().flatten();
                let is_idle = !accepted.any(|id| process.requests.contains_key(id));
                self.input(pid, Input::Stop(Stop::Closed));
                is_idle || !is_done
            }
            Order::Lower if is_done => {
                // Unlike after a careless rollback, the node must not refuse its data.
                note(|| "a rollback after a lowering".into());
                self.server_mut(node).release = Release::Old;
                self.kill(node, ELECTION_TIMEOUT);
                true
            }
            Order::Invalid => matches!(outcome, Outcome::Failed(RequestError::Refused(_))),
            _ => true,
        };
        if holds {
            return Ok(());
        }
        Err(match order {
            Order::Checkpoint { .. } => {
                format!("{node} reported a checkpoint without its snapshot")
            }
            Order::Transfer { .. } => {
                format!("{node} reported a transfer to a node that does not lead")
            }
            Order::Drain => {
                format!("{node} reported that it was drained, with a command in flight")
            }
            Order::Lower | Order::Invalid => format!("{node} did not refuse an invalid command"),
        })
    }
}
