//! A replica in a cluster: a state machine that sends no event before it is durable.
//!
//! # Durability
//!
//! A peer must not see an event that a crash can still lose. Every change therefore gets a number, and the messages
//! that cover it are held until the host reports [`Input::Persisted`]. The host cannot get the order wrong, because it
//! never has a message that must wait.
//!
//! # Anti-entropy
//!
//! In each round, a replica tells a few peers its durable version ([`SyncMessage::Ack`], or a
//! [`SyncMessage::Digest`] of it). A peer that has more responds with a delta, or with a state if it has pruned
//! tombstones that the delta needs. `send` builds these messages, `link` detects their loss, and `flow` picks one
//! sender for a large transfer. A repeated or late message changes nothing.
//!
//! # Membership
//!
//! The host passes in the entries of the membership log ([`Input::Enter`]), and appends those that a replica proposes
//! ([`Effects::propose`]): closes and readmissions. The host decides which replica to fence. It calls
//! [`Table::check`] before it appends any entry.
//!
//! # Alarms
//!
//! Most faults need no operator: a lost message is sent again, and a replica that is behind catches up.
//! [`Replica::alarm`] reports the others, such as a second process with the same ID.

mod alarm;
pub(crate) mod budget;
pub(crate) mod change_log;
mod config;
mod effects;
mod encoding;
mod epochs;
mod flow;
pub(crate) mod hosting;
mod link;
mod message;
pub(crate) mod monitor;
mod peers;
pub(crate) mod pending;
mod proposals;
mod readmission;
mod send;
pub(crate) mod sync;
mod tag_replica;

use alloc::collections::VecDeque;
use alloc::vec::Vec;

pub use alarm::Alarm;
pub use change_log::{ChangeLog, ChangeLogError};
pub use config::ReplicaConfig;
pub use effects::{Change, Effects, Persist, ReplicaError};
pub use message::{Digest, Envelope, Signal, SyncMessage};
#[doc(hidden)]
pub use tag_replica::{
    Call, Stability, TagChange, TagEffects, TagMember, TagReplica, TagReplicaError, TagWrite,
};

use quorate_base::{Micros, Random};
use quorate_crdt::{
    Acks, Bug, Entry, Epoch, Event, HybridClock, PruneTrigger, ReplicaId, Store, Table,
    VersionVector,
};

use super::keyspace::{self, Keyspace, KeyspaceError, MergeMode, Operation, TagScope};
use flow::Flow;
use peers::Peers;
use pending::Pending;
use proposals::Proposals;
use send::Pushed;

/// A local edit to a [`Replica`]'s keyspace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Mutation {
    /// Applies an operation to a key, whose type the registry determines.
    Apply {
        /// The key of the object to change.
        key: Vec<u8>,
        /// The operation to apply to the object.
        operation: Operation,
    },
    /// Sets how all replicas resolve concurrent writes to tags.
    SetMergeMode {
        /// The tag names that the merge mode applies to.
        scope: TagScope,
        /// The merge mode to set.
        mode: MergeMode,
    },
    /// Removes a tag merge mode, so that the default applies.
    ClearMergeMode {
        /// The tag names that the merge mode applies to.
        scope: TagScope,
    },
}

/// An input that drives a CRDT replica through [`Replica::step`], such as a timer tick, a local edit or a peer's
/// message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    /// A timer tick. Pass it when [`Effects::next_deadline`] is reached.
    Tick,
    /// A local edit to the keyspace.
    Mutate(Mutation),
    /// A message received from a peer.
    Receive {
        /// The replica that sent the message.
        from: ReplicaId,
        /// The received message.
        message: SyncMessage,
    },
    /// A report that all write requests up to and including `io` are durable.
    Persisted {
        /// The sequence number of the completed [`Persist`] request.
        io: u64,
    },
    /// The next committed entry of the membership log.
    ///
    /// After a restart, resume with the entry after [`Store::epoch`], because later entries were not applied durably.
    Enter {
        /// The entry's index in the membership log.
        index: Epoch,
        /// The committed membership change.
        entry: Entry,
    },
    /// A request to prune tombstones now.
    Prune,
}

/// A low-level state machine that replicates a [`Keyspace`] across a cluster.
///
/// Pass each [`Input`] to [`step`](Self::step) and carry out the returned [`Effects`]. You provide networking,
/// storage and timers. `TagStore` adds the log, the index and periodic pruning.
/// To sync a document, use `SyncedDoc` instead.
///
/// - **Durability.** The replica holds back messages about a change until you report it durable with
///   [`Input::Persisted`]. A crash therefore cannot cause a dot to be reused. [`ChangeLog`] is a file format for the
///   changes.
/// - **Restarts.** Start with [`restart`](Self::restart), which is safe even if the state is from a backup.
/// - **Sync.** On [`Input::Tick`], the replica compares versions with a few peers. Lost, repeated and late messages
///   do no harm.
/// - **Membership.** If members come and go, append [`Effects::propose`] to a consensus log, and pass the committed
///   entries as [`Input::Enter`]. Call [`Table::check`] before you append an entry.
/// - **Alarms.** After each step, [`alarm`](Self::alarm) reports any problem that needs an operator.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub mod crdt { pub use {quorate_crdt::*, quorate_replica::*}; } }
/// use quorate::crdt::keyspace::Operation;
/// use quorate::crdt::{Input, Mutation, Replica, ReplicaConfig, ReplicaId, Store};
/// use quorate::{Micros, NodeId};
///
/// let id = ReplicaId::first(NodeId(1));
/// let random = [7; 8]; // Use `getrandom` in a real program.
/// let mut replica = Replica::restart(ReplicaConfig::default(), Store::new(id), Micros::ZERO, random);
///
/// // By default, every key holds a register.
/// let operation = Operation::Write { value: b"hello".to_vec() };
/// let write = Mutation::Apply { key: b"motd".to_vec(), operation };
/// let effects = replica.step(Micros(1), Input::Mutate(write))?;
///
/// // Write `persist.changes` to disk, then report that they are durable.
/// let persist = effects.persist.take().expect("a change to store");
/// replica.step(Micros(2), Input::Persisted { io: persist.io })?;
///
/// assert_eq!(replica.durable(), replica.store().context());
/// assert_eq!(replica.keyspace().register::<String>("motd").as_deref(), Some("hello"));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct Replica {
    config: ReplicaConfig,
    store: Store,
    /// Above every stamp seen.
    clock: HybridClock,
    acks: Acks,
    pending: Pending,
    peers: Peers,
    flow: Flow,
    pushed: Pushed,
    /// So that the log is not filled with what it has not come to yet.
    proposals: Proposals,
    /// Entries of the log since it was retired: those above the table that takes it in again have to
    /// be entered then. A host that restarts it feeds them again.
    noted: Vec<(Epoch, Entry)>,
    random: Random,
    /// What is durable here, and the table it is read under.
    durable: Durable,
    /// The number of the last persist asked for.
    last_io: u64,
    /// What becomes durable, by the persist that makes it so; numbers ascend. It is `None` within a larger write.
    unpersisted: VecDeque<(u64, Option<Durable>)>,
    writes: Writes,
    /// The messages that wait for a write, in the order of the writes' numbers.
    held: VecDeque<(u64, Envelope)>,
    next_round: Micros,
    /// Whether its `TagStore` has background work for the next commit.
    has_work: bool,
    /// Whether to keep the tombstones that every replica has, for the readers of a `TagStore`'s feed.
    keeps_confirmed: bool,
    /// Whether the host was told to write down that the id is used up.
    is_standing_persisted: bool,
    /// The pruning horizon before the first pruning of this step.
    pruned_from: Option<VersionVector>,
    alarm: Option<Alarm>,
    effects: Effects,
}

/// Which numbers the host reports as durable. Each needs a copy of the version, which grows with every restart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Writes {
    /// Any.
    EachStep,
    /// Only those at which it calls `end_write`.
    Grouped,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Durable {
    epoch: Epoch,
    context: VersionVector,
}

impl Replica {
    /// Starts a replica from any state that it once had: its latest, a backup, or an empty [`Store`].
    ///
    /// Pass new random bytes on every start. The replica keeps its [ID](Self::id) and its membership, but writes under
    /// a random *session* ID, so its writes cannot collide with any that the state has lost. It accepts writes at once,
    /// and gets the lost ones back from its peers. Each session that writes adds an entry to the version vector.
    ///
    /// A removal is sent and stored with the key of its object, and without the removed tag, element or field.
    pub fn restart(
        config: ReplicaConfig,
        mut durable: Store,
        now: Micros,
        random: [u8; 8],
    ) -> Self {
        // The time is a second line of defence, for a cloned machine that repeats its random numbers.
        let entropy = [random, now.0.to_le_bytes()];
        let hash = quorate_base::codec::hash(entropy.as_flattened());
        durable.begin_session(ReplicaId::random_session_number(hash));
        durable.conceal_removals(Some(keyspace::removal_path));
        Self::start(config, durable, now)
    }

    /// Starts a replica in a simulation, which names its sessions itself. Programs call [`restart`](Self::restart).
    ///
    /// `session` counts the earlier starts of this replica, and must never repeat. `None` is the injected bug
    /// `own_ids`: the replica writes under the store's own ID, and loses writes if that store is from a backup.
    ///
    /// Its tombstones keep the names of removed elements, so that a page can show them.
    #[doc(hidden)]
    pub fn simulated(
        config: ReplicaConfig,
        mut durable: Store,
        now: Micros,
        session: Option<u64>,
    ) -> Self {
        if let Some(number) = session {
            durable.begin_session(number);
        }
        Self::start(config, durable, now)
    }

    fn start(config: ReplicaConfig, durable: Store, now: Micros) -> Self {
        let durable = config.started(durable);
        let id = durable.replica();
        let mut acks = Acks::of(durable.table());
        acks.record(id, durable.epoch(), durable.context());
        let mut random = Random::new(config.seed ^ id.node.0.rotate_left(32) ^ id.incarnation);
        let next_round = now + random.span(Micros::ZERO, config.sync_interval);
        let peers = Peers::of(durable.table(), &config.contacts);
        Self {
            config,
            durable: Durable::of(&durable),
            clock: keyspace::clock_of(&durable),
            is_standing_persisted: durable.is_superseded(),
            pushed: Pushed::at_start(&durable),
            store: durable,
            acks,
            pending: Pending::default(),
            peers,
            flow: Flow::default(),
            proposals: Proposals::default(),
            noted: Vec::new(),
            random,
            last_io: 0,
            unpersisted: VecDeque::new(),
            writes: Writes::EachStep,
            held: VecDeque::new(),
            next_round,
            has_work: false,
            keeps_confirmed: false,
            pruned_from: None,
            alarm: None,
            effects: Effects {
                next_deadline: next_round,
                ..Effects::default()
            },
        }
    }

    /// Handles one input and returns the effects to carry out. The next step clears them.
    ///
    /// # Errors
    ///
    /// Fails if a mutation is invalid or over the metadata budget, a message or membership entry is rejected, or a
    /// write that was never requested is reported as durable.
    pub fn step(&mut self, now: Micros, input: Input) -> Result<&mut Effects, ReplicaError> {
        self.begin_step(now);
        match input {
            Input::Tick => self.tick(now),
            Input::Mutate(mutation) => self.mutate(now, &mutation)?,
            Input::Receive { from, message } => self.receive(now, from, message)?,
            Input::Persisted { io } => self.persisted(io)?,
            Input::Enter { index, entry } => self.enter(index, entry)?,
            Input::Prune => {
                let options = self.config.prune.clone();
                self.prune(now, &options, PruneTrigger::Explicit);
            }
        }
        self.end_step(now);
        Ok(&mut self.effects)
    }

    /// Replaces the pruning options from the next step on, and returns the previous ones.
    pub fn replace_prune_options(
        &mut self,
        options: quorate_crdt::PruneOptions,
    ) -> quorate_crdt::PruneOptions {
        core::mem::replace(&mut self.config.prune, options)
    }

    /// Returns the replica's ID.
    pub fn id(&self) -> ReplicaId {
        self.store.replica()
    }

    /// Returns the store that holds this replica's CRDT state, including changes that are not yet durable.
    pub fn store(&self) -> &Store {
        &self.store
    }

    /// Returns a read-only view of this replica's keys and their CRDT values.
    pub fn keyspace(&self) -> Keyspace<'_> {
        Keyspace::new(&self.store, &self.config.registry)
    }

    /// Returns the current membership table.
    pub fn table(&self) -> &Table {
        self.store.table()
    }

    /// Returns the durable version vectors that replicas have acknowledged in this epoch.
    pub fn acks(&self) -> &Acks {
        &self.acks
    }

    /// Returns the time at which to pass the next [`Input::Tick`], or to commit its `TagStore`. It may have passed.
    pub fn next_deadline(&self) -> Micros {
        if self.has_work {
            Micros::ZERO
        } else {
            self.next_round
        }
    }

    /// Returns the version vector of the durable events.
    pub fn durable(&self) -> &VersionVector {
        &self.durable.context
    }

    /// Replays a persisted change on a store, to restore its state after a restart.
    ///
    /// [`ChangeLog::read`] does this for a whole log.
    ///
    /// # Errors
    ///
    /// Fails if the change does not fit the store's state, for example because an earlier change is missing.
    pub fn redo(image: &mut Store, change: &Change) -> Result<(), ReplicaError> {
        image.replaying(|image| Self::apply_change(image, change))
    }

    fn apply_change(image: &mut Store, change: &Change) -> Result<(), ReplicaError> {
        match change {
            Change::Event(event) => image.redo_own(event).map_err(ReplicaError::Store)?,
            Change::Delta(delta) => {
                image.apply(delta).map_err(ReplicaError::Apply)?;
            }
            Change::Partial(partial) => {
                image.apply_partial(partial)?;
            }
            Change::Full(full) => {
                image.apply_full(full).map_err(ReplicaError::Apply)?;
            }
            Change::Horizon(horizon) => {
                image.raise_horizon(horizon);
            }
            Change::Entered { index, entry } => {
                epochs::enter(image, *index, entry)?;
            }
            Change::Superseded => image.mark_id_reused(),
            Change::Readmitted { table, full } => {
                image.readmit(table, full).map_err(ReplicaError::Readmit)?;
            }
        }
        Ok(())
    }

    fn begin_step(&mut self, now: Micros) {
        self.effects.clear();
        self.pruned_from = None;
        self.alarm = None;
        self.follow_clock(now);
    }

    fn end_step(&mut self, now: Micros) {
        self.push_when_due();
        self.prune_when_over_limit(now);
        self.meet_budget(now);
        self.finish_pruning();
        self.persist_standing();
        self.effects.next_deadline = self.next_round;
    }

    /// Recovers from a time in the future, whether it was read from the local clock or from a peer's write.
    fn follow_clock(&mut self, now: Micros) {
        let interval = self.config.sync_interval;
        if self.next_round > now + interval + interval {
            self.next_round = now;
        }
        // Otherwise one wrong timestamp would spread to all later writes. A write still gets a later timestamp than
        // those that it replaces.
        if self.clock.last().time > now + self.config.max_clock_skew {
            self.clock = HybridClock::new();
        }
    }

    #[doc(hidden)]
    pub fn tick(&mut self, now: Micros) {
        if now < self.next_round {
            return;
        }
        let half = Micros(self.config.sync_interval.0 / 2);
        self.next_round = now + self.random.span(half, half + self.config.sync_interval);
        self.proposals.begin_round();
        self.propose_closes();
        let drawn = self.peers_of_round();
        for &to in &drawn {
            if self.store.retired().is_some() {
                self.ask_for_readmission(to);
            } else {
                self.greet(to);
            }
        }
        self.probe(&drawn);
    }

    fn mutate(&mut self, now: Micros, mutation: &Mutation) -> Result<(), ReplicaError> {
        if !budget::makes_room(mutation) {
            self.check_budget(1)?;
        }
        let Some(event) = self.make_event(now, mutation)? else {
            return Ok(());
        };
        self.persist(Change::Event(event.clone()));
        self.effects.event = Some(event);
        Ok(())
    }

    fn make_event(
        &mut self,
        now: Micros,
        mutation: &Mutation,
    ) -> Result<Option<Event>, ReplicaError> {
        let (store, clock) = (&mut self.store, &mut self.clock);
        let event = match mutation {
            Mutation::Apply { key, operation } => {
                keyspace::apply(&self.config.registry, store, clock, now, key, operation)
            }
            Mutation::SetMergeMode { scope, mode } => {
                let written = keyspace::set_merge_mode(store, clock, now, scope, *mode);
                written.map(Some).map_err(KeyspaceError::from)
            }
            Mutation::ClearMergeMode { scope } => {
                keyspace::clear_merge_mode(store, now, scope).map_err(KeyspaceError::Store)
            }
        };
        event.map_err(ReplicaError::Keyspace)
    }

    fn persisted(&mut self, io: u64) -> Result<(), ReplicaError> {
        if io > self.last_io {
            return Err(ReplicaError::UnknownPersist {
                io,
                last: self.last_io,
            });
        }
        let id = self.id();
        let is_done = |number: u64| number <= io;
        while let Some((_, durable)) = pop_if(&mut self.unpersisted, is_done) {
            if let Some(durable) = durable {
                self.acks.record(id, durable.epoch, &durable.context);
                self.durable = durable;
            }
        }
        while let Some((_, envelope)) = pop_if(&mut self.held, is_done) {
            self.effects.send.push(envelope);
        }
        Ok(())
    }

    /// Asks for a change to be made durable. Changes of one step share one number.
    fn persist(&mut self, mut change: Change) {
        change.conceal_removals(&self.store);
        let persist = self.effects.persist.get_or_insert_with(|| {
            self.last_io += 1;
            Persist {
                io: self.last_io,
                changes: Vec::new(),
            }
        });
        persist.changes.push(change);
        let after = (self.writes == Writes::EachStep).then(|| Durable::of(&self.store));
        match self.unpersisted.back_mut() {
            Some((io, durable)) if *io == self.last_io => *durable = after,
            _ => self.unpersisted.push_back((self.last_io, after)),
        }
    }

    /// Records that the host stores all changes so far in one write, and returns its number.
    fn end_write(&mut self) -> u64 {
        if let Some((_, durable)) = self.unpersisted.back_mut() {
            *durable = Some(Durable::of(&self.store));
        }
        self.last_io
    }

    /// Implements [`Bug::AssumesFenceIsStored`]: treats the current state as durable before the host confirms it.
    fn believe_durable(&mut self) {
        self.unpersisted.clear();
        self.durable = Durable::of(&self.store);
        let (id, durable) = (self.id(), &self.durable);
        self.acks.record(id, durable.epoch, &durable.context);
    }

    /// Asks once for it to be made durable that the id is used up. The message that says so is
    /// refused, so this goes out with the next step.
    fn persist_standing(&mut self) {
        if self.store.is_superseded() && !self.is_standing_persisted {
            self.is_standing_persisted = true;
            self.persist(Change::Superseded);
        }
    }

    /// Sends as soon as everything it may cover is durable.
    fn send_held(&mut self, to: ReplicaId, message: SyncMessage) {
        let envelope = Envelope { to, message };
        if self.unpersisted.is_empty() || self.store.injects(Bug::SendsBeforeStoring) {
            self.effects.send.push(envelope);
        } else {
            self.held.push_back((self.last_io, envelope));
        }
    }
}

impl Durable {
    fn of(store: &Store) -> Self {
        Self {
            epoch: store.epoch(),
            context: store.context().clone(),
        }
    }
}

fn pop_if<T>(queue: &mut VecDeque<(u64, T)>, is_done: impl Fn(u64) -> bool) -> Option<(u64, T)> {
    queue
        .front()
        .is_some_and(|&(number, _)| is_done(number))
        .then(|| queue.pop_front())?
}
