//! Orders that the autoscaler was not told of, and nodes that are lost.

use quorate_autoscale::{Action, Decision, Executed, Observation, ObservationError, State, decide};

use super::{at, calm, fleet, policy, strategies};

/// Four nodes, and then what is seen at these seconds.
fn after_four(kind: &str, seen: &[(u64, Observation)]) -> Vec<Decision> {
    let (policy, mut state) = (policy(kind), State::new());
    decide(&policy, &mut state, &fleet(4, 0, 0, calm(kind)), at(1_000));
    seen.iter()
        .map(|(second, seen)| decide(&policy, &mut state, seen, at(*second)))
        .collect()
}

/// The answers are carried out, and nothing is said of it.
#[test]
fn a_decision_may_be_carried_out_without_a_report() {
    let policy = policy("hpa");
    let mut state = State::new();
    let mut decide = |second, seen| decide(&policy, &mut state, &seen, at(second));
    assert_eq!(decide(1_000, fleet(4, 0, 0, 950)).target, 5);
    let started = decide(1_015, fleet(4, 1, 0, 950));
    assert_eq!(
        (started.current, started.target),
        (4, 5),
        "it may be an update"
    );
    let ready = decide(1_030, fleet(5, 0, 0, 760));
    assert_eq!((ready.current, ready.target), (5, 5));
}

#[test]
fn nodes_that_were_ordered_by_hand_stay() {
    for (kind, _) in strategies() {
        // Twice as many could be an update, more could not.
        for (by_hand, from) in [(8, 4), (9, 9)] {
            let decisions = after_four(kind, &[(1_015, fleet(4, by_hand - 4, 0, calm(kind)))]);
            let decision = &decisions[0];
            assert_eq!(decision.current, from, "{kind}: {decision}");
            assert!(
                decision.action != Action::In || from == 9,
                "{kind}: {decision}"
            );
        }
    }
    // If more are wanted than were ordered, none of those that are there is given up.
    let high = after_four("threshold", &[(1_015, fleet(4, 4, 0, 910))]);
    assert_eq!((high[0].action, high[0].target), (Action::Out, 8));
}

#[test]
fn what_stays_for_a_quarter_of_an_hour_was_ordered() {
    let seen = [1_015, 1_914, 1_915].map(|second| (second, fleet(8, 0, 0, 100)));
    let decisions = after_four("threshold", &seen);
    let found: Vec<_> = decisions
        .iter()
        .map(|decision| (decision.current, decision.target))
        .collect();
    assert_eq!(found, [(4, 4), (4, 4), (8, 7)]);
}

#[test]
fn a_change_that_was_reported_is_an_order() {
    let (policy, mut state) = (policy("threshold"), State::new());
    decide(&policy, &mut state, &fleet(4, 0, 0, 500), at(1_000));
    let change = |from, to, second| Executed {
        from,
        to,
        at: at(second),
    };
    state.executed(&policy, change(4, 6, 1_001));
    let decision = decide(&policy, &mut state, &fleet(4, 2, 0, 500), at(1_015));
    assert_eq!((decision.current, decision.target), (6, 6));
    state.executed(&policy, change(6, 3, 1_020));
    let decision = decide(&policy, &mut state, &fleet(3, 0, 3, 500), at(1_030));
    assert_eq!((decision.current, decision.target), (3, 3));
}

/// An empty list of nodes is more often a source that failed than a fleet that is gone.
#[test]
fn a_fleet_that_vanishes_is_asked_for_again_as_a_whole() {
    for kind in [
        "quorate",
        "threshold",
        "hpa",
        "nomad",
        "wpa",
        "step_scaling",
    ] {
        let decisions = after_four(kind, &[(1_015, fleet(0, 0, 0, 0))]);
        let decision = &decisions[0];
        assert_eq!(
            (decision.current, decision.target),
            (0, 4),
            "{kind}: {decision}"
        );
    }
}

/// Ten were ordered, four are to be seen: what is wanted then must not cut the order.
#[test]
fn an_order_that_does_not_show_yet_is_not_made_smaller() {
    for (kind, policy) in strategies() {
        let mut state = State::new();
        decide(&policy, &mut state, &fleet(4, 0, 0, 990), at(1_000));
        let change = Executed {
            from: 4,
            to: 10,
            at: at(1_001),
        };
        state.executed(&policy, change);
        for second in [1_010, 1_400] {
            let decision = decide(&policy, &mut state, &fleet(4, 0, 0, 990), at(second));
            let target = decision.target;
            assert!(target == 4 || target >= 10, "{kind}, {second}: {decision}");
        }
    }
}

#[test]
fn a_lost_node_is_replaced_as_before() {
    let lost = after_four("hpa", &[(1_015, fleet(3, 0, 0, 1_000))]);
    assert_eq!((lost[0].current, lost[0].target), (3, 4));
    let lost = after_four("threshold", &[(1_015, fleet(3, 0, 0, 690))]);
    assert_eq!((lost[0].current, lost[0].target), (3, 3));
}

#[test]
fn more_nodes_than_there_can_be_are_refused() {
    let most = Observation::MAX_NODES;
    let seen = fleet(1, 0, 0, 0);
    let fits = seen.clone().with_ordered(most).unwrap();
    assert_eq!(fits.ordered(), Some(most));
    let error = seen.with_ordered(most + 1).unwrap_err();
    assert_eq!(error, ObservationError::TooMany(u64::from(most) + 1));
}

#[test]
fn what_is_said_of_a_fleet_survives_as_json() {
    let plain = fleet(1, 0, 0, 0);
    let text = serde_json::to_string(&plain).unwrap();
    assert!(!text.contains("ordered") && !text.contains("reachable"));
    let said = plain.with_ordered(3).unwrap().with_reachable(false);
    let text = serde_json::to_string(&said).unwrap();
    assert!(
        text.ends_with(r#","ordered":3,"reachable":false}"#),
        "{text}"
    );
    assert_eq!(serde_json::from_str::<Observation>(&text).unwrap(), said);
}
