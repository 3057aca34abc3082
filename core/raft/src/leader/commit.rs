//! The leader's commit rule.
//!
//! An entry from an *earlier* term can be stored on a majority and still be overwritten, by a later leader that never
//! received it (paper, section 5.4.2 and Figure 8). So a leader commits by counting replicas only for entries of its
//! own term. Committing such an entry also commits all entries before it.
//!
//! That is why a new leader appends a no-op. Without it, the entries of earlier terms would stay uncommitted until a
//! client proposes a command.

use super::Raft;
use super::leadership::Member;
use crate::bugs::Bug;
use crate::entry::Entry;
use crate::role::RoleState;

impl Raft {
    /// Updates the leader's own match index after a write became durable, and advances the commit index. Does nothing
    /// if this node is not the leader.
    #[inline(always)]
    pub(crate) fn update_own_match_index(&mut self) {
        let (own, own_match_index) = (self.config.id, self.own_match_index());
        let RoleState::Leader(leadership) = &mut self.role_state else {
            return;
        };
        if let Some(member_index) = leadership.member_index(own) {
            let progress = &mut leadership.members[member_index].progress;
            if progress.match_index < own_match_index {
                progress.match_index = own_match_index;
                progress.next_index = progress.next_index.max(own_match_index + 1);
                let has_witnesses = leadership.has_witnesses;
                self.advance_commit(own_match_index);
                // A witness (a voter that never leads) is sent an entry only once the entry is durable on the leader.
                if has_witnesses {
                    self.replicate_to_witnesses();
                }
            }
        }
    }

    /// Commits the highest index that a quorum has, if that entry is from the current term.
    ///
    /// `new_match_index` is the match index that a member has just reached. No higher index can have gained a quorum.
    /// After a membership change, pass the last index of the log, because any entry may have a quorum under the new
    /// membership.
    pub(super) fn advance_commit(&mut self, new_match_index: u64) {
        let reached = self.quorum_index(new_match_index);
        if reached <= self.commit_index {
            return;
        }
        // A quorum is not enough for an entry of an earlier term: a later leader could still overwrite it.
        let is_current_term = self.log.term_at(reached) == Some(self.term);
        if is_current_term || self.injects(Bug::CommitsOlderTerm) {
            self.commit_as_leader(reached);
        }
    }

    /// Returns the highest index that a quorum has. If that index is already committed, the result may be zero instead.
    ///
    /// Sorting the match indexes is the slowest way to find it, so the two common cases are decided by counting
    /// members:
    ///
    /// - If a quorum has `new_match_index`, that is the result.
    /// - If no quorum has the first uncommitted entry, nothing new can be committed.
    fn quorum_index(&self, new_match_index: u64) -> u64 {
        if self.injects(Bug::CommitsWithoutQuorum) {
            return self.highest_match_index();
        }
        let Some(leadership) = self.leadership() else {
            return 0;
        };
        let first_uncommitted = self.commit_index + 1;
        if leadership.is_stored_on_quorum(new_match_index) {
            new_match_index
        } else if new_match_index > first_uncommitted
            && leadership.is_stored_on_quorum(first_uncommitted)
        {
            self.quorum_value(|member| member.progress.match_index)
        } else {
            0
        }
    }

    /// Raises the commit index to `index` and announces it to the followers. Then starts to confirm the reads that
    /// waited for this leader's first commit.
    #[inline(never)]
    fn commit_as_leader(&mut self, index: u64) {
        let bytes = if index == self.commit_index + 1 {
            self.log.entry(index).map_or(0, Entry::payload_bytes)
        } else {
            self.log.payload_bytes(self.commit_index + 1..index + 1)
        };
        self.commit_index = index;
        let Some(leadership) = self.leadership_mut() else {
            return;
        };
        // `uncommitted_bytes` counts only entries of this term, but `bytes` may include entries of earlier terms. So
        // the subtraction must saturate.
        leadership.uncommitted_bytes = leadership.uncommitted_bytes.saturating_sub(bytes);
        let all = 0..leadership.members.len();
        self.announce_commit(all);
        self.confirm_postponed_reads();
    }

    /// Returns whether this leader has committed an entry of its own term. Until then, its commit index may be lower
    /// than that of an earlier leader.
    pub(crate) fn has_committed_in_term(&self) -> bool {
        self.log.term_at(self.commit_index) == Some(self.term)
    }

    /// Returns the highest match index of any single member. Only [`Bug::CommitsWithoutQuorum`] uses this function.
    fn highest_match_index(&self) -> u64 {
        let Some(leadership) = self.leadership() else {
            return 0;
        };
        let matched = |member: &Member| member.progress.match_index;
        leadership.members.iter().map(matched).max().unwrap_or(0)
    }
}
