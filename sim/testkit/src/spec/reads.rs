//! The rules of linearizable reads and of a leader's lease (dissertation, section 6.4).

use quorate_base::{Micros, NodeId};
use quorate_raft::{Body, Input, Message, ReadPolicy, Role};

use super::membership::is_quorum;
use super::step::{Checked, Step};
use super::{Rule, Spec};

const MILLION: u128 = 1_000_000;

/// A read that the node has accepted and has not ended.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct PendingRead {
    /// The node whose client asked.
    from: NodeId,
    id: u64,
    /// The last heartbeat round that began before the read.
    round: u64,
    /// The lowest index at which the read may be served.
    index: u64,
    proof: Option<Proof>,
}

/// What shows that no later leader had committed anything when a read began.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Proof {
    /// The leader has replied to a forwarded read.
    Reply,
    /// This node, as the leader, has had a quorum's replies or a lease since.
    Leadership,
}

impl Spec {
    pub(super) fn check_reads(&mut self, step: &Step<'_>) -> Checked {
        self.note_read(step);
        let (own, effects) = (step.raft.id(), step.effects);
        if step.leads && !self.reads.is_empty() {
            self.confirm_reads(step);
        }
        for read in &effects.reads {
            self.check_answer(step, own, read.id, read.index)?;
            step.require(Rule::ReadSeesCommits, read.index <= self.view.applied)?;
        }
        for sent in &effects.send {
            if let Body::ReadReply { id, index } = sent.body {
                self.check_answer(step, sent.to, id, index)?;
            }
        }
        for &id in &effects.abandoned_reads {
            self.end_read(step, own, id)?;
        }
        if step.raft.role() != Role::Leader {
            self.reads.retain(|read| read.from == own);
        }
        Ok(())
    }

    fn note_read(&mut self, step: &Step<'_>) {
        let (from, id) = match *step.input {
            Input::Read { id } => (step.raft.id(), id),
            Input::Receive(Message {
                from,
                body: Body::Read { id },
                ..
            }) if step.leads => (from, id),
            _ => {
                if let Some(&Message {
                    body: Body::ReadReply { id, index },
                    ..
                }) = step.message
                    && let Some(read) = self
                        .reads
                        .iter_mut()
                        .find(|it| it.id == id && it.proof.is_none())
                {
                    (read.index, read.proof) = (index, Some(Proof::Reply));
                }
                return;
            }
        };
        self.reads.push(PendingRead {
            from,
            id,
            round: self.term.round,
            index: step.before.commit,
            proof: None,
        });
    }

    fn confirm_reads(&mut self, step: &Step<'_>) {
        let (has_lease, first_own) = (self.has_lease(step), self.leading().inherited + 1);
        let mut reads = std::mem::take(&mut self.reads);
        for read in reads.iter_mut().filter(|read| read.proof.is_none()) {
            // Earlier leaders may have committed any entry that this one has inherited.
            read.index = read.index.max(first_own);
            let is_confirmed = has_lease || self.has_quorum_answered(step, read.round + 1);
            read.proof = is_confirmed.then_some(Proof::Leadership);
        }
        self.reads = reads;
    }

    fn has_quorum_answered(&self, step: &Step<'_>, round: u64) -> bool {
        let has_answered =
            |voter| voter == step.raft.id() || self.leading().peer(voter).round >= round;
        is_quorum(self.leader_membership(), has_answered)
    }

    /// Returns whether a quorum still keeps its promises, even if its clocks are fast and the leader's is slow.
    fn has_lease(&self, step: &Step<'_>) -> bool {
        let config = step.raft.config();
        let ReadPolicy::Lease { max_drift_ppm } = config.reads else {
            return false;
        };
        let (slow, fast) = (
            MILLION - u128::from(max_drift_ppm),
            MILLION + u128::from(max_drift_ppm),
        );
        let holds = |since: Micros| {
            u128::from(step.now.since(since).0) * fast
                < u128::from(config.election_timeout.0) * slow
        };
        let leading = self.leading();
        let is_bound =
            |voter| voter == config.id || leading.peer(voter).promised_after.is_some_and(holds);
        !leading.has_offered && is_quorum(self.leader_membership(), is_bound)
    }

    fn check_answer(&mut self, step: &Step<'_>, from: NodeId, id: u64, index: u64) -> Checked {
        let read = self.end_read(step, from, id)?;
        let rule = if step.leads && step.uses_leases() {
            Rule::LeaseAllowsForDrift
        } else {
            Rule::ReadIsConfirmed
        };
        step.require(rule, read.proof.is_some())?;
        step.require(Rule::ReadSeesCommits, index >= read.index)
    }

    fn end_read(&mut self, step: &Step<'_>, from: NodeId, id: u64) -> Result<PendingRead, Rule> {
        let position = self
            .reads
            .iter()
            .position(|read| (read.from, read.id) == (from, id));
        step.require(Rule::ReadEndsOnce, position.is_some())?;
        Ok(self.reads.remove(position.unwrap_or_default()))
    }

    /// Call it after the step's heartbeats are recorded.
    pub(super) fn check_overdue_reads(&self, step: &Step<'_>) -> Checked {
        if self.reads.is_empty() {
            return Ok(());
        }
        let (before, after) = (step.before, self.view);
        let has_new_leader = (before.term, before.leader) != (after.term, after.leader);
        // Such a leader has nothing left to wait for.
        let is_settled = after.role == Role::Leader
            && after.applied == after.commit
            && Self::has_committed_in_term(step)
            && self.has_quorum_answered(step, self.term.round);
        let is_overdue = |read: &PendingRead| match read.proof {
            None => has_new_leader || is_settled,
            Some(Proof::Reply) => read.index <= after.applied,
            Some(Proof::Leadership) => is_settled && read.index <= after.applied,
        };
        step.require(Rule::ReadEndsOnce, !self.reads.iter().any(is_overdue))
    }
}
