//! `quorate run --seeds`: the report, and the commands that reproduce its worst cases.

use serde_json::Value;

use crate::common::{file, json, quorate, refusal};

fn words(line: &str) -> Vec<&str> {
    line.split(' ').collect()
}

/// Runs the command of a worst case, with the scenario given separately because its path may be quoted.
fn reproduce(scenario: &str, case: &Value) -> Value {
    let command = case["command"].as_str().unwrap();
    let options = words(&command[command.find("--seed ").unwrap()..]);
    json(&[&["run", scenario, "--json"], &options[..]].concat())
}

#[test]
fn the_report_does_not_depend_on_the_threads_and_its_commands_reproduce_it() {
    let report = json(&words(
        "run leader-cut-off --seeds 6 --until 20s --jobs 3 --json",
    ));
    let serial = json(&words(
        "run --json --seeds=6 leader-cut-off --until=20s --jobs=1",
    ));
    assert_eq!(report, serial);
    assert_eq!(report["finished"], 6);
    assert_eq!(report["violations"], Value::Array(Vec::new()));
    let worst = &report["time_to_converge"];
    let start = format!(
        "quorate run leader-cut-off --seed {} --until ",
        worst["seed"]
    );
    assert!(worst["command"].as_str().unwrap().starts_with(&start));
    let run = reproduce("leader-cut-off", worst);
    assert!(run["replicas"]["distinct_sets"].as_u64().unwrap() > 1);
}

#[test]
fn expected_losses_are_listed_apart_and_do_not_fail_the_command() {
    let mut scenario = quorate_sim::Scenario::quiet("Skipped fsyncs", 3);
    scenario.disk.lying_permille = 1_000;
    scenario.faults.crash_interval = quorate::Micros::from_secs(2);
    let path = file("skipped fsyncs.json", &scenario.to_json());
    let report = json(&["run", &path, "--seeds", "3", "--seed", "7", "--json"]);
    assert_eq!(report["first_seed"], 7);
    let loss = &report["expected_losses"][0];
    assert!(
        loss["command"]
            .as_str()
            .unwrap()
            .contains(&format!("'{path}'"))
    );
    assert_eq!(
        reproduce(&path, loss)["verdict"]["invariant"],
        loss["invariant"]
    );
    let text = quorate(&["run", &path, "--seeds", "3"]).stdout;
    assert!(
        text.contains("violations    none\nexpected loss "),
        "{text}"
    );
}

#[test]
fn impossible_seed_ranges_are_refused() {
    assert!(refusal(&words("run five-nodes --seeds 0")).contains("--seeds"));
    let last = format!("run five-nodes --seeds 2 --seed {}", u64::MAX);
    assert!(refusal(&words(&last)).contains("use a smaller --seed"));
}
