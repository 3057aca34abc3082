//! Random histories of groups that change, whose hosts and links fail as in `faults`. The checker looks at every
//! step; at the end everything is healed, and the group must serve.

use quorate_raft::{Config, Forwarding, ReadPolicy};
use quorate_testing::scaled;

use super::changing::{Tried, history};

const SEEDS: u64 = 300;

#[test]
fn random_histories_are_safe_and_heal() {
    let mut sum = Tried::default();
    for seed in 0..scaled(SEEDS) {
        let (_, tried) = history(seed, |_| {});
        sum.changes += tried.changes;
        sum.joint += tried.joint;
        sum.snapshots += tried.snapshots;
        sum.transfers += tried.transfers;
        sum.reads += tried.reads;
        sum.commits += tried.commits;
        sum.terms += tried.terms;
    }
    // The faults must leave room for work and cause elections, or nothing was tested.
    let enough = |seen: u64, per_seed: u64| seen > per_seed * scaled(SEEDS);
    assert!(enough(sum.changes, 2) && enough(sum.joint, 1), "{sum:?}");
    assert!(enough(sum.reads, 3) && enough(sum.terms, 3), "{sum:?}");
    assert!(enough(sum.commits, 10), "{sum:?}");
    assert!(sum.transfers > scaled(SEEDS) / 10, "{sum:?}");
    assert!(sum.snapshots > scaled(SEEDS) / 10, "{sum:?}");
}

fn by_lease(config: &mut Config) {
    config.reads = ReadPolicy::Lease { max_drift_ppm: 0 };
}

/// With leases and clocks that do not drift, reads are as good.
#[test]
fn reads_by_lease_see_everything_while_clocks_agree() {
    let reads: u64 = (0..scaled(SEEDS))
        .map(|seed| history(seed, by_lease).1.reads)
        .sum();
    assert!(reads > scaled(SEEDS), "{reads}");
}

/// Without pre-vote and check-quorum, a node that was removed and does not know it deposes every leader. Each
/// alone is enough, and nodes need not agree on the rest.
#[test]
fn nodes_of_different_settings_work_together() {
    for seed in 0..scaled(SEEDS) {
        history(seed, |config| {
            config.pre_vote = seed.is_multiple_of(2);
            config.check_quorum = !seed.is_multiple_of(4);
            config.max_append_entries = 1 + usize::try_from(config.id.0).unwrap();
            config.max_inflight_appends = 3;
            if seed.is_multiple_of(5) {
                config.forwarding = Forwarding::Off;
            }
        });
    }
}

/// Seeds of one's own choice, each under every read policy, as in
/// `QUORATE_SEEDS=0..100000 cargo test --release -p quorate-raft --test raft asked_for -- --nocapture`.
#[test]
fn histories_of_changing_groups_that_are_asked_for() {
    let asked = std::env::var("QUORATE_SEEDS").unwrap_or_else(|_| "1000..1010".into());
    let (first, end) = asked.split_once("..").expect("two numbers, as in 0..1000");
    let seeds = first.parse::<u64>().unwrap()..end.parse::<u64>().unwrap();
    for seed in seeds {
        history(seed, |_| {});
        history(seed, by_lease);
        if seed.is_multiple_of(1_000) {
            println!("up to {seed}");
        }
    }
}
