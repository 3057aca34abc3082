//! The node's log and its disk, rebuilt from the writes that it requests and the host's reports of them.

use std::collections::VecDeque;
use std::hash::{Hash, Hasher};

use quorate_base::NodeId;
use quorate_raft::{Boundary, Entry, Persist, Raft};

use super::Rule;
use super::step::{Checked, Step, end_of};

/// A term, and the vote in it.
pub(super) type Ballot = (u64, Option<NodeId>);

#[derive(Clone, Debug)]
pub(super) struct Disk {
    /// What the disk will hold after all pending writes.
    requested: Image,
    /// What the disk holds now.
    durable: Image,
    pending: VecDeque<Persist>,
}

#[derive(Clone, Debug)]
struct Image {
    ballot: Ballot,
    /// The position of the last compacted entry, and then that of every entry.
    positions: VecDeque<Boundary>,
}

impl Disk {
    pub(super) fn of(raft: &Raft) -> Self {
        let log = raft.log();
        let indexes = log.boundary().index..=log.last_index();
        let image = Image {
            ballot: (raft.term(), raft.vote()),
            positions: indexes.filter_map(|index| log.position(index)).collect(),
        };
        Self {
            requested: image.clone(),
            durable: image,
            pending: VecDeque::new(),
        }
    }

    /// Returns the durable term and vote.
    pub(super) fn ballot(&self) -> Ballot {
        self.durable.ballot
    }

    /// Returns the position at `index` in the node's log, unless it is compacted or past the end.
    pub(super) fn position(&self, index: u64) -> Option<Boundary> {
        self.requested.position(index)
    }

    pub(super) fn is_writing(&self) -> bool {
        !self.pending.is_empty()
    }

    /// Returns whether a crash at any later time leaves the node's log up to `index` on the disk.
    pub(super) fn holds(&self, index: u64) -> bool {
        let is_same = match (self.durable.position(index), self.position(index)) {
            (Some(stored), Some(own)) => stored == own,
            _ => true,
        };
        let mut truncations = self.pending.iter().filter_map(|write| write.truncate_from);
        index <= self.durable.last().index && is_same && truncations.all(|from| from > index)
    }

    /// Returns whether a durable snapshot covers `index`.
    pub(super) fn has_snapshot_of(&self, index: u64) -> bool {
        index <= self.durable.positions[0].index
    }

    pub(super) fn synced(&mut self, io: u64) {
        while let Some(write) = self.pending.pop_front_if(|write| write.io <= io) {
            self.durable.apply(&write);
        }
    }

    /// Forgets the entries before `boundary`, which the node has compacted.
    pub(super) fn compact(&mut self, boundary: Boundary) {
        for image in [&mut self.requested, &mut self.durable] {
            if image.position(boundary.index) == Some(boundary) {
                image.positions.retain(|it| it.index >= boundary.index);
            }
        }
    }

    /// Records the write of a step, and checks that the disk will then hold what the node does.
    pub(super) fn check_write(&mut self, step: &Step<'_>) -> Checked {
        let (raft, mut fits) = (step.raft, true);
        if let Some(write) = &step.effects.persist {
            fits =
                self.requested.apply(write) && write.hard_state.commit_index <= raft.commit_index();
            self.pending.push_back(write.clone());
        }
        let is_complete = self.requested.ballot == (raft.term(), raft.vote())
            && self.requested.last() == end_of(raft.log());
        step.require(Rule::WritesEveryChange, fits && is_complete)
    }

    /// Returns whether a restarted node has what was durable, and commits nothing but its old log up to `commit`. Any
    /// part of the pending writes may have reached the disk.
    pub(super) fn is_recovered_by(&self, raft: &Raft, commit: u64) -> bool {
        let (log, (term, vote)) = (raft.log(), self.durable.ballot);
        let has_ballot =
            raft.term() > term || raft.term() == term && (vote.is_none() || raft.vote() == vote);
        let replaced = self.pending.iter().filter_map(|write| {
            let snapshot = write.snapshot.as_ref().map(|it| it.position.index);
            snapshot.or(write.truncate_from)
        });
        let kept = replaced.fold(self.durable.last().index, |kept, from| {
            kept.min(from.saturating_sub(1))
        });
        let agrees = |image: &Image, index| match (image.position(index), log.position(index)) {
            (Some(old), Some(new)) => old == new,
            _ => index <= log.last_index(),
        };
        // The host vouches for its state machine, which an earlier run may have taken further.
        let restored = raft.commit_index();
        let has_old_commits = restored <= commit && agrees(&self.requested, restored)
            || restored > commit && restored == raft.applied_index();
        has_ballot
            && raft.term() >= log.last_term()
            && agrees(&self.durable, kept)
            && has_old_commits
    }
}

/// Leaves out the numbers of the writes, which would make equal states differ.
impl Hash for Disk {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (
            self.durable.ballot,
            self.durable.positions[0],
            self.durable.last(),
        )
            .hash(state);
        for write in &self.pending {
            let stored = write.hard_state;
            (stored.term, stored.vote, stored.commit_index).hash(state);
            (&write.snapshot, write.truncate_from, &write.entries).hash(state);
        }
    }
}

impl Image {
    fn position(&self, index: u64) -> Option<Boundary> {
        let offset = index.checked_sub(self.positions[0].index)?;
        self.positions.get(usize::try_from(offset).ok()?).copied()
    }

    fn last(&self) -> Boundary {
        self.positions[self.positions.len() - 1]
    }

    /// Carries out a write, and returns whether its entries continue the log.
    fn apply(&mut self, write: &Persist) -> bool {
        self.ballot = (write.hard_state.term, write.hard_state.vote);
        if let Some(snapshot) = &write.snapshot {
            self.positions = VecDeque::from([snapshot.position]);
        }
        while self.positions.len() > 1
            && write
                .truncate_from
                .is_some_and(|from| from <= self.last().index)
        {
            self.positions.pop_back();
        }
        let last = self.last();
        let position = |(index, entry): (u64, &Entry)| Boundary {
            index,
            term: entry.term(),
            prefix_hash: entry.prefix_hash(),
        };
        let entries = (last.index + 1..).zip(write.entries.iter());
        self.positions.extend(entries.map(position));
        write.entries.is_empty()
            || (write.first_index, write.entries.previous_hash())
                == (last.index + 1, last.prefix_hash)
    }
}
