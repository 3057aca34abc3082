//! The error codes of a replica with tags.

use quorate_replica::{ReplicaError, TagReplicaError};

use crate::error::{Code, QuorateError};

impl From<TagReplicaError> for QuorateError {
    fn from(error: TagReplicaError) -> Self {
        let code = match error {
            TagReplicaError::Replica(ReplicaError::Apply(error)) => return error.into(),
            TagReplicaError::NotMember(_)
            | TagReplicaError::TooManyMembers
            | TagReplicaError::GroupName
            | TagReplicaError::TooLong
            | TagReplicaError::Reserved
            | TagReplicaError::FileOfOtherGroup(_)
            | TagReplicaError::OtherNode(_)
            | TagReplicaError::UnknownWrite(_)
            | TagReplicaError::Replica(ReplicaError::Keyspace(_)) => Code::BadArgument,
            TagReplicaError::Diverged(_) => Code::ReplicaReused,
            TagReplicaError::Log(_)
            | TagReplicaError::Unrecoverable(_)
            | TagReplicaError::Message(_)
            | TagReplicaError::OtherGroup(_)
            | TagReplicaError::Replica(_) => Code::BadBytes,
        };
        QuorateError::new(code, error.to_string())
    }
}
