//! Quiescence: an idle group suspends its heartbeats and timers.
//!
//! A machine that runs thousands of groups would spend most of its time on the heartbeats of idle ones. So once every
//! member has the whole log, the leader can tell the members to stop their election timers. The next proposal, message
//! or request to campaign wakes a node.
//!
//! The cost is that a failed leader is detected late: one election timeout after the next input wakes a follower. An
//! application that uses quiescence should detect failures by other means, and report them with
//! [`Input::Disconnected`](super::Input).

use super::Raft;
use super::error::StepError;
use super::message::Body;
use super::role::RoleState;
use crate::NodeId;

impl Raft {
    /// Checks that this node is an idle leader:
    ///
    /// - It has applied its whole log, and every member has that log.
    /// - No read or leadership transfer is pending.
    /// - The group is not in a joint configuration.
    pub(super) fn validate_quiesce(&self) -> Result<(), StepError> {
        let RoleState::Leader(leadership) = &self.role_state else {
            return self.not_leader();
        };
        let last_index = self.log.last_index();
        let is_idle = self.applied_index == last_index
            && leadership.is_idle(last_index)
            && !self.membership().is_joint();
        if is_idle {
            Ok(())
        } else {
            Err(StepError::NotIdle)
        }
    }

    /// Tells all members to suspend their timers, and suspends the leader's own.
    pub(super) fn quiesce(&mut self) {
        let commit_index = self.commit_index;
        self.broadcast(|_| Body::Quiesce { commit_index });
        self.is_quiesced = true;
    }

    /// Handles the leader's request to quiesce. `commit_index` was the end of the leader's log when the leader sent the
    /// request. If this node's log is longer, a later append has overtaken the request, so the node stays awake.
    pub(super) fn receive_quiesce(&mut self, from: NodeId, commit_index: u64) {
        self.follow(from);
        self.commit_to(commit_index);
        self.is_quiesced = commit_index == self.log.last_index();
    }

    /// Restarts the timers of a quiesced node, as if it had just heard from every member.
    #[inline(always)]
    pub(super) fn wake_if_quiesced(&mut self) {
        if self.is_quiesced {
            self.wake_up();
        }
    }

    #[inline(never)]
    fn wake_up(&mut self) {
        self.is_quiesced = false;
        self.election_timer.started = self.now;
        if let RoleState::Leader(leadership) = &mut self.role_state {
            leadership.restart_timers(self.now);
        }
    }
}
