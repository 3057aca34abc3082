//! The members of a group, and the rules for changing them.
//!
//! Nodes switch to a new voter set at different times, so an arbitrary change could create two disjoint majorities, and
//! with them two leaders. There are two safe kinds of change:
//!
//! - The old and new voter sets differ by one voter. Their majorities then always overlap (dissertation, section 4.1).
//! - The group passes through a *joint* configuration, in which every decision needs a majority of both sets (paper,
//!   section 6).
//!
//! A [`Membership`] is a plain value, and a change is a pure function from one membership to the next. The `history`
//! module keeps all memberships that occur in a log. The crate's `applied` module decides which membership a node uses
//! for quorums.
//!
//! A *witness* is a voter that has no state machine and never leads. A *full voter* is any other voter. The voter sets
//! hold both kinds, but [`Standing::Voter`] means only a full voter.

mod change;
mod encoding;
mod history;

use alloc::vec::Vec;

pub use change::{MemberChange, MembershipChange, Transition};
pub(super) use history::History;

use super::limits::MAX_VOTERS;
use super::quorum::{Half, Tally, tally_halves};
use crate::NodeId;

/// The voters, witnesses and learners of a group at one point in its log.
///
/// All lists are sorted and have no duplicates. A change of several nodes passes through a *joint
/// configuration*, in which every decision needs a majority of both the old and the new voters.
/// To change a running group, use [`Input::ProposeMembership`](super::Input::ProposeMembership).
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_raft as raft; }
/// use quorate::NodeId;
/// use quorate::raft::{MemberChange, Membership, MembershipChange, Standing};
///
/// let group = Membership::of_voters([1, 2, 3].map(NodeId))?;
/// let next = group.changed(&MembershipChange::one(MemberChange::AddLearner(NodeId(4))))?;
/// assert_eq!(next.standing(NodeId(4)), Standing::Learner);
/// assert_eq!(next.voters(), group.voters());
/// # Ok::<(), quorate::raft::MembershipError>(())
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Membership {
    /// The voters, including witnesses. In a joint configuration, this is the new voter set. It has at most
    /// [`MAX_VOTERS`] nodes.
    incoming: Vec<NodeId>,
    /// The old voter set of a joint configuration, and otherwise empty.
    outgoing: Vec<NodeId>,
    /// The members that receive the log but do not vote. None of them is in a voter set.
    learners: Vec<NodeId>,
    /// The outgoing voters that become learners when the group leaves the joint configuration.
    learners_next: Vec<NodeId>,
    /// The voters, in either set, that are witnesses.
    witnesses: Vec<NodeId>,
    /// Whether the leader leaves the joint configuration automatically.
    auto_leave: bool,
}

/// A node's membership status: voter, witness, learner or outsider.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Standing {
    /// A full voter: a member that votes and can become the leader.
    Voter,
    /// A member that votes and stores the log, but has no state machine and never campaigns.
    Witness,
    /// A member that receives the log but does not vote.
    Learner,
    /// A node that is not a member of the group.
    Outsider,
}

/// The reason why a membership or membership change is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MembershipError {
    /// A node is listed twice.
    #[error("node {node} is listed twice")]
    ListedTwice {
        /// The node that is listed twice.
        node: NodeId,
    },
    /// The group would have no voter that can become the leader.
    #[error("the group needs a voter that can lead")]
    NoFullVoter,
    /// The group would have more than [`MAX_VOTERS`] voters.
    #[error("a group can have at most {MAX_VOTERS} voters, not {voters}")]
    TooManyVoters {
        /// The number of voters that the group would have.
        voters: usize,
    },
    /// The group is in a joint configuration, which has to be left first.
    #[error("the group is in a joint configuration; leave it first")]
    AlreadyJoint,
    /// There is no joint configuration to leave.
    #[error("the group is not in a joint configuration")]
    NotJoint,
    /// The change would convert a member to or from a witness. Remove the node and add it again instead.
    #[error("node {node} cannot change to or from a witness: remove it, then add it again")]
    WitnessIsFixed {
        /// The member that would be converted.
        node: NodeId,
    },
}

impl Membership {
    /// Creates a membership that consists only of the given voters.
    ///
    /// # Errors
    ///
    /// If `voters` is empty, has more than [`MAX_VOTERS`] nodes, or lists a node twice.
    pub fn of_voters(voters: impl IntoIterator<Item = NodeId>) -> Result<Self, MembershipError> {
        Self::new(voters, [], [])
    }

    /// Creates a membership from its voters, witnesses and learners.
    ///
    /// # Errors
    ///
    /// If `voters` is empty, voters and witnesses together exceed [`MAX_VOTERS`], or a node is listed twice.
    pub fn new(
        voters: impl IntoIterator<Item = NodeId>,
        witnesses: impl IntoIterator<Item = NodeId>,
        learners: impl IntoIterator<Item = NodeId>,
    ) -> Result<Self, MembershipError> {
        let mut membership = Self::default();
        for voter in voters {
            membership.add_once(voter, |group| &mut group.incoming)?;
        }
        for witness in witnesses {
            membership.add_once(witness, |group| &mut group.incoming)?;
            insert(&mut membership.witnesses, witness);
        }
        for learner in learners {
            membership.add_once(learner, |group| &mut group.learners)?;
        }
        membership.checked()
    }

    /// Returns the voters, including witnesses. In a joint configuration, returns only the new voter set.
    pub fn incoming(&self) -> &[NodeId] {
        &self.incoming
    }

    /// Returns the old voter set of a joint configuration, or an empty slice if the configuration is not joint.
    pub fn outgoing(&self) -> &[NodeId] {
        &self.outgoing
    }

    /// Returns the members that receive the log but do not vote.
    pub fn learners(&self) -> &[NodeId] {
        &self.learners
    }

    /// Returns the voters that become learners when the group leaves the joint configuration.
    pub fn learners_next(&self) -> &[NodeId] {
        &self.learners_next
    }

    /// Returns the witnesses: voters that have no state machine and never lead.
    pub fn witnesses(&self) -> &[NodeId] {
        &self.witnesses
    }

    /// Returns whether the leader leaves the joint configuration automatically.
    pub fn auto_leave(&self) -> bool {
        self.auto_leave
    }

    /// Returns whether this is a joint configuration, in which decisions need a majority of both the old and the new
    /// voters.
    pub fn is_joint(&self) -> bool {
        !self.outgoing.is_empty()
    }

    /// Returns whether `node` is a voter, witness, learner or outsider.
    pub fn standing(&self, node: NodeId) -> Standing {
        if contains(&self.incoming, node) || contains(&self.outgoing, node) {
            if contains(&self.witnesses, node) {
                Standing::Witness
            } else {
                Standing::Voter
            }
        } else if contains(&self.learners, node) {
            Standing::Learner
        } else {
            Standing::Outsider
        }
    }

    /// Returns whether `node` votes, as a full voter or as a witness, in either the old or the new voter set.
    pub fn is_voter(&self, node: NodeId) -> bool {
        matches!(self.standing(node), Standing::Voter | Standing::Witness)
    }

    /// Returns all voters, witnesses and learners, sorted and without duplicates.
    pub fn members(&self) -> Vec<NodeId> {
        let mut members = [&self.incoming[..], &self.outgoing, &self.learners].concat();
        members.sort_unstable();
        members.dedup();
        members
    }

    /// Returns the voters and witnesses of both the old and the new voter set, sorted and without duplicates.
    pub fn voters(&self) -> Vec<NodeId> {
        let mut voters = [&self.incoming[..], &self.outgoing].concat();
        voters.sort_unstable();
        voters.dedup();
        voters
    }

    /// Returns the status of an election. `answer` returns whether a voter granted its vote, or `None` if it has not
    /// replied.
    pub(super) fn tally(&self, answer: impl Fn(NodeId) -> Option<bool>) -> Tally {
        let half = |voters: &[NodeId]| {
            let answers = || voters.iter().filter_map(|voter| answer(*voter));
            let granted = answers().filter(|granted| *granted).count();
            Half {
                voters: voters.len(),
                granted,
                refused: answers().count() - granted,
            }
        };
        tally_halves(half(&self.incoming), half(&self.outgoing))
    }

    /// Adds `node` to the selected list. Fails if the node is already a member.
    fn add_once(
        &mut self,
        node: NodeId,
        list: impl FnOnce(&mut Self) -> &mut Vec<NodeId>,
    ) -> Result<(), MembershipError> {
        if self.standing(node) != Standing::Outsider {
            return Err(MembershipError::ListedTwice { node });
        }
        insert(list(self), node);
        Ok(())
    }

    /// Returns the membership if it has a voter that can lead, and neither voter set exceeds [`MAX_VOTERS`].
    fn checked(self) -> Result<Self, MembershipError> {
        let has_full_voter = |voters: &[NodeId]| {
            voters
                .iter()
                .any(|voter| !contains(&self.witnesses, *voter))
        };
        if !has_full_voter(&self.incoming) {
            return Err(MembershipError::NoFullVoter);
        }
        let voters = self.incoming.len().max(self.outgoing.len());
        if voters > MAX_VOTERS {
            return Err(MembershipError::TooManyVoters { voters });
        }
        Ok(self)
    }
}

/// Returns whether a sorted list contains `node`.
fn contains(list: &[NodeId], node: NodeId) -> bool {
    list.binary_search(&node).is_ok()
}

/// Adds `node` to a sorted list.
fn insert(list: &mut Vec<NodeId>, node: NodeId) {
    if let Err(position) = list.binary_search(&node) {
        list.insert(position, node);
    }
}

/// Removes `node` from a sorted list.
fn remove(list: &mut Vec<NodeId>, node: NodeId) {
    if let Ok(position) = list.binary_search(&node) {
        list.remove(position);
    }
}
