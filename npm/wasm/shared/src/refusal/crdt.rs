//! The error codes of the CRDTs.

use quorate_crdt::{
    AnswerError, ApplyError, CounterError, EncodingError, LoadError, ReconcileError, StoreError,
    WriteError,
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
