//! What only a leader keeps: its members, what they have, and what is due.

use alloc::vec::Vec;

use super::reads::LeaderReads;
use super::transfer::Transfer;
use crate::config::Config;
use crate::progress::Progress;
use crate::{Micros, NodeId};

/// What only a leader keeps.
#[derive(Clone, Debug)]
pub(crate) struct Leadership {
    /// All members, in the order of their names; this node too, unless it was removed.
    pub(super) members: Vec<Member>,
    /// Whether this node is a full voter of the membership by which it counts.
    pub(super) is_voter: bool,
    /// How many vote in the incoming half.
    pub(super) incoming_voters: usize,
    /// How many vote in the outgoing half; none unless the voters of two halves have to agree.
    pub(super) outgoing_voters: usize,
    /// Whether any of the members is a witness.
    pub(super) has_witnesses: bool,
    /// The last change of membership that counts lies at or before this: where the log ended when this node
    /// was elected, or what has been applied since.
    pub(super) membership_index: u64,
    /// When the next heartbeat is due.
    pub(super) heartbeat_deadline: Micros,
    /// When to look whether a quorum was heard: never later than an election timeout after one
    /// was.
    pub(super) quorum_deadline: Micros,
    /// What has to be applied before the membership can change again: the last change that was appended,
    /// or the first entry of this term, and with it all that earlier leaders left in the log.
    pub(super) pending_membership_index: u64,
    /// Payload bytes after the commit index that were appended in this term.
    pub(super) uncommitted_bytes: u64,
    pub(super) reads: LeaderReads,
    pub(super) transfer: Option<Transfer>,
    /// Another node was asked to campaign in this term: the lease of this leader is worth nothing any more.
    pub(super) sent_timeout_now: bool,
}

/// A member and its progress.
#[derive(Clone, Debug)]
pub(super) struct Member {
    pub(super) id: NodeId,
    /// It cannot lead, so what it alone had would be out of reach for all others: see
    /// `Ends` in `replication`.
    pub(super) is_witness: bool,
    /// Whether it votes in the incoming half, and in the outgoing one.
    pub(super) is_incoming_voter: bool,
    /// Whether the member is one of the old voters in a joint configuration.
    pub(super) is_outgoing_voter: bool,
    pub(super) progress: Progress,
}

impl Leadership {
    /// When the leader wants its next tick.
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

    /// Whether all members have everything up to `last_index`, and nothing is pending.
    pub(crate) fn is_idle(&self, last_index: u64) -> bool {
        let has_all = |member: &Member| member.progress.match_index == last_index;
        self.members.iter().all(has_all) && self.transfer.is_none() && self.reads.is_empty()
    }

    /// The timers run again, as if every member had just been heard.
    pub(crate) fn restart_timers(&mut self, now: Micros) {
        self.heartbeat_deadline = now;
        for member in &mut self.members {
            member.progress.last_heard = now;
        }
    }

    /// The place of `id` among the members.
    pub(crate) fn position(&self, id: NodeId) -> Option<usize> {
        self.members.iter().position(|member| member.id == id)
    }

    /// Whether a quorum has everything up to `index`. Only counts, where [`Raft::reached`] sorts.
    #[inline(always)]
    pub(super) fn is_on_quorum(&self, index: u64) -> bool {
        let is_majority = |voters: usize, votes: fn(&Member) -> bool| {
            let has_it = |member: &&Member| member.progress.match_index >= index && votes(member);
            self.members.iter().filter(has_it).nth(voters / 2).is_some()
        };
        is_majority(self.incoming_voters, |member| member.is_incoming_voter)
            && (self.outgoing_voters == 0
                || is_majority(self.outgoing_voters, |member| member.is_outgoing_voter))
    }
}
