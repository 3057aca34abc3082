//! Tag stores under crashes, failed writes, restores from backups, wrong clocks, and links that fail in one direction.

use std::collections::BTreeSet;

use quorate::crdt::{Alarm, Dot, Mutation, ReplicaConfig, SyncMessage, TagStore, VersionVector};
use quorate::{Micros, Random};
use quorate_testing::{note, note_variant, op};

use super::ledger::{Ledger, registry};
use super::network::Network;
use super::{START, YEAR, id};

/// The kinds of message, which are the steps of a transfer. The last five are in the order of their numbers.
pub(super) const MESSAGES: [&str; 9] = [
    "delta", "state", "digest", "ack", "ping", "pong", "offer", "accept", "done",
];

/// Runs one seed, and panics at a violation.
pub(super) fn run(seed: u64) {
    let mut world = World::new(seed);
    (0..world.objects / 2).for_each(|_| world.write(0));
    (0..200).for_each(|_| world.step());
    world.converge_around_cuts();
    world.finish();
}

/// A fault that waits for a message of one kind.
#[derive(Clone, Copy)]
struct Trap {
    kind: &'static str,
    /// Whether it may only cut links.
    only_cuts: bool,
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
    ledger: Ledger,
    network: Network,
    /// The links that lose every message, by sender and receiver.
    cuts: BTreeSet<(usize, usize)>,
    trap: Option<Trap>,
    random: Random,
    elapsed: Micros,
    objects: usize,
}

impl World {
    fn new(seed: u64) -> Self {
        let mut random = Random::new(seed);
        let count = 2 + random.index(3);
        let mut config = ReplicaConfig {
            registry: registry(),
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
            ledger: Ledger::default(),
            network,
            cuts: BTreeSet::new(),
            trap: None,
            // Only a large state needs offers and partial states.
            objects: [6, 1_000][random.index(2)],
            random,
            elapsed: Micros::ZERO,
        }
    }

    fn step(&mut self) {
        let at = self.random.index(self.nodes.len());
        match self.random.below(45) {
            0 => self.restart(at),
            1 => self.backups.push(self.nodes[at].file.clone()),
            2 => {
                let backup = self.backups[self.random.index(self.backups.len())].clone();
                self.restore(at, backup);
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
            26 => _ = self.cuts.insert((at, self.random.index(self.nodes.len()))),
            27 | 28 => self.cuts.retain(|_| self.random.chance(300)),
            29 | 30 => self.set_trap(false),
            _ => self.advance(),
        }
    }

    fn set_trap(&mut self, only_cuts: bool) {
        let kind = MESSAGES[self.random.index(MESSAGES.len())];
        self.trap = Some(Trap { kind, only_cuts });
    }

    fn spring(&mut self, trap: Trap, from: usize, to: usize) {
        note(|| trap.kind.into());
        let (node, other) = [(from, to), (to, from)][self.random.index(2)];
        match self.random.below(4) {
            0 if !trap.only_cuts => self.restart(node),
            1 if !trap.only_cuts => self.restore(node, Vec::new()),
            _ => _ = self.cuts.insert((node, other)),
        }
    }

    fn restore(&mut self, at: usize, file: Vec<u8>) {
        self.nodes[at].file = file;
        self.nodes[at].on_disk = VersionVector::new();
        self.restart(at);
    }

    fn write(&mut self, at: usize) {
        let node = &mut self.nodes[at];
        let (mutation, intent) = self.ledger.draw(&mut self.random, self.objects);
        note_variant(&mutation);
        if let Mutation::Apply { operation, .. } = &mutation {
            note_variant(operation);
        }
        let before = version(&node.store).clone();
        op!(node.store, write(node.clock + self.elapsed, mutation)).unwrap();
        let mut last = version(&node.store)
            .iter()
            .map(|(author, counter)| Dot::new(author, counter));
        let dot = last.find(|&dot| !before.contains(dot));
        node.uncommitted
            .extend(dot.map(|_| self.ledger.calls.len()));
        self.ledger.enter(intent, &before, dot);
    }

    /// A write that fails leaves a part of an append, and all or nothing of a replacement.
    fn commit(&mut self, at: usize, succeeds: bool) {
        let node = &mut self.nodes[at];
        let result = op!(
            node.store,
            commit(node.clock + self.elapsed, |write| {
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
            })
        );
        let Ok(messages) = result else { return };
        node.on_disk.clone_from(version(&node.store));
        for call in node.uncommitted.drain(..) {
            self.ledger.calls[call].must_survive = true;
        }
        for (to, bytes) in messages.into_iter().filter(|_| !node.is_cut_off) {
            self.network.send(self.elapsed, at, to, &bytes);
        }
        let alarm = op!(node.store, take_alarm());
        assert!(
            matches!(
                alarm,
                None | Some(Alarm::ClockSkew { .. } | Alarm::TornLog { .. })
            ),
            "{alarm:?}"
        );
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
        for call in &mut self.ledger.calls {
            call.must_survive &= self
                .nodes
                .iter()
                .any(|node| node.on_disk.contains(call.dot));
        }
        self.ledger.check(&self.nodes[at].store);
    }

    fn advance(&mut self) {
        self.elapsed = self.elapsed + Micros::from_millis(60);
        (0..self.nodes.len()).for_each(|at| self.commit(at, true));
        while let Some((from, to, bytes)) = self.network.next(self.elapsed) {
            let node = &mut self.nodes[to];
            if node.is_cut_off || self.cuts.contains(&(from, to)) {
                continue;
            }
            op!(
                node.store,
                receive(node.clock + self.elapsed, id(from).node, &bytes)
            )
            .unwrap();
            if let Some(trap) = self.trap.take_if(|trap| trap.kind == kind_of(&bytes)) {
                self.spring(trap, from, to);
            }
        }
    }

    /// Nodes that are connected through links that work both ways converge, whatever the other links do.
    fn converge_around_cuts(&mut self) {
        self.network.loss_permille = 0;
        self.nodes
            .iter_mut()
            .for_each(|node| node.is_cut_off = false);
        self.cuts.retain(|_| self.random.chance(500));
        // A new node needs a transfer, which the trap can interrupt.
        if self.random.chance(700) {
            (0..50).for_each(|_| self.advance());
            let at = self.random.index(self.nodes.len());
            self.restore(at, Vec::new());
        }
        self.set_trap(true);
        let has_converged = (0..3_000).any(|_| {
            while !self.is_connected() {
                let cut = *self
                    .cuts
                    .iter()
                    .nth(self.random.index(self.cuts.len()))
                    .unwrap();
                self.cuts.remove(&cut);
            }
            self.advance();
            self.have_one_version()
        });
        assert!(
            has_converged,
            "the nodes differ while {:?} are cut",
            self.cuts
        );
    }

    fn is_connected(&self) -> bool {
        let works = |a, b| !self.cuts.contains(&(a, b)) && !self.cuts.contains(&(b, a));
        let mut reached = vec![0];
        while let Some(next) = (0..self.nodes.len())
            .find(|b| !reached.contains(b) && reached.iter().any(|&a| works(a, *b)))
        {
            reached.push(next);
        }
        reached.len() == self.nodes.len()
    }

    fn have_one_version(&self) -> bool {
        let mut nodes = self.nodes.iter();
        nodes.all(|node| version(&node.store) == &self.nodes[0].on_disk)
    }

    /// The network heals, and the clocks stay wrong.
    fn finish(&mut self) {
        (self.cuts, self.trap) = (BTreeSet::new(), None);
        let has_settled = (0..10_000).any(|_| {
            self.advance();
            let is_pruned = |node: &Node| node.store.replica().store().journal_len() == 0;
            self.have_one_version() && self.nodes.iter().all(is_pruned)
        });
        assert!(
            has_settled,
            "the nodes differ, or keep tombstones that all have confirmed"
        );
        for call in self.ledger.calls.iter().filter(|call| call.must_survive) {
            assert!(
                self.nodes[0].on_disk.contains(call.dot),
                "{} was lost",
                call.dot
            );
        }
        self.nodes
            .iter()
            .for_each(|node| self.ledger.check(&node.store));
    }
}

fn version(store: &TagStore) -> &VersionVector {
    store.replica().store().context()
}

fn kind_of(bytes: &[u8]) -> &'static str {
    MESSAGES[match SyncMessage::decode(bytes).unwrap() {
        SyncMessage::Delta(_) => 0,
        SyncMessage::Full(_) => 1,
        SyncMessage::Digest(digest) => {
            match digest.context.to_le_bytes().strip_prefix(b"QRsignl") {
                Some(&[number]) => 4 + usize::from(number - b'0'),
                _ => 2,
            }
        }
        _ => 3,
    }]
}
