//! The rules of elections (dissertation, sections 3.4, 3.6.1, 3.10, 6.4.1 and 9.6).

use quorate_base::NodeId;
use quorate_raft::{Body, Cause, Input, Message, Standing, Verdict};

use super::leader::Leading;
use super::membership::is_quorum;
use super::step::{Checked, Step};
use super::{Rule, Spec};

/// A vote request that the node has received.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Request {
    term: u64,
    from: NodeId,
    /// The term and the index of the candidate's last entry. Logs are compared in that order.
    last: (u64, u64),
    is_transfer: bool,
}

/// The node's own campaign.
#[derive(Clone, Debug, Hash)]
pub(super) struct Candidacy {
    /// The term and the index of the node's last entry when it voted for itself.
    last: (u64, u64),
    is_transfer: bool,
    /// The other nodes that have granted their vote, in order.
    voters: Vec<NodeId>,
}

impl Spec {
    /// Checks the vote that the step casts, if any.
    pub(super) fn check_vote(&mut self, step: &Step<'_>) -> Checked {
        let (before, raft) = (step.before, step.raft);
        let had_voted = before.term == raft.term() && before.vote.is_some();
        if had_voted {
            step.require(Rule::OneVotePerTerm, raft.vote() == before.vote)?;
        }
        let is_asked = self.note_request(step);
        let is_bound = step.uses_leases() && step.now < self.promised_until;
        if let Some(candidate) = raft.vote().filter(|_| !had_voted) {
            let is_transfer = if candidate == raft.id() {
                self.check_own_vote(step)?
            } else {
                self.check_vote_for(step, candidate)?
            };
            if is_bound {
                step.require(Rule::KeepsLeasePromise, is_transfer)?;
            }
        } else if is_bound && is_asked {
            step.require(Rule::KeepsLeasePromise, true)?;
        }
        // A node answers an ignored request when its leader disconnects, but never with leases.
        self.requests
            .retain(|request| request.term > raft.term() && !step.uses_leases());
        if let Some(Message {
            body: Body::PreVote { .. },
            ..
        }) = step.received()
        {
            let is_unchanged = (raft.term(), raft.vote()) == (before.term, before.vote);
            step.require(Rule::PreVoteIsHarmless, is_unchanged)?;
        }
        Ok(())
    }

    /// Counts the votes that the node receives, and checks that they suffice if it becomes the leader.
    pub(super) fn check_election(&mut self, step: &Step<'_>) -> Checked {
        if let (Some(candidacy), Some(message)) = (&mut self.term.candidacy, step.message)
            && matches!(
                message.body,
                Body::VoteReply {
                    verdict: Verdict::Granted
                }
            )
            && let Err(position) = candidacy.voters.binary_search(&message.from)
        {
            candidacy.voters.insert(position, message.from);
        }
        if !step.is_election() {
            return Ok(());
        }
        let (own, group) = (step.raft.id(), self.memberships.newest());
        let is_elected = self.term.candidacy.take().is_some_and(|candidacy| {
            is_quorum(group, |voter| {
                voter == own || candidacy.voters.contains(&voter)
            })
        });
        step.require(Rule::LeaderHasQuorum, is_elected)?;
        self.require_durable_vote(step, own)?;
        self.term.has_won = true;
        self.term.leading = Some(Leading::new(step));
        Ok(())
    }

    pub(super) fn check_sent_in_election(&mut self, step: &Step<'_>, sent: &Message) -> Checked {
        match sent.body {
            Body::Vote {
                last_index,
                last_term,
                cause,
            } => {
                self.term.has_asked = true;
                self.require_durable_vote(step, step.raft.id())?;
                // Once the term has a leader, a request cannot win, and that leader may have changed the log.
                if self.term.has_won || self.term.following.leader.is_some() {
                    return Ok(());
                }
                let candidacy = self.term.candidacy.as_ref();
                let is_true = candidacy.is_some_and(|it| it.last == (last_term, last_index));
                step.require(
                    Rule::CandidateStatesItsLog,
                    is_true && self.disk.holds(last_index),
                )?;
                if cause == Cause::Transfer {
                    step.require(
                        Rule::TransferNeedsOffer,
                        candidacy.is_some_and(|it| it.is_transfer),
                    )?;
                }
                Ok(())
            }
            Body::VoteReply {
                verdict: Verdict::Granted,
            } => self.require_durable_vote(step, sent.to),
            Body::PreVoteReply {
                verdict: Verdict::Granted,
                ..
            } => match step.received() {
                Some(&Message {
                    body:
                        Body::PreVote {
                            last_index,
                            last_term,
                        },
                    ..
                }) => step.require(
                    Rule::PreVoteIsHarmless,
                    (last_term, last_index) >= own_last(step),
                ),
                _ => Ok(()),
            },
            _ => Ok(()),
        }
    }

    /// Records the input if it is a vote request, and returns whether it is one.
    fn note_request(&mut self, step: &Step<'_>) -> bool {
        let &Input::Receive(Message {
            from,
            term,
            body:
                Body::Vote {
                    last_index,
                    last_term,
                    cause,
                },
            ..
        }) = step.input
        else {
            return false;
        };
        self.requests
            .retain(|request| (request.term, request.from) != (term, from));
        self.requests.push(Request {
            term,
            from,
            last: (last_term, last_index),
            is_transfer: cause == Cause::Transfer,
        });
        self.requests.sort_unstable();
        true
    }

    /// Checks a vote for another node, and returns whether it belongs to a leadership transfer.
    fn check_vote_for(&self, step: &Step<'_>, candidate: NodeId) -> Result<bool, Rule> {
        let mut requests = self.requests.iter();
        let request = requests.find(|it| (it.term, it.from) == (step.raft.term(), candidate));
        let is_deserved = request.is_some_and(|request| request.last >= own_last(step));
        step.require(Rule::VotesForCompleteLog, is_deserved)?;
        Ok(request.is_some_and(|request| request.is_transfer))
    }

    /// Checks the start of a candidacy, and returns whether it belongs to a leadership transfer.
    fn check_own_vote(&mut self, step: &Step<'_>) -> Result<bool, Rule> {
        let groups = [
            self.memberships.newest(),
            self.memberships.at(step.before.commit),
        ];
        let is_voter = groups
            .iter()
            .any(|it| it.standing(step.raft.id()) == Standing::Voter);
        step.require(Rule::OnlyFullVotersCampaign, is_voter)?;
        let is_transfer = step.received().is_some_and(|message| {
            message.body == Body::TimeoutNow && message.term + 1 == step.raft.term()
        });
        self.term.candidacy = Some(Candidacy {
            last: own_last(step),
            is_transfer,
            voters: Vec::new(),
        });
        Ok(is_transfer)
    }

    fn require_durable_vote(&self, step: &Step<'_>, candidate: NodeId) -> Checked {
        let ballot = (step.raft.term(), Some(candidate));
        step.require(Rule::VoteIsDurable, self.disk.ballot() == ballot)
    }
}

fn own_last(step: &Step<'_>) -> (u64, u64) {
    (step.before.last.term, step.before.last.index)
}
