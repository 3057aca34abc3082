//! The open requests. Each ends exactly once: with a result, at its deadline, or when the node stops.

use alloc::collections::{BTreeMap, BTreeSet};

use quorate_base::Micros;
use quorate_raft::sessions::{Call, Command};

use super::commands::Waiter;
use super::{Node, Phase};
use crate::events::Output;
use crate::replicated::FORCED_CHECKPOINT;
use crate::request::{Refusal, Request, RequestError, RequestId, Uncertainty};

#[derive(Clone, Debug, Default)]
pub(super) struct Requests {
    open: BTreeMap<RequestId, Open>,
    deadlines: BTreeSet<(Micros, RequestId)>,
}

#[derive(Clone, Copy, Debug)]
struct Open {
    deadline: Micros,
    /// Whether the request can take effect even if it fails here.
    is_sent: bool,
}

impl Requests {
    pub(super) fn deadline(&self) -> Micros {
        self.deadlines.first().map_or(Micros::MAX, |(at, _)| *at)
    }

    pub(super) fn is_open(&self, id: RequestId) -> bool {
        self.open.contains_key(&id)
    }

    pub(super) fn set_sent(&mut self, id: RequestId, is_sent: bool) {
        if let Some(open) = self.open.get_mut(&id) {
            open.is_sent = is_sent;
        }
    }

    /// Ends a request, and returns whether it was open.
    pub(super) fn close(&mut self, id: RequestId) -> bool {
        let open = self.open.remove(&id);
        open.is_some_and(|open| self.deadlines.remove(&(open.deadline, id)))
    }
}

impl Node {
    pub(super) fn request(&mut self, id: RequestId, request: Request, deadline: Micros) {
        if let Err(refusal) = self.check_request(&request) {
            let (request, error) = (id, refusal.into());
            return self.outputs.push_back(Output::Failed { request, error });
        }
        let is_sent = false;
        self.requests.open.insert(id, Open { deadline, is_sent });
        self.requests.deadlines.insert((deadline, id));
        match request {
            Request::Propose(command) => self.commands.enqueue(id, command),
            Request::OpenSession => self.submit(Command::Open, Waiter::Session(id)),
            Request::Call {
                session,
                sequence,
                command,
            } => {
                let call = Call {
                    session,
                    sequence,
                    acknowledged: sequence - 1,
                    payload: &self.options.framing.join([&*command]),
                };
                self.submit(Command::Call(call), Waiter::Call(id, sequence));
            }
            Request::Read => self.reads.enqueue(id),
            Request::Checkpoint => self.submit(FORCED_CHECKPOINT, Waiter::Checkpoint(id)),
            Request::ChangeMembers(change) => self.start_change(id, change),
            Request::TransferLeadership(to) => self.start_transfer(id, to),
        }
    }

    /// Ends a request with `output`, unless it has already failed.
    pub(super) fn succeed(&mut self, request: RequestId, output: Output) {
        if self.requests.close(request) {
            self.outputs.push_back(output);
        }
    }

    pub(super) fn fail(&mut self, request: RequestId, error: RequestError) {
        if self.requests.close(request) {
            self.outputs.push_back(Output::Failed { request, error });
        }
    }

    pub(super) fn expire_requests(&mut self) {
        let open = self.requests.open.len();
        while let Some(&(deadline, id)) = self.requests.deadlines.first()
            && deadline <= self.now
        {
            let error = match self.raft.leader() {
                leader if self.requests.open[&id].is_sent => {
                    Uncertainty::TimedOut { leader }.into()
                }
                Some(leader) => Refusal::TimedOut { leader }.into(),
                None => Refusal::NoLeader.into(),
            };
            self.fail(id, error);
        }
        if self.requests.open.len() < open {
            self.commands.retain_open(&self.requests);
            self.reads.retain_open(&self.requests);
        }
    }

    pub(super) fn fail_requests(&mut self) {
        for (request, open) in core::mem::take(&mut self.requests).open {
            let error = if open.is_sent {
                Uncertainty::Stopped.into()
            } else {
                Refusal::Stopped.into()
            };
            self.outputs.push_back(Output::Failed { request, error });
        }
    }

    fn check_request(&self, request: &Request) -> Result<(), Refusal> {
        let bytes = match request {
            Request::Call { sequence: 0, .. } => return Err(Refusal::ZeroSequence),
            Request::Propose(command) | Request::Call { command, .. } => command.len(),
            _ => 0,
        };
        let limit = self.options.max_command_bytes;
        if self.phase == Phase::Stopped {
            Err(Refusal::Stopped)
        } else if bytes > limit {
            Err(Refusal::TooLarge { bytes, limit })
        } else if self.requests.open.len() >= self.options.max_requests
            || (bytes > 0 && self.commands.bytes >= self.options.max_queued_bytes)
        {
            Err(Refusal::QueueFull)
        } else {
            Ok(())
        }
    }
}
