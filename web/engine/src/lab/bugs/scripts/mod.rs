//! Short runs in which a bug does harm. They have no background workload. Action times are in milliseconds.
//!
//! Every message takes 20 ms and every disk sync 2 ms, so a script can put a fault between two messages.

pub(super) mod fleet;
pub(super) mod raft;
pub(super) mod sets;

use quorate_base::{Micros, NodeId};
use quorate_sim::{Action, DiskChange, LinkChange, Scenario, TimedAction};

/// The key that scripts write and read.
pub(super) const KEY: u32 = 1;

const N1: NodeId = NodeId(1);
const N2: NodeId = NodeId(2);
const N3: NodeId = NodeId(3);
const N4: NodeId = NodeId(4);
const N5: NodeId = NodeId(5);

/// An idle cluster with an election timeout of one second, in which n1 campaigns first and then `actions` happen.
fn script(voters: u32, actions: Vec<(u64, Action)>) -> Scenario {
    let mut scenario = Scenario::quiet("", voters);
    scenario.until = Micros::from_secs(12);
    scenario.network.latency_min = Micros::from_millis(20);
    scenario.network.latency_max = Micros::from_millis(20);
    scenario.disk.sync_min = Micros::from_millis(2);
    scenario.disk.sync_max = Micros::from_millis(2);
    scenario.raft.election_timeout = Micros::from_secs(1);
    scenario.raft.heartbeat_interval = Micros::from_millis(100);
    scenario.workload.client_operations_per_second_milli = 0;
    scenario.workload.set_operations_per_second_milli = 0;
    scenario.sets.prune.stability_threshold = Micros::from_secs(1);
    let timed = |(ms, action)| TimedAction::new(Micros::from_millis(ms), action);
    let first = (300, Action::Campaign { node: N1 });
    scenario.actions = [first].into_iter().chain(actions).map(timed).collect();
    scenario
}

fn partition(groups: &[&[NodeId]]) -> Action {
    let groups = groups.iter().map(|group| group.to_vec()).collect();
    Action::Partition { groups }
}

fn slow_link(from: NodeId, to: NodeId, ms: u64) -> Action {
    let latency = Some(Micros::from_millis(ms));
    Action::Link(LinkChange {
        latency_min: latency,
        latency_max: latency,
        ..LinkChange::between(from, to)
    })
}

fn slow_disk(node: NodeId) -> Action {
    let sync = Some(Micros::from_secs(1));
    Action::Disk(DiskChange {
        sync_min: sync,
        sync_max: sync,
        ..DiskChange::of(node)
    })
}
