//! The `ScaledObject` of KEDA, as far as KEDA leaves the work to Kubernetes.
//!
//! KEDA makes an autoscaler out of it. CPU and memory are metrics of Kubernetes there; what other triggers
//! measure, under which name and with which target, is known to KEDA alone, and stands in the autoscaler.
//!
//! Source: `ScaledObject` spec and the CPU and memory scalers in the documentation of KEDA.

use super::manifest::{Identity, Manifest, MetricSource, MetricSpec, MetricTarget};
use super::read::{MAX_INT32, behavior, leave, positive};
use crate::cloud::error::{CloudError, CloudFault};
use crate::cloud::note::Note;
use crate::cloud::yaml::{Fields, Node, as_text};

/// What is said of fields that KEDA keeps to itself.
const OWN: &str = "ignored: it configures KEDA, not the autoscaler";

/// The most replicas of a `ScaledObject` that does not say.
const USUAL_MAX: u32 = 100;

/// The autoscaler that KEDA makes of `object`.
pub(super) fn manifest(object: &Node, notes: &mut Vec<Note>) -> Result<Manifest, CloudError> {
    let mut fields = Fields::of("", object)?;
    fields.take("kind");
    fields.take("apiVersion");
    let mut metadata = fields.mapping("metadata")?;
    let (object, namespace) = (metadata.text("name")?, metadata.optional_text("namespace")?);
    let mut spec = fields.mapping("spec")?;
    let (name, behavior) = advanced(&mut spec, notes)?;
    let name = name.unwrap_or_else(|| format!("keda-hpa-{object}"));
    let mut target = spec.mapping("scaleTargetRef")?;
    let or = |given: Option<String>, usual: &str| given.unwrap_or_else(|| usual.to_owned());
    let identity = Identity {
        target_api_version: Some(or(target.optional_text("apiVersion")?, "apps/v1")),
        target_kind: or(target.optional_text("kind")?, "Deployment"),
        target_name: target.text("name")?,
        name,
        namespace,
    };
    leave(target, notes, OWN);
    let metrics = spec.list("triggers")?.into_iter();
    let metrics = metrics
        .map(|trigger| self::trigger(trigger, &identity, notes))
        .collect::<Result<_, _>>()?;
    let min_replicas = spec.optional_integer("minReplicaCount", 0, MAX_INT32)?;
    // Neither CPU nor memory could wake a fleet of none, so KEDA keeps one.
    let min_replicas = min_replicas.unwrap_or(1).max(1);
    let max_replicas = spec.optional_integer("maxReplicaCount", min_replicas, MAX_INT32)?;
    leave(spec, notes, OWN);
    notes.push(Note::new(
        "metadata.name",
        format!(
            "KEDA generates the autoscaler {} from this ScaledObject: edit the ScaledObject, \
             not the autoscaler",
            identity.name
        ),
    ));
    Ok(Manifest {
        identity,
        min_replicas,
        max_replicas: max_replicas.unwrap_or_else(|| USUAL_MAX.max(min_replicas)),
        metrics,
        behavior,
    })
}

/// The name and the behavior that the autoscaler is to have.
fn advanced(
    spec: &mut Fields<'_>,
    notes: &mut Vec<Note>,
) -> Result<(Option<String>, Option<super::Behavior>), CloudError> {
    let Some(mut advanced) = spec.optional_mapping("advanced")? else {
        return Ok((None, None));
    };
    let mut own = (None, None);
    if let Some(mut config) = advanced.optional_mapping("horizontalPodAutoscalerConfig")? {
        own = (config.optional_text("name")?, behavior(&mut config, notes)?);
        leave(config, notes, OWN);
    }
    leave(advanced, notes, OWN);
    Ok(own)
}

fn trigger(
    mut trigger: Fields<'_>,
    identity: &Identity,
    notes: &mut Vec<Note>,
) -> Result<MetricSpec, CloudError> {
    let node = trigger.require("type")?;
    let kind = as_text(&trigger.path("type"), node)?;
    if !matches!(kind, "cpu" | "memory") {
        return Err(trigger.error("type", node, measured_by_keda(kind, identity)));
    }
    let mut metadata = trigger.mapping("metadata")?;
    // Before version 2.6 the type stood in the metadata.
    let older = metadata.take("type");
    let node = match trigger.take("metricType").or(older) {
        Some(node) => node,
        None => trigger.require("metricType")?,
    };
    let target = match as_text(&trigger.path("metricType"), node)? {
        "Utilization" => MetricTarget::Utilization(metadata.integer("value", 1, MAX_INT32)?),
        "AverageValue" => MetricTarget::AverageValue(positive(&mut metadata, "value", notes)?),
        other => {
            let fault = CloudFault::NotOneOf {
                found: other.to_owned(),
                allowed: "Utilization, AverageValue",
            };
            return Err(trigger.error("metricType", node, fault));
        }
    };
    let name = kind.to_owned();
    let source = match metadata.optional_text("containerName")? {
        Some(container) => MetricSource::ContainerResource { name, container },
        None => MetricSource::Resource { name },
    };
    leave(metadata, notes, OWN);
    leave(trigger, notes, OWN);
    Ok(MetricSpec { source, target })
}

/// Why a trigger is not read, and what is read in its place.
fn measured_by_keda(kind: &str, identity: &Identity) -> CloudFault {
    let name = &identity.name;
    let namespace = identity.namespace.as_ref();
    let namespace = namespace.map_or_else(String::new, |namespace| format!(" -n {namespace}"));
    CloudFault::Policy(format!(
        "only cpu and memory triggers can be imported, not `{kind}`; import the autoscaler \
         that KEDA generates instead: kubectl get hpa {name}{namespace} -o yaml"
    ))
}
