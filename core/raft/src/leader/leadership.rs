//! The state that only a leader keeps: its members' progress, its deadlines, and its pending work.

use alloc::vec::Vec;

use super::reads::LeaderReads;
use super::transfer::Transfer;
use crate::config::Config;
use crate::progress::Progress;
use crate::{Micros, NodeId};

/// The state of a leader. It is discarded when the leader steps down.
#[derive(Clone, Debug)]
pub(crate) struct Leadership {
    /// All members, sorted by ID. This includes the leader, unless it was removed. A `member_index` is an index into
    /// this list.
    pub(super) members: Vec<Member>,
    /// Whether the leader is a full voter (not a witness) in the membership that it uses for quorums.
    pub(super) is_full_voter: bool,
    /// The number of voters, or of new voters in a joint configuration.
    pub(super) incoming_voter_count: usize,
    /// The number of old voters in a joint configuration, and otherwise zero.
    pub(super) outgoing_voter_count: usize,
    /// Whether any of the members is a witness.
    pub(super) has_witnesses: bool,
    /// The leader uses the membership as of this log index for quorums. It starts as the last index at the election,
    /// and advances when the leader applies a later membership change.
    pub(super) membership_index: u64,
    /// The time at which the next heartbeat is due.
    pub(super) heartbeat_deadline: Micros,
    /// The time of the next check-quorum test. It is at most one election timeout after the last contact with a quorum.
    pub(super) quorum_deadline: Micros,
    /// The index that must be applied before the next membership change. It is that of the last change that this leader
    /// appended, or else of its initial no-op, which follows any change that earlier leaders left in the log.
    pub(super) pending_membership_index: u64,
    /// The payload bytes that were appended in this term and are not committed yet.
    pub(super) uncommitted_bytes: u64,
    pub(super) reads: LeaderReads,
    pub(super) transfer: Option<Transfer>,
    /// Whether this leader has told another node to campaign. Voters do not wait for the lease in such an election, so
    /// the leader must not serve lease reads for the rest of its term.
    pub(super) sent_timeout_now: bool,
}

/// A member of the group, with the leader's record of its replication progress.
#[derive(Clone, Debug)]
pub(super) struct Member {
    pub(super) id: NodeId,
    /// Whether the member is a witness. `SendLimits` in `replication` explains why a witness receives entries later.
    pub(super) is_witness: bool,
    /// Whether the member is a voter, or one of the new voters in a joint configuration.
    pub(super) is_incoming_voter: bool,
    /// Whether the member is one of the old voters in a joint configuration.
    pub(super) is_outgoing_voter: bool,
    pub(super) progress: Progress,
}

impl Leadership {
    /// Returns the time at which the leader needs its next tick.
    pub(crate) fn next_deadline(&self, config: &Config) -> Micros {
        let mut deadline = self.heartbeat_deadline;
        if config.check_quorum {
            deadline = deadline.min(self.quorum_deadline);
        }
        match &self.transfer {
            Some(transfer) => deadline.min(transfer.deadline),
            None => deadline,
        }
    }

    /// Returns whether every member has the log up to `last_index`, and no transfer or read is pending.
    pub(crate) fn is_idle(&self, last_index: u64) -> bool {
        let has_all = |member: &Member| member.progress.match_index == last_index;
        self.members.iter().all(has_all) && self.transfer.is_none() && self.reads.is_empty()
    }

    /// Restarts the timers after quiescence. Every member counts as just heard, or check-quorum would depose the
    /// leader.
    pub(crate) fn restart_timers(&mut self, now: Micros) {
        self.heartbeat_deadline = now;
        for member in &mut self.members {
            member.progress.last_heard = now;
        }
    }

    /// Returns the index of `id` in `members`.
    pub(crate) fn member_index(&self, id: NodeId) -> Option<usize> {
        self.members.iter().position(|member| member.id == id)
    }

    /// Returns whether a quorum has the log up to `index`. This only counts, so it is cheaper than
    /// `Raft::quorum_value`, which sorts.
    #[inline(always)]
    pub(super) fn is_stored_on_quorum(&self, index: u64) -> bool {
        let is_majority = |voter_count: usize, is_in_set: fn(&Member) -> bool| {
            let is_voter_with_entry =
                |member: &&Member| member.progress.match_index >= index && is_in_set(member);
            self.members
                .iter()
                .filter(is_voter_with_entry)
                .nth(voter_count / 2)
                .is_some()
        };
        is_majority(self.incoming_voter_count, |member| member.is_incoming_voter)
            && (self.outgoing_voter_count == 0
                || is_majority(self.outgoing_voter_count, |member| member.is_outgoing_voter))
    }
}
