//! What monitoring systems answer in JSON: the same three hours from each.

use quorate_base::Micros;
use quorate_recordings::{Choices, TextFile};

use crate::support::{assert_noted, opened};

/// Thousandths of requests in the hours from 2025-06-16 08:00 on.
fn read(text: &str) -> Vec<u64> {
    let opened = quorate_recordings::open(
        "answer.json",
        &mut TextFile::from_text(text),
        &Choices::default(),
        &mut |_| {},
    );
    let trace = opened
        .unwrap_or_else(|error| panic!("{error}\n{text}"))
        .trace;
    assert_eq!(trace.start().to_string(), "2025-06-16T08:00:00", "{text}");
    assert_eq!(trace.step(), Micros::from_secs(3_600), "{text}");
    trace.rows().iter().map(|row| row.count_milli).collect()
}

#[test]
fn counts_in_every_system() {
    for text in [
        // CloudWatch: points in no order, and newest first.
        r#"{"Label": "RequestCount", "Datapoints": [
            {"Timestamp": "2025-06-16T10:00:00+00:00", "Sum": 7.0, "Unit": "Count"},
            {"Timestamp": "2025-06-16T08:00:00+00:00", "Sum": 3.0, "Unit": "Count"},
            {"Timestamp": "2025-06-16T09:00:00+00:00", "Sum": 5.0, "Unit": "Count"}]}"#,
        r#"{"MetricDataResults": [{"Id": "m1", "Label": "RequestCount", "StatusCode": "Complete",
            "Timestamps": ["2025-06-16T10:00:00+00:00", "2025-06-16T09:00:00+00:00", "2025-06-16T08:00:00+00:00"],
            "Values": [7.0, 5.0, 3.0]}]}"#,
        r#"{"status": "ok", "values": [], "series": [{"metric": "shop.requests", "tag_set": ["env:prod"], "interval": 3600,
            "pointlist": [[1750060800000.0, 3.0], [1750064400000.0, 5.0], [1750068000000.0, 7.0]]}]}"#,
        r#"{"data": {"type": "timeseries_response", "attributes": {"series": [{"group_tags": ["env:prod"]}],
            "times": [1750060800000, 1750064400000, 1750068000000], "values": [[3, 5, 7]]}}}"#,
        r#"{"interval": "PT1H", "value": [{"name": {"value": "Requests"}, "unit": "Count", "timeseries": [
            {"metadatavalues": [], "data": [{"timeStamp": "2025-06-16T08:00:00Z", "total": 3.0},
            {"timeStamp": "2025-06-16T09:00:00Z", "total": 5.0}, {"timeStamp": "2025-06-16T10:00:00Z", "total": 7.0},
            {"timeStamp": "2025-06-16T11:00:00Z"}]}]}]}"#,
        r#"{"timeSeries": [{"metric": {"type": "loadbalancing.googleapis.com/https/request_count"}, "metricKind":
            "DELTA", "valueType": "INT64", "points": [
            {"interval": {"startTime": "2025-06-16T10:00:00Z", "endTime": "2025-06-16T11:00:00Z"}, "value": {"int64Value": "7"}},
            {"interval": {"startTime": "2025-06-16T09:00:00Z", "endTime": "2025-06-16T10:00:00Z"}, "value": {"int64Value": "5"}},
            {"interval": {"startTime": "2025-06-16T08:00:00Z", "endTime": "2025-06-16T09:00:00Z"}, "value": {"int64Value": "3"}}]}]}"#,
        r#"{"value": [{"timeseries": [{"data": [{"timeStamp": "2025-06-16T08:00:00Z", "total": null, "average": 3},
            {"timeStamp": "2025-06-16T09:00:00Z", "average": 5}, {"timeStamp": "2025-06-16T10:00:00Z", "average": 7}]}]}]}"#,
        r#"{"timeSeries": [{"metric": {}, "metricKind": "CUMULATIVE", "points": [
            {"interval": {"startTime": "2025-06-01T00:00:00Z", "endTime": "2025-06-16T11:00:00Z"}, "value": {"int64Value": "25"}},
            {"interval": {"startTime": "2025-06-01T00:00:00Z", "endTime": "2025-06-16T10:00:00Z"}, "value": {"int64Value": "18"}},
            {"interval": {"startTime": "2025-06-01T00:00:00Z", "endTime": "2025-06-16T09:00:00Z"}, "value": {"int64Value": "13"}},
            {"interval": {"startTime": "2025-06-01T00:00:00Z", "endTime": "2025-06-16T08:00:00Z"}, "value": {"int64Value": "10"}}]}]}"#,
        r#"{"status": "ok", "data": {"rows": [{"time": "2025061608", "views": 3}, {"time": "2025061609", "views": 5},
            {"time": "2025061610", "views": 7}]}}"#,
        r#"{"results": [{"statement_id": 0, "series": [{"name": "requests", "columns": ["time", "sum"],
            "values": [["2025-06-16T08:00:00Z", 3], ["2025-06-16T09:00:00Z", 5], ["2025-06-16T10:00:00Z", 7]]}]}]}"#,
        r#"{"took": 3, "aggregations": {"by_hour": {"buckets": [{"key_as_string": "2025-06-16T08:00:00.000Z",
            "key": 1750060800000, "doc_count": 3}, {"key": 1750064400000, "doc_count": 5},
            {"key": 1750068000000, "doc_count": 7}]}}}"#,
        r#"[{"target": "requests", "datapoints": [[3, 1750060800], [5, 1750064400], [7, 1750068000]]}]"#,
        r#"[{"time": "2025-06-16 08:00", "requests": 3}, {"time": "2025-06-16 09:00", "requests": 5},
            {"time": "2025-06-16 10:00", "requests": 7}]"#,
        "{\"time\": \"2025-06-16 08:00\", \"requests\": 3}\n{\"time\": \"2025-06-16 09:00\", \"requests\": 5}\n\
         {\"time\": \"2025-06-16 10:00\", \"requests\": 7}\n",
        "{\"time\": \"2025-06-16 08:00\", \"requests\": 3}\r{\"time\": \"2025-06-16 09:00\", \"requests\": 5}\r\
         {\"time\": \"2025-06-16 10:00\", \"requests\": 7}\r",
        "{\"time\": \"2025-06-16 08:00\", \"requests\": 3},\n{\"time\": \"2025-06-16 09:00\", \"requests\": 5},\n\
         {\"time\": \"2025-06-16 10:00\", \"requests\": 7,},",
    ] {
        assert_eq!(read(text), [3_000, 5_000, 7_000], "{text}");
    }
}

#[test]
fn a_panel_of_grafana_shows_rates() {
    let frame = r#"{"schema": {"meta": {"custom": {"resultType": "matrix"}}, "fields": [{"name": "Time", "type": "time"},
        {"name": "Value", "type": "number", "labels": {"job": "shop"}, "config": {"unit": "reqps"}}]},
        "data": {"values": [[1750060800000, 1750064400000, 1750068000000], [3, 5, 7]]}}"#;
    for text in [
        format!("[{frame}]"),
        format!("{{\"results\": {{\"A\": {{\"frames\": [{frame}]}}}}}}"),
    ] {
        assert_eq!(read(&text), [10_800_000, 18_000_000, 25_200_000]);
    }
}

#[test]
fn requests_of_k6_are_counted() {
    let point = |metric: &str, second: u32| {
        format!(
            "{{\"metric\":\"{metric}\",\"type\":\"Point\",\"data\":{{\"time\":\"2025-06-16T08:00:0{second}.12Z\",\
             \"value\":1,\"tags\":{{\"status\":\"200\"}}}}}}\n"
        )
    };
    let text = "{\"type\":\"Metric\",\"data\":{\"name\":\"http_reqs\",\"type\":\"counter\"},\"metric\":\"http_reqs\"}\n"
        .to_owned()
        + &point("http_reqs", 0)
        + &point("http_req_duration", 0)
        + &point("http_reqs", 0)
        + &point("http_reqs", 2);
    let opened = quorate_recordings::open(
        "k6.json",
        &mut TextFile::from_text(&text),
        &Choices::default(),
        &mut |_| {},
    )
    .unwrap();
    let counts: Vec<u64> = opened
        .trace
        .rows()
        .iter()
        .map(|row| row.count_milli)
        .collect();
    assert_eq!(counts, [2_000, 0, 1_000]);
}

#[test]
fn an_incomplete_response_gets_a_note() {
    let first =
        r#"{"Id": "a", "StatusCode": "PartialData", "Timestamps": [0, 60], "Values": [1, 2]}"#;
    let last = r#"{"Id": "a", "StatusCode": "Complete", "Timestamps": [120], "Values": [3]}"#;
    for text in [
        &*format!(r#"{{"MetricDataResults": [{first}]}}"#),
        r#"{"nextPageToken": "x", "rows": [{"time": 0, "hits": 1}, {"time": 60, "hits": 2}]}"#,
        r#"{"warnings": ["store down"], "data": {"resultType": "matrix", "result": [{"values": [[0, "1"], [60, "2"]]}]}}"#,
    ] {
        assert_noted(&opened(text), "incomplete");
    }
    let joined = opened(&format!(
        r#"{{"MetricDataResults": [{first}, {last}], "NextToken": null}}"#
    ));
    assert_eq!((joined.form.rows, joined.notes), (3, vec![]));
}
