//! Pods, and their classification by whether their metric samples are usable.
//!
//! A plain average of the reported samples is misleading. A starting pod uses CPU for its own initialization, so the
//! autoscaler would add more pods, whose start-up would use yet more CPU. A pod that never reported would look idle, or
//! would not count at all. Each pod is therefore first assigned one of four classes. The `proposal` module then treats
//! each class according to the direction of scaling.
//!
//! The rules follow `groupPods` in Kubernetes (`pkg/controller/podautoscaler/replica_calculator.go`), including its
//! strict comparisons of times.

use crate::Micros;

/// The lifecycle phase of a pod, as reported by the kubelet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub(crate) enum Phase {
    /// The pod was accepted, but not all of its containers are running yet.
    Pending,
    /// The pod is bound to a machine, and at least one container is running.
    #[default]
    Running,
}

/// The status of a Kubernetes condition: `True`, `False` or `Unknown`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum ConditionStatus {
    /// The condition holds.
    True,
    /// The condition does not hold.
    False,
    /// It is unknown whether the condition holds.
    Unknown,
}

/// The `Ready` condition of a pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Readiness {
    /// Whether the pod is ready.
    pub(crate) status: ConditionStatus,
    /// The time when the status last changed.
    ///
    /// The kubelet reports the first status when the pod starts. For a pod that was never ready, `changed_at` is
    /// therefore close to the pod's start time.
    #[cfg_attr(feature = "serde", serde(rename = "changed_at_micros"))]
    pub(crate) changed_at: Micros,
}

/// One metric sample of one pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Sample {
    /// The measured value in milli-units: 1,000 is one core, or one unit of the metric.
    pub(crate) value: i64,
    /// The end time of the measurement window.
    #[cfg_attr(feature = "serde", serde(rename = "at_micros"))]
    pub(crate) at: Micros,
    /// The length of the measurement window.
    #[cfg_attr(feature = "serde", serde(rename = "window_micros"))]
    pub(crate) window: Micros,
}

/// A pod's phase, readiness, request and sample, as input to the evaluation of one metric.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub(crate) struct Pod {
    /// The pod's lifecycle phase.
    pub(crate) phase: Phase,
    /// Whether the pod has ended, or is being deleted (`deletionTimestamp` is set).
    pub(crate) deleting: bool,
    /// The time when the kubelet first saw the pod, or `None` if the kubelet has not seen the pod yet.
    #[cfg_attr(feature = "serde", serde(rename = "started_at_micros"))]
    pub(crate) started_at: Option<Micros>,
    /// The pod's `Ready` condition, or `None` if no such condition has been reported yet.
    pub(crate) readiness: Option<Readiness>,
    /// The pod's resource request in milli-units. Only utilization metrics use it.
    pub(crate) request: Option<i64>,
    /// The pod's metric sample, or `None` if the metric is missing for this pod.
    pub(crate) sample: Option<Sample>,
}

/// The resource that a metric measures: CPU or memory. CPU samples of a starting pod may be ignored, because start-up
/// itself uses CPU. A custom metric has no resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum ResourceName {
    /// Processor time.
    Cpu,
    /// Memory.
    Memory,
}

impl ResourceName {
    /// Returns the resource name that Kubernetes uses: `cpu` or `memory`.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Cpu => "cpu",
            Self::Memory => "memory",
        }
    }
}

/// The class of a pod, which determines how its sample counts towards a metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub(crate) enum PodClass {
    /// The pod has a usable sample.
    Ready,
    /// The pod is pending or still starting, so its sample is not used.
    Unready,
    /// The pod has no sample.
    Missing,
    /// The pod is being deleted or has terminated.
    Ignored,
}

/// The controller flags that determine how long the CPU samples of a starting pod are ignored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub(crate) struct StartUp {
    /// The length of a pod's start-up period (`--horizontal-pod-autoscaler-cpu-initialization-period`).
    ///
    /// During this period, a CPU sample is used only if the pod was ready for the whole measurement window.
    #[cfg_attr(feature = "serde", serde(rename = "cpu_initialization_period_micros"))]
    pub(crate) cpu_initialization_period: Micros,
    /// The time allowed for a new pod's first readiness report (`--horizontal-pod-autoscaler-initial-readiness-delay`).
    ///
    /// An unready pod counts as never having been ready if its readiness last changed within this time of its start.
    #[cfg_attr(feature = "serde", serde(rename = "initial_readiness_delay_micros"))]
    pub(crate) initial_readiness_delay: Micros,
}

impl StartUp {
    /// Classifies `pod` as ready, unready, missing or ignored for a metric of `resource` at `now`.
    pub(crate) fn classify(
        &self,
        pod: &Pod,
        resource: Option<ResourceName>,
        now: Micros,
    ) -> PodClass {
        if pod.deleting {
            return PodClass::Ignored;
        }
        if pod.phase == Phase::Pending {
            return PodClass::Unready;
        }
        match pod.sample {
            None => PodClass::Missing,
            Some(sample)
                if resource == Some(ResourceName::Cpu) && self.is_starting(pod, sample, now) =>
            {
                PodClass::Unready
            }
            Some(_) => PodClass::Ready,
        }
    }

    /// Returns whether the CPU sample of `pod` may reflect its start-up rather than its load.
    fn is_starting(&self, pod: &Pod, sample: Sample, now: Micros) -> bool {
        let (Some(readiness), Some(started_at)) = (pod.readiness, pod.started_at) else {
            return true;
        };
        let is_unready = readiness.status == ConditionStatus::False;
        if started_at + self.cpu_initialization_period > now {
            // The sample is usable only if the pod was ready for the whole measurement window.
            is_unready || sample.at < readiness.changed_at + sample.window
        } else {
            // After the start-up period, the sample is discarded only if the pod has never been ready.
            let never_ready = started_at + self.initial_readiness_delay > readiness.changed_at;
            is_unready && never_ready
        }
    }
}

impl Default for StartUp {
    /// Returns Kubernetes' defaults: 5 minutes of CPU initialization and 30 seconds of readiness delay.
    fn default() -> Self {
        Self {
            cpu_initialization_period: Micros::from_secs(300),
            initial_readiness_delay: Micros::from_secs(30),
        }
    }
}
