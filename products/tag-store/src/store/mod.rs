//! A replica together with its log, its index and its housekeeping, so that a host only moves bytes.
//!
//! - `write`, `token`, `barrier`, `read`, `search`, `changes`, `feed` and `status` are what clients see. `rehearsal`
//!   checks a write before any of it is applied.
//! - `commit` runs the timers and the background work, and `log` makes changes durable.
//! - `history` keeps tombstones for the readers of the feed, and `last_tombstones` finds them by object.
//! - `peer` knows who is at the other end, `connection` what that process has, and `envelope` the messages.
//! - `holders` decides which reports still count, after a peer may have lost its disk.
//! - `fill` merges a peer's snapshot, which arrives as a `stream`, into a `staging` copy.
//! - `migrations` reads the logs that only earlier releases write.
//!
//! Nodes never split a write: a delta is sent whole, and a snapshot is merged into a copy. So each version
//! of a node is a union of versions that nodes had between two writes. Tokens and atomic writes rest on that.

mod barrier;
mod changes;
mod commit;
mod config;
mod connection;
mod envelope;
mod error;
mod feed;
mod fill;
mod history;
mod holders;
mod last_tombstones;
mod log;
mod migrations;
mod monitoring;
mod network;
mod peer;
mod read;
mod rehearsal;
mod search;
mod staging;
mod status;
mod stream;
mod token;
mod write;

use alloc::collections::{BTreeMap, VecDeque};
use alloc::vec::Vec;

pub use barrier::Barrier;
pub use changes::ChangedKeys;
pub use config::ClusterConfig;
pub use error::TagStoreError;
pub use feed::{Feed, FeedCursor, FeedError, FeedPage, FeedReset};
pub use log::{LogFiles, LogWrite};
pub use read::TagSnapshot;
pub use search::TagSearch;
pub use status::{PeerStatus, TagStatus};
pub use token::WriteToken;
pub use write::WriteReceipt;

use quorate_base::{Micros, NodeId};
use quorate_crdt::internal::store::Repacker;
use quorate_crdt::{Dot, ReplicaId, Store, VersionVector};
use quorate_replica::internal::change_log::damaged_record;
use quorate_replica::internal::replica::Monitor;
use quorate_replica::{Alarm, Change, Replica, ReplicaError};

use crate::index::TagIndex;
use changes::Changes;
use fill::{Cancellation, Fill};
use last_tombstones::LastTombstones;
use log::Log;
use network::Early;
use peer::Peer;

/// A durable, indexed [`Keyspace`](crate::keyspace::Keyspace) that replicates between servers. You provide files, a
/// network and the time.
///
/// Every node accepts writes, also while the others are down. The store restarts safely from its log or a backup,
/// compacts the log, updates its index and prunes its tombstones. Start it with [`open_named`](Self::open_named), and
/// drive it in a loop:
///
/// 1. Call [`apply`](Self::apply) and [`receive`](Self::receive) for what has arrived.
/// 2. Call [`commit_to`](Self::commit_to), and send the messages that it returns. If it succeeds, the writes are
///    durable on this node, and [`copies`](Self::copies) counts the other nodes that store them. For a log in memory,
///    [`commit`](Self::commit) is shorter.
/// 3. Log what [`take_alarm`](Self::take_alarm) returns.
/// 4. Wait for more input, but not beyond [`Replica::next_deadline`].
///
/// ```
/// use quorate::crdt::keyspace::{Operation, Query, TagName};
/// use quorate::crdt::{ClusterConfig, Mutation, TagStore};
/// use quorate::{Micros, NodeId};
///
/// let random = || [7; 8]; // Use `getrandom` in a real program.
/// let config = ClusterConfig::new("production", [NodeId(1)]);
/// let mut file = Vec::new();
/// let mut store = TagStore::open_named(config.clone(), NodeId(1), &file, Micros(1), random())?;
///
/// let tier = TagName::new("storage:tier")?;
/// let operation = Operation::Tag { name: tier.clone(), value: "cold".into(), source: "scanner".into() };
/// let receipt = store.apply(Micros(2), &[Mutation::Apply { key: "photo.jpg".into(), operation }])?;
/// store.commit(Micros(2), |write| {
///     if write.replaces {
///         file.clear();
///     }
///     std::io::Write::write_all(&mut file, write.bytes)
/// })?;
/// assert_eq!((receipt.changed, store.copies(receipt.token)?), (1, 1));
///
/// let store = TagStore::open_named(config, NodeId(1), &file, Micros(3), random())?;
/// assert_eq!(store.find_page(&Query::equals(tier, "cold"), None, 100), [b"photo.jpg"]);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug)]
#[non_exhaustive]
pub struct TagStore {
    config: ClusterConfig,
    replica: Replica,
    index: TagIndex,
    last_tombstones: LastTombstones,
    repacker: Repacker,
    log: Log,
    peers: BTreeMap<NodeId, Peer>,
    early: Early,
    fill: Fill,
    /// The number of transfers that this process has requested or served.
    transfers: u64,
    /// The durable versions of two earlier rounds. Acknowledgements omit what has not changed since the first.
    settled: [VersionVector; 2],
    /// The size of the local writes since the last push that their size caused.
    unpushed_bytes: usize,
    /// The version after this session's last write, for which that write's token stands.
    written: VersionVector,
    /// Whether this process has once had everything that the cluster reported to it.
    has_caught_up: bool,
    /// The marker with which this process has told its peers that its disk is new.
    announcement: Option<Dot>,
    changes: Changes,
    alarms: VecDeque<Alarm>,
    monitor: Monitor,
    /// The time for which the node has run, without pauses and jumps of its clock.
    uptime: Micros,
    /// `None` at first, because no peer can answer while the log is being read.
    committed_at: Option<Micros>,
    /// While commits fail: the round of the last attempt, and its error.
    failure: Option<(u64, TagStoreError)>,
    pruned_at: Micros,
    /// The uptime and the version at each periodic pruning of the last minute, oldest first.
    recent_versions: VecDeque<(Micros, VersionVector)>,
}

impl TagStore {
    /// Opens a node of a cluster from the contents of its log, which are empty for a new node.
    ///
    /// To start from a backup of any age, from any node of this cluster, pass it through [`restore`](Self::restore)
    /// first. Pass new random bytes on every start. A new node refuses writes until it
    /// [is ready](TagStatus::is_ready).
    ///
    /// # Errors
    ///
    /// Fails if the configuration is invalid, or the log is damaged, in a newer format, from another cluster or without
    /// a name. [`fork`](Self::fork) gives a log a name.
    pub fn open_named(
        config: ClusterConfig,
        node: NodeId,
        log: &[u8],
        now: Micros,
        random: [u8; 8],
    ) -> Result<Self, TagStoreError> {
        config.check()?;
        let id = ReplicaId::first(node);
        let (log, mut store, torn) = Log::open(&config, log)?;
        // Nothing is written under this ID, so it is safe to take it from any state.
        if !store.take_over(Dot::new(id, store.context().get(id))) {
            return Err(TagStoreError::Managed);
        }
        let mut opened = Self {
            index: TagIndex::build(&store),
            last_tombstones: LastTombstones::default(),
            settled: [store.context().clone(), store.context().clone()],
            replica: history::start_replica(&config, store, now, random),
            config,
            repacker: Repacker::default(),
            log,
            peers: BTreeMap::new(),
            early: Early::default(),
            fill: Fill::default(),
            transfers: 0,
            unpushed_bytes: 0,
            written: VersionVector::new(),
            has_caught_up: false,
            announcement: None,
            changes: Changes::default(),
            alarms: (torn > 0)
                .then_some(Alarm::torn_log(torn))
                .into_iter()
                .collect(),
            monitor: Monitor::new(node),
            uptime: Micros::ZERO,
            committed_at: None,
            failure: None,
            pruned_at: now,
            recent_versions: VecDeque::new(),
        };
        opened.last_tombstones.update(opened.replica.store());
        opened.set_members(opened.config.members.clone())?;
        Ok(opened)
    }

    /// Copies a log for a new cluster: to go back to a backup, or to run a copy for staging.
    ///
    /// Start at least one node of the new cluster from the result. The two clusters refuse each other's logs, messages
    /// and tokens, so a forgotten node cannot undo the rollback. Never use a name twice.
    ///
    /// This also names a [`ChangeLog`](quorate_replica::ChangeLog), or the log of a cluster without a name from version
    /// 0.7.0 or earlier. Fork the log of each of that cluster's nodes with the same name, to keep the writes that only
    /// one has.
    ///
    /// # Errors
    ///
    /// Fails if any part of the log cannot be read, if its node was never ready, or if the name is invalid or one that
    /// the log has or had.
    pub fn fork(log: &[u8], name: &str) -> Result<Vec<u8>, TagStoreError> {
        ClusterConfig::new(name, []).check()?;
        Log::fork(log, name)
    }

    /// Returns the bytes to write before a copy of a log that has `log_bytes` bytes.
    ///
    /// They state the backup's size, so that [`restore`](Self::restore) and [`fork`](Self::fork) refuse it if it is cut
    /// short later. Without them, a copy that ends between two records reads as an older backup.
    pub fn backup_header(log_bytes: u64) -> Vec<u8> {
        log::size_record(log_bytes)
    }

    /// Copies a backup for a node that has lost its log.
    ///
    /// A node that starts from the result is not [ready](TagStatus::is_ready) until it has caught up, like one with an
    /// empty log. From the backup itself it would be ready at once, and could complete a majority that lacks an
    /// acknowledged write.
    ///
    /// # Errors
    ///
    /// Fails if the backup is damaged, or shorter than its [header](Self::backup_header) says.
    pub fn restore(backup: &[u8]) -> Result<Vec<u8>, TagStoreError> {
        Log::restored(backup)
    }

    /// Returns the offset of a log's last record, if that record is damaged and the earlier ones are intact.
    ///
    /// To recover the log, pass the bytes before that offset to [`restore`](Self::restore). The record may have held
    /// an acknowledged write, so the node must catch up like a restored one.
    pub fn damaged_last_record(log: &[u8]) -> Option<usize> {
        let record = damaged_record(log).filter(|record| record.end == log.len());
        record.map(|record| record.start)
    }

    /// Replaces the list of the cluster's nodes. Call it on every node, and pass the same list at the next start.
    ///
    /// # Errors
    ///
    /// Fails if the list lacks this node.
    pub fn set_members(
        &mut self,
        members: impl IntoIterator<Item = NodeId>,
    ) -> Result<(), TagStoreError> {
        let mut members: Vec<NodeId> = members.into_iter().collect();
        members.sort_unstable();
        members.dedup();
        if !members.contains(&self.node()) {
            return Err(TagStoreError::NotMember { node: self.node() });
        }
        self.replica.broadcast_to(&members);
        self.config.members = members;
        self.follow_members();
        Ok(())
    }

    /// Returns the replica, for its next deadline, its version and its tombstones.
    pub fn replica(&self) -> &Replica {
        &self.replica
    }

    fn follow_members(&mut self) {
        let (own, members) = (self.node(), &self.config.members);
        self.monitor.set_members(self.uptime, members);
        self.peers.retain(|node, _| members.contains(node));
        if self
            .fill
            .sender()
            .is_some_and(|node| !members.contains(&node))
        {
            self.fill.cancel(Cancellation::Removed);
        }
        for &node in members.iter().filter(|&&node| node != own) {
            self.peers
                .entry(node)
                .or_insert_with(|| Peer::new(self.uptime));
        }
        self.update_readiness();
    }

    fn node(&self) -> NodeId {
        self.replica.id().node
    }

    fn store(&self) -> &Store {
        self.replica.store()
    }

    /// Runs `act` as one step of the replica, and passes its effects to the index, the log and the peers.
    fn step<T>(
        &mut self,
        now: Micros,
        act: impl FnOnce(&mut Replica, &mut TagIndex) -> Result<T, ReplicaError>,
    ) -> Result<T, TagStoreError> {
        let (result, outcome) = self
            .replica
            .run_step(now, |replica| act(replica, &mut self.index));
        if let Some(alarm) = outcome.alarm {
            self.raise(alarm);
        }
        let store = self.replica.store();
        for report in &outcome.merged {
            self.index.note_merge(store, report);
            self.early.wake();
        }
        for mut change in outcome.changes {
            drop_obsolete(&mut change, store, self.replica.durable());
            self.log.add_change(&change);
            self.changes.note(&change);
            self.fill.follow(change);
        }
        for envelope in outcome.messages {
            if let Some(peer) = self.peers.get_mut(&envelope.to.node) {
                peer.queue(envelope.message);
            }
        }
        match outcome.diverged_from {
            Some(peer) => Err(TagStoreError::Diverged(peer)),
            None => Ok(result?),
        }
    }

    /// The same for a step that cannot fail.
    fn act(&mut self, now: Micros, act: impl FnOnce(&mut Replica)) {
        let result = self.step(now, |replica, _| {
            act(replica);
            Ok(())
        });
        result.expect("only a digest shows a divergence");
    }
}

/// Drops the tombstones and the removed values that were `stored` before. A late message could undo their erasure.
fn drop_obsolete(change: &mut Change, store: &Store, stored: &VersionVector) {
    if let Change::Delta(delta) = change {
        let is_new = |dot| !stored.contains(dot);
        delta
            .live
            .retain(|event| is_new(event.dot) || store.get(event.dot).is_some());
        delta.tombstones.retain(|tombstone| is_new(tombstone.dot));
    }
}
