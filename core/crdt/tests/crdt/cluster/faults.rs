//! Tag stores under crashes, failed writes, restores from backups and wrong clocks.
//!
//! The oracle is a ledger of calls. Every write has a value of its own, and lists the values that its node showed. The
//! result follows from that, without tombstones or timestamps.

use std::collections::BTreeSet;

use quorate::crdt::keyspace::{KeyKind, Operation, Query, Registry, TagValue};
use quorate::crdt::{Alarm, Dot, Mutation, ReplicaConfig, TagStore, TagStoreError, VersionVector};
use quorate::{Micros, Random};
use quorate_testing::scaled;

use super::network::Network;
use super::{START, YEAR, id, key, name, tag, untag};

struct Call {
    dot: Dot,
    /// The value that it wrote, and those that it replaced or removed.
    wrote: Option<TagValue>,
    replaced: Vec<TagValue>,
    increment: i128,
    /// Whether it was committed, and some disk has held it ever since.
    must_survive: bool,
}

struct Node {
    store: TagStore,
    file: Vec<u8>,
    /// The version of the last commit, or of the file at the last start.
    on_disk: VersionVector,
    uncommitted: Vec<usize>,
    /// Its clock at the start of the run.
    clock: Micros,
    is_cut_off: bool,
}

struct World {
    config: ReplicaConfig,
    nodes: Vec<Node>,
    backups: Vec<Vec<u8>>,
    ledger: Vec<Call>,
    network: Network,
    random: Random,
    elapsed: Micros,
    objects: usize,
}

impl World {
    fn new(seed: u64) -> Self {
        let mut random = Random::new(seed);
        let count = 2 + random.index(3);
        let mut config = ReplicaConfig {
            registry: Registry::new().key("count", KeyKind::Counter).unwrap(),
            contacts: (0..count).map(id).collect(),
            batch_events: [7, 100, 4_096][random.index(3)],
            pending_events: [0, 20, 4_096][random.index(3)],
            seed,
            ..ReplicaConfig::default()
        };
        config.prune.max_tombstones = [0, 16, 10_000][random.index(3)];
        let mut network = Network::new(seed);
        network.jitter = Micros::from_millis([0, 50, 1_000][random.index(3)]);
        network.loss_permille = [0, 20, 200][random.index(3)];
        let node = |node| Node {
            store: TagStore::open(config.clone(), id(node).node, &[], START, [0; 8]).unwrap(),
            file: Vec::new(),
            on_disk: VersionVector::new(),
            uncommitted: Vec::new(),
            clock: START,
            is_cut_off: false,
        };
        Self {
            nodes: (0..count).map(node).collect(),
            config,
            backups: vec![Vec::new()],
            ledger: Vec::new(),
            network,
            // Only a large state needs offers and partial states.
            objects: [6, 1_000][random.index(2)],
            random,
            elapsed: Micros::ZERO,
        }
    }

    fn step(&mut self) {
        let at = self.random.index(self.nodes.len());
        match self.random.below(40) {
            0 => self.restart(at),
            1 => self.backups.push(self.nodes[at].file.clone()),
            2 => {
                self.nodes[at].file = self.backups[self.random.index(self.backups.len())].clone();
                self.nodes[at].on_disk = VersionVector::new();
                self.restart(at);
            }
            3 => self.nodes[at].clock = [START - YEAR, START, START + YEAR][self.random.index(3)],
            4..=6 => self.nodes[at].is_cut_off = self.random.chance(300),
            7 | 8 => {
                self.commit(at, false);
                if self.random.chance(500) {
                    self.restart(at);
                }
            }
            9..=11 => (0..20).for_each(|_| self.advance()),
            12..=25 => (0..=self.random.below(5)).for_each(|_| self.write(at)),
            _ => self.advance(),
        }
    }

    fn write(&mut self, at: usize) {
        let (node, number) = (&mut self.nodes[at], self.ledger.len());
        let object = self.random.index(self.objects);
        let shown = node.store.keyspace().facts(key(object), &name());
        let shown = shown.into_iter().map(|fact| fact.value).collect();
        let (mutation, wrote, replaced, increment) = match self.random.below(8) {
            0 => (
                Mutation::Apply {
                    key: "count".into(),
                    operation: Operation::Increment { by: 1 },
                },
                None,
                Vec::new(),
                1,
            ),
            1 | 2 => (untag(object), None, shown, 0),
            _ => (
                tag(object, number),
                Some(number.to_string().into()),
                shown,
                0,
            ),
        };
        let before = version(&node.store).clone();
        node.store
            .write(node.clock + self.elapsed, mutation)
            .unwrap();
        let mut last = version(&node.store)
            .iter()
            .map(|(author, counter)| Dot::new(author, counter));
        match last.find(|&dot| !before.contains(dot)) {
            Some(dot) => {
                node.uncommitted.push(number);
                self.ledger.push(Call {
                    dot,
                    wrote,
                    replaced,
                    increment,
                    must_survive: false,
                });
            }
            None => assert!(wrote.is_none() && replaced.is_empty() && increment == 0),
        }
    }

    /// A write that fails leaves a part of an append, and all or nothing of a replacement.
    fn commit(&mut self, at: usize, succeeds: bool) {
        let node = &mut self.nodes[at];
        let result = node.store.commit(node.clock + self.elapsed, |write| {
            if succeeds || self.random.chance(300) {
                if write.replaces {
                    node.file.clear();
                }
                node.file.extend(write.bytes);
            } else if !write.replaces {
                node.file
                    .extend(&write.bytes[..self.random.index(write.bytes.len())]);
            }
            succeeds.then_some(()).ok_or(())
        });
        let Ok(messages) = result else { return };
        node.on_disk.clone_from(version(&node.store));
        for call in node.uncommitted.drain(..) {
            self.ledger[call].must_survive = true;
        }
        for (to, bytes) in messages.into_iter().filter(|_| !node.is_cut_off) {
            self.network.send(self.elapsed, at, to, &bytes);
        }
        assert!(node.store.replica().store().journal_len() <= self.config.prune.max_tombstones);
    }

    fn restart(&mut self, at: usize) {
        let (node, random) = (&mut self.nodes[at], self.random.next_u64().to_le_bytes());
        node.store = TagStore::open(
            self.config.clone(),
            id(at).node,
            &node.file,
            node.clock + self.elapsed,
            random,
        )
        .unwrap();
        assert!(
            version(&node.store).covers(&node.on_disk),
            "a crash lost a commit"
        );
        node.on_disk.clone_from(version(&node.store));
        node.uncommitted.clear();
        for call in &mut self.ledger {
            call.must_survive &= self
                .nodes
                .iter()
                .any(|node| node.on_disk.contains(call.dot));
        }
        self.check(at);
    }

    fn advance(&mut self) {
        self.elapsed = self.elapsed + Micros::from_millis(60);
        (0..self.nodes.len()).for_each(|at| self.commit(at, true));
        while let Some((from, to, bytes)) = self.network.next(self.elapsed) {
            let node = &mut self.nodes[to];
            if !node.is_cut_off {
                node.store
                    .receive(node.clock + self.elapsed, id(from).node, &bytes)
                    .unwrap();
            }
        }
    }

    /// A node shows exactly what follows from the calls that it has seen.
    fn check(&self, at: usize) {
        let store = &self.nodes[at].store;
        let seen = || {
            self.ledger
                .iter()
                .filter(|call| version(store).contains(call.dot))
        };
        let replaced: BTreeSet<_> = seen().flat_map(|call| &call.replaced).collect();
        let expected: BTreeSet<_> = seen()
            .filter_map(|call| call.wrote.clone())
            .filter(|it| !replaced.contains(it))
            .collect();
        let keys = store.find(&Query::exists(name()));
        let facts = keys
            .iter()
            .flat_map(|key| store.keyspace().facts(key, &name()));
        assert_eq!(
            facts.map(|fact| fact.value).collect::<BTreeSet<_>>(),
            expected
        );
        assert_eq!(
            store.keyspace().counter("count"),
            seen().map(|call| call.increment).sum()
        );
    }

    /// The network heals, and the clocks stay wrong.
    fn finish(&mut self) {
        self.network.loss_permille = 0;
        for node in &mut self.nodes {
            node.is_cut_off = false;
        }
        let has_settled = (0..10_000).any(|_| {
            self.advance();
            self.nodes.iter().all(|node| {
                version(&node.store) == &self.nodes[0].on_disk
                    && node.store.replica().store().journal_len() == 0
            })
        });
        assert!(
            has_settled,
            "the nodes differ, or keep tombstones that all have confirmed"
        );
        for call in self.ledger.iter().filter(|call| call.must_survive) {
            assert!(
                self.nodes[0].on_disk.contains(call.dot),
                "{} was lost",
                call.dot
            );
        }
        (0..self.nodes.len()).for_each(|at| self.check(at));
    }
}

fn version(store: &TagStore) -> &VersionVector {
    store.replica().store().context()
}

#[test]
fn an_accepted_write_reaches_every_node_unless_its_only_copy_is_destroyed() {
    for seed in 0..scaled(400) {
        println!("seed {seed}");
        let mut world = World::new(seed);
        (0..world.objects / 2).for_each(|_| world.write(0));
        (0..200).for_each(|_| world.step());
        world.finish();
    }
}

#[test]
fn the_log_stays_near_the_size_of_the_state_and_is_rarely_rewritten() {
    let mut config = ReplicaConfig::default();
    config.prune.max_tombstones = 100;
    let mut store = TagStore::open(config, id(0).node, &[], START, [0; 8]).unwrap();
    let (mut length, mut longest, mut total) = (0, 0, 0);
    for write in 0..12_000 {
        store.write(START, tag(write % 3_000, write)).unwrap();
        let committed = store.commit(START, |write| {
            length = write.bytes.len() + if write.replaces { 0 } else { length };
            longest = longest.max(length);
            total += write.bytes.len();
            Ok::<_, ()>(())
        });
        committed.unwrap();
    }
    assert!(
        longest <= store.replica().store().encode().len() * 9 / 4,
        "{longest}"
    );
    assert!(total <= 12_000 * 250, "{total}");
}

#[test]
fn a_truncated_snapshot_is_not_taken_for_a_new_node() {
    let mut world = World::new(0);
    world.advance();
    let opened = TagStore::open(
        world.config,
        id(0).node,
        &world.nodes[0].file[..12],
        START,
        [0; 8],
    );
    assert!(matches!(opened, Err(TagStoreError::Log(_))));
}

#[test]
fn a_torn_record_is_reported() {
    let mut world = World::new(0);
    world.advance();
    world.nodes[0].file.extend(b"QR");
    world.restart(0);
    assert!(matches!(
        world.nodes[0].store.take_alarm(),
        Some(Alarm::TornLog { bytes: 2, .. })
    ));
}
