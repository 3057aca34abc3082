//! A message arrives: terms first, then what it says.
//!
//! A higher term makes any node a follower, and a lower one is answered with the current one.
//! Some messages are exceptions to the first half, or a node that was cut off for a while would
//! depose a leader that all others hear: a pre-vote never changes a term, and with
//! check-quorum no request for a vote is even looked at while a leader is heard (dissertation
//! 4.2.3 and 9.6), unless that leader wants it so.

use alloc::sync::Arc;
use core::mem;

use super::Raft;
use super::effects::{Role, RoleChangeReason};
use super::error::StepError;
use super::message::{Body, Message};
use super::voting::VoteDecision;
use crate::{Micros, NodeId};

impl Raft {
    /// Admits a message and acts on it.
    ///
    /// Every entry takes three kinds of messages, and every heartbeat two, all of the current term once
    /// there is a leader. They go straight to who acts on them, and bring their entries along; everything
    /// else goes the long way. What owns nothing is forgotten: to find out that there is nothing to drop costs more.
    #[inline(never)]
    pub(super) fn receive(&mut self, now: Micros, message: Message) -> Result<(), StepError> {
        let (from, to, term) = (message.from, message.to, message.term);
        match message.body {
            Body::Append {
                previous_index,
                previous_term,
                mut entries,
                commit_index,
            } => {
                let previous = (previous_index, previous_term);
                self.validate_envelope(from, to, term, 1)?;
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
                self.validate_envelope(from, to, term, 1)?;
                let member_index = self.validate_reply(from, term, match_index)?;
                self.begin_message(now);
                if let Some(member_index) = member_index {
                    self.receive_accepted(member_index, match_index);
                }
            }
            Body::Commit { commit_index } => {
                mem::forget(message);
                self.validate_envelope(from, to, term, 1)?;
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
                self.validate_envelope(from, to, term, 1)?;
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
                self.validate_envelope(from, to, term, 1)?;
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

    /// Follows the leader of `term`, unless that is over.
    #[inline(always)]
    fn follow_unless_stale(&mut self, leader: NodeId, term: u64) -> bool {
        if term != self.term && !self.enter_term_if_newer(term) {
            return false;
        }
        self.follow(leader);
        true
    }

    /// Enters `term`, unless that is over.
    #[inline(never)]
    fn enter_term_if_newer(&mut self, term: u64) -> bool {
        let is_new = term > self.term;
        if is_new {
            self.enter_term(term);
        }
        is_new
    }

    /// Begins the step of an admitted message.
    #[inline(always)]
    fn begin_message(&mut self, now: Micros) {
        self.begin_step(now);
        self.wake();
    }

    /// Admits any message, and acts on it.
    #[inline(never)]
    fn receive_other(&mut self, now: Micros, message: &Message) -> Result<(), StepError> {
        // Only pre-votes are asked and answered before there was any term.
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

    /// Acts on an admitted message.
    fn receive_validated(&mut self, message: &Message) {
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
            // An ignored request does not even raise the term.
            Some(None) => return,
            verdict => verdict.flatten(),
        };
        if term > self.term && !matches!(body, Body::PreVote { .. }) {
            self.enter_term(term);
            if !body.is_from_leader() {
                self.step_down(RoleChangeReason::HigherTermSeen);
            }
        }
        if let Some(verdict) = verdict {
            self.answer_candidate(message, verdict);
        } else if term < self.term {
            self.receive_stale(from, body);
        } else {
            self.receive_current(from, body);
        }
    }

    /// Acts on a message of the current term.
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

    /// Acts on what means the same in every term: answers about the next one, and
    /// wishes that others pass on. Those are not passed on again: two nodes that each take the
    /// other for the leader would never stop. The client tries again.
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

    /// Tells the sender of a request of a lower term what the term is: a leader whom
    /// no node contradicts would go on for ever. Answers of lower terms are void.
    fn receive_stale(&mut self, from: NodeId, body: &Body) {
        match body {
            Body::Snapshot { .. } => self.reply_with_term(from),
            _ => self.receive_in_any_term(from, body),
        }
    }

    /// Tells a leader of a lower term what the term is.
    ///
    /// The answer says nothing else: rounds count from one. Its receiver may be leading that term
    /// by now, and numbers its heartbeats anew: it would take the round of an old one for one of
    /// its own, and confirm a read with an answer that was given before it began.
    #[inline(never)]
    fn reply_with_term(&mut self, from: NodeId) {
        let (round, sent_at) = (0, Micros::ZERO);
        self.send_when_durable(from, Body::HeartbeatReply { round, sent_at });
    }
}
