//! The errors of directories and connections.

use std::fmt::Display;

use quorate_doc::sync::SyncError;

/// A failure of a directory or a connection. Its message starts with the path or the URL.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct Error {
    kind: ErrorKind,
    message: String,
}

/// The category of an [`Error`]. The names follow the error codes of the npm package.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ErrorKind {
    /// The URL is invalid, or names another document than an earlier one did.
    BadArgument,
    /// A log or a message is damaged, or a newer version wrote it.
    BadBytes,
    /// The document or the connection was closed first.
    Closed,
    /// This process or another one has the directory open.
    DirectoryInUse,
    /// The client sends faster than the server allows.
    RateLimited,
    /// The server ignores this client's edits.
    ReadOnly,
    /// The server refused the client permanently, for example for a wrong token or a deleted document.
    Refused,
    /// The directory or the server's storage cannot be read or written.
    StorageFailed,
    /// Syncing makes no progress.
    SyncStuck,
    /// The token has expired.
    TokenExpired,
    /// The document or a message exceeds a limit of the server.
    TooLarge,
    /// The server cannot be reached, or the token function failed.
    Unavailable,
    /// The server, the operating system or this build lacks a feature.
    Unsupported,
}

impl Error {
    pub(crate) fn new(kind: ErrorKind, place: impl Display, what: impl Display) -> Self {
        let message = format!("{place}: {what}");
        Self { kind, message }
    }

    /// Returns the category, for deciding what to do next.
    pub fn kind(&self) -> ErrorKind {
        self.kind
    }
}

impl ErrorKind {
    /// Classifies an error of a client's link, which has no limits and does not depend on storage.
    pub(crate) fn of_link(error: &SyncError) -> Self {
        match error {
            SyncError::Encoding(_) | SyncError::UnknownMessage(_) => Self::BadBytes,
            _ => Self::SyncStuck,
        }
    }
}
