//! Gives the committed log to the state machine, one batch at a time, and processes its reports.

use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate_raft::{self as raft, EntryKind};

use super::Node;
use super::snapshots::ENTRY_OVERHEAD;
use super::version::{check_version, required_version};
use crate::bugs::Bug;
use crate::error::{Outdated, Stop};
use crate::events::Output;
use crate::frame::AuditKind;
use crate::task::{Batch, Report, Task};

/// Limits a batch, so that a long backlog is reported in steps.
const BATCH_ENTRIES: u64 = 1024;

#[derive(Clone, Debug, Default)]
pub(super) struct Applier {
    /// The last index that can be applied.
    pub(super) committed: u64,
    /// The index that the state machine will have after the tasks in flight.
    pub(super) assigned: u64,
    /// The index that the state machine has reported.
    pub(super) applied: u64,
    /// The index of the last snapshot that it was told to load.
    pub(super) restoring: u64,
    /// The journal write that must be durable before that snapshot is loaded.
    pub(super) awaited_write: Option<u64>,
    /// Whether the application version of that snapshot is still unknown.
    is_unchecked: bool,
}

impl Applier {
    pub(super) fn is_idle(&self) -> bool {
        self.applied == self.assigned && !self.is_unchecked
    }

    pub(super) fn is_restoring(&self) -> bool {
        self.applied < self.restoring || self.is_unchecked
    }

    /// Continues from a snapshot. Raft is not told about the entries up to its index.
    pub(super) fn skip_to(&mut self, index: u64) {
        (self.assigned, self.restoring) = (index, index);
    }
}

impl Node {
    /// Tells the state machine to load a snapshot.
    pub(super) fn restore(&mut self, index: u64) {
        self.applier.skip_to(index);
        self.snapshots.restart();
        // The old journal continues from the durable state, so a crash would leave the node with neither.
        if self.durable.is_enabled
            && self.storage.is_open
            && !self.options.injects(Bug::ClearsBeforeJournal)
        {
            self.applier.awaited_write = Some(self.storage.io);
        } else {
            self.load_snapshot();
        }
    }

    /// Continues from a durable state.
    pub(super) fn resume(&mut self) {
        let index = self.raft.applied_index();
        self.applier.skip_to(index);
        self.durable.index = index;
        // Otherwise a node that restarts often would never drop its log.
        self.snapshots.growth = self.storage.journal_bytes;
        self.check_loaded_version(index);
    }

    pub(super) fn load_snapshot(&mut self) {
        let index = self.applier.restoring;
        if self.options.injects(Bug::SkipsSnapshotRestore) && self.storage.is_open {
            self.applier.applied = index;
        } else {
            self.outputs
                .push_back(Output::Task(Task::Restore { index }));
        }
        self.check_loaded_version(index);
    }

    /// Nothing may use the state until the report of an empty batch has shown its version.
    fn check_loaded_version(&mut self, index: u64) {
        if self.options.laboratory.is_none() {
            self.applier.is_unchecked = true;
            let batch = Batch {
                entries: Vec::new(),
                last_index: index,
            };
            self.outputs.push_back(Output::Task(Task::Apply(batch)));
        }
    }

    pub(super) fn advance_machine(&mut self) -> Result<(), Outdated> {
        self.start_snapshot();
        let applier = &self.applier;
        let committed = applier.committed.min(self.quarantine.limit());
        if !applier.is_idle() || self.snapshots.is_due() || applier.assigned >= committed {
            return Ok(());
        }
        let (first, mut entries) = (applier.assigned + 1, Vec::new());
        let waiting = BATCH_ENTRIES.min(committed - applier.assigned);
        let mut last_index = applier.assigned + self.durable.size_batch(waiting);
        let is_routine = self.takes_routine_snapshots();
        for (index, entry) in self.raft.log().range(first..last_index + 1) {
            if entry.kind() != EntryKind::Command {
                continue;
            }
            if self.options.laboratory.is_none()
                && let Some(required) = required_version(entry)
            {
                check_version(required, &self.options)?;
            }
            entries.push((index, Arc::clone(entry.payload())));
            let is_full = self.durable.count(entry.payload_bytes() + ENTRY_OVERHEAD);
            // The batch ends at a snapshot, so that the state and its index are taken in one step.
            if self
                .snapshots
                .count(index, entry.payload(), &self.options, is_routine)
                || is_full
            {
                last_index = index;
                break;
            }
        }
        self.applier.assigned = last_index;
        let batch = Batch {
            entries,
            last_index,
        };
        self.outputs.push_back(Output::Task(Task::Apply(batch)));
        self.start_snapshot();
        Ok(())
    }

    pub(super) fn take_report(&mut self, report: Report) {
        self.stalls.store.finish();
        match report {
            Report::Applied {
                last_index,
                entries,
            } => {
                self.finish_batch(last_index);
                self.applier.is_unchecked &= last_index < self.applier.restoring;
                for entry in entries {
                    if let Err(outdated) = self.adopt_version(&entry) {
                        return self.stop(Stop::Outdated(outdated));
                    }
                    self.durable.session_bytes = entry.session_bytes;
                    self.adopt_group(entry.group);
                    self.clock.observe(self.now, entry.time);
                    self.check_replayed(entry.index, entry.digest);
                    self.audit(AuditKind::Result, entry.index, entry.digest);
                    // If the peers' digests came first, this reply is known to be wrong.
                    if self.is_stopped() {
                        return;
                    }
                    self.finish_entry(entry);
                }
            }
            Report::SnapshotWritten { bytes, digest } => self.commit_snapshot(bytes, digest),
            Report::Restored { index, bytes } => {
                self.finish_restore(index, bytes);
                self.skipped_entries();
            }
        }
    }

    pub(super) fn finish_batch(&mut self, last_index: u64) {
        self.applier.applied = self.applier.applied.max(last_index);
        // A leader's snapshot may have replaced these entries meanwhile.
        if last_index > self.applier.restoring {
            let applied = self.step(raft::Input::Applied { index: last_index });
            applied.expect("the state machine reports each batch once, in order");
        }
    }
}
