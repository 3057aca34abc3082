//! A replica together with its log, its index and its housekeeping, so that a host only moves bytes.

use alloc::vec::Vec;
use core::mem;

use super::{
    Alarm, ChangeLog, ChangeLogError, Input, Mutation, Persist, Replica, ReplicaConfig,
    ReplicaError, SyncMessage,
};
use crate::keyspace::{Keyspace, Query, TagIndex};
use crate::{Dot, EncodingError, Micros, NodeId, ReplicaId, Store};

/// The log is replaced when its changes outweigh its snapshot, and this many bytes.
const SMALL_LOG: usize = 64 << 10;
/// The number of sync intervals between two prunings of confirmed and old tombstones.
const PRUNE_INTERVALS: u64 = 25;

/// A durable, indexed [`Keyspace`] that replicates between servers. You provide one file, a network and the time.
///
/// Every node accepts writes, also while the others are down. The store restarts safely from any copy of its log,
/// compacts the log, updates its index and prunes its tombstones. Drive it in a loop:
///
/// 1. Call [`write`](Self::write) and [`receive`](Self::receive) for everything that has arrived.
/// 2. Call [`commit`](Self::commit), and send the messages that it returns. The writes are now durable on this node.
/// 3. Wait for more input, but not beyond [`Replica::next_deadline`].
///
/// ```
/// use quorate::crdt::keyspace::{Operation, Query, TagName};
/// use quorate::crdt::{Mutation, ReplicaConfig, TagStore};
/// use quorate::{Micros, NodeId};
///
/// let random = || [7; 8]; // Use `getrandom` in a real program.
/// let mut file = Vec::new();
/// let mut store = TagStore::open(ReplicaConfig::default(), NodeId(1), &file, Micros(1), random())?;
///
/// let tier = TagName::new("storage:tier")?;
/// let operation = Operation::Tag { name: tier.clone(), value: "cold".into(), source: "scanner".into() };
/// store.write(Micros(2), Mutation::Apply { key: "photo.jpg".into(), operation })?;
/// store.commit(Micros(2), |write| {
///     if write.replaces {
///         file.clear();
///     }
///     std::io::Write::write_all(&mut file, write.bytes)
/// })?;
///
/// let store = TagStore::open(ReplicaConfig::default(), NodeId(1), &file, Micros(3), random())?;
/// assert_eq!(store.find(&Query::equals(tier, "cold")), [b"photo.jpg"]);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug)]
#[non_exhaustive]
pub struct TagStore {
    replica: Replica,
    index: TagIndex,
    unwritten: Vec<Persist>,
    /// How many bytes may still be appended to the log. `None` if its end is unknown, and may be torn.
    room: Option<usize>,
    outbox: Vec<(NodeId, Vec<u8>)>,
    pruned_at: Micros,
    alarm: Option<Alarm>,
}

/// Bytes that a [`TagStore`] needs in its log file. Sync the file before you report success.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct LogWrite<'a> {
    /// The bytes to write.
    pub bytes: &'a [u8],
    /// Whether they replace the file, instead of being appended.
    ///
    /// Replace it atomically: write and sync a temporary file, rename it, and sync the directory.
    pub replaces: bool,
}

/// An error from a [`TagStore`]. Its data is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum TagStoreError {
    /// The log is damaged, or in a newer format.
    #[error("{0}; restore a backup, or move the log away to fill this node from its peers")]
    Log(#[from] ChangeLogError),
    /// The log belongs to a [`Replica`] with a membership table.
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
}

impl TagStore {
    /// Opens a node's store from the contents of its log, which are empty for a new node.
    ///
    /// The log may be a backup of any age, even that of another node. Pass new random bytes on every start. List the
    /// cluster's nodes in [`ReplicaConfig::contacts`], as [`ReplicaId::first`]. Every write is pushed to all of them.
    ///
    /// # Errors
    ///
    /// Fails if the log is damaged, is in a newer format, or has a membership table.
    pub fn open(
        mut config: ReplicaConfig,
        node: NodeId,
        log: &[u8],
        now: Micros,
        random: [u8; 8],
    ) -> Result<Self, TagStoreError> {
        let id = ReplicaId::first(node);
        let (mut store, bytes) = match log {
            [] => (Store::new(id), 0),
            _ => ChangeLog::read(log).map(|read| (read.store, log.len() - read.whole))?,
        };
        // Nothing is written under this ID, so it is safe to take it from any state.
        if !store.take_over(Dot::new(id, store.context().get(id))) {
            return Err(TagStoreError::Managed);
        }
        config.fanout = config.fanout.max(config.contacts.len());
        Ok(Self {
            index: TagIndex::build(&store),
            replica: Replica::restart(config, store, now, random),
            unwritten: Vec::new(),
            room: None,
            outbox: Vec::new(),
            pruned_at: now,
            alarm: (bytes > 0).then_some(Alarm::TornLog { bytes }),
        })
    }

    /// Applies a write. Reads show it at once, and the next [`commit`](Self::commit) makes it durable.
    ///
    /// # Errors
    ///
    /// Fails if the mutation is invalid, or exceeds the metadata budget.
    pub fn write(&mut self, now: Micros, mutation: Mutation) -> Result<(), TagStoreError> {
        self.step(now, Input::Mutate(mutation))
    }

    /// Handles a message that another node's [`commit`](Self::commit) returned.
    ///
    /// # Errors
    ///
    /// Fails if the message is invalid, or shows that the two nodes have diverged. You can keep using the store.
    pub fn receive(
        &mut self,
        now: Micros,
        from: NodeId,
        bytes: &[u8],
    ) -> Result<(), TagStoreError> {
        let (from, message) = (ReplicaId::first(from), SyncMessage::decode(bytes)?);
        self.step(now, Input::Receive { from, message })
    }

    /// Runs the timers, stores all changes with at most one call of `write`, and returns the messages to send.
    ///
    /// Messages may be lost, repeated or reordered. Drop them if their node is unreachable.
    ///
    /// # Errors
    ///
    /// Returns the error of `write`. The changes then stay in memory, and the next commit replaces the log.
    pub fn commit<E>(
        &mut self,
        now: Micros,
        write: impl FnOnce(LogWrite<'_>) -> Result<(), E>,
    ) -> Result<Vec<(NodeId, Vec<u8>)>, E> {
        self.step(now, Input::Tick).expect("a tick cannot fail");
        let interval = self
            .replica
            .config
            .sync_interval
            .0
            .saturating_mul(PRUNE_INTERVALS);
        if now.0.abs_diff(self.pruned_at.0) >= interval {
            self.pruned_at = now;
            self.step(now, Input::Prune).expect("pruning cannot fail");
        }
        if !self.unwritten.is_empty() || self.room.is_none() {
            self.write_log(write)?;
            let io = self.replica.last_io;
            self.step(now, Input::Persisted { io })
                .expect("the write was requested");
        }
        Ok(mem::take(&mut self.outbox))
    }

    /// Returns the keys of the objects that match a query, in order. See [`TagIndex::find`].
    pub fn find(&self, query: &Query) -> Vec<Vec<u8>> {
        self.index.find(self.replica.store(), query)
    }

    /// Returns a read-only view of the keys, with their values and tags.
    pub fn keyspace(&self) -> Keyspace<'_> {
        self.replica.keyspace()
    }

    /// Returns the replica, for its next deadline, its tombstones and what its peers have acknowledged.
    pub fn replica(&self) -> &Replica {
        &self.replica
    }

    /// Returns the latest problem that needs an operator, if there was one since the last call.
    pub fn take_alarm(&mut self) -> Option<Alarm> {
        self.alarm.take()
    }

    fn write_log<E>(&mut self, write: impl FnOnce(LogWrite<'_>) -> Result<(), E>) -> Result<(), E> {
        let mut bytes = ChangeLog::record(&mem::take(&mut self.unwritten));
        // If `write` fails, `room` stays empty. A record after a torn one would make the log unreadable.
        let room = self
            .room
            .take()
            .and_then(|room| room.checked_sub(bytes.len()));
        if room.is_none() {
            bytes = ChangeLog::start(self.replica.store());
        }
        write(LogWrite {
            bytes: &bytes,
            replaces: room.is_none(),
        })?;
        self.room = room.or(Some(bytes.len().max(SMALL_LOG)));
        Ok(())
    }

    fn step(&mut self, now: Micros, input: Input) -> Result<(), TagStoreError> {
        let result = self.replica.step(now, input).map(drop);
        let Replica {
            store,
            effects,
            alarm,
            ..
        } = &mut self.replica;
        if alarm.is_some() {
            self.alarm = alarm.take();
        }
        result?;
        if let Some(event) = &effects.event {
            self.index.note_event(store, event);
        }
        for report in &effects.merged {
            self.index.note_merge(store, report);
        }
        self.unwritten.extend(effects.persist.take());
        for envelope in effects.send.drain(..) {
            self.outbox
                .push((envelope.to.node, envelope.message.encode()));
        }
        effects
            .diverged_from
            .map_or(Ok(()), |peer| Err(TagStoreError::Diverged(peer)))
    }
}
