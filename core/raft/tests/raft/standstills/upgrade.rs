//! A group is upgraded node by node from commit 403bb96, while it serves.
//!
//! The nodes of that version count votes by the membership that they have applied, those of this one by the
//! newest in their log. While no membership is under way that is the same. So the group must not change while it
//! is mixed, and the last change before must be applied everywhere.

use std::panic::{AssertUnwindSafe, catch_unwind};

use quorate::raft::{Body, Config, Input, MemberChange, MembershipChange, Role, Rule};
use quorate::{Micros, NodeId, Random};
use quorate_testing::scaled;
use quorate_testkit::{Cluster, n};

use crate::changing::{self, Tried};
use crate::faults::{act, pick};

const SEEDS: u64 = 100;
const ACTIONS: u64 = 600;

/// The settings of the old version.
fn old(config: &mut Config) {
    config.broken_rule = Some(Rule::CampaignAfterChange);
}

/// Stops a node, and starts it in the new version.
fn upgrade(cluster: &mut Cluster, id: NodeId) {
    cluster.node(id).config.broken_rule = None;
    cluster.restart(id);
}

/// Faults, and changes of the membership if it may change.
fn live(cluster: &mut Cluster, random: &mut Random, may_change: bool) {
    for id in cluster.ids() {
        let host = cluster.node(id);
        (host.has_slow_disk, host.has_slow_state_machine) = (true, id.0.is_multiple_of(2));
    }
    for _ in 0..ACTIONS {
        if may_change && random.chance(200) {
            changing::change(cluster, random, &mut Tried::default());
        } else {
            act(cluster, random);
        }
    }
}

#[test]
fn a_group_that_does_not_change_is_upgraded_node_by_node() {
    for seed in 0..scaled(SEEDS) {
        let mut random = Random::new(seed);
        let mut cluster = changing::group(old);
        live(&mut cluster, &mut random, false);
        let mut left = cluster.ids();
        while !left.is_empty() {
            changing::heal(&mut cluster, &format!("seed {seed}, {left:?} are old"));
            let next = *pick(&left, &mut random).unwrap();
            left.retain(|id| *id != next);
            upgrade(&mut cluster, next);
            live(&mut cluster, &mut random, false);
        }
        changing::heal(&mut cluster, &format!("seed {seed}, upgraded"));
        live(&mut cluster, &mut random, true);
        changing::heal(&mut cluster, &format!("seed {seed}, changed"));
    }
}

/// Two changes, while node 3 is still the old one. It has the first and does not know that it is committed.
fn changed_while_mixed(is_upgraded: bool) -> Cluster {
    let mut cluster = Cluster::with(3, 2, old);
    for id in [1, 2, 4, 5]
        .map(n)
        .into_iter()
        .chain(is_upgraded.then_some(n(3)))
    {
        upgrade(&mut cluster, id);
    }
    let add = |voter| MembershipChange::one(MemberChange::AddVoter(n(voter)));
    cluster.elect(n(1));
    let change = add(4);
    cluster.change(n(1), change).unwrap();
    while let Some(message) = cluster.wire.pop_front() {
        if !matches!(message.body, Body::Commit { .. }) || message.to == n(4) {
            cluster.deliver(message);
        }
    }
    for id in [2, 3] {
        cluster.cut_pair(n(1), n(id));
        cluster.cut_pair(n(4), n(id));
        cluster.cut_pair(n(5), n(id));
    }
    let change = add(5);
    cluster.change(n(1), change).unwrap();
    cluster.wire.clear();
    cluster.restart(n(1));
    cluster.now = cluster.now + Micros::from_secs(1);
    for id in [1, 3] {
        cluster.input(n(id), Input::Campaign).unwrap();
        cluster.settle();
    }
    cluster
}

/// Why the group must not change meanwhile.
#[test]
fn two_changes_of_a_mixed_group_may_elect_two_leaders() {
    let cluster = changed_while_mixed(true);
    assert_eq!(cluster.leaders(), [n(1)]);
    assert_ne!(cluster.raft(n(3)).role(), Role::Leader);
    let mixed = catch_unwind(AssertUnwindSafe(|| changed_while_mixed(false)));
    let words = mixed.unwrap_err();
    let words = words.downcast_ref::<String>().unwrap();
    // Node 3 counts by a membership that its log has left behind, and node 1 is elected by the others.
    assert!(words.contains("n3 won term 2 with the votes of"), "{words}");
}
