//! Dispatch of incoming messages: first the term is compared, then the body is handled.
//!
//! An append, heartbeat, snapshot, vote request or pre-vote request from a lower term is answered with the current
//! term.
//!
//! A message with a higher term makes any node a follower. There are two exceptions, so that a node that returns from a
//! partition cannot depose a working leader (dissertation, sections 4.2.3 and 9.6):
//!
//! - A pre-vote request never changes the receiver's term.
//! - With check-quorum, a node ignores vote requests while it hears from a leader, except in a leadership transfer.

use alloc::sync::Arc;
use core::mem;

use super::Raft;
use super::effects::{Role, RoleChangeReason};
use super::error::StepError;
use super::message::{Body, Message};
use super::voting::VoteDecision;
use crate::{Micros, NodeId};

impl Raft {
    /// Validates and handles a message.
    ///
    /// Five message types make up nearly all traffic: appends, their acknowledgements, commits, heartbeats and
    /// heartbeat replies. Each has a fast path here, and all other messages go through `receive_other`.
    ///
    /// The fast paths call `mem::forget` on messages that own no heap memory. That leaks nothing, and is cheaper than
    /// running the drop code.
    #[inline(never)]
    pub(super) fn receive(&mut self, now: Micros, message: Message) -> Result<(), StepError> {
        let (from, to, term) = (message.from, message.to, message.term);
        // Term 0 precedes the first election, so no message with a fast path can have it.
        let min_term = 1;
        match message.body {
            Body::Append {
                previous_index,
                previous_term,
                mut entries,
                commit_index,
            } => {
                let previous = (previous_index, previous_term);
                self.validate_envelope(from, to, term, min_term)?;
                let log_match = self.validate_append(from, term, previous, &entries)?;
                self.begin_message(now);
                if self.follow_unless_stale(from, term) {
                    self.receive_append(from, log_match, previous, &mut entries, commit_index);
                } else {
                    self.reply_with_term(from);
                }
            }
            Body::AppendAccepted { match_index } if term == self.term => {
                mem::forget(message);
                self.validate_envelope(from, to, term, min_term)?;
                let member_index = self.validate_reply(from, term, match_index)?;
                self.begin_message(now);
                if let Some(member_index) = member_index {
                    self.receive_accepted(member_index, match_index);
                }
            }
            Body::Commit { commit_index } => {
                mem::forget(message);
                self.validate_envelope(from, to, term, min_term)?;
                self.validate_leader(from, term)?;
                self.validate_commit(term, commit_index)?;
                self.begin_message(now);
                if self.follow_unless_stale(from, term) {
                    self.commit_to(commit_index);
                }
            }
            Body::Heartbeat {
                commit_index,
                round,
                sent_at,
            } => {
                mem::forget(message);
                self.validate_envelope(from, to, term, min_term)?;
                self.validate_leader(from, term)?;
                self.validate_commit(term, commit_index)?;
                self.begin_message(now);
                if self.follow_unless_stale(from, term) {
                    self.commit_to(commit_index);
                    self.send_when_durable(from, Body::HeartbeatReply { round, sent_at });
                } else {
                    self.reply_with_term(from);
                }
            }
            Body::HeartbeatReply { round, sent_at } if term == self.term => {
                mem::forget(message);
                self.validate_envelope(from, to, term, min_term)?;
                let member_index = self.validate_heartbeat_reply(from, term, round, sent_at)?;
                self.begin_message(now);
                if let Some(member_index) = member_index {
                    self.receive_heartbeat_reply(member_index, round, sent_at);
                }
            }
            _ => self.receive_other(now, &message)?,
        }
        self.finish_step();
        Ok(())
    }

    /// Follows `leader` in `term`. Returns `false` and changes nothing if `term` is older than this node's.
    #[inline(always)]
    fn follow_unless_stale(&mut self, leader: NodeId, term: u64) -> bool {
        if term != self.term && !self.enter_term_if_newer(term) {
            return false;
        }
        self.follow(leader);
        true
    }

    /// Enters `term` if it is higher than the current term, and returns whether it was.
    #[inline(never)]
    fn enter_term_if_newer(&mut self, term: u64) -> bool {
        let is_new = term > self.term;
        if is_new {
            self.enter_term(term);
        }
        is_new
    }

    /// Begins the step for a validated message. Any message restarts the timers of a quiesced (idle) node.
    #[inline(always)]
    fn begin_message(&mut self, now: Micros) {
        self.begin_step(now);
        self.wake_if_quiesced();
    }

    /// Validates and handles a message that has no fast path.
    #[inline(never)]
    fn receive_other(&mut self, now: Micros, message: &Message) -> Result<(), StepError> {
        // Only pre-vote messages may have term 0, because they precede the first election.
        let is_pre_vote = matches!(
            message.body,
            Body::PreVote { .. } | Body::PreVoteReply { .. }
        );
        self.validate_envelope(
            message.from,
            message.to,
            message.term,
            u64::from(!is_pre_vote),
        )?;
        self.validate_body(message)?;
        self.begin_message(now);
        self.receive_validated(message);
        Ok(())
    }

    /// Compares the term of a validated message with this node's, and dispatches the message.
    pub(super) fn receive_validated(&mut self, message: &Message) {
        let Message {
            from,
            term,
            ref body,
            ..
        } = *message;
        let verdict = match self
            .vote_decision(self.now, message)
            .map(VoteDecision::verdict)
        {
            // `Some(None)` is a vote or pre-vote request that this node ignores. Such a request must not raise the term
            // either, because a higher term would depose the leader.
            Some(None) => return self.keep_ignored_request(message),
            verdict => verdict.flatten(),
        };
        if term > self.term && !matches!(body, Body::PreVote { .. }) {
            self.enter_term(term);
            // Even a read reply can be the first message of a term. A leader or a candidate that kept its role would
            // act in that term with the votes of an earlier one.
            self.step_down(if body.is_from_leader() {
                RoleChangeReason::LeaderHeard
            } else {
                RoleChangeReason::HigherTermSeen
            });
        }
        if let Some(verdict) = verdict {
            self.answer_candidate(message, verdict);
        } else if term < self.term {
            self.receive_stale(from, body);
        } else {
            self.receive_current(from, body);
        }
    }

    /// Handles a message of the current term.
    fn receive_current(&mut self, from: NodeId, body: &Body) {
        match *body {
            Body::AppendRejected {
                rejected_index,
                hint_index,
                hint_term,
            } => self.receive_rejected(from, rejected_index, (hint_index, hint_term)),
            Body::VoteReply { verdict } => self.receive_vote_reply(from, verdict),
            Body::Snapshot { ref snapshot, .. } => {
                self.follow(from);
                self.receive_snapshot(from, Arc::clone(snapshot));
            }
            Body::ReadReply { id, index } => self.receive_read_reply(id, index),
            Body::TimeoutNow => self.receive_timeout_now(),
            Body::Quiesce { commit_index } => self.receive_quiesce(from, commit_index),
            _ => self.receive_in_any_term(from, body),
        }
    }

    /// Handles the messages that are also valid from an earlier term: pre-vote replies and forwarded requests.
    ///
    /// A node that is not the leader drops a forwarded request, and the client retries. If the node forwarded the
    /// request again, two nodes that each believe the other to be the leader would pass it back and forth forever.
    fn receive_in_any_term(&mut self, from: NodeId, body: &Body) {
        match *body {
            Body::PreVoteReply {
                verdict,
                proposed_term,
            } => self.receive_pre_vote_reply(from, verdict, proposed_term),
            Body::Propose { kind, ref payload } if self.role() == Role::Leader => {
                self.propose(kind, Arc::clone(payload));
            }
            Body::TransferLeadership { to } if self.role() == Role::Leader => {
                self.transfer_leadership(to);
            }
            Body::Read { id } if self.role() == Role::Leader => self.confirm_read(from, id),
            _ => {}
        }
    }

    /// Handles a message from a lower term.
    ///
    /// A snapshot is answered with the current term, because a deposed leader might otherwise never step down. Replies
    /// from a lower term are ignored, except pre-vote replies.
    fn receive_stale(&mut self, from: NodeId, body: &Body) {
        match body {
            Body::Snapshot { .. } => self.reply_with_term(from),
            _ => self.receive_in_any_term(from, body),
        }
    }

    /// Sends the current term to the leader of a lower term, so that the old leader steps down.
    ///
    /// The reply is a heartbeat reply with round 0, which acknowledges nothing because rounds start at 1. Echoing the
    /// round of the stale heartbeat would be unsafe. The old leader may have won the current term since, and restarted
    /// its round numbers. It would then mistake the echoed round for a new one, and confirm a read with a reply that
    /// was sent before the read began.
    #[inline(never)]
    fn reply_with_term(&mut self, from: NodeId) {
        let (round, sent_at) = (0, Micros::ZERO);
        self.send_when_durable(from, Body::HeartbeatReply { round, sent_at });
    }
}
