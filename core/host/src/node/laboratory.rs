//! The entry points through which `quorate-sim` runs a node. They are not part of the public API.
//!
//! The laboratory shows Raft itself: its network reorders messages, its log holds its own entries, and its scenarios
//! include what a roster would prevent. So it passes inputs straight to Raft, and watches every step. The node does the
//! rest as usual: group commit, the journal, snapshot files, and the order in which entries are applied.

use quorate_base::Micros;
use quorate_raft::{self as raft, StepError};

use super::Node;

impl Node {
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

    /// Returns the time that Raft is told if it is stepped at `now`. The node's time never goes back.
    #[doc(hidden)]
    #[inline]
    pub fn step_time(&self, now: Micros) -> Micros {
        self.now.max(now)
    }

    /// Returns whether Raft was stepped since the last call.
    ///
    /// In a laboratory, each call of `handle`, `poll` or `step_raft` makes at most one step that has effects.
    #[doc(hidden)]
    pub fn take_stepped(&mut self) -> bool {
        core::mem::take(&mut self.has_stepped)
    }
}
