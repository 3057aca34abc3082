//! Leadership transfer (dissertation, section 3.10).
//!
//! The leader brings the target up to date, and then tells it to start an election immediately.
//!
//! During a transfer, the leader defers proposals. If it appended them, the target might never catch up. If it rejected
//! them, clients would notice every transfer. The deferred proposals are appended if the transfer fails, and forwarded
//! to the new leader if the transfer succeeds.

use super::Raft;
use crate::config::Forwarding;
use crate::entry::EntryKind;
use crate::membership::Standing;
use crate::message::Body;
use crate::progress::ProgressState;
use crate::{Micros, NodeId};

/// A leadership transfer in progress.
#[derive(Clone, Copy, Debug)]
#[cfg_attr(feature = "checking", derive(Hash))]
pub(super) struct Transfer {
    pub(super) to: NodeId,
    /// The time at which the leader aborts the transfer and resumes appending proposals.
    pub(super) deadline: Micros,
}

impl Raft {
    /// Returns the target of the leadership transfer in progress, or `None` if there is none or this node is not the
    /// leader.
    pub fn transferring_to(&self) -> Option<NodeId> {
        let transfer = self.leadership()?.transfer?;
        Some(transfer.to)
    }

    /// Returns whether `to` can become the leader: it must be a voter, and not a witness (a voter without a state
    /// machine).
    pub(crate) fn is_valid_transfer_target(&self, to: NodeId) -> bool {
        self.counted_membership().standing(to) == Standing::Voter
    }

    /// Starts a transfer to node `to`, replacing a transfer to any other node. A transfer to the leader itself only
    /// aborts the transfer in progress. A follower forwards the request to its leader.
    pub(crate) fn transfer_leadership(&mut self, to: NodeId) {
        let deadline = self.now + self.config.election_timeout;
        let Some(leadership) = self.leadership_mut() else {
            if let Some(leader) = self.leader {
                self.send_when_durable(leader, Body::TransferLeadership { to });
            }
            return;
        };
        if leadership
            .transfer
            .is_some_and(|transfer| transfer.to == to)
        {
            return;
        }
        if to == self.config.id {
            self.abort_transfer();
            return;
        }
        if let Some(leadership) = self.leadership_mut() {
            leadership.transfer = Some(Transfer { to, deadline });
        }
        let last_index = self.log.last_index();
        let Some(member_index) = self
            .leadership()
            .and_then(|leadership| leadership.member_index(to))
        else {
            return;
        };
        let Some(member) = self.member_mut(member_index) else {
            return;
        };
        if member.progress.match_index == last_index {
            self.send_timeout_now_if_ready(member_index);
        } else if member.progress.state != ProgressState::Snapshot {
            self.send_append(member_index);
        }
    }

    /// Tells a member to campaign if it is the target of the transfer and has the leader's whole log. A target with a
    /// shorter log could lose the election.
    #[inline]
    pub(super) fn send_timeout_now_if_ready(&mut self, member_index: usize) {
        let last_index = self.log.last_index();
        let Some(leadership) = self.leadership_mut() else {
            return;
        };
        let Some(Transfer { to, .. }) = leadership.transfer else {
            return;
        };
        let member = &leadership.members[member_index];
        if member.id == to && member.progress.match_index == last_index {
            leadership.sent_timeout_now = true;
            self.send_as_leader(to, Body::TimeoutNow);
        }
    }

    /// Aborts a transfer that has not completed within an election timeout.
    pub(super) fn abort_overdue_transfer(&mut self) {
        let transfer = self.leadership().and_then(|leadership| leadership.transfer);
        if transfer.is_some_and(|transfer| self.now >= transfer.deadline) {
            self.abort_transfer();
        }
    }

    /// Aborts the transfer, and appends the deferred proposals.
    pub(super) fn abort_transfer(&mut self) {
        if let Some(leadership) = self.leadership_mut() {
            leadership.transfer = None;
        }
        self.append_deferred_proposals();
    }

    /// Appends the deferred proposals. Membership changes are validated again, and dropped if they are no longer
    /// allowed.
    pub(super) fn append_deferred_proposals(&mut self) {
        self.deferred_bytes = 0;
        for (kind, payload) in core::mem::take(&mut self.deferred_proposals) {
            if kind == EntryKind::Command || self.validate_change_bytes(&payload).is_ok() {
                self.append_as_leader(kind, payload);
            }
        }
    }

    /// Forwards the deferred proposals to the new leader, or drops them if forwarding is off.
    pub(crate) fn forward_deferred_proposals(&mut self) {
        if self.deferred_proposals.is_empty() {
            return;
        }
        self.deferred_bytes = 0;
        let deferred_proposals = core::mem::take(&mut self.deferred_proposals);
        let Some(leader) = self
            .leader
            .filter(|_| self.config.forwarding == Forwarding::ToLeader)
        else {
            return;
        };
        for (kind, payload) in deferred_proposals {
            self.send_when_durable(leader, Body::Propose { kind, payload });
        }
    }
}
