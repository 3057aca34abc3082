//! Tells from the words in a metric's name what it measures.

use super::{plain, requests_in};
use crate::mapping::{MetricMapping, Source};

/// Words for a request.
const REQUESTS: &str = "request requests req reqs rq hits httprequests";
/// Words that make a metric measure something other than all of the work.
const OTHER: &str = "error errors err errs fail failed failure failures 3xx 4xx 5xx 429 500 503 bytes byte bits kb mb \
    p50 p75 p90 p95 p99 percentile quantile bucket cpu memory mem gpu token tokens ratio percent percentage pct \
    utilization dropped rejected denied blocked throttled timeout timeouts retry retries slow limit max capacity age \
    oldest dead dlq deadletter cache resource pull overflow cancelled canceled client outbound outgoing egress";
/// Words for a duration. They are harmless only in the count of a histogram, or after `per`.
const DURATIONS: &str = "latency duration time seconds second milliseconds millis ms";
/// Words that show that `requests` are those of a service.
const PROTOCOLS: &str =
    "http https grpc api web app nginx istio traefik envoy haproxy ingress server apache kong";
/// Words for a proxy, whose series are not those of the scaled replicas.
const PROXIES: &str = "ingress traefik haproxy kong envoy alb elb loadbalancing gateway trace";

/// The words of a name in lower case, split at punctuation and in `camelCase`.
pub(super) struct Words(Vec<String>);

impl Words {
    pub(super) fn of(name: &str) -> Self {
        let mut spaced = String::new();
        let mut previous = ' ';
        for c in name.chars() {
            if previous.is_ascii_lowercase() && c.is_ascii_uppercase() {
                spaced.push(' ');
            }
            spaced.push(c.to_ascii_lowercase());
            previous = c;
        }
        let words = spaced.split(|c: char| !c.is_ascii_alphanumeric());
        Self(
            words
                .filter(|word| !word.is_empty())
                .map(str::to_owned)
                .collect(),
        )
    }

    /// Whether the name has any of the space-separated words.
    pub(super) fn has(&self, words: &str) -> bool {
        self.0.iter().any(|word| is_among(word, words))
    }

    /// Whether the name has `first`, followed by any of `words`.
    fn has_pair(&self, first: &str, words: &str) -> bool {
        let mut pairs = self.0.array_windows();
        pairs.any(|[word, next]| word == first && is_among(next, words))
    }

    fn ends_with(&self, words: &str) -> bool {
        self.0.last().is_some_and(|last| is_among(last, words))
    }

    pub(super) fn is_of_proxy(&self) -> bool {
        self.has(PROXIES)
    }

    /// Whether this is a counter that grows by one with each request.
    pub(super) fn counts_requests(&self) -> bool {
        let is_about_requests = self.has(REQUESTS)
            || self.has("http") && self.has("server") && self.ends_with("count")
            || self.has_pair("server", "handled started") && self.has("grpc");
        let is_histogram = self.has(DURATIONS) || self.has("size length");
        is_about_requests
            && !self.has(OTHER)
            && !self.has("sum active pending waiting queued current flight inflight progress")
            && (!is_histogram || self.ends_with("count"))
    }

    /// The meaning of a gauge whose name states it.
    pub(super) fn gauge(&self) -> Option<MetricMapping> {
        if self.has(OTHER) {
            return None;
        }
        let meaning = match self.seconds_of_rate() {
            Some(seconds) if !self.has("latency duration time size sum") => requests_in(seconds),
            _ if self.has(DURATIONS) => return None,
            _ if self.is_concurrency() => plain(Source::Concurrency),
            _ if self.is_queue() => plain(Source::Queue),
            _ => return None,
        };
        let is_share = self.has_pair("per", "pod replica instance target task");
        Some(if is_share {
            meaning.per_replica()
        } else {
            meaning
        })
    }

    /// For a request rate, the number of seconds that it refers to.
    fn seconds_of_rate(&self) -> Option<u64> {
        // Recording rules end in `rate5m` and the like, which is the range of a rate per second.
        let is_rate = |word: &String| {
            let range = word.strip_prefix("rate").or(word.strip_prefix("irate"));
            range.is_some_and(|range| range.is_empty() || range.starts_with(char::is_numeric))
        };
        if self.has("rpm qpm") {
            Some(60)
        } else if self.has("rps qps tps reqps") {
            Some(1)
        } else if !self.has(REQUESTS) && !self.has("queries transactions calls") {
            None
        } else if self.has_pair("per", "minute min m") {
            Some(60)
        } else if self.has_pair("per", "hour h") {
            Some(3_600)
        } else {
            let is_per_second = self.has_pair("per", "second sec s") || self.has("persecond");
            (is_per_second || self.0.iter().any(is_rate)).then_some(1)
        }
    }

    fn is_concurrency(&self) -> bool {
        let is_open = self.has("active concurrent outstanding current running ongoing inprogress")
            || self.has_pair("in", "progress");
        self.has("concurrency inflight")
            || self.has_pair("in", "flight")
            || is_open && self.has(REQUESTS)
    }

    fn is_queue(&self) -> bool {
        let is_queued = self.has("queue queues sqs rabbitmq");
        // Counters of the messages that went through a queue are not its length.
        let is_flow = self.has(
            "rate per total published delivered sent received deleted processed consumers not delayed unacked \
             unacknowledged",
        );
        !is_flow
            && (is_queued && self.has("length len size depth messages ready waiting pending")
                || self.has("lag") && self.has("kafka consumer consumergroup")
                || self.has("messages") && self.has("undelivered visible pending")
                || self.has("backlog queuelength queuedepth queuesize"))
    }
}

/// The meaning of a metric that an adapter serves to Kubernetes.
///
/// The Prometheus adapter serves the counter `http_requests_total` as the rate `http_requests`, and the Stackdriver
/// adapter serves a `request_count` as a rate too.
pub(super) fn of_adapter(name: &str) -> Option<MetricMapping> {
    let words = Words::of(name);
    let is_converted = words.ends_with("requests") && words.has(PROTOCOLS)
        || words.has("googleapis") && words.has_pair("request", "count");
    words
        .gauge()
        .or_else(|| (is_converted && words.counts_requests()).then(|| plain(Source::Rate)))
}

/// Whether a label with this value, or with a value that matches this pattern, selects only failed requests.
pub(super) fn is_failure_filter(label: &str, value: &str) -> bool {
    let is_outcome =
        Words::of(label).has("status code statuscode outcome result error success class");
    let value = value.to_ascii_lowercase();
    let pattern = value.trim_start_matches(['^', '(', '[']);
    let has_success = pattern.starts_with(['1', '2', '.', '*'])
        || pattern.contains("|2")
        || matches!(pattern, "ok" | "success");
    is_outcome && !has_success
}

fn is_among(word: &str, words: &str) -> bool {
    words.split(' ').any(|known| known == word)
}
