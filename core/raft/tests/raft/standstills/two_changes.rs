//! A candidate must count votes by the newest membership in its log, and not by the one that it has applied.

use std::panic::{AssertUnwindSafe, catch_unwind};

use quorate_base::Micros;
use quorate_raft::{Body, Bug, Input, MemberChange, MembershipChange, Role};
use quorate_testkit::{Cluster, n};

/// Makes two changes. Node 3 has the first, and does not know that it is committed.
fn changed_twice(injected_bug: Option<Bug>) -> Cluster {
    let mut cluster = Cluster::with(3, 2, |_| {});
    cluster.node(n(3)).config.injected_bug = injected_bug;
    for id in [1, 2, 3, 4, 5].map(n) {
        cluster.restart(id);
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

#[test]
fn counting_by_the_applied_membership_elects_two_leaders() {
    let cluster = changed_twice(None);
    assert_eq!(cluster.leaders(), [n(1)]);
    assert_ne!(cluster.raft(n(3)).role(), Role::Leader);
    let broken = catch_unwind(AssertUnwindSafe(|| {
        changed_twice(Some(Bug::CampaignsWithAppliedMembership))
    }));
    let message = broken.unwrap_err();
    let message = message.downcast_ref::<String>().unwrap();
    // Node 3 counts by a membership that its log has left behind, and node 1 is elected by the others.
    assert!(
        message.contains("n3 won term 2 with the votes of"),
        "{message}"
    );
}
