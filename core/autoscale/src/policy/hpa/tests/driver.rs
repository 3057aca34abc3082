//! Runs the stages on pods and measured metrics, which are the inputs of Kubernetes' tables.

use crate::Micros;
use crate::policy::hpa::pod::{Pod, PodClass, StartUp};
use crate::policy::hpa::proposal::{
    Proposal, propose_average, propose_average_of_total, propose_total, propose_utilization,
};
use crate::policy::hpa::reconcile::{
    HpaState, Spec, Target, decide_from_proposals, decide_without_metrics,
};
use crate::policy::hpa::sums::PodSums;
use crate::policy::hpa::tolerance::Tolerance;
use crate::policy::hpa::{Conditions, Course, MetricError, MetricSource, ResourceName};

/// One metric's measurement and target value, as input to [`reconcile`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct MetricReading {
    /// The metric's source type.
    pub(crate) source: MetricSource,
    /// The metric's value and target.
    pub(crate) value: MetricValue,
}

/// A metric's measured value and its target. Values other than percentages are in milli-units.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MetricValue {
    /// Resource usage relative to the pods' requests; see [`propose_utilization`].
    Utilization {
        /// The pod sums, created by [`PodSums::for_utilization`] with the same target.
        sums: PodSums,
        /// The target utilization in percent (`averageUtilization`).
        target_percent: i32,
    },
    /// A value per pod, see [`propose_average`].
    Average {
        /// The pod sums, created by [`PodSums::for_average`].
        sums: PodSums,
        /// The target value per pod, in milli-units (`averageValue`).
        target: i64,
    },
    /// One total for all pods, see [`propose_total`].
    Total {
        /// The measured total, in milli-units.
        total: i64,
        /// The target for the total, in milli-units (`value`).
        target: i64,
        /// The number of ready pods, or `None` if there are no pods.
        ready_pods: Option<u32>,
    },
    /// A total with a per-pod target; see [`propose_average_of_total`].
    AverageOfTotal {
        /// The measured total, in milli-units.
        total: i64,
        /// The target value per pod, in milli-units (`averageValue`).
        target: i64,
        /// The number of pods that exist.
        status_replicas: i32,
    },
    /// The metric could not be fetched.
    Failed(MetricError),
}

impl MetricReading {
    /// Returns the replica count that this metric alone proposes for `current` replicas. O(1).
    ///
    /// # Errors
    ///
    /// Fails if the metric could not be fetched, or if the `propose_*` function for its [`MetricValue`] fails.
    pub(crate) fn propose(
        &self,
        current: i32,
        tolerance: Tolerance,
    ) -> Result<Proposal, MetricError> {
        match self.value {
            MetricValue::Utilization {
                sums,
                target_percent,
            } => propose_utilization(&sums, target_percent, current, tolerance),
            MetricValue::Average { sums, target } => {
                propose_average(&sums, target, current, tolerance)
            }
            MetricValue::Total {
                total,
                target,
                ready_pods,
            } => propose_total(total, target, current, ready_pods, tolerance),
            MetricValue::AverageOfTotal {
                total,
                target,
                status_replicas,
            } => propose_average_of_total(total, target, status_replicas, tolerance),
            MetricValue::Failed(error) => Err(error),
        }
    }
}

/// The result of one HPA reconcile, with its intermediate values.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Reconciliation {
    /// The replica count before the reconcile.
    pub(crate) current: i32,
    /// The replica count to set. Equal to `current` if there is no change.
    pub(crate) replicas: i32,
    /// The case that decided `replicas`: the metrics, a bound, a failure, or autoscaling being off.
    pub(crate) course: Course,
    /// Each metric's proposal, in the order of the metrics. Empty if the metrics were not evaluated.
    pub(crate) proposals: Vec<Result<Proposal, MetricError>>,
    /// The HPA's status conditions before the new replica count is applied.
    pub(crate) conditions: Conditions,
}

impl Reconciliation {
    /// Returns whether the reconcile changes the replica count.
    pub(crate) const fn rescales(&self) -> bool {
        self.replicas != self.current
    }
}

/// Runs one HPA evaluation and returns the new replica count for `target`, given its `metrics` at `now`.
///
/// After you apply the change, call [`HpaState::written`]. O(m + l) for m metrics and l log entries.
pub(crate) fn reconcile(
    spec: &Spec,
    state: &mut HpaState,
    target: Target,
    metrics: &[MetricReading],
    now: Micros,
) -> Reconciliation {
    let current = target.current;
    let mut proposals = Vec::new();
    let course = decide_without_metrics(state, target, now).unwrap_or_else(|| {
        let propose = |metric: &MetricReading| metric.propose(current, spec.tolerance);
        proposals.extend(metrics.iter().map(propose));
        let sources = metrics.iter().map(|metric| metric.source);
        decide_from_proposals(
            spec,
            state,
            target,
            sources.zip(
                proposals
                    .iter()
                    .map(|proposal| proposal.map(|proposal| proposal.replicas)),
            ),
            now,
        )
    });
    Reconciliation {
        current,
        replicas: course.replicas(current),
        course,
        proposals,
        conditions: state.conditions,
    }
}

/// A workload's pods grouped by class for one metric, as indexes into the slice that was classified.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Grouping {
    /// The number of pods with a usable sample.
    pub(crate) ready_count: usize,
    /// The indexes of the unready pods, in ascending order.
    pub(crate) unready: Vec<usize>,
    /// The indexes of the pods without a sample, in ascending order.
    pub(crate) missing: Vec<usize>,
    /// The indexes of the deleted and terminated pods, in ascending order.
    pub(crate) ignored: Vec<usize>,
}

/// Groups `pods` into ready, unready, missing and ignored for a metric of `resource` at `now`.
///
/// For a custom metric, pass `None` as `resource`. O(n).
pub(crate) fn classify(
    pods: &[Pod],
    resource: Option<ResourceName>,
    start_up: &StartUp,
    now: Micros,
) -> Grouping {
    let mut grouping = Grouping::default();
    for (index, pod) in pods.iter().enumerate() {
        match start_up.classify(pod, resource, now) {
            PodClass::Ready => grouping.ready_count += 1,
            PodClass::Unready => grouping.unready.push(index),
            PodClass::Missing => grouping.missing.push(index),
            PodClass::Ignored => grouping.ignored.push(index),
        }
    }
    grouping
}

impl PodSums {
    /// Classifies `pods` for a metric of `resource` and adds them to the sums. O(n).
    ///
    /// For a custom metric, pass `None` as `resource`.
    #[must_use]
    pub(crate) fn with_pods(
        mut self,
        pods: &[Pod],
        resource: Option<ResourceName>,
        start_up: &StartUp,
        now: Micros,
    ) -> Self {
        for pod in pods {
            let class = start_up.classify(pod, resource, now);
            self.add(class, pod.sample.map(|sample| sample.value), pod.request);
        }
        self
    }

    /// Adds one pod of `class` to the sums, with its `usage` and its resource `request` in milli-units.
    ///
    /// If `class` is `Ready` but `usage` is `None`, the pod counts as missing.
    pub(crate) fn add(&mut self, class: PodClass, usage: Option<i64>, request: Option<i64>) {
        self.add_alike(1, class, usage, request);
    }
}
