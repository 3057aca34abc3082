//! Rolling updates: nodes come and go, and the fleet stays as large as it was ordered.

use std::assert_matches;

use quorate_autoscale::controller::{Controller, ControllerSettings, Effect, Input};
use quorate_autoscale::{Action, Observation, State, decide};

use super::{at, calm, fleet, policy, strategies};

/// What is seen of an update of ten nodes that replaces `step` of them at a time: new ones start
/// before the old ones go, or the other way round.
fn update(step: u32, surges: bool, cpu: i64) -> Vec<Observation> {
    let (ready, starting, draining) = if surges {
        (10, step, step)
    } else {
        (10 - step, step, step)
    };
    let mut seen = vec![fleet(10, 0, 0, cpu)];
    for _ in 0..10_u32.div_ceil(step) {
        if surges {
            seen.push(fleet(ready, starting, 0, cpu));
            seen.push(fleet(ready, 0, draining, cpu));
        } else {
            seen.push(fleet(ready, 0, draining, cpu));
            seen.push(fleet(ready, starting, 0, cpu));
        }
        seen.push(fleet(10, 0, 0, cpu));
    }
    seen
}

#[test]
fn an_update_orders_nothing() {
    for (kind, policy) in strategies() {
        for (step, surges) in [(1, true), (3, true), (5, true), (10, true), (1, false)] {
            let mut state = State::new();
            for (index, seen) in (0..).zip(update(step, surges, calm(kind))) {
                let now = at(10_000 + 15 * index);
                let decision = decide(&policy, &mut state, &seen, now);
                assert_eq!(
                    (decision.current, decision.target, decision.action),
                    (10, 10, Action::None),
                    "{kind}, {step} at a time, surges {surges}, sight {index}: {decision}"
                );
            }
        }
    }
}

#[test]
fn an_update_orders_nothing_where_the_order_is_said() {
    for (kind, policy) in strategies() {
        // From the middle of an update on, too: nothing has to be remembered.
        for first in 0..5 {
            let mut state = State::new();
            let update = update(3, true, calm(kind)).into_iter().skip(first);
            for (index, seen) in (0..).zip(update) {
                let seen = seen.with_ordered(10).unwrap();
                let decision = decide(&policy, &mut state, &seen, at(10_000 + 15 * index));
                let found = (decision.current, decision.target);
                assert_eq!(found, (10, 10), "{kind}, {first}, {index}: {decision}");
            }
        }
    }
}

/// Four nodes are too few, and a fifth that replaces one of them is no help.
#[test]
fn a_fleet_that_must_grow_grows_from_what_was_ordered() {
    let after = |kind: &str, seen: Observation| {
        let (policy, mut state) = (policy(kind), State::new());
        decide(&policy, &mut state, &fleet(4, 0, 0, 500), at(1_000));
        decide(&policy, &mut state, &seen, at(1_015)).target
    };
    assert_eq!(after("threshold", fleet(4, 0, 0, 910)), 6);
    assert_eq!(
        after("threshold", fleet(4, 1, 0, 910)),
        6,
        "not half of five"
    );
    assert_eq!(after("threshold", fleet(5, 0, 0, 910)), 6);
    // Kubernetes takes the fifth for an idle one until it is ready.
    assert_eq!(after("hpa", fleet(4, 1, 0, 910)), 4);
    assert_eq!(after("hpa", fleet(4, 0, 0, 910)), 5);
}

/// A decision that was not carried out and an update look alike, and come to the same.
#[test]
fn an_update_is_not_taken_for_the_node_that_was_asked_for() {
    for (kind, _) in strategies() {
        let (policy, mut state) = (policy(kind), State::new());
        let seen = [(4, 0, 0), (4, 1, 0), (4, 0, 1), (4, 0, 0), (4, 1, 0)];
        for (second, (ready, starting, draining)) in (1_000..).step_by(15).zip(seen) {
            let seen = fleet(ready, starting, draining, 750);
            let decision = decide(&policy, &mut state, &seen, at(second));
            assert_eq!(decision.current, 4, "{kind}: {decision}");
            assert!((4..=5).contains(&decision.target), "{kind}: {decision}");
        }
    }
}

/// What might have been is not that a surplus counts as ordered some time.
#[test]
fn time_alone_orders_nothing() {
    let (policy, mut state) = (policy("hpa"), State::new());
    decide(&policy, &mut state, &fleet(4, 0, 0, 750), at(1_000));
    let decision = decide(&policy, &mut state, &fleet(4, 1, 0, 750), at(1_015));
    let words = decision.what_would_change_it();
    assert!(
        words.starts_with("If every metric were ") && words.contains("higher"),
        "{words}"
    );
}

/// Says what it takes for the fleet, and why it removes nothing.
#[test]
fn nothing_is_removed_while_there_are_more_nodes_than_were_ordered() {
    let (policy, mut state) = (policy("threshold"), State::new());
    decide(&policy, &mut state, &fleet(4, 0, 0, 500), at(1_000));
    let decision = decide(&policy, &mut state, &fleet(4, 1, 0, 100), at(1_015));
    assert_eq!((decision.current, decision.target), (4, 4));
    assert!(
        decision
            .to_string()
            .contains("because more nodes are running than were requested"),
        "{decision}"
    );
    let steps = decision.steps();
    assert_eq!(
        steps[1].detail,
        "4 ready, 1 starting, 0 draining; 4 requested"
    );
    let binding: Vec<_> = steps.iter().filter(|step| step.binding).collect();
    assert_eq!(binding.len(), 1, "{steps:?}");
    assert_eq!(
        binding[0].detail,
        "4 nodes requested, 5 present; the strategy proposes 3"
    );
    let text = serde_json::to_string(&decision).unwrap();
    assert_eq!(
        serde_json::from_str::<quorate_autoscale::Decision>(&text).unwrap(),
        decision
    );
    let done = decide(&policy, &mut state, &fleet(4, 0, 0, 100), at(1_030));
    assert_eq!(done.target, 3);
}

/// A platform that still counts the nodes which the controller drains.
#[test]
fn a_drain_is_not_called_off_because_the_platform_does_not_know_of_it() {
    let settings = ControllerSettings::default();
    let mut controller = Controller::new(policy("threshold"), settings).unwrap();
    controller.step(at(0), Input::Lead { term: 1 }).unwrap();
    let mut see = |second, seen: Observation| {
        let seen = seen.with_ordered(4).unwrap();
        let effects = controller.step(at(second), Input::Observed(seen)).unwrap();
        effects.orders.clone()
    };
    assert_matches!(see(0, fleet(4, 0, 0, 100))[..], [Effect::Drain { .. }]);
    assert!(see(15, fleet(3, 0, 1, 500)).is_empty());
    assert_matches!(
        see(30, fleet(3, 0, 1, 900))[..],
        [Effect::CancelDrain { .. }]
    );
}
