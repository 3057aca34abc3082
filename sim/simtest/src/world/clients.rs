//! Clients that write and read through random nodes. Some keep a session, and repeat a command until it is answered.

use quorate_base::{Micros, NodeId};
use quorate_host::{Input, Request, RequestError, RequestId, Uncertainty};

use super::drawn::note_variant;
use super::machine::{decode_list, encode_item};
use super::mistakes::Release;
use super::operator::Order;
use super::process::{Process, ProcessId};
use super::{Checked, ELECTION_TIMEOUT, Event, FAULTS_END, World};

const CLIENTS: usize = 5;
/// The requests that each client must complete after the faults have ended.
const FINAL_REQUESTS: usize = 2;

#[derive(Default)]
pub(super) struct Client {
    wants_session: bool,
    /// Its session and the next sequence number.
    session: Option<(u64, u64)>,
    /// The command in flight.
    command: Option<usize>,
    /// The value of `Oracle::observed` when the request in flight began.
    observed: usize,
    final_requests: usize,
}

impl Client {
    pub(super) fn is_finished(&self) -> bool {
        self.final_requests >= FINAL_REQUESTS
    }

    pub(super) fn is_writing(&self) -> bool {
        self.command.is_some()
    }
}

/// Who waits for a request.
#[derive(Clone, Copy)]
pub(super) enum Caller {
    Client(usize),
    /// The operator, who changes the members.
    Operator,
    Order(Order),
    Fault,
    /// It must see at least this many commands.
    LocalRead {
        observed: usize,
    },
}

pub(super) enum Outcome {
    /// The position of the command among the executed ones.
    Executed(usize),
    /// The number of executed commands.
    Read(usize),
    Session(u64),
    Done,
    Failed(RequestError),
}

impl World {
    pub(super) fn add_clients(&mut self) {
        for client in 0..CLIENTS {
            self.clients.push(Client {
                wants_session: client < 2,
                ..Client::default()
            });
            self.after(ELECTION_TIMEOUT, Event::Client(client));
        }
    }

    /// Each client first tries its session from before the restore.
    pub(super) fn restart_clients(&mut self, founder: NodeId) {
        for (session, sequence) in std::mem::take(&mut self.clients)
            .into_iter()
            .filter_map(|it| it.session)
        {
            self.call_stale(founder, session, sequence);
        }
        self.add_clients();
    }

    pub(super) fn send_request(&mut self, number: usize) {
        let node = self.pick_node();
        let process = self.server(node).process.as_ref();
        let is_upgraded = !self.nemesis.is_lowering
            && process.is_some_and(|it| it.node.status().version == Release::New.version());
        let client = &mut self.clients[number];
        if client.command.is_none() {
            let can_write = client.session.is_some() || !client.wants_session;
            client.observed = self.oracle.observed;
            client.command =
                (can_write && self.random.chance(700)).then(|| self.oracle.new_command());
            self.oracle
                .new_commands
                .extend(client.command.filter(|_| is_upgraded));
        }
        let command = client.command.map(|it| encode_item(self.framing, it));
        let request = match (command, client.session) {
            (Some(command), None) => Request::Propose(command),
            (Some(command), Some((session, sequence))) => Request::Call {
                session,
                sequence,
                command,
            },
            (None, None) if client.wants_session => Request::OpenSession,
            (None, _) => Request::Read,
        };
        self.request(node, request, Caller::Client(number));
    }

    pub(super) fn request(&mut self, node: NodeId, request: Request, caller: Caller) {
        note_variant(&request);
        if let Some((pid, id, deadline)) = self.open_request(node, caller) {
            self.input(
                pid,
                Input::Request {
                    id,
                    request,
                    deadline,
                },
            );
        }
    }

    /// Makes a request that is a method of the node, and not an input.
    pub(super) fn call(
        &mut self,
        node: NodeId,
        caller: Caller,
        method: impl FnOnce(&mut Process, RequestId, Micros),
    ) {
        if let Some((pid, id, deadline)) = self.open_request(node, caller) {
            method(self.process(pid).expect("it runs"), id, deadline);
            self.wake_at(pid, self.now);
        }
    }

    fn open_request(
        &mut self,
        node: NodeId,
        caller: Caller,
    ) -> Option<(ProcessId, RequestId, Micros)> {
        let id = RequestId(self.next_number());
        let deadline = self.now + self.delay(ELECTION_TIMEOUT.times(8));
        let is_served = !self.is_stray(node);
        let Some(process) = self.server_mut(node).process.as_mut().filter(|_| is_served) else {
            self.abandon(caller);
            return None;
        };
        process.requests.insert(id, (caller, deadline));
        Some((process.pid, id, deadline))
    }

    pub(super) fn executed(
        &mut self,
        pid: ProcessId,
        requests: &[RequestId],
        replies: &[u8],
    ) -> Checked {
        self.check_not_outvoted(pid)?;
        let positions = decode_list(replies)?;
        if positions.len() != requests.len() {
            return Err(format!("{} got the wrong number of replies", pid.node));
        }
        for (request, position) in requests.iter().zip(positions) {
            if let Some(process) = self
                .process(pid)
                .filter(|it| it.requests.contains_key(request))
            {
                if process
                    .draining
                    .as_ref()
                    .is_some_and(|accepted| !accepted.contains(request))
                {
                    return Err(format!(
                        "{} accepted a command while it was draining",
                        pid.node
                    ));
                }
                self.finish(pid, *request, Outcome::Executed(position))?;
            }
        }
        Ok(())
    }

    pub(super) fn finish(
        &mut self,
        pid: ProcessId,
        request: RequestId,
        outcome: Outcome,
    ) -> Checked {
        let open = self
            .process(pid)
            .and_then(|it| it.requests.remove(&request));
        match open.ok_or_else(|| format!("{} ended a request twice", pid.node))? {
            (Caller::Client(client), _) => return self.finish_client(client, outcome),
            (Caller::Operator, _) if matches!(outcome, Outcome::Done) => {
                self.check_change(pid)?;
                self.finish_change(true);
            }
            (Caller::Operator, _) => self.finish_change(false),
            (Caller::Order(order), _) => return self.finish_order(pid, order, &outcome),
            (Caller::LocalRead { observed }, _) if matches!(outcome, Outcome::Read(seen) if seen < observed) =>
            {
                return Err(format!(
                    "{} answered a local read before it had the state",
                    pid.node
                ));
            }
            (Caller::Fault | Caller::LocalRead { .. }, _) => {}
        }
        Ok(())
    }

    /// Ends a request without an answer.
    pub(super) fn abandon(&mut self, caller: Caller) {
        match caller {
            Caller::Client(number) => {
                let client = &mut self.clients[number];
                client.command.take_if(|_| client.session.is_none());
                self.after(self.nemesis.think_time, Event::Client(number));
            }
            Caller::Operator => self.finish_change(false),
            Caller::Order(_) | Caller::Fault | Caller::LocalRead { .. } => {}
        }
    }

    fn finish_client(&mut self, number: usize, outcome: Outcome) -> Checked {
        if let Outcome::Read(_) = outcome {
            self.check_founders()?;
        }
        let client = &mut self.clients[number];
        match (outcome, client.command) {
            (Outcome::Executed(position), Some(command)) => {
                self.oracle.replied(command, position, client.observed)?;
                client.session = client.session.map(|(id, sequence)| (id, sequence + 1));
                client.command = None;
            }
            (Outcome::Read(executed), None) => {
                self.oracle.read(executed, client.observed)?;
                self.coverage.reads += 1;
            }
            (Outcome::Session(session), None) => client.session = Some((session, 1)),
            (Outcome::Failed(error), command) => {
                match (error, command) {
                    (
                        RequestError::Unknown(
                            error @ (Uncertainty::Session(_) | Uncertainty::ReplyDiscarded(_)),
                        ),
                        _,
                    ) => return Err(format!("a correct client lost its session: {error}")),
                    // In a session, an earlier attempt may still be executed.
                    (RequestError::Refused(_), Some(command)) if client.session.is_none() => {
                        self.oracle.refused(command)?;
                        self.coverage.refusals += 1;
                    }
                    (RequestError::Unknown(_), Some(command)) => {
                        self.coverage.unknown_outcomes += 1;
                        if client.session.is_none() {
                            self.oracle.abandoned(command);
                        }
                    }
                    _ => {}
                }
                self.abandon(Caller::Client(number));
                return Ok(());
            }
            _ => return Err("a request got the answer to another kind of request".into()),
        }
        client.final_requests += usize::from(self.now > FAULTS_END + Micros::from_secs(1));
        if !client.is_finished() {
            self.after(self.nemesis.think_time, Event::Client(number));
        }
        Ok(())
    }
}
