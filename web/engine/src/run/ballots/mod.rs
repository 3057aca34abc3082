//! A ballot for every election and pre-vote: who answered what, and why.
//!
//! The `recorder` runs inside the simulation and takes each reason from the kernel's own decision. This file chooses
//! the ballot to show, and `text` describes it.

mod ballot;
mod recorder;
#[cfg(test)]
mod tests;
mod text;

use std::sync::Arc;

use quorate::raft::VoteDecision;
use quorate::{Micros, NodeId};
use quorate_sim::Lab;
use quorate_sim::watch::Cluster;

pub(super) use recorder::Recorder;

use self::ballot::{Ballot, Fate, Trigger, Vote};
use crate::protocol::ballots::{Answer, BallotView, VoteRow};

/// How long the answers stay on the stage after a ballot has ended.
const ON_STAGE: Micros = Micros::from_millis(500);

/// What a ballot has led to.
#[derive(Debug)]
pub(super) struct Headline {
    /// Two sentences, on a line each.
    pub(super) text: String,
    /// When the ballot ended, if it has.
    pub(super) ended: Option<Micros>,
}

/// The count of one ballot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Tally {
    pub(super) candidate: NodeId,
    pub(super) term: u64,
    pub(super) is_pre_vote: bool,
    /// The voters whose consent has reached the candidate.
    pub(super) yes: Vec<NodeId>,
}

impl Tally {
    fn of(ballot: &Ballot) -> Self {
        let yes = ballot.votes.iter().filter(|it| it.answer() == Answer::Yes);
        Self {
            candidate: ballot.candidate,
            term: ballot.term,
            is_pre_vote: ballot.is_pre_vote,
            yes: yes.map(|it| it.voter).collect(),
        }
    }
}

/// The election that was won in this term.
pub(super) fn won_in(lab: &Lab, term: u64) -> Option<Tally> {
    let mut elections = elections_of(recorded(lab), term).into_iter();
    elections.find(|it| it.is_won()).map(Tally::of)
}

/// The ballots whose candidates are still counting, oldest first.
pub(super) fn open(lab: &Lab) -> impl DoubleEndedIterator<Item = Tally> {
    let open = recorded(lab).iter().filter(|it| it.end.is_none());
    open.map(|it| Tally::of(it))
}

/// The latest term with an election, if it had several candidates and none of them can win it any more.
pub(super) fn split_term(lab: &Lab) -> Option<u64> {
    let all = recorded(lab);
    let elections = all.iter().filter(|it| !it.is_pre_vote);
    let term = elections.map(|it| it.term).max()?;
    let rivals = elections_of(all, term);
    let is_undecided = rivals.iter().all(|it| !it.is_won() && !it.is_pending());
    (rivals.len() > 1 && is_undecided).then_some(term)
}

/// Describes the chosen ballot, or else the one that explains this moment.
pub(super) fn headline(lab: &Lab, chosen: Option<u64>) -> Option<Headline> {
    let (all, ballot) = shown(lab, chosen)?;
    Some(Headline {
        text: text::headline(ballot, &elections_of(all, ballot.term)),
        ended: ballot.end.map(|(at, _)| at),
    })
}

/// Whether the messages of the shown ballot are in flight, or it was won less than `hold` ago.
pub(super) fn is_being_decided(lab: &Lab, hold: Micros) -> bool {
    let is_moving = |vote: &Vote| [vote.request.fate, vote.reply.fate].contains(&Fate::InFlight);
    shown(lab, None).is_some_and(|(_, ballot)| match ballot.end {
        Some((at, _)) => ballot.is_won() && lab.now().since(at) < hold,
        None => ballot.votes.iter().any(is_moving),
    })
}

/// The same ballot for the page.
pub(super) fn view(lab: &Lab, chosen: Option<u64>) -> Option<BallotView> {
    let (all, ballot) = shown(lab, chosen)?;
    let rows = rows(ballot);
    let (line_after, majority) = text::majority(ballot, &rows);
    let numbers = || all.iter().map(|it| it.number);
    let kind = if ballot.is_pre_vote {
        "Pre-vote"
    } else {
        "Ballot"
    };
    // Beside a later write or action, the arrows would look like answers to that.
    let has_write = lab
        .world()
        .latest_write()
        .is_some_and(|it| it.term >= ballot.term);
    let has_acted_since = |at| {
        lab.scenario()
            .actions
            .iter()
            .any(|it| it.at > at && it.at <= lab.now())
    };
    let is_recent = !has_write
        && ballot
            .end
            .is_none_or(|(at, _)| lab.now().since(at) < ON_STAGE && !has_acted_since(at));
    // The stage shows the present, where the answers of another term would mislead.
    let is_current = || shown(lab, None).is_some_and(|(_, it)| it.term == ballot.term);
    Some(BallotView {
        title: format!("{kind} for {}", ballot.candidate),
        candidate: ballot.candidate,
        term: ballot.term,
        rows,
        line_after,
        majority,
        is_won: ballot.is_won(),
        note: text::note(ballot),
        is_on_stage: chosen.map_or(is_recent, |_| is_current()),
        related: related(all, ballot),
        number: ballot.number,
        earlier: numbers().rfind(|it| *it < ballot.number),
        later: numbers().find(|it| *it > ballot.number),
    })
}

fn recorded(lab: &Lab) -> &[Arc<Ballot>] {
    let recorder = Cluster(lab.world()).election_watcher::<Recorder>();
    recorder.map_or(&[], |it| &it.ballots)
}

fn shown(lab: &Lab, chosen: Option<u64>) -> Option<(&[Arc<Ballot>], &Ballot)> {
    let all = recorded(lab);
    let chosen = all.iter().find(|it| Some(it.number) == chosen);
    let ballot = chosen.map(|it| &**it);
    Some((all, ballot.or_else(|| featured(all, lab.world().leader()))?))
}

/// The leading ballot of the highest term, unless a later pre-vote says more about this moment.
fn featured(all: &[Arc<Ballot>], leader: Option<NodeId>) -> Option<&Ballot> {
    let ballots = || all.iter().map(|it| &**it);
    let rank = |it: &&Ballot| (it.term, it.is_won(), it.is_pending(), it.count(Answer::Yes));
    let election = ballots().filter(|it| !it.is_pre_vote).max_by_key(rank);
    let later =
        || ballots().filter(|it| it.is_pre_vote && Some(it.number) > election.map(|it| it.number));
    let has_candidate = |term| elections_of(all, term).iter().any(|it| it.end.is_none());
    let pre_vote = match election {
        // A term keeps the view for as long as it has a candidate, like its band on the timeline.
        Some(election) if !election.is_won() && has_candidate(election.term) => None,
        // An isolated node's pre-votes do not disturb a leader. One that the user asked for deserves an answer.
        Some(election) if election.is_won() && leader == Some(election.candidate) => {
            later().rfind(|it| it.trigger != Trigger::Timeout)
        }
        // A failure stays in view while the next attempt is pending.
        Some(election) if !election.is_won() => later().rfind(|it| !it.is_pending()),
        _ => later().max_by_key(|it| !it.is_pending()),
    };
    pre_vote.or(election)
}

fn elections_of(all: &[Arc<Ballot>], term: u64) -> Vec<&Ballot> {
    let ballots = all.iter().map(|it| &**it);
    ballots
        .filter(|it| !it.is_pre_vote && it.term == term)
        .collect()
}

/// The candidate's pre-vote that is shown or was won, and the elections of the term.
fn related(all: &[Arc<Ballot>], ballot: &Ballot) -> Vec<(u64, String)> {
    let is_own_pre_vote = |it: &&Arc<Ballot>| {
        it.is_pre_vote
            && (it.candidate, it.term) == (ballot.candidate, ballot.term)
            && (it.number == ballot.number || it.number < ballot.number && it.is_won())
    };
    let pre_vote = all.iter().rfind(is_own_pre_vote);
    let pre_vote = pre_vote.map(|it| (it.number, format!("Pre-vote for {}", it.candidate)));
    let elections = elections_of(all, ballot.term).into_iter();
    let elections = elections.map(|it| (it.number, format!("Ballot for {}", it.candidate)));
    pre_vote.into_iter().chain(elections).collect()
}

/// The candidate, the votes that counted, those that came late, the refusals, and then the rest.
fn rows(ballot: &Ballot) -> Vec<VoteRow> {
    let place = |vote: &Vote| match vote.answer() {
        _ if vote.voter == ballot.candidate => 0,
        Answer::Yes if vote.reply.fate == Fate::Arrived => 1,
        Answer::Yes => 2,
        Answer::No => 3,
        Answer::Waiting => 4,
        Answer::NoReply => 5,
    };
    let choices = ballot.votes.iter().filter_map(|vote| vote.choice);
    let longest = choices.map(|it| it.log.index).max().unwrap_or(0);
    let row = |vote: &Vote| VoteRow {
        node: vote.voter,
        answer: vote.answer(),
        reason: text::reason(ballot, vote),
        log: vote.choice.map_or_else(Vec::new, |choice| {
            // Logs that end near each other start at the same index, so that their lengths can be compared.
            let log = choice.log;
            let entries = log.terms.into_iter().zip([0, 1, 2]).rev();
            let is_shown = |&(term, back): &(u64, u64)| {
                term > 0 && (back == 0 || log.index + 2 >= longest + back)
            };
            let entries = entries.filter(is_shown);
            entries
                .map(|(term, back)| (log.index - back, term))
                .collect()
        }),
        is_log_decisive: vote
            .choice
            .is_some_and(|it| it.decision == VoteDecision::NewerLog),
    };
    let at = |wanted| {
        ballot
            .votes
            .iter()
            .filter(move |vote| place(vote) == wanted)
    };
    (0..6).flat_map(at).map(row).collect()
}
