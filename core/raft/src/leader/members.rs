//! What a leader does about a membership that has changed.

use alloc::vec::Vec;

use super::Raft;
use super::leadership::Member;
use crate::NodeId;
use crate::config::{RemovalPolicy, Validation};
use crate::effects::RoleChangeReason;
use crate::error::StepError;
use crate::membership::{MembershipChange, Standing};
use crate::progress::Progress;
use crate::rules::Rule;

impl Raft {
    /// A member of which nothing is known but that it is one.
    pub(super) fn new_member(&self, id: NodeId) -> Member {
        let next_index = self.log.last_index() + 1;
        let progress = if id == self.config.id {
            Progress::own(self.now, self.own_match_index(), next_index)
        } else {
            Progress::unknown(self.now, next_index)
        };
        let group = self.counted_membership();
        let is_incoming_voter = group.incoming().contains(&id);
        let is_outgoing_voter = group.outgoing().contains(&id);
        let is_witness = [group, self.membership()]
            .iter()
            .any(|group| group.standing(id) == Standing::Witness);
        Member {
            id,
            is_witness,
            is_incoming_voter,
            is_outgoing_voter,
            progress,
        }
    }

    /// Whether a change of membership may be proposed to this leader, given as bytes.
    pub(crate) fn validate_change_bytes(&self, payload: &[u8]) -> Result<(), StepError> {
        let change = MembershipChange::decode(payload).map_err(|_| StepError::BrokenChange {
            from: self.config.id,
        })?;
        self.validate_change(&change)
    }

    /// Whether a change of membership may be proposed to this leader: one at a time, and only what
    /// fits. An election leaves entries behind that may be changes, so a new leader waits until it
    /// has applied them, and with them an entry of its own: the bug of 2015 was not to.
    pub(crate) fn validate_change(&self, change: &MembershipChange) -> Result<(), StepError> {
        if self.config.validation == Validation::Off {
            return Ok(());
        }
        let pending_index = self.pending_membership_index().unwrap_or_default();
        if pending_index > self.applied_index && self.enforces(Rule::ChangeAfterOwnCommit) {
            return Err(StepError::MembershipPending {
                pending_index,
                applied_index: self.applied_index,
            });
        }
        let changed = self.membership().changed(change);
        changed.map(|_| ()).map_err(StepError::Membership)
    }

    /// The membership has changed by entries that were applied: they count from now on.
    pub(crate) fn membership_changed(&mut self) {
        let applied_index = self.applied_index;
        let Some(leadership) = self.leadership_mut() else {
            return;
        };
        leadership.membership_index = leadership.membership_index.max(applied_index);
        self.rebuild_members(Self::carry_over_member);
        let target = self.transferring_to();
        if target.is_some_and(|target| !self.is_transferable(target)) {
            self.abort_transfer();
        }
        // A smaller quorum may have been reached already, and who is new gets a first append.
        self.advance_commit(self.log.last_index());
        self.replicate();
        self.answer_confirmed_reads();
        self.step_down_if_removed();
    }

    /// A leader that is no voter any more steps down once that is committed, and a voter has everything that
    /// it has: nothing that it took is lost then.
    pub(super) fn step_down_if_removed(&mut self) {
        if !self.is_leaving() || self.memberships.newest().0 > self.commit_index {
            return;
        }
        let last_index = self.log.last_index();
        let Some(leadership) = self.leadership() else {
            return;
        };
        let can_take_over = |member: &Member| {
            let votes = member.is_incoming_voter || member.is_outgoing_voter;
            member.progress.match_index == last_index && votes && !member.is_witness
        };
        if leadership.members.iter().any(can_take_over) {
            self.step_down(RoleChangeReason::Removed);
        }
    }

    /// Whether this node, if it leads, does so only until a voter has everything that it has.
    pub(crate) fn is_leaving(&self) -> bool {
        self.config.removal == RemovalPolicy::StepDown
            && self
                .leadership()
                .is_some_and(|leadership| !leadership.is_voter)
    }

    /// Takes up the members of the membership by which this leader counts, and of the one that is applied:
    /// a member that was removed gets the log until it is out for the host, too, and so learns of it.
    pub(super) fn rebuild_members(&mut self, member: impl Fn(&Self, NodeId) -> Member) {
        let group = self.counted_membership();
        let is_voter = group.standing(self.config.id) == Standing::Voter;
        let mut ids = group.members();
        ids.extend(self.membership().members());
        ids.sort_unstable();
        ids.dedup();
        let members: Vec<Member> = ids.into_iter().map(|id| member(self, id)).collect();
        if let Some(leadership) = self.leadership_mut() {
            leadership.is_voter = is_voter;
            leadership.incoming_voters = members
                .iter()
                .filter(|member| member.is_incoming_voter)
                .count();
            leadership.outgoing_voters = members
                .iter()
                .filter(|member| member.is_outgoing_voter)
                .count();
            leadership.has_witnesses = members.iter().any(|member| member.is_witness);
            leadership.members = members;
        }
    }

    /// A member after a change, with the progress that it had. One that is new counts as active, or a leader
    /// that checks its quorum could step down before a new member had a chance to answer.
    fn carry_over_member(&self, id: NodeId) -> Member {
        let mut member = self.new_member(id);
        if let Some(progress) = self.peer_progress(id) {
            member.progress = progress.clone();
            return member;
        }
        member.progress.is_active = true;
        if id != self.config.id {
            // So that there is something to send at once.
            member.progress.next_index = self.log.last_index().max(1);
        }
        member
    }
}
