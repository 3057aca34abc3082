//! The calls of a `TagStore` on its replica, beyond the handlers of [`Input`](super::Input).
//!
//! A tag store calls several handlers in one step, and moves snapshots by itself.

use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use quorate_base::{Micros, NodeId};
use quorate_crdt::internal::store::Repacker;
use quorate_crdt::{ApplyError, Event, LiveEvent, MergeReport, ReplicaId, Store, VersionVector};

use super::link::{Link, Mode};
use super::{Alarm, Change, Envelope, Mutation, Replica, ReplicaError};
use crate::keyspace;

/// The effects of one step.
#[derive(Debug)]
pub struct Outcome {
    /// The report of each merge.
    pub merged: Vec<MergeReport>,
    /// What to make durable.
    pub changes: Vec<Change>,
    /// What to send.
    pub messages: Vec<Envelope>,
    /// The problem that needs an operator.
    pub alarm: Option<Alarm>,
    /// The peer that has the same version and other events.
    pub diverged_from: Option<ReplicaId>,
}

#[doc(hidden)]
impl Replica {
    /// Runs `act` as one step. Every method that changes events or sends a message must run in one.
    pub fn run_step<T>(&mut self, now: Micros, act: impl FnOnce(&mut Self) -> T) -> (T, Outcome) {
        self.begin_step(now);
        let result = act(self);
        self.end_step(now);
        let persist = self.effects.persist.take();
        let outcome = Outcome {
            merged: mem::take(&mut self.effects.merged),
            changes: persist.map_or_default(|it| it.changes),
            messages: mem::take(&mut self.effects.send),
            alarm: self.alarm.take(),
            diverged_from: self.effects.diverged_from,
        };
        (result, outcome)
    }

    /// The number of sync rounds since the start.
    pub fn round(&self) -> u64 {
        self.flow.round
    }

    /// While this is set, the [next deadline](Self::next_deadline) is in the past.
    pub fn set_has_work(&mut self, has_work: bool) {
        self.has_work = has_work;
    }

    /// From now on, only [`prune_within`](Self::prune_within) prunes a tombstone because every member has it.
    pub fn keep_confirmed_tombstones(&mut self) {
        self.keeps_confirmed = true;
    }

    /// From now on, every push and every round reaches all of these nodes.
    pub fn broadcast_to(&mut self, members: &[NodeId]) {
        self.config.contacts = members.iter().copied().map(ReplicaId::first).collect();
        self.config.fanout = members.len();
    }

    /// Applies a mutation without checking the budget, and shows its event, if it makes one, to `note`.
    pub fn write_event(
        &mut self,
        now: Micros,
        mutation: &Mutation,
        note: impl FnOnce(&Store, &Event),
    ) -> Result<(), ReplicaError> {
        if let Some(event) = self.make_event(now, mutation)? {
            note(&self.store, &event);
            self.persist(Change::Event(event));
        }
        Ok(())
    }

    /// Makes an event that changes no value, so that its dot stands for everything before it.
    pub fn write_marker(&mut self) -> Result<(), ReplicaError> {
        let marker = self.store.record_marker().map_err(ReplicaError::Store)?;
        self.persist(Change::Delta(marker));
        Ok(())
    }

    /// Records that all changes so far are durable.
    pub fn all_persisted(&mut self) {
        self.persisted(self.last_io)
            .expect("the write was requested");
    }

    /// Takes the messages that wait for the disk. This is the one exception to "durable before sent".
    ///
    /// Their events may leave, because no later session reuses their dots. The versions that they acknowledge must not.
    pub fn take_unpersisted_messages(&mut self) -> impl Iterator<Item = Envelope> {
        assert!(self.store.is_in_session(), "a restart could reuse the dots");
        self.held.drain(..).map(|(_, envelope)| envelope)
    }

    /// Returns a copy of the store that shares its memory.
    pub fn snapshot(&mut self) -> Store {
        self.store.snapshot()
    }

    pub fn repack(&mut self, repacker: &mut Repacker, budget: usize) {
        repacker.run(&mut self.store, budget);
    }

    /// Fails if a peer's version has events of this session that were not made here. The session then stops writing.
    pub fn check_own_events(&mut self, version: &VersionVector) -> Result<(), ApplyError> {
        self.store.check_own_events(version)
    }

    /// Moves the clock beyond events that are merged into a copy. Returns an alarm if one is from the future.
    pub fn observe(&mut self, now: Micros, events: &[LiveEvent]) -> Option<Alarm> {
        keyspace::observe(&mut self.clock, events);
        self.clock_skew(now, events)
    }

    /// Replaces the store with a copy that has more events. The caller logs those.
    pub fn install(&mut self, copy: Store) {
        assert!(
            copy.context().covers(self.store.context()),
            "the copy lacks events of the store"
        );
        // Otherwise the last local writes would wait on every peer for all events of the copy.
        self.push();
        self.store = copy;
        // The new version is reported once this change is durable, and with it the caller's entries before it.
        self.persist(Change::Horizon(self.store.horizon().clone()));
    }

    /// Returns whether the link that [`restart_link`](Self::restart_link) made is still there.
    pub fn has_link(&mut self, node: NodeId) -> bool {
        self.flow.link(ReplicaId::first(node)).is_enveloped()
    }

    /// Forgets what a node has acknowledged, and the messages that rely on it.
    pub fn restart_link(&mut self, node: NodeId) {
        let id = ReplicaId::first(node);
        *self.flow.link(id) = Link::new(self.flow.round, Mode::Enveloped);
        self.held.retain(|(_, envelope)| envelope.to != id);
    }
}

/// The alarms that only a tag store raises. Another crate cannot build a variant that is not exhaustive.
#[doc(hidden)]
impl Alarm {
    pub fn torn_log(bytes: usize) -> Self {
        Self::TornLog { bytes }
    }

    pub fn silent_peer(node: NodeId, silence: Micros) -> Self {
        Self::SilentPeer { node, silence }
    }

    pub fn duplicate_node(node: NodeId) -> Self {
        Self::DuplicateNode { node }
    }

    pub fn rewrite_failed(reason: String) -> Self {
        Self::RewriteFailed { reason }
    }

    pub fn invalid_transfer(node: NodeId, reason: String) -> Self {
        Self::InvalidTransfer { node, reason }
    }
}
