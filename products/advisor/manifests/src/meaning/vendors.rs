//! Recognizes request counts and queue lengths in CloudWatch, Datadog, Google Cloud Monitoring and New Relic.

use super::names::{Words, is_failure_filter};
use super::{Named, plain, requests_in};
use crate::mapping::{MetricMapping, Source};
use crate::yaml::Node;

/// Collects the CloudWatch metrics that the alarms and target tracking policies below `node` name.
pub(super) fn find_cloudwatch(node: &Node, found: &mut Vec<Named>) {
    let text = |name: &str| node.text_at(&[name]);
    if let Some(name @ "ALBRequestCountPerTarget") = text("PredefinedMetricType") {
        found.push((name.to_owned(), Some(requests_in(60).per_replica())));
    }
    let name = text("MetricName").or_else(|| node.text_at(&["Metric", "MetricName"]));
    if let Some((name, statistic)) = name.zip(text("Statistic").or_else(|| text("Stat"))) {
        // Target tracking evaluates periods of one minute.
        let period = if node.field("Period").is_some() {
            text("Period")
        } else {
            Some("60")
        };
        let meaning = period.and_then(|period| cloudwatch(name, statistic, period));
        found.push((name.to_owned(), meaning));
    }
    let fields = node.entries_at(&[]).iter().map(|(_, field)| field);
    for child in fields.chain(node.items_at(&[])) {
        find_cloudwatch(child, found);
    }
}

/// The meaning of a `statistic` of the metric `name` over `period` seconds.
pub(super) fn cloudwatch(name: &str, statistic: &str, period: &str) -> Option<MetricMapping> {
    let seconds = period.parse().ok().filter(|&seconds| seconds > 0)?;
    match (name, statistic) {
        ("RequestCount", "Sum") => Some(requests_in(seconds)),
        ("RequestCountPerTarget", "Sum") => Some(requests_in(seconds).per_replica()),
        // SQS reports once a minute, so the sum of one minute is the length too.
        ("ApproximateNumberOfMessagesVisible", _)
            if matches!(
                (statistic, seconds),
                ("Average" | "Maximum" | "Minimum", _) | ("Sum", 60)
            ) =>
        {
            Some(plain(Source::Queue))
        }
        _ => None,
    }
}

/// The meaning of a query such as `sum:trace.http.request.hits{service:pay}.as_rate()`.
pub(super) fn datadog(query: &str) -> Option<MetricMapping> {
    let query: String = query.split_whitespace().collect();
    let (aggregator, rest) = query.split_once(':')?;
    let (name, rest) = rest.split_once('{')?;
    let (tags, functions) = rest.split_once('}')?;
    let mut tags = tags.split(',').filter_map(|tag| tag.split_once(':'));
    if tags.any(|(tag, value)| is_failure_filter(tag, value)) {
        return None;
    }
    let words = Words::of(name);
    let summed = functions.strip_prefix(".as_count().rollup(sum,");
    let averaged = functions.strip_prefix(".rollup(avg,");
    let seconds = |rest: Option<&str>| rest?.strip_suffix(')')?.parse().ok();
    let meaning = if functions.is_empty() || seconds(averaged).is_some() {
        words.gauge()?
    } else if !words.counts_requests() {
        return None;
    } else if functions == ".as_rate()" {
        requests_in(1)
    } else {
        requests_in(seconds(summed)?)
    };
    match aggregator {
        "sum" => Some(meaning),
        "avg" | "max" if meaning.source == Source::Queue => Some(meaning),
        "avg" if !words.is_of_proxy() => Some(meaning.per_replica()),
        _ => None,
    }
}

/// The meaning of a query such as `SELECT rate(count(*), 1 minute) FROM Transaction`.
pub(super) fn new_relic(nrql: &str) -> Option<MetricMapping> {
    let query: String = nrql.to_ascii_lowercase().split_whitespace().collect();
    let words = Words::of(nrql);
    if !query.contains("fromtransaction") || words.has("error code status duration facet filter") {
        return None;
    }
    let (_, rest) = query.split_once("selectrate(count(")?;
    let (interval, rest) = rest.split_once("),")?.1.split_once(')')?;
    let (count, unit) = interval.split_at(interval.find(char::is_alphabetic)?);
    let unit = match unit.trim_end_matches('s') {
        "second" => 1,
        "minute" => 60,
        _ => return None,
    };
    let seconds = count.parse::<u64>().ok()?.checked_mul(unit)?;
    (!rest.starts_with(['/', '*', '+', '-'])).then(|| requests_in(seconds))
}

/// The meaning of KEDA's `gcp-stackdriver` scaler with this metadata.
pub(super) fn stackdriver(metadata: &Node) -> Option<MetricMapping> {
    let field = |name: &str| metadata.text_at(&[name]);
    let filter = field("filter")?;
    if filter.contains("/num_undelivered_messages") {
        return Some(plain(Source::Queue));
    }
    let is_total = filter.contains("request_count")
        && !filter.contains("response_code")
        && field("alignmentReducer")? == "sum";
    let seconds = match field("alignmentAligner")? {
        "rate" => 1,
        "delta" | "sum" => field("alignmentPeriodSeconds")?.parse().ok()?,
        _ => return None,
    };
    is_total.then(|| requests_in(seconds))
}
