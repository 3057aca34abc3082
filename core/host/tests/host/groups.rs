//! Timing within a group.

use std::assert_matches;

use quorate_base::{Micros, NodeId};
use quorate_host::{AuditKind, Framing, Input, Options, Output, Request, RequestId, Task, Warning};

use crate::driver::{Driver, options};
use crate::group::Group;

#[test]
fn a_large_command_on_a_slow_link_travels_once_and_causes_no_election() {
    let mut group = Group::new(|_| {});
    let term = group.nodes[0].node.status().term;
    let input = Input::Request {
        id: RequestId(99),
        request: Request::Propose(vec![0; 1_000_000]),
        deadline: Micros::MAX,
    };
    group.nodes[1].node.handle(Micros::ZERO, input);
    assert_matches!(group.run(30_000)[..], [Output::Executed { .. }]);
    assert_eq!(group.nodes[0].node.status().term, term);
    assert!(group.sent_bytes < 3_200_000, "{}", group.sent_bytes);
}

#[test]
fn a_node_waits_for_the_snapshot_of_another_but_not_forever() {
    let mut group = Group::new(|options| options.snapshot_bytes = 10_000);
    group.nodes[0].holds_snapshots = true;
    let has_snapshot =
        |group: &Group| [1, 2].map(|id| group.nodes[id].node.status().snapshot_index > 0);
    let outputs = group.write(1, 100);
    assert!(
        outputs
            .iter()
            .any(|it| matches!(it, Output::Task(Task::Snapshot { .. })))
    );
    assert_eq!(has_snapshot(&group), [false, false]);
    group.write(1, 80);
    assert_eq!(has_snapshot(&group), [true, false]);
}

#[test]
fn a_blocked_state_machine_bounds_its_log_and_does_not_block_the_group() {
    for blocked in [0, 2] {
        let mut group = Group::new(|options| options.max_backlog_bytes = 2_000);
        group.nodes[blocked].is_stuck = true;
        let outputs = group.write(1, 100);
        assert!(
            outputs
                .iter()
                .any(|it| matches!(it, Output::Warning(Warning::Backlog(_))))
        );
        assert!(group.nodes[blocked].node.raft().last_index() < 30);
        let mut followers = group.nodes.iter().flat_map(|it| it.node.status().followers);
        let follower = followers.find(|it| it.id.0 == blocked as u64).unwrap();
        assert!(
            follower.lag > Some(50) && follower.apply_lag > Some(50),
            "{follower:?}"
        );
    }
}

#[test]
fn time_is_that_of_a_majority_and_keeps_passing_under_a_slower_clock() {
    let mut group = Group::new(|_| {});
    for (driver, seconds) in group.nodes.iter_mut().zip([9_000, 5_000, 1_000]) {
        driver
            .node
            .set_clock(driver.now, Micros::from_secs(seconds));
    }
    let seconds = |group: &Group| group.nodes.each_ref().map(|it| it.time.0 / 1_000_000);
    let is_skew = |it: &&Output| matches!(it, Output::Warning(Warning::ClockSkew { .. }));
    let mut outputs = group.run(300);
    outputs.extend(group.write(1, 1));
    assert_eq!(seconds(&group), [5_000; 3]);
    group.nodes[0].enqueue(Request::TransferLeadership(Some(NodeId(2))));
    outputs.extend(group.run(3_000));
    assert_eq!(outputs.iter().filter(is_skew).count(), 6);
    group.write(1, 1);
    assert_eq!(seconds(&group), [5_003; 3]);
}

#[test]
fn a_step_of_a_shared_clock_causes_no_warning_whichever_node_reads_it_first() {
    for order in [[0, 1, 2], [1, 0, 2], [2, 1, 0]] {
        let mut group = Group::new(|_| {});
        let mut outputs = Vec::new();
        // The second step comes before the next regular announcement.
        for hours in [1, 9, 17, 25] {
            for node in order {
                let driver = &mut group.nodes[node];
                let time = driver.now + Micros::from_secs(hours * 3_600);
                driver.node.set_clock(driver.now, time);
                outputs.extend(group.write(node, 1));
            }
            outputs.extend(group.run(1_500));
        }
        outputs.retain(|it| matches!(it, Output::Warning(_)));
        assert_eq!(outputs, [], "{order:?}");
    }
}

#[test]
fn a_write_of_two_election_timeouts_is_reported_unless_the_process_was_paused() {
    let timeout = Micros::from_millis(150);
    let mut driver = Driver::leader(options(1).with_election_timeout(timeout));
    // Returns the warnings after a write that takes this long. A paused process sees no time pass meanwhile.
    let mut warnings = |millis, is_paused| {
        driver.holds_jobs = true;
        let Some(Output::Store(job)) = driver.request(Request::OpenSession).pop() else {
            panic!("the node writes nothing");
        };
        if is_paused {
            driver.now = driver.now + Micros::from_millis(millis);
            driver.settle();
        } else {
            driver.wait(Micros::from_millis(millis));
        }
        driver.holds_jobs = false;
        driver.handle(Input::Stored(job.id));
        driver.wait(Micros::from_secs(11));
        let events = std::iter::from_fn(|| driver.node.poll_event());
        let warnings = events.filter(|it| it.is_warning);
        warnings.map(|it| it.kind).collect::<Vec<_>>()
    };
    assert_eq!(warnings(149, false), [""; 0]);
    assert_eq!(warnings(2_000, true), [""; 0]);
    assert_eq!(warnings(301, false), ["disk_slow", "disk_ok"]);
}

#[test]
fn a_lost_proposal_is_sent_again_within_three_election_timeouts() {
    let mut group = Group::new(|_| {});
    group.write(1, 1);
    group.nodes[1].enqueue(Request::Propose(vec![0]));
    // The outputs of this turn go nowhere.
    group.nodes[1].settle();
    let timeout = options(1).raft.election_timeout.as_millis();
    assert_eq!(group.run(timeout / 2), []);
    assert_matches!(group.run(5 * timeout / 2)[..], [Output::Executed { .. }]);
}

#[test]
fn commands_wait_for_a_proposed_group_id() {
    let mut group = Group::connected(|_| {});
    // The leader proposes the ID, and no node applies it.
    group.nodes.iter_mut().for_each(|it| it.is_stuck = true);
    group.run(3_000);
    assert!(group.nodes[0].node.status().leader.is_some());
    let last_index = group.nodes[0].node.raft().last_index();
    for driver in &mut group.nodes {
        driver.enqueue(Request::OpenSession);
    }
    assert_eq!(group.run(200), []);
    assert_eq!(group.nodes[0].node.raft().last_index(), last_index);
}

#[cfg(feature = "mutants")]
#[test]
fn a_stored_group_without_an_id_gets_one_although_a_member_is_down() {
    let mut old =
        Group::new(|options| options.injected_bug = Some(quorate_host::Bug::OmitsGroupId));
    old.write(1, 3);
    assert_eq!(old.nodes[0].node.status().group, None);

    let mut group = Group::of([0, 1, 2].map(|id| {
        let mut driver = old.nodes[usize::try_from(id).unwrap()].restart(options(id));
        driver.settle();
        driver
    }));
    group.loses = |from, _| from == 2;
    group.run(3_000);
    let id = group.nodes[0].node.status().group;
    assert!(id.is_some());
    assert_eq!(group.nodes[1].node.status().group, id);
    assert_matches!(group.write(1, 1)[..], [Output::Executed { .. }]);
    assert_eq!(group.nodes[1].executions, 4);
}

/// Lets node 2 compute other digests of one kind, and returns how many nodes find themselves outvoted.
fn outvoted(kind: AuditKind, configure: impl Fn(&mut Options)) -> usize {
    let mut group = Group::new(configure);
    for driver in &mut group.nodes {
        driver.digests = [Some(1); 2];
    }
    let mut findings = |digest| {
        group.nodes[2].digests[kind as usize] = Some(digest);
        let mut outputs = group.write(1, 1);
        group.nodes[0].enqueue(Request::Checkpoint);
        outputs.extend(group.run(500));
        let found = outputs.into_iter().filter_map(|output| match output {
            Output::Diverged(found) => Some(found),
            _ => None,
        });
        found.collect::<Vec<_>>()
    };
    assert_eq!(findings(1), []);
    let found = findings(2);
    assert!(found.iter().all(|it| it.kind == kind), "{found:?}");
    found.iter().filter(|it| it.is_outvoted).count()
}

#[test]
fn a_node_that_diverges_is_outvoted_if_its_digests_are_comparable() {
    for kind in [AuditKind::Result, AuditKind::Snapshot] {
        for (framing, is_upgraded, expected) in [
            (Framing::Binary, false, 1),
            (Framing::Binary, true, 1),
            (Framing::Json, false, 1),
            // A new field would change the digest of a JSON value.
            (Framing::Json, true, 0),
        ] {
            let count = outvoted(kind, |options| {
                options.framing = framing;
                options.version = (is_upgraded && options.raft.id == NodeId(2)).into();
            });
            assert_eq!(count, expected, "{kind:?} {framing:?} {is_upgraded}");
        }
        assert_eq!(outvoted(kind, |options| options.audits = false), 0);
    }
}

#[test]
fn a_leader_hands_over_to_a_member_that_is_no_further_only_if_a_write_hangs() {
    for (hanging, hands_over) in [("command", false), ("commit", true), ("journal", true)] {
        let nodes = [
            Driver::durable(options(0), &[0, 1, 2]),
            Driver::create(options(1), &[0, 1, 2]),
            Driver::create(options(2), &[0, 1, 2]),
        ];
        let mut group = Group::of(nodes).led_by_node_0();
        group.write(0, 2);
        for (id, driver) in group.nodes.iter_mut().enumerate() {
            driver.is_stuck = id > 0 || hanging != "commit";
        }
        group.write(0, 1);
        group.nodes[0].holds_jobs = hanging == "journal";
        group.write(1, 1);
        for _ in 0..60 {
            group.nodes[0].node.poll_commit();
            group.run(100);
        }
        let leader = group.nodes[1].node.status().leader;
        assert_eq!(leader != Some(NodeId(0)), hands_over, "{hanging}");
    }
}

#[test]
fn only_the_leader_proposes_a_version() {
    let entries = |version| {
        let mut group = Group::connected(|options| options.version = version);
        group.run(2_000);
        group.nodes[0].node.raft().last_index()
    };
    assert_eq!(entries(2), entries(0) + 1);
}
