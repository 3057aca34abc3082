//! The settings of an HPA, and their validation.
//!
//! The settings mirror the `spec` of `autoscaling/v2` field by field, and add the controller's flags. They have the
//! same defaults as the Kubernetes API, and validation rejects what the API rejects. For example, a target of zero is
//! rejected before it can be used as a divisor.

use alloc::vec;
use alloc::vec::Vec;
use core::fmt;

use super::behavior::{Behavior, ScalingPolicy, ScalingRules, SelectPolicy};
use super::condition::MetricSource;
use super::limit::ScaleUpLimit;
use super::pod::{ResourceName, StartUp};
use super::reconcile::Spec;
use super::tolerance::Tolerance;
use crate::MetricName;
use crate::Micros;
use crate::checked::checked;
use crate::text::impl_display;

/// The unvalidated settings of the Kubernetes HPA strategy.
///
/// In JSON, every field is optional and times are in microseconds. The minimum and maximum fleet size are not set here,
/// but in the policy's `guards`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub struct HpaSettings {
    /// The metrics and their targets. Each metric proposes a fleet size, and the largest proposal wins.
    #[cfg_attr(feature = "schema", schemars(length(min = 1, max = Hpa::MAX_METRICS)))]
    pub metrics: Vec<HpaMetric>,
    /// The scale-up and scale-down rules. If omitted, the defaults of Kubernetes' controller apply.
    pub behavior: Option<BehaviorSettings>,
    /// How far a metric may deviate from its target without scaling, in millionths of the target. `behavior` can
    /// override this tolerance for each direction.
    pub tolerance_millionths: u32,
    /// The scale-down stabilization window, unless `behavior` overrides it.
    #[cfg_attr(feature = "serde", serde(rename = "downscale_stabilization_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(max = Hpa::MAX_WINDOW.0)))]
    pub downscale_stabilization: Micros,
    /// The length of a node's start-up period. During this period, a CPU sample is used only if the node was ready for
    /// the whole measurement.
    #[cfg_attr(feature = "serde", serde(rename = "cpu_initialization_period_micros"))]
    pub cpu_initialization_period: Micros,
    /// The time allowed for a new node's first readiness report. An unready node counts as never having been ready if
    /// its readiness last changed within this time of its start.
    #[cfg_attr(feature = "serde", serde(rename = "initial_readiness_delay_micros"))]
    pub initial_readiness_delay: Micros,
}

impl Default for HpaSettings {
    /// Returns Kubernetes' defaults:
    ///
    /// - one metric, CPU at 80%, with a tolerance of 0.1
    /// - no `behavior`
    /// - a scale-down stabilization window of five minutes
    /// - a CPU initialization period of five minutes, and an initial readiness delay of 30 s
    fn default() -> Self {
        let StartUp {
            cpu_initialization_period,
            initial_readiness_delay,
        } = StartUp::default();
        Self {
            metrics: vec![HpaMetric::Utilization {
                resource: ResourceName::Cpu,
                target_percent: 80,
            }],
            behavior: None,
            tolerance_millionths: 100_000,
            downscale_stabilization: Micros::from_secs(300),
            cpu_initialization_period,
            initial_readiness_delay,
        }
    }
}

/// A metric on which a Kubernetes HPA scales, and the target value for that metric. Targets other than percentages are
/// in thousandths.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "serde", serde(tag = "type", rename_all = "snake_case"))]
pub enum HpaMetric {
    /// CPU or memory usage in percent of a node's capacity (`Resource` with `averageUtilization`).
    Utilization {
        /// The resource to measure.
        resource: ResourceName,
        /// The target usage, in percent of a node's capacity.
        #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
        target_percent: i32,
    },
    /// Average CPU or memory usage per node (`Resource` with `averageValue`).
    ResourceAverage {
        /// The resource to measure.
        resource: ResourceName,
        /// The target usage, in thousandths of a node's capacity.
        #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
        target: i64,
    },
    /// A metric that each node reports (`Pods` with `averageValue`). The name `queue` selects the request queue.
    NodeAverage {
        /// The name of the metric.
        name: MetricName,
        /// The target value per node, in thousandths.
        #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
        target: i64,
    },
    /// A fleet-wide metric with a target for its total (`Object` or `External` with `value`).
    FleetValue {
        /// The name of the metric.
        name: MetricName,
        /// The target for the total, in thousandths.
        #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
        target: i64,
    },
    /// A fleet-wide metric with a per-node target (`Object` or `External` with `averageValue`).
    FleetAverage {
        /// The name of the metric.
        name: MetricName,
        /// The target value per node, in thousandths.
        #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
        target: i64,
    },
}

impl HpaMetric {
    /// Returns the value at which the HPA tries to keep this metric: a percentage for utilization, and otherwise
    /// thousandths of the metric's unit.
    pub fn target(&self) -> i64 {
        match *self {
            Self::Utilization { target_percent, .. } => i64::from(target_percent),
            Self::ResourceAverage { target, .. }
            | Self::NodeAverage { target, .. }
            | Self::FleetValue { target, .. }
            | Self::FleetAverage { target, .. } => target,
        }
    }

    /// Returns the Kubernetes source type of this metric.
    pub const fn source(&self) -> MetricSource {
        match self {
            Self::Utilization { .. } | Self::ResourceAverage { .. } => MetricSource::Resource,
            Self::NodeAverage { .. } => MetricSource::Pods,
            Self::FleetValue { .. } | Self::FleetAverage { .. } => MetricSource::External,
        }
    }

    /// Returns whether measuring this metric requires at least one node.
    pub const fn needs_a_node(&self) -> bool {
        !matches!(self, Self::FleetValue { .. } | Self::FleetAverage { .. })
    }
}

impl fmt::Display for HpaMetric {
    /// Writes the metric's name as it appears in Kubernetes' messages.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Utilization { resource, .. } => write!(
                f,
                "{} resource utilization (percentage of request)",
                resource.as_str()
            ),
            Self::ResourceAverage { resource, .. } => write!(f, "{} resource", resource.as_str()),
            Self::NodeAverage { name, .. } => write!(f, "pods metric {name}"),
            Self::FleetValue { name, .. } | Self::FleetAverage { name, .. } => {
                write!(f, "external metric {name}")
            }
        }
    }
}

/// Overrides of Kubernetes' default scale-up and scale-down rules.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub struct BehaviorSettings {
    /// The overrides for scaling up.
    pub scale_up: DirectionSettings,
    /// The overrides for scaling down.
    pub scale_down: DirectionSettings,
}

/// Overrides of Kubernetes' default rules for one scaling direction.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "HpaDirection"))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub struct DirectionSettings {
    /// How long a past size recommendation restricts scaling in this direction. At most one hour.
    #[cfg_attr(feature = "serde", serde(rename = "stabilization_window_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(max = Hpa::MAX_WINDOW.0)))]
    pub stabilization_window: Option<Micros>,
    /// The choice of which policy in `policies` applies.
    pub select_policy: Option<SelectPolicy>,
    /// The limits on the rate of change. If given, the list must not be empty.
    #[cfg_attr(feature = "schema", schemars(length(min = 1, max = Hpa::MAX_POLICIES)))]
    pub policies: Option<Vec<ScalingPolicy>>,
    /// How far a metric may deviate from its target in this direction without scaling, in millionths.
    pub tolerance_millionths: Option<u32>,
}

impl DirectionSettings {
    fn with_defaults(&self, defaults: ScalingRules) -> ScalingRules {
        ScalingRules {
            stabilization_window: self
                .stabilization_window
                .unwrap_or(defaults.stabilization_window),
            select: self.select_policy.unwrap_or(defaults.select),
            policies: self.policies.clone().unwrap_or(defaults.policies),
        }
    }
}

/// The Kubernetes Horizontal Pod Autoscaler strategy, with validated settings.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "HpaSettings", into = "HpaSettings")
)]
pub struct Hpa {
    /// The validated settings. There are 1 to [`Hpa::MAX_METRICS`] metrics, all with positive targets. Each policy list
    /// has 1 to [`Hpa::MAX_POLICIES`] policies, all with positive values and periods. No window or period is longer
    /// than the Kubernetes API allows.
    settings: HpaSettings,
    /// The settings with all defaults applied.
    pub(super) spec: Spec,
    /// The periods from `settings` that decide when a new node's CPU samples are used.
    pub(super) start_up: StartUp,
}

impl Hpa {
    /// The maximum number of metrics in the settings.
    pub const MAX_METRICS: usize = 32;
    /// The maximum number of scaling policies per direction.
    pub const MAX_POLICIES: usize = 32;
    /// The longest period of a scaling policy: 30 minutes, as in Kubernetes.
    pub const MAX_PERIOD: Micros = Micros::from_secs(super::behavior::MAX_PERIOD_SECONDS);
    /// The longest stabilization window: one hour, as in Kubernetes.
    pub const MAX_WINDOW: Micros = Micros::from_secs(3_600);

    /// Validates `settings` and creates a scaling strategy that reproduces the Kubernetes Horizontal Pod Autoscaler.
    ///
    /// ```
    /// # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
    /// use quorate::autoscale::hpa::{Hpa, HpaMetric, HpaSettings, ResourceName};
    /// use quorate::autoscale::{Bounds, Guards, Policy, Strategy};
    ///
    /// let cpu = HpaMetric::Utilization { resource: ResourceName::Cpu, target_percent: 60 };
    /// let hpa = Hpa::new(HpaSettings { metrics: vec![cpu], ..HpaSettings::default() })?;
    /// let policy = Policy::new(Strategy::Hpa(hpa), Guards::within(Bounds::new(2, 20)?))?;
    /// assert_eq!(policy.evaluation_interval().as_secs(), 15);
    /// # Ok::<(), Box<dyn core::error::Error>>(())
    /// ```
    ///
    /// # Errors
    ///
    /// Fails in these cases:
    ///
    /// - A list of metrics or policies is empty or too long.
    /// - A target, a policy's value or a policy's period is not positive.
    /// - A policy's period or a stabilization window exceeds its maximum.
    pub fn new(settings: HpaSettings) -> Result<Self, HpaError> {
        check_metrics(&settings.metrics)?;
        if let Some(behavior) = &settings.behavior {
            check_direction(Direction::Up, &behavior.scale_up)?;
            check_direction(Direction::Down, &behavior.scale_down)?;
        }
        if settings.downscale_stabilization > Self::MAX_WINDOW {
            return Err(HpaError::WindowTooLong(Direction::Down));
        }
        Ok(Self {
            spec: build_spec(&settings),
            start_up: StartUp {
                cpu_initialization_period: settings.cpu_initialization_period,
                initial_readiness_delay: settings.initial_readiness_delay,
            },
            settings,
        })
    }

    /// Returns whether every metric is measured on nodes, so that the strategy cannot scale up from zero.
    pub fn needs_a_node(&self) -> bool {
        self.settings.metrics.iter().all(HpaMetric::needs_a_node)
    }
}

impl Default for Hpa {
    /// Returns an HPA that targets 80% CPU; see [`HpaSettings::default`].
    fn default() -> Self {
        Self::new(HpaSettings::default()).expect("Kubernetes' defaults are valid")
    }
}

checked!(HpaSettings => Hpa, HpaError);

/// Builds the [`Spec`] by applying the defaults of the Kubernetes API and controller to `settings`.
fn build_spec(settings: &HpaSettings) -> Spec {
    let tolerance_for = |direction: fn(&BehaviorSettings) -> &DirectionSettings| {
        settings
            .behavior
            .as_ref()
            .and_then(|behavior| direction(behavior).tolerance_millionths)
            .unwrap_or(settings.tolerance_millionths)
    };
    let behavior = settings.behavior.as_ref().map(|behavior| Behavior {
        scale_up: behavior.scale_up.with_defaults(ScalingRules::default_up()),
        scale_down: behavior.scale_down.with_defaults(ScalingRules {
            stabilization_window: settings.downscale_stabilization,
            ..ScalingRules::default_down()
        }),
    });
    Spec {
        tolerance: Tolerance::from_millionths(
            tolerance_for(|behavior| &behavior.scale_down),
            tolerance_for(|behavior| &behavior.scale_up),
        ),
        behavior,
        downscale_stabilization: settings.downscale_stabilization,
        scale_up_limit: ScaleUpLimit::default(),
    }
}

fn check_metrics(metrics: &[HpaMetric]) -> Result<(), HpaError> {
    if metrics.is_empty() {
        return Err(HpaError::NoMetrics);
    }
    if metrics.len() > Hpa::MAX_METRICS {
        return Err(HpaError::TooManyMetrics(metrics.len()));
    }
    match metrics.iter().position(|metric| metric.target() <= 0) {
        Some(index) => Err(HpaError::TargetNotPositive(index)),
        None => Ok(()),
    }
}

fn check_direction(direction: Direction, rules: &DirectionSettings) -> Result<(), HpaError> {
    if rules.stabilization_window.unwrap_or_default() > Hpa::MAX_WINDOW {
        return Err(HpaError::WindowTooLong(direction));
    }
    let Some(policies) = &rules.policies else {
        return Ok(());
    };
    if policies.is_empty() {
        return Err(HpaError::NoPolicies(direction));
    }
    if policies.len() > Hpa::MAX_POLICIES {
        return Err(HpaError::TooManyPolicies(direction, policies.len()));
    }
    for (index, policy) in policies.iter().enumerate() {
        if policy.value <= 0 {
            return Err(HpaError::PolicyValue(direction, index));
        }
        if policy.period == Micros::ZERO || policy.period > Hpa::MAX_PERIOD {
            return Err(HpaError::PolicyPeriod(direction, index));
        }
    }
    Ok(())
}

/// A scaling direction: up or down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// More replicas.
    Up,
    /// Fewer replicas.
    Down,
}

impl_display!(Direction {
    Up => "behavior.scale_up",
    Down => "behavior.scale_down",
});

/// Invalid settings for an [`Hpa`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum HpaError {
    /// The list of metrics is empty.
    #[error("metrics must name at least one metric")]
    NoMetrics,
    /// More metrics than [`Hpa::MAX_METRICS`].
    #[error("metrics has {0} entries; the limit is {most}", most = Hpa::MAX_METRICS)]
    TooManyMetrics(usize),
    /// The metric with this index has a target of zero or less.
    #[error("the target of metrics[{0}] must be above 0")]
    TargetNotPositive(usize),
    /// A stabilization window is longer than [`Hpa::MAX_WINDOW`].
    #[error(
        "the stabilization window of {0} must not be longer than {most} s",
        most = Hpa::MAX_WINDOW.as_secs()
    )]
    WindowTooLong(Direction),
    /// A list of policies is present but empty. To forbid a direction, set its select policy to `disabled`.
    #[error("{0}.policies must have at least one policy")]
    NoPolicies(Direction),
    /// More policies than [`Hpa::MAX_POLICIES`].
    #[error("{0}.policies has {1} entries; the limit is {most}", most = Hpa::MAX_POLICIES)]
    TooManyPolicies(Direction, usize),
    /// The value of the policy with this index is zero or negative.
    #[error("{0}.policies[{1}].value must be above 0")]
    PolicyValue(Direction, usize),
    /// The period of the policy with this index is zero, or longer than [`Hpa::MAX_PERIOD`].
    #[error(
        "{0}.policies[{1}].period_micros must be above 0 s and at most {most} s",
        most = Hpa::MAX_PERIOD.as_secs()
    )]
    PolicyPeriod(Direction, usize),
}
