//! Long scenarios: several full scaling cycles, with snapshots, pruning rounds and faults throughout.
//!
//! A swarm scenario lasts about a minute, which is too short for a worker to leave and return.

use quorate_autoscale::{Bounds, Guards, Policy, Strategy, Threshold, ThresholdSettings};
use quorate_base::{Micros, NodeId, Random};
use quorate_traces::LoadSpec;

use super::fault::Draw;
use super::recovery;
use super::swarm::{Model, add_faults, draw_settings, swarm_of};
use crate::scenario::Scenario;
use crate::scenario::action::Action;

/// One seed in this many is long. Such a run has about ten times as many events as the others.
const ONE_IN: u64 = 16;

/// The time without faults at the end of a run. It is long enough for a stuck node to miss its deadline.
const RECOVERY: Micros = Micros::from_secs(100);

/// Returns the random scenario that `quorate fuzz` runs for a seed: a long one from [`long_swarm`] for one seed in 16,
/// and otherwise a short one from [`swarm_of`].
pub fn campaign_scenario(model: Model, seed: u64) -> Scenario {
    if seed % ONE_IN == ONE_IN - 1 {
        long_swarm(model, seed)
    } else {
        swarm_of(model, seed)
    }
}

/// Generates a random fuzzing scenario of 6 to 15 simulated minutes in which the load rises and falls three to five
/// times.
pub fn long_swarm(model: Model, seed: u64) -> Scenario {
    // The arbitrary constant makes these draws differ from those of other generators with the same seed.
    let random = &mut Random::new(seed ^ 0x10f6_5ca1_ed00_7a1e);
    let voters = [3, 3, 5][random.index(3)];
    let fleet = voters + [1, 2, 3, 4][random.index(4)];
    let (period_s, cycles) = (120 + random.below(61), 3 + random.below(3));
    let mut scenario = Scenario::quiet(&format!("Long swarm {seed}"), voters);
    scenario.seed = seed;
    scenario.until = Micros::from_secs(period_s * cycles);
    scenario.autoscale = quick_policy(voters, fleet, random);
    let capacity = u64::from(scenario.service.capacity_per_node);
    scenario.load = LoadSpec::Diurnal {
        low: capacity / 10,
        high: capacity * u64::from(fleet) * 9 / 10,
        period_s,
    };
    scenario.service.startup = Micros::from_secs(1 + random.below(10));
    scenario.service.report_interval = Micros::from_secs([1, 2, 5][random.index(3)]);
    draw_settings(&mut scenario, random);
    adapt_to_long_run(&mut scenario);
    // The workload stops early, so that the cluster can settle before the run ends.
    let idle_time = recovery::silence(&scenario.raft).max(recovery::CATCH_UP);
    scenario.workload.until = scenario.until - idle_time;
    // Workers vote and lead too, so in every other long scenario they suffer the same faults as the voters.
    let includes_workers = (seed / ONE_IN).is_multiple_of(2);
    let mut draw = Draw {
        random,
        voters: u64::from(if includes_workers { fleet } else { voters }),
        nodes: u64::from(fleet),
        drift_bound: scenario.clocks.bound_ppm,
        until: scenario.until - RECOVERY,
        actions: Vec::new(),
    };
    inject_long_outages(&mut draw);
    let mut actions = add_faults(draw, model);
    // Drop the actions that are invalid for a worker, such as starting an election.
    actions.retain(|timed| scenario.check_action(&timed.action).is_ok());
    scenario.actions = actions;
    scenario
}

/// Returns a threshold policy that reacts fast enough to follow the load within one cycle.
fn quick_policy(min_nodes: u32, max_nodes: u32, random: &mut Random) -> Policy {
    let settings = ThresholdSettings {
        cooldown: Micros::from_secs([3, 10][random.index(2)]),
        ..ThresholdSettings::default()
    };
    let threshold = Threshold::new(settings).expect("the default thresholds are valid");
    let bounds = Bounds::new(min_nodes, max_nodes).expect("the fleet includes the voters");
    let interval = Micros::from_secs(3);
    Policy::with_interval(
        Strategy::Threshold(threshold),
        Guards::within(bounds),
        interval,
    )
    .expect("the bounds and the interval are valid")
}

/// Turns snapshots and pruning on, and slows down heartbeats and clients, which would take most of the time.
fn adapt_to_long_run(scenario: &mut Scenario) {
    let raft = &mut scenario.raft;
    raft.election_timeout = raft.election_timeout.max(Micros::from_millis(800));
    raft.heartbeat_interval = raft.heartbeat_interval.max(Micros::from_millis(200));
    if !(1..=200).contains(&raft.snapshot_after) {
        raft.snapshot_after = 200;
    }
    let sets = &mut scenario.sets;
    sets.sync_interval = sets.sync_interval.max(Micros::from_millis(300));
    sets.prune.interval = sets.prune.interval.max(Micros::from_secs(5));
    let workload = &mut scenario.workload;
    workload.client_operations_per_second_milli =
        workload.client_operations_per_second_milli.min(2_000);
    workload.set_operations_per_second_milli =
        workload.set_operations_per_second_milli.clamp(500, 2_000);
}

/// Crashes, pauses or isolates up to three nodes, for long enough that they may be fenced.
fn inject_long_outages(draw: &mut Draw<'_>) {
    for _ in 0..draw.number(0, 3) {
        let node = NodeId(1 + draw.random.below(draw.nodes));
        let start = draw.random.span(Micros::from_secs(2), draw.until);
        let end = (start + Micros::from_secs(20 + draw.random.below(100))).min(draw.until);
        let (fault, repair) = match draw.random.index(3) {
            0 => (Action::Crash { node }, Action::Restart { node }),
            1 => (Action::Pause { node }, Action::Resume { node }),
            _ => (Action::Isolate { node }, Action::Heal),
        };
        draw.push(start, fault);
        draw.push(end, repair);
    }
}
