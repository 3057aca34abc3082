//! The settings that a search may change: the targets, the bounds and the scale-down delay.
//!
//! For an HPA, KEDA or Knative manifest, a candidate is the edited file, imported again. The promised numbers are then
//! those of the file that the user saves. Any other policy is edited as JSON.

use std::ops::RangeInclusive;

use quorate_autoscale::{Bounds, Policy, Strategy};
use quorate_base::Micros;
use quorate_manifests::Pod;
use quorate_manifests::edit::{self, Role, Setting, Unit};
use serde_json::Value;

use super::{Change, Manifest, Subject};
use crate::decimal;
use crate::feed::Formula;
use crate::number::Span;

/// One setting.
#[derive(Clone, Debug)]
pub(super) struct Dial {
    pub(super) role: Role,
    pub(super) unit: Unit,
    /// Today's value, in thousandths of the unit.
    pub(super) value_milli: u64,
    /// Whether a higher value is safer, unlike that of other targets.
    pub(super) is_headroom: bool,
    /// The values that the vendor accepts.
    pub(super) range: RangeInclusive<u64>,
    /// The metric of a target.
    pub(super) metric: Option<String>,
    label: String,
    place: Place,
}

impl Dial {
    pub(super) fn is_cpu(&self) -> bool {
        self.metric.as_deref() == Some("cpu")
    }

    /// The name of the setting in a sentence.
    pub(super) fn noun(&self) -> String {
        match (self.role, &self.place, &self.metric) {
            (Role::Minimum, ..) => "minimum".to_owned(),
            (Role::Maximum, ..) => "maximum".to_owned(),
            (Role::ScaleDownDelay, ..) => "scale-down delay".to_owned(),
            (_, Place::Manifest(_), _) if self.is_cpu() => "CPU target".to_owned(),
            (_, Place::Manifest(_), Some(metric)) => format!("{metric} target"),
            _ => match self.label.as_str() {
                "slo_utilization" => "utilization limit".to_owned(),
                "cover" => "headroom factor".to_owned(),
                "cpu_up" => "scale-out threshold".to_owned(),
                "cpu_down" => "scale-in threshold".to_owned(),
                "target-utilization-percentage" => "target utilization".to_owned(),
                label => label.replace("cpu ", "CPU "),
            },
        }
    }

    /// A value of the setting in a sentence.
    pub(super) fn show(&self, value_milli: u64) -> String {
        match (self.unit, &self.place) {
            // The policy stores this factor per mille.
            _ if self.is_headroom => decimal(value_milli / 1_000) + "×",
            (Unit::Percent, _) => decimal(value_milli) + "%",
            (Unit::Seconds, _) => Span(Micros::from_millis(value_milli)).to_string(),
            (Unit::Quantity, Place::Manifest(setting)) => setting.format(value_milli),
            _ => decimal(value_milli),
        }
    }
}

#[derive(Clone, Debug)]
enum Place {
    Manifest(Setting),
    /// A field of the policy's JSON, and the factor from its unit to thousandths of the dial's.
    Json {
        pointer: String,
        factor: f64,
    },
}

/// The dials of one policy.
#[derive(Clone, Debug)]
pub(super) struct Dials {
    pub(super) all: Vec<Dial>,
    base: Base,
    /// The replicas to which [`Self::confined`] limits the minimum and the maximum.
    replicas: RangeInclusive<u32>,
}

#[derive(Clone, Debug)]
enum Base {
    Manifest(Manifest, Pod),
    Json(Value),
}

/// A policy with new values.
#[derive(Clone, Debug)]
pub(super) struct Edited {
    pub(super) policy: Policy,
    pub(super) manifest: Option<String>,
}

impl Dials {
    pub(super) fn of(subject: &Subject) -> Self {
        let from_manifest = subject.manifest.as_ref();
        from_manifest
            .and_then(|manifest| Self::of_manifest(manifest, subject.pod, &subject.policy))
            .unwrap_or_else(|| Self::of_policy(&subject.policy))
    }

    fn of_manifest(manifest: &Manifest, pod: Pod, policy: &Policy) -> Option<Self> {
        let settings = edit::settings(&manifest.text, manifest.autoscaler.as_deref()).ok()?;
        let is_current = manifest.import(&manifest.text, pod)? == *policy;
        // A value that the file shares through a YAML anchor cannot be changed alone.
        let is_editable = |setting: &Setting| {
            let (value, step) = (setting.value_milli, 1_000);
            let neighbours = [value.saturating_add(step), value.saturating_sub(step)];
            let other = neighbours
                .into_iter()
                .find(|it| (setting.min_milli..=setting.max_milli).contains(it));
            let change = [(setting.clone(), other.unwrap_or(value))];
            edit::apply(&manifest.text, manifest.autoscaler.as_deref(), &change).is_ok()
        };
        let is_usable = is_current && !settings.is_empty() && settings.iter().all(is_editable);
        let dial = |setting: Setting| Dial {
            is_headroom: false,
            range: setting.min_milli..=setting.max_milli,
            role: setting.role,
            unit: setting.unit,
            value_milli: setting.value_milli,
            metric: setting.metric.clone(),
            label: setting.path.clone(),
            place: Place::Manifest(setting),
        };
        is_usable.then(|| Self {
            all: settings
                .into_iter()
                .chain(edit::maximum(
                    &manifest.text,
                    manifest.autoscaler.as_deref(),
                ))
                .map(dial)
                .collect(),
            base: Base::Manifest(manifest.clone(), pod),
            replicas: 0..=u32::MAX,
        })
    }

    pub(super) fn of_policy(policy: &Policy) -> Self {
        let json = quorate_json::policy_tree(policy);
        let mut all = Vec::new();
        for &(kinds, role, pattern, label) in FIELDS {
            let is_ours =
                kinds.is_empty() || kinds.split(' ').any(|it| it == policy.strategy().kind());
            // The first delay in the table that a policy has is the one in force.
            let is_shadowed =
                role == Role::ScaleDownDelay && all.iter().any(|it: &Dial| it.role == role);
            if is_ours && !is_shadowed {
                let pointers = expand(&json, pattern).into_iter();
                all.extend(pointers.filter_map(|pointer| json_dial(&json, role, pointer, label)));
            }
        }
        Self {
            all,
            base: Base::Json(json),
            replicas: 0..=u32::MAX,
        }
    }

    pub(super) fn within(self, bounds: Bounds) -> Self {
        Self {
            replicas: bounds.min_nodes()..=bounds.max_nodes(),
            ..self
        }
    }

    /// Moves the minimum and the maximum in `values` into the bounds that were passed to [`Self::within`].
    pub(super) fn confined(&self, mut values: Vec<u64>) -> Vec<u64> {
        let [min, max] =
            [self.replicas.start(), self.replicas.end()].map(|&it| u64::from(it) * 1_000);
        for (dial, value) in self.all.iter().zip(&mut values) {
            match dial.role {
                Role::Minimum => *value = (*value).clamp(min, max),
                Role::Maximum => *value = (*value).min(max),
                _ => {}
            }
        }
        values
    }

    /// `targets` with another minimum and scale-down delay, as far as the vendor and the bounds allow.
    pub(super) fn combined(
        &self,
        targets: &[u64],
        minimum_milli: Option<u64>,
        delay_milli: Option<u64>,
    ) -> Vec<u64> {
        let mut values = targets.to_vec();
        for (dial, value) in self.all.iter().zip(&mut values) {
            match dial.role {
                Role::Minimum => *value = minimum_milli.unwrap_or(*value),
                Role::ScaleDownDelay => *value = delay_milli.unwrap_or(*value),
                _ => {}
            }
            if *value != dial.value_milli {
                *value = (*value).max(*dial.range.start()).min(*dial.range.end());
            }
        }
        self.confined(values)
    }

    /// Today's values, in the order of the dials.
    pub(super) fn values(&self) -> Vec<u64> {
        self.all.iter().map(|dial| dial.value_milli).collect()
    }

    /// The policy with `values`, or `None` if they are invalid together.
    pub(super) fn apply(&self, values: &[u64]) -> Option<Edited> {
        match &self.base {
            Base::Manifest(manifest, pod) => {
                let changes = self
                    .changed(values)
                    .filter_map(|(dial, value)| match &dial.place {
                        Place::Manifest(setting) => Some((setting.clone(), value)),
                        Place::Json { .. } => None,
                    });
                let changes: Vec<_> = changes.collect();
                let text =
                    edit::apply(&manifest.text, manifest.autoscaler.as_deref(), &changes).ok()?;
                Some(Edited {
                    policy: manifest.import(&text, *pod)?,
                    manifest: Some(text),
                })
            }
            Base::Json(json) => {
                let mut json = json.clone();
                for (dial, value) in self.changed(values) {
                    if let Place::Json { pointer, factor } = &dial.place {
                        store(json.pointer_mut(pointer)?, value, *factor);
                    }
                }
                Some(Edited {
                    policy: quorate_json::policy(json).ok()?,
                    manifest: None,
                })
            }
        }
    }

    /// The differences between `values` and today's.
    pub(super) fn changes(&self, values: &[u64]) -> Vec<Change> {
        let change = |(dial, value): (&Dial, u64)| {
            let suffix = match dial.unit {
                Unit::Percent => "%",
                Unit::Seconds => " s",
                _ => "",
            };
            Change {
                setting: dial.label.clone(),
                from: decimal(dial.value_milli) + suffix,
                to: decimal(value) + suffix,
            }
        };
        self.changed(values).map(change).collect()
    }

    pub(super) fn changed<'a>(
        &'a self,
        values: &'a [u64],
    ) -> impl Iterator<Item = (&'a Dial, u64)> {
        let pairs = self.all.iter().zip(values.iter().copied());
        pairs.filter(|(dial, value)| dial.value_milli != *value)
    }
}

/// A policy's highest target or threshold for CPU utilization, in thousandths of a percent.
pub(super) fn highest_cpu_level(policy: &Policy, formulas: &[Formula]) -> Option<u64> {
    let is_cpu = |dial: &&Dial| match formulas
        .iter()
        .find(|it| Some(&it.mapping.metric) == dial.metric.as_ref())
    {
        Some(formula) => formula.mapping.formula() == "cpu",
        None => dial.is_cpu() || dial.label == "cpu_up",
    };
    Dials::of_policy(policy)
        .all
        .iter()
        .filter(is_cpu)
        .map(|dial| dial.value_milli)
        .max()
}

/// The value at which a policy tries to keep a metric.
pub(super) struct Target {
    pub(super) metric: String,
    /// In thousandths of the metric's unit, which is percent for CPU.
    pub(super) value_milli: u64,
    /// Whether the policy divides the metric by the replicas.
    pub(super) is_average: bool,
}

/// The targets of a policy. Thresholds are not targets.
pub(super) fn targets(policy: &Policy) -> Vec<Target> {
    if let Strategy::Kpa(_) = policy.strategy() {
        let json = serde_json::to_value(policy.strategy()).expect("a strategy has a JSON form");
        let number = |field: &str| load(&json[field], 1.0).unwrap_or(0);
        return vec![Target {
            metric: metric_of(&json).map_or_default(|it| it.name),
            value_milli: number("capacity_per_node").saturating_mul(number("target_percentage"))
                / 100,
            is_average: true,
        }];
    }
    let dials = Dials::of_policy(policy);
    let target = |dial: &Dial| {
        let (Place::Json { pointer, .. }, Base::Json(json)) = (&dial.place, &dials.base) else {
            return None;
        };
        let (parent, field) = pointer.rsplit_once('/')?;
        let kind = json.pointer(parent)?["type"].as_str().unwrap_or_default();
        Some(Target {
            metric: dial
                .metric
                .clone()
                .filter(|_| field.starts_with("target"))?,
            value_milli: dial.value_milli,
            is_average: kind.ends_with("_average"),
        })
    };
    dials.all.iter().filter_map(target).collect()
}

/// The strategies that have a field, its role, its JSON pointer with `*` for any index, and the vendor's name for it.
#[rustfmt::skip]
const FIELDS: &[(&str, Role, &str, &str)] = &[
    ("quorate", Role::Target, "/strategy/slo_utilization", "slo_utilization"),
    ("quorate", Role::Target, "/strategy/cover", "cover"),
    ("quorate", Role::ScaleDownDelay, "/strategy/hold_micros", "hold"),
    ("threshold", Role::Target, "/strategy/cpu_up", "cpu_up"),
    ("threshold", Role::Target, "/strategy/cpu_down", "cpu_down"),
    ("threshold", Role::ScaleDownDelay, "/strategy/cooldown_micros", "cooldown"),
    ("hpa keda", Role::Target, "/strategy/metrics/*/target_percent", "target"),
    ("hpa keda", Role::Target, "/strategy/metrics/*/target", "target"),
    ("hpa keda", Role::ScaleDownDelay, "/strategy/behavior/scale_down/stabilization_window_micros", WINDOW),
    ("hpa", Role::ScaleDownDelay, "/strategy/downscale_stabilization_micros", WINDOW),
    ("kpa", Role::Target, "/strategy/target_percentage", "target-utilization-percentage"),
    ("kpa", Role::ScaleDownDelay, "/strategy/scale_down_delay_micros", "scale-down-delay"),
    ("nomad", Role::Target, "/strategy/checks/*/strategy/target_value/target", "target"),
    ("nomad", Role::Target, "/strategy/checks/*/strategy/threshold/lower_bound", "lower_bound"),
    ("nomad", Role::Target, "/strategy/checks/*/strategy/threshold/upper_bound", "upper_bound"),
    ("nomad", Role::ScaleDownDelay, "/strategy/cooldown_micros", "cooldown (not cooldown_on_scale_up)"),
    ("wpa", Role::Target, "/strategy/metrics/*/watermarks/high", "highWatermark"),
    ("wpa", Role::Target, "/strategy/metrics/*/watermarks/low", "lowWatermark"),
    ("wpa", Role::ScaleDownDelay, "/strategy/patience/downscale_forbidden_window_micros",
        "downscaleForbiddenWindowSeconds"),
    ("step_scaling", Role::Target, "/strategy/policies/*/alarm/threshold", "alarm threshold"),
    ("step_scaling", Role::ScaleDownDelay, "/strategy/cooldown_micros", "cooldown"),
    ("application_scaling", Role::Target, "/strategy/targets/*/target", "TargetValue"),
    ("application_scaling", Role::Target, "/strategy/steps/*/alarms/*/alarm/threshold", "alarm Threshold"),
    ("application_scaling", Role::ScaleDownDelay, "/strategy/targets/*/scale_in_cooldown_micros", "ScaleInCooldown"),
    ("", Role::Minimum, "/guards/bounds/min_nodes", "minimum"),
    ("", Role::Maximum, "/guards/bounds/max_nodes", "maximum"),
];

const WINDOW: &str = "scale-down stabilization window";

/// The pointers that match a pattern.
fn expand(json: &Value, pattern: &str) -> Vec<String> {
    let Some((list, rest)) = pattern.split_once("/*") else {
        return vec![pattern.to_owned()];
    };
    let length = json
        .pointer(list)
        .and_then(Value::as_array)
        .map_or(0, Vec::len);
    (0..length)
        .flat_map(|index| expand(json, &format!("{list}/{index}{rest}")))
        .collect()
}

fn json_dial(json: &Value, role: Role, pointer: String, label: &str) -> Option<Dial> {
    let field = json.pointer(&pointer)?;
    let ancestors = pointer.rmatch_indices('/').map(|(end, _)| &pointer[..end]);
    let metric = ancestors
        .filter_map(|it| json.pointer(it))
        .find_map(metric_of);
    let metric = metric.filter(|_| role == Role::Target);
    let is_share = metric.as_ref().is_none_or(|it| it.is_resource);
    let metric = metric.map(|it| it.name);
    let is_headroom = pointer.ends_with("/cover");
    let (unit, factor) = match role {
        Role::Minimum | Role::Maximum => (Unit::Count, 1e3),
        Role::ScaleDownDelay => (Unit::Seconds, 1e-3),
        _ if is_headroom => (Unit::Count, 1e3),
        _ if pointer.contains("_percent") => (Unit::Percent, 1e3),
        // Integers are thousandths of a node or of the metric's unit. Floats are whole ones.
        _ => match (is_share, field.is_f64()) {
            (true, true) => (Unit::Percent, 1e5),
            (true, false) => (Unit::Percent, 1e2),
            (false, true) => (Unit::Quantity, 1e3),
            (false, false) => (Unit::Quantity, 1.0),
        },
    };
    let label = match &metric {
        Some(metric) if metric != "work" => format!("{metric} {label}"),
        _ => label.to_owned(),
    };
    Some(Dial {
        role,
        unit,
        value_milli: load(field, factor)?,
        is_headroom,
        range: 0..=u64::MAX,
        metric,
        label,
        place: Place::Json { pointer, factor },
    })
}

struct Named {
    name: String,
    /// A custom metric may be called `cpu` too, but has its own unit.
    is_resource: bool,
}

/// The metric that an object of a policy names.
fn metric_of(object: &Value) -> Option<Named> {
    let signal = &object["signal"];
    let own = [signal, &object["resource"]]
        .into_iter()
        .find_map(Value::as_str);
    let custom = [&signal["fleet"], &signal["node"], &object["name"]];
    let name = own.or_else(|| custom.into_iter().find_map(Value::as_str))?;
    Some(Named {
        name: name.to_owned(),
        is_resource: matches!(own, Some("cpu" | "memory")),
    })
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "the cast saturates"
)]
fn load(field: &Value, factor: f64) -> Option<u64> {
    Some((field.as_f64()? * factor).round() as u64)
}

#[expect(clippy::cast_precision_loss, reason = "settings are far below 53 bits")]
fn store(field: &mut Value, value_milli: u64, factor: f64) {
    let value = Value::from(value_milli as f64 / factor);
    *field = if field.is_f64() {
        value
    } else {
        load(&value, 1.0).into()
    };
}
