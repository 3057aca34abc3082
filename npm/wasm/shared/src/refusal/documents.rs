//! The error codes of documents.

use quorate_doc::doc::DocError;
use quorate_doc::sync::SyncError;

use crate::error::{Code, QuorateError};

impl From<DocError> for QuorateError {
    fn from(error: DocError) -> Self {
        let code = match error {
            DocError::Deleted => Code::Deleted,
            DocError::Occupied { .. } => Code::Occupied,
            DocError::Overflow => Code::Overflow,
            DocError::Store(_) => Code::ReplicaReused,
            _ => Code::BadArgument,
        };
        Self::new(code, error.to_string())
    }
}

impl From<SyncError> for QuorateError {
    fn from(error: SyncError) -> Self {
        let code = match error {
            SyncError::Refused(error) => return error.into(),
            SyncError::Reconcile(error) => return error.into(),
            SyncError::TooLarge(_)
            | SyncError::PresenceTooLarge
            | SyncError::TooMuchPresence
            | SyncError::TooManyReplicas
            | SyncError::TooMuchMetadata => Code::TooLarge,
            SyncError::Deleted => Code::Deleted,
            SyncError::StorageFailed => Code::StorageFailed,
            SyncError::Stuck => Code::SyncStuck,
            _ => Code::BadBytes,
        };
        Self::new(code, error.to_string())
    }
}
