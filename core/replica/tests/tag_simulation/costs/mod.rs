//! Bytes and counted steps, over seeded rates, latencies, losses and cluster sizes.

mod replicas;

use std::assert_matches;
use std::sync::Arc;

use quorate_base::Micros;
use quorate_crdt::{Entry, Epoch, Store, VersionVector};
use quorate_replica::{Alarm, Input, Replica, ReplicaConfig, SyncMessage};
use quorate_testing::scaled;

use self::replicas::Replicas;
use crate::writes::{YEAR, id, key, name, tag, untag};

const LATENCIES_MS: [u64; 6] = [0, 5, 40, 300, 1_500, 6_000];
const WRITES: usize = 1_200;

fn cluster(seed: u64, count: usize) -> Replicas {
    println!("seed {seed}");
    Replicas::new(
        seed,
        count,
        ReplicaConfig {
            batch_events: 500,
            ..ReplicaConfig::default()
        },
    )
}

fn size(seed: u64) -> usize {
    [3, 2, 5, 3, 8][usize::try_from(seed % 5).unwrap()]
}

fn slow_down(cluster: &mut Replicas) {
    cluster.network.latency = Micros::from_millis(cluster.pick(&LATENCIES_MS));
    cluster.network.jitter = Micros::from_millis(cluster.pick(&[0, 0, 30]));
}

/// Writes at a seeded rate on the first `writers` nodes, and returns the most events that crossed one link.
fn load(cluster: &mut Replicas, writers: usize) -> usize {
    let group = cluster.pick(&[1, 20, WRITES]);
    for object in 0..WRITES {
        let node = cluster.random.index(writers);
        cluster.write(node, tag(object, 0));
        if (object + 1) % group == 0 {
            cluster.advance();
        }
    }
    cluster.converge();
    assert_eq!(cluster.nodes[1].store().live_len(), WRITES);
    cluster
        .traffic
        .values()
        .map(|link| link.events)
        .max()
        .unwrap()
}

#[test]
fn without_loss_an_event_crosses_a_link_about_once() {
    for seed in 0..scaled(200) {
        let mut cluster = cluster(seed, size(seed));
        slow_down(&mut cluster);
        let writers = cluster.pick(&[1, size(seed)]);
        let events = load(&mut cluster, writers);
        assert!(events <= WRITES * 5 / 4, "{events} events");
        let bytes = cluster
            .traffic
            .values()
            .map(|link| link.bytes)
            .max()
            .unwrap();
        assert!(bytes <= WRITES * 150, "{bytes} bytes");
    }
}

#[test]
fn writes_that_are_pushed_to_all_peers_are_not_relayed() {
    for seed in 0..scaled(60) {
        let mut cluster = cluster(seed, 3);
        cluster.write(0, tag(0, 0));
        cluster.write(0, untag(0));
        cluster.fill(0);
        slow_down(&mut cluster);
        load(&mut cluster, 2);
        assert_eq!(cluster.sent_to(2).events, WRITES);
    }
}

#[test]
fn loss_costs_a_few_copies() {
    for seed in 0..scaled(100) {
        let mut cluster = cluster(seed, size(seed));
        slow_down(&mut cluster);
        cluster.network.loss_permille = cluster.pick(&[1, 10, 100]);
        let writers = cluster.pick(&[1, size(seed)]);
        let events = load(&mut cluster, writers);
        assert!(events <= WRITES * 4, "{events} events");
    }
}

/// The second node is down while tags are removed and their tombstones are pruned.
fn miss_a_pruning(cluster: &mut Replicas, removals: usize) {
    cluster.down = Some(1);
    (0..removals).for_each(|removal| cluster.write(0, untag(removal * 37)));
    cluster.converge();
    cluster.now = cluster.now + Micros::from_secs(600);
    for node in 0..cluster.nodes.len() {
        cluster.step(node, cluster.now, Input::Prune);
    }
    assert_eq!(cluster.nodes[0].store().journal_len(), 0);
    cluster.down = None;
    cluster.traffic.clear();
}

fn wipe(cluster: &mut Replicas, node: usize) {
    let table = Arc::clone(cluster.nodes[0].store().table());
    cluster.restart(node, Store::member(id(node), table));
}

#[test]
fn filling_a_node_takes_one_copy() {
    for seed in 0..scaled(100) {
        let mut cluster = cluster(seed, size(seed));
        cluster.fill(WRITES);
        // After a pruning, the state cannot come in batches.
        let removals = cluster.pick(&[0, 1]);
        miss_a_pruning(&mut cluster, removals);
        slow_down(&mut cluster);
        wipe(&mut cluster, 1);
        cluster.converge();
        let events = cluster.sent_to(1).events;
        assert!(events <= WRITES * 5 / 4, "{events} events");
    }
}

#[test]
fn admitting_a_node_takes_one_copy() {
    for seed in 0..scaled(40) {
        let mut cluster = cluster(seed, 3);
        cluster.fill(WRITES);
        slow_down(&mut cluster);
        let config = ReplicaConfig {
            contacts: (0..3).map(id).collect(),
            ..ReplicaConfig::default()
        };
        cluster.nodes.push(Replica::restart(
            config,
            Store::newcomer(id(3)),
            cluster.now,
            [0; 8],
        ));
        for node in 0..3 {
            let entry = Entry::Readmit {
                replica: id(3),
                seen: VersionVector::new(),
            };
            cluster.step(
                node,
                cluster.now,
                Input::Enter {
                    index: Epoch(1),
                    entry,
                },
            );
        }
        cluster.converge();
        assert_eq!(cluster.sent_to(3).events, WRITES);
    }
}

/// Runs until the first batch is sent to the wiped second node, and returns its sender.
fn begin_transfer(cluster: &mut Replicas) -> usize {
    cluster.fill(WRITES);
    cluster.network.latency = Micros::from_millis(50);
    wipe(cluster, 1);
    let sender = (0..1_000).find_map(|_| {
        cluster.advance();
        cluster
            .traffic
            .iter()
            .find(|(_, it)| it.events > 0)
            .map(|(link, _)| link.0)
    });
    sender.unwrap()
}

#[test]
fn another_peer_continues_a_transfer_whose_sender_fails() {
    let mut cluster = cluster(0, 3);
    cluster.down = Some(begin_transfer(&mut cluster));
    cluster.converge();
    assert_eq!(cluster.sent_to(1).events, WRITES);
}

#[test]
fn a_transfer_whose_link_fails_in_either_direction_moves_to_another_peer() {
    for seed in 0..scaled(80) {
        let mut cluster = cluster(seed / 2, 3);
        let sender = begin_transfer(&mut cluster);
        // Each side waits 16 rounds. A sender that hears nothing gives up first, and only then does the receiver.
        let (cut, limit) = if seed.is_multiple_of(2) {
            ((sender, 1), 24)
        } else {
            ((1, sender), 40)
        };
        cluster.cuts.push(cut);
        let rounds = cluster.rounds_until(1, WRITES);
        assert!(rounds <= limit, "{rounds} rounds without {cut:?}");
    }
}

#[test]
fn the_next_transfer_starts_soon_after_one_ends() {
    for seed in 0..scaled(60) {
        let mut cluster = cluster(seed, 3);
        cluster.network.latency = Micros::from_millis(cluster.pick(&LATENCIES_MS[..3]));
        // Each of two peers has events that the other lacks.
        (cluster.down, cluster.cuts) = (Some(1), vec![(0, 2), (2, 0)]);
        (0..2 * WRITES).for_each(|object| cluster.write(2 * (object % 2), tag(object, 0)));
        cluster.run(2);
        cluster.down = None;
        cluster.rounds_until(1, WRITES);
        let rounds = cluster.rounds_until(1, 2 * WRITES);
        assert!(rounds <= 8, "{rounds} rounds");
    }
}

#[test]
fn a_lost_write_arrives_within_a_few_rounds() {
    for seed in 0..scaled(100) {
        let mut cluster = cluster(seed, 2);
        cluster.fill(1);
        // Earlier losses must not slow down the later repairs.
        for object in 1..8 {
            cluster.cuts.push((0, 1));
            cluster.write(0, tag(object, 0));
            (0..=cluster.random.below(100)).for_each(|_| cluster.advance());
            cluster.cuts.clear();
            let rounds = cluster.rounds_until(1, object + 1);
            assert!(rounds <= 3, "{rounds} rounds");
        }
    }
}

#[test]
fn a_node_catches_up_while_more_than_a_batch_is_written_in_each_round_trip() {
    let mut cluster = cluster(0, 2);
    cluster.fill(WRITES);
    cluster.network.latency = Micros::from_millis(300);
    wipe(&mut cluster, 1);
    for step in 0..1_200 {
        (0..12).for_each(|write| cluster.write(0, tag(WRITES + 12 * step + write, 0)));
        cluster.advance();
    }
    let behind = cluster.nodes[0].store().live_len() - cluster.nodes[1].store().live_len();
    assert!(
        behind <= 12 * 32,
        "{behind} events are more than those in flight"
    );
}

#[test]
fn a_node_that_missed_a_pruning_receives_about_what_changed() {
    for seed in 0..scaled(60) {
        let mut cluster = cluster(seed, size(seed));
        cluster.fill(WRITES);
        miss_a_pruning(&mut cluster, 20);
        slow_down(&mut cluster);
        cluster.write(1, tag(37, 1));
        let before = cluster.now;
        cluster.converge();
        assert_eq!(cluster.nodes[1].store().live_len(), WRITES - 19);
        let sent = cluster.sent_to(1);
        // Digests and signals depend on the time, and not on the data.
        let chatter = size(seed) * usize::try_from((cluster.now - before).0 / 2_000).unwrap();
        assert!(
            sent.events <= 2 * size(seed) && sent.bytes <= 500 + chatter,
            "{sent:?}"
        );
    }
}

#[test]
fn tombstones_stay_bounded_at_a_constant_cost_for_each_write() {
    for seed in 0..scaled(80) {
        let limit = [0, 3, 40, 300][usize::try_from(seed % 4).unwrap()];
        let mut config = ReplicaConfig::default();
        config.prune.max_tombstones = limit;
        let mut cluster = Replicas::new(seed / 2, 3, config);
        cluster.down = cluster.pick(&[None, Some(2), Some(2)]);
        for write in 0..WRITES {
            cluster.write(0, tag(write % 10, write));
            if write % 7 == 0 {
                cluster.advance();
            }
            assert!(
                cluster
                    .nodes
                    .iter()
                    .all(|node| node.store().journal_len() <= limit)
            );
        }
        cluster.converge();
        assert!(
            cluster.pruning_steps <= 3 * 9 * WRITES,
            "seed {seed}: {}",
            cluster.pruning_steps
        );
    }
}

#[test]
fn restarts_do_not_make_writes_much_larger() {
    let [few, many] = [1, 100].map(|restarts| {
        let mut cluster = cluster(1, 2);
        for restart in 0..restarts {
            cluster.restart(0, cluster.nodes[0].store().clone());
            cluster.write(0, tag(WRITES + restart, 0));
        }
        cluster.fill(0);
        (0..WRITES).for_each(|object| cluster.write(0, tag(object, 0)));
        cluster.converge();
        cluster.sent_to(0).bytes + cluster.sent_to(1).bytes
    });
    assert!(many <= few * 5 / 4, "{many} bytes against {few}");
}

#[test]
fn a_wrong_time_raises_an_alarm_and_does_not_spread_to_other_writes() {
    let mut cluster = cluster(1, 3);
    cluster.step(2, cluster.now + YEAR, Input::Tick);
    cluster.step(2, cluster.now + YEAR, Input::Mutate(tag(9, 0)));
    cluster.converge();
    assert_matches!(cluster.alarms[..], [Alarm::ClockSkew { author, .. }, ..] if author.node == id(2).node);
    assert!(cluster.nodes[2].next_deadline() < cluster.now + Micros::from_secs(1));
    for node in 0..3 {
        cluster.write(node, tag(node, 0));
        let facts = cluster.nodes[node].keyspace().facts(key(node), &name());
        assert_eq!(facts[0].stamp.time, cluster.now);
    }
}

#[test]
fn a_node_returns_to_single_copies_while_several_others_keep_writing() {
    for seed in 0..scaled(20) {
        let mut cluster = Replicas::new(seed, 3, ReplicaConfig::default());
        cluster.network.latency = Micros::from_millis(cluster.pick(&[5, 40, 100]));
        for step in 0..700 {
            cluster.down = (step < 100).then_some(1);
            if step == 400 {
                cluster.traffic.clear();
            }
            (0..16).for_each(|write| cluster.write(2 * (write % 2), tag(16 * step + write, 0)));
            cluster.advance();
            let behind = 16 * (step + 1) - cluster.nodes[1].store().live_len();
            assert!(
                step < 400 || behind <= 16 * 12,
                "seed {seed}: {behind} behind"
            );
        }
        assert!(cluster.traffic.values().all(|link| link.events <= 16 * 310));
    }
}

#[test]
fn a_sender_that_stays_in_an_old_epoch_does_not_hold_up_a_transfer() {
    let mut cluster = cluster(0, 3);
    let sender = begin_transfer(&mut cluster);
    cluster.nodes.push(Replica::restart(
        ReplicaConfig::default(),
        Store::newcomer(id(3)),
        cluster.now,
        [0; 8],
    ));
    for node in [1, 2 - sender] {
        let entry = Entry::Readmit {
            replica: id(3),
            seen: VersionVector::new(),
        };
        cluster.step(
            node,
            cluster.now,
            Input::Enter {
                index: Epoch(1),
                entry,
            },
        );
    }
    cluster.run(20);
    assert_eq!(cluster.nodes[1].store().live_len(), WRITES);
}

#[test]
fn an_empty_node_repeats_its_request_in_every_round() {
    let mut replica = cluster(0, 2).nodes.remove(0);
    for _ in 0..3 {
        let now = replica.next_deadline();
        replica.step(now, Input::Tick).unwrap();
        let message = SyncMessage::Ack {
            epoch: Epoch(0),
            durable: [(id(1), 5)].into_iter().collect(),
        };
        let effects = replica
            .step(
                now,
                Input::Receive {
                    from: id(1),
                    message,
                },
            )
            .unwrap();
        assert_eq!(effects.send.len(), 1);
    }
}

#[test]
fn tombstones_from_the_future_do_not_crowd_out_the_others() {
    let mut config = ReplicaConfig::default();
    config.prune.max_tombstones = 40;
    let mut cluster = Replicas::new(1, 3, config);
    cluster.down = Some(2);
    (0..40).for_each(|value| cluster.step(1, cluster.now + YEAR, Input::Mutate(tag(1, value))));
    cluster.converge();
    (0..=20).for_each(|value| cluster.write(0, tag(0, value)));
    assert_eq!(cluster.nodes[0].store().horizon().get(id(0)), 0);
}
