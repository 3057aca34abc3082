//! The open requests. Each ends exactly once: with a result, at its deadline, or when the node stops.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_base::monitoring::Histogram;
use quorate_raft::sessions::{Call, Command};

use super::commands::Waiter;
use super::{Node, Phase};
use crate::entry::CHECKPOINT;
use crate::events::Output;
use crate::request::{Refusal, Request, RequestError, RequestId, Uncertainty};

#[derive(Clone, Debug, Default)]
pub(super) struct Requests {
    open: BTreeMap<RequestId, Open>,
    deadlines: BTreeSet<(Micros, RequestId)>,
    /// The requests that wait for the ID of the group, a pause or the disk, and the size of their commands.
    held: Vec<(RequestId, Request)>,
    held_bytes: usize,
    /// The requests of `Node::drain`. They stay here when they have ended.
    draining: Vec<RequestId>,
    pub(super) commits: Histogram,
    pub(super) failed_proposals: u64,
}

#[derive(Clone, Copy, Debug)]
struct Open {
    deadline: Micros,
    /// Whether the request can take effect even if it fails here.
    is_sent: bool,
    /// When it was made, if it has a command.
    proposed_at: Option<Micros>,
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

    fn insert(&mut self, id: RequestId, deadline: Micros, proposed_at: Option<Micros>) {
        self.open.insert(
            id,
            Open {
                deadline,
                is_sent: false,
                proposed_at,
            },
        );
        self.deadlines.insert((deadline, id));
    }

    /// Ends a proposal that has got its reply, unless it has already failed.
    pub(super) fn answer(&mut self, id: RequestId, now: Micros) {
        if let Some(proposed_at) = self.remove(id).and_then(|it| it.proposed_at) {
            self.commits.record(now.since(proposed_at));
        }
    }

    /// Ends a request, and returns whether it was open.
    pub(super) fn close(&mut self, id: RequestId) -> bool {
        self.remove(id).is_some()
    }

    fn remove(&mut self, id: RequestId) -> Option<Open> {
        let open = self.open.remove(&id)?;
        self.deadlines.remove(&(open.deadline, id));
        Some(open)
    }
}

impl Node {
    /// Prepares a planned stop: refuses further commands, and ends the request `id` with [`Output::Done`] once those in
    /// flight have their replies.
    pub fn drain(&mut self, id: RequestId, deadline: Micros) {
        self.requests.insert(id, deadline, None);
        self.requests.draining.push(id);
        self.needs_turn = true;
        if self.phase == Phase::Stopped {
            self.fail_requests();
        }
    }

    /// Opens a request that has no command, and returns whether it was accepted.
    pub(super) fn open_request(&mut self, id: RequestId, deadline: Micros) -> bool {
        let checked = self.check_request(&Request::Read);
        self.needs_turn = true;
        self.requests.insert(id, deadline, None);
        checked
            .map_err(|refusal| self.fail(id, refusal.into()))
            .is_ok()
    }

    pub(super) fn request(&mut self, id: RequestId, request: Request, deadline: Micros) {
        let mut checked = self.check_request(&request);
        if checked.is_ok() && is_command(&request) && self.sheds_proposal() {
            checked = Err(Refusal::QueueFull);
        }
        let is_proposal = matches!(request, Request::Propose(_) | Request::Call { .. });
        if let Err(refusal) = checked {
            self.requests.failed_proposals += u64::from(is_proposal);
            let (request, error) = (id, refusal.into());
            return self.outputs.push_back(Output::Failed { request, error });
        }
        self.requests
            .insert(id, deadline, is_proposal.then_some(self.now));
        let needs_entry = is_command(&request) || request == Request::Checkpoint;
        let is_held = if needs_entry {
            self.delays_commands() || !self.requests.held.is_empty()
        } else {
            // The empty state of this group would hide the writes of a founder that has formed another.
            request == Request::Read && self.is_founding() && self.awaits_group_id()
        };
        if is_held {
            self.requests.held_bytes += command_bytes(&request);
            self.requests.held.push((id, request));
        } else {
            self.start_request(id, request);
        }
    }

    fn delays_commands(&self) -> bool {
        self.awaits_group_id() || self.throttle.until.is_some() || self.stalls.is_hung()
    }

    /// Starts the requests that were held, and ends those that waited for the others.
    pub(super) fn release_requests(&mut self) {
        if !self.requests.held.is_empty() && !self.delays_commands() {
            self.requests.held_bytes = 0;
            for (id, request) in core::mem::take(&mut self.requests.held) {
                self.start_request(id, request);
            }
        }
        let is_draining = self
            .requests
            .draining
            .iter()
            .any(|id| self.requests.is_open(*id));
        // A held command was accepted too, and could be sent between the end of the drain and the stop.
        let has_callers = self.commands.has_callers() || !self.requests.held.is_empty();
        if is_draining && !has_callers && !self.storage.is_writing {
            self.save_commit_index();
            for id in self.requests.draining.clone() {
                self.succeed(id, Output::Done(id));
            }
        }
    }

    fn start_request(&mut self, id: RequestId, request: Request) {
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
            Request::Checkpoint => self.submit(CHECKPOINT, Waiter::Checkpoint(id)),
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
        if let Some(open) = self.requests.remove(request) {
            self.requests.failed_proposals += u64::from(open.proposed_at.is_some());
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
                _ if self.stalls.is_hung() => Refusal::DiskHangs.into(),
                _ if self.reads.local.contains(&id) => Refusal::NotLoaded.into(),
                _ => self.explain_wait().into(),
            };
            self.fail(id, error);
        }
        if self.requests.open.len() < open {
            let Requests {
                open,
                held,
                held_bytes,
                ..
            } = &mut self.requests;
            held.retain(|(id, _)| open.contains_key(id));
            *held_bytes = held.iter().map(|(_, request)| command_bytes(request)).sum();
            self.abandon_call();
            self.commands.retain_open(&self.requests);
            self.reads.retain_open(&self.requests);
        }
    }

    /// Returns why the group has not served a request that was never sent.
    pub(super) fn explain_wait(&self) -> Refusal {
        let missing = self.missing_founders();
        match self.raft.leader() {
            _ if !missing.is_empty() => Refusal::MissingFounders { missing },
            Some(leader) => Refusal::TimedOut { leader },
            None => Refusal::NoLeader,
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
        if let Request::Call { sequence: 0, .. } = request {
            return Err(Refusal::ZeroSequence);
        }
        let bytes = command_bytes(request);
        let limit = self.options.max_command_bytes;
        if self.phase == Phase::Stopped
            || (is_command(request) && !self.requests.draining.is_empty())
        {
            Err(Refusal::Stopped)
        } else if bytes > limit {
            Err(Refusal::TooLarge { bytes, limit })
        } else if self.requests.open.len() >= self.options.max_requests
            || (bytes > 0
                && self.commands.bytes + self.requests.held_bytes >= self.options.max_queued_bytes)
        {
            Err(Refusal::QueueFull)
        } else {
            Ok(())
        }
    }
}

fn is_command(request: &Request) -> bool {
    matches!(
        request,
        Request::Propose(_) | Request::Call { .. } | Request::OpenSession
    )
}

fn command_bytes(request: &Request) -> usize {
    match request {
        Request::Propose(command) | Request::Call { command, .. } => command.len(),
        _ => 0,
    }
}
