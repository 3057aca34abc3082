//! Nodes are removed only on valid, recent measurements, or by a maximum that the user has set.

use std::collections::BTreeMap;

use quorate_autoscale::{
    Guards, Metric, MetricName, NodeSample, NodeState, Observation, Policy, State, Strategy,
};
use serde_json::json;

use crate::fleet::{Asked, at, busy, nodes, silent};

const START: u64 = 100_000;

fn with_defaults(kind: &str) -> Asked {
    Asked {
        policy: Policy::new(Strategy::of_kind(kind).unwrap(), Guards::default()).unwrap(),
        state: State::new(),
    }
}

/// Ten nodes with this value of every resource, which was sampled at `second`.
fn sampled(value: i64, second: u64) -> Observation {
    let sample = NodeSample {
        memory: Metric::Fresh(value),
        queue: Metric::Fresh(value),
        sampled_at: Some(at(second)),
        ..nodes(1, 10, NodeState::Ready, Metric::Fresh(value))
    };
    Observation::new(vec![sample]).unwrap()
}

/// The lowest target in 20 minutes of decisions, none of which is carried out.
fn lowest(kind: &str, observe: impl Fn(u64) -> Observation) -> u32 {
    let mut asked = with_defaults(kind);
    let seconds = (START..START + 1_200).step_by(15);
    let targets = seconds.map(|second| asked.decide(&observe(second), second).target);
    targets.min().unwrap()
}

#[test]
fn a_negative_or_old_sample_is_no_low_load() {
    for kind in ["threshold", "quorate", "hpa", "kpa", "nomad", "wpa"] {
        assert_eq!(lowest(kind, |now| sampled(-1, now)), 10, "{kind}");
        assert_eq!(lowest(kind, |now| sampled(50, now - 901)), 10, "{kind}");
        assert!(lowest(kind, |now| sampled(50, now - 900)) < 10, "{kind}");
        assert!(lowest(kind, |now| sampled(1, now)) < 10, "{kind}");
    }
}

#[test]
fn negative_work_is_ignored() {
    let with = |name: &str, value| {
        let metrics = BTreeMap::from([(MetricName::new(name).unwrap(), Metric::Fresh(value))]);
        Observation::with_metrics(silent(10).into_parts().0, metrics).unwrap()
    };
    assert_eq!(lowest("quorate", |_| with("served", -1)), 10);
    assert!(lowest("quorate", |_| with("served", 0)) < 10);
}

#[test]
fn a_sample_of_the_last_interval_is_recent_however_long_that_is() {
    let mut asked = with_defaults("threshold");
    let strategy = asked.policy.strategy().clone();
    asked.policy = Policy::with_interval(strategy, Guards::default(), at(3_600)).unwrap();
    assert_eq!(asked.decide(&sampled(50, START - 3_600), START).target, 9);
}

#[test]
fn the_scale_in_delay_starts_with_the_first_sample_and_again_after_a_gap() {
    for is_first in [true, false] {
        let mut asked = with_defaults("quorate");
        if !is_first {
            assert_eq!(asked.decide(&busy(10, 690), START - 7_200).target, 10);
        }
        let mut seconds = (START..START + 600).step_by(15);
        let first = seconds.find(|&second| asked.decide(&busy(10, 150), second).target < 10);
        assert_eq!(first, Some(START + 180), "{is_first}");
    }
}

#[test]
fn a_host_that_decides_rarely_scales_in_on_the_second_low_sample() {
    let mut asked = with_defaults("quorate");
    let targets = [0, 600].map(|it| asked.decide(&busy(10, 150), START + it).target);
    assert_eq!(targets, [10, 3]);
}

#[test]
fn the_default_maximum_stops_growth_and_removes_nothing() {
    for kind in Strategy::KINDS {
        let mut asked = with_defaults(kind);
        let saved = serde_json::to_string(&asked.policy).unwrap();
        asked.policy = serde_json::from_str(&saved).unwrap();
        assert_eq!(asked.first(&busy(150, 910)).target, 150, "{kind}");
        assert!(asked.first(&busy(99, 1_000)).target <= 100, "{kind}");
    }
    let decision = with_defaults("threshold").first(&busy(150, 910));
    let remedy = decision.what_would_change_it();
    assert!(remedy.starts_with("With max_nodes set to 225"), "{remedy}");
}

#[test]
fn a_fleet_above_the_default_maximum_can_return_to_its_size() {
    let mut asked = with_defaults("threshold");
    assert_eq!(asked.decide(&busy(150, 500), START).target, 150);
    let saved = serde_json::to_string(&asked.state).unwrap();
    asked.state = serde_json::from_str(&saved).unwrap();
    let shrunk = busy(120, 950).with_ordered(120).unwrap();
    assert_eq!(asked.decide(&shrunk, START + 3_600).target, 150);
}

#[test]
fn a_maximum_that_was_set_removes_nodes_and_is_saved() {
    for (bounds, target) in [
        (json!({"max_nodes": 100}), 100),
        (json!({"min_nodes": 2}), 150),
    ] {
        let written = json!({"strategy": {"kind": "hpa"}, "guards": {"bounds": bounds}});
        let policy: Policy = serde_json::from_value(written).unwrap();
        let mut asked = with_defaults("hpa");
        asked.policy = serde_json::from_value(json!(policy)).unwrap();
        assert_eq!(asked.first(&busy(150, 910)).target, target);
    }
}
