//! A durable state. The end of a process loses every command since its last commit.

use quorate_base::NodeId;
use quorate_host::{Commit, Replicated, Stored};

use super::drawn::op;
use super::machine::{Machine, Work};
use super::process::Life;
use super::{Checked, World};
use crate::run::Instance;

/// What was committed last.
#[derive(Clone, Default)]
pub(super) struct Database {
    is_used: bool,
    pub(super) bookmark: Vec<u8>,
    instance: Instance,
    executed: usize,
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

    pub(super) fn poll_commit(&mut self, life: Life) {
        if self.server(life.node).database.is_durable()
            && let Some(commit) = self
                .process(life)
                .and_then(|it| op!(it.node, poll_commit()))
        {
            self.queue_work(life, Work::Commit(commit));
        }
    }

    pub(super) fn commit(&mut self, life: Life, commit: Commit) -> Checked {
        let now = self.now;
        let server = self.server_mut(life.node);
        assert!(server.database.is_durable());
        let process = server.process.as_mut().expect("it runs");
        let Machine {
            instance, executed, ..
        } = process.machine;
        server.database = Database {
            is_used: true,
            bookmark: commit.bookmark(&process.machine.sessions),
            instance,
            executed,
        };
        // The reports of earlier tasks come first.
        process.handle_inbox(now);
        op!(process.node, finish_commit(now, commit));
        self.wake_at(life, now);
        self.check_release(life.node, executed)
    }
}
