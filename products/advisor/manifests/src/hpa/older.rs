//! Older versions of the API in the form of `autoscaling/v2`.
//!
//! `v2beta1` has names and targets of metrics side by side. `v1` has one target, for CPU, and keeps what came
//! later in annotations, as JSON. Fields are moved and keep their places, so that an error names the line that is
//! meant.

use crate::error::{CloudError, CloudFault};
use crate::yaml::{self, Node, Value};

/// The versions that are read.
pub(super) const VERSIONS: &str =
    "autoscaling/v2, autoscaling/v2beta2, autoscaling/v2beta1, autoscaling/v1";

/// The annotations of `v1` and `v2beta1`, and the fields that they are in `v2`.
const ANNOTATIONS: [(&str, &str); 2] = [
    ("autoscaling.alpha.kubernetes.io/metrics", "metrics"),
    ("autoscaling.alpha.kubernetes.io/behavior", "behavior"),
];

/// The kinds of metrics, as their fields are named.
const SOURCES: [&str; 5] = [
    "resource",
    "containerResource",
    "pods",
    "object",
    "external",
];

/// The fields of a target: in the older form, today, and its type.
const TARGETS: [(&str, &str, &str); 4] = [
    (
        "targetAverageUtilization",
        "averageUtilization",
        "Utilization",
    ),
    ("targetAverageValue", "averageValue", "AverageValue"),
    ("averageValue", "averageValue", "AverageValue"),
    ("targetValue", "value", "Value"),
];

/// Moves the fields of `object`, an autoscaler of `version`, to where `autoscaling/v2` has them.
pub(super) fn upgrade(object: &mut Node, version: &str) -> Result<(), CloudError> {
    if !matches!(version, "autoscaling/v1" | "autoscaling/v2beta1") {
        return Ok(());
    }
    let annotated = annotations(object)?;
    let Some(spec) = object.field_mut("spec") else {
        return Ok(());
    };
    for (name, node) in annotated {
        if spec.field(name).is_none() {
            spec.put(name, node);
        }
    }
    if let Some(metrics) = spec.field_mut("metrics") {
        metrics.items_mut().iter_mut().for_each(metric);
    }
    if let Some(percent) = spec.take("targetCPUUtilizationPercentage") {
        add_cpu(spec, percent);
    }
    Ok(())
}

/// What stands in the annotations of `object`, each with the name of its field.
fn annotations(object: &mut Node) -> Result<Vec<(&'static str, Node)>, CloudError> {
    let metadata = object.field_mut("metadata");
    let Some(annotations) = metadata.and_then(|metadata| metadata.field_mut("annotations")) else {
        return Ok(Vec::new());
    };
    let mut found = Vec::new();
    for (annotation, field) in ANNOTATIONS {
        let Some(node) = annotations.take(annotation) else {
            continue;
        };
        let Value::Scalar(text) = &node.value else {
            continue;
        };
        let documents = yaml::documents(text).map_err(|(_, fault)| {
            let path = format!("metadata.annotations.{annotation}");
            CloudError::new(&path, &node, CloudFault::Yaml(fault))
        })?;
        let place = node.place;
        found.extend(
            documents
                .into_iter()
                .take(1)
                .map(|document| (field, document.moved(place))),
        );
    }
    Ok(found)
}

/// Brings one of `metrics` into the form of today.
fn metric(metric: &mut Node) {
    for source in SOURCES {
        if let Some(body) = metric.field_mut(source) {
            // Only an object has a `target` there, which is the object itself.
            if let Some(object) = body.take("target") {
                body.put("describedObject", object);
            }
            gather(
                body,
                "metric",
                &[
                    ("metricName", "name"),
                    ("selector", "selector"),
                    ("metricSelector", "selector"),
                ],
            );
            target(body);
        }
    }
}

/// Gathers the fields of a target, and gives it the type of the first one that is there.
fn target(body: &mut Node) {
    let kind = TARGETS
        .iter()
        .find(|(older, ..)| body.field(older).is_some());
    let Some((_, _, kind)) = kind else { return };
    let kind = Node::text(body.place, kind);
    gather(
        body,
        "target",
        &TARGETS.map(|(older, today, _)| (older, today)),
    );
    if let Some(target) = body.field_mut("target") {
        target.put("type", kind);
    }
}

/// Moves fields of `body` into a mapping of its own, if any of them is there.
fn gather(body: &mut Node, into: &str, fields: &[(&str, &str)]) {
    let mut mapping = Node::mapping(body.place);
    for (older, today) in fields {
        if let Some(node) = body.take(older) {
            mapping.put(today, node);
        }
    }
    if !matches!(&mapping.value, Value::Mapping(fields) if fields.is_empty()) {
        body.put(into, mapping);
    }
}

/// Adds CPU at so many percent to the metrics, after those that are there.
fn add_cpu(spec: &mut Node, percent: Node) {
    if matches!(percent.value, Value::Null) {
        return;
    }
    let place = percent.place;
    let mapping = |fields: Vec<(&str, Node)>| {
        let mut node = Node::mapping(place);
        for (name, value) in fields {
            node.put(name, value);
        }
        node
    };
    let text = |text| Node::text(place, text);
    let target = mapping(vec![
        ("type", text("Utilization")),
        ("averageUtilization", percent),
    ]);
    let resource = mapping(vec![("name", text("cpu")), ("target", target)]);
    let metric = mapping(vec![("type", text("Resource")), ("resource", resource)]);
    let metrics = spec.field_mut("metrics").map(|metrics| &mut metrics.value);
    if let Some(Value::Sequence(items)) = metrics {
        items.push(metric);
    } else {
        spec.take("metrics");
        let value = Value::Sequence(vec![metric]);
        spec.put("metrics", Node { place, value });
    }
}
