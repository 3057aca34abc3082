//! Imports a Knative Service, Configuration or Revision.
//!
//! A setting comes from the revision's annotation, or else from the `config-autoscaler` in the same file, or else
//! from Knative's default. The target follows `ResolveMetricTarget` in Knative Serving.

use quorate_autoscale::hpa::{Hpa, HpaMetric, HpaSettings, ResourceName};
use quorate_autoscale::kpa::{Aggregation, Kpa, KpaSettings, ScaleToZero};
use quorate_autoscale::{Policy, Signal, Strategy};

use super::bounded;
use crate::hpa::NodeSize;
use crate::yaml::{Fields, Node};
use crate::{CloudError, Note, NoteKind, Quantity};

const PREFIX: &str = "autoscaling.knative.dev/";
/// Replaces Knative's unlimited `max-scale`, since a policy needs a maximum.
const UNLIMITED: u32 = 1_000;

/// The annotations that Knative reads, from `pkg/apis/autoscaling/register.go`.
const ANNOTATIONS: [&str; 15] = [
    "class",
    "metric",
    "target",
    "target-utilization-percentage",
    "target-burst-capacity",
    "min-scale",
    "max-scale",
    "initial-scale",
    "activation-scale",
    "window",
    "panic-window-percentage",
    "panic-threshold-percentage",
    "scale-down-delay",
    "scale-to-zero-pod-retention-period",
    "metric-aggregation-algorithm",
];
/// The annotations whose name is not a key of `config-autoscaler`.
const ONLY_ANNOTATIONS: &str = "class metric target target-utilization-percentage activation-scale window \
    metric-aggregation-algorithm";
/// The keys of `config-autoscaler` whose name is not an annotation.
const ONLY_GLOBAL: &str = "pod-autoscaler-class stable-window max-scale-up-rate max-scale-down-rate \
    enable-scale-to-zero scale-to-zero-grace-period container-concurrency-target-default \
    container-concurrency-target-percentage requests-per-second-target-default activator-capacity \
    allow-zero-initial-scale max-scale-limit";
/// The keys of `config-autoscaler` whose annotations have other names.
const ANNOTATION_OF: [(&str, &str); 2] = [
    ("stable-window", "window"),
    ("pod-autoscaler-class", "class"),
];

/// The paths of the revision template in the current API and in `v1alpha1`.
const TEMPLATES: [&[&str]; 3] = [
    &["spec", "template"],
    &["spec", "revisionTemplate"],
    &["spec", "runLatest", "configuration", "revisionTemplate"],
];

/// The part of an object that carries its autoscaling annotations.
pub(crate) struct Revision<'a> {
    /// The path from the object. It is empty for a Revision.
    pub(crate) path: &'static [&'static str],
    pub(crate) node: &'a Node,
    pub(crate) is_cloud_run: bool,
}

impl<'a> Revision<'a> {
    pub(crate) fn of(object: &'a Node) -> Self {
        let mut templates = TEMPLATES.into_iter();
        let template = templates.find_map(|path| Some((path, object.at(path)?)));
        let (path, node) = template.unwrap_or((&[], object));
        let is_cloud_run = has_annotation(object, "run.googleapis.com/")
            || has_annotation(node, "run.googleapis.com/");
        Self {
            path,
            node,
            is_cloud_run,
        }
    }

    /// Returns the annotation `name` in either spelling.
    pub(crate) fn annotation(&self, name: &str) -> Option<&'a Node> {
        let annotations = self.node.at(&["metadata", "annotations"])?;
        spellings(name)
            .iter()
            .find_map(|key| annotations.field(key))
    }
}

/// The key of an annotation, followed by its older spelling, such as `minScale`. The first takes precedence.
pub(crate) fn spellings(name: &str) -> [String; 2] {
    let mut older = PREFIX.to_owned();
    let mut previous = ' ';
    for c in name.chars() {
        match (previous, c) {
            _ if name == "activation-scale" => older.push(c),
            (_, '-') => {}
            ('-', _) => older.push(c.to_ascii_uppercase()),
            _ => older.push(c),
        }
        previous = c;
    }
    [format!("{PREFIX}{name}"), older]
}

fn has_annotation(object: &Node, prefix: &str) -> bool {
    let annotations = object.entries_at(&["metadata", "annotations"]);
    annotations.iter().any(|(key, _)| key.starts_with(prefix))
}

pub(super) fn policy(
    object: &Node,
    defaults: Option<&Node>,
    size: NodeSize,
    notes: &mut Vec<Note>,
) -> Result<Policy, CloudError> {
    let revision = Revision::of(object);
    if !revision.path.is_empty() && has_annotation(object, PREFIX) {
        let message =
            "ignored: Knative reads autoscaling annotations only in spec.template.metadata";
        notes.push(Note::new("metadata.annotations", message).with_kind(NoteKind::Incidental));
    }
    if revision.is_cloud_run {
        let message = "Cloud Run has its own autoscaler, which Knative's only approximates";
        notes.push(Note::unmodelled("metadata.annotations", message));
    }
    note_unread_annotations(&revision, notes);
    let settings = settings(&revision, defaults, notes);
    let mut fields = Fields::of("", &settings)?;
    let classes = "kpa.autoscaling.knative.dev, hpa.autoscaling.knative.dev";
    let strategy = if fields.keyword("class", classes, &[false, true])? == Some(true) {
        hpa(&mut fields, size, notes)?
    } else {
        kpa(&mut fields, notes)?
    };
    let min = fields.count("min-scale")?.unwrap_or(0);
    let max = fields
        .count("max-scale")?
        .filter(|&max| max > 0)
        .unwrap_or_else(|| {
            let max = UNLIMITED.max(min);
            notes.push(Note::new(
                "max-scale",
                format!("unlimited in Knative; the policy allows {max} nodes"),
            ));
            max
        });
    let policy = bounded(strategy, (min, max), None, &fields, notes)?;
    if fields.take("initial-scale").is_some() {
        let message =
            "ignored: it sets the size of a new revision, and a policy sees no deployments";
        notes.push(Note::unmodelled("initial-scale", message));
    }
    fields.leave(
        notes,
        "ignored: it does not affect this autoscaler's decisions",
    );
    Ok(policy)
}

fn note_unread_annotations(revision: &Revision<'_>, notes: &mut Vec<Note>) {
    for (key, value) in revision.node.entries_at(&["metadata", "annotations"]) {
        let is_key = |name: &str| spellings(name).contains(key);
        let Some(name) = key.strip_prefix(PREFIX) else {
            continue;
        };
        let line = value.place.line;
        if let Some(global) = ONLY_GLOBAL.split(' ').find(|global| is_key(global)) {
            let renamed = ANNOTATION_OF.iter().find(|(known, _)| *known == global);
            let advice = renamed.map_or_else(String::new, |(_, own)| {
                format!("; the annotation is called {own}")
            });
            let message = format!(
                "line {line}: ignored: Knative reads {global} only from the ConfigMap config-autoscaler{advice}"
            );
            notes.push(Note::new(name, message));
        } else if !ANNOTATIONS.into_iter().any(is_key) {
            let message = format!("line {line}: ignored: not a known annotation of Knative");
            notes.push(Note::unmodelled(name, message));
        }
    }
}

/// All settings in one mapping, under the names of the annotations.
fn settings(revision: &Revision<'_>, defaults: Option<&Node>, notes: &mut Vec<Note>) -> Node {
    let mut settings = Node::mapping(revision.node.place);
    for name in ANNOTATIONS {
        if let Some(value) = revision.annotation(name) {
            settings.put(name, value.clone());
        }
    }
    if let Some(limit) = revision.node.at(&["spec", "containerConcurrency"]) {
        settings.put("containerConcurrency", limit.clone());
    }
    let global = defaults.map(|map| map.entries_at(&["data"]));
    for (key, value) in global.unwrap_or_default() {
        let is_in = |names: &str| names.split(' ').any(|name| name == key);
        let line = value.place.line;
        if is_in(ONLY_ANNOTATIONS) {
            let message = format!("line {line}: ignored: Knative reads it only as an annotation");
            notes.push(Note::new(key, message));
        } else if is_in(ONLY_GLOBAL) || ANNOTATIONS.contains(&key.as_str()) {
            let renamed = ANNOTATION_OF.iter().find(|(known, _)| known == key);
            let name = renamed.map_or(key.as_str(), |(_, name)| name);
            if settings.field(name).is_none() {
                settings.put(name, value.clone());
            }
        } else if key != "_example" {
            let message = format!("line {line}: ignored: not a known key of config-autoscaler");
            notes.push(Note::unmodelled(key, message));
        }
    }
    settings
}

fn kpa(fields: &mut Fields<'_>, notes: &mut Vec<Note>) -> Result<Strategy, CloudError> {
    let usual = KpaSettings::default();
    let (signal, capacity_per_node, utilization) = target(fields)?;
    let mut percent = |name: &str, default: i64| {
        let milli = fields.milli(name)?.unwrap_or(default);
        let whole = milli.saturating_add(500) / 1_000;
        if milli % 1_000 != 0 {
            notes.push(Note::new(name, format!("rounded to {whole}%")));
        }
        Ok::<_, CloudError>(u32::try_from(whole.max(0)).unwrap_or(u32::MAX))
    };
    let algorithms = "linear, weighted-exponential, weightedExponential";
    let weighted = Aggregation::WeightedExponential;
    let settings = KpaSettings {
        signal,
        capacity_per_node,
        target_percentage: percent("target-utilization-percentage", utilization)?,
        panic_window_percentage: percent("panic-window-percentage", 10_000)?,
        panic_threshold_percentage: percent("panic-threshold-percentage", 200_000)?,
        target_burst_capacity: fields
            .milli("target-burst-capacity")?
            .unwrap_or(211_000)
            .max(-1),
        stable_window: fields.duration("window")?.unwrap_or(usual.stable_window),
        max_scale_up_rate: fields
            .milli("max-scale-up-rate")?
            .unwrap_or(usual.max_scale_up_rate),
        max_scale_down_rate: fields
            .milli("max-scale-down-rate")?
            .unwrap_or(usual.max_scale_down_rate),
        scale_down_delay: fields
            .duration("scale-down-delay")?
            .unwrap_or(usual.scale_down_delay),
        activation_scale: fields
            .count("activation-scale")?
            .unwrap_or(usual.activation_scale),
        aggregation: fields
            .keyword(
                "metric-aggregation-algorithm",
                algorithms,
                &[Aggregation::Linear, weighted, weighted],
            )?
            .unwrap_or_default(),
        scale_to_zero: scale_to_zero(fields)?,
    };
    Kpa::new(settings)
        .map(Strategy::Kpa)
        .map_err(|error| fields.refuse(&error))
}

/// The metric, a pod's capacity, and the default utilization in percent. The numbers are thousandths.
fn target(fields: &mut Fields<'_>) -> Result<(Signal, i64, i64), CloudError> {
    let metric = fields
        .keyword("metric", "concurrency, rps", &["concurrency", "rps"])?
        .unwrap_or("concurrency");
    let signal = Signal::Fleet(fields.metric_name(metric)?);
    let target = fields.milli("target")?;
    let default_rps = fields.milli("requests-per-second-target-default")?;
    let default = fields.milli("container-concurrency-target-default")?;
    let utilization = match fields.milli("container-concurrency-target-percentage")? {
        Some(fraction @ 0..=1_000) => fraction * 100,
        percent => percent.unwrap_or(70_000),
    };
    if metric == "rps" {
        return Ok((signal, target.or(default_rps).unwrap_or(200_000), 70_000));
    }
    let limit = fields
        .milli("containerConcurrency")?
        .filter(|&limit| limit > 0);
    let capacity = target.into_iter().chain(limit).min().or(default);
    Ok((signal, capacity.unwrap_or(100_000), utilization))
}

fn scale_to_zero(fields: &mut Fields<'_>) -> Result<ScaleToZero, CloudError> {
    let usual = ScaleToZero::default();
    Ok(ScaleToZero {
        enabled: fields
            .flag("enable-scale-to-zero")?
            .unwrap_or(usual.enabled),
        grace_period: fields
            .duration("scale-to-zero-grace-period")?
            .unwrap_or(usual.grace_period),
        pod_retention: fields
            .duration("scale-to-zero-pod-retention-period")?
            .unwrap_or(usual.pod_retention),
        ..usual
    })
}

/// The autoscaler that Knative creates for the class `hpa`.
fn hpa(
    fields: &mut Fields<'_>,
    size: NodeSize,
    notes: &mut Vec<Note>,
) -> Result<Strategy, CloudError> {
    let mut settings = HpaSettings::default();
    let metric = fields.optional_text("metric")?;
    if let Some(target) = fields.milli("target")? {
        settings.metrics = vec![match metric.as_deref().unwrap_or("cpu") {
            "cpu" => HpaMetric::Utilization {
                resource: ResourceName::Cpu,
                target_percent: i32::try_from(target.saturating_add(999) / 1_000)
                    .unwrap_or(i32::MAX),
            },
            "memory" => {
                let resource = ResourceName::Memory;
                let bytes = Quantity::from_milli(target.saturating_mul(1 << 20));
                HpaMetric::ResourceAverage {
                    resource,
                    target: size.share(resource, bytes, "target", notes),
                }
            }
            name => HpaMetric::NodeAverage {
                name: fields.metric_name(name)?,
                target,
            },
        }];
    } else if let Some(metric) = metric.filter(|metric| metric != "cpu") {
        let message =
            format!("{metric} has no target, so Kubernetes scales on 80% of requested CPU");
        notes.push(Note::new("metric", message));
    }
    if let Some(window) = fields.duration("window")? {
        let behavior = settings.behavior.get_or_insert_default();
        behavior.scale_up.stabilization_window = Some(window);
        behavior.scale_down.stabilization_window = Some(window);
    }
    Hpa::new(settings)
        .map(Strategy::Hpa)
        .map_err(|error| fields.refuse(&error))
}
