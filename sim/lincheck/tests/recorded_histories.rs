//! Histories that were recorded from real systems, with their known verdicts. They are not kept
//! here: the feature `traces` says that they are at hand.
#![allow(
    clippy::unwrap_used,
    reason = "a test that cannot be set up has failed"
)]

use std::assert_matches;
use std::path::{Path, PathBuf};

use quorate_lincheck::format::{Format, Recorded};
use quorate_lincheck::{DEFAULT_STEPS, Verdict};

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../shared/data/histories")
}

#[test]
fn every_recorded_history_has_its_known_verdict() {
    let json = std::fs::read(folder().join("expected.json")).unwrap();
    let json: serde_json::Value = serde_json::from_slice(&json).unwrap();
    let expected = json["expected_linearizable"].as_object().unwrap();
    assert_eq!(expected.len(), 24);
    for (name, linearizable) in expected {
        let text = std::fs::read_to_string(folder().join(name)).unwrap();
        let format = Format::guess(&text).unwrap();
        let report = Recorded::read(&text, format).unwrap().check(DEFAULT_STEPS);
        let found = report.verdict == Verdict::Linearizable;
        assert_eq!(Some(found), linearizable.as_bool(), "{name}: {report:?}");
        let undecided = matches!(report.verdict, Verdict::Undecided { .. });
        assert!(!undecided, "{name} in {} steps", report.steps);
    }
}

/// Fifty clients append to ten keys, and overwrite them now and then.
#[test]
fn a_hard_history_and_each_of_its_keys_take_few_steps() {
    let text = std::fs::read_to_string(folder().join("../hard-histories/kv_c50-bad.txt")).unwrap();
    let keys = (0..10).map(|key| format!(":key \"{key}\""));
    for part in keys.chain([String::new()]) {
        let lines: Vec<&str> = text.lines().filter(|line| line.contains(&part)).collect();
        let recorded = Recorded::read(&lines.join("\n"), Format::KeyValue).unwrap();
        let report = recorded.check(DEFAULT_STEPS);
        assert_matches!(report.verdict, Verdict::NotLinearizable(_), "{part}");
        assert!(report.steps < 50_000, "{part}: {} steps", report.steps);
    }
}
