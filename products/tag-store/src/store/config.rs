//! The name, the members and the limits of a cluster of tag stores.

use alloc::string::String;
use alloc::vec::Vec;

use quorate_base::{Micros, NodeId};
use quorate_replica::ReplicaConfig;

use super::TagStoreError;

const NAME_BYTES: usize = 64;

/// The settings for [`TagStore::open_named`](crate::TagStore::open_named), which has an example.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ClusterConfig {
    /// The cluster's name, of 1 to 64 bytes. Give every cluster its own, because nothing else tells them apart.
    pub name: String,
    /// All nodes of the cluster, including this one. Messages from any other are refused.
    pub members: Vec<NodeId>,
    /// The silence after which a peer raises an alarm, and a transfer moves to another. The default is 15 seconds.
    pub peer_timeout: Micros,
    /// The limit for a key, and for the operation on it, such as a tag's value. The default is 64 KiB.
    pub max_value_bytes: usize,
    /// The limit for a message that this node sends. The default is 1 MiB, and the minimum 4 KiB.
    ///
    /// A write may have half of this size, counting 32 bytes more for each mutation and each item of a list.
    /// A commit handles an eighth of it for each transfer or rewrite of the log.
    pub max_message_bytes: usize,
    /// The least number of tombstones to keep for readers that resume, even if every member has them. The default is 0.
    ///
    /// The newest are kept, until they are as old as [`retention`](quorate_crdt::PruneOptions::retention). With 0, a
    /// node keeps those of the last minute, within [`max_tombstones`](quorate_crdt::PruneOptions::max_tombstones).
    pub history: usize,
    /// The types of the keys, and the settings for syncing and pruning. `members` replaces its `contacts` and `fanout`.
    pub replica: ReplicaConfig,
}

impl ClusterConfig {
    /// Returns the default settings for a cluster with this name and these nodes.
    pub fn new(name: impl Into<String>, members: impl IntoIterator<Item = NodeId>) -> Self {
        Self {
            name: name.into(),
            members: members.into_iter().collect(),
            peer_timeout: Micros::from_secs(15),
            max_value_bytes: 64 << 10,
            max_message_bytes: 1 << 20,
            history: 0,
            replica: ReplicaConfig::default(),
        }
    }

    pub(super) fn check(&self) -> Result<(), TagStoreError> {
        let rule = if !(1..=NAME_BYTES).contains(&self.name.len()) {
            "the cluster's name must have 1 to 64 bytes"
        } else if self.max_message_bytes < 4 << 10 {
            "`max_message_bytes` must be at least 4096"
        } else if self.peer_timeout.0 / 10 < self.replica.sync_interval.0.max(1) {
            "`peer_timeout` must be at least ten times `sync_interval`"
        } else {
            return Ok(());
        };
        Err(TagStoreError::Config { rule })
    }

    /// How long to wait for a peer whose work another can do.
    pub(super) fn patience(&self) -> Micros {
        Micros(self.peer_timeout.0 / 3)
    }

    /// The budget of one commit for one kind of background work. `arrived` is the work that was added since the last.
    pub(super) fn budget(&self, arrived: usize) -> usize {
        // With a fixed budget, a busy node would never finish.
        (self.max_message_bytes / 8).max(2 * arrived)
    }

    /// The size at which writes stop sharing a message. On a slow link, a long message would look like silence.
    pub(super) fn usual_message_bytes(&self) -> usize {
        (self.max_message_bytes / 4).min(32 << 10)
    }
}
