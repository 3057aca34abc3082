//! The columns that a recording has besides its load.

use std::fmt::Write as _;

use quorate_recordings::{Choice, Choices, Meaning, TextFile};
use serde_json::json;

use crate::support::{open, opened, requests};

/// The whole values of a column, with -1 for a gap.
#[track_caller]
fn column(text: &str, name: &str, choices: &Choices) -> Vec<i64> {
    let opened = open(text.as_bytes(), choices).unwrap();
    let values = opened
        .column(name, &mut TextFile::from_text(text), choices)
        .unwrap();
    assert_eq!(values.len(), opened.trace.rows().len());
    let whole = |value: Option<u64>| value.map_or(-1, |milli| milli.cast_signed() / 1_000);
    values.into_iter().map(whole).collect()
}

#[test]
fn other_columns_are_gauges_on_the_rows_of_the_load() {
    let text = "time,replicas,requests,cpu,lag/s\n08:00,2,60,,0\n08:01,3,,50%,0\n08:02,4,90,60%,7\n08:03,5,30,0%,\n";
    let (opened, choices) = (opened(text), Choices::default());
    assert_eq!(requests(&opened), [60, 90, 30]);
    assert_eq!(opened.columns(), ["replicas", "cpu", "lag/s"]);
    assert_eq!(column(text, "Replicas", &choices), [2, 4, 5]);
    assert_eq!(column(text, "cpu", &choices), [-1, 60, 0]);
    assert_eq!(column(text, "lag/s", &choices), [0, 7, -1]);
    let increases = choices.clone().with(Choice::Numbers(Meaning::Increases));
    assert_eq!(column(text, "replicas", &increases), [2, 4]);
    let error = opened
        .column("memory", &mut TextFile::from_text(text), &choices)
        .unwrap_err();
    assert!(
        error.to_string().contains("it has replicas, cpu"),
        "{error}"
    );
    let objects = r#"[{"time": "08:01", "requests": 5, "lag": 2}, {"time": "08:00", "requests": 6, "lag": 1}]"#;
    assert_eq!(column(objects, "lag", &choices), [1, 2]);
}

#[test]
fn columns_follow_rows_that_were_aligned_or_grouped() {
    let table = |seconds: &[u64]| {
        let mut text = "time,requests,lag\n".to_owned();
        for (lag, second) in seconds.iter().enumerate() {
            writeln!(text, "{},5,{}", 1_750_000_000 + second, 2 * lag).unwrap();
        }
        text
    };
    let jittered = table(&[0, 58, 121, 179, 238, 300]);
    assert_eq!(
        column(&jittered, "lag", &Choices::default()),
        [0, 2, 4, 6, 8, 10]
    );
    let irregular = table(&[0, 7, 20, 61, 64, 110, 121, 150, 170, 181]);
    let counts = Choices::default().with(Choice::Numbers(Meaning::Counts));
    assert_eq!(column(&irregular, "lag", &counts), [2, 8, 14, 18]);
}

#[test]
fn artillery_reports_the_requests_that_were_sent() {
    let period = |second: u64, counters| {
        let start = (1_750_000_000 + second) * 1_000;
        json!({"period": start.to_string(), "counters": counters, "summaries": {"http.response_time": {"count": 3}}})
    };
    let report = json!({"aggregate": {}, "intermediate": [
        period(0, json!({"http.requests": 40, "http.responses": 3})),
        period(20, json!({"http.responses": 3})),
        period(10, json!({"http.requests": 90, "http.responses": 3})),
    ]});
    assert_eq!(requests(&opened(&report.to_string())), [40, 90, 0]);
    let older = |time: &str, sent: u64| {
        let rps = json!({"count": sent, "mean": 1});
        json!({"timestamp": time, "requestsCompleted": 3, "rps": rps, "counters": {}})
    };
    let report = json!({"intermediate": [older("2020-03-05T01:18:24Z", 40), older("2020-03-05T01:18:34Z", 90)]});
    assert_eq!(requests(&opened(&report.to_string())), [40, 90]);
}
