//! From YAML to a [`Manifest`].
//!
//! What Kubernetes would refuse is refused, with line and path. What Kubernetes knows and a policy
//! has no use for, such as `metadata.labels` or `status`, is noted.

use super::manifest::{
    Behavior, Identity, Manifest, MetricIdentifier, MetricSource, MetricSpec, MetricTarget,
    ObjectReference, ScalingPolicy, ScalingPolicyKind, ScalingRules, SelectPolicy,
};
use super::older;
use crate::error::{CloudError, CloudFault};
use crate::note::{Note, NoteKind};
use crate::quantity::{Precision, Quantity, QuantityError, millionths};
use crate::yaml::{Fields, Node, as_text};

/// The longest `periodSeconds`.
const MAX_PERIOD_SECONDS: u32 = 1_800;
/// The longest `stabilizationWindowSeconds`.
const MAX_WINDOW_SECONDS: u32 = 3_600;
/// The largest `int32`, in which Kubernetes counts.
pub(super) const MAX_INT32: u32 = i32::MAX.unsigned_abs();

/// The autoscaler that `node` describes, whatever its version.
pub(super) fn object(mut node: Node, notes: &mut Vec<Note>) -> Result<Manifest, CloudError> {
    let version = version(&node)?.to_owned();
    older::upgrade(&mut node, &version)?;
    let mut fields = Fields::of("", &node)?;
    fields.take("kind");
    fields.take("apiVersion");
    let mut metadata = fields.mapping("metadata")?;
    let name = metadata.text("name")?;
    let namespace = metadata.optional_text("namespace")?;
    notes.extend(
        metadata
            .rest()
            .map(|field| unused(field, NoteKind::Incidental)),
    );
    let mut spec = fields.mapping("spec")?;
    let identity = target(&mut spec, name, namespace, notes)?;
    let manifest = self::spec(&mut spec, identity, notes)?;
    spec.leave(notes, UNKNOWN);
    for field in fields.rest() {
        // Any other field may be a misplaced setting.
        let kind = if field.0 == "status" {
            NoteKind::Incidental
        } else {
            NoteKind::Setting
        };
        notes.push(unused(field, kind));
    }
    Ok(manifest)
}

fn unused((path, line): (String, usize), kind: NoteKind) -> Note {
    Note::new(
        path,
        format!("line {line}: ignored: a policy does not use it"),
    )
    .with_kind(kind)
}

fn version(object: &Node) -> Result<&str, CloudError> {
    let mut fields = Fields::of("", object)?;
    let node = fields.require("apiVersion")?;
    let found = as_text("apiVersion", node)?;
    if older::VERSIONS.split(", ").any(|version| version == found) {
        return Ok(found);
    }
    let fault = CloudFault::NotOneOf {
        found: found.to_owned(),
        allowed: older::VERSIONS,
    };
    Err(fields.error("apiVersion", node, fault))
}

fn target(
    spec: &mut Fields<'_>,
    name: String,
    namespace: Option<String>,
    notes: &mut Vec<Note>,
) -> Result<Identity, CloudError> {
    let mut target = spec.mapping("scaleTargetRef")?;
    let identity = Identity {
        name,
        namespace,
        target_api_version: target.optional_text("apiVersion")?,
        target_kind: target.text("kind")?,
        target_name: target.text("name")?,
    };
    target.leave(notes, UNKNOWN);
    Ok(identity)
}

/// What is said of a field that Kubernetes does not know, either.
const UNKNOWN: &str = "ignored: not a field of autoscaling/v2";

fn spec(
    spec: &mut Fields<'_>,
    identity: Identity,
    notes: &mut Vec<Note>,
) -> Result<Manifest, CloudError> {
    let min_replicas = spec.optional_integer("minReplicas", 0, MAX_INT32)?;
    let min_replicas = min_replicas.unwrap_or(1);
    let max_replicas = spec.integer("maxReplicas", min_replicas.max(1), MAX_INT32)?;
    let metrics = spec
        .list("metrics")?
        .into_iter()
        .map(|fields| metric(fields, notes))
        .collect::<Result<_, _>>()?;
    Ok(Manifest {
        identity,
        min_replicas,
        max_replicas,
        metrics,
        behavior: behavior(spec, notes)?,
    })
}

/// The field `behavior` of `parent`.
pub(super) fn behavior(
    parent: &mut Fields<'_>,
    notes: &mut Vec<Note>,
) -> Result<Option<Behavior>, CloudError> {
    let Some(mut fields) = parent.optional_mapping("behavior")? else {
        return Ok(None);
    };
    let behavior = Behavior {
        scale_up: rules(&mut fields, "scaleUp", notes)?,
        scale_down: rules(&mut fields, "scaleDown", notes)?,
    };
    fields.leave(notes, UNKNOWN);
    Ok(Some(behavior))
}

fn metric(mut fields: Fields<'_>, notes: &mut Vec<Note>) -> Result<MetricSpec, CloudError> {
    let node = fields.require("type")?;
    let found = as_text(&fields.path("type"), node)?;
    let section = match found {
        "Resource" => "resource",
        "ContainerResource" => "containerResource",
        "Pods" => "pods",
        "Object" => "object",
        "External" => "external",
        _ => {
            let fault = CloudFault::NotOneOf {
                found: found.to_owned(),
                allowed: "Resource, ContainerResource, Pods, Object, External",
            };
            return Err(fields.error("type", node, fault));
        }
    };
    let mut body = fields.mapping(section)?;
    let source = match section {
        "resource" => MetricSource::Resource {
            name: body.text("name")?,
        },
        "containerResource" => MetricSource::ContainerResource {
            name: body.text("name")?,
            container: body.text("container")?,
        },
        "pods" => MetricSource::Pods {
            metric: identifier(&mut body, notes)?,
        },
        "object" => MetricSource::Object {
            object: object_reference(&mut body, notes)?,
            metric: identifier(&mut body, notes)?,
        },
        _ => MetricSource::External {
            metric: identifier(&mut body, notes)?,
        },
    };
    let target = metric_target(&mut body, &source, notes)?;
    body.leave(notes, UNKNOWN);
    fields.leave(notes, "ignored: it belongs to another metric type");
    Ok(MetricSpec { source, target })
}

/// The types of targets, each with its field.
const TARGETS: [(&str, &str); 3] = [
    ("Utilization", "averageUtilization"),
    ("Value", "value"),
    ("AverageValue", "averageValue"),
];

/// The fields of a target that Kubernetes reads for a source.
const fn target_fields(source: &MetricSource) -> &'static [&'static str] {
    match source {
        MetricSource::Resource { .. } | MetricSource::ContainerResource { .. } => {
            &["averageUtilization", "averageValue"]
        }
        MetricSource::Pods { .. } => &["averageValue"],
        MetricSource::Object { .. } | MetricSource::External { .. } => &["value", "averageValue"],
    }
}

fn identifier(
    body: &mut Fields<'_>,
    notes: &mut Vec<Note>,
) -> Result<MetricIdentifier, CloudError> {
    let mut metric = body.mapping("metric")?;
    let name = metric.text("name")?;
    let selector = "ignored: a policy selects metrics by name only";
    metric.leave(notes, selector);
    Ok(MetricIdentifier { name })
}

fn object_reference(
    body: &mut Fields<'_>,
    notes: &mut Vec<Note>,
) -> Result<ObjectReference, CloudError> {
    let mut object = body.mapping("describedObject")?;
    let reference = ObjectReference {
        api_version: object.optional_text("apiVersion")?,
        kind: object.text("kind")?,
        name: object.text("name")?,
    };
    object.leave(notes, UNKNOWN);
    Ok(reference)
}

/// The target that is there. Kubernetes checks the word in `type` and the fields apart from each other, and
/// then goes by the fields; the word decides between two of them.
fn metric_target(
    body: &mut Fields<'_>,
    source: &MetricSource,
    notes: &mut Vec<Note>,
) -> Result<MetricTarget, CloudError> {
    let mut target = body.mapping("target")?;
    let node = target.require("type")?;
    let found = as_text(&target.path("type"), node)?;
    let Some((_, named)) = TARGETS.iter().find(|(kind, _)| *kind == found) else {
        let fault = CloudFault::NotOneOf {
            found: found.to_owned(),
            allowed: "Utilization, Value, AverageValue",
        };
        return Err(target.error("type", node, fault));
    };
    let fields = target_fields(source);
    let there = || fields.iter().find(|field| target.has(field));
    let field = match fields.iter().find(|field| *field == named) {
        Some(field) if target.has(field) => field,
        same => there().or(same).unwrap_or(&fields[0]),
    };
    if field != named && matches!(source, MetricSource::Object { .. }) {
        let words = format!(
            "line {}: Kubernetes does not scale on an object metric with `{found}` here; \
             imported using {field}",
            node.place.line
        );
        notes.push(Note::new(target.path("type"), words));
    }
    let result = match *field {
        "averageUtilization" => MetricTarget::Utilization(target.integer(field, 1, MAX_INT32)?),
        "averageValue" => MetricTarget::AverageValue(positive(&mut target, field, notes)?),
        _ => MetricTarget::Value(positive(&mut target, field, notes)?),
    };
    target.leave(notes, "ignored: it belongs to another target type");
    Ok(result)
}

/// A quantity above zero that must be there.
pub(super) fn positive(
    target: &mut Fields<'_>,
    name: &str,
    notes: &mut Vec<Note>,
) -> Result<Quantity, CloudError> {
    let node = target.require(name)?;
    let quantity = quantity(target, name, node, notes)?;
    if quantity.milli <= 0 {
        let fault = CloudFault::NotPositive(quantity.to_string());
        return Err(target.error(name, node, fault));
    }
    Ok(quantity)
}

fn quantity(
    fields: &Fields<'_>,
    name: &str,
    node: &Node,
    notes: &mut Vec<Note>,
) -> Result<Quantity, CloudError> {
    let path = fields.path(name);
    let text = as_text(&path, node)?;
    let (quantity, precision) = Quantity::parse(text).map_err(|error| {
        let found = text.to_owned();
        fields.error(name, node, CloudFault::Quantity { found, error })
    })?;
    if precision == Precision::RoundedUp {
        let line = node.place.line;
        notes.push(Note::new(
            path,
            format!("line {line}: {text} was rounded to thousandths: {quantity}"),
        ));
    }
    Ok(quantity)
}

fn rules(
    behavior: &mut Fields<'_>,
    name: &str,
    notes: &mut Vec<Note>,
) -> Result<Option<ScalingRules>, CloudError> {
    let Some(mut fields) = behavior.optional_mapping(name)? else {
        return Ok(None);
    };
    let window = fields.optional_integer("stabilizationWindowSeconds", 0, MAX_WINDOW_SECONDS)?;
    let tolerance_millionths = tolerance(&mut fields, notes)?;
    let rules = ScalingRules {
        stabilization_window_seconds: window,
        tolerance_millionths,
        select_policy: select_policy(&mut fields)?,
        policies: policies(&mut fields, notes)?,
    };
    fields.leave(notes, UNKNOWN);
    Ok(Some(rules))
}

fn tolerance(fields: &mut Fields<'_>, notes: &mut Vec<Note>) -> Result<Option<u32>, CloudError> {
    let Some(node) = fields.take("tolerance") else {
        return Ok(None);
    };
    let path = fields.path("tolerance");
    let text = as_text(&path, node)?;
    let fault = |error| {
        let found = text.to_owned();
        CloudError::new(&path, node, CloudFault::Quantity { found, error })
    };
    let (millionths, precision) = millionths(text).map_err(fault)?;
    if millionths < 0 {
        return Err(CloudError::new(
            &path,
            node,
            CloudFault::Negative(text.to_owned()),
        ));
    }
    let tolerance = u32::try_from(millionths).map_err(|_| fault(QuantityError::TooLarge))?;
    if precision == Precision::RoundedUp {
        let line = node.place.line;
        let message = format!("line {line}: {text} was rounded to millionths: {tolerance}u");
        notes.push(Note::new(path, message));
    }
    Ok(Some(tolerance))
}

fn select_policy(fields: &mut Fields<'_>) -> Result<Option<SelectPolicy>, CloudError> {
    let Some(node) = fields.take("selectPolicy") else {
        return Ok(None);
    };
    match as_text(&fields.path("selectPolicy"), node)? {
        "Max" => Ok(Some(SelectPolicy::Max)),
        "Min" => Ok(Some(SelectPolicy::Min)),
        "Disabled" => Ok(Some(SelectPolicy::Disabled)),
        other => {
            let fault = CloudFault::NotOneOf {
                found: other.to_owned(),
                allowed: "Max, Min, Disabled",
            };
            Err(fields.error("selectPolicy", node, fault))
        }
    }
}

/// The policies of a direction; `None` if none is given, which means the defaults of Kubernetes.
fn policies(
    fields: &mut Fields<'_>,
    notes: &mut Vec<Note>,
) -> Result<Option<Vec<ScalingPolicy>>, CloudError> {
    let items = fields.list("policies")?;
    let policies = items
        .into_iter()
        .map(|item| policy(item, notes))
        .collect::<Result<Vec<_>, _>>()?;
    Ok((!policies.is_empty()).then_some(policies))
}

fn policy(mut fields: Fields<'_>, notes: &mut Vec<Note>) -> Result<ScalingPolicy, CloudError> {
    let node = fields.require("type")?;
    let kind = match as_text(&fields.path("type"), node)? {
        "Pods" => ScalingPolicyKind::Pods,
        "Percent" => ScalingPolicyKind::Percent,
        other => {
            let fault = CloudFault::NotOneOf {
                found: other.to_owned(),
                allowed: "Pods, Percent",
            };
            return Err(fields.error("type", node, fault));
        }
    };
    let policy = ScalingPolicy {
        kind,
        value: fields.integer("value", 1, MAX_INT32)?,
        period_seconds: fields.integer("periodSeconds", 1, MAX_PERIOD_SECONDS)?,
    };
    fields.leave(notes, UNKNOWN);
    Ok(policy)
}
