//! The sentences that explain a ballot.

use std::cmp::Ordering;
use std::sync::Arc;

use quorate_base::NodeId;
use quorate_raft::VoteDecision;
use quorate_raft::quorum::majority as majority_of;
use quorate_sim::watch::Obstacle;
use quorate_sim::writes::letter;

use crate::shared::ballots::Answer;
use crate::shared::ballots::ballot::{
    Ballot, Choice, DeliveryState, Ending, LogEnd, Trigger, Vote, elections_of,
};
use crate::shared::format;

/// The outcome of a ballot and its reason, on a line each. `all` are the ballots of the run.
pub(super) fn headline(ballot: &Ballot, all: &[Arc<Ballot>]) -> String {
    let (candidate, term) = (ballot.candidate, ballot.term);
    if let Some(rival) = ballot.rival() {
        return format!(
            "{candidate} yields to {rival}, and ends its pre-vote.\nBoth asked at once, which could have split the vote."
        );
    }
    let elections = &elections_of(all, term);
    let votes = format!(
        "{} of {} votes",
        ballot.count(Answer::Yes),
        ballot.votes.len()
    );
    let winner = elections.iter().find(|election| election.is_won());
    let is_split = elections.len() > 1 && !elections.iter().any(|election| election.is_pending());
    let outcome = if ballot.is_pre_vote {
        if ballot.is_won() {
            format!("{candidate} wins its pre-vote with {votes}")
        } else if ballot.is_pending() {
            pending_pre_votes(term, all)
        } else {
            format!("{candidate} fails its pre-vote with {votes}")
        }
    } else if ballot.is_won() {
        format!("{candidate} wins term {term} with {votes}")
    } else if let Some(winner) = winner {
        format!("{candidate} loses term {term} to {}", winner.candidate)
    } else if ballot.is_pending() {
        format!("{candidate} asks for votes in term {term}")
    } else if is_split {
        return split_vote(term, elections);
    } else {
        format!("{candidate} fails to win term {term} with {votes}")
    };
    format!("{outcome}.\n{}.", main_reason(ballot))
}

/// Names every node that is waiting for pre-votes for `term`.
fn pending_pre_votes(term: u64, all: &[Arc<Ballot>]) -> String {
    let pending = all
        .iter()
        .filter(|ballot| ballot.is_pre_vote && ballot.term == term && ballot.is_pending());
    let mut candidates: Vec<_> = pending.map(|ballot| ballot.candidate).collect();
    candidates.sort_unstable();
    match candidates[..] {
        [only] => format!("{only} holds a pre-vote for term {term}"),
        _ => format!("{} hold pre-votes for term {term}", names(&candidates)),
    }
}

fn split_vote(term: u64, elections: &[&Ballot]) -> String {
    let share =
        |election: &&Ballot| format!("{} for {}", election.count(Answer::Yes), election.candidate);
    let shares: Vec<_> = elections.iter().map(share).collect();
    format!(
        "No one wins term {term}.\nThe vote is split: {}.",
        shares.join(", ")
    )
}

/// The best explanation of a ballot's outcome: why votes are missing, or else why the ballot ended or began.
fn main_reason(ballot: &Ballot) -> String {
    let candidate = ballot.candidate;
    let ending = ballot.end.map(|(_, ending)| ending);
    if ending == Some(Ending::Stopped) {
        return format!("{candidate} went down before it had a majority");
    }
    if ending == Some(Ending::Disconnected) {
        return "It gave up, because its connections to too many voters had closed".into();
    }
    // The killed leader cannot vote, and the reason for an early start says as much.
    let objections = || {
        let votes = ballot.votes.iter();
        votes
            .filter(|vote| ballot.trigger != Trigger::Disconnection(vote.voter))
            .filter_map(|vote| Some((vote.voter, objection(vote)?)))
    };
    let main_objection = objections()
        .map(|(_, objection)| objection)
        .min_by_key(|objection| objection.rank());
    if let Some(main_objection) = main_objection {
        let voters: Vec<_> = objections()
            .filter(|(_, objection)| *objection == main_objection)
            .map(|(voter, _)| voter)
            .collect();
        return main_objection.describe(&voters, candidate);
    }
    // The headline of a pending ballot may be about several candidates, so the reason for its start names this one.
    match (ending, ballot.trigger) {
        (Some(Ending::Retried), _) => "It tried again before enough replies had arrived".into(),
        (Some(Ending::Superseded), _) => "It learned of a leader or a later term first".into(),
        (Some(Ending::Refused), _) => "Too many voters refused".into(),
        (_, Trigger::Timeout) => format!("{candidate}'s election timer ran out, so it campaigned"),
        (_, Trigger::Request) => format!("{candidate} was told to start an election"),
        (_, Trigger::Transfer) => format!("The previous leader handed over to {candidate}"),
        (_, Trigger::Disconnection(leader)) => early_start(candidate, leader),
    }
}

/// Why a candidate did not wait for its election timer.
fn early_start(candidate: NodeId, leader: NodeId) -> String {
    format!("{candidate} campaigned early, because its connection to leader {leader} closed")
}

/// Why a candidate lacks a vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Objection {
    /// The voter refused or ignored the request.
    Decided(VoteDecision),
    /// The request or the reply did not get through.
    Blocked(Obstacle),
}

fn objection(vote: &Vote) -> Option<Objection> {
    let delivery = if vote.choice.is_some() {
        vote.reply
    } else {
        vote.request
    };
    match (vote.choice.map(|choice| choice.decision), delivery.state) {
        (Some(decision), _) if decision != VoteDecision::Granted => {
            Some(Objection::Decided(decision))
        }
        // The reply reached a candidate that could not process it. That is no fault of the voter.
        (
            Some(_),
            DeliveryState::Blocked(Obstacle::Down | Obstacle::Paused | Obstacle::NotJoined),
        ) => None,
        (_, DeliveryState::Blocked(obstacle)) => Some(Objection::Blocked(obstacle)),
        _ => None,
    }
}

impl Objection {
    /// Orders objections by how much they teach. The headline names the one with the lowest rank.
    fn rank(self) -> u8 {
        match self {
            Self::Decided(VoteDecision::NewerLog) => 0,
            Self::Decided(_) => 1,
            Self::Blocked(Obstacle::Cut) => 2,
            Self::Blocked(Obstacle::Lost) => 3,
            Self::Blocked(_) => 4,
        }
    }

    fn describe(self, voters: &[NodeId], candidate: NodeId) -> String {
        let names = names(voters);
        let pick = |one, many| if voters.len() == 1 { one } else { many };
        let (it, was) = (pick("it", "they"), pick("was", "were"));
        match self {
            Self::Decided(decision) => {
                let because = match decision {
                    VoteDecision::NewerLog => {
                        pick("its log is newer", "their logs are newer").into()
                    }
                    VoteDecision::AlreadyVoted { candidate } if voters == [candidate] => {
                        "it had voted for itself".into()
                    }
                    VoteDecision::AlreadyVoted { candidate } => {
                        format!("{it} had voted for {candidate}")
                    }
                    VoteDecision::HigherTerm { term } => {
                        format!("{it} {was} already in term {term}")
                    }
                    VoteDecision::TermHasLeader { leader } => format!("{leader} had won this term"),
                    VoteDecision::HearsLeader { leader } if voters.contains(&leader) => {
                        format!("{leader} was still the leader")
                    }
                    VoteDecision::HearsLeader { leader } => {
                        format!("{it} had just heard from {leader}")
                    }
                    VoteDecision::RecentlyRestarted => format!("{it} had just restarted"),
                    VoteDecision::LeaseHeld => "an earlier leader's lease had not ended".into(),
                    _ => "of a voting rule".into(),
                };
                let has_replied = decision.verdict().is_some();
                let verb = if has_replied { "refused" } else { "ignored it" };
                format!("{names} {verb}, because {because}")
            }
            Self::Blocked(Obstacle::Cut) => format!("{names} {was} cut off from {candidate}"),
            Self::Blocked(Obstacle::Down) => {
                format!("{names} did not vote, because {it} {was} down")
            }
            Self::Blocked(Obstacle::Paused) => format!("{names} cannot vote while paused"),
            Self::Blocked(Obstacle::NotJoined) => format!("{names} had not joined the group yet"),
            Self::Blocked(_) => format!("Messages to or from {names} were lost"),
        }
    }
}

/// `n1`, `n1 and n2`, `n1, n2 and n3`, or `4 nodes`.
fn names(nodes: &[NodeId]) -> String {
    match nodes {
        [only] => only.to_string(),
        [first, second] => format!("{first} and {second}"),
        [first, second, third] => format!("{first}, {second} and {third}"),
        _ => format!("{} nodes", nodes.len()),
    }
}

/// The heading of a ballot's answers.
pub(super) fn title(ballot: &Ballot) -> String {
    if ballot.is_pre_vote {
        format!("Pre-vote for {}", ballot.candidate)
    } else {
        format!("Vote for {}, term {}", ballot.candidate, ballot.term)
    }
}

/// Why the candidate has this answer from a voter. `written` has the index and the term of the visitor's writes.
pub(super) fn reason(ballot: &Ballot, vote: &Vote, written: &[(u64, u64)]) -> String {
    let candidate = ballot.candidate;
    if vote.voter == candidate {
        if let Some(rival) = ballot.rival() {
            return format!("It yielded to {rival}.");
        }
        return match vote.reply.state {
            DeliveryState::Unsent => "It is the candidate, and is saving its own vote.",
            DeliveryState::Withdrawn => "It gave up before it had saved its own vote.",
            _ => "It is the candidate.",
        }
        .into();
    }
    let Some(choice) = vote.choice else {
        return match vote.request.state {
            DeliveryState::Unsent => format!("The request waits for {candidate}’s disk."),
            DeliveryState::Withdrawn => format!("{candidate} gave up before it sent the request."),
            DeliveryState::Blocked(Obstacle::Cut) => format!("It was cut off from {candidate}."),
            DeliveryState::Blocked(Obstacle::Down) => "It was down.".into(),
            DeliveryState::Blocked(Obstacle::Paused) => "It is paused.".into(),
            DeliveryState::Blocked(Obstacle::NotJoined) => {
                "It had not joined the group yet.".into()
            }
            DeliveryState::Blocked(_) => "The request was lost.".into(),
            _ => "The request is in flight.".into(),
        };
    };
    let decided = decision_reason(ballot, vote.voter, choice, written);
    let reply = match choice.decision {
        VoteDecision::Granted => "Its “yes”",
        other if other.verdict().is_some() => "Its “no”",
        _ => return decided,
    };
    let reply_state = match vote.reply.state {
        DeliveryState::Arrived => return decided,
        // A refusal changes nothing by being late.
        DeliveryState::Late if vote.answer() == Answer::No => return decided,
        DeliveryState::Late => "came too late".into(),
        DeliveryState::Unsent => "waits for its disk".into(),
        DeliveryState::Withdrawn => "was never sent".into(),
        DeliveryState::InFlight => "is in flight".into(),
        DeliveryState::Blocked(Obstacle::Cut) => "was lost on a cut link".into(),
        DeliveryState::Blocked(Obstacle::Lost) => "was lost".into(),
        DeliveryState::Blocked(Obstacle::Paused) => format!("waits for {candidate} to resume"),
        DeliveryState::Blocked(_) => format!("arrived while {candidate} was down"),
    };
    format!("{decided} {reply} {reply_state}.")
}

/// Why a voter decided as it did.
fn decision_reason(
    ballot: &Ballot,
    voter: NodeId,
    choice: Choice,
    written: &[(u64, u64)],
) -> String {
    let candidate = ballot.candidate;
    let LogEnd { term, index } = choice.log;
    let is_longer = index > ballot.log.index;
    match choice.decision {
        VoteDecision::Granted | VoteDecision::NewerLog if choice.requested_with != ballot.log => {
            format!("It answered an earlier request, when {candidate} had another log.")
        }
        VoteDecision::Granted => match choice.log.position().cmp(&ballot.log.position()) {
            Ordering::Equal => format!("Its log matches {candidate}’s."),
            Ordering::Less if is_longer => {
                format!("Its log is behind: it is longer, but ends in term {term}.")
            }
            Ordering::Less => format!("Its log is behind {candidate}’s."),
            Ordering::Greater => "It agreed although its log is newer.".into(),
        },
        VoteDecision::NewerLog if is_longer && term >= ballot.log.term => {
            let write = written.iter().position(|entry| *entry == (index, term));
            let entry = write.map_or(format!("entry {index}"), |at| letter(at as u64 + 1).into());
            format!("It has {entry}, which {candidate} lacks.")
        }
        VoteDecision::NewerLog => {
            format!("Its log is newer: it ends with an entry of term {term}.")
        }
        VoteDecision::AlreadyVoted { candidate } if candidate == voter => {
            "It had already voted for itself.".into()
        }
        VoteDecision::AlreadyVoted { candidate } => {
            format!("It had already voted for {candidate}.")
        }
        VoteDecision::HigherTerm { term } => format!("It was already in term {term}."),
        VoteDecision::TermHasLeader { leader } => {
            format!("It knew that {leader} had won this term.")
        }
        VoteDecision::HearsLeader { leader } if leader == voter => {
            "It was still the leader.".into()
        }
        VoteDecision::HearsLeader { leader } => {
            format!("It had recently heard from the leader, {leader}.")
        }
        VoteDecision::RecentlyRestarted => {
            "It had just restarted, and a lease may depend on it.".into()
        }
        VoteDecision::LeaseHeld => "An earlier leader's lease still depended on it.".into(),
        _ => "A voting rule forbids it.".into(),
    }
}

/// Explains an early start that the headline leaves out, and an unusual membership: a joint configuration, a candidate
/// that is being removed, or learners.
pub(super) fn note(ballot: &Ballot, all: &[Arc<Ballot>]) -> String {
    let membership = &ballot.membership;
    let mut sentences = Vec::new();
    if let Trigger::Disconnection(leader) = ballot.trigger {
        let reason = early_start(ballot.candidate, leader);
        if !headline(ballot, all).contains(&reason) {
            sentences.push(reason + ".");
        }
    }
    let only_in = |half: &[NodeId], other: &[NodeId]| -> Vec<_> {
        half.iter()
            .copied()
            .filter(|node| !other.contains(node))
            .collect()
    };
    let (new, old) = (membership.incoming(), membership.outgoing());
    if membership.is_joint() {
        let share = |half: &[NodeId]| format!("{} of {}", majority_of(half.len()), half.len());
        sentences.push(format!(
            "It takes {} old and {} new voters.",
            share(old),
            share(new)
        ));
    }
    for (nodes, name) in [(only_in(old, new), "old"), (only_in(new, old), "new")] {
        if membership.is_joint() && !nodes.is_empty() {
            sentences.push(format!("Only among the {name} voters: {}.", names(&nodes)));
        }
    }
    if !membership.is_voter(ballot.candidate) {
        sentences.push(format!(
            "{} is being removed, and has no vote.",
            ballot.candidate
        ));
    }
    let learner_count = membership.learners().len();
    if learner_count > 0 {
        let learners = format::count(learner_count, "learner has", "learners have");
        sentences.push(format!("{learners} no vote."));
    }
    sentences.join(" ")
}
