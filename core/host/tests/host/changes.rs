//! Every membership change and every transfer, with every choice of a silent member.

use std::assert_matches;

use quorate_base::NodeId;
use quorate_host::{Change, Output, Refusal, Request, RequestError, Uncertainty};
use quorate_raft::roster::Exclusion;

use crate::group::Group;

fn group_without(silent: Option<usize>) -> Group {
    let mut group = Group::new(|_| {});
    for other in (0..3).filter(|it| silent.is_some_and(|silent| silent != *it)) {
        group.disconnect(silent.unwrap(), other);
    }
    group.loses = match silent {
        Some(1) => |from, _| from == 1,
        Some(2) => |from, _| from == 2,
        _ => |_, _| false,
    };
    group
}

/// Returns how a request ends.
pub(crate) fn outcome(
    group: &mut Group,
    node: usize,
    request: Request,
) -> Result<(), RequestError> {
    let id = group.nodes[node].enqueue(request);
    for _ in 0..600 {
        for output in group.run(10) {
            match output {
                Output::Done(request) if request == id => return Ok(()),
                Output::Failed { request, error } if request == id => return Err(error),
                _ => {}
            }
        }
    }
    panic!("the request has outlived its deadline");
}

#[test]
fn a_voter_leaves_only_if_a_majority_of_the_others_responds() {
    for silent in [None, Some(1), Some(2)] {
        for node in 0..3 {
            for change in [Change::Remove, Change::Learner].map(|it| it(NodeId(node as u64))) {
                let mut group = group_without(silent);
                let expected = match silent.filter(|it| *it != node) {
                    Some(silent) => Err(Refusal::UnsafeChange {
                        silent: vec![NodeId(silent as u64)],
                    }
                    .into()),
                    None => Ok(()),
                };
                let result = outcome(&mut group, 0, Request::ChangeMembers(change));
                assert_eq!(result, expected, "{silent:?} {change:?}");
                let voters = group.nodes[0].node.status().membership.voters();
                assert_eq!(voters.len(), if result.is_ok() { 2 } else { 3 });
            }
        }
    }
}

#[test]
fn a_change_reports_only_what_its_node_can_know() {
    let (stays, leaves) = (Change::Voter(NodeId(2)), Change::Learner(NodeId(2)));
    let change =
        |group: &mut Group, node, change| outcome(group, node, Request::ChangeMembers(change));
    let mut group = group_without(None);
    assert_eq!(change(&mut group, 1, stays), Ok(()));
    assert_eq!(
        change(&mut group, 1, leaves),
        Err(Refusal::NotLeader(NodeId(0)).into())
    );

    // A node that is cut off cannot know that a change is already in effect.
    let mut group = group_without(Some(2));
    assert_eq!(change(&mut group, 0, leaves), Ok(()));
    assert_matches!(change(&mut group, 2, stays), Err(RequestError::Refused(_)));
    assert!(change(&mut group, 0, stays).is_err());

    // An ID that is removed while its change waits is not added again.
    let removal = Request::ChangeMembers(Change::Remove(NodeId(2)));
    group.nodes[0].enqueue(removal);
    let refusal = Err(Refusal::Excluded(Exclusion::Removed(NodeId(2))).into());
    assert_eq!(
        [change(&mut group, 0, stays), change(&mut group, 0, stays)],
        [refusal.clone(), refusal]
    );

    // A change that is in the log may still take effect.
    group.nodes[0].is_stuck = true;
    let leader = Some(NodeId(0));
    let result = change(&mut group, 0, Change::Learner(NodeId(7)));
    assert_eq!(result, Err(Uncertainty::TimedOut { leader }.into()));
}

#[test]
fn a_transfer_without_a_target_ends_with_a_leader_that_can_work() {
    for (silent, stuck, successor) in [
        (Some(1), None, 2),
        (Some(2), None, 1),
        (None, Some(1), 2),
        (None, Some(2), 1),
    ] {
        let mut group = match stuck {
            None => group_without(silent),
            Some(stuck) => backlogged(stuck),
        };
        assert_eq!(
            outcome(&mut group, 0, Request::TransferLeadership(None)),
            Ok(())
        );
        assert_eq!(group.nodes[0].node.status().leader, Some(NodeId(successor)));
    }
}

/// Returns a group in which a node has the whole log, and has just asked for no more entries.
fn backlogged(node: usize) -> Group {
    let mut group = Group::new(|options| options.max_backlog_bytes = 300);
    group.write(0, 1);
    group.nodes[node].is_stuck = true;
    while !group
        .write(0, 1)
        .iter()
        .any(|it| matches!(it, Output::Warning(_)))
    {}
    group
}
