//! The error codes of Raft.

use quorate_raft::{ConfigError, StepError};

use crate::error::{Code, QuorateError};

impl From<ConfigError> for QuorateError {
    fn from(error: ConfigError) -> Self {
        let code = match error {
            ConfigError::HeartbeatInterval { .. } => {
                return Self::bad_argument(format!("{error}; pass times in microseconds"));
            }
            ConfigError::AppendEntries { .. }
            | ConfigError::NothingInFlight
            | ConfigError::Lease { .. } => Code::BadArgument,
            ConfigError::BrokenChange { .. }
            | ConfigError::SnapshotOutOfPlace { .. }
            | ConfigError::BrokenLog { .. }
            | ConfigError::IndexBeyondLog { .. }
            | ConfigError::OutOfRange { .. } => Code::BadBytes,
        };
        QuorateError::new(code, error.to_string())
    }
}

impl From<StepError> for QuorateError {
    fn from(error: StepError) -> Self {
        let remedy = match error {
            StepError::AppliedOutOfRange {
                index,
                applied_index,
                ..
            } if index < applied_index => {
                ": report `applied` in order. Finish all effects of one step before you take the next"
            }
            _ => "",
        };
        QuorateError::new(code(&error), format!("{error}{remedy}"))
    }
}

fn code(error: &StepError) -> Code {
    match error {
        StepError::NoLeader => Code::NoLeader,
        StepError::NotLeader { .. } => Code::NotLeader,
        StepError::TooMuchUncommitted { .. } | StepError::MembershipPending { .. } => Code::Busy,
        // The host has reported or requested something impossible.
        StepError::BatchSize { .. }
        | StepError::UnknownPeer { .. }
        | StepError::UnknownIo { .. }
        | StepError::AppliedOutOfRange { .. }
        | StepError::SnapshotOutOfRange { .. }
        | StepError::CompactsBeyondSnapshot { .. } => Code::BadArgument,
        // The request may succeed at another time.
        StepError::Removed
        | StepError::Membership(_)
        | StepError::NotTransferable { .. }
        | StepError::NotElectable
        | StepError::LeaseHeld { .. }
        | StepError::NotIdle => Code::ActionRefused,
        // A member that follows the protocol never sends such a message.
        StepError::WrongRecipient { .. }
        | StepError::UnknownSender { .. }
        | StepError::TermOutOfRange { .. }
        | StepError::FromTheFuture { .. }
        | StepError::ImpossiblePosition { .. }
        | StepError::UnknownRound { .. }
        | StepError::EntryTerm { .. }
        | StepError::PrefixHashMismatch { .. }
        | StepError::OverwritesCommitted { .. }
        | StepError::SecondLeader { .. }
        | StepError::CommitBeyondLog { .. }
        | StepError::AnswerBeyondLog { .. }
        | StepError::BrokenChange { .. }
        | StepError::NotAProposal { .. }
        | StepError::QuiescedBeyondLog { .. } => Code::BadMessage,
    }
}
