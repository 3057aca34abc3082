//! Which nodes may vote, and how that changes.
//!
//! Two majorities of different groups need not share a node. So every change must leave the old
//! and the new group with quorums that overlap, no two changes may be in flight, and the leader that
//! proposes one must know of all before. The memberships that a log makes are computed here from its
//! entries; nodes are not asked.
//!
//! Which of them counts: for a candidate the newest in its log; for a leader the one by which it was
//! elected, and a change of its own once it has applied it.

use std::collections::VecDeque;
use std::sync::Arc;

use quorate_base::NodeId;
use quorate_raft::{Entry, EntryKind, Membership, MembershipChange, Raft, Role};

use super::quorum::{is_quorum, list};
use super::{Consensus, Finding, Ledger};
use crate::Invariant;

/// The memberships that the changes in one log make, with the index since which each holds. Those that are
/// applied are committed, and the observer has them anyway.
pub(super) type Made = VecDeque<(u64, Arc<Membership>)>;

impl Consensus {
    /// The membership that holds once an index is applied.
    pub(super) fn membership_at(&self, applied: u64) -> &Arc<Membership> {
        let later = self
            .memberships
            .partition_point(|(since, _)| *since <= applied);
        &self.memberships[later.saturating_sub(1)].1
    }

    /// The membership after the last change in a node's log.
    pub(super) fn newest_membership(&self, id: NodeId) -> &Arc<Membership> {
        let host = self.host(id);
        let newest = host.made.back().map(|(_, group)| group);
        newest.unwrap_or_else(|| self.membership_at(host.applied_index))
    }

    /// The membership by which a leader counts copies.
    pub(super) fn leading_membership(&self, id: NodeId) -> &Arc<Membership> {
        let host = self.host(id);
        let counts = |(since, _): &&(u64, Arc<Membership>)| *since <= host.elected_at;
        let inherited = host.made.iter().rev().find(counts);
        match inherited {
            Some((since, group)) if *since > host.applied_index => group,
            _ => self.membership_at(host.applied_index),
        }
    }

    /// A change of membership is put into a log.
    pub(super) fn change_appended(
        &mut self,
        ledger: &mut Ledger,
        id: NodeId,
        index: u64,
        entry: &Entry,
    ) {
        let term = entry.term();
        let host = self.host(id);
        let pending = host.changes.back().copied();
        let is_proposed = host.role == Role::Leader && host.term == term;
        if is_proposed {
            let second = pending.map(|pending| {
                let words = format!(
                    "{id}, leader of term {term}, appended a membership change at index {index} \
                     before applying the one at {pending}"
                );
                Finding::of(id, words)
            });
            ledger.check(Invariant::MembershipSafety, second);
            let committed = host.log.link(host.commit_index, &self.committed);
            let is_settled = committed.is_some_and(|link| link.term == term);
            let early = (!is_settled).then(|| {
                let words = format!(
                    "{id}, leader of term {term}, appended a membership change at index {index} \
                     before committing an entry of its term"
                );
                Finding::of(id, words)
            });
            ledger.check(Invariant::MembershipSafety, early);
        }
        let next = after(self.newest_membership(id), entry);
        let host = self.host_mut(id);
        host.changes.push_back(index);
        let applied_index = host.applied_index;
        while host
            .made
            .front()
            .is_some_and(|(since, _)| *since <= applied_index)
        {
            host.made.pop_front();
        }
        host.made.extend(next.map(|group| (index, group)));
    }

    /// A node that is elected has the votes of a quorum of the newest membership in its log; its own counts
    /// if it is a voter there.
    pub(super) fn check_counted(&self, ledger: &mut Ledger, id: NodeId, term: u64) {
        let mut votes = self.ballots.get(&(term, id)).cloned().unwrap_or_default();
        if !votes.contains(&id) {
            votes.push(id);
        }
        let broken = (!is_quorum(self.newest_membership(id), &votes)).then(|| {
            let words = format!(
                "{id} won term {term} with the votes of {}, which are not a quorum of the newest \
                 membership in its log",
                list(&votes)
            );
            Finding::of(id, words)
        });
        ledger.check(Invariant::MembershipSafety, broken);
    }

    /// A node reports a membership since it has applied an index.
    pub(super) fn membership_applied(
        &mut self,
        ledger: &mut Ledger,
        id: NodeId,
        index: u64,
        membership: &Membership,
    ) {
        // A leader that is taken out makes way for another node.
        self.churn.settle_again(ledger.now());
        let known = self.membership_at(index);
        let differs = (**known != *membership).then(|| {
            let words = format!("the membership of {id} at index {index} does not match the log");
            Finding::of(id, words)
        });
        ledger.check(Invariant::MembershipSafety, differs);
        let at = self
            .memberships
            .partition_point(|(since, _)| *since <= index);
        let Some((_, before)) = at.checked_sub(2).map(|at| &self.memberships[at]) else {
            return;
        };
        let apart = (!overlap(before, membership)).then(|| {
            let words = format!(
                "{id} applied a membership at index {index} with a quorum that does not overlap a \
                 previous quorum"
            );
            Finding::of(id, words)
        });
        ledger.check(Invariant::MembershipSafety, apart);
        let nested = (before.is_joint() && membership.is_joint()).then(|| {
            Finding::of(
                id,
                format!("{id} went directly from one joint membership to another at index {index}"),
            )
        });
        ledger.check(Invariant::MembershipSafety, nested);
    }
}

/// The changes of membership in a log that are not applied.
pub(super) fn unapplied(raft: &Raft) -> VecDeque<u64> {
    open_changes(raft).map(|(index, _)| index).collect()
}

/// The memberships that they make, one after the other.
pub(super) fn made(raft: &Raft, applied: &Arc<Membership>) -> Made {
    let mut made = Made::new();
    for (index, entry) in open_changes(raft) {
        let before = made.back().map_or(applied, |(_, group)| group);
        let next = after(before, entry);
        made.extend(next.map(|group| (index, group)));
    }
    made
}

fn open_changes(raft: &Raft) -> impl Iterator<Item = (u64, &Entry)> {
    let above = raft
        .log()
        .range(raft.applied_index() + 1..raft.last_index() + 1);
    above.filter(|(_, entry)| entry.kind() == EntryKind::Membership)
}

/// The membership after a change in a log. One that does not fit changes nothing.
pub(super) fn after(before: &Membership, entry: &Entry) -> Option<Arc<Membership>> {
    let change = MembershipChange::decode(entry.payload()).ok()?;
    before.changed(&change).ok().map(Arc::new)
}

/// Whether every quorum of one membership shares a voter with every quorum of the other: some half
/// of the one and some half of the other leave no room for disjoint majorities.
fn overlap(one: &Membership, other: &Membership) -> bool {
    let halves = |group: &Membership| -> Vec<Vec<NodeId>> {
        let halves = [group.incoming().to_vec(), group.outgoing().to_vec()];
        halves.into_iter().filter(|half| !half.is_empty()).collect()
    };
    let others = halves(other);
    halves(one)
        .iter()
        .any(|a| others.iter().any(|b| majorities_overlap(a, b)))
}

/// Two majorities must meet if, after using up what the other side does not have, they need more
/// of the common voters than there are.
fn majorities_overlap(one: &[NodeId], other: &[NodeId]) -> bool {
    let common = one.iter().filter(|voter| other.contains(voter)).count();
    let needed = |voters: &[NodeId]| {
        let majority = voters.len() / 2 + 1;
        majority.saturating_sub(voters.len() - common)
    };
    needed(one) + needed(other) > common
}

#[cfg(test)]
mod tests {
    use super::*;

    fn voters(ids: &[u64]) -> Vec<NodeId> {
        ids.iter().copied().map(NodeId).collect()
    }

    #[test]
    fn one_voter_more_or_less_overlaps_and_two_may_not() {
        let overlaps = |a: &[u64], b: &[u64]| majorities_overlap(&voters(a), &voters(b));
        assert!(overlaps(&[1, 2, 3], &[1, 2, 3, 4]));
        assert!(overlaps(&[1, 2, 3, 4], &[2, 3, 4]));
        assert!(!overlaps(&[1, 2, 3], &[1, 2, 3, 4, 5]));
        assert!(!overlaps(&[1, 2, 3], &[3, 4, 5]));
        assert!(!overlaps(&[1], &[2]));
    }
}
