//! Closed connections: the death of a leader costs no timeout, and any other close costs no leader.

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId, Random};
use quorate_raft::{Body, Config, Input, Membership, ReadPolicy, Role, RoleChangeReason};
use quorate_testing::sweep;
use quorate_testkit::{Cluster, ELECTION, HEARTBEAT, config, n};

use super::faults::pick;

/// Returns a group that n1 leads in term 1.
fn led(voters: u64, adjust: impl Fn(&mut Config)) -> Cluster {
    let mut cluster = Cluster::with(voters, 0, adjust);
    cluster.elect(n(1));
    cluster.run(HEARTBEAT);
    cluster
}

fn close(cluster: &mut Cluster, at: NodeId, peer: NodeId) {
    cluster.input(at, Input::Disconnected { peer }).unwrap();
}

/// Tells every other running node that its connection to `peer` has closed.
fn close_all_to(cluster: &mut Cluster, peer: NodeId) {
    for id in cluster.ids() {
        if id != peer && cluster.is_up(id) {
            close(cluster, id, peer);
        }
    }
}

fn kill(cluster: &mut Cluster, id: NodeId) {
    cluster.crash(id, 0);
    close_all_to(cluster, id);
}

fn last_reason(cluster: &Cluster, id: NodeId) -> Option<RoleChangeReason> {
    Some(cluster.nodes[&id].role_change?.reason)
}

fn leader_and_term(cluster: &Cluster) -> (NodeId, u64) {
    let leader = cluster.consensus.leader().expect("the group has a leader");
    (leader, cluster.raft(leader).term())
}

/// Takes one random step: a node notices that n1 is gone, syncs a write, or receives the oldest message of a link.
fn step_in_any_order(cluster: &mut Cluster, random: &mut Random, unaware: &mut Vec<NodeId>) {
    let id = *pick(&cluster.ids()[1..], random).unwrap();
    match random.below(8) {
        0 if unaware.contains(&id) => {
            unaware.retain(|other| *other != id);
            close(cluster, id, n(1));
        }
        1 => drop(cluster.sync_some(id, 1)),
        _ => {
            let from = *pick(&cluster.ids(), random).unwrap();
            let mut links = cluster.wire.iter().map(|it| (it.from, it.to));
            if let Some(at) = links.position(|link| link == (from, id)) {
                let message = cluster.wire.remove(at).unwrap();
                cluster.deliver(message);
            }
        }
    }
}

/// The clock stands still, so no timer and no repeated request can help.
#[test]
fn a_dead_leader_is_replaced_in_one_term_in_any_order_of_events() {
    for voters in [3, 4, 5, 7] {
        sweep(2_000, |seed| {
            let mut random = Random::new(seed);
            let mut cluster = led(voters, |_| {});
            // The leader dies while it replicates, so the logs differ.
            for command in ["a", "b"] {
                cluster.propose(n(1), command).unwrap();
                for message in cluster.take(|_| true) {
                    if random.chance(500) {
                        cluster.deliver(message);
                    }
                }
                cluster.wire.clear();
            }
            cluster.crash(n(1), 0);
            cluster.is_manual = true;
            let mut unaware = cluster.ids().split_off(1);
            for _ in 0..20_000 {
                step_in_any_order(&mut cluster, &mut random, &mut unaware);
                if !cluster.leaders().is_empty() {
                    break;
                }
            }
            assert_eq!(leader_and_term(&cluster).1, 2, "{voters} voters");
        });
    }
}

#[test]
fn a_node_answers_a_request_that_it_ignored_only_while_that_is_recent() {
    for (age, grants) in [(HEARTBEAT - Micros(1), 1), (HEARTBEAT, 0)] {
        let mut cluster = led(3, |_| {});
        cluster.crash(n(1), 0);
        close(&mut cluster, n(3), n(1));
        cluster.settle();
        cluster.now = cluster.now + age;
        close(&mut cluster, n(2), n(1));
        let replies = cluster.take(|it| matches!(it.body, Body::PreVoteReply { .. }));
        assert_eq!(replies.len(), grants);
    }
}

#[test]
fn a_node_that_notices_last_votes_instead_of_campaigning() {
    let mut cluster = led(5, |_| {});
    cluster.crash(n(1), 0);
    for id in [3, 4, 5] {
        close(&mut cluster, n(id), n(1));
    }
    while cluster.raft(n(5)).role() != Role::Candidate {
        let message = cluster.wire.pop_front().unwrap();
        cluster.deliver(message);
    }
    for message in cluster.take(|it| it.to == n(2)) {
        cluster.deliver(message);
    }
    close(&mut cluster, n(2), n(1));
    assert_eq!(cluster.raft(n(2)).vote(), Some(n(5)));
    let asks = cluster.take(|it| it.from == n(2) && matches!(it.body, Body::PreVote { .. }));
    assert_eq!(asks, []);
}

#[test]
fn a_silent_voter_with_a_higher_id_delays_the_election_briefly_or_until_it_is_reported() {
    for is_reported in [false, true] {
        // This heartbeat interval is too long for a repeat, so the wait needs a deadline of its own.
        let interval = Micros::from_millis(100);
        let mut cluster = led(5, |config| config.heartbeat_interval = interval);
        cluster.crash(n(5), 0);
        kill(&mut cluster, n(1));
        cluster.run(Micros(ELECTION.0 / 3 - 1));
        assert_eq!(cluster.leaders(), []);
        if is_reported {
            close(&mut cluster, n(4), n(5));
        }
        cluster.run(Micros(u64::from(!is_reported)));
        assert_eq!(leader_and_term(&cluster), (n(4), 2));
    }
}

#[test]
fn a_witness_votes_at_once_and_nobody_waits_for_one() {
    let membership = Membership::new([n(1), n(2), n(3)], [n(4), n(5)], []).unwrap();
    let mut cluster = Cluster::of(membership);
    (1..=5).for_each(|id| cluster.add(config(n(id))));
    cluster.elect(n(1));
    cluster.crash(n(5), 0);
    kill(&mut cluster, n(1));
    assert_eq!(cluster.raft(n(4)).role(), Role::Follower);
    cluster.settle();
    assert_eq!(leader_and_term(&cluster), (n(3), 2));
}

#[test]
fn closes_at_a_minority_depose_no_leader() {
    for (voters, closed) in [(2, 2..=2), (3, 3..=3), (4, 3..=4), (5, 4..=5)] {
        let mut cluster = led(voters, |_| {});
        for id in closed.map(n) {
            cluster.cut_pair(n(1), id);
            close(&mut cluster, id, n(1));
            close(&mut cluster, n(1), id);
        }
        cluster.run(HEARTBEAT);
        cluster.heal();
        cluster.run(ELECTION.times(4));
        assert_eq!(leader_and_term(&cluster), (n(1), 1));
    }
}

#[test]
fn the_close_of_a_follower_changes_nothing() {
    let mut cluster = led(5, |_| {});
    cluster.input(n(1), Input::Quiesce).unwrap();
    cluster.settle();
    kill(&mut cluster, n(5));
    for id in (1..=4).map(n) {
        assert!(cluster.raft(id).is_quiesced());
        assert_eq!(cluster.raft(id).leader(), Some(n(1)));
    }
}

#[test]
fn a_quiesced_group_replaces_a_dead_leader() {
    let by_lease = ReadPolicy::Lease { max_drift_ppm: 0 };
    for (reads, time) in [
        (ReadPolicy::Quorum, Micros::ZERO),
        (by_lease, ELECTION.times(4)),
    ] {
        let mut cluster = led(3, |config| config.reads = reads);
        cluster.input(n(1), Input::Quiesce).unwrap();
        cluster.settle();
        kill(&mut cluster, n(1));
        cluster.run(time);
        assert_eq!(cluster.leaders().len(), 1);
    }
}

#[test]
fn with_leases_or_without_pre_vote_or_check_quorum_the_timeout_applies() {
    let settings: [fn(&mut Config); 3] = [
        |config| config.reads = ReadPolicy::Lease { max_drift_ppm: 0 },
        |config| config.pre_vote = false,
        |config| config.check_quorum = false,
    ];
    for adjust in settings {
        let mut cluster = led(3, adjust);
        let deadline = cluster.raft(n(2)).next_deadline();
        kill(&mut cluster, n(1));
        assert!(cluster.wire.is_empty());
        assert_eq!(cluster.raft(n(2)).leader(), Some(n(1)));
        assert_eq!(cluster.raft(n(2)).next_deadline(), deadline);
    }
}

/// The links between the followers return first, which favors an election.
#[test]
fn a_reset_of_every_connection_causes_no_election() {
    for voters in [3, 5] {
        sweep(400, |seed| {
            let mut random = Random::new(seed);
            let mut cluster = led(voters, |_| {});
            let mut ends = BTreeMap::new();
            for (at, peer) in (1..=voters).flat_map(|at| (1..=voters).map(move |to| (at, to))) {
                ends.extend((at != peer).then(|| (random.next_u64(), (n(at), n(peer)))));
            }
            for (at, peer) in ends.into_values() {
                close(&mut cluster, at, peer);
            }
            cluster.wire.clear();
            cluster.isolate(n(1));
            cluster.run(HEARTBEAT);
            cluster.heal();
            cluster.run(ELECTION.times(4));
            assert_eq!(leader_and_term(&cluster), (n(1), 1));
        });
    }
}

#[test]
fn a_node_that_loses_its_quorum_ends_or_skips_the_early_pre_vote() {
    let mut cluster = led(3, |_| {});
    close(&mut cluster, n(2), n(1));
    let started = last_reason(&cluster, n(2));
    assert_eq!(started, Some(RoleChangeReason::LeaderDisconnected));
    close(&mut cluster, n(2), n(3));
    let ended = last_reason(&cluster, n(2));
    assert_eq!(ended, Some(RoleChangeReason::QuorumDisconnected));
    close(&mut cluster, n(3), n(2));
    close(&mut cluster, n(3), n(1));
    assert_eq!(cluster.raft(n(3)).leader(), Some(n(1)));
}

#[test]
fn a_flapping_link_costs_one_pre_vote_and_one_abandoned_read_until_it_has_been_stable() {
    let mut cluster = led(3, |_| {});
    let mut flap = |id: u64, stable_for: Micros| {
        cluster.run(stable_for);
        cluster.input(n(3), Input::Read { id }).unwrap();
        close(&mut cluster, n(3), n(1));
        cluster.raft(n(3)).role() == Role::PreCandidate
    };
    assert!(flap(0, Micros::ZERO));
    assert!((1..5).all(|id| !flap(id, ELECTION.times(10) - Micros(1))));
    assert!(flap(5, ELECTION.times(10)));
    assert_eq!(cluster.nodes[&n(3)].abandoned_reads, [0, 5]);
    cluster.run(ELECTION);
    assert_eq!(leader_and_term(&cluster), (n(1), 1));
}

#[test]
fn a_fault_that_disconnects_every_new_leader_causes_only_a_few_elections() {
    let interval = Micros::from_millis(10);
    let mut cluster = led(3, |config| config.heartbeat_interval = interval);
    for _ in 0..50 {
        let (leader, _) = leader_and_term(&cluster);
        close_all_to(&mut cluster, leader);
        cluster.run(interval);
    }
    // Each election takes two of the nine reactions that the nodes have together.
    assert_eq!(leader_and_term(&cluster).1, 1 + 4);
}

#[test]
fn leaders_that_die_once_in_each_election_timeout_are_all_replaced_at_once() {
    let mut cluster = led(3, |_| {});
    for term in 1..20 {
        let (leader, _) = leader_and_term(&cluster);
        kill(&mut cluster, leader);
        cluster.settle();
        assert_eq!(leader_and_term(&cluster).1, term + 1);
        cluster.restart(leader);
        cluster.run(ELECTION);
    }
}

/// A node of version 0.8.0, or a host that cannot see a close, reports none.
#[test]
fn a_group_in_which_only_some_nodes_notice_elects_within_the_usual_time() {
    for voters in [3, 5] {
        sweep(400, |seed| {
            let mut random = Random::new(seed);
            let mut cluster = led(voters, |config| config.seed = seed * 10 + config.id.0);
            cluster.crash(n(1), 0);
            for id in (2..=voters).filter(|_| random.chance(500)) {
                close(&mut cluster, n(id), n(1));
            }
            cluster.run(ELECTION.times(2));
            assert_eq!(leader_and_term(&cluster).1, 2);
        });
    }
}
