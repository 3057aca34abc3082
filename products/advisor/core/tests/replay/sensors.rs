//! Tests of the metrics that a policy gets through the sensors of a replay.

use std::assert_matches;

use quorate::Micros;
use quorate::autoscale::{Metric, NodeState, Observation, Policy};
use quorate_advisor::study::Inputs;
use quorate_advisor::{Model, ModelError, PolicyScaler, Replay, Scaler, Sensors, Tick};
use serde_json::json;

const TICK: Micros = Micros::from_secs(15);

/// Shows each tick to a policy, but follows a script.
struct Scripted<F> {
    scaler: PolicyScaler,
    size: F,
}

impl<F: Fn(u64) -> u32> Scaler for Scripted<F> {
    fn decide(&mut self, tick: &Tick) -> u32 {
        self.scaler.decide(tick);
        (self.size)(tick.at.as_secs())
    }
}

/// Returns the observation after each tick of ten minutes. `load` gives the busy nodes in the tick that starts at a
/// second, and `size` the fleet that is ordered at a second. A node starts in 30 seconds.
fn observe(
    sensors: Sensors,
    policy: &Policy,
    load: impl Fn(u64) -> u64,
    size: impl Fn(u64) -> u32,
) -> Vec<Observation> {
    let model = Model {
        peak_nodes: 1,
        start_up: Micros::from_secs(30),
        sensors,
        ..Model::default()
    };
    let mut replay = Replay::new(model, 1_000, TICK).unwrap();
    let scaler = PolicyScaler::new(policy, TICK).unwrap();
    let mut scripted = Scripted { scaler, size };
    let step = |second| {
        replay.step(1_000 * load(second), &mut scripted);
        scripted.scaler.observation().clone()
    };
    (0..600).step_by(15).map(step).collect()
}

fn at(observations: &[Observation], second: usize) -> &Observation {
    &observations[second / 15 - 1]
}

/// Returns the count and the CPU usage of each sample of ready nodes.
fn usage(observation: &Observation) -> Vec<(u32, Option<i64>)> {
    let ready = (observation.nodes().iter()).filter(|it| it.state == NodeState::Ready);
    ready.map(|it| (it.count, it.cpu.fresh())).collect()
}

#[test]
fn a_step_arrives_late_and_averaged() {
    // Ten nodes are at 80%, and from 300 s at 40%.
    let load = |second| if second < 300 { 8 } else { 4 };
    for (sensors, expected) in [
        (Sensors::PERFECT, [800, 400, 400, 400, 400]),
        (Sensors::METRICS_SERVER, [800, 800, 400, 400, 400]),
        // At 360 s, the window runs from 105 s to 345 s.
        (Sensors::PROMETHEUS, [800, 800, 725, 525, 400]),
        (Sensors::CLOUDWATCH, [800, 800, 800, 400, 400]),
    ] {
        let seen = observe(sensors, &Policy::default(), load, |_| 10);
        let found = [300, 345, 360, 480, 600].map(|second| usage(at(&seen, second)));
        assert_eq!(found, expected.map(|cpu| [(10, Some(cpu))]), "{sensors}");
    }
}

#[test]
fn the_backlog_is_as_late_as_the_other_metrics() {
    let sensors = Sensors {
        backlog: true,
        ..Sensors::CLOUDWATCH
    };
    // From 300 s, the work of two more nodes is left waiting in each tick.
    let load = |second| if second < 300 { 8 } else { 12 };
    let seen = observe(sensors, &Policy::default(), load, |_| 10);
    let backlog = [420, 480].map(|second| at(&seen, second).metric("backlog").fresh());
    assert_eq!(backlog, [Some(0), Some(8_000)]);
}

#[test]
fn a_new_node_is_silent_at_first_and_then_shows_its_start_up_cpu() {
    let sensors = Sensors {
        start_up_cpu: 300,
        warm_up: Micros::from_secs(90),
        ..Sensors::METRICS_SERVER
    };
    // Ten more nodes are ready at 180 s, and four of them are removed at 330 s.
    let size = |second| match second {
        ..150 => 10,
        150..330 => 20,
        _ => 16,
    };
    let seen = observe(sensors, &Policy::default(), |_| 8, size);
    for (second, expected) in [
        (225, vec![(10, Some(800)), (10, None)]),
        (240, vec![(10, Some(400)), (10, Some(700))]),
        (300, vec![(10, Some(400)), (10, Some(400))]),
        (345, vec![(10, Some(400)), (6, Some(400))]),
        (600, vec![(16, Some(500))]),
    ] {
        assert_eq!(usage(at(&seen, second)), expected, "{second} s");
    }
    let new = &at(&seen, 255).nodes()[1];
    let times = [new.started_at, new.state_since, new.sampled_at];
    assert_eq!(times, [150, 180, 225].map(|it| Some(Micros::from_secs(it))));
}

#[test]
fn the_given_share_of_the_samples_is_missing() {
    let sensors = Sensors {
        missing: 50,
        ..Sensors::PERFECT
    };
    let seen = observe(sensors, &Policy::default(), |_| 40, |_| 50);
    let silent = seen.iter().flat_map(usage).filter(|(_, cpu)| cpu.is_none());
    let lost: u32 = silent.map(|(count, _)| count).sum();
    assert!((90..=110).contains(&lost), "{lost} of 2,000");
}

#[test]
fn an_optional_metric_exists_only_if_the_fleet_reports_it_or_the_policy_names_it() {
    let on_backlog = json!({"strategy": {"kind": "hpa", "metrics": [
        {"type": "fleet_average", "name": "backlog", "target": 1000}
    ]}});
    let served = Sensors {
        served: true,
        ..Sensors::default()
    };
    for (sensors, policy, expected) in [
        (
            Sensors::default(),
            json!(Policy::default()),
            [false, false, false],
        ),
        (served, json!(Policy::default()), [true, false, false]),
        (
            Sensors::PERFECT,
            json!(Policy::default()),
            [true, true, true],
        ),
        (Sensors::default(), on_backlog, [false, true, true]),
    ] {
        let policy = serde_json::from_value(policy).unwrap();
        let seen = observe(sensors, &policy, |_| 8, |_| 10).remove(9);
        let metrics = [
            seen.metric("served"),
            seen.metric("backlog"),
            seen.nodes()[0].queue,
        ];
        assert_eq!(
            metrics.map(|it| it != Metric::Absent),
            expected,
            "{sensors}"
        );
    }
}

#[test]
fn what_was_stored_without_sensors_keeps_its_perfect_ones() {
    let model: Model = serde_json::from_value(json!({"peak_nodes": 9})).unwrap();
    let inputs: Inputs = serde_json::from_value(json!({"min_nodes": 2})).unwrap();
    assert_eq!(
        [Some(model.sensors), inputs.sensors],
        [Some(Sensors::PERFECT); 2]
    );
    let inputs: Inputs = serde_json::from_value(json!(Inputs::default())).unwrap();
    assert_eq!(inputs, Inputs::default());
    let model: Model = serde_json::from_value(json!(Model::default())).unwrap();
    assert_eq!(model.sensors, Sensors::METRICS_SERVER);
}

#[test]
fn sensors_are_a_preset_with_changes_and_have_limits() {
    let read = |value| serde_json::from_value::<Sensors>(value).map_err(|it| it.to_string());
    assert_eq!(read(json!("cloudwatch")), Ok(Sensors::CLOUDWATCH));
    let changed = Sensors {
        missing: 20,
        ..Sensors::PROMETHEUS
    };
    assert_eq!(
        read(json!({"preset": "prometheus", "missing": 20})),
        Ok(changed)
    );
    assert!(
        read(json!("statsd"))
            .unwrap_err()
            .contains("metrics-server, prometheus")
    );
    assert!(
        read(json!({"delay": 5}))
            .unwrap_err()
            .contains("delay_micros")
    );
    let model = Model {
        sensors: read(json!({"delay_micros": 3_601_000_000_u64})).unwrap(),
        ..Model::default()
    };
    let refusal = Replay::new(model, 1, TICK).unwrap_err();
    assert_matches!(refusal, ModelError::Sensors(_), "{refusal}");
}
