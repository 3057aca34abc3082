//! The leader's confirmation of linearizable reads, by a heartbeat round or by a lease.
//!
//! Each heartbeat round has a number, which the replies echo. A read waits until a quorum has acknowledged a round that
//! started after the read arrived. Those acknowledgements prove that no other leader had been elected when the read
//! arrived. The leader's commit index therefore covered every completed write.
//!
//! With a lease, the read does not wait. A quorum that has acknowledged a heartbeat elects no other leader for one
//! election timeout after that heartbeat was *sent*.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use super::Raft;
use crate::bugs::Bug;
use crate::effects::Read;
use crate::message::Body;
use crate::{Micros, NodeId};

/// The reads that wait to be confirmed.
#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "checking", derive(Hash))]
pub(super) struct LeaderReads {
    /// The number of the last heartbeat round.
    round: u64,
    /// The reads that wait for a heartbeat round, oldest first. Their rounds and read indexes never decrease.
    waiting: VecDeque<WaitingRead>,
    /// The requester and ID of each read that arrived before this leader committed an entry of its term.
    postponed: Vec<(NodeId, u64)>,
}

/// A read with the ID `id`, requested by node `from`, that waits for a heartbeat round.
#[derive(Clone, Copy, Debug)]
#[cfg_attr(feature = "checking", derive(Hash))]
struct WaitingRead {
    from: NodeId,
    id: u64,
    /// The read index: the commit index when the confirmation started.
    index: u64,
    /// The heartbeat round that a quorum must acknowledge.
    round: u64,
}

impl LeaderReads {
    /// Returns whether no read is pending.
    pub(super) fn is_empty(&self) -> bool {
        self.waiting.is_empty() && self.postponed.is_empty()
    }

    /// Returns the number of the last heartbeat round.
    pub(super) fn last_round(&self) -> u64 {
        self.round
    }

    /// Starts a heartbeat round and returns its number.
    pub(super) fn next_round(&mut self) -> u64 {
        self.round += 1;
        self.round
    }
}

impl Raft {
    /// Starts to confirm a read for node `from`, which may be the leader itself.
    pub(crate) fn confirm_read(&mut self, from: NodeId, id: u64) {
        // Until a new leader commits an entry of its own term, its commit index may be lower than the previous
        // leader's. A read at the lower index could miss a completed write, so the read is postponed.
        if !self.has_committed_in_term() {
            if let Some(leadership) = self.leadership_mut() {
                leadership.reads.postponed.push((from, id));
            }
            return;
        }
        let index = self.commit_index;
        if self.holds_lease() {
            self.answer_read(from, id, index);
            return;
        }
        if let Some(leadership) = self.leadership_mut() {
            let reads = &mut leadership.reads;
            // The read waits for the next round, which starts below. Replies to an earlier round may have been sent
            // before the read arrived, so they do not prove that this node still led at that time.
            let round = reads.round + 1;
            reads.waiting.push_back(WaitingRead {
                from,
                id,
                index,
                round,
            });
        }
        self.send_heartbeats();
        // In a group with one voter, the leader's own acknowledgement is already a quorum.
        self.answer_confirmed_reads();
    }

    /// Handles a heartbeat reply: records its round, resumes replication, and answers the reads that are now confirmed.
    pub(crate) fn receive_heartbeat_reply(
        &mut self,
        member_index: usize,
        round: u64,
        sent_at: Micros,
    ) {
        let Some(progress) = self.mark_heard(member_index) else {
            return;
        };
        if round > progress.acked_round {
            progress.acked_round = round;
            progress.acked_sent_at = sent_at;
        }
        self.resume_replication(member_index);
        let has_waiting = self
            .leadership()
            .is_some_and(|leadership| !leadership.reads.waiting.is_empty());
        if has_waiting {
            self.answer_confirmed_reads();
        }
    }

    /// Starts to confirm the reads that waited for this leader's first commit.
    pub(super) fn confirm_postponed_reads(&mut self) {
        let Some(leadership) = self.leadership_mut() else {
            return;
        };
        if leadership.reads.postponed.is_empty() {
            return;
        }
        for (from, id) in core::mem::take(&mut leadership.reads.postponed) {
            self.confirm_read(from, id);
        }
    }

    /// Abandons all unconfirmed reads, because this node is about to stop leading.
    pub(crate) fn abandon_waiting_reads(&mut self) {
        let Some(leadership) = self.leadership_mut() else {
            return;
        };
        let reads = core::mem::take(&mut leadership.reads);
        let waiting = reads.waiting.into_iter().map(|read| (read.from, read.id));
        for (from, id) in waiting.chain(reads.postponed) {
            self.abandon_read(from, id);
        }
    }

    /// Answers the reads whose heartbeat round a quorum has acknowledged.
    pub(super) fn answer_confirmed_reads(&mut self) {
        let confirmed = self.quorum_value(|member| member.progress.acked_round);
        while let Some(leadership) = self.leadership_mut()
            && let Some(read) = leadership.reads.waiting.front().copied()
            && read.round <= confirmed
        {
            leadership.reads.waiting.pop_front();
            self.answer_read(read.from, read.id, read.index);
        }
    }

    fn answer_read(&mut self, from: NodeId, id: u64, index: u64) {
        if from == self.config.id {
            self.read_confirmed(Read { id, index });
        } else {
            self.send_as_leader(from, Body::ReadReply { id, index });
        }
    }

    /// Returns whether the leader holds a lease: a quorum has promised not to elect another node yet.
    fn holds_lease(&self) -> bool {
        let (Some(mut lease), Some(leadership)) = (self.config.lease(), self.leadership()) else {
            return false;
        };
        // This leader has told the target of a leadership transfer to campaign. Voters ignore the lease in such an
        // election, so the target may already have won.
        if leadership.sent_timeout_now {
            return false;
        }
        let own = self.config.id;
        let lasts_too_long = self.injects(Bug::LeaseLastsTooLong);
        if lasts_too_long {
            lease = self.config.election_timeout;
        }
        // The lease runs from the time at which the heartbeat was sent. Counting from the arrival of the reply would
        // add the network delay, and the lease could outlast the follower's promise.
        let promised_at = self.quorum_value(|member| match member.id == own {
            true => self.now.0,
            false if lasts_too_long => member.progress.last_heard.0,
            false => member.progress.acked_sent_at.0,
        });
        self.now < Micros(promised_at) + lease
    }
}
