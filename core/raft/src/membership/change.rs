//! Changes of membership.
//!
//! The rules are those of etcd's configuration changes. A change of more than one member goes through a joint
//! configuration, which has an old (`outgoing`) and a new (`incoming`) voter set. A voter that such a change demotes
//! stays in the old set until the group leaves the joint configuration. Leaving the joint configuration is a separate
//! change.
//!
//! A *witness* is a voter that stores the log but has no state machine. It can be added and removed, but never
//! converted to or from another kind of member. A former witness must erase its disk before it rejoins. Otherwise its
//! stored state would mark entries as applied that no state machine has applied.

use alloc::vec::Vec;

use super::{Membership, MembershipError, Standing, contains, insert, remove};
use crate::NodeId;

/// A change to one member of the group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum MemberChange {
    /// Adds a voter, or promotes a learner.
    AddVoter(NodeId),
    /// Adds a learner, or demotes a voter.
    AddLearner(NodeId),
    /// Adds a witness. A witness has no state machine, so erase its disk before you add the same node again as a voter
    /// or learner.
    AddWitness(NodeId),
    /// Removes the node from the group.
    Remove(NodeId),
}

impl MemberChange {
    /// Returns the node that this change affects.
    pub fn node(self) -> NodeId {
        match self {
            Self::AddVoter(node)
            | Self::AddLearner(node)
            | Self::AddWitness(node)
            | Self::Remove(node) => node,
        }
    }
}

/// Whether a membership change uses a joint configuration, and how the group leaves that configuration.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Transition {
    /// Applies a single change directly. Several changes go through a joint configuration, which the leader leaves
    /// automatically.
    #[default]
    Auto,
    /// Always uses a joint configuration, which the leader leaves automatically.
    Implicit,
    /// Always uses a joint configuration, which lasts until you propose [`MembershipChange::leave`].
    Explicit,
}

/// A membership change that you can propose.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct MembershipChange {
    /// Whether the change uses a joint configuration.
    pub transition: Transition,
    /// The changes, in order. An empty list with [`Transition::Auto`] means "leave the joint configuration".
    pub changes: Vec<MemberChange>,
}

impl MembershipChange {
    /// Creates a change that affects one node and needs no joint configuration.
    pub fn one(change: MemberChange) -> Self {
        Self {
            transition: Transition::Auto,
            changes: Vec::from([change]),
        }
    }

    /// Creates the change that leaves a joint configuration.
    pub fn leave() -> Self {
        Self::default()
    }

    /// Returns whether this change leaves a joint configuration.
    pub fn is_leave(&self) -> bool {
        self.changes.is_empty() && self.transition == Transition::Auto
    }

    /// Returns whether this change enters a joint configuration.
    fn is_joint(&self) -> bool {
        self.transition != Transition::Auto || self.changes.len() > 1
    }
}

impl Membership {
    /// Returns the membership that results from applying `change`.
    ///
    /// # Errors
    ///
    /// If the change does any of the following:
    ///
    /// - It enters a joint configuration while the membership is empty.
    /// - It does anything but leave, while the membership is joint.
    /// - It leaves a joint configuration while the membership is not joint.
    /// - It converts a node to or from a witness.
    /// - It results in no voter that can lead, or in more than [`MAX_VOTERS`] voters.
    ///
    /// [`MAX_VOTERS`]: crate::MAX_VOTERS
    pub fn changed(&self, change: &MembershipChange) -> Result<Self, MembershipError> {
        if self.incoming.is_empty() && change.is_joint() {
            return Err(MembershipError::NoFullVoter);
        }
        self.after_logged_change(change)
    }

    /// Like [`Self::changed`], for a change that is already in a log. Unlike `changed`, this function lets an empty
    /// membership enter a joint configuration. There are no old voters in that case, so the result is an ordinary
    /// membership.
    pub(crate) fn after_logged_change(
        &self,
        change: &MembershipChange,
    ) -> Result<Self, MembershipError> {
        match (change.is_leave(), self.is_joint()) {
            (true, true) => self.leave_joint().checked(),
            (true, false) => Err(MembershipError::NotJoint),
            (false, true) => Err(MembershipError::AlreadyJoint),
            (false, false) if change.is_joint() => self.enter_joint(change)?.checked(),
            (false, false) => self.after_single_change(change)?.checked(),
        }
    }

    /// Returns the joint configuration that `change` enters.
    fn enter_joint(&self, change: &MembershipChange) -> Result<Self, MembershipError> {
        let mut joint = self.clone();
        joint.outgoing.clone_from(&self.incoming);
        joint.auto_leave = joint.is_joint() && change.transition != Transition::Explicit;
        for change in &change.changes {
            joint.apply(*change)?;
        }
        Ok(joint)
    }

    /// Returns the membership after leaving the joint configuration.
    fn leave_joint(&self) -> Self {
        let mut next = self.clone();
        for learner in next.learners_next.drain(..) {
            insert(&mut next.learners, learner);
        }
        next.outgoing.clear();
        next.auto_leave = false;
        next.witnesses
            .retain(|witness| contains(&next.incoming, *witness));
        next
    }

    /// Returns the membership after a change of one member, which needs no joint configuration.
    fn after_single_change(&self, change: &MembershipChange) -> Result<Self, MembershipError> {
        let mut next = self.clone();
        next.auto_leave = false;
        for change in &change.changes {
            next.apply(*change)?;
        }
        next.witnesses
            .retain(|witness| contains(&next.incoming, *witness));
        Ok(next)
    }

    fn apply(&mut self, change: MemberChange) -> Result<(), MembershipError> {
        let node = change.node();
        let standing = self.standing(node);
        match change {
            MemberChange::Remove(_) => self.remove_member(node),
            MemberChange::AddWitness(_) => match standing {
                Standing::Outsider => {
                    insert(&mut self.incoming, node);
                    insert(&mut self.witnesses, node);
                }
                Standing::Witness if contains(&self.incoming, node) => {}
                _ => return Err(MembershipError::WitnessIsFixed { node }),
            },
            _ if standing == Standing::Witness => {
                return Err(MembershipError::WitnessIsFixed { node });
            }
            MemberChange::AddVoter(_) => {
                self.remove_member(node);
                insert(&mut self.incoming, node);
            }
            MemberChange::AddLearner(_) => {
                self.remove_member(node);
                if contains(&self.outgoing, node) {
                    // An old voter keeps voting, and becomes a learner only when the joint configuration ends.
                    insert(&mut self.learners_next, node);
                } else {
                    insert(&mut self.learners, node);
                }
            }
        }
        Ok(())
    }

    /// Removes `node` from every list except the outgoing voters.
    ///
    /// A witness that is an outgoing voter stays a witness. Any other witness loses that status, so the same change may
    /// add the node again as a voter or learner.
    fn remove_member(&mut self, node: NodeId) {
        remove(&mut self.incoming, node);
        remove(&mut self.learners, node);
        remove(&mut self.learners_next, node);
        if !contains(&self.outgoing, node) {
            remove(&mut self.witnesses, node);
        }
    }
}
