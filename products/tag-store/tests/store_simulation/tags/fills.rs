//! A transfer that meets other events: writes, erasures, late messages, a full disk, and a faulty sender.

use std::assert_matches;

use quorate_base::Micros;
use quorate_crdt::Delta;
use quorate_replica::Alarm;
use quorate_replica::keyspace::Operation;
use quorate_tag_store::TagStore;

use super::cluster::Cluster;
use super::wire::{KINDS, edit, edit_pieces, kinds_of};
use super::{START, YEAR, apply, id, key, name, tag, untag, version};

/// Enough for a transfer, which takes many commits if messages are small.
const OBJECTS: usize = 300;

fn with_small_messages(nodes: usize) -> Cluster {
    Cluster::with(0, nodes, |it| it.max_message_bytes = 4 << 10)
}

/// The percentage of the transfer to node 1.
fn progress(cluster: &Cluster) -> Option<u8> {
    cluster.nodes[1]
        .store
        .status()
        .transfer
        .map(|(_, percent)| percent)
}

/// Writes what node 1 misses, and runs until it has merged a part of that.
fn begin_transfer(cluster: &mut Cluster) {
    cluster.nodes[1].is_down = true;
    (0..OBJECTS).for_each(|object| _ = cluster.write(0, tag(object, 0)));
    cluster.run(1);
    cluster.restart(1);
    cluster.until(|it| progress(it) > Some(10));
}

#[test]
fn a_transfer_ends_although_more_than_a_piece_is_written_in_each_commit() {
    let mut cluster = with_small_messages(2);
    begin_transfer(&mut cluster);
    for _ in 0..80 {
        (0..20).for_each(|object| _ = cluster.write(1, tag(object, 1)));
        cluster.tick();
    }
    assert_eq!(cluster.nodes[1].store.keyspace().keys().count(), OBJECTS);
}

#[test]
fn the_end_of_a_transfer_is_reported_at_once_and_delays_no_earlier_write() {
    let mut cluster = with_small_messages(3);
    cluster.cut = Some([0, 2]);
    begin_transfer(&mut cluster);
    let mut tokens = Vec::new();
    while progress(&cluster).is_some() {
        // The second is not pushed before the commit.
        tokens.extend([0, 1].map(|object| cluster.write(1, tag(object, 1)).token));
        cluster.tick();
    }
    cluster.tick();
    assert_eq!(cluster.nodes[0].store.status().peers[0].lag, Some(0));
    assert_eq!(cluster.nodes[2].store.has(tokens.pop().unwrap()), Ok(true));
}

#[test]
fn a_full_disk_cancels_a_transfer_and_starts_no_other() {
    let mut cluster = with_small_messages(2);
    begin_transfer(&mut cluster);
    cluster.nodes[1].disk.capacity = cluster.nodes[1].disk.log.len();
    for _ in 0..200 {
        cluster.tick();
        assert_eq!(progress(&cluster), None);
    }
    cluster.nodes[1].disk.capacity = usize::MAX;
    cluster.converge();
}

#[test]
fn the_status_says_why_a_transfer_was_cancelled_until_one_succeeds() {
    let cancel = |reason, fault: fn(&mut Cluster)| {
        let mut cluster = with_small_messages(2);
        cluster.load(10 * OBJECTS);
        cluster.wipe(1);
        cluster.until(|it| progress(it) > Some(0));
        fault(&mut cluster);
        cluster.until(|it| progress(it) <= Some(0));
        assert_eq!(
            cluster.nodes[1].store.status().cancelled_transfer,
            Some((id(0).node, reason))
        );
        cluster
    };
    cancel("the sender has stopped answering", |it| {
        it.nodes[0].is_down = true;
    });
    cancel("the log could not be written", |it| {
        it.nodes[1].disk.capacity = 0;
    });
    cancel("the sender is no longer a member", |it| {
        it.cut = Some([0, 1]);
        it.nodes[1].store.set_members([id(1).node]).unwrap();
    });
    let mut cluster = cancel("the sender has restarted or reconnected", |it| {
        it.restart(0);
    });
    cluster.converge();
    assert_eq!(cluster.nodes[1].store.status().cancelled_transfer, None);
}

/// Only the sender can end a transfer, and only with a message about that transfer.
#[test]
fn a_dropped_snapshot_is_fetched_again_whatever_arrives_late_or_happens_to_other_nodes() {
    let mut cluster = with_small_messages(3);
    cluster.load(10 * OBJECTS);
    cluster.cut = Some([1, 2]);
    cluster.wipe(1);
    let mut late = Vec::new();
    let mut record_until = |cluster: &mut Cluster, is_done: fn(Option<u8>) -> bool| {
        cluster.until(|it| {
            late.extend([(0, 1), (1, 0)].map(|link| (link, it.links[&link].clone())));
            is_done(progress(it))
        });
    };
    record_until(&mut cluster, |percent| percent > Some(30));
    for members in [&[0, 2][..], &[0, 1, 2]] {
        let members = members.iter().map(|&it| id(it).node);
        cluster.nodes[0].store.set_members(members).unwrap();
    }
    record_until(&mut cluster, |percent| percent <= Some(0));
    let cancelled = Some((id(0).node, "the sender has dropped its snapshot"));
    assert_eq!(
        cluster.nodes[1].store.status().cancelled_transfer,
        cancelled
    );

    cluster.until(|it| progress(it) > Some(0));
    cluster.cut = None;
    cluster.restart(2);
    let mut last = progress(&cluster);
    while last.is_some() {
        for ((from, to), messages) in &late {
            for (_, bytes) in messages {
                let store = &mut cluster.nodes[*to].store;
                store.receive(cluster.now, id(*from).node, bytes).unwrap();
            }
        }
        cluster.tick();
        assert!(progress(&cluster).is_none_or(|percent| Some(percent) >= last));
        last = progress(&cluster);
    }
    assert_eq!(
        cluster.nodes[1].store.keyspace().keys().count(),
        10 * OBJECTS
    );
}

#[test]
fn an_erasure_waits_idly_for_a_transfer_and_covers_what_that_brings() {
    let mut cluster = with_small_messages(3);
    // The tombstones wait for this node.
    cluster.nodes[2].is_down = true;
    cluster.write(0, apply("someone", Operation::Write { value: Vec::new() }));
    cluster.converge();
    cluster.write(0, apply("someone", Operation::Delete));
    begin_transfer(&mut cluster);
    assert!(
        cluster.has_work(0),
        "the sender would pause after each piece"
    );
    cluster.write(1, apply("someone", Operation::Delete));
    cluster.nodes[1].store.erase();
    cluster.nodes[0].is_down = true;
    cluster.run(2);
    assert!(progress(&cluster).is_some() && !cluster.has_work(1));
    cluster.nodes[0].is_down = false;
    cluster.until(|it| !it.nodes[1].store.status().is_erasing);
    assert!(!String::from_utf8_lossy(&cluster.nodes[1].disk.log).contains("someone"));
}

#[test]
fn a_node_does_not_wait_for_an_author_that_has_lost_its_events() {
    let mut cluster = Cluster::new(0, 3);
    cluster.nodes[1].is_down = true;
    cluster.load(OBJECTS);
    cluster.wipe(0);
    cluster.restart(1);
    cluster.nodes[2].is_down = true;
    cluster.run(1);
    cluster.nodes[2].is_down = false;
    cluster.cut = Some([0, 2]);
    cluster.run(3);
    assert_eq!(cluster.nodes[1].store.keyspace().keys().count(), OBJECTS);
}

#[test]
fn an_event_that_vanishes_at_the_end_of_a_transfer_is_reported_as_a_change() {
    let mut cluster = with_small_messages(3);
    let object = 10 * OBJECTS;
    cluster.write(2, tag(object, 0));
    cluster.converge();
    cluster.nodes[2].is_down = true;
    cluster.write(0, untag(object));
    cluster.load(object);
    cluster.wipe(1);
    cluster.until(|it| progress(it) > Some(0));

    // This node has missed the removal, and sends the tag in a delta.
    cluster.cut = Some([0, 2]);
    cluster.nodes[2].is_down = false;
    cluster.until(|it| it.nodes[1].store.keyspace().contains(key(object)));
    assert!(progress(&cluster).is_some());
    cluster.nodes[1].store.take_changes();

    cluster.until(|it| !it.nodes[1].store.keyspace().contains(key(object)));
    let changes = cluster.nodes[1].store.take_changes();
    assert!(changes.keys.contains(&key(object)));
}

#[test]
fn a_transfer_advances_the_clock_unless_it_is_from_the_far_future() {
    for ahead in [Micros::from_secs(4), YEAR] {
        let mut cluster = Cluster::new(0, 2);
        cluster.load(OBJECTS);
        cluster.nodes[0]
            .store
            .write(cluster.now + ahead, tag(0, 1))
            .unwrap();
        cluster.wipe(1);
        cluster.converge();
        cluster.write(1, tag(1, 1));
        let node = &cluster.nodes[1];
        let stamp = |object| node.store.keyspace().facts(key(object), &name())[0].stamp;
        assert_eq!(stamp(1) > stamp(0), ahead < YEAR);
        assert_eq!(
            matches!(node.alarms[..], [Alarm::ClockSkew { .. }]),
            ahead == YEAR
        );
    }
}

/// Node 1 has just received the delta that many others have waited for, and an offer of the same events.
fn with_early_deltas() -> Cluster {
    let mut cluster = with_small_messages(2);
    cluster.run(1);
    let [sender, receiver] = &mut cluster.nodes[..] else {
        unreachable!()
    };
    let mut messages = Vec::new();
    for object in 0..60 {
        cluster.now = cluster.now + Micros::from_millis(10);
        sender.store.write(cluster.now, tag(object, 0)).unwrap();
        messages.extend(sender.store.commit_to(cluster.now, &mut sender.disk).1);
    }
    let first = edit(&messages.remove(0).1, |parts| parts.push((6, Vec::new())));
    assert!(kinds_of(&first).contains(&"offer"));
    for (_, message) in messages {
        receiver
            .store
            .receive(cluster.now, id(0).node, &message)
            .unwrap();
    }
    receiver
        .store
        .commit_to(cluster.now, &mut receiver.disk)
        .0
        .unwrap();
    receiver
        .store
        .receive(cluster.now, id(0).node, &first)
        .unwrap();
    sender.is_down = true;
    cluster
}

#[test]
fn early_deltas_are_merged_without_a_pause_or_a_transfer() {
    let mut cluster = with_early_deltas();
    let ticks = cluster.until(|it| {
        assert_eq!(progress(it), None);
        !it.has_work(1)
    });
    assert!(ticks > 5);
    assert_eq!(
        version(&cluster.nodes[1].store),
        version(&cluster.nodes[0].store)
    );
}

#[test]
fn early_deltas_wait_idly_while_the_disk_is_full() {
    let mut cluster = with_early_deltas();
    cluster.nodes[1].disk.capacity = 0;
    cluster.tick();
    let shown = version(&cluster.nodes[1].store).clone();
    cluster.run(1);
    assert_eq!(version(&cluster.nodes[1].store), &shown);
    assert!(!cluster.has_work(1));
}

/// Delivers a snapshot with other pieces to node 1. They are the start, tombstones, live events and the end.
fn with_pieces(change: fn(&mut Vec<Vec<u8>>)) -> Cluster {
    let mut cluster = Cluster::new(0, 2);
    (0..OBJECTS).for_each(|object| _ = cluster.write(0, tag(object, 0)));
    cluster.wipe(1);
    cluster.until(|it| it.nodes[1].transfer_bytes > 0);
    let link = cluster.links.get_mut(&(0, 1)).unwrap();
    let messages: Vec<_> = link.drain(..).map(|(_, message)| message).collect();
    link.push_back((cluster.now, edit_pieces(&messages, change)));
    cluster.tick();
    cluster
}

#[test]
fn a_piece_that_is_out_of_place_or_has_an_unreadable_tag_cancels_its_transfer() {
    let faults: [fn(&mut Vec<Vec<u8>>); 3] = [
        |pieces| pieces.swap(0, 2),
        |pieces| pieces.insert(3, pieces[0].clone()),
        |pieces| {
            let mut events = Delta::decode(&pieces[2].split_off(1)).unwrap();
            events.live[0].payload = (*b"nonsense").into();
            pieces[2].extend(events.encode());
        },
    ];
    for fault in faults {
        let mut cluster = with_pieces(fault);
        assert_matches!(cluster.nodes[1].alarms[..], [Alarm::InvalidTransfer { .. }]);
        cluster.converge();
        cluster.restart(1);
        assert_eq!(cluster.nodes[1].store.keyspace().keys().count(), OBJECTS);
    }
}

#[test]
fn progress_stops_at_100_percent_if_more_events_come_than_were_announced() {
    let cluster = with_pieces(|pieces| {
        // The upper byte of their number.
        *pieces[0].last_mut().unwrap() = 1;
        pieces.pop();
    });
    assert_eq!(progress(&cluster), Some(100));
}

#[test]
fn a_snapshot_with_unknown_events_of_the_receivers_session_is_refused() {
    let mut cluster = Cluster::new(0, 2);
    // A machine that is resumed twice from one image repeats its time and its random bytes.
    let resume = |cluster: &mut Cluster| {
        cluster.restart(0);
        cluster.wipe(1);
        cluster.links.clear();
        cluster.nodes[1].store =
            TagStore::open_named(cluster.config.clone(), id(1).node, &[], START, [1; 8]).unwrap();
        cluster.run(2);
    };
    resume(&mut cluster);
    (0..OBJECTS).for_each(|object| _ = cluster.write(1, tag(object, 0)));
    cluster.converge();
    resume(&mut cluster);
    assert_matches!(
        cluster.nodes[1].alarms[..],
        [Alarm::InvalidTransfer { .. }, ..]
    );
    assert!(version(&cluster.nodes[1].store).is_empty());
}

#[test]
fn fragments_from_another_node_do_not_enter_a_transfer() {
    let mut cluster = with_small_messages(3);
    cluster.cut = Some([0, 2]);
    begin_transfer(&mut cluster);
    cluster.write(2, tag(0, 1));
    cluster.until(|it| !it.links[&(2, 1)].is_empty());
    let own = cluster.links[&(2, 1)][0].1.clone();
    let is_fragment = |kind: usize| KINDS[kind] == "fragment";
    let mut forged = Vec::new();
    cluster.until(|it| {
        for (_, message) in &it.links[&(0, 1)] {
            edit(message, |parts| {
                forged.extend(parts.drain(..).filter(|(kind, _)| is_fragment(*kind)));
            });
        }
        !forged.is_empty()
    });
    for (_, fields) in &mut forged {
        let middle = fields.len() / 2;
        fields[middle..].fill(0xff);
    }
    let message = edit(&own, |parts| parts.extend(forged));
    let receiver = &mut cluster.nodes[1].store;
    receiver.receive(cluster.now, id(2).node, &message).unwrap();
    // The genuine fragments would replace them.
    cluster.links.get_mut(&(0, 1)).unwrap().clear();
    cluster.until(|it| progress(it).is_none());
    assert_eq!(cluster.nodes[1].store.keyspace().keys().count(), OBJECTS);
    assert!(cluster.nodes[1].alarms.is_empty());
}

#[test]
fn a_transfer_brings_back_no_tombstone_that_was_pruned_meanwhile() {
    let mut cluster = Cluster::with(0, 2, |it| {
        it.max_message_bytes = 4 << 10;
        it.replica.prune.stability_threshold = Micros::from_secs(1);
    });
    begin_transfer(&mut cluster);
    cluster.nodes[1].bandwidth = 600;
    (0..2).for_each(|value| _ = cluster.write(1, tag(OBJECTS, value)));
    let horizon = |cluster: &Cluster| cluster.nodes[1].store.replica().store().horizon().clone();
    cluster.until(|it| !horizon(it).is_empty());
    assert!(progress(&cluster).is_some());
    let pruned = horizon(&cluster);
    cluster.nodes[1].bandwidth = usize::MAX;
    cluster.until(|it| progress(it).is_none());
    assert!(horizon(&cluster).covers(&pruned));
}
