//! Rollbacks, and restores from sources that are damaged or have the wrong time.

use std::assert_matches;

use quorate_base::{Micros, NodeId};
use quorate_host::{
    Change, File, Frame, Identity, Input, LinkId, Node, OpenError, Options, Output, Request,
    RequestId, Stop, Stored, Warning,
};

use crate::driver::{Driver, Files, TIMEOUT, options, read, release};

const TODAY: Micros = Micros::from_secs(1_800_000_000);

fn write(driver: &mut Driver) {
    driver.enqueue(Request::Propose(vec![7; 100]));
    let outputs = driver.wait(TIMEOUT);
    assert_matches!(outputs[..], [.., Output::Executed { .. }], "{outputs:?}");
}

fn restore(
    old: &Driver,
    options: Options,
    up_to: Option<u64>,
    time: Micros,
) -> Result<Driver, OpenError> {
    let mut files = old.files.clone();
    let journal = files.remove(&File::Journal);
    let stored = Stored::read_source(
        journal.as_deref(),
        None,
        [old.node.status().snapshot_index],
        up_to,
    )?;
    let stored = stored.into_new_group(&options)?;
    let mut node = Node::open(options, stored, Micros::ZERO)?;
    node.set_clock(Micros::ZERO, time);
    Ok(Driver::unstarted(node, files))
}

fn open(files: &Files, version: u32) -> Result<Driver, OpenError> {
    let node = Node::open(release(version), read(files)?, Micros::ZERO)?;
    Ok(Driver::unstarted(node, files.clone()))
}

#[test]
fn older_code_refuses_newer_data_until_the_version_is_lowered() {
    let mut new = Driver::leader(release(2));
    let rollbacks = |new: &Driver| [open(&new.files, 1), restore(new, release(1), None, TODAY)];
    let refusals = |new: &Driver| {
        let without_version = restore(new, release(0), None, TODAY);
        rollbacks(new).into_iter().chain([without_version])
    };
    write(&mut new);
    for old in refusals(&new) {
        assert!(matches!(old, Err(OpenError::Outdated(_))));
    }
    new.request(Request::Checkpoint);
    for old in refusals(&new) {
        assert_matches!(
            old.unwrap().settle()[..],
            [Output::Stopped(Stop::Outdated(_))]
        );
    }

    write(&mut new);
    new.node.lower_version(RequestId(99), 1, Micros::MAX);
    assert_eq!(new.wait(TIMEOUT), [Output::Done(RequestId(99))]);
    let raft = new.node.raft();
    assert_eq!(raft.log().first_index(), raft.snapshot().position.index + 1);
    for mut old in rollbacks(&new).map(Result::unwrap) {
        write(&mut old);
        assert_eq!((old.node.status().version, old.executions), (1, 1));
    }
    let mut again = open(&new.files, 2).unwrap();
    write(&mut again);
    again.request(Request::ChangeMembers(Change::Learner(NodeId(9))));
    assert_eq!(again.node.status().version, 2);
}

/// Returns the previous and the own version in each warning of a rollback.
fn rollbacks(driver: &mut Driver) -> Vec<(u32, u32)> {
    let versions = |output| match output {
        Output::Warning(Warning::Rollback { own, previous, .. }) => Some((previous, own)),
        _ => None,
    };
    driver
        .wait(TIMEOUT)
        .into_iter()
        .filter_map(versions)
        .collect()
}

#[test]
fn a_start_warns_once_if_the_directory_last_ran_at_a_higher_version() {
    let uncommitted = Driver::create(release(3), &[1, 2]);
    for (version, expected) in [
        (0, vec![(3, 0)]),
        (2, vec![(3, 2)]),
        (3, vec![]),
        (4, vec![]),
    ] {
        let mut driver = open(&uncommitted.files, version).unwrap();
        assert_eq!(rollbacks(&mut driver), expected);
        assert_eq!(rollbacks(&mut open(&driver.files, version).unwrap()), []);
    }
}

#[test]
fn a_damaged_journal_is_restored_up_to_an_index() {
    let mut old = Driver::leader(options(1));
    (0..3).for_each(|_| write(&mut old));
    // A restart writes the whole journal again.
    let mut old = open(&old.files, 0).unwrap();
    // It then does not lead, and so appends nothing.
    old.is_stuck = true;
    old.settle();
    let journal = old.files.get_mut(&File::Journal).unwrap();
    assert_eq!(old.node.status().log_bytes, journal.len() as u64);
    *journal.iter_mut().nth_back(120).unwrap() ^= 1;
    let last = old.node.raft().last_index() - 1;
    for (up_to, expected) in [
        (None, Err(OpenError::DamagedSource(last))),
        (
            Some(last + 1),
            Err(OpenError::IndexOutOfRange { first: 0, last }),
        ),
        (Some(last), Ok(2)),
        (Some(last - 1), Ok(1)),
    ] {
        let executions = restore(&old, options(2), up_to, TODAY).map(|mut new| {
            let change = new.enqueue(Request::ChangeMembers(Change::Learner(NodeId(3))));
            assert_eq!(new.wait(TIMEOUT), [Output::Ready, Output::Done(change)]);
            new.executions
        });
        assert_eq!(executions, expected);
    }
}

#[test]
fn every_restore_has_higher_indexes_and_resets_the_time_only_on_request() {
    let mut old = Driver::leader(options(1));
    old.node.set_clock(old.now, TODAY.times(2));
    write(&mut old);
    let mut used = old.node.raft().last_index();
    for (time, resets_time) in [
        (Micros::ZERO, false),
        (TODAY, false),
        (TODAY + Micros::from_secs(60), true),
    ] {
        let mut options = options(1);
        options.resets_time = resets_time;
        let mut new = restore(&old, options, None, time).unwrap();
        let outputs = new.wait(TIMEOUT);
        let warns = matches!(
            outputs[..],
            [Output::Ready, Output::Warning(Warning::TimeAhead(_))]
        );
        write(&mut new);
        assert_eq!((new.time < old.time, warns), (resets_time, !resets_time));
        assert!(new.node.status().snapshot_index > used + 1_000_000);
        used = new.node.raft().last_index();
        assert!(used * 1_000 < 1 << 53);
    }
}

#[test]
fn an_old_member_is_not_reported_as_having_lost_its_disk() {
    let mut old = Driver::leader(options(1));
    let mut new = restore(&old, options(2), None, TODAY).unwrap();
    for change in [Change::Learner(NodeId(1)), Change::Remove(NodeId(1))] {
        new.enqueue(Request::ChangeMembers(change));
        new.wait(TIMEOUT);
    }
    // `RaftNode` presents no group.
    let link = LinkId(1);
    let connected = |to: &Driver| Input::Connected {
        link,
        peer: Identity {
            group: None,
            ..to.node.identity()
        },
    };
    let mut outputs = new.handle(connected(&old));
    for output in old.handle(connected(&new)) {
        if let Output::Send {
            frame: frame @ Frame::Announcement(_),
            ..
        } = output
        {
            outputs.extend(new.handle(Input::Frame { link, frame }));
        }
    }
    outputs.retain(|it| matches!(it, Output::Warning(_)));
    assert_eq!(outputs, [Output::Warning(Warning::OtherGroup(NodeId(1)))]);
}

#[test]
fn a_planned_stop_stores_the_commit_index() {
    let mut driver = Driver::leader(options(1));
    write(&mut driver);
    driver.node.drain(RequestId(99), Micros::MAX);
    driver.settle();
    let stored = read(&driver.files).unwrap();
    assert_eq!(
        stored.raft().hard_state.commit_index,
        driver.node.raft().last_index()
    );
}

#[test]
fn a_restored_node_has_committed_the_id_of_its_group_when_it_is_ready() {
    let mut new = restore(&Driver::leader(options(1)), options(2), None, TODAY).unwrap();
    assert_eq!(new.settle(), [Output::Ready]);
    let stored = read(&new.files).unwrap();
    assert_eq!(
        stored.raft().hard_state.commit_index,
        new.node.status().snapshot_index + 1
    );
}
