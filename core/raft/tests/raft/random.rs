//! Random histories of groups that change, whose hosts and links fail as in `faults`. The checker and the specification
//! look at every step. At the end everything is healed, and the group must serve.
//!
//! To run other seeds, set `QUORATE_SEEDS`, as in `QUORATE_SEEDS=0..10000 cargo xtask test -p quorate-raft random::`.

use std::collections::BTreeSet;

use quorate_base::{Micros, Random};
use quorate_raft::{Config, Forwarding, ReadPolicy, RemovalPolicy};
use quorate_testing::{operations_of, sweep};
use quorate_testkit::{Cluster, Rule, Specs};

use super::changing::{ACTIONS, Tried, group, history_of, mixed_group};
use super::faults::pick;
use super::phases::{Phases, unseat};
use super::steps::{Judge, check_restart};

const SEEDS: u64 = 600;

/// Without both pre-vote and check-quorum, a node that was removed and does not know it deposes every leader. Each
/// alone is enough, and nodes need not agree on their limits.
fn configure(seed: u64, config: &mut Config) {
    match seed % 7 {
        1 => config.pre_vote = false,
        2 => config.check_quorum = false,
        3 => config.reads = ReadPolicy::Lease { max_drift_ppm: 0 },
        4 => {
            config.reads = ReadPolicy::Lease {
                max_drift_ppm: 200_000,
            }
        }
        _ => {}
    }
    let mut random = Random::new(seed * 10 + config.id.0);
    config.seed = random.next_u64();
    config.heartbeat_interval = Micros::from_millis([20, 50, 60][random.index(3)]);
    config.max_append_entries = [1, 3, 64][random.index(3)];
    config.max_append_bytes = [6, 1 << 20][random.index(2)];
    config.max_inflight_appends = [2, 8][random.index(2)];
    config.max_inflight_bytes = [10, 1 << 20][random.index(2)];
    config.max_uncommitted_bytes = [20, 2_000][random.index(2)];
    if random.chance(200) {
        config.forwarding = Forwarding::Off;
    }
    if seed % 5 == 4 {
        config.removal = RemovalPolicy::KeepLeading;
    }
}

fn run(seed: u64) -> (Tried, BTreeSet<String>) {
    let cluster = group(|config| configure(seed, config));
    run_from(cluster, seed, ACTIONS, |_, _| {})
}

/// Runs a history in which `disturb` acts besides the phases.
fn run_from(
    cluster: Cluster,
    seed: u64,
    actions: u64,
    disturb: fn(&mut Cluster, &mut Random),
) -> (Tried, BTreeSet<String>) {
    let (mut judge, mut phases) = (Judge::default(), Phases::default());
    let (mut cluster, tried) = history_of(cluster, seed, actions, |cluster, random| {
        judge.check(cluster);
        if random.chance(30) {
            let node = &cluster.nodes[pick(&cluster.ids(), random).unwrap()];
            check_restart(node, random.below(node.disk.snapshot.position.index + 3));
        }
        phases.act(cluster, random);
        disturb(cluster, random);
    });
    judge.check(&mut cluster);
    let reasons = judge
        .reasons
        .iter()
        .map(|it| format!("RoleChangeReason::{it}"));
    let rules = Rule::ALL
        .iter()
        .filter(|it| judge.specs.tested().contains(**it));
    let situations = judge.specs.situations().map(String::from);
    (
        tried,
        reasons
            .chain(rules.map(|it| format!("{it:?}")))
            .chain(situations)
            .collect(),
    )
}

#[test]
fn leaders_come_and_go_among_witnesses_and_learners_within_the_rules() {
    sweep(SEEDS, |seed| {
        let cluster = mixed_group(seed, |config| configure(seed, config));
        run_from(cluster, seed, ACTIONS / 2, unseat);
    });
}

#[test]
fn no_seed_is_unsafe_or_breaks_a_rule_and_every_situation_occurs() {
    let runs = sweep(SEEDS, run);
    // The faults must leave room for work and cause elections, or nothing was tested.
    let mean = |count: fn(&Tried) -> u64| {
        runs.iter().map(|(tried, _)| count(tried)).sum::<u64>() / runs.len() as u64
    };
    let means = [
        mean(|it| it.commits),
        mean(|it| it.reads),
        mean(|it| it.terms),
    ];
    // A few seeds cannot be expected to reach every situation.
    let is_sample = (runs.len() as u64) < SEEDS;
    assert!(
        is_sample || means.iter().all(|mean| *mean > 10),
        "{means:?}"
    );
    let mut situations = operations_of(&["quorate::raft::RoleChangeReason"]);
    situations.extend(Rule::ALL.iter().map(|it| format!("{it:?}")));
    situations.extend(Specs::SITUATIONS.map(String::from));
    for situation in situations {
        let seen = runs
            .iter()
            .filter(|(_, it)| it.contains(&situation))
            .count();
        println!("{situation}: in {seen} of {} runs", runs.len());
        assert!(is_sample || seen > 0, "{situation} never occurs");
    }
}
