//! Building blocks for the chapters' scenarios.
//!
//! A chapter's text must be true for every seed. So its script fixes each random choice that the text depends on:
//! latencies, the first leader, and the timers that must run out first.

use std::ops::Range;

use quorate_base::{Micros, NodeId};
use quorate_sim::{Action, LinkChange, Scenario, TimedAction};
use quorate_traces::LoadSpec;

use crate::lab::protocol::Fleet;
use crate::lab::scenarios::load;
use crate::lab::scenarios::policies;

pub(crate) const N1: NodeId = NodeId(1);
pub(crate) const N2: NodeId = NodeId(2);
pub(crate) const N3: NodeId = NodeId(3);
pub(crate) const N4: NodeId = NodeId(4);
pub(crate) const N5: NodeId = NodeId(5);

pub(crate) const MILK: &str = "milk";

/// A cluster in which n1 wins the first election. `actions` are further actions, with times in milliseconds.
pub(crate) fn cluster(voters: u32, mut actions: Vec<(u64, Action)>) -> Scenario {
    actions.insert(0, (0, Action::Campaign { node: N1 }));
    leaderless(voters, actions)
}

/// A cluster without background traffic, whose messages and disk writes take a fixed time.
pub(crate) fn leaderless(voters: u32, actions: Vec<(u64, Action)>) -> Scenario {
    let mut scenario = Scenario::quiet("", voters);
    scenario.until = Micros::from_secs(30);
    scenario.workload.client_operations_per_second_milli = 0;
    scenario.workload.set_operations_per_second_milli = 0;
    scenario.disk.sync_min = Micros::from_millis(1);
    scenario.disk.sync_max = scenario.disk.sync_min;
    with_actions(with_latency(scenario, 10), actions)
}

/// Adds actions, with their times in milliseconds.
pub(crate) fn with_actions(mut scenario: Scenario, actions: Vec<(u64, Action)>) -> Scenario {
    for (millis, action) in actions {
        let at = Micros::from_millis(millis);
        let index = scenario.actions.partition_point(|timed| timed.at <= at);
        scenario.actions.insert(index, TimedAction::new(at, action));
    }
    scenario
}

pub(crate) fn with_latency(mut scenario: Scenario, millis: u64) -> Scenario {
    scenario.network.latency_min = Micros::from_millis(millis);
    scenario.network.latency_max = scenario.network.latency_min;
    scenario
}

/// Three replicas, with enough latency that the reader can read a delta's label while it is in flight.
pub(crate) fn replicas(actions: Vec<(u64, Action)>) -> Scenario {
    let mut scenario = with_latency(cluster(3, actions), 80);
    scenario.raft.election_timeout = Micros::from_millis(600);
    scenario.raft.heartbeat_interval = Micros::from_millis(150);
    scenario
}

/// Three replicas that hold eggs and milk. The visitor has ten minutes, in which no tombstone is pruned by age.
pub(crate) fn eggs_and_milk() -> Scenario {
    let mut scenario = replicas(vec![(1_000, add(N1, "eggs")), (1_200, add(N1, MILK))]);
    scenario.until = Micros::from_secs(600);
    scenario.sets.prune.interval = Micros::from_secs(10);
    scenario.sets.prune.stability_threshold = scenario.until;
    scenario
}

/// A fleet that may grow to `most` nodes, under a steady load.
pub(crate) fn steady(voters: u32, most: u32) -> Scenario {
    let mut scenario = cluster(voters, Vec::new());
    scenario.until = Micros::from_secs(2_400);
    scenario.load = LoadSpec::Constant {
        requests_per_second: 300,
    };
    // Heartbeats are most of the events, and four clusters are simulated at once.
    scenario.raft.heartbeat_interval = Micros::from_millis(300);
    scenario.raft.election_timeout = Micros::from_millis(1_200);
    with_fleet(&with_policy(scenario, "threshold"), voters, most)
}

/// Selects the policy of this kind with its default settings, so that a chapter does not depend on the default policy.
pub(crate) fn with_policy(scenario: Scenario, kind: &str) -> Scenario {
    let autoscale = policies::default_of(kind, &scenario).expect("the defaults fit the fleet");
    Scenario {
        autoscale,
        ..scenario
    }
}

/// Sets the minimum and the maximum size of the fleet.
pub(crate) fn with_fleet(scenario: &Scenario, least: u32, most: u32) -> Scenario {
    let fleet = Fleet {
        least,
        most,
        ..load::fleet(scenario)
    };
    load::sized(scenario, fleet).expect("the fleet has room for the voters")
}

pub(crate) fn add(node: NodeId, element: &str) -> Action {
    let element = element.into();
    Action::Add { node, element }
}

pub(crate) fn remove(node: NodeId, element: &str) -> Action {
    let element = element.into();
    Action::Remove { node, element }
}

/// Chooses the length of a node's running election timer.
pub(crate) const fn election_timeout(node: NodeId, millis: u64) -> Action {
    let timeout = Micros::from_millis(millis);
    Action::ElectionTimeout { node, timeout }
}

/// Holds back a replica's sync rounds during this span of milliseconds.
///
/// If the span is longer than one and a half sync intervals, a round starts exactly at its end.
pub(crate) const fn no_sync(node: NodeId, span: Range<u64>) -> (u64, Action) {
    let by = Micros::from_millis(span.end - span.start);
    (span.start, Action::DelaySync { node, by })
}

/// Gives one direction of a link this latency in milliseconds.
pub(crate) const fn slow_link(from: NodeId, to: NodeId, millis: u64) -> Action {
    let latency = Some(Micros::from_millis(millis));
    Action::Link(LinkChange {
        latency_min: latency,
        latency_max: latency,
        ..LinkChange::between(from, to)
    })
}

pub(crate) fn partition(majority: &[NodeId], minority: &[NodeId]) -> Action {
    let groups = vec![majority.to_vec(), minority.to_vec()];
    Action::Partition { groups }
}
