//! The driver: starts a node from its disk, passes it events, and carries out its outputs.

use std::collections::{BTreeMap, VecDeque};

use quorate_base::{Micros, NodeId};
use quorate_host::{
    File, Input, JobId, Node, OpenError, Operation, Options, Output, RequestId, Stop, Stored, Task,
    Warning,
};
use quorate_raft::{Role, StepError};

use super::clients::{Caller, Outcome};
use super::database::Database;
use super::divergence::Defect;
use super::drawn::{note_variant, op};
use super::leftovers::Source;
use super::machine::Machine;
use super::mistakes::Release;
use super::{Checked, ELECTION_TIMEOUT, Event, World};
use crate::disk::{Disk, FULL, READ_FAILED, SYNC_FAILED};

pub(super) const MAX_COMMAND_BYTES: usize = 1 << 10;

/// Identifies one process of a node, from its start to its end. Events for an earlier one are ignored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ProcessId {
    pub(super) node: NodeId,
    number: u64,
}

#[derive(Default)]
pub(super) struct Server {
    pub(super) disk: Disk,
    pub(super) database: Database,
    pub(super) release: Release,
    pub(super) defect: Defect,
    /// The value of `Oracle::observed` when it was set up.
    pub(super) observed: usize,
    pub(super) process: Option<Process>,
    /// Whether the group may exclude it, because it has lost its disk or is being removed.
    pub(super) is_doomed: bool,
    /// Whether it stays down.
    pub(super) is_retired: bool,
    /// The initial state of an older release that has run on its disk, until a node has adopted that state.
    pub(super) adopted_state: Option<u64>,
    /// What it starts from, if it founds a restored group.
    pub(super) source: Option<Source>,
    /// Whether the next snapshot to send cannot be read.
    pub(super) fails_next_read: bool,
    pub(super) disk_stalled_until: Micros,
    /// The power fails just before this operation, the next time that it comes.
    pub(super) fatal_operation: Option<Operation>,
}

pub(super) struct Process {
    pub(super) pid: ProcessId,
    pub(super) node: Node,
    pub(super) machine: Machine,
    pub(super) is_ready: bool,
    pub(super) is_outvoted: bool,
    pub(super) paused_until: Micros,
    /// The open requests and their deadlines.
    pub(super) requests: BTreeMap<RequestId, (Caller, Micros)>,
    /// While it drains: the commands that it had accepted before.
    pub(super) draining: Option<Vec<RequestId>>,
    #[cfg(feature = "mutants")]
    pub(super) watch: super::watch::Watch,
    #[cfg(feature = "mutants")]
    pub(super) reports: super::reports::Reports,
    inbox: Vec<Input>,
    jobs: BTreeMap<JobId, VecDeque<Operation>>,
    /// The time of the next `Event::Wake`.
    wakes_at: Micros,
}

impl Process {
    pub(super) fn handle_inbox(&mut self, now: Micros) {
        for input in self.inbox.drain(..) {
            note_variant(&input);
            #[cfg(feature = "mutants")]
            self.watch.input(&input);
            op!(self.node, handle(now, input));
        }
    }

    /// Moves the deadline of the request that was queued last, and returns its ID.
    #[cfg(test)]
    pub(super) fn postpone_last_request(&mut self, until: Micros) -> RequestId {
        let Some(Input::Request { id, deadline, .. }) = self.inbox.last_mut() else {
            panic!("the last input is no request");
        };
        *deadline = until;
        self.requests.entry(*id).and_modify(|it| it.1 = until);
        *id
    }

    pub(super) fn has_handled(&self, request: RequestId) -> bool {
        let mut waiting = self.inbox.iter();
        !waiting.any(|input| matches!(input, Input::Request { id, .. } if *id == request))
    }
}

impl World {
    pub(super) fn add_server(&mut self) -> NodeId {
        self.servers.push(Server {
            database: Database::new(self.random.chance(self.nemesis.durable_permille)),
            observed: self.oracle.observed,
            ..Server::default()
        });
        let node = NodeId(self.servers.len() as u64);
        self.after(ELECTION_TIMEOUT, Event::Start(node));
        node
    }

    pub(super) fn server(&self, node: NodeId) -> &Server {
        &self.servers[place(node)]
    }

    pub(super) fn server_mut(&mut self, node: NodeId) -> &mut Server {
        &mut self.servers[place(node)]
    }

    pub(super) fn process(&mut self, pid: ProcessId) -> Option<&mut Process> {
        let process = self.server_mut(pid.node).process.as_mut();
        process.filter(|process| process.pid == pid)
    }

    /// Starts a node. On an empty disk it is created with its original settings, as a careless operator would do.
    pub(super) fn start(&mut self, id: NodeId) -> Checked {
        if self.server(id).process.is_some() || self.server(id).is_retired {
            return Ok(());
        }
        self.run_older_release(id);
        let (options, now) = (self.options(id), self.now);
        let voters = self.voters_of(id);
        #[cfg(feature = "mutants")]
        let watch = super::watch::Watch::new(&options);
        let server = self.server_mut(id);
        // A restore that was interrupted has left no journal behind, and is repeated.
        let source = server
            .source
            .as_ref()
            .filter(|_| server.disk.read(File::Journal).is_none());
        let mut stored = match source {
            Some(source) => source.read(&mut server.disk),
            None => read(&mut server.disk),
        };
        let sessions = stored
            .as_mut()
            .ok()
            .and_then(|it| server.database.attach(it));
        if source.is_some() {
            stored = stored.and_then(|it| it.into_new_group(&options));
            #[cfg(feature = "mutants")]
            self.invariants.begin_restore(id);
        }
        let commit_index = stored
            .as_ref()
            .map_or(0, |it| it.raft().hard_state.commit_index);
        let first_state = stored.as_ref().map_or(0, |it| self.initial_state(id, it));
        let started = stored.and_then(|stored| {
            self.coverage.torn_writes += usize::from(stored.torn_bytes() > 0);
            if stored.is_created() {
                Node::open(options, stored, now)
            } else {
                Node::create(options, stored, &voters, now)
            }
        });
        let mut node = match started {
            Ok(node) => node,
            Err(error) => return self.refused_start(id, &error),
        };
        // Each process has another clock, and sometimes another address.
        op!(node, set_clock(now, self.correct_clock()));
        op!(node, advertise(self.random.below(2).to_string()));
        let mut machine = self.open_machine(id, sessions);
        machine.first_state = first_state;
        if voters.is_empty() && self.setup.faults.pauses {
            machine.stalled_until = now + self.delay(ELECTION_TIMEOUT.times(5));
        }
        let pid = ProcessId {
            node: id,
            number: self.next_number(),
        };
        self.server_mut(id).process = Some(Process {
            pid,
            node,
            machine,
            is_ready: false,
            is_outvoted: false,
            paused_until: Micros::ZERO,
            requests: BTreeMap::new(),
            draining: None,
            #[cfg(feature = "mutants")]
            watch,
            #[cfg(feature = "mutants")]
            reports: super::reports::Reports::default(),
            inbox: Vec::new(),
            jobs: BTreeMap::new(),
            wakes_at: now,
        });
        self.read_at_start(id, commit_index);
        self.at(now, Event::Wake(pid));
        Ok(())
    }

    fn refused_start(&mut self, node: NodeId, error: &OpenError) -> Checked {
        match error {
            OpenError::Outdated(_) => self.undo_rollback(node),
            OpenError::Diverged(_) => {
                self.after(ELECTION_TIMEOUT.times(2), Event::Start(node));
                self.stopped_as_diverged(node)
            }
            _ => Err(format!("{node} cannot start: {error}")),
        }
    }

    /// Ends a node's process, and restarts it within `downtime`.
    pub(super) fn kill(&mut self, node: NodeId, downtime: Micros) {
        if let Some(process) = self.server_mut(node).process.take() {
            #[cfg(feature = "mutants")]
            self.invariants.crashed(node);
            self.close_links(process.pid);
            for (caller, _) in process.requests.into_values() {
                self.abandon(caller);
            }
            self.after(downtime, Event::Start(node));
        }
    }

    /// Queues an input. Those that arrive close together are handled in one turn.
    pub(super) fn input(&mut self, pid: ProcessId, input: Input) {
        let at = self.now + self.delay(Micros(200));
        if let Some(process) = self.process(pid) {
            process.inbox.push(input);
            self.wake_at(pid, at);
        }
    }

    pub(super) fn wake(&mut self, pid: ProcessId) -> Checked {
        let now = self.now;
        let Some(process) = self.process(pid).filter(|it| it.wakes_at == now) else {
            return Ok(());
        };
        process.wakes_at = Micros::MAX;
        if now < process.paused_until {
            self.wake_at(pid, now);
            return Ok(());
        }
        process.handle_inbox(now);
        while let Some(output) = self.process(pid).and_then(|it| op!(it.node, poll(now))) {
            self.carry_out(pid, output)?;
            self.count_output(pid.node);
        }
        self.poll_commit(pid)?;
        self.check_commit_age(pid)?;
        #[cfg(feature = "mutants")]
        self.watch_rest(pid)?;
        #[cfg(feature = "mutants")]
        self.check_reports(pid)?;
        let Some(process) = self.process(pid) else {
            return Ok(());
        };
        if process.requests.values().any(|(_, at)| *at <= now) {
            return Err(format!("a request to {} outlived its deadline", pid.node));
        }
        let (raft, deadline) = (process.node.raft(), process.node.deadline());
        if let (Role::Leader, term) = (raft.role(), raft.term())
            && !self.is_stray(pid.node)
        {
            self.oracle.leads(pid.node, term)?;
        }
        if deadline <= now {
            return Err(format!("{} has a deadline in the past", pid.node));
        }
        self.wake_at(pid, deadline);
        Ok(())
    }

    pub(super) fn perform_operation(&mut self, pid: ProcessId, job: JobId) {
        let Some(process) = self.process(pid) else {
            return;
        };
        let Some(operation) = process.jobs.get_mut(&job).and_then(VecDeque::pop_front) else {
            process.jobs.remove(&job);
            return self.input(pid, Input::Stored(job));
        };
        let server = self.server_mut(pid.node);
        if server
            .fatal_operation
            .take_if(|it| *it == operation)
            .is_some()
        {
            return self.lose_power(pid.node, ELECTION_TIMEOUT);
        }
        match server.disk.perform(operation) {
            Ok(()) => self.schedule_operation(pid, job),
            Err(reason) => {
                let reason = reason.into();
                self.input(pid, Input::StorageFailed { job, reason });
            }
        }
    }

    pub(super) fn carry_out(&mut self, pid: ProcessId, output: Output) -> Checked {
        #[cfg(feature = "mutants")]
        self.watch_output(pid, &output)?;
        let process = self.process(pid).expect("the process has just been polled");
        match output {
            Output::Ready => {
                process.is_ready = true;
                self.server_mut(pid.node).adopted_state = None;
                self.check_return(pid)?;
            }
            Output::Store(job) => {
                process.jobs.insert(job.id, job.operations.into());
                self.schedule_operation(pid, job.id);
            }
            Output::Task(task) => {
                if let Task::Read(_) = task {
                    self.check_not_outvoted(pid)?;
                }
                self.queue_task(pid, task);
            }
            Output::Send { link, frame } => self.send_frame(pid, link, &frame)?,
            Output::SendSnapshot {
                link,
                index,
                message,
            } => self.send_snapshot(pid, link, index, message),
            Output::Disconnect(link) => self.close_link(link),
            Output::Executed { requests, replies } => self.executed(pid, &requests, &replies)?,
            Output::SessionOpened { request, session } => {
                self.finish(pid, request, Outcome::Session(session))?;
            }
            Output::Done(request) => self.finish(pid, request, Outcome::Done)?,
            Output::Failed { request, error } => {
                self.finish(pid, request, Outcome::Failed(error))?;
            }
            Output::Warning(warning) => self.warned(pid.node, &warning)?,
            Output::Diverged(found) => self.check_divergence(pid, found)?,
            Output::Stopped(reason) => {
                if reason == Stop::Closed {
                    self.close_database(pid)?;
                }
                self.stopped(pid.node, &reason)?;
            }
        }
        Ok(())
    }

    fn warned(&mut self, node: NodeId, warning: &Warning) -> Checked {
        let has_other_group = self.coverage.restores + self.coverage.stray_founders > 0;
        match *warning {
            Warning::SnapshotFailed(_) => self.coverage.failed_snapshots += 1,
            Warning::Backlog(_) => self.coverage.backlogs += 1,
            Warning::DiskHangs => self.coverage.hung_disks += 1,
            Warning::Throttled => self.coverage.throttles += 1,
            Warning::SlowMember(_) => self.coverage.repeated_transfers += 1,
            Warning::OtherGroup(_) if has_other_group => {}
            // A founder that has not learned of the group's start yet also refuses a node that joins.
            Warning::OtherFirstState(peer)
                if self.coverage.stray_founders > 0 || self.voters_of(peer).is_empty() => {}
            Warning::TimeAhead(_) if self.nemesis.has_slow_clock => {}
            Warning::Rollback { own, previous, .. }
                if (own, previous) == (Release::Old.version(), Release::New.version()) => {}
            _ if is_expected(warning) => {}
            _ => return Err(format!("{node} {warning}")),
        }
        Ok(())
    }

    fn stopped(&mut self, node: NodeId, reason: &Stop) -> Checked {
        match reason {
            Stop::Storage(cause) | Stop::FirstStateFailed(cause)
                if cause == FULL || cause == SYNC_FAILED =>
            {
                self.coverage.storage_failures += 1;
            }
            Stop::Closed
                if self
                    .server(node)
                    .process
                    .as_ref()
                    .is_some_and(|it| it.draining.is_some()) => {}
            Stop::Outdated(_) => self.undo_rollback(node)?,
            Stop::Diverged(_) => self.stopped_as_diverged(node)?,
            Stop::Excluded(_) if self.server(node).is_doomed => {
                self.server_mut(node).is_retired = true;
            }
            _ => return Err(format!("{node} has stopped: {reason}")),
        }
        self.kill(node, ELECTION_TIMEOUT.times(2));
        Ok(())
    }

    fn schedule_operation(&mut self, pid: ProcessId, job: JobId) {
        let next = self.process(pid).and_then(|it| it.jobs[&job].front());
        let is_slow = matches!(next, Some(Operation::Sync(_) | Operation::SyncDirectory));
        let delay = self.delay(if is_slow { self.disk_delay } else { Micros(50) });
        let start = self.now.max(self.server(pid.node).disk_stalled_until);
        self.at(start + delay, Event::Operation(pid, job));
    }

    pub(super) fn wake_at(&mut self, pid: ProcessId, at: Micros) {
        let Some(process) = self.process(pid) else {
            return;
        };
        let at = at.max(process.paused_until);
        if at < process.wakes_at {
            process.wakes_at = at;
            self.at(at, Event::Wake(pid));
        }
    }

    pub(super) fn options(&mut self, id: NodeId) -> Options {
        let options = Options::new(id, self.random.next_u64());
        let mut options = options.with_election_timeout(ELECTION_TIMEOUT);
        options.framing = self.framing;
        options.snapshot_bytes = self.nemesis.snapshot_bytes;
        options.version = self.server(id).release.version();
        options.piece_bytes = [48, 8 << 10][self.random.index(2)];
        options.max_backlog_bytes = self.nemesis.backlog_bytes[self.random.index(2)];
        options.max_log_bytes = self.nemesis.max_log_bytes;
        options.max_command_bytes = MAX_COMMAND_BYTES;
        if self.random.chance(100) {
            (options.max_requests, options.max_queued_bytes) = (4, 3);
        }
        options.raft.max_append_entries = [1, 4, 1024][self.random.index(3)];
        #[cfg(feature = "mutants")]
        {
            options.injected_bug = self.setup.injected_bug;
            self.observe(&mut options);
        }
        options
    }
}

fn read(disk: &mut Disk) -> Result<Stored, OpenError> {
    let mut snapshots = Vec::new();
    for file in disk.files() {
        match file {
            File::Snapshot(index) => snapshots.push(index),
            File::Temporary(_) | File::Incoming(_) => drop(disk.perform(Operation::Remove(file))),
            File::Journal | File::Roster => {}
        }
    }
    Stored::read(disk.read(File::Journal), disk.read(File::Roster), snapshots)
}

/// Nodes that have lost their disk or their membership keep trying for a while, and no two clocks agree.
fn is_expected(warning: &Warning) -> bool {
    match warning {
        Warning::Rejected { error, .. } => matches!(error, StepError::UnknownSender { .. }),
        Warning::UnreadableSnapshot { reason, .. } => reason == READ_FAILED,
        warning => matches!(
            warning,
            Warning::Excluded(_) | Warning::Stranger(_) | Warning::ClockSkew { .. }
        ),
    }
}

fn place(node: NodeId) -> usize {
    usize::try_from(node.0 - 1).expect("there are few nodes")
}
