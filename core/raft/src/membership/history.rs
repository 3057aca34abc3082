//! The sequence of memberships in the log.
//!
//! A node needs several memberships at once. As a candidate, it uses a change as soon as the change is in its log. As
//! the leader that proposed a change, it uses the change only after applying it. The application, too, sees only
//! applied changes. So the node keeps every membership from the last snapshot to the end of the log. Truncating the log
//! also truncates this history.

use alloc::collections::VecDeque;

use super::{Membership, MembershipChange};

/// The membership of the last snapshot, and one for every change in the log after it.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "checking", derive(Hash))]
pub(crate) struct History {
    /// Each membership with the log index at which it starts, in log order. This is never empty.
    memberships: VecDeque<(u64, Membership)>,
    /// The number of memberships at the end of the list that are not applied yet.
    unapplied_count: usize,
    /// A copy of the last applied membership, because applications read it very often.
    applied: Membership,
}

impl History {
    /// Creates a history that starts with the membership of a snapshot at `index`.
    pub(crate) fn starting_at(index: u64, membership: &Membership) -> Self {
        Self {
            memberships: VecDeque::from([(index, membership.clone())]),
            unapplied_count: 0,
            applied: membership.clone(),
        }
    }

    /// Returns the membership as of the applied index.
    pub(crate) fn applied(&self) -> &Membership {
        &self.applied
    }

    /// Returns the newest membership in the log, with the index at which it starts.
    pub(crate) fn newest(&self) -> (u64, &Membership) {
        let (start_index, membership) = self
            .memberships
            .back()
            .expect("a snapshot has a membership");
        (*start_index, membership)
    }

    /// Returns the membership after the last change at or before `index`.
    pub(crate) fn as_of(&self, index: u64) -> &Membership {
        let later = self
            .memberships
            .partition_point(|(start_index, _)| *start_index <= index);
        &self.memberships[later.saturating_sub(1)].1
    }

    /// Records the change that was appended at `index`. Every node ignores an invalid change, which only a leader with
    /// validation turned off can append.
    pub(crate) fn append(&mut self, index: u64, change: &MembershipChange) {
        if let Ok(next) = self.newest().1.after_logged_change(change) {
            self.memberships.push_back((index, next));
            self.unapplied_count += 1;
        }
    }

    /// Removes the changes from `index` on, after the log was truncated there. Applied changes are never removed.
    pub(crate) fn truncate(&mut self, index: u64) {
        while self.unapplied_count > 0 && self.newest().0 >= index {
            self.memberships.pop_back();
            self.unapplied_count -= 1;
        }
    }

    /// Returns whether there is an unapplied change at or before `index`.
    #[inline(always)]
    pub(crate) fn has_unapplied_change(&self, index: u64) -> bool {
        self.unapplied_count > 0 && self.first_unapplied_index() <= index
    }

    /// Returns the index of the first unapplied change. There must be one.
    fn first_unapplied_index(&self) -> u64 {
        self.memberships[self.memberships.len() - self.unapplied_count].0
    }

    /// Marks the changes up to `index` as applied.
    pub(crate) fn apply(&mut self, index: u64) {
        while self.has_unapplied_change(index) {
            self.unapplied_count -= 1;
        }
        let (_, applied) = &self.memberships[self.memberships.len() - 1 - self.unapplied_count];
        self.applied.clone_from(applied);
    }

    /// Drops the memberships that were replaced at or before `index`, and returns the membership as of `index`. The
    /// entry at `index` must already be applied.
    pub(crate) fn compact(&mut self, index: u64) -> Membership {
        while self
            .memberships
            .get(1)
            .is_some_and(|(start_index, _)| *start_index <= index)
        {
            self.memberships.pop_front();
        }
        self.memberships[0].1.clone()
    }
}
