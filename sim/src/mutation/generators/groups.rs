//! Generators that expose bugs in membership changes.

use quorate_base::{Micros, NodeId, Random};
use quorate_traces::LoadSpec;

use super::crowds::crowd_policy;
use super::{Generator, Intervention, SECOND, at, busy, random};
use crate::scenario::Scenario;
use crate::scenario::action::{Action, DiskChange, TimedAction};

/// Membership changes while leaders fail.
pub(in crate::mutation) const GROWTH: Generator = Generator {
    name: "growth",
    about: "workers join, become voters and leave while leaders crash or are cut off",
    draw: growth,
    intervention: Intervention::None,
};

/// Elections while a membership change is in flight.
pub(in crate::mutation) const RELAYS: Generator = Generator {
    name: "relays",
    about: "leadership passes from node to node while workers become voters",
    draw: relays,
    intervention: Intervention::None,
};

/// New members that start from a snapshot.
pub(in crate::mutation) const NEWCOMERS: Generator = Generator {
    name: "newcomers",
    about: "workers join an idle group that has compacted its log",
    draw: newcomers,
    intervention: Intervention::None,
};

/// Adds a flash crowd that begins at second `at_s` and lasts `hold_s` seconds, and lets the fleet grow by up to
/// `workers` nodes within seconds.
fn add_workers(scenario: &mut Scenario, workers: u32, at_s: u64, hold_s: u64) {
    let voters = scenario.voters;
    scenario.autoscale = crowd_policy(voters, voters + workers, Vec::new());
    scenario.load = LoadSpec::FlashCrowd {
        base: 150,
        peak: 600,
        at_s,
        rise_s: 2,
        hold_s,
        fall_s: 4,
    };
    scenario.service.startup = Micros::from_secs(1);
    scenario.service.report_interval = Micros::from_secs(1);
}

fn growth(seed: u64) -> Scenario {
    let random = &mut random(seed);
    let mut scenario = busy(3, random);
    scenario.until = Micros::from_secs(100);
    // Keep the write rate low, or the slow disk would build up a backlog of minutes.
    scenario.workload.client_operations_per_second_milli = 3_000;
    let (workers, at_s, hold_s) = (4, 4, 30);
    add_workers(&mut scenario, workers, at_s, hold_s);
    scenario.raft.max_voters = 7;
    scenario.raft.max_learners = 2;
    scenario.raft.snapshot_after = [0, 20, 20][random.index(3)];
    scenario.raft.keep_entries = [0, 10][random.index(2)];
    scenario.disk.sync_max = Micros::from_millis([3, 60][random.index(2)]);
    let slow = NodeId(1 + random.below(3));
    let change = DiskChange {
        sync_min: Some(Micros::from_millis(200)),
        sync_max: Some(Micros::from_millis(600)),
        ..DiskChange::of(slow)
    };
    scenario.actions.push(at(5 * SECOND, Action::Disk(change)));
    // The slow node campaigns often, so that it sometimes does so before a commit has reached its disk.
    for step in 0..80 {
        let moment = 6 * SECOND + step * 300_000;
        let node = slow;
        scenario.actions.push(at(moment, Action::Campaign { node }));
    }
    disturb_voters(&mut scenario.actions, random);
    scenario
        .actions
        .push(at(30 * SECOND, Action::MendDisk { node: slow }));
    scenario.actions.push(at(60 * SECOND, Action::Heal));
    scenario.actions.sort_by_key(|timed| timed.at);
    scenario
}

/// Adds eight random crashes, isolations or pairs of leadership transfers among three voters.
fn disturb_voters(actions: &mut Vec<TimedAction>, random: &mut Random) {
    for _ in 0..8 {
        let start = 6 * SECOND + random.below(50 * SECOND);
        let back = start + SECOND + random.below(2 * SECOND);
        let node = NodeId(1 + random.below(3));
        match random.below(4) {
            0 => {
                actions.push(at(start, Action::Crash { node }));
                actions.push(at(back, Action::Restart { node }));
            }
            1 => {
                actions.push(at(start, Action::Isolate { node }));
                actions.push(at(back, Action::Heal));
            }
            _ => {
                actions.push(at(start, Action::Transfer { node }));
                let node = NodeId(1 + random.below(3));
                actions.push(at(start + 300_000, Action::Transfer { node }));
            }
        }
    }
}

/// Extends [`growth`] with a leadership transfer every 400 ms.
fn relays(seed: u64) -> Scenario {
    let mut scenario = growth(seed);
    // With slow disks, a membership change stays uncommitted for long enough to overlap an election.
    scenario.disk.sync_max = Micros::from_millis(150);
    for step in 0..60 {
        let node = NodeId(1 + (step + seed % 3) % 3);
        let moment = 6_100_000 + step * 400_000;
        scenario.actions.push(at(moment, Action::Transfer { node }));
    }
    scenario.actions.sort_by_key(|timed| timed.at);
    scenario
}

/// Workers join after the log was compacted, while nothing is being written.
fn newcomers(seed: u64) -> Scenario {
    let random = &mut random(seed);
    let mut scenario = busy(3, random);
    scenario.until = Micros::from_secs(90);
    scenario.workload.client_operations_per_second_milli = 0;
    scenario.workload.until = Micros::from_secs(55);
    let (workers, at_s, hold_s) = (2, 20, 60);
    add_workers(&mut scenario, workers, at_s, hold_s);
    scenario.raft.snapshot_after = 100;
    scenario.raft.keep_entries = 0;
    let writes = (0..110).map(|step| (3 * SECOND + step * 100_000, step));
    // The final write lets the run check that the cluster settles afterwards.
    for (moment, value) in writes.chain([(55 * SECOND, 0)]) {
        let node = NodeId(1 + random.below(3));
        let put = Action::Put {
            node,
            key: 1,
            value,
        };
        scenario.actions.push(at(moment, put));
    }
    scenario
}
