//! Applying entries, and the point at which a membership change takes effect.
//!
//! Neither of the two simple rules works well:
//!
//! - If a change took effect only when applied, a group could get stuck. Suppose that the leader commits a change and
//!   fails. A voter that has not applied the change must then win under the old membership, which may have lost its
//!   majority.
//! - If a change took effect as soon as it is appended, a leader could lose its working majority by proposing a change
//!   that it cannot commit.
//!
//! So the rule depends on the role:
//!
//! - **A candidate** counts votes by the newest membership in its log, committed or not. A change that is truncated
//!   from the log no longer counts.
//! - **A leader** uses the membership that elected it for its quorums. A change that the leader proposes takes effect
//!   when the leader applies that change.
//! - **The host** (the application that drives this node) sees the membership as of the applied index
//!   ([`Raft::membership`]).
//!
//! # Why this is safe
//!
//! The majorities of two consecutive memberships always overlap. A leader appends a change only after it has applied
//! all earlier changes and an entry of its own term. So if two memberships are in use at the same time, there are two
//! cases:
//!
//! - One membership directly follows the other, so their majorities overlap.
//! - Two leaders made different changes to the same membership. Before its change, the later leader committed an entry
//!   of its own term on a majority. The earlier leader's log lacks that entry, so this majority never elects a
//!   candidate with the earlier leader's change.
//!
//! Ongaro's dissertation (section 4.1, with its correction of 2015) makes the same argument for changes that always
//! take effect when they are appended.
//!
//! # Remaining limit
//!
//! While a change is uncommitted, a majority of the old voters may not be enough to elect a leader. If the leader fails
//! and the most up-to-date candidate has the change, a majority of the new voters must be available too.

use super::Raft;
use super::bugs::Bug;
use super::entry::{Entry, EntryKind};
use super::error::ConfigError;
use super::membership::{Membership, MembershipChange, Standing};

impl Raft {
    /// Returns the membership that this node uses for quorums. A leader uses it to commit entries, and a candidate to
    /// count votes. It can be newer than [`Raft::membership`].
    pub fn counted_membership(&self) -> &Membership {
        if let Some(index) = self.leader_membership_index() {
            return self.memberships.as_of(index);
        }
        if self.injects(Bug::CampaignsWithAppliedMembership) {
            self.memberships.applied()
        } else {
            self.memberships.newest().1
        }
    }

    /// Records that the state machine has applied every entry up to `index`.
    #[inline(always)]
    pub(super) fn applied(&mut self, index: u64) {
        let has_change = self.memberships.has_unapplied_change(index);
        self.applied_index = index;
        if has_change {
            self.apply_membership_changes();
        }
        if self.membership().is_joint() {
            self.auto_leave_joint();
        }
        self.release_reads();
    }

    /// Hands the entries up to `index` to the host to apply. On a witness (a voter without a state machine), marks the
    /// entries as applied instead.
    #[inline(always)]
    pub(super) fn hand_to_host(&mut self, index: u64) {
        self.handed_index = index;
        if self.standing() == Standing::Witness {
            self.apply_as_witness(index);
        }
    }

    #[inline(never)]
    fn apply_as_witness(&mut self, index: u64) {
        // Empty the range, so that the host gets nothing to apply.
        self.effects.committed.start = self.effects.committed.end;
        self.applied(index);
    }

    /// Rebuilds the membership history from the restored log, and applies the changes up to `applied_index`.
    pub(super) fn restore_memberships(&mut self, applied_index: u64) -> Result<(), ConfigError> {
        let after_snapshot = self.snapshot.position.index + 1..self.log.last_index() + 1;
        for (index, entry) in self.log.range(after_snapshot) {
            if entry.kind() == EntryKind::Membership {
                let change = MembershipChange::decode(entry.payload())
                    .map_err(|_| ConfigError::BrokenChange { index })?;
                self.memberships.append(index, &change);
            }
        }
        self.memberships.apply(applied_index);
        self.applied_index = applied_index;
        self.update_standing();
        Ok(())
    }

    /// Adds the membership change that was appended at `index` to the history.
    #[inline(never)]
    pub(super) fn change_appended(&mut self, index: u64, entry: &Entry) {
        let change = MembershipChange::decode(entry.payload())
            .expect("validation accepts only changes that can be decoded");
        self.memberships.append(index, &change);
        self.update_standing();
    }

    /// Reverts the membership changes from `index` on, after the log was truncated there.
    pub(super) fn truncate_memberships(&mut self, index: u64) {
        if self.memberships.newest().0 >= index {
            self.memberships.truncate(index);
            self.update_standing();
        }
    }

    /// Recomputes this node's standing (voter, witness, learner or outsider) in the applied membership and in the
    /// newest one.
    pub(super) fn update_standing(&mut self) {
        let (own, (_, newest)) = (self.config.id, self.memberships.newest());
        self.newest_standing = newest.standing(own);
        self.lacks_membership = newest.incoming().is_empty();
        self.standing = self.memberships.applied().standing(own);
    }

    #[inline(never)]
    fn apply_membership_changes(&mut self) {
        self.memberships.apply(self.applied_index);
        self.update_standing();
        self.membership_changed();
    }

    /// On a leader, appends the change that leaves the joint configuration, if `auto_leave` is set and no change is
    /// pending.
    #[inline(never)]
    fn auto_leave_joint(&mut self) {
        let should_leave = self.membership().is_joint() && self.membership().auto_leave();
        if should_leave
            && self
                .pending_membership_index()
                .is_some_and(|pending_index| pending_index <= self.applied_index)
        {
            let leave = MembershipChange::leave().encode();
            self.append_as_leader(EntryKind::Membership, leave);
        }
    }
}
