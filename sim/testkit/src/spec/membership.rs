//! The memberships in a node's log, and the rules for changing them (dissertation, sections 4.1 and 4.3, with the
//! correction of 2015).

use std::sync::Arc;

use quorate_base::NodeId;
use quorate_raft::{
    Entry, EntryKind, Input, Membership, MembershipChange, Raft, Role, Standing, Validation,
};

use super::step::{Checked, Step};
use super::{Rule, Spec};

/// Each membership since the last snapshot, with the index at which it starts.
#[derive(Clone, Debug, Hash)]
pub(super) struct Memberships(Arc<Vec<(u64, Membership)>>);

impl Memberships {
    pub(super) fn of(raft: &Raft) -> Self {
        let snapshot = raft.snapshot();
        let mut memberships = Self::starting_at(snapshot.position.index, &snapshot.membership);
        for (index, entry) in raft
            .log()
            .range(snapshot.position.index + 1..raft.last_index() + 1)
        {
            if let Some(next) = memberships.after(entry) {
                memberships.push(index, next);
            }
        }
        memberships
    }

    /// Returns the membership at `index`, or that of the snapshot for an earlier index.
    pub(super) fn at(&self, index: u64) -> &Membership {
        let found = self.0.iter().rfind(|(start, _)| *start <= index);
        &found.unwrap_or(&self.0[0]).1
    }

    pub(super) fn newest(&self) -> &Membership {
        self.at(u64::MAX)
    }

    /// Returns whether the node is still waiting to join a group.
    pub(super) fn is_empty(&self) -> bool {
        self.newest().incoming().is_empty()
    }

    /// Forgets the memberships that had ended by `index`.
    pub(super) fn compact(&mut self, index: u64) {
        while self.0.get(1).is_some_and(|(start, _)| *start <= index) {
            Arc::make_mut(&mut self.0).remove(0);
        }
    }

    fn starting_at(index: u64, membership: &Membership) -> Self {
        Self(Arc::new(vec![(index, membership.clone())]))
    }

    fn newest_start(&self) -> u64 {
        self.0[self.0.len() - 1].0
    }

    /// Returns the membership that `entry` starts, if it is a valid change.
    fn after(&self, entry: &Entry) -> Option<Membership> {
        if entry.kind() != EntryKind::Membership {
            return None;
        }
        let change = MembershipChange::decode(entry.payload()).ok()?;
        self.newest().changed(&change).ok()
    }

    fn push(&mut self, index: u64, membership: Membership) {
        Arc::make_mut(&mut self.0).push((index, membership));
    }
}

impl Spec {
    /// Follows the changes that the step writes, and checks them.
    pub(super) fn check_memberships(&mut self, step: &Step<'_>) -> Checked {
        let Some(write) = &step.effects.persist else {
            return Ok(());
        };
        if let Some(snapshot) = &write.snapshot {
            self.memberships =
                Memberships::starting_at(snapshot.position.index, &snapshot.membership);
        }
        if let Some(from) = write
            .truncate_from
            .filter(|it| *it <= self.memberships.newest_start())
        {
            Arc::make_mut(&mut self.memberships.0).retain(|(start, _)| *start < from);
        }
        for (index, entry) in (write.first_index..).zip(write.entries.iter()) {
            if let Some(next) = self.memberships.after(entry) {
                self.check_change(step, &next)?;
                self.memberships.push(index, next);
            }
        }
        Ok(())
    }

    pub(super) fn check_reported_memberships(&self, step: &Step<'_>) -> Checked {
        let (raft, before, after) = (step.raft, step.before, self.view);
        // The first step after a restart is a tick.
        let may_differ = step.effects.persist.is_some()
            || (before.applied, before.role) != (after.applied, after.role)
            || matches!(step.input, Input::Tick);
        if !may_differ {
            return Ok(());
        }
        let counted = match after.role {
            Role::Leader => self.leader_membership(),
            _ => self.memberships.newest(),
        };
        let is_true = raft.membership() == self.memberships.at(after.applied)
            && raft.counted_membership() == counted;
        step.require(Rule::MembershipFollowsLog, is_true)
    }

    fn check_change(&self, step: &Step<'_>, next: &Membership) -> Checked {
        // A leader counts by the old membership until it applies a change, so committing the change is not enough.
        if step.leads && step.raft.config().validation == Validation::Enforced {
            let is_settled = self.memberships.newest_start() <= self.view.applied;
            step.require(
                Rule::OneChangeAtATime,
                is_settled && Self::has_committed_in_term(step),
            )?;
        }
        let old = self.memberships.newest();
        let overlap = halves(old).any(|one| halves(next).any(|other| difference(one, other) <= 1));
        step.require(Rule::QuorumsOverlap, overlap)?;
        for &witness in old.witnesses() {
            let stays_one = matches!(
                next.standing(witness),
                Standing::Witness | Standing::Outsider
            );
            step.require(Rule::WitnessHasNoState, stays_one)?;
        }
        Ok(())
    }
}

/// Returns whether the nodes that agree are a majority of each voter set of `group`.
pub(super) fn is_quorum(group: &Membership, agrees: impl Fn(NodeId) -> bool) -> bool {
    let is_majority =
        |voters: &[NodeId]| 2 * voters.iter().filter(|it| agrees(**it)).count() > voters.len();
    !group.incoming().is_empty() && halves(group).all(is_majority)
}

/// Returns the one voter set of a membership, or both of a joint one.
fn halves(group: &Membership) -> impl Iterator<Item = &[NodeId]> {
    let halves = [group.incoming(), group.outgoing()];
    halves.into_iter().filter(|voters| !voters.is_empty())
}

/// Returns the number of nodes that are in exactly one of two sets.
fn difference(one: &[NodeId], other: &[NodeId]) -> usize {
    let shared = one.iter().filter(|node| other.contains(node)).count();
    one.len() + other.len() - 2 * shared
}
