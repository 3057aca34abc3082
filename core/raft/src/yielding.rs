//! Yielding: when two pre-votes cross, the node that ranks lower ends its own.
//!
//! A pre-vote promises nothing, so two that are in flight together both succeed. Each node then votes for itself, the
//! vote is split, and the group waits for another election timeout. The longer messages take, the more often that
//! happens.
//!
//! So a pre-candidate becomes a follower again when it grants the pre-vote of a rival that ranks higher. Both nodes
//! compare the same values: the term, the end of the log, and then the ID. Therefore exactly one of them yields.
//!
//! Yielding cannot block elections:
//!
//! - No answer changes. Both nodes grant each other's pre-vote, so a lost message or a rival that never yields leaves
//!   the election as it would be without this rule.
//! - A node yields to each rival only once, until the term changes or the node hears from a leader. A rival that can
//!   send but not receive asks for ever and never wins. It delays each other node by one election timeout at most.
//! - A node does not yield to the rival that has already had its turn in this term. A slow rival can win every pre-vote
//!   and then fail, and each of its attempts starts a new term.
//! - A node that has yielded waits only three quarters to one election timeout. A healthy rival needs one round trip
//!   and one write until its vote request leaves. A shorter wait splits more votes between distant nodes.

use super::Raft;
use super::effects::{Role, RoleChangeReason};
use crate::{Micros, NodeId};

/// The order in which nodes take precedence when their pre-votes cross. The fields are compared from first to last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Rank {
    pub(super) term: u64,
    pub(super) last_term: u64,
    pub(super) last_index: u64,
    pub(super) id: NodeId,
}

impl Raft {
    /// Ends this node's pre-vote if `rival`, whose pre-vote this node has just granted, takes precedence.
    pub(super) fn yield_if_outranked(&mut self, rival: Rank) {
        let own = Rank {
            term: self.term,
            last_term: self.log.last_term(),
            last_index: self.log.last_index(),
            id: self.config.id,
        };
        let has_had_turn =
            self.term_leader.or(self.vote) == Some(rival.id) || self.yielded_to.contains(&rival.id);
        if self.role() == Role::PreCandidate && rival > own && !has_had_turn && self.may_yield {
            self.yielded_to.push(rival.id);
            self.step_down(RoleChangeReason::Yielded { rival: rival.id });
            let (drawn, least) = (self.election_timer.timeout, self.config.election_timeout);
            self.election_timer.timeout = Micros(least.0 / 2 + drawn.0 / 4);
        }
    }

    /// Turns yielding off, so that a benchmark can measure its effect.
    #[doc(hidden)]
    pub fn disable_yielding(&mut self) {
        self.may_yield = false;
    }
}
