//! Campaigns that overlap, on links where a round trip takes longer than a heartbeat interval: yields, repeated
//! requests, and attempts to make those rules block an election.

use std::assert_matches;
use std::collections::VecDeque;

use quorate_base::{Micros, NodeId};
use quorate_raft::{
    Body, Cause, Config, Input, MemberChange, Membership, MembershipChange, Message, Role,
    RoleChangeReason, Transition, Verdict,
};
use quorate_testing::sweep;
use quorate_testkit::{Cluster, ELECTION, HEARTBEAT, config, group, n};

use super::messages::{disk, heartbeat};

const DELAY: Micros = Micros::from_millis(30);
/// Ten of the longest election timeouts.
const DEADLINE: Micros = Micros::from_secs(3);

/// A cluster whose messages take [`DELAY`].
struct Distant {
    cluster: Cluster,
    in_flight: VecDeque<(Micros, Message)>,
    /// The time between two checks of the timers.
    tick_interval: Micros,
    /// The time between two syncs of a slow disk.
    sync_interval: Micros,
    sent: usize,
}

impl Distant {
    fn new(cluster: Cluster) -> Self {
        Self {
            cluster,
            in_flight: VecDeque::new(),
            tick_interval: Micros::from_millis(1),
            sync_interval: Micros::from_millis(100),
            sent: 0,
        }
    }

    fn of(membership: &Membership, seed: u64) -> Self {
        let mut cluster = Cluster::of(membership.clone());
        for id in membership.members() {
            cluster.add(Config {
                seed: seed * 10 + id.0,
                ..config(id)
            });
        }
        Self::new(cluster)
    }

    /// Lets a node send, but not receive.
    fn deafen(&mut self, id: NodeId) {
        let others = self.cluster.ids().into_iter();
        self.cluster.cut.extend(others.map(|other| (other, id)));
    }

    fn pass_a_millisecond(&mut self) {
        let cluster = &mut self.cluster;
        cluster.now = cluster.now + Micros::from_millis(1);
        let now = cluster.now;
        while self.in_flight.front().is_some_and(|(at, _)| *at <= now) {
            cluster.deliver(self.in_flight.pop_front().unwrap().1);
        }
        for id in cluster.ids() {
            if now.0.is_multiple_of(self.sync_interval.0) {
                cluster.sync(id);
            }
            let is_due = cluster.raft(id).next_deadline().is_some_and(|at| at <= now);
            if is_due && now.0.is_multiple_of(self.tick_interval.0) {
                cluster.input(id, Input::Tick).unwrap();
            }
        }
        self.sent += cluster.wire.len();
        let sent = cluster.wire.drain(..);
        self.in_flight
            .extend(sent.map(|message| (now + DELAY, message)));
    }

    /// Runs until a node leads, and returns its term.
    fn elect(&mut self) -> u64 {
        let deadline = self.cluster.now + DEADLINE;
        while self.cluster.leaders().is_empty() {
            assert!(self.cluster.now < deadline, "no leader was elected");
            self.pass_a_millisecond();
        }
        self.cluster.raft(self.cluster.leaders()[0]).term()
    }
}

/// Starts a pre-vote on n1 and on n2, and delivers each one's request to the other.
fn cross(cluster: &mut Cluster) {
    cluster.wire.clear();
    for id in [n(1), n(2)] {
        cluster.input(id, Input::Campaign).unwrap();
    }
    for request in cluster.take(|message| message.to != n(3)) {
        cluster.deliver(request);
    }
}

fn yielded_to(cluster: &Cluster, id: NodeId) -> Option<NodeId> {
    match cluster.nodes[&id].role_change?.reason {
        RoleChangeReason::Yielded { rival } => Some(rival),
        _ => None,
    }
}

#[test]
fn the_node_with_the_lower_term_log_or_id_yields() {
    for (first, second, loser, winner) in [
        (disk(2, &[1]), disk(2, &[1]), 1, 2),
        (disk(2, &[1, 1]), disk(2, &[1]), 2, 1),
        (disk(2, &[2]), disk(2, &[1, 1]), 2, 1),
        (disk(3, &[1]), disk(2, &[1]), 2, 1),
    ] {
        let mut cluster = Cluster::with_disks(vec![first, second, disk(2, &[1])]);
        cross(&mut cluster);
        assert_eq!(yielded_to(&cluster, n(loser)), Some(n(winner)));
        assert_eq!(cluster.raft(n(winner)).role(), Role::PreCandidate);
        cluster.settle();
        assert_eq!(cluster.leaders(), [n(winner)]);
    }
}

#[test]
fn a_node_does_not_yield_to_a_rival_that_it_refuses() {
    let mut cluster = Cluster::with_disks(vec![disk(2, &[1, 1]), disk(3, &[1]), disk(2, &[1])]);
    cross(&mut cluster);
    assert_eq!(cluster.raft(n(1)).role(), Role::PreCandidate);
}

#[test]
fn both_rivals_grant_and_a_node_yields_again_only_after_it_had_a_leader() {
    let mut cluster = Cluster::with_disks(vec![disk(3, &[1]); 3]);
    cross(&mut cluster);
    let grants = cluster.take(|message| {
        matches!(
            message.body,
            Body::PreVoteReply {
                verdict: Verdict::Granted,
                ..
            }
        )
    });
    assert_eq!(grants.len(), 2);
    assert_eq!(cluster.raft(n(1)).role(), Role::Follower);
    cross(&mut cluster);
    assert_eq!(cluster.raft(n(1)).role(), Role::PreCandidate);
    cluster.forge(n(3), n(1), 3, heartbeat());
    cross(&mut cluster);
    assert_eq!(yielded_to(&cluster, n(1)), Some(n(2)));
}

#[test]
fn a_node_does_not_yield_to_the_candidate_or_the_leader_of_its_term() {
    let vote = Body::Vote {
        last_index: 1,
        last_term: 1,
        cause: Cause::Election,
    };
    for (from_n2, n3_has_led, yields) in [
        (vote.clone(), false, false),
        (heartbeat(), false, false),
        (vote, true, true),
    ] {
        let mut cluster = Cluster::with_disks(vec![disk(3, &[1]); 3]);
        cluster.forge(n(2), n(1), 3, from_n2);
        if n3_has_led {
            cluster.forge(n(3), n(1), 3, heartbeat());
        }
        cross(&mut cluster);
        assert_eq!(yielded_to(&cluster, n(1)).is_some(), yields);
    }
}

fn timeout_of(cluster: &Cluster, id: NodeId) -> Micros {
    let raft = cluster.raft(id);
    raft.election_deadline().unwrap() - raft.election_started().unwrap()
}

/// Lets the timer of n1 expire, and loses its vote requests. Returns its timeout as a candidate.
fn stand_in_vain(cluster: &mut Cluster) -> Micros {
    cluster.now = cluster.raft(n(1)).election_deadline().unwrap();
    cluster.input(n(1), Input::Tick).unwrap();
    while cluster.raft(n(1)).role() != Role::Candidate {
        let message = cluster.wire.pop_front().unwrap();
        cluster.deliver(message);
    }
    cluster.wire.clear();
    timeout_of(cluster, n(1))
}

#[test]
fn a_node_that_has_yielded_campaigns_again_within_the_shortest_timeout() {
    let mut cluster = Cluster::new(3);
    cross(&mut cluster);
    assert!((Micros(ELECTION.0 * 3 / 4)..ELECTION).contains(&timeout_of(&cluster, n(1))));
}

#[test]
fn with_pre_vote_a_candidate_doubles_its_timeout_twice_until_it_hears_a_leader() {
    for (pre_vote, factors) in [(true, [1, 2, 4, 4]), (false, [1; 4])] {
        let mut cluster = Cluster::with(3, 0, |config| config.pre_vote = pre_vote);
        for _ in 0..2 {
            for least in factors.map(|factor| ELECTION.times(factor)) {
                assert!((least..least.times(2)).contains(&stand_in_vain(&mut cluster)));
            }
            cluster.forge(n(2), n(1), cluster.raft(n(1)).term(), heartbeat());
            cluster.wire.clear();
        }
    }
}

#[test]
fn the_timers_of_a_candidate_and_a_voter_start_when_their_votes_are_durable() {
    let mut cluster = Cluster::new(3);
    for id in [n(1), n(2)] {
        cluster.node(id).has_slow_disk = true;
    }
    cluster.isolate(n(3));
    cluster.campaign(n(1));
    for (id, role) in [(n(1), Role::Candidate), (n(2), Role::Follower)] {
        cluster.now = cluster.now + ELECTION.times(2);
        cluster.input(id, Input::Tick).unwrap();
        assert_eq!(cluster.raft(id).role(), role);
        assert!(cluster.raft(id).next_deadline() > Some(cluster.now));
        cluster.now = cluster.now + HEARTBEAT;
        cluster.sync(id);
        assert_eq!(cluster.raft(id).election_started(), Some(cluster.now));
        assert!(cluster.raft(id).next_deadline() >= Some(cluster.now + HEARTBEAT));
        cluster.settle();
    }
    assert_eq!(cluster.leaders(), [n(1)]);
}

#[test]
fn followers_draw_new_timeouts_for_a_new_leader() {
    let timeout = |cluster: &Cluster| timeout_of(cluster, n(1));
    let mut cluster = Cluster::new(3);
    let first = timeout(&cluster);
    cluster.elect(n(2));
    let second = timeout(&cluster);
    cluster.run(ELECTION);
    assert!(first != second && second == timeout(&cluster));
}

#[test]
fn a_transfer_repeats_its_request_with_its_cause_to_the_voters_that_have_not_replied() {
    let mut cluster = Cluster::new(5);
    cluster.elect(n(1));
    cluster.forge(n(1), n(2), 1, Body::TimeoutNow);
    let answered = cluster.take(|message| message.to == n(3)).remove(0);
    cluster.wire.clear();
    cluster.deliver(answered);
    cluster.settle();
    cluster.now = cluster.now + HEARTBEAT;
    assert_eq!(cluster.raft(n(2)).next_deadline(), Some(cluster.now));
    let repeats = cluster.input(n(2), Input::Tick).unwrap().send;
    let receivers: Vec<_> = repeats.iter().map(|message| message.to.0).collect();
    assert_eq!(receivers, [1, 4, 5]);
    assert_matches!(
        repeats[0].body,
        Body::Vote {
            cause: Cause::Transfer,
            ..
        }
    );
    let voters_deadline = cluster.raft(n(3)).election_deadline();
    let copy = Message {
        to: n(3),
        ..repeats[0].clone()
    };
    cluster.deliver(copy);
    assert_eq!(cluster.raft(n(3)).election_deadline(), voters_deadline);
    cluster.settle();
    assert_eq!(cluster.leaders(), [n(2)]);
}

#[test]
fn without_pre_vote_no_request_is_repeated() {
    let mut cluster = Cluster::with(3, 0, |config| config.pre_vote = false);
    cluster.input(n(1), Input::Campaign).unwrap();
    let candidate = cluster.raft(n(1));
    assert_eq!(candidate.next_deadline(), candidate.election_deadline());
}

#[test]
fn an_isolated_node_sends_fewer_messages_than_a_leader() {
    for heartbeat_ms in [1, 10, 50, 75, 149] {
        let mut cluster = Cluster::of(group(3));
        cluster.add(Config {
            heartbeat_interval: Micros::from_millis(heartbeat_ms),
            ..config(n(1))
        });
        let mut alone = Distant::new(cluster);
        (0..15_000).for_each(|_| alone.pass_a_millisecond());
        let heartbeats = 2 * 15_000 / usize::try_from(heartbeat_ms).unwrap();
        assert!((100..heartbeats).contains(&alone.sent), "{}", alone.sent);
    }
}

#[test]
fn distant_nodes_rarely_need_a_second_term() {
    let joint = group(3).changed(&MembershipChange {
        changes: vec![MemberChange::AddVoter(n(4)), MemberChange::Remove(n(1))],
        transition: Transition::Explicit,
    });
    let with_witness = Membership::new([n(1), n(2)], [n(3)], []);
    for membership in [group(3), group(4), with_witness.unwrap(), joint.unwrap()] {
        let terms = sweep(1_000, |seed| Distant::of(&membership, seed).elect());
        assert!(terms.iter().all(|term| *term == 1), "{membership:?}");
    }
}

#[test]
fn nodes_that_can_send_but_not_receive_block_no_election() {
    for (voters, deaf) in [(3, 3..=3), (5, 4..=5), (7, 5..=7)] {
        sweep(1_000, |seed| {
            let mut distant = Distant::of(&group(voters), seed);
            deaf.clone().for_each(|id| distant.deafen(n(id)));
            distant.elect()
        });
    }
}

#[test]
fn a_removed_node_with_short_timeouts_blocks_no_election() {
    sweep(1_000, |seed| {
        let mut distant = Distant::of(&group(3), seed);
        let request = Body::PreVote {
            last_index: 0,
            last_term: 0,
        };
        let deadline = distant.cluster.now + DEADLINE;
        while distant.cluster.leaders().is_empty() {
            assert!(distant.cluster.now < deadline, "no leader was elected");
            for id in distant.cluster.ids() {
                distant.cluster.forge(n(9), id, 0, request.clone());
            }
            (0..20).for_each(|_| distant.pass_a_millisecond());
        }
    });
}

#[test]
fn a_slow_disk_on_the_highest_node_blocks_no_election() {
    for sync_ms in [100, 400, 10_000] {
        sweep(1_000, |seed| {
            let mut distant = Distant::of(&group(3), seed);
            distant.cluster.node(n(3)).has_slow_disk = true;
            distant.sync_interval = Micros::from_millis(sync_ms);
            distant.elect()
        });
    }
}

#[test]
fn equal_seeds_and_coarse_timers_block_no_election() {
    for tick_ms in [1, 100] {
        sweep(1_000, |seed| {
            let mut distant = Distant::new(Cluster::with(3, 0, |config| config.seed = seed));
            distant.tick_interval = Micros::from_millis(tick_ms);
            assert_eq!(distant.elect(), 1);
            assert_eq!(distant.cluster.leaders(), [n(3)]);
        });
    }
}
