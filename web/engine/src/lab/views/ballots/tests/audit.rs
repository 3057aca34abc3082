//! Compares ballots with the messages that were really exchanged, and with the run's history.

use std::collections::{BTreeMap, BTreeSet};

use quorate_raft::{Body, Message, Raft, Verdict, VoteDecision};
use quorate_sim::watch::{ElectionWatcher, Obstacle, RaftEvent};
use quorate_sim::{History, LaneRole, Scenario};

use super::super::*;
use crate::lab::protocol::ballots::LeaderlessTerm;

/// A recorder, with a plain list of the vote messages.
#[derive(Clone, Debug, Default)]
struct Spy {
    recorder: Recorder,
    sent: Vec<(Micros, Message)>,
    delivered: Vec<Message>,
    blocked: Vec<(Message, Obstacle)>,
}

impl ElectionWatcher for Spy {
    fn observe(&mut self, now: Micros, event: RaftEvent<'_>) {
        self.recorder.observe(now, event);
        match event {
            RaftEvent::Sent { message, obstacle } if kind(message).is_some() => {
                self.sent.push((now, message.clone()));
                self.blocked
                    .extend(obstacle.map(|it| (message.clone(), it)));
            }
            RaftEvent::Blocked { message, obstacle } if kind(message).is_some() => {
                self.blocked.push((message.clone(), obstacle));
            }
            RaftEvent::Receiving { message, .. } if kind(message).is_some() => {
                self.delivered.push(message.clone());
            }
            RaftEvent::Stepped(raft) => self.check_count(raft),
            _ => {}
        }
    }

    fn duplicate(&self) -> Box<dyn ElectionWatcher> {
        Box::new(self.clone())
    }

    fn footprint(&self) -> usize {
        0
    }
}

/// Whether a message is about a pre-vote, and its verdict if it is a reply. `None` for other messages.
fn kind(message: &Message) -> Option<(bool, Option<Verdict>)> {
    match message.body {
        Body::PreVote { .. } => Some((true, None)),
        Body::Vote { .. } => Some((false, None)),
        Body::PreVoteReply { verdict, .. } => Some((true, Some(verdict))),
        Body::VoteReply { verdict } => Some((false, Some(verdict))),
        _ => None,
    }
}

fn is_request(message: &Message, ballot: &Ballot, voter: NodeId) -> bool {
    (message.from, message.to, message.term) == (ballot.candidate, voter, ballot.request_term())
        && kind(message) == Some((ballot.is_pre_vote, None))
}

fn is_reply(message: &Message, ballot: &Ballot, voter: NodeId, verdict: Verdict) -> bool {
    let is_for_term = match message.body {
        Body::PreVoteReply { proposed_term, .. } => proposed_term == ballot.term,
        _ => {
            message.term == ballot.term || verdict == Verdict::Refused && message.term > ballot.term
        }
    };
    (message.from, message.to) == (voter, ballot.candidate)
        && kind(message) == Some((ballot.is_pre_vote, Some(verdict)))
        && is_for_term
}

impl Spy {
    /// A node has an open ballot exactly while it campaigns, and that has the votes that the node has counted.
    fn check_count(&self, raft: &Raft) {
        let mut ballots = self.recorder.ballots.iter();
        let open = ballots.rfind(|it| it.candidate == raft.id() && it.end.is_none());
        let others = open.map(|it| {
            let is_own = |vote: &&Vote| vote.voter == raft.id() && vote.answer() == Answer::Yes;
            it.count(Answer::Yes) - it.votes.iter().filter(is_own).count()
        });
        match (others, raft.votes_granted()) {
            (None, None) => {}
            // Its own vote is recorded when its requests leave, just after the step that counts it.
            (Some(others), Some(all)) if all == others + 1 || all == others => {}
            counts => panic!("{counts:?} {open:#?}"),
        }
    }

    fn check_vote(&self, ballot: &Ballot, vote: &Vote, history: &History) {
        let voter = vote.voter;
        let has_reply = |verdict| {
            self.delivered
                .iter()
                .any(|it| is_reply(it, ballot, voter, verdict))
        };
        let was_asked = self
            .delivered
            .iter()
            .any(|it| is_request(it, ballot, voter));
        let is_true = match vote.answer() {
            Answer::Yes => has_reply(Verdict::Granted),
            Answer::No => has_reply(Verdict::Refused),
            // The rounds of a pre-vote cannot be told apart.
            _ => {
                ballot.is_pre_vote
                    || !has_reply(Verdict::Granted) && was_asked == vote.choice.is_some()
            }
        };
        assert!(is_true, "{voter}: {ballot:#?}");
        let delivery = vote.choice.map_or(vote.request, |_| vote.reply);
        if let DeliveryState::Blocked(obstacle) = delivery.state {
            let is_it = |message: &Message| match vote.verdict() {
                Some(verdict) => is_reply(message, ballot, voter, verdict),
                None => is_request(message, ballot, voter),
            };
            let mut blocked = self.blocked.iter().filter(|(it, _)| is_it(it));
            // A node that crashes while it is paused loses what waited for it.
            let is_met = blocked.any(|it| {
                it.1 == obstacle || (it.1, obstacle) == (Obstacle::Paused, Obstacle::Down)
            });
            assert!(is_met, "{voter}: {ballot:#?}");
        }
        let Some(choice) = vote.choice else { return };
        let has_role = |node, role, term| {
            history
                .roles(node)
                .iter()
                .any(|it| (it.role, it.term) == (role, term))
        };
        // A reply may answer an earlier round, so the voter must have received a request with this log.
        let requested = choice.requested_with.position();
        let has_log = |message: &Message| match message.body {
            Body::PreVote {
                last_index,
                last_term,
            }
            | Body::Vote {
                last_index,
                last_term,
                ..
            } => {
                (message.from, message.to, (last_term, last_index))
                    == (ballot.candidate, voter, requested)
            }
            _ => false,
        };
        assert!(self.delivered.iter().any(has_log), "{voter}: {ballot:#?}");
        let is_founded = match choice.decision {
            VoteDecision::Granted => choice.log.position() <= requested,
            VoteDecision::NewerLog => choice.log.position() > requested,
            VoteDecision::HigherTerm { term } => {
                term > ballot.request_term()
                    && history.roles(voter).iter().any(|it| it.term == term)
            }
            VoteDecision::AlreadyVoted { candidate } => {
                candidate != ballot.candidate
                    && has_role(candidate, LaneRole::Candidate, ballot.term)
            }
            VoteDecision::TermHasLeader { leader } => {
                has_role(leader, LaneRole::Leader, ballot.term)
            }
            VoteDecision::HearsLeader { leader } => {
                has_role(leader, LaneRole::Leader, choice.reply_term)
                    || history
                        .leaders()
                        .iter()
                        .any(|it| it.node == leader && it.term < ballot.term)
            }
            _ => history
                .roles(voter)
                .iter()
                .any(|it| it.role == LaneRole::Off),
        };
        assert!(is_founded, "{voter}: {ballot:#?}");
    }

    fn check_headline(&self, ballot: &Ballot, headline: &str, history: &History) {
        let (candidate, term) = (ballot.candidate, ballot.term);
        let winner = history
            .leaders()
            .iter()
            .find(|it| it.term == term)
            .map(|it| it.node);
        let votes_for = |ballot: &Ballot| {
            let grants = self
                .delivered
                .iter()
                .filter(|it| is_reply(it, ballot, it.from, Verdict::Granted));
            let own = ballot.membership.is_voter(ballot.candidate);
            grants.map(|it| it.from).collect::<BTreeSet<_>>().len() + usize::from(own)
        };
        let (what, why) = headline.split_once('\n').unwrap();
        let is_true = if ballot.is_pre_vote {
            let is_named = what
                .split([' ', ','])
                .any(|word| word == candidate.to_string());
            let has_asked = |rival| {
                self.delivered
                    .iter()
                    .any(|it| (it.from, it.to) == (rival, candidate))
            };
            (is_named || what.contains(" nodes hold"))
                && what.contains("pre-vote")
                && ballot.rival().is_none_or(has_asked)
        } else if winner == Some(candidate) {
            let (count, voters) = (votes_for(ballot), ballot.membership.voters().len());
            what == format!("{candidate} wins term {term} with {count} of {voters} votes.")
        } else if let Some(winner) = winner {
            what == format!("{candidate} loses term {term} to {winner}.")
        } else if what.starts_with("No one") {
            let leaderless = LeaderlessTerm::all(history);
            let outcome = leaderless
                .iter()
                .find(|it| it.term == term)
                .unwrap()
                .outcome();
            outcome != "no majority" && why.contains(&format!(" for {candidate}"))
        } else {
            what.contains("fails to win") || what.contains("asks for votes")
        };
        assert!(is_true, "{headline}: {ballot:#?}");
        if let Some((names, _)) = why.split_once(" refused, because") {
            let is_named = |vote: &&Vote| {
                names
                    .split([' ', ','])
                    .any(|it| it == vote.voter.to_string())
            };
            let mut named = ballot.votes.iter().filter(is_named);
            assert!(
                named.all(|it| it.verdict() == Some(Verdict::Refused)),
                "{headline}"
            );
        }
    }

    /// Every candidacy, leader and round of pre-vote requests has its ballot, and there are no others.
    fn check_complete(&self, ballots: &BTreeMap<u64, Arc<Ballot>>, lab: &Lab) {
        let (history, election_timeout) = (lab.history(), lab.scenario().raft.election_timeout);
        let elections = || ballots.values().filter(|it| !it.is_pre_vote);
        let key = |it: &Arc<Ballot>| (it.term, it.candidate);
        let candidacies = history.lanes().flat_map(|node| {
            let spans = history.roles(node).iter();
            spans
                .filter(|it| it.role == LaneRole::Candidate)
                .map(move |it| (it.term, node))
        });
        assert_eq!(
            elections().map(key).collect::<BTreeSet<_>>(),
            candidacies.collect()
        );
        let won: BTreeSet<_> = elections().filter(|it| it.is_won()).map(key).collect();
        assert_eq!(
            won,
            history
                .leaders()
                .iter()
                .map(|it| (it.term, it.node))
                .collect()
        );
        for node in history.lanes() {
            let requests = self
                .sent
                .iter()
                .filter(|(_, it)| it.from == node && kind(it) == Some((true, None)));
            let mut rounds: Vec<_> = requests.clone().map(|(at, _)| *at).collect();
            // Requests that follow the first within an election timeout may be repeats.
            rounds.dedup_by(|later, first| later.since(*first) < election_timeout);
            let is_sent = |vote: &Vote| {
                !matches!(
                    vote.request.state,
                    DeliveryState::Unsent | DeliveryState::Withdrawn
                )
            };
            let own = ballots
                .values()
                .filter(|it| it.is_pre_vote && it.candidate == node);
            let sent: Vec<_> = own
                .map(|it| it.votes.iter().filter(|it| is_sent(it)).count())
                .collect();
            assert!(rounds.len() <= sent.len() && sent.iter().sum::<usize>() <= requests.count());
        }
    }
}

/// Runs a scenario, checks each ballot whenever it has changed, and returns every sentence that was shown.
pub(super) fn run(scenario: Scenario, until: Micros) -> BTreeSet<String> {
    let mut lab = Lab::new(scenario, None).unwrap();
    lab.watch_elections(|| Box::<Spy>::default());
    let (mut seen, mut sentences) = (BTreeMap::new(), BTreeSet::new());
    while lab.now() < until {
        lab.advance(lab.now() + Micros::from_millis(20), u64::MAX);
        let spy: &Spy = Cluster(lab.world()).election_watcher().unwrap();
        let all = &spy.recorder.ballots;
        for ballot in all {
            if seen.insert(ballot.number, Arc::clone(ballot)).as_ref() == Some(ballot) {
                continue;
            }
            for vote in ballot
                .votes
                .iter()
                .filter(|it| it.voter != ballot.candidate)
            {
                spy.check_vote(ballot, vote, lab.history());
                sentences.insert(text::reason(ballot, vote, &[]));
            }
            let headline = text::headline(ballot, all);
            spy.check_headline(ballot, &headline, lab.history());
            sentences.insert(headline);
        }
    }
    let spy: &Spy = Cluster(lab.world()).election_watcher().unwrap();
    spy.check_complete(&seen, &lab);
    sentences
}
