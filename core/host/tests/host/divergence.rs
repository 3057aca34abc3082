//! A node that a majority has outvoted answers nothing, until a replay of its log gives the majority's result.

use std::assert_matches;

use quorate_base::{Micros, NodeId};
use quorate_host::{
    AuditKind, File, Input, Node, OnDivergence, OpenError, Options, Output, Request, Stop, Stored,
};

use crate::driver::{Driver, options, read};
use crate::group::Group;

const RIGHT: [Option<u64>; 2] = [Some(1); 2];
const WRONG_RESULTS: [Option<u64>; 2] = [Some(2), Some(1)];

/// A group that has executed a command, and in which node 2 computes these digests from now on.
fn faulty(digests: [Option<u64>; 2], configure: impl Fn(&mut Options)) -> Group {
    let mut group = Group::new(configure);
    group.nodes.iter_mut().for_each(|it| it.digests = RIGHT);
    group.write(1, 1);
    // No digests are due after this.
    group.run(500);
    group.nodes[2].digests = digests;
    group
}

fn stops(outputs: Vec<Output>) -> Vec<Stop> {
    let stop = |output| match output {
        Output::Stopped(reason) => Some(reason),
        _ => None,
    };
    outputs.into_iter().filter_map(stop).collect()
}

/// Runs until node 2 has stopped, and returns its report.
fn outvote(group: &mut Group) -> Output {
    let [reason] = stops(group.run(500)).try_into().unwrap();
    assert_matches!(reason, Stop::Diverged(_), "{reason}");
    assert!(group.nodes[2].node.is_stopped());
    Output::Stopped(reason)
}

fn restart(old: &Driver, digests: [Option<u64>; 2]) -> Driver {
    let mut driver = old.restart(options(2));
    driver.digests = digests;
    driver
}

#[test]
fn the_option_decides_which_difference_stops_a_node() {
    for (action, expected) in [
        (OnDivergence::default(), [1, 0]),
        (OnDivergence::Stop, [1, 1]),
        (OnDivergence::Warn, [0, 0]),
    ] {
        let counts = [WRONG_RESULTS, [Some(1), Some(2)]].map(|digests| {
            let mut group = faulty(digests, |it| it.divergence = action);
            let mut outputs = group.write(1, 1);
            group.nodes[0].enqueue(Request::Checkpoint);
            outputs.extend(group.run(500));
            stops(outputs).len()
        });
        assert_eq!(counts, expected, "{action:?}");
    }
}

#[test]
fn a_reply_that_is_already_outvoted_is_not_delivered() {
    let mut group = faulty(WRONG_RESULTS, |_| {});
    group.nodes[2].digests = RIGHT;
    group.write(2, 1);
    group.run(500);
    group.nodes[2].digests = WRONG_RESULTS;
    // The node's own entry waits for its disk, while the digests of the others arrive.
    group.nodes[2].holds_jobs = true;
    let mut held = group.write(2, 1);
    held.extend(group.run(300));
    group.nodes[2].holds_jobs = false;
    let mut outputs = Vec::new();
    for output in held {
        if let Output::Store(job) = output {
            outputs.extend(group.nodes[2].handle(Input::Stored(job.id)));
        }
    }
    assert!(
        !outputs
            .iter()
            .any(|it| matches!(it, Output::Executed { .. }))
    );
    assert_matches!(stops(outputs)[..], [Stop::Diverged(_)]);
}

#[test]
fn a_restart_is_ready_only_with_the_result_of_the_majority() {
    let mut group = faulty(WRONG_RESULTS, |_| {});
    group.nodes[0].enqueue(Request::Checkpoint);
    group.run(500);
    group.write(1, 2);
    let stopped = outvote(&mut group);

    let mut again = restart(&group.nodes[2], WRONG_RESULTS);
    assert_eq!(again.settle(), std::slice::from_ref(&stopped));
    assert_eq!(again.executions, 1);
    assert_eq!(restart(&again, [None; 2]).settle(), [stopped]);

    let mut fixed = restart(&again, RIGHT);
    assert_eq!(fixed.settle(), [Output::Ready]);
    // The record is gone.
    assert_eq!(restart(&fixed, WRONG_RESULTS).settle(), [Output::Ready]);
}

#[test]
fn a_failed_replay_saves_no_state_that_would_prevent_the_repair() {
    let mut group = faulty(WRONG_RESULTS, |_| {});
    group.nodes[0].enqueue(Request::Checkpoint);
    group.run(500);
    group.write(1, 1);
    let stopped = outvote(&mut group);

    let mut eager = options(2);
    eager.max_log_bytes = 1;
    let mut again = group.nodes[2].restart(eager.clone());
    assert_eq!(again.settle(), std::slice::from_ref(&stopped));
    assert_eq!(restart(&again, RIGHT).settle(), [Output::Ready]);

    let mut stored = read(&again.files).unwrap();
    stored.attach_state(&[]);
    let node = Node::open(eager, stored, Micros::ZERO).unwrap();
    let mut durable = Driver::unstarted(node, again.files.clone());
    assert_eq!(durable.settle(), []);
    // The loaded snapshot is committed, and the replay starts. Its batch is not executed yet.
    let commit = durable.node.poll_commit().unwrap();
    durable.is_stuck = true;
    durable.node.finish_commit(durable.now, commit);
    durable.settle();
    assert_eq!(durable.node.poll_commit(), None);
}

#[test]
fn a_snapshot_with_the_wrong_result_is_refused_also_as_the_source_of_a_restore() {
    let mut group = faulty(WRONG_RESULTS, |_| {});
    group.write(1, 1);
    group.nodes[0].enqueue(Request::Checkpoint);
    outvote(&mut group);
    let Driver { files, node, .. } = &group.nodes[2];
    let starts = |options: Options| {
        let (journal, roster) = (&*files[&File::Journal], &*files[&File::Roster]);
        let source = Stored::read_source(Some(journal), None, [node.status().snapshot_index], None);
        let source = source.unwrap().with_source_roster(Some(roster));
        let restored = source.into_new_group(&options).err();
        [
            restored,
            Node::open(options, read(files).unwrap(), Micros::ZERO).err(),
        ]
    };
    for error in starts(options(2)) {
        assert_matches!(error, Some(OpenError::Diverged(it)) if it.kind == AuditKind::Result);
    }
    let mut tolerant = options(2);
    tolerant.divergence = OnDivergence::Warn;
    assert_eq!(starts(tolerant), [None, None]);
}

#[test]
fn the_node_refuses_requests_at_once_and_reports_its_stop_when_the_record_is_durable() {
    for is_stored in [true, false] {
        let mut group = faulty(WRONG_RESULTS, |_| {});
        group.write(1, 1);
        group.nodes[2].holds_jobs = true;
        let Some(Output::Store(job)) = group
            .run(500)
            .into_iter()
            .rfind(|it| !matches!(it, Output::Diverged(_)))
        else {
            panic!("the node writes no record");
        };
        let driver = &mut group.nodes[2];
        assert_matches!(driver.request(Request::Read)[..], [Output::Failed { .. }]);
        let (job, reason) = (job.id, "the disk is full".to_string());
        if is_stored {
            assert_matches!(
                stops(driver.handle(Input::Stored(job)))[..],
                [Stop::Diverged(_)]
            );
        } else {
            let expected = [Stop::Storage(reason.clone())];
            assert_eq!(
                stops(driver.handle(Input::StorageFailed { job, reason })),
                expected
            );
        }
        assert_eq!(group.nodes[1].node.status().leader, Some(NodeId(0)));
    }
}

#[test]
fn the_record_waits_for_an_earlier_write_of_the_same_file() {
    let mut group = faulty(WRONG_RESULTS, |_| {});
    group.write(1, 1);
    group.nodes[2].holds_jobs = true;
    group.nodes[2].node.advertise("elsewhere".into());
    let mut outputs = group.run(500);
    outputs.retain(|it| !matches!(it, Output::Diverged(_)));
    let [Output::Store(earlier)] = &outputs[..] else {
        panic!("{outputs:?}");
    };
    let driver = &mut group.nodes[2];
    driver.holds_jobs = false;
    let stopped = driver.handle(Input::Stored(earlier.id));
    assert_eq!(restart(driver, WRONG_RESULTS).settle(), stopped);
}
