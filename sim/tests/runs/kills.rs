//! The peers of a killed process notice that it is gone. Those of a crashed machine do not.

use quorate_base::{Micros, NodeId};
use quorate_sim::measure::{self, Change, Subject};
use quorate_sim::{Action, LinkChange, ReadSpec, Scenario, World, fuzz};

use crate::cluster::{run_until, world};

const TIMEOUT: Micros = Micros::from_secs(2);
/// A follower heard its leader at most a heartbeat ago, so its timer cannot expire within this time.
const EARLY: Micros = Micros::from_millis(1_700);

fn scenario(seed: u64, voters: u32) -> Scenario {
    let mut scenario = Scenario::quiet("", voters);
    (scenario.seed, scenario.until) = (seed, Micros::from_secs(30));
    scenario.raft.election_timeout = TIMEOUT;
    scenario.raft.heartbeat_interval = Micros::from_millis(200);
    scenario
}

/// A cluster with a leader, and that leader.
fn led(scenario: Scenario) -> (World, NodeId) {
    let mut world = world(scenario);
    run_until(&mut world, Micros::from_secs(10));
    let leader = world.leader().unwrap();
    (world, leader)
}

/// Applies an action, and returns the time until the cluster has a leader.
fn failover(mut world: World, action: Action) -> Micros {
    let start = world.now();
    world.act(action).unwrap();
    while world.leader().is_none() {
        assert!(world.step(), "no leader was elected");
    }
    assert!(!world.is_violated(), "{:?}", world.verdict());
    world.now().since(start)
}

#[test]
fn a_killed_leader_is_replaced_at_once_and_a_crashed_one_after_a_timeout() {
    for seed in 0..20 {
        let (world, node) = led(scenario(seed, [3, 5][usize::from(seed >= 10)]));
        let killed = failover(world.clone(), Action::Kill { node });
        assert!(killed < Micros::from_millis(200), "seed {seed}: {killed}");
        let crashed = failover(world, Action::Crash { node });
        assert!(crashed > EARLY, "seed {seed}: {crashed}");
    }
}

#[test]
fn an_early_election_does_not_wait_for_a_voter_that_was_killed_before() {
    for seed in 0..10 {
        let (mut world, node) = led(scenario(seed, 5));
        // A candidate waits for the voters with higher IDs.
        let highest = NodeId(if node.0 == 5 { 4 } else { 5 });
        world.act(Action::Kill { node: highest }).unwrap();
        run_until(&mut world, Micros::from_secs(15));
        let waited = failover(world, Action::Kill { node });
        assert!(waited < Micros::from_millis(200), "seed {seed}: {waited}");
    }
}

#[test]
fn a_kill_costs_a_timeout_with_leases_or_without_pre_vote() {
    let (mut leases, mut no_pre_vote) = (scenario(1, 3), scenario(1, 3));
    leases.raft.reads = ReadSpec::Lease;
    no_pre_vote.raft.pre_vote = false;
    for scenario in [leases, no_pre_vote] {
        let (world, node) = led(scenario);
        assert!(failover(world, Action::Kill { node }) > EARLY);
    }
}

#[test]
fn a_close_does_not_cross_a_cut_link() {
    let (mut world, node) = led(scenario(1, 3));
    world.act(Action::Isolate { node }).unwrap();
    assert!(failover(world, Action::Kill { node }) > EARLY);
}

#[test]
fn a_lost_close_is_sent_again() {
    let (mut world, node) = led(scenario(1, 3));
    for to in (1..=3).map(NodeId).filter(|to| *to != node) {
        let change = LinkChange {
            loss_permille: Some(1_000),
            ..LinkChange::between(node, to)
        };
        world.act(Action::Link(change)).unwrap();
    }
    world.act(Action::Kill { node }).unwrap();
    let waited = failover(world, Action::Heal);
    assert!((Micros::from_millis(200)..EARLY).contains(&waited));
}

#[test]
fn a_kill_of_a_follower_leaves_the_leader_in_office() {
    let (mut world, leader) = led(scenario(1, 3));
    let node = NodeId(leader.0 % 3 + 1);
    world.act(Action::Kill { node }).unwrap();
    while world.step() {
        assert_eq!(world.leader(), Some(leader));
    }
}

#[test]
fn the_question_on_elections_measures_either_fault() {
    let subject = Subject::Elections;
    let failover = |fault| {
        let changes = [
            Change::new("/raft/election_timeout", "3s"),
            Change::new("/network/loss_permille", "0"),
            Change::new("/actions/0/do", fault),
        ];
        let scenario = subject.prepare(&subject.scenario(), &changes).unwrap();
        assert_eq!(subject.pose(scenario.clone()), scenario);
        measure::run(subject, scenario, None).unwrap().value()
    };
    assert!((0.05..1.5).contains(&failover("kill")));
    assert!(failover("crash") > 2.9);
}

#[test]
fn the_fuzzer_draws_both_faults() {
    let actions: Vec<_> = (0..40).flat_map(|seed| fuzz::swarm(seed).actions).collect();
    let count = |wanted: fn(&Action<_>) -> bool| {
        let matching = actions.iter().filter(|timed| wanted(&timed.action));
        matching.count()
    };
    assert!(count(|action| matches!(action, Action::Kill { .. })) > 50);
    assert!(count(|action| matches!(action, Action::Crash { .. })) > 50);
}
