//! Building blocks for the chapters' scenarios.

use quorate::{Micros, NodeId};
use quorate_sim::{Action, Scenario, TimedAction};
use quorate_traces::LoadSpec;

use crate::protocol::Fleet;
use crate::run::load;

pub(in crate::run) const N1: NodeId = NodeId(1);
pub(in crate::run) const N2: NodeId = NodeId(2);
pub(in crate::run) const N3: NodeId = NodeId(3);
pub(in crate::run) const N4: NodeId = NodeId(4);
pub(in crate::run) const N5: NodeId = NodeId(5);

pub(in crate::run) const MILK: &str = "milk";

/// A cluster without background traffic, and its actions with their times in milliseconds.
pub(in crate::run) fn cluster(voters: u32, actions: Vec<(u64, Action)>) -> Scenario {
    let mut scenario = Scenario::quiet("", voters);
    scenario.until = Micros::from_secs(30);
    scenario.workload.client_operations_per_second_milli = 0;
    scenario.workload.set_operations_per_second_milli = 0;
    let timed = |(millis, action)| TimedAction::new(Micros::from_millis(millis), action);
    scenario.actions = actions.into_iter().map(timed).collect();
    scenario
}

/// Three replicas, far enough apart that a delta can be read while it travels.
pub(in crate::run) fn replicas(actions: Vec<(u64, Action)>) -> Scenario {
    let mut scenario = cluster(3, actions);
    scenario.network.latency_min = Micros::from_millis(70);
    scenario.network.latency_max = Micros::from_millis(90);
    scenario.raft.election_timeout = Micros::from_millis(600);
    scenario.raft.heartbeat_interval = Micros::from_millis(150);
    scenario
}

/// Three replicas that hold eggs and milk. The visitor has ten minutes, in which no tombstone is pruned by age.
pub(in crate::run) fn eggs_and_milk() -> Scenario {
    let mut scenario = replicas(vec![(1_000, add(N1, "eggs")), (1_200, add(N1, MILK))]);
    scenario.until = Micros::from_secs(600);
    scenario.sets.prune.interval = Micros::from_secs(10);
    scenario.sets.prune.stability_threshold = scenario.until;
    scenario
}

/// A fleet that may grow to `most` nodes, under a steady load.
pub(in crate::run) fn steady(voters: u32, most: u32) -> Scenario {
    let mut scenario = cluster(voters, Vec::new());
    scenario.until = Micros::from_secs(2_400);
    scenario.load = LoadSpec::Constant {
        requests_per_second: 300,
    };
    // Heartbeats are most of the events, and four clusters are simulated at once.
    scenario.raft.heartbeat_interval = Micros::from_millis(300);
    scenario.raft.election_timeout = Micros::from_millis(1_200);
    with_fleet(&scenario, voters, most)
}

pub(in crate::run) fn with_fleet(scenario: &Scenario, least: u32, most: u32) -> Scenario {
    let fleet = Fleet {
        least,
        most,
        ..load::fleet(scenario)
    };
    load::sized(scenario, fleet).expect("the fleet has room for the voters")
}

pub(in crate::run) fn add(node: NodeId, element: &str) -> Action {
    let element = element.into();
    Action::Add { node, element }
}

pub(in crate::run) fn remove(node: NodeId, element: &str) -> Action {
    let element = element.into();
    Action::Remove { node, element }
}

pub(in crate::run) fn partition(majority: &[NodeId], minority: &[NodeId]) -> Action {
    let groups = vec![majority.to_vec(), minority.to_vec()];
    Action::Partition { groups }
}
