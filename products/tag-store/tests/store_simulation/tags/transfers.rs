//! The bytes and the time that a named cluster needs to fill a node, or to keep it current.

use std::assert_matches;

use quorate_base::Micros;
use quorate_replica::Alarm;
use quorate_replica::keyspace::Operation;
use quorate_tag_store::TagStoreError;
use quorate_testing::scaled;

use super::cluster::{Cluster, TICKS_PER_SECOND};
use super::wire::{edit, kinds_of};
use super::{apply, id, key, ledger, tag, untag, version};

const OBJECTS: usize = 4_000;

#[test]
fn a_slow_node_receives_one_copy_at_the_speed_of_its_link() {
    for seed in 0..scaled(120) {
        let mut cluster = Cluster::new(seed, if seed % 3 == 0 { 5 } else { 3 });
        let copy = cluster.load(OBJECTS);
        cluster.latency = Micros::from_millis(cluster.pick(&[0, 40, 700]));
        let seconds = cluster.pick(&[1, 20, 60]);
        cluster.wipe(1);
        cluster.nodes[1].bandwidth = copy / seconds;
        // Half of the runs push the data to a node that is current already.
        if seed % 2 == 1 {
            cluster.converge();
            cluster.nodes[1].event_bytes = 0;
            cluster.nodes[1].alarms.clear();
            (0..OBJECTS).for_each(|object| _ = cluster.write(0, tag(OBJECTS + object, object)));
        }
        let took = cluster.converge();
        assert!(took <= seconds * 5 / 4 + 8, "{took} s for {seconds}");
        cluster.run(5);
        let sent = cluster.nodes[1].event_bytes;
        assert!(sent <= copy * 5 / 4, "{sent} bytes for {copy}");
        assert!(cluster.nodes.iter().all(|node| node.alarms.is_empty()));
    }
}

#[test]
fn only_lost_fragments_are_sent_again() {
    for seed in 0..scaled(40) {
        let mut cluster = Cluster::with(seed, 3, |it| it.max_message_bytes = 16 << 10);
        let copy = cluster.load(OBJECTS);
        cluster.loss_permille = 150;
        cluster.wipe(1);
        assert!(cluster.converge() <= 10);
        assert!(cluster.nodes[1].event_bytes <= copy * 3 / 2);
    }
}

#[test]
fn a_transfer_takes_small_steps_shows_its_progress_and_hides_its_pieces() {
    let mut cluster = Cluster::with(0, 2, |it| it.max_message_bytes = 16 << 10);
    cluster.load(OBJECTS);
    cluster.wipe(1);
    let mut percentages = Vec::new();
    cluster.until(|it| {
        let (store, now) = (&mut it.nodes[1].store, it.now);
        let status = store.status();
        if let Some((source, percent @ 1..)) = status.transfer {
            assert_eq!((source, status.behind), (id(0).node, OBJECTS as u64 + 1));
            assert_eq!(store.keyspace().keys().count(), 0);
            assert_eq!(store.write(now, untag(1)), Err(TagStoreError::NotReady));
            assert!(store.replica().next_deadline() <= now);
            percentages.push(percent);
        }
        status.is_ready
    });
    assert!(
        percentages.is_sorted_by(|a, b| a <= b && b - a <= 3) && percentages.last() > Some(&95)
    );
    let disk = &cluster.nodes[1].disk;
    assert!(disk.largest_write <= 8 << 10 && disk.written == disk.log.len());
}

#[test]
fn removals_that_a_node_has_missed_take_few_bytes_and_many_steps() {
    let mut cluster = Cluster::with(0, 2, |it| {
        it.max_message_bytes = 16 << 10;
        it.replica.prune.max_tombstones = 0;
    });
    cluster.load(OBJECTS);
    cluster.nodes[1].is_down = true;
    (1..OBJECTS / 2).for_each(|object| _ = cluster.write(0, untag(object)));
    cluster.run(1);
    cluster.restart(1);
    cluster.until(|it| it.nodes[1].store.status().transfer.is_some());
    assert!(cluster.until(|it| it.nodes[1].store.status().transfer.is_none()) > 30);
    assert!(cluster.nodes[1].event_bytes < 400);
    assert_eq!(
        cluster.nodes[1].store.take_changes().keys.len(),
        OBJECTS / 2 - 1
    );
}

#[test]
fn a_node_catches_up_with_busy_writers_and_then_needs_no_more_transfers() {
    for (seed, latency) in (0..scaled(20)).zip([300, 100, 0].into_iter().cycle()) {
        let mut cluster = Cluster::with(seed, 3, |it| it.replica.prune.max_tombstones = 100);
        cluster.latency = Micros::from_millis(latency);
        for tick in 0..400 {
            match tick {
                100 => cluster.wipe(1),
                250 => cluster.nodes[1].transfer_bytes = 0,
                _ => {}
            }
            for write in 0..24 {
                let object = cluster.random.index(OBJECTS);
                cluster.write(2 * (write % 2), tag(object, tick));
            }
            cluster.tick();
        }
        let behind = version(&cluster.nodes[0].store).excess_over(version(&cluster.nodes[1].store));
        assert!(
            behind <= 24 * 17,
            "{behind} events are more than those in flight"
        );
        assert_eq!(cluster.nodes[1].transfer_bytes, 0);
    }
}

#[test]
fn another_peer_takes_over_from_one_that_fails_or_is_removed() {
    for is_removed in [false, true] {
        let mut cluster = Cluster::with(0, 3, |it| it.max_message_bytes = 16 << 10);
        cluster.load(OBJECTS);
        cluster.wipe(1);
        cluster.until(|it| it.nodes[1].store.status().transfer > Some((id(0).node, 10)));
        cluster.nodes[0].is_down = true;
        cluster.tick();
        if is_removed {
            cluster.nodes[1]
                .store
                .set_members([id(1).node, id(2).node])
                .unwrap();
        }
        assert!(cluster.converge() <= if is_removed { 3 } else { 18 });
        cluster.restart(1);
        assert_eq!(cluster.nodes[1].store.keyspace().keys().count(), OBJECTS);
    }
}

#[test]
fn a_removal_that_exceeds_a_message_arrives_in_fragments() {
    let mut cluster = Cluster::with(0, 2, |it| {
        it.max_message_bytes = 4 << 10;
        it.replica.registry = ledger::registry();
    });
    for element in (0..6_000).map(key) {
        cluster.write(0, apply("set", Operation::Add { element }));
    }
    cluster.converge();
    assert_eq!(cluster.nodes[1].transfer_bytes, 0);
    cluster.write(0, apply("set", Operation::Delete));
    cluster.converge();
    assert!(
        cluster.nodes[1].transfer_bytes > 4 << 10
            && !cluster.nodes[1].store.keyspace().contains("set")
    );
}

#[test]
fn restarts_make_a_write_neither_larger_nor_slower_to_confirm() {
    let mut cluster = Cluster::new(0, 3);
    let [young, old] = [0, scaled(1_000)].map(|restarts: usize| {
        for restart in 0..restarts {
            cluster.restart(restart % 3);
            cluster.write(restart % 3, tag(restart, 0));
            cluster.tick();
        }
        cluster.run(4);
        cluster.nodes.iter_mut().for_each(|node| node.bytes = 0);
        for write in 0..200 {
            let token = cluster.write(0, tag(write % 100, 0)).token;
            assert_eq!(cluster.nodes[0].store.copies(token), Ok(0));
            assert_eq!(
                cluster.until(|it| it.nodes[0].store.copies(token) == Ok(3)),
                3
            );
        }
        cluster.nodes.iter().map(|node| node.bytes).sum::<usize>()
    });
    assert!(old <= young * 5 / 4, "{old} bytes against {young}");
}

#[test]
fn a_lost_write_is_repaired_within_a_second() {
    for seed in 0..scaled(60) {
        let mut cluster = Cluster::new(seed, 3);
        cluster.nodes[1].is_down = true;
        cluster.write(0, tag(0, 0));
        (0..=cluster.random.index(30 * TICKS_PER_SECOND)).for_each(|_| cluster.tick());
        cluster.nodes[1].is_down = false;
        assert_eq!(
            (cluster.converge(), cluster.nodes[1].transfer_bytes),
            (0, 0)
        );
    }
}

#[test]
fn parts_and_fields_of_a_later_release_are_skipped() {
    let mut cluster = Cluster::new(0, 2);
    cluster.load(500);
    cluster.wipe(1);
    cluster.until(|it| {
        for (_, message) in it.links.values_mut().flatten() {
            *message = edit(message, |parts| {
                for (_, fields) in &mut *parts {
                    fields.extend(b"field");
                }
                parts.insert(0, (99, b"part".into()));
            });
        }
        it.nodes[1].store.keyspace().keys().count() == 500
    });
}

#[test]
fn an_invalid_snapshot_raises_an_alarm_and_is_fetched_again() {
    let mut cluster = Cluster::new(0, 2);
    cluster.load(500);
    cluster.wipe(1);
    cluster.until(|it| {
        let mut messages = it.links.values_mut().flatten().map(|(_, message)| message);
        let fragment = messages.find(|message| kinds_of(message) == ["fragment"]);
        fragment
            .map(|message| *message = edit(message, |parts| parts[0].1[500] ^= 1))
            .is_some()
    });
    cluster.converge();
    assert_matches!(cluster.nodes[1].alarms[..], [Alarm::InvalidTransfer { .. }]);
    cluster.restart(1);
    assert_eq!(cluster.nodes[1].store.keyspace().keys().count(), 500);
}

#[test]
fn a_snapshot_that_its_sender_starts_again_is_not_mixed_with_the_first() {
    let mut cluster = Cluster::with(0, 2, |it| it.max_message_bytes = 16 << 10);
    cluster.load(OBJECTS);
    cluster.wipe(1);
    cluster.until(|it| it.nodes[1].store.status().transfer > Some((id(0).node, 10)));
    // The second field numbers the sender's snapshot.
    let (_, fragment) = cluster.links.get_mut(&(0, 1)).unwrap().back_mut().unwrap();
    *fragment = edit(fragment, |parts| parts[0].1[1] += 1);
    cluster.tick();
    assert!(cluster.nodes[1].store.status().transfer < Some((id(0).node, 1)));
    cluster.converge();
}

#[test]
fn a_token_stands_for_what_a_transfer_has_brought() {
    let mut cluster = Cluster::new(0, 3);
    cluster.write(1, untag(0));
    cluster.converge();
    (cluster.nodes[1].is_down, cluster.nodes[2].is_down) = (true, true);
    cluster.load(500);
    cluster.nodes[1].is_down = false;
    cluster.converge();
    let receipt = cluster.write(1, untag(999));
    assert_eq!(
        (receipt.changed, cluster.nodes[2].store.has(receipt.token)),
        (0, Ok(false))
    );
}

#[test]
fn a_log_that_is_replaced_with_the_first_piece_of_a_transfer_stays_readable() {
    let mut cluster = Cluster::with(0, 2, |it| it.max_message_bytes = 16 << 10);
    let torn = [&cluster.nodes[1].disk.log[..], b"QR"].concat();
    cluster.load(500);
    cluster.nodes[1] = cluster.open(1, torn);
    cluster.until(|it| it.nodes[1].transfer_bytes > 0);
    let node = &mut cluster.nodes[1];
    for (_, message) in cluster.links.remove(&(0, 1)).unwrap() {
        node.store
            .receive(cluster.now, id(0).node, &message)
            .unwrap();
    }
    // A closure cannot truncate the torn record.
    node.store
        .commit(cluster.now, |write| node.disk.write(write))
        .unwrap();
    cluster.converge();
    cluster.restart(1);
    assert_eq!(cluster.nodes[1].store.keyspace().keys().count(), 500);
}

#[test]
fn the_report_after_three_lost_rounds_still_confirms_a_write() {
    let mut cluster = Cluster::new(0, 2);
    cluster.run(1);
    let token = cluster.write(0, tag(0, 0)).token;
    cluster.converge();
    for _ in 0..4 {
        cluster.links.clear();
        cluster.until(|it| {
            let link = it.links.entry((1, 0)).or_default();
            link.retain(|(_, message)| kinds_of(message).contains(&"heartbeat"));
            !link.is_empty()
        });
    }
    assert_eq!(cluster.nodes[0].store.copies(token), Ok(1));
    cluster.tick();
    assert_eq!(cluster.nodes[0].store.copies(token), Ok(2));
}
