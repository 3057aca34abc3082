//! Recognizes columns by their names.

use super::choices::TimeUnit;

/// Names of columns with a time, in small letters; the first ones win.
const TIMES: [&str; 9] = [
    "period",
    "timestamp",
    "time",
    "date",
    "datetime",
    "ts",
    "_time",
    "timebucket",
    "time_bucket",
];
/// Names of columns with the load, in small letters; the first ones win.
const LOADS: [&str; 7] = [
    "requests",
    "hits",
    "count",
    "value",
    "_value",
    "requestcount",
    "invocations",
];
/// What a column with the load may have in its name, and what it has not.
const OF_LOAD: [&str; 9] = [
    "requests",
    "req/",
    "hits",
    "invocation",
    "rps",
    "qps",
    "throughput",
    "transactions",
    "visits",
];
const NOT_OF_LOAD: [&str; 14] = [
    "fail", "error", "byte", "size", "latency", "duration", "time", "percent", "%", "average",
    "avg", "median", "total", "4xx",
];
/// Columns that number the rows, or are parts of a date.
const NUMBERINGS: [&str; 14] = [
    "id", "#", "no", "nr", "index", "row", "", "year", "month", "day", "hour", "minute", "weekday",
    "week",
];
/// Labels that tell series apart.
const LABELS: [&str; 18] = [
    "series",
    "instance",
    "host",
    "hostname",
    "server",
    "pod",
    "node",
    "metric",
    "service",
    "job",
    "container",
    "region",
    "zone",
    "name",
    "target",
    "queue",
    "_field",
    "app",
];

/// How surely a column with this name has the time; less is surer.
pub(crate) fn rank_of_time(name: &str) -> usize {
    let name = name.to_ascii_lowercase();
    let known = TIMES.iter().position(|known| *known == name);
    known.unwrap_or_else(|| {
        let hints = ["time", "date", "epoch", "start", "datum", "zeit"];
        TIMES.len() + usize::from(!hints.iter().any(|hint| name.contains(hint)))
    })
}

/// Whether the name is that of a time.
pub(crate) fn is_time(name: &str) -> bool {
    rank_of_time(name) <= TIMES.len() && !is_outcome(name)
}

/// Whether the name is that of something that a load test measures, such as `Response Time` or `Failure Count`.
pub(crate) fn is_outcome(name: &str) -> bool {
    has_word(
        name,
        &["response", "latency", "failure", "failures", "errors"],
    )
}

/// Whether the whole name says that the column counts time from the start.
pub(crate) fn is_offset(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    name == "offset"
        || TimeUnit::ALL
            .iter()
            .any(|unit| unit.names()[..2].contains(&&*name))
}

/// How surely a column with this name has the load; less is surer, `None` is no hint.
pub(crate) fn rank_of_load(name: &str) -> Option<usize> {
    let is_counted = counts_requests(name);
    let name = name.to_ascii_lowercase();
    let has = |words: &[&str]| words.iter().any(|word| name.contains(word));
    let known = LOADS.iter().position(|known| *known == name);
    // Names such as `Requests/s` and `http_requests` come after those that say nothing else.
    known.or_else(|| (is_counted && !has(&NOT_OF_LOAD)).then_some(LOADS.len()))
}

/// Whether the name is that of a number of requests, unlike `request_id`, `requested_scale` or `cpu_requests`.
pub(crate) fn counts_requests(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    let amounts = [
        "count", "cnt", "rate", "per", "s", "sec", "num", "number", "volume", "total", "sum",
    ];
    let is_amount = has_word(name, &["request", "req"]) && has_word(name, &amounts);
    let is_named = LOADS.contains(&&*lower)
        || lower.ends_with("request")
        || OF_LOAD.iter().any(|word| lower.contains(word));
    (is_amount || is_named) && !has_word(name, &["cpu", "memory"]) && other_quantity(name).is_none()
}

/// Whether the name is that of a recorded number of replicas.
pub fn counts_replicas(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    let has = |words: &[&str]| words.iter().any(|word| name.contains(word));
    has(&[
        "replicas",
        "pods",
        "instances",
        "tasks",
        "nodes",
        "replica_count",
        "pod_count",
    ]) && !has(&["min", "max", "per", "cpu", "core", "unavailable"])
        && !name.starts_with("earlier_")
}

/// What a column measures, if its name says that it is not a load.
pub(crate) fn other_quantity(name: &str) -> Option<&'static str> {
    let has = |words: &[&str]| has_word(name, words);
    let is_duration = has(&[
        "latency",
        "duration",
        "elapsed",
        "ms",
        "rtt",
        "ttfb",
        "responsetime",
        "antwortzeit",
        "latenz",
        "latence",
        "latencia",
        "latência",
    ]) || has(&["time"]) && has(&["response", "request", "taken", "processing"]);
    // The count of a latency histogram is a number of requests.
    if is_duration && !has(&["count", "hits", "cpu"]) {
        Some("a response time")
    } else if has(&["replicas"]) {
        Some("a fleet size")
    } else {
        let is_status = words(name)
            .last()
            .is_some_and(|word| word == "status" || word == "code");
        (is_status && !has(&["by"])).then_some("a status code")
    }
}

/// Whether the name is that of something that a log records about each request.
pub(crate) fn describes_request(name: &str) -> bool {
    let words = [
        "bytes", "size", "length", "tokens", "id", "pid", "port", "level",
    ];
    other_quantity(name).is_some() || has_word(name, &words)
}

/// The unit in the name of a time column, such as `minute` or `timestamp_ms`.
pub(crate) fn unit_of_time(name: &str) -> Option<TimeUnit> {
    TimeUnit::ALL
        .into_iter()
        .find(|unit| has_word(name, unit.names()))
}

/// The power of ten in a name such as `requests (thousands)`, or 0.
pub(crate) fn power(name: &str) -> i32 {
    let name = name
        .to_ascii_lowercase()
        .replace('[', "(")
        .replace(']', ")");
    let words = words(&name);
    let is_named = |names: &[&str]| {
        // `errors per million` is a share.
        let at = words.iter().position(|word| names.contains(&word.as_str()));
        at.is_some_and(|at| at == 0 || words[at - 1] != "per")
    };
    // The last is the one before it, in a file that is not in UTF-8.
    let signs = [
        "(k)",
        "(k/",
        "(000)",
        "(000s)",
        "('000)",
        "('000s)",
        "(1000s)",
        "(x1000)",
        "(x 1000)",
        "(×1000)",
        "(\u{fffd}1000)",
    ];
    if is_named(&["thousand", "thousands", "krps", "kqps"])
        || signs.iter().any(|sign| name.contains(sign))
    {
        3
    } else if is_named(&["million", "millions"]) {
        6
    } else if is_named(&["billion", "billions"]) {
        9
    } else {
        0
    }
}

pub(crate) fn has_word(name: &str, wanted: &[&str]) -> bool {
    words(name)
        .iter()
        .any(|word| wanted.contains(&word.as_str()))
}

/// The words of a name in lower case, split at punctuation and in `camelCase`.
pub(crate) fn words(name: &str) -> Vec<String> {
    let mut words: Vec<String> = Vec::new();
    let mut previous = ' ';
    for next in name.chars() {
        let continues = previous.is_alphabetic()
            && !(previous.is_ascii_lowercase() && next.is_ascii_uppercase());
        match words.last_mut() {
            _ if !next.is_alphanumeric() => {}
            Some(word) if continues => word.push(next.to_ascii_lowercase()),
            _ => words.push(next.to_ascii_lowercase().into()),
        }
        previous = next;
    }
    words
}

/// Whether the name is that of a column that numbers rows.
pub(crate) fn is_numbering(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    NUMBERINGS.contains(&&*name) || name.ends_with("_id") || name.starts_with("unnamed")
}

/// Whether the name is that of a column with hours of a day.
pub(crate) fn is_hour(name: &str) -> bool {
    ["hour", "hr", "stunde", "heure", "hora"].contains(&&*name.to_ascii_lowercase())
}

/// Whether the name is that of a label.
pub(crate) fn is_label(name: &str) -> bool {
    LABELS.contains(&&*name.to_ascii_lowercase())
}

/// Whether the name is that of a sum of other columns.
pub(crate) fn is_total(name: &str) -> bool {
    [
        "total",
        "sum",
        "all",
        "overall",
        "gesamt",
        "summe",
        "aggregated",
    ]
    .contains(&&*name.to_ascii_lowercase())
}

/// Whether a cell in the place of a time ends a table: a total, or how many rows there were.
pub(crate) fn is_end(cell: &str) -> bool {
    let cell = cell.to_ascii_lowercase();
    let words = [
        "total", "sum", "average", "avg", "mean", "gesamt", "mittel", "rows", "end of",
    ];
    cell.is_empty() || words.iter().any(|word| cell.contains(word))
}

/// Whether a cell starts an annotation row of `InfluxDB`.
pub(crate) fn is_annotation(cell: &str) -> bool {
    matches!(cell, "#group" | "#datatype" | "#default")
}

/// Whether a cell starts a line about the table, such as `#Date:` in a W3C log. Such lines may recur between rows.
pub(crate) fn is_directive(cell: &str) -> bool {
    is_annotation(cell) || cell.starts_with('#') && cell.ends_with(':')
}

/// Whether a cell or a line is the fence around the data in a Markdown file.
pub(crate) fn is_fence(text: &[u8]) -> bool {
    text.starts_with(b"```") || text.starts_with(b"~~~")
}

/// The labels in a name such as `requests{instance="web-1"}`.
pub(crate) fn labels(name: &str) -> Vec<(String, String)> {
    let Some(labels) = name
        .split_once('{')
        .and_then(|(_, rest)| rest.strip_suffix('}'))
    else {
        return Vec::new();
    };
    let pair = |label: &str| {
        let (name, value) = label.split_once('=')?;
        Some((
            name.trim().to_owned(),
            value.trim().trim_matches('"').to_owned(),
        ))
    };
    labels.split(',').filter_map(pair).collect()
}

/// Whether this is the name of a counter that only grows.
pub(crate) fn is_counter(name: &str) -> bool {
    let metric = name.split('{').next().unwrap_or_default();
    ["_total", "_count", "_sum", "_bucket"]
        .iter()
        .any(|end| metric.ends_with(end))
}
