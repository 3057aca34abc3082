//! The nodes that were ordered and those that are there: rolling updates, losses, and orders that
//! nothing was said of.
mod laws;
mod model;
mod orders;
mod updates;

use quorate_autoscale::{Guards, Metric, NodeSample, NodeState, Observation, Policy, Strategy};
use quorate_base::NodeId;

use crate::fleet::at;

/// Every strategy with its default settings.
fn strategies() -> impl Iterator<Item = (&'static str, Policy)> {
    Strategy::KINDS.into_iter().map(|kind| (kind, policy(kind)))
}

fn policy(kind: &str) -> Policy {
    Policy::new(Strategy::of_kind(kind).unwrap(), Guards::default()).unwrap()
}

/// A processor time at which this strategy leaves a fleet as it is.
fn calm(kind: &str) -> i64 {
    match kind {
        "hpa" => 750,
        "nomad" => 700,
        "step_scaling" => 500,
        _ => 690,
    }
}

/// So many nodes in this state; those that run report `cpu`.
fn nodes(first: u64, count: u32, state: NodeState, cpu: i64) -> NodeSample {
    let reports = matches!(state, NodeState::Ready | NodeState::Draining);
    let metric = |value| {
        if reports {
            Metric::Fresh(value)
        } else {
            Metric::Absent
        }
    };
    NodeSample {
        count,
        cpu: metric(cpu),
        memory: metric(cpu.min(600)),
        queue: metric(0),
        ..NodeSample::unmeasured(NodeId(first), state)
    }
}

/// Ready nodes, starting ones and draining ones.
fn fleet(ready: u32, starting: u32, draining: u32, cpu: i64) -> Observation {
    let kinds = [
        (ready, NodeState::Ready),
        (starting, NodeState::Starting),
        (draining, NodeState::Draining),
    ];
    let samples = (1..).step_by(1_000_000).zip(kinds);
    let samples = samples.filter(|(_, (count, _))| *count > 0);
    let samples = samples.map(|(first, (count, state))| nodes(first, count, state, cpu));
    Observation::new(samples.collect()).unwrap()
}
