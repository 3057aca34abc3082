//! The rules by which a node grants or refuses a vote or pre-vote.

use super::Raft;
use super::bugs::Bug;
use super::message::{Body, Cause, Message, Verdict};
use crate::{Micros, NodeId};

/// The result of [`Raft::vote_decision`]: a node's answer to a vote or pre-vote request, with the reason.
///
/// If several reasons apply, the decision is the first of them in this list. The exception is a vote request for the
/// node's current term, to which `AlreadyVoted` and `TermHasLeader` apply first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum VoteDecision {
    /// The node refuses, because its term is higher than the sender's.
    HigherTerm {
        /// The node's current term.
        term: u64,
    },
    /// The node ignores the request, because it has heard from a leader within the election timeout. This happens only
    /// with [`Config::check_quorum`](crate::Config::check_quorum).
    HearsLeader {
        /// The leader, which may be the node itself.
        leader: NodeId,
    },
    /// The node ignores the request, because it restarted less than an election timeout ago and may have acknowledged a
    /// heartbeat just before. A leader's lease relies on that acknowledgement. This happens only with
    /// [`ReadPolicy::Lease`](crate::ReadPolicy::Lease).
    RecentlyRestarted,
    /// The node ignores the request, because it has heard from a leader within the election timeout, and that leader's
    /// lease relies on it. The node has since entered a higher term. This happens only with
    /// [`ReadPolicy::Lease`](crate::ReadPolicy::Lease).
    LeaseHeld,
    /// The node refuses, because it has voted for another candidate in this term.
    AlreadyVoted {
        /// The candidate that the node voted for, which may be the node itself.
        candidate: NodeId,
    },
    /// The node refuses, because it knows that this term already has a leader.
    TermHasLeader {
        /// The node that won the term.
        leader: NodeId,
    },
    /// The node refuses, because its last log entry has a higher term than the candidate's, or the same term and a
    /// higher index.
    NewerLog,
    /// The node grants the request.
    Granted,
}

impl VoteDecision {
    /// Returns the verdict that the node sends in its reply, or `None` if it sends no reply.
    pub fn verdict(self) -> Option<Verdict> {
        match self {
            Self::HearsLeader { .. } | Self::RecentlyRestarted | Self::LeaseHeld => None,
            _ => Some((self == Self::Granted).into()),
        }
    }
}

impl Raft {
    /// Returns how this node would answer `request` at time `now`, and why. Returns `None` if the message is neither a
    /// vote request nor a pre-vote request.
    ///
    /// This function does not change the node. [`Raft::step`] uses it to decide, so you can log the reason by calling
    /// it just before you pass `request` to `step`. Unlike `step`, this function does not validate the message.
    ///
    /// ```
    /// # mod quorate { pub use quorate_base::*; pub use quorate_raft as raft; }
    /// use quorate::raft::{Body, Cause, Config, Input, Membership, Message, Raft, Restored, VoteDecision};
    /// use quorate::{Micros, NodeId};
    ///
    /// let group = Membership::of_voters([1, 2, 3].map(NodeId))?;
    /// let now = Micros::ZERO;
    /// let mut raft = Raft::new(Config::new(NodeId(1)), Restored::fresh(group), now)?;
    /// let body = Body::Vote { last_index: 0, last_term: 0, cause: Cause::Election };
    /// let request = |from| Message { from: NodeId(from), to: NodeId(1), term: 1, body: body.clone() };
    ///
    /// assert_eq!(raft.vote_decision(now, &request(2)), Some(VoteDecision::Granted));
    /// raft.step(now, Input::Receive(request(2)))?;
    /// let refusal = VoteDecision::AlreadyVoted { candidate: NodeId(2) };
    /// assert_eq!(raft.vote_decision(now, &request(3)), Some(refusal));
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    // `step` needs only the verdict, so inlining lets the compiler drop the reason.
    #[inline]
    pub fn vote_decision(&self, now: Micros, request: &Message) -> Option<VoteDecision> {
        let (last_index, last_term, cause) = match request.body {
            Body::PreVote {
                last_index,
                last_term,
            } => (last_index, last_term, None),
            Body::Vote {
                last_index,
                last_term,
                cause,
            } => (last_index, last_term, Some(cause)),
            _ => return None,
        };
        if request.term < self.term {
            return Some(VoteDecision::HigherTerm { term: self.term });
        }
        // A pre-vote is for the term after the sender's, so it cannot conflict with a vote in the current term.
        let is_pre_vote = cause.is_none();
        // A vote request in a leadership transfer is never ignored, because the leader itself asked for the election.
        let may_ignore = self.config.check_quorum && cause != Some(Cause::Transfer);
        let now = self.now.max(now);
        let refusal = if !is_pre_vote && request.term == self.term {
            // Any message can raise the term, so a node can be in the candidate's term while it still owes its promise
            // to the leader of an earlier one.
            let is_bound = may_ignore && self.vote.is_none();
            let promise = || {
                self.lease_promise
                    .reason_to_ignore(now)
                    .filter(|_| is_bound)
            };
            self.conflict_in_current_term(request.from).or_else(promise)
        } else if may_ignore {
            self.reason_to_ignore(now)
        } else {
            None
        };
        // The election restriction (paper, section 5.4.1). Every committed entry is on a majority, so a candidate that
        // lacks one cannot get a majority of votes. If such a candidate won, it would overwrite the entry.
        let is_up_to_date = self.log.is_candidate_up_to_date(last_index, last_term)
            || is_pre_vote && self.injects(Bug::PreVoteIgnoresLog);
        refusal.or(Some(if is_up_to_date {
            VoteDecision::Granted
        } else {
            VoteDecision::NewerLog
        }))
    }

    /// Returns why this node cannot vote for `sender` in the current term: it has voted for another candidate, or the
    /// term already has a leader. A second vote could elect two leaders in one term.
    fn conflict_in_current_term(&self, sender: NodeId) -> Option<VoteDecision> {
        match self.vote {
            Some(candidate) => {
                (candidate != sender).then_some(VoteDecision::AlreadyVoted { candidate })
            }
            None => (self.term_leader).map(|leader| VoteDecision::TermHasLeader { leader }),
        }
    }

    /// Returns why this node ignores a candidate for a later term, if it does. This applies only with check-quorum.
    ///
    /// Ignoring the request keeps the candidate from deposing a working leader, or from winning while a lease is valid.
    fn reason_to_ignore(&self, now: Micros) -> Option<VoteDecision> {
        // A quiesced node (one that suspended its timers in an idle group) counts as hearing its leader, because this
        // request restarts the node's election timer.
        let is_heard = self.is_quiesced || self.leader_presumed_alive_until(now).is_some();
        match self.leader {
            Some(leader) if is_heard => Some(VoteDecision::HearsLeader { leader }),
            _ => self.lease_promise.reason_to_ignore(now),
        }
    }
}
