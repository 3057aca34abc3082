//! Judges what an observation proves, once for the strategies `quorate` and `threshold` and for users' rules.
//!
//! Only measured work is evidence. A node that is starting, unready or silent justifies no change in either direction,
//! and neither does the CPU that a node burns while it starts. A strategy that imitates another autoscaler keeps that
//! autoscaler's rules instead.

mod readiness;
mod warm_up;

pub(crate) use readiness::Readiness;
pub(crate) use warm_up::SETTLE_TIME;

use alloc::collections::BTreeMap;
use alloc::string::ToString;

use self::warm_up::WarmUp;
use super::{Corrections, Fleet, Level, NodeSample, NodeState, Observation, Resource};
use crate::Micros;

/// What is remembered of earlier observations.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct Evidence {
    readiness: Readiness,
    warm_up: WarmUp,
    /// The ready nodes at the last evaluation.
    ready: u32,
    /// The ready nodes before their number last began to grow.
    before_growth: u32,
    /// The time since that number last grew.
    since_growth: Micros,
}

/// What one observation proves. The default restricts nothing.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Verdict {
    /// Whether over a quarter of the fleet is unready, or was lost.
    pub(crate) is_outage: bool,
    /// Whether too little of the fleet is measured for a scale-in.
    pub(crate) is_lacking: bool,
    /// The ready nodes that report each of [`Resource::ALL`].
    pub(crate) reporting: [u32; 3],
    /// The silent nodes that a user's rule sees as starting.
    pub(crate) hidden: u32,
    /// The CPU that was not counted because its nodes have just started, in thousandths of a node.
    pub(crate) start_up_cpu: i64,
}

/// The metrics of the nodes that a policy uses.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Uses {
    Nothing,
    Cpu,
    /// CPU, memory and the queue.
    Resources,
    /// Those that a user's rule reads. It has an answer once it has been called.
    Rule(Option<Answer>),
}

/// The size that a rule has returned, and what it knew.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Answer {
    pub(crate) nodes: u32,
    /// The ready nodes that lack a metric which the rule has read, if the rule has said which those are.
    pub(crate) silent: Option<u32>,
    /// The silent nodes that the rule saw as starting.
    pub(crate) hidden: u32,
}

/// The fleet at one evaluation.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Moment<'a> {
    pub(crate) observation: &'a Observation,
    /// The requested number of nodes.
    pub(crate) requested: u32,
    pub(crate) now: Micros,
    /// The time since the last evaluation.
    pub(crate) elapsed: Micros,
}

impl Evidence {
    /// Judges `moment` for a policy that `uses` some metrics, and takes the CPU of starting nodes out of `fleet`.
    pub(crate) fn judge(
        &mut self,
        uses: Uses,
        moment: &Moment<'_>,
        fleet: &mut Fleet,
        corrections: &mut Corrections,
    ) -> Verdict {
        let observation = moment.observation;
        let expected =
            (self.readiness).expect(fleet.ready, fleet.unready, moment.requested, moment.elapsed);
        let reporting = Resource::ALL.map(|resource| reporting(observation, fleet, resource));
        let lacking = reporting.map(|nodes| silent(fleet.ready, nodes));
        let [lacks_cpu, lacks_memory, lacks_queue] = lacking;
        let lacks_resource = lacks_cpu.max(lacks_memory).max(lacks_queue);
        let silent = match uses {
            Uses::Nothing => 0,
            Uses::Cpu => lacks_cpu,
            Uses::Resources => lacks_resource,
            // Unless the rule says otherwise, it may read any metric that the nodes report.
            Uses::Rule(answer) => (answer.and_then(|it| it.silent))
                .unwrap_or_else(|| lacks_resource.max(lacks_custom(observation, fleet))),
        };
        let cut = if matches!(uses, Uses::Nothing) {
            warm_up::Cut::default()
        } else {
            self.warm_up.limit(moment, fleet)
        };
        corrections.warming_up = cut.nodes;
        let measured = (fleet.ready - silent).saturating_sub(cut.nodes);
        let is_lacking = readiness::is_too_few(measured, expected);
        let new = self.count_new(fleet.ready, moment.elapsed);
        // A new node may have other metrics before its CPU usage, which takes two readings.
        let unsampled = match fleet.cpu {
            Level::Unknown => lacks_resource,
            _ => lacks_cpu,
        };
        Verdict {
            is_outage: readiness::is_too_few(fleet.ready, expected),
            is_lacking,
            reporting,
            // A rule that multiplies the mean by the ready nodes would take a new, silent node for a busy one, and
            // order it again. An old node that lost a sample stays ready, or its share of the work would vanish.
            hidden: match uses {
                Uses::Rule(Some(answer)) => answer.hidden,
                Uses::Rule(None) if is_lacking => unsampled,
                Uses::Rule(None) => unsampled.min(new),
                _ => 0,
            },
            start_up_cpu: cut.cpu,
        }
    }

    /// Returns how many of the `ready` nodes may have become ready within [`SETTLE_TIME`].
    fn count_new(&mut self, ready: u32, elapsed: Micros) -> u32 {
        self.since_growth = (self.since_growth + elapsed).min(SETTLE_TIME);
        if self.since_growth == SETTLE_TIME {
            self.before_growth = self.ready;
        }
        if ready > self.ready {
            self.since_growth = Micros::ZERO;
        }
        self.ready = ready;
        self.before_growth = self.before_growth.min(ready);
        ready - self.before_growth
    }
}

/// Returns the samples of the ready nodes.
pub(crate) fn ready_samples(observation: &Observation) -> impl Iterator<Item = &NodeSample> {
    let samples = observation.nodes().iter();
    samples.filter(|sample| sample.state == NodeState::Ready)
}

/// Returns the number of ready nodes that report `resource`.
fn reporting(observation: &Observation, fleet: &Fleet, resource: Resource) -> u32 {
    let level = match resource {
        Resource::Cpu => fleet.cpu,
        Resource::Memory => fleet.memory,
        Resource::Queue => fleet.queue_total,
    };
    match level {
        Level::Unknown => 0,
        Level::Complete(_) => fleet.ready,
        Level::Partial(_) => ready_samples(observation)
            .filter(|sample| sample.metric(resource).fresh().is_some())
            .map(|sample| sample.count)
            .sum(),
    }
}

/// Returns the nodes that lack a metric. If no node has it, the policy does not use it, or sees that it is missing.
const fn silent(ready: u32, reporting: u32) -> u32 {
    if reporting == 0 { 0 } else { ready - reporting }
}

/// Returns the ready nodes that lack the metric `name`, although others have it.
pub(crate) fn lacks_metric(observation: &Observation, name: &str) -> u32 {
    let resource = (Resource::ALL.into_iter()).find(|resource| resource.to_string() == name);
    let (mut ready, mut reporting) = (0, 0);
    for sample in ready_samples(observation) {
        let metric = resource.map_or_else(|| sample.custom(name), |it| sample.metric(it));
        ready += sample.count;
        reporting += metric.fresh().map_or(0, |_| sample.count);
    }
    silent(ready, reporting)
}

/// Returns the most ready nodes that lack one custom metric.
fn lacks_custom(observation: &Observation, fleet: &Fleet) -> u32 {
    let mut reporting = BTreeMap::new();
    for sample in ready_samples(observation) {
        let fresh = (sample.custom.iter()).filter(|(_, metric)| metric.fresh().is_some());
        for (name, _) in fresh {
            *reporting.entry(name).or_insert(0) += sample.count;
        }
    }
    let fewest = reporting.into_values().min();
    fewest.map_or(0, |nodes| silent(fleet.ready, nodes))
}
