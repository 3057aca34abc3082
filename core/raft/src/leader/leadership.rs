//! The state that only a leader keeps: its members' progress, its deadlines, and its pending work.
//!
//! A *witness* is a voter that has no state machine and never leads. A *full voter* is any other voter. Quorums count
//! both kinds.

use alloc::vec::Vec;

use super::reads::LeaderReads;
use super::transfer::Transfer;
use crate::config::Config;
use crate::progress::Progress;
use crate::{Micros, NodeId};

/// The state of a leader. It is discarded when the leader steps down.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "checking", derive(Hash))]
pub(crate) struct Leadership {
    /// All members, sorted by ID. The list includes the leader, unless the leader was removed from the group. A
    /// `member_index` is an index into this list.
    pub(super) members: Vec<Member>,
    /// Whether the leader is a full voter in the membership that it uses for quorums. This becomes false when a change
    /// removes or demotes the leader.
    pub(super) is_full_voter: bool,
    /// The number of voters. In a joint configuration, this counts only the new voter set.
    pub(super) incoming_voter_count: usize,
    /// The number of old voters in a joint configuration, and otherwise zero.
    pub(super) outgoing_voter_count: usize,
    /// Whether any of the members is a witness.
    pub(super) has_witnesses: bool,
    /// The log index that selects the membership for quorums: the leader uses the membership in effect at this index.
    ///
    /// A new leader sets this field to the last index of its log. When the leader applies a later membership change, it
    /// raises this field to the applied index.
    pub(super) membership_index: u64,
    /// The time at which the next heartbeat is due.
    pub(super) heartbeat_deadline: Micros,
    /// The time at which the leader next checks that it still hears from a quorum. This time is at most one election
    /// timeout after the last contact with a quorum.
    pub(super) quorum_deadline: Micros,
    /// The leader accepts no membership change until it has applied the entry at this index.
    ///
    /// That entry is the last change that this leader appended. Before the first such change, the entry is the no-op
    /// that started the term: applying the no-op also applies any change that earlier leaders left in the log.
    pub(super) pending_membership_index: u64,
    /// The payload bytes that were appended in this term and are not committed yet.
    pub(super) uncommitted_bytes: u64,
    pub(super) reads: LeaderReads,
    pub(super) transfer: Option<Transfer>,
    /// Whether this leader has sent `TimeoutNow`, which tells the target of a leadership transfer to campaign. The
    /// target can win while the leader's lease is still running, so the leader must not serve lease reads for the rest
    /// of its term.
    pub(super) sent_timeout_now: bool,
}

/// A member of the group, with the leader's record of its replication progress.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "checking", derive(Hash))]
pub(super) struct Member {
    pub(super) id: NodeId,
    /// Whether the member is a witness. The leader sends a witness only entries that are already durable (see
    /// `SendLimits` in `replication`).
    pub(super) is_witness: bool,
    /// Whether the member is a voter. In a joint configuration, this is true only for the new voter set.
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

    /// Restarts the timers, which were suspended while the group was idle. Every member counts as just heard, because
    /// otherwise the leader would take the idle time for a loss of its quorum and step down.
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

    /// Returns whether a quorum has the log up to `index`. Counting the members is cheaper than sorting their match
    /// indexes, as `Raft::quorum_value` does.
    #[inline(always)]
    pub(super) fn is_stored_on_quorum(&self, index: u64) -> bool {
        // `nth(voter_count / 2)` stops counting as soon as it has found a majority.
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
