//! Linearizable reads, on the node that the client asked.
//!
//! A leader may have been deposed without knowing it, so its state may be stale. Each read is therefore *confirmed*
//! first: the leader records its commit index and verifies that it still leads (see `leader::reads`). The recorded
//! index is the *read index*. The node that the client asked serves the read once it has applied the read index
//! (dissertation, section 6.4). A follower asks its leader to confirm the read, and then serves the read from the
//! follower's own state machine.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use super::Raft;
use super::effects::Read;
use super::message::Body;
use super::role::RoleState;
use crate::NodeId;

/// The pending reads of this node's own clients.
#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "checking", derive(Hash))]
pub(super) struct LocalReads {
    /// The IDs of the reads that were forwarded to the leader and have no reply yet.
    forwarded: Vec<u64>,
    /// The confirmed reads that wait for the state machine, sorted by read index.
    confirmed: VecDeque<Read>,
}

impl Raft {
    /// Starts a read for a local client. A leader confirms the read itself, and a follower forwards it to the leader.
    pub(super) fn read(&mut self, id: u64) {
        match (&self.role_state, self.leader) {
            (RoleState::Leader(_), _) => self.confirm_read(self.config.id, id),
            (_, Some(leader)) => {
                self.reads.forwarded.push(id);
                self.send_when_durable(leader, Body::Read { id });
            }
            (_, None) => {}
        }
    }

    /// Handles the leader's confirmation of a forwarded read. Ignores a duplicate confirmation, and one for a read that
    /// was abandoned.
    pub(super) fn receive_read_reply(&mut self, id: u64, index: u64) {
        if let Some(position) = self
            .reads
            .forwarded
            .iter()
            .position(|forwarded| *forwarded == id)
        {
            self.reads.forwarded.remove(position);
            self.read_confirmed(Read { id, index });
        }
    }

    /// Queues a confirmed read until its index is applied.
    pub(super) fn read_confirmed(&mut self, read: Read) {
        let confirmed = &mut self.reads.confirmed;
        let position = confirmed.partition_point(|other| other.index <= read.index);
        confirmed.insert(position, read);
        self.release_reads();
    }

    /// Tells the application to serve every confirmed read whose index is applied.
    #[inline(always)]
    pub(super) fn release_reads(&mut self) {
        while let Some(read) = self.reads.confirmed.front()
            && read.index <= self.applied_index
        {
            self.effects.reads.push(*read);
            self.reads.confirmed.pop_front();
        }
    }

    /// Abandons the reads that were forwarded to the previous leader. Reads that are already confirmed stay valid.
    pub(super) fn abandon_forwarded_reads(&mut self) {
        self.effects
            .abandoned_reads
            .append(&mut self.reads.forwarded);
    }

    /// Abandons a read from node `from` that is still unconfirmed when this node stops leading. The application is told
    /// only if the read came from one of this node's own clients.
    pub(super) fn abandon_read(&mut self, from: NodeId, id: u64) {
        if from == self.config.id {
            self.effects.abandoned_reads.push(id);
        }
    }
}
