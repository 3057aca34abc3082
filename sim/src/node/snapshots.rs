//! Snapshots of a node's log: taken, compacted to, shipped and installed.
//!
//! The kernel knows where a snapshot stands, and its host what it holds. So the state travels beside
//! the message, lies beside the log on the disk, and is put in place when the kernel is told that
//! the write is done: not before, or a crash would leave a log without its state.

use std::sync::Arc;

use quorate::Micros;
use quorate::raft::{Body, Message, Snapshot};

use super::Node;
use crate::disk::VoterWrite;
use crate::environment::Environment;
use crate::machine::StateMachine;
use crate::network::Parcel;
use crate::queue::NodeEvent;
use crate::situation::Situation;

/// Snapshots under way to the disk.
#[derive(Clone, Debug, Default)]
pub(crate) struct Snapshots {
    /// One that a leader has sent, until it is taken over or refused: its index and its state.
    pub(crate) received: Option<(u64, Arc<[u8]>)>,
    /// One that is being installed: the number of the write, and the state.
    pub(crate) installing: Option<(u64, Arc<[u8]>)>,
    /// Whether one of the node's own is being written.
    pub(crate) is_taking: bool,
}

impl Node {
    /// Writes a snapshot, if the log has grown far enough beyond the last one.
    pub(crate) fn take_snapshot(&mut self, env: &mut Environment) {
        let after = u64::from(env.scenario.raft.snapshot_after);
        let Some(raft) = self.raft.as_ref().filter(|_| after > 0) else {
            return;
        };
        let applied = raft.applied_index();
        let is_due = applied >= raft.snapshot().position.index + after;
        if !is_due || self.snapshots.is_taking || applied != self.machine.applied_index() {
            return;
        }
        let Some(position) = raft.log().position(applied) else {
            return;
        };
        let membership = raft.membership().clone();
        self.snapshots.is_taking = true;
        let write = VoterWrite::Snapshot {
            snapshot: Arc::new(Snapshot {
                position,
                membership,
            }),
            state: self.machine.encode(),
        };
        self.write_log(env, write);
    }

    /// Sends a snapshot with its state. A leader that has none to send, because a later one has taken
    /// its place meanwhile, lets the deadline pass.
    pub(super) fn ship_snapshot(&self, env: &mut Environment, message: Message) {
        let to = message.to;
        let number = u16::try_from(to.0).expect("there are few nodes");
        let wait = Micros(env.scenario.raft.election_timeout.0 * 4);
        self.schedule(
            env,
            env.now + wait,
            NodeEvent::SnapshotDeadline { to: number },
        );
        let image = self.raft_disk.durable();
        let is_on_disk = matches!(&message.body, Body::Snapshot { snapshot, .. }
            if snapshot.position.index == image.snapshot.position.index);
        if let Some(state) = image.state.clone().filter(|_| is_on_disk) {
            let message = Box::new(message);
            env.send(self.id, to, Parcel::Snapshot { message, state });
        }
    }

    /// A write is done. If it put a snapshot in place, the state machine goes on from there; whether it
    /// does.
    pub(crate) fn install_state(&mut self, env: &mut Environment, io: u64) -> bool {
        let installing = &mut self.snapshots.installing;
        let Some((_, state)) = installing.take_if(|(number, _)| *number <= io) else {
            return false;
        };
        let machine = StateMachine::restored(&state);
        let index = machine.applied_index();
        let is_later = index > self.machine.applied_index();
        if is_later {
            self.machine = machine;
            env.situations.insert(Situation::SnapshotInstalled);
            let (consensus, ledger) = env.consensus();
            consensus.state_installed(ledger, self.id, index, self.machine.digest());
        }
        is_later
    }

    /// Gives the disk of the log something to write.
    pub(crate) fn write_log(&mut self, env: &mut Environment, write: VoterWrite) {
        let (latency, mode) = env.draw_sync(&self.disk);
        let done = self.raft_disk.submit(env.now, latency, write, mode);
        self.schedule(env, done, NodeEvent::RaftSynced);
    }
}
