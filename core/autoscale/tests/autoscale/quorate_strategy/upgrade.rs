//! Policies and states of version 0.7.0.

use quorate_autoscale::quorate::{Quorate, QuorateSettings};
use quorate_autoscale::{Saved, State, Strategy};

use crate::fleet::{Asked, busy};

/// A fleet with the work of 8 nodes, whose forecasts were usually off by `error` micro-nodes.
fn upgraded(error: i64) -> Saved<State> {
    let json = format!(
        r#"{{"last_evaluation_micros": 985000000, "strategy": {{"quorate": {{
            "forecaster": {{"level": 8000000, "trend": 0, "usual_error": {error}, "outstanding": []}},
            "needs": [{{"at": 985000000, "nodes": 12}}], "queue": null, "panic_until": 0, "penalty": 1200,
            "last_action": {{"out": 120000000}}, "day": {{"newest": 3, "buckets": [{{"maximum": 5}}]}}}}}}}}"#
    );
    Saved::read(&json).unwrap()
}

#[test]
fn retired_settings_are_dropped_and_the_others_keep_their_values() {
    let json = r#"{"hysteresis": 100, "relative_headroom": 300, "season": {"error_limit": 100}, "damping": 500}"#;
    let expected = QuorateSettings {
        relative_headroom: 300,
        ..QuorateSettings::default()
    };
    assert_eq!(
        *serde_json::from_str::<Quorate>(json).unwrap().settings(),
        expected
    );
    let error = serde_json::from_str::<Quorate>(r#"{"hysteresys": 100}"#)
        .unwrap_err()
        .to_string();
    assert!(
        error.contains("`cover`") && !error.contains("damping"),
        "{error}"
    );
}

#[test]
fn the_upgrade_keeps_the_size_of_a_calm_and_of_a_noisy_fleet() {
    // Version 0.7.0 chose these sizes: the load with its headroom, with and without its margin for a scale-in.
    for (error, size) in [(0, 12), (0, 13), (6_000_000, 18), (6_000_000, 20)] {
        let mut saved = upgraded(error);
        let mut asked = Asked::new(Strategy::of_kind("quorate").unwrap(), 1, 100);
        asked.state = saved.memory;
        for second in (1_000..1_250).step_by(15) {
            let decision = asked.decide(&busy(size, 8_000 / i64::from(size)), second);
            assert_eq!(decision.target, size, "{error}, {second}: {decision}");
        }
        saved.memory = asked.state;
        assert_eq!(saved.unknown().count(), 0);
        assert!(!saved.write().contains("forecaster") && !saved.write().contains("penalty"));
    }
}

#[test]
fn the_record_of_a_logged_decision_opens() {
    let logged = r#"{"at_micros": 3300000000, "sight": "complete", "served_milli": 5750, "queue_milli": 0, "ready": 23,
        "current": 23, "demand": 5750000, "forecast": {"level": 5995917, "trend": -471000, "horizon": 120000000,
        "demand": 5995917, "expected": 7229518, "usual_error": 450933}, "backlog": 0, "slo_utilization": 750, "need": 9,
        "held": {"at": 3000000000, "nodes": 15}, "roomy": 10, "nodes": 15, "rule": "hysteresis"}"#;
    let record: super::QuorateRecord = serde_json::from_str(logged).unwrap();
    assert_eq!((record.held, record.forecast.error), (15, 450_933));
    assert_eq!(record.evidence(), "the load calls for 9 to 10 nodes");
}
