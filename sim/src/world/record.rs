//! What is kept of a run: notices of what happened, and what broke.
//!
//! To put into words what happens takes longer than to let it happen. So nothing is put into words
//! unless it is recorded: a run that is only checked, or repeated up to a known moment, says
//! nothing but what broke.

use super::World;
use crate::fault_model::{Breach, Verdict};
use crate::notice::{Notice, Recording};
use crate::observer::Invariant;
use crate::sets::SetActivity;
use crate::snapshot::InvariantView;

impl World {
    /// Takes what happened since the last call.
    pub fn take_notices(&mut self) -> Vec<Notice> {
        std::mem::take(&mut self.env.notices)
    }

    /// The latest edits, merges and prunes of the set. `None` if the world was created with [`Recording::Off`].
    pub fn set_activity(&self) -> Option<&SetActivity> {
        self.env.set_activity.as_ref()
    }

    /// What happened since it was last [forgotten](Self::forget_notices).
    pub(crate) fn notices(&self) -> &[Notice] {
        &self.env.notices
    }

    /// Forgets what happened, which was read.
    pub(crate) fn forget_notices(&mut self) {
        self.env.notices.clear();
    }

    /// From now on keeps notices, or no longer does.
    pub(crate) fn set_recording(&mut self, recording: Recording) {
        self.env.recording = recording;
    }

    /// How what happened so far is to be read: whether an invariant broke, and whether that was to
    /// be expected of the faults.
    pub fn verdict(&self) -> Verdict {
        self.env.faults.verdict()
    }

    /// The assumptions of the fault model that were broken so far, in order.
    pub fn breaches(&self) -> &[Breach] {
        self.env.faults.breaches()
    }

    /// Whether an invariant broke.
    pub fn is_violated(&self) -> bool {
        self.env.observer.is_violated()
    }

    /// The state of every invariant: those of [`Invariant::ALL`] in that order, then those with a deadline.
    pub fn invariants(&self) -> Vec<InvariantView> {
        let mut rows = self.env.observer.rows();
        rows.extend(self.progress.deadlines.rows());
        rows
    }

    /// Whether the group is at rest: one leader, and every member has its log, all of it committed and
    /// applied. Even without any request that is so only now and then, since those who look
    /// after the cluster write to the log, too. O(members).
    pub fn is_settled(&self) -> bool {
        self.env.observer.consensus.is_settled()
    }

    /// All faults are over, and there was time for everything: asks whether the group is at rest, and
    /// has all that was acknowledged.
    pub fn check_settled(&mut self) {
        self.env.observer.settled();
        self.env.report_violations();
    }

    /// The same scenario was run again, to the same event, and came to this digest.
    pub fn check_repeated(&mut self, again: u64) {
        let first = self.digest();
        self.env.observer.repeated(first, again);
        self.env.report_violations();
    }

    /// Asks about an invariant that another part has judged; `broken` says how it is broken, if it
    /// is.
    pub fn check_judged(&mut self, invariant: Invariant, broken: Option<String>) {
        self.env.observer.judged(invariant, broken);
        self.env.report_violations();
    }
}
