//! The ballot of an election or pre-vote as the page shows it, and the names of terms on the timeline.

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId};
use quorate_sim::{History, LaneRole, wire_struct};

use super::logs::{Arrow, Meter};
use crate::shared::ballots::Answer;

/// One candidate's request for votes or pre-votes, with every voter's answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BallotView {
    /// Such as "Vote for n2, term 3".
    pub title: String,
    /// The answer of each voter.
    pub rows: Vec<VoteRow>,
    /// The votes that have reached the candidate.
    pub meter: Meter,
    /// What a reader needs to know about an early start or the membership, if anything.
    pub note: String,
    /// The answers that the ring draws, also those to the other candidates of the term.
    pub arrows: Vec<Arrow>,
    /// The number of the ballot that began before it.
    pub earlier: Option<u64>,
    /// The number of the ballot that began after it.
    pub later: Option<u64>,
}

/// One voter's line in a ballot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VoteRow {
    /// The voter.
    pub node: NodeId,
    /// What the candidate has received from it.
    pub answer: Answer,
    /// Why, as a sentence.
    pub reason: String,
}

/// A term that has candidates and no leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LeaderlessTerm {
    /// The term.
    pub term: u64,
    /// When its first candidate started to campaign.
    pub from: Micros,
    /// When its last candidate gave up, or `None` if one is still campaigning.
    pub to: Option<Micros>,
    candidates: usize,
}

impl LeaderlessTerm {
    /// All such terms of a history, in ascending order.
    pub fn all(history: &History) -> Vec<Self> {
        let mut terms = BTreeMap::new();
        let spans = history.lanes().flat_map(|node| history.roles(node));
        for span in spans.filter(|span| span.role == LaneRole::Candidate) {
            let term = terms.entry(span.term).or_insert(Self {
                term: span.term,
                from: span.from,
                to: span.to,
                candidates: 0,
            });
            term.from = term.from.min(span.from);
            // The end stays `None` if any candidate is still campaigning.
            term.to = term.to.zip(span.to).map(|(one, other)| one.max(other));
            term.candidates += 1;
        }
        for leader in history.leaders() {
            terms.remove(&leader.term);
        }
        terms.into_values().collect()
    }

    /// A short label for the term's outcome.
    pub const fn outcome(&self) -> &'static str {
        match (self.to, self.candidates) {
            (None, _) => "no leader yet",
            (_, 1) => "no majority",
            _ => "split vote",
        }
    }
}

wire_struct!(BallotView {
    title,
    rows,
    meter,
    note,
    arrows,
    earlier,
    later,
});
wire_struct!(VoteRow {
    node,
    answer,
    reason,
});
