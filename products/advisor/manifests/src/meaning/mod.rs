//! Recognizes what the custom metrics of a manifest measure, so that a replay can compute them from the load.
//!
//! A wrong guess would give a plausible but false score. So a metric whose meaning or unit is uncertain gets no
//! mapping, and the user is asked for one.

mod names;
mod promql;
mod vendors;

use quorate_autoscale::Policy;

use super::choose::{Candidate, Format};
use super::import::LABEL;
use super::import::knative::Revision;
use super::yaml::Node;
use crate::mapping::{MetricMapping, Source};

/// KEDA scalers that measure the length of a work queue, whatever their metadata says.
const QUEUES: &str = "aws-sqs-queue azure-queue azure-servicebus azure-eventhub redis redis-cluster redis-sentinel \
    kafka apache-kafka nats-jetstream stan pulsar activemq artemis-queue ibmmq beanstalkd nsq gcp-cloudtasks liiklus \
    temporal";

/// A metric's name in the policy, and its meaning as a mapping without a name.
type Named = (String, Option<MetricMapping>);

/// Returns a mapping for each recognized metric that `policy` reads.
pub(super) fn mappings(candidate: &Candidate, policy: &Policy) -> Vec<MetricMapping> {
    let object = &*candidate.node;
    let mut all = Vec::new();
    match candidate.format {
        // The names come from the policy below.
        Format::Hpa | Format::Watermarks => {}
        Format::Keda => {
            let triggers = object.items_at(&["spec", "triggers"]).iter().enumerate();
            all.extend(triggers.filter_map(|(index, own)| trigger(index, own)));
        }
        Format::Knative => {
            let metric = Revision::of(object).annotation("metric");
            let name = metric
                .and_then(|own| own.text_at(&[]))
                .unwrap_or("concurrency");
            all.push((name.to_owned(), names::of_adapter(name)));
        }
        Format::Nomad => all.extend(object.entries_at(&["policy"]).iter().filter_map(check)),
        Format::Ec2 | Format::CloudFormation => vendors::find_cloudwatch(object, &mut all),
    }
    let unmeasured = crate::unmeasured::unmeasured(policy);
    if matches!(candidate.format, Format::Hpa | Format::Watermarks) {
        for name in &unmeasured {
            let meaning = names::of_adapter(name.as_str()).filter(|_| !selects_failures(object));
            all.push((name.to_string(), meaning));
        }
    }
    let mut mappings: Vec<MetricMapping> = Vec::new();
    for (name, meaning) in &all {
        let is_read = crate::unmeasured::reads_metric(policy, name)
            || unmeasured.iter().any(|own| own.as_str() == name);
        // Two alarms may sum one metric over different periods.
        let is_unanimous = all
            .iter()
            .all(|other| other.0 != *name || other.1 == *meaning);
        let is_new = mappings.iter().all(|mapping| mapping.metric != *name);
        if let Some(meaning) = meaning
            .clone()
            .filter(|_| is_read && is_unanimous && is_new)
        {
            mappings.push(MetricMapping {
                metric: name.clone(),
                ..meaning
            });
        }
    }
    mappings
}

/// The meaning of a metric that equals `source`.
fn plain(source: Source) -> MetricMapping {
    MetricMapping::new("", source)
}

/// The meaning of a metric that counts the requests of so many seconds.
fn requests_in(seconds: u64) -> MetricMapping {
    plain(Source::Rate).times(seconds.saturating_mul(1_000))
}

/// Whether a label selector in the object restricts a metric to failed requests.
fn selects_failures(node: &Node) -> bool {
    let is_failure = |(label, value): &(String, Node)| {
        names::is_failure_filter(label, value.text_at(&[]).unwrap_or_default())
    };
    let fields = node.entries_at(&[]).iter().map(|(_, field)| field);
    node.entries_at(&["matchLabels"]).iter().any(is_failure)
        || fields.chain(node.items_at(&[])).any(selects_failures)
}

fn trigger(index: usize, trigger: &Node) -> Option<Named> {
    let kind = trigger.text_at(&["type"])?;
    let name = trigger.text_at(&["name"]);
    let name = name.map_or_else(|| format!("s{index}-{kind}"), str::to_owned);
    Some((name, scaler(kind, trigger.field("metadata")?)))
}

fn scaler(kind: &str, metadata: &Node) -> Option<MetricMapping> {
    let field = |name: &str| metadata.text_at(&[name]);
    let queue_if = |is_queue: bool| is_queue.then(|| plain(Source::Queue));
    match kind {
        "prometheus" => promql::meaning(field("query")?),
        "datadog" => vendors::datadog(field("query")?),
        "new-relic" => vendors::new_relic(field("nrql")?),
        "gcp-stackdriver" => vendors::stackdriver(metadata),
        "aws-cloudwatch" if field("expression").is_none() => vendors::cloudwatch(
            field("metricName")?,
            field("metricStat").unwrap_or("Average"),
            field("metricStatPeriod").unwrap_or("300"),
        ),
        "rabbitmq" => match field("mode").unwrap_or("QueueLength") {
            "MessageRate" => Some(plain(Source::Rate)),
            mode => queue_if(mode == "QueueLength"),
        },
        "gcp-pubsub" => queue_if(
            field("topicName").is_none()
                && matches!(
                    field("mode"),
                    None | Some("SubscriptionSize" | "NumUndeliveredMessages")
                ),
        ),
        // A stream keeps its processed entries, so its length is not a backlog.
        "redis-streams" | "redis-cluster-streams" | "redis-sentinel-streams" => {
            queue_if(field("consumerGroup").is_some())
        }
        _ => queue_if(QUEUES.split(' ').any(|known| known == kind)),
    }
}

/// The metric of a `check` block in a Nomad policy.
fn check((kind, block): &(String, Node)) -> Option<Named> {
    let name = block.text_at(&[LABEL]).filter(|_| kind == "check")?;
    let written = block.text_at(&["query"])?;
    // The HCL parser keeps escapes, and the markers of a heredoc.
    let query = match written.strip_prefix("<<") {
        Some(heredoc) => heredoc.split_once('\n')?.1.rsplit_once('\n')?.0.to_owned(),
        None => written.replace("\\\"", "\""),
    };
    let meaning = match block.text_at(&["source"]).unwrap_or("nomad-apm") {
        "nomad-apm" => (query == "avg_cpu").then(|| plain(Source::Cpu)),
        "datadog" => vendors::datadog(&query),
        _ => promql::meaning(&query),
    };
    Some((name.to_owned(), meaning))
}
