//! The rules of flow control: which messages a step must send, given all earlier inputs.
//!
//! This file has the rounds, the signals and the receiving of events. `sending` has the responses and the pushes.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use quorate_crdt::{Delta, Epoch, ReplicaId, Store, VersionVector};
use quorate_replica::{Digest, Input, ReplicaConfig, Signal, SyncMessage};

use super::peer::Peer;

/// The rounds for which either side of a transfer waits for the other.
const PATIENCE: u64 = 16;
/// The rounds after which a silent peer is forgotten.
pub(super) const LIFETIME: u64 = 4_096;

/// What flow control decides about a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Said {
    Ack(VersionVector),
    Digest,
    Signal(Signal),
    Delta {
        since: VersionVector,
        upto: VersionVector,
    },
    Full,
    /// With the number of live events that it lists.
    Partial(usize),
    Readmit,
    Admission,
}

impl Said {
    pub(super) fn of(message: &SyncMessage) -> Self {
        match message {
            SyncMessage::Ack { durable, .. } => Self::Ack(durable.clone()),
            SyncMessage::Digest(_) => Self::Digest,
            SyncMessage::Signal { signal, .. } => Self::Signal(*signal),
            SyncMessage::Delta(delta) => Self::Delta {
                since: delta.since.clone(),
                upto: delta.upto.clone(),
            },
            SyncMessage::Full(_) => Self::Full,
            SyncMessage::Partial(partial) => Self::Partial(partial.live().len()),
            SyncMessage::Readmit { .. } => Self::Readmit,
            SyncMessage::Admission { .. } => Self::Admission,
        }
    }
}

/// A message of a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Sent {
    pub(super) waits_for_disk: bool,
    pub(super) to: ReplicaId,
    pub(super) said: Said,
}

/// What the model remembers about one process.
#[derive(Debug, Default)]
pub(super) struct Memory {
    pub(super) round: u64,
    pub(super) peers: BTreeMap<ReplicaId, Peer>,
    /// The accepted sender, and the last round of its lease.
    source: Option<(ReplicaId, u64)>,
    /// The deltas that came before their dependencies, oldest first.
    early: VecDeque<Delta>,
    /// The version and the epoch before the step. A replica that waits for admission has no epoch.
    version: VersionVector,
    epoch: Option<Epoch>,
    /// The version at the start, or when the epoch began.
    pub(super) baseline: VersionVector,
    /// The last write that was requested, and the last that was reported.
    pub(super) requested_io: u64,
    pub(super) stored_io: u64,
    /// The last push: its last event, the write that it waits for, and its round.
    pub(super) pushed: u64,
    pub(super) pushed_io: u64,
    pub(super) pushed_in: Option<u64>,
}

impl Memory {
    pub(super) fn new(store: &Store) -> Self {
        Self {
            version: store.context().clone(),
            baseline: store.context().clone(),
            epoch: epoch_of(store),
            ..Self::default()
        }
    }
}

fn epoch_of(store: &Store) -> Option<Epoch> {
    store.retired().is_none().then(|| store.epoch())
}

/// The model during one step.
pub(super) struct Model<'a> {
    pub(super) memory: &'a mut Memory,
    pub(super) config: &'a ReplicaConfig,
    /// The store with the step's new events, before any pruning.
    pub(super) store: &'a Store,
    pub(super) durable: &'a VersionVector,
    /// What the replica has sent. The model reads from it only which peers were drawn.
    pub(super) actual: &'a [Sent],
    pub(super) expected: Vec<Sent>,
    /// The rare situations that have occurred.
    pub(super) situations: &'a mut BTreeSet<&'static str>,
}

impl Model<'_> {
    /// Returns the messages that the input must cause.
    pub(super) fn step(mut self, input: &Input) -> Vec<Sent> {
        match input {
            Input::Tick => self.begin_round(),
            Input::Receive { from, message } => self.receive(*from, message),
            Input::Persisted { io } => self.memory.stored_io = *io,
            Input::Prune => self.push(),
            Input::Mutate(_) | Input::Enter { .. } => {}
        }
        if self.memory.epoch != epoch_of(self.store) {
            self.begin_epoch();
        }
        self.push_when_due();
        self.memory.version.clone_from(self.store.context());
        self.expected
    }

    pub(super) fn peer(&mut self, id: ReplicaId) -> &mut Peer {
        let round = self.memory.round;
        let entry = self.memory.peers.entry(id);
        entry.or_insert_with(|| Peer::new(round))
    }

    pub(super) fn note(&mut self, situation: &'static str, occurs: bool) {
        if occurs {
            self.situations.insert(situation);
        }
    }

    fn is_stored(&self) -> bool {
        self.memory.stored_io == self.memory.requested_io
    }

    pub(super) fn send(&mut self, to: ReplicaId, said: Said) {
        self.expected.push(Sent {
            waits_for_disk: !self.is_stored(),
            to,
            said,
        });
    }

    /// What is durable can be told at once.
    pub(super) fn tell_durable(&mut self, to: ReplicaId) {
        self.expected.push(Sent {
            waits_for_disk: false,
            to,
            said: Said::Ack(self.durable.clone()),
        });
    }

    fn tell_version(&mut self, to: ReplicaId) {
        let said = match self.memory.epoch {
            Some(_) => Said::Ack(self.store.context().clone()),
            None => Said::Readmit,
        };
        self.send(to, said);
    }

    fn begin_epoch(&mut self) {
        let (memory, table) = (&mut *self.memory, self.store.table());
        memory.epoch = epoch_of(self.store);
        memory.early.clear();
        memory.baseline.clone_from(self.store.context());
        memory.peers.retain(|&id, _| table.admits(id));
        memory.peers.values_mut().for_each(Peer::forget_versions);
    }

    fn begin_round(&mut self) {
        self.memory.round += 1;
        let round = self.memory.round;
        let ended = self.memory.source.take_if(|(_, until)| *until < round);
        self.note("a lease ends", ended.is_some());
        let is_greeting = |it: &&Sent| !matches!(it.said, Said::Signal(_));
        let greetings = self.actual.iter().filter(is_greeting);
        let drawn: Vec<_> = greetings.map(|it| it.to).collect();
        let is_member = self.memory.epoch.is_some();
        for &to in &drawn {
            match (is_member, self.is_stored()) {
                (false, _) => self.send(to, Said::Readmit),
                (true, true) => self.send(to, Said::Digest),
                (true, false) => self.tell_durable(to),
            }
        }
        if is_member && self.store.context().is_empty() {
            return;
        }
        let known = self.memory.peers.keys().chain(&drawn);
        for to in known.copied().collect::<BTreeSet<_>>() {
            let peer = self.peer(to);
            let (silence, transfer) = (round - peer.heard_in, peer.transfer);
            if peer.begin_round(round) && (silence <= 1 || drawn.contains(&to)) {
                self.send(to, Said::Signal(Signal::Ping { round }));
            }
            if let Some(events) = transfer.map(|it| it.events) {
                self.note("an offer is given up", silence > PATIENCE);
                if silence <= PATIENCE {
                    self.send(to, Said::Signal(Signal::Offer { events }));
                }
            }
            if silence >= LIFETIME {
                self.memory.peers.remove(&to);
            }
        }
    }

    fn receive(&mut self, from: ReplicaId, message: &SyncMessage) {
        let epoch = match message {
            SyncMessage::Readmit { since, .. } => return self.admit(from, *since),
            SyncMessage::Admission { .. } => return,
            SyncMessage::Ack { epoch, .. } | SyncMessage::Signal { epoch, .. } => *epoch,
            SyncMessage::Digest(digest) => digest.epoch,
            SyncMessage::Delta(delta) => delta.epoch,
            SyncMessage::Full(full) => full.epoch,
            SyncMessage::Partial(partial) => partial.epoch(),
        };
        let is_known = self.store.table().admits(from);
        if !is_known && self.memory.epoch > Some(epoch) {
            self.tell_durable(from);
        }
        let is_current = self.memory.epoch == Some(epoch);
        let is_heard = match message {
            SyncMessage::Signal { .. } if self.memory.epoch.is_none() => true,
            // A member could not merge a transfer from another epoch.
            SyncMessage::Signal { signal, .. } if !matches!(signal, Signal::Offer { .. }) => {
                is_known
            }
            _ => is_current,
        };
        if !is_heard {
            return;
        }
        self.peer(from).heard_in = self.memory.round;
        match message {
            SyncMessage::Signal { signal, .. } => self.receive_signal(from, *signal),
            SyncMessage::Ack { durable, .. } => self.answer(from, durable),
            SyncMessage::Digest(digest) if *digest == Digest::of(self.store) => {
                let version = self.store.context();
                self.peer(from).acknowledge(version);
                self.finish(from);
            }
            SyncMessage::Delta(delta) => self.receive_delta(from, delta),
            SyncMessage::Full(full) => self.merge(from, &full.context, true),
            SyncMessage::Partial(partial) if self.store.context().covers(partial.context()) => {
                self.merge(from, partial.context(), true);
            }
            _ => self.tell_durable(from),
        }
    }

    /// One sender at a time has a lease, which each of its offers renews.
    fn receive_signal(&mut self, from: ReplicaId, signal: Signal) {
        let (round, source) = (self.memory.round, self.memory.source.map(|it| it.0));
        let peer = self.peer(from);
        peer.has_signalled = true;
        match signal {
            Signal::Ping { round } => {
                self.send(from, Said::Signal(Signal::Pong { round }));
                self.tell_version(from);
            }
            Signal::Pong { round } => {
                if let Some(probe) = peer.probe.as_mut().filter(|it| it.round < round) {
                    probe.is_answered = true;
                }
            }
            Signal::Offer { events } if source.is_none_or(|it| it == from) => {
                self.note("a lease is renewed", source.is_some());
                let rounds = PATIENCE + (events / 20_000).min(1_024);
                self.memory.source = Some((from, round + rounds));
                self.send(from, Said::Signal(Signal::Accept));
                self.tell_version(from);
            }
            Signal::Offer { .. } => self.note("a second sender waits", true),
            Signal::Accept => {
                if let Some(transfer) = &mut peer.transfer {
                    transfer.is_accepted = true;
                }
            }
            // The last batch may still be on its way.
            Signal::Done if source == Some(from) => self.memory.source = Some((from, round + 1)),
            Signal::Done => {}
        }
    }

    fn receive_delta(&mut self, from: ReplicaId, delta: &Delta) {
        // An acknowledgement lists every session, so beyond eight of them several events share one.
        let enough = self.store.session_count().saturating_sub(8);
        let peer = self.peer(from);
        peer.unacknowledged += delta.upto.excess_over(&delta.since);
        let is_due = peer.unacknowledged >= enough;
        if is_due {
            peer.unacknowledged = 0;
        }
        self.note("events share an acknowledgement", !is_due);
        if self.memory.version.covers(&delta.since) {
            self.expect_elsewhere(delta);
            return self.merge(from, &delta.upto, is_due);
        }
        let weight = |it: &Delta| it.live.len() + it.tombstones.len() + 1;
        self.memory.early.push_back(delta.clone());
        while self.memory.early.iter().map(weight).sum::<usize>() > self.config.pending_events {
            self.memory.early.pop_front();
        }
        if is_due {
            self.tell_durable(from);
        }
    }

    /// A merge brings its own events, and those of every early delta that waited for them.
    fn merge(&mut self, from: ReplicaId, upto: &VersionVector, acknowledges: bool) {
        let mut version = self.memory.version.clone();
        version.join(upto);
        loop {
            let mut early = self.memory.early.iter();
            let Some(place) = early.position(|it| version.covers(&it.since)) else {
                break;
            };
            let delta = self.memory.early.remove(place).unwrap();
            if !version.covers(&delta.upto) {
                self.note("an early delta is merged", true);
                version.join(&delta.upto);
                self.expect_elsewhere(&delta);
            }
        }
        assert_eq!(self.store.context(), &version);
        if acknowledges {
            self.tell_version(from);
        }
    }
}
