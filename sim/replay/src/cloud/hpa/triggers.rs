//! Converts the triggers of a KEDA `ScaledObject` to the metrics of its autoscaler.

use super::manifest::{Identity, MetricIdentifier, MetricSource, MetricSpec, MetricTarget};
use super::read::{MAX_INT32, positive};
use crate::cloud::yaml::Fields;
use crate::cloud::{CloudError, Note, Quantity};

/// The note on a field that only KEDA uses.
pub(super) const OWN: &str = "ignored: it configures KEDA, not the autoscaler";

/// The metadata fields in which KEDA's scalers take their target.
const TARGET_FIELDS: &str = "threshold targetValue value lagThreshold queueLength listLength messageCount \
    targetMetricValue targetQueryValue queryValue unprocessedEventThreshold pendingEntriesCount streamLength lagCount \
    shardCount blobCount subscriptionSize targetQueueSize targetObjectCount queueDepth msgBacklogThreshold msgBacklog \
    targetPipelinesQueueLength targetWorkflowQueueLength messageCountTarget";

/// The target of a scaler whose metadata sets none.
fn default_target(kind: &str) -> Option<i64> {
    match kind {
        "aws-sqs-queue" | "azure-queue" | "azure-servicebus" | "azure-blob" | "redis" => Some(5),
        "kafka" | "apache-kafka" | "nats-jetstream" | "liiklus" | "gcp-pubsub" => Some(10),
        "azure-eventhub" => Some(64),
        "azure-pipelines" | "github-runner" => Some(1),
        _ => None,
    }
}

/// The metrics for `spec.triggers`. A `composite` metric replaces all external ones.
pub(super) fn metrics(
    spec: &mut Fields<'_>,
    composite: Option<MetricSpec>,
    identity: &Identity,
    notes: &mut Vec<Note>,
) -> Result<Vec<MetricSpec>, CloudError> {
    let mut metrics = Vec::new();
    for (index, mut trigger) in spec.list("triggers")?.into_iter().enumerate() {
        let kind = trigger.text("type")?;
        match kind.as_str() {
            "cpu" | "memory" => metrics.push(resource(trigger, kind, notes)?),
            _ if composite.is_some() => {}
            "cron" => {
                notes.push(trigger.note("ignored: a policy has no equivalent of a cron trigger"));
            }
            _ => {
                let Some(target) = target(&mut trigger, &kind, notes)? else {
                    return Err(trigger.refuse(&unknown_target(&kind, identity)));
                };
                let name = trigger
                    .optional_text("name")?
                    .unwrap_or_else(|| format!("s{index}-{kind}"));
                metrics.push(external(trigger, name, target, notes)?);
            }
        }
    }
    metrics.extend(composite);
    if metrics.is_empty() {
        return Err(spec.refuse(&"no trigger measures load, and a policy cannot follow a cron schedule; add a trigger such as cpu"));
    }
    Ok(metrics)
}

/// The external metric of a trigger, or of `scalingModifiers`.
pub(super) fn external(
    mut fields: Fields<'_>,
    name: String,
    target: Quantity,
    notes: &mut Vec<Note>,
) -> Result<MetricSpec, CloudError> {
    let targets = [
        MetricTarget::AverageValue(target),
        MetricTarget::Value(target),
    ];
    let target = fields
        .keyword("metricType", "AverageValue, Value", &targets)?
        .unwrap_or(targets[0]);
    notes.push(fields.note(&format!(
        "imported as the fleet metric {name}; you must supply the value that KEDA would measure"
    )));
    fields.leave(notes, OWN);
    Ok(MetricSpec {
        source: MetricSource::External {
            metric: MetricIdentifier { name },
        },
        target,
    })
}

fn target(
    trigger: &mut Fields<'_>,
    kind: &str,
    notes: &mut Vec<Note>,
) -> Result<Option<Quantity>, CloudError> {
    let mut metadata = trigger.mapping("metadata")?;
    let target = match TARGET_FIELDS.split(' ').find(|field| metadata.has(field)) {
        Some(field) => Some(positive(&mut metadata, field, notes)?),
        None => default_target(kind).map(|target| {
            notes.push(metadata.note(&format!("no target is set; using KEDA's default, {target}")));
            Quantity::from_units(target)
        }),
    };
    // The other fields tell KEDA where to measure.
    for (path, line) in metadata
        .rest()
        .filter(|(path, _)| path.contains(".activation"))
    {
        notes.push(Note::new(
            path,
            format!("line {line}: ignored: any value above zero starts a node"),
        ));
    }
    Ok(target)
}

fn resource(
    mut trigger: Fields<'_>,
    name: String,
    notes: &mut Vec<Note>,
) -> Result<MetricSpec, CloudError> {
    let mut metadata = trigger.mapping("metadata")?;
    let is_percent = |fields: &mut Fields<'_>, name: &str| {
        fields.keyword(name, "Utilization, AverageValue", &[true, false])
    };
    // Older versions of KEDA have the type in the metadata.
    let older = is_percent(&mut metadata, "type")?;
    let target = if trigger.required("metricType", |fields, name| {
        Ok(is_percent(fields, name)?.or(older))
    })? {
        MetricTarget::Utilization(metadata.integer("value", 1, MAX_INT32)?)
    } else {
        MetricTarget::AverageValue(positive(&mut metadata, "value", notes)?)
    };
    let source = match metadata.optional_text("containerName")? {
        Some(container) => MetricSource::ContainerResource { name, container },
        None => MetricSource::Resource { name },
    };
    metadata.leave(notes, OWN);
    trigger.leave(notes, OWN);
    Ok(MetricSpec { source, target })
}

fn unknown_target(kind: &str, identity: &Identity) -> String {
    let name = &identity.name;
    let namespace = identity.namespace.as_ref();
    let namespace = namespace.map_or_else(String::new, |namespace| format!(" -n {namespace}"));
    format!(
        "found no target in this `{kind}` trigger; import the autoscaler that KEDA generates \
         instead: kubectl get hpa {name}{namespace} -o yaml"
    )
}
