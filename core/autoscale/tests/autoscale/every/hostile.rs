//! Numbers and times that nobody would send on purpose, and somebody will.

use std::collections::BTreeMap;

use quorate_autoscale::{
    Executed, Metric, MetricName, NodeSample, NodeState, Observation, State, decide, evaluate,
};
use quorate_base::{Micros, NodeId};
use quorate_testing::scaled;

use super::policies;

fn sample(id: u64, value: i64) -> NodeSample {
    let metric = Metric::Fresh(value);
    NodeSample {
        cpu: metric,
        memory: metric,
        queue: metric,
        started_at: Some(Micros::MAX),
        state_since: Some(Micros::ZERO),
        sampled_at: Some(Micros::ZERO),
        window: Micros::MAX,
        custom: BTreeMap::from([(MetricName::new("requests").unwrap(), metric)]),
        ..NodeSample::unmeasured(NodeId(id), NodeState::Ready)
    }
}

fn whole(value: i64) -> BTreeMap<MetricName, Metric> {
    ["served", "backlog", "requests", "queue", "cpu"]
        .into_iter()
        .map(|name| (MetricName::new(name).unwrap(), Metric::Fresh(value)))
        .collect()
}

/// Whatever comes in, there is an answer, and it is within the bounds.
#[test]
fn the_largest_and_the_smallest_numbers_are_answered() {
    let values = [i64::MIN, i64::MIN + 1, -1, 0, 1, i64::MAX - 1, i64::MAX];
    let times = [Micros::ZERO, Micros(1), Micros::from_secs(1), Micros::MAX];
    for (name, policy) in policies::all() {
        let mut state = State::new();
        let mut largest = 0;
        for value in values {
            let fleets = [
                vec![],
                vec![sample(1, value)],
                crowd(value),
                mixed(value),
                states(value),
            ];
            for nodes in fleets {
                let observation = Observation::with_metrics(nodes, whole(value)).unwrap();
                // Forwards, and backwards again.
                for now in times.into_iter().chain(times.into_iter().rev()) {
                    let decision = decide(&policy, &mut state, &observation, now);
                    let target = decision.target;
                    // The default maximum rises to the largest size that the fleet has had.
                    largest = decision.current.max(largest);
                    let bounds = policy.bounds();
                    let allowed = bounds.min_nodes()..=bounds.max_nodes().max(largest);
                    assert!(allowed.contains(&target), "{name}: {decision}");
                    assert!(!decision.steps().is_empty());
                    assert!(decision.what_would_change_it().ends_with('.'));
                    let (from, to) = (decision.current, decision.target);
                    state.executed(&policy, Executed { from, to, at: now });
                }
            }
        }
    }
}

/// A million nodes that are alike, in one sample.
fn crowd(value: i64) -> Vec<NodeSample> {
    vec![NodeSample {
        count: 1_000_000,
        ..sample(1, value)
    }]
}

/// Opposite numbers side by side.
fn mixed(value: i64) -> Vec<NodeSample> {
    let other = value.checked_neg().unwrap_or(i64::MAX);
    vec![sample(1, value), sample(2, other), sample(3, 0)]
}

/// Many nodes in every state.
fn states(value: i64) -> Vec<NodeSample> {
    let states = [
        NodeState::Starting,
        NodeState::Ready,
        NodeState::Unready,
        NodeState::Draining,
        NodeState::Gone,
    ];
    let nodes = (0..).zip(states).map(|(place, state)| NodeSample {
        count: Observation::MAX_NODES / 5,
        state,
        ..sample(place * u64::from(Observation::MAX_NODES), value)
    });
    nodes.collect()
}

#[test]
fn a_million_nodes_one_by_one_are_decided_as_one_sample_of_them() {
    let count = scaled(1_000_000_u32).min(1_000_000);
    for (name, policy) in policies::all() {
        let apart = (1..=count.into()).map(|id| sample(id, 700)).collect();
        let decided = |nodes| {
            let observation = Observation::new(nodes).unwrap();
            evaluate(
                &policy,
                &mut State::new(),
                &observation,
                Micros::from_secs(60),
            )
        };
        let together = vec![NodeSample {
            count,
            ..sample(1, 700)
        }];
        assert_eq!(decided(apart), decided(together), "{name}");
    }
}
