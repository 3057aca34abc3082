//! Changes the settings of an autoscaler in the text of its manifest.
//!
//! [`settings`] lists what can be tuned in a `HorizontalPodAutoscaler`, a KEDA `ScaledObject` or a Knative Service.
//! [`apply`] writes new values and keeps every other byte of the file, and [`diff`] shows the result.
//!
//! # Examples
//!
//! ```
//! use quorate_manifests::edit::{self, Role};
//!
//! let text = "\
//! apiVersion: autoscaling/v1
//! kind: HorizontalPodAutoscaler
//! metadata: {name: pay}
//! spec:
//!   scaleTargetRef: {kind: Deployment, name: pay}
//!   maxReplicas: 20
//!   targetCPUUtilizationPercentage: 80 # see the runbook
//! ";
//! let target = edit::settings(text, None)?.remove(0);
//! assert_eq!((target.role, target.value_milli), (Role::Target, 80_000));
//! let edited = edit::apply(text, None, &[(target, 65_000)])?;
//! assert_eq!(edited, text.replace("80", "65"));
//! # Ok::<(), quorate_manifests::CloudError>(())
//! ```

mod diff;
mod knative;
mod kubernetes;

pub use diff::diff;

use std::fmt::Write as _;

use super::choose::Format;
use super::import::Selected;
use super::yaml::{self, Change, Node, Step};
use super::{CloudError, CloudFault, Place, Quantity};
use crate::mapping::decimal;

/// A value in an autoscaler's manifest that [`apply`] can change.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Setting {
    /// The purpose of the setting.
    pub role: Role,
    /// The path of the field, such as `spec.minReplicas`. The file need not have the field yet.
    pub path: String,
    /// The unit of the value.
    pub unit: Unit,
    /// The effective value, in thousandths of the unit. If the file omits the field, this is the vendor's default.
    pub value_milli: u64,
    /// The smallest value that the vendor accepts here, in thousandths of the unit.
    pub min_milli: u64,
    /// The largest value that the vendor accepts here, in thousandths of the unit.
    pub max_milli: u64,
    /// The name of the metric, for a target.
    pub metric: Option<String>,
    steps: Vec<Step>,
    notation: Notation,
    /// The value as the file spells it, or an empty string.
    written: String,
}

/// The purpose of a [`Setting`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Role {
    /// The value at which the autoscaler keeps a metric. A lower target means more replicas.
    Target,
    /// The minimum number of replicas.
    Minimum,
    /// How long the load must stay low before replicas are removed.
    ScaleDownDelay,
    /// The maximum number of replicas.
    Maximum,
}

/// The unit of a [`Setting`]. Only a quantity may have a fraction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Unit {
    /// A whole percentage.
    Percent,
    /// A whole number.
    Count,
    /// A whole number of seconds.
    Seconds,
    /// An amount in the metric's own unit, such as requests per second, cores or bytes.
    Quantity,
}

/// The type that the vendor's schema gives to a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Notation {
    Integer,
    /// A Kubernetes quantity, such as `500m`.
    Quantity,
    /// A string with a decimal number.
    Decimal,
    /// A string with a Kubernetes quantity.
    QuantityString,
    /// A string with a duration, such as `5m`.
    Duration,
}

/// The longest scale-down delay in Kubernetes and in Knative: one hour.
const MAX_DELAY_MILLI: u64 = 3_600_000;

impl Setting {
    /// Creates the setting at `steps` below `object`.
    fn new(role: Role, unit: Unit, notation: Notation, object: &Node, steps: Vec<Step>) -> Self {
        let (mut path, mut node) = (String::new(), Some(object));
        for step in &steps {
            match step {
                Step::Field(name) => {
                    let _ = write!(path, ".{name}");
                    node = node.and_then(|node| node.field(name));
                }
                Step::Item(index) => {
                    let _ = write!(path, "[{index}]");
                    node = node.and_then(|node| node.items_at(&[]).get(*index));
                }
                Step::Embedded => {}
            }
        }
        let written = node.and_then(|node| node.text_at(&[]));
        Self {
            role,
            path: path.trim_start_matches('.').to_owned(),
            unit,
            value_milli: 0,
            min_milli: match (role, unit) {
                (Role::Target, Unit::Quantity) => 1,
                (Role::Target, _) => 1_000,
                _ => 0,
            },
            max_milli: match unit {
                Unit::Seconds => MAX_DELAY_MILLI,
                Unit::Percent | Unit::Count => u64::from(i32::MAX.unsigned_abs()) * 1_000,
                Unit::Quantity => i64::MAX.unsigned_abs(),
            },
            metric: None,
            steps,
            notation,
            written: written.unwrap_or_default().to_owned(),
        }
    }

    /// Formats a value as [`apply`] writes it, without quotes: `65`, `500m`, `768Mi` or `5m`.
    pub fn format(&self, value_milli: u64) -> String {
        let whole = value_milli / 1_000;
        match self.notation {
            Notation::Integer | Notation::Decimal => decimal(value_milli),
            Notation::Quantity | Notation::QuantityString => quantity(value_milli, &self.written),
            Notation::Duration
                if whole > 0 && whole.is_multiple_of(60) && !self.written.ends_with('s') =>
            {
                format!("{}m", whole / 60)
            }
            Notation::Duration => format!("{}s", decimal(value_milli)),
        }
    }

    /// Checks that the vendor accepts the value.
    fn check(&self, value_milli: u64) -> Result<(), String> {
        let value = decimal(value_milli);
        if self.unit != Unit::Quantity && !value_milli.is_multiple_of(1_000) {
            Err(format!("{value} is not a whole number"))
        } else if value_milli > self.max_milli {
            Err(format!(
                "{value} is above the limit of {}",
                decimal(self.max_milli)
            ))
        } else if value_milli < self.min_milli {
            Err(format!(
                "{value} is below the limit of {}",
                decimal(self.min_milli)
            ))
        } else {
            Ok(())
        }
    }
}

/// Lists the targets, the minimum and the scale-down delay of the autoscaler called `name`, or of the only one.
///
/// The targets come first, in the order of the policy's metrics. A setting that the manifest's version cannot express
/// is left out. The list is empty for formats other than HPA, KEDA and Knative.
///
/// # Errors
///
/// Fails if [`read`](super::read) fails.
pub fn settings(text: &str, name: Option<&str>) -> Result<Vec<Setting>, CloudError> {
    if super::import::is_policy(text) && !super::is_manifest(text) {
        return Ok(Vec::new());
    }
    Ok(settings_of(&Selected::of(text, name)?))
}

/// Returns the maximum of an HPA, a KEDA `ScaledObject` or a Knative Service, which [`settings`] does not list.
pub fn maximum(text: &str, name: Option<&str>) -> Option<Setting> {
    maximum_of(&Selected::of(text, name).ok()?)
}

fn maximum_of(selected: &Selected) -> Option<Setting> {
    let object = &selected.candidate.node;
    let field = |name| {
        Setting::new(
            Role::Maximum,
            Unit::Count,
            Notation::Integer,
            object,
            fields(&["spec", name]),
        )
    };
    let setting = match selected.candidate.format {
        Format::Hpa => field("maxReplicas"),
        Format::Keda => field("maxReplicaCount"),
        Format::Knative => knative::annotation(object, "max-scale", Role::Maximum, Unit::Count),
        _ => return None,
    };
    let bounds = selected.policy.bounds();
    Some(Setting {
        value_milli: u64::from(bounds.max_nodes()) * 1_000,
        min_milli: u64::from(bounds.min_nodes().max(1)) * 1_000,
        ..setting
    })
}

fn editable(selected: &Selected) -> Vec<Setting> {
    let mut settings = settings_of(selected);
    settings.extend(maximum_of(selected));
    settings
}

fn settings_of(selected: &Selected) -> Vec<Setting> {
    match selected.candidate.format {
        Format::Hpa => kubernetes::hpa(&selected.candidate),
        Format::Keda => kubernetes::keda(&selected.candidate),
        Format::Knative => knative::settings(selected),
        _ => Vec::new(),
    }
}

/// Returns `text` with each setting changed to its new value, in thousandths of its unit.
///
/// Missing fields are inserted in the style of their neighbours. A value that is already in effect is not written.
///
/// # Errors
///
/// Fails if the autoscaler lacks a setting, if the vendor would reject a value, or if a YAML anchor shares the value
/// with another part of the file.
pub fn apply(
    text: &str,
    name: Option<&str>,
    changes: &[(Setting, u64)],
) -> Result<String, CloudError> {
    let selected = Selected::of(text, name)?;
    let object = selected.candidate.node.place;
    let known = editable(&selected);
    let mut edited = text.to_owned();
    for (wanted, value_milli) in changes {
        let refuse = |message: &str| error(object, wanted, message);
        let setting = known.iter().find(|setting| setting.path == wanted.path);
        let setting = setting.ok_or_else(|| refuse("this autoscaler has no such setting"))?;
        if *value_milli == setting.value_milli {
            continue;
        }
        setting.check(*value_milli).map_err(|why| refuse(&why))?;
        let value = setting.format(*value_milli);
        // Edits lie within the object, so it keeps its position.
        let change = Change {
            object,
            path: &setting.steps,
            value: &value,
            is_string: !matches!(setting.notation, Notation::Integer | Notation::Quantity),
        };
        edited = yaml::set(&edited, &change).ok_or_else(|| {
            refuse(&format!(
                "cannot set this to {value} without changing another value, probably because of a YAML anchor, \
                 alias or merge key; write the shared value out, or edit the file by hand"
            ))
        })?;
    }
    let result = editable(&Selected::of(&edited, name)?);
    for (wanted, value_milli) in changes {
        let is_set = |read: &Setting| read.path == wanted.path && read.value_milli == *value_milli;
        if !result.iter().any(is_set) {
            let message = format!("{} would not take effect", wanted.format(*value_milli));
            return Err(error(object, wanted, &message));
        }
    }
    Ok(edited)
}

fn error(place: Place, setting: &Setting, message: &str) -> CloudError {
    CloudError {
        place,
        path: setting.path.clone(),
        fault: CloudFault::Policy(message.to_owned()),
    }
}

/// The steps through nested fields.
fn fields(names: &[&str]) -> Vec<Step> {
    names.iter().map(|&name| Step::Field(name.into())).collect()
}

/// Formats a Kubernetes quantity, with the suffix of the `written` one if the number stays whole.
fn quantity(milli: u64, written: &str) -> String {
    let suffix = written.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
    let unit = format!("1{suffix}").parse::<Quantity>();
    match unit.map(|unit| unit.milli.unsigned_abs()) {
        Ok(unit) if milli.is_multiple_of(unit) && !matches!(suffix, "n" | "u") => {
            format!("{}{suffix}", milli / unit)
        }
        _ => Quantity::from_milli(milli.cast_signed()).to_string(),
    }
}
