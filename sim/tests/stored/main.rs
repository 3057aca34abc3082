//! Scenarios and links of released versions open, and say what they said.
//!
//! A scenario leaves out what is as usual, and a link leaves out all of it that can be. So a default is part of
//! everything that was ever stored: one that changes here would change what others wrote. If this fails for a
//! setting that a file leaves out, the default stays for the version of that file: see
//! `sim/src/scenario/migrations.rs`.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

#[path = "../../../core/tests/stored/files.rs"]
mod files;
#[path = "../../../core/tests/stored/releases.rs"]
mod releases;

use files::{Reader, Sample};
use quorate_sim::Scenario;
use serde_json::{Value, json};

const READERS: &[Reader] = &[
    ("scenario", |bytes| {
        says(&Scenario::parse(str::from_utf8(bytes).unwrap()).unwrap())
    }),
    ("link", |bytes| {
        says(&Scenario::from_fragment(str::from_utf8(bytes).unwrap()).unwrap())
    }),
];

/// As short as can be: everything is as usual.
const SHORT: &str = r#"{"version": 2, "name": "Kurz", "seed": 7, "until": 60000000, "voters": 3,
 "load": {"kind": "constant", "requests_per_second": 100},
 "autoscale": {"strategy": {"kind": "quorate"}, "guards": {"bounds": {"min_nodes": 3}}}}
"#;

/// Something of every section, and an action of every kind.
const LONG: &str = r#"{"version": 2, "name": "Alles, was geht 🔧", "seed": 18446744073709551615, "until": 90000000, "voters": 5,
 "raft": {"reads": "lease"}, "network": {"loss_permille": 10}, "disk": {"torn_permille": 300},
 "clocks": {"max_drift_ppm": 200}, "faults": {"crash_interval": 9000000}, "sets": {"prune": {"interval": 2000000}},
 "workload": {"registers_permille": 400}, "service": {"startup": 3000000},
 "load": {"kind": "flash_crowd", "base": 100, "peak": 900, "at_s": 5, "rise_s": 5, "hold_s": 10, "fall_s": 5},
 "autoscale": {"strategy": {"kind": "threshold", "cpu_up": 700}, "guards": {"bounds": {"min_nodes": 5, "max_nodes": 9}}},
 "actions": [
 {"at": 1, "do": "crash", "node": 1}, {"at": 2, "do": "restart", "node": 1}, {"at": 3, "do": "restart_empty", "node": 1},
 {"at": 4, "do": "pause", "node": 2}, {"at": 5, "do": "resume", "node": 2}, {"at": 6, "do": "isolate", "node": 3},
 {"at": 7, "do": "partition", "groups": [[1, 2, 3], [3, 4, 5]]}, {"at": 8, "do": "cut", "a": 1, "b": 1001},
 {"at": 9, "do": "cut_one_way", "from": [1], "to": [2, 3]}, {"at": 10, "do": "mend", "a": 1, "b": 2},
 {"at": 11, "do": "lossy", "a": 1, "b": 2, "permille": 300}, {"at": 12, "do": "link", "from": 1, "to": 2, "tail_mean": 4},
 {"at": 13, "do": "heal"}, {"at": 14, "do": "disk", "node": 1, "sync_max": 90000}, {"at": 15, "do": "mend_disk", "node": 1},
 {"at": 16, "do": "lose_disk", "node": 1}, {"at": 17, "do": "drift", "node": 1, "ppm": -500},
 {"at": 18, "do": "jump", "node": 1, "by": -5000000}, {"at": 19, "do": "campaign", "node": 1},
 {"at": 20, "do": "transfer", "node": 2}, {"at": 21, "do": "put", "node": 1, "key": 1, "value": 2},
 {"at": 22, "do": "get", "node": 1, "key": 1}, {"at": 23, "do": "add", "node": 1, "element": "Käse 🧀"},
 {"at": 24, "do": "remove", "node": 1, "element": "Käse 🧀"}, {"at": 25, "do": "prune", "node": 1}]}
"#;

/// The other strategies. A setting that is named here and as usual is left out by a link all the same.
const STRATEGIES: [(&str, &str); 6] = [
    ("threshold.link", r#"{"kind": "threshold"}"#),
    ("hpa.link", r#"{"kind": "hpa"}"#),
    ("kpa.link", r#"{"kind": "kpa"}"#),
    (
        "nomad.link",
        r#"{"kind": "nomad", "cooldown_micros": 120000000, "cooldown_on_scale_up_micros": 300000000,
 "on_check_error": "ignore"}"#,
    ),
    ("wpa.link", r#"{"kind": "wpa"}"#),
    ("step_scaling.link", r#"{"kind": "step_scaling"}"#),
];

#[test]
fn scenarios_and_links_say_what_they_said() {
    let [short, long] = [SHORT, LONG].map(|text| Scenario::parse(text).unwrap());
    let sample = |file, text: &str, scenario| Sample {
        file,
        bytes: text.into(),
        says: says(scenario),
    };
    let mut samples = vec![
        sample("short.link", &short.to_fragment(), &short),
        sample("long.scenario", LONG, &long),
    ];
    samples.extend(STRATEGIES.map(|(file, strategy)| {
        let mut scenario = short.clone();
        let policy = json!({ "strategy": tree(strategy), "guards": short.autoscale.guards() });
        scenario.autoscale = serde_json::from_value(policy).unwrap();
        Sample {
            file,
            bytes: scenario.to_fragment().into(),
            says: json!({ "autoscale": { "strategy": scenario.autoscale.strategy() } }),
        }
    }));
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/stored");
    files::check(folder, READERS, &samples);
}

#[test]
fn omitted_headroom_has_the_default_of_the_version_that_omitted_it() {
    let headroom = |version: u32, strategy: &str| {
        let text = SHORT
            .replace(r#""version": 2"#, &format!(r#""version": {version}"#))
            .replace(r#""kind": "quorate""#, strategy);
        // A link that is made from the opened scenario must keep its headroom too.
        let link = Scenario::parse(&text).unwrap().to_fragment();
        let settings = says(&Scenario::from_fragment(&link).unwrap());
        ["base_headroom", "relative_headroom", "error_headroom"]
            .map(|name| settings["autoscale"]["strategy"][name].as_u64().unwrap())
    };
    let omitted = r#""kind": "quorate""#;
    for version in 2..=5 {
        assert_eq!(headroom(version, omitted), [100, 100, 1_000]);
    }
    assert_eq!(headroom(6, omitted), [0, 70, 500]);
    let stated = r#""kind": "quorate", "base_headroom": 0"#;
    assert_eq!(headroom(5, stated), [0, 100, 1_000]);
}

fn tree(text: &str) -> Value {
    serde_json::from_str(text).unwrap()
}

/// Every setting, also those that are left out.
fn says(scenario: &Scenario) -> Value {
    let mut settings = serde_json::to_value(scenario).unwrap();
    settings.as_object_mut().unwrap().remove("version").unwrap();
    settings
}
