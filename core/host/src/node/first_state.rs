//! The first state of a group, to which its log is applied.
//!
//! The program supplies an initial state at every start, and that may change with its configuration or its release.
//! So a node stores it once, as the snapshot at index 0, and loads that file at every later start. The founders compare
//! theirs before the group takes a command. A node that joins later gets a snapshot from the leader.

use super::Node;
use crate::bugs::Bug;
use crate::error::Warning;
use crate::events::LinkId;
use crate::frame::AuditKind;
use crate::roster_file::FirstStateRecord;
use crate::stored::{State, Stored};

#[derive(Clone, Copy, Debug)]
pub(super) struct FirstState {
    /// What the roster file must say. The snapshot file counts only with this record: an older release leaves the file,
    /// erases the record, and applies the log to the program's state.
    pub(super) record: Option<FirstStateRecord>,
    step: Step,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Missing,
    Saving,
    /// The file is durable, and the roster is being saved.
    Recording,
    Done,
}

impl FirstState {
    /// Decides whether a node that starts from this directory stores the state that it is given.
    pub(super) fn recover(stored: &Stored, is_laboratory: bool) -> Self {
        let is_disposable = stored.state == State::Disposable;
        let record = stored.first_state.filter(|_| !stored.is_new_group);
        // A durable state starts empty. A restore takes a snapshot of its own before it is ready.
        let adopts =
            is_disposable && !stored.has_snapshot() && !stored.is_new_group && !is_laboratory;
        Self {
            record: record.filter(|_| is_disposable || !stored.is_unused()),
            step: if adopts { Step::Missing } else { Step::Done },
        }
    }

    pub(super) fn is_saving(&self) -> bool {
        self.step == Step::Saving
    }
}

impl Node {
    /// Advances the storing of the first state, and returns whether the node may apply entries and talk to peers.
    pub(super) fn store_first_state(&mut self) -> bool {
        match self.first_state.step {
            Step::Missing => {
                self.first_state.step = Step::Saving;
                self.save_snapshot(0);
            }
            Step::Recording if self.is_roster_saved() => self.first_state.step = Step::Done,
            Step::Recording => self.save_roster(),
            Step::Saving | Step::Done => {}
        }
        self.first_state.step == Step::Done
    }

    /// Notes the digest of the file. The roster is not saved before that file is durable.
    pub(super) fn note_first_state(&mut self, digest: Option<u64>) {
        self.first_state.record = Some(FirstStateRecord { digest });
    }

    /// Continues after the file has become durable.
    pub(super) fn record_first_state(&mut self) {
        self.first_state.step = Step::Recording;
        self.group.has_changed = true;
    }

    /// Returns the digest that the founders compare. A node that tolerates divergence has none.
    pub(super) fn first_digest(&self) -> Option<u64> {
        let digest = self.first_state.record?.digest?;
        (self.options.stops_on(AuditKind::Result) && self.is_founding()).then_some(digest)
    }

    /// Closes the link to a peer that would apply the log to another state. The group then waits for that founder.
    pub(super) fn refuse_other_first_state(&mut self, id: LinkId) {
        let Some(link) = self.peers.link(id) else {
            return;
        };
        let announced = link.announced.and_then(|it| it.first_state);
        let differs = announced
            .zip(self.first_digest())
            .is_some_and(|(other, own)| other != own);
        // A joining node leaves this to the members. If their group has started, its own state will be replaced.
        if differs
            && !self.is_joining()
            && self.is_comparable(id)
            && !self.options.injects(Bug::AcceptsOtherFirstState)
        {
            self.refuse(id, Warning::OtherFirstState(link.sender.id));
        }
    }

    /// Returns whether a new member may start from its own state, so that it needs no snapshot file.
    ///
    /// That is so while it is compared like a founder. A snapshot would end the wait for the other founders.
    pub(super) fn admits_own_state(&self) -> bool {
        self.is_founding()
            || self.options.laboratory.is_some()
            || self.options.injects(Bug::JoinsWithOwnState)
    }

    /// Returns whether a snapshot of the current state would include the ID of the group.
    pub(super) fn has_applied_founding(&self) -> bool {
        let is_current = self.raft.log().term_at(self.applier.applied) == Some(self.raft.term());
        is_current && !self.awaits_group_id()
    }
}
