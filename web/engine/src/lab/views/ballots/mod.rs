//! Explains elections to the page. A ballot is the record of one election or pre-vote: who answered what, and why.
//!
//! This file chooses the recorded ballot to show, and `text` describes it.

#[cfg(test)]
mod tests;
mod text;

use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_sim::watch::Cluster;
use quorate_sim::{Action, Lab};

use crate::lab::protocol::ballots::{BallotView, VoteRow};
use crate::lab::protocol::logs::{Arrow, Meter, Verdict};
use crate::shared::ballots::appends::Append;
use crate::shared::ballots::ballot::{Ballot, DeliveryState, Trigger, Vote, elections_of};
use crate::shared::ballots::{Answer, Recorder, latest_failover, recorded};

/// How long the answers stay on the stage after a ballot has ended.
const ON_STAGE: Micros = Micros::from_millis(500);

/// The outcome of a ballot, as the page's headline.
#[derive(Debug)]
pub(crate) struct Headline {
    /// Two sentences, on a line each.
    pub(crate) text: String,
    /// When the ballot ended, if it has.
    pub(crate) ended: Option<Micros>,
    /// The duration of the failover that its winner has ended, if there was one.
    pub(crate) failover: Option<Micros>,
}

/// Describes the chosen ballot, or else the one that explains this moment.
pub(crate) fn headline(lab: &Lab, chosen: Option<u64>) -> Option<Headline> {
    let (all, ballot) = shown(lab, chosen)?;
    Some(Headline {
        text: text::headline(ballot, all),
        ended: ballot.end.map(|(at, _)| at),
        failover: latest_failover(lab)
            .filter(|failover| {
                ballot.is_won() && !ballot.is_pre_vote && failover.term == ballot.term
            })
            .map(|failover| failover.duration),
    })
}

/// Whether the messages of the shown ballot are in flight, or it was won less than `hold` ago.
pub(crate) fn is_being_decided(lab: &Lab, hold: Micros) -> bool {
    let is_in_flight =
        |vote: &Vote| [vote.request.state, vote.reply.state].contains(&DeliveryState::InFlight);
    shown(lab, None).is_some_and(|(_, ballot)| match ballot.end {
        Some((at, _)) => ballot.is_won() && lab.now().since(at) < hold,
        None => ballot.votes.iter().any(is_in_flight),
    })
}

/// The table and the arrows of the ballot that [`headline`] describes.
pub(crate) fn view(lab: &Lab, chosen: Option<u64>) -> Option<BallotView> {
    let (all, ballot) = shown(lab, chosen)?;
    let numbers = || all.iter().map(|ballot| ballot.number);
    // Beside a later write or action, the arrows would look like answers to that.
    let has_write = lab
        .world()
        .latest_write()
        .is_some_and(|write| write.term >= ballot.term);
    let is_recent = !has_write && ballot.end.is_none_or(|(at, _)| is_on_stage(lab, at));
    // The stage shows the present, where the answers of another term would mislead.
    let is_current_term =
        || shown(lab, None).is_some_and(|(_, featured)| featured.term == ballot.term);
    let has_arrows = if chosen.is_some() {
        is_current_term()
    } else {
        is_recent
    };
    let drawn = if !has_arrows {
        Vec::new()
    } else if ballot.is_pre_vote || ballot.is_won() {
        vec![ballot]
    } else {
        // The rivals' arrows show where the missing votes went.
        elections_of(all, ballot.term)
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
        note: text::note(ballot, all),
        arrows: drawn.into_iter().flat_map(answer_arrows).collect(),
        earlier: numbers().rfind(|number| *number < ballot.number),
        later: numbers().find(|number| *number > ballot.number),
    })
}

/// Arrows for the leader's latest append that changed a log, and for those sent with it, while they are recent.
pub(crate) fn latest_appends(lab: &Lab) -> Vec<Arrow> {
    let recorder = Cluster(lab.world()).election_watcher::<Recorder>();
    let all = recorder
        .into_iter()
        .flat_map(|recorder| recorder.appends.all());
    let is_current =
        |append: &&Append| Some(append.from) == lab.world().leader() && is_on_stage(lab, append.at);
    let recent: Vec<_> = all.filter(is_current).collect();
    let Some(newest) = recent.iter().max_by_key(|append| append.at) else {
        return Vec::new();
    };
    // Appends that were sent together arrive within this time.
    let spread = lab.scenario().longest_latency();
    let arrow = |append: &&Append| Arrow {
        from: append.from,
        to: append.to,
        label: format!("Entry {}", append.log_end.index),
        is_refusal: false,
    };
    recent
        .iter()
        .filter(|append| append.log_end == newest.log_end && newest.at.since(append.at) <= spread)
        .map(arrow)
        .collect()
}

/// Whether something that happened at this time is recent, and only minor actions have followed it.
fn is_on_stage(lab: &Lab, at: Micros) -> bool {
    let is_minor = |action: &Action| {
        action.sets_timer() || action.changes_load() || matches!(action, Action::Write { .. })
    };
    let mut past = lab.world().past_actions().iter();
    lab.now().since(at) < ON_STAGE && past.all(|(time, action)| *time <= at || is_minor(action))
}

/// The bar that shows how many votes the candidate has.
fn meter(ballot: &Ballot) -> Meter {
    let votes = if ballot.is_pre_vote {
        "Pre-votes"
    } else {
        "Votes"
    };
    Meter {
        label: format!("{votes} for {}", ballot.candidate),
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
fn answer_arrows(ballot: &Ballot) -> impl Iterator<Item = Arrow> {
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

/// All recorded ballots, and the one to show: the one with the number `chosen`, or else the featured one.
fn shown(lab: &Lab, chosen: Option<u64>) -> Option<(&[Arc<Ballot>], &Ballot)> {
    let all = recorded(lab);
    let ballot = all
        .iter()
        .find(|ballot| Some(ballot.number) == chosen)
        .map(Arc::as_ref)
        .or_else(|| featured(all, lab.world().leader()))?;
    Some((all, ballot))
}

/// The ballot to show by default: the most successful election of the highest term, unless a later pre-vote explains
/// the current state better.
fn featured(all: &[Arc<Ballot>], leader: Option<NodeId>) -> Option<&Ballot> {
    let ballots = || all.iter().map(Arc::as_ref);
    let rank = |ballot: &&Ballot| {
        (
            ballot.term,
            ballot.is_won(),
            ballot.is_pending(),
            ballot.count(Answer::Yes),
        )
    };
    let election = ballots()
        .filter(|ballot| !ballot.is_pre_vote)
        .max_by_key(rank);
    let election_number = election.map(|election| election.number);
    let later_pre_votes =
        || ballots().filter(|ballot| ballot.is_pre_vote && Some(ballot.number) > election_number);
    let has_candidate = |term| {
        elections_of(all, term)
            .iter()
            .any(|ballot| ballot.end.is_none())
    };
    let pre_vote = match election {
        // An undecided election stays in view while its term has a candidate, as its band does on the timeline.
        Some(election) if !election.is_won() && has_candidate(election.term) => None,
        // An isolated node's pre-votes do not disturb a leader. Show only one that the user caused.
        Some(election) if election.is_won() && leader == Some(election.candidate) => {
            later_pre_votes().rfind(|ballot| ballot.trigger != Trigger::Timeout)
        }
        // A failure stays in view while the next attempt is pending.
        Some(election) if !election.is_won() => {
            later_pre_votes().rfind(|ballot| !ballot.is_pending())
        }
        // The winner no longer leads, or there was no election yet. Prefer the latest pre-vote that has a result.
        _ => later_pre_votes().max_by_key(|ballot| !ballot.is_pending()),
    };
    pre_vote.or(election)
}
