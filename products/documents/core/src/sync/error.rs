//! The errors of syncing and loading.

use quorate_base::codec::DecodeError;
use quorate_crdt::{AnswerError, ApplyError, EncodingError, ReconcileError};

/// The reason why an update, a message or stored data was rejected.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum SyncError {
    /// The bytes are damaged, or in a newer format.
    #[error(transparent)]
    Encoding(#[from] EncodingError),
    /// The update cannot be merged, or shows that two programs used one replica ID.
    #[error(transparent)]
    Refused(#[from] AnswerError),
    /// Two documents that used one replica ID could not be reconciled.
    #[error(transparent)]
    Reconcile(#[from] ReconcileError),
    /// The other side sent a kind of message that this version does not know.
    #[error("unknown message kind {0}; if the other side is newer, upgrade this side")]
    UnknownMessage(u8),
    /// The document would grow beyond [`LinkOptions::document_bytes`](super::LinkOptions::document_bytes).
    #[error(
        "the document would exceed its limit of {0} bytes; delete some of it, or raise the limit"
    )]
    TooLarge(usize),
    /// A storage write failed, so the server rejects messages until a write succeeds again.
    #[error("the document cannot be stored at the moment; try again later")]
    StorageFailed,
    /// Repeated sync requests did not make the two sides equal.
    #[error("the two sides still differ after repeated sync requests; reconnect")]
    Stuck,
    /// A client sent a presence message that exceeds the server's limit of 1 MiB.
    #[error("the presence state exceeds 1 MiB; keep large data in the document")]
    PresenceTooLarge,
    /// The presence data on a server would exceed 4 MiB for the connection or 16 MiB for the document.
    #[error(
        "presence exceeds 4 MiB per connection or 16 MiB per document; keep large data in the document"
    )]
    TooMuchPresence,
    /// A client sent a server a message that names more replica IDs than it accepts.
    #[error("the document has too many replica IDs; copy its contents into a new document")]
    TooManyReplicas,
    /// The other side has a copy of a document that was permanently deleted. See
    /// [`refuse_copies_of`](super::SyncedDoc::refuse_copies_of).
    #[error(
        "the document was deleted permanently, and this copy is older; start with an empty document"
    )]
    Deleted,
    /// A row of a [shared log](super::shared) is missing.
    #[error("a row of the log is missing")]
    MissingRow,
    /// A log file is damaged, or a newer version wrote it.
    #[error("the log is damaged at byte {offset}, or a newer version wrote it: {cause}")]
    Log {
        /// The byte offset at which the unreadable record starts.
        offset: usize,
        /// The reason why the record cannot be read.
        cause: EncodingError,
    },
    /// An update has far more tombstones, replica IDs or repeated keys than its document has contents. Only a link
    /// with [`LinkOptions::document_bytes`](super::LinkOptions::document_bytes) checks this.
    #[error(
        "the update has too many tombstones or replica IDs; use smaller transactions, or prune"
    )]
    TooMuchMetadata,
}

impl SyncError {
    /// Returns whether the error means that two programs used one replica ID. Recover with
    /// [`SyncedDoc::reconcile`](super::SyncedDoc::reconcile).
    pub fn is_reused_id(&self) -> bool {
        matches!(
            self,
            Self::Refused(
                AnswerError::Clash { .. } | AnswerError::Refused(ApplyError::OwnEventsAhead { .. })
            )
        )
    }

    /// Whether the update builds on events that have not arrived.
    pub(super) fn is_gap(&self) -> bool {
        matches!(
            self,
            Self::Refused(AnswerError::Refused(ApplyError::Gap { .. }))
        )
    }
}

impl From<DecodeError> for SyncError {
    fn from(error: DecodeError) -> Self {
        Self::Encoding(error.into())
    }
}

impl From<ApplyError> for SyncError {
    fn from(error: ApplyError) -> Self {
        Self::Refused(error.into())
    }
}
