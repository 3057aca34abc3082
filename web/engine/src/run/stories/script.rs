//! Building blocks for the chapters' scenarios.

use quorate::{Micros, NodeId};
use quorate_sim::{Action, Scenario, TimedAction};

pub(super) const N1: NodeId = NodeId(1);
pub(super) const N2: NodeId = NodeId(2);
pub(super) const N3: NodeId = NodeId(3);
pub(super) const N4: NodeId = NodeId(4);
pub(super) const N5: NodeId = NodeId(5);

pub(super) const MILK: &str = "milk";

/// A cluster without background traffic, and its actions with their times in milliseconds.
pub(super) fn cluster(voters: u32, actions: Vec<(u64, Action)>) -> Scenario {
    let mut scenario = Scenario::quiet("", voters);
    // In later versions, a restarted node writes under a long session ID.
    scenario.version = 3;
    scenario.until = Micros::from_secs(30);
    scenario.workload.client_operations_per_second_milli = 0;
    scenario.workload.set_operations_per_second_milli = 0;
    let timed = |(millis, action)| TimedAction {
        at: Micros::from_millis(millis),
        action,
    };
    scenario.actions = actions.into_iter().map(timed).collect();
    scenario
}

/// Three replicas, far enough apart that a delta can be read while it travels.
pub(super) fn replicas(actions: Vec<(u64, Action)>) -> Scenario {
    let mut scenario = cluster(3, actions);
    scenario.network.latency_min = Micros::from_millis(70);
    scenario.network.latency_max = Micros::from_millis(90);
    scenario.raft.election_timeout = Micros::from_millis(600);
    scenario.raft.heartbeat_interval = Micros::from_millis(150);
    scenario
}

/// Three replicas that hold eggs and milk. The visitor has ten minutes, in which no tombstone is pruned by age.
pub(super) fn eggs_and_milk() -> Scenario {
    let mut scenario = replicas(vec![(1_000, add(N1, "eggs")), (1_200, add(N1, MILK))]);
    scenario.until = Micros::from_secs(600);
    scenario.sets.prune.interval = Micros::from_secs(10);
    scenario.sets.prune.stability_threshold = scenario.until;
    scenario
}

pub(super) fn add(node: NodeId, element: &str) -> Action {
    let element = element.into();
    Action::Add { node, element }
}

pub(super) fn remove(node: NodeId, element: &str) -> Action {
    let element = element.into();
    Action::Remove { node, element }
}

pub(super) fn partition(majority: &[NodeId], minority: &[NodeId]) -> Action {
    let groups = vec![majority.to_vec(), minority.to_vec()];
    Action::Partition { groups }
}
