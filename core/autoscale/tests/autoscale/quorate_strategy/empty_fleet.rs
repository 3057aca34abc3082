//! Scaling to zero nodes, and back.

use std::collections::BTreeMap;

use quorate_autoscale::{Metric, MetricName, NodeState, Observation, Strategy};
use quorate_base::Random;

use crate::fleet::{Asked, nodes};

/// A fleet that does nothing, with this value of the metric `backlog`.
fn idle(count: u32, backlog: Metric) -> Observation {
    let samples = (count > 0).then(|| nodes(1, count, NodeState::Ready, Metric::Fresh(0)));
    let metrics = BTreeMap::from([(MetricName::new("backlog").unwrap(), backlog)]);
    Observation::with_metrics(samples.into_iter().collect(), metrics).unwrap()
}

/// Starts with one idle node, and returns the sizes of an hour.
fn sizes(asked: &mut Asked, backlog: Metric) -> Vec<u32> {
    let mut size = 1;
    let mut decide = |second| {
        let target = asked.decide(&idle(size, backlog), second).target;
        if target != size {
            asked.executed(size, target, second);
        }
        size = target;
        size
    };
    (0..3_600).step_by(15).map(&mut decide).collect()
}

fn with_minimum(min_nodes: u32) -> Asked {
    Asked::new(Strategy::of_kind("quorate").unwrap(), min_nodes, 100)
}

#[test]
fn a_fleet_is_empty_after_15_idle_minutes_and_work_wakes_it() {
    let mut asked = with_minimum(0);
    let sizes = sizes(&mut asked, Metric::Fresh(0));
    assert_eq!((&sizes[..60], &sizes[60..]), (&[1; 60][..], &[0; 180][..]));
    assert_eq!(asked.decide(&idle(0, Metric::Fresh(1)), 3_600).target, 1);
    asked.decide(&idle(0, Metric::Fresh(4_001)), 3_615);
    assert!(asked.decide(&idle(0, Metric::Fresh(8_001)), 3_630).target >= 5);
}

#[test]
fn a_node_stays_unless_the_bounds_allow_none_and_a_backlog_could_wake_the_fleet() {
    assert_eq!(sizes(&mut with_minimum(1), Metric::Fresh(0)), [1; 240]);
    assert_eq!(sizes(&mut with_minimum(0), Metric::Absent), [1; 240]);
}

#[test]
fn an_empty_fleet_gets_a_node_only_when_its_metric_keeps_failing() {
    for seed in 0..quorate_testing::scaled(200) {
        let (mut asked, mut random) = (with_minimum(0), Random::new(seed));
        let mut failures = 0;
        for evaluation in 0..200 {
            let has_failed = evaluation > 0 && random.chance(500);
            failures = if has_failed { failures + 1 } else { 0 };
            let backlog = if has_failed {
                Metric::Absent
            } else {
                Metric::Fresh(0)
            };
            let decision = asked.decide(&idle(0, backlog), 15 * evaluation);
            assert_eq!(
                decision.target,
                u32::from(failures > 4),
                "{seed}: {decision}"
            );
        }
    }
}

#[test]
fn an_empty_fleet_that_has_never_reported_a_backlog_gets_a_node_at_once() {
    assert_eq!(with_minimum(0).first(&idle(0, Metric::Absent)).target, 1);
}

#[test]
fn a_fleet_that_is_down_is_not_taken_for_an_idle_one() {
    for state in [NodeState::Unready, NodeState::Starting] {
        for backlog in [Metric::Fresh(0), Metric::Absent] {
            let metrics = [("served", Metric::Fresh(0)), ("backlog", backlog)];
            let metrics = metrics.map(|(name, value)| (MetricName::new(name).unwrap(), value));
            let samples = vec![nodes(1, 14, state, Metric::Absent)];
            let down = Observation::with_metrics(samples, metrics.into()).unwrap();
            let mut asked = with_minimum(0);
            for second in (0..3_600).step_by(15) {
                assert_eq!(asked.decide(&down, second).target, 14);
            }
        }
    }
}
