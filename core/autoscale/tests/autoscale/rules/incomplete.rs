//! The strategy `quorate` removes no node while the evidence is incomplete, and removes them again afterwards.

use std::collections::BTreeMap;

use quorate_autoscale::{Metric, MetricName, NodeSample, NodeState, Observation};
use quorate_base::Random;
use quorate_testing::scaled;
use serde_json::json;

use super::{START, Scaled};
use crate::fleet::{at, busy, nodes};

/// A fleet of the default strategy, which decides every 15 seconds.
pub(super) struct Service {
    pub(super) scaled: Scaled,
    evaluations: u64,
}

impl Service {
    /// Returns a fleet that has run at 70% CPU for five minutes.
    pub(super) fn healthy(size: u32) -> Self {
        let policy = json!({ "strategy": { "kind": "quorate" }, "guards": { "bounds": { "min_nodes": 0 } } });
        let mut service = Self {
            scaled: Scaled::new(policy, size),
            evaluations: 0,
        };
        assert_eq!(service.smallest(5, |size, _| busy(size, 700)), size);
        service
    }

    /// Returns the smallest size within `minutes`. `observe` gets the size and the number of the evaluation.
    pub(super) fn smallest(
        &mut self,
        minutes: i64,
        mut observe: impl FnMut(u32, i64) -> Observation,
    ) -> u32 {
        let sizes = (0..4 * minutes).map(|evaluation| {
            self.evaluations += 1;
            let observation = observe(self.scaled.size, evaluation);
            self.scaled
                .follow(observation, START + at(15 * self.evaluations))
        });
        sizes.min().unwrap()
    }

    pub(super) fn explain(&self, observation: Observation) -> String {
        let now = START + at(15 * self.evaluations + 15);
        self.scaled.clone().decide(observation, now).to_string()
    }
}

/// A fleet of which `ready` nodes have this CPU usage. The others are in `state`, or are not listed.
fn partly_ready(size: u32, ready: u32, cpu: i64, state: Option<NodeState>) -> Observation {
    let others = state.map(|state| nodes(1_000, size.saturating_sub(ready), state, Metric::Absent));
    let samples = others.into_iter().chain([nodes(
        1,
        ready.min(size),
        NodeState::Ready,
        Metric::Fresh(cpu),
    )]);
    let metrics = BTreeMap::from([(MetricName::new("backlog").unwrap(), Metric::Fresh(0))]);
    let metrics = if ready == 0 { metrics } else { BTreeMap::new() };
    Observation::with_metrics(samples.filter(|it| it.count > 0).collect(), metrics).unwrap()
}

/// A fleet that uses little CPU, with this many queued jobs in all.
fn queued(size: u32, jobs: i64) -> Observation {
    let sample = NodeSample {
        queue: Metric::Fresh(1_000 * jobs / i64::from(size)),
        ..nodes(1, size, NodeState::Ready, Metric::Fresh(150))
    };
    Observation::new(vec![sample]).unwrap()
}

pub(super) fn below(random: &mut Random, bound: u32) -> u32 {
    u32::try_from(random.below(bound.into())).unwrap()
}

#[test]
fn no_node_is_removed_during_an_outage_or_just_after_it() {
    for seed in 0..scaled(2_000) {
        let random = &mut Random::new(seed);
        let size = 8 + below(random, 40);
        let ready = below(random, (3 * size).div_ceil(4));
        let cpu = i64::from(below(random, 940));
        let state = [
            None,
            Some(NodeState::Unready),
            Some(NodeState::Starting),
            Some(NodeState::Gone),
        ][random.index(4)];
        let mut service = Service::healthy(size);
        let minutes = 4 + i64::from(below(random, 60));
        let during = service.smallest(minutes, |size, _| partly_ready(size, ready, cpu, state));
        // A backlog that was reported during the outage is still reported.
        let idle = |size, _| {
            let metrics = partly_ready(size, ready, cpu, state).metrics().clone();
            Observation::with_metrics(busy(size, 50).nodes().to_vec(), metrics).unwrap()
        };
        let after = service.smallest(3, idle);
        assert!(
            during.min(after) >= size,
            "seed {seed}: {size} to {during} and {after}"
        );
        assert!(service.smallest(20, idle) < size / 2, "seed {seed}");
    }
}

#[test]
fn a_few_failed_nodes_and_an_order_that_is_never_filled_keep_no_idle_fleet() {
    let mut service = Service::healthy(20);
    let few = service.smallest(10, |size, _| {
        partly_ready(size, 15, 100, Some(NodeState::Unready))
    });
    assert!(few < 10, "{few}");

    for (state, is_kept) in [(NodeState::Starting, false), (NodeState::Unready, true)] {
        let mut service = Service::healthy(20);
        service.smallest(10, |size, _| partly_ready(size, 20, 1_000, Some(state)));
        assert!(service.scaled.size > 40);
        let later = service.smallest(60, |size, _| partly_ready(size, 20, 100, Some(state)));
        assert_eq!(later > 10, is_kept, "{state:?}: {later}");
    }
}

#[test]
fn no_node_is_removed_while_the_demand_is_an_estimate() {
    // Someone has ordered 60 nodes, and the 10 that are ready are full.
    let mut service = Service::healthy(10);
    service.scaled.size = 60;
    let full = |size| partly_ready(size, 10, 1_000, Some(NodeState::Starting));
    assert_eq!(service.smallest(30, |size, _| full(size)), 60);
    let explanation = service.explain(full(60));
    assert!(
        explanation.contains("because the ready nodes are full"),
        "{explanation}"
    );
}

#[test]
fn the_nodes_that_an_estimate_added_go_soon_after_they_have_started() {
    let mut service = Service::healthy(10);
    service.smallest(2, |size, _| {
        partly_ready(size, 10, 1_000, Some(NodeState::Starting))
    });
    assert!(service.scaled.size >= 25);
    let size = service.smallest(2, |size, _| busy(size, 10_500 / i64::from(size)));
    assert!(size <= 20, "{size}");
}

#[test]
fn no_node_is_removed_while_a_queue_of_unknown_work_is_long_or_growing() {
    for seed in 0..scaled(1_000) {
        let random = &mut Random::new(seed);
        let size = 8 + below(random, 60);
        // The slowest growth is one job a minute, which stays below five for each node.
        let per_minute = 1 << below(random, 10);
        let mut service = Service::healthy(size);
        let jobs = |evaluation: i64| 1 + per_minute * (evaluation / 4);
        let growing = service.smallest(30, |size, it| queued(size, jobs(it)));
        let long = 6 * i64::from(size);
        let shrinking = service.smallest(30, |size, it| queued(size, long + 120 - it));
        assert_eq!((growing, shrinking), (size, size), "seed {seed}");
        let short = service.smallest(20, |size, _| queued(size, random.below(4).cast_signed()));
        assert!(short < size / 2, "seed {seed}: {short} of {size}");
    }
}

#[test]
fn the_explanation_says_what_is_missing() {
    let mut service = Service::healthy(10);
    service.smallest(10, |size, _| queued(size, 400));
    assert_eq!(
        service.explain(queued(10, 400)),
        "The load calls for 3 nodes, apart from a queue of 400, which needs `node_throughput` or `backlog` to \
         count: keeping 10 nodes, because no node is removed while the queue is long or growing."
    );
    let outage = || partly_ready(10, 2, 300, Some(NodeState::Unready));
    service.smallest(10, |_, _| outage());
    assert_eq!(
        service.explain(outage()),
        "Only 2 of 10 nodes are ready: keeping 10 nodes, because the load during and just after an outage does not \
         show the demand."
    );
}

#[test]
fn the_unready_extra_nodes_of_a_rolling_update_keep_no_idle_fleet() {
    let mut service = Service::healthy(20);
    let smallest = service.smallest(10, |size, _| {
        partly_ready(2 * size, size, 100, Some(NodeState::Unready))
    });
    assert!(smallest < 10, "{smallest}");
}

#[test]
fn a_negative_memory_is_reported_when_all_other_values_are_valid() {
    let sample = NodeSample {
        memory: Metric::Fresh(-1),
        ..nodes(1, 10, NodeState::Ready, Metric::Fresh(700))
    };
    let explanation = Service::healthy(10).explain(Observation::new(vec![sample]).unwrap());
    assert!(
        explanation.contains("Negative values of memory"),
        "{explanation}"
    );
}
