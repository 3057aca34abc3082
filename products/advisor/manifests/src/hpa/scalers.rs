//! The metadata fields in which each of KEDA's scalers takes its target and its activation value.
//!
//! Source: `schema/generated/scalers-schema.yaml` and `pkg/scalers` of KEDA.

/// The fields of the scalers that share a row of [`SCALERS`].
struct Scaler {
    /// The trigger types, separated by spaces.
    kinds: &'static str,
    /// The fields that can hold the target, in order of precedence.
    targets: &'static str,
    /// The default target, or 0 if a target is required.
    default: u8,
    /// The activation field. If empty, it is `activation` followed by the target's field.
    activation: &'static str,
}

const fn row(
    kinds: &'static str,
    targets: &'static str,
    default: u8,
    activation: &'static str,
) -> Scaler {
    Scaler {
        kinds,
        targets,
        default,
        activation,
    }
}

#[rustfmt::skip]
const SCALERS: &[Scaler] = &[
    row("activemq", "targetQueueSize", 10, ""),
    row("apache-kafka kafka liiklus nats-jetstream", "lagThreshold", 10, ""),
    row("arangodb couchdb mongodb mysql", "queryValue", 0, ""),
    row("artemis-queue", "queueLength", 10, ""),
    row("aws-cloudwatch huawei-cloudeye", "targetMetricValue", 0, ""),
    row("aws-dynamodb azure-monitor elasticsearch metrics-api mssql splunk-observability", "targetValue", 0, ""),
    row("aws-dynamodb-streams aws-kinesis-stream", "shardCount", 2, ""),
    row("aws-sqs-queue azure-queue", "queueLength", 5, ""),
    row("azure-blob", "blobCount", 5, ""),
    row("azure-data-explorer azure-log-analytics dynatrace loki new-relic openstack-metric", "threshold", 0, ""),
    row("azure-eventhub", "unprocessedEventThreshold", 64, ""),
    row("azure-pipelines", "targetPipelinesQueueLength", 1, ""),
    row("azure-servicebus", "messageCount", 5, ""),
    row("beanstalkd etcd kubernetes-workload", "value", 0, ""),
    row("cassandra postgresql solr", "targetQueryValue", 0, ""),
    row("datadog", "queryValue targetValue", 0, ""),
    row("forgejo-runner", "", 1, ""),
    row("gcp-cloudtasks", "value", 100, ""),
    row("gcp-pubsub", "subscriptionSize value", 10, "activationValue"),
    row("gcp-stackdriver", "targetValue", 5, ""),
    row("gcp-storage", "targetObjectCount", 100, ""),
    row("github-runner", "targetWorkflowQueueLength", 1, ""),
    row("graphite", "threshold", 100, ""),
    row("ibmmq", "queueDepth", 20, ""),
    row("influxdb", "thresholdValue", 0, ""),
    row("nsq", "depthThreshold", 10, ""),
    row("openstack-swift", "objectCount", 2, ""),
    row("predictkube prometheus sumologic", "threshold", 0, ""),
    row("pulsar", "msgBacklog msgBacklogThreshold", 10, "activationMsgBacklogThreshold"),
    row("rabbitmq", "value queueLength", 20, "activationValue"),
    row("redis redis-cluster redis-sentinel", "listLength", 5, ""),
    row(REDIS_STREAMS, "lagCount pendingEntriesCount", 5, "activationLagCount"),
    row("selenium-grid", "", 1, "activationThreshold"),
    row("solace-direct-messaging", SOLACE_RATES, 0, ""),
    row("solace-event-queue", "messageCountTarget messageSpoolUsageTarget messageReceiveRateTarget", 0, ""),
    row("solarwinds splunk", "targetValue", 0, "activationValue"),
    row("temporal", "targetQueueSize", 5, ""),
];

const REDIS_STREAMS: &str = "redis-streams redis-cluster-streams redis-sentinel-streams";
const SOLACE_RATES: &str = "aggregatedClientTxMsgRateTarget aggregatedClientTxByteRateTarget \
    aggregatedClientAverageTxMsgRateTarget aggregatedClientAverageTxByteRateTarget";

/// The fields that are tried for any other scaler, such as an external one.
const OTHER: Scaler = row(
    "",
    "threshold targetValue value lagThreshold queueLength targetQueryValue queryValue",
    0,
    "",
);

fn scaler(kind: &str) -> &'static Scaler {
    let is_it = |scaler: &&Scaler| scaler.kinds.split(' ').any(|known| known == kind);
    SCALERS.iter().find(is_it).unwrap_or(&OTHER)
}

/// The fields that can hold the target of a `kind` trigger. `has` says whether its metadata sets a field.
pub(super) fn target_fields(
    kind: &str,
    has: &dyn Fn(&str) -> bool,
) -> std::str::SplitWhitespace<'static> {
    let scaler = scaler(kind);
    if scaler.kinds == REDIS_STREAMS && !has("consumerGroup") {
        return "streamLength".split_whitespace();
    }
    scaler.targets.split_whitespace()
}

/// The field that holds the target of a `kind` trigger, or that would override its default target.
pub(crate) fn target_field(kind: &str, has: &dyn Fn(&str) -> bool) -> Option<&'static str> {
    let mut fields = target_fields(kind, has);
    let set = fields.clone().find(|field| has(field));
    set.or_else(|| default_target(kind).and_then(|_| fields.next_back()))
}

/// The target of a `kind` trigger whose metadata sets none.
pub(crate) fn default_target(kind: &str) -> Option<i64> {
    Some(scaler(kind).default.into()).filter(|&target| target > 0)
}

/// The activation field of a `kind` trigger whose target is in the field `target`.
pub(super) fn activation_field(kind: &str, target: Option<&str>) -> Option<String> {
    match scaler(kind).activation {
        "" => {
            let (first, rest) = target?.split_at(1);
            Some(format!("activation{}{rest}", first.to_ascii_uppercase()))
        }
        field => Some(field.to_owned()),
    }
}

/// The activation value of a `kind` trigger whose metadata sets none.
pub(super) fn default_activation(kind: &str) -> i64 {
    if kind == "artemis-queue" { 10 } else { 0 }
}
