//! `quorate decide --state`: what an autoscaler did before a restart binds it afterwards.

use std::ops::Range;
use std::path::Path;

use quorate::autoscale::Strategy;
use serde_json::{Map, Value, json};

use crate::Left;
use crate::common::quorate_with;

#[test]
fn every_strategy_goes_on_with_its_memory() {
    let folder = "memory";
    Left {
        folder,
        begin,
        go_on,
    }
    .check();
}

/// A fleet of six nodes, seen twice a minute.
fn observed(kind: &str, times: Range<u64>, load: u64) -> String {
    // These two strategies take no CPU sample of a node that has just started as evidence. The stored
    // decisions are those for a fleet that is measured, so they get no start time.
    let start = (!matches!(kind, "quorate" | "threshold")).then_some(0);
    let line = |time: u64| {
        let node = json!({
            "node": 1, "count": 6, "state": "ready", "started_at_micros": start, "state_since_micros": start,
            "cpu": {"fresh": load}, "memory": {"fresh": load}, "queue": {"fresh": load / 10},
            "window_micros": 30_000_000,
        });
        json!({"at_micros": time * 30_000_000, "nodes": [node]}).to_string() + "\n"
    };
    times.map(line).collect()
}

/// It was busy and grew.
fn before(kind: &str) -> String {
    observed(kind, 0..5, 950)
        + "{\"executed\": {\"from\": 4, \"to\": 6, \"at_micros\": 120000000}}\n"
}

/// It is idle, and without a memory would shrink at once.
fn after(kind: &str) -> String {
    observed(kind, 5..8, 150)
}

fn begin(folder: &Path) -> Map<String, Value> {
    let mut next = Map::new();
    for kind in Strategy::KINDS {
        let first = decide(kind, Some(folder), &before(kind));
        let without_restart = decide(kind, None, &(before(kind) + &after(kind)));
        assert_eq!(without_restart[..first.len()], first, "{kind}");
        next.insert(kind.into(), without_restart[first.len()..].into());
    }
    next
}

fn go_on(folder: &Path) -> Map<String, Value> {
    let next = |kind: &str| {
        (
            kind.to_owned(),
            decide(kind, Some(folder), &after(kind)).into(),
        )
    };
    Strategy::KINDS.into_iter().map(next).collect()
}

/// Targets, and the rules that they are due to.
fn decide(strategy: &str, folder: Option<&Path>, input: &str) -> Vec<Value> {
    let memory = folder.map(|folder| folder.join(format!("{strategy}.json")));
    let mut arguments = vec!["decide", "--policy", strategy];
    if let Some(memory) = &memory {
        arguments.extend(["--state", memory.to_str().unwrap()]);
    }
    let ran = quorate_with(&arguments, input);
    assert_eq!((ran.code, ran.stderr.as_str()), (Some(0), ""), "{strategy}");
    let decisions = ran.stdout.lines().map(|line| {
        let decision: Value = serde_json::from_str(line).unwrap();
        json!([decision["target"], decision["binding"]])
    });
    decisions.collect()
}
