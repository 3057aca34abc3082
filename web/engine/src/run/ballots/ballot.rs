//! The record of one election or pre-vote: what each voter decided, and what became of the messages.

use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_raft::{Membership, Raft, Verdict, VoteDecision};
use quorate_sim::watch::Obstacle;

use crate::protocol::ballots::Answer;

/// One candidate's request for votes or pre-votes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Ballot {
    /// Counts the ballots of a run.
    pub(super) number: u64,
    pub(super) candidate: NodeId,
    /// The term that the candidate wants to lead.
    pub(super) term: u64,
    pub(super) is_pre_vote: bool,
    pub(super) trigger: Trigger,
    pub(super) log: LogEnd,
    /// The membership by which the candidate counts.
    pub(super) membership: Membership,
    /// One for each voter, including the candidate if it is one.
    pub(super) votes: Vec<Vote>,
    pub(super) began: Micros,
    pub(super) end: Option<(Micros, Ending)>,
}

/// Why a node campaigns.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Trigger {
    Timeout,
    Request,
    Transfer,
}

/// Why a candidate stopped counting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Ending {
    Won,
    /// Too many voters refused.
    Refused,
    /// It left the election to this node, whose pre-vote crossed its own.
    Yielded(NodeId),
    /// It started another campaign.
    Retried,
    /// It learned of a leader or of a later term.
    Superseded,
    /// It crashed or was switched off.
    Stopped,
}

/// The last entry of a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct LogEnd {
    index: u64,
    /// Zero if the log is empty.
    term: u64,
}

/// One voter's part in a ballot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Vote {
    pub(super) voter: NodeId,
    pub(super) request: Leg,
    pub(super) choice: Option<Choice>,
    pub(super) reply: Leg,
}

/// What a voter decided when the request reached it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Choice {
    pub(super) decision: VoteDecision,
    pub(super) log: LogEnd,
    /// The term that its reply carries.
    pub(super) reply_term: u64,
}

/// The way of a request to the voter, or of its reply back.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Leg {
    pub(super) fate: Fate,
    /// How many copies of the message may still be processed.
    pub(super) copies: u32,
}

/// What has become of a message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Fate {
    /// It waits for the sender's disk.
    #[default]
    Unsent,
    /// The sender stopped or entered a later term before its disk was done.
    Withdrawn,
    InFlight,
    Blocked(Obstacle),
    Arrived,
    /// It arrived after the candidate had stopped counting.
    Late,
}

impl Ballot {
    /// The term that its requests carry.
    pub(super) fn request_term(&self) -> u64 {
        self.term - u64::from(self.is_pre_vote)
    }

    pub(super) fn is_won(&self) -> bool {
        matches!(self.end, Some((_, Ending::Won)))
    }

    /// The node that the candidate yielded to, if it did.
    pub(super) fn rival(&self) -> Option<NodeId> {
        match self.end {
            Some((_, Ending::Yielded(rival))) => Some(rival),
            _ => None,
        }
    }

    /// Whether the candidate still counts, and a reply may still come.
    pub(super) fn is_pending(&self) -> bool {
        self.end.is_none() && self.count(Answer::Waiting) > 0
    }

    pub(super) fn count(&self, answer: Answer) -> usize {
        self.votes.iter().filter(|it| it.answer() == answer).count()
    }
}

/// The elections of a term, without its pre-votes.
pub(super) fn elections_of(all: &[Arc<Ballot>], term: u64) -> Vec<&Ballot> {
    let ballots = all.iter().map(|it| &**it);
    ballots
        .filter(|it| !it.is_pre_vote && it.term == term)
        .collect()
}

impl LogEnd {
    pub(super) fn of(raft: &Raft) -> Self {
        let index = raft.last_index();
        let term = raft.log().term_at(index).unwrap_or(0);
        Self { index, term }
    }

    /// The term and the index of the last entry, by which Raft compares logs.
    pub(super) const fn position(&self) -> (u64, u64) {
        (self.term, self.index)
    }
}

impl Vote {
    /// The verdict of the voter's reply, whether or not that has arrived.
    pub(super) fn verdict(&self) -> Option<Verdict> {
        self.choice?.decision.verdict()
    }

    pub(super) fn answer(&self) -> Answer {
        match self.verdict() {
            Some(Verdict::Granted) if self.reply.has_arrived() => Answer::Yes,
            Some(Verdict::Refused) if self.reply.has_arrived() => Answer::No,
            Some(_) if self.reply.may_arrive() => Answer::Waiting,
            None if self.request.may_arrive() => Answer::Waiting,
            _ => Answer::NoReply,
        }
    }
}

impl Leg {
    pub(super) const fn has_arrived(self) -> bool {
        matches!(self.fate, Fate::Arrived | Fate::Late)
    }

    const fn may_arrive(self) -> bool {
        matches!(
            self.fate,
            Fate::Unsent | Fate::InFlight | Fate::Blocked(Obstacle::Paused)
        )
    }

    /// Takes the fate of one copy. It is that of the message, unless another copy has arrived or still may.
    pub(super) fn update(&mut self, fate: Fate) {
        let is_lost = matches!(fate, Fate::Blocked(obstacle) if obstacle != Obstacle::Paused);
        if !(self.has_arrived() || is_lost && self.copies > 0) {
            self.fate = fate;
        }
    }
}
