//! Counts the votes of the recorded ballots, for the Elections tile.

use std::sync::Arc;

use quorate_base::NodeId;
use quorate_sim::Lab;

use crate::shared::ballots::ballot::{Ballot, elections_of};
use crate::shared::ballots::{Answer, recorded};

/// The vote count of one ballot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Tally {
    pub(super) candidate: NodeId,
    pub(super) term: u64,
    pub(super) is_pre_vote: bool,
    /// The voters whose granted vote has reached the candidate.
    pub(super) yes: Vec<NodeId>,
}

impl Tally {
    fn of(ballot: &Ballot) -> Self {
        let granted = ballot
            .votes
            .iter()
            .filter(|vote| vote.answer() == Answer::Yes);
        Self {
            candidate: ballot.candidate,
            term: ballot.term,
            is_pre_vote: ballot.is_pre_vote,
            yes: granted.map(|vote| vote.voter).collect(),
        }
    }
}

/// The election that was won in this term.
pub(super) fn won_in(lab: &Lab, term: u64) -> Option<Tally> {
    elections_of(recorded(lab), term)
        .into_iter()
        .find(|ballot| ballot.is_won())
        .map(Tally::of)
}

/// The ballots whose candidates are still counting, oldest first.
pub(super) fn open(lab: &Lab) -> impl Iterator<Item = Tally> {
    recorded(lab)
        .iter()
        .filter(|ballot| ballot.end.is_none())
        .map(Arc::as_ref)
        .map(Tally::of)
}

/// The nodes that have yielded to `rival` since it last began a pre-vote, in ascending order.
pub(super) fn yielded_to(lab: &Lab, rival: NodeId) -> Vec<NodeId> {
    let all = recorded(lab);
    let Some(rival_pre_vote) = all
        .iter()
        .rfind(|ballot| ballot.is_pre_vote && ballot.candidate == rival)
    else {
        return Vec::new();
    };
    let has_yielded = |ballot: &&Arc<Ballot>| {
        ballot.rival() == Some(rival)
            && ballot.end.is_some_and(|(at, _)| at >= rival_pre_vote.began)
    };
    let mut nodes: Vec<_> = all
        .iter()
        .filter(has_yielded)
        .map(|ballot| ballot.candidate)
        .collect();
    nodes.sort_unstable();
    nodes
}

/// The latest term with an election, if it had several candidates and none of them can win it any more.
pub(super) fn split_term(lab: &Lab) -> Option<u64> {
    let all = recorded(lab);
    let elections = all.iter().filter(|ballot| !ballot.is_pre_vote);
    let term = elections.map(|ballot| ballot.term).max()?;
    let rivals = elections_of(all, term);
    let is_undecided = rivals
        .iter()
        .all(|ballot| !ballot.is_won() && !ballot.is_pending());
    (rivals.len() > 1 && is_undecided).then_some(term)
}
