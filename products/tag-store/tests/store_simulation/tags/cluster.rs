//! A cluster on links that keep their order, as TCP does, and that have a latency and a bandwidth.

use std::collections::{BTreeMap, VecDeque};

use quorate_base::{Micros, Random};
use quorate_replica::{Alarm, Mutation};
use quorate_tag_store::{ClusterConfig, TagStore, WriteReceipt};

use super::disk::Disk;
use super::wire::kinds_of;
use super::world::open;
use super::{START, id, tag, version};

pub(super) const TICKS_PER_SECOND: usize = 50;

pub(super) struct Node {
    pub(super) store: TagStore,
    pub(super) disk: Disk,
    pub(super) is_down: bool,
    /// The bytes a second on each link to this node.
    pub(super) bandwidth: usize,
    /// The bytes sent to it: in all, in messages with events, and in transfers.
    pub(super) bytes: usize,
    pub(super) event_bytes: usize,
    pub(super) transfer_bytes: usize,
    pub(super) alarms: Vec<Alarm>,
}

/// Messages, each with the time of its arrival.
type Link = VecDeque<(Micros, Vec<u8>)>;

pub(super) struct Cluster {
    pub(super) config: ClusterConfig,
    pub(super) nodes: Vec<Node>,
    pub(super) now: Micros,
    pub(super) latency: Micros,
    pub(super) loss_permille: u32,
    /// Two nodes that cannot reach each other.
    pub(super) cut: Option<[usize; 2]>,
    pub(super) random: Random,
    /// By sender and receiver.
    pub(super) links: BTreeMap<(usize, usize), Link>,
}

impl Cluster {
    pub(super) fn new(seed: u64, count: usize) -> Self {
        Self::with(seed, count, |_| {})
    }

    pub(super) fn with(
        seed: u64,
        count: usize,
        configure: impl FnOnce(&mut ClusterConfig),
    ) -> Self {
        println!("seed {seed}");
        let mut config = ClusterConfig::new("test", (0..count).map(|it| id(it).node));
        config.replica.seed = seed;
        configure(&mut config);
        let mut cluster = Self {
            config,
            nodes: Vec::new(),
            now: START,
            latency: Micros::ZERO,
            loss_permille: 0,
            cut: None,
            random: Random::new(seed),
            links: BTreeMap::new(),
        };
        cluster.nodes = (0..count).map(|at| cluster.open(at, Vec::new())).collect();
        cluster.converge();
        cluster
    }

    pub(super) fn open(&mut self, at: usize, log: Vec<u8>) -> Node {
        Node {
            store: open(&self.config, at, &log, self.now, &mut self.random).unwrap(),
            disk: Disk::new(log, 0),
            is_down: false,
            bandwidth: usize::MAX,
            bytes: 0,
            event_bytes: 0,
            transfer_bytes: 0,
            alarms: Vec::new(),
        }
    }

    pub(super) fn restart(&mut self, at: usize) {
        self.nodes[at] = self.open(at, self.nodes[at].disk.log.clone());
    }

    pub(super) fn wipe(&mut self, at: usize) {
        self.nodes[at] = self.open(at, Vec::new());
    }

    pub(super) fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.random.index(choices.len())]
    }

    pub(super) fn write(&mut self, at: usize, mutation: Mutation) -> WriteReceipt {
        self.nodes[at].store.apply(self.now, &[mutation]).unwrap()
    }

    /// Returns whether a host would commit again at once.
    pub(super) fn has_work(&self, at: usize) -> bool {
        self.nodes[at].store.replica().next_deadline() <= self.now
    }

    /// Tags objects on the first node, and prunes a tombstone. Returns the size of one copy.
    pub(super) fn load(&mut self, objects: usize) -> usize {
        for object in (0..objects).chain([0]) {
            self.write(0, tag(object, object));
        }
        self.converge();
        self.nodes.iter_mut().for_each(|node| node.store.erase());
        self.until(|it| it.running().all(|node| !node.store.status().is_erasing));
        self.nodes[0].store.replica().store().encode().len()
    }

    /// Delivers what has arrived, and commits.
    pub(super) fn tick(&mut self) {
        self.now = self.now + Micros(1_000_000 / TICKS_PER_SECOND as u64);
        for (&(from, to), link) in &mut self.links {
            if self.cut == Some([from, to]) || self.cut == Some([to, from]) {
                link.clear();
            }
            let arrived = link.partition_point(|(arrival, _)| *arrival <= self.now);
            for (_, bytes) in link.drain(..arrived) {
                if !self.nodes[to].is_down && !self.random.chance(self.loss_permille) {
                    self.nodes[to]
                        .store
                        .receive(self.now, id(from).node, &bytes)
                        .unwrap();
                }
            }
        }
        for from in 0..self.nodes.len() {
            let Node {
                store,
                disk,
                alarms,
                is_down: false,
                ..
            } = &mut self.nodes[from]
            else {
                continue;
            };
            let (_, messages) = store.commit_to(self.now, disk);
            alarms.extend(std::iter::from_fn(|| store.take_alarm()));
            for (to, bytes) in messages {
                self.send(from, to.0.try_into().unwrap(), bytes);
            }
        }
    }

    fn send(&mut self, from: usize, to: usize, bytes: Vec<u8>) {
        assert!(bytes.len() <= self.config.max_message_bytes);
        let (node, kinds) = (&mut self.nodes[to], kinds_of(&bytes));
        let size_if = |kind| usize::from(kinds.contains(&kind)) * bytes.len();
        node.bytes += bytes.len();
        node.event_bytes += size_if("fragment") + size_if("delta");
        node.transfer_bytes += size_if("fragment");
        let link = self.links.entry((from, to)).or_default();
        let start = link
            .back()
            .map_or(self.now, |(arrival, _)| *arrival)
            .max(self.now + self.latency);
        link.push_back((
            start + Micros((bytes.len() * 1_000_000 / node.bandwidth) as u64),
            bytes,
        ));
    }

    pub(super) fn run(&mut self, seconds: usize) {
        (0..seconds * TICKS_PER_SECOND).for_each(|_| self.tick());
    }

    /// Returns the number of ticks.
    #[track_caller]
    pub(super) fn until(&mut self, mut is_done: impl FnMut(&mut Self) -> bool) -> usize {
        let ticks = (1..600 * TICKS_PER_SECOND).find(|_| {
            self.tick();
            is_done(self)
        });
        ticks.expect("it takes over ten minutes")
    }

    /// Runs until the running nodes are ready and agree, and returns the whole seconds.
    #[track_caller]
    pub(super) fn converge(&mut self) -> usize {
        let agree = |it: &mut Self| {
            let first = version(&it.running().next().unwrap().store);
            it.running()
                .all(|node| version(&node.store) == first && node.store.status().is_ready)
        };
        self.until(agree) / TICKS_PER_SECOND
    }

    fn running(&self) -> impl Iterator<Item = &Node> {
        self.nodes.iter().filter(|node| !node.is_down)
    }
}
