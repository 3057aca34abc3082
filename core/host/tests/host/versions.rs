//! When a leader raises the group's application version, and which version it reports until then.

use quorate_base::{Micros, NodeId};
use quorate_host::{
    Change, File, Frame, Input, Laboratory, LinkId, Node, Output, Refusal, Request, RequestId,
};

use crate::driver::{Driver, options, read, release};

/// Encoded announcements: flags, group, applied index and version.
const AT_VERSION_1: &[u8] = &[32, 0, 0, 1];
const AT_VERSION_2: &[u8] = &[32, 0, 0, 2];
const AWAITING_ROLLBACK: &[u8] = &[48, 0, 0, 2];

const LEARNER: u64 = 2;
const STRANGER: u64 = 3;

/// A leader of version 2 whose group has no version, and a learner that is down.
fn with_learner() -> Driver {
    let mut old = Driver::leader(release(0));
    old.request(Request::ChangeMembers(Change::Learner(NodeId(LEARNER))));
    let mut driver = old.restart(release(2));
    driver.settle();
    driver
}

/// A peer connects again, and sends an announcement.
fn announce(driver: &mut Driver, id: u64, announcement: &[u8]) {
    enqueue_announcement(driver, id, announcement);
    driver.settle();
}

fn enqueue_announcement(driver: &mut Driver, id: u64, announcement: &[u8]) {
    let (link, peer) = (LinkId(id), Driver::create(options(id), &[]).node.identity());
    driver.handle(Input::Disconnected(link));
    let outputs = driver.handle(Input::Connected { link, peer });
    let Some(Output::Send { frame: own, .. }) = outputs.first() else {
        panic!("{outputs:?}");
    };
    let announcement = Frame::decode(own.kind(), announcement).unwrap().unwrap();
    for frame in [announcement, Frame::Roster(Vec::new())] {
        driver.node.handle(driver.now, Input::Frame { link, frame });
    }
}

/// Restarts a node whose learner was at `version`, with `node.json` as Quorate 0.3.0 wrote it.
fn stored_without_a_committed_version(version: u8) -> Driver {
    let mut old = Driver::leader(release(0));
    old.request(Request::ChangeMembers(Change::Learner(NodeId(LEARNER))));
    announce(&mut old, LEARNER, AT_VERSION_1);
    let (link, kind) = (LinkId(LEARNER), Frame::Profiles(Vec::new()).kind());
    let profiles = format!(r#"[[2,1,{version},""]]"#);
    let frame = Frame::decode(kind, profiles.as_bytes()).unwrap().unwrap();
    old.handle(Input::Frame { link, frame });
    old.handle(Input::Frame {
        link,
        frame: Frame::Roster(Vec::new()),
    });

    let roster = old.files.get_mut(&File::Roster).unwrap();
    *roster = String::from_utf8_lossy(roster)
        .replace(r#","commitsVersion":true"#, "")
        .into();
    let mut driver = old.restart(release(version.into()));
    driver.settle();
    driver
}

fn is_derived(driver: &Driver) -> bool {
    !String::from_utf8_lossy(&driver.files[&File::Roster]).contains("commitsVersion")
}

#[test]
fn the_version_rises_with_one_entry_when_every_member_is_ready_for_it() {
    let mut driver = with_learner();
    let start = driver.node.raft().last_index();
    announce(&mut driver, STRANGER, AWAITING_ROLLBACK);
    for (announcement, version) in [(AWAITING_ROLLBACK, 0), (AT_VERSION_1, 1), (AT_VERSION_2, 2)] {
        announce(&mut driver, LEARNER, announcement);
        assert_eq!(driver.node.status().version, version);
        assert_eq!(driver.node.raft().last_index(), start + u64::from(version));
    }
}

#[test]
fn a_stored_version_is_derived_until_it_is_committed() {
    let mut driver = stored_without_a_committed_version(2);
    assert!(is_derived(&driver));
    assert_eq!(driver.node.status().version, 2);
    announce(&mut driver, LEARNER, AT_VERSION_2);
    assert!(!is_derived(&driver));
    assert_eq!(driver.node.status().version, 2);
}

/// No entry commits that version.
#[test]
fn a_stored_version_of_zero_is_no_longer_derived_once_every_member_is_connected() {
    let mut driver = stored_without_a_committed_version(0);
    announce(&mut driver, LEARNER, AT_VERSION_1);
    assert!(!is_derived(&driver));
}

#[test]
fn a_rollback_can_be_prepared_before_a_version_is_committed() {
    let mut driver = with_learner();
    driver.node.lower_version(RequestId(99), 0, Micros::MAX);
    assert_eq!(driver.settle(), [Output::Done(RequestId(99))]);
    assert_eq!(driver.node.status().version, 0);
}

#[test]
fn a_restart_reports_the_version_in_its_log_and_can_raise_it() {
    let mut first = Driver::leader(release(1));
    first.request(Request::Checkpoint);
    let mut second = first.restart(release(2));
    second.settle();
    second.write(1);
    let mut third = second.restart(release(3));
    assert_eq!(third.node.status().version, 2);
    // The lower version of the snapshot must not look like the preparation of a rollback.
    third.settle();
    assert_eq!(third.node.status().version, 3);
}

#[test]
fn a_committed_version_can_be_lowered_while_a_member_is_down() {
    let mut driver = with_learner();
    announce(&mut driver, LEARNER, AT_VERSION_2);
    driver.handle(Input::Disconnected(LinkId(LEARNER)));
    driver.node.lower_version(RequestId(99), 1, Micros::MAX);
    assert_eq!(driver.settle(), [Output::Done(RequestId(99))]);
}

/// Its snapshots have no place for one.
#[cfg(feature = "mutants")]
#[test]
fn a_group_without_an_id_commits_no_version() {
    assert_eq!(
        Driver::without_group_id(release(2)).node.status().version,
        0
    );
}

#[test]
fn the_entries_of_a_laboratory_are_never_read_as_versions() {
    let mut old = Driver::leader(release(2));
    old.write(1);
    let mut options = release(0);
    options.laboratory = Some(Laboratory {
        snapshot_after: 0,
        keep_entries: 0,
    });
    assert!(Node::open(options, read(&old.files).unwrap(), Micros::ZERO).is_ok());
}

#[test]
fn a_version_that_is_not_committed_allows_a_rollback() {
    let mut driver = with_learner();
    // The entry reaches the journal, but the node crashes before it learns that.
    announce(&mut driver, LEARNER, AT_VERSION_1);
    enqueue_announcement(&mut driver, LEARNER, AT_VERSION_2);
    driver.holds_jobs = true;
    for output in driver.request(Request::Read) {
        if let Output::Store(job) = output {
            job.operations.into_iter().for_each(|it| driver.perform(it));
        }
    }
    let older = driver.restart(release(1));
    let raft = older.node.raft();
    assert_eq!(raft.last_index(), driver.node.raft().last_index());
    assert!(raft.commit_index() < raft.last_index());
}

#[test]
fn a_request_that_is_refused_does_not_lower_the_version() {
    let mut options = release(2);
    options.max_requests = 1;
    let mut driver = Driver::leader(options);
    driver.is_stuck = true;
    driver.write(1);
    let index = driver.node.raft().last_index();
    driver.node.lower_version(RequestId(98), 1, Micros::MAX);
    driver.node.prepare_backup(RequestId(99), Micros::MAX);
    let refused = [98, 99].map(|id| Output::Failed {
        request: RequestId(id),
        error: Refusal::QueueFull.into(),
    });
    assert_eq!(driver.settle(), refused);
    assert_eq!(driver.node.raft().last_index(), index);
}

/// It may have been rolled back since.
#[test]
fn a_member_that_is_down_does_not_count_with_the_version_that_it_had() {
    let mut driver = with_learner();
    announce(&mut driver, LEARNER, AWAITING_ROLLBACK);
    let (link, kind) = (LinkId(LEARNER), Frame::Profiles(Vec::new()).kind());
    let frame = Frame::decode(kind, br#"[[2,1,2,""]]"#).unwrap().unwrap();
    driver.handle(Input::Frame { link, frame });
    let mut restarted = driver.restart(release(2));
    restarted.wait(Micros::from_secs(1));
    assert_eq!(restarted.node.status().version, 0);
}
