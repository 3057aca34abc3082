//! Long runs: they are clean, they reach what short runs cannot, and they expose the bugs of the host.

use quorate_sim::fuzz::{Coverage, Model, Peace, campaign_scenario, explore, long_swarm, swarm};
use quorate_sim::{Mutant, Situation};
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
            assert!(Peace::of(&scenario).is_some(), "seed {seed}");
        }
    }
    assert_eq!(long, 20);
}

#[test]
fn long_runs_are_clean_and_reach_the_rare_situations() {
    let mut coverage = Coverage::default();
    // Few runs reopen a replica. Seed 303 does.
    for seed in (0..scaled(16)).chain(is_full().then_some(303)) {
        let (outcome, situations) =
            explore(&long_swarm(Model::Inside, seed), Mutant::NONE).unwrap();
        assert_eq!(outcome.violation, None, "seed {seed}");
        coverage.record(seed, situations);
    }
    let mut never = Situation::ALL.to_vec();
    never.retain(|situation| coverage.reached(*situation).is_none());
    // Short runs, whose disks are busier, tear writes.
    never.retain(|situation| *situation != Situation::TornWrite);
    assert!(!is_full() || never.is_empty(), "{never:?}");
}

/// n4 crashes with the only copy of a write, and returns with it 87 s later.
#[test]
fn a_write_on_a_crashed_node_arrives_after_the_restart() {
    let (outcome, _) = explore(&long_swarm(Model::Inside, 12_543), Mutant::NONE).unwrap();
    assert_eq!(outcome.violation, None);
}

/// The mutation suite sees only `Liveness`, which all three deadlines refine.
#[cfg(feature = "mutants")]
#[test]
fn each_deadline_is_missed_by_its_own_mutant() {
    use quorate_sim::{Recording, World};

    for (name, invariant, recorded) in [
        ("returning_worker_rejoins", "Log catch-up", 0),
        ("old_log_is_not_membership", "Set catch-up", 3),
        ("successor_finishes_removals", "Order outcome", 2),
    ] {
        let mutant = Mutant::find(name).unwrap();
        let is_missed = |seed| {
            let scenario = long_swarm(Model::Inside, seed);
            let mut world = World::with_mutant(scenario, None, Recording::Off, mutant).unwrap();
            while world.step() && !world.is_violated() {}
            let rows = world.invariants();
            rows.iter()
                .any(|row| row.name == invariant && row.witness.is_some())
        };
        let caught =
            quorate_testing::catch_bug(name, recorded, 0..20, |seed| is_missed(seed).then_some(()));
        assert!(caught.is_some(), "{name}");
    }
}
