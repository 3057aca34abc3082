//! Lets a simulation watch every step that a node's Raft takes. Without the feature `mutants`, this compiles away.

use core::fmt::Debug;

use quorate_raft::{Input, Raft};

use crate::options::Options;

/// Watches the Raft of one node. One call of the node can step Raft many times, and each step clears the effects of the
/// last, so a driver cannot see them all from outside.
#[doc(hidden)]
pub trait Observer: Debug + Send + Sync {
    /// The node continues from this state, and writes it to its journal. A restored group starts at its new index.
    fn started(&self, raft: &Raft);

    /// Raft is about to get an input, which it may reject. Messages from peers are not reported.
    fn stepping(&self, raft: &Raft, input: &Input);

    /// Raft has accepted an input or a message. None of its effects has been carried out.
    fn stepped(&self, raft: &Raft);
}

impl Options {
    /// Calls `report` with the node's observer, if it has one.
    #[cfg(feature = "mutants")]
    pub(crate) fn notify(&self, report: impl FnOnce(&dyn Observer)) {
        if let Some(observer) = &self.observer {
            report(observer.as_ref());
        }
    }

    #[cfg(not(feature = "mutants"))]
    #[expect(
        clippy::unused_self,
        reason = "with the feature `mutants` it depends on the options"
    )]
    pub(crate) fn notify(&self, _: impl FnOnce(&dyn Observer)) {}
}
