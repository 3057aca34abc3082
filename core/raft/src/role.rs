//! What a node is at the moment, and what belongs to that role alone.

use alloc::vec::Vec;

use super::leader::Leadership;
use super::membership::Membership;
use super::message::Verdict;
use super::quorum::Tally;
use crate::NodeId;

/// A role and what belongs to it alone. With a tag of its own, since every step asks for it several times.
#[derive(Clone, Debug)]
#[repr(u8)]
pub(super) enum RoleState {
    Follower,
    PreCandidate(Votes),
    Candidate(Votes),
    Leader(Leadership),
}

/// The answers to a request for votes. A grant is a promise and stays; a refusal may have been meant
/// for an earlier request, and gives way to a grant.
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

    fn answer(&self, voter: NodeId) -> Option<bool> {
        let given = self.answers.iter().find(|(known, _)| *known == voter);
        given.map(|(_, verdict)| *verdict == Verdict::Granted)
    }

    /// How many voters said yes.
    pub(super) fn granted(&self, membership: &Membership) -> usize {
        let answers = self.answers.iter();
        answers
            .filter(|(node, verdict)| *verdict == Verdict::Granted && membership.is_voter(*node))
            .count()
    }

    /// Where the election stands.
    pub(super) fn tally(&self, membership: &Membership) -> Tally {
        membership.tally(|voter| self.answer(voter))
    }
}
