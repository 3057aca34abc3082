//! Long runs: they are clean, they reach what short runs cannot, and they expose the bugs of the host.

use quorate_sim::fuzz::{Coverage, Model, campaign_scenario, explore, long_swarm, swarm};
use quorate_sim::{Mutant, Scenario, Situation};
use quorate_testing::{is_full, scaled};

#[test]
fn one_seed_in_sixteen_is_a_long_valid_scenario() {
    let mut long = 0;
    for seed in 0..320 {
        let scenario = campaign_scenario(Model::Inside, seed);
        if scenario != swarm(seed) {
            long += 1;
            assert_eq!(scenario.check(), Ok(()), "seed {seed}");
            assert!(scenario.until.as_secs() >= 360, "seed {seed}");
        }
    }
    assert_eq!(long, 20);
}

#[test]
fn long_runs_are_clean_and_reach_the_rare_situations() {
    let mut coverage = Coverage::default();
    for seed in 0..scaled(16) {
        let (outcome, situations) =
            explore(&long_swarm(Model::Inside, seed), Mutant::NONE).unwrap();
        assert_eq!(outcome.violation, None, "seed {seed}");
        coverage.record(seed, situations);
    }
    let mut never = Situation::ALL.to_vec();
    never.retain(|situation| coverage.reached(*situation).is_none());
    // Short runs, whose disks are busier, tear writes.
    never.retain(|situation| *situation != Situation::TornWrite);
    // Too few runs reopen a replica, so the next test arranges that.
    never.retain(|situation| *situation != Situation::ReplicaReopened);
    assert!(!is_full() || never.is_empty(), "{never:?}");
}

#[test]
fn a_closed_replica_returns_with_the_only_copy_of_a_write() {
    let scenario = r#"{
        "version": 6, "name": "Reopened", "seed": 1, "until": 120000000, "voters": 3,
        "load": {"kind": "constant", "requests_per_second": 100},
        "autoscale": {"strategy": {"kind": "threshold"}, "guards": {"bounds": {"min_nodes": 3, "max_nodes": 3}}},
        "sets": {"fence_after": 20000000},
        "actions": [
            {"at": 5000000, "do": "partition", "groups": [[1, 2], [3]]},
            {"at": 6000000, "do": "add", "node": 3, "element": "milk"},
            {"at": 7000000, "do": "crash", "node": 3},
            {"at": 8000000, "do": "heal"},
            {"at": 90000000, "do": "restart", "node": 3}
        ]
    }"#;
    let (outcome, situations) = explore(&Scenario::parse(scenario).unwrap(), Mutant::NONE).unwrap();
    assert_eq!(outcome.violation, None);
    assert!(situations.contains(Situation::ReplicaReopened));
}

/// n4 crashes with the only copy of a write, and returns with it 87 s later.
#[test]
fn a_write_on_a_crashed_node_arrives_after_the_restart() {
    let (outcome, _) = explore(&long_swarm(Model::Inside, 12_543), Mutant::NONE).unwrap();
    assert_eq!(outcome.violation, None);
}
