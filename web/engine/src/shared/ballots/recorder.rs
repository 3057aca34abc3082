//! Records the recent ballots of a run by observing its Raft nodes and their messages.
//!
//! A message does not name its ballot, and retransmissions and successive pre-votes send identical messages. So a
//! message is attributed to the oldest ballot that expects it. As in Raft itself, a reply to an earlier request counts
//! for the ballot that is open when it arrives.

use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_raft::{Body, Message, Raft, Role, RoleChangeReason, Verdict, VoteDecision};
use quorate_sim::watch::{ElectionWatcher, Obstacle, RaftEvent};

use super::appends::Appends;
use super::ballot::{Ballot, Choice, Delivery, DeliveryState, Ending, LogEnd, Trigger, Vote};
use super::failovers::Failovers;
use super::ignored::{IgnoredRequests, rival_within_step};

/// How many ballots are kept. Rewinding brings back older ones.
pub(crate) const KEPT: usize = 96;
/// How many of them may be pre-votes that were not won: an isolated node holds one after another.
const KEPT_PRE_VOTES: usize = 32;

/// The recent ballots of a run. It is copied with every checkpoint.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Recorder {
    /// Oldest first.
    pub(crate) ballots: Vec<Arc<Ballot>>,
    pub(crate) appends: Appends,
    pub(super) failovers: Failovers,
    /// The state of each node after its last step, indexed by node ID.
    nodes: Vec<NodeState>,
    /// Whether the next step answers a vote request, which may restart a timer without starting a campaign.
    is_voting: bool,
    /// The peer whose close the next step reports, and the time of that step on the node's clock.
    closing: Option<(NodeId, Micros)>,
    ignored: IgnoredRequests,
}

/// The part of a node's state that reveals when a campaign starts or ends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct NodeState {
    term: u64,
    /// `None` unless the node is a candidate or a pre-candidate.
    campaign: Option<Campaign>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Campaign {
    role: Role,
    election_deadline: Option<Micros>,
}

/// An event that makes a node drop messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Interruption {
    /// The node has moved to this term, and drops its unsent messages of earlier terms.
    NewTerm(u64),
    /// The node has stopped. It drops all unsent messages, and those that were queued while it was paused.
    Stop,
}

impl ElectionWatcher for Recorder {
    fn observe(&mut self, now: Micros, event: RaftEvent<'_>) {
        self.appends.observe(now, &event);
        self.failovers.observe(now, &event);
        match event {
            RaftEvent::Sent { message, obstacle } => self.on_sent(message, obstacle),
            RaftEvent::Blocked { message, obstacle } => self.on_blocked(message, obstacle),
            RaftEvent::Receiving {
                raft,
                clock,
                message,
            } => match raft.vote_decision(clock, message) {
                Some(decision) => self.on_request(raft, message, decision),
                None => self.on_reply(message),
            },
            RaftEvent::Disconnecting { peer, clock } => self.closing = Some((peer, clock)),
            RaftEvent::Stepped(raft) => self.on_step(now, raft),
            RaftEvent::Stopped(node) => {
                self.node_state(node).campaign = None;
                self.close(node, now, Ending::Stopped);
                self.drop_undeliverable(node, Interruption::Stop);
            }
            _ => {}
        }
    }

    fn duplicate(&self) -> Box<dyn ElectionWatcher> {
        Box::new(self.clone())
    }

    fn footprint(&self) -> usize {
        let votes: usize = self.ballots.iter().map(|ballot| ballot.votes.len()).sum();
        self.ballots.len() * size_of::<Ballot>() + votes * size_of::<Vote>()
    }
}

impl Recorder {
    fn on_sent(&mut self, message: &Message, obstacle: Option<Obstacle>) {
        if let Some((request, choice)) = self.ignored.take_answered(message)
            && let Some((ballot, row)) = self.find(&request, |_| false)
            && ballot.votes[row].verdict().is_none()
        {
            ballot.votes[row].choice = Some(choice);
        }
        if let Some((ballot, row)) =
            self.find(message, |delivery| delivery.state == DeliveryState::Unsent)
        {
            let delivery = delivery_of(&mut ballot.votes[row], message);
            delivery.copies += u32::from(obstacle.is_none());
            // If the receiver was down, a retransmission changes the state only when it arrives.
            if delivery.state != DeliveryState::Blocked(Obstacle::Down) {
                delivery.update(obstacle.map_or(DeliveryState::InFlight, DeliveryState::Blocked));
            }
            // A candidate sends its requests only once its own vote is durable, so that vote counts now.
            count_own_vote(ballot);
        }
    }

    fn on_blocked(&mut self, message: &Message, obstacle: Obstacle) {
        if let Some((ballot, row)) = self.find(message, |delivery| delivery.copies > 0) {
            let delivery = delivery_of(&mut ballot.votes[row], message);
            // A paused node still processes the message when it resumes.
            if obstacle != Obstacle::Paused {
                delivery.copies = delivery.copies.saturating_sub(1);
            }
            delivery.update(DeliveryState::Blocked(obstacle));
        }
    }

    /// Records that the voter `raft` receives a request, and what it decides.
    fn on_request(&mut self, raft: &Raft, request: &Message, decision: VoteDecision) {
        let is_vote = matches!(request.body, Body::Vote { .. });
        self.is_voting = is_vote;
        self.ignored.decided(request, decision);
        let Some((ballot, row)) = self.find(request, |delivery| delivery.copies > 0) else {
            return;
        };
        let requested_with = ballot.log;
        let vote = &mut ballot.votes[row];
        vote.request.copies = vote.request.copies.saturating_sub(1);
        vote.request.state = DeliveryState::Arrived;
        // A second copy of the request matters only if it gets a better answer.
        let is_better = match (vote.verdict(), decision.verdict()) {
            (None, verdict) => verdict.is_some() || vote.choice.is_none(),
            (Some(Verdict::Refused), Some(Verdict::Granted)) => ballot.end.is_none(),
            _ => false,
        };
        if is_better {
            // A vote request moves the voter to the request's term. A pre-vote request does not.
            let reply_term = if is_vote {
                raft.term().max(request.term)
            } else {
                raft.term()
            };
            vote.reply = Delivery::default();
            vote.choice = Some(Choice {
                decision,
                log: LogEnd::of(raft),
                requested_with,
                reply_term,
            });
        }
    }

    /// Records that a candidate receives a reply.
    fn on_reply(&mut self, reply: &Message) {
        let Some((ballot, row)) = self.find(reply, |delivery| delivery.copies > 0) else {
            return;
        };
        let vote = &mut ballot.votes[row];
        vote.reply.copies = vote.reply.copies.saturating_sub(1);
        let is_open = ballot.end.is_none();
        vote.reply.update(if is_open {
            DeliveryState::Arrived
        } else {
            DeliveryState::Late
        });

        // The reply may answer an earlier ballot. Raft also counts it for an open ballot of the same kind and term.
        let received = *vote;
        let is_pre_vote = ballot.is_pre_vote;
        let term = if is_pre_vote { ballot.term } else { reply.term };
        if let Some(open) = self.open_ballot_of(reply.to)
            && open.is_pre_vote == is_pre_vote
            && open.term == term
            && let Some(vote) = open.votes.iter_mut().find(|vote| vote.voter == reply.from)
        {
            // A refusal does not revoke a vote that was granted.
            let is_granted = vote.verdict() == Some(Verdict::Granted);
            if !is_granted && vote.verdict() != received.verdict() {
                vote.choice = received.choice;
            }
            if vote.verdict() == received.verdict() {
                vote.reply.state = DeliveryState::Arrived;
            }
        }
    }

    /// Finds the ballot of a message, and the index of the voter's row in its `votes`.
    ///
    /// Of the ballots that match the message, this is the oldest for which `is_expected` holds, or else the latest.
    fn find(
        &mut self,
        message: &Message,
        is_expected: fn(Delivery) -> bool,
    ) -> Option<(&mut Ballot, usize)> {
        let (candidate, voter) = match message.body {
            Body::PreVote { .. } | Body::Vote { .. } => (message.from, message.to),
            Body::PreVoteReply { .. } | Body::VoteReply { .. } => (message.to, message.from),
            _ => return None,
        };
        let mut found = None;
        for (index, ballot) in self.ballots.iter().enumerate() {
            if ballot.candidate == candidate
                && let Some(row) = ballot.votes.iter().position(|vote| vote.voter == voter)
                && belongs_to(ballot, &ballot.votes[row], message)
            {
                found = Some((index, row));
                let mut vote = ballot.votes[row];
                if is_expected(*delivery_of(&mut vote, message)) {
                    break;
                }
            }
        }
        found.map(|(index, row)| (Arc::make_mut(&mut self.ballots[index]), row))
    }

    /// Compares a node with its state before this step, and closes and opens its ballots accordingly.
    fn on_step(&mut self, now: Micros, raft: &Raft) {
        let (node, role) = (raft.id(), raft.role());
        let is_voting = std::mem::take(&mut self.is_voting);
        let is_campaigning = matches!(role, Role::PreCandidate | Role::Candidate);
        let after = NodeState {
            term: raft.term(),
            campaign: is_campaigning.then(|| Campaign {
                role,
                election_deadline: raft.election_deadline(),
            }),
        };
        let before = std::mem::replace(self.node_state(node), after);
        if before.term != after.term {
            self.drop_undeliverable(node, Interruption::NewTerm(after.term));
        }
        let closed_peer = self.note_close(now, raft);
        let reason = raft.effects().role.map(|change| change.reason);
        // A node that campaigns again keeps its role, so Raft reports no role change.
        let has_restarted_campaign = match role {
            // A new pre-vote keeps the term, and shows only in a new deadline. Voting may also move the deadline.
            Role::PreCandidate => !is_voting && before.campaign != after.campaign,
            // A new election raises the term.
            _ => before.campaign.is_some() && before.term != after.term,
        };
        if reason.is_none() && !has_restarted_campaign {
            return;
        }
        let ending = match reason {
            Some(RoleChangeReason::PreVoteWon | RoleChangeReason::ElectionWon) => Ending::Won,
            Some(RoleChangeReason::ElectionLost) => Ending::Refused,
            Some(RoleChangeReason::Yielded { rival }) => Ending::Yielded(rival),
            Some(RoleChangeReason::QuorumDisconnected) => Ending::Disconnected,
            _ if is_campaigning => Ending::Retried,
            _ => Ending::Superseded,
        };
        let previous_trigger = self.close(node, now, ending);
        let trigger = match reason {
            Some(RoleChangeReason::CampaignRequested) => Trigger::Request,
            Some(RoleChangeReason::LeadershipOffered) => Trigger::Transfer,
            // An election inherits the trigger of the pre-vote that led to it.
            Some(RoleChangeReason::PreVoteWon) => previous_trigger.unwrap_or(Trigger::Timeout),
            _ => closed_peer.map_or(Trigger::Timeout, Trigger::Disconnection),
        };
        if is_campaigning {
            self.open(now, raft, trigger);
        }
    }

    /// If the step of `raft` reported a close, records what only such a step does, and returns the peer.
    fn note_close(&mut self, now: Micros, raft: &Raft) -> Option<NodeId> {
        let (peer, clock) = self.closing.take()?;
        self.ignored.reconsider(raft, clock);
        if raft.role() == Role::Follower
            && let Some(rival) = rival_within_step(raft)
        {
            self.open(now, raft, Trigger::Disconnection(peer));
            self.close(raft.id(), now, Ending::Yielded(rival));
        }
        Some(peer)
    }

    /// Opens a ballot for a node that has just started to campaign.
    fn open(&mut self, now: Micros, raft: &Raft, trigger: Trigger) {
        let (candidate, log) = (raft.id(), LogEnd::of(raft));
        let is_pre_vote = raft.role() != Role::Candidate;
        let membership = raft.counted_membership().clone();
        let vote = |voter| Vote {
            voter,
            request: Delivery::default(),
            choice: (voter == candidate).then_some(Choice {
                decision: VoteDecision::Granted,
                log,
                requested_with: log,
                reply_term: raft.term(),
            }),
            reply: Delivery::default(),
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
        let ballot = self.open_ballot_of(node)?;
        ballot.end = Some((now, ending));
        if ending == Ending::Won {
            count_own_vote(ballot);
        }
        Some(ballot.trigger)
    }

    fn open_ballot_of(&mut self, node: NodeId) -> Option<&mut Ballot> {
        self.ballots
            .iter_mut()
            .rfind(|ballot| ballot.candidate == node && ballot.end.is_none())
            .map(Arc::make_mut)
    }

    /// Marks the messages that a node will no longer send or process.
    fn drop_undeliverable(&mut self, node: NodeId, interruption: Interruption) {
        let has_stopped = interruption == Interruption::Stop;
        let is_withdrawn = |message_term: u64| match interruption {
            Interruption::NewTerm(term) => message_term < term,
            Interruption::Stop => true,
        };
        let mark_dropped = |delivery: &mut Delivery, from, to, message_term| match delivery.state {
            DeliveryState::Unsent if from == node && is_withdrawn(message_term) => {
                delivery.state = DeliveryState::Withdrawn;
            }
            DeliveryState::Blocked(Obstacle::Paused) if to == node && has_stopped => {
                delivery.state = DeliveryState::Blocked(Obstacle::Down);
                delivery.copies = 0;
            }
            _ => {}
        };
        for ballot in &mut self.ballots {
            let (candidate, request_term) = (ballot.candidate, ballot.request_term());
            for row in 0..ballot.votes.len() {
                let mut vote = ballot.votes[row];
                match vote.choice {
                    Some(choice) => {
                        mark_dropped(&mut vote.reply, vote.voter, candidate, choice.reply_term);
                    }
                    None => mark_dropped(&mut vote.request, candidate, vote.voter, request_term),
                }
                // Checkpoints share the ballot, so it is copied only if it changes.
                if vote != ballot.votes[row] {
                    Arc::make_mut(ballot).votes[row] = vote;
                }
            }
        }
    }

    /// Drops old ballots, so that one more fits within the limits.
    fn make_room(&mut self) {
        let is_failed_pre_vote =
            |ballot: &Arc<Ballot>| ballot.is_pre_vote && ballot.end.is_some() && !ballot.is_won();
        let failed_pre_votes = self
            .ballots
            .iter()
            .filter(|ballot| is_failed_pre_vote(ballot))
            .count();
        if failed_pre_votes >= KEPT_PRE_VOTES
            && let Some(oldest) = self.ballots.iter().position(is_failed_pre_vote)
        {
            self.ballots.remove(oldest);
        }
        if self.ballots.len() >= KEPT {
            // Drop a whole term at once. Without their winner, the losers would look like a split vote.
            let oldest = self.ballots.iter().map(|ballot| ballot.term).min();
            self.ballots.retain(|ballot| Some(ballot.term) != oldest);
        }
    }

    fn node_state(&mut self, node: NodeId) -> &mut NodeState {
        let index = usize::try_from(node.0).expect("nodes are numbered from 1");
        if self.nodes.len() <= index {
            self.nodes.resize(index + 1, NodeState::default());
        }
        &mut self.nodes[index]
    }
}

/// Whether a message is the request or the reply of this row.
fn belongs_to(ballot: &Ballot, vote: &Vote, message: &Message) -> bool {
    let is_request = |last_term, last_index| {
        message.term == ballot.request_term() && ballot.log.position() == (last_term, last_index)
    };
    let is_reply = |verdict| {
        vote.verdict() == Some(verdict)
            && vote
                .choice
                .is_some_and(|choice| choice.reply_term == message.term)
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

/// The request or the reply of `vote`, whichever `message` is.
fn delivery_of<'a>(vote: &'a mut Vote, message: &Message) -> &'a mut Delivery {
    if message.to == vote.voter {
        &mut vote.request
    } else {
        &mut vote.reply
    }
}

fn count_own_vote(ballot: &mut Ballot) {
    let candidate = ballot.candidate;
    if let Some(own) = ballot.votes.iter_mut().find(|vote| vote.voter == candidate) {
        own.reply.state = DeliveryState::Arrived;
    }
}
