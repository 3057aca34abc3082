//! The replay of this project's own small trace: numbers that always run.

use quorate::autoscale::Strategy;
use quorate::autoscale::quorate::Quorate;
use quorate_advisor::{Scaler, Score, replay};
use quorate_traces::Trace;

use crate::contenders::{CONTENDERS, Service, shipped};
use crate::model::prompt;
use crate::quorate_scaler::QuorateScaler;

const FLASH_DAY: &str = include_str!("../../../../../sim/traces/data/flash_day.csv");

fn trace() -> Trace {
    quorate_recordings::parse("flash_day.csv", FLASH_DAY).unwrap()
}

fn service(trace: &Trace) -> Service {
    Service {
        interval: trace.step(),
        node_requests_milli: trace.peak_milli() / 40,
    }
}

fn play(trace: &Trace, scaler: &mut dyn Scaler) -> Score {
    let counts = trace.rows().iter().map(|row| row.count_milli);
    replay(prompt(), trace.peak_milli(), trace.step(), counts, scaler).unwrap()
}

/// Minutes, node-hours, flips, actions.
const EXPECTED: [(&str, [u64; 4]); CONTENDERS.len()] = [
    ("Quorate, half the cover", [20, 274, 1, 43]),
    ("Quorate default", [10, 281, 1, 44]),
    ("threshold", [35, 587, 0, 94]),
    ("hpa, CPU 70", [30, 254, 1, 33]),
    ("hpa, requests 70", [20, 254, 0, 30]),
    ("kpa", [10, 262, 34, 73]),
    ("nomad", [40, 252, 11, 43]),
    ("wpa", [555, 269, 1, 35]),
    ("step_scaling", [25, 344, 0, 46]),
];

#[test]
fn every_contender_has_its_numbers() {
    let trace = trace();
    let found = CONTENDERS.map(|contender| {
        let score = play(&trace, &mut *(contender.fresh)(service(&trace)));
        let found = [
            score.minutes(),
            score.node_hours(),
            score.flips,
            score.actions,
        ];
        (contender.name, found)
    });
    assert_eq!(found, EXPECTED);
}

#[test]
fn guards_and_observations_change_nothing_where_nothing_is_forbidden() {
    let trace = trace();
    let policy = Quorate::default();
    let alone = play(&trace, &mut QuorateScaler::new(policy));
    let mut behind = shipped(service(&trace), Strategy::Quorate(policy));
    assert_eq!(play(&trace, &mut *behind), alone);
}
