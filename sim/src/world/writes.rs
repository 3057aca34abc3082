//! Carries out the `write` action, and tracks the latest writes as they replicate.

use quorate_base::{Micros, NodeId};
use quorate_raft::quorum::majority;
use quorate_raft::{Entry, Raft};

use super::World;
use crate::machine::Command;
use crate::writes::{LETTERS, Write};

/// How many of the latest writes are followed through the logs.
const FOLLOWED_WRITES: usize = 2;

/// The writes of a run, in the order of their values.
#[derive(Clone, Debug, Default)]
pub(super) struct Writes {
    all: Vec<Write>,
    /// The log index and the term of each write.
    entries: Vec<(u64, u64)>,
}

impl World {
    /// Returns the latest write that a `write` action has made.
    pub fn latest_write(&self) -> Option<&Write> {
        self.writes.all.last()
    }

    /// Returns all such writes, oldest first. The last two are kept up to date, and those from A to Z until they are
    /// committed or superseded.
    pub fn writes(&self) -> &[Write] {
        &self.writes.all
    }

    /// Returns the log index and the term of each such write, oldest first.
    pub fn written_entries(&self) -> &[(u64, u64)] {
        &self.writes.entries
    }

    /// Appends the next value to the log of a leader.
    pub(super) fn write(&mut self, leader: NodeId) {
        let raft = self.nodes[leader].raft().expect("the action was checked");
        let (index, term) = (raft.last_index() + 1, raft.term());
        let voters = raft.membership().voters();
        let is_reached = |voter: &&NodeId| {
            let network = &self.env.network;
            let is_cut = network.is_cut(leader, **voter) || network.is_cut(**voter, leader);
            **voter == leader || (self.nodes[**voter].is_up() && !is_cut)
        };
        let is_from_minority = voters.iter().filter(is_reached).count() < majority(voters.len());
        let value = self.latest_write().map_or(1, |latest| latest.value + 1);
        self.writes.entries.push((index, term));
        self.writes.all.push(Write {
            value,
            leader,
            index,
            term,
            holders: Vec::new(),
            is_committed: false,
            is_superseded: false,
            is_from_minority,
            overwritten_on: Vec::new(),
            changed_at: self.now(),
        });
        self.propose(leader, &Command::Write { value });
    }

    /// Updates the latest writes from the log of the node that has just taken a step.
    #[cold]
    pub(super) fn follow_writes(&mut self, id: NodeId) {
        let Some(raft) = self.nodes[id].raft() else {
            return;
        };
        let all = &mut self.writes.all;
        let first_latest = all.len().saturating_sub(FOLLOWED_WRITES);
        let (earlier, latest) = all.split_at_mut(first_latest);
        // A goal can ask for the fate of any write that has a letter of its own.
        let named = earlier.iter_mut().take(LETTERS);
        let undecided = named.filter(|write| !write.is_committed && !write.is_superseded);
        for write in undecided.chain(latest) {
            follow(write, raft, self.env.now);
        }
    }
}

/// Updates a write's holders and status from one node's log.
fn follow(write: &mut Write, raft: &Raft, now: Micros) {
    let id = raft.id();
    let before = (write.holders.len(), write.is_committed, write.is_superseded);
    // A snapshot that covers the write's index contains the write only if the write was committed.
    let is_compacted = raft.log().boundary().index >= write.index;
    let is_in_log = term_at(raft, write.index) == Some(write.term);
    let is_in_snapshot = is_compacted && write.is_committed;
    let holds = is_in_log || is_in_snapshot;
    // A crash can lose the entry too, but leaves no entry of a later term behind.
    let has_later_term = term_at(raft, raft.last_index()).is_some_and(|term| term > write.term);
    if holds {
        write.overwritten_on.retain(|node| *node != id);
    } else if has_later_term && write.holders.contains(&id) {
        write.overwritten_on.push(id);
    }
    write.holders.retain(|holder| *holder != id);
    if holds {
        let position = write.holders.partition_point(|holder| *holder < id);
        write.holders.insert(position, id);
    }
    let committed = raft.commit_index().min(write.index);
    write.is_committed |= holds && committed == write.index;
    // Terms never decrease along a log, so a later term at or before its index means that the entry can never commit.
    write.is_superseded |= term_at(raft, committed).is_some_and(|term| term > write.term);
    if before != (write.holders.len(), write.is_committed, write.is_superseded) {
        write.changed_at = now;
    }
}

fn term_at(raft: &Raft, index: u64) -> Option<u64> {
    raft.log().entry(index).map(Entry::term)
}
