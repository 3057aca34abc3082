//! A voter whose disk is lost comes back as the documentation of `raft` says.

use quorate_base::{Micros, NodeId};
use quorate_raft::{Input, MemberChange, MembershipChange, ProgressState, Standing, StepError};
use quorate_testkit::{Cluster, HEARTBEAT, n};

fn change(cluster: &mut Cluster, change: MemberChange) {
    let change = MembershipChange::one(change);
    cluster.change(n(1), change).unwrap();
    cluster.run(Micros::from_secs(1));
}

/// Whether node 3 has everything that node 1 has.
fn has_all(cluster: &Cluster) -> bool {
    let (one, other) = (cluster.raft(n(1)), cluster.raft(n(3)));
    other.log().last_prefix_hash() == one.log().last_prefix_hash()
}

fn without_disk() -> Cluster {
    let mut cluster = Cluster::new(3);
    cluster.elect(n(1));
    for command in ["a", "b", "c"] {
        cluster.propose(n(1), command).unwrap();
        cluster.settle();
    }
    cluster.lose_disk(n(3));
    cluster
}

#[test]
fn it_is_removed_and_added_again() {
    let mut cluster = without_disk();
    change(&mut cluster, MemberChange::Remove(n(3)));
    let group = cluster.raft(n(1)).membership().clone();
    assert_eq!(group.standing(n(3)), Standing::Outsider);

    cluster.restart(n(3));
    change(&mut cluster, MemberChange::AddLearner(n(3)));
    let progress = cluster.raft(n(1)).progress(n(3)).unwrap();
    assert_eq!(progress.state, ProgressState::Replicate);
    assert!(has_all(&cluster));

    change(&mut cluster, MemberChange::AddVoter(n(3)));
    let voters: Vec<NodeId> = (1..=3).map(NodeId).collect();
    assert_eq!(cluster.raft(n(3)).membership().voters(), voters);
    cluster.crash(n(1), 0);
    cluster.run(Micros::from_secs(2));
    assert_eq!(cluster.leaders().len(), 1, "two of three are alive");
}

/// Why that is necessary: the leader goes on from where the node was, and the node refuses that.
#[test]
fn it_is_left_behind_if_it_just_starts() {
    let mut cluster = without_disk();
    cluster.restart(n(3));
    cluster.wire.clear();
    cluster.now = cluster.now + HEARTBEAT;
    cluster.input(n(1), Input::Tick).unwrap();
    let heartbeat = cluster.take(|message| message.to == n(3)).remove(0);
    let refused = cluster.input(n(3), Input::Receive(heartbeat));
    let reason = StepError::CommitBeyondLog {
        commit_index: 4,
        last_index: 0,
    };
    assert_eq!(refused, Err(reason));
}
