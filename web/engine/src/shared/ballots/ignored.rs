//! The vote requests that a node ignores while it hears its leader, and answers when that leader's connection closes.
//!
//! Raft answers them within the step that reports the close, so no event shows them arriving for a second time.

use quorate_base::{Micros, NodeId};
use quorate_raft::{Body, Message, Raft, Verdict, VoteDecision};

use super::ballot::{Choice, LogEnd};

/// The last request that each voter has ignored from each candidate.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct IgnoredRequests(Vec<Ignored>);

#[derive(Clone, Debug, PartialEq, Eq)]
struct Ignored {
    request: Message,
    /// The voter's decision and log after a close.
    after_close: Option<(VoteDecision, LogEnd)>,
}

impl IgnoredRequests {
    /// Records a voter's decision on a request that has just arrived.
    pub(super) fn decided(&mut self, request: &Message, decision: VoteDecision) {
        self.0
            .retain(|old| (old.request.from, old.request.to) != (request.from, request.to));
        if decision.verdict().is_none() {
            self.0.push(Ignored {
                request: request.clone(),
                after_close: None,
            });
        }
    }

    /// Asks a voter that has just noticed a close how it decides its requests now.
    pub(super) fn reconsider(&mut self, voter: &Raft, clock: Micros) {
        for ignored in &mut self.0 {
            if ignored.request.to == voter.id() {
                let decision = voter.vote_decision(clock, &ignored.request);
                ignored.after_close = decision.map(|decision| (decision, LogEnd::of(voter)));
            }
        }
    }

    /// If `reply` answers an ignored request, forgets that request and returns it with the voter's choice.
    pub(super) fn take_answered(&mut self, reply: &Message) -> Option<(Message, Choice)> {
        let is_answered = |ignored: &Ignored| verdict_on(&ignored.request, reply).is_some();
        let index = self.0.iter().position(is_answered)?;
        let (decision, log) = self.0[index].after_close?;
        let request = self.0.remove(index).request;
        // A request that the voter answered later in the same step may have changed its decision on this one.
        let decision = match verdict_on(&request, reply)? {
            Verdict::Granted => VoteDecision::Granted,
            Verdict::Refused if decision.verdict() == Some(Verdict::Refused) => decision,
            Verdict::Refused => return None,
        };
        let (Body::PreVote {
            last_index,
            last_term,
        }
        | Body::Vote {
            last_index,
            last_term,
            ..
        }) = request.body
        else {
            return None;
        };
        let choice = Choice {
            decision,
            log,
            requested_with: LogEnd {
                index: last_index,
                term: last_term,
            },
            reply_term: reply.term,
        };
        Some((request, choice))
    }
}

/// Returns the rival to which a node has yielded, if it began and ended a pre-vote in its last step. Raft reports no
/// change of role for such a step.
pub(super) fn rival_within_step(raft: &Raft) -> Option<NodeId> {
    let sent = &raft.effects().send;
    let is_request = |message: &Message| matches!(message.body, Body::PreVote { .. });
    let is_grant = |message: &&Message| {
        matches!(
            message.body,
            Body::PreVoteReply {
                verdict: Verdict::Granted,
                ..
            }
        )
    };
    let rival = sent.iter().filter(is_grant).map(|grant| grant.to).max();
    rival.filter(|_| sent.iter().any(is_request))
}

/// The verdict of `reply`, if it answers `request`.
fn verdict_on(request: &Message, reply: &Message) -> Option<Verdict> {
    match (&request.body, &reply.body) {
        _ if (request.from, request.to) != (reply.to, reply.from) => None,
        (Body::PreVote { .. }, &Body::PreVoteReply { verdict, .. })
        | (Body::Vote { .. }, &Body::VoteReply { verdict }) => Some(verdict),
        _ => None,
    }
}
