//! Converts a KEDA `ScaledObject` to a policy, or to the HPA that KEDA generates from it.
//!
//! Source: the `ScaledObject` specification in KEDA's documentation.

use quorate_autoscale::hpa::HpaSettings;
use quorate_autoscale::keda::{Fallback, FallbackBehavior, Keda, KedaSettings, Pause};
use quorate_autoscale::{Bounds, Guards, Policy, Strategy};

use super::manifest::{Behavior, Identity, Manifest, MetricSource, SelectPolicy};
use super::read::{MAX_INT32, behavior};
use super::triggers::{self, OWN, Triggers};
use super::{NodeSize, import};
use crate::yaml::{Fields, Node};
use crate::{CloudError, Note, NoteKind};

/// The default of `maxReplicaCount`.
const DEFAULT_MAX: u32 = 100;

/// The fields of `spec` that configure KEDA's operator.
const OPERATOR_FIELDS: [&str; 5] = [
    "pollingInterval",
    "cooldownPeriod",
    "initialCooldownPeriod",
    "idleReplicaCount",
    "fallback",
];

/// A `ScaledObject`, of which only the operator's fields are not read yet.
struct ScaledObject<'a> {
    /// The generated HPA, with `minReplicaCount` as its minimum and without the pause.
    manifest: Manifest,
    triggers: Triggers<'a>,
    spec: Fields<'a>,
    pause: Option<Pause>,
    force_activation: bool,
}

/// Returns the policy of `object`, and the HPA that KEDA generates from it.
pub(super) fn policy(
    object: &Node,
    size: NodeSize,
    notes: &mut Vec<Note>,
) -> Result<(Policy, Manifest), CloudError> {
    let mut object = ScaledObject::read(object, notes)?;
    let HpaSettings {
        metrics, behavior, ..
    } = import::settings(&object.manifest, size, notes)?;
    let mut settings = KedaSettings::default();
    (settings.metrics, settings.behavior) = (metrics, behavior);
    let mut min = object.operator(&mut settings, notes)?;
    let ScaledObject { manifest, spec, .. } = object;
    let mut max = manifest.max_replicas;
    if let Some(Pause::Nodes(replicas)) = settings.pause {
        (min, max) = (replicas, if replicas == 0 { max } else { replicas });
    }
    let keda = Keda::new(settings).map_err(|error| spec.refuse(&error))?;
    if keda.needs_a_node() {
        min = manifest.min_replicas.max(1);
    }
    // With only CPU and memory, the operator never acts.
    let strategy = if keda.needs_a_node() && keda.settings().pause.is_none() {
        let settings = KedaSettings::from(keda);
        Strategy::Hpa(import::hpa(HpaSettings {
            metrics: settings.metrics,
            behavior: settings.behavior,
            ..HpaSettings::default()
        })?)
    } else {
        Strategy::Keda(keda)
    };
    let bounds = Bounds::new(min, max).map_err(|error| spec.refuse(&error))?;
    let policy =
        Policy::new(strategy, Guards::within(bounds)).map_err(|error| spec.refuse(&error))?;
    spec.leave(notes, "ignored: not a field of a ScaledObject");
    notes.push(generated(&manifest));
    Ok((policy, manifest))
}

/// Returns the HPA that KEDA generates from `object`, with notes on everything that the operator does besides.
pub(super) fn manifest(object: &Node, notes: &mut Vec<Note>) -> Result<Manifest, CloudError> {
    const LOST: &str = "ignored: an HPA has no equivalent";
    let ScaledObject {
        mut manifest,
        triggers,
        spec,
        pause,
        force_activation,
    } = ScaledObject::read(object, notes)?;
    if manifest.metrics.is_empty() {
        let message =
            "no trigger measures load, and an HPA cannot follow a cron schedule; use `cloud::read`";
        return Err(spec.refuse(&message));
    }
    notes.extend(triggers.cron.iter().map(|trigger| trigger.unmodelled(LOST)));
    let activations = triggers.activations.into_iter();
    notes.extend(activations.map(|activation| Note::unmodelled(activation.path, LOST)));
    // Neither CPU nor memory can wake an empty fleet, so KEDA then keeps one replica.
    let mut sources = manifest.metrics.iter().map(|metric| &metric.source);
    let can_wake = sources.any(|source| matches!(source, MetricSource::External { .. }));
    manifest.min_replicas = manifest.min_replicas.max(u32::from(!can_wake));
    if manifest.min_replicas == 0 {
        let message = "the policy scales to zero after its stabilization window, not after KEDA's cooldownPeriod";
        notes.push(Note::unmodelled("spec.minReplicaCount", message));
    }
    for (path, line) in spec.rest() {
        let matters = can_wake && OPERATOR_FIELDS.iter().any(|field| path.ends_with(field));
        notes.push(if matters {
            Note::unmodelled(path, format!("line {line}: {LOST}"))
        } else {
            Note::new(path, format!("line {line}: {OWN}"))
        });
    }
    notes.push(generated(&manifest));
    if force_activation || pause == Some(Pause::Nodes(0)) {
        notes.push(Note::unmodelled("metadata.annotations", LOST));
    }
    match pause {
        None | Some(Pause::Nodes(0)) => {}
        Some(Pause::Nodes(replicas)) => {
            (manifest.min_replicas, manifest.max_replicas) = (replicas, replicas);
        }
        Some(pause) => {
            let behavior = manifest.behavior.get_or_insert_default();
            for (other, rules) in [
                (Pause::ScaleIn, &mut behavior.scale_up),
                (Pause::ScaleOut, &mut behavior.scale_down),
            ] {
                if pause != other {
                    rules.get_or_insert_default().select_policy = Some(SelectPolicy::Disabled);
                }
            }
        }
    }
    Ok(manifest)
}

impl<'a> ScaledObject<'a> {
    fn read(object: &'a Node, notes: &mut Vec<Note>) -> Result<Self, CloudError> {
        let mut fields = Fields::of("", object)?;
        let mut metadata = fields.mapping("metadata")?;
        let (object, namespace) = (metadata.text("name")?, metadata.optional_text("namespace")?);
        let mut spec = fields.mapping("spec")?;
        let advanced = advanced(&mut spec, notes)?;
        let mut target = spec.mapping("scaleTargetRef")?;
        if target.has("deploymentName") && !target.has("name") {
            return Err(target.refuse(&"this is a manifest for KEDA 1; rename `deploymentName` to `name` to replay it as KEDA 2"));
        }
        let or = |given: Option<String>, default: &str| given.unwrap_or_else(|| default.to_owned());
        let identity = Identity {
            target_api_version: Some(or(target.optional_text("apiVersion")?, "apps/v1")),
            target_kind: or(target.optional_text("kind")?, "Deployment"),
            target_name: target.text("name")?,
            name: or(advanced.name, &format!("keda-hpa-{object}")),
            namespace,
        };
        target.leave(notes, OWN);
        let mut triggers = Triggers::read(&mut spec, advanced.modifiers, &identity, notes)?;
        let min_replicas = spec.count("minReplicaCount")?.unwrap_or(0);
        let max_replicas =
            spec.optional_integer("maxReplicaCount", min_replicas.max(1), MAX_INT32)?;
        let (mut pause, mut force_activation) = (None, false);
        if let Some(mut annotations) = metadata.optional_mapping("annotations")? {
            pause = self::pause(&mut annotations, notes)?;
            force_activation = is_on(&mut annotations, "autoscaling.keda.sh/force-activation")?;
        }
        Ok(Self {
            manifest: Manifest {
                identity,
                min_replicas,
                max_replicas: max_replicas.unwrap_or_else(|| DEFAULT_MAX.max(min_replicas)),
                metrics: std::mem::take(&mut triggers.metrics),
                behavior: advanced.behavior,
            },
            triggers,
            spec,
            pause,
            force_activation,
        })
    }

    /// Reads the operator's settings, and returns the size of the idle fleet.
    fn operator(
        &mut self,
        settings: &mut KedaSettings,
        notes: &mut Vec<Note>,
    ) -> Result<u32, CloudError> {
        let spec = &mut self.spec;
        (settings.pause, settings.force_activation) = (self.pause, self.force_activation);
        for activation in &self.triggers.activations {
            settings
                .activation
                .insert(spec.metric_name(&activation.metric)?, activation.value);
        }
        for trigger in self.triggers.cron.drain(..) {
            settings.cron.push(triggers::cron(trigger, notes)?);
        }
        for (field, time) in [
            ("pollingInterval", &mut settings.polling_interval),
            ("cooldownPeriod", &mut settings.cooldown),
            ("initialCooldownPeriod", &mut settings.initial_cooldown),
        ] {
            *time = spec.seconds(field)?.unwrap_or(*time);
        }
        if let Some(fields) = spec.optional_mapping("fallback")? {
            settings.fallback = fallback(fields, notes)?;
        }
        let min = self.manifest.min_replicas;
        let Some(idle) = spec.count("idleReplicaCount")? else {
            return Ok(min);
        };
        let path = spec.path("idleReplicaCount");
        if idle >= min {
            notes.push(Note::new(
                path,
                "ignored: KEDA requires it to be below minReplicaCount",
            ));
            return Ok(min);
        }
        if idle > 0 {
            let message = "KEDA supports only 0; the policy holds this size, which a real HPA would keep raising";
            notes.push(Note::unmodelled(path, message));
        }
        settings.min_active_nodes = min;
        Ok(idle)
    }
}

fn generated(manifest: &Manifest) -> Note {
    let name = &manifest.identity.name;
    let message = format!(
        "KEDA generates the autoscaler {name} from this ScaledObject: edit the ScaledObject, not the autoscaler"
    );
    Note::new("metadata.name", message).with_kind(NoteKind::Incidental)
}

fn fallback(mut fields: Fields<'_>, notes: &mut Vec<Note>) -> Result<Option<Fallback>, CloudError> {
    let names = "static, currentReplicas, currentReplicasIfHigher, currentReplicasIfLower, scalingModifiers";
    let behaviors = [
        Some(FallbackBehavior::Static),
        Some(FallbackBehavior::Current),
        Some(FallbackBehavior::CurrentIfHigher),
        Some(FallbackBehavior::CurrentIfLower),
        None,
    ];
    let Some(behavior) = fields
        .keyword("behavior", names, &behaviors)?
        .unwrap_or(behaviors[0])
    else {
        notes.push(
            fields.unmodelled("ignored: the formula handles failed triggers, and is not evaluated"),
        );
        return Ok(None);
    };
    let threshold = fields.required("failureThreshold", Fields::count)?;
    let replicas = fields.required("replicas", Fields::count)?;
    fields.leave_unmodelled(notes, "ignored: unknown field");
    Ok(Some(Fallback::new(threshold, replicas, behavior)))
}

/// Reads the annotations that pause scaling.
fn pause(annotations: &mut Fields<'_>, notes: &mut Vec<Note>) -> Result<Option<Pause>, CloudError> {
    let replicas = annotations.count("autoscaling.keda.sh/paused-replicas")?;
    let all = is_on(annotations, "autoscaling.keda.sh/paused")?;
    let stops_up = is_on(annotations, "autoscaling.keda.sh/paused-scale-out")? || all;
    let stops_down = is_on(annotations, "autoscaling.keda.sh/paused-scale-in")? || all;
    let (pause, effect) = match (replicas, stops_up, stops_down) {
        (Some(replicas), ..) => (
            Pause::Nodes(replicas),
            format!("holds the fleet at {replicas}"),
        ),
        (None, true, true) => (Pause::All, "never scales".to_owned()),
        (None, true, false) => (Pause::ScaleOut, "never adds nodes".to_owned()),
        (None, false, true) => (Pause::ScaleIn, "never removes nodes".to_owned()),
        (None, false, false) => return Ok(None),
    };
    notes.push(annotations.note(&format!(
        "KEDA {effect}; remove the annotation to lift the pause"
    )));
    Ok(Some(pause))
}

/// Whether an annotation is on. KEDA counts any value as on that Go does not parse as false.
fn is_on(annotations: &mut Fields<'_>, name: &str) -> Result<bool, CloudError> {
    let value = annotations.optional_text(name)?;
    Ok(
        value
            .is_some_and(|value| !matches!(&*value, "false" | "False" | "FALSE" | "f" | "F" | "0")),
    )
}

/// The settings in `spec.advanced` that shape the autoscaler.
#[derive(Default)]
struct Advanced<'a> {
    name: Option<String>,
    behavior: Option<Behavior>,
    /// `scalingModifiers`, if it has a formula.
    modifiers: Option<Fields<'a>>,
}

fn advanced<'a>(spec: &mut Fields<'a>, notes: &mut Vec<Note>) -> Result<Advanced<'a>, CloudError> {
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
        advanced.modifiers = Some(modifiers);
    }
    fields.leave(notes, OWN);
    Ok(advanced)
}
