//! Writes what a scrape shows into the observation of a policy.

use quorate_autoscale::{Metric, MetricName, NodeSample, NodeState};
use quorate_base::{Micros, NodeId};

use super::Tick;
use super::feed::{Formula, in_whole_millicores};
use super::pipeline::Group;

/// The source of a metric of the whole fleet. The fleet may lack one that the policy does not require.
#[derive(Clone, Debug)]
pub(crate) enum FleetMetric {
    Backlog { is_required: bool },
    Requests,
    Served { is_required: bool },
    Mapped(Formula),
}

/// One scrape, and the metrics that a policy gets from it.
pub(crate) struct Reading<'a> {
    /// The fleet as the scrape shows it.
    pub(crate) seen: &'a Tick,
    /// The time of the decision, on the policy's clock.
    pub(crate) now: Micros,
    /// The age of the scrape, unless the sensors are exact.
    pub(crate) age: Option<Micros>,
    /// The row of the recording.
    pub(crate) row: usize,
    pub(crate) request_duration: Micros,
    /// The CPU request, if usage is rounded to whole millicores.
    pub(crate) millicores: Option<u64>,
    pub(crate) has_queue: bool,
    /// The further metrics of each node. Memory has no name.
    pub(crate) per_node: &'a [(Option<MetricName>, Formula)],
}

impl Reading<'_> {
    /// Returns a metric of the whole fleet, whose nodes have the usage `cpu`.
    pub(crate) fn of_fleet(&self, source: &FleetMetric, cpu: u64) -> Metric {
        let seen = self.seen;
        read(match source {
            FleetMetric::Backlog { is_required } => {
                (*is_required || seen.sensors.backlog).then(|| seen.queue_milli())
            }
            FleetMetric::Requests => Some(seen.load / seen.work_per_request),
            FleetMetric::Served { is_required } => {
                (*is_required || seen.sensors.served).then(|| seen.served_milli())
            }
            FleetMetric::Mapped(formula) => self.value(formula, self.rounded(cpu)),
        })
    }

    /// Replaces `nodes` with a sample for each of the ready `groups`, and one for the nodes that start in `tick`.
    #[inline]
    pub(crate) fn report_nodes(
        &self,
        nodes: &mut Vec<NodeSample>,
        tick: &Tick,
        groups: impl IntoIterator<Item = Group>,
    ) {
        nodes.clear();
        let mut first = 0;
        for group in groups {
            let ready_at = group.age.map(|age| self.now - age);
            let sample = nodes.push_mut(NodeSample {
                count: group.count,
                started_at: ready_at.map(|at| at - tick.start_up),
                state_since: ready_at,
                ..NodeSample::unmeasured(NodeId(first), NodeState::Ready)
            });
            if let Some(cpu) = group.cpu {
                self.measure(sample, self.rounded(cpu));
            }
            first += u64::from(group.count);
        }
        if tick.starting() > 0 {
            nodes.push(NodeSample {
                count: tick.starting(),
                ..NodeSample::unmeasured(NodeId(first), NodeState::Starting)
            });
        }
    }

    #[inline]
    fn measure(&self, sample: &mut NodeSample, cpu: u64) {
        let seen = self.seen;
        sample.sampled_at = self.age.map(|age| self.now - age);
        sample.window = seen.sensors.window;
        sample.cpu = read(Some(cpu));
        // The work of the model takes no memory. That is known, not missing.
        sample.memory = Metric::Fresh(0);
        let waiting = seen.queue / seen.work_per_request / u64::from(seen.ready.max(1));
        sample.queue = read(self.has_queue.then_some(waiting));
        for (name, formula) in self.per_node {
            let value = self.value(formula, cpu);
            match name {
                Some(name) => drop(sample.custom.insert(name.clone(), read(value))),
                // From thousandths of a percent to thousandths of a node.
                None => sample.memory = read(value.map(|milli| milli / 100)),
            }
        }
    }

    fn value(&self, formula: &Formula, cpu: u64) -> Option<u64> {
        formula.value(self.seen, self.request_duration, cpu, self.row)
    }

    fn rounded(&self, cpu: u64) -> u64 {
        self.millicores
            .map_or(cpu, |request| in_whole_millicores(cpu, request))
    }
}

fn read(value: Option<u64>) -> Metric {
    value.map_or(Metric::Absent, |value| {
        Metric::Fresh(i64::try_from(value).unwrap_or(i64::MAX))
    })
}
