//! Evaluates a fleet by mapping its nodes to the pods and metrics of an HPA.
//!
//! Each node is treated as a pod that requests the node's whole capacity, 1,000 thousandths of CPU and of memory.
//! Utilization is therefore the share of the node that is in use. A starting node maps to a pending pod, and a draining
//! node to a pod that is being deleted. An absent or stale sample counts as missing, not as zero.

use alloc::vec::Vec;

use super::condition::ScalingActive;
use super::fleet_metric::propose_for_fleet;
use super::limit::{ReplicaBounds, to_replicas};
use super::pod::{ConditionStatus, Phase, Pod, PodClass, Readiness, ResourceName, Sample, StartUp};
use super::proposal::{MetricError, Proposal, propose_average, propose_utilization};
use super::reconcile::{HpaState, Target, decide_from_proposals, decide_without_metrics};
use super::record::{HpaRecord, MetricRecord, PodCounts};
use super::settings::{Hpa, HpaMetric};
use super::sums::PodSums;
use crate::Micros;
use crate::policy::Input;
use crate::{Bug, Executed, Metric, MetricName, NodeSample, NodeState};

/// The CPU and memory request of every node: its whole capacity, in thousandths.
const NODE_REQUEST: i64 = 1_000;

/// A callback with which KEDA replaces the evaluation of a metric. It takes the metric's index and settings, and
/// returns a record to use instead, or `None` to have the metric measured as usual.
type RecordSupplier<'a> = &'a dyn Fn(usize, &HpaMetric) -> Option<MetricRecord>;

impl Hpa {
    /// Evaluates the fleet, and logs the recommended size in `state` for later stabilization.
    ///
    /// O(m n + l) for m metrics, n node samples, and l logged recommendations and scale events.
    pub(crate) fn evaluate(&self, state: &mut HpaState, input: &Input<'_>) -> HpaRecord {
        self.evaluate_with(state, input, None)
    }

    /// Evaluates like [`Self::evaluate`], but first asks `supplier` for the record of each metric.
    pub(crate) fn evaluate_with(
        &self,
        state: &mut HpaState,
        input: &Input<'_>,
        supplier: Option<RecordSupplier<'_>>,
    ) -> HpaRecord {
        let target = Target {
            current: to_replicas(input.current),
            bounds: ReplicaBounds {
                min: to_replicas(input.bounds.min_nodes()),
                max: to_replicas(input.bounds.max_nodes()),
            },
        };
        // As in Kubernetes, autoscaling turns off when someone else scales the fleet to zero.
        if input.was_stopped {
            state.conditions.scaling_active = Some(ScalingActive::ScalingDisabled);
        }
        let mut metrics = Vec::new();
        let course = decide_without_metrics(state, target, input.now).unwrap_or_else(|| {
            let indexed_metrics = self.settings().metrics.iter().enumerate();
            let record_of = |(index, metric)| {
                let record = supplier.and_then(|supplier| supplier(index, metric));
                record.unwrap_or_else(|| self.evaluate_metric(metric, input))
            };
            metrics = indexed_metrics.map(record_of).collect();
            let ignores_failures = input.bugs.injects(Bug::HpaIgnoresFailedMetric);
            let proposals = metrics
                .iter()
                .map(MetricRecord::source_and_replicas)
                .filter(|(_, proposal)| !(ignores_failures && proposal.is_err()));
            if input.bugs.injects(Bug::HpaSkipsStabilization) {
                state.recommendations = None;
            }
            decide_from_proposals(&self.spec, state, target, proposals, input.now)
        });
        HpaRecord {
            current: input.current,
            nodes: u32::try_from(course.replicas(target.current)).unwrap_or(0),
            course,
            metrics,
            conditions: state.conditions,
        }
    }

    /// Evaluates one metric and returns its proposal as a record.
    fn evaluate_metric(&self, metric: &HpaMetric, input: &Input<'_>) -> MetricRecord {
        let (pods, proposal) = self.propose(metric, input);
        MetricRecord::new(metric, pods, proposal)
    }

    /// Returns the number of nodes in each pod class, and the size that `metric` proposes.
    fn propose(
        &self,
        metric: &HpaMetric,
        input: &Input<'_>,
    ) -> (PodCounts, Result<Proposal, MetricError>) {
        let current = to_replicas(input.current);
        let tolerance = self.spec.tolerance;
        match *metric {
            HpaMetric::Utilization {
                resource,
                target_percent,
            } => {
                let empty = PodSums::for_utilization(target_percent);
                let sums = self.add_nodes(empty, Some(resource), input, |node| {
                    resource_usage(node, resource)
                });
                let proposal = propose_utilization(&sums, target_percent, current, tolerance);
                (PodCounts::of(&sums), proposal)
            }
            HpaMetric::ResourceAverage { resource, target } => {
                let empty = PodSums::for_average();
                let sums = self.add_nodes(empty, Some(resource), input, |node| {
                    resource_usage(node, resource)
                });
                let proposal = propose_average(&sums, target, current, tolerance);
                (PodCounts::of(&sums), proposal)
            }
            HpaMetric::NodeAverage { ref name, target } => {
                let empty = PodSums::for_average();
                let sums = self.add_nodes(empty, None, input, |node| node_metric(node, name));
                let proposal = propose_average(&sums, target, current, tolerance);
                (PodCounts::of(&sums), proposal)
            }
            HpaMetric::FleetValue { ref name, .. } | HpaMetric::FleetAverage { ref name, .. } => {
                let proposal = fleet_total(input, name)
                    .and_then(|total| propose_for_fleet(metric, total, tolerance, input));
                (PodCounts::default(), proposal)
            }
        }
    }

    /// Classifies every observed node and adds it to `sums`. `metric_of` reads the metric from a node's sample.
    fn add_nodes(
        &self,
        mut sums: PodSums,
        resource: Option<ResourceName>,
        input: &Input<'_>,
        metric_of: impl Fn(&NodeSample) -> Metric,
    ) -> PodSums {
        for node in input.observation.nodes() {
            let mut value = metric_of(node).fresh();
            if input.bugs.injects(Bug::HpaMissingCountsAsIdle) {
                value = value.or(Some(0));
            }
            let class = classify(node, resource, value, &self.start_up, input.now);
            sums.add_alike(node.count, class, value, Some(NODE_REQUEST));
        }
        sums
    }
}

impl HpaState {
    /// Records an executed change, so that it counts towards the rate limits of `hpa`.
    pub(crate) fn executed(&mut self, hpa: &Hpa, change: Executed) {
        let behavior = hpa.spec.behavior.as_ref();
        self.written(
            behavior,
            to_replicas(change.from),
            to_replicas(change.to),
            change.at,
        );
    }
}

/// Returns the pod class of `node`, whose fresh metric value, if any, is `value`.
///
/// If the start time is unknown, a ready node is assumed to have been ready for a long time, and an unready node is
/// assumed never to have been ready.
fn classify(
    node: &NodeSample,
    resource: Option<ResourceName>,
    value: Option<i64>,
    start_up: &StartUp,
    now: Micros,
) -> PodClass {
    let status = match node.state {
        NodeState::Draining | NodeState::Gone => return PodClass::Ignored,
        NodeState::Starting => return PodClass::Unready,
        NodeState::Ready => ConditionStatus::True,
        NodeState::Unready => ConditionStatus::False,
    };
    let Some(value) = value else {
        return PodClass::Missing;
    };
    if node.started_at.is_none() && status == ConditionStatus::True {
        return PodClass::Ready;
    }
    let pod = Pod {
        phase: Phase::Running,
        deleting: false,
        started_at: node.started_at,
        readiness: node.started_at.map(|started_at| Readiness {
            status,
            changed_at: node.state_since.unwrap_or(started_at),
        }),
        request: Some(NODE_REQUEST),
        sample: Some(Sample {
            value,
            at: node.sampled_at.unwrap_or(now),
            window: node.window,
        }),
    };
    start_up.classify(&pod, resource, now)
}

const fn resource_usage(node: &NodeSample, resource: ResourceName) -> Metric {
    match resource {
        ResourceName::Cpu => node.cpu,
        ResourceName::Memory => node.memory,
    }
}

fn node_metric(node: &NodeSample, name: &MetricName) -> Metric {
    match name.as_str() {
        "queue" => node.queue,
        name => node.custom(name),
    }
}

fn fleet_total(input: &Input<'_>, name: &MetricName) -> Result<i64, MetricError> {
    let total = input.observation.metric(name.as_str()).fresh();
    total.ok_or(MetricError::Unavailable)
}

#[cfg(test)]
mod tests {
    use alloc::collections::BTreeMap;
    use alloc::string::ToString;
    use alloc::vec;
    use alloc::vec::Vec;

    use super::super::behavior::{ScalingPolicy, ScalingPolicyKind};
    use super::super::record::HpaRule;
    use super::super::settings::{BehaviorSettings, DirectionSettings, HpaSettings};
    use super::{
        Executed, Hpa, HpaMetric, HpaRecord, HpaState, Input, Metric, MetricName, NodeSample,
        NodeState, ResourceName,
    };
    use crate::{Bounds, Fleet, Observation};
    use crate::{Micros, NodeId};

    const NOW: Micros = Micros::from_secs(10_000);

    fn nodes(first_id: u64, count: u32, state: NodeState, cpu: Metric) -> NodeSample {
        NodeSample {
            count,
            cpu,
            ..NodeSample::unmeasured(NodeId(first_id), state)
        }
    }

    fn name(name: &str) -> MetricName {
        MetricName::new(name).unwrap()
    }

    fn evaluate(
        hpa: &Hpa,
        state: &mut HpaState,
        (samples, metrics): (Vec<NodeSample>, &[(&str, i64)]),
        now: Micros,
    ) -> HpaRecord {
        let metrics: BTreeMap<_, _> = metrics
            .iter()
            .map(|&(key, value)| (name(key), Metric::Fresh(value)))
            .collect();
        let observation = Observation::with_metrics(samples, metrics).unwrap();
        let fleet = Fleet::of(&observation);
        let input = Input {
            observation: &observation,
            fleet: &fleet,
            bounds: Bounds::new(0, 50).unwrap(),
            current: fleet.size(),
            now,
            interval: Micros::from_secs(15),
            last_action: None,
            was_stopped: false,
            verdict: crate::evidence::Verdict::default(),
            bugs: crate::bugs::InjectedBugs::default(),
        };
        hpa.evaluate(state, &input)
    }

    fn evaluate_once(hpa: &Hpa, samples: Vec<NodeSample>, metrics: &[(&str, i64)]) -> HpaRecord {
        evaluate(hpa, &mut HpaState::default(), (samples, metrics), NOW)
    }

    fn hpa_with(metric: HpaMetric) -> Hpa {
        Hpa::new(HpaSettings {
            metrics: vec![metric],
            ..HpaSettings::default()
        })
        .unwrap()
    }

    #[test]
    fn utilization_is_the_share_of_the_ready_nodes_in_use() {
        let busy = nodes(1, 4, NodeState::Ready, Metric::Fresh(950));
        let record = evaluate_once(&Hpa::default(), vec![busy], &[]);
        assert_eq!((record.nodes(), record.rule()), (5, HpaRule::Target));
        assert_eq!(record.evidence(), "CPU is at 95%, above the target of 80%");
    }

    #[test]
    fn starting_nodes_count_as_idle_when_the_fleet_might_grow() {
        let busy = nodes(1, 4, NodeState::Ready, Metric::Fresh(950));
        let starting = nodes(9, 4, NodeState::Starting, Metric::Absent);
        let record = evaluate_once(&Hpa::default(), vec![busy, starting], &[]);
        assert_eq!(
            (record.nodes(), record.rule()),
            (8, HpaRule::IncompleteMetric)
        );
        assert_eq!(record.metrics[0].pods.unready, 4);
    }

    #[test]
    fn stale_samples_count_as_missing_and_prevent_a_scale_down() {
        let idle = nodes(1, 2, NodeState::Ready, Metric::Fresh(300));
        let stale = Metric::Stale {
            value: 300,
            age: Micros::from_secs(60),
        };
        let silent = nodes(9, 2, NodeState::Ready, stale);
        let record = evaluate_once(&Hpa::default(), vec![idle, silent], &[]);
        // The missing nodes count as 100%, so the average is 65%. Four nodes times 65 / 80 rounds up to 4.
        assert_eq!(record.metrics[0].pods.missing, 2);
        assert_eq!(record.metrics[0].source_and_replicas().1.unwrap(), 4);
    }

    #[test]
    fn draining_nodes_are_ignored() {
        let busy = nodes(1, 4, NodeState::Ready, Metric::Fresh(950));
        let draining = nodes(9, 9, NodeState::Draining, Metric::Fresh(0));
        let record = evaluate_once(&Hpa::default(), vec![busy, draining], &[]);
        assert_eq!((record.current, record.nodes()), (4, 5));
        assert_eq!(record.metrics[0].pods.ignored, 9);
        assert_eq!(record.evidence(), "CPU is at 95%, above the target of 80%");
    }

    #[test]
    fn a_new_node_counts_only_if_it_was_ready_for_the_whole_sample_window() {
        let young = NodeSample {
            started_at: Some(NOW - Micros::from_secs(60)),
            state_since: Some(NOW - Micros::from_secs(20)),
            window: Micros::from_secs(30),
            ..nodes(1, 2, NodeState::Ready, Metric::Fresh(950))
        };
        let settled = NodeSample {
            window: Micros::from_secs(20),
            ..young.clone()
        };
        let busy = nodes(9, 2, NodeState::Ready, Metric::Fresh(950));
        let counted = |sample| {
            let record = evaluate_once(&Hpa::default(), vec![busy.clone(), sample], &[]);
            record.metrics[0].pods.ready
        };
        assert_eq!((counted(young), counted(settled)), (2, 4));
    }

    #[test]
    fn each_kind_of_metric_reads_its_own_quantity() {
        let node = NodeSample {
            memory: Metric::Fresh(900),
            queue: Metric::Fresh(30_000),
            custom: BTreeMap::from([(name("served"), Metric::Fresh(50_000))]),
            ..nodes(1, 4, NodeState::Ready, Metric::Absent)
        };
        let proposed = |metric| {
            let record = evaluate_once(
                &hpa_with(metric),
                vec![node.clone()],
                &[("backlog", 60_000)],
            );
            (
                record.metrics[0].source_and_replicas().1.unwrap(),
                record.evidence(),
            )
        };
        let average = |key, target| HpaMetric::NodeAverage {
            name: name(key),
            target,
        };
        let memory = HpaMetric::ResourceAverage {
            resource: ResourceName::Memory,
            target: 600,
        };
        assert_eq!(
            proposed(memory),
            (
                6,
                "memory is at 0.9 per node, above the target of 0.6 per node".to_string()
            )
        );
        let queue = proposed(average("queue", 10_000));
        assert_eq!(
            queue,
            (
                12,
                "metric queue is at 30 per node, above the target of 10 per node".to_string()
            )
        );
        let served = proposed(average("served", 25_000));
        assert_eq!(
            served,
            (
                8,
                "metric served is at 50 per node, above the target of 25 per node".to_string()
            )
        );
        let value = HpaMetric::FleetValue {
            name: name("backlog"),
            target: 30_000,
        };
        assert_eq!(
            proposed(value),
            (
                8,
                "metric backlog is at 60, above the target of 30".to_string()
            )
        );
        let spread = HpaMetric::FleetAverage {
            name: name("backlog"),
            target: 10_000,
        };
        assert_eq!(
            proposed(spread),
            (
                6,
                "metric backlog is at 15 per node, above the target of 10 per node".to_string()
            )
        );
    }

    #[test]
    fn a_fleet_wide_metric_scales_up_from_zero() {
        let hpa = hpa_with(HpaMetric::FleetAverage {
            name: name("backlog"),
            target: 10_000,
        });
        assert!(!hpa.needs_a_node());
        assert_eq!(
            evaluate_once(&hpa, Vec::new(), &[("backlog", 35_000)]).nodes(),
            4
        );
    }

    #[test]
    fn a_fleet_without_samples_keeps_its_size() {
        let silent = nodes(1, 3, NodeState::Ready, Metric::Absent);
        let record = evaluate_once(&Hpa::default(), vec![silent], &[]);
        assert_eq!((record.nodes(), record.rule()), (3, HpaRule::FailedMetric));
        assert_eq!(record.steps().iter().filter(|step| step.binding).count(), 1);
    }

    #[test]
    fn executed_changes_count_towards_the_rate_limit() {
        let hpa = Hpa::new(HpaSettings {
            behavior: Some(BehaviorSettings {
                scale_up: DirectionSettings {
                    policies: Some(vec![ScalingPolicy {
                        kind: ScalingPolicyKind::Pods,
                        value: 3,
                        period: Micros::from_secs(60),
                    }]),
                    ..DirectionSettings::default()
                },
                ..BehaviorSettings::default()
            }),
            ..HpaSettings::default()
        })
        .unwrap();
        let mut state = HpaState::default();
        let mut evaluate_and_apply = |count, at| {
            let full = nodes(1, count, NodeState::Ready, Metric::Fresh(4_000));
            let record = evaluate(&hpa, &mut state, (vec![full], &[]), at);
            let change = Executed {
                from: count,
                to: record.nodes(),
                at,
            };
            if change.from != change.to {
                state.executed(&hpa, change);
            }
            (record.nodes(), record.rule())
        };
        assert_eq!(evaluate_and_apply(4, NOW), (7, HpaRule::ScaleUpLimit));
        let soon = NOW + Micros::from_secs(30);
        assert_eq!(evaluate_and_apply(7, soon), (7, HpaRule::ScaleUpLimit));
        let later = NOW + Micros::from_secs(60);
        assert_eq!(evaluate_and_apply(7, later), (10, HpaRule::ScaleUpLimit));
    }
}
