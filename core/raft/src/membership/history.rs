//! The memberships that a log makes, one after the other.
//!
//! A change counts in three ways, at three moments. In elections it counts as soon as it is in the log of
//! the candidate; for the leader that proposed it, and for the host, once it is applied. So none of them
//! can be the only one that is kept: this is the list, from the last snapshot to the end of the log, and
//! the places in it. What is cut from the log is cut from the list.

use alloc::collections::VecDeque;

use super::{Membership, MembershipChange};

/// The membership of the last snapshot, and one for every change in the log after it.
#[derive(Clone, Debug)]
pub(crate) struct History {
    /// Each with the index since which it holds, in order. Never empty.
    memberships: VecDeque<(u64, Membership)>,
    /// How many of them, counted from the end, are not applied.
    unapplied: usize,
    /// The last one that is applied: hosts ask for it all the time.
    applied: Membership,
}

impl History {
    /// The history that begins with a snapshot at `index`.
    pub(crate) fn since(index: u64, membership: &Membership) -> Self {
        Self {
            memberships: VecDeque::from([(index, membership.clone())]),
            unapplied: 0,
            applied: membership.clone(),
        }
    }

    /// The membership as of the applied index.
    pub(crate) fn applied(&self) -> &Membership {
        &self.applied
    }

    /// The membership after the last change in the log, and since which index it holds.
    pub(crate) fn newest(&self) -> (u64, &Membership) {
        let (since, membership) = self
            .memberships
            .back()
            .expect("a snapshot has a membership");
        (*since, membership)
    }

    /// The membership after the last change at or before `index`.
    pub(crate) fn as_of(&self, index: u64) -> &Membership {
        let later = self
            .memberships
            .partition_point(|(since, _)| *since <= index);
        &self.memberships[later.saturating_sub(1)].1
    }

    /// A change was appended at `index`. One that does not fit, which only a leader without validation
    /// appends, changes nothing on any node.
    pub(crate) fn append(&mut self, index: u64, change: &MembershipChange) {
        if let Ok(next) = self.newest().1.after_logged(change) {
            self.memberships.push_back((index, next));
            self.unapplied += 1;
        }
    }

    /// The log was cut: entries from `index` on are void. What is applied is never among them.
    pub(crate) fn truncate(&mut self, index: u64) {
        while self.unapplied > 0 && self.newest().0 >= index {
            self.memberships.pop_back();
            self.unapplied -= 1;
        }
    }

    /// Whether a change at or before `index` is not applied.
    #[inline(always)]
    pub(crate) fn has_unapplied_change(&self, index: u64) -> bool {
        self.unapplied > 0 && self.next_change() <= index
    }

    /// Where the first change stands that is not applied, if there is one.
    fn next_change(&self) -> u64 {
        self.memberships[self.memberships.len() - self.unapplied].0
    }

    /// Everything up to `index` is applied.
    pub(crate) fn apply(&mut self, index: u64) {
        while self.has_unapplied_change(index) {
            self.unapplied -= 1;
        }
        let (_, applied) = &self.memberships[self.memberships.len() - 1 - self.unapplied];
        self.applied.clone_from(applied);
    }

    /// The membership as of `index`, which is applied; those before it are forgotten.
    pub(crate) fn forget_before(&mut self, index: u64) -> Membership {
        while self
            .memberships
            .get(1)
            .is_some_and(|(since, _)| *since <= index)
        {
            self.memberships.pop_front();
        }
        self.memberships[0].1.clone()
    }
}
