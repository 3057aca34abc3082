//! When snapshots are taken, how they become durable, and what is removed afterwards.
//!
//! The nodes take routine snapshots in turn, because a state machine may stand still during one. Only at a checkpoint
//! entry do all take one at the same index, which lets them compare their states.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_raft::{self as raft, Message};

use super::peers::{Sender, snapshot_index};
use super::storage::Purpose;
use super::{Node, Phase};
use crate::entry::{CHECKPOINT, Contents, Entry, is_restored};
use crate::error::{Stop, Warning};
use crate::events::{LinkId, Output};
use crate::files::{File, Operation};
use crate::frame::AuditKind;
use crate::options::{Laboratory, Options};
use crate::request::{Refusal, RequestId};
use crate::task::Task;

/// The approximate size of an entry in the journal, apart from its payload.
pub(super) const ENTRY_OVERHEAD: u64 = 64;
/// The log may always grow by the size of the last snapshot divided by this. It trades memory for disk writes.
const LOG_SHARE: u64 = 4;
/// How often the pause after a failed snapshot doubles, starting from the election timeout.
const MAX_DOUBLINGS: u32 = 7;

#[derive(Clone, Debug, Default)]
pub(super) struct Snapshots {
    /// The indexes of the snapshot files.
    files: BTreeSet<u64>,
    /// The size of the last snapshot, and of the entries since.
    pub(super) bytes: u64,
    pub(super) growth: u64,
    /// When the next routine snapshot starts, and how many have failed in a row.
    pub(super) planned: Option<Micros>,
    pub(super) failures: u32,
    /// How many have failed since the node started.
    pub(super) total_failures: u64,
    /// Whether the last snapshot was a routine one of this node, at an index of its own.
    is_staggered: bool,
    /// The index of a checkpoint whose snapshot has not been started. Nothing after it is applied until then.
    due: Option<u64>,
    /// The snapshot that is being written or synced.
    pub(super) saving: Option<(u64, File)>,
    /// The index of the latest snapshot file from which the journal starts.
    compacted: u64,
    /// Checkpoint requests, each with the index of its entry.
    waiting: Vec<(u64, RequestId)>,
}

impl Snapshots {
    pub(super) fn new(files: BTreeSet<u64>) -> Self {
        Self {
            files,
            ..Self::default()
        }
    }

    pub(super) fn is_due(&self) -> bool {
        self.due.is_some()
    }

    pub(super) fn is_saving(&self) -> bool {
        self.saving.is_some() || self.is_due()
    }

    /// Accounts for an entry that is about to be applied, and returns whether a snapshot follows it.
    pub(super) fn count(
        &mut self,
        index: u64,
        entry: &[u8],
        options: &Options,
        is_routine: bool,
    ) -> bool {
        if options.laboratory.is_some() {
            return false;
        }
        let is_due = match Entry::decode(entry).map(|it| it.contents) {
            Some(Contents::Session(CHECKPOINT) | Contents::LowerVersion(_)) => true,
            // The data of an upgraded group stays in the old encoding until a snapshot replaces it.
            Some(Contents::Founding(id)) => !is_restored(id) && (self.growth > 0 || self.bytes > 0),
            _ => {
                self.growth += entry.len() as u64 + ENTRY_OVERHEAD;
                // During a snapshot, the throttle holds the growth back. Applying stops only if that is not enough.
                let slack = self.saving.map_or(0, |_| options.max_backlog_bytes);
                is_routine && self.growth > options.max_log_bytes.saturating_add(slack)
            }
        };
        if is_due {
            (self.due, self.growth, self.is_staggered) = (Some(index), 0, false);
        }
        is_due
    }

    /// Starts to count again, because the log continues from another state.
    pub(super) fn restart(&mut self) {
        (self.due, self.growth, self.failures) = (None, 0, 0);
        self.is_staggered = false;
    }

    pub(super) fn has_file(&self, index: u64) -> bool {
        self.files.contains(&index)
    }

    pub(super) fn add_file(&mut self, index: u64) {
        self.files.insert(index);
    }

    pub(super) fn remove_files(&mut self, is_obsolete: impl Fn(u64) -> bool) -> Vec<Operation> {
        let obsolete = self.files.iter().filter(|index| is_obsolete(**index));
        let operations = obsolete.map(|index| Operation::Remove(File::Snapshot(*index)));
        let operations = operations.collect();
        self.files.retain(|index| !is_obsolete(*index));
        operations
    }

    fn threshold(&self, options: &Options) -> u64 {
        options.snapshot_bytes.max(self.bytes / LOG_SHARE)
    }
}

impl Node {
    /// Reports that a [`Task::Snapshot`] has failed. The node removes the file, keeps its log, and tries again later.
    /// A node that is not ready yet stops instead.
    pub fn abandon_snapshot(&mut self, now: Micros, reason: String) {
        let snapshots = &mut self.snapshots;
        let Some((index, file)) = snapshots.saving.take_if(|_| self.phase != Phase::Stopped) else {
            return;
        };
        self.needs_turn = true;
        snapshots.total_failures += 1;
        snapshots.failures = MAX_DOUBLINGS.min(snapshots.failures + 1);
        snapshots.planned = Some(
            now + self
                .options
                .raft
                .election_timeout
                .times(1 << snapshots.failures),
        );
        let failed: Vec<_> = snapshots
            .waiting
            .extract_if(.., |(at, _)| *at <= index)
            .collect();
        for (_, request) in failed {
            self.fail(request, Refusal::SnapshotFailed(reason.clone()).into());
        }
        self.start_job(Purpose::Cleanup, vec![Operation::Remove(file)]);
        if self.restoration.is_some() {
            return self.stop(Stop::RestoreFailed(reason));
        }
        if self.first_state.is_saving() {
            return self.stop(Stop::FirstStateFailed(reason));
        }
        self.outputs
            .push_back(Output::Warning(Warning::SnapshotFailed(reason)));
    }

    /// Starts a routine snapshot once it is this node's turn.
    pub(super) fn plan_snapshot(&mut self) {
        let is_routine = self.takes_routine_snapshots();
        let snapshots = &mut self.snapshots;
        let threshold = snapshots.threshold(&self.options);
        let ids = self.raft.membership().members();
        let rank = ids.iter().filter(|id| **id < self.identity.id).count() as u64;
        // All logs grow together. Each node shortens its first interval by another amount, so that few must wait.
        let interval = if snapshots.is_staggered {
            threshold
        } else {
            threshold / (ids.len() as u64).max(rank + 1) * (rank + 1)
        };
        let is_wanted = (is_routine && snapshots.growth > interval) || snapshots.failures > 0;
        if !is_wanted || snapshots.is_saving() || self.applier.is_restoring() {
            snapshots.planned = None;
            return;
        }
        // If several nodes are due, the delay lets a lower ID announce its snapshot first.
        let members = || self.peers.links.iter().filter(|link| link.is_trusted);
        let delay = self.options.raft.heartbeat_interval.times(rank);
        let planned = snapshots.planned.get_or_insert(self.now + delay);
        if members().any(|link| link.announced.is_some_and(|it| it.is_saving_snapshot)) {
            *planned = (*planned).max(self.now + delay + self.options.raft.heartbeat_interval);
        }
        // A peer whose snapshot hangs must not make this log grow without limit.
        let is_overdue =
            snapshots.failures == 0 && snapshots.growth > threshold.saturating_mul(2 + rank);
        if *planned <= self.now || is_overdue {
            snapshots.due = Some(self.applier.assigned);
            (snapshots.growth, snapshots.planned) = (0, None);
            snapshots.is_staggered = true;
        }
    }

    /// Starts a snapshot on this node alone, unless one is in progress.
    pub(super) fn demand_snapshot(&mut self) {
        if !self.snapshots.is_saving() {
            (self.snapshots.due, self.snapshots.growth) = (Some(self.applier.assigned), 0);
            self.needs_turn = true;
        }
    }

    pub(super) fn start_snapshot(&mut self) {
        let snapshots = &mut self.snapshots;
        if let Some(Laboratory {
            snapshot_after: after @ 1..,
            ..
        }) = self.options.laboratory
            && self.applier.applied >= self.raft.snapshot().position.index + after
            && self.applier.is_idle()
            && snapshots.saving.is_none()
        {
            snapshots.due = Some(self.applier.applied);
        }
        // A frozen view of a database shows only what was committed.
        let can_start = |index: &mut u64| {
            snapshots.saving.is_none()
                && !self.durable.is_behind(*index)
                && *index < self.quarantine.limit()
        };
        if let Some(index) = snapshots.due.take_if(can_start) {
            self.save_snapshot(index);
        }
    }

    pub(super) fn save_snapshot(&mut self, index: u64) {
        self.storage.tail_bytes = self.backlog.bytes;
        (self.throttle.snapshot_started, self.throttle.paid_bytes) = (self.now, 0);
        let file = self.storage.temporary_file();
        self.snapshots.saving = Some((index, file));
        let task = Task::Snapshot { index, file };
        self.outputs.push_back(Output::Task(task));
    }

    pub(super) fn commit_snapshot(&mut self, bytes: u64, digest: Option<u64>) {
        let (index, file) = self.snapshots.saving.expect("a snapshot was requested");
        if self.first_state.is_saving() {
            self.note_first_state(digest);
        } else {
            self.snapshots.bytes = bytes;
            self.audit(AuditKind::Snapshot, index, digest);
        }
        self.start_job(
            Purpose::SnapshotContents(index, file),
            vec![Operation::Sync(file)],
        );
    }

    /// Continues after this node's snapshot has become durable.
    pub(super) fn compact(&mut self, index: u64) {
        (self.snapshots.saving, self.snapshots.failures) = (None, 0);
        self.snapshots.add_file(index);
        if self.first_state.is_saving() {
            return self.record_first_state();
        }
        self.throttle.snapshot_time = self.now.since(self.throttle.snapshot_started);
        self.report_snapshot(index, Some(self.throttle.snapshot_time));
        if self.restoration.is_none() {
            self.drop_log(index);
        }
    }

    /// Drops the entries that the state at `index` covers, unless a later snapshot was installed meanwhile.
    pub(super) fn drop_log(&mut self, index: u64) {
        if index > self.raft.snapshot().position.index {
            let taken = self.step(raft::Input::SnapshotTaken { index });
            taken.expect("a snapshot is reported after the batch that it follows");
            let trailing = self.options.snapshot_bytes / LOG_SHARE;
            let index = match self.options.laboratory {
                Some(laboratory) => index.saturating_sub(laboratory.keep_entries),
                // An older node that joins must get the snapshot, and not the entry that raised the version.
                None if self.version.awaits_rollback => index,
                None => self.droppable_index(trailing),
            };
            self.tell(raft::Input::Compact { index });
        }
        self.storage.request_rewrite(index);
    }

    pub(super) fn finish_restore(&mut self, index: u64, bytes: u64) {
        self.applier.applied = index;
        // The first state says nothing about the size of the next snapshot.
        self.snapshots.bytes = if index == 0 { 0 } else { bytes };
        if self.phase == Phase::Running {
            self.storage.request_rewrite(index);
            self.report_snapshot(index, None);
        }
    }

    /// Removes the snapshots before `index`, which the rewritten journal no longer needs.
    pub(super) fn finish_compaction(&mut self, index: u64) {
        let operations = self.snapshots.remove_files(|other| other < index);
        self.start_job(Purpose::Cleanup, operations);
        if !self.snapshots.has_file(index) {
            return;
        }
        self.keep_snapshot_file();
        self.snapshots.compacted = self.snapshots.compacted.max(index);
        for (index, request) in core::mem::take(&mut self.snapshots.waiting) {
            self.await_snapshot(index, request);
        }
    }

    /// Ends a checkpoint request once a snapshot at `index` or later is durable.
    pub(super) fn await_snapshot(&mut self, index: u64, request: RequestId) {
        if index <= self.snapshots.compacted {
            self.succeed(request, Output::Done(request));
        } else {
            self.snapshots.waiting.push((index, request));
        }
    }

    /// Makes a leader's snapshot durable, and only then shows Raft the message that announces it.
    pub(super) fn receive_snapshot(
        &mut self,
        sender: Option<Sender>,
        message: Message,
        file: Option<File>,
    ) {
        match (sender, snapshot_index(&message), file) {
            (Some(sender), Some(0), None) => return self.receive_message(sender, message),
            (Some(sender), Some(index @ 1..), Some(file)) => {
                let operations = self.commit_file(file, File::Snapshot(index));
                let purpose = Purpose::ReceivedSnapshot(index, sender, message);
                return self.start_job(purpose, operations);
            }
            (Some(sender), ..) => self.refuse(sender.link, Warning::Protocol(sender.id)),
            (None, ..) => {}
        }
        let removal = file.map(Operation::Remove);
        self.start_job(Purpose::Cleanup, removal.into_iter().collect());
    }

    /// Takes a new snapshot in place of one that cannot be sent.
    pub(super) fn replace_snapshot(&mut self, link: LinkId, index: u64, reason: String) {
        let is_replaced = self.snapshots.is_saving() || self.snapshots.failures > 0;
        if index == self.raft.snapshot().position.index
            && !is_replaced
            && self.submit_checkpoint(CHECKPOINT)
        {
            let warning = Warning::UnreadableSnapshot { index, reason };
            self.outputs.push_back(Output::Warning(warning));
        }
        if let Some(sender) = self.peers.sender(link) {
            self.snapshot_failed(sender.id);
        }
    }
}
