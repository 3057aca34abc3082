//! Every mutant is killed by the invariant it belongs to, and without a bug nothing is violated.

use std::ops::ControlFlow;

use quorate_sim::Mutant;
use quorate_sim::gallery::{all_scenes, hunt, observe, specimens};
use quorate_testing::{catch_bug, sampled, scaled};

/// The seed that kills each mutant, where it is not 0.
const RECORDED: &[(&str, u64)] = &[
    ("commits_own_term_only", 11),
    ("vote_outlives_role", 3),
    ("entries_before_hard_state", 1),
    ("change_after_own_commit", 8),
    ("counter_outlives_events", 1),
    ("pre_vote_checks_log", 3),
    ("close_needs_equality", 46),
    ("freeze_is_durable", 1),
    ("fenced_is_not_heard", 36),
    ("old_log_is_not_membership", 2),
    ("successor_finishes_removals", 2),
];

#[test]
fn every_mutant_is_killed_by_its_own_invariant() {
    let mut alive = Vec::new();
    for specimen in specimens() {
        let name = specimen.mutant.name();
        let recorded = RECORDED.iter().find(|it| it.0 == name).map_or(0, |it| it.1);
        let caught = catch_bug(&name, recorded, 0..60, |seed| {
            let seen =
                observe(&specimen.scene, seed, specimen.mutant, Some(specimen.owner)).unwrap();
            seen.violations
                .into_iter()
                .find(|it| it.invariant == specimen.owner)
        });
        if caught.is_none() {
            alive.push(name);
        }
    }
    assert!(alive.is_empty(), "{alive:?}");
}

#[test]
fn a_search_stops_at_the_first_seed_that_kills_the_mutant() {
    for specimen in sampled(specimens()) {
        let hunted = hunt(&specimen, 60, &mut |_| ControlFlow::Continue(())).unwrap();
        let kill = hunted.kill.unwrap();
        assert_eq!(kill.violation.invariant, specimen.owner);
        assert_eq!(kill.seed + 1, hunted.seeds);
    }
}

#[test]
fn the_program_without_a_bug_violates_nothing_in_any_scene() {
    for scene in all_scenes() {
        for seed in 0..scaled(6) {
            let seen = observe(scene, seed, Mutant::NONE, None).unwrap();
            assert!(
                seen.violations.is_empty(),
                "{} {seed}: {seen:?}",
                scene.name
            );
            assert_eq!(seen.panic, None, "{} {seed}", scene.name);
        }
    }
}
