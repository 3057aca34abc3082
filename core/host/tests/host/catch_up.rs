//! How much of its log a leader keeps for a member that is behind.

use std::assert_matches;

use quorate_base::NodeId;
use quorate_host::{Change, Output, Request, Task, Warning};

use crate::changes::outcome;
use crate::driver::{Driver, options};
use crate::group::Group;

/// The nodes drop their logs after every few commands.
fn group(is_durable: bool, max_backlog_bytes: u64) -> Group {
    let nodes = [0, 1, 2].map(|id| {
        let mut options = options(id);
        (options.snapshot_bytes, options.max_backlog_bytes) = (400, max_backlog_bytes);
        if is_durable {
            Driver::durable(options, &[0, 1, 2])
        } else {
            Driver::create(options, &[0, 1, 2])
        }
    });
    Group::of(nodes).led_by_node_0()
}

fn commit(group: &mut Group) {
    let leader = &mut group.nodes[0];
    if let Some(commit) = leader.node.poll_commit() {
        leader.node.finish_commit(leader.now, commit);
    }
}

fn keeps_log(is_durable: bool, is_connected: bool, is_learner: bool, limit: u64) -> bool {
    let mut group = group(is_durable, limit);
    if is_learner {
        let demotion = Request::ChangeMembers(Change::Learner(NodeId(2)));
        outcome(&mut group, 0, demotion).unwrap();
    }
    group.write(0, 1);
    let stored = group.nodes[2].node.raft().last_index();
    group.loses = |from, _| from == 2;
    if !is_connected {
        group.disconnect(0, 2);
    }
    for _ in 0..20 {
        group.write(0, 1);
        commit(&mut group);
    }
    let raft = group.nodes[0].node.raft();
    assert!(raft.snapshot().position.index > stored + 12);
    raft.log().first_index() <= stored + 1
}

#[test]
fn the_log_is_kept_within_a_limit_for_a_member_that_is_connected_or_has_a_durable_state() {
    for case in 0..16 {
        let [is_durable, is_connected, is_learner, fits] = [1, 2, 4, 8].map(|bit| case & bit != 0);
        let limit = if fits { 4_000 } else { 1_000 };
        assert_eq!(
            keeps_log(is_durable, is_connected, is_learner, limit),
            fits && (is_durable || is_connected),
            "case {case}"
        );
    }
}

#[test]
fn each_snapshot_that_a_member_needs_again_is_reported_and_gives_it_more_time() {
    let mut group = group(false, 1_000);
    group.disconnect(0, 2);
    group.write(0, 10);
    group.connect(0, 2);
    // No snapshot ever arrives.
    let mut sent_at = Vec::new();
    for count in 0..330 {
        let outputs = group.write(0, 1);
        let is_sent = (outputs.iter()).any(|it| matches!(it, Output::SendSnapshot { .. }));
        let warning = Output::Warning(Warning::SlowMember(NodeId(2)));
        assert_eq!(outputs.contains(&warning), is_sent && !sent_at.is_empty());
        sent_at.extend(is_sent.then_some(count));
    }
    assert_eq!(sent_at.len(), 5, "{sent_at:?}");
    // The limit is about eight commands. It grows by a factor of four, twice.
    for ([one, next], expected) in sent_at
        .array_windows()
        .zip([4..16, 26..42, 110..140, 110..140])
    {
        assert!(expected.contains(&(next - one)), "{sent_at:?}");
    }
}

#[test]
fn a_durable_leader_writes_one_snapshot_on_demand_and_reports_if_that_takes_long() {
    let mut group = group(true, 100);
    group.disconnect(0, 2);
    for _ in 0..10 {
        group.write(0, 1);
        commit(&mut group);
    }
    group.nodes[0].holds_snapshots = true;
    group.connect(0, 2);
    let mut early = group.run(300);
    commit(&mut group);
    early.extend(group.run(29_000));
    let last = group.run(3_000);
    assert_matches!(
        early[..],
        [Output::Task(Task::Snapshot { .. })],
        "{early:?}"
    );
    assert_eq!(last, [Output::Warning(Warning::SlowSnapshot(NodeId(2)))]);
}
