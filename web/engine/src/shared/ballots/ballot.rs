//! The record of one election or pre-vote: what each voter decided, and what became of the messages.

use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_raft::{Membership, Raft, Verdict, VoteDecision};
use quorate_sim::watch::Obstacle;

use super::Answer;

/// One candidate's request for votes or pre-votes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Ballot {
    /// Its sequence number among the ballots of the run.
    pub(crate) number: u64,
    pub(crate) candidate: NodeId,
    /// The term that the candidate wants to lead.
    pub(crate) term: u64,
    pub(crate) is_pre_vote: bool,
    pub(crate) trigger: Trigger,
    /// The end of the candidate's log.
    pub(crate) log: LogEnd,
    /// The membership against which the candidate counts votes.
    pub(crate) membership: Membership,
    /// One for each voter, including the candidate if it is one.
    pub(crate) votes: Vec<Vote>,
    pub(crate) began: Micros,
    /// When and why the ballot ended. `None` while it is open.
    pub(crate) end: Option<(Micros, Ending)>,
}

/// Why a node campaigns.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Trigger {
    Timeout,
    Request,
    Transfer,
    /// Its connection to this leader closed.
    Disconnection(NodeId),
}

/// Why a candidate stopped counting votes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Ending {
    Won,
    /// Too many voters refused.
    Refused,
    /// The candidate yielded to this node, which held a pre-vote at the same time.
    Yielded(NodeId),
    /// The candidate started another campaign.
    Retried,
    /// The candidate learned of a leader or of a later term.
    Superseded,
    /// The candidate's connections to so many voters closed that no majority was left.
    Disconnected,
    /// The candidate crashed or was switched off.
    Stopped,
}

/// The last entry of a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LogEnd {
    pub(crate) index: u64,
    /// Zero if the log is empty.
    pub(crate) term: u64,
}

/// One voter's part in a ballot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Vote {
    pub(crate) voter: NodeId,
    pub(crate) request: Delivery,
    /// `None` until the request has reached the voter.
    pub(crate) choice: Option<Choice>,
    pub(crate) reply: Delivery,
}

/// What a voter decided when the request reached it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Choice {
    pub(crate) decision: VoteDecision,
    /// The end of the voter's log at that time.
    pub(crate) log: LogEnd,
    /// The end of the candidate's log in the request. That is an earlier one if the reply was meant for an earlier
    /// ballot.
    pub(crate) requested_with: LogEnd,
    /// The term that its reply carries.
    pub(crate) reply_term: u64,
}

/// The delivery of one request or reply. Retransmission and duplication can create several copies of it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Delivery {
    pub(crate) state: DeliveryState,
    /// How many copies of the message may still be processed.
    pub(crate) copies: u32,
}

/// How far a message has got.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum DeliveryState {
    /// The sender holds the message back until its state is on disk.
    #[default]
    Unsent,
    /// The sender stopped or entered a later term before its state was on disk.
    Withdrawn,
    InFlight,
    Blocked(Obstacle),
    Arrived,
    /// The message arrived after the candidate had stopped counting.
    Late,
}

impl Ballot {
    /// The term that the requests carry. A pre-candidate has not entered the term that it wants to lead.
    pub(crate) fn request_term(&self) -> u64 {
        self.term - u64::from(self.is_pre_vote)
    }

    pub(crate) fn is_won(&self) -> bool {
        matches!(self.end, Some((_, Ending::Won)))
    }

    /// The node that the candidate yielded to, if it did.
    pub(crate) fn rival(&self) -> Option<NodeId> {
        match self.end {
            Some((_, Ending::Yielded(rival))) => Some(rival),
            _ => None,
        }
    }

    /// Whether the ballot is open and a reply may still arrive.
    pub(crate) fn is_pending(&self) -> bool {
        self.end.is_none() && self.count(Answer::Waiting) > 0
    }

    /// The number of voters with this answer.
    pub(crate) fn count(&self, answer: Answer) -> usize {
        self.votes
            .iter()
            .filter(|vote| vote.answer() == answer)
            .count()
    }
}

/// The elections of a term, without its pre-votes.
pub(crate) fn elections_of(all: &[Arc<Ballot>], term: u64) -> Vec<&Ballot> {
    all.iter()
        .map(Arc::as_ref)
        .filter(|ballot| !ballot.is_pre_vote && ballot.term == term)
        .collect()
}

impl LogEnd {
    pub(crate) fn of(raft: &Raft) -> Self {
        let index = raft.last_index();
        let term = raft.log().term_at(index).unwrap_or(0);
        Self { index, term }
    }

    /// The term and the index of the last entry, by which Raft compares logs.
    pub(crate) const fn position(&self) -> (u64, u64) {
        (self.term, self.index)
    }
}

impl Vote {
    /// The verdict of the voter's reply, whether or not that has arrived.
    pub(crate) fn verdict(&self) -> Option<Verdict> {
        self.choice?.decision.verdict()
    }

    /// The voter's answer from the candidate's point of view: a verdict counts only once its reply has arrived.
    pub(crate) fn answer(&self) -> Answer {
        match self.verdict() {
            Some(Verdict::Granted) if self.reply.has_arrived() => Answer::Yes,
            Some(Verdict::Refused) if self.reply.has_arrived() => Answer::No,
            Some(_) if self.reply.may_arrive() => Answer::Waiting,
            None if self.request.may_arrive() => Answer::Waiting,
            _ => Answer::NoReply,
        }
    }
}

impl Delivery {
    pub(crate) const fn has_arrived(self) -> bool {
        matches!(self.state, DeliveryState::Arrived | DeliveryState::Late)
    }

    const fn may_arrive(self) -> bool {
        matches!(
            self.state,
            DeliveryState::Unsent
                | DeliveryState::InFlight
                | DeliveryState::Blocked(Obstacle::Paused)
        )
    }

    /// Records the state of one copy. It becomes the state of the message, unless another copy has already arrived, or
    /// this copy is lost while another may still arrive.
    pub(crate) fn update(&mut self, state: DeliveryState) {
        let is_lost =
            matches!(state, DeliveryState::Blocked(obstacle) if obstacle != Obstacle::Paused);
        let awaits_other_copy = is_lost && self.copies > 0;
        if !self.has_arrived() && !awaits_other_copy {
            self.state = state;
        }
    }
}
