//! Every mutant is killed by the invariant it belongs to, and without a bug nothing is violated.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

mod recorded;

use std::ops::ControlFlow;

use quorate_sim::Mutant;
use quorate_sim::mutation::{cases, generators, observe, search};
use quorate_testing::{sampled, scaled};

#[test]
fn every_mutant_is_killed_by_its_own_invariant() {
    let mut alive = Vec::new();
    for case in cases() {
        let name = case.mutant.name();
        let caught = recorded::with_seed(&format!("mutation/{name}"), 0..60, |seed| {
            let seen = observe(&case.generator, seed, case.mutant, Some(case.owner)).unwrap();
            seen.violations
                .into_iter()
                .find(|it| it.invariant == case.owner)
        });
        if caught.is_none() {
            alive.push(name);
        }
    }
    assert!(alive.is_empty(), "{alive:?}");
}

#[test]
fn a_search_stops_at_the_first_seed_that_kills_the_mutant() {
    for case in sampled(cases()) {
        let searched = search(&case, 60, &mut |_| ControlFlow::Continue(())).unwrap();
        let kill = searched.kill.unwrap();
        assert_eq!(kill.violation.invariant, case.owner);
        assert_eq!(kill.seed + 1, searched.seeds);
    }
}

#[test]
fn the_program_without_a_bug_violates_nothing_in_any_generator() {
    for generator in generators() {
        for seed in 0..scaled(6) {
            let seen = observe(generator, seed, Mutant::NONE, None).unwrap();
            assert!(
                seen.violations.is_empty(),
                "{} {seed}: {seen:?}",
                generator.name
            );
            assert_eq!(seen.panic, None, "{} {seed}", generator.name);
        }
    }
}

/// These mutants also start their replicas without a session. That alone must not be what kills them.
#[test]
fn replicas_that_write_under_their_own_ids_violate_nothing() {
    let mut cases = cases();
    cases.retain(|case| case.mutant.control() != Mutant::NONE);
    assert!(!cases.is_empty());
    for case in cases {
        let name = format!("mutation/{}", case.mutant);
        for seed in (0..scaled(6)).chain([recorded::recorded(&name)]) {
            let seen = observe(&case.generator, seed, case.mutant.control(), None).unwrap();
            assert!(
                seen.violations.is_empty() && seen.panic.is_none(),
                "{name} {seed}: {seen:?}"
            );
        }
    }
}
