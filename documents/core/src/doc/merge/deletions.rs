//! The containers whose deletion this replica has recently seen happen.
//!
//! A replica asks this to learn whether a reader had a container before it was deleted. Tombstones could tell it too,
//! but then pruning would decide which hidden edits are swept, and so what an undo restores. This list is derived from
//! the live events that disappear, which pruning does not affect.

use alloc::collections::VecDeque;

use quorate_base::codec::hash;
use quorate_crdt::Live;

use crate::doc::Place;
use crate::doc::paths::layout::{is_container, parent};

/// How many deletions are remembered. Forgetting one only means that its hidden edits are swept sooner.
const CAPACITY: usize = 4_096;

/// A moment in the sequence of deletions: the number of those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Moment(u64);

/// The latest deletions of containers. It stays empty until [`follow`](Self::follow) is called.
#[derive(Clone, Debug, Default)]
pub(crate) struct RecentDeletions {
    is_followed: bool,
    /// The hash of each container's entry, oldest first. The key itself must not outlive an erasure.
    entries: VecDeque<(u64, Moment)>,
    count: u64,
}

impl RecentDeletions {
    /// Returns the present moment, and remembers the deletions from now on.
    pub(crate) fn follow(&mut self) -> Moment {
        self.is_followed = true;
        Moment(self.count)
    }

    /// Returns the moment just before the latest deletion of a container, if that is remembered.
    pub(crate) fn latest(&self, place: &Place) -> Option<Moment> {
        let entry = hash(parent(place.path.as_ref(), 1).as_bytes());
        let found = self.entries.iter().rev().find(|it| it.0 == entry);
        found.map(|&(_, moment)| moment)
    }

    /// Forgets the deletions so far.
    pub(crate) fn clear(&mut self) {
        self.entries.clear();
    }

    /// Call this for every live event that is removed.
    pub(in crate::doc) fn note_removal(&mut self, event: Live<'_>) {
        if !self.is_followed || !is_container(event) {
            return;
        }
        if self.entries.len() == CAPACITY {
            self.entries.pop_front();
        }
        let entry = hash(parent(event.path, 1).as_bytes());
        self.entries.push_back((entry, Moment(self.count)));
        self.count += 1;
    }
}
