//! The commit rule.
//!
//! The trap: an entry of an *earlier* term on a majority may still be overwritten by a leader
//! that never saw it (Figure 8 of the paper); only an entry of the leader's own term, counted on a
//! majority, commits itself and with it everything before. That is why a new leader appends a
//! no-op: without it, old entries would wait for a client.

use super::Raft;
use super::leadership::Member;
use crate::entry::Entry;
use crate::role::RoleState;
use crate::rules::Rule;

impl Raft {
    /// This node's own log has become durable further.
    #[inline(always)]
    pub(crate) fn count_own_log(&mut self) {
        let (own, own_match_index) = (self.config.id, self.own_match_index());
        let RoleState::Leader(leadership) = &mut self.role_state else {
            return;
        };
        if let Some(member_index) = leadership.position(own) {
            let progress = &mut leadership.members[member_index].progress;
            if progress.match_index < own_match_index {
                progress.match_index = own_match_index;
                progress.next_index = progress.next_index.max(own_match_index + 1);
                let has_witnesses = leadership.has_witnesses;
                self.advance_commit(own_match_index);
                if has_witnesses {
                    self.replicate_to_witnesses();
                }
            }
        }
    }

    /// Commits what a quorum has, if it is of the current term, and says so. `news` is how far a
    /// member is known to match since the last time, and so the most that can be committed now,
    /// unless the members have changed.
    pub(super) fn advance_commit(&mut self, new_match_index: u64) {
        let reached = self.quorum_index(new_match_index);
        if reached <= self.commit_index {
            return;
        }
        let is_current_term = self.log.term_at(reached) == Some(self.term);
        if is_current_term || !self.enforces(Rule::CommitsOwnTermOnly) {
            self.commit_as_leader(reached);
        }
    }

    /// What a quorum has; if that is no more than what is committed, something up to there.
    fn quorum_index(&self, new_match_index: u64) -> u64 {
        if !self.enforces(Rule::CommitNeedsQuorum) {
            return self.highest_match_index();
        }
        let Some(leadership) = self.leadership() else {
            return 0;
        };
        let next = self.commit_index + 1;
        if leadership.is_on_quorum(new_match_index) {
            new_match_index
        } else if new_match_index > next && leadership.is_on_quorum(next) {
            self.quorum_value(|member| member.progress.match_index)
        } else {
            0
        }
    }

    /// Commits up to `index`.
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
        // Those of earlier terms were never counted.
        leadership.uncommitted_bytes = leadership.uncommitted_bytes.saturating_sub(bytes);
        let all = 0..leadership.members.len();
        self.announce_commit(all);
        self.confirm_postponed_reads();
    }

    /// Whether this leader has committed an entry of its own term: only then does its commit
    /// index cover everything that earlier leaders committed.
    pub(crate) fn has_committed_in_term(&self) -> bool {
        self.log.term_at(self.commit_index) == Some(self.term)
    }

    /// What any two members have: not a quorum.
    fn highest_match_index(&self) -> u64 {
        let Some(leadership) = self.leadership() else {
            return 0;
        };
        let matched = |member: &Member| member.progress.match_index;
        leadership.members.iter().map(matched).max().unwrap_or(0)
    }
}
