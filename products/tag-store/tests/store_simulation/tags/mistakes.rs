//! Mistakes of operators and clients that the random histories cannot make, or cannot judge exactly.

use std::assert_matches;

use quorate_replica::Alarm;
use quorate_replica::keyspace::Operation;
use quorate_tag_store::{ClusterConfig, TagStore, TagStoreError, WriteToken};

use super::cluster::Cluster;
use super::{START, YEAR, apply, id, name, tag, untag};

#[test]
fn two_empty_nodes_wait_for_the_one_with_the_data_until_it_is_removed() {
    let mut cluster = Cluster::new(0, 3);
    cluster.load(10);
    cluster.nodes[0].is_down = true;
    cluster.wipe(1);
    cluster.wipe(2);
    cluster.run(40);
    cluster.restart(1);
    cluster.run(1);
    assert!(!cluster.nodes[1].store.status().is_ready && !cluster.nodes[2].store.status().is_ready);
    for at in [1, 2] {
        cluster.run(1);
        assert!(!cluster.nodes[at].store.status().is_ready);
        cluster.nodes[at]
            .store
            .set_members([id(1).node, id(2).node])
            .unwrap();
    }
    assert_eq!(cluster.converge(), 0);
}

#[test]
fn peers_that_were_empty_at_different_times_do_not_pass_for_an_empty_cluster() {
    let mut cluster = Cluster::new(0, 3);
    cluster.load(10);
    cluster.nodes[0].is_down = true;
    cluster.wipe(1);
    cluster.wipe(2);
    cluster.run(2);
    cluster.nodes[2].is_down = true;
    cluster.restart(0);
    cluster.until(|it| it.nodes[1].store.keyspace().keys().count() == 10);
    cluster.nodes[1].is_down = true;
    cluster.wipe(0);
    cluster.links.clear();
    cluster.nodes[2].is_down = false;
    cluster.run(20);
    assert!(!cluster.nodes[2].store.status().is_ready);
    cluster.restart(1);
    cluster.converge();
    assert_eq!(cluster.nodes[2].store.keyspace().keys().count(), 10);
}

/// The first majority stores a write. One of its members loses its disk, and the others go down.
#[test]
fn a_node_that_has_lost_its_disk_completes_no_majority_until_it_has_what_it_was_counted_for() {
    for count in [3, 5] {
        let (majority, wiped, last) = (count / 2 + 1, count / 2, count - 1);
        let mut cluster = Cluster::new(0, count);
        cluster.load(3);
        (majority..count).for_each(|at| cluster.nodes[at].is_down = true);
        let token = cluster.write(0, tag(9, 0)).token;
        cluster.until(|it| it.nodes[0].store.copies(token) == Ok(majority));
        (0..count).for_each(|at| cluster.nodes[at].is_down = at < wiped);
        cluster.wipe(wiped);
        cluster.links.clear();
        let mut barrier = cluster.nodes[last].store.barrier(cluster.now).unwrap();
        cluster.run(40);
        assert!(!cluster.nodes[wiped].store.status().is_ready);
        assert_eq!(barrier.reached(&cluster.nodes[last].store), majority - 1);

        cluster.nodes[0].is_down = false;
        cluster.until(|it| it.nodes[wiped].store.status().is_ready);
        assert_eq!(cluster.nodes[wiped].store.has(token), Ok(true));
        cluster.until(|it| barrier.reached(&it.nodes[last].store) > majority);
    }
}

#[test]
fn a_new_member_is_filled_and_counted_without_a_restart() {
    let mut cluster = Cluster::new(0, 3);
    cluster.load(500);
    cluster.config.members.push(id(3).node);
    let node = cluster.open(3, Vec::new());
    cluster.nodes.push(node);
    for node in &mut cluster.nodes {
        assert_matches!(
            node.store.set_members([]),
            Err(TagStoreError::NotMember { .. })
        );
        node.store
            .set_members(cluster.config.members.clone())
            .unwrap();
    }
    cluster.converge();
    let token = cluster.write(0, untag(1)).token;
    assert_eq!(
        cluster.until(|it| it.nodes[0].store.copies(token) == Ok(4)),
        3
    );
}

#[test]
fn a_late_acknowledgement_does_not_count_a_disk_that_was_replaced() {
    let mut cluster = Cluster::new(0, 2);
    cluster.load(500);
    let token = cluster.write(0, untag(1)).token;
    let mut late = Vec::new();
    for _ in 0..30 {
        cluster.tick();
        late.extend(cluster.links[&(1, 0)].clone());
    }
    cluster.wipe(1);
    cluster.until(|it| it.nodes[0].store.copies(token) == Ok(1));
    for (_, message) in late {
        cluster.nodes[0]
            .store
            .receive(cluster.now, id(1).node, &message)
            .unwrap();
        assert_eq!(cluster.nodes[0].store.copies(token), Ok(1));
    }
}

#[test]
fn a_silent_peer_raises_ever_fewer_alarms_and_a_pause_raises_none() {
    let mut cluster = Cluster::new(0, 2);
    cluster.now = cluster.now + YEAR;
    cluster.run(1);
    cluster.nodes[1].is_down = true;
    cluster.write(0, tag(0, 0));
    cluster.run(70);
    let periods = cluster.nodes[0].alarms.iter().map(|alarm| match alarm {
        Alarm::SilentPeer { silence, .. } => silence.0 / cluster.config.peer_timeout.0,
        _ => panic!("{alarm}"),
    });
    assert_eq!(periods.collect::<Vec<_>>(), [1, 2, 4]);
    let peer = cluster.nodes[0].store.status().peers.remove(0);
    assert_eq!(
        (peer.lag, (peer.silence.0 + 100_000) / 1_000_000),
        (Some(1), 70)
    );
}

#[test]
fn a_token_that_is_cut_or_extended_is_refused() {
    let token = Cluster::new(0, 1).write(0, tag(0, 0)).token.to_string();
    for text in (0..token.len())
        .map(|length| token[..length].into())
        .chain([format!("{token}-1")])
    {
        assert_eq!(
            text.parse::<WriteToken>(),
            Err(TagStoreError::MalformedToken)
        );
    }
}

#[test]
fn a_value_at_the_limit_is_accepted_and_one_above_a_new_limit_still_replicates() {
    let mut cluster = Cluster::new(0, 2);
    let key = "k".repeat(5_000);
    let write = |bytes| {
        apply(
            &*key,
            Operation::Tag {
                name: name(),
                value: "x".repeat(bytes).into(),
                source: "test".into(),
            },
        )
    };
    assert_eq!(
        [(); 2].map(|()| cluster.write(0, write(65_536)).changed),
        [1, 0]
    );
    let error = cluster.nodes[0]
        .store
        .write(cluster.now, write(65_537))
        .unwrap_err();
    assert!(
        error
            .to_string()
            .starts_with("the value has 65537 bytes, and the limit is 65536")
    );
    cluster.tick();
    (
        cluster.config.max_value_bytes,
        cluster.config.max_message_bytes,
    ) = (100, 4 << 10);
    cluster.restart(0);
    cluster.wipe(1);
    cluster.converge();
    assert_eq!(cluster.write(1, apply(key, Operation::Delete)).changed, 1);
    cluster.converge();
}

#[test]
fn an_invalid_setting_is_named() {
    let check = |setting, change: fn(&mut ClusterConfig)| {
        let mut config = ClusterConfig::new("test", [id(0).node]);
        change(&mut config);
        let error = TagStore::open_named(config, id(0).node, &[], START, [0; 8]).unwrap_err();
        assert!(error.to_string().contains(setting), "{error}");
    };
    let mut least = ClusterConfig::new("x".repeat(64), [id(0).node]);
    least.peer_timeout = least.replica.sync_interval.times(10);
    least.max_message_bytes = 4_096;
    TagStore::open_named(least, id(0).node, &[], START, [0; 8]).unwrap();
    check("name", |it| it.name.clear());
    check("name", |it| it.name = "x".repeat(65));
    check("member", |it| it.members.clear());
    check("max_message_bytes", |it| it.max_message_bytes = 4_095);
    check("peer_timeout", |it| {
        it.peer_timeout.0 = it.replica.sync_interval.0 * 10 - 1;
    });
}

#[test]
fn a_host_that_has_fallen_behind_the_changes_is_told_so() {
    let mut cluster = Cluster::new(0, 1);
    for object in 0..80 {
        cluster.write(
            0,
            apply(
                format!("{object:60000}"),
                Operation::Write { value: Vec::new() },
            ),
        );
    }
    let changes = cluster.nodes[0].store.take_changes();
    assert!(!changes.is_complete && changes.keys.is_empty());
    cluster.write(0, tag(1, 0));
    assert_eq!(cluster.nodes[0].store.take_changes().keys, [b"object/1"]);
}

#[test]
fn a_new_node_waits_for_a_slower_peer_than_one_from_an_old_backup() {
    let mut cluster = Cluster::new(0, 3);
    cluster.load(10);
    let backup = cluster.nodes[1].disk.log.clone();
    cluster.load(500);
    cluster.nodes[1] = cluster.open(1, backup);
    cluster.wipe(2);
    cluster.nodes[0].is_down = true;
    cluster.run(2);
    cluster.nodes[0].is_down = false;
    cluster.until(|it| it.nodes[2].store.status().is_ready);
    assert_eq!(cluster.nodes[2].store.keyspace().keys().count(), 500);
}

#[test]
fn a_restored_node_waits_for_the_write_that_its_lost_disk_had() {
    let mut cluster = Cluster::new(0, 3);
    cluster.load(10);
    cluster.converge();
    let backup = TagStore::restore(&cluster.nodes[1].disk.log).unwrap();
    cluster.nodes[2].is_down = true;
    let token = cluster.write(0, tag(99, 0)).token;
    cluster.until(|it| it.nodes[0].store.copies(token) == Ok(2));
    (cluster.nodes[0].is_down, cluster.nodes[2].is_down) = (true, false);
    cluster.nodes[1] = cluster.open(1, backup);
    cluster.run(40);
    assert!(!cluster.nodes[1].store.status().is_ready);
    cluster.nodes[0].is_down = false;
    cluster.until(|it| it.nodes[1].store.status().is_ready);
    assert_eq!(cluster.nodes[1].store.keyspace().keys().count(), 11);
}

#[test]
fn a_cluster_starts_from_one_restored_node_or_from_many() {
    for restored in 1..=3 {
        let mut cluster = Cluster::new(0, 3);
        cluster.load(10);
        let backup = TagStore::restore(&cluster.nodes[0].disk.log).unwrap();
        cluster.links.clear();
        for at in 0..3 {
            let log = if at < restored { &backup[..] } else { &[] };
            cluster.nodes[at] = cluster.open(at, log.to_vec());
        }
        cluster.converge();
        assert_eq!(cluster.nodes[2].store.keyspace().keys().count(), 10);
    }
}

#[test]
fn a_peer_that_was_wiped_stops_counting_although_it_cannot_hear_this_node() {
    let mut cluster = Cluster::new(0, 2);
    let token = cluster.write(0, tag(0, 0)).token;
    cluster.until(|it| it.nodes[0].store.copies(token) == Ok(2));
    cluster.wipe(1);
    cluster.links.clear();
    cluster.nodes[1].bandwidth = 1;
    cluster.run(16);
    assert_eq!(cluster.nodes[0].store.copies(token), Ok(1));
}

#[test]
fn a_mistyped_name_can_be_corrected_until_the_node_has_data() {
    let mut cluster = Cluster::new(0, 2);
    cluster.load(10);
    cluster.config.name = "tset".into();
    let mut node = cluster.open(1, Vec::new());
    node.store.commit_to(cluster.now, &mut node.disk).0.unwrap();
    cluster.config.name = "test".into();
    cluster.nodes[1] = cluster.open(1, node.disk.log);
    cluster.converge();
    cluster.restart(1);
    assert!(cluster.nodes[1].store.status().is_ready);
}
