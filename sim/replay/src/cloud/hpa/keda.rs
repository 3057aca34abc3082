//! Converts a KEDA `ScaledObject` to the autoscaler that KEDA generates from it.
//!
//! Source: the `ScaledObject` specification and the scalers in KEDA's documentation.

use super::manifest::{Behavior, Identity, Manifest, MetricSource, MetricSpec, SelectPolicy};
use super::read::{MAX_INT32, behavior, positive};
use super::triggers::{self, OWN};
use crate::cloud::yaml::{Fields, Node};
use crate::cloud::{CloudError, Note};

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
    let Advanced {
        name,
        behavior,
        composite,
    } = advanced(&mut spec, notes)?;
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
    target.leave(notes, OWN);
    let metrics = triggers::metrics(&mut spec, composite, &identity, notes)?;
    // Neither CPU nor memory can wake an empty fleet, so KEDA then keeps one replica.
    let can_wake = metrics
        .iter()
        .any(|metric| matches!(metric.source, MetricSource::External { .. }));
    let min_replicas = spec
        .count("minReplicaCount")?
        .unwrap_or(0)
        .max(u32::from(!can_wake));
    if min_replicas == 0 {
        let message = "the policy scales to zero after its stabilization window, not after KEDA's cooldownPeriod";
        notes.push(Note::new("spec.minReplicaCount", message));
    }
    let max_replicas = spec.optional_integer("maxReplicaCount", min_replicas, MAX_INT32)?;
    spec.leave(notes, OWN);
    notes.push(Note::new(
        "metadata.name",
        format!(
            "KEDA generates the autoscaler {} from this ScaledObject: edit the ScaledObject, \
             not the autoscaler",
            identity.name
        ),
    ));
    let mut manifest = Manifest {
        identity,
        min_replicas,
        max_replicas: max_replicas.unwrap_or_else(|| USUAL_MAX.max(min_replicas)),
        metrics,
        behavior,
    };
    if let Some(annotations) = metadata.optional_mapping("annotations")? {
        pause(annotations, &mut manifest, notes)?;
    }
    Ok(manifest)
}

/// Applies the annotations that pause scaling.
fn pause(
    mut annotations: Fields<'_>,
    manifest: &mut Manifest,
    notes: &mut Vec<Note>,
) -> Result<(), CloudError> {
    let mut note = |path: String, effect: &str| {
        notes.push(Note::new(
            path,
            format!("the policy {effect}; remove the annotation to lift the pause"),
        ));
    };
    for (name, stops_up, stops_down, effect) in [
        ("paused", true, true, "never scales"),
        ("paused-scale-out", true, false, "never adds nodes"),
        ("paused-scale-in", false, true, "never removes nodes"),
    ] {
        let name = format!("autoscaling.keda.sh/{name}");
        if annotations.flag(&name)? != Some(true) {
            continue;
        }
        let behavior = manifest.behavior.get_or_insert_default();
        for (stops, rules) in [
            (stops_up, &mut behavior.scale_up),
            (stops_down, &mut behavior.scale_down),
        ] {
            if stops {
                rules.get_or_insert_default().select_policy = Some(SelectPolicy::Disabled);
            }
        }
        note(annotations.path(&name), effect);
    }
    let name = "autoscaling.keda.sh/paused-replicas";
    match annotations.count(name)? {
        Some(0) => note(
            annotations.path(name),
            "scales, although KEDA holds the workload at zero",
        ),
        Some(count) => {
            (manifest.min_replicas, manifest.max_replicas) = (count, count);
            note(
                annotations.path(name),
                &format!("holds the fleet at {count}"),
            );
        }
        None => {}
    }
    Ok(())
}

/// The settings in `spec.advanced` that shape the autoscaler.
#[derive(Default)]
struct Advanced {
    name: Option<String>,
    behavior: Option<Behavior>,
    /// The metric that the formula in `scalingModifiers` computes.
    composite: Option<MetricSpec>,
}

fn advanced(spec: &mut Fields<'_>, notes: &mut Vec<Note>) -> Result<Advanced, CloudError> {
    let mut advanced = Advanced::default();
    let Some(mut fields) = spec.optional_mapping("advanced")? else {
        return Ok(advanced);
    };
    if let Some(mut config) = fields.optional_mapping("horizontalPodAutoscalerConfig")? {
        advanced.name = config.optional_text("name")?;
        advanced.behavior = behavior(&mut config, notes)?;
        config.leave(notes, OWN);
    }
    if let Some(mut modifiers) = fields.optional_mapping("scalingModifiers")?
        && modifiers.take("formula").is_some()
    {
        let target = positive(&mut modifiers, "target", notes)?;
        let name = "composite-metric".to_owned();
        advanced.composite = Some(triggers::external(modifiers, name, target, notes)?);
    }
    fields.leave(notes, OWN);
    Ok(advanced)
}
