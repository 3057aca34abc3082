//! Compares two runs: finds the first event in which they diverge, and lists how their nodes differ.
//!
//! Once the digests of two runs differ, they stay different. A binary search over sampled digests therefore finds the
//! last sample at which the runs agreed. From there, both are replayed side by side until an event differs.

use quorate_base::{Micros, NodeId};
use serde::Serialize;

use super::Lab;
use crate::snapshot::{NodeView, ProcessState, Snapshot};
use crate::view::Focus;
use crate::world::World;

/// The differences between two runs.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Comparison {
    /// The first event in which the runs differ, or `None` if they are identical as far as both have run.
    pub divergence: Option<Divergence>,
    /// The differences between the nodes' states, with each run at its own current time.
    pub differences: Vec<Difference>,
}

/// The first event in which two runs differ.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Divergence {
    /// The event's number in both runs.
    pub event: u64,
    /// The event in each run, or `None` for a run that has ended.
    pub sides: [Option<NextEvent>; 2],
}

/// The time and description of one run's next event, at the point where two compared simulation runs diverge.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct NextEvent {
    /// The simulated time of the event.
    pub at: Micros,
    /// A description of the event.
    pub text: String,
}

/// A property of a node that differs between two runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Difference {
    /// The node.
    pub node: NodeId,
    /// The name of the property that differs.
    pub what: &'static str,
    /// The property's value in each run; empty if the node does not exist in that run.
    pub sides: [String; 2],
}

/// The digests of a run, sampled at regular intervals. The interval doubles as the run grows, so that the samples take
/// at most half a megabyte.
#[derive(Clone, Debug)]
pub(super) struct DigestTrail {
    /// The number of events between two samples, a power of two.
    stride: u64,
    digests: Vec<u64>,
}

/// The initial number of events between two samples.
const FIRST_STRIDE: u64 = 256;
const MAX_DIGESTS: usize = 1 << 16;

impl Default for DigestTrail {
    fn default() -> Self {
        Self {
            stride: FIRST_STRIDE,
            digests: Vec::new(),
        }
    }
}

impl DigestTrail {
    /// Stores the digest after `events` events, if that is the next sample due. A replay adds nothing.
    pub(super) fn record_step(&mut self, events: u64, digest: u64) {
        let next_sample_at = (self.digests.len() as u64 + 1) * self.stride;
        if events != next_sample_at {
            return;
        }
        self.digests.push(digest);
        if self.digests.len() == MAX_DIGESTS {
            self.digests = self.with_stride(2 * self.stride).collect();
            self.stride *= 2;
        }
    }

    /// Returns the samples at intervals of `stride` events, which must be a multiple of `self.stride`.
    fn with_stride(&self, stride: u64) -> impl Iterator<Item = u64> {
        let step = usize::try_from(stride / self.stride).expect("as many as lie in memory");
        self.digests.iter().skip(step - 1).step_by(step).copied()
    }

    /// Drops the samples that were taken after the first `events` events.
    pub(super) fn truncate(&mut self, events: u64) {
        let kept = usize::try_from(events / self.stride).expect("as many as lie in memory");
        self.digests.truncate(kept);
    }

    /// Returns the event count of the last sample at which both runs agree.
    fn last_agreement(&self, other: &Self) -> u64 {
        let stride = self.stride.max(other.stride);
        let pairs = self.with_stride(stride).zip(other.with_stride(stride));
        let equal: Vec<bool> = pairs.map(|(a, b)| a == b).collect();
        equal.partition_point(|equal| *equal) as u64 * stride
    }
}

impl Lab {
    /// Compares this simulation run with another, as far as both have run, to find where they diverge. Takes O(log
    /// events), plus a replay from the nearest checkpoints.
    pub fn compare(&self, other: &Self) -> Comparison {
        let common = self.trail.last_agreement(&other.trail);
        let shorter_run = self.world.events().min(other.world.events());
        let (mut a, mut b) = (self.world_at(common), other.world_at(common));
        let mut divergence = None;
        while a.events() < shorter_run && divergence.is_none() {
            let event = a.events() + 1;
            let sides = [next_event(&mut a), next_event(&mut b)];
            let this_has_ended = !a.step();
            let other_has_ended = !b.step();
            if this_has_ended || other_has_ended || a.digest() != b.digest() {
                divergence = Some(Divergence { event, sides });
            }
        }
        let snapshot_of = |lab: &Self| lab.snapshot(&Focus::default());
        Comparison {
            divergence,
            differences: differences(&snapshot_of(self), &snapshot_of(other)),
        }
    }

    /// Replays the run from a checkpoint, and returns the world after the event with the number `event`.
    fn world_at(&self, event: u64) -> World {
        let is_before = |world: &World| world.events() <= event;
        let mut world = self.checkpoints.latest(is_before, &self.scenario.actions);
        while world.events() < event && world.step() {}
        world
    }
}

fn next_event(world: &mut World) -> Option<NextEvent> {
    let at = world.next_time()?;
    let text = world.describe_next()?;
    Some(NextEvent { at, text })
}

/// Lists the properties of each node that differ between two snapshots.
fn differences(a: &Snapshot, b: &Snapshot) -> Vec<Difference> {
    let mut ids: Vec<NodeId> = a.nodes.iter().chain(&b.nodes).map(|node| node.id).collect();
    ids.sort_unstable();
    ids.dedup();
    let values_in = |snapshot: &Snapshot, id| {
        let node = snapshot.nodes.iter().find(|node| node.id == id);
        node.map_or_default(|node| property_values(node, snapshot))
    };
    let mut differences = Vec::new();
    for node in ids {
        let values = values_in(a, node).into_iter().zip(values_in(b, node));
        for (what, (left, right)) in PROPERTIES.into_iter().zip(values) {
            if left != right {
                differences.push(Difference {
                    node,
                    what,
                    sides: [left, right],
                });
            }
        }
    }
    differences
}

/// The names of the node properties that are compared.
const PROPERTIES: [&str; 8] = [
    "process",
    "role",
    "term",
    "commit index",
    "last index",
    "set",
    "events seen",
    "queue",
];

/// Formats a node's properties, in the order of [`PROPERTIES`].
fn property_values(node: &NodeView, snapshot: &Snapshot) -> [String; PROPERTIES.len()] {
    let raft = node.raft.as_ref();
    let number = |of: fn(&crate::snapshot::RaftView) -> u64| {
        raft.map_or_default(|raft| of(raft).to_string())
    };
    let replica = snapshot
        .sets
        .replicas
        .iter()
        .find(|replica| replica.node == node.id);
    let elements = replica.map(|replica| {
        let names = replica.elements.iter().map(|element| element.name.as_str());
        names.collect::<Vec<_>>().join(", ")
    });
    [
        match node.process {
            ProcessState::Starting { until } => format!("starting until {until} s"),
            process => format!("{process:?}").to_lowercase(),
        },
        raft.map_or_default(|raft| format!("{:?}", raft.role).to_lowercase()),
        number(|raft| raft.term),
        number(|raft| raft.commit_index),
        number(|raft| raft.last_index),
        elements.unwrap_or_default(),
        replica.map_or_default(|replica| replica.context.to_string()),
        node.queue.to_string(),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Even in a long run, the samples locate the divergence to within a few thousand events.
    #[test]
    fn the_digests_of_a_long_run_are_few() {
        let parts_at = 3_000_000;
        let digests = |upto: u64, after: u64| {
            let mut trail = DigestTrail::default();
            for events in (0..=upto).step_by(64) {
                let digest = if events > parts_at { after } else { events };
                trail.record_step(events, digest);
            }
            trail
        };
        let (long, short) = (digests(40_000_000, 1), digests(5_000_000, 2));
        assert!(long.digests.len() < MAX_DIGESTS);
        for common in [long.last_agreement(&short), short.last_agreement(&long)] {
            assert!(common <= parts_at && parts_at - common < 4_000);
        }
        assert!(long.last_agreement(&long) > 40_000_000 - 4_000);
    }
}
