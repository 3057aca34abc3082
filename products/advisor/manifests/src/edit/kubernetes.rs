//! Locates the settings of a `HorizontalPodAutoscaler` and of a KEDA `ScaledObject`.

use super::{Notation, Role, Setting, Unit, fields};
use crate::choose::Candidate;
use crate::hpa::scalers::target_field;
use crate::hpa::{Manifest, MetricSource, MetricSpec, MetricTarget};
use crate::yaml::{Node, Step};

const WINDOW: [&str; 3] = ["behavior", "scaleDown", "stabilizationWindowSeconds"];
/// The scale-down stabilization window of Kubernetes, in seconds.
const DEFAULT_WINDOW: u32 = 300;
/// The annotations in which `autoscaling/v1` and `v2beta1` keep the fields of later versions.
const METRICS_ANNOTATION: &str = "autoscaling.alpha.kubernetes.io/metrics";
const BEHAVIOR_ANNOTATION: &str = "autoscaling.alpha.kubernetes.io/behavior";

/// KEDA scalers that accept a fractional target. For all others, a whole number is safe.
const FRACTIONAL: &str = "prometheus datadog aws-cloudwatch rabbitmq metrics-api new-relic graphite loki \
    gcp-stackdriver azure-monitor influxdb postgresql mysql kubernetes-workload";

pub(super) fn hpa(candidate: &Candidate) -> Vec<Setting> {
    let object = &*candidate.node;
    let Ok(manifest) = Manifest::of(candidate, &mut Vec::new()) else {
        return Vec::new();
    };
    let version = object.text_at(&["apiVersion"]).unwrap_or_default();
    let is_older = matches!(version, "autoscaling/v1" | "autoscaling/v2beta1");
    let default = [MetricSpec {
        source: MetricSource::Resource { name: "cpu".into() },
        target: MetricTarget::Utilization(80),
    }];
    let metrics = match &manifest.metrics[..] {
        [] => &default,
        metrics => metrics,
    };
    let has_percentage = object
        .text_at(&["spec", "targetCPUUtilizationPercentage"])
        .is_some();
    let has_own_field =
        is_older && has_percentage || version == "autoscaling/v1" && manifest.metrics.is_empty();
    let mut settings = Vec::new();
    for (index, metric) in metrics.iter().enumerate() {
        let steps = if has_own_field && index + 1 == metrics.len() {
            fields(&["spec", "targetCPUUtilizationPercentage"])
        } else {
            let is_annotated =
                !manifest.metrics.is_empty() && object.items_at(&["spec", "metrics"]).is_empty();
            let list = if is_annotated {
                annotation(METRICS_ANNOTATION)
            } else {
                fields(&["spec", "metrics"])
            };
            [
                list,
                vec![Step::Item(index)],
                target_steps(metric, is_older),
            ]
            .concat()
        };
        let (unit, notation) = match metric.target {
            MetricTarget::Utilization(_) => (Unit::Percent, Notation::Integer),
            _ => (Unit::Quantity, Notation::Quantity),
        };
        settings.push(target(metric, unit, notation, object, steps));
    }
    // A minimum of zero needs a feature that most clusters lack.
    let least = manifest.min_replicas.min(1);
    settings.push(minimum(object, "minReplicas", manifest.min_replicas, least));
    let scale_down = manifest.behavior.and_then(|behavior| behavior.scale_down);
    let window = scale_down.and_then(|rules| rules.stabilization_window_seconds);
    if !is_older || object.at(&["spec", "behavior"]).is_some() {
        let steps = [fields(&["spec"]), fields(&WINDOW)].concat();
        settings.push(delay(object, steps, window));
    } else if window.is_some() {
        let steps = [annotation(BEHAVIOR_ANNOTATION), fields(&WINDOW[1..])].concat();
        settings.push(delay(object, steps, window));
    }
    settings
}

fn annotation(name: &str) -> Vec<Step> {
    let mut steps = fields(&["metadata", "annotations", name]);
    steps.push(Step::Embedded);
    steps
}

/// The path from an item of `metrics` to its target value.
fn target_steps(metric: &MetricSpec, is_older: bool) -> Vec<Step> {
    let section = match metric.source {
        MetricSource::Resource { .. } => "resource",
        MetricSource::ContainerResource { .. } => "containerResource",
        MetricSource::Pods { .. } => "pods",
        MetricSource::Object { .. } => "object",
        MetricSource::External { .. } => "external",
    };
    let (field, older) = match metric.target {
        MetricTarget::Utilization(_) => ("averageUtilization", "targetAverageUtilization"),
        MetricTarget::AverageValue(_) if section == "object" => ("averageValue", "averageValue"),
        MetricTarget::AverageValue(_) => ("averageValue", "targetAverageValue"),
        MetricTarget::Value(_) => ("value", "targetValue"),
    };
    if is_older {
        fields(&[section, older])
    } else {
        fields(&[section, "target", field])
    }
}

pub(super) fn keda(candidate: &Candidate) -> Vec<Setting> {
    let object = &*candidate.node;
    // An object with nothing but cron triggers has no metrics.
    let manifest = Manifest::of(candidate, &mut Vec::new()).ok();
    let metrics = manifest.as_ref().map_or(&[][..], |own| &own.metrics);
    let mut metrics = metrics.iter();
    let modifiers = ["spec", "advanced", "scalingModifiers"];
    let formula = object
        .at(&modifiers)
        .and_then(|own| own.text_at(&["formula"]));
    let (mut settings, mut can_wake) = (Vec::new(), false);
    for (index, trigger) in object.items_at(&["spec", "triggers"]).iter().enumerate() {
        let kind = trigger.text_at(&["type"]).unwrap_or_default();
        let is_resource = matches!(kind, "cpu" | "memory");
        can_wake |= !is_resource;
        if kind != "cron" && (is_resource || formula.is_none()) {
            settings.extend(
                metrics
                    .next()
                    .and_then(|own| of_trigger(object, index, own)),
            );
        }
    }
    if let Some(composite) = metrics.next().filter(|_| formula.is_some()) {
        let steps = [fields(&modifiers), fields(&["target"])].concat();
        settings.push(target(
            composite,
            Unit::Quantity,
            Notation::Decimal,
            object,
            steps,
        ));
    }
    let number = |path: &[&str]| object.text_at(path)?.parse().ok();
    let min = number(&["spec", "minReplicaCount"]).unwrap_or(0);
    // Neither CPU nor memory can wake an empty fleet, so KEDA then keeps one replica.
    let least = u32::from(!can_wake);
    let idle = number(&["spec", "idleReplicaCount"]);
    let above_idle = idle.map_or(least, |idle: u32| idle.saturating_add(1).min(min));
    settings.push(minimum(
        object,
        "minReplicaCount",
        least.max(min),
        least.max(above_idle),
    ));
    let path = [
        ["spec", "advanced", "horizontalPodAutoscalerConfig"],
        WINDOW,
    ]
    .concat();
    settings.push(delay(object, fields(&path), number(&path)));
    settings
}

fn of_trigger(object: &Node, index: usize, metric: &MetricSpec) -> Option<Setting> {
    let trigger = &object.items_at(&["spec", "triggers"])[index];
    let kind = trigger.text_at(&["type"])?;
    let (field, unit, notation) = match (kind, metric.target) {
        (_, MetricTarget::Utilization(_)) => ("value", Unit::Percent, Notation::Decimal),
        ("cpu" | "memory", _) => ("value", Unit::Quantity, Notation::QuantityString),
        (_, target) => {
            let is_fractional = FRACTIONAL.split(' ').any(|known| known == kind)
                || !milli(target).is_multiple_of(1_000);
            let unit = if is_fractional {
                Unit::Quantity
            } else {
                Unit::Count
            };
            let has = |field: &str| trigger.text_at(&["metadata", field]).is_some();
            (target_field(kind, &has)?, unit, Notation::Decimal)
        }
    };
    let steps = [
        fields(&["spec", "triggers"]),
        vec![Step::Item(index)],
        fields(&["metadata", field]),
    ];
    Some(target(metric, unit, notation, object, steps.concat()))
}

fn target(
    metric: &MetricSpec,
    unit: Unit,
    notation: Notation,
    object: &Node,
    steps: Vec<Step>,
) -> Setting {
    let name = match &metric.source {
        MetricSource::Resource { name } | MetricSource::ContainerResource { name, .. } => name,
        MetricSource::Pods { metric }
        | MetricSource::Object { metric, .. }
        | MetricSource::External { metric } => &metric.name,
    };
    Setting {
        value_milli: milli(metric.target),
        metric: Some(name.clone()),
        ..Setting::new(Role::Target, unit, notation, object, steps)
    }
}

fn milli(target: MetricTarget) -> u64 {
    match target {
        MetricTarget::Utilization(percent) => u64::from(percent) * 1_000,
        MetricTarget::AverageValue(value) | MetricTarget::Value(value) => {
            value.milli.unsigned_abs()
        }
    }
}

fn minimum(object: &Node, field: &str, replicas: u32, least: u32) -> Setting {
    let steps = fields(&["spec", field]);
    let maximum = object.text_at(&["spec", &field.replacen("min", "max", 1)]);
    // Only KEDA's maximum is optional.
    let maximum: u32 = maximum.and_then(|max| max.parse().ok()).unwrap_or(100);
    Setting {
        value_milli: u64::from(replicas) * 1_000,
        min_milli: u64::from(least) * 1_000,
        max_milli: u64::from(maximum.max(replicas)) * 1_000,
        ..Setting::new(Role::Minimum, Unit::Count, Notation::Integer, object, steps)
    }
}

fn delay(object: &Node, steps: Vec<Step>, seconds: Option<u32>) -> Setting {
    Setting {
        value_milli: u64::from(seconds.unwrap_or(DEFAULT_WINDOW)) * 1_000,
        ..Setting::new(
            Role::ScaleDownDelay,
            Unit::Seconds,
            Notation::Integer,
            object,
            steps,
        )
    }
}
