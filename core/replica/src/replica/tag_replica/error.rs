//! The errors of a [`TagReplica`].

use alloc::string::String;

use quorate_base::NodeId;
use quorate_crdt::EncodingError;

use super::{LONGEST_GROUP, LONGEST_TEXT, TagReplica};
use crate::replica::{ChangeLogError, ReplicaError};

/// The reason why a [`TagReplica`] refused a call. Its tags are unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TagReplicaError {
    /// A node is missing from the list of members.
    #[error("node {} is not among the members: give all replicas the same list", .0.0)]
    NotMember(NodeId),
    /// The name of the group is empty or too long.
    #[error("the name of a group must have 1 to {LONGEST_GROUP} bytes")]
    GroupName,
    /// The list of members is too long.
    #[error("a group has at most {} members", TagReplica::MOST_MEMBERS)]
    TooManyMembers,
    /// The name of an object or a tag is too long.
    #[error("the name of an object and a tag may each have at most {LONGEST_TEXT} bytes")]
    TooLong,
    /// The name of an object is one that the keyspace reserves.
    #[error("the name of an object must not start with a zero byte")]
    Reserved,
    /// The file belongs to the group with this name.
    #[error("this is a file of the group `{0}`: pass that name, or use another storage")]
    FileOfOtherGroup(String),
    /// The file belongs to another member.
    #[error("this is the file of node {}: pass this node's own file, or none", .0.0)]
    OtherNode(NodeId),
    /// The file cannot be read.
    #[error("{0}; if no newer version wrote the file, call `recover`, which drops that record")]
    Log(#[from] ChangeLogError),
    /// Dropping one record does not make the file readable.
    #[error(
        "dropping one record does not repair the file, because {0}; start from a backup or without the file, \
         and the replica gets all tags that its peers have"
    )]
    Unrecoverable(ChangeLogError),
    /// A message cannot be decoded.
    #[error("the bytes are not a message of a replica: {0}")]
    Message(#[from] EncodingError),
    /// A message has the name of another group.
    #[error("node {} belongs to another group: give all members the same `group`", .0.0)]
    OtherGroup(NodeId),
    /// The host has reported a write that is not in flight.
    #[error("write {0} is not in flight: report the `io` of the last write, once")]
    UnknownWrite(u64),
    /// Two replicas have the same events and different tags.
    #[error("node {} has the same version but other tags: restart one of the two without its file", .0.0)]
    Diverged(NodeId),
    /// The replica refused an edit or a message.
    #[error(transparent)]
    Replica(#[from] ReplicaError),
}
