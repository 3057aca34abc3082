//! A node's role, and the state that exists only in that role.

use alloc::vec::Vec;

use super::leader::Leadership;
use super::membership::Membership;
use super::message::Verdict;
use super::quorum::Tally;
use crate::NodeId;

/// The current role with its state.
///
/// `repr(u8)` gives the enum an explicit tag, which is cheap to read. Every step checks the role several times.
#[derive(Clone, Debug)]
#[repr(u8)]
pub(super) enum RoleState {
    Follower,
    PreCandidate(Votes),
    Candidate(Votes),
    Leader(Leadership),
}

/// The replies to a vote or pre-vote request.
///
/// Once a voter has granted the request, its later replies are ignored. A refusal can be replaced by a later grant,
/// because the refusal may have been a delayed reply to an earlier request.
#[derive(Clone, Debug, Default)]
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
