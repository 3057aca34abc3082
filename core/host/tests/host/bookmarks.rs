//! Which durable states a start continues from, rebuilds or refuses.

use quorate_base::{Micros, NodeId};
use quorate_host::{File, Node, OpenError, Options, Replicated, Request, Stored};

use crate::driver::{Driver, options, read};

#[derive(Debug, PartialEq)]
enum Start {
    Resumes,
    Rebuilds,
    Refuses,
}

fn start(mut stored: Stored, bookmark: &[u8]) -> Start {
    let sessions = stored.attach_state(bookmark);
    match Node::open(options(1), stored, Micros::ZERO) {
        Ok(_) if sessions.is_some() => Start::Resumes,
        Ok(_) => Start::Rebuilds,
        Err(OpenError::OtherState) => Start::Refuses,
        Err(error) => panic!("{error}"),
    }
}

/// Reads a directory as the source of a restore, which is without its roster.
fn source(driver: &Driver) -> Stored {
    let names = driver.files.keys().map(ToString::to_string);
    let snapshots = names.filter_map(|name| File::snapshot_index(&name));
    Stored::read_source(Some(&driver.files[&File::Journal]), None, snapshots, None).unwrap()
}

fn write_and_commit(driver: &mut Driver) -> Vec<u8> {
    driver.write(2 << 20);
    driver.commit().unwrap()
}

/// Returns a group, and its bookmarks before, at and after its snapshot. All groups have them at the same indexes.
fn group(seed: u64) -> (Driver, [Vec<u8>; 3]) {
    let mut driver = Driver::durable(Options::new(NodeId(1), seed), &[1]);
    let before = write_and_commit(&mut driver);
    driver.request(Request::Checkpoint);
    let at = driver.commit().unwrap();
    let after = write_and_commit(&mut driver);
    (driver, [before, at, after])
}

/// Returns the bookmark of a state from before its group had an ID.
fn before_founding() -> Vec<u8> {
    let mut driver = Driver::durable(options(1), &[1]);
    driver.write(2 << 20);
    let commit = driver.node.poll_commit().unwrap();
    commit.bookmark(&Replicated::default())
}

#[test]
fn a_node_clears_only_an_earlier_state_of_its_own_group() {
    let (mut driver, [before, at, after]) = group(1);
    let stored = read(&driver.files).unwrap();
    for bookmark in [&at, &after] {
        assert_eq!(start(stored.clone(), bookmark), Start::Resumes);
    }
    for bookmark in [before, before_founding(), Vec::new()] {
        assert_eq!(start(stored.clone(), &bookmark), Start::Rebuilds);
    }
    let ahead = write_and_commit(&mut driver);
    let mut newer_format = after;
    newer_format["bookmark".len()] += 1;
    for bookmark in group(2).1.into_iter().chain([ahead, newer_format]) {
        assert_eq!(start(stored.clone(), &bookmark), Start::Refuses);
    }
}

#[test]
fn a_restore_trusts_a_state_only_if_there_is_no_snapshot() {
    let (mut driver, [before, _, after]) = group(1);
    assert_eq!(start(source(&driver), &after), Start::Rebuilds);
    // Without a roster, nothing shows that an earlier state is of this group.
    for bookmark in [before, before_founding()] {
        assert_eq!(start(source(&driver), &bookmark), Start::Refuses);
    }
    driver
        .files
        .retain(|file, _| !matches!(file, File::Snapshot(_)));
    assert_eq!(start(source(&driver), &after), Start::Resumes);
}

#[test]
fn a_crash_before_the_first_commit_of_a_restore_leaves_a_node_that_can_start() {
    let (old, [_, _, bookmark]) = group(1);
    let mut stored = source(&old);
    stored.attach_state(&bookmark);
    let stored = stored.into_new_group(&options(1)).unwrap();
    let node = Node::open(options(1), stored, Micros::ZERO).unwrap();
    let mut new = Driver::unstarted(node, old.files);
    assert_eq!(new.settle(), []);
    assert_eq!(start(read(&new.files).unwrap(), &bookmark), Start::Rebuilds);
    new.commit().unwrap();
    assert_eq!(start(read(&new.files).unwrap(), &bookmark), Start::Refuses);
}

#[cfg(feature = "mutants")]
#[test]
fn a_group_that_has_just_got_its_id_is_not_taken_for_a_restored_one() {
    let mut old = Driver::without_group_id(options(1));
    (0..10).for_each(|_| old.write(1));
    old.request(Request::Checkpoint);
    let mut upgraded = old.restart(options(1));
    upgraded.holds_snapshots = true;
    upgraded.settle();
    let (_, [foreign, ..]) = group(2);
    assert_eq!(
        start(read(&upgraded.files).unwrap(), &foreign),
        Start::Refuses
    );
}
