//! Changes of membership, in the log and applied, and what waits for the state machine.
//!
//! If a change counted everywhere only once it is applied, a group could stand still: the leader commits and
//! dies, and the voter that has the change asks for votes by the old membership, which has lost its majority.
//! If it counted everywhere as soon as it is in the log, a leader could cut itself off from the majority that
//! it has by proposing a change that it cannot commit. So:
//!
//! - **A candidate** counts votes by the newest membership in its log, committed or not. What is cut from the
//!   log does not count any more.
//! - **A leader** counts copies by the membership that its log had when it was elected. A change that it
//!   proposed counts once it is applied.
//! - **The host** sees the membership as of the applied index ([`Raft::membership`]).
//!
//! Why that is safe: memberships that follow each other in a log have no disjoint majorities, and a leader
//! appends a change only when it has applied all before it, and an entry of its own term. So of two
//! memberships by which nodes count at the same time, one follows the other, or both follow the same one; and
//! in the second case the later leader's first entry is on a majority that refuses to vote for the branch of
//! the earlier one. Ongaro's dissertation (section 4.1, with its correction of 2015) argues the same for
//! memberships that always count from the log on.
//!
//! What remains: while a change is not committed, a majority of the old voters may not be enough. If the leader
//! dies then, and the log of the best candidate has the change, a majority of the new voters has to be there,
//! too.

use super::Raft;
use super::entry::{Entry, EntryKind};
use super::error::ConfigError;
use super::membership::{Membership, MembershipChange, Standing};
use super::rules::Rule;

impl Raft {
    /// Returns the membership that this node uses for quorums: to commit entries as a leader, and otherwise to count
    /// votes. It can be newer than [`Raft::membership`].
    pub fn counted_membership(&self) -> &Membership {
        if let Some(index) = self.leader_membership_index() {
            return self.memberships.as_of(index);
        }
        if self.enforces(Rule::CampaignAfterChange) {
            self.memberships.newest().1
        } else {
            self.memberships.applied()
        }
    }

    /// The state machine has applied everything up to `index`.
    #[inline(always)]
    pub(super) fn applied(&mut self, index: u64) {
        let has_change = self.memberships.has_unapplied_change(index);
        self.applied_index = index;
        if has_change {
            self.apply_changes();
        }
        if self.membership().is_joint() {
            self.auto_leave_joint();
        }
        self.release_reads();
    }

    /// Hands out everything up to `index` to be applied. A witness has nothing to apply it to.
    #[inline(always)]
    pub(super) fn hand_to_host(&mut self, index: u64) {
        self.handed_index = index;
        if self.standing() == Standing::Witness {
            self.apply_as_witness(index);
        }
    }

    #[inline(never)]
    fn apply_as_witness(&mut self, index: u64) {
        self.effects.committed.start = self.effects.committed.end;
        self.applied(index);
    }

    /// Finds the changes of membership in the restored log, and applies again those that the
    /// state machine had.
    pub(super) fn restore_changes(&mut self, applied_index: u64) -> Result<(), ConfigError> {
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

    /// An entry that changes the membership has been appended at `index`.
    #[inline(never)]
    pub(super) fn change_appended(&mut self, index: u64, entry: &Entry) {
        let change = MembershipChange::decode(entry.payload())
            .expect("the door lets in only changes that can be read");
        self.memberships.append(index, &change);
        self.update_standing();
    }

    /// Entries from `index` on were cut from the log, and changes of membership with them.
    pub(super) fn truncate_changes(&mut self, index: u64) {
        if self.memberships.newest().0 >= index {
            self.memberships.truncate(index);
            self.update_standing();
        }
    }

    /// Notes what this node is by the membership that is applied, and by the newest one.
    pub(super) fn update_standing(&mut self) {
        let (own, (_, newest)) = (self.config.id, self.memberships.newest());
        self.newest_standing = newest.standing(own);
        self.lacks_membership = newest.incoming().is_empty();
        self.standing = self.memberships.applied().standing(own);
    }

    #[inline(never)]
    fn apply_changes(&mut self) {
        self.memberships.apply(self.applied_index);
        self.update_standing();
        self.membership_changed();
    }

    /// A leader leaves a joint configuration by itself, once it is applied, if that was the wish.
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
