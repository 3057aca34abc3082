//! Recovery: what a node finds in its directory.

use alloc::collections::BTreeSet;

use quorate_base::NodeId;
use quorate_raft::Restored;

use crate::entry::{founded_group, is_restored};
use crate::error::OpenError;
use crate::outvoted::Outvoted;
use crate::roster_file::{FirstStateRecord, RosterFile};

/// The checked contents of a node's directory. The default value is an empty directory.
#[derive(Clone, Debug, Default)]
pub struct Stored {
    pub(crate) restored: Restored,
    pub(crate) roster: Option<RosterFile>,
    pub(crate) snapshots: BTreeSet<u64>,
    /// It is present if the snapshot at index 0 has been stored.
    pub(crate) first_state: Option<FirstStateRecord>,
    /// Whether the journal has a record.
    pub(crate) is_created: bool,
    /// Whether it is the result of [`Stored::into_new_group`].
    pub(crate) is_new_group: bool,
    pub(crate) torn_bytes: usize,
    pub(crate) state: State,
    /// See [`Stored::attach_data_without_bookmark`].
    pub(crate) has_data_without_bookmark: bool,
    /// The application version at which the directory last ran, or 0 if that is unknown.
    pub(crate) last_version: u32,
    /// The difference for which the directory's node has stopped.
    pub(crate) outvoted: Option<Outvoted>,
}

/// What a node does with the state that it finds at its start.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum State {
    /// The state does not survive restarts.
    #[default]
    Disposable,
    /// It is durable, but must be loaded from the snapshot and the log first.
    Rebuilt,
    Resumed,
    /// It does not belong to this log.
    Foreign,
}

impl Stored {
    /// Checks the contents of [`File::Journal`](crate::File::Journal) and [`File::Roster`](crate::File::Roster), which
    /// are `None` if the file does not exist. `snapshots` are the indexes of the snapshot files.
    ///
    /// # Errors
    ///
    /// If a file is damaged or missing, so that the node may have lost something that it acknowledged.
    pub fn read(
        journal: Option<&[u8]>,
        roster: Option<&[u8]>,
        snapshots: impl IntoIterator<Item = u64>,
    ) -> Result<Self, OpenError> {
        let stored = Self::read_log(journal, roster, index_set(snapshots))?;
        // A new node would delete the snapshot, which may be all that is left of the data.
        if !stored.is_created && stored.roster.is_none() && !stored.snapshots.is_empty() {
            return Err(OpenError::EmptyJournal);
        }
        match stored.missing_snapshot() {
            Some(index) if !stored.has_durable_state() => Err(OpenError::MissingSnapshot(index)),
            _ => Ok(stored),
        }
    }

    /// Reads a directory whose snapshot may be missing.
    pub(crate) fn read_log(
        journal: Option<&[u8]>,
        roster: Option<&[u8]>,
        snapshots: BTreeSet<u64>,
    ) -> Result<Self, OpenError> {
        let roster = roster.map(RosterFile::decode).transpose();
        let roster = roster.map_err(OpenError::DamagedRoster)?;
        if journal.is_none() && (roster.is_some() || !snapshots.is_empty()) {
            return Err(OpenError::MissingJournal);
        }
        let journal = journal.unwrap_or_default();
        let (restored, intact_bytes) = Restored::replay(journal)?;
        if intact_bytes == 0 && roster.as_ref().is_some_and(|roster| roster.has_log) {
            return Err(OpenError::EmptyJournal);
        }
        Ok(Self {
            restored,
            first_state: match &roster {
                Some(roster) => roster.first_state,
                None => FirstStateRecord::of_files(snapshots.contains(&0)),
            },
            last_version: roster.as_ref().map_or(0, RosterFile::version),
            outvoted: roster.as_ref().and_then(|it| it.outvoted),
            roster,
            snapshots,
            is_created: intact_bytes > 0,
            is_new_group: false,
            torn_bytes: journal.len() - intact_bytes,
            state: State::Disposable,
            has_data_without_bookmark: false,
        })
    }

    /// Declares that the application's store has data, but no bookmark or an empty one.
    /// [`Node::create`](crate::Node::create) and [`Stored::into_new_group`] then refuse to start.
    pub fn attach_data_without_bookmark(&mut self) {
        self.has_data_without_bookmark = true;
    }

    /// A new node has not written that data, and would erase it. After a restart, it is the node's own.
    pub(crate) fn check_empty(&self) -> Result<(), OpenError> {
        if self.has_data_without_bookmark {
            return Err(OpenError::StoreNotEmpty);
        }
        Ok(())
    }

    /// Checks that the state from which the log continues is at hand.
    pub(crate) fn check_state(&self) -> Result<(), OpenError> {
        match (self.state, self.missing_snapshot()) {
            (State::Foreign, _) => Err(OpenError::OtherState),
            (State::Resumed, _) | (_, None) => Ok(()),
            (State::Disposable, Some(index)) if !self.has_durable_state() => {
                Err(OpenError::MissingSnapshot(index))
            }
            (_, Some(index)) => Err(OpenError::MissingState(index)),
        }
    }

    pub(crate) fn missing_snapshot(&self) -> Option<u64> {
        let index = self.restored.snapshot.position.index;
        (self.has_snapshot() && !self.snapshots.contains(&index)).then_some(index)
    }

    /// Returns whether the log continues from a stored state, at the snapshot index of [`Stored::raft`]. Otherwise it
    /// continues from the state that the program supplies.
    pub fn has_snapshot(&self) -> bool {
        // Nothing depends on the first state of an unused directory, so the operator can still correct it.
        self.restored.snapshot.position.index > 0
            || (self.first_state.is_some() && !self.is_unused())
    }

    pub(crate) fn has_durable_state(&self) -> bool {
        self.roster.as_ref().is_some_and(|it| it.has_durable_state)
    }

    /// Returns whether the directory holds a node, so that [`Node::open`](crate::Node::open) accepts it.
    pub fn is_created(&self) -> bool {
        self.is_created
    }

    /// Returns whether the directory holds no term, entry or snapshot, so that [`Node::create`](crate::Node::create)
    /// accepts it.
    pub fn is_unused(&self) -> bool {
        let restored = &self.restored;
        restored.hard_state.term == 0
            && restored.entries.is_empty()
            && restored.snapshot.position.index == 0
    }

    /// Returns the size of a last write that a crash interrupted. It was never acknowledged, and is discarded.
    pub fn torn_bytes(&self) -> usize {
        self.torn_bytes
    }

    /// Returns the ID of the node, if the directory has a roster.
    pub fn id(&self) -> Option<NodeId> {
        Some(self.roster.as_ref()?.id)
    }

    /// Returns the random ID of the group, if the directory has one.
    pub fn group(&self) -> Option<u64> {
        match &self.roster {
            Some(roster) => roster.random_id,
            // A restore writes the journal before the roster.
            None => {
                founded_group(self.restored.entries.last()?.payload()).filter(|id| is_restored(*id))
            }
        }
    }

    /// Returns the Raft state that the journal holds.
    pub fn raft(&self) -> &Restored {
        &self.restored
    }
}

/// `collect` would sort first, and that code would enlarge the WebAssembly module.
pub(crate) fn index_set(indexes: impl IntoIterator<Item = u64>) -> BTreeSet<u64> {
    let mut set = BTreeSet::new();
    set.extend(indexes);
    set
}
