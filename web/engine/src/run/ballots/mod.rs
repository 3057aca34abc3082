//! A ballot for every election and pre-vote: who answered what, and why.
//!
//! The `recorder` runs inside the simulation and takes each reason from the kernel's own decision. This file chooses
//! the ballot to show, and `text` describes it.

mod appends;
mod ballot;
mod recorder;
#[cfg(test)]
mod tests;
mod text;

use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_sim::watch::Cluster;
use quorate_sim::{Action, Lab};

pub(super) use recorder::Recorder;

use self::appends::Append;
use self::ballot::{Ballot, Fate, Trigger, Vote, elections_of};
use crate::protocol::ballots::{Answer, BallotView, VoteRow};
use crate::protocol::logs::{Arrow, Meter, Verdict};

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
pub(super) fn open(lab: &Lab) -> impl Iterator<Item = Tally> {
    let open = recorded(lab).iter().filter(|it| it.end.is_none());
    open.map(|it| Tally::of(it))
}

/// The nodes that have yielded to `rival` since it last began a pre-vote, in ascending order.
pub(super) fn yielded_to(lab: &Lab, rival: NodeId) -> Vec<NodeId> {
    let all = recorded(lab);
    let Some(own) = all
        .iter()
        .rfind(|it| it.is_pre_vote && it.candidate == rival)
    else {
        return Vec::new();
    };
    let crossed = |ballot: &&Arc<Ballot>| {
        ballot.rival() == Some(rival) && ballot.end.is_some_and(|(at, _)| at >= own.began)
    };
    let mut nodes: Vec<_> = all.iter().filter(crossed).map(|it| it.candidate).collect();
    nodes.sort_unstable();
    nodes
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
        text: text::headline(ballot, all),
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
    let numbers = || all.iter().map(|it| it.number);
    // Beside a later write or action, the arrows would look like answers to that.
    let has_write = lab
        .world()
        .latest_write()
        .is_some_and(|it| it.term >= ballot.term);
    let is_recent = !has_write && ballot.end.is_none_or(|(at, _)| is_on_stage(lab, at));
    // The stage shows the present, where the answers of another term would mislead.
    let is_current = || shown(lab, None).is_some_and(|(_, it)| it.term == ballot.term);
    let drawn = match chosen.map_or(is_recent, |_| is_current()) {
        false => Vec::new(),
        true if ballot.is_pre_vote || ballot.is_won() => vec![ballot],
        true => elections_of(all, ballot.term),
    };
    let row = |vote: &Vote| VoteRow {
        node: vote.voter,
        answer: vote.answer(),
        reason: text::reason(ballot, vote, lab.world().written_entries()),
    };
    Some(BallotView {
        title: text::title(ballot),
        rows: ballot.votes.iter().map(row).collect(),
        meter: meter(ballot),
        note: text::note(ballot),
        arrows: drawn.into_iter().flat_map(answers).collect(),
        earlier: numbers().rfind(|it| *it < ballot.number),
        later: numbers().find(|it| *it > ballot.number),
    })
}

/// The latest append that changed a log, and those sent with it, for as long as nothing else has happened.
pub(super) fn latest_appends(lab: &Lab) -> Vec<Arrow> {
    let recorder = Cluster(lab.world()).election_watcher::<Recorder>();
    let all = recorder.into_iter().flat_map(|it| it.appends.all());
    let is_current =
        |it: &&Append| Some(it.from) == lab.world().leader() && is_on_stage(lab, it.at);
    let recent: Vec<_> = all.filter(is_current).collect();
    let Some(newest) = recent.iter().max_by_key(|it| it.at) else {
        return Vec::new();
    };
    // Appends that were sent together arrive within this time.
    let spread = lab.scenario().network.latency_max;
    let arrow = |it: &&Append| Arrow {
        from: it.from,
        to: it.to,
        label: format!("Entry {}", it.last.1),
        is_refusal: false,
    };
    let latest = recent
        .iter()
        .filter(|it| it.last == newest.last && newest.at.since(it.at) <= spread);
    latest.map(arrow).collect()
}

/// Whether something that happened at this time is recent, and no action has come after it.
fn is_on_stage(lab: &Lab, at: Micros) -> bool {
    let is_minor =
        |it: &Action| it.sets_timer() || it.changes_load() || matches!(it, Action::Write { .. });
    let mut past = lab.world().past_actions().iter();
    lab.now().since(at) < ON_STAGE && past.all(|(time, action)| *time <= at || is_minor(action))
}

fn meter(ballot: &Ballot) -> Meter {
    Meter {
        label: format!("Votes for {}", ballot.candidate),
        count: ballot.count(Answer::Yes),
        voters: ballot.votes.len(),
        verdict: match ballot.is_won() {
            true if ballot.is_pre_vote => Verdict::MayCampaign,
            true => Verdict::Elected,
            false if ballot.is_pending() => Verdict::Counting,
            false => Verdict::NotElected,
        },
    }
}

/// An arrow for each answer that has reached the candidate.
fn answers(ballot: &Ballot) -> impl Iterator<Item = Arrow> {
    let has_answered = |vote: &&Vote| {
        vote.voter != ballot.candidate && matches!(vote.answer(), Answer::Yes | Answer::No)
    };
    ballot.votes.iter().filter(has_answered).map(|vote| Arrow {
        from: vote.voter,
        to: ballot.candidate,
        label: vote.answer().label().into(),
        is_refusal: vote.answer() == Answer::No,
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
