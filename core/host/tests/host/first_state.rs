//! A node stores its first state, and the whole group has the same one.

use std::assert_matches;

use quorate_base::{Micros, NodeId};
use quorate_host::{
    Change, File, Input, LinkId, Node, OnDivergence, OpenError, Options, Output, Request, Stop,
    Stored, Task, Warning,
};

use crate::driver::{Driver, Files, options, read};
use crate::group::Group;

const FIRST: File = File::Snapshot(0);

/// Returns the tasks that a node gives before it is ready, apart from batches without entries.
fn tasks_at_start(mut driver: Driver) -> (Vec<Task>, Driver) {
    let mut tasks = Vec::new();
    driver.is_stuck = true;
    let mut outputs = driver.settle();
    while !outputs.contains(&Output::Ready) {
        tasks.push(driver.skipped[0].clone());
        outputs = driver.work().unwrap();
    }
    driver.is_stuck = false;
    while driver.work().is_some() {}
    tasks.retain(|it| !matches!(it, Task::Apply(batch) if batch.entries.is_empty()));
    (tasks, driver)
}

fn used_node() -> Driver {
    let mut driver = Driver::leader(options(1));
    driver.write(1);
    driver
}

/// Starts a new node whose initial state has this digest.
fn with_state(options: Options, voters: &[u64], digest: u64) -> Driver {
    let voters: Vec<_> = voters.iter().copied().map(NodeId).collect();
    let node = Node::create(options, Stored::default(), &voters, Micros::ZERO);
    let mut driver = Driver::unstarted(node.unwrap(), Files::new());
    driver.digests[1] = Some(digest);
    assert_eq!(driver.settle(), [Output::Ready]);
    driver
}

fn has_executed(outputs: &[Output]) -> bool {
    outputs
        .iter()
        .any(|it| matches!(it, Output::Executed { .. }))
}

#[test]
fn a_restart_loads_the_first_state_and_is_refused_without_its_file() {
    let mut driver = used_node();
    let (tasks, restarted) = tasks_at_start(driver.restart(options(1)));
    assert_eq!(tasks, [Task::Restore { index: 0 }]);
    assert_eq!(restarted.executions, 1);

    driver.files.remove(&FIRST).unwrap();
    assert_eq!(
        read(&driver.files).unwrap_err(),
        OpenError::MissingSnapshot(0)
    );
    let contents = |file| driver.files.get(&file).map(Vec::as_slice);
    let source = Stored::read_source(contents(File::Journal), None, [], None).unwrap();
    let source = source.with_source_roster(contents(File::Roster));
    let error = source.into_new_group(&options(1)).unwrap_err();
    assert_eq!(error, OpenError::MissingSnapshot(0));
}

#[test]
fn a_directory_without_a_first_state_adopts_one_once() {
    // After a rollback, the file is still there, but the older release has applied the log to its own state.
    for keeps_file in [false, true] {
        let mut driver = used_node();
        let roster = String::from_utf8(driver.files[&File::Roster].clone()).unwrap();
        let roster = roster.replace(r#","firstState":true"#, "");
        driver.files.insert(File::Roster, roster.into());
        driver.files.retain(|file, _| keeps_file || *file != FIRST);

        let (tasks, adopted) = tasks_at_start(driver.restart(options(1)));
        assert_matches!(tasks[..], [Task::Snapshot { index: 0, .. }], "{tasks:?}");
        assert_eq!(adopted.executions, 1);
        let (tasks, _) = tasks_at_start(adopted.restart(options(1)));
        assert_eq!(tasks, [Task::Restore { index: 0 }]);
    }
}

#[test]
fn a_node_that_cannot_save_its_first_state_does_not_start() {
    let node = Node::create(options(1), Stored::default(), &[NodeId(1)], Micros::ZERO);
    let mut driver = Driver::unstarted(node.unwrap(), Files::new());
    driver.holds_snapshots = true;
    assert_matches!(driver.settle()[..], [Output::Task(_)]);
    driver.node.abandon_snapshot(driver.now, "full".into());
    let stop = Stop::FirstStateFailed("full".into());
    assert_eq!(driver.settle(), [Output::Stopped(stop)]);
    assert!(read(&driver.files).unwrap().is_unused());
}

#[test]
fn only_a_state_that_is_not_durable_is_stored_and_backed_up() {
    assert!(used_node().node.backup().has_snapshot);
    let durable = Driver::durable(options(1), &[1]);
    assert!(!durable.files.contains_key(&FIRST));
    assert!(!durable.node.backup().has_snapshot);
}

#[test]
fn a_founder_with_another_state_is_refused_until_it_restarts_with_the_right_one() {
    let mut group = Group::of(
        [(0, 7), (1, 7), (2, 8)].map(|(id, digest)| with_state(options(id), &[0, 1, 2], digest)),
    );
    let outputs = [group.run(3_000), group.write(0, 3)].concat();
    assert!(outputs.contains(&Output::Warning(Warning::OtherFirstState(NodeId(2)))));
    assert!(!has_executed(&outputs));

    group.nodes[2] = group.nodes[2].restart(options(2));
    (group.nodes[2].digests[1], group.nodes[2].now) = (Some(7), group.nodes[0].now);
    assert_eq!(group.nodes[2].settle(), [Output::Ready]);
    for other in [0, 1] {
        group.disconnect(other, 2);
        group.connect(other, 2);
    }
    assert!(has_executed(&group.run(2_000)));
}

#[test]
fn founders_that_tolerate_divergence_compare_nothing() {
    let mut group = Group::of([0, 1, 2].map(|id| {
        let mut options = options(id);
        options.divergence = OnDivergence::Warn;
        with_state(options, &[0, 1, 2], id)
    }));
    assert!(group.run(3_000).is_empty());
    assert!(has_executed(&group.write(0, 1)));
}

#[test]
fn a_new_member_gets_a_snapshot_with_a_file() {
    let nodes = [(0, &[0][..]), (1, &[]), (2, &[])];
    let mut group =
        Group::unconnected(nodes.map(|(id, voters)| with_state(options(id), voters, id)));
    group.run(1_000);
    group.write(0, 1);
    group.connect(0, 1);
    group.nodes[0].enqueue(Request::ChangeMembers(Change::Learner(NodeId(1))));
    let sent = group.run(1_000).into_iter().find_map(|it| match it {
        Output::SendSnapshot { index, message, .. } => Some((index, message)),
        _ => None,
    });
    let (index, message) = sent.unwrap();
    assert!(index > 0);

    let (link, file) = (LinkId(0), Some(File::Incoming(1)));
    let contents = group.nodes[0].files[&File::Snapshot(index)].clone();
    group.nodes[1].files.insert(File::Incoming(1), contents);
    let now = group.nodes[1].now;
    group.nodes[1].node.handle(
        now,
        Input::SnapshotReceived {
            link,
            message,
            file,
        },
    );
    group.run(1_000);
    assert!(has_executed(&group.write(1, 2)));
    assert!(!group.nodes[1].files.contains_key(&FIRST));
}
