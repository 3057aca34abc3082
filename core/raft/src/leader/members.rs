//! The leader's side of membership changes: validating them, rebuilding its member list, and stepping down after its
//! own removal.
//!
//! The leader works with two memberships. It uses `counted_membership()` for quorums, and `membership()` is the one
//! that it has applied. The two differ only while the log holds an unapplied change from before the leader's election.
//!
//! A *witness* is a voter that has no state machine and never leads. A *full voter* is any other voter.

use alloc::vec::Vec;

use super::Raft;
use super::leadership::Member;
use crate::NodeId;
use crate::bugs::Bug;
use crate::config::{RemovalPolicy, Validation};
use crate::effects::RoleChangeReason;
use crate::error::StepError;
use crate::membership::{MembershipChange, Standing};
use crate::progress::Progress;

impl Raft {
    /// Creates the leader's record of member `id`, with no replication history.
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

    /// Decodes a membership change, and validates it with [`Self::validate_change`].
    pub(crate) fn validate_change_bytes(&self, payload: &[u8]) -> Result<(), StepError> {
        let change = MembershipChange::decode(payload).map_err(|_| StepError::BrokenChange {
            from: self.config.id,
        })?;
        self.validate_change(&change)
    }

    /// Checks that this leader may append `change`: no earlier change is pending, and the result is a valid membership.
    ///
    /// Only one change may be pending, because memberships that are two changes apart can have disjoint majorities.
    ///
    /// A new leader must also apply an entry of its own term first. Otherwise its change could compete with an
    /// uncommitted change that an earlier leader left on other nodes. The two resulting memberships can have disjoint
    /// majorities, so committed entries could be overwritten. This is the single-server membership bug that Ongaro
    /// reported in 2015.
    pub(crate) fn validate_change(&self, change: &MembershipChange) -> Result<(), StepError> {
        if self.config.validation == Validation::Off {
            return Ok(());
        }
        let pending_index = self.pending_membership_index().unwrap_or_default();
        if pending_index > self.applied_index && !self.injects(Bug::AllowsOverlappingChanges) {
            return Err(StepError::MembershipPending {
                pending_index,
                applied_index: self.applied_index,
            });
        }
        let changed = self.membership().changed(change);
        changed.map(|_| ()).map_err(StepError::Membership)
    }

    /// Switches the leader to a newly applied membership.
    pub(crate) fn membership_changed(&mut self) {
        let applied_index = self.applied_index;
        let Some(leadership) = self.leadership_mut() else {
            return;
        };
        leadership.membership_index = leadership.membership_index.max(applied_index);
        self.rebuild_members(Self::carry_over_member);
        let target = self.transferring_to();
        if target.is_some_and(|target| !self.is_valid_transfer_target(target)) {
            self.abort_transfer();
        }
        // The new quorum may be smaller, so more entries may be committed now. New members need their first append.
        self.advance_commit(self.log.last_index());
        self.replicate();
        self.answer_confirmed_reads();
        self.step_down_if_removed();
    }

    /// Steps down if all of these hold:
    ///
    /// - A membership change has removed or demoted this leader.
    /// - The newest change in the log is committed.
    /// - A full voter has the leader's whole log. Otherwise the proposals that only this leader has would be lost.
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

    /// Returns whether this node is a removed or demoted leader that is waiting to step down.
    pub(crate) fn is_leaving(&self) -> bool {
        self.config.removal == RemovalPolicy::StepDown
            && self
                .leadership()
                .is_some_and(|leadership| !leadership.is_full_voter)
    }

    /// Rebuilds the member list, calling `member` to create each record.
    ///
    /// The list holds the members of both `counted_membership()` and `membership()`. A removed member therefore keeps
    /// receiving entries until the leader has applied the removal, which lets that member learn of its removal.
    pub(super) fn rebuild_members(&mut self, create_member: impl Fn(&Self, NodeId) -> Member) {
        let group = self.counted_membership();
        let is_full_voter = group.standing(self.config.id) == Standing::Voter;
        let mut ids = group.members();
        ids.extend(self.membership().members());
        ids.sort_unstable();
        ids.dedup();
        let members: Vec<Member> = ids.into_iter().map(|id| create_member(self, id)).collect();
        if let Some(leadership) = self.leadership_mut() {
            leadership.is_full_voter = is_full_voter;
            leadership.incoming_voter_count = members
                .iter()
                .filter(|member| member.is_incoming_voter)
                .count();
            leadership.outgoing_voter_count = members
                .iter()
                .filter(|member| member.is_outgoing_voter)
                .count();
            leadership.has_witnesses = members.iter().any(|member| member.is_witness);
            leadership.members = members;
        }
    }

    /// Creates the record of a member after a membership change, keeping its progress if it has any.
    ///
    /// A new member counts as just heard. Otherwise check-quorum could depose the leader before that member has had
    /// time to reply. The new member is also marked as active, because the leader sends snapshots only to active
    /// members.
    fn carry_over_member(&self, id: NodeId) -> Member {
        let mut member = self.new_member(id);
        if let Some(progress) = self.peer_progress(id) {
            member.progress = progress.clone();
            return member;
        }
        member.progress.is_active = true;
        if id != self.config.id {
            // Start at the last entry, so that there is an append to send immediately.
            member.progress.next_index = self.log.last_index().max(1);
        }
        member
    }
}
