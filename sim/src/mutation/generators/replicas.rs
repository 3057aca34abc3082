//! Generators that expose bugs in fencing, closing and readmitting the replicas of the sets.

use quorate_base::{Micros, NodeId};

use super::{Generator, Intervention, SECOND, at, busy, random};
use crate::scenario::Scenario;
use crate::scenario::action::Action;

/// Replicas crash or are isolated for long enough to be fenced.
pub(in crate::mutation) const FENCES: Generator = Generator {
    name: "fences",
    about: "silent replicas are fenced and closed, and then return",
    draw: fences,
    intervention: Intervention::None,
};

/// One replica is away until it is closed.
pub(in crate::mutation) const CLOSINGS: Generator = Generator {
    name: "closings",
    about: "a replica disappears after its last events reached only one peer",
    draw: closings,
    intervention: Intervention::None,
};

/// An event that arrives just before its replica is fenced.
pub(in crate::mutation) const STRAGGLERS: Generator = Generator {
    name: "stragglers",
    about: "a replica's last event reaches one peer just before the replica is fenced",
    draw: stragglers,
    intervention: Intervention::None,
};

/// Replicas that return one by one.
pub(in crate::mutation) const RETURNS: Generator = Generator {
    name: "returns",
    about: "three replicas stay away until they are closed, and then return one by one",
    draw: returns,
    intervention: Intervention::None,
};

fn fences(seed: u64) -> Scenario {
    let random = &mut random(seed);
    let voters = 4 + u32::try_from(random.below(2)).expect("below two");
    let mut scenario = busy(voters, random);
    scenario.until = Micros::from_secs(60);
    scenario.workload.client_operations_per_second_milli = 2_000;
    scenario.service.report_interval = Micros::from_millis(500);
    scenario.sets.fence_after = Micros::from_secs(2);
    scenario.sets.sync_interval = Micros::from_millis([200, 700, 5_000][random.index(3)]);
    scenario.sets.fanout = 1;
    scenario.sets.batch_events = [1, 3, 4_096][random.index(3)];
    scenario.sets.prune.interval = Micros::from_secs(3);
    scenario.sets.prune.stability_threshold = Micros::from_secs(1);
    scenario.sets.prune.max_tombstones = [2, 10_000][random.index(2)];
    scenario.disk.sync_max = Micros::from_millis([3, 100, 300][random.index(3)]);
    scenario.workload.set_operations_per_second_milli = 8_000;
    scenario.workload.elements = [2, 6][random.index(2)];
    scenario.workload.registers_permille = 300;
    scenario.clocks.max_drift_ppm = scenario.clocks.bound_ppm;
    for round in 0..6 {
        let start = (3 + 9 * round) * SECOND;
        let node = NodeId(1 + random.below(u64::from(voters)));
        let other = NodeId(1 + random.below(u64::from(voters)));
        let actions = &mut scenario.actions;
        let crashes = random.below(3) == 0;
        if crashes {
            actions.push(at(start, Action::Crash { node }));
            actions.push(at(start + 5 * SECOND, Action::Restart { node }));
        } else {
            actions.push(at(start, Action::Isolate { node }));
            actions.push(at(start + 5 * SECOND, Action::Heal));
        }
        // A second node crashes briefly during the outage, which tests what it has stored about the fence.
        if other != node {
            let down = start + SECOND + random.below(4 * SECOND);
            let node = other;
            actions.push(at(down, Action::Crash { node }));
            let up = down + 50_000 + random.below(SECOND);
            actions.push(at(up, Action::Restart { node }));
        }
    }
    scenario.actions.sort_by_key(|timed| timed.at);
    scenario
}

/// Fences replicas after two seconds of silence, and turns off random set operations.
fn fence_soon(scenario: &mut Scenario) {
    scenario.workload.set_operations_per_second_milli = 0;
    scenario.service.report_interval = Micros::from_millis(500);
    scenario.sets.fence_after = Micros::from_secs(2);
}

/// Returns a partition in which only nodes that share a group reach each other.
fn partition(groups: &[&[u64]]) -> Action {
    let nodes = |ids: &&[u64]| ids.iter().copied().map(NodeId).collect();
    Action::Partition {
        groups: groups.iter().map(nodes).collect(),
    }
}

fn closings(seed: u64) -> Scenario {
    let random = &mut random(seed);
    let mut scenario = busy(5, random);
    scenario.until = Micros::from_secs(60);
    fence_soon(&mut scenario);
    scenario.workload.client_operations_per_second_milli = 1_000;
    scenario.sets.sync_interval = Micros::from_secs(1);
    scenario.sets.fanout = 1;
    let add = Action::Add {
        node: NodeId(5),
        element: "figs".into(),
    };
    let partitioned = 10 * SECOND + random.below(SECOND);
    scenario.actions = vec![
        at(5 * SECOND, Action::Transfer { node: NodeId(1) }),
        // Only n4 receives the add of n5. Afterwards, n4 can reach only n1.
        at(partitioned, partition(&[&[1, 2, 3], &[4, 5]])),
        at(partitioned + 1, add),
        at(
            partitioned + SECOND * 3 / 2,
            partition(&[&[1, 2, 3], &[1, 4], &[5]]),
        ),
        at(40 * SECOND, Action::Heal),
    ];
    scenario
}

fn stragglers(seed: u64) -> Scenario {
    let random = &mut random(seed);
    let mut scenario = busy(5, random);
    scenario.until = Micros::from_secs(25);
    fence_soon(&mut scenario);
    scenario.workload.client_operations_per_second_milli = 1_000;
    scenario.sets.sync_interval = Micros::from_millis(50);
    scenario.sets.fanout = 4;
    let add = Action::Add {
        node: NodeId(5),
        element: "figs".into(),
    };
    scenario.actions = vec![
        at(5 * SECOND, Action::Transfer { node: NodeId(1) }),
        at(10 * SECOND, partition(&[&[1, 2, 3, 4], &[4, 5]])),
        // The leader fences n5 after two seconds. By then n4 has the event, but has not reported it.
        at(12 * SECOND - 30_000 + random.below(50_000), add),
        at(18 * SECOND, Action::Heal),
    ];
    scenario
}

fn returns(seed: u64) -> Scenario {
    let random = &mut random(seed);
    let mut scenario = busy(7, random);
    scenario.until = Micros::from_secs(70);
    fence_soon(&mut scenario);
    scenario.workload.client_operations_per_second_milli = 2_000;
    scenario.sets.sync_interval = Micros::from_millis(300);
    let element: String = "figs".into();
    let add = Action::Add {
        node: NodeId(5),
        element: element.clone(),
    };
    let remove = Action::Remove {
        node: NodeId(1 + random.below(4)),
        element,
    };
    let jitter = random.below(SECOND);
    scenario.actions = vec![
        at(10 * SECOND, partition(&[&[1, 2, 3, 4], &[5, 6, 7]])),
        at(10 * SECOND + jitter, add),
        // n6 returns first and brings the add of n5. The add is removed before n5 itself returns.
        at(30 * SECOND, partition(&[&[1, 2, 3, 4, 6], &[5, 7]])),
        at(40 * SECOND + jitter, remove),
        at(45 * SECOND, Action::Heal),
    ];
    scenario
}
