//! Where two runs part, and what is different since.
//!
//! Digests tell whether two runs are equal up to an event, and once they differ they always will. So a
//! search over digests kept by the way finds the last moment at which both were one; from there both
//! go on side by side to the first event that is not the same.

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

/// Digests kept by the way, each after as many events as the one before: more and more as the run grows, so that
/// they take half a megabyte at most.
#[derive(Clone, Debug)]
pub(super) struct Trail {
    /// The number of events between two of them, a power of two.
    stride: u64,
    digests: Vec<u64>,
}

/// After so many events there is a digest at first.
const FIRST_STRIDE: u64 = 256;
const MOST_DIGESTS: usize = 1 << 16;

impl Default for Trail {
    fn default() -> Self {
        Self {
            stride: FIRST_STRIDE,
            digests: Vec::new(),
        }
    }
}

impl Trail {
    /// Takes the digest after an event, if it is one to keep and was not kept before.
    pub(super) fn passed(&mut self, events: u64, digest: u64) {
        if !events.is_multiple_of(self.stride)
            || events / self.stride != self.digests.len() as u64 + 1
        {
            return;
        }
        self.digests.push(digest);
        if self.digests.len() == MOST_DIGESTS {
            self.digests = self.with_stride(2 * self.stride).collect();
            self.stride *= 2;
        }
    }

    /// The digests after so many events each, which is no less than the stride.
    fn with_stride(&self, stride: u64) -> impl Iterator<Item = u64> {
        let step = usize::try_from(stride / self.stride).expect("as many as lie in memory");
        self.digests.iter().skip(step - 1).step_by(step).copied()
    }

    /// Forgets what lies after an event.
    pub(super) fn truncate(&mut self, events: u64) {
        let kept = usize::try_from(events / self.stride).expect("as many as lie in memory");
        self.digests.truncate(kept);
    }

    /// The number of an event after which both were one.
    fn common(&self, other: &Self) -> u64 {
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
        let common = self.trail.common(&other.trail);
        let both = self.world.events().min(other.world.events());
        let (mut a, mut b) = (self.world_at(common), other.world_at(common));
        let mut divergence = None;
        while a.events() < both && divergence.is_none() {
            let event = a.events() + 1;
            let sides = [next(&mut a), next(&mut b)];
            let went_on = (a.step(), b.step());
            if went_on != (true, true) || a.digest() != b.digest() {
                divergence = Some(Divergence { event, sides });
            }
            if went_on == (false, false) {
                break;
            }
        }
        let look = |lab: &Self| lab.snapshot(&Focus::default());
        Comparison {
            divergence,
            differences: differences(&look(self), &look(other)),
        }
    }

    /// The world after an event that lies behind.
    fn world_at(&self, event: u64) -> World {
        let is_before = |world: &World| world.events() <= event;
        let mut world = self.checkpoints.latest(is_before, &self.scenario.actions);
        while world.events() < event && world.step() {}
        world
    }
}

fn next(world: &mut World) -> Option<NextEvent> {
    let at = world.next_time()?;
    let text = world.describe_next()?;
    Some(NextEvent { at, text })
}

/// What differs between two pictures, node by node.
fn differences(a: &Snapshot, b: &Snapshot) -> Vec<Difference> {
    let mut ids: Vec<NodeId> = a.nodes.iter().chain(&b.nodes).map(|it| it.id).collect();
    ids.sort_unstable();
    ids.dedup();
    let facts = |snapshot: &Snapshot, id| {
        let node = snapshot.nodes.iter().find(|node| node.id == id);
        node.map(|node| facts(node, snapshot)).unwrap_or_default()
    };
    let of_node = |node: NodeId| {
        let (left, right) = (facts(a, node), facts(b, node));
        ABOUT.iter().enumerate().filter_map(move |(place, what)| {
            let side = |facts: &[String]| facts.get(place).cloned().unwrap_or_default();
            let sides = [side(&left), side(&right)];
            (sides[0] != sides[1]).then_some(Difference { node, what, sides })
        })
    };
    ids.into_iter().flat_map(of_node).collect()
}

/// What is said about a node, in this order.
const ABOUT: [&str; 8] = [
    "process",
    "role",
    "term",
    "commit index",
    "last index",
    "set",
    "events seen",
    "queue",
];

fn facts(node: &NodeView, snapshot: &Snapshot) -> Vec<String> {
    let raft = node.raft.as_ref();
    let number = |of: fn(&crate::snapshot::RaftView) -> u64| {
        raft.map(|raft| of(raft).to_string()).unwrap_or_default()
    };
    let replica = snapshot.sets.replicas.iter().find(|it| it.node == node.id);
    let elements = replica.map(|replica| {
        let names = replica.elements.iter().map(|element| element.name.as_str());
        names.collect::<Vec<_>>().join(", ")
    });
    vec![
        match node.process {
            ProcessState::Starting { until } => format!("starting until {until} s"),
            process => format!("{process:?}").to_lowercase(),
        },
        raft.map(|raft| format!("{:?}", raft.role).to_lowercase())
            .unwrap_or_default(),
        number(|raft| raft.term),
        number(|raft| raft.commit_index),
        number(|raft| raft.last_index),
        elements.unwrap_or_default(),
        replica.map(|it| it.context.to_string()).unwrap_or_default(),
        node.queue.to_string(),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    /// However long a run is, the place where another one left it is found, to a thousandth of the way.
    #[test]
    fn the_digests_of_a_long_run_are_few() {
        let parts_at = 3_000_000;
        let digests = |upto: u64, after: u64| {
            let mut trail = Trail::default();
            for events in (0..=upto).step_by(64) {
                let digest = if events > parts_at { after } else { events };
                trail.passed(events, digest);
            }
            trail
        };
        let (long, short) = (digests(40_000_000, 1), digests(5_000_000, 2));
        assert!(long.digests.len() < MOST_DIGESTS);
        for common in [long.common(&short), short.common(&long)] {
            assert!(common <= parts_at && parts_at - common < 4_000);
        }
        assert!(long.common(&long) > 40_000_000 - 4_000);
    }
}
