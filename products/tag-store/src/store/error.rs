//! The errors of a tag store.

use alloc::string::String;

use quorate_base::NodeId;
use quorate_crdt::{EncodingError, ReplicaId};
use quorate_replica::{ChangeLogError, ReplicaError};

/// An error from a [`TagStore`](crate::TagStore). Its data is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum TagStoreError {
    /// The log is damaged, or in a newer format.
    #[error("{0}; restore a backup, or move the log away to fill this node from its peers")]
    Log(#[from] ChangeLogError),
    /// The log belongs to a [`Replica`](quorate_replica::Replica) with a membership table.
    #[error("the log has a membership table; open it with `Replica::restart`")]
    Managed,
    /// The received bytes are not a sync message.
    #[error("the message cannot be read: {0}")]
    Message(#[from] EncodingError),
    /// The replica rejected a write or a message.
    #[error(transparent)]
    Replica(#[from] ReplicaError),
    /// A peer has the same version vector, but other contents.
    #[error(
        "{0} has the same version but other contents; refill one of the two nodes from an empty log"
    )]
    Diverged(ReplicaId),
    /// A setting, or an argument of [`fork`](crate::TagStore::fork), is invalid.
    #[error("{rule}")]
    #[non_exhaustive]
    Config {
        /// The rule that it breaks.
        rule: &'static str,
    },
    /// The log belongs to another cluster.
    #[error(
        "the log belongs to the cluster {name:?}; open it under that name, fork it for a new cluster, \
         or move it away to fill this node from its peers"
    )]
    #[non_exhaustive]
    ForeignLog {
        /// The name in the log.
        name: String,
    },
    /// The log has no cluster name. [`fork`](crate::TagStore::fork) gives it one.
    #[error(
        "the log has no cluster name; if it belongs to this cluster, name it with `TagStore::fork`"
    )]
    UnnamedLog,
    /// A message comes from another cluster.
    #[error(
        "{node} belongs to the cluster {name:?}, and this node does not; check the names and addresses"
    )]
    #[non_exhaustive]
    ForeignPeer {
        /// The sender.
        node: NodeId,
        /// The name in the message.
        name: String,
    },
    /// A sender, or this node itself, is missing from the list of members.
    #[error("{node} is not a member of this cluster; add it to the members, or stop it")]
    #[non_exhaustive]
    NotMember {
        /// The missing node.
        node: NodeId,
    },
    /// The node [is not ready](crate::TagStatus::is_ready) for writes.
    #[error(
        "this node has not received the cluster's data yet; wait, or use another node \
         (a new cluster waits for all of its members, and a new disk for half of the cluster; \
         remove a member that is lost for good)"
    )]
    NotReady,
    /// The last commit has failed, so the node accepts no writes until one succeeds.
    #[error("this node cannot write its log; free some disk space, or use another node")]
    ReadOnly,
    /// A commit has failed. Its writes stay in memory and can reach the peers, so they may or may not survive.
    #[error("cannot write the log: {reason}; the last writes may be lost")]
    #[non_exhaustive]
    NotStored {
        /// The error from [`LogFiles`](crate::LogFiles).
        reason: String,
    },
    /// The log that was passed to [`fork`](crate::TagStore::fork) ends with an unreadable record.
    #[error(
        "the backup is truncated or damaged after byte {whole}; if it was copied from a running node, \
         pass only the bytes before that"
    )]
    #[non_exhaustive]
    TornBackup {
        /// The length of its complete records.
        whole: usize,
    },
    /// A backup ends before the size that its [header](crate::TagStore::backup_header) states.
    #[error(
        "the backup is incomplete: only {whole} of its {size} bytes can be read; copy it again, or use another"
    )]
    #[non_exhaustive]
    ShortBackup {
        /// The length of its complete records.
        whole: usize,
        /// The size that it states.
        size: usize,
    },
    /// A write exceeds a limit of the [`ClusterConfig`](crate::ClusterConfig).
    #[error("the {what} has {bytes} bytes, and the limit is {limit}; split it, or raise the limit")]
    #[non_exhaustive]
    TooLarge {
        /// `key`, `value`, `source` or `write`.
        what: &'static str,
        /// Its size.
        bytes: usize,
        /// The largest size that is allowed.
        limit: usize,
    },
    /// A text is not a [`WriteToken`](crate::WriteToken).
    #[error("the token is malformed; pass it exactly as the server returned it")]
    MalformedToken,
    /// A token comes from a cluster with another name.
    #[error(
        "the token is from a cluster with another name; discard it after a rollback, \
         and otherwise check this node's address and its cluster name"
    )]
    ForeignToken,
}
