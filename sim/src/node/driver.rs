//! Drives a node's Raft host: its jobs go to the simulated disk, and its messages to the simulated network.

use std::collections::BTreeMap;
use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_host as host;
use quorate_host::{
    File, Frame, Input, Job, Laboratory, LinkId, OpenError, Operation, Options, Output, Report,
    Task, Warning,
};
use quorate_raft::{Body, Message, Persist};

use super::Node;
use crate::disk::{VoterSynced, VoterWrite};
use crate::environment::Environment;
use crate::machine::StateMachine;
use crate::network::Parcel;
use crate::queue::NodeEvent;
use crate::situation::Situation;

/// The in-memory state that a process keeps about its host's files.
#[derive(Clone, Debug, Default)]
pub(crate) struct Driver {
    /// The Raft writes that are not part of a job yet.
    pub(super) persists: Vec<Persist>,
    /// Operations that need no sync. They reach the disk with the next request.
    unsynced: Vec<Operation>,
    /// The contents of the snapshot files that may still be sent or loaded.
    states: BTreeMap<u64, Arc<[u8]>>,
    /// The leader's snapshot that is being written to disk, if any.
    pub(super) installing: Option<Installation>,
    /// The peers whose connections have closed, and which have not started again.
    pub(crate) closed: Vec<NodeId>,
    /// Those of them to which Raft has just sent a message.
    pub(crate) missed: Vec<NodeId>,
}

/// The installation of a leader's snapshot.
#[derive(Clone, Copy, Debug)]
pub(super) struct Installation {
    /// The number of the Raft write that makes the snapshot durable.
    pub(super) io: u64,
    /// The log index of the snapshot.
    pub(super) index: u64,
}

impl Node {
    /// Opens the host from the disk, and loads its snapshot. That takes no simulated time.
    pub(super) fn open_host(&mut self, env: &mut Environment) -> Result<(), OpenError> {
        let (scenario, now) = (&env.scenario, self.clock.local(env.now));
        let seed = scenario.seed ^ (u64::from(self.generation) << 32) ^ self.id.0;
        let mut options = Options::new(self.id, seed);
        options.raft = scenario.raft_config(self.id, seed);
        self.mutant.inject_into_raft(&mut options.raft);
        options.laboratory = Some(Laboratory {
            snapshot_after: scenario.raft.snapshot_after.into(),
            keep_entries: scenario.raft.keep_entries.into(),
        });
        self.machine = self.mutant.machine(scenario);
        let image = self.raft_disk.flush();
        image.remove_temporary_files();
        let mut host = host::Node::open(options, image.recover()?, now)?;
        let outputs: Vec<_> = std::iter::from_fn(|| host.poll_in_laboratory(now)).collect();
        for output in outputs {
            let completion = match output {
                Output::Store(job) => {
                    for operation in job.operations {
                        image.perform(operation);
                    }
                    Input::Stored(job.id)
                }
                Output::Task(Task::Restore { index }) => {
                    let state = image.read(File::Snapshot(index));
                    let state = Arc::from(state.expect("recovery has found the snapshot"));
                    env.situations.insert(Situation::RestartFromSnapshot);
                    self.machine = StateMachine::restored(&state);
                    self.driver.states.insert(index, state);
                    Input::Report(Report::Restored { index, bytes: 0 })
                }
                other => unreachable!("a host that opens has no reason for {other:?}"),
            };
            host.handle_in_laboratory(now, completion);
        }
        self.host = Some(host);
        Ok(())
    }

    /// Passes an event to the host, if the process runs.
    pub(crate) fn tell_host(&mut self, env: &mut Environment, input: Input) {
        if let Some(host) = &mut self.host {
            host.handle_in_laboratory(self.clock.local(env.now), input);
            self.observe_step(env);
        }
    }

    /// Carries out the host's outputs, until it has entries to apply. Returns the index of the last of them.
    pub(crate) fn drive(&mut self, env: &mut Environment) -> Option<u64> {
        let now = self.clock.local(env.now);
        loop {
            if self.pause.is_paused() {
                return None;
            }
            let host = self.host.as_mut()?;
            let output = host.poll_in_laboratory(now);
            self.observe_step(env);
            let Some(output) = output else {
                self.arm_raft_timer(env);
                return None;
            };
            match output {
                Output::Send {
                    frame: Frame::Message(message),
                    ..
                } => {
                    if self.driver.closed.contains(&message.to) {
                        self.driver.missed.push(message.to);
                    }
                    env.send(self.id, message.to, Parcel::Raft(message));
                }
                Output::Store(job) => self.store(env, job),
                Output::Task(Task::Apply(batch)) => return Some(batch.last_index),
                Output::Task(Task::Snapshot { index, file }) => {
                    self.write_state(index, file, self.machine.encode());
                    let (bytes, digest) = (0, None);
                    self.tell_host(
                        env,
                        Input::Report(Report::SnapshotWritten { bytes, digest }),
                    );
                }
                Output::SendSnapshot { index, message, .. } => {
                    self.send_snapshot(env, index, message);
                }
                Output::Warning(Warning::Rejected { error, .. }) => {
                    env.accepted::<(), _>(self.id, Err(error));
                }
                // The state is restored when the journal names the snapshot, which the observer expects.
                Output::Task(Task::Restore { .. }) | Output::Ready | Output::Disconnect(_) => {}
                other => unreachable!("a laboratory gives its host no reason for {other:?}"),
            }
        }
    }

    /// Passes a leader's snapshot to the host. A snapshot at index 0 has no state.
    pub(crate) fn receive_snapshot(
        &mut self,
        env: &mut Environment,
        message: Message,
        state: Arc<[u8]>,
    ) {
        let Body::Snapshot { snapshot, .. } = &message.body else {
            return;
        };
        let index = snapshot.position.index;
        // The number of the current event gives the incoming file a unique name.
        let file = (index > 0).then_some(File::Incoming(env.events));
        if let Some(file) = file {
            self.write_state(index, file, state);
        }
        let link = LinkId(message.from.0);
        self.tell_host(
            env,
            Input::SnapshotReceived {
                link,
                message,
                file,
            },
        );
    }

    /// Loads a leader's snapshot if this request has made it durable. Returns whether the state has changed.
    pub(crate) fn install_state(&mut self, env: &mut Environment, synced: VoterSynced) -> bool {
        let is_durable = |installation: &mut Installation| Some(installation.io) <= synced.io;
        let Some(Installation { index, .. }) = self.driver.installing.take_if(is_durable) else {
            return false;
        };
        // A snapshot at index 0 has no state to load.
        if index == 0 {
            return false;
        }
        self.machine = StateMachine::restored(&self.driver.states[&index]);
        env.situations.insert(Situation::SnapshotInstalled);
        let (consensus, ledger) = env.consensus();
        consensus.state_installed(ledger, self.id, index, self.machine.digest());
        self.tell_host(env, Input::Report(Report::Restored { index, bytes: 0 }));
        true
    }

    /// Queues the write of a snapshot file, caches its contents, and drops the contents of obsolete snapshots.
    fn write_state(&mut self, index: u64, file: File, state: Arc<[u8]>) {
        let current = self.raft().map_or(0, |raft| raft.snapshot().position.index);
        let driver = &mut self.driver;
        let bytes = state.to_vec();
        driver.unsynced.push(Operation::Write { file, bytes });
        driver.states.retain(|other, _| *other >= current);
        driver.states.insert(index, state);
    }

    /// Submits a job to the disk. A job without a sync completes at once, and is written with the next request.
    fn store(&mut self, env: &mut Environment, job: Job) {
        let has = |is_wanted: fn(&Operation) -> bool| job.operations.iter().any(is_wanted);
        if !has(|operation| matches!(operation, Operation::Sync(_))) {
            self.driver.unsynced.extend(job.operations);
            return self.tell_host(env, Input::Stored(job.id));
        }
        let appends = has(|operation| matches!(operation, Operation::Append { .. }));
        let replaces_journal = has(|operation| {
            matches!(
                operation,
                Operation::Rename {
                    to: File::Journal,
                    ..
                }
            )
        });
        let mut write = VoterWrite {
            job: job.id,
            operations: job.operations,
            persists: Vec::new(),
            compacted: None,
        };
        if replaces_journal {
            write.compacted = self.raft().map(|raft| raft.log().boundary().index);
        }
        if appends {
            write.persists = std::mem::take(&mut self.driver.persists);
        }
        if !self.driver.unsynced.is_empty() {
            write.operations.splice(..0, self.driver.unsynced.drain(..));
        }
        let (latency, mode) = env.draw_sync(&self.disk);
        let synced_at = self.raft_disk.submit(env.now, latency, write, mode);
        self.schedule(env, synced_at, NodeEvent::RaftSynced);
    }

    /// Sends a snapshot. The network can lose it without notice, so the transfer counts as failed after a deadline.
    fn send_snapshot(&self, env: &mut Environment, index: u64, message: Message) {
        let NodeId(peer) = message.to;
        let to = u16::try_from(peer).expect("there are few nodes");
        let wait = Micros(env.scenario.raft.election_timeout.0 * 4);
        self.schedule(env, env.now + wait, NodeEvent::SnapshotDeadline { to });
        let state = self.driver.states.get(&index).cloned().unwrap_or_default();
        let message = Box::new(message);
        env.send(self.id, NodeId(peer), Parcel::Snapshot { message, state });
    }
}
