//! A restart is no restart.

use quorate_autoscale::controller::{Controller, ControllerState, Input};
use quorate_autoscale::{NodeSample, NodeState, Observation};
use quorate_base::NodeId;

use crate::controller::bench::{Bench, HIGH, LOW, MIDDLE, SETTINGS, order, policy, ready};

/// The process dies and comes back with what it saved.
fn restarted(bench: &Bench) -> Bench {
    let saved = serde_json::to_string(bench.0.save()).unwrap();
    let state: ControllerState = serde_json::from_str(&saved).unwrap();
    Bench(Controller::restore(policy(1, 10), SETTINGS, state).unwrap())
}

#[test]
fn an_open_order_is_asked_for_again_under_the_same_id() {
    let mut bench = Bench::new();
    bench.see(0, 4, HIGH);
    let mut bench = restarted(&bench);
    assert!(bench.see(1, 4, HIGH).is_empty(), "it does not lead yet");
    assert_eq!(bench.step(2, Input::Lead { term: 1 }), ["scale 1.1 4->6"]);
    assert!(bench.see(15, 4, HIGH).is_empty());
    assert_eq!(bench.executed(16, order(1, 1)), ["out completed 1.1"]);
}

#[test]
fn a_drain_goes_on_with_those_that_it_waited_for() {
    let mut bench = Bench::with(policy(1, 2), SETTINGS);
    bench.see(0, 5, MIDDLE);
    bench.drained(1, order(1, 1), 4);
    let mut bench = restarted(&bench);
    assert_eq!(bench.step(2, Input::Lead { term: 1 }), ["drain 1.1 n5 n3"]);
    bench.drained(3, order(1, 1), 5);
    assert_eq!(
        bench.drained(4, order(1, 1), 3),
        ["scale 1.1 5->2 n5 n4 n3"]
    );
}

#[test]
fn what_was_waited_for_is_still_waited_for() {
    let mut bench = Bench::new();
    bench.see(0, 4, LOW);
    bench.failed(1, order(1, 1));
    bench.see(15, 4, HIGH);
    bench.executed(16, order(1, 2));
    let mut bench = restarted(&bench);
    bench.step(17, Input::Lead { term: 1 });
    assert!(bench.see(20, 4, HIGH).is_empty(), "no evaluation is due");
    assert!(
        bench.see(30, 4, HIGH).is_empty(),
        "the last order does not show"
    );
    assert_eq!(
        bench.see(45, 6, HIGH)[0],
        "scale 1.3 6->9",
        "the next number"
    );
}

#[test]
fn nothing_is_a_state_and_a_broken_one_is_none() {
    let fresh: ControllerState = serde_json::from_str("{}").unwrap();
    assert_eq!(fresh, ControllerState::default());
    let mut bench = Bench::new();
    bench.see(0, 4, HIGH);
    let saved = serde_json::to_value(bench.0.save()).unwrap();
    let mut spent = saved.clone();
    spent["orders"] = u64::MAX.into();
    let state = serde_json::from_value(spent).unwrap();
    assert!(Controller::restore(policy(1, 10), SETTINGS, state).is_err());
    for (field, wrong) in [
        ("orders", "the open order was never issued"),
        ("fence", "the open order belongs to a future term"),
    ] {
        let mut broken = saved.clone();
        broken[field] = 0.into();
        let state = serde_json::from_value(broken).unwrap();
        let refused = Controller::restore(policy(1, 10), SETTINGS, state).unwrap_err();
        assert_eq!(
            refused.to_string(),
            format!("the saved controller state is invalid: {wrong}")
        );
    }
}

/// `ready` idle nodes, and a further one that drains.
fn one_draining(count: u32) -> Input {
    let (mut samples, _) = ready(count, LOW).into_parts();
    let node = NodeId(u64::from(count) + 1);
    samples.push(NodeSample::unmeasured(node, NodeState::Draining));
    Input::Observed(Observation::new(samples).unwrap())
}

#[test]
fn a_new_leader_scales_in_as_soon_as_the_cancelled_drain_has_ended() {
    for is_drained in [false, true] {
        let mut bench = Bench::new();
        bench.see(0, 8, LOW);
        if is_drained {
            bench.drained(1, order(1, 1), 8);
        }
        let mut bench = restarted(&bench);
        assert_eq!(bench.step(2, Input::Lead { term: 2 })[0], "cancel 1.1 n8");
        assert!(bench.step(15, one_draining(7)).is_empty());
        assert_eq!(bench.see(30, 8, LOW)[0], "drain 2.2 n8");
    }
}

#[test]
fn a_scale_out_that_shows_only_after_a_change_of_leader_blocks_no_scale_in() {
    let mut bench = Bench::new();
    bench.see(0, 4, HIGH);
    let mut bench = restarted(&bench);
    bench.step(2, Input::Lead { term: 2 });
    assert!(bench.see(15, 4, MIDDLE).is_empty());
    assert_eq!(bench.see(30, 6, LOW)[0], "drain 2.2 n6");
}

#[test]
fn a_cancellation_is_repeated_until_its_nodes_are_seen_in_service() {
    let mut bench = Bench::new();
    bench.see(0, 8, LOW);
    assert_eq!(bench.failed(1, order(1, 1))[0], "cancel 1.1 n8");
    bench.step(15, one_draining(7));
    let lead = |bench: &Bench| restarted(bench).step(40, Input::Lead { term: 2 });
    assert_eq!(lead(&bench), ["cancel 1.1 n8"]);
    bench.see(30, 8, MIDDLE);
    assert!(lead(&bench).is_empty());
}
