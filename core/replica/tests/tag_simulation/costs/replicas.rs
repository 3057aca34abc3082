//! Members of one table, with meters on their links.

use std::collections::BTreeMap;
use std::sync::Arc;

use quorate_base::{Micros, Random};
use quorate_crdt::{Store, Table};
use quorate_replica::{Alarm, Input, Mutation, Replica, ReplicaConfig, SyncMessage};

use crate::network::Network;
use crate::writes::{START, id, tag};

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Traffic {
    pub(super) bytes: usize,
    /// Live events and tombstones.
    pub(super) events: usize,
}

pub(super) struct Replicas {
    pub(super) nodes: Vec<Replica>,
    pub(super) config: ReplicaConfig,
    pub(super) network: Network,
    pub(super) random: Random,
    pub(super) now: Micros,
    pub(super) down: Option<usize>,
    /// The links that lose every message, by sender and receiver.
    pub(super) cuts: Vec<(usize, usize)>,
    /// Whether a disk syncs every 10 ms, instead of after each step.
    pub(super) groups_commits: bool,
    /// By sender and receiver.
    pub(super) traffic: BTreeMap<(usize, usize), Traffic>,
    /// The tombstones that all prunings have looked at.
    pub(super) pruning_steps: usize,
    pub(super) alarms: Vec<Alarm>,
    unsynced: BTreeMap<usize, u64>,
}

impl Replicas {
    pub(super) fn new(seed: u64, count: usize, config: ReplicaConfig) -> Self {
        let config = ReplicaConfig { seed, ..config };
        let table = Arc::new(Table::initial((0..count).map(id)));
        let start = |node| {
            Replica::restart(
                config.clone(),
                Store::member(id(node), Arc::clone(&table)),
                START,
                [0; 8],
            )
        };
        Self {
            nodes: (0..count).map(start).collect(),
            config,
            network: Network::new(seed),
            random: Random::new(seed),
            now: START,
            down: None,
            cuts: Vec::new(),
            groups_commits: seed.is_multiple_of(2),
            traffic: BTreeMap::new(),
            pruning_steps: 0,
            alarms: Vec::new(),
            unsynced: BTreeMap::new(),
        }
    }

    pub(super) fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.random.index(choices.len())]
    }

    /// Tags objects on the first node, and waits until the running nodes have them.
    pub(super) fn fill(&mut self, objects: usize) {
        (0..objects).for_each(|object| self.write(0, tag(object, object)));
        self.converge();
        self.traffic.clear();
    }

    pub(super) fn restart(&mut self, node: usize, store: Store) {
        let random = self.random.next_u64().to_le_bytes();
        self.nodes[node] = Replica::restart(self.config.clone(), store, self.now, random);
        self.unsynced.remove(&node);
    }

    pub(super) fn write(&mut self, node: usize, mutation: Mutation) {
        self.step(node, self.now, Input::Mutate(mutation));
    }

    pub(super) fn step(&mut self, node: usize, clock: Micros, input: Input) {
        let replica = &mut self.nodes[node];
        let effects = std::mem::take(replica.step(clock, input).unwrap());
        assert_eq!(effects.diverged_from, None);
        self.alarms.extend(replica.alarm().cloned());
        if let Some(report) = effects.pruned {
            self.pruning_steps += report.tags_removed + replica.store().journal_len();
        }
        for envelope in effects.send {
            let (to, bytes) = (envelope.to.node, envelope.message.encode());
            let traffic = self
                .traffic
                .entry((node, to.0.try_into().unwrap()))
                .or_default();
            traffic.bytes += bytes.len();
            traffic.events += match &envelope.message {
                SyncMessage::Delta(delta) => delta.live.len() + delta.tombstones.len(),
                SyncMessage::Full(full) | SyncMessage::Admission { full, .. } => {
                    full.live.len() + full.tombstones.len()
                }
                SyncMessage::Partial(partial) => partial.live().len() + partial.tombstones().len(),
                _ => 0,
            };
            self.network.send(self.now, node, to, &bytes);
        }
        match effects.persist {
            Some(persist) if self.groups_commits => drop(self.unsynced.insert(node, persist.io)),
            Some(persist) => self.step(node, clock, Input::Persisted { io: persist.io }),
            None => {}
        }
    }

    /// Lets 10 ms pass.
    pub(super) fn advance(&mut self) {
        self.now = self.now + Micros::from_millis(10);
        for node in self.running() {
            if let Some(io) = self.unsynced.remove(&node) {
                self.step(node, self.now, Input::Persisted { io });
            }
            self.step(node, self.now, Input::Tick);
        }
        while let Some((from, to, bytes)) = self.network.next(self.now) {
            if self.down != Some(to) && !self.cuts.contains(&(from, to)) {
                let (from, message) = (id(from), SyncMessage::decode(&bytes).unwrap());
                self.step(to, self.now, Input::Receive { from, message });
            }
        }
    }

    pub(super) fn run(&mut self, seconds: u64) {
        (0..100 * seconds).for_each(|_| self.advance());
    }

    /// Runs until a node has this many live events, and returns the number of rounds that it took.
    pub(super) fn rounds_until(&mut self, node: usize, events: usize) -> u64 {
        let start = self.now;
        let arrives = (0..60_000).any(|_| {
            self.advance();
            self.nodes[node].store().live_len() >= events
        });
        assert!(arrives, "node {node} never has {events} events");
        (self.now - start).0 / self.config.sync_interval.0
    }

    /// Runs until the running nodes agree, and then long enough for a needless copy to be sent.
    pub(super) fn converge(&mut self) {
        let agree = (0..600).any(|_| {
            self.run(1);
            let hashes: Vec<_> = self
                .running()
                .map(|node| self.nodes[node].store().live_hash())
                .collect();
            hashes.iter().all(|hash| *hash == hashes[0])
        });
        assert!(agree, "the nodes do not converge");
        self.run(1 + 4 * self.network.latency.0 / 1_000_000);
    }

    pub(super) fn sent_to(&self, node: usize) -> Traffic {
        let links = || {
            self.traffic
                .iter()
                .filter(|((_, to), _)| *to == node)
                .map(|(_, it)| it)
        };
        Traffic {
            bytes: links().map(|it| it.bytes).sum(),
            events: links().map(|it| it.events).sum(),
        }
    }

    fn running(&self) -> impl Iterator<Item = usize> + use<> {
        let down = self.down;
        (0..self.nodes.len()).filter(move |&node| down != Some(node))
    }
}
