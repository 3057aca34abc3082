//! The status and the progress of a connection.

use crate::error::Error;

/// Whether a connection has a WebSocket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Status {
    /// It is fetching the token, or opening the WebSocket.
    Connecting,
    /// The WebSocket is open.
    Open,
    /// It waits for the next attempt, or has ended.
    Closed,
}

/// What a status indicator shows.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ConnectionState {
    /// Whether the connection has a WebSocket.
    pub status: Status,
    /// The last error that closed the connection, until it is in sync again.
    pub error: Option<Error>,
    /// Whether the server ignores this client's edits.
    pub is_read_only: bool,
    /// Whether there are edits that the server has not confirmed as stored.
    pub has_unsaved_edits: bool,
}

/// The server's answers, for which `synced` and `saved` wait.
#[derive(Debug, Default)]
pub(super) struct Progress {
    /// The revision up to which the server has stored the document.
    pub(super) stored: u64,
    /// If the last answer was a failure: the revision up to which it applies, and the reason.
    pub(super) failure: Option<(u64, Error)>,
    pub(super) has_synced: bool,
    /// Why no further attempt follows.
    pub(super) ended: Option<Error>,
}
