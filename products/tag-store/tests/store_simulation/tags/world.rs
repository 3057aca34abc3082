//! Tag stores under crashes, full and failing disks, restores from backups, wrong clocks, and links that fail in one
//! direction. `clients` adds the writes and the checks, and `operator` the mistakes.

use std::collections::BTreeSet;

use quorate_base::{Micros, Random};
use quorate_crdt::VersionVector;
use quorate_replica::{Alarm, ReplicaConfig};
use quorate_tag_store::{ClusterConfig, TagStore, TagStoreError};
use quorate_testing::{note, op};

use super::barriers::Begun;
use super::clients::{Clients, Reader};
use super::disk::Disk;
use super::feeds::Follower;
use super::ledger::{Ledger, registry};
use super::operator::Intruder;
use super::wire::{KINDS, deltas_of, kinds_of};
use super::{START, YEAR, id, version};
use crate::network::Network;
use crate::removed_names::check_delta;

/// Runs one seed, and panics at a violation.
pub(super) fn run(seed: u64) {
    let mut world = World::new(seed);
    world.until("a new cluster is not ready", |it| {
        it.nodes[0].store.status().is_ready
    });
    (0..world.objects / 3).for_each(|_| world.write(0));
    (0..240).for_each(|_| world.step());
    world.converge_around_cuts();
    world.finish();
    world.catch_up_followers();
    world.check_alarms();
    world.pass_barriers();
    world.finish();
    world.roll_back();
    world.catch_up_followers();
}

/// A fault that waits for a message of one kind.
#[derive(Clone, Copy)]
struct Trap {
    kind: &'static str,
    /// Whether it may only cut links.
    only_cuts: bool,
}

pub(super) struct Node {
    pub(super) store: TagStore,
    pub(super) disk: Disk,
    /// The version of the last commit, or of the file at the last start.
    pub(super) on_disk: VersionVector,
    pub(super) uncommitted: Vec<usize>,
    pub(super) reader: Reader,
    pub(super) barrier: Option<Begun>,
    /// Its clock at the start of the run.
    pub(super) clock: Micros,
    pub(super) is_cut_off: bool,
    /// A node that it does not count as a member.
    pub(super) excluded: Option<usize>,
    pub(super) alarms: Vec<Alarm>,
    /// How often it commits through a closure.
    closure_permille: u32,
}

pub(super) struct World {
    pub(super) config: ClusterConfig,
    pub(super) nodes: Vec<Node>,
    pub(super) backups: Vec<Vec<u8>>,
    pub(super) ledger: Ledger,
    pub(super) clients: Clients,
    followers: Vec<Follower>,
    pub(super) intruder: Option<Intruder>,
    /// The nodes whose ID a second process has used.
    pub(super) cloned: BTreeSet<usize>,
    pub(super) network: Network,
    /// The links that lose every message, by sender and receiver.
    pub(super) cuts: BTreeSet<(usize, usize)>,
    trap: Option<Trap>,
    /// Some of the messages that were sent, with their senders and receivers. They can arrive again at any time.
    past: Vec<(usize, usize, Vec<u8>)>,
    /// Until then, the late heartbeats of an earlier process can pass for a second one.
    late_until: Micros,
    pub(super) random: Random,
    pub(super) elapsed: Micros,
    pub(super) objects: usize,
}

impl World {
    fn new(seed: u64) -> Self {
        let mut random = Random::new(seed);
        let count = 2 + random.index(3);
        let mut config = ClusterConfig::new("production", (0..count).map(|it| id(it).node));
        config.peer_timeout = Micros::from_secs(3);
        config.max_message_bytes = [4 << 10, 16 << 10, 1 << 20][random.index(3)];
        config.max_value_bytes = 300;
        config.replica = ReplicaConfig {
            registry: registry(),
            batch_events: [7, 100, 4_096][random.index(3)],
            pending_events: [0, 20, 4_096][random.index(3)],
            seed,
            ..ReplicaConfig::default()
        };
        config.replica.prune.max_tombstones = [0, 16, 10_000][random.index(3)];
        config.history = [0, 0, 20, 10_000][random.index(4)];
        if config.history > 0 {
            // At the end, the nodes must have pruned everything.
            config.replica.prune.retention = Micros::from_secs(10);
        } else if !seed.is_multiple_of(4) {
            // By default, a tombstone stays for a minute, so the periodic pruning would meet few faults.
            config.replica.prune.stability_threshold = Micros::from_secs(4);
        }
        let mut network = Network::new(seed);
        network.jitter = Micros::from_millis([0, 50, 1_000][random.index(3)]);
        network.loss_permille = [0, 20, 200][random.index(3)];
        let node = |node| Node {
            store: open(&config, node, &[], START, &mut random).unwrap(),
            disk: Disk::new(Vec::new(), random.next_u64()),
            on_disk: VersionVector::new(),
            uncommitted: Vec::new(),
            reader: Reader::default(),
            barrier: None,
            clock: START,
            is_cut_off: false,
            excluded: None,
            alarms: Vec::new(),
            closure_permille: [0, 0, 20, 1_000][random.index(4)],
        };
        Self {
            nodes: (0..count).map(node).collect(),
            config,
            backups: vec![Vec::new()],
            ledger: Ledger::default(),
            clients: Clients::default(),
            followers: (0..3).map(|_| Follower::draw(&mut random)).collect(),
            intruder: None,
            cloned: BTreeSet::new(),
            network,
            cuts: BTreeSet::new(),
            trap: None,
            past: Vec::new(),
            late_until: Micros::ZERO,
            // Only a large state needs offers and partial states.
            objects: [6, 1_000][random.index(2)],
            random,
            elapsed: Micros::ZERO,
        }
    }

    fn step(&mut self) {
        let at = self.random.index(self.nodes.len());
        match self.random.below(60) {
            0 => self.restart(at),
            1 => self.backups.push(self.nodes[at].disk.log.clone()),
            2 => {
                let backup = self.backups[self.random.index(self.backups.len())].clone();
                self.restore(at, backup);
            }
            3 => self.nodes[at].clock = [START - YEAR, START, START + YEAR][self.random.index(3)],
            4..=6 => self.nodes[at].is_cut_off = self.random.chance(300),
            7 | 8 => self.fail_commit(at),
            9..=11 => (0..20).for_each(|_| self.advance()),
            12..=25 => (0..=self.random.below(4)).for_each(|_| self.write(at)),
            26 => _ = self.cuts.insert((at, self.random.index(self.nodes.len()))),
            27 | 28 => self.cuts.retain(|_| self.random.chance(300)),
            29 | 30 => self.set_trap(false),
            31..=35 => self.operate(at),
            36 => self.read(at),
            // Writes meet the transfers and the rewrites that are in progress.
            37 => (0..20).for_each(|turn| {
                self.write(turn % self.nodes.len());
                self.advance();
            }),
            38..=40 => self.begin_barrier(at),
            41..=43 => (0..5).for_each(|_| self.deliver_late()),
            _ => self.advance(),
        }
        self.follow();
    }

    /// A reader of the feed takes one page from any node.
    fn follow(&mut self) {
        let store = &self.nodes[self.random.index(self.nodes.len())].store;
        let follower = &mut self.followers[self.random.index(3)];
        let budget = [0, 1, 500, 5_000, 100_000][self.random.index(5)];
        // If the node is behind, the reader usually tries another in a later step.
        if follower.read(&self.config.name, store, budget).is_err() && self.random.chance(50) {
            follower.catch_up(&self.config.name, store);
        }
    }

    fn catch_up_followers(&mut self) {
        for (at, follower) in self.followers.iter_mut().enumerate() {
            follower.catch_up(&self.config.name, &self.nodes[at % self.nodes.len()].store);
        }
    }

    fn fail_commit(&mut self, at: usize) {
        self.nodes[at].disk.failure_permille = [400, 1_000][self.random.index(2)];
        self.commit(at);
        self.nodes[at].disk.failure_permille = 0;
        if self.random.chance(400) {
            self.restart(at);
        }
    }

    fn set_trap(&mut self, only_cuts: bool) {
        let kind = KINDS[self.random.index(KINDS.len())];
        self.trap = Some(Trap { kind, only_cuts });
    }

    fn spring(&mut self, trap: Trap, from: usize, to: usize) {
        note(|| trap.kind.into());
        let (node, other) = [(from, to), (to, from)][self.random.index(2)];
        match self.random.below(7) {
            0 if !trap.only_cuts => self.restart(node),
            1 if !trap.only_cuts => self.restore(node, Vec::new()),
            2 if !trap.only_cuts => self.fail_commit(node),
            3 if !trap.only_cuts => self.erase(node),
            4 if !trap.only_cuts => [Some(other), None]
                .into_iter()
                .for_each(|it| self.exclude(node, it)),
            _ => _ = self.cuts.insert((node, other)),
        }
    }

    pub(super) fn restore(&mut self, at: usize, log: Vec<u8>) {
        let node = &mut self.nodes[at];
        node.disk = Disk::new(log, self.random.next_u64());
        node.on_disk = VersionVector::new();
        node.reader.erased.clear();
        for begun in self.nodes.iter_mut().filter_map(|it| it.barrier.as_mut()) {
            begun.stored[at] = VersionVector::new();
        }
        let found = self
            .nodes
            .iter_mut()
            .filter_map(|it| it.reader.found.as_mut());
        for (_, stored) in found.flatten().filter(|(of, _)| *of == at) {
            *stored = VersionVector::new();
        }
        self.restart(at);
    }

    fn commit(&mut self, at: usize) {
        let node = &mut self.nodes[at];
        let now = node.clock + self.elapsed;
        let was_ready = node.store.status().is_ready;
        let (is_stored, messages) = if self.random.chance(node.closure_permille) {
            let result = op!(node.store, commit(now, |write| node.disk.write(write)));
            (result.is_ok(), result.unwrap_or_default())
        } else {
            let (result, messages) = op!(node.store, commit_to(now, &mut node.disk));
            (result.is_ok(), messages)
        };
        node.reader.is_read_only = !is_stored;
        for (to, bytes) in messages.into_iter().filter(|_| !node.is_cut_off) {
            assert!(bytes.len() <= self.config.max_message_bytes);
            self.network.send(self.elapsed, at, to, &bytes);
        }
        while let Some(alarm) = op!(node.store, take_alarm()) {
            match alarm {
                Alarm::ClockSkew { .. } | Alarm::TornLog { .. } | Alarm::RewriteFailed { .. } => {}
                Alarm::SilentPeer { .. } => node.alarms.push(alarm),
                Alarm::DuplicateNode { node: clone, .. }
                    if self.cloned.iter().any(|&it| id(it).node == clone) =>
                {
                    node.alarms.push(alarm);
                }
                Alarm::DuplicateNode { node: named, .. } if self.elapsed < self.late_until => {
                    // The node will not repeat it for ten minutes.
                    self.cloned.insert(named.0.try_into().unwrap());
                }
                _ => panic!("{alarm}"),
            }
        }
        let (limit, history) = (
            self.config.replica.prune.max_tombstones,
            self.config.history,
        );
        let limit = limit.max((history * 8).div_ceil(7));
        assert!(node.store.replica().store().journal_len() <= limit);
        if !was_ready {
            self.note_announcement(at);
        }
        if is_stored {
            let node = &mut self.nodes[at];
            node.on_disk.clone_from(version(&node.store));
            for call in node.uncommitted.drain(..) {
                self.ledger.calls[call].must_survive = true;
            }
            self.check_commit(at);
        } else {
            self.check_promises(at);
        }
    }

    pub(super) fn restart(&mut self, at: usize) {
        let node = &mut self.nodes[at];
        node.disk.crash();
        let now = node.clock + self.elapsed;
        node.store = open(&self.config, at, &node.disk.log, now, &mut self.random).unwrap();
        assert!(
            version(&node.store).covers(&node.on_disk),
            "a crash lost a commit"
        );
        node.on_disk.clone_from(version(&node.store));
        node.uncommitted.clear();
        node.excluded = None;
        node.barrier = None;
        for call in &mut self.ledger.calls {
            call.must_survive &= self
                .nodes
                .iter()
                .any(|node| node.on_disk.contains(call.dot));
        }
        self.check_start(at);
    }

    pub(super) fn advance(&mut self) {
        self.elapsed = self.elapsed + Micros::from_millis(60);
        (0..self.nodes.len()).for_each(|at| self.commit(at));
        self.intrude();
        while let Some((from, to, bytes)) = self.network.next(self.elapsed) {
            self.deliver(from, to, &bytes);
            if self.random.chance(100) {
                self.past.push((from, to, bytes));
            }
        }
    }

    fn deliver_late(&mut self) {
        if let Some((from, to, bytes)) = self.past.get(self.random.index(self.past.len())).cloned()
        {
            self.late_until = self.elapsed + self.config.peer_timeout.times(2);
            self.deliver(from, to, &bytes);
        }
    }

    fn deliver(&mut self, from: usize, to: usize, bytes: &[u8]) {
        let node = &mut self.nodes[to];
        if node.is_cut_off || self.cuts.contains(&(from, to)) {
            return;
        }
        let is_stranger = node.excluded == Some(from);
        deltas_of(bytes).for_each(|delta| check_delta(&delta));
        match op!(
            node.store,
            receive(node.clock + self.elapsed, id(from).node, bytes)
        ) {
            Ok(()) => assert!(!is_stranger),
            Err(TagStoreError::NotMember { .. }) if is_stranger => {}
            Err(error) => panic!("{error}"),
        }
        self.check_promises(to);
        if let Some(trap) = self
            .trap
            .take_if(|trap| kinds_of(bytes).contains(&trap.kind))
        {
            self.spring(trap, from, to);
        }
    }

    pub(super) fn until(&mut self, failure: &str, mut is_done: impl FnMut(&mut Self) -> bool) {
        let succeeds = (0..3_000).any(|_| {
            self.advance();
            is_done(self)
        });
        let statuses: Vec<_> = self.nodes.iter().map(|node| node.store.status()).collect();
        assert!(
            succeeds,
            "{failure}, while {:?} are cut: {statuses:?}",
            self.cuts
        );
    }

    /// Nodes that are connected through links that work both ways converge, whatever the other links do.
    fn converge_around_cuts(&mut self) {
        self.network.loss_permille = 0;
        for at in 0..self.nodes.len() {
            self.nodes[at].is_cut_off = false;
            self.nodes[at].disk.capacity = usize::MAX;
            self.exclude(at, None);
        }
        self.cuts.retain(|_| self.random.chance(500));
        // A new node needs a transfer, which the trap can interrupt.
        if self.random.chance(700) {
            (0..50).for_each(|_| self.advance());
            let at = self.random.index(self.nodes.len());
            self.restore(at, Vec::new());
        }
        self.set_trap(true);
        self.until("the nodes differ", |world| {
            while !world.is_connected() {
                let cut = *world
                    .cuts
                    .iter()
                    .nth(world.random.index(world.cuts.len()))
                    .unwrap();
                world.cuts.remove(&cut);
            }
            world.have_one_version()
        });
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
        (self.cuts, self.trap, self.intruder) = (BTreeSet::new(), None, None);
        self.until(
            "the nodes differ, keep tombstones, or do not know that they agree",
            |world| {
                world.have_one_version() && world.nodes.iter().all(|node| world.has_settled(node))
            },
        );
        for call in self.ledger.calls.iter().filter(|call| call.must_survive) {
            assert!(
                self.nodes[0].on_disk.contains(call.dot),
                "{} was lost",
                call.dot
            );
        }
        if self.nodes.len() > 3 {
            // There, a node counts as a copy once it has reported that it is ready. That takes a round and the jitter.
            (0..30).for_each(|_| self.advance());
        }
        for at in 0..self.nodes.len() {
            self.read(at);
            self.check_copies(at);
        }
    }

    fn has_settled(&self, node: &Node) -> bool {
        let status = node.store.status();
        node.store.replica().store().journal_len() == 0
            && (
                status.is_ready,
                status.is_erasing,
                status.behind,
                status.transfer,
            ) == (true, false, 0, None)
            && status.is_caught_up
            && status.peers.len() + 1 == self.nodes.len()
            && status.peers.iter().all(|peer| peer.lag == Some(0))
            && node.store.replica().next_deadline() > node.clock + self.elapsed
    }
}

pub(super) fn open(
    config: &ClusterConfig,
    node: usize,
    log: &[u8],
    now: Micros,
    random: &mut Random,
) -> Result<TagStore, TagStoreError> {
    let (node, random) = (id(node).node, random.next_u64().to_le_bytes());
    TagStore::open_named(config.clone(), node, log, now, random)
}
