//! Outside of the fault model a run is clean, or what it lost is explained: there is no third case.

use std::collections::BTreeSet;

use quorate_sim::fuzz::{Model, run, swarm_of};
use quorate_sim::{Assumption, Mutant};
use quorate_testing::scaled;

#[test]
fn a_seed_leaves_the_model() {
    let mut broken = BTreeSet::new();
    for seed in 0..scaled(200) {
        let scenario = swarm_of(Model::Outside, seed);
        assert_eq!(scenario.check(), Ok(()), "seed {seed}");
        let may_break = scenario.may_break();
        assert!(!may_break.is_empty(), "seed {seed} is inside");
        broken.extend(may_break);
        let inside = swarm_of(Model::Inside, seed).may_break();
        assert!(inside.is_empty(), "seed {seed} is outside");
    }
    let all = [
        Assumption::SyncedIsDurable,
        Assumption::IdentityKeepsItsDisk,
        Assumption::DriftIsBounded,
        Assumption::QuorumKeepsItsDisks,
    ];
    assert_eq!(broken, BTreeSet::from(all));
}

#[test]
fn whatever_breaks_outside_of_the_model_is_explained_by_an_assumption() {
    let mut lost = BTreeSet::new();
    // Clocks alone rarely cost anything: a read by a lease has to come at the worst moment.
    let disks = BTreeSet::from([
        Assumption::SyncedIsDurable,
        Assumption::IdentityKeepsItsDisk,
        Assumption::QuorumKeepsItsDisks,
    ]);
    for seed in 0..scaled(150).max(150) {
        if seed >= scaled(150) && lost.is_superset(&disks) {
            break;
        }
        let outcome = run(&swarm_of(Model::Outside, seed), Mutant::NONE).unwrap();
        assert_eq!(outcome.violation, None, "seed {seed}");
        if let Some(loss) = outcome.loss {
            assert!(loss.breach.event <= loss.violation.event, "seed {seed}");
            lost.insert(loss.breach.assumption);
        }
    }
    assert!(lost.is_superset(&disks), "{lost:?}");
}
