//! The entry points through which `quorate-sim` runs a node. They are not part of the public API.
//!
//! The laboratory shows Raft itself: its network reorders messages, its log holds its own entries, and its scenarios
//! include what a roster would prevent. So it passes inputs straight to Raft, and watches every step. The node does the
//! rest as usual: group commit, the journal, snapshot files, and the order in which entries are applied.

use quorate_base::Micros;
use quorate_raft::{self as raft, StepError};

use super::Node;
use super::peers::snapshot_index;
use super::storage::Purpose;
use crate::events::{Input, LinkId, Output};
use crate::files::File;
use crate::frame::Frame;
use crate::task::Report;

impl Node {
    /// The part of [`Node::handle`] that a laboratory needs. The page does not download the code for the rest.
    #[doc(hidden)]
    pub fn handle_in_laboratory(&mut self, now: Micros, input: Input) {
        self.now = self.now.max(now);
        self.needs_turn = true;
        match input {
            Input::Stored(job) => self.finish_job(job),
            Input::SnapshotReceived {
                link,
                message,
                file,
            } => self.receive_snapshot(self.peers.sender(link), message, file),
            Input::Report(Report::Applied { last_index, .. }) => self.finish_batch(last_index),
            Input::Report(Report::Restored { index, bytes }) => self.finish_restore(index, bytes),
            Input::Report(Report::SnapshotWritten { .. }) => {
                let (index, file) = self.snapshots.saving.expect("a snapshot was requested");
                self.start_job(
                    Purpose::OwnSnapshot(index),
                    self.commit_file(file, File::Snapshot(index)),
                );
            }
            _ => unreachable!("a laboratory has no links and no requests"),
        }
    }

    /// The part of [`Node::poll`] that a laboratory needs.
    ///
    /// Like a full turn, it runs Raft's timers, hands committed entries to the state machine, sends messages and starts
    /// the next write. It leaves out the roster, requests, audits and monitoring. A message's link is the ID of its
    /// receiver, because a laboratory has no connections.
    #[doc(hidden)]
    pub fn poll_in_laboratory(&mut self, now: Micros) -> Option<Output> {
        self.now = self.now.max(now);
        let needs_turn = self.outputs.is_empty()
            && (core::mem::take(&mut self.needs_turn) || self.deadline() <= self.now);
        if needs_turn && self.tick() {
            self.advance_machine().ok()?;
            // While the node waits for more commands to share this round, it keeps its appends and its write.
            let is_held = self.pace(|_| {});
            let messages = self.outbox.take(is_held);
            self.outputs.extend(messages.into_iter().map(send_directly));
            if !is_held || self.is_round_unwritten() {
                self.flush_journal();
            }
        }
        self.outputs.pop_front()
    }

    /// Steps Raft directly. Its effects stay readable through [`Node::raft`], but the node carries them out.
    ///
    /// # Errors
    ///
    /// If Raft rejects the input.
    #[doc(hidden)]
    #[inline]
    pub fn step_raft(&mut self, now: Micros, input: raft::Input) -> Result<(), StepError> {
        self.now = self.now.max(now);
        self.step(input)
    }

    /// Sets the length of Raft's running election timer, so that a scenario can choose which node campaigns first.
    #[doc(hidden)]
    pub fn set_election_timeout(&mut self, timeout: Micros) {
        self.raft.set_randomized_election_timeout(timeout);
    }

    /// Returns the time that Raft is told if it is stepped at `now`. The node's time never goes back.
    #[doc(hidden)]
    #[inline]
    pub fn step_time(&self, now: Micros) -> Micros {
        self.now.max(now)
    }

    /// Returns whether Raft was stepped since the last call.
    ///
    /// In a laboratory, each call of the methods above makes at most one step that has effects.
    #[doc(hidden)]
    pub fn take_stepped(&mut self) -> bool {
        core::mem::take(&mut self.has_stepped)
    }
}

fn send_directly(message: raft::Message) -> Output {
    let link = LinkId(message.to.0);
    match snapshot_index(&message) {
        Some(index) => Output::SendSnapshot {
            link,
            index,
            message,
        },
        None => Output::Send {
            link,
            frame: Frame::Message(message),
        },
    }
}
