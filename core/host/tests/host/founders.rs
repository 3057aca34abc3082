//! The first start of a group needs all founders, and later starts need a majority.

use std::assert_matches;

use quorate_base::{Micros, NodeId};
use quorate_host::{Change, Frame, Options, Output, Refusal, Request, RequestId};

use crate::driver::{Driver, options};
use crate::group::Group;

/// Nodes 0 and 1 have elected a leader. Node 2 has these voters, and no link.
fn without_node_2(voters: &[u64]) -> (Group, usize) {
    let lists = [&[0, 1, 2], &[0, 1, 2], voters];
    let mut group =
        Group::unconnected([0, 1, 2].map(|id| Driver::create(options(id as u64), lists[id])));
    group.connect(0, 1);
    group.run(3_000);
    let leader = group.nodes[0].node.status().leader.unwrap();
    (group, leader.0.try_into().unwrap())
}

fn errors(outputs: Vec<Output>) -> Vec<String> {
    let error = |output| match output {
        Output::Failed { error, .. } => Some(error.to_string()),
        Output::Warning(_) | Output::Disconnect(_) => None,
        other => panic!("{other:?}"),
    };
    outputs.into_iter().filter_map(error).collect()
}

fn missing_node_2() -> String {
    let missing = vec![NodeId(2)];
    Refusal::MissingFounders { missing }.to_string()
}

#[test]
fn no_request_is_served_while_a_founder_has_other_voters_and_the_error_names_it() {
    let (mut group, _) = without_node_2(&[2]);
    group.connect(0, 2);
    group.connect(1, 2);
    for driver in &mut group.nodes[..2] {
        driver.node.lower_version(RequestId(99), 0, Micros::MAX);
        for request in [
            Request::Propose(vec![1]),
            Request::Read,
            Request::Checkpoint,
        ] {
            driver.enqueue(request);
        }
    }
    assert_eq!(errors(group.run(6_000)), vec![missing_node_2(); 8]);
    assert!(missing_node_2().ends_with("addresses: 2"));
}

#[test]
fn a_founder_that_is_connected_but_has_stored_no_entry_is_missing() {
    let (mut group, leader) = without_node_2(&[0, 1, 2]);
    group.loses = |from, frame| from == 2 && matches!(frame, Frame::Message(_) | Frame::Batch(_));
    group.connect(leader, 2);
    group.nodes[leader].enqueue(Request::Propose(vec![1]));
    assert_eq!(errors(group.run(6_000)), [missing_node_2()]);
}

#[test]
fn waiting_requests_are_served_when_the_last_founder_arrives_and_a_majority_is_then_enough() {
    let (mut group, leader) = without_node_2(&[0, 1, 2]);
    group.nodes[1 - leader].enqueue(Request::Read);
    assert_eq!(group.write(1 - leader, 1), []);
    group.connect(leader, 2);
    assert_eq!(group.run(500).len(), 2);

    let mut group = Group::unconnected([0, 1, 2].map(|id| {
        let mut driver = group.nodes[id].restart(Options::new(NodeId(id as u64), 10 + id as u64));
        driver.settle();
        driver
    }));
    group.connect(0, 1);
    group.run(3_000);
    assert_matches!(group.write(1, 1)[..], [Output::Executed { .. }]);
}

#[test]
fn a_founder_that_never_starts_can_be_removed() {
    let (mut group, leader) = without_node_2(&[0, 1, 2]);
    let removal = group.nodes[leader].enqueue(Request::ChangeMembers(Change::Remove(NodeId(2))));
    assert_eq!(group.run(1_000), [Output::Done(removal)]);
    assert_matches!(group.write(1, 1)[..], [Output::Executed { .. }]);
}
