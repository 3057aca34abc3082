//! What a seed becomes, and what the program as it is does with it.

use std::collections::BTreeSet;

use quorate_sim::fuzz::{run, swarm};
use quorate_sim::shrink::{NotFailing, shrink, story};
use quorate_sim::{Action, Mutant, Scenario, Target};
use quorate_testing::{scaled, sweep};
use std::ops::ControlFlow;

#[test]
fn a_seed_is_a_possible_scenario_that_fits_into_a_link() {
    for seed in 0..scaled(300) {
        let scenario = swarm(seed);
        assert_eq!(scenario.check(), Ok(()), "seed {seed}");
        assert_eq!(scenario, swarm(seed), "seed {seed}");
        let link = scenario.to_fragment();
        assert_eq!(Scenario::from_fragment(&link), Ok(scenario), "seed {seed}");
    }
}

#[test]
fn seeds_differ_in_what_they_have() {
    let kinds: BTreeSet<Vec<bool>> = (0..100)
        .map(|seed| {
            let scenario = swarm(seed);
            let has = |wanted: fn(&Action<Target>) -> bool| {
                scenario.actions.iter().any(|timed| wanted(&timed.action))
            };
            vec![
                has(|action| matches!(action, Action::Crash { .. })),
                has(|action| matches!(action, Action::Partition { .. })),
                has(|action| matches!(action, Action::Isolate { .. })),
                has(|action| matches!(action, Action::Lossy { .. })),
                has(|action| matches!(action, Action::Put { .. })),
                has(|action| matches!(action, Action::Prune { .. })),
                scenario.network.loss_permille > 0,
            ]
        })
        .collect();
    assert!(kinds.len() > 30, "{} kinds of scenarios", kinds.len());
}

#[test]
fn no_seed_breaks_an_invariant_or_fails_to_recover() {
    sweep(250, |seed| {
        #[cfg(not(feature = "checking"))]
        let outcome = run(&swarm(seed), Mutant::NONE).unwrap();
        #[cfg(feature = "checking")]
        let outcome = {
            let (outcome, specs) = quorate_sim::fuzz::run_with_specification(&swarm(seed)).unwrap();
            assert_eq!(specs.finding(), None, "seed {seed}");
            outcome
        };
        assert_eq!(outcome.violation, None, "seed {seed}");
        if seed < scaled(5) {
            assert_eq!(
                run(&swarm(seed), Mutant::NONE).unwrap(),
                outcome,
                "seed {seed}"
            );
        }
    });
}

#[test]
fn what_does_not_fail_is_not_shrunk_but_has_a_story() {
    let scenario = swarm(2);
    let mut control = |_, _: &Scenario| ControlFlow::Continue(());
    let refused = shrink(&scenario, Mutant::NONE, 10, &mut control);
    assert_eq!(refused, Err(NotFailing::Clean));
    let story = story(&scenario, Mutant::NONE, 10).unwrap();
    assert_eq!(story.len(), 10);
    assert!(story.array_windows().all(|[one, next]| one.at <= next.at));
}
