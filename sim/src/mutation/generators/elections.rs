//! Generators that expose bugs in elections, leadership transfers and leases.

use quorate_base::{Micros, NodeId};

use super::{Generator, Intervention, SECOND, at, busy, random};
use crate::scenario::action::Action;
use crate::scenario::{ReadSpec, Scenario};

/// Overlapping elections.
pub(in crate::mutation) const DUELS: Generator = Generator {
    name: "duels",
    about: "voters repeatedly start competing elections on a slow network",
    draw: duels,
    intervention: Intervention::None,
};

/// A leader that can send messages but not receive them.
pub(in crate::mutation) const DEAF_LEADER: Generator = Generator {
    name: "deaf-leader",
    about: "the leader can send messages but cannot receive any",
    draw: deaf_leader,
    intervention: Intervention::None,
};

/// A candidate whose log is too old to win.
pub(in crate::mutation) const BEHIND: Generator = Generator {
    name: "behind",
    about: "the leader is gone, and a voter that lacks committed entries keeps starting elections",
    draw: behind,
    intervention: Intervention::None,
};

/// Repeated leadership transfers.
pub(in crate::mutation) const HANDOVER: Generator = Generator {
    name: "handover",
    about: "leadership is transferred between voters, with no faults",
    draw: handover,
    intervention: Intervention::None,
};

/// Lease reads at a leader that was cut off.
pub(in crate::mutation) const LEASES: Generator = Generator {
    name: "leases",
    about: "clients use lease reads while the leader is cut off and clock drift is at its limit",
    draw: leases,
    intervention: Intervention::None,
};

fn duels(seed: u64) -> Scenario {
    let random = &mut random(seed);
    let mut scenario = busy(5, random);
    scenario.until = Micros::from_secs(40);
    scenario.network.latency_min = Micros::from_millis(1);
    scenario.network.latency_max = Micros::from_millis(60);
    scenario.raft.election_timeout = Micros::from_millis(400);
    for round in 0..24 {
        // Each round lasts one and a half seconds.
        let start = 2 * SECOND + round * (SECOND + SECOND / 2);
        let leader = NodeId(1 + random.below(5));
        let actions = &mut scenario.actions;
        actions.push(at(start, Action::Transfer { node: leader }));
        actions.push(at(start + SECOND / 2, Action::Isolate { node: leader }));
        // By now no node has heard from a leader for an election timeout, so all are willing to vote.
        for node in (1..=5).map(NodeId).filter(|node| *node != leader) {
            let later = start + SECOND / 2 + 420_000 + random.below(30_000);
            actions.push(at(later, Action::Campaign { node }));
        }
        actions.push(at(start + SECOND + 400_000, Action::Heal));
    }
    scenario.actions.sort_by_key(|timed| timed.at);
    scenario
}

fn deaf_leader(seed: u64) -> Scenario {
    let random = &mut random(seed);
    let voters = [3, 5][random.index(2)];
    let mut scenario = busy(voters, random);
    scenario.until = Micros::from_secs(60);
    let leader = NodeId(1 + random.below(u64::from(voters)));
    let others = scenario.voter_ids().filter(|id| *id != leader).collect();
    let cut = Action::CutOneWay {
        from: others,
        to: vec![leader],
    };
    scenario.actions = vec![
        at(3 * SECOND, Action::Transfer { node: leader }),
        at(5 * SECOND, cut),
    ];
    scenario
}

fn behind(seed: u64) -> Scenario {
    let random = &mut random(seed);
    let mut scenario = busy(3, random);
    scenario.until = Micros::from_secs(40);
    scenario.raft.election_timeout = Micros::from_secs(2);
    scenario.raft.heartbeat_interval = Micros::from_millis(200);
    let [leader, lagging] = [[1, 2], [2, 3], [3, 1]][random.index(3)].map(NodeId);
    let mut actions = vec![
        at(5 * SECOND, Action::Transfer { node: leader }),
        at(8 * SECOND, Action::Isolate { node: lagging }),
        at(12 * SECOND, Action::Crash { node: leader }),
        at(12 * SECOND + 1, Action::Heal),
    ];
    // Once the leader has crashed, the lagging voter starts an election every 70 ms.
    let campaign = |step: u64| {
        at(
            12 * SECOND + 50_000 + step * 70_000,
            Action::Campaign { node: lagging },
        )
    };
    actions.extend((0..100).map(campaign));
    scenario.actions = actions;
    scenario
}

fn handover(seed: u64) -> Scenario {
    let random = &mut random(seed);
    let voters = [3, 5][random.index(2)];
    let mut scenario = busy(voters, random);
    scenario.until = Micros::from_secs(80);
    scenario.actions = (1..4)
        .map(|round| {
            let node = NodeId(1 + random.below(u64::from(voters)));
            at(round * 20 * SECOND, Action::Transfer { node })
        })
        .collect();
    scenario
}

fn leases(seed: u64) -> Scenario {
    let random = &mut random(seed);
    let mut scenario = busy(3, random);
    scenario.until = Micros::from_secs(60);
    scenario.clocks.bound_ppm = 200_000;
    scenario.raft.reads = ReadSpec::Lease;
    scenario.raft.election_timeout = Micros::from_millis(500);
    scenario.network.latency_min = Micros::from_millis(1);
    scenario.network.latency_max = Micros::from_millis(3);
    scenario.workload.client_operations_per_second_milli = 200_000;
    scenario.workload.clients = 20;
    scenario.workload.reads_permille = 500;
    scenario.workload.keys = 1;
    scenario.workload.request_timeout = Micros::from_millis(100);
    for round in 0..10 {
        let leader = NodeId(1 + random.below(3));
        let start = (3 + 5 * round) * SECOND;
        let actions = &mut scenario.actions;
        // The leader's clock runs slow and the others run fast, which is the worst case for a lease.
        for node in (1..=3).map(NodeId) {
            let ppm = if node == leader { -200_000 } else { 200_000 };
            actions.push(at(start, Action::Drift { node, ppm }));
        }
        actions.push(at(start + 1, Action::Transfer { node: leader }));
        let cut = start + 2 * SECOND + random.below(100_000);
        actions.push(at(cut, Action::Isolate { node: leader }));
        actions.push(at(start + 4 * SECOND, Action::Heal));
    }
    scenario
}
