//! Gets commands into the log exactly once.
//!
//! An entry can be lost on its way through the leader, so it is proposed again until this node applies it. The node's
//! session keeps the copies from being executed. One call of that session is in flight at a time, and all commands that
//! arrive meanwhile share the next.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_raft as raft;
use quorate_raft::sessions::{Call, Command, Outcome, SessionError};

use super::Node;
use super::requests::Requests;
use crate::bugs::Bug;
use crate::entry;
use crate::events::Output;
use crate::replicated::FIRST_SCRAMBLED;
use crate::request::{RequestId, Uncertainty};
use crate::task::Applied;

/// The most bytes of commands in one call. A single command may have more.
pub(super) const CALL_BYTES: usize = 1 << 20;
/// The first and the longest wait before an entry is proposed again, in election timeouts.
const FIRST_WAIT: usize = 2;
const LONGEST_WAIT: usize = 16;
/// An entry waits one more election timeout for each multiple of this size, because it may still be in transit.
const BYTES_PER_WAIT: usize = 64 << 10;

/// An entry ages this many times more slowly while a large message is in transit, which may hold it or delay it.
const TRANSIT_PATIENCE: usize = 8;

type Proposal = (RequestId, Vec<u8>);

#[derive(Clone, Debug, Default)]
pub(super) struct Commands {
    /// The commands that have not been sent.
    queue: VecDeque<Proposal>,
    /// The size of `queue` and `submitted`.
    pub(super) bytes: usize,
    /// The entries that have not been applied here, by their marks.
    submitted: BTreeMap<u64, Submitted>,
    last_mark: u64,
    /// The ID of the node's session, and its last sequence number.
    session: Option<(u64, u64)>,
    is_calling: bool,
    is_checkpointing: bool,
    /// Whether a snapshot has replaced entries since the call in flight was first sent.
    has_skipped: bool,
    /// The last term in which everything was sent to the leader.
    sent_in_term: u64,
    next_retry: Micros,
    applied_at_retry: u64,
}

#[derive(Clone, Debug)]
struct Submitted {
    entry: Arc<[u8]>,
    waiter: Waiter,
    /// The time since it was sent, and after how many retry intervals it counts as lost.
    age: usize,
    wait: usize,
}

/// What waits for an entry to be applied.
#[derive(Clone, Debug)]
pub(super) enum Waiter {
    OwnSession,
    OwnCall(Vec<Proposal>),
    OwnCheckpoint,
    OwnClose,
    Session(RequestId),
    Call(RequestId, u64),
    Checkpoint(RequestId),
}

impl Waiter {
    fn request(&self) -> Option<RequestId> {
        match self {
            Self::Session(id) | Self::Call(id, _) | Self::Checkpoint(id) => Some(*id),
            Self::OwnSession | Self::OwnCall(_) | Self::OwnCheckpoint | Self::OwnClose => None,
        }
    }
}

impl Commands {
    /// `last_mark` must be random, so that marks are unique among all nodes and restarts.
    pub(super) fn new(last_mark: u64) -> Self {
        Self {
            last_mark,
            ..Self::default()
        }
    }

    pub(super) fn enqueue(&mut self, request: RequestId, command: Vec<u8>) {
        self.bytes += command.len();
        self.queue.push_back((request, command));
    }

    /// Makes the node send everything again once it has a leader, even if that is the same one in the same term.
    pub(super) fn await_leader(&mut self) {
        self.sent_in_term = 0;
    }

    /// Forgets the requests that have timed out.
    pub(super) fn retain_open(&mut self, requests: &Requests) {
        self.queue.retain(|(id, _)| requests.is_open(*id));
        self.submitted
            .retain(|_, it| it.waiter.request().is_none_or(|id| requests.is_open(id)));
        let queued = self.queue.iter().map(|(_, command)| command.len());
        let submitted = self.submitted.values().map(|it| it.entry.len());
        self.bytes = queued.chain(submitted).sum();
    }

    /// Returns whether commands wait, and no call is in flight.
    pub(super) fn can_call(&self) -> bool {
        !self.is_calling && !self.queue.is_empty()
    }

    /// Returns whether the application waits for any entry.
    pub(super) fn has_callers(&self) -> bool {
        let is_awaited = |it: &Submitted| {
            matches!(it.waiter, Waiter::OwnCall(_)) || it.waiter.request().is_some()
        };
        !self.queue.is_empty() || self.submitted.values().any(is_awaited)
    }

    fn take_call(&mut self) -> Vec<Proposal> {
        let (mut proposals, mut bytes) = (Vec::new(), 0);
        while let Some((_, command)) = self.queue.front()
            && (proposals.is_empty() || bytes + command.len() <= CALL_BYTES)
        {
            bytes += command.len();
            proposals.extend(self.queue.pop_front());
        }
        self.bytes -= bytes;
        proposals
    }

    fn remove(&mut self, mark: u64) -> Option<Waiter> {
        let submitted = self.submitted.remove(&mark)?;
        self.bytes -= submitted.entry.len();
        Some(submitted.waiter)
    }
}

impl Node {
    /// Proposes the waiting commands, unless earlier ones are in flight.
    pub(super) fn propose_commands(&mut self) {
        let commands = &mut self.commands;
        // Without a leader, commands stay here, so that a timeout can report that they were not sent.
        if !commands.can_call() || self.raft.leader().is_none() {
            return;
        }
        (commands.is_calling, commands.has_skipped) = (true, false);
        // A client of an earlier group could have the ID of a session from before the upgrade.
        commands
            .session
            .take_if(|(id, _)| self.group.id.is_some() && *id < FIRST_SCRAMBLED);
        let Some((session, acknowledged)) = commands.session else {
            return self.submit(Command::Open, Waiter::OwnSession);
        };
        let sequence = acknowledged + 1;
        commands.session = Some((session, sequence));
        let proposals = commands.take_call();
        for (id, _) in &proposals {
            self.requests.set_sent(*id, true);
        }
        let list = proposals.iter().map(|(_, command)| &**command);
        let call = Call {
            session,
            sequence,
            acknowledged,
            payload: &self.options.framing.join(list),
        };
        self.submit(Command::Call(call), Waiter::OwnCall(proposals));
    }

    /// Stops proposing the node's call once all of its callers have left.
    ///
    /// A session allows no gap, so it is closed. That also keeps a delayed copy of the call from being executed later.
    pub(super) fn abandon_call(&mut self) {
        if self.options.injects(Bug::RetriesAbandonedCommands) {
            return;
        }
        let is_abandoned = |waiter: &Waiter| match waiter {
            Waiter::OwnCall(proposals) => {
                !proposals.iter().any(|(id, _)| self.requests.is_open(*id))
            }
            _ => false,
        };
        let commands = &mut self.commands;
        if let Some((&mark, _)) = commands
            .submitted
            .iter()
            .find(|(_, it)| is_abandoned(&it.waiter))
            && let Some((session, _)) = commands.session.take()
        {
            commands.remove(mark);
            commands.is_calling = false;
            self.submit(Command::Close { session }, Waiter::OwnClose);
        }
    }

    /// Submits a checkpoint unless the node's last one is in flight, and returns whether it did.
    pub(super) fn submit_checkpoint(&mut self, checkpoint: Command<'_>) -> bool {
        let is_new = !core::mem::replace(&mut self.commands.is_checkpointing, true);
        if is_new {
            self.submit(checkpoint, Waiter::OwnCheckpoint);
        }
        is_new
    }

    /// Puts an entry into the log at least once.
    pub(super) fn submit(&mut self, command: Command<'_>, waiter: Waiter) {
        self.submit_contents(&command.encode(), waiter);
    }

    pub(super) fn submit_contents(&mut self, contents: &[u8], waiter: Waiter) {
        let commands = &mut self.commands;
        let mark = commands.last_mark.wrapping_add(1);
        let submitted = Submitted {
            entry: entry::encode(mark, contents),
            waiter,
            age: 0,
            wait: 0,
        };
        commands.last_mark = mark;
        commands.bytes += submitted.entry.len();
        commands.submitted.insert(mark, submitted);
        self.propose(mark, FIRST_WAIT);
    }

    /// Sends again what may have been lost: everything in a new term, and otherwise what has waited long enough.
    pub(super) fn retry(&mut self) {
        // A follower on a slow link loses its leader again and again within a term, although no message is lost.
        if self.raft.leader().is_some() && self.commands.sent_in_term != self.raft.term() {
            self.commands.sent_in_term = self.raft.term();
            self.resend();
        }
        if self.now < self.commands.next_retry {
            return;
        }
        self.commands.next_retry = self.now + self.options.raft.election_timeout;
        // While the state machine stalls, the entries are probably in the log already.
        let applied = self.applier.applied;
        let before = core::mem::replace(&mut self.commands.applied_at_retry, applied);
        if before == applied && applied < self.applier.committed {
            return;
        }
        self.ask_again();
        let mut lost = Vec::new();
        for (mark, submitted) in &mut self.commands.submitted {
            submitted.age += if self.peers.is_transferring() {
                1
            } else {
                TRANSIT_PATIENCE
            };
            if submitted.age >= submitted.wait * TRANSIT_PATIENCE {
                // The waits double, so that copies do not fill a slow link.
                lost.push((*mark, LONGEST_WAIT.min(2 * submitted.wait)));
            }
        }
        for (mark, wait) in lost {
            self.propose(mark, wait);
        }
    }

    pub(super) fn retry_deadline(&self) -> Option<Micros> {
        let is_waiting = self.reads.is_asking() || !self.commands.submitted.is_empty();
        is_waiting.then_some(self.commands.next_retry)
    }

    pub(super) fn resend(&mut self) {
        self.ask_again();
        for mark in self.commands.submitted.keys().copied().collect::<Vec<_>>() {
            let is_call = matches!(self.commands.submitted[&mark].waiter, Waiter::OwnCall(_));
            if self.options.injects(Bug::RetriesAsNewCommand) && is_call {
                if let Some(Waiter::OwnCall(proposals)) = self.commands.remove(mark) {
                    self.requeue(proposals);
                }
            } else {
                self.propose(mark, FIRST_WAIT);
            }
        }
    }

    /// Continues after a snapshot has replaced entries that this node never applied.
    pub(super) fn skipped_entries(&mut self) {
        self.commands.has_skipped = true;
        self.resend();
    }

    pub(super) fn finish_entry(&mut self, applied: Applied) {
        let Some(waiter) = self.commands.remove(applied.mark) else {
            return;
        };
        let index = applied.index;
        let session = match applied.outcome {
            Ok(Outcome::Opened { session, .. }) => session,
            _ => 0,
        };
        match waiter {
            Waiter::OwnSession => {
                (self.commands.session, self.commands.is_calling) = (Some((session, 0)), false);
            }
            Waiter::OwnCall(proposals) => self.finish_call(proposals, applied.outcome),
            Waiter::OwnCheckpoint => self.commands.is_checkpointing = false,
            Waiter::OwnClose => {}
            Waiter::Session(request) => {
                self.succeed(request, Output::SessionOpened { request, session });
            }
            Waiter::Call(request, sequence) => match applied.outcome {
                Ok(Outcome::Executed { reply } | Outcome::Repeated { reply }) => {
                    self.answer(vec![request], reply);
                }
                Ok(_) => self.fail(request, Uncertainty::ReplyDiscarded(sequence).into()),
                Err(error) => self.fail(request, Uncertainty::Session(error).into()),
            },
            Waiter::Checkpoint(request) => self.await_snapshot(index, request),
        }
    }

    fn finish_call(&mut self, proposals: Vec<Proposal>, outcome: Result<Outcome, SessionError>) {
        self.commands.is_calling = false;
        match outcome {
            Ok(Outcome::Executed { reply } | Outcome::Repeated { reply }) => {
                self.answer(proposals.iter().map(|(id, _)| *id).collect(), reply);
            }
            // The session had to make room for others. If this node has seen every entry, the call was not executed.
            Err(SessionError::Expired { .. }) if !self.commands.has_skipped => {
                self.requeue(proposals);
            }
            _ => {
                self.commands.session = None;
                let leader = self.raft.leader();
                for (id, _) in proposals {
                    self.fail(id, Uncertainty::TimedOut { leader }.into());
                }
            }
        }
    }

    /// Puts commands that were not executed back into the queue, for a new session.
    fn requeue(&mut self, proposals: Vec<Proposal>) {
        (self.commands.session, self.commands.is_calling) = (None, false);
        for (id, command) in proposals.into_iter().rev() {
            if self.requests.is_open(id) {
                self.requests.set_sent(id, false);
                self.commands.bytes += command.len();
                self.commands.queue.push_front((id, command));
            }
        }
    }

    fn answer(&mut self, requests: Vec<RequestId>, replies: Arc<[u8]>) {
        for id in &requests {
            self.requests.answer(*id, self.now);
        }
        let output = Output::Executed { requests, replies };
        self.outputs.push_back(output);
    }

    /// Proposes a submitted entry. It counts as lost after `wait` retry intervals.
    fn propose(&mut self, mark: u64, wait: usize) {
        let mut payload = Arc::clone(&self.commands.submitted[&mark].entry);
        self.stamp(&mut payload);
        let wait = wait + payload.len() / BYTES_PER_WAIT;
        let is_accepted = self.step(raft::Input::Propose { payload }).is_ok();
        if let Some(submitted) = self.commands.submitted.get_mut(&mark) {
            (submitted.age, submitted.wait) = (0, if is_accepted { wait } else { 1 });
            if let Some(id) = submitted.waiter.request().filter(|_| is_accepted) {
                self.requests.set_sent(id, true);
            }
        }
    }
}
