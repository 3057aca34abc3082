//! A voter's disk, which holds the files of its Raft host as bytes.
//!
//! Each job of the host is one request. A crash during a request keeps its first operations and some bytes of the next
//! one, so a later rename may be lost.

use std::collections::BTreeMap;

use quorate_base::Random;
use quorate_host::{File, JobId, OpenError, Operation, Stored};
use quorate_raft::{Membership, Persist, PersistPart, Record, Restored};

use super::{Disk, Image};

/// A voter's disk.
pub(crate) type RaftDisk = Disk<VoterImage>;

/// The files on a voter's disk.
#[derive(Clone, Debug, Default)]
pub(crate) struct VoterImage {
    files: BTreeMap<File, Vec<u8>>,
    /// Whether any Raft write has reached the journal.
    is_used: bool,
    /// Whether the journal has been rewritten to start from a snapshot.
    is_compacted: bool,
}

/// A request to a voter's disk.
#[derive(Clone, Debug)]
pub(crate) struct VoterWrite {
    pub(crate) job: JobId,
    pub(crate) operations: Vec<Operation>,
    /// The Raft writes that the operations make durable, for the observer.
    pub(crate) persists: Vec<Persist>,
    /// The index up to which the log was compacted, if the operations replace the journal.
    pub(crate) compacted: Option<u64>,
}

/// The completion of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct VoterSynced {
    pub(crate) job: JobId,
    /// The number of the last Raft write in the request.
    pub(crate) io: Option<u64>,
    pub(crate) compacted: Option<u64>,
}

/// The Raft writes of a request that survived a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct TornWrite {
    /// The last write that is complete.
    pub(crate) io: Option<u64>,
    /// The complete parts of the next write.
    pub(crate) parts: Vec<PersistPart>,
}

impl VoterImage {
    /// Creates the disk of a node whose group starts with this membership.
    pub(crate) fn fresh(group: Membership) -> Self {
        let journal = Record::Snapshot(Restored::fresh(group).snapshot).encode();
        Self {
            files: [(File::Journal, journal)].into(),
            ..Self::default()
        }
    }

    /// Returns whether Raft has never written to this disk.
    pub(crate) fn is_blank(&self) -> bool {
        !self.is_used
    }

    pub(crate) fn read(&self, file: File) -> Option<&[u8]> {
        self.files.get(&file).map(Vec::as_slice)
    }

    /// Runs the host's recovery on the files.
    pub(crate) fn recover(&self) -> Result<Stored, OpenError> {
        let (journal, roster) = (self.read(File::Journal), self.read(File::Roster));
        Stored::read(journal, roster, self.snapshots())
    }

    /// Returns an index at or before the one from which the node would restart.
    pub(crate) fn oldest_snapshot(&self) -> u64 {
        if self.is_compacted {
            self.snapshots().next().unwrap_or(0)
        } else {
            0
        }
    }

    fn snapshots(&self) -> impl Iterator<Item = u64> {
        self.files.keys().filter_map(|file| match file {
            File::Snapshot(index) => Some(*index),
            _ => None,
        })
    }

    /// Returns the total size of the files.
    pub(crate) fn bytes(&self) -> usize {
        self.files.values().map(Vec::len).sum()
    }

    pub(crate) fn perform(&mut self, operation: Operation) {
        match operation {
            Operation::Write { file, bytes } => drop(self.files.insert(file, bytes)),
            Operation::Append { file, bytes } => self.files.entry(file).or_default().extend(bytes),
            Operation::Rename { from, to } => {
                let bytes = self.files.remove(&from);
                self.files
                    .insert(to, bytes.expect("a file is written before it is renamed"));
            }
            Operation::Remove(file) => drop(self.files.remove(&file)),
            Operation::Sync(_) | Operation::SyncDirectory => {}
        }
    }

    /// Removes unfinished files, as a driver does before it opens a node.
    pub(crate) fn remove_temporary_files(&mut self) {
        let is_temporary = |file: &File| matches!(file, File::Temporary(_) | File::Incoming(_));
        self.files.retain(|file, _| !is_temporary(file));
    }
}

impl Image for VoterImage {
    type Write = VoterWrite;
    type Synced = VoterSynced;
    type Torn = TornWrite;

    fn report(write: &VoterWrite) -> VoterSynced {
        VoterSynced {
            job: write.job,
            io: write.persists.last().map(|persist| persist.io),
            compacted: write.compacted,
        }
    }

    fn write(&mut self, write: VoterWrite) {
        self.is_used |= !write.persists.is_empty();
        self.is_compacted |= write.compacted.is_some();
        for operation in write.operations {
            self.perform(operation);
        }
    }

    fn tear(&mut self, write: VoterWrite, random: &mut Random) -> TornWrite {
        let mut operations = write.operations;
        // An ordinary write spends most of its time on its first append, which holds the records, so the crash hits
        // that. A compaction can be interrupted at any operation.
        let is_append = |operation: &Operation| matches!(operation, Operation::Append { .. });
        let is_compaction = write.compacted.is_some();
        let records_append = if is_compaction {
            None
        } else {
            operations.iter().position(is_append)
        };
        let interrupted = records_append.unwrap_or_else(|| random.index(operations.len()));
        operations.truncate(interrupted + 1);
        let mut whole_records = 0;
        if let Some(Operation::Append { bytes, .. } | Operation::Write { bytes, .. }) =
            operations.last_mut()
        {
            bytes.truncate(random.index(bytes.len() + 1));
            if records_append.is_some() {
                whole_records = count_records(bytes);
            }
        }
        for operation in operations {
            if matches!(
                operation,
                Operation::Rename {
                    to: File::Journal,
                    ..
                }
            ) {
                // The new journal has replaced the old one, so all of its records survive.
                whole_records = usize::MAX;
            }
            self.perform(operation);
        }
        self.is_used |= whole_records > 0 && !write.persists.is_empty();
        TornWrite::of(&write.persists, whole_records)
    }
}

impl TornWrite {
    /// Returns the writes and parts that the first `records` records of `persists` cover.
    fn of(persists: &[Persist], mut records: usize) -> Self {
        let mut torn = Self::default();
        for persist in persists {
            let count = persist.records().count();
            if records < count {
                torn.parts = persist
                    .records()
                    .take(records)
                    .map(|record| part(&record))
                    .collect();
                break;
            }
            records -= count;
            torn.io = Some(persist.io);
        }
        torn
    }
}

fn count_records(mut bytes: &[u8]) -> usize {
    let mut count = 0;
    while let Ok((_, length)) = Record::decode_first(bytes) {
        (bytes, count) = (&bytes[length..], count + 1);
    }
    count
}

fn part(record: &Record) -> PersistPart {
    match record {
        Record::Snapshot(_) | Record::Compaction(_) => PersistPart::Snapshot,
        Record::Truncation { .. } => PersistPart::Truncation,
        Record::Entries { .. } => PersistPart::Entries,
        Record::HardState(_) => PersistPart::HardState,
    }
}

#[cfg(test)]
mod tests;
