//! The log of a tag store: its size, and what a crash leaves of it.

use std::assert_matches;
use std::io::Write as _;

use quorate_base::Micros;
use quorate_crdt::{Store, Table};
use quorate_replica::keyspace::Operation;
use quorate_replica::{Alarm, ChangeLog};
use quorate_tag_store::{ClusterConfig, TagStore, TagStoreError};

use super::cluster::{Cluster, Node, TICKS_PER_SECOND};
use super::wire::fields_of;
use super::{START, apply, id, tag, untag};

fn open(log: &[u8]) -> Result<TagStore, TagStoreError> {
    let config = ClusterConfig::new("test", [id(0).node]);
    TagStore::open_named(config, id(0).node, log, START, [0; 8])
}

fn new_log() -> Vec<u8> {
    let mut log = Vec::new();
    let written = open(&[])
        .unwrap()
        .commit(START, |write| log.write_all(write.bytes));
    written.unwrap();
    log
}

#[test]
fn a_truncated_snapshot_is_not_taken_for_a_new_node() {
    assert_matches!(open(&new_log()[..12]), Err(TagStoreError::Log(_)));
}

#[test]
fn a_torn_record_is_reported() {
    let mut store = open(&[&new_log()[..], b"QR"].concat()).unwrap();
    assert_matches!(store.take_alarm(), Some(Alarm::TornLog { bytes: 2, .. }));
}

#[test]
fn a_flipped_bit_in_the_last_record_is_refused_and_a_node_without_peers_recovers_the_rest() {
    let mut cluster = Cluster::new(0, 1);
    let ends = [0, 1, 2].map(|object| {
        cluster.write(0, tag(object, 0));
        cluster.tick();
        cluster.nodes[0].disk.log.len()
    });
    let whole = cluster.nodes[0].disk.log.clone();
    assert_eq!(TagStore::damaged_last_record(&whole), None);
    for at in ends[0]..ends[2] {
        let mut log = whole.clone();
        log[at] ^= 1 << (at % 8);
        let opened = TagStore::open_named(cluster.config.clone(), id(0).node, &log, START, [0; 8]);
        assert_matches!(opened, Err(TagStoreError::Log(_)), "byte {at}");
        // Another version looks like a newer one.
        let is_recoverable = at >= ends[1] && (at != ends[1] + 3 || log[at] == 0);
        let found = TagStore::damaged_last_record(&log);
        assert_eq!(found, is_recoverable.then_some(ends[1]), "byte {at}");
    }
    cluster.nodes[0].disk.log = TagStore::restore(&whole[..ends[1]]).unwrap();
    cluster.restart(0);
    cluster.run(1);
    let store = &cluster.nodes[0].store;
    assert!(store.status().is_ready);
    assert_eq!(store.keyspace().keys().count(), 2);
}

#[test]
fn a_log_is_rewritten_in_pieces_and_shrinks_with_its_store() {
    let mut cluster = Cluster::with(0, 1, |it| {
        it.max_message_bytes = 16 << 10;
        // The log also holds the tombstones that a node keeps for the feed.
        it.replica.prune.stability_threshold = Micros::ZERO;
    });
    let copy = cluster.load(3_000);
    cluster.restart(0);
    for write in 0..12_000 {
        cluster.write(0, tag(write % 3_000, write));
        cluster.tick();
        assert!(cluster.nodes[0].disk.log.len() <= 4 * copy + (64 << 10));
    }
    let disk = &cluster.nodes[0].disk;
    assert!(
        disk.largest_write <= 5 << 10 && disk.written <= 12_000 * 200,
        "{}",
        disk.written
    );
    (0..3_000).for_each(|object| _ = cluster.write(0, untag(object)));
    cluster.run(10);
    assert!(cluster.nodes[0].disk.log.len() < copy * 2 / 3);
}

#[test]
fn erasures_end_although_more_than_a_piece_is_written_in_each_commit() {
    let mut cluster = Cluster::with(0, 2, |it| it.max_message_bytes = 4 << 10);
    cluster.load(1_000);
    // The tombstone, which has the key, waits for this node.
    cluster.nodes[1].is_down = true;
    cluster.write(
        0,
        apply(
            "someone",
            Operation::Write {
                value: "someone".into(),
            },
        ),
    );
    cluster.write(0, apply("someone", Operation::Delete));
    let ticks = cluster.until(|it| {
        it.nodes[0].store.erase();
        (0..50).for_each(|object| _ = it.write(0, tag(object, 0)));
        !String::from_utf8_lossy(&it.nodes[0].disk.log).contains("someone")
    });
    assert!((2..40).contains(&ticks), "{ticks}");
}

#[test]
fn a_node_starts_on_a_full_disk_and_recovers_with_room_for_one_record() {
    let mut cluster = Cluster::new(0, 2);
    cluster.load(1_000);
    cluster.nodes[0].disk.log.extend(b"QR");
    cluster.restart(0);
    cluster.nodes[0].disk.capacity = cluster.nodes[0].disk.log.len();
    cluster.run(1);
    assert!(!cluster.nodes[0].store.status().is_read_only);
    let token = cluster.write(0, untag(1)).token;
    cluster.write(1, untag(2));
    cluster.run(20);
    let node = &mut cluster.nodes[0];
    assert_eq!(
        node.store.write(cluster.now, untag(3)),
        Err(TagStoreError::ReadOnly)
    );
    assert_eq!(
        (
            node.store.copies(token),
            node.store.keyspace().keys().count()
        ),
        (Ok(1), 999)
    );
    assert_eq!(node.store.status().behind, 1);
    assert_matches!(node.alarms[..], [Alarm::TornLog { .. }]);
    assert!(
        node.store.replica().next_deadline() > cluster.now,
        "the host would spin"
    );
    assert!(node.disk.written < 2 * node.disk.log.len());
    // It can still fill a replacement.
    cluster.wipe(1);
    assert_eq!(cluster.converge(), 0);
    cluster.write(1, untag(2));
    cluster.nodes[0].disk.capacity += 300;
    assert_eq!(cluster.converge(), 0);
}

#[test]
fn a_rewrite_that_does_not_fit_frees_its_space_and_stops_no_write() {
    for free in (8_000..16_000).step_by(701) {
        let mut cluster = Cluster::with(0, 1, |it| it.max_message_bytes = 4 << 10);
        cluster.load(1_000);
        cluster.restart(0);
        let node = &mut cluster.nodes[0];
        // A crash has left a draft that fills the disk.
        (node.disk.capacity, node.disk.draft) = (node.disk.log.len() + free, vec![0; free]);
        for object in 0..80 {
            if object == 1 {
                cluster.nodes[0].store.erase();
            }
            cluster.write(0, untag(object));
            cluster.tick();
        }
        let node = &mut cluster.nodes[0];
        assert_matches!(&node.alarms[..], [Alarm::RewriteFailed { reason, .. }] if reason == "no space left");
        assert!(node.disk.draft.is_empty() && node.store.status().is_erasing);
        node.disk.capacity = usize::MAX;
        let ticks = cluster.until(|it| !it.nodes[0].store.status().is_erasing);
        assert!(ticks <= 63 * TICKS_PER_SECOND, "{ticks} ticks");
    }
}

#[test]
fn a_log_that_is_cut_within_its_snapshot_or_joined_to_another_is_refused() {
    let mut cluster = Cluster::with(0, 1, |it| it.max_message_bytes = 4 << 10);
    cluster.load(40);
    let log = TagStore::fork(&cluster.nodes[0].disk.log, "other").unwrap();
    let own = &cluster.nodes[0].disk.log;
    let joined = [&log[..], own].concat();
    for log in (1..own.len())
        .map(|length| &own[..length])
        .chain([&joined[..]])
    {
        let result = TagStore::open_named(cluster.config.clone(), id(0).node, log, START, [0; 8]);
        assert_matches!(result, Err(TagStoreError::Log(_)), "{} bytes", log.len());
    }
}

#[test]
fn a_log_that_is_deleted_under_its_node_is_written_again() {
    let mut cluster = Cluster::with(0, 1, |it| it.max_message_bytes = 4 << 10);
    cluster.load(100);
    cluster.nodes[0].disk.log.clear();
    cluster.write(0, untag(1));
    cluster.run(1);
    cluster.restart(0);
    assert_eq!(cluster.nodes[0].store.keyspace().keys().count(), 99);
}

#[test]
fn a_truncated_backup_is_not_forked_and_commits_after_a_torn_record_are_not_dropped() {
    let mut cluster = Cluster::new(0, 1);
    let start = cluster.nodes[0].disk.log.len();
    (0..100).for_each(|object| _ = cluster.write(0, tag(object, 0)));
    cluster.tick();
    let end = cluster.nodes[0].disk.log.len();
    cluster.write(0, untag(1));
    cluster.tick();
    let log = &cluster.nodes[0].disk.log;
    let forked = TagStore::fork(&log[..end - 1], "other");
    assert_matches!(forked, Err(TagStoreError::TornBackup { whole, .. }) if whole == start);
    let overwritten = [&log[..end / 2], &log[end..]].concat();
    let opened = TagStore::open_named(
        cluster.config.clone(),
        id(0).node,
        &overwritten,
        START,
        [0; 8],
    );
    assert_matches!(opened, Err(TagStoreError::Log(_)));
}

#[test]
fn a_backup_with_a_header_is_restored_only_if_it_is_whole() {
    let mut cluster = Cluster::new(0, 1);
    for object in 0..5 {
        cluster.write(0, tag(object, 0));
        cluster.tick();
    }
    let log = &cluster.nodes[0].disk.log;
    let header = TagStore::backup_header(log.len() as u64);
    let backup = [&header[..], log].concat();
    let restored = open(&TagStore::restore(&backup).unwrap()).unwrap();
    assert_eq!(restored.keyspace().keys().count(), 5);
    assert_eq!(
        TagStore::fork(&backup, "other").unwrap(),
        TagStore::fork(log, "other").unwrap()
    );

    for end in 0..backup.len() {
        let copy = &backup[..end];
        for result in [TagStore::restore(copy), TagStore::fork(copy, "other")] {
            let error = result.unwrap_err();
            if end >= header.len() {
                assert_matches!(error, TagStoreError::ShortBackup { size, .. } if size == backup.len());
            }
        }
    }
}

#[test]
fn a_backup_whose_end_was_never_copied_is_refused_although_it_has_its_size() {
    let mut cluster = Cluster::new(0, 1);
    let copied = cluster.nodes[0].disk.log.len();
    (0..500).for_each(|object| _ = cluster.write(0, tag(object, 0)));
    cluster.tick();
    let mut log = cluster.nodes[0].disk.log.clone();
    log[copied..].fill(0);
    let backup = [TagStore::backup_header(log.len() as u64), log].concat();
    assert_matches!(
        TagStore::restore(&backup),
        Err(TagStoreError::ShortBackup { .. })
    );
}

#[test]
fn a_commit_without_changes_writes_nothing_even_to_a_torn_log() {
    let mut cluster = Cluster::new(0, 1);
    cluster.nodes[0].disk.log.extend(b"QR");
    cluster.restart(0);
    assert!(
        cluster.nodes[0]
            .store
            .commit(cluster.now, |_| Err(()))
            .is_ok()
    );
}

#[test]
fn one_failed_write_costs_no_rewrite_and_is_forgotten_after_any_successful_commit() {
    let mut cluster = Cluster::new(0, 1);
    cluster.load(100);
    cluster.restart(0);
    cluster.write(0, untag(1));
    let Node { store, disk, .. } = &mut cluster.nodes[0];
    disk.capacity = 0;
    assert!(store.commit_to(cluster.now, disk).0.is_err());
    assert!(disk.written < disk.log.len() / 10);
    disk.capacity = usize::MAX;
    store
        .commit(cluster.now, |write| disk.write(write))
        .unwrap();
    assert_eq!(store.commit_to(cluster.now, disk).0, Ok(()));
}

#[test]
fn a_closure_that_fails_during_a_rewrite_gets_a_whole_log_next() {
    let mut cluster = Cluster::with(0, 1, |it| it.max_message_bytes = 4 << 10);
    cluster.load(100);
    cluster.write(0, untag(1));
    let Node { store, disk, .. } = &mut cluster.nodes[0];
    store.erase();
    assert_eq!(
        store.commit(cluster.now, |write| Err(write.replaces)),
        Err(false)
    );
    store
        .commit(cluster.now, |write| disk.write(write))
        .unwrap();
    cluster.write(0, untag(2));
    cluster.tick();
    cluster.restart(0);
    assert_eq!(cluster.nodes[0].store.keyspace().keys().count(), 98);
}

#[test]
fn an_erasure_runs_without_a_pause_even_after_one_has_failed() {
    let mut cluster = Cluster::with(0, 1, |it| it.max_message_bytes = 4 << 10);
    cluster.load(100);
    for capacity in [0, usize::MAX] {
        cluster.nodes[0].disk.capacity = capacity;
        cluster.nodes[0].store.erase();
        assert!(cluster.has_work(0));
        cluster.until(|it| !it.has_work(0));
        assert_eq!(cluster.nodes[0].store.status().is_erasing, capacity == 0);
    }
}

/// Node 1 has data, but is not ready, because it still waits to hear from node 2.
fn with_a_waiting_node() -> Cluster {
    let mut cluster = Cluster::new(0, 3);
    cluster.write(0, tag(0, 0));
    cluster.nodes[2].is_down = true;
    cluster.wipe(1);
    cluster.until(|it| it.nodes[1].store.keyspace().keys().count() == 1);
    assert!(!cluster.nodes[1].store.status().is_ready);
    cluster
}

#[test]
fn a_log_keeps_its_name_once_its_node_has_data_or_is_ready() {
    for mut cluster in [with_a_waiting_node(), Cluster::new(0, 2)] {
        cluster.config.name = "other".into();
        let log = &cluster.nodes[1].disk.log;
        let opened = TagStore::open_named(cluster.config, id(1).node, log, START, [0; 8]);
        assert_matches!(opened, Err(TagStoreError::ForeignLog { .. }));
    }
}

#[test]
fn a_log_is_not_forked_before_its_node_is_ready_or_with_a_membership_table() {
    let forked = TagStore::fork(&with_a_waiting_node().nodes[1].disk.log, "other");
    assert_matches!(forked, Err(TagStoreError::Config { .. }));
    let member = Store::member(id(0), Table::initial([id(0)]).into());
    assert_eq!(
        TagStore::fork(&ChangeLog::start(&member), "other"),
        Err(TagStoreError::Managed)
    );
}

#[test]
fn a_node_tells_its_peers_that_it_is_ready_only_once_its_log_says_so() {
    let mut cluster = with_a_waiting_node();
    for (capacity, flags) in [(0, 0), (usize::MAX, 1)] {
        cluster.nodes[1].disk.capacity = capacity;
        cluster.nodes[2].is_down = false;
        cluster.run(6);
        cluster.until(|it| {
            let mut reports = it.links[&(1, 0)]
                .iter()
                .flat_map(|(_, message)| fields_of(message, "report"));
            reports
                .next()
                .inspect(|report| assert_eq!(report[0], flags))
                .is_some()
        });
    }
}

fn begin_rewrite(cluster: &mut Cluster) {
    cluster.nodes[0].store.erase();
    cluster.tick();
    assert!(!cluster.nodes[0].disk.draft.is_empty());
}

#[test]
fn a_rewritten_log_has_the_writes_that_were_made_during_the_rewrite() {
    let mut cluster = Cluster::with(0, 1, |it| it.max_message_bytes = 4 << 10);
    cluster.load(1_000);
    begin_rewrite(&mut cluster);
    let mut objects = 1_000;
    while cluster.nodes[0].store.status().is_erasing {
        (objects..objects + 20).for_each(|object| _ = cluster.write(0, tag(object, 0)));
        objects += 20;
        cluster.tick();
    }
    cluster.restart(0);
    assert_eq!(cluster.nodes[0].store.keyspace().keys().count(), objects);
}

#[test]
fn a_rewrite_that_began_before_a_deletion_does_not_erase_it() {
    let mut cluster = Cluster::with(0, 1, |it| it.max_message_bytes = 4 << 10);
    cluster.write(0, apply("someone", Operation::Write { value: Vec::new() }));
    cluster.load(1_000);
    begin_rewrite(&mut cluster);
    cluster.write(0, apply("someone", Operation::Delete));
    cluster.nodes[0].store.erase();
    cluster.until(|it| !it.nodes[0].store.status().is_erasing);
    assert!(!String::from_utf8_lossy(&cluster.nodes[0].disk.log).contains("someone"));
}

#[test]
fn a_draft_is_emptied_if_a_closure_has_finished_its_rewrite() {
    let mut cluster = Cluster::with(0, 1, |it| it.max_message_bytes = 4 << 10);
    cluster.load(1_000);
    begin_rewrite(&mut cluster);
    let Node { store, disk, .. } = &mut cluster.nodes[0];
    let draft = disk.draft.clone();
    while store.status().is_erasing {
        store
            .commit(cluster.now, |write| disk.write(write))
            .unwrap();
    }
    disk.draft = draft;
    cluster.tick();
    assert!(cluster.nodes[0].disk.draft.is_empty());
}

#[test]
fn a_log_that_lacks_whole_records_is_refused() {
    let mut cluster = Cluster::with(0, 1, |it| it.max_message_bytes = 4 << 10);
    cluster.load(1_000);
    begin_rewrite(&mut cluster);
    let first_piece = cluster.nodes[0].disk.draft.len();
    cluster.until(|it| !it.nodes[0].store.status().is_erasing);
    // The writes of a new session to new objects depend on nothing in the snapshot.
    cluster.restart(0);
    let [snapshot, first_write, _] = [1_000, 1_001, 1_002].map(|object| {
        let length = cluster.nodes[0].disk.log.len();
        cluster.write(0, tag(object, 0));
        cluster.tick();
        length
    });
    let log = &cluster.nodes[0].disk.log;
    for missing in [0..first_piece, 0..snapshot, snapshot..first_write] {
        let rest = [&log[..missing.start], &log[missing.end..]].concat();
        let opened = TagStore::open_named(cluster.config.clone(), id(0).node, &rest, START, [0; 8]);
        assert_matches!(opened, Err(TagStoreError::Log(_)), "{missing:?}");
    }
}

#[test]
fn a_node_does_not_become_ready_while_its_log_fails() {
    let mut cluster = with_a_waiting_node();
    cluster.nodes[1].disk.capacity = 0;
    cluster.write(0, tag(1, 0));
    cluster.until(|it| it.nodes[1].store.status().is_read_only);
    cluster.nodes[2].is_down = false;
    cluster.run(10);
    assert!(!cluster.nodes[1].store.status().is_ready);
    cluster.nodes[1].disk.capacity = usize::MAX;
    cluster.until(|it| it.nodes[1].store.status().is_ready);
}
