//! The log of a tag store: its size, and what a crash leaves of it.

use std::io::Write as _;

use quorate::crdt::{Alarm, ReplicaConfig, TagStore, TagStoreError};

use super::{START, id, tag};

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

fn open(log: &[u8]) -> Result<TagStore, TagStoreError> {
    TagStore::open(ReplicaConfig::default(), id(0).node, log, START, [0; 8])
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
    assert!(matches!(open(&new_log()[..12]), Err(TagStoreError::Log(_))));
}

#[test]
fn a_torn_record_is_reported() {
    let mut store = open(&[&new_log()[..], b"QR"].concat()).unwrap();
    assert!(matches!(
        store.take_alarm(),
        Some(Alarm::TornLog { bytes: 2, .. })
    ));
}
