//! Keeps a node that a majority has outvoted from answering, also after a restart.
//!
//! The node stops at once, and records the majority's hash in its roster file. At its next start, it replays its own
//! log up to that entry before it is ready. So it cannot answer, lead or send a snapshot until its result has matched.

use alloc::string::String;

use quorate_raft::{self as raft, Restored};

use super::Node;
use crate::bugs::Bug;
use crate::error::{OpenError, Stop};
use crate::events::{Input, Output};
use crate::files::JobId;
use crate::frame::AuditKind;
use crate::outvoted::Outvoted;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Quarantine {
    None,
    /// The node has stopped, and reports that once its roster file has the record.
    Recording(Outvoted),
    /// The node has restarted, and replays its log up to the recorded entry.
    Replaying(Outvoted),
    /// The result at this index has matched, and the record is being erased.
    Erasing(u64),
}

impl Quarantine {
    /// Prepares the replay of a recorded difference. Fails if the log cannot repeat it.
    pub(super) fn recover(record: Option<Outvoted>, log: &mut Restored) -> Result<Self, OpenError> {
        let Some(outvoted) = record else {
            return Ok(Self::None);
        };
        let last_index = log.boundary.index + log.entries.len() as u64;
        if outvoted.kind != AuditKind::Result || outvoted.index > last_index {
            return Err(OpenError::Diverged(outvoted));
        }
        // The node has applied that entry, so it is committed, and was durable here. The stored commit index may lag.
        log.hard_state.commit_index = log.hard_state.commit_index.max(outvoted.index);
        Ok(Self::Replaying(outvoted))
    }

    /// Returns what the roster file must record.
    pub(super) fn record(self) -> Option<Outvoted> {
        match self {
            Self::Recording(outvoted) | Self::Replaying(outvoted) => Some(outvoted),
            Self::None | Self::Erasing(_) => None,
        }
    }

    /// Returns the index that is in doubt. Nothing after it is applied, and no state that includes it is saved: while
    /// the record exists, such a state would keep the node from starting.
    pub(super) fn limit(self) -> u64 {
        match self {
            Self::None => u64::MAX,
            Self::Recording(outvoted) | Self::Replaying(outvoted) => outvoted.index,
            Self::Erasing(index) => index,
        }
    }
}

impl Node {
    /// Stops answering, and starts to record why.
    pub(super) fn quarantine(&mut self, outvoted: Outvoted) {
        if self.options.injects(Bug::ForgetsDivergence) {
            return self.stop(Stop::Diverged(outvoted));
        }
        self.halt();
        self.quarantine = Quarantine::Recording(outvoted);
        self.group.has_changed = true;
        self.save_roster();
    }

    /// Processes an event of a node that has stopped. Only a record that is still being written needs any.
    pub(super) fn handle_stopped(&mut self, input: Input) {
        let Quarantine::Recording(outvoted) = self.quarantine else {
            return;
        };
        match input {
            Input::Stored(job) => match self.storage.take_roster_job(job) {
                Some(saved) if saved.outvoted.is_some() => {
                    self.report_stop(Stop::Diverged(outvoted));
                }
                // That write had begun before. Two at once could be renamed in either order.
                Some(_) => self.save_roster(),
                None => {}
            },
            Input::StorageFailed { job, reason } => self.fail_record(job, reason),
            Input::Stop(reason) => self.report_stop(reason),
            _ => {}
        }
    }

    fn fail_record(&mut self, job: JobId, reason: String) {
        if self.storage.take_roster_job(job).is_some() {
            self.report_stop(Stop::Storage(reason));
        }
    }

    fn report_stop(&mut self, reason: Stop) {
        self.stop_monitor(&reason);
        self.quarantine = Quarantine::None;
        self.outputs.push_back(Output::Stopped(reason));
    }

    /// Compares the result of a replayed entry with the record.
    pub(super) fn check_replayed(&mut self, index: u64, hash: Option<u64>) {
        if let Quarantine::Replaying(outvoted) = self.quarantine
            && (index, hash) == (outvoted.index, Some(outvoted.hash))
        {
            self.quarantine = Quarantine::Erasing(index);
            self.group.has_changed = true;
        }
    }

    /// Advances the replay of a node that is opening, and returns whether it may run.
    pub(super) fn leave_quarantine(&mut self) -> bool {
        match self.quarantine {
            Quarantine::Replaying(outvoted) if self.applier.applied >= outvoted.index => {
                self.stop(Stop::Diverged(outvoted));
            }
            Quarantine::Replaying(outvoted) => {
                // The first step hands out the entries that were committed before the restart.
                if self.applier.committed < outvoted.index {
                    self.tell(raft::Input::Tick);
                }
                if let Err(outdated) = self.advance_machine() {
                    self.stop(Stop::Outdated(outdated));
                }
            }
            Quarantine::Erasing(_) if self.is_roster_saved() => self.quarantine = Quarantine::None,
            Quarantine::Erasing(_) => self.save_roster(),
            Quarantine::None | Quarantine::Recording(_) => {}
        }
        self.quarantine == Quarantine::None
    }
}
