//! Generates a scenario from a seed: a random cluster, a random mix of faults, and a final recovery phase.

use std::collections::BTreeSet;

use quorate_base::{Micros, Random};
use quorate_traces::LoadSpec;
use serde::{Deserialize, Serialize};

use super::fault::{Draw, Fault};
use super::{outside, recovery};
use crate::scenario::action::{Action, Target, TimedAction};
use crate::scenario::{
    ClockSpec, DiskSpec, NetworkSpec, PruneSpec, RaftSpec, ReadSpec, Scenario, SetSpec,
    WorkloadSpec, threshold_policy,
};

/// The earliest time of a fault. A leader should have been elected by then.
const START: Micros = Micros::from_secs(2);

/// Whether the fuzzer injects only faults that Quorate is designed to tolerate, or also faults outside that fault
/// model.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Model {
    /// Only faults within the fault model, under which every guarantee must hold.
    #[default]
    Inside,
    /// Also faults outside the fault model, which can cause expected losses.
    Outside,
}

/// Generates a random fuzzing scenario from `seed` (swarm testing), using only faults that Quorate is designed to
/// tolerate. The same seed always gives the same scenario.
///
/// Faults stop after 10 to 40 seconds. Then the network heals, all nodes are started, and half a minute passes without
/// faults, at the end of which client traffic stops.
pub fn swarm(seed: u64) -> Scenario {
    swarm_of(Model::Inside, seed)
}

/// Generates a random fuzzing scenario from `seed` (swarm testing), where `model` says whether it may include faults
/// outside the fault model.
///
/// [`Model::Outside`] adds further faults to the scenario of [`swarm`].
pub fn swarm_of(model: Model, seed: u64) -> Scenario {
    // The constant separates this generator from those of the run itself, which start from the same seed.
    let mut random = Random::new(seed ^ 0x5ca1_ab1e_0ddb_a115);
    let voters = [3, 3, 5, 5, 5, 7][random.index(6)];
    let workers = if random.chance(300) { 3 } else { 0 };
    let faults_until = Micros::from_secs(10 + random.below(31));
    let mut scenario = Scenario::quiet(&format!("Swarm {seed}"), voters);
    scenario.seed = seed;
    scenario.autoscale = threshold_policy(voters, voters + workers);
    if workers > 0 {
        scenario.load = flash_crowd(voters);
        scenario.service.startup = Micros::from_secs(1 + random.below(6));
    }
    draw_settings(&mut scenario, &mut random);
    let silence = match workers {
        0 => recovery::silence(&scenario.raft),
        _ => recovery::silence(&scenario.raft).max(recovery::CATCH_UP),
    };
    scenario.until = faults_until + recovery::WORKLOAD_TIME + silence;
    scenario.workload.until = faults_until + recovery::WORKLOAD_TIME;
    let draw = Draw {
        random: &mut random,
        voters: u64::from(voters),
        nodes: u64::from(voters + workers),
        drift_bound: scenario.clocks.bound_ppm,
        until: faults_until,
        actions: Vec::new(),
    };
    scenario.actions = add_faults(draw, model);
    scenario
}

/// Draws the settings of the network, Raft, the disks, the clocks, the sets and the workload.
pub(super) fn draw_settings(scenario: &mut Scenario, random: &mut Random) {
    scenario.network = network(random);
    scenario.raft = raft(random, &scenario.network);
    scenario.disk = disk(random);
    scenario.clocks = clocks(random);
    scenario.sets = sets(random);
    scenario.workload = workload(random);
    fit_to_pipeline(&mut scenario.workload, &mut scenario.raft);
}

/// Adds random faults to the actions drawn so far, and repairs everything at `draw.until`.
pub(super) fn add_faults(mut draw: Draw<'_>, model: Model) -> Vec<TimedAction> {
    inject_faults(&mut draw);
    draw.actions.iter_mut().for_each(draw_kind_of_crash);
    if model == Model::Outside {
        outside::inject_some(&mut draw, START);
    }
    let mut actions = draw.actions;
    actions.sort_by_key(|timed| timed.at);
    repair_all(&mut actions, draw.until);
    actions
}

/// Selects a random subset of the kinds of faults, and injects each one to six times.
fn inject_faults(draw: &mut Draw<'_>) {
    let inclusion_permille = draw.number(200, 700);
    for fault in Fault::ALL {
        if !draw.random.chance(inclusion_permille) {
            continue;
        }
        for _ in 0..draw.number(1, 6) {
            let at = draw.random.span(START, draw.until);
            fault.inject(draw, at);
        }
    }
}

/// Turns half of the crashes into kills. The time decides, so that the nodes of one outage fail in the same way.
fn draw_kind_of_crash(timed: &mut TimedAction) {
    if let Action::Crash { node } = timed.action
        && Random::new(timed.at.0).chance(500)
    {
        timed.action = Action::Kill { node };
    }
}

/// Appends the actions that heal the network, restart and resume nodes, and restore disks at the time `at`.
fn repair_all(actions: &mut Vec<TimedAction>, at: Micros) {
    let mut down: Vec<Target> = Vec::new();
    let (mut paused, mut changed_disks) = (BTreeSet::new(), BTreeSet::new());
    for timed in &*actions {
        match &timed.action {
            Action::Crash { node } | Action::Kill { node } | Action::LoseDisk { node }
                if !down.contains(node) =>
            {
                down.push(*node);
            }
            Action::Restart { node } | Action::RestartEmpty { node } => {
                down.retain(|other| other != node);
            }
            Action::Pause { node } => {
                paused.insert(*node);
            }
            Action::Disk(change) => {
                changed_disks.insert(change.node);
            }
            _ => {}
        }
    }
    // Some of these repairs may be redundant, for example resuming a node that has already resumed. They have no effect
    // then.
    actions.push(TimedAction {
        at,
        action: Action::Heal,
    });
    down.sort_unstable();
    let restarts = down.into_iter().map(|node| Action::Restart { node });
    let resumes = paused.into_iter().map(|node| Action::Resume { node });
    let disk_repairs = changed_disks
        .into_iter()
        .map(|node| Action::MendDisk { node });
    let repairs = restarts.chain(resumes).chain(disk_repairs);
    actions.extend(repairs.map(|action| TimedAction { at, action }));
}

/// Returns a load that exceeds the capacity of the voters for a while.
fn flash_crowd(voters: u32) -> LoadSpec {
    let base = u64::from(voters) * 50;
    LoadSpec::FlashCrowd {
        base,
        peak: base * 4,
        at_s: 3,
        rise_s: 3,
        hold_s: 10,
        fall_s: 3,
    }
}

fn network(random: &mut Random) -> NetworkSpec {
    let (low, high) = [(1, 3), (5, 15), (1, 40), (20, 80)][random.index(4)];
    // Draws a share below `most` with the given probability in thousandths, and zero otherwise.
    let permille = |random: &mut Random, probability, most| {
        if random.chance(probability) {
            u32::try_from(random.below(most)).expect("below a thousand")
        } else {
            0
        }
    };
    NetworkSpec {
        latency_min: Micros::from_millis(low),
        latency_max: Micros::from_millis(high),
        tail_permille: permille(random, 300, 50),
        tail_mean: Micros::from_millis(10 + random.below(100)),
        loss_permille: permille(random, 500, 150),
        duplicate_permille: permille(random, 500, 150),
        overtake_permille: [0, 100, 1_000, 1_000][random.index(4)],
        bytes_per_second: [0, 0, 0, 500_000][random.index(4)],
    }
}

/// Draws Raft settings whose timeouts suit the network. With shorter ones, even correct code elects no leader.
fn raft(random: &mut Random, network: &NetworkSpec) -> RaftSpec {
    let tail_delay = match network.tail_permille {
        0 => Micros::ZERO,
        _ => network.tail_mean,
    };
    let shortest = Micros((network.latency_max.0 + tail_delay.0) * 6).max(Micros::from_millis(150));
    let election_timeout = random.span(shortest, Micros(shortest.0 * 3));
    RaftSpec {
        election_timeout,
        heartbeat_interval: Micros(election_timeout.0 / (4 + random.below(7))),
        pre_vote: true,
        max_entries_per_append: [1, 3, 64][random.index(3)],
        max_inflight_appends: [1, 4, 16][random.index(3)],
        max_voters: 3 + draw_below(random, 7),
        max_learners: draw_below(random, 3),
        snapshot_after: [0, 10, 50, 1_000][random.index(4)],
        keep_entries: [0, 5, 200][random.index(3)],
        reads: [ReadSpec::Quorum, ReadSpec::Lease][random.index(2)],
    }
}

/// Limits the workload to what Raft's replication pipeline can carry.
///
/// A log that grows faster than it can be replicated never settles, even without a bug, because clients time out and
/// each retry adds an entry. A narrow pipeline therefore gets a light workload, and entries are never sent one at a
/// time over a lossy network.
fn fit_to_pipeline(workload: &mut WorkloadSpec, raft: &mut RaftSpec) {
    const NARROW_PIPELINE: u32 = 12;
    let in_flight = raft.max_entries_per_append * raft.max_inflight_appends;
    if in_flight < NARROW_PIPELINE {
        workload.client_operations_per_second_milli = 1_000;
        workload.request_timeout = Micros::from_secs(3);
    }
    if in_flight == 1 {
        raft.max_entries_per_append = 3;
    }
}

fn draw_below(random: &mut Random, bound: u64) -> u32 {
    u32::try_from(random.below(bound)).expect("below a number of 32 bits")
}

/// Draws clocks whose drift stays within the bound that leases tolerate.
fn clocks(random: &mut Random) -> ClockSpec {
    let bound_ppm = ClockSpec::default().bound_ppm;
    ClockSpec {
        max_drift_ppm: [0, 0, 100, bound_ppm][random.index(4)],
        bound_ppm,
    }
}

fn disk(random: &mut Random) -> DiskSpec {
    let (low, high) = [(0, 500), (500, 3_000), (1_000, 30_000)][random.index(3)];
    DiskSpec {
        sync_min: Micros(low),
        sync_max: Micros(high),
        torn_permille: [0, 500, 1_000][random.index(3)],
        lying_permille: 0,
    }
}

fn sets(random: &mut Random) -> SetSpec {
    SetSpec {
        sync_interval: Micros::from_millis([100, 300, 1_000][random.index(3)]),
        fanout: [1, 2, 3][random.index(3)],
        batch_events: [1, 8, 4_096][random.index(3)],
        fence_after: Micros::from_secs([0, 20, 30, 60][random.index(4)]),
        prune: PruneSpec {
            interval: Micros::from_secs([0, 1, 5, 20][random.index(4)]),
            stability_threshold: Micros::from_secs([0, 2, 10, 300][random.index(4)]),
            retention: Micros::from_secs([1, 10, 86_400][random.index(3)]),
            max_tombstones: [0, 4, 10_000][random.index(3)],
        },
    }
}

fn workload(random: &mut Random) -> WorkloadSpec {
    WorkloadSpec {
        clients: 1 + draw_below(random, 6),
        client_operations_per_second_milli: [1_000, 4_000, 15_000][random.index(3)],
        keys: [1, 3, 16][random.index(3)],
        reads_permille: [0, 400, 800][random.index(3)],
        swaps_permille: [0, 200][random.index(2)],
        request_timeout: Micros::from_millis([200, 1_000, 3_000][random.index(3)]),
        set_operations_per_second_milli: [0, 1_000, 6_000][random.index(3)],
        elements: [1, 3, 12][random.index(3)],
        registers_permille: [0, 0, 200][random.index(3)],
        element_bytes: 0,
        replacements_per_second_milli: 0,
        replace_anywhere: false,
        until: Micros::ZERO,
    }
}
