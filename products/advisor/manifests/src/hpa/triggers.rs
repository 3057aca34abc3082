//! Converts the triggers of a KEDA `ScaledObject` to the metrics of its autoscaler.

use quorate_autoscale::keda::{CronTrigger, Keda, KedaError, KedaSettings};

use super::manifest::{Identity, MetricIdentifier, MetricSource, MetricSpec, MetricTarget};
use super::read::{MAX_INT32, positive};
use super::{scalers, time_zones};
use crate::yaml::Fields;
use crate::{CloudError, Note, NoteKind, Quantity};

/// The note on a field that does not affect the number of replicas.
pub(super) const OWN: &str = "ignored: it does not affect the number of replicas";

/// The triggers of a `ScaledObject`.
#[derive(Default)]
pub(super) struct Triggers<'a> {
    pub(super) metrics: Vec<MetricSpec>,
    pub(super) activations: Vec<Activation>,
    /// The cron triggers, which are not read yet.
    pub(super) cron: Vec<Fields<'a>>,
}

/// An activation value other than zero.
pub(super) struct Activation {
    pub(super) metric: String,
    /// The path of the field that sets it.
    pub(super) path: String,
    /// The value, in thousandths.
    pub(super) value: i64,
}

impl<'a> Triggers<'a> {
    /// Reads `spec.triggers`. The formula in `modifiers` replaces all triggers but CPU and memory.
    pub(super) fn read(
        spec: &mut Fields<'a>,
        modifiers: Option<Fields<'_>>,
        identity: &Identity,
        notes: &mut Vec<Note>,
    ) -> Result<Self, CloudError> {
        let mut triggers = Self::default();
        for (index, mut trigger) in spec.list("triggers")?.into_iter().enumerate() {
            let kind = trigger.text("type")?;
            match kind.as_str() {
                "cpu" | "memory" => triggers.metrics.push(resource(trigger, kind, notes)?),
                _ if modifiers.is_some() => {}
                "cron" => triggers.cron.push(trigger),
                _ => {
                    let name = trigger
                        .optional_text("name")?
                        .unwrap_or_else(|| format!("s{index}-{kind}"));
                    let metadata = trigger.mapping("metadata")?;
                    let Some(target) = triggers.scaler(metadata, &kind, &name, notes)? else {
                        return Err(trigger.refuse(&unknown_target(&kind, identity)));
                    };
                    triggers
                        .metrics
                        .push(external(trigger, name, target, notes)?);
                }
            }
        }
        if let Some(mut fields) = modifiers {
            let name = "composite-metric";
            let target = positive(&mut fields, "target", notes)?;
            triggers.activate(&mut fields, "activationTarget", name, 0)?;
            triggers
                .metrics
                .push(external(fields, name.to_owned(), target, notes)?);
        }
        if triggers.metrics.is_empty() && triggers.cron.is_empty() {
            return Err(spec.refuse(&"triggers is empty; add a trigger such as cpu"));
        }
        Ok(triggers)
    }

    /// Reads the activation value of a scaler, and returns its target.
    fn scaler(
        &mut self,
        mut metadata: Fields<'_>,
        kind: &str,
        name: &str,
        notes: &mut Vec<Note>,
    ) -> Result<Option<Quantity>, CloudError> {
        let field = scalers::target_field(kind, &|field| metadata.has(field));
        let target = match field.filter(|field| metadata.has(field)) {
            Some(field) => Some(positive(&mut metadata, field, notes)?),
            None => scalers::default_target(kind).map(|target| {
                notes.push(
                    metadata.note(&format!("no target is set; using KEDA's default, {target}")),
                );
                Quantity::from_units(target)
            }),
        };
        if let Some(field) = scalers::activation_field(kind, field) {
            self.activate(
                &mut metadata,
                &field,
                name,
                scalers::default_activation(kind),
            )?;
        }
        let targets: Vec<_> = scalers::target_fields(kind, &|field| metadata.has(field)).collect();
        // The other fields tell KEDA where to measure.
        for (path, line) in metadata.rest() {
            let field = path.rsplit('.').next().unwrap_or_default();
            let message = if field.starts_with("activation") {
                format!(
                    "line {line}: ignored: this is not the activation field for the target of a `{kind}` trigger"
                )
            } else if targets.contains(&field) {
                format!("line {line}: ignored: only one target of a trigger is read")
            } else {
                continue;
            };
            notes.push(Note::unmodelled(path, message));
        }
        Ok(target)
    }

    fn activate(
        &mut self,
        fields: &mut Fields<'_>,
        field: &str,
        metric: &str,
        default: i64,
    ) -> Result<(), CloudError> {
        // Helm charts often render an unset value as an empty string.
        let value = match fields.optional_text(field)?.filter(|text| !text.is_empty()) {
            Some(text) => {
                text.parse::<Quantity>()
                    .map_err(|error| fields.refuse(&format!("{field}: {error}")))?
                    .milli
            }
            None => default * 1_000,
        };
        if value != 0 {
            self.activations.push(Activation {
                metric: metric.to_owned(),
                path: fields.path(field),
                value,
            });
        }
        Ok(())
    }
}

/// Reads a cron trigger, and resolves its time zone.
pub(super) fn cron(
    mut trigger: Fields<'_>,
    notes: &mut Vec<Note>,
) -> Result<CronTrigger, CloudError> {
    let mut metadata = trigger.mapping("metadata")?;
    let (start, end) = (metadata.text("start")?, metadata.text("end")?);
    let zone = metadata.text("timezone")?;
    let replicas = metadata.integer("desiredReplicas", 0, MAX_INT32)?;
    let ((start_zone, start), (end_zone, end)) =
        (split_zone(&start, &zone), split_zone(&end, &zone));
    if start_zone != end_zone {
        return Err(
            metadata.refuse(&"start and end have different time zones; use the same for both")
        );
    }
    // `Local` is the zone of KEDA's container.
    let name = if matches!(start_zone, "Local" | "") {
        "UTC"
    } else {
        start_zone
    };
    let Some((rule, has_changed)) = time_zones::rule(name) else {
        return Err(metadata.refuse(&format!(
            "unknown time zone `{name}`; use an IANA name such as Europe/Berlin"
        )));
    };
    if has_changed {
        let message = format!(
            "{name} has changed its rules since 2024; the latest rule applies to all dates"
        );
        notes.push(Note::unmodelled(metadata.path("timezone"), message));
    }
    if name != start_zone {
        notes.push(Note::new(
            metadata.path("timezone"),
            "assuming that KEDA runs in UTC",
        ));
    }
    if trigger.optional_text("metricType")?.as_deref() == Some("Value") {
        notes.push(Note::unmodelled(
            trigger.path("metricType"),
            "the policy uses AverageValue instead",
        ));
    }
    let mut cron = CronTrigger::new(start, end, replicas);
    (cron.timezone, cron.timezone_rule) = (Some(name.to_owned()), Some(rule.to_owned()));
    // Validating the trigger by itself gives an error its line.
    let mut alone = KedaSettings::default();
    alone.cron.push(cron.clone());
    if let Err(KedaError::Cron { field, problem, .. }) = Keda::new(alone) {
        return Err(metadata.refuse(&format!("{field} {problem}")));
    }
    Ok(cron)
}

/// Separates a cron expression from its time zone, which is `default` unless a prefix such as `CRON_TZ=UTC` sets it.
fn split_zone<'a>(expression: &'a str, default: &'a str) -> (&'a str, &'a str) {
    let prefixed = expression
        .strip_prefix("CRON_TZ=")
        .or(expression.strip_prefix("TZ="));
    prefixed
        .and_then(|rest| rest.split_once(' '))
        .unwrap_or((default, expression))
}

/// The external metric of a trigger, or of `scalingModifiers`.
fn external(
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
    let message = format!(
        "imported as the fleet metric {name}; you must supply the value that KEDA would measure"
    );
    notes.push(fields.note(&message).with_kind(NoteKind::NeedsMetric));
    if fields.flag("useCachedMetrics")? == Some(true) {
        let message =
            "the policy reads the metric at every evaluation, not once per pollingInterval";
        notes.push(Note::unmodelled(fields.path("useCachedMetrics"), message));
    }
    fields.leave(notes, OWN);
    Ok(MetricSpec {
        source: MetricSource::External {
            metric: MetricIdentifier { name },
        },
        target,
    })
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
