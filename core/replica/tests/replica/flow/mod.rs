//! Flow control under lost, repeated and late messages.
//!
//! A mistake here costs only time or bytes, and the replicas still converge. So a model of the rules predicts the
//! messages of every step, and the tests bound what a repair may cost.

mod model;
mod network;
mod peer;
mod sending;

use std::collections::BTreeSet;

use quorate_base::{Micros, Random};
use quorate_crdt::{Epoch, Store, VersionVector};
use quorate_replica::keyspace::Operation;
use quorate_replica::{Input, Mutation, ReplicaConfig, Signal, SyncMessage};
use quorate_testing::{is_full, sweep};

use self::model::{LIFETIME, Said};
use self::network::Network;
use self::sending::{BULK_BYTES, BULK_EVENTS, RELAY_ROUNDS};
use crate::hosts::{add, config, id, remove};

const SITUATIONS: [&str; 12] = [
    "a backlog grows",
    "a full state",
    "a lease ends",
    "a lease is renewed",
    "a loss is found",
    "a partial state",
    "a second sender waits",
    "an admission is a transfer",
    "an early delta is merged",
    "an offer is given up",
    "events share an acknowledgement",
    "few events are large",
];

/// Every push reaches all peers, and `Prune` drops every tombstone.
fn broadcasting(batch_events: usize) -> ReplicaConfig {
    let mut config = ReplicaConfig {
        batch_events,
        fanout: 8,
        ..config("ABC")
    };
    config.prune.stability_threshold = Micros::ZERO;
    config
}

fn write_bytes(key: u64, bytes: usize) -> Input {
    let (key, value) = (key.to_string().into(), vec![0; bytes]);
    let operation = Operation::Write { value };
    Input::Mutate(Mutation::Apply { key, operation })
}

impl Network {
    fn write(&mut self, at: usize, input: &Input) {
        if self.store(at).retired().is_none() {
            self.give(at, input);
        }
    }

    /// Adds so many new elements. The pushes are lost.
    fn write_unseen(&mut self, at: usize, count: u64) {
        let earlier = self.messages.len();
        let was_slow = std::mem::replace(&mut self.nodes[at].is_disk_slow, true);
        for _ in 0..count {
            let name = self.random.next_u64().to_string();
            self.write(at, &add(&name));
        }
        self.nodes[at].is_disk_slow = false;
        self.persist(at, u64::MAX);
        self.nodes[at].is_disk_slow = was_slow;
        self.messages.truncate(earlier);
    }

    /// Up to so many messages are delivered or lost. Some overtake others, and some will come again.
    fn carry(&mut self, count: u64, loss: u32) {
        for _ in 0..count {
            let reach = if self.random.chance(100) { 40 } else { 1 };
            let place = self.random.index(reach.min(self.messages.len()));
            let Some((from, envelope)) = self.messages.remove(place) else {
                return;
            };
            if self.random.chance(50) {
                self.messages.push_back((from, envelope.clone()));
            }
            if !self.random.chance(loss) {
                self.deliver(from, envelope);
            }
        }
    }

    /// A signal of an earlier process, or of a transfer that is too large for a test.
    fn stray_signal(&mut self, to: usize) {
        let from = (to + 1 + self.random.index(3)) % 4;
        let events = [1, 19_999, 20_000, 65_000][self.random.index(4)];
        let signals = [Signal::Offer { events }, Signal::Accept, Signal::Done];
        let signal = signals[self.random.index(3)];
        self.signal(from, to, signal);
    }

    /// A hears that B has this version.
    fn report(&mut self, durable: VersionVector) {
        let (from, epoch) = (id('B'), self.store(0).epoch());
        let message = SyncMessage::Ack { epoch, durable };
        self.give(0, &Input::Receive { from, message });
    }

    /// The sizes of the deltas that are on their way to a replica.
    fn deltas_to(&self, letter: char) -> Vec<usize> {
        let messages = self.messages.iter().filter(|it| it.1.to == id(letter));
        let sizes = messages.filter_map(|it| match &it.1.message {
            SyncMessage::Delta(delta) => Some(delta.live.len()),
            _ => None,
        });
        sizes.collect()
    }

    /// Another peer offers in every round, so the model sees when the lease ends.
    fn compete(&mut self, at: usize, rounds: u64) {
        for _ in 0..rounds {
            let earlier = self.messages.len();
            self.tick(at);
            self.signal((at + 1) % 3, at, Signal::Offer { events: 1 });
            self.messages.truncate(earlier);
        }
    }
}

/// What varies between histories, besides the configuration.
struct History {
    network: Network,
    loss: u32,
    /// The model cannot tell which peers a push has drawn if it skips some for their pruned tombstones.
    prunes: bool,
    backups: Vec<Store>,
    bursts_left: u64,
    /// So many replicas write. The others stay empty until they hear of it.
    writers: usize,
    /// The first step that may read the log, so that an epoch also ends in the middle of an exchange.
    log_opens_at: u64,
}

impl History {
    fn new(seed: u64) -> Self {
        let mut random = Random::new(seed);
        let mut config = broadcasting([3, 8, 40, 100, 4_096][random.index(5)]);
        let is_broadcast = seed % 4 != 3;
        if !is_broadcast {
            (config.fanout, config.batch_events) = (2 + random.index(2), usize::MAX);
        }
        config.pending_events = [0, 6, 30, 4_096][random.index(4)];
        config.seed = seed;
        let network = Network::new(config, seed % 5 == 4);
        Self {
            backups: (0..4).map(|at| network.store(at).clone()).collect(),
            network,
            loss: [0, 100, 300][random.index(3)],
            prunes: is_broadcast && random.chance(600),
            bursts_left: random.below(3),
            writers: [1, 2, 4, 4][random.index(4)],
            log_opens_at: 80 * random.below(3),
        }
    }

    fn step(&mut self, step: u64) {
        let network = &mut self.network;
        let (at, number) = (network.random.index(4), network.random.below(8));
        let writer = at % self.writers;
        match network.random.below(100) {
            0..=13 => {
                (0..=number % 3).for_each(|_| network.write(writer, &add(&number.to_string())));
            }
            14..=17 => network.write(writer, &remove(&number.to_string())),
            18..=19 => network.write(writer, &write_bytes(number, BULK_BYTES / 2)),
            20..=22 => network.write_unseen(writer, 2 * number),
            23..=24 if self.bursts_left > 0 => {
                self.bursts_left -= 1;
                network.write_unseen(writer % 3, BULK_EVENTS - 4 + number);
            }
            25..=26 if self.prunes => network.give(at, &Input::Prune),
            27..=29 => network.nodes[at].is_disk_slow = number < 6,
            30..=34 => network.persist(at, 1 + number),
            35..=36 | 98..=99 if step >= self.log_opens_at => network.read_log(at),
            37..=39 => network.stray_signal(at),
            40 => network.isolate(at, 13 + number),
            41 if number < 4 => network.compete(at, 20),
            42..=44 => {
                network.persist(at, u64::MAX);
                let mut store = network.store(at).clone();
                if number == 0 {
                    std::mem::swap(&mut store, &mut self.backups[at]);
                }
                network.nodes[at] = network.start(store);
                network.write(writer, &add("started"));
            }
            45..=59 => network.tick(at),
            _ => network.carry(8 * number, self.loss),
        }
    }
}

#[test]
fn no_seed_sends_a_message_too_many_or_too_few() {
    let runs = sweep(3_000, |seed| {
        let mut history = History::new(seed);
        (0..300).for_each(|step| history.step(step));
        history.network.heal();
        history.network.situations
    });
    let is_many = runs.len() > 1;
    let seen: BTreeSet<_> = runs.into_iter().flatten().collect();
    if is_full() && is_many {
        assert_eq!(seen, BTreeSet::from(SITUATIONS));
    }
}

/// Four members that have met, and have nothing to tell each other.
fn settled(config: ReplicaConfig, fetches: bool) -> Network {
    let mut network = Network::new(config, fetches);
    network.write(0, &add("first"));
    network.heal();
    (0..3).for_each(|_| _ = network.round());
    assert_eq!(network.store(3).epoch(), Epoch(2));
    network
}

/// Whichever message is lost, a replica that is far behind gets each event from one peer, and soon.
#[test]
fn one_lost_message_costs_a_transfer_at_most_two_batches_and_three_rounds() {
    const EVENTS: usize = 300;
    const BATCH: usize = 100;
    for lost in (0..40).step_by(if is_full() { 1 } else { 5 }) {
        let mut network = settled(broadcasting(BATCH), false);
        let behind = network.nodes.pop().unwrap();
        network.write_unseen(0, EVENTS as u64);
        (0..4).for_each(|_| _ = network.round());
        network.nodes.push(behind);
        let (mut messages, mut events) = (0, 0);
        for _ in 0..4 {
            (0..4).for_each(|at| network.tick(at));
            while let Some((from, envelope)) = network.messages.pop_front() {
                if let SyncMessage::Delta(delta) = &envelope.message {
                    events += delta.live.len();
                }
                let is_on_link = [from, envelope.to].contains(&id('D'));
                if !is_on_link || messages != lost {
                    network.deliver(from, envelope);
                }
                messages += usize::from(is_on_link);
            }
        }
        assert_eq!(network.store(3).context(), network.store(0).context());
        assert!(events <= EVENTS + 2 * BATCH, "{lost}: {events}");
    }
}

#[test]
fn a_response_becomes_a_transfer_just_above_each_limit() {
    let offers = |network: &mut Network| {
        let messages: Vec<_> = (0..3).flat_map(|_| network.round()).collect();
        let mut said = messages.iter().map(|it| Said::of(&it.1.message));
        said.any(|it| matches!(it, Said::Signal(Signal::Offer { .. })))
    };
    for excess in [0, 1] {
        for (fetches, prunes) in [(false, false), (true, false), (false, true)] {
            let mut network = settled(broadcasting(4_096), fetches);
            network.write_unseen(0, BULK_EVENTS + excess);
            if prunes {
                network.write(0, &remove("first"));
                network.tick(0);
                network.give(0, &Input::Prune);
                network.messages.clear();
            }
            assert_eq!(offers(&mut network), excess == 1);
        }

        let mut network = Network::new(broadcasting(4_096), false);
        network.write_unseen(0, BULK_EVENTS + excess);
        network.heal();
        let is_transfer = network.situations.contains("an admission is a transfer");
        assert_eq!(is_transfer, excess == 1);
    }
}

#[test]
fn a_push_includes_the_earlier_events_that_a_peer_lacks_if_they_fit_into_a_batch() {
    for (gap, expected) in [(0, vec![1]), (3, vec![4]), (4, vec![])] {
        let mut network = Network::new(broadcasting(4), false);
        network.write_unseen(0, gap);
        // The new epoch makes A forget its pushes. B's report is older than its delta, so A does not respond.
        (0..2).for_each(|at| network.read_log(at));
        network.write(1, &add("of B"));
        let (from, envelope) = network
            .messages
            .iter()
            .find(|it| it.1.to == id('A'))
            .cloned()
            .unwrap();
        network.deliver(from, envelope);
        network.report(VersionVector::new());
        network.write(0, &add("of A"));
        assert_eq!(network.deltas_to('B'), expected);
    }
}

#[test]
fn every_kind_of_response_also_pushes_the_collected_events() {
    for (fetches, lost) in [(false, 1), (true, 1), (true, BULK_EVENTS)] {
        let mut network = settled(broadcasting(4_096), fetches);
        network.write_unseen(0, lost);
        network.isolate(0, 2);
        network.nodes[0].is_disk_slow = true;
        for name in ["pushed", "collected"] {
            network.write(0, &add(name));
        }
        let round = network.nodes[0].memory.round;
        network.signal(1, 0, Signal::Pong { round });
        network.report(network.store(1).context().clone());
        network.write(0, &add("later"));
        network.persist(0, 2);
        assert_eq!(network.deltas_to('C'), [1, 1]);
    }
}

/// The model judges each round. These waits are too long for the random histories.
#[test]
fn the_longest_lease_the_relaying_and_a_silent_link_all_end_on_time() {
    let mut network = settled(broadcasting(4_096), false);
    network.signal(2, 0, Signal::Offer { events: u64::MAX });
    network.compete(0, 1_042);
    assert!(network.situations.contains("a lease is renewed"));

    let mut network = settled(broadcasting(4_096), false);
    network.write_unseen(0, BULK_EVENTS + 1);
    network.heal();
    network.isolate(0, RELAY_ROUNDS - 8);
    for _ in 0..10 {
        network.tick(0);
        network.write(0, &add("own"));
        network.write(1, &add("relayed"));
        network.drain();
    }

    network.isolate(0, LIFETIME + 2);
    network.heal();
}
