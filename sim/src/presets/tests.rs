//! Checks each preset against its description, with many seeds.

use std::assert_matches;

use quorate_base::{Micros, NodeId};
use quorate_testing::sweep;

use crate::{Focus, Lab, MarkKind, ReplicaView, Scenario};

/// Calls `check` with the preset's run for its own seed, and for those that follow it.
fn with_seeds(slug: &str, full: u64, check: impl Fn(&mut Lab) + Sync) {
    let preset = super::find(slug).unwrap().scenario;
    sweep(full, |offset| {
        let scenario = Scenario {
            seed: preset.seed + offset,
            ..preset.clone()
        };
        let mut lab = Lab::within(scenario, None, 0).unwrap();
        check(&mut lab);
        assert!(!lab.world().is_violated(), "{:?}", lab.world().verdict());
    });
}

fn advance(lab: &mut Lab, seconds: u64) {
    lab.advance(Micros::from_secs(seconds), u64::MAX);
}

fn replicas_at(lab: &mut Lab, seconds: u64) -> Vec<ReplicaView> {
    advance(lab, seconds);
    lab.snapshot(&Focus::default()).sets.replicas
}

/// Each replica's elements and ~tombstones.
fn sets_at(lab: &mut Lab, seconds: u64) -> Vec<String> {
    let describe = |replica: ReplicaView| {
        let elements = replica.elements.into_iter().map(|item| item.name);
        let tombstones = replica
            .tombstones
            .iter()
            .map(|item| format!("~{}", item.name));
        // Their order follows the replica IDs, which are random.
        let tombstones: std::collections::BTreeSet<_> = tombstones.collect();
        elements.chain(tombstones).collect::<Vec<_>>().join(" ")
    };
    replicas_at(lab, seconds)
        .into_iter()
        .map(describe)
        .collect()
}

fn nodes_at(lab: &mut Lab, seconds: u64) -> usize {
    advance(lab, seconds);
    lab.world().running()
}

fn has_mark(lab: &Lab, kind: MarkKind) -> bool {
    lab.history().marks().iter().any(|item| item.kind == kind)
}

/// The node and the term of each leader so far.
fn leaders(lab: &Lab) -> Vec<(u64, u64)> {
    let leaders = lab.history().leaders().iter();
    leaders.map(|item| (item.node.0, item.term)).collect()
}

#[test]
fn five_nodes_elect_replicate_merge_and_scale() {
    with_seeds("five-nodes", 40, |lab| {
        assert!(nodes_at(lab, 100) > 5);
        for kind in [MarkKind::Election, MarkKind::Commit, MarkKind::Merge] {
            assert!(has_mark(lab, kind), "{kind:?}");
        }
    });
}

#[test]
fn the_leader_is_cut_off_and_the_majority_elects_another() {
    with_seeds("leader-cut-off", 60, |lab| {
        advance(lab, 6);
        assert_eq!(leaders(lab), [(1, 1)]);
        let committed = lab.world().commit_index();
        advance(lab, 17);
        assert_matches!(lab.world().leader(), Some(NodeId(3..=5)));
        assert!(lab.world().commit_index() > committed);
    });
}

#[test]
fn n2_wins_after_a_split_vote_although_n4_has_a_newer_log() {
    with_seeds("refused-vote", 60, |lab| {
        advance(lab, 2);
        let nodes = lab.snapshot(&Focus::default()).nodes;
        let last_index = |node: usize| nodes[node - 1].raft.as_ref().unwrap().last_index;
        assert!(last_index(4) > last_index(2));
        advance(lab, 3);
        assert_eq!(leaders(lab), [(1, 1), (2, 3)]);
        assert!(has_mark(lab, MarkKind::SplitVote));
    });
}

#[test]
fn the_carts_differ_during_the_partition_and_merge_after_it() {
    with_seeds("three-carts", 60, |lab| {
        let majority = "eggs ~bread ~milk";
        assert_eq!(
            sets_at(lab, 19),
            [majority, majority, "bread eggs milk tea"]
        );
        assert_eq!(sets_at(lab, 40), ["eggs milk tea"; 3]);
    });
}

#[test]
fn one_tombstone_is_pruned_and_another_waits_for_n3() {
    with_seeds("tombstones", 60, |lab| {
        assert_eq!(sets_at(lab, 4), ["eggs milk ~bread"; 3]);
        assert_eq!(sets_at(lab, 6), ["eggs milk"; 3]);
        assert_eq!(sets_at(lab, 15), ["eggs ~milk", "eggs ~milk", "eggs milk"]);
        assert_eq!(sets_at(lab, 19), ["eggs", "eggs", "eggs milk"]);
        assert_eq!(sets_at(lab, 25), ["eggs"; 3]);
    });
}

#[test]
fn the_flash_crowd_gets_nodes_that_are_removed_later() {
    with_seeds("flash-crowd", 20, |lab| {
        let most = nodes_at(lab, 300);
        assert!(most >= 9 && nodes_at(lab, 900) < most, "{most}");
    });
}

#[test]
fn the_fleet_follows_both_days() {
    with_seeds("diurnal", 20, |lab| {
        let sizes = [30, 200, 380, 500].map(|seconds| nodes_at(lab, seconds));
        let [night, day, next_night, next_day] = sizes;
        assert!(
            night < day && next_night < day && next_night < next_day,
            "{sizes:?}"
        );
    });
}

#[test]
fn on_the_bad_network_nodes_crash_in_turn_and_the_log_still_grows() {
    with_seeds("bad-network", 20, |lab| {
        for round in 0..10 {
            let committed = lab.world().commit_index();
            assert_eq!(nodes_at(lab, 10 + 10 * round), 4);
            assert_eq!(nodes_at(lab, 15 + 10 * round), 5);
            assert!(lab.world().commit_index() > committed, "round {round}");
        }
    });
}

#[test]
fn the_long_day_needs_more_than_its_voters_in_the_morning() {
    with_seeds("long-day", 4, |lab| {
        assert_eq!(nodes_at(lab, 4_800), 5);
        assert!(nodes_at(lab, 5_400) > 5);
    });
}
