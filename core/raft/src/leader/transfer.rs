//! Transfer of leadership (dissertation, section 3.10).
//!
//! The target is brought up to date and told to stand for election at once. While that lasts,
//! proposals are kept back: appended, they would keep the target from ever being up to date;
//! refused, they would make every transfer visible to clients. They go into the log if the
//! transfer fails, and to the new leader if it succeeds.

use super::Raft;
use crate::config::Forwarding;
use crate::entry::EntryKind;
use crate::membership::Standing;
use crate::message::Body;
use crate::progress::ProgressState;
use crate::{Micros, NodeId};

/// A transfer that is going on.
#[derive(Clone, Copy, Debug)]
pub(super) struct Transfer {
    pub(super) to: NodeId,
    /// When the leader gives up and goes on.
    pub(super) deadline: Micros,
}

impl Raft {
    /// Returns the target of the leadership transfer in progress, or `None` if there is none or this node is not the
    /// leader.
    pub fn transferring_to(&self) -> Option<NodeId> {
        let transfer = self.leadership()?.transfer?;
        Some(transfer.to)
    }

    /// Whether leadership can go to `to`.
    pub(crate) fn is_transferable(&self, to: NodeId) -> bool {
        self.counted_membership().standing(to) == Standing::Voter
    }

    /// Starts a transfer, in place of any other, or passes the wish on.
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
            .and_then(|leadership| leadership.position(to))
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

    /// Tells the target to stand for election, if the member at this place is it and has
    /// everything.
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

    /// Gives up a transfer that has taken an election timeout.
    pub(super) fn abort_overdue_transfer(&mut self) {
        let transfer = self.leadership().and_then(|leadership| leadership.transfer);
        if transfer.is_some_and(|transfer| self.now >= transfer.deadline) {
            self.abort_transfer();
        }
    }

    /// Gives up the transfer: what was kept back goes into the log.
    pub(super) fn abort_transfer(&mut self) {
        if let Some(leadership) = self.leadership_mut() {
            leadership.transfer = None;
        }
        self.append_deferred_proposals();
    }

    /// Appends what was kept back.
    pub(super) fn append_deferred_proposals(&mut self) {
        self.deferred_bytes = 0;
        for (kind, payload) in core::mem::take(&mut self.deferred_proposals) {
            if kind == EntryKind::Command || self.validate_change_bytes(&payload).is_ok() {
                self.append_as_leader(kind, payload);
            }
        }
    }

    /// Sends what was kept back to the new leader.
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
