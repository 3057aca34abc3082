//! Where a node counts or chooses members, it tells learners from voters.

use quorate_base::NodeId;
use quorate_host::{Change, Request};
use quorate_raft::Role;

use crate::changes::outcome;
use crate::clocks::{lead_of_log, set_clock};
use crate::driver::options;
use crate::group::Group;

fn change(group: &mut Group, change: Change) {
    assert_eq!(outcome(group, 0, Request::ChangeMembers(change)), Ok(()));
    group.run(500);
}

fn with_learners(learners: &[u64]) -> Group {
    let mut group = Group::new(|_| {});
    for id in learners {
        change(&mut group, Change::Learner(NodeId(*id)));
    }
    group
}

#[test]
fn the_clock_of_a_learner_neither_moves_the_time_nor_holds_it_back() {
    for (learners, clocks, expected) in [
        (&[2][..], [100, 0, 100], 0),
        (&[2], [0, 100, 100], 0),
        (&[2], [100, 100, 0], 100),
        (&[1, 2], [0, 100, 100], 0),
        (&[1, 2], [100, 0, 0], 100),
    ] {
        let mut group = with_learners(learners);
        for (driver, seconds) in group.nodes.iter_mut().zip(clocks) {
            set_clock(driver, seconds);
        }
        group.run(300);
        assert_eq!(lead_of_log(&mut group), expected, "{clocks:?}");
    }
}

#[test]
fn a_learner_is_a_follower_but_no_successor() {
    for (learners, successor) in [(&[1][..], 2), (&[2], 1), (&[1, 2], 0)] {
        let mut group = with_learners(learners);
        assert_eq!(group.nodes[0].node.status().followers.len(), 2);
        let to_learner = Request::TransferLeadership(Some(NodeId(learners[0])));
        assert!(outcome(&mut group, 0, to_learner).is_err());
        let to_any = Request::TransferLeadership(None);
        assert_eq!(outcome(&mut group, 0, to_any), Ok(()));
        assert_eq!(group.nodes[0].node.status().leader, Some(NodeId(successor)));
    }
}

#[test]
fn a_silent_learner_prevents_no_change_but_its_own_promotion() {
    let mut group = with_learners(&[2]);
    group.disconnect(0, 2);
    change(&mut group, Change::Remove(NodeId(1)));
    let promotion = Request::ChangeMembers(Change::Voter(NodeId(2)));
    assert!(outcome(&mut group, 0, promotion).is_err());
    assert_eq!(
        group.nodes[0].node.status().membership.voters(),
        [NodeId(0)]
    );
}

#[test]
fn the_version_waits_for_a_learner() {
    let mut group = Group::new(|it| it.version = if it.raft.id == NodeId(2) { 1 } else { 2 });
    for (step, version) in [
        (Change::Learner(NodeId(2)), 1),
        (Change::Remove(NodeId(2)), 2),
    ] {
        change(&mut group, step);
        assert_eq!(group.nodes[0].node.status().version, version);
    }
}

#[test]
fn only_a_sole_voter_campaigns_at_once_after_a_restart() {
    for (learners, role) in [(&[2][..], Role::Follower), (&[1, 2], Role::Leader)] {
        let mut group = with_learners(learners);
        group.write(0, 2);
        let roles = [0, 1, 2].map(|id: u8| {
            let mut driver = group.nodes[usize::from(id)].restart(options(id.into()));
            driver.settle();
            driver.node.status().role
        });
        assert_eq!(roles, [role, Role::Follower, Role::Follower]);
    }
}
