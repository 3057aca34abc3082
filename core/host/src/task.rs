//! The work that a node gives its state machine, and the reports that come back.

use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_raft::sessions::{Outcome, SessionError};

use crate::files::File;
use crate::request::RequestId;

/// Work for the state machine. Perform tasks in order, on another thread if they can be slow.
///
/// If a snapshot cannot be written, call [`Node::abandon_snapshot`](crate::Node::abandon_snapshot). If another task
/// fails, pass [`Input::Stop`](crate::Input::Stop) to the node. Never skip one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Task {
    /// Applies committed entries. [`Replicated::apply`](crate::Replicated::apply) does that and returns the report.
    Apply(Batch),
    /// Writes the current state to a file, without syncing it, and reports [`Report::SnapshotWritten`].
    ///
    /// A new node asks for its first state in this way, at index 0, before it is ready.
    ///
    /// If you write from a frozen view of the state, later tasks can run meanwhile. Reads always can.
    Snapshot {
        /// The last applied index.
        index: u64,
        /// The file to create.
        file: File,
    },
    /// Verifies the [snapshot file](File::Snapshot), replaces the whole state with it, and reports
    /// [`Report::Restored`].
    Restore {
        /// The index of the snapshot.
        index: u64,
    },
    /// Answers these read requests from the current state. There is no report.
    Read(Vec<RequestId>),
}

/// A range of committed log entries.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Batch {
    /// The index and payload of each entry, apart from Raft's internal entries.
    pub entries: Vec<(u64, Arc<[u8]>)>,
    /// The last index of the range.
    pub last_index: u64,
}

/// The result of a [`Task`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Report {
    /// A batch was applied.
    Applied {
        /// The last index of the batch.
        last_index: u64,
        /// The result of each entry. An empty batch has one, which only describes the state.
        entries: Vec<Applied>,
    },
    /// A snapshot file is complete.
    SnapshotWritten {
        /// The size of the file.
        bytes: u64,
        /// A hash of the state to compare with other nodes, if equal states always have equal bytes.
        digest: Option<u64>,
    },
    /// The state was replaced with a snapshot.
    Restored {
        /// The index of the snapshot.
        index: u64,
        /// The size of the file.
        bytes: u64,
    },
}

/// The result of one log entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Applied {
    pub(crate) index: u64,
    /// The number by which the proposing node recognizes its entry.
    pub(crate) mark: u64,
    pub(crate) outcome: Result<Outcome, SessionError>,
    pub(crate) digest: Option<u64>,
    /// The ID of the group, its time and its application version, as of this entry.
    pub(crate) group: Option<u64>,
    pub(crate) time: Micros,
    pub(crate) version: u32,
    /// The approximate size of the encoded session table.
    pub(crate) session_bytes: u64,
}
