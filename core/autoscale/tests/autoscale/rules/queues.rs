//! The strategy `quorate` with the metrics `served` and `backlog`, when those stall, fail or mislead.

use std::collections::BTreeMap;

use quorate_autoscale::{Metric, MetricName, NodeState, Observation};
use quorate_base::Random;
use quorate_testing::scaled;

use super::incomplete::{Service, below};
use crate::fleet::{busy, nodes};

/// What a fleet reports, in thousandths of a node.
#[derive(Clone, Copy)]
struct Report {
    /// The nodes above this number are unready.
    most_ready: u32,
    /// The sum over all nodes.
    cpu: i64,
    served: Option<i64>,
    backlog: Option<i64>,
}

impl Report {
    /// Workers that mostly wait for I/O, and keep up with `work`.
    const fn of(work: i64) -> Self {
        Self {
            most_ready: u32::MAX,
            cpu: work / 10,
            served: Some(work),
            backlog: Some(0),
        }
    }

    fn observe(self, size: u32) -> Observation {
        let ready = size.min(self.most_ready);
        let cpu = Metric::Fresh((self.cpu / i64::from(ready.max(1))).min(1_000));
        let samples = [
            nodes(1, ready, NodeState::Ready, cpu),
            nodes(10_000, size - ready, NodeState::Unready, Metric::Absent),
        ];
        let metrics = [("served", self.served), ("backlog", self.backlog)].into_iter();
        let metrics: BTreeMap<_, _> = metrics
            .filter_map(|(name, it)| Some((MetricName::new(name).unwrap(), Metric::Fresh(it?))))
            .collect();
        let samples = samples.into_iter().filter(|it| it.count > 0);
        Observation::with_metrics(samples.collect(), metrics).unwrap()
    }
}

/// Returns a fleet that has been 70% busy, and that work.
fn working(size: u32) -> (Service, i64) {
    let mut service = Service::healthy(size);
    let work = 700 * i64::from(size);
    assert_eq!(
        service.smallest(5, |size, _| Report::of(work).observe(size)),
        size
    );
    (service, work)
}

#[test]
fn no_node_is_removed_while_the_metrics_fail_or_the_workers_stall() {
    for seed in 0..scaled(1_000) {
        let random = &mut Random::new(seed);
        let size = 8 + below(random, 40);
        let (mut service, work) = working(size);
        let usual = Report::of(work);
        let stalled = Report {
            backlog: Some(1 + i64::from(below(random, 50_000))),
            ..Report::of(0)
        };
        let faults = [
            stalled,
            Report {
                served: None,
                ..usual
            },
            Report {
                served: None,
                backlog: None,
                ..usual
            },
            Report {
                backlog: None,
                ..Report::of(0)
            },
            Report {
                cpu: work,
                ..Report::of(0)
            },
        ];
        let fault = faults[usize::try_from(seed % 5).unwrap()];
        // The CPU usage alone needs a little less than the fleet has.
        let during = service.smallest(90, |size, _| fault.observe(size));
        assert!(during >= size * 9 / 10, "seed {seed}: {size} to {during}");
        let later = service.smallest(30, |size, _| Report::of(500).observe(size));
        assert!(later < size / 2, "seed {seed}: {later} of {size}");
    }
}

#[test]
fn a_lost_metric_is_named_and_is_given_up_after_a_day() {
    let (mut service, _) = working(14);
    assert_eq!(service.smallest(23 * 60, |size, _| busy(size, 50)), 14);
    let explanation = service.explain(busy(14, 50));
    assert!(
        explanation.contains("`served` or `backlog`"),
        "{explanation}"
    );
    assert!(service.smallest(2 * 60, |size, _| busy(size, 50)) < 7);
}

#[test]
fn a_queue_at_its_limit_hides_no_overload() {
    // A third of the nodes have failed, so the others would seem to need no more than the fleet has.
    let (mut service, _) = working(15);
    let full = Report {
        most_ready: 10,
        cpu: 10_000,
        served: Some(10_000),
        backlog: Some(2_000),
    };
    service.smallest(2, |size, _| full.observe(size));
    assert!(service.scaled.size < 20, "{}", service.scaled.size);
    service.smallest(2, |size, _| full.observe(size));
    assert!(
        (25..35).contains(&service.scaled.size),
        "{}",
        service.scaled.size
    );
}

#[test]
fn a_batch_orders_the_nodes_that_clear_it_in_time() {
    // Clearing three node-hours in ten minutes takes 18 nodes beside the ten that are busy.
    let (mut service, work) = working(14);
    let batch = Report {
        backlog: Some(720_000),
        ..Report::of(work)
    };
    service.smallest(1, |size, _| batch.observe(size));
    assert!(
        (35..70).contains(&service.scaled.size),
        "{}",
        service.scaled.size
    );
}

#[test]
fn one_faulty_sample_does_not_multiply_the_fleet() {
    let (mut service, work) = working(14);
    let report = |evaluation| Report::of(if evaluation == 0 { 1_000 * work } else { work });
    service.smallest(1, |size, evaluation| report(evaluation).observe(size));
    assert!(service.scaled.size <= 3 * 14, "{}", service.scaled.size);

    // The nodes are full while they clear a queue, whose length is missing once.
    let (mut service, _) = working(14);
    service.scaled.size = 100;
    service.smallest(2, |size, evaluation| {
        let backlog = (evaluation != 5).then_some(900_000 - 90_000 * evaluation);
        Report {
            cpu: 100_000,
            backlog,
            ..Report::of(if evaluation == 0 { 10_000 } else { 100_000 })
        }
        .observe(size)
    });
    assert_eq!(service.scaled.size, 100);
}

#[test]
fn an_outage_without_any_metrics_counts_as_one() {
    let mut service = Service::healthy(20);
    let down = Report {
        most_ready: 0,
        cpu: 0,
        served: None,
        backlog: None,
    };
    service.smallest(10, |size, _| down.observe(size));
    service.scaled.size = 40;
    assert_eq!(service.smallest(2, |size, _| busy(size, 100)), 40);
}

#[test]
fn an_empty_fleet_says_why_it_wakes() {
    let (mut service, _) = working(10);
    assert_eq!(
        service.smallest(60, |size, _| Report::of(0).observe(size)),
        0
    );
    let blind = Report {
        backlog: None,
        ..Report::of(0)
    }
    .observe(0);
    service.smallest(1, |_, _| blind.clone());
    assert_eq!(service.scaled.size, 0);
    let explanation = service.explain(blind);
    assert!(
        explanation.contains("`backlog`") && explanation.contains("adding 1 node"),
        "{explanation}"
    );
}
