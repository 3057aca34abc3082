//! Replicas on a network, each with a model that judges the messages of its every step.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use quorate_base::{Micros, Random};
use quorate_crdt::{Entry, Epoch, ReplicaId, Store, Table, VersionVector};
use quorate_replica::{Envelope, Input, Replica, ReplicaConfig, ReplicaError, Signal, SyncMessage};

use super::model::{Memory, Model, Said, Sent};
use super::peer::Peer;
use crate::hosts::id;

pub(super) struct Node {
    pub(super) replica: Replica,
    pub(super) memory: Memory,
    pub(super) is_disk_slow: bool,
    /// The messages that wait for the disk, each with its write. The host holds them, so that the model sees them.
    held: VecDeque<(u64, Envelope)>,
    /// The number of entries that it has read from the log.
    read: usize,
}

pub(super) struct Network {
    /// The members A, B and C, and the newcomer D.
    pub(super) nodes: Vec<Node>,
    pub(super) messages: VecDeque<(ReplicaId, Envelope)>,
    pub(super) random: Random,
    pub(super) situations: BTreeSet<&'static str>,
    /// Whether the replicas fetch transfers themselves, as tag stores do.
    fetches: bool,
    config: ReplicaConfig,
    now: Micros,
}

/// The membership log admits D, and then fences X, which never runs.
fn log() -> [Entry; 2] {
    let (replica, seen) = (id('D'), VersionVector::new());
    let fence = Entry::Fence { replica: id('X') };
    [Entry::Readmit { replica, seen }, fence]
}

impl Network {
    pub(super) fn new(config: ReplicaConfig, fetches: bool) -> Self {
        let mut network = Self {
            nodes: Vec::new(),
            messages: VecDeque::new(),
            random: Random::new(config.seed),
            situations: BTreeSet::new(),
            fetches,
            config,
            now: Micros::from_secs(1),
        };
        let table = Arc::new(Table::initial("ABCX".chars().map(id)));
        let member = |letter| Store::member(id(letter), Arc::clone(&table));
        for store in "ABC".chars().map(member).chain([Store::newcomer(id('D'))]) {
            let node = network.start(store);
            network.nodes.push(node);
        }
        network
    }

    pub(super) fn start(&mut self, store: Store) -> Node {
        let random = self.random.next_u64().to_le_bytes();
        let mut replica = Replica::restart(self.config.clone(), store, self.now, random);
        let mut memory = Memory::new(replica.store());
        for other in "ABCD".chars().map(id) {
            if self.fetches && other != replica.id() {
                replica.restart_link(other.node);
                let mut peer = Peer::new(0);
                (peer.fetches, peer.has_signalled) = (true, true);
                memory.peers.insert(other, peer);
            }
        }
        Node {
            replica,
            memory,
            is_disk_slow: false,
            held: VecDeque::new(),
            read: 0,
        }
    }

    pub(super) fn store(&self, at: usize) -> &Store {
        self.nodes[at].replica.store()
    }

    pub(super) fn give(&mut self, at: usize, input: &Input) {
        let node = &mut self.nodes[at];
        let unpruned = (*input == Input::Prune).then(|| node.replica.store().clone());
        let effects = match node.replica.step(self.now, input.clone()) {
            Ok(effects) => effects,
            Err(ReplicaError::Stranger { .. }) => return,
            Err(error) => panic!("{error}"),
        };
        assert_eq!(effects.diverged_from, None);
        let io = node.memory.requested_io + u64::from(effects.persist.is_some());
        // A pruning pushes before it asks for its write.
        if unpruned.is_none() {
            node.memory.requested_io = io;
        }
        let ready = std::mem::take(&mut effects.send);
        let held: Vec<_> = node.replica.take_unpersisted_messages().collect();
        let mut actual = Vec::new();
        for (waits_for_disk, envelopes) in [(false, &ready), (true, &held)] {
            actual.extend(envelopes.iter().map(|it| Sent {
                waits_for_disk,
                to: it.to,
                said: Said::of(&it.message),
            }));
        }
        let model = Model {
            memory: &mut node.memory,
            config: &self.config,
            store: unpruned.as_ref().unwrap_or(node.replica.store()),
            durable: node.replica.durable(),
            actual: &actual,
            expected: Vec::new(),
            situations: &mut self.situations,
        };
        let mut expected = model.step(input);
        for list in [&mut actual, &mut expected] {
            list.sort_by_key(|it| (it.waits_for_disk, it.to));
        }
        node.memory.requested_io = io;
        let from = node.replica.id();
        assert_eq!(actual, expected, "{from} after {input:?}");
        node.held.extend(held.into_iter().map(|it| (io, it)));
        self.messages.extend(ready.into_iter().map(|it| (from, it)));
        if !node.is_disk_slow {
            self.persist(at, u64::MAX);
        }
    }

    /// The disk completes up to so many writes.
    pub(super) fn persist(&mut self, at: usize, writes: u64) {
        let node = &mut self.nodes[at];
        let (from, stored) = (node.replica.id(), node.memory.stored_io);
        let io = node.memory.requested_io.min(stored.saturating_add(writes));
        if io > stored {
            while let Some((_, envelope)) = node.held.pop_front_if(|it| it.0 <= io) {
                self.messages.push_back((from, envelope));
            }
            self.give(at, &Input::Persisted { io });
        }
    }

    pub(super) fn tick(&mut self, at: usize) {
        self.now = self.now.max(self.nodes[at].replica.next_deadline());
        self.give(at, &Input::Tick);
    }

    /// A replica runs so many rounds, and all that it sends is lost.
    pub(super) fn isolate(&mut self, at: usize, rounds: u64) {
        let earlier = self.messages.len();
        for _ in 0..rounds {
            self.tick(at);
            self.messages.truncate(earlier);
        }
    }

    /// A replica reads the next entry of the log, if there is one.
    pub(super) fn read_log(&mut self, at: usize) {
        let known = usize::try_from(self.store(at).epoch().0).unwrap();
        let place = self.nodes[at].read.max(known);
        if let Some(entry) = log().get(place).cloned() {
            self.nodes[at].read = place + 1;
            let index = Epoch(place as u64 + 1);
            self.give(at, &Input::Enter { index, entry });
        }
    }

    pub(super) fn signal(&mut self, from: usize, to: usize, signal: Signal) {
        let (epoch, from) = (self.store(from).epoch(), self.store(from).replica());
        let message = SyncMessage::Signal { epoch, signal };
        self.give(to, &Input::Receive { from, message });
    }

    fn place_of(&self, id: ReplicaId) -> Option<usize> {
        self.nodes.iter().position(|it| it.replica.id() == id)
    }

    pub(super) fn deliver(&mut self, from: ReplicaId, Envelope { to, mut message }: Envelope) {
        let Some(to) = self.place_of(to) else {
            return;
        };
        let is_offer = matches!(Said::of(&message), Said::Signal(Signal::Offer { .. }));
        if self.fetches && is_offer && self.store(to).retired().is_none() {
            let sender = self.place_of(from).unwrap();
            self.persist(sender, u64::MAX);
            message = SyncMessage::Full(self.store(sender).full_state());
        }
        self.give(to, &Input::Receive { from, message });
    }

    /// Delivers in order until nothing more is said, and returns all messages.
    pub(super) fn drain(&mut self) -> Vec<(ReplicaId, Envelope)> {
        let mut all = Vec::new();
        while let Some((from, envelope)) = self.messages.pop_front() {
            assert!(all.len() < 20_000, "they never stop");
            all.push((from, envelope.clone()));
            self.deliver(from, envelope);
        }
        all
    }

    /// A round without faults. Returns its messages.
    pub(super) fn round(&mut self) -> Vec<(ReplicaId, Envelope)> {
        for at in 0..self.nodes.len() {
            self.nodes[at].is_disk_slow = false;
            self.persist(at, u64::MAX);
            self.read_log(at);
            self.tick(at);
        }
        self.drain()
    }

    /// Runs rounds without faults until all replicas are equal. That may take a lease and a few round trips.
    pub(super) fn heal(&mut self) {
        let healed = (0..60).find(|_| {
            self.round();
            let mut stores = self.nodes.iter().map(|it| it.replica.store());
            stores.all(|it| it.epoch() == Epoch(2) && it.context() == self.store(0).context())
        });
        assert!(healed.is_some(), "the replicas still differ");
    }
}
