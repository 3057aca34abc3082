//! Everything that a node writes, and the order that makes it survive a crash.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use quorate_raft::{self as raft, Message, Persist};

use super::Node;
use super::peers::Sender;
use super::rewrite::Rewrite;
use crate::bugs::Bug;
use crate::error::Stop;
use crate::events::Output;
use crate::files::{File, Job, JobId, Operation};
use crate::journal;
use crate::roster_file::RosterFile;

/// The free space that a snapshot leaves even on an idle node.
const MIN_RESERVE_BYTES: u64 = 1 << 20;

#[derive(Clone, Debug, Default)]
pub(super) struct Storage {
    jobs: BTreeMap<JobId, Purpose>,
    /// The last number that was used for a job or a temporary file.
    counter: u64,
    pub(super) is_open: bool,
    /// The records that wait for the next write, and the number of the last `Persist` among them.
    records: Vec<u8>,
    pub(super) io: u64,
    /// The index of a snapshot from which the journal should restart, and the part of the new one that is written.
    pub(super) rewrite: Option<u64>,
    pub(super) copy: Option<Rewrite>,
    pub(super) is_writing: bool,
    /// The number of completed journal writes.
    pub(super) syncs: u64,
    is_saving_roster: bool,
    /// The size of the journal, and of the largest write since it was last replaced.
    pub(super) journal_bytes: u64,
    largest_write: u64,
    /// The approximate size of the entries after the latest snapshot that this node has started.
    pub(super) tail_bytes: u64,
}

/// What a job in flight is for.
#[derive(Clone, Debug)]
pub(super) enum Purpose {
    Open(RosterFile),
    Roster(RosterFile),
    Journal {
        io: u64,
        rewrite: Option<u64>,
    },
    JournalPart,
    /// Syncs a new snapshot under its temporary name.
    SnapshotContents(u64, File),
    OwnSnapshot(u64),
    ReceivedSnapshot(u64, Sender, Message),
    Cleanup,
}

impl Storage {
    pub(super) fn add(&mut self, persist: &Persist) {
        for record in persist.records() {
            record.encode_into(&mut self.records);
        }
        self.io = persist.io;
    }

    /// Returns whether anything waits to be written to the journal.
    pub(super) fn has_records(&self) -> bool {
        !self.records.is_empty() || self.rewrite.is_some()
    }

    /// Asks to replace the journal with one that starts at the latest snapshot.
    pub(super) fn request_rewrite(&mut self, snapshot: u64) {
        self.rewrite = self.rewrite.max(Some(snapshot));
    }

    pub(super) fn is_rewriting(&self) -> bool {
        let is_last_part = |job: &Purpose| {
            matches!(
                job,
                Purpose::Journal {
                    rewrite: Some(_),
                    ..
                }
            )
        };
        self.rewrite.is_some() || self.jobs.values().any(is_last_part)
    }

    /// Forgets a job if it has saved the roster, and returns what it has saved.
    pub(super) fn take_roster_job(&mut self, job: JobId) -> Option<RosterFile> {
        let Some(Purpose::Open(saved) | Purpose::Roster(saved)) = self.jobs.remove(&job) else {
            return None;
        };
        self.is_saving_roster = false;
        Some(saved)
    }

    pub(super) fn temporary_file(&mut self) -> File {
        self.counter += 1;
        File::Temporary(self.counter)
    }
}

impl Node {
    /// Returns the free disk space that the journal needs. Fail a snapshot, whether it is this node's or an incoming
    /// one, before it leaves less: a failed snapshot is retried, but a failed journal write stops the node.
    pub fn disk_reserve(&self) -> u64 {
        if self.options.injects(Bug::ReservesNoDiskSpace) {
            return 0;
        }
        // The entries after a snapshot are copied to a new journal before any file is removed.
        let copied = self.snapshots.saving.map_or(0, |_| self.storage.tail_bytes);
        let next_write = self
            .storage
            .largest_write
            .max(self.storage.records.len() as u64);
        // Writes continue until the file of a failed snapshot is gone.
        MIN_RESERVE_BYTES + copied + 4 * next_write
    }

    /// Stores the commit index, which otherwise waits for the next entry, so that a restart replays the whole state.
    pub(super) fn save_commit_index(&mut self) {
        self.raft.seal().encode_into(&mut self.storage.records);
        self.flush_journal();
    }

    /// Makes the recovered state durable before the node acts on it.
    ///
    /// The journal is written again, not just synced. After a failed sync, Linux keeps the data readable but never
    /// writes it, so a journal that was only continued would have a hole after the next power failure.
    pub(super) fn open_files(&mut self) {
        self.options.notify(|it| it.started(&self.raft));
        let journal = self.encode_journal(0);
        self.storage.journal_bytes = journal.len() as u64;
        let mut operations = self.replace_file(File::Journal, journal);
        self.seal_journal(&mut operations);
        // `node.json` comes second, because without a journal it means that the journal was lost.
        let roster = self.roster_file();
        operations.extend(self.replace_file(File::Roster, roster.encode()));
        let current = self.raft.snapshot().position.index;
        operations.extend(self.snapshots.remove_files(|index| index != current));
        self.start_job(Purpose::Open(roster), operations);
    }

    /// Starts to write the pending records, unless a write is in flight. Records that arrive meanwhile share the next.
    pub(super) fn flush_journal(&mut self) {
        let storage = &mut self.storage;
        if storage.is_writing {
            return;
        }
        let file = File::Journal;
        if self.options.laboratory.is_some() && storage.rewrite.is_some() {
            let journal = self.encode_journal(u64::MAX);
            let size = journal.len() as u64;
            let operations = self.replace_file(file, journal);
            self.replace_journal(operations, size);
        } else if !storage.records.is_empty() {
            let bytes = core::mem::take(&mut storage.records);
            let operations = if self.options.injects(Bug::SkipsJournalSync) {
                vec![Operation::Append { file, bytes }]
            } else {
                vec![Operation::Append { file, bytes }, Operation::Sync(file)]
            };
            self.write_journal(operations, None);
        }
    }

    /// Starts the operations that install a new journal of `size` bytes, which includes the pending records.
    pub(super) fn replace_journal(&mut self, operations: Vec<Operation>, size: u64) {
        let storage = &mut self.storage;
        storage.records = Vec::new();
        (storage.journal_bytes, storage.largest_write) = (size, 0);
        let rewrite = storage.rewrite.take();
        self.write_journal(operations, rewrite);
    }

    fn write_journal(&mut self, mut operations: Vec<Operation>, rewrite: Option<u64>) {
        self.storage.is_writing = true;
        self.seal_journal(&mut operations);
        let io = self.storage.io;
        self.start_job(Purpose::Journal { io, rewrite }, operations);
    }

    /// Only a laboratory, which shows them, keeps the entries between `kept_after` and the snapshot.
    fn encode_journal(&self, kept_after: u64) -> Vec<u8> {
        match self.options.laboratory {
            Some(_) => self.raft.journal_after(kept_after),
            None => journal::encode(&self.raft, self.raft.last_index()),
        }
    }

    /// Ends the operations of a journal write with a seal, and accounts for their size.
    fn seal_journal(&mut self, operations: &mut Vec<Operation>) {
        let (file, bytes) = (File::Journal, self.raft.seal().encode());
        operations.push(Operation::Append { file, bytes });
        let storage = &mut self.storage;
        for operation in operations {
            if let Operation::Append {
                file: File::Journal,
                bytes,
            } = operation
            {
                let size = bytes.len() as u64;
                storage.journal_bytes += size;
                storage.tail_bytes += size;
                storage.largest_write = storage.largest_write.max(size);
            }
        }
    }

    /// Returns whether the disks and the IDs in the roster are durable. Addresses and versions can be learned again.
    pub(super) fn may_talk(&self) -> bool {
        self.roster.is_saved() && !self.group.has_new_id
    }

    pub(super) fn is_roster_saved(&self) -> bool {
        self.roster.is_saved() && !self.group.has_changed
    }

    /// Starts to save the roster if it has changed, which happens a few times in the life of each member.
    pub(super) fn save_roster(&mut self) {
        if self.is_roster_saved() || self.storage.is_saving_roster {
            return;
        }
        self.storage.is_saving_roster = true;
        self.stalls.roster.start(self.now, &self.options);
        let roster = self.roster_file();
        let operations = self.replace_file(File::Roster, roster.encode());
        self.start_job(Purpose::Roster(roster), operations);
    }

    /// Returns the operations that durably give a complete file its final name.
    pub(super) fn commit_file(&self, from: File, to: File) -> Vec<Operation> {
        let mut operations = vec![Operation::Sync(from)];
        operations.extend(self.rename_file(from, to));
        operations
    }

    fn rename_file(&self, from: File, to: File) -> Vec<Operation> {
        let mut operations = vec![Operation::Rename { from, to }];
        if self.options.injects(Bug::SkipsDirectorySync) && self.storage.is_open {
            return operations;
        }
        operations.push(Operation::SyncDirectory);
        operations
    }

    pub(super) fn start_job(&mut self, purpose: Purpose, operations: Vec<Operation>) {
        if operations.is_empty() {
            return;
        }
        self.storage.counter += 1;
        let id = JobId(self.storage.counter);
        self.storage.jobs.insert(id, purpose);
        self.outputs
            .push_back(Output::Store(Job { id, operations }));
    }

    pub(super) fn fail_job(&mut self, job: JobId, reason: String) {
        if let Some(Purpose::SnapshotContents(..)) = self.storage.jobs.get(&job) {
            // Nothing refers to that file yet.
            self.storage.jobs.remove(&job);
            self.abandon_snapshot(self.now, reason);
        } else if self.options.injects(Bug::IgnoresStorageFailure) {
            self.finish_job(job);
        } else {
            self.stop(Stop::Storage(reason));
        }
    }

    pub(super) fn finish_job(&mut self, job: JobId) {
        match self.storage.jobs.remove(&job) {
            Some(Purpose::Open(saved) | Purpose::Roster(saved)) => {
                (self.storage.is_open, self.storage.is_saving_roster) = (true, false);
                self.stalls.roster.finish();
                if saved == self.roster_file() {
                    self.roster.saved();
                    (self.group.has_changed, self.group.has_new_id) = (false, false);
                    self.resume_links();
                }
            }
            Some(Purpose::Journal { io, rewrite }) => {
                self.storage.is_writing = false;
                self.storage.syncs += 1;
                self.stalls.journal.finish();
                self.monitor.finish_write();
                if self.applier.awaited_write.take_if(|it| *it <= io).is_some() {
                    self.load_snapshot();
                }
                // A rewrite may contain no new write.
                self.tell(raft::Input::Persisted { io });
                if let Some(index) = rewrite {
                    self.finish_compaction(index);
                }
            }
            Some(Purpose::JournalPart) => {
                if let Some(copy) = &mut self.storage.copy {
                    copy.is_writing = false;
                }
            }
            Some(Purpose::SnapshotContents(index, file)) => {
                self.start_job(
                    Purpose::OwnSnapshot(index),
                    self.rename_file(file, File::Snapshot(index)),
                );
            }
            Some(Purpose::OwnSnapshot(index)) => self.compact(index),
            Some(Purpose::ReceivedSnapshot(index, sender, message)) => {
                self.snapshots.add_file(index);
                self.receive_message(sender, message);
            }
            Some(Purpose::Cleanup) | None => {}
        }
    }

    fn replace_file(&mut self, to: File, bytes: Vec<u8>) -> Vec<Operation> {
        let file = self.storage.temporary_file();
        let mut operations = vec![Operation::Write { file, bytes }];
        operations.extend(self.commit_file(file, to));
        operations
    }

    fn roster_file(&self) -> RosterFile {
        RosterFile {
            id: self.identity.id,
            disk: self.identity.disk,
            group: self.identity.group,
            random_id: self.group.id,
            profiles: self.group.profiles.clone(),
            disks: self.roster.disks().to_vec(),
            removed: self.roster.removed().to_vec(),
            has_log: true,
            commits_version: !self.version.is_derived,
            has_durable_state: self.durable.is_enabled,
            first_state: self.first_state.record,
            outvoted: self.quarantine.record(),
        }
    }
}
