//! The scenarios of the four questions, and the shipped defaults that they share with a described cluster.
//!
//! A comparison runs a scenario hundreds of times. So each built-in one is short, and the parts of the cluster that its
//! question does not depend on have slow timers and no workload.

use quorate_autoscale::{Policy, Strategy};
use quorate_base::{Micros, NodeId};
use quorate_crdt::PruneOptions;
use quorate_replica::ReplicaConfig;

use super::units::NEVER;
use super::{Subject, posing};
use crate::scenario::{Region, Scenario, limits, threshold_policy};

/// The default of `RaftNode` and of `quorate-node`.
pub(super) const ELECTION_TIMEOUT: Micros = Micros::from_millis(500);
/// A fanout that reaches all peers of the largest fleet.
pub(super) const EVERY_PEER: u32 = *limits::NODES.end() - 1;
/// `TagReplica` prunes its stable tombstones once in this many sync rounds.
const ROUNDS_PER_PRUNING: u64 = 5;

/// Makes a scenario's replicas sync and prune as `TagReplica` does by default.
pub fn use_shipped_sets(scenario: &mut Scenario) {
    let sets = &mut scenario.sets;
    sets.sync_interval = ReplicaConfig::default().sync_interval;
    sets.fanout = EVERY_PEER;
    // Its members are fixed, so the others wait for an absent one.
    sets.fence_after = Micros::ZERO;
    sets.prune.interval = sets.sync_interval.times(ROUNDS_PER_PRUNING);
    sets.prune.stability_threshold = NEVER;
    sets.prune.retention = PruneOptions::default().retention;
}

/// Returns the heartbeat interval that the shipped nodes derive from their election timeout.
pub(super) fn heartbeat_interval(election_timeout: Micros) -> Micros {
    Micros(election_timeout.0.div_ceil(5))
}

/// Returns a cluster without a fault, which has the shipped defaults wherever the subject's question depends on them.
pub(super) fn shipped(subject: Subject, name: &str, voters: u32) -> Scenario {
    let mut scenario = Scenario::quiet(name, voters);
    scenario.raft.heartbeat_interval = Micros::from_secs(1);
    scenario.raft.election_timeout = Micros::from_secs(3);
    scenario.sets.sync_interval = Micros::from_secs(10);
    scenario.workload.client_operations_per_second_milli = 0;
    scenario.workload.set_operations_per_second_milli = 0;
    match subject {
        Subject::Merges | Subject::Tombstones => use_shipped_sets(&mut scenario),
        Subject::Elections => use_shipped_raft(&mut scenario),
        Subject::Scaling => allow_scaling(&mut scenario),
    }
    scenario
}

/// Returns the scenario of a subject's built-in question.
pub(super) fn scenario(subject: Subject) -> Scenario {
    let voters = match subject {
        Subject::Merges | Subject::Elections => 5,
        Subject::Tombstones | Subject::Scaling => 3,
    };
    let mut scenario = shipped(subject, subject.scenario_title(), voters);
    match subject {
        Subject::Merges => {
            scenario.network.loss_permille = 50;
            scenario.workload.set_operations_per_second_milli = 2_000;
        }
        Subject::Tombstones => {
            scenario.workload.elements = 200;
            // The changes that the absent node misses are smaller than the set, so that pruning early has a price.
            scenario.workload.replacements_per_second_milli = 1_000;
        }
        Subject::Elections => spread_over_regions(&mut scenario),
        Subject::Scaling => {}
    }
    posing::pose(subject, scenario)
}

fn use_shipped_raft(scenario: &mut Scenario) {
    let shipped = quorate_raft::Config::new(NodeId(1));
    let small = |number: usize| u32::try_from(number).expect("the defaults are small");
    let raft = &mut scenario.raft;
    raft.election_timeout = ELECTION_TIMEOUT;
    raft.heartbeat_interval = heartbeat_interval(ELECTION_TIMEOUT);
    raft.max_entries_per_append = small(shipped.max_append_entries);
    raft.max_inflight_appends = small(shipped.max_inflight_appends);
    scenario.workload.client_operations_per_second_milli = 1_000;
    scenario.workload.reads_permille = 0;
}

fn spread_over_regions(scenario: &mut Scenario) {
    let region = |name: &str, delays: &[(&str, u64)]| Region {
        name: name.into(),
        nodes: Vec::new(),
        delay_to: (delays.iter())
            .map(|&(to, millis)| (to.into(), Micros::from_millis(millis)))
            .collect(),
    };
    scenario.regions = vec![
        region("east", &[("west", 35), ("europe", 70)]),
        region("west", &[("europe", 100)]),
        region("europe", &[]),
    ];
    scenario.network.latency_min = Micros::from_millis(1);
    scenario.network.latency_max = Micros::from_millis(5);
    scenario.network.loss_permille = 150;
}

fn allow_scaling(scenario: &mut Scenario) {
    let voters = scenario.voters;
    let strategy = Strategy::of_kind("quorate").expect("the default strategy has this name");
    let guards = threshold_policy(voters, 4 * voters).guards().clone();
    scenario.autoscale = Policy::new(strategy, guards).expect("the smallest fleet is not empty");
    scenario.raft.max_voters = voters;
    scenario.raft.max_learners = 0;
    let service = &mut scenario.service;
    service.startup_jitter = Micros::from_secs(20);
    // As through metrics-server, whose CPU usage covers about 15 s, and has waited for cAdvisor and for a scrape.
    service.metrics_window = Micros::from_secs(15);
    service.metrics_delay = Micros::from_secs(15);
    service.startup_cpu_permille = 300;
    service.startup_cpu_time = Micros::from_secs(30);
    service.load_noise_permille = 100;
}
