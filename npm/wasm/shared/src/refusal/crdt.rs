//! The error codes of the CRDTs.

use quorate_crdt::doc::DocError;
use quorate_crdt::sync::SyncError;
use quorate_crdt::{
    AnswerError, ApplyError, CounterError, EncodingError, LoadError, ReconcileError, ReplicaError,
    StoreError, TagReplicaError, WriteError,
};

use crate::error::{Code, QuorateError};

impl From<EncodingError> for QuorateError {
    fn from(error: EncodingError) -> Self {
        QuorateError::new(Code::BadBytes, error.to_string())
    }
}

impl From<LoadError> for QuorateError {
    fn from(error: LoadError) -> Self {
        QuorateError::new(Code::BadBytes, error.to_string())
    }
}

impl From<ApplyError> for QuorateError {
    fn from(error: ApplyError) -> Self {
        let code = match error {
            ApplyError::Gap { .. } => Code::Gap,
            ApplyError::OwnEventsAhead { .. } => Code::ReplicaReused,
            ApplyError::WrongEpoch { .. }
            | ApplyError::NotActive { .. }
            | ApplyError::Joining { .. }
            | ApplyError::OutsideContext { .. }
            | ApplyError::ZeroCounter { .. }
            | ApplyError::OutOfOrder { .. }
            | ApplyError::EmptyTombstone { .. }
            | ApplyError::CrossedBounds
            | ApplyError::NotOpen { .. }
            | ApplyError::RemovedLive { .. }
            | ApplyError::Foreign(_) => Code::BadBytes,
        };
        QuorateError::new(code, error.to_string())
    }
}

impl From<AnswerError> for QuorateError {
    fn from(error: AnswerError) -> Self {
        match error {
            AnswerError::Refused(error) => error.into(),
            _ => QuorateError::new(Code::ReplicaReused, error.to_string()),
        }
    }
}

impl From<ReconcileError> for QuorateError {
    fn from(error: ReconcileError) -> Self {
        match error {
            ReconcileError::Refused(error) => error.into(),
            _ => QuorateError::new(Code::ReplicaReused, error.to_string()),
        }
    }
}

impl From<StoreError> for QuorateError {
    fn from(error: StoreError) -> Self {
        QuorateError::new(Code::ReplicaReused, error.to_string())
    }
}

impl From<CounterError> for QuorateError {
    fn from(error: CounterError) -> Self {
        match error {
            CounterError::Overflow { .. } => QuorateError::new(Code::Overflow, error.to_string()),
            CounterError::Store(error) => error.into(),
        }
    }
}

impl From<WriteError> for QuorateError {
    fn from(error: WriteError) -> Self {
        match error {
            WriteError::Clock(_) => QuorateError::new(Code::Overflow, error.to_string()),
            WriteError::Store(error) => error.into(),
        }
    }
}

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

impl From<TagReplicaError> for QuorateError {
    fn from(error: TagReplicaError) -> Self {
        let code = match error {
            TagReplicaError::Replica(ReplicaError::Apply(error)) => return error.into(),
            TagReplicaError::NotMember(_)
            | TagReplicaError::TooManyMembers
            | TagReplicaError::TooLong
            | TagReplicaError::OtherNode(_)
            | TagReplicaError::UnknownWrite(_)
            | TagReplicaError::Replica(ReplicaError::Keyspace(_)) => Code::BadArgument,
            TagReplicaError::Diverged(_) => Code::ReplicaReused,
            TagReplicaError::Log(_) | TagReplicaError::Message(_) | TagReplicaError::Replica(_) => {
                Code::BadBytes
            }
        };
        QuorateError::new(code, error.to_string())
    }
}
