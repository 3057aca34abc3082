//! Which directories a node can be created in and opened from.

use std::assert_matches;

use quorate_base::{Micros, NodeId};
use quorate_host::{File, Node, OpenError, Output, Request, RequestId, Stored};
use quorate_raft::roster::DiskId;

use crate::driver::{Driver, Files, options, read};

fn open(id: u64, files: &Files) -> Result<Node, OpenError> {
    Node::open(options(id), read(files)?, Micros::ZERO)
}

#[test]
fn creating_refuses_a_used_directory_and_opening_an_empty_one() {
    let used = read(&Driver::leader(options(1)).files).unwrap();
    let create =
        |stored, voter| Node::create(options(1), stored, &[NodeId(voter)], Micros::ZERO).err();
    assert_eq!(create(used, 1), Some(OpenError::AlreadyCreated));
    assert_eq!(
        create(Stored::default(), 2),
        Some(OpenError::NotAFounder(NodeId(1)))
    );
    assert_eq!(open(1, &Files::new()).err(), Some(OpenError::NotCreated));
}

#[test]
fn a_directory_with_only_a_vote_is_used() {
    let mut options = options(1);
    options.raft.pre_vote = false;
    let mut candidate = Driver::create(options, &[1, 2]);
    candidate.wait(Micros::from_secs(1));
    let stored = read(&candidate.files).unwrap();
    assert!(stored.raft().entries.is_empty() && !stored.is_unused());
}

#[test]
fn a_node_that_never_voted_can_be_created_again_with_other_voters() {
    let first = Driver::create(options(1), &[1, 2]);
    let mut options = options(1);
    options.seed = 99;
    let stored = read(&first.files).unwrap();
    let second = Node::create(options, stored, &[NodeId(1), NodeId(3)], Micros::ZERO).unwrap();
    assert_eq!(second.raft().membership().voters(), [NodeId(1), NodeId(3)]);
    assert_eq!(second.identity().disk, first.node.identity().disk);
    assert_ne!(second.identity().group, first.node.identity().group);
}

#[test]
fn a_directory_that_has_lost_something_is_refused() {
    let mut driver = Driver::leader(options(1));
    assert_eq!(
        driver.request(Request::Checkpoint),
        [Output::Done(RequestId(1))]
    );
    let index = driver.node.status().snapshot_index;
    let error = |damage: &dyn Fn(&mut Files)| {
        let mut files = driver.files.clone();
        damage(&mut files);
        open(1, &files).err()
    };
    assert_eq!(error(&|_| {}), None);
    let without = |file| error(&|files| drop(files.remove(&file)));
    assert_eq!(without(File::Journal), Some(OpenError::MissingJournal));
    assert_eq!(
        without(File::Snapshot(index)),
        Some(OpenError::MissingSnapshot(index))
    );
    let emptied = error(&|files| drop(files.insert(File::Journal, Vec::new())));
    assert_eq!(emptied, Some(OpenError::EmptyJournal));
    let renumbered = error(&|files| files.get_mut(&File::Roster).unwrap()[6] = b'2');
    assert_eq!(
        renumbered,
        Some(OpenError::DamagedRoster("the checksum does not match"))
    );
    let (found, expected) = (NodeId(1), NodeId(2));
    assert_eq!(
        open(2, &driver.files).err(),
        Some(OpenError::OtherNode { found, expected })
    );
}

/// Returns each way to keep, to empty or to lose each file. A snapshot has its own hash, which the driver checks.
fn remains(files: &Files) -> Vec<Files> {
    let mut all = vec![Files::new()];
    for (file, bytes) in files {
        let mut contents = vec![bytes.clone()];
        if !matches!(file, File::Snapshot(_)) {
            contents.extend([Vec::new(), bytes[..3].to_vec()]);
        }
        for others in all.clone() {
            let with = |bytes: &Vec<u8>| others.clone().into_iter().chain([(*file, bytes.clone())]);
            all.extend(contents.iter().map(|bytes| with(bytes).collect::<Files>()));
        }
    }
    all
}

#[test]
fn whatever_is_left_of_a_directory_opens_whole_or_is_refused() {
    for checkpoints in 0..3 {
        let mut old = Driver::leader(options(1));
        for _ in 0..checkpoints {
            // A crash can leave the earlier snapshot behind.
            let mut earlier = old.files.clone();
            old.request(Request::Checkpoint);
            earlier.append(&mut old.files);
            old.files = earlier;
        }
        old.write(1);
        let (log, snapshot) = (old.node.raft().log(), old.node.status().snapshot_index);
        for files in remains(&old.files) {
            let names: Vec<_> = files.iter().map(|(file, it)| (file, it.len())).collect();
            let create = |stored| Node::create(options(1), stored, &[NodeId(1)], Micros::ZERO);
            if read(&files).and_then(create).is_ok() {
                let is_blank =
                    |(file, it): (&File, &Vec<u8>)| *file == File::Journal && it.len() <= 3;
                assert!(files.iter().all(is_blank), "a new node erases {names:?}");
            }
            if !files.is_empty() && !files.contains_key(&File::Journal) {
                let error = read(&files).err();
                assert_matches!(
                    error,
                    Some(OpenError::MissingJournal | OpenError::DamagedRoster(_))
                );
            }
            let is_whole = |file| files.get(&file) == old.files.get(&file);
            let Ok(node) = open(1, &files) else {
                assert!(
                    ![File::Journal, File::Roster, File::Snapshot(snapshot)]
                        .into_iter()
                        .all(is_whole)
                );
                continue;
            };
            assert_eq!(
                node.raft().log().last_prefix_hash(),
                log.last_prefix_hash(),
                "{names:?}"
            );
            let new = Driver::new(node, files.clone());
            let snapshots = new
                .files
                .keys()
                .filter(|it| matches!(it, File::Snapshot(_)));
            assert!(snapshots.eq([&File::Snapshot(snapshot)]), "{names:?}");
        }
    }
}

#[test]
fn a_roster_without_a_checksum_keeps_its_disks_and_removed_nodes() {
    let mut files = Driver::create(options(1), &[1, 2]).files;
    let old = r#"{"id":1,"disk":"00000000000000a1","peers":{"2":"00000000000000b2","3":null}}"#;
    files.insert(File::Roster, old.into());
    let driver = Driver::new(open(1, &files).unwrap(), files);
    assert_eq!(driver.node.identity().disk, DiskId(0xa1));
    let saved = String::from_utf8_lossy(&driver.files[&File::Roster]);
    assert!(
        saved.contains(r#""2":"00000000000000b2","3":null}"#),
        "{saved}"
    );
    assert!(open(1, &driver.files).is_ok());
}

#[test]
fn a_new_snapshot_replaces_the_old_one_and_the_journal_shrinks() {
    let mut options = options(1);
    options.snapshot_bytes = 2_000;
    let mut driver = Driver::leader(options);
    for _ in 0..200 {
        driver.request(Request::Propose(vec![7; 100]));
    }
    let snapshot = File::Snapshot(driver.node.status().snapshot_index);
    assert!(
        driver
            .files
            .keys()
            .eq(&[File::Journal, File::Roster, snapshot])
    );
    assert!(driver.files[&File::Journal].len() < 5_000);
}

#[test]
fn a_directory_names_its_node() {
    let files = Driver::create(options(7), &[7]).files;
    assert_eq!(read(&files).unwrap().id(), Some(NodeId(7)));
    assert_eq!(Stored::default().id(), None);
}
