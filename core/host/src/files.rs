//! The files of a node's directory, and the operations on them that a driver performs.

use alloc::vec::Vec;
use core::fmt;

/// The start of the name of every unfinished file. Remove such files before you open a node.
pub const TEMPORARY_PREFIX: &str = "new-";

/// A file in a node's directory. It displays as its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum File {
    /// The Raft log, term and vote.
    Journal,
    /// The node's identity and roster.
    Roster,
    /// The snapshot at a log index.
    Snapshot(u64),
    /// An unfinished file. The node chooses the number.
    Temporary(u64),
    /// A snapshot that is arriving from a peer. The driver chooses a new number for each.
    Incoming(u64),
}

impl File {
    /// Returns the log index in the name of a snapshot file, or `None` for any other name.
    pub fn snapshot_index(name: &str) -> Option<u64> {
        name.strip_prefix("snapshot-")?.parse().ok()
    }
}

impl fmt::Display for File {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Journal => f.write_str("journal"),
            Self::Roster => f.write_str("node.json"),
            Self::Snapshot(index) => write!(f, "snapshot-{index}"),
            Self::Temporary(number) => write!(f, "{TEMPORARY_PREFIX}{number}"),
            Self::Incoming(number) => write!(f, "{TEMPORARY_PREFIX}incoming-{number}"),
        }
    }
}

/// One operation on the file system. Only [`Operation::Sync`] and [`Operation::SyncDirectory`] make anything durable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Operation {
    /// Creates a file, or replaces its contents.
    Write {
        /// The file to write.
        file: File,
        /// Its new contents.
        bytes: Vec<u8>,
    },
    /// Appends to an existing file. If you keep the file open, reopen it after a rename has replaced it.
    Append {
        /// The file to extend.
        file: File,
        /// The bytes to add.
        bytes: Vec<u8>,
    },
    /// Makes the contents and the length of a file durable, as `fdatasync` does.
    Sync(File),
    /// Renames a file, and atomically replaces any file that has the new name.
    Rename {
        /// The old name.
        from: File,
        /// The new name.
        to: File,
    },
    /// Removes a file, if it exists.
    Remove(File),
    /// Makes the names in the directory durable.
    SyncDirectory,
}

/// The node's ID of a [`Job`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct JobId(pub u64);

/// File operations to perform in order. Stop at the first one that fails.
///
/// Jobs are independent of each other. Run them concurrently, so that the journal does not wait while a large snapshot
/// is synced. At most one job uses the journal at a time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Job {
    /// The ID to report in [`Input::Stored`](crate::Input::Stored) or
    /// [`Input::StorageFailed`](crate::Input::StorageFailed).
    pub id: JobId,
    /// The operations.
    pub operations: Vec<Operation>,
}
