//! Why a tag node does not start, or fails a request.

use std::{fmt, io};

use quorate_tag_store::{TagStoreError, WriteToken};

use crate::StartError;

/// An error from a [`TagNode`](super::TagNode).
///
/// A write that fails has no effect, except with [`TooFewCopies`](Self::TooFewCopies), [`TagStoreError::NotStored`]
/// and [`Stopped`](Self::Stopped).
#[derive(thiserror::Error)]
#[non_exhaustive]
pub enum TagError {
    /// The directory, the address, the secret or the certificate cannot be used.
    #[error(transparent)]
    Start(#[from] StartError),
    /// The store has refused the log or the request, or could not store a write.
    #[error(transparent)]
    Store(#[from] TagStoreError),
    /// A file in the node's directory cannot be used.
    #[error("cannot use the node's directory: {0}")]
    File(#[from] io::Error),
    /// A list of members lacks this node, or has an invalid address.
    #[error("the members are invalid: {0}")]
    Members(String),
    /// A backup was not restored.
    #[error("nothing was restored: {0}")]
    Restore(&'static str),
    /// Most members no longer count this node as one, so its data is stale and its writes would stay here.
    #[error(
        "the other nodes do not count this one as a member; use another node, \
         or check that this one has their cluster name and is in each one's list of members"
    )]
    Removed,
    /// Too few members have answered before a write, so it was not applied.
    #[error(
        "fewer than {needed} members answer this node, counting itself, so nothing was done; \
         use another node, or set `copies` to 1 to accept writes on a single disk"
    )]
    #[non_exhaustive]
    CutOff {
        /// The number of members that the write needs.
        needed: usize,
    },
    /// This node has stored a write, but too few others have confirmed it in time.
    #[error(
        "this node has stored the write, but {needed} copies were not confirmed in time; it keeps replicating"
    )]
    #[non_exhaustive]
    TooFewCopies {
        /// The number of copies that the write needs.
        needed: usize,
        /// Pass it to [`wait_for`](super::TagNode::wait_for) to wait longer.
        token: WriteToken,
    },
    /// The node has stopped.
    #[error("the node has stopped; use another node")]
    Stopped,
}

/// Shows the message, because this is what the operator sees when `main` returns the error.
impl fmt::Debug for TagError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
