//! Backups, and how the data of one node becomes a new group.

use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate_base::Random;
use quorate_base::codec::hash;
use quorate_raft::{Entry, EntryKind, HardState, JournalProblem, Membership, Raft, Restored};

use crate::entry::encode_founding;
use crate::error::OpenError;
use crate::journal;
use crate::options::Options;
use crate::roster_file::{FirstStateRecord, RosterFile};
use crate::stored::{Stored, index_set};

/// The committed state of a running node. A backup is a directory with a copy of its snapshot, and its journal.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Backup {
    /// The index of the [snapshot file](crate::File::Snapshot) to copy first. At index 0, it holds the first state.
    ///
    /// If the node has removed that file before you open it, ask for another backup. With a durable state, call
    /// [`Node::prepare_backup`](crate::Node::prepare_backup) first.
    pub snapshot_index: u64,
    /// Whether there is a file to copy. Only a durable state that has its whole log has none.
    pub has_snapshot: bool,
    /// The contents of the file [`Backup::JOURNAL`]. Create it last, and atomically.
    pub journal: Vec<u8>,
}

impl Backup {
    /// The name of a backup's journal. It differs from a node's, because a node that starts from an old copy of its
    /// journal has forgotten its votes.
    pub const JOURNAL: &str = "backup";

    pub(crate) fn of(raft: &Raft, has_first_state: bool) -> Self {
        let mut journal = journal::encode(raft, raft.commit_index());
        // Without the hash, a truncated copy would pass for a write that a crash interrupted.
        journal.extend(hash(&journal).to_be_bytes());
        let snapshot_index = raft.snapshot().position.index;
        Self {
            snapshot_index,
            has_snapshot: snapshot_index > 0 || has_first_state,
            journal,
        }
    }
}

impl Stored {
    /// Checks the contents of [`Backup::JOURNAL`]. `snapshots` are the indexes of the snapshot files beside it.
    fn read_backup(
        contents: &[u8],
        snapshots: impl IntoIterator<Item = u64>,
    ) -> Result<Self, OpenError> {
        let (journal, _) = contents
            .split_last_chunk()
            .filter(|(journal, expected)| hash(journal).to_be_bytes() == **expected)
            .ok_or(OpenError::DamagedBackup)?;
        Self::read(Some(journal), None, snapshots).map_err(|_| OpenError::DamagedBackup)
    }

    /// Reads the source of a restore: the contents of [`Backup::JOURNAL`] if that exists, and otherwise the journal.
    ///
    /// With `up_to`, the entries after that index are dropped, and may be damaged.
    ///
    /// # Errors
    ///
    /// If the requested part of the log is damaged or missing.
    pub fn read_source(
        journal: Option<&[u8]>,
        backup: Option<&[u8]>,
        snapshots: impl IntoIterator<Item = u64>,
        up_to: Option<u64>,
    ) -> Result<Self, OpenError> {
        Self::read_part(journal, backup, &Vec::from_iter(snapshots), up_to)
    }

    /// Reads the [roster](crate::File::Roster) of a restore's source, for
    /// [`Warning::Rollback`](crate::Warning::Rollback) and [`OpenError::Diverged`]. A missing or damaged roster does
    /// not prevent a restore.
    #[must_use]
    pub fn with_source_roster(mut self, roster: Option<&[u8]>) -> Self {
        let roster = roster.and_then(|bytes| RosterFile::decode(bytes).ok());
        self.last_version = roster.as_ref().map_or(0, RosterFile::version);
        self.first_state = self
            .first_state
            .or(roster.as_ref().and_then(|it| it.first_state));
        self.outvoted = roster.and_then(|it| it.outvoted);
        self
    }

    /// It is not generic, so that the WebAssembly module has one copy.
    fn read_part(
        journal: Option<&[u8]>,
        backup: Option<&[u8]>,
        snapshots: &[u64],
        up_to: Option<u64>,
    ) -> Result<Self, OpenError> {
        let contents = backup.or(journal).unwrap_or_default();
        let whole = match backup {
            Some(_) => Self::read_backup(contents, snapshots.iter().copied()),
            // A durable state can take the place of the snapshot. `into_new_group` checks that one of them exists.
            None => Self::read_log(Some(contents), None, index_set(snapshots.iter().copied())),
        };
        let mut stored = match whole {
            Ok(stored) => stored,
            Err(error @ OpenError::DamagedBackup) if up_to.is_none() => return Err(error),
            Err(error) => {
                let intact = Self::read_intact(contents, snapshots).ok_or(error)?;
                if up_to.is_none() {
                    return Err(OpenError::DamagedSource(last_index(&intact.restored)));
                }
                intact
            }
        };
        if let Some(index) = up_to {
            let log = &mut stored.restored;
            let (first, last) = (log.snapshot.position.index, last_index(log));
            if !(first..=last).contains(&index) {
                return Err(OpenError::IndexOutOfRange { first, last });
            }
            log.entries
                .truncate(usize::try_from(index - log.boundary.index).unwrap_or(usize::MAX));
            log.hard_state.commit_index = log.hard_state.commit_index.min(index);
        }
        Ok(stored)
    }

    /// Reads a journal up to its first damaged record. No node may continue from that, because it lacks later votes.
    fn read_intact(journal: &[u8], snapshots: &[u64]) -> Option<Self> {
        let (mut restored, _) = match Restored::replay(journal) {
            Ok(replayed) => replayed,
            Err(error) if matches!(error.problem, JournalProblem::NewerVersion { .. }) => {
                return None;
            }
            Err(error) => Restored::replay(&journal[..error.byte]).ok()?,
        };
        // Quorate 0.3.0 wrote the record of the snapshot after the entries that follow it.
        if restored.snapshot.position.index < restored.boundary.index {
            restored.snapshot.position = restored.boundary;
        }
        // The damaged record may be the one with the term of the last entries.
        let last_term = restored
            .entries
            .last()
            .map_or(restored.boundary.term, Entry::term);
        restored.hard_state.term = restored.hard_state.term.max(last_term);
        let index = restored.snapshot.position.index;
        restored.hard_state.commit_index = restored.hard_state.commit_index.max(index);
        let is_usable = last_index(&restored) > 0;
        is_usable.then(|| Self {
            restored,
            snapshots: index_set(snapshots.iter().copied()),
            first_state: FirstStateRecord::of_files(snapshots.contains(&0)),
            is_created: true,
            ..Self::default()
        })
    }

    /// Turns a backup, or the directory of a stopped node, into a new group whose only voter is the node of `options`.
    ///
    /// Durably copy the [snapshot](Stored::has_snapshot), if any, to an empty directory, and pass the result to
    /// [`Node::open`](crate::Node::open). The new group has its own ID, so the old members and sessions are refused.
    /// Before the node is ready, it applies the log, and takes a snapshot at an index beyond those of the old group.
    ///
    /// # Errors
    ///
    /// If the source holds no log, or lacks the state from which the log continues, or the store has other data.
    /// Also if a majority has outvoted that state.
    pub fn into_new_group(mut self, options: &Options) -> Result<Self, OpenError> {
        self.check_empty()?;
        self.check_state()?;
        self.check_outvoted(options)?;
        let log = &mut self.restored;
        if log.entries.is_empty() && log.snapshot.position.index == 0 {
            return Err(OpenError::NothingToRestore);
        }
        let position = log.snapshot.position;
        let last_term = log.entries.last().map_or(position.term, Entry::term);
        let term = log.hard_state.term.max(last_term) + 1;
        let group = Random::new(options.seed.rotate_left(32)).next_u64() | 1;
        let founding = Entry::new(0, term, EntryKind::Command, encode_founding(group));

        // Entries beyond the commit index are kept, because the leader may have acknowledged them.
        let old = core::mem::take(&mut log.entries)
            .into_iter()
            .chain([founding]);
        let mut hash = position.prefix_hash;
        for (index, entry) in (log.boundary.index + 1..).zip(old) {
            if index <= position.index {
                continue;
            }
            // A membership change would bring old members back.
            let (kind, payload) = match entry.kind() {
                EntryKind::Membership => (EntryKind::NoOp, Arc::default()),
                kind => (kind, Arc::clone(entry.payload())),
            };
            let entry = Entry::new(hash, entry.term(), kind, payload);
            hash = entry.prefix_hash();
            log.entries.push(entry);
        }
        log.boundary = position;
        log.snapshot.membership = Membership::of_voters([options.raft.id])?;
        log.hard_state = HardState {
            term,
            vote: None,
            commit_index: position.index + log.entries.len() as u64,
        };
        self.snapshots.retain(|index| *index == position.index);
        (self.roster, self.outvoted) = (None, None);
        self.is_new_group = true;
        Ok(self)
    }
}

fn last_index(log: &Restored) -> u64 {
    log.boundary.index + log.entries.len() as u64
}
