//! A leader that has removed itself stays until a full voter has its whole log.

use quorate_raft::{MemberChange, Membership, MembershipChange, Role, Validation};
use quorate_testkit::{Cluster, config, n};

/// With validation, no witness is ever ahead of all full voters. Without it, a learner that is being promoted lets
/// the witnesses get ahead, and commit.
#[test]
fn neither_a_witness_nor_a_learner_can_take_over() {
    for (deaf, stays) in [(2, true), (3, false), (4, false), (5, false)] {
        let group = Membership::new([n(1), n(2)], [n(3), n(4)], [n(5)]).unwrap();
        let mut cluster = Cluster::of(group);
        for id in (1..=5).map(n) {
            let mut config = config(id);
            config.validation = Validation::Off;
            cluster.add(config);
        }
        cluster.elect(n(1));
        cluster.isolate(n(deaf));
        cluster.node(n(1)).has_slow_state_machine = true;
        for step in [MemberChange::Remove(n(1)), MemberChange::AddVoter(n(5))] {
            cluster.change(n(1), MembershipChange::one(step)).unwrap();
        }
        cluster.settle();
        let leader = cluster.raft(n(1));
        assert_eq!(leader.commit_index(), leader.last_index());
        assert!(cluster.apply(n(1), 1));
        assert_eq!(cluster.raft(n(1)).role() == Role::Leader, stays, "{deaf}");
    }
}
