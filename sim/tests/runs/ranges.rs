//! Every number of a scenario at its extremes: either the scenario is refused, or simulated time moves on.

use quorate_base::Micros;
use quorate_sim::measure::Change;
use quorate_sim::{Recording, Scenario, World};
use serde_json::Value;

/// Returns the path of every number.
fn numbers(value: &Value, path: &str) -> Vec<String> {
    match value {
        Value::Number(_) => vec![path.into()],
        Value::Object(fields) => (fields.iter())
            .flat_map(|(name, field)| numbers(field, &format!("{path}/{name}")))
            .collect(),
        _ => Vec::new(),
    }
}

#[test]
fn no_number_stalls_a_run() {
    // An event in every microsecond is over this budget. Several in every millisecond are within it.
    const EVENTS: u64 = 200_000;
    let mut base = Scenario::quiet("Extremes", 3);
    // These settings are in the JSON only if they are used.
    (base.faults.jitter, base.faults.jitter_from) = (Micros(1), Micros(1));
    base.workload.replacements_per_second_milli = 1;
    base.workload.element_bytes = 8;
    let service = &mut base.service;
    (service.metrics_window, service.metrics_delay) = (Micros(1), Micros(1));
    (service.startup_jitter, service.startup_cpu_time) = (Micros(1), Micros(1));
    let paths = numbers(&serde_json::to_value(&base).unwrap(), "");
    assert!(paths.len() > 60, "{paths:?}");
    for path in paths {
        for number in [0, 1, 2, u32::MAX.into(), (1 << 53) - 1, u64::MAX] {
            let scenario = Change::new(&path, &number.to_string()).apply(&base);
            let Ok(mut world) = scenario.and_then(|it| World::new(it, None, Recording::Off)) else {
                continue;
            };
            while world.step_until(Micros::from_secs(1)) {
                assert!(world.events() < EVENTS, "{path} = {number}");
            }
        }
    }
}

#[test]
fn a_range_includes_its_end_and_its_refusal_names_the_field() {
    let ends = [
        ("/until", "1827d", "1828d"),
        ("/raft/heartbeat_interval", "1ms", "999us"),
        ("/sets/prune/interval", "1ms", "999us"),
        ("/sets/prune/interval", "0", "1"),
        ("/autoscale/evaluation_interval_micros", "1ms", "999us"),
        ("/service/startup", "24h", "25h"),
        (
            "/workload/set_operations_per_second_milli",
            "10000/s",
            "10001/s",
        ),
        (
            "/workload/client_operations_per_second_milli",
            "100000/s",
            "100001/s",
        ),
        ("/workload/element_bytes", "8", "7"),
        ("/workload/element_bytes", "1000", "1001"),
    ];
    let base = Scenario::quiet("Ends", 3);
    for (path, within, beyond) in ends {
        assert!(Change::new(path, within).apply(&base).is_ok(), "{path}");
        let error = Change::new(path, beyond).apply(&base).unwrap_err();
        let start = format!("{}: must be", path[1..].replace('/', "."));
        assert!(error.to_string().starts_with(&start), "{error}");
    }
}
