//! A sample that is slightly ahead counts, and a negative value is missing data unless the policy expects one.

use std::collections::BTreeMap;

use quorate_autoscale::{Metric, MetricName, NodeSample, NodeState, Observation, Strategy};
use quorate_base::{Micros, Random};
use quorate_testing::scaled;
use serde_json::{Value, json};

use super::{START, Scaled};
use crate::fleet::{at, nodes};

#[test]
fn a_sample_up_to_a_minute_ahead_is_as_good_as_one_of_now() {
    for (seed, kind) in
        (0..scaled(100)).flat_map(|seed| Strategy::ALL_KINDS.iter().map(move |it| (seed, it)))
    {
        let last = |ahead: Micros| {
            let mut scaled = Scaled::new(json!({ "strategy": { "kind": kind } }), 4);
            let decisions = (0..5).map(|minute| {
                let now = START + at(60 * minute);
                let sample = NodeSample {
                    sampled_at: Some(now + ahead),
                    ..nodes(1, scaled.size, NodeState::Ready, Metric::Fresh(990))
                };
                scaled.decide(Observation::new(vec![sample]).unwrap(), now)
            });
            decisions.last().unwrap()
        };
        let timely = last(Micros::ZERO);
        assert!(timely.target > 4, "{kind}");
        assert_eq!(last(Random::new(seed).span(Micros(1), at(60))), timely);
        let ignored = last(at(61));
        assert_eq!(ignored.target, 4, "{kind}");
        assert!(
            ignored.to_string().contains("61 s in the future"),
            "{ignored}"
        );
    }
}

#[test]
fn a_sample_with_unix_time_in_a_larger_unit_has_its_real_age() {
    for divisor in [1_000, 1_000_000] {
        let target = |age: u64| {
            let sample = NodeSample {
                sampled_at: Some(Micros((START - at(age)).0 / divisor)),
                ..nodes(1, 4, NodeState::Ready, Metric::Fresh(990))
            };
            let mut scaled = Scaled::new(json!({ "strategy": { "kind": "threshold" } }), 4);
            scaled.follow(Observation::new(vec![sample]).unwrap(), START)
        };
        assert_eq!([target(30), target(3_600)], [6, 4], "{divisor}");
    }
}

/// Strategies that compare the metric `lag` with `limit`, in thousandths. Only some accept a limit of zero or less.
fn comparing(signal: &Value, limit: i32) -> Vec<Value> {
    let alarm = |threshold, bands| json!([{ "signal": signal, "alarm": { "threshold": threshold, "comparison": "below" }, "bands": bands }]);
    let one_band = json!([{ "upper_bound": 0, "adjustment": -2 }]);
    let two_bands = json!([
        { "upper_bound": -500, "adjustment": -2 },
        { "lower_bound": -500, "upper_bound": 0, "adjustment": -1 },
    ]);
    let tier = json!({ "upper_bound": f64::from(limit) / 1e3, "change": { "delta": -2 }, "within_bounds_trigger": 1 });
    let mut all = vec![
        json!({ "kind": "step_scaling", "policies": alarm(limit, &one_band) }),
        json!({ "kind": "step_scaling", "policies": alarm(limit + 500, &two_bands) }),
        json!({ "kind": "application_scaling", "targets": [], "steps": [{ "alarms": alarm(limit, &one_band) }] }),
        json!({ "kind": "nomad", "checks": [{ "signal": signal, "strategy": { "threshold": tier } }] }),
    ];
    if limit > 0 {
        let form = if signal["node"].is_null() {
            "fleet_average"
        } else {
            "node_average"
        };
        let metrics = json!([{ "type": form, "name": "lag", "target": limit }]);
        let target = json!({ "target_value": { "target": limit } });
        all.extend([
            json!({ "kind": "hpa", "metrics": metrics }),
            json!({ "kind": "keda", "metrics": metrics }),
            json!({ "kind": "kpa", "signal": signal }),
            json!({ "kind": "nomad", "checks": [{ "signal": signal, "strategy": target }] }),
            json!({ "kind": "wpa", "metrics": [{ "signal": signal, "watermarks": { "low": limit, "high": 2 * limit } }] }),
            json!({ "kind": "application_scaling", "targets": [{ "signal": signal, "target": limit }] }),
        ]);
    }
    all
}

/// Returns the size of ten nodes after half an hour with this value of `lag`, and the last explanation.
fn outcome(strategy: &Value, lag: i64) -> (u32, String) {
    let mut scaled = Scaled::new(json!({ "strategy": strategy }), 10);
    let metrics = BTreeMap::from([(MetricName::new("lag").unwrap(), Metric::Fresh(lag))]);
    let observe = |size| {
        let sample = NodeSample {
            custom: metrics.clone(),
            ..nodes(1, size, NodeState::Ready, Metric::Fresh(700))
        };
        Observation::with_metrics(vec![sample], metrics.clone()).unwrap()
    };
    for minute in 0..30 {
        scaled.follow(observe(scaled.size), START + at(60 * minute));
    }
    let last = scaled.decide(observe(scaled.size), START + at(1_800));
    (last.target, last.to_string())
}

#[test]
fn a_negative_value_removes_nodes_only_if_a_limit_is_zero_or_less() {
    for seed in 0..scaled(60) {
        let mut random = Random::new(seed);
        let limit = 100 + i32::try_from(random.below(5_000)).unwrap();
        let negative = -1 - i64::try_from(random.below(3)).unwrap() * 10_000;
        for signal in [json!({ "fleet": "lag" }), json!({ "node": "lag" })] {
            for strategy in comparing(&signal, limit) {
                let (size, explanation) = outcome(&strategy, negative);
                assert_eq!(size, 10, "{strategy}: {explanation}");
                assert!(
                    explanation.contains("Negative values of lag"),
                    "{explanation}"
                );
                assert!(outcome(&strategy, 1).0 < 10, "{strategy}");
            }
            for strategy in [0, -limit]
                .into_iter()
                .flat_map(|it| comparing(&signal, it))
            {
                let (size, explanation) = outcome(&strategy, -20_000);
                assert!(size < 10, "{strategy}: {explanation}");
            }
        }
    }
}
