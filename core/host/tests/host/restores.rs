//! Every source of a restore gives a prefix of the old commands in a higher term, or is refused.

use std::assert_matches;

use quorate_base::Micros;
use quorate_host::{File, Node, OpenError, Output, Request, Stored, Warning};

use crate::driver::{Driver, options, read, release};

/// A node with a snapshot, and a command in each of three later terms.
fn old() -> Driver {
    let mut old = Driver::leader(options(1));
    old.request(Request::Checkpoint);
    for _ in 0..3 {
        old = old.restart(options(1));
        old.settle();
        old.write(1);
    }
    old
}

fn restore(old: &Driver, source: Stored) -> Driver {
    let stored = source.into_new_group(&options(2)).unwrap();
    let mut files = old.files.clone();
    files.retain(|file, _| matches!(file, File::Snapshot(_)));
    let mut new = Driver::new(Node::open(options(2), stored, Micros::ZERO).unwrap(), files);
    new.settle();
    new
}

#[test]
fn a_restore_up_to_each_index_has_the_commands_up_to_there() {
    let old = old();
    let (backup, status) = (old.node.backup(), old.node.status());
    let (first, last) = (status.snapshot_index, status.commit_index);
    let mut executions = Vec::new();
    for up_to in first - 1..=last + 1 {
        let source = Stored::read_source(None, Some(&backup.journal), [first], Some(up_to));
        if !(first..=last).contains(&up_to) {
            assert_eq!(
                source.err(),
                Some(OpenError::IndexOutOfRange { first, last })
            );
            continue;
        }
        let source = source.unwrap();
        assert_eq!(source.raft().hard_state.commit_index, up_to);
        let new = restore(&old, source);
        let restored = new.node.status();
        // The first election of the new group adds another term.
        assert!(restored.term > status.term + 1 && restored.group != status.group);
        assert_eq!(read(&new.files).unwrap().group(), restored.group);
        executions.push(new.executions);
    }
    // Each term has a no-op, the start of a session, and a command.
    assert_eq!(executions, [0, 0, 0, 1, 1, 1, 2, 2, 2, 3]);
}

#[test]
fn a_backup_with_any_damage_is_refused_and_its_intact_part_can_be_restored() {
    let old = old();
    let backup = old.node.backup();
    let read = |bytes: &[u8], up_to| {
        Stored::read_source(None, Some(bytes), [backup.snapshot_index], up_to)
    };
    for at in 0..backup.journal.len() {
        let mut flipped = backup.journal.clone();
        flipped[at] ^= 1;
        for damaged in [&flipped, &backup.journal[..at]] {
            assert_eq!(
                read(damaged, None).err(),
                Some(OpenError::DamagedBackup),
                "byte {at}"
            );
            if let Err(OpenError::IndexOutOfRange { last, .. }) = read(damaged, Some(u64::MAX)) {
                let source = read(damaged, Some(last)).unwrap();
                let log = source.raft();
                let term = old.node.raft().log().term_at(last).unwrap();
                assert!(
                    log.hard_state.term >= term
                        && log.hard_state.commit_index >= backup.snapshot_index
                );
            }
        }
    }
}

#[test]
fn a_restore_needs_data_and_an_empty_store_and_warns_of_a_rollback() {
    let source = |driver: &Driver| {
        let journal = Some(driver.files[&File::Journal].as_slice());
        let stored = Stored::read_source(journal, None, [0], None).unwrap();
        stored.with_source_roster(Some(&driver.files[&File::Roster]))
    };
    let error = |stored: Stored| stored.into_new_group(&options(2)).err();
    let unused = Driver::create(options(1), &[1, 2]);
    assert_eq!(error(source(&unused)), Some(OpenError::NothingToRestore));

    // The version of this node is not committed, because it has not applied its log.
    let mut old = Driver::leader(options(1)).restart(release(3));
    old.is_stuck = true;
    old.settle();
    while old.work() != Some(vec![Output::Ready]) {
        assert!(
            !old.skipped.is_empty(),
            "the node has not loaded its first state"
        );
    }
    let mut stored = source(&old);
    stored.attach_data_without_bookmark();
    assert_eq!(error(stored), Some(OpenError::StoreNotEmpty));

    let stored = source(&old).into_new_group(&options(2)).unwrap();
    let node = Node::open(options(2), stored, Micros::ZERO).unwrap();
    let outputs = Driver::unstarted(node, old.files).settle();
    assert_matches!(
        outputs[0],
        Output::Warning(Warning::Rollback {
            own: 0,
            previous: 3,
            ..
        })
    );
}
