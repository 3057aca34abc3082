//! Follows the Raft nodes of a run and their messages, and keeps the recent ballots.
//!
//! A message does not name its ballot, and each new pre-vote and each repeat sends the same messages again. So a
//! message is attributed to the oldest ballot that expects it. As in Raft itself, a reply to an earlier request counts
//! for the ballot that is open when it arrives.

use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_raft::{Body, Message, Raft, Role, RoleChangeReason, Verdict, VoteDecision};
use quorate_sim::watch::{ElectionWatcher, Obstacle, RaftEvent};

use super::appends::Appends;
use super::ballot::{Ballot, Choice, Ending, Fate, Leg, LogEnd, Trigger, Vote};

/// How many ballots are kept. Rewinding brings back older ones.
pub(super) const KEPT: usize = 96;
/// How many of them may be pre-votes that were not won: an isolated node holds one after another.
const KEPT_PRE_VOTES: usize = 32;

/// The recent ballots of a run. It is copied with every checkpoint.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(in crate::run) struct Recorder {
    /// Oldest first.
    pub(super) ballots: Vec<Arc<Ballot>>,
    pub(super) appends: Appends,
    /// Indexed by node ID.
    nodes: Vec<Seen>,
    /// Whether the next step answers a vote request, which may restart a timer without starting a campaign.
    is_voting: bool,
}

/// A node after its last step.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Seen {
    term: u64,
    /// The role and the election deadline, while it campaigns.
    campaign: Option<(Role, Option<Micros>)>,
}

impl ElectionWatcher for Recorder {
    fn observe(&mut self, now: Micros, event: RaftEvent<'_>) {
        self.appends.observe(now, &event);
        match event {
            RaftEvent::Sent { message, obstacle } => self.sent(message, obstacle),
            RaftEvent::Blocked { message, obstacle } => {
                if let Some((ballot, row)) = self.find(message, |leg| leg.copies > 0) {
                    let leg = leg_of(&mut ballot.votes[row], message);
                    leg.copies = leg
                        .copies
                        .saturating_sub((obstacle != Obstacle::Paused).into());
                    leg.update(Fate::Blocked(obstacle));
                }
            }
            RaftEvent::Receiving {
                raft,
                clock,
                message,
            } => match raft.vote_decision(clock, message) {
                Some(decision) => self.asked(raft, message, decision),
                None => self.answered(message),
            },
            RaftEvent::Stepped(raft) => self.stepped(now, raft),
            RaftEvent::Stopped(node) => {
                self.seen(node).campaign = None;
                self.close(node, now, Ending::Stopped);
                self.withdraw(node, None);
            }
            _ => {}
        }
    }

    fn duplicate(&self) -> Box<dyn ElectionWatcher> {
        Box::new(self.clone())
    }

    fn footprint(&self) -> usize {
        let votes: usize = self.ballots.iter().map(|it| it.votes.len()).sum();
        self.ballots.len() * size_of::<Ballot>() + votes * size_of::<Vote>()
    }
}

impl Recorder {
    fn sent(&mut self, message: &Message, obstacle: Option<Obstacle>) {
        if let Some((ballot, row)) = self.find(message, |leg| leg.fate == Fate::Unsent) {
            let leg = leg_of(&mut ballot.votes[row], message);
            leg.copies += u32::from(obstacle.is_none());
            // A repeated request to a node that was down gives no new hope, unless it arrives.
            if leg.fate != Fate::Blocked(Obstacle::Down) {
                leg.update(obstacle.map_or(Fate::InFlight, Fate::Blocked));
            }
            // A candidate's requests leave when its own vote is durable.
            count_own_vote(ballot);
        }
    }

    /// A voter receives a request.
    fn asked(&mut self, raft: &Raft, request: &Message, decision: VoteDecision) {
        let is_vote = matches!(request.body, Body::Vote { .. });
        self.is_voting = is_vote;
        let Some((ballot, row)) = self.find(request, |leg| leg.copies > 0) else {
            return;
        };
        let vote = &mut ballot.votes[row];
        vote.request.copies = vote.request.copies.saturating_sub(1);
        vote.request.fate = Fate::Arrived;
        // A second copy of the request matters only if it gets a better answer.
        let is_better = match (vote.verdict(), decision.verdict()) {
            (None, verdict) => verdict.is_some() || vote.choice.is_none(),
            (Some(Verdict::Refused), Some(Verdict::Granted)) => ballot.end.is_none(),
            _ => false,
        };
        if is_better {
            vote.reply = Leg::default();
            vote.choice = Some(Choice {
                decision,
                log: LogEnd::of(raft),
                reply_term: raft.term().max(if is_vote { request.term } else { 0 }),
            });
        }
    }

    /// A candidate receives a reply.
    fn answered(&mut self, reply: &Message) {
        let Some((ballot, row)) = self.find(reply, |leg| leg.copies > 0) else {
            return;
        };
        let vote = &mut ballot.votes[row];
        vote.reply.copies = vote.reply.copies.saturating_sub(1);
        (vote.reply).update(ballot.end.map_or(Fate::Arrived, |_| Fate::Late));
        let (source, is_pre_vote) = (*vote, ballot.is_pre_vote);
        let term = if is_pre_vote { ballot.term } else { reply.term };
        if let Some(open) = self.open_ballot(reply.to)
            && (open.is_pre_vote, open.term) == (is_pre_vote, term)
            && let Some(vote) = open.votes.iter_mut().find(|it| it.voter == reply.from)
        {
            let is_kept =
                vote.verdict() == Some(Verdict::Granted) || vote.verdict() == source.verdict();
            if !is_kept {
                vote.choice = source.choice;
            }
            if vote.verdict() == source.verdict() {
                vote.reply.fate = Fate::Arrived;
            }
        }
    }

    /// The ballot and the row that a message belongs to: the oldest that expects it, or else the latest that fits.
    fn find(
        &mut self,
        message: &Message,
        is_expected: fn(Leg) -> bool,
    ) -> Option<(&mut Ballot, usize)> {
        let (candidate, voter) = match message.body {
            Body::PreVote { .. } | Body::Vote { .. } => (message.from, message.to),
            Body::PreVoteReply { .. } | Body::VoteReply { .. } => (message.to, message.from),
            _ => return None,
        };
        let mut found = None;
        for (at, ballot) in self.ballots.iter().enumerate() {
            if ballot.candidate == candidate
                && let Some(row) = ballot.votes.iter().position(|it| it.voter == voter)
                && fits(ballot, &ballot.votes[row], message)
            {
                found = Some((at, row));
                let mut vote = ballot.votes[row];
                if is_expected(*leg_of(&mut vote, message)) {
                    break;
                }
            }
        }
        found.map(|(at, row)| (Arc::make_mut(&mut self.ballots[at]), row))
    }

    fn stepped(&mut self, now: Micros, raft: &Raft) {
        let (node, role) = (raft.id(), raft.role());
        let is_voting = std::mem::take(&mut self.is_voting);
        let is_campaigning = matches!(role, Role::PreCandidate | Role::Candidate);
        let after = Seen {
            term: raft.term(),
            campaign: is_campaigning.then(|| (role, raft.election_deadline())),
        };
        let before = std::mem::replace(self.seen(node), after);
        if before.term != after.term {
            self.withdraw(node, Some(after.term));
        }
        let reason = raft.effects().role.map(|change| change.reason);
        let is_same_campaign = match role {
            Role::PreCandidate => is_voting || before.campaign == after.campaign,
            _ => before.campaign.is_none() || before.term == after.term,
        };
        if reason.is_none() && is_same_campaign {
            return;
        }
        let ending = match reason {
            Some(RoleChangeReason::PreVoteWon | RoleChangeReason::ElectionWon) => Ending::Won,
            Some(RoleChangeReason::ElectionLost) => Ending::Refused,
            Some(RoleChangeReason::Yielded { rival }) => Ending::Yielded(rival),
            _ if is_campaigning => Ending::Retried,
            _ => Ending::Superseded,
        };
        let earlier = self.close(node, now, ending);
        let trigger = match reason {
            Some(RoleChangeReason::CampaignRequested) => Trigger::Request,
            Some(RoleChangeReason::LeadershipOffered) => Trigger::Transfer,
            Some(RoleChangeReason::PreVoteWon) => earlier.unwrap_or(Trigger::Timeout),
            _ => Trigger::Timeout,
        };
        if is_campaigning {
            self.open(now, raft, trigger);
        }
    }

    fn open(&mut self, now: Micros, raft: &Raft, trigger: Trigger) {
        let (candidate, log) = (raft.id(), LogEnd::of(raft));
        let is_pre_vote = raft.role() == Role::PreCandidate;
        let membership = raft.counted_membership().clone();
        let vote = |voter| Vote {
            voter,
            request: Leg::default(),
            choice: (voter == candidate).then_some(Choice {
                decision: VoteDecision::Granted,
                log,
                reply_term: raft.term(),
            }),
            reply: Leg::default(),
        };
        let mut ballot = Ballot {
            number: self.ballots.last().map_or(0, |last| last.number + 1),
            candidate,
            term: raft.term() + u64::from(is_pre_vote),
            is_pre_vote,
            trigger,
            log,
            votes: membership.voters().into_iter().map(vote).collect(),
            membership,
            began: now,
            end: None,
        };
        if raft.votes_granted() > Some(0) {
            count_own_vote(&mut ballot);
        }
        self.make_room();
        self.ballots.push(Arc::new(ballot));
    }

    /// Ends a node's open ballot, if it has one, and returns what triggered it.
    fn close(&mut self, node: NodeId, now: Micros, ending: Ending) -> Option<Trigger> {
        let ballot = self.open_ballot(node)?;
        ballot.end = Some((now, ending));
        if ending == Ending::Won {
            count_own_vote(ballot);
        }
        Some(ballot.trigger)
    }

    fn open_ballot(&mut self, node: NodeId) -> Option<&mut Ballot> {
        let mut ballots = self.ballots.iter_mut();
        let open = ballots.rfind(|it| it.candidate == node && it.end.is_none());
        open.map(Arc::make_mut)
    }

    /// A node has entered `term`, which drops its unsent messages of earlier terms. Without a term it has stopped,
    /// which drops all of them, and also those that waited for it to resume.
    fn withdraw(&mut self, node: NodeId, term: Option<u64>) {
        let settle = |leg: &mut Leg, from, to, sent_in| match leg.fate {
            Fate::Unsent if from == node && term.is_none_or(|term| sent_in < term) => {
                leg.fate = Fate::Withdrawn;
            }
            Fate::Blocked(Obstacle::Paused) if to == node && term.is_none() => {
                (leg.fate, leg.copies) = (Fate::Blocked(Obstacle::Down), 0);
            }
            _ => {}
        };
        for ballot in &mut self.ballots {
            let (candidate, request_term) = (ballot.candidate, ballot.request_term());
            for row in 0..ballot.votes.len() {
                let mut vote = ballot.votes[row];
                match vote.choice {
                    Some(choice) => {
                        settle(&mut vote.reply, vote.voter, candidate, choice.reply_term);
                    }
                    None => settle(&mut vote.request, candidate, vote.voter, request_term),
                }
                if vote != ballot.votes[row] {
                    Arc::make_mut(ballot).votes[row] = vote;
                }
            }
        }
    }

    fn make_room(&mut self) {
        let is_spare = |it: &Arc<Ballot>| it.is_pre_vote && it.end.is_some() && !it.is_won();
        if self.ballots.iter().filter(|it| is_spare(it)).count() >= KEPT_PRE_VOTES
            && let Some(oldest) = self.ballots.iter().position(is_spare)
        {
            self.ballots.remove(oldest);
        }
        if self.ballots.len() >= KEPT {
            // A term goes as a whole, or its losers would look like a split vote.
            let oldest = self.ballots.iter().map(|it| it.term).min();
            self.ballots.retain(|it| Some(it.term) != oldest);
        }
    }

    fn seen(&mut self, node: NodeId) -> &mut Seen {
        let at = usize::try_from(node.0).expect("nodes are numbered from 1");
        if self.nodes.len() <= at {
            self.nodes.resize(at + 1, Seen::default());
        }
        &mut self.nodes[at]
    }
}

/// Whether a message is the request or the reply of this row.
fn fits(ballot: &Ballot, vote: &Vote, message: &Message) -> bool {
    let is_request = |last_term, last_index| {
        message.term == ballot.request_term() && ballot.log.position() == (last_term, last_index)
    };
    let is_reply = |verdict| {
        vote.verdict() == Some(verdict)
            && vote.choice.is_some_and(|it| it.reply_term == message.term)
    };
    match message.body {
        Body::PreVote {
            last_index,
            last_term,
        } => ballot.is_pre_vote && is_request(last_term, last_index),
        Body::Vote {
            last_index,
            last_term,
            ..
        } => !ballot.is_pre_vote && is_request(last_term, last_index),
        Body::PreVoteReply {
            verdict,
            proposed_term,
        } => ballot.is_pre_vote && ballot.term == proposed_term && is_reply(verdict),
        Body::VoteReply { verdict } => !ballot.is_pre_vote && is_reply(verdict),
        _ => false,
    }
}

fn leg_of<'a>(vote: &'a mut Vote, message: &Message) -> &'a mut Leg {
    if message.to == vote.voter {
        &mut vote.request
    } else {
        &mut vote.reply
    }
}

fn count_own_vote(ballot: &mut Ballot) {
    let candidate = ballot.candidate;
    if let Some(own) = ballot.votes.iter_mut().find(|it| it.voter == candidate) {
        own.reply.fate = Fate::Arrived;
    }
}
