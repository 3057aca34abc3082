//! A durable state. The end of a process loses every command since its last commit.

use quorate_base::{Micros, NodeId};
use quorate_host::{Commit, Replicated, Stored, Task};

use super::drawn::op;
use super::machine::{Machine, Work};
use super::process::{Process, ProcessId};
use super::{Checked, ELECTION_TIMEOUT, Event, FAULTS_END, World};
use crate::run::Instance;

/// The age of a change at which its commit must have been requested.
const COMMIT_DELAY: Micros = Micros::from_secs(1);

/// What was committed last.
#[derive(Clone, Default)]
pub(super) struct Database {
    is_used: bool,
    pub(super) bookmark: Vec<u8>,
    instance: Instance,
    pub(super) executed: usize,
    /// The size of all bookmarks so far.
    pub(super) written_bytes: usize,
}

impl Database {
    pub(super) fn new(is_used: bool) -> Self {
        Self {
            is_used,
            ..Self::default()
        }
    }

    /// Only a state in Rust can be durable, so the npm package leaves this code out.
    pub(super) fn is_durable(&self) -> bool {
        cfg!(feature = "machine") && self.is_used
    }

    pub(super) fn attach(&self, stored: &mut Stored) -> Option<Replicated> {
        self.is_durable()
            .then(|| stored.attach_state(&self.bookmark))?
    }
}

impl World {
    /// Returns the state of a new process. With `sessions`, it is that of the database.
    pub(super) fn open_machine(&mut self, node: NodeId, sessions: Option<Replicated>) -> Machine {
        let database = &mut self.server_mut(node).database;
        let Some(sessions) = sessions else {
            database.bookmark.clear();
            return Machine::new(self.oracle.start(node));
        };
        let (from, executed) = (database.instance, database.executed);
        let mut machine = Machine::new(self.oracle.restore(node, from, executed));
        (machine.executed, machine.sessions) = (executed, sessions);
        self.coverage.resumed_states += 1;
        machine
    }

    pub(super) fn poll_commit(&mut self, pid: ProcessId) -> Checked {
        if let Some(process) = self.durable_process(pid)
            && let Some(commit) = op!(process.node, poll_commit())
        {
            // The commit would make the wrong result permanent, and no replay could repair it.
            if process.is_outvoted {
                return Err(format!("{} commits after it was outvoted", pid.node));
            }
            self.queue_work(pid, Work::Commit(commit));
        }
        Ok(())
    }

    pub(super) fn check_commit_age(&mut self, pid: ProcessId) -> Checked {
        let now = self.now;
        let Some(process) = self.durable_process(pid) else {
            return Ok(());
        };
        let Machine {
            changed_at, tasks, ..
        } = &process.machine;
        if changed_at.is_some_and(|at| now.since(at) > COMMIT_DELAY)
            && !tasks.iter().any(|it| matches!(it, Work::Commit(_)))
            && !is_being_replaced(process)
            // An outvoted node runs until it has recorded that, and must not commit its wrong state meanwhile.
            && !process.is_outvoted
        {
            return Err(format!("{} has left a change without a commit", pid.node));
        }
        Ok(())
    }

    /// Finishes the work of a closed node as a driver does, after which no change may be left without a commit.
    pub(super) fn close_database(&mut self, pid: ProcessId) -> Checked {
        let now = self.now;
        while let Some(output) = self.durable_process(pid).and_then(|it| it.node.poll(now)) {
            self.carry_out(pid, output)?;
        }
        self.poll_commit(pid)?;
        let Some(process) = self.durable_process(pid) else {
            return Ok(());
        };
        process.machine.slow_entries.clear();
        process.machine.busy_until = None;
        for _ in 0..process.machine.tasks.len() {
            self.perform_task(pid)?;
        }
        let process = self.process(pid).expect("it runs");
        if process.machine.changed_at.is_some()
            && !is_being_replaced(process)
            && !process.is_outvoted
        {
            return Err(format!("{} was closed without a commit", pid.node));
        }
        Ok(())
    }

    /// Returns when the next task can end, if it is a batch that takes longer than until now.
    pub(super) fn end_of_slow_batch(&mut self, pid: ProcessId) -> Option<Micros> {
        let now = self.now;
        let machine = &mut self.durable_process(pid)?.machine;
        if machine.busy_until.is_some() {
            machine.busy_until.take_if(|end| *end <= now);
            return machine.busy_until;
        }
        let Work::Task(Task::Apply(batch)) = machine.tasks.front()? else {
            return None;
        };
        let count = batch.entries.len().min(machine.slow_entries.len());
        let durations: Vec<_> = machine.slow_entries.drain(..count).collect();
        let mut end = None;
        for duration in durations {
            let at = end.unwrap_or(now) + duration;
            self.at(at, Event::Progress(pid));
            end = Some(at);
        }
        self.process(pid)?.machine.busy_until = end;
        end
    }

    pub(super) fn report_progress(&mut self, pid: ProcessId) {
        if let Some(process) = self.durable_process(pid) {
            op!(process.node, report_progress());
            self.wake_at(pid, self.now);
        }
    }

    /// Sometimes cuts the power when a leader's snapshot has just cleared the database.
    pub(super) fn interrupt_load(&mut self, pid: ProcessId) {
        if self
            .durable_process(pid)
            .is_some_and(|it| it.is_ready && !it.node.is_stopped())
            && self.setup.faults.power_failures
            && self.now < FAULTS_END
            && self.random.chance(300)
        {
            self.lose_power(pid.node, ELECTION_TIMEOUT);
        }
    }

    fn durable_process(&mut self, pid: ProcessId) -> Option<&mut Process> {
        let is_durable = self.server(pid.node).database.is_durable();
        self.process(pid).filter(|_| is_durable)
    }

    pub(super) fn commit(&mut self, pid: ProcessId, commit: Commit) -> Checked {
        let now = self.now;
        let server = self.server_mut(pid.node);
        assert!(server.database.is_durable());
        let process = server.process.as_mut().expect("it runs");
        let Machine {
            instance, executed, ..
        } = process.machine;
        let bookmark = commit.bookmark(&process.machine.sessions);
        process.machine.changed_at = None;
        server.database = Database {
            is_used: true,
            written_bytes: server.database.written_bytes + bookmark.len(),
            bookmark,
            instance,
            executed,
        };
        // The reports of earlier tasks come first.
        process.handle_inbox(now);
        op!(process.node, finish_commit(now, commit));
        self.wake_at(pid, now);
        self.check_release(pid.node, executed)
    }
}

/// Returns whether a restore or a leader's snapshot is taking the place of the state.
fn is_being_replaced(process: &Process) -> bool {
    let status = process.node.status();
    !process.is_ready || status.applied_index < status.snapshot_index
}
