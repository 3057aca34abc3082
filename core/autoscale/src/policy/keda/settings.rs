//! The settings of the KEDA strategy, and their validation.
//!
//! A trigger is a metric or a cron schedule. While a trigger is active, the fleet is active too, and an HPA sizes it.
//! After a cooldown without active triggers, the fleet shrinks to its idle size, which is often zero.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::cron::{Schedule, Window};
use super::zone::Zone;
use crate::checked::checked;
use crate::hpa::{BehaviorSettings, Hpa, HpaError, HpaMetric, HpaSettings, SelectPolicy};
use crate::{MetricName, Micros};

/// The unvalidated settings of the KEDA strategy.
///
/// In JSON, every field is optional and times are in microseconds. An idle fleet has the minimum size that is set in
/// the policy's `guards`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
#[non_exhaustive]
pub struct KedaSettings {
    /// The metrics of all triggers except cron, with their targets. Only a fleet-wide metric, not a per-node one, can
    /// activate an idle fleet. The list may be empty if there is a cron trigger.
    #[cfg_attr(feature = "schema", schemars(length(max = Hpa::MAX_METRICS)))]
    pub metrics: Vec<HpaMetric>,
    /// The HPA's scale-up and scale-down rules. If omitted, Kubernetes' defaults apply.
    pub behavior: Option<BehaviorSettings>,
    /// Activation thresholds in thousandths, keyed by the name of a fleet-wide metric. The metric's trigger is active
    /// while its value is above the threshold. The default threshold is 0.
    #[cfg_attr(feature = "schema", schemars(with = "BTreeMap<String, i64>"))]
    pub activation: BTreeMap<MetricName, i64>,
    /// The cron triggers.
    #[cfg_attr(feature = "schema", schemars(length(max = Hpa::MAX_METRICS)))]
    pub cron: Vec<CronTrigger>,
    /// The minimum size of an active fleet. Set it if an active fleet needs more nodes than an idle fleet
    /// (`minReplicaCount` with `idleReplicaCount`).
    pub min_active_nodes: u32,
    /// The time between two checks for active triggers (`pollingInterval`).
    #[cfg_attr(feature = "serde", serde(rename = "polling_interval_micros"))]
    pub polling_interval: Micros,
    /// How long all triggers must be inactive before the fleet becomes idle (`cooldownPeriod`).
    #[cfg_attr(feature = "serde", serde(rename = "cooldown_micros"))]
    pub cooldown: Micros,
    /// The cooldown of a fleet that has never been active, counted from the first evaluation (`initialCooldownPeriod`).
    #[cfg_attr(feature = "serde", serde(rename = "initial_cooldown_micros"))]
    pub initial_cooldown: Micros,
    /// The size that a fleet-wide metric proposes while its value is repeatedly unavailable.
    pub fallback: Option<Fallback>,
    /// The scaling actions that are paused, if any.
    pub pause: Option<Pause>,
    /// Whether the fleet is active regardless of its triggers.
    pub force_activation: bool,
}

impl Default for KedaSettings {
    /// Returns settings with one trigger, CPU at 80%. The other values are KEDA's defaults: a poll every 30 s and a
    /// cooldown of five minutes.
    fn default() -> Self {
        Self {
            metrics: HpaSettings::default().metrics,
            behavior: None,
            activation: BTreeMap::new(),
            cron: Vec::new(),
            min_active_nodes: 0,
            polling_interval: Micros::from_secs(30),
            cooldown: Micros::from_secs(300),
            initial_cooldown: Micros::ZERO,
            fallback: None,
            pause: None,
            force_activation: false,
        }
    }
}

/// A KEDA trigger that is active, and proposes a fleet size, during a recurring window.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
#[non_exhaustive]
pub struct CronTrigger {
    /// The start of the window, as a cron expression with five fields.
    pub start: String,
    /// The end of the window, as a cron expression with five fields.
    pub end: String,
    /// The name of the time zone, such as `Europe/Berlin`. Any zone but UTC also needs `timezone_rule`.
    #[cfg_attr(feature = "serde", serde(default))]
    pub timezone: Option<String>,
    /// The time zone as a POSIX `TZ` rule, such as `CET-1CEST,M3.5.0,M10.5.0/3`. The default is UTC.
    #[cfg_attr(feature = "serde", serde(default))]
    pub timezone_rule: Option<String>,
    /// The size that the trigger proposes during the window (`desiredReplicas`).
    pub desired_nodes: u32,
}

impl CronTrigger {
    /// Creates a trigger that proposes `desired_nodes` between two cron expressions, in UTC.
    pub fn new(start: impl Into<String>, end: impl Into<String>, desired_nodes: u32) -> Self {
        Self {
            start: start.into(),
            end: end.into(),
            timezone: None,
            timezone_rule: None,
            desired_nodes,
        }
    }

    /// Parses the trigger's schedules and time zone. `index` identifies the trigger in errors.
    fn parse_window(&self, index: usize) -> Result<Window, KedaError> {
        let invalid = |field, problem| KedaError::Cron {
            trigger: index,
            field,
            problem,
        };
        let start = Schedule::parse(&self.start).map_err(|problem| invalid("start", problem))?;
        let end = Schedule::parse(&self.end).map_err(|problem| invalid("end", problem))?;
        if self.start == self.end {
            return Err(invalid("end", "must differ from start"));
        }
        let zone = match (&self.timezone_rule, self.timezone.as_deref()) {
            (Some(rule), _) => Zone::parse(rule),
            (None, None | Some("UTC" | "Etc/UTC")) => Some(Zone::UTC),
            (None, Some(_)) => None,
        };
        let problem = "must be a POSIX TZ rule such as CET-1CEST,M3.5.0,M10.5.0/3";
        let zone = zone.ok_or(invalid("timezone_rule", problem))?;
        Ok(Window { start, end, zone })
    }
}

/// The size that a KEDA trigger proposes while its metric keeps failing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
#[non_exhaustive]
pub struct Fallback {
    /// The number of consecutive failures that are tolerated. For example, with 3, the fallback applies from the fourth
    /// failure.
    pub failure_threshold: u32,
    /// The fallback size.
    pub nodes: u32,
    /// How `nodes` is combined with the current size.
    #[cfg_attr(feature = "serde", serde(default))]
    pub behavior: FallbackBehavior,
}

impl Fallback {
    /// Creates a fallback that applies after more than `failure_threshold` consecutive failures.
    pub const fn new(failure_threshold: u32, nodes: u32, behavior: FallbackBehavior) -> Self {
        Self {
            failure_threshold,
            nodes,
            behavior,
        }
    }

    /// Returns the size to propose when the fleet has `current` nodes.
    pub(super) fn size(self, current: u32) -> u32 {
        match self.behavior {
            FallbackBehavior::Static => self.nodes,
            FallbackBehavior::Current => current,
            FallbackBehavior::CurrentIfHigher => current.max(self.nodes),
            FallbackBehavior::CurrentIfLower => current.min(self.nodes),
        }
    }
}

/// How KEDA combines the fallback size with the current size.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum FallbackBehavior {
    /// Use the fallback size.
    #[default]
    Static,
    /// Keep the current size.
    Current,
    /// Use the current size or the fallback size, whichever is larger.
    CurrentIfHigher,
    /// Use the current size or the fallback size, whichever is smaller.
    CurrentIfLower,
}

/// The part of KEDA's scaling that is paused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum Pause {
    /// The fleet keeps its size.
    All,
    /// No nodes are added.
    ScaleOut,
    /// No nodes are removed.
    ScaleIn,
    /// The fleet is held at this size.
    Nodes(u32),
}

/// The KEDA strategy, with validated settings.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "KedaSettings", into = "KedaSettings")
)]
pub struct Keda {
    settings: KedaSettings,
    /// The HPA that sizes an active fleet. Its metrics are `settings.metrics`, followed by one metric per cron trigger.
    pub(super) hpa: Box<Hpa>,
    /// The parsed time window of each cron trigger.
    pub(super) windows: Vec<Window>,
    /// A hash of the cron triggers. The strategy's state caches which windows are open, and discards that cache when
    /// this hash changes.
    pub(super) cron_hash: u32,
}

impl Keda {
    /// Validates `settings` and creates a strategy that reproduces a KEDA `ScaledObject`.
    ///
    /// # Errors
    ///
    /// Fails if there is no trigger, a cron trigger is invalid, an activation value names no fleet-wide metric, or
    /// [`Hpa::new`] refuses the metrics or the behavior.
    pub fn new(settings: KedaSettings) -> Result<Self, KedaError> {
        for name in settings.activation.keys() {
            let mut names = settings.metrics.iter().filter_map(fleet_metric_name);
            if !names.any(|known| known == name) {
                return Err(KedaError::UnknownActivation(name.clone()));
            }
        }
        let mut hpa = HpaSettings {
            metrics: settings.metrics.clone(),
            behavior: settings.behavior.clone(),
            ..HpaSettings::default()
        };
        let (mut windows, mut cron_hash) = (Vec::new(), 0_u32);
        for (index, trigger) in settings.cron.iter().enumerate() {
            windows.push(trigger.parse_window(index)?);
            hpa.metrics.push(HpaMetric::FleetAverage {
                name: MetricName::new(format!("cron-{}", index + 1)).expect("the name is valid"),
                target: 1_000,
            });
            let rule = trigger.timezone_rule.as_deref().unwrap_or_default();
            for byte in [&trigger.start, ";", &trigger.end, ";", rule, ";"]
                .concat()
                .bytes()
            {
                cron_hash = (cron_hash ^ u32::from(byte)).wrapping_mul(0x0100_0193);
            }
        }
        if let Some(pause @ (Pause::ScaleOut | Pause::ScaleIn)) = settings.pause {
            let behavior = hpa.behavior.get_or_insert_default();
            let rules = match pause {
                Pause::ScaleOut => &mut behavior.scale_up,
                _ => &mut behavior.scale_down,
            };
            rules.select_policy = Some(SelectPolicy::Disabled);
        }
        Ok(Self {
            hpa: Box::new(Hpa::new(hpa)?),
            settings,
            windows,
            cron_hash,
        })
    }

    /// Returns whether the fleet must keep a node, because no trigger could start an empty fleet again.
    pub fn needs_a_node(&self) -> bool {
        self.hpa.needs_a_node() && !matches!(self.settings.pause, Some(Pause::Nodes(_)))
    }
}

impl Default for Keda {
    fn default() -> Self {
        Self::new(KedaSettings::default()).expect("the defaults are valid")
    }
}

checked!(KedaSettings => Keda, KedaError);

/// Returns the name of `metric` if it is fleet-wide.
pub(super) const fn fleet_metric_name(metric: &HpaMetric) -> Option<&MetricName> {
    match metric {
        HpaMetric::FleetValue { name, .. } | HpaMetric::FleetAverage { name, .. } => Some(name),
        _ => None,
    }
}

/// Invalid settings for a [`Keda`] strategy.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum KedaError {
    /// The metrics or the behavior are invalid. Each cron trigger counts as a metric.
    #[error(transparent)]
    Hpa(#[from] HpaError),
    /// An activation value names no fleet-wide metric.
    #[error("activation names `{0}`, which is not a fleet-wide metric in metrics")]
    UnknownActivation(MetricName),
    /// A cron trigger is invalid.
    #[error("cron[{trigger}].{field} {problem}")]
    Cron {
        /// The zero-based index of the trigger.
        trigger: usize,
        /// The name of the invalid field.
        field: &'static str,
        /// The requirement that the field violates.
        problem: &'static str,
    },
}
