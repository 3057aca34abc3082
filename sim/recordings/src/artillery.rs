//! Reads the JSON report of the load generator Artillery.
//!
//! The load is the number of requests that were sent. The report also counts responses and response times, but those
//! numbers fall when the service fails.

use serde_json::{Map, Value};

use super::objects::Objects;
use super::{Choices, Found, OpenError};

/// The counters of sent requests, for each of Artillery's engines. The first that a report has is the load.
const COUNTERS: [&str; 5] = [
    "http.requests",
    "engine.http.requests",
    "browser.http_requests",
    "socketio.emit",
    "websocket.messages_sent",
];
/// The field in which version 1 counts the requests that it sent.
const VERSION_1: &str = "rps.count";

/// Returns `None` if `report` is not Artillery's.
pub(crate) fn read(report: &Value, choices: &Choices) -> Option<Result<Found, OpenError>> {
    let mut periods: Vec<&Value> = report.get("intermediate")?.as_array()?.iter().collect();
    let has = |name: &&str| periods.iter().any(|period| count(period, name).is_some());
    let load = COUNTERS.into_iter().chain([VERSION_1]).find(has)?;
    // Version 2 writes the start of a period in milliseconds, as a number or as a string.
    let start = |period: &Value| {
        let start = &period["period"];
        start.as_u64().or_else(|| start.as_str()?.parse().ok())
    };
    quorate_traces::arithmetic::sort_by(&mut periods, |a, b| start(a).cmp(&start(b)));
    let mut objects = Objects::default();
    for period in periods {
        let mut row: Map<String, Value> = period.as_object()?.clone();
        // A period omits the counters that stayed at zero.
        row.insert(load.to_owned(), count(period, load).unwrap_or(0).into());
        objects.push(1, row.into());
    }
    let mut choices = choices.clone();
    choices.column.get_or_insert_with(|| load.to_owned());
    Some(objects.read(&choices).map(|found| Found {
        load: format!("{} of the Artillery report", found.load),
        ..found
    }))
}

fn count(period: &Value, name: &str) -> Option<u64> {
    match name {
        VERSION_1 => period["rps"]["count"].as_u64(),
        _ => period["counters"][name].as_u64(),
    }
}
