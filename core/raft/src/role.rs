//! A node's role, and the state that exists only in that role.

use alloc::vec::Vec;

use super::leader::Leadership;
use super::membership::Membership;
use super::message::{Body, Verdict};
use super::quorum::Tally;
use crate::{Micros, NodeId};

/// The current role with its state.
///
/// `repr(u8)` gives the enum an explicit tag, which is cheap to read. Every step checks the role several times.
#[derive(Clone, Debug)]
#[repr(u8)]
#[cfg_attr(feature = "checking", derive(Hash))]
pub(super) enum RoleState {
    Follower,
    PreCandidate(Campaign),
    Candidate(Campaign),
    Leader(Leadership),
}

impl RoleState {
    /// Returns the campaign of a pre-candidate or a candidate.
    pub(super) fn campaign(&self) -> Option<&Campaign> {
        match self {
            Self::PreCandidate(campaign) | Self::Candidate(campaign) => Some(campaign),
            Self::Follower | Self::Leader(_) => None,
        }
    }

    pub(super) fn campaign_mut(&mut self) -> Option<&mut Campaign> {
        match self {
            Self::PreCandidate(campaign) | Self::Candidate(campaign) => Some(campaign),
            Self::Follower | Self::Leader(_) => None,
        }
    }
}

/// One round of asking for votes or pre-votes.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "checking", derive(Hash))]
pub(super) struct Campaign {
    /// The request. A repeat is an exact copy, because voters would ignore a leadership transfer without its cause.
    pub(super) request: Body,
    /// The earliest time of the next repeat.
    pub(super) repeat_at: Micros,
    /// If a closed connection started this pre-vote, the time until which the node waits for possible rivals.
    pub(super) early_until: Option<Micros>,
    pub(super) votes: Votes,
}

/// The replies to a vote or pre-vote request.
///
/// Once a voter has granted the request, its later replies are ignored. A refusal can be replaced by a later grant,
/// because the refusal may have been a delayed reply to an earlier request.
#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "checking", derive(Hash))]
pub(super) struct Votes {
    answers: Vec<(NodeId, Verdict)>,
}

impl Votes {
    pub(super) fn record(&mut self, voter: NodeId, verdict: Verdict) {
        match self.answers.iter_mut().find(|(known, _)| *known == voter) {
            None => self.answers.push((voter, verdict)),
            Some((_, Verdict::Granted)) => {}
            Some((_, known)) => *known = verdict,
        }
    }

    /// Returns whether a reply from `voter` has arrived.
    pub(super) fn has_replied(&self, voter: NodeId) -> bool {
        self.has_granted(voter).is_some()
    }

    /// Returns whether `voter` granted the request, or `None` if it has not replied.
    fn has_granted(&self, voter: NodeId) -> Option<bool> {
        let given = self.answers.iter().find(|(known, _)| *known == voter);
        given.map(|(_, verdict)| *verdict == Verdict::Granted)
    }

    /// Returns how many voters of `membership` granted the request.
    pub(super) fn granted_count(&self, membership: &Membership) -> usize {
        let answers = self.answers.iter();
        answers
            .filter(|(node, verdict)| *verdict == Verdict::Granted && membership.is_voter(*node))
            .count()
    }

    /// Returns whether the election is won, lost or still open.
    pub(super) fn tally(&self, membership: &Membership) -> Tally {
        membership.tally(|voter| self.has_granted(voter))
    }
}
