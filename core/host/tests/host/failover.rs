//! Which closed links start an election. `quorate-simtest` measures whole failovers.

use quorate_base::NodeId;
use quorate_host::{Frame, Input, LinkId, Options, Output, Request};
use quorate_raft::{Body, Message, ReadPolicy, Role};

use crate::group::Group;

/// Node 0 dies, and its links close.
fn crash_leader(group: &mut Group) {
    group.loses = |from, _| from == 0;
    group.disconnect(0, 1);
    group.disconnect(0, 2);
}

#[test]
fn a_command_and_a_read_in_flight_go_to_the_next_leader_at_once() {
    let mut group = Group::new(|_| {});
    group.write(1, 1);
    for request in [Request::Propose(vec![1]), Request::Read] {
        group.nodes[1].enqueue(request);
    }
    // The leader never gets them.
    group.nodes[1].settle();
    crash_leader(&mut group);
    let outputs = group.run(40);
    assert_eq!(outputs.len(), 2, "{outputs:?}");
    assert!(!outputs.iter().any(|it| matches!(it, Output::Failed { .. })));
    assert_eq!(group.nodes[1].executions, 2);
}

#[test]
fn with_leases_or_without_pre_vote_the_timeout_applies() {
    let settings: [fn(&mut Options); 2] = [
        |it| it.raft.pre_vote = false,
        |it| {
            it.raft.reads = ReadPolicy::Lease {
                max_drift_ppm: 1_000,
            }
        },
    ];
    for configure in settings {
        let mut group = Group::new(configure);
        let term = group.nodes[1].node.status().term;
        crash_leader(&mut group);
        group.run(350);
        for driver in &group.nodes[1..] {
            let status = driver.node.status();
            assert_eq!((status.term, status.leader), (term, Some(NodeId(0))));
        }
        group.run(3_000);
        assert!(group.nodes[1].node.status().term > term);
    }
}

#[test]
fn only_the_last_link_to_the_leader_counts() {
    let mut group = Group::new(|_| {});
    let (link, peer) = (LinkId(7), group.nodes[0].node.identity());
    let follower = &mut group.nodes[1];
    follower.handle(Input::Connected { link, peer });
    follower.handle(Input::Disconnected(LinkId(0)));
    assert_eq!(follower.node.status().leader, Some(NodeId(0)));
    follower.handle(Input::Disconnected(link));
    assert_eq!(follower.node.status().role, Role::PreCandidate);
}

#[test]
fn a_link_that_the_node_closes_itself_starts_no_election() {
    let mut group = Group::new(|_| {});
    let (link, follower) = (LinkId(0), &mut group.nodes[1]);
    let frame = Frame::Message(Message {
        from: NodeId(2),
        to: NodeId(1),
        term: 1,
        body: Body::Read { id: 7 },
    });
    let outputs = follower.handle(Input::Frame { link, frame });
    assert!(outputs.contains(&Output::Disconnect(link)));
    // The driver confirms the close, and a request finds no link.
    follower.handle(Input::Disconnected(link));
    follower.request(Request::Read);
    assert_eq!(follower.node.status().leader, Some(NodeId(0)));
}
